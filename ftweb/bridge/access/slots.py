"""Shares slots among addresses, so that one device cannot take them all.

- When no slot is free, a newcomer takes the oldest slot of the address that holds the most. So
  an address that floods the bridge displaces only its own holders.
- Devices behind a router share one address, and one of them may be flooding. So newcomers also
  displace holders at their own address, but not within the first ``seconds``. Otherwise many slow
  clients would displace one another for ever.
"""

from __future__ import annotations

import time
from collections.abc import Callable


class Slot:
    """A slot that is taken."""

    __slots__ = ("_held", "evict", "since")

    def __init__(self, held: dict[Slot, None], evict: Callable[[], object]) -> None:
        self._held = held
        self.since = time.monotonic()
        self.evict = evict

    def release(self) -> None:
        """Free the slot. Safe to call more than once."""
        self._held.pop(self, None)


class Slots:
    """Hands out up to ``most`` slots, and evicts a holder when a newcomer needs one."""

    def __init__(self, most: int, *, seconds: float = 0.0) -> None:
        self._most = most
        self._seconds = seconds
        self._held: dict[str, dict[Slot, None]] = {}
        """Each address's slots, oldest first."""

    def take(self, address: str, evict: Callable[[], object]) -> Slot | None:
        """Take a slot; None if there is none. ``evict`` is called if a newcomer takes it
        over."""
        self._held = {each: slots for each, slots in self._held.items() if slots}
        held = self._held.get(address, {})
        if sum(map(len, self._held.values())) >= self._most:
            most = max(self._held.values(), key=len, default={})
            oldest = next(iter(most), None)
            if oldest is None or (
                len(most) <= len(held) + 1 and time.monotonic() - oldest.since < self._seconds
            ):
                return None
            oldest.release()
            oldest.evict()
        slot = Slot(held, evict)
        held[slot] = None
        self._held[address] = held
        return slot
