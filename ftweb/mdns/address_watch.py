"""Watches the machine's addresses, which change with another Wi-Fi, a renewed lease or a cable.

1. They are read every ADDRESSES_SECONDS, since there is no portable way to be notified.
2. While phones can reach none of them, the last ones are still shown. With the Wi-Fi off nobody
   could be told anyway, and usually the same address returns.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from typing import Final

from ftweb.mdns.addresses import is_lan

ADDRESSES_SECONDS: Final = 3.0
"""Reading them takes a millisecond. This is soon enough for someone who has just switched Wi-Fi."""


class AddressWatch:
    """Polls the addresses and reports changes.

    Args:
        read: returns the addresses to show, best first.
        moved: called with the new addresses.
        every: seconds between polls; ADDRESSES_SECONDS if None.
    """

    def __init__(
        self,
        *,
        read: Callable[[], Sequence[str]],
        moved: Callable[[tuple[str, ...]], None],
        every: float | None = None,
    ) -> None:
        self._read = read
        self._moved = moved
        self._every = ADDRESSES_SECONDS if every is None else every
        self._shown = tuple(read())

    async def run(self) -> None:
        """Poll until cancelled."""
        while True:
            await asyncio.sleep(self._every)
            self.look()

    def look(self) -> None:
        """Poll once."""
        found = tuple(self._read())
        if found == self._shown or not any(is_lan(address) for address in found):
            return
        self._shown = found
        self._moved(found)
