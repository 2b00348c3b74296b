from __future__ import annotations

import pytest

from ftweb.mdns import addresses as module
from ftweb.mdns.addresses import (
    Address,
    host_to_listen_on,
    lan_addresses,
    machine_addresses,
    shown_addresses,
    url,
)

HOME, OFFICE, CABLE = "192.168.1.5", "10.8.0.6", "10.9.8.7"


def at(ip: str, interface: str, prefix: int = 24) -> Address:
    return Address(ip=ip, interface=interface, prefix=prefix)


def test_the_default_routes_address_comes_first(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "default_route_address", lambda: HOME)
    found = [
        at("127.0.0.1", "lo"),
        at("172.17.0.1", "docker0"),
        at(CABLE, "eth1"),
        at("fe80::1", "eth1"),
        at("8.8.8.8", "eth2"),
        at(HOME, "wlan0"),
    ]
    assert lan_addresses(found) == (HOME, CABLE)


@pytest.mark.parametrize(
    "wifi,tunnel",
    [
        ("wlp3s0", at(OFFICE, "tun0")),
        ("wlan0", at(OFFICE, "wg0")),
        ("wlan0", at("100.101.102.103", "tailscale0", 32)),
        ("wlan0", at(OFFICE, "nordlynx")),
        ("wlan0", at(OFFICE, "wlan0", 32)),  # IPsec without an interface of its own
        ("wlan0", at("10.147.17.5", "ztly5x3abc")),
        ("en0", at(OFFICE, "utun4")),
        ("en0", at("10.147.17.5", "feth1234")),
        ("en0", at(OFFICE, "ppp0")),
        ("Intel(R) Wi-Fi 6 AX201 160MHz", at(OFFICE, "TAP-Windows Adapter V9")),
        ("Realtek PCIe GbE Family Controller", at("100.101.102.103", "Tailscale Tunnel")),
        ("Surface Ethernet Adapter", at(OFFICE, "WireGuard Tunnel #2")),
        ("Killer(R) Wi-Fi 6E AX1675x", at("10.147.17.5", "ZeroTier Virtual Port")),
        (
            "Qualcomm FastConnect 7800 Wi-Fi 7",
            at(OFFICE, "Cisco AnyConnect Virtual Miniport Adapter for Windows x64"),
        ),
        ("MediaTek Wi-Fi 6 MT7921", at(OFFICE, "Office", 32)),  # Windows' own VPN, with any name
    ],
)
def test_with_a_vpn_up_phones_are_sent_to_the_wifi(
    monkeypatch: pytest.MonkeyPatch, wifi: str, tunnel: Address
) -> None:
    monkeypatch.setattr(module, "default_route_address", lambda: tunnel.ip)
    assert lan_addresses([tunnel, at(HOME, wifi)]) == (HOME,)
    assert lan_addresses([tunnel]) == (tunnel.ip,), "better than none"


def test_the_laptops_own_hotspot_is_no_tunnel(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "default_route_address", lambda: HOME)
    for hotspot in ("ap0", "bridge100", "Microsoft Wi-Fi Direct Virtual Adapter #2"):
        found = [at("192.168.137.1", hotspot), at(HOME, "Intel(R) Wi-Fi 6 AX201")]
        assert lan_addresses(found) == (HOME, "192.168.137.1")


def test_a_virtual_switch_on_the_lan_is_used(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(module, "default_route_address", lambda: HOME)
    inside = at("172.22.0.1", "Hyper-V Virtual Ethernet Adapter")
    outside = at(HOME, "Hyper-V Virtual Ethernet Adapter #2")
    unplugged = at("169.254.8.8", "Intel(R) Ethernet Connection I219-V", 16)
    assert lan_addresses([inside, unplugged, outside]) == (HOME,)


def test_a_link_local_address_is_the_last_resort(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "default_route_address", lambda: None)
    cable = at("169.254.8.8", "eth0", 16)
    assert lan_addresses([at("172.17.0.1", "docker0", 16), cable]) == ("169.254.8.8",)
    assert lan_addresses([cable, at(HOME, "wlan0")]) == (HOME,)


CAMPUS = "8.8.8.8"
IPV6 = "2001:db8::7"


@pytest.mark.parametrize("ip", [HOME, CABLE, "172.16.3.4", "100.64.0.1", "192.0.2.7", CAMPUS])
def test_a_laptops_only_address_is_shown(ip: str) -> None:
    assert lan_addresses([at("127.0.0.1", "lo"), at(ip, "wlan0")]) == (ip,)


@pytest.mark.parametrize("ip", ["127.0.0.1", "0.0.0.0", "224.0.0.251", "fe80::1", "192.0.0.2"])
def test_an_address_that_nobody_else_sees_is_not(ip: str) -> None:
    assert lan_addresses([at(ip, "en0")]) == ()


@pytest.mark.parametrize(
    "idle", [at("172.22.0.1", "Hyper-V Virtual Ethernet Adapter"), at("169.254.8.8", "eth9", 16)]
)
def test_a_public_address_beats_an_idle_adapter(monkeypatch: pytest.MonkeyPatch, idle) -> None:
    monkeypatch.setattr(module, "default_route_address", lambda: CAMPUS)
    assert lan_addresses([idle, at(CAMPUS, "wlan0")]) == (CAMPUS,)
    assert lan_addresses([at(CAMPUS, "wlan0"), at(HOME, "ap0")]) == (HOME, CAMPUS)


def test_a_hotspot_with_only_ipv6_is_used(monkeypatch: pytest.MonkeyPatch) -> None:
    mac = [at("::1", "lo0", 128), at("fe80::1", "en0", 64), at(IPV6, "en0", 64)]
    mac += [at("192.0.0.2", "en0", 32), at("fd00::1", "utun3", 64)]
    monkeypatch.setattr(module, "machine_addresses", lambda: mac)
    assert shown_addresses(host_to_listen_on("0.0.0.0")) == (IPV6,)
    assert host_to_listen_on("127.0.0.1") == "127.0.0.1"
    mac.append(at(HOME, "en0"))
    assert host_to_listen_on("0.0.0.0") == "0.0.0.0", "IPv6 is not opened without need"
    assert shown_addresses("::") == (HOME,)


def test_this_machine_has_loopback() -> None:
    assert "127.0.0.1" in {address.ip for address in machine_addresses()}


def test_something_is_always_shown(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "machine_addresses", lambda: ())
    assert shown_addresses("0.0.0.0") == ("127.0.0.1",)
    assert shown_addresses("192.0.2.9") == ("192.0.2.9",)


def test_urls() -> None:
    assert url("192.0.2.9", 8765) == "http://192.0.2.9:8765/"
    assert url("192.0.2.9", 80, "/x") == "http://192.0.2.9/x"
    assert url("fe80::1", 8765) == "http://[fe80::1]:8765/"
