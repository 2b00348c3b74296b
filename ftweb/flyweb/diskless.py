"""Keeps the routes of an app without a database or a folder from confirming a write to a file.

:mod:`ftweb.app.disk.diskless` finds and undoes such a write.
"""

from __future__ import annotations

from ftweb.app.disk.diskless import DisklessGuard
from ftweb.errors import FtwebError
from ftweb.flyweb.exchange import App, Message, Receive, Scope, Send
from ftweb.flyweb.recorded import Response


async def run_without_disk(
    app: App, guard: DisklessGuard, scope: Scope, receive: Receive, send: Send
) -> None:
    """Call an ASGI app. After a write its response is 500, or its ``send`` raises."""
    if scope["type"] == "lifespan":
        await _run_lifespan(app, guard, scope, receive, send)
        return
    may_answer, has_failed = scope["type"] == "http", False

    async def send_unless_lost(message: Message) -> None:
        nonlocal may_answer, has_failed
        if has_failed:
            return
        if not (loss := find_loss()):
            may_answer = False
            await send(message)
        elif may_answer:
            has_failed = True
            await Response.plain(500, f"not_replicated: {loss}").send(send)
        else:
            raise FtwebError(loss, code="not_replicated")

    with guard.watch_request() as find_loss:
        await app(scope, receive, send_unless_lost)


async def _run_lifespan(
    app: App, guard: DisklessGuard, scope: Scope, receive: Receive, send: Send
) -> None:
    async def send_after_start_up(message: Message) -> None:
        guard.accept_start_up()
        await send(message)

    guard.workspace.importing = True
    try:
        await app(scope, receive, send_after_start_up)
    finally:
        guard.accept_start_up()
