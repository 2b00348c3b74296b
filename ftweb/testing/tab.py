"""Runs an app's code under a tab's conditions, in a thread of the test's process.

- A handler that takes too long is ended (:mod:`.stopwatch`).
- Threads cannot be started, and what is given to a thread pool runs in place.
- The app's own files can import only what tabs have, and it finds only the files that tabs get.
- A task that a handler leaves behind goes on until the host changes. It causes a warning, and
  its error is reported.

The test's own code is not restricted: the stand-ins act only where :data:`_INSIDE` is set.

The two threads share one working directory. So the app's thread runs only while the test waits for
it, and for that time the working directory is the app's.
"""

from __future__ import annotations

import asyncio
import builtins
import logging
import sys
import threading
import time
import warnings
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import Future
from contextlib import AbstractContextManager, ExitStack, contextmanager
from contextvars import ContextVar, copy_context
from functools import partial
from pathlib import Path
from queue import SimpleQueue
from types import CodeType
from typing import Any, Final
from unittest import mock
from weakref import WeakSet

from ftweb.app import Server
from ftweb.app.api.folder import working_in
from ftweb.app.api.loader import describe_absence, is_own, load_app, uses_disk
from ftweb.app.api.transaction import CURRENT
from ftweb.app.disk.late_clean_up import protect_working_directory
from ftweb.app.disk.workspace import locate
from ftweb.bridge.base.absent import find_absent_files
from ftweb.errors import AppLoadError, RequestError
from ftweb.flyweb.prepare import cancel_tasks
from ftweb.tab.patches import list_patches
from ftweb.testing import frameworks
from ftweb.testing.imports import is_unfetched, make_missing_module_test
from ftweb.testing.stopwatch import Stopwatch

_WRITING: Final = frozenset(
    {"change", "commit_change", "commit_state", "send", "broadcast", "after"}
)
"""Methods of a server that work only while a handler runs."""

TASKS: Final = (
    "What outlives its handler cannot change the state or send, and is lost with the host. Use "
    "server.after() or @server.every()."
)

_INSIDE: Final[ContextVar[Tab | None]] = ContextVar("_INSIDE", default=None)

_REAL_SLEEP: Final = time.sleep

_MAY_START_THREADS: Final = ("anyio.", "logging.handlers", "pydev", "_pydev", "debugpy")
"""Tabs make the first two do without threads. The others are debuggers."""

_ROUNDS: Final = 10
"""Turns of the event loop that tasks get for what has become due."""


class _Loop(asyncio.SelectorEventLoop):
    """An event loop whose clock can be put forward, and which serves one host after another."""

    def __init__(self) -> None:
        super().__init__()
        self.ahead = 0.0
        self._timers: WeakSet[asyncio.TimerHandle] = WeakSet()

    def time(self) -> float:
        return super().time() + self.ahead

    def call_at[*Ts](
        self, when: float, callback: Callable[[*Ts], object], *args: *Ts, context: Any = None
    ) -> asyncio.TimerHandle:
        self._timers.add(timer := super().call_at(when, callback, *args, context=context))
        return timer

    async def end_host(self) -> None:
        """Cancel all other tasks and timers."""
        await cancel_tasks(asyncio.all_tasks() - {asyncio.current_task()})
        for timer in list(self._timers):
            timer.cancel()


