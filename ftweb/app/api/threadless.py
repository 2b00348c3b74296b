"""Makes libraries run in the calling thread what they would hand to another thread.

This is for tabs, which have no threads, and for checking whether an app would work in one. The
replacements are never undone.
"""

from __future__ import annotations

import importlib
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any


def run_pools_in_place() -> None:
    """Make thread pools call a function at once."""
    ThreadPoolExecutor.submit = submit_in_place  # type: ignore[assignment, method-assign]


def run_anyio_in_place(call: Callable[..., Any] | None = None) -> None:
    """Make anyio call functions itself, or through a variant of :func:`call_in_place`."""
    backend = importlib.import_module("anyio._backends._asyncio").AsyncIOBackend
    backend.run_sync_in_worker_thread = staticmethod(call or call_in_place)


def log_in_place() -> None:
    """Make a ``QueueListener``, which Litestar sets up, handle a record at once."""
    from logging import LogRecord, handlers  # late: few tabs need it

    listeners: dict[int, handlers.QueueListener] = {}

    def start(self: handlers.QueueListener) -> None:
        listeners[id(self.queue)] = self

    def stop(self: handlers.QueueListener) -> None:
        listeners.pop(id(self.queue), None)

    def enqueue(self: handlers.QueueHandler, record: LogRecord) -> None:
        listener = listeners.get(id(self.queue))
        (self.queue.put_nowait if listener is None else listener.handle)(record)

    handlers.QueueListener.start = start  # type: ignore[method-assign]
    handlers.QueueListener.stop = stop  # type: ignore[method-assign]
    handlers.QueueHandler.enqueue = enqueue  # type: ignore[method-assign]


def submit_in_place(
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
