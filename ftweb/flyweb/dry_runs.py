"""Keeps a timer's or a thread's work from counting again when its node takes over.

Every node imports the app, so each has the same timers and threads. Their work is *overdue* if it
has waited here while another node hosted, since that one has done it. It cannot be left out: the
loop that would schedule the next round is the app's own code, and an error would end that or make
it retry. So overdue work gets a *dry run*. It sees the live data, its writes are undone, and it
cannot reach other servers or programs, which nobody could undo (:mod:`ftweb.native.outside`).
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Final

from ftweb.app.api.transaction import ON_DEMAND

ROUNDS: Final = 100
ROUNDS_SECONDS: Final = 0.3
"""How many further rounds of a loop one dry run takes in, and for how long. Visitors wait."""


@dataclass(kw_only=True, slots=True)
class DryRun:
    """One run of overdue work. Times are by :func:`time.monotonic`."""

    due_at: float
    until: float
    """When another node was last seen to host. What is due after that is not overdue."""
    is_over: bool = False
    has_started_timer: bool = False
    skipped: list[tuple[float, float]] = field(default_factory=list)
    """The pauses that were left out: when, and their seconds."""

    def skip_pause(self, seconds: float) -> bool:
        """Leave out a pause if it would have ended while the other node hosted. Return whether.

        The round after it is then overdue too. A loop that reads the clock has caught up after one
        such round, so there is no need to go through all that it has missed.
        """
        now, skipped = time.monotonic(), self.skipped
        is_spent = len(skipped) >= ROUNDS or (skipped and now - skipped[0][0] > ROUNDS_SECONDS)
        if is_spent or self.due_at + sum(one for _, one in skipped) + seconds > self.until:
            return False
        skipped.append((now, seconds))
        return True


DRY_RUN: Final[ContextVar[DryRun | None]] = ContextVar("ftweb_dry_run", default=None)


def find_dry_run() -> DryRun | None:
    """Return the dry run that the calling code is part of, if any."""
    dry_run = DRY_RUN.get()
    return None if dry_run is None or dry_run.is_over else dry_run


def find_due_time() -> float:
    """Return since when new work counts as due. What overdue work hands on is overdue too."""
    return time.monotonic() if (dry_run := find_dry_run()) is None else dry_run.due_at


@contextmanager
def run_dry(due_at: float, until: float) -> Iterator[None]:
    """Make a block inside a view a dry run."""
    dry_run = DryRun(due_at=due_at, until=until)
    token = DRY_RUN.set(dry_run)
    try:
        yield
    finally:
        dry_run.is_over = True
        DRY_RUN.reset(token)
        if (provide := ON_DEMAND.get()) is not None and (turn := provide(True)) is not None:
            turn.undo()
