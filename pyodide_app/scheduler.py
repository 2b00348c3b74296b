"""Runs the callbacks and timers of Pyodide's event loop with few calls from and to JavaScript.

Pyodide makes a browser task of each callback, and a browser timer of each timer, which fires even
if it was cancelled. One vote needs about twenty of them, and they cost more than the vote itself.
So the queues are kept here, as in asyncio's own loop:

- One browser task runs callbacks until none is left. After SLICE_SECONDS the browser gets a turn.
- One browser timer is set, for the timer that is due first.
- A message's callbacks run in the task that delivers it. But if messages queue up, all of them
  are taken first, so that they share one batch.
"""

from __future__ import annotations

import asyncio
import contextvars
import heapq
import itertools
import math
from collections import deque
from collections.abc import Callable
from functools import partial
from typing import Any, Final

import js
from pyodide.ffi import create_proxy
from pyodide.webloop import scheduleCallback

from pyodide_app.mailbox import Mailbox

SLICE_SECONDS: Final = 0.005
"""Short enough that a task that only ever yields does not delay consensus noticeably."""

QUEUED_SECONDS: Final = 0.0003
"""A message that comes this soon after the last callback has been waiting for it to end."""

LONGEST_MS: Final = 2**31 - 1
"""A browser fires a longer timer at once."""


class Scheduler:
    """Replaces how a loop schedules. The loop keeps its tasks, its clock and its error handler.

    Args:
        loop: Pyodide's event loop, taken over for the rest of the worker's life.
        mailbox: flushed after each callback.
    """

    def __init__(self, loop: Any, mailbox: Mailbox) -> None:
        self._loop = loop
        self._mailbox = mailbox
        self._run_proxy = create_proxy(partial(self._enter, self.run))
        self._ring_proxy = create_proxy(partial(self._enter, self.ring))
        self._browser_timer: Any = None
        self._ready: deque[asyncio.Handle] = deque()
        self._timers: list[tuple[float, int, asyncio.Handle]] = []
        self._order = itertools.count()
        self._awake = False
        """:meth:`run` is running, or about to."""
        self._alarm = math.inf
        """When the browser's timer fires."""
        self._ran_at = -math.inf
        self._entered_at = loop.time()
        for method in (self.call_soon, self.call_later, self.call_at):
            setattr(loop, method.__name__, method)

    def call_soon(
        self, callback: Callable[..., Any], *args: Any, context: contextvars.Context | None = None
    ) -> asyncio.Handle:
        handle = asyncio.Handle(callback, args, self._loop, context)
        self._ready.append(handle)
        if not self._awake:
            self._plan()
        return handle

    def call_later(self, delay: float, *call: Any, **options: Any) -> asyncio.Handle:
        return self.call_at(self._loop.time() + delay, *call, **options)

    def call_at(
        self,
        when: float,
        callback: Callable[..., Any],
        *args: Any,
        context: contextvars.Context | None = None,
    ) -> asyncio.Handle:
        handle = asyncio.TimerHandle(when, callback, args, self._loop, context)
        if when < math.inf:
            heapq.heappush(self._timers, (when, next(self._order), handle))
        if not self._awake:
            self._plan()
        return handle

    def seconds_blocked(self) -> float:
        """For how many seconds Python has been running since the browser last called it."""
        return float(self._loop.time() - self._entered_at)

    def receiver(self, receive: Callable[[str], None]) -> Callable[[str], None]:
        """Wrap ``receive`` so that the worker can call it from JavaScript."""
        return partial(self._enter, self.deliver, receive)

    def deliver(self, receive: Callable[[str], None], message: str) -> None:
        """Pass on a message from the browser, and run its callbacks unless more are queued."""
        if self._awake or self._loop.time() - self._ran_at < QUEUED_SECONDS:
            receive(message)
            return
        self._awake = True
        try:
            receive(message)
        finally:
            self.run()

    def ring(self) -> None:
        """Handle the browser's timer, which may have fired a little early."""
        self._alarm = math.inf
        self.run()

    def run(self) -> None:
        """Run what is due, for SLICE_SECONDS at most."""
        self._awake = True
        ready, timers, started = self._ready, self._timers, self._loop.time()
        while timers and timers[0][0] <= started:
            ready.append(heapq.heappop(timers)[2])
        self._ran_at = started
        self._mailbox.holding = True
        try:
            while ready and self._ran_at - started < SLICE_SECONDS:
                for _ in range(len(ready)):
                    handle = ready.popleft()
                    if not handle.cancelled():
                        handle._run()
                        self._mailbox.flush()
                self._ran_at = self._loop.time()
        finally:
            self._mailbox.holding = False
            self._plan()

    def _plan(self) -> None:
        timers, now = self._timers, self._loop.time()
        while timers and timers[0][2].cancelled():
            heapq.heappop(timers)
        due = timers[0][0] if timers else math.inf
        self._awake = bool(self._ready) or due <= now
        if self._awake:
            self._wake(0)
        elif due < self._alarm:
            self._alarm = due
            self._wake(due - now)

    def _wake(self, seconds: float) -> None:
        """Set the browser's timer. With 0, leave it alone and run in a task of its own."""
        if not seconds:
            scheduleCallback(self._run_proxy, 0)
            return
        js.clearTimeout(self._browser_timer)
        delay = min(math.ceil(seconds * 1000), LONGEST_MS)
        self._browser_timer = js.setTimeout(self._ring_proxy, delay)

    def _enter(self, function: Callable[..., None], *args: Any) -> None:
        # Python keeps both for each thread state, and Pyodide has several of those.
        self._loop._install_running_loop()
        self._loop._install_asyncgen_hooks()
        self._entered_at = self._loop.time()
        function(*args)
