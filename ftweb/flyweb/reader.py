"""Runs the WebSockets and the lifespan of an app with a database or a folder, as readers.

A route that writes takes a *turn*, during which all other requests wait. WebSockets and the
lifespan last too long for that. So they may only read, and only between requests.

A start-up may write, as the import may. But those writes have already taken effect on the laptop
(:mod:`ftweb.flyweb.prepare`), so here they are undone.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext

from ftweb.app import Server
from ftweb.app.api.folder import working_in
from ftweb.app.api.server import HTTP_VIEW
from ftweb.app.disk.workspace import CALLER
from ftweb.errors import FtwebError
from ftweb.flyweb.exchange import App, Message, Receive, Scope, Send
from ftweb.flyweb.steps import StepPermit, supervise
from ftweb.flyweb.submitter import HostingEndedError, Submitter


class Reader:
    """Supervises the tasks of one WebSocket or lifespan (:mod:`ftweb.flyweb.steps`)."""

    def __init__(self, server: Server, submitter: Submitter) -> None:
        self._directory, self._atomic = server.directory, server.atomic_requests
        self._submitter = submitter
        self._is_starting = self._over = False
        self._permits: set[StepPermit] = set()
        self._refusal = ""
        """Why a write was undone. The next ``send`` raises it, so as not to confirm the write."""

    async def run(self, app: App, scope: Scope, receive: Receive, send: Send) -> None:
        self._is_starting = scope["type"] == "lifespan"
        disk = self._submitter.disk

        async def send_after_commit(message: Message) -> None:
            self._is_starting = False
            if scope["type"] == "websocket" and disk is not None:
                refusal, self._refusal = disk.undo_unowned_writes() or self._refusal, ""
                if refusal:
                    raise FtwebError(refusal, code="not_replicated")
                try:
                    await self._submitter.wait_for_commit(disk, disk.disk.revision)
                except HostingEndedError:
                    raise ConnectionError("The host has changed.") from None
            await send(message)

        async def work() -> None:
            CALLER.set(self)
            await app(scope, receive, send_after_commit)

        task = supervise(work(), self)
        try:
            await asyncio.shield(task)
        finally:  # a task that waits for its permit cannot be cancelled
            self._is_starting, self._over = False, True
            task.cancel()
            for permit in self._permits:
                if not permit.done():
                    permit.set_result(None)

    def delay(self, *, waited: bool) -> StepPermit | None:
        if self._over or (disk := self._submitter.disk) is None or disk.owner is None:
            return None
        disk.notify_when_free(permit := StepPermit())
        self._permits.add(permit)
        permit.add_done_callback(self._permits.discard)
        return permit

    @contextmanager
    def step(self) -> Iterator[None]:
        disk, is_starting = self._submitter.disk, self._is_starting
        if disk is not None and is_starting:
            disk.enter(self)
        elif disk is not None:
            disk.undo_unowned_writes()  # those are somebody else's
        is_view = is_starting and not self._atomic
        try:
            with (
                self._submitter.watch_route(f"{HTTP_VIEW}start-up") if is_view else nullcontext(),
                working_in(self._directory),
            ):
                yield
        finally:
            if disk is not None and is_starting:
                disk.workspace.accept_undeclared_files()
                disk.leave()
            elif disk is not None:
                self._refusal = disk.undo_unowned_writes() or self._refusal
