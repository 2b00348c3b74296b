"""Watches the machine's addresses, which change with another Wi-Fi, a renewed lease or a cable.

They are polled, since there is no portable way to be notified, and in a thread, since Windows can
take a large part of a second to list them.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Sequence
from typing import Final

from ftweb.mdns.addresses import Address, lan_addresses, machine_addresses

ADDRESSES_SECONDS: Final = 3.0
"""Soon enough for someone who has just switched Wi-Fi."""


async def address_readings() -> AsyncIterator[tuple[Address, ...]]:
    """Yield all addresses of this machine, again and again."""
    while True:
        await asyncio.sleep(ADDRESSES_SECONDS)
        yield await asyncio.to_thread(machine_addresses)


async def mdns_addresses(given: Sequence[str] | None) -> tuple[str, ...]:
    """The addresses of the interfaces to use for mDNS: those given, or those of the LAN."""
    if given is not None:
        return tuple(given)
    return await asyncio.to_thread(lan_addresses) or ("127.0.0.1",)
