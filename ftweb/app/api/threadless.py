"""Makes libraries run in the calling thread what they would hand to another thread.

This is for tabs, which have no threads, and for checking whether an app would work in one. The
functions for the standard library only return their patches, which :mod:`ftweb.tab.patches` chooses
among and applies.
"""

from __future__ import annotations

import importlib
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

type Patch = tuple[Any, str, Callable[..., Any]]
"""A class, the name of a method, and what stands in for that."""


def refuse_threads(*, has_timers: bool) -> list[Patch]:
    """Return the patch that makes starting a thread fail."""
    advice = "Use server.after() or @server.every(), or let the handler do it"
    if has_timers:
        advice = "Do the work in a view or a threading.Timer"

    def start(_: threading.Thread) -> None:
        raise RuntimeError(f"Tabs cannot start threads. {advice}")

    return [(threading.Thread, "start", start)]


def refuse_waits() -> list[Patch]:
    """Return the patch that makes waiting for a thread fail, where it would freeze a tab."""
    return [(threading.Condition, "wait", _wait)]


def _wait(_: threading.Condition, timeout: float | None = None) -> bool:
    """Stand in for the wait on which events, queues and futures all rely."""
    if timeout is None:
        raise RuntimeError(
            "Tabs have no threads, so nothing could end this wait. Use asyncio's queues and "
            "events, and give a WSGI app to server.mount() as it is."
        )
    time.sleep(max(0, timeout))
    return False


def run_pools_in_place() -> list[Patch]:
    """Return the patch that makes thread pools call a function at once."""
    return [(ThreadPoolExecutor, "submit", _submit_in_place)]


def run_anyio_in_place(call: Callable[..., Any] | None = None) -> None:
    """Make anyio call functions itself, or through a variant of :func:`call_in_place`."""
    backend = importlib.import_module("anyio._backends._asyncio").AsyncIOBackend
    backend.run_sync_in_worker_thread = staticmethod(call or call_in_place)


def log_in_place() -> list[Patch]:
    """Return the patches that make a ``QueueListener``, as Litestar's, handle a record at once."""
    from logging import LogRecord, handlers  # late: few tabs need it

    listeners: dict[int, handlers.QueueListener] = {}

    def start(self: handlers.QueueListener) -> None:
        listeners[id(self.queue)] = self

    def stop(self: handlers.QueueListener) -> None:
        listeners.pop(id(self.queue), None)

    def enqueue(self: handlers.QueueHandler, record: LogRecord) -> None:
        listener = listeners.get(id(self.queue))
        (self.queue.put_nowait if listener is None else listener.handle)(record)

    return [
        (handlers.QueueListener, "start", start),
        (handlers.QueueListener, "stop", stop),
        (handlers.QueueHandler, "enqueue", enqueue),
    ]


def _submit_in_place(
    _: ThreadPoolExecutor, function: Callable[..., Any], /, *args: Any, **kwargs: Any
) -> Future[Any]:
    """Stands in for ``ThreadPoolExecutor.submit``."""
    future: Future[Any] = Future()
    try:
        future.set_result(function(*args, **kwargs))
    except Exception as error:
        future.set_exception(error)
    return future


async def call_in_place(func: Callable[..., Any], args: tuple[Any, ...], **_: Any) -> Any:
    """Stands in for anyio's ``run_sync_in_worker_thread``."""
    return func(*args)
