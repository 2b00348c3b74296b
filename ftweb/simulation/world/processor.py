"""A worker's thread, on which work takes virtual time.

It keeps the order of a browser's worker under :mod:`pyodide_app.scheduler`:

1. *Tasks* run one after the other, as they have arrived. Each message is one.
2. The event loop's *callbacks*, and its timers that are due, run in a task of their own, in rounds,
   for SLICE at most. The rest go behind all messages that have arrived by then.
3. A message runs its callbacks at once, unless some are waiting already or it comes within QUEUED
   of the last one. On a slow device no message comes that soon, so each is run alone.

A task's code runs at the instant when it begins. What it is charged moves this thread's clock
ahead, and the thread is busy until the world has caught up. A device of slowness 0 takes no time,
and nothing ever waits in it.

The costs are milliseconds at slowness 1, which is a laptop. They are estimates, of the size that
profiles of the voting app in Chromium show.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable
from typing import Any, Final

from ftweb.simulation.world.world import Process

MESSAGE: Final = 0.15
"""A node takes a message from its net worker, or sends one."""

KILOBYTE: Final = 0.05
"""A node encodes or decodes a thousand characters, of a message or a snapshot."""

CONSENSUS: Final = 0.3
"""A replica has a turn."""

ENTRY: Final = 0.2
"""A replica applies an entry."""

REQUEST: Final = 1.0
"""A host runs a handler, like the voting app's for a vote."""

GUEST: Final = 3.0
"""A tab's relay admits a guest. Its frames are charged besides."""

EVENT: Final = 0.05
"""The browser hands a worker a message. A net worker posts one, or sets a timer."""

PACKET: Final = 0.4
"""A net worker sends or takes a message on a channel or a socket, with the browser's part."""

PACKET_KILOBYTE: Final = 0.01
"""It does so with a thousand characters."""

FETCH: Final = 3.0
"""It begins an HTTP request, or dials a socket."""

SLICE: Final = 5.0
QUEUED: Final = 0.3
"""Milliseconds, as in :mod:`pyodide_app.scheduler`, which only Pyodide can import."""

TURN: Final = 1.5
"""Where work takes no time: milliseconds from a frame's arrival to the turn that handles it,
roughly as in Pyodide. Frames that arrive meanwhile share the turn."""

ROUNDING: Final = 1e-6
"""Milliseconds added to a deadline, to absorb floating-point error."""

type Call = tuple[Callable[..., object], tuple[Any, ...]]


class Processor:
    """One thread of ``process``, whose work takes ``slowness`` times as long as on a laptop.

    Args:
        after_callback: called after each message and each callback, to post what it had to say.
    """

    def __init__(
        self,
        process: Process,
        slowness: float = 0.0,
        after_callback: Callable[[], None] = lambda: None,
    ) -> None:
        self.process = process
        self.slowness = slowness
        self._after_callback = after_callback
        self._free_at = -math.inf
        """When the work so far is done, by the process's clock."""
        self._ran_at = -math.inf
        self._tasks: deque[Call] = deque()
        self._ready: deque[Call] = deque()
        self._posts: deque[tuple[float, Call]] = deque()
        self._is_busy = False
        self._is_awake = False
        """A task that runs the callbacks is in the queue."""

    def monotonic(self) -> float:
        """Return the milliseconds that code on this thread sees."""
        return max(self.process.monotonic(), self._free_at)

    def time(self) -> float:
        """Return the same in seconds."""
        return self.monotonic() / 1000

    @property
    def ahead(self) -> float:
        """Milliseconds until the work so far is done."""
        return max(0.0, self._free_at - self.process.monotonic())

    def charge(self, cost: float) -> None:
        """Spend the time for work that takes a laptop ``cost`` milliseconds."""
        if self.slowness:
            self._free_at = self.monotonic() + cost * self.slowness

    # --- what comes in and goes out ---------------------------------------------------------

    def deliver(self, receive: Callable[..., object], *arguments: Any) -> None:
        """Take a message, after all tasks that are waiting."""
        if self.slowness:
            self.process.do(self._add_message, (receive, arguments))
        else:
            self.process.do(receive, *arguments)

    def add_callback(self, callback: Callable[..., object], *arguments: Any) -> None:
        """Run a callback that has become due, with the event loop's next round."""
        if self.slowness:
            self.process.do(self._add_callback, (callback, arguments))
        else:
            self.process.do(callback, *arguments)

    def wake_task(self, step: Callable[[], object]) -> None:
        """Let one of the driver's tasks go on."""
        if self.slowness:
            self.add_callback(step)
        else:
            self.process.world.after(TURN, self.process.do, step)

    def post(self, callback: Callable[..., object], *arguments: Any) -> None:
        """Let something leave this thread, once the work so far is done."""
        if self.slowness:
            self._posts.append((self._free_at, (callback, arguments)))
        else:
            callback(*arguments)

    # --- the thread -------------------------------------------------------------------------

    def _add_message(self, call: Call) -> None:
        if self._is_busy:
            self._tasks.append((self._take, (call,)))
            return
        self._is_busy = True
        self._take(call)
        self._wait()

    def _add_callback(self, call: Call) -> None:
        self._ready.append(call)
        if not self._is_busy:
            self._is_busy = True
            self._wait()

    def _take(self, call: Call) -> None:
        self.charge(EVENT)
        is_queued = self._is_awake or self.monotonic() - self._ran_at < QUEUED
        self._run(call)
        if not is_queued:
            self._run_slice()

    def _run(self, call: Call) -> None:
        call[0](*call[1])
        self._after_callback()

    def _run_slice(self) -> None:
        self._is_awake = False
        ready, end = self._ready, self.monotonic() + SLICE
        while ready and self.monotonic() < end:
            for _ in range(len(ready)):
                self._run(ready.popleft())
        self._ran_at = self.monotonic()

    def _wait(self) -> None:
        """Go on when the next post is due, or the task is done."""
        due, process = self._posts[0][0] if self._posts else self._free_at, self.process
        process.world.at(due + process.lag + ROUNDING, process.do, self._go_on)

    def _go_on(self) -> None:
        now, posts = self.process.monotonic(), self._posts
        while posts and posts[0][0] <= now:
            callback, arguments = posts.popleft()[1]
            callback(*arguments)
        if self._free_at <= now:
            if self._ready and not self._is_awake:
                self._is_awake = True
                self._tasks.append((self._run_slice, ()))
            if not self._tasks:
                self._is_busy = False
                return
            task, arguments = self._tasks.popleft()
            task(*arguments)
        self._wait()
