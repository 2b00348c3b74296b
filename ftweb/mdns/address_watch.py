"""Watches the machine's addresses, which change with another Wi-Fi, a renewed lease or a cable.

- They are read every ADDRESSES_SECONDS, since there is no portable way to be notified.
- While phones can reach none of them, the last ones are still shown. With the Wi-Fi off nobody
  could be told anyway, and usually the same address returns.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from typing import Final

from ftweb.mdns.addresses import is_lan, shown_addresses

ADDRESSES_SECONDS: Final = 3.0
"""Reading them takes a millisecond. This is soon enough for someone who has just switched Wi-Fi."""


async def address_changes(host: str) -> AsyncIterator[tuple[str, ...]]:
    """Yield the addresses to show for a server that listens on ``host``, whenever they change."""
    shown = shown_addresses(host)
    while True:
        await asyncio.sleep(ADDRESSES_SECONDS)
        found = shown_addresses(host)
        if found != shown and any(is_lan(address) for address in found):
            shown = found
            yield found
