"""Ends a handler after HANDLER_SECONDS, as a tab's watchdog does, but alike on any busy machine.

- Time counts while the handler computes, sleeps, awaits or is blocked. It does not count while the
  machine does other things, and a handler in a debugger has no limit.
- ``time.sleep`` fails at once if it would pass the limit.
- The test's thread watches. When the time is up, :mod:`ftweb.app.host.time_limit` ends the handler.
"""

from __future__ import annotations

import asyncio
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, wait
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from traceback import walk_stack
from typing import Final

from ftweb.app.host.calls import CallError
from ftweb.app.host.time_limit import TimeLimit, TooLong, place_of
from ftweb.limits import HANDLER_SECONDS
from ftweb.protocol.frames import Forward

POLL_SECONDS: Final = 0.02

BLOCKED_POLLS: Final = 15
"""A thread that gets no processor time for so many polls is blocked, not just waiting its turn."""

ABANDON_SECONDS: Final = 3 * HANDLER_SECONDS
"""A handler that has not ended by then waits in a call that nothing can interrupt."""

_DEBUGGERS: Final = ("bdb", "pdb", "debugpy", "pydevd", "_pydevd")

_REAL_SLEEP: Final = time.sleep


@dataclass(kw_only=True, slots=True)
class _Call:
    task: asyncio.Task[object]
    started: float
    """The thread's processor time."""
    waited: float = 0.0
    sleeping: bool = False
    debugged: bool = False
    late: bool = False
    place: str = ""
    cancelled: bool = False


class Stopwatch:
    """Times the handlers that run in one thread. Make it in that thread."""

    def __init__(self) -> None:
        self._thread = threading.get_ident()
        self._used: Callable[[], float] = time.process_time
        if hasattr(time, "pthread_getcpuclockid"):
            self._used = partial(time.clock_gettime, time.pthread_getcpuclockid(self._thread))
        self._lock = threading.Lock()
        self._call: _Call | None = None
        self._limit = TimeLimit()

    # --- in the handlers' thread ----------------------------------------------------------------

    def begin(self, forward: Forward) -> None:
        task = asyncio.current_task()
        assert task is not None
        self._limit.begin(forward)
        self._call = _Call(task=task, started=self._used())

    def end(self) -> None:
        """Raises CallError, instead of whatever the handler gave, if it took too long."""
        with self._lock:
            call, self._call = self._call, None
            assert call is not None
            self._disarm(call)
        if call.cancelled:
            call.task.uncancel()
        if call.late or self._is_late(call):
            raise CallError("handler_timeout", _too_long(call))

    def sleep(self, seconds: float) -> None:
        """Stands in for ``time.sleep``."""
        call = self._call
        if call is None:
            _REAL_SLEEP(seconds)
            return
        call.waited += max(seconds, 0)
        if self._is_late(call):
            call.late, call.place = True, call.place or place_of(sys._getframe())
            raise TooLong
        call.sleeping = True
        try:
            _REAL_SLEEP(seconds)
        finally:
            call.sleeping = False

    def _is_late(self, call: _Call) -> bool:
        return not call.debugged and self._measure_time_spent(call) > HANDLER_SECONDS

    def _measure_time_spent(self, call: _Call) -> float:
        return self._used() - call.started + call.waited

    def _cancel(self, call: _Call) -> None:
        if self._call is call:
            call.cancelled = call.task.cancel()

    # --- in the test's thread -------------------------------------------------------------------

    def result[T](self, future: Future[T]) -> T:
        """Wait for work in the handlers' thread, and end each handler that takes too long.

        Raises:
            TimeoutError: one cannot be ended; the thread is lost.
        """
        used, idle = self._used(), 0
        while not wait([future], POLL_SECONDS).done:
            with self._lock:
                call, before, used = self._call, used, self._used()
                idle = idle + 1 if used == before and call and not call.sleeping else 0
                if call is not None:
                    self._watch(call, idle)
        return future.result()

    def _watch(self, call: _Call, idle: int) -> None:
        top = sys._current_frames()[self._thread]
        modules = [str(frame.f_globals.get("__name__")) for frame, _ in walk_stack(top)]
        call.debugged |= any(module.startswith(_DEBUGGERS) for module in modules)
        awaits = modules[0] in ("selectors", "asyncio.windows_events")
        if awaits or idle > BLOCKED_POLLS:
            call.waited += POLL_SECONDS
        elif idle == BLOCKED_POLLS:
            call.waited += POLL_SECONDS * BLOCKED_POLLS
        if not self._is_late(call):
            return
        call.late = True
        if self._measure_time_spent(call) > ABANDON_SECONDS:
            self._disarm(call)
            call.place = call.place or place_of(top)
            raise TimeoutError(_too_long(call))
        call.task.get_loop().call_soon_threadsafe(self._cancel, call)
        if not awaits:
            self._limit.expire()

    def _disarm(self, call: _Call) -> None:
        with suppress(TooLong):
            self._limit.end()
        call.place = call.place or self._limit.place


def _too_long(call: _Call) -> str:
    place = f" It was at {call.place}." if call.place else ""
    return (
        f"It did not finish within {HANDLER_SECONDS:g} s. Nothing was changed.{place} "
        "To do something later, use server.after()."
    )
