"""Ends a handler that runs for too long, from within its own thread.

Tabs have no threads, and neither they nor Windows have timer signals. So the clock is read at each
call and each turn of a loop, through ``sys.monitoring``. A trace function would not do: Python
removes it once it raises, and a bare ``except`` or a finalizer may swallow what it raised.

A caller with a better clock, in another thread, says itself when the time is up. Until then the
handler runs at full speed (:mod:`ftweb.testing.stopwatch`). :func:`start_watcher` does the same for
all limits of a process.
"""

from __future__ import annotations

import math
import sys
import threading
import time
from contextvars import ContextVar
from functools import cache
from traceback import walk_stack
from types import CodeType, FrameType
from typing import Final

from ftweb.app.api.transaction import CURRENT
from ftweb.protocol.frames import Forward

_LAST_MOMENT_SECONDS: Final = 0.25
"""A call that begins this close to the limit may be a finalizer, which is not to blame."""

_GRACE_SECONDS: Final = 0.5
"""Such a call gets this much more time. So does what follows an interruption: clean-up, and the
event loop's callbacks."""

_WATCH_SECONDS: Final = 0.1

_LIMIT: Final[ContextVar[TimeLimit | None]] = ContextVar("ftweb_time_limit", default=None)

_running: Final[set[TimeLimit]] = set()
"""Asynchronous handlers may overlap, and monitoring has one switch for the whole process."""

_watched: Final[set[TimeLimit]] = set()
"""The limits whose runs have begun, and which the watcher arms at their last moment."""

_watching: Final = threading.Event()
_lock: Final = threading.Lock()
"""Keeps the watcher from arming a limit whose run has just ended."""


class TooLong(BaseException):
    """Interrupts a handler. It is no ``Exception``, so that handlers do not catch it."""


class TimeLimit:
    """Limits each run between :meth:`begin` and :meth:`end` to so many seconds, or until
    :meth:`expire`. ``place`` is the app's line at which the last run was interrupted, if any."""

    def __init__(self, seconds: float = math.inf) -> None:
        self.place = ""
        self._seconds = seconds
        self._last_moment = 0.0
        self._grace_ends = 0.0
        self._older: set[FrameType] = set()
        """The calls that began before the last moment."""
        self._blamed: set[CodeType] = set()
        """The functions that have been interrupted. They get no further step."""

    def begin(self, forward: Forward) -> None:
        self._last_moment = time.monotonic() + self._seconds - _LAST_MOMENT_SECONDS
        self._blamed.clear()
        self.place = ""
        _LIMIT.set(self)
        if _watching.is_set():
            with _lock:
                _watched.add(self)
        elif self._seconds < math.inf:
            self._arm()

    def expire(self) -> None:
        """End the run that has begun. Any thread may call this, also repeatedly."""
        self._last_moment = min(self._last_moment, time.monotonic())
        self._arm()

    def _arm(self) -> None:
        _running.add(self)
        events = sys.monitoring.events
        sys.monitoring.set_events(_tool(), events.PY_START | events.JUMP)

    def end(self) -> None:
        """Stop timing. Raise TooLong if the run was interrupted, even if that was caught."""
        _LIMIT.set(None)
        with _lock:
            _watched.discard(self)
        if _running == {self}:
            sys.monitoring.set_events(_tool(), 0)
        _running.discard(self)
        self._older.clear()
        if self._blamed:
            raise TooLong

    def _step(self, frame: FrameType, now: float) -> None:
        if not self._older:
            self._older = {older for older, _ in walk_stack(frame)}
            # Counted from now, since the process may have been paused for all of it.
            self._last_moment = now
            self._grace_ends = now + _LAST_MOMENT_SECONDS + _GRACE_SECONDS
        late = now > self._last_moment + _LAST_MOMENT_SECONDS and frame in self._older
        if late or now > self._grace_ends or frame.f_code in self._blamed:
            self.place = self.place or place_of(frame)
            self._blamed.update(caller.f_code for caller, _ in walk_stack(frame))
            self._grace_ends = now + _GRACE_SECONDS
            raise TooLong


def start_watcher() -> None:
    """Let all handlers of this process run at full speed until their time is nearly up.

    Reading the clock at each call makes a handler twice as slow. This starts a thread that never
    ends, so it is for a process of ftweb's own that does not fork.
    """
    threading.Thread(target=_watch, name="time limit", daemon=True).start()
    _watching.set()


def _watch() -> None:
    while True:
        time.sleep(_WATCH_SECONDS)
        with _lock:
            for limit in _watched:
                if time.monotonic() >= limit._last_moment - _WATCH_SECONDS:
                    limit._arm()


def place_of(top: FrameType) -> str:
    """The innermost file and line that are neither ftweb's nor Python's; empty if there is none."""
    for frame, line in walk_stack(top):
        package = str(frame.f_globals.get("__name__", "")).partition(".")[0]
        if package != "ftweb" and package not in sys.stdlib_module_names:
            return f"{frame.f_code.co_filename}:{line}"
    return ""


def _on_event(*event: object) -> None:
    limit, now = _LIMIT.get(), time.monotonic()
    if limit is None or now < limit._last_moment or CURRENT.get() is None:
        return
    frame = sys._getframe(1)
    # Our own code is never interrupted: half a change could not be undone.
    if limit in _running and not frame.f_globals.get("__name__", "").startswith("ftweb."):
        limit._step(frame, now)


@cache
def _tool() -> int:
    """Our id in ``sys.monitoring``. Debuggers, coverage and profilers have 0 to 2."""
    monitoring = sys.monitoring
    tool = next((one for one in (4, 3) if not monitoring.get_tool(one)), 5)
    monitoring.use_tool_id(tool, "ftweb time limit")
    for event in (monitoring.events.PY_START, monitoring.events.JUMP):
        monitoring.register_callback(tool, event, _on_event)
    return tool
