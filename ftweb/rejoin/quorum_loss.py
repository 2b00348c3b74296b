"""Continues after the quorum is lost for good (``on_quorum_loss="continue"``).

If a majority of the voters leaves at once, say a whole row of the class, nothing can be committed
and no election can be won. If the app asked for it, the bridge continues in a new epoch:

1. It waits for QUORUM_LOSS_SECONDS without a quorum, since nodes that return sooner need no new
   epoch.
2. The new epoch begins from this bridge's replica, with the bridge as the only voter, just as after
   a restart (:mod:`ftweb.bridge.replica.bootstrap`). Tabs that are still here join it, and upkeep
   does the rest.
3. No acknowledged request is lost, since a bridge saves an entry before it acknowledges it. Of
   several linked bridges, the one with the longest log begins, and the others join it
   (:func:`ftweb.epochs.begins`). Bridges that cannot be reached may continue elsewhere. For that
   case the new epoch keeps a journal, and the two meet later (:mod:`ftweb.rejoin.meeting`).
4. A bridge that is not the one to begin checks again after the same time.
5. Only time in which this process ran counts. After a stall, as on a sleeping laptop or a slow
   disk, there are frames left to read, so the wait starts again.

With ``"wait"`` the app waits, and pages keep their requests and say why. The exception is when
another epoch is waiting to join this one (:func:`ftweb.epochs.is_awaited`).
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable

from ftweb.limits import LATE_SECONDS, QUORUM_LOSS_SECONDS

STEPS = 5
"""The wait is split into this many steps, each of which checks for a stall (rule 5)."""

_log = logging.getLogger(__name__)


class Continuing:
    """Watches the quorum; see the rules above.

    Args:
        loop: runs the timer.
        begin: begins the new epoch.
        may_begin: whether this bridge is the one to do so.
        seconds: how long to wait (rule 1).
        late: a timer that is this many seconds late indicates a stall.
        why: describes what is missing, for the log.
    """

    def __init__(
        self,
        *,
        loop: asyncio.AbstractEventLoop,
        begin: Callable[[], None],
        may_begin: Callable[[], bool] = lambda: True,
        seconds: float = QUORUM_LOSS_SECONDS,
        late: float = LATE_SECONDS,
        why: Callable[[], str] = lambda: "",
    ) -> None:
        self._loop = loop
        self._begin = begin
        self._may_begin = may_begin
        self._step = seconds / STEPS
        self._late = late
        self._why = why
        self._timer: asyncio.TimerHandle | None = None
        self._due = 0.0
        self._left = 0

    def quorum(self, there: bool) -> None:
        """Report whether there is a quorum. Idempotent."""
        if there:
            self.close()
        elif self._timer is None:
            self._wait(STEPS)

    def close(self) -> None:
        """Stop waiting."""
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def _wait(self, steps: int) -> None:
        self._left = steps
        self._due = self._loop.time() + self._step
        self._timer = self._loop.call_later(self._step, self._waited)

    def _waited(self) -> None:
        late = self._loop.time() - self._due
        if late > self._late:
            _log.info("This process stalled for %.1f s; waiting for the quorum again.", late)
            self._wait(STEPS)
        elif self._left > 1:
            self._wait(self._left - 1)
        elif not self._may_begin():
            self._wait(STEPS)
        else:
            self._timer = None
            _log.warning(
                "Most voters have gone; continuing without them, in a new epoch. %s",
                self._why(),
            )
            self._begin()
