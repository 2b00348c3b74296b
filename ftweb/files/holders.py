"""Chooses the holder to ask for the next part of a file.

- There may be any number of holders, and they may change at any time.
- The holder with the fewest open requests is asked, and among equals the one that has waited
  longest. So the busiest comes last, and new ones are tried at once.
- A holder that fails gets a pause, which doubles with each failure in a row up to a limit. After
  it the holder is asked like any other. One success clears its failures. Failures during a pause
  do not count: a holder that dies ends all its open requests at once.
- If all holders fail, the next request waits for the first pause to end. When to give up is
  decided elsewhere.

``static/src/files/holders.ts`` does the same in pages, and both follow
``tests/vectors/holders.json``.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ftweb.limits import FILE_PAUSE_SECONDS, FILE_PAUSE_SECONDS_MOST


@dataclass(kw_only=True, slots=True)
class _Holder:
    busy: int = 0
    failures: int = 0
    free_at: float = 0.0
    asked: int = 0
    """The sequence number of its latest request; 0 for none."""


class Holders:
    """A downloader's view of a file's holders, which are named by their origins."""

    def __init__(self, names: Iterable[str] = ()) -> None:
        self._all: dict[str, _Holder] = {}
        self._requests = 0
        self.update(names)

    @property
    def names(self) -> tuple[str, ...]:
        """All holders, including paused ones."""
        return tuple(self._all)

    def update(self, names: Iterable[str]) -> None:
        """Replace the set of holders. Those that remain keep their state."""
        self._all = {name: self._all.get(name) or _Holder() for name in names}

    def pick(self, now: float, *, besides: str | None = None) -> str | None:
        """Choose the holder to ask now; None if all are paused.

        Args:
            now: a clock in seconds that never goes back.
            besides: a holder to avoid if possible, because it just failed on this chunk.
        """
        free = [name for name, holder in self._all.items() if holder.free_at <= now]
        others = [name for name in free if name != besides]
        return min(others or free, key=self._rank, default=None)

    def wait(self, now: float) -> float | None:
        """Seconds until one may be asked; None if there is no holder at all."""
        ends = [holder.free_at for holder in self._all.values()]
        return max(0.0, min(ends) - now) if ends else None

    def asked(self, name: str) -> None:
        """Record the start of a request."""
        self._requests += 1
        if holder := self._all.get(name):
            holder.busy += 1
            holder.asked = self._requests

    def served(self, name: str) -> None:
        """Record a successful request."""
        if holder := self._all.get(name):
            holder.busy = max(0, holder.busy - 1)
            holder.failures = 0
            holder.free_at = 0.0

    def failed(self, name: str, now: float) -> None:
        """Record a request that timed out, broke off or returned wrong data."""
        if holder := self._all.get(name):
            holder.busy = max(0, holder.busy - 1)
        self.distrust(name, now)

    def distrust(self, name: str, now: float) -> None:
        """Pause a holder without ending any of its requests."""
        if (holder := self._all.get(name)) and holder.free_at <= now:
            pause = min(FILE_PAUSE_SECONDS * 2**holder.failures, FILE_PAUSE_SECONDS_MOST)
            holder.free_at = now + pause
            holder.failures = min(holder.failures + 1, 16)

    def returned(self, name: str) -> None:
        """End the pause of a holder that is known to be back."""
        if holder := self._all.get(name):
            holder.failures = 0
            holder.free_at = 0.0

    def _rank(self, name: str) -> tuple[int, int]:
        holder = self._all[name]
        return holder.busy, holder.asked
