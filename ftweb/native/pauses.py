"""Finds the end of a thread's dry run (:mod:`ftweb.flyweb.dry_runs`).

A worker does a round of work and then *pauses*: it sleeps, or waits for an event, a queue or its
event loop. That ends the dry run, unless the pause would have been over while the other node
hosted. So does an item from a queue that is not overdue itself. A worker that fails in its dry run
is started again. A new thread or a queued item that comes from a dry run is overdue too.
"""

from __future__ import annotations

import logging
import queue
import selectors
import sys
import threading
import time
from collections import deque
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial, update_wrapper
from typing import Any, Final

from ftweb.app.disk import held_threads
from ftweb.flyweb.dry_runs import DryRun, find_dry_run, find_due_time
from ftweb.native.lending import Lender

_log = logging.getLogger(__name__)

_DUE_TIMES: Final = "ftweb_due_times"
_DRY_ITEMS: Final = "ftweb_dry_items"
_HAS_DRY_ITEM: Final = "ftweb_has_dry_item"
_ITEMS: Final = 1024
"""For how many of its latest items a queue remembers when they were due."""

_DRY_ITEMS_LOCK: Final = threading.Lock()

_TARGET: Final = ("_target", "_args", "_kwargs")
"""What ``Thread.run`` deletes when it ends."""


def watch_pauses(lender: Lender) -> None:
    """Tell the lender of each pause. Call it before the import, which may copy ``time.sleep``."""

    def watch(wait: Callable[..., Any]) -> Callable[..., Any]:
        def pause_and_wait(self: Any, timeout: float | None = None) -> Any:
            if lender.is_overdue() and (timeout is None or timeout > 0):
                callers = [sys._getframe(depth).f_code.co_qualname for depth in (1, 2)]
                # Other waits read the clock, or take an early end for a failure.
                if callers[0] == "Event.wait" and timeout and lender.skip_pause(timeout):
                    return False
                if callers[1] != "Thread.start":
                    lender.note_pause()
            return wait(self, timeout)

        return update_wrapper(pause_and_wait, wait)

    time.sleep = _WatchedSleep(lender)
    for owner, name in ((threading.Condition, "wait"), (selectors.DefaultSelector, "select")):
        setattr(owner, name, watch(getattr(owner, name)))
    queue.SimpleQueue = _SimpleQueue  # type: ignore[misc]
    for kind in (queue.Queue, _SimpleQueue):
        _watch_items(kind, lender)
    held_threads.before_start.append(partial(_prepare_thread, lender))


class _SimpleQueue(queue.SimpleQueue[Any]):
    """Stands in for ``queue.SimpleQueue``, whose methods cannot be replaced."""

    def put_nowait(self, item: Any) -> None:
        self.put(item)

    def get_nowait(self) -> Any:
        return self.get(block=False)


def _watch_items(kind: Any, lender: Lender) -> None:
    """Have a class of queues note since when each item is due."""
    put, get = kind.put, kind.get

    def put_item(self: Any, item: Any, block: bool = True, timeout: float | None = None) -> None:
        vars(self).setdefault(_DUE_TIMES, deque(maxlen=_ITEMS)).append(find_due_time())
        if (dry_run := find_dry_run()) is not None:
            vars(self).setdefault(_DRY_ITEMS, []).append((item, dry_run))
        put(self, item, block, timeout)

    def get_item(self: Any, block: bool = True, timeout: float | None = None) -> Any:
        if lender.is_overdue():
            dry_run, times = lender.find_own_dry_run(), vars(self).get(_DUE_TIMES, ())
            waiting = self.qsize()
            is_new = dry_run and 0 < waiting <= len(times) and times[-waiting] > dry_run.until
            if is_new or (block and not waiting):
                lender.note_pause()
        item = get(self, block, timeout)
        lender.take_on_work(giver := _pop_giver(vars(self).get(_DRY_ITEMS, []), item))
        vars(threading.current_thread())[_HAS_DRY_ITEM] = giver is not None
        return item

    kind.put, kind.get = update_wrapper(put_item, put), update_wrapper(get_item, get)


def _pop_giver(dry_items: list[tuple[Any, DryRun]], item: Any) -> DryRun | None:
    """Return the dry run that has queued an item, if any, and forget it."""
    with _DRY_ITEMS_LOCK if dry_items else nullcontext():
        places = (place for place, (queued, _) in enumerate(dry_items) if queued is item)
        return None if (place := next(places, None)) is None else dry_items.pop(place)[1]


class _WatchedSleep:
    """Stands in for ``time.sleep``. Like that, it is pickled by name and never becomes a method."""

    def __init__(self, lender: Lender) -> None:
        self._lender, self._sleep = lender, time.sleep
        update_wrapper(self, time.sleep)

    def __call__(self, seconds: Any, /) -> None:
        if seconds:  # sched sleeps for no time between two jobs
            if self._lender.skip_pause(seconds):
                return
            self._lender.note_pause()
        self._sleep(seconds)

    def __reduce__(self) -> str:
        return "sleep"


def _prepare_thread(lender: Lender, thread: threading.Thread) -> None:
    """Make a new thread overdue if its starter is, and have it outlive an error in a dry run."""
    run, inherited = thread.run, find_dry_run()
    target = {name: value for name, value in vars(thread).items() if name in _TARGET}
    if inherited is not None and isinstance(thread, threading.Timer):
        inherited.has_started_timer = True

    def run_until_done() -> None:
        vars(thread).pop("run", None)  # it would keep the target alive
        lender.take_on_work(inherited)
        while True:
            try:
                return run()
            except Exception as error:
                dry_run = lender.find_own_dry_run()
                if dry_run is None and not (lender.is_dry() and vars(thread).get(_HAS_DRY_ITEM)):
                    raise
                if dry_run and dry_run.has_started_timer and isinstance(thread, threading.Timer):
                    raise  # the chain goes on, and must not become two
                lender.end_dry_run()
                _log.warning("The thread %s starts again after an error: %s", thread.name, error)
            vars(thread).update(target)

    if thread.ident is None:
        vars(thread)["run"] = run_until_done
