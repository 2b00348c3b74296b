"""Virtual time and randomness: one heap of events, one seeded generator, no wall clock.

Rules:

1. Whatever happens is an event on the heap; events of the same instant happen in the order in which
   they were scheduled. Nothing else advances the clock.
2. All randomness comes from :attr:`World.random`, so a seed determines the whole schedule. Code
   that depends on hash order, the wall clock or ``secrets`` would break this, and the trace digest
   reveals it (:meth:`World.trace`).
3. A :class:`Process`, such as a page or the bridge, can die, be frozen and have its own clock. Its
   events wait while it is frozen, and never happen once it is dead.
"""

from __future__ import annotations

import hashlib
import math
import random
import sys
from array import array
from collections import Counter
from collections.abc import Callable
from heapq import heappop, heappush
from typing import Any, Final

EPOCH_MS: Final = 1_790_000_000_000
"""Where every wall clock starts, in milliseconds since 1970."""

MOST_EVENTS: Final = 150_000
"""The limit per schedule, thirty times the usual count. Exceeding it indicates a livelock."""

LOOK: Final = 5.0
"""Milliseconds between checks of a run's stop condition."""


class Crashed(BaseException):
    """Ends a process at once. It is not an Exception, so simulated code does not catch it."""


class EndlessError(Exception):
    """Too many events: a message storm, or a timer that keeps firing immediately."""


class Timer:
    """A cancellable event of a process, like asyncio's ``TimerHandle``."""

    __slots__ = ("arguments", "at", "callback", "process")

    def __init__(
        self, process: Process, at: float, callback: Callable[..., object], arguments: Any
    ) -> None:
        self.process = process
        self.at = at
        """Milliseconds of the world's time."""
        self.callback: Callable[..., object] | None = callback
        self.arguments = arguments

    def cancel(self) -> None:
        self.callback = None

    def when(self) -> float:
        """The due time, in seconds of the process's clock."""
        return (self.at - self.process.lag) / 1000

    def ring(self) -> None:
        """Run the callback, unless it was cancelled."""
        if self.callback is not None:
            self.process.do(self.callback, *self.arguments)


class World:
    """Time, randomness and the trace. ``narrate`` receives the lines of a readable transcript."""

    def __init__(self, seed: int, *, narrate: Callable[[str], None] | None = None) -> None:
        self.now = 0.0
        """Milliseconds since the beginning."""
        self.random = random.Random(seed)
        self.narrate = narrate
        self.skipped = 0.0
        """Idle milliseconds that only wall clocks have seen. A large ``now`` would be coarse."""
        self.running: Process | None = None
        """The process that has run last."""
        self.events = 0
        self.most_events = MOST_EVENTS
        self.steps_from = math.inf
        """From then on wall clocks move in whole seconds, so that timers leave quiet moments."""
        self.mute: Callable[[Any], bool] | None = None
        """Decides whether to drop a node's outgoing frame. Leader faults set it."""
        self.counts: Counter[str] = Counter()
        """How often each fault or other notable event happened."""
        self._heap: list[tuple[float, int, Callable[..., object], tuple[Any, ...]]] = []
        self._order = 0
        self._times = array("d")
        self.said: list[str] = []
        """Every delivered frame, for the digest and for the liar."""

    # --- time -----------------------------------------------------------------------------

    def at(self, when: float, callback: Callable[..., object], *arguments: Any) -> None:
        """Schedule an event. A time in the past means now."""
        if when < self.now:
            when = self.now
        self._order = order = self._order + 1
        heappush(self._heap, (when, order, callback, arguments))

    def after(self, delay: float, callback: Callable[..., object], *arguments: Any) -> None:
        """Schedule an event in ``delay`` milliseconds, which must not be negative."""
        self._order = order = self._order + 1
        heappush(self._heap, (self.now + delay, order, callback, arguments))

    def run(self, until: float, *, enough: Callable[[], bool] | None = None) -> bool:
        """Run events up to the time ``until``, or stop early when ``enough()`` is true. That is
        checked every ``LOOK`` milliseconds. Return whether it became true."""
        heap = self._heap
        look = self.now if enough is not None else math.inf
        while heap and heap[0][0] <= until:
            if self.now >= look and enough is not None:
                if enough():
                    return True
                look = self.now + LOOK
            when, _, callback, arguments = heappop(heap)
            self.now = when
            self.events += 1
            if self.events > self.most_events:
                raise EndlessError(f"{self.most_events} events within {self.now:.0f} ms")
            callback(*arguments)
        self.now = max(self.now, until)
        return enough is not None and enough()

    # --- what happened --------------------------------------------------------------------

    def trace(self, what: str) -> None:
        """Record a frame and the current time for the digest."""
        self._times.append(self.now)
        self.said.append(what)

    def say(self, line: str) -> None:
        """Add a line to the transcript. Check ``narrate`` first if the line is costly to build."""
        if self.narrate is not None:
            self.narrate(f"{self.now:10.1f}  {line}")

    def digest(self) -> str:
        """Hash the trace."""
        times = array("d", self._times)
        if sys.byteorder == "big":
            times.byteswap()
        digest = hashlib.blake2b(times.tobytes(), digest_size=16)
        digest.update("\n".join(self.said).encode("utf-8", "surrogatepass"))
        return digest.hexdigest()


