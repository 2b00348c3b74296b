"""This machine's addresses, and which of them to show in what order.

- Only IPv4 addresses are shown: people type them, and every phone has IPv4 on a LAN.
- Only addresses that a LAN uses are shown and published: private ones, link-local ones, the
  documentation ranges (laboratories use them) and the shared range of carriers. A public
  address would make Chrome ask each visitor for permission, and would publish the class.
- Addresses of Wi-Fi and Ethernet come first, led by the one with the default route. Phones cannot
  reach a tunnel (a VPN, which often has the default route) or a network of containers and virtual
  machines, so those addresses are shown only if there are no others, or with ``--host``.
- Link-local addresses come just before these, since many adapters without a cable have one.
- Loopback is used only if there is nothing else.
"""

from __future__ import annotations

import ipaddress
import re
import socket
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import ifaddr

# Linux and macOS have short names; Windows has descriptions of adapters. "Virtual" alone says
# nothing there: a laptop's own hotspot is a "Wi-Fi Direct Virtual Adapter", which phones do reach.
_TUNNEL = re.compile(
    r"^(tun|tap|wg|utun|ppp|ipsec|zt|feth|tailscale|nordlynx|proton|ww)"
    r"|tunnel|vpn|wireguard|zerotier|wan miniport|virtual miniport|anyconnect|fortinet|pangp",
    re.IGNORECASE,
)
_INSIDE = re.compile(
    r"^(docker|br-|veth|virbr|vmnet|vboxnet|vnic|cni|flannel|lxc|podman)"
    r"|hyper-v|virtualbox|vmware|parallels",
    re.IGNORECASE,
)
_DEVICES = Path("/sys/class/net")
_ETHERNET = "1"
"""Linux's ARPHRD_ETHER, which includes Wi-Fi. WireGuard, PPP and modems have other types."""
_DOCUMENTATION = tuple(
    ipaddress.IPv4Network(text)
    for text in ("192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "198.18.0.0/15")
)
_SHARED = ipaddress.IPv4Network("100.64.0.0/10")


@dataclass(frozen=True, kw_only=True, slots=True)
class Address:
    """An address of this machine."""

    ip: str
    interface: str
    """Its name; on Windows the description of the adapter."""
    prefix: int = 24
    """The length of the network prefix, in bits."""


def machine_addresses() -> tuple[Address, ...]:
    """Read all addresses of this machine: IPv4 and IPv6, including loopback."""
    found = []
    for adapter in ifaddr.get_adapters():
        for address in adapter.ips:
            ip = address.ip if isinstance(address.ip, str) else address.ip[0]
            found.append(
                Address(ip=ip, interface=str(adapter.nice_name), prefix=address.network_prefix)
            )
    return tuple(found)


def lan_addresses(addresses: Sequence[Address] | None = None) -> tuple[str, ...]:
    """The IPv4 addresses by which a phone may reach this machine, best first.

    Args:
        addresses: the candidates; by default the machine's current addresses.
    """
    if addresses is None:
        addresses = machine_addresses()
    first = default_route_address()

    def distance(address: Address) -> int:
        """How hard the address is for phones to reach: 2 for tunnels and virtual networks."""
        inside = _INSIDE.search(address.interface) and address.ip != first
        if inside or _is_tunnel(address):
            return 2
        return int(ipaddress.IPv4Address(address.ip).is_link_local)

    candidates = [address for address in addresses if is_lan(address.ip)]
    nearest = min(map(distance, candidates), default=0)
    shown = [address.ip for address in candidates if distance(address) == nearest]
    return tuple(dict.fromkeys(sorted(shown, key=lambda ip: ip != first)))


def _is_tunnel(address: Address) -> bool:
    if address.prefix == 32 or _TUNNEL.search(address.interface):
        return True  # a /32 network has no other hosts
    device = _DEVICES / address.interface
    try:
        kind = (device / "type").read_text(encoding="ascii").strip()
    except OSError:
        return False  # not Linux, or gone
    return kind != _ETHERNET or (device / "tun_flags").exists()


def shown_addresses(host: str) -> tuple[str, ...]:
    """The addresses to show for a server that listens on ``host``; never empty."""
    if host in ("", "0.0.0.0", "::"):
        return lan_addresses() or ("127.0.0.1",)
    return (host,)


def is_lan(ip: str) -> bool:
    """Whether an IPv4 address is one that a LAN uses."""
    try:
        address = ipaddress.IPv4Address(ip)
    except ValueError:
        return False
    if address.is_loopback or address.is_unspecified or address.is_multicast:
        return False
    return (
        address.is_private
        or address.is_link_local
        or address in _SHARED
        or any(address in network for network in _DOCUMENTATION)
    )


def default_route_address() -> str | None:
    """The address that the default route would use. Nothing is sent to find out."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect(("192.0.2.255", 9))  # documentation range: routed, never answered
            return str(probe.getsockname()[0])
        except OSError:
            return None


def url(host: str, port: int, path: str = "/") -> str:
    """An ``http`` URL; port 80 is left out, IPv6 literals are put in brackets."""
    shown = f"[{host}]" if ":" in host else host
    return f"http://{shown}{'' if port == 80 else f':{port}'}{path}"
