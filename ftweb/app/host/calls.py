"""Calls one of the app's functions in a transaction, and turns its exceptions into errors."""

from __future__ import annotations

import asyncio
import inspect
import logging
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Final

from ftweb.app.api.folder import working_in
from ftweb.app.api.hints import find_hint, locate_in_app
from ftweb.app.api.server import NOT_ASYNC, Server
from ftweb.app.api.transaction import CURRENT, Transaction
from ftweb.app.disk.workspace import CALLER
from ftweb.errors import FtwebError, Refusal
from ftweb.limits import ID_CHARS
from ftweb.protocol.frames import Failure

_log = logging.getLogger(__name__)

ERROR_CHARS: Final = 300
"""Longest text of an exception that is sent to a presenter; the whole traceback is in the log."""

_PLAIN: Final = frozenset({dict, list, str, int, bool, type(None)})
"""Common return types. They skip ``inspect.isawaitable``, which is slow when it returns False."""

_OWN_CODES: Final = frozenset({"bad_reply", "bad_change", "too_many_jobs"})
"""Error codes that are preserved when a handler does not catch the error."""

FOR_PRESENTERS: Final = _OWN_CODES | {"handler_failed"}
"""Codes whose message may quote hidden state. Everybody but presenters gets a generic message."""

SIGNS_OF_LIFE: Final = 4
"""How often, within its time limit, the watchdog is told that a function is only waiting. The
watchdog then ends the function only if it blocks, and never before the limit."""


class CallError(Exception):
    """A call ends with an error, and must be undone."""

    def __init__(self, code: str, message: str, *, refusal: bool = False) -> None:
        super().__init__(message)
        self.failure = Failure(code=encodable(code), message=encodable(message), refusal=refusal)


class SleepsTooLongError(FtwebError):
    """What a tab's ``time.sleep`` raises, rather than block until the watchdog ends the host."""


async def call(
    server: Server,
    transaction: Transaction,
    name: str,
    function: Callable[[], Any],
    seconds: float,
    on_wait: Callable[[], None] | None = None,
) -> Any:
    """Call a function, and await its result if need be.

    Args:
        name: what error messages call it, such as ``Handler vote``.
        seconds: the timeout for an asynchronous function. Only a watchdog can end another.
        on_wait: called now and then while the function waits.

    Raises:
        CallError: it has refused, failed or taken too long.
    """
    token = CURRENT.set((server, transaction))
    caller_token = transaction.disk and CALLER.set(transaction)
    started = time.monotonic()
    try:
        with working_in(server.directory):
            result = function()
        if type(result) not in _PLAIN and inspect.isawaitable(result):
            if server.replication == "active":
                raise TypeError(NOT_ASYNC)
            limit = asyncio.timeout(seconds)
            try:
                async with limit:
                    with (
                        working_in(server.directory),
                        _call_periodically(on_wait, seconds / SIGNS_OF_LIFE),
                    ):
                        result = await result
            except TimeoutError:
                if not limit.expired():
                    raise
                raise CallError(
                    "handler_timeout",
                    f"{name} took longer than {seconds:g} s. Nothing was changed.",
                ) from None
        return result
    except Refusal as refusal:
        raise _convert_refusal(refusal, name) from None
    except (Exception, SystemExit, asyncio.CancelledError) as error:
        if isinstance(error, CallError) or _is_cancelled(error):
            raise
        if hint := find_hint(error):
            error.add_note(hint)  # for the traceback
        _log.exception("%s failed.", name)
        if isinstance(error, SleepsTooLongError):
            raise CallError(error.code, f"{name}: {error.message} Nothing was changed.") from None
        own = isinstance(error, FtwebError) and error.code in _OWN_CODES
        code = error.code if own and isinstance(error, FtwebError) else "handler_failed"
        advice = f" {locate_in_app(error) or name}: {hint}" if hint else ""
        text = f"{name} raised {_describe(error)}. Nothing was changed.{advice}"
        raise CallError(code, text) from None
    finally:
        CURRENT.reset(token)
        if caller_token:
            CALLER.reset(caller_token)
        took = time.monotonic() - started
        if took > seconds:
            _log.warning("%s took %.1f s; others wait meanwhile.", name, took)


@contextmanager
def _call_periodically(function: Callable[[], None] | None, seconds: float) -> Iterator[None]:
    """Call a function as soon as the block waits, and then every so many seconds."""
    if function is None:
        yield
        return
    loop = asyncio.get_running_loop()
    timer: asyncio.Handle

    def repeat() -> None:
        nonlocal timer
        function()
        timer = loop.call_later(seconds, repeat)

    timer = loop.call_soon(repeat)
    try:
        yield
    finally:
        timer.cancel()


def _convert_refusal(refusal: Refusal, name: str) -> CallError:
    code: object = refusal.code
    if not isinstance(code, str) or not 0 < len(code) <= ID_CHARS or not code.isprintable():
        return CallError(
            "handler_failed",
            f"{name} raised a Refusal whose code is not a short string. Nothing was changed.",
        )
    return CallError(code, _truncate_message(refusal), refusal=True)


def _is_cancelled(error: BaseException) -> bool:
    """Whether our own task is being cancelled, rather than one that the handler awaited."""
    if not isinstance(error, asyncio.CancelledError):
        return False  # checked first, since the simulator has no running event loop
    task = asyncio.current_task()
    return bool(task and task.cancelling())


def _truncate_message(error: BaseException) -> str:
    """An exception's message, truncated."""
    try:
        return str(error)[:ERROR_CHARS]
    except Exception:
        return ""


def _describe(error: BaseException) -> str:
    text = _truncate_message(error).rstrip(".")
    return f"{type(error).__name__}: {text}" if text else type(error).__name__


def encodable(text: str) -> str:
    """Replace lone surrogates."""
    return text.encode(errors="replace").decode()