class Process:
    """A process that can die or freeze, and has its own clocks. ``on_crash`` is called when it
    crashes at a planned point (see :meth:`reach`)."""

    def __init__(self, world: World, name: str, on_crash: Callable[[], None]) -> None:
        self.world = world
        self.name = name
        self.alive = True
        self.frozen = False
        self.lag = 0.0
        """How far its monotonic clock is behind: time that it slept through."""
        self.wall_offset = 0.0
        self._on_crash = on_crash
        self._waiting: list[tuple[Callable[..., object], Any]] = []
        self._doom: tuple[str, int] | None = None

    # --- clocks ---------------------------------------------------------------------------

    def monotonic(self) -> float:
        """Monotonic milliseconds. This clock may stand still during sleep."""
        return self.world.now - self.lag

    def wall(self) -> float:
        """Milliseconds since 1970. This clock may jump."""
        now, steps_from = self.world.now, self.world.steps_from
        if now > steps_from:
            now -= (now - steps_from) % 1_000.0
        return EPOCH_MS + now + self.world.skipped + self.wall_offset

    def time(self) -> float:
        """Monotonic seconds. This and the next two methods stand in for asyncio's loop."""
        return (self.world.now - self.lag) / 1000

    def call_soon(self, callback: Callable[..., object], *arguments: Any) -> Timer:
        return self.call_later(0.0, callback, *arguments)

    def call_later(self, delay: float, callback: Callable[..., object], *arguments: Any) -> Timer:
        world = self.world
        timer = Timer(self, world.now + delay * 1000, callback, arguments)
        world.at(timer.at, timer.ring)
        return timer

    # --- life -----------------------------------------------------------------------------

    def do(self, callback: Callable[..., object], *arguments: Any) -> None:
        """Run a callback in this process: now, after it thaws, or never if it is dead."""
        if not self.alive:
            return
        if self.frozen:
            self._waiting.append((callback, arguments))
            return
        self.world.running = self
        try:
            callback(*arguments)
        except Crashed:
            self._on_crash()

    def freeze(self) -> None:
        """Queue all callbacks until :meth:`thaw`."""
        self.frozen = True

    def thaw(self, *, slept: float = 0.0) -> None:
        """Run the queued callbacks. The monotonic clock has missed ``slept`` milliseconds."""
        if not self.frozen:
            return
        self.frozen = False
        self.lag += slept
        waiting, self._waiting = self._waiting, []
        for callback, arguments in waiting:
            self.do(callback, *arguments)

    def end(self) -> None:
        self.alive = False
        self._waiting.clear()

    # --- crashes in the middle ------------------------------------------------------------

    def doom(self, point: str, count: int) -> None:
        """Crash when ``point`` is reached for the ``count``-th time from now on."""
        self._doom = (point, count)

    def spare(self) -> None:
        """Cancel the crash that :meth:`doom` planned."""
        self._doom = None

    def reach(self, point: str) -> None:
        """Mark a crash point. Raises :class:`Crashed` if :meth:`doom` planned a crash here."""
        if self._doom is None or self._doom[0] != point:
            return
        count = self._doom[1] - 1
        if count > 0:
            self._doom = (point, count)
            return
        self._doom = None
        self.world.counts[f"crash at {point}"] += 1
        self.world.say(f"{self.name} crashes at {point!r}")
        raise Crashed
