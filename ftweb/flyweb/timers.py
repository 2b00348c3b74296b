"""Runs ``threading.Timer`` on the event loop, for apps that follow gunicorn's rules.

A timer that is due waits in :data:`due`. The host runs its function like a request, so that it can
write (:mod:`ftweb.flyweb.service`). A node that only stands by holds it until it hosts, and then
gives it a dry run (:mod:`ftweb.flyweb.dry_runs`), since its function may start the next timer.
"""

from __future__ import annotations

import asyncio
import contextvars
import threading
import time
from functools import partial
from typing import Any, Final

from ftweb.app.api.threadless import Patch
from ftweb.flyweb.dry_runs import find_dry_run
from ftweb.flyweb.streams import Inbox

due: Final[Inbox[tuple[threading.Timer, float]]] = Inbox()
"""Each with the time at which it became due."""


def run_timers_on_loop(loop: asyncio.AbstractEventLoop | None = None) -> list[Patch]:
    """Return the patches that make timers wait on a loop, by default the running one."""
    chosen = loop or asyncio.get_running_loop()

    def start(timer: threading.Timer) -> None:
        if _mark_as_started(timer):
            if (dry_run := find_dry_run()) is not None:
                dry_run.has_started_timer = True
            due_at = time.monotonic() + timer.interval
            wait = partial(chosen.call_later, timer.interval, due.put, (timer, due_at))
            chosen.call_soon_threadsafe(wait, context=contextvars.Context())

    return _replace_start(start)


def ignore_timers() -> list[Patch]:
    """Return the patches that make timers never fire."""
    return _replace_start(_mark_as_started)


def _replace_start(start: Any) -> list[Patch]:
    return [(threading.Timer, "start", start), (threading.Timer, "is_alive", _is_alive)]


def _is_alive(timer: threading.Timer) -> bool:
    if "ftweb_started" in vars(timer):
        return not timer.finished.is_set()
    return threading.Thread.is_alive(timer)


def _mark_as_started(timer: threading.Timer) -> bool:
    """Return whether a timer is to wait on the loop. One with its own ``run`` gets a thread."""
    if type(timer).run is not threading.Timer.run:
        try:
            threading.Thread.start(timer)
        except RuntimeError:
            raise RuntimeError(
                f"{type(timer).__name__} has a run() of its own, which needs a thread. To repeat "
                "something, let a plain threading.Timer's function start the next one."
            ) from None
        return False
    if "ftweb_started" in vars(timer):
        raise RuntimeError("threads can only be started once")
    vars(timer)["ftweb_started"] = True
    return True


def fire(timer: threading.Timer) -> None:
    """Call a timer's function, unless it was cancelled.

    If a dry run fails before it has started the next timer, this one is started again.
    """
    try:
        if not timer.finished.is_set():
            timer.function(*timer.args, **timer.kwargs)
    except Exception:
        if (dry_run := find_dry_run()) is not None and not dry_run.has_started_timer:
            again = threading.Timer(timer.interval, timer.function, timer.args, timer.kwargs)
            again.start()
        raise
    finally:
        timer.finished.set()
