"""WebSockets and the lifespan of an app with a database or a folder.

They last too long for a turn, so they only read, and only between requests. A start-up may write,
as the import may: that has counted on the laptop (:mod:`ftweb.flyweb.prepare`), and is undone here.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager

from ftweb.app import Server
from ftweb.app.api.folder import working_in
from ftweb.app.disk.workspace import CALLER
from ftweb.errors import FtwebError
from ftweb.flyweb.exchange import App, Message, Receive, Scope, Send
from ftweb.flyweb.steps import Place, supervise
from ftweb.flyweb.submitter import HostingEndedError, Submitter


class Reader:
    """Supervises one of them."""

    def __init__(self, server: Server, submitter: Submitter) -> None:
        self._directory = server.directory
        self._submitter = submitter
        self._starts = self._over = False
        self._places: set[Place] = set()
        self._refusal = ""
        """Why a write was undone. The next ``send`` raises it, lest it confirm the write."""

    async def run(self, app: App, scope: Scope, receive: Receive, send: Send) -> None:
        self._starts = scope["type"] == "lifespan"
        disk = self._submitter.disk

        async def when_committed(message: Message) -> None:
            self._starts = False
            if scope["type"] == "websocket" and disk is not None:
                refusal, self._refusal = disk.undo_unowned_writes() or self._refusal, ""
                if refusal:
                    raise FtwebError(refusal, code="not_replicated")
                try:
                    await self._submitter.committed(disk, disk.disk.revision)
                except HostingEndedError:
                    raise ConnectionError("The host has changed.") from None
            await send(message)

        async def work() -> None:
            CALLER.set(self)
            await app(scope, receive, when_committed)

        task = supervise(work(), self)
        try:
            await asyncio.shield(task)
        finally:  # a task that waits for its place cannot be cancelled
            self._starts, self._over = False, True
            task.cancel()
            for place in self._places:
                if not place.done():
                    place.set_result(None)

    def delay(self, *, waited: bool) -> Place | None:
        if self._over or (disk := self._submitter.disk) is None or disk.owner is None:
            return None
        disk.notify_when_free(place := Place())
        self._places.add(place)
        place.add_done_callback(self._places.discard)
        return place

    @contextmanager
    def step(self) -> Iterator[None]:
        disk, starts = self._submitter.disk, self._starts
        if disk is not None and starts:
            disk.enter(self)
        elif disk is not None:
            disk.undo_unowned_writes()  # those are somebody else's
        try:
            with working_in(self._directory):
                yield
        finally:
            if disk is not None and starts:
                disk.workspace.accept_undeclared_files()
                disk.leave()
            elif disk is not None:
                self._refusal = disk.undo_unowned_writes() or self._refusal
