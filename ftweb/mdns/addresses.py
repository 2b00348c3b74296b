"""This machine's addresses, and which of them to show in what order.

- IPv4 addresses are shown, since people type them. IPv6 counts only on a network without IPv4.
- Private addresses come before public ones, which some campuses give to laptops. Beside a private
  one, a public one is shown only if it has the default route.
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
_TRANSLATED = ipaddress.IPv4Network("192.0.0.0/29")
"""What a machine gives itself on a network that has only IPv6 (RFC 7335). Nobody else sees it."""

EVERYWHERE = ("", "0.0.0.0", "::")
"""The ways to listen on all addresses."""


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

    candidates = [address for address in addresses if _is_reachable(address.ip)]
    nearest = min(map(distance, candidates), default=0)
    shown = [address.ip for address in candidates if distance(address) == nearest]
    if not all(map(is_public, shown)):
        shown = [ip for ip in shown if ip == first or not is_public(ip)]
    return tuple(dict.fromkeys(sorted(shown, key=lambda ip: (is_public(ip), ip != first))))


def _is_tunnel(address: Address) -> bool:
    if (address.prefix == 32 and ":" not in address.ip) or _TUNNEL.search(address.interface):
        return True  # a /32 network has no other hosts
    device = _DEVICES / address.interface
    try:
        kind = (device / "type").read_text(encoding="ascii").strip()
    except OSError:
        return False  # not Linux, or gone
    return kind != _ETHERNET or (device / "tun_flags").exists()


def shown_addresses(host: str, addresses: Sequence[Address] | None = None) -> tuple[str, ...]:
    """The addresses to show for a server that listens on ``host``; never empty."""
    if host not in EVERYWHERE:
        return (host,)
    if addresses is None:
        addresses = machine_addresses()
    ipv6 = _without_ipv4(addresses) if host == "::" else ()
    return ipv6 or lan_addresses(addresses) or ("127.0.0.1",)


def host_to_listen_on(host: str) -> str:
    """``host``, or both kinds of IP instead of all of IPv4 if the network has only IPv6."""
    return "::" if host == "0.0.0.0" and _without_ipv4(machine_addresses()) else host


def _without_ipv4(addresses: Sequence[Address]) -> tuple[str, ...]:
    """The IPv6 addresses of Wi-Fi and Ethernet, if neither has a usable IPv4 address."""
    real = [one for one in addresses if not (_INSIDE.search(one.interface) or _is_tunnel(one))]
    ips = [ipaddress.ip_address(one.ip.partition("%")[0]) for one in real]
    usable = [ip for ip in ips if not (ip.is_loopback or ip.is_link_local or ip in _TRANSLATED)]
    return () if any(ip.version == 4 for ip in usable) else tuple(map(str, usable))


def _is_reachable(ip: str) -> bool:
    """Whether this is an IPv4 address at which another device may reach this machine."""
    try:
        address = ipaddress.IPv4Address(ip)
    except ValueError:
        return False
    inside = address.is_loopback or address in _TRANSLATED
    return not (inside or address.is_unspecified or address.is_multicast)


def is_public(host: str) -> bool:
    """Whether this is an IP address of the internet."""
    try:
        return ipaddress.ip_address(host).is_global
    except ValueError:
        return False


def is_loopback(host: str) -> bool:
    """Whether only this machine can use that name or address."""
    return host in ("localhost", "::1") or host.startswith("127.")


def default_route_address() -> str | None:
    """The address that the default route would use. Nothing is sent to find out."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect(("192.0.2.255", 9))  # documentation range: routed, never answered
            return str(probe.getsockname()[0])
        except OSError:
            return None


def url(host: str, port: int, path: str = "/", *, secure: bool = False) -> str:
    """A URL as browsers write it: without the scheme's own port, and with IPv6 in brackets."""
    scheme, usual = ("https", 443) if secure else ("http", 80)
    shown = f"[{host}]" if ":" in host else host
    return f"{scheme}://{shown}{'' if port == usual else f':{port}'}{path}"
