"""Estimates the time that all devices of a class share, at one replica.

- A bridge goes by its laptop's clock. A tab goes by its device's, plus what its page has measured
  against the relay's.
- If a tab's wall clock jumps, the device has slept or its clock was set. Only the page's next
  measurement tells which. Until then the jump is ignored: jobs may run late, but not early.
- Clients are told a later time if the log has one, as when two laptops disagree.
"""

from __future__ import annotations

from typing import Final

from ftweb.app.state.payload import SAFE_INTEGER
from ftweb.replica.interface import Clock

LEAP_MS: Final = 2_000
"""The wall clock and the monotonic one drift apart by less between two measurements."""


class SharedClock:
    """The device's clock with its corrections. All times are milliseconds since 1970."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._monotonic = clock.unpaused or clock.monotonic
        self._ahead = 0
        self._measured_gap: float | None = None
        """The wall clock minus the monotonic one, at the last measurement."""
        self._log_ahead = 0

    def set_offset(self, ahead: int) -> None:
        """Record how far the page has found the shared clock to be ahead of the device's."""
        self._ahead = ahead
        self._measured_gap = self._clock.wall() - self._monotonic()

    def record_log_time(self, at: int) -> None:
        """Record the state machine's time, just after it has applied an entry."""
        self._log_ahead = at - int(self._clock.wall())

    def for_host(self) -> float:
        """Return the time by which a host stamps entries and runs jobs."""
        wall = self._clock.wall()
        if self._measured_gap is not None:
            steady = self._monotonic() + self._measured_gap
            wall = steady if abs(wall - steady) > LEAP_MS else wall
        return wall + self._ahead

    def for_clients(self) -> int:
        """Return the time to tell clients, which is never behind the log's."""
        now = max(self.for_host(), self._clock.wall() + self._log_ahead)
        return min(max(0, int(now)), SAFE_INTEGER)
