"""The laptop's networks: with a VPN up, and when it goes to another Wi-Fi."""

from __future__ import annotations

import asyncio
import sys

import pytest

from tests.e2e.classroom import VOTING, Bridge, until
from tests.lan.lan import Lan

pytestmark = pytest.mark.lan

SHOWN = """
from ftweb.mdns.addresses import default_route_address, shown_addresses
print(default_route_address(), *shown_addresses("0.0.0.0"))
"""


@pytest.mark.parametrize("mode", ["tun", "tap"])
def test_with_a_vpn_up_phones_are_sent_to_the_lan(lan: Lan, mode: str) -> None:
    """The default route uses a real tunnel device whose name gives nothing away."""
    lan.demand_hosts()
    laptop = lan.host(f"laptop-{mode}")
    # The LAN's own network holds the address that the default route is looked up with.
    laptop.run("ip", "addr", "flush", "dev", "eth0")
    laptop.run("ip", "addr", "add", "192.168.1.5/24", "dev", "eth0")
    laptop.run("ip", "tuntap", "add", "dev", "office", "mode", mode)
    laptop.run("ip", "addr", "add", "10.8.0.6/24", "dev", "office")
    laptop.run("ip", "link", "set", "office", "up")
    laptop.run("ip", "route", "replace", "default", "via", "10.8.0.1", "dev", "office")
    assert laptop.run(sys.executable, "-c", SHOWN).split() == ["10.8.0.6", "192.168.1.5"]


async def test_a_change_of_wifi_is_logged_without_a_traceback(lan: Lan) -> None:
    lan.demand_hosts()
    laptop = lan.host("mover")
    bridge = Bridge(laptop, VOTING)
    await bridge.start()

    async def published() -> bool:
        return f":{5353:04X} " in await asyncio.to_thread(laptop.run, "cat", "/proc/net/udp")

    async def moved() -> bool:
        return "restarting mDNS" in await asyncio.to_thread(bridge.log.read_text)

    try:
        await until(published)
        laptop.run("ip", "addr", "flush", "dev", "eth0")
        laptop.run("ip", "addr", "add", "198.51.100.9/24", "dev", "eth0")
        laptop.run("ip", "route", "add", "224.0.0.0/4", "dev", "eth0")
        await until(moved)
    finally:
        await bridge.stop()  # the goodbye also goes to the vanished network
    said = bridge.log.read_text()
    assert "have changed: 198.51.100.9" in said
    assert "Traceback" not in said
