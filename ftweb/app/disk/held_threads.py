"""Keeps the threads that an import starts away from the app's databases.

An import finds tables without rows, or a copy that is being migrated. A worker that took them for
the live data would send mail again, and lose what it commits. So such a thread is *held*: it stops
when it opens a database or runs a statement. A native host releases it after the import, and a
process that only checks or migrates the app never does.

A thread that the import waits for is part of the import, and is let through.
"""

from __future__ import annotations

import asyncio
import dis
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from itertools import islice
from types import FrameType
from typing import Any, Final, NamedTuple
from weakref import WeakSet

from ftweb.app.disk import connections

STANDSTILL_SECONDS: Final = 2.0
"""Code that stands still for this long is taken to wait for a thread."""

POLL_SECONDS: Final = 0.05

_PROGRAM_FRAMES: Final = 5
"""``subprocess`` waits at most so many calls deep, in a selector or for its own threads."""

_AWAITED: Final = frozenset({"aiosqlite", "anyio", "asgiref", "concurrent"})
"""Packages that start threads for an event loop, which then awaits their work."""

before_start: Final[list[Callable[[threading.Thread], None]]] = []
"""Called with each new thread, by the one that starts it (:mod:`ftweb.native.pauses`)."""

_held: Final[WeakSet[threading.Thread]] = WeakSet()
_released: Final = threading.Event()


class ThreadPosition(NamedTuple):
    """Where a thread is. ``is_waiting``: that is at a lock, or in a wait for a thread."""

    frame: int
    instruction: int
    is_waiting: bool
    awaits_program: bool


def hold_new_threads() -> list[tuple[Any, str, Callable[..., Any]]]:
    """Return the patch that holds the threads which the main thread starts, and theirs in turn."""
    start = threading.Thread.start

    def start_held(self: threading.Thread) -> None:
        starter = threading.current_thread()
        package = str(sys._getframe(1).f_globals.get("__name__")).partition(".")[0]
        is_awaited = package in _AWAITED and asyncio._get_running_loop() is not None
        is_from_import = starter is threading.main_thread() and not is_awaited
        if not _released.is_set() and (is_from_import or starter in _held):
            _held.add(self)
        for prepare in before_start:
            prepare(self)
        start(self)

    connections.before_use.append(wait_if_held)
    return [(threading.Thread, "start", start_held)]


def release_threads() -> None:
    """Let all threads go on, and hold no more."""
    _released.set()


def wait_if_held() -> None:
    """Block while the calling thread is held."""
    if _released.is_set() or (thread := threading.current_thread()) not in _held:
        return
    for place, still_for in watch_main_thread():
        if (place.is_waiting and still_for > STANDSTILL_SECONDS) or _released.wait(POLL_SECONDS):
            _held.discard(thread)
            return


def watch_main_thread() -> Iterator[tuple[ThreadPosition, float]]:
    """Call :func:`watch_thread` for the main thread."""
    return watch_thread(threading.main_thread())


def watch_thread(thread: threading.Thread) -> Iterator[tuple[ThreadPosition, float]]:
    """Yield where a thread is now, and for how many seconds it has been seen there."""
    before, since = None, 0.0
    while True:
        if (place := _locate_thread(thread)) != before:
            before, since = place, time.monotonic()
        yield place, time.monotonic() - since


def _locate_thread(thread: threading.Thread) -> ThreadPosition:
    if (frame := sys._current_frames().get(thread.ident or 0)) is None:
        return ThreadPosition(0, 0, is_waiting=False, awaits_program=False)
    if _name_module(frame) == "ftweb.native.pauses":  # it stands in for time.sleep
        frame = frame.f_back or frame
    module, callers = _name_module(frame), (one for one, _ in traceback.walk_stack(frame))
    awaits_program = "subprocess" in map(_name_module, islice(callers, _PROGRAM_FRAMES))
    is_at_lock = dis.opname[frame.f_code.co_code[frame.f_lasti]] == "BEFORE_WITH"
    is_waiting = module == "threading" or (is_at_lock and not module.startswith("ftweb."))
    return ThreadPosition(id(frame), frame.f_lasti, is_waiting, awaits_program)


def _name_module(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__"))
