"""Keeps a host's consensus from noticing the time that slow views take.

A view blocks the thread in which consensus runs. Meanwhile the net worker repeats the last
heartbeats (``static/src/tab/heartbeats.ts``), so the others go on following. Their answers wait
unread, and the leader would take that for a lost quorum. So its clock stands still.
"""

from __future__ import annotations

from collections.abc import Callable

from ftweb.limits import VIEW_SECONDS
from ftweb.timing import HEARTBEAT_MS


class ViewClock:
    """A monotonic clock on which views take at most a heartbeat's time between two heartbeats."""

    def __init__(self, monotonic: Callable[[], float]) -> None:
        self._monotonic = monotonic
        self._began: float | None = None
        self._allowance: float = HEARTBEAT_MS
        self._skipped = 0.0

    @property
    def is_in_view(self) -> bool:
        return self._began is not None

    def read(self) -> float:
        """Return the time in milliseconds."""
        return (self._monotonic() if self._began is None else self._began) - self._skipped

    def begin_view(self) -> None:
        self.end_view()  # one that waits says so by beginning again
        self._began = self._monotonic()

    def end_view(self) -> None:
        if self._began is None:
            return
        spent, self._began = self._monotonic() - self._began, None
        counted = min(spent, self._allowance)
        self._allowance -= counted
        # No view lasts longer. The rest is a frozen tab's time, in which nobody spoke for it.
        self._skipped += min(spent - counted, VIEW_SECONDS * 1000)

    def note_heartbeat(self) -> None:
        """Record that consensus has sent something."""
        self._allowance = HEARTBEAT_MS
