"""Shares places among addresses, so that one device cannot take them all.

1. When no place is free, a newcomer takes the oldest place of the address that holds the most. So
   an address that floods the bridge displaces only itself.
2. Devices behind a router share one address, and one of them may be flooding. So newcomers also
   displace holders at their own address, but not within the first ``seconds``. Otherwise many slow
   clients would displace one another for ever.
"""

from __future__ import annotations

import time
from collections.abc import Callable


class Place:
    """A place that is taken."""

    __slots__ = ("_held", "give_way", "since")

    def __init__(self, held: dict[Place, None], give_way: Callable[[], object]) -> None:
        self._held = held
        self.since = time.monotonic()
        self.give_way = give_way

    def leave(self) -> None:
        """Free the place. Safe to call more than once."""
        self._held.pop(self, None)


class Places:
    """Hands out up to ``most`` places by the rules above."""

    def __init__(self, most: int, *, seconds: float = 0.0) -> None:
        self._most = most
        self._seconds = seconds
        self._held: dict[str, dict[Place, None]] = {}
        """Each address's places, oldest first."""

    def take(self, address: str, give_way: Callable[[], object]) -> Place | None:
        """Take a place; None if there is none. ``give_way`` is called if a newcomer takes it
        over."""
        self._held = {each: places for each, places in self._held.items() if places}
        held = self._held.get(address, {})
        if sum(map(len, self._held.values())) >= self._most:
            most = max(self._held.values(), key=len, default={})
            longest = next(iter(most), None)
            if longest is None or (
                len(most) <= len(held) + 1 and time.monotonic() - longest.since < self._seconds
            ):
                return None
            longest.leave()
            longest.give_way()
        place = Place(held, give_way)
        held[place] = None
        self._held[address] = held
        return place
