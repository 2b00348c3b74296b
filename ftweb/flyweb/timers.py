"""Runs ``threading.Timer`` on the event loop, for apps that follow gunicorn's rules.

A timer that is due waits in :data:`due`. The host runs its function like a request, so that it can
write (:mod:`ftweb.flyweb.service`). A tab that only stands by keeps it until it hosts.
"""

from __future__ import annotations

import asyncio
import contextvars
import threading
from typing import Any, Final

from ftweb.flyweb.streams import Inbox

due: Final[Inbox[threading.Timer]] = Inbox()


def run_timers_on_loop() -> None:
    """Make timers wait on the running loop, and not in threads. This cannot be undone."""
    loop = asyncio.get_running_loop()

    def start(timer: threading.Timer) -> None:
        _mark_as_started(timer)
        loop.call_later(timer.interval, due.put, timer, context=contextvars.Context())

    _replace_start(start)


def ignore_timers() -> None:
    """Make timers never fire, in a process that only imports the app."""
    _replace_start(_mark_as_started)


def _replace_start(start: Any) -> None:
    timer: Any = threading.Timer
    timer.start = start
    timer.is_alive = lambda self: "ftweb_started" in vars(self) and not self.finished.is_set()


def _mark_as_started(timer: threading.Timer) -> None:
    if type(timer).run is not threading.Timer.run:
        raise RuntimeError(
            f"{type(timer).__name__} has a run() of its own, which needs a thread. To repeat "
            "something, let a plain threading.Timer's function start the next one."
        )
    if "ftweb_started" in vars(timer):
        raise RuntimeError("threads can only be started once")
    vars(timer)["ftweb_started"] = True


def fire(timer: threading.Timer) -> None:
    """Call a timer's function, unless it was cancelled."""
    try:
        if not timer.finished.is_set():
            timer.function(*timer.args, **timer.kwargs)
    finally:
        timer.finished.set()
