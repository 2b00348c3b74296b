"""Supervises the steps of a group of tasks. A step is what a task does between two waits.

Frameworks run a route in tasks of their own, so every task that is made in the supervised context
belongs to the group. The loop's ``create_task`` is wrapped for that: Pyodide's loop fails with a
task factory.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine, Generator
from contextlib import AbstractContextManager
from contextvars import ContextVar, copy_context
from typing import Any, Final, Protocol


class StepPermit(asyncio.Future[None]):
    """A future that a task awaits before it may take its next step.

    It cannot be cancelled. A task that is cancelled meanwhile learns of that in its next step.
    """

    def cancel(self, msg: Any = None) -> bool:
        return False


class StepSupervisor(Protocol):
    """Decides when a group of tasks may take a step, and wraps each step."""

    def delay(self, *, waited: bool) -> StepPermit | None:
        """Return what the next step must wait for, if anything. It is called again after that."""

    def step(self) -> AbstractContextManager[None]:
        """Return the context manager that is entered around each step."""


_SUPERVISOR: Final[ContextVar[StepSupervisor | None]] = ContextVar("supervisor", default=None)


def supervise[T](work: Coroutine[Any, Any, T], supervisor: StepSupervisor) -> asyncio.Task[T]:
    """Start a task. It is supervised, and so are the tasks that it starts."""
    loop: Any = asyncio.get_running_loop()
    if not isinstance(loop.create_task, _CreateTask):
        loop.create_task = _CreateTask(loop.create_task)
    context = copy_context()
    context.run(_SUPERVISOR.set, supervisor)
    return asyncio.create_task(work, context=context)


class _CreateTask:
    def __init__(self, create: Callable[..., asyncio.Task[Any]]) -> None:
        self._create = create

    def __call__(self, coro: Coroutine[Any, Any, Any], **options: Any) -> asyncio.Task[Any]:
        context = options.get("context")
        supervisor = _SUPERVISOR.get() if context is None else context.get(_SUPERVISOR)
        if supervisor is not None and asyncio.iscoroutine(coro):
            coro = _Supervised(coro, supervisor)
        return self._create(coro, **options)


class _Supervised(Coroutine[Any, Any, Any]):
    """Wraps a task's coroutine, and consults the supervisor before each step."""

    def __init__(self, inner: Coroutine[Any, Any, Any], supervisor: StepSupervisor) -> None:
        self._inner = inner
        self._supervisor = supervisor
        self._waited = False
        self._error: BaseException | None = None
        """What the next step raises in the coroutine."""

    def send(self, value: Any) -> Any:
        permit = self._supervisor.delay(waited=self._waited)
        self._waited = permit is not None
        if permit is not None:
            return next(permit.__await__())
        error, self._error = self._error, None
        with self._supervisor.step():
            return self._inner.send(value) if error is None else self._inner.throw(error)

    def throw(self, error: Any, *_: Any) -> Any:
        self._error = error
        return self.send(None)

    def close(self) -> None:
        self._inner.close()

    def __await__(self) -> Generator[Any, None, Any]:
        return self._inner.__await__()

    def __getattr__(self, name: str) -> Any:
        """anyio and asyncio's debugging look at a task's coroutine."""
        return getattr(self._inner, name)