class Tab:
    """Has its own thread, since Playwright may be running an event loop in the test's.

    Args:
        app: its directory, or a server; the imports of a server's module are not checked.

    Attributes:
        app: the server, or the directory's absolute path.
        failures: gets the errors of tasks and callbacks that handlers have left behind.
    """

    def __init__(self, app: Path | str | Server) -> None:
        protect_working_directory()
        self.failures: list[RequestError] = []
        # The working directory changes while the app runs.
        self.app = app if isinstance(app, Server) else Path(app).absolute()
        self._folder = self.app if isinstance(self.app, Path) else None
        self._lacks = make_missing_module_test(self._folder) if self._folder else None
        self._absent = find_absent_files(self._folder) if self._folder else ()
        if self._absent:  # pytest shows it beside a failure
            logging.getLogger(__name__).warning(describe_absence(self._absent))
        self._hasher = frameworks.hasher_for(self._folder) if self._folder else None
        self._patches = [
            (owner, name, _use_only_inside(stand_in, getattr(owner, name)))
            for owner, name, stand_in in list_patches("test", self._folder)
        ]
        self._web = False
        self._server: Server | None = None
        """The present host's. It keeps its copy of the app's directory from being deleted."""
        self._sleepers: list[dict[str, Any]] = []
        self._tasks: set[asyncio.Task[Any]] = set()
        self._named: set[CodeType] = set()
        self._stuck = ""
        self._loop = _Loop()
        self._loop.set_task_factory(self._make_task)
        self._loop.set_exception_handler(self._callback_failed)
        self._runner = asyncio.Runner(loop_factory=lambda: self._loop)
        self._work_queue: SimpleQueue[tuple[Callable[[], Any], Future[Any]] | None] = SimpleQueue()
        """Functions for the thread to call, each with the future for its result. None ends it."""
        made: Future[Stopwatch] = Future()
        self._thread = threading.Thread(
            target=self._serve, args=(made,), name="ftweb-handlers", daemon=True
        )
        self._thread.start()
        self.stopwatch = made.result()

    def _serve(self, made: Future[Stopwatch]) -> None:
        made.set_result(Stopwatch())
        with self._runner:
            for run_work, future in iter(self._work_queue.get, None):
                try:
                    future.set_result(run_work())
                except BaseException as error:
                    future.set_exception(error)

    def close(self) -> None:
        with self._working_in_app():  # for its tasks' last steps
            self._work_queue.put(None)
            if not self._stuck:
                self._thread.join()
        self._close_logs()
        self._server = None

    def load(self, *, outlined: bool = True) -> Server:
        """Import the app afresh, as a new host does. The old host's tasks end.

        Args:
            outlined: False gives its databases their first content, as on the laptop.
        """
        if self._server and not self._stuck:
            self.run(self._loop.end_host(), time.time())
        self._close_logs()
        # `from time import sleep` may have been run before, in a module that is not imported again.
        spaces = (getattr(module, "__dict__", {}) for module in list(sys.modules.values()))
        self._sleepers = [space for space in spaces if space.get("sleep") is _REAL_SLEEP]
        if isinstance(self.app, Server):
            if self.app.has_disk and self.app.workspace is None:
                raise AppLoadError("Give play() the directory of an app that has a database.")
            self._server, self._web = self.app, self.app.web is not None
            return self.app
        frameworks.forget_models()
        token = _INSIDE.set(self)
        try:
            with self._stand_ins():
                # The laptop reads the first content, which tabs lack.
                absent = self._absent if outlined or not uses_disk(self.app) else ()
                server = load_app(self.app, outlined=outlined, absent=absent)
        except AppLoadError as error:
            if isinstance(error.__cause__, ModuleNotFoundError) and is_unfetched(self.app):
                hint = "Run `ftweb check` on the app once, to fetch what requirements.txt lists."
                raise AppLoadError(f"{error.message}. {hint}") from error.__cause__
            raise
        finally:
            _INSIDE.reset(token)
        self._server, self._web = server, server.web is not None
        if server.replication != "active":
            server.hasher = self._hasher
        return server

    def run[T](self, work: Coroutine[Any, Any, T], now: float) -> T:
        """Run the host's work, while ``time.time()`` gives ``now``.

        Raises:
            RequestError: ``handler_timeout``, if a handler is blocked and cannot be ended.
        """

        async def inside() -> T:
            _INSIDE.set(self)
            try:
                return await work
            finally:
                for _ in range(_ROUNDS if self._tasks else 0):
                    await asyncio.sleep(0)

        if self._stuck:
            work.close()
        else:
            with (
                self._working_in_app(),
                self._stand_ins(),
                mock.patch.object(time, "time", partial(float, now)),
            ):
                future: Future[T] = Future()
                run_work = partial(self._runner.run, inside(), context=copy_context())
                self._work_queue.put((run_work, future))
                try:
                    result = self.stopwatch.result(future)
                except TimeoutError as error:
                    self._stuck = f"{error} It is still blocked, so this room cannot go on."
                else:
                    self._warn_of_tasks()
                    return result
        raise RequestError(self._stuck, code="handler_timeout")

    def _close_logs(self) -> None:
        """Remove the log files in the host's copy from their loggers, which outlive an import."""
        if self._folder is None or self._server is None or self._server.workspace is None:
            return
        for logger in (logging.root, *logging.root.manager.loggerDict.values()):
            if isinstance(logger, logging.Logger):
                for handler in logger.handlers.copy():
                    found = locate(getattr(handler, "baseFilename", None))
                    if found and found[0] is self._server.workspace:
                        logger.removeHandler(handler)
                        handler.close()

    def _working_in_app(self) -> AbstractContextManager[None]:
        return working_in(self._server.directory if self._server else None)

    def _warn_of_tasks(self) -> None:
        """A test may well end before such a task tries to write. One that only reads is fine."""
        for task in self._tasks.copy():
            code = getattr(task.get_coro(), "cr_code", None)
            if code and code not in self._named and _WRITING.intersection(code.co_names):
                self._named.add(code)
                text = f"A handler has left the task {code.co_name} behind. {TASKS}"
                warnings.warn_explicit(text, RuntimeWarning, code.co_filename, code.co_firstlineno)

    def advance(self, seconds: float, now: float) -> None:
        """Let tasks and callbacks run that wait no longer than this."""

        async def later() -> None:
            self._loop.ahead += max(seconds, 0)
            for _ in range(_ROUNDS):
                await asyncio.sleep(0)

        self.run(later(), now)

    @contextmanager
    def _stand_ins(self) -> Iterator[None]:
        with ExitStack() as stack:
            stack.enter_context(mock.patch.object(builtins, "__import__", self._checked_import()))
            for stand_in in (*self._patches, *frameworks.stand_ins(self._hasher, web=self._web)):
                stack.enter_context(mock.patch.object(*stand_in))
            for space in self._sleepers:
                if space.get("sleep") is _REAL_SLEEP:  # otherwise the test has replaced it
                    space["sleep"] = _sleep
                    stack.callback(space.update, sleep=_REAL_SLEEP)
            yield

    def _checked_import(self) -> Callable[..., Any]:
        original, folder, lacks = builtins.__import__, self._folder, self._lacks

        def import_as_tab(name: str, *more: Any, **named: Any) -> Any:
            # An import statement gives four more arguments: globals, locals, names and level.
            if folder and lacks and len(more) == 4 and not more[3] and _INSIDE.get() is self:
                file = (more[0] or {}).get("__file__")
                if file and (is_own(Path(file), folder) or locate(file)) and lacks(name):
                    raise ModuleNotFoundError(f"Tabs have no module {name!r}", name=name)
            return original(name, *more, **named)

        return import_as_tab

    def _make_task(self, loop: Any, coroutine: Any, **options: Any) -> asyncio.Task[Any]:
        task = asyncio.Task(coroutine, loop=loop, **options)
        if (current := CURRENT.get()) is not None:
            transaction = current[1]

            def on_task_done(_: object) -> None:
                self._tasks.discard(task)
                if not (transaction.running or task.cancelled() or task.exception() is None):
                    self._record_failure(f"Task {coroutine.__qualname__}", task.exception())

            self._tasks.add(task)
            task.add_done_callback(on_task_done)
        return task

    def _callback_failed(self, loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
        if "handle" in context:
            self._record_failure("A callback", context.get("exception"))
        loop.default_exception_handler(context)

    def _record_failure(self, name: str, error: BaseException | None) -> None:
        message = f"{name}, which a handler left behind, raised {type(error).__name__}: {error}"
        self.failures.append(RequestError(message, code="handler_failed"))


def _sleep(seconds: float, /) -> None:
    tab = _INSIDE.get()
    (_REAL_SLEEP if tab is None else tab.stopwatch.sleep)(seconds)


def _use_only_inside(stand_in: Callable[..., Any], real: Callable[..., Any]) -> Callable[..., Any]:
    """Return a method that is the stand-in for the app's code, and the real one for the test's."""

    def choose(*arguments: Any, **options: Any) -> Any:
        caller = str(sys._getframe(1).f_globals.get("__name__"))
        is_apps = _INSIDE.get() is not None and not caller.startswith(_MAY_START_THREADS)
        return (stand_in if is_apps else real)(*arguments, **options)

    return choose
