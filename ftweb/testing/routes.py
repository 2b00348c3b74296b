"""Runs a mounted app's routes for ``play``, through the middleware that a tab has.

That middleware talks to a replica. :class:`_Alone` stands in for it, and commits at once.
"""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import Callable
from contextvars import Context
from functools import partial
from types import SimpleNamespace
from typing import Any, Final

import httpx
from msgspec.structs import replace

from ftweb.app import Effect, Host, Machine, Server, commands
from ftweb.app.api.server import HTTP_VIEW
from ftweb.app.api.transaction import Transaction
from ftweb.app.host.calls import CallError
from ftweb.errors import AppLoadError, RequestError
from ftweb.flyweb.exchange import App, Receive, Scope, Send
from ftweb.flyweb.repeat import run_with_hashes
from ftweb.flyweb.replicated import Replicated
from ftweb.flyweb.service import Lifespan
from ftweb.flyweb.submitter import Submitter
from ftweb.protocol.frames import Failure, Forward
from ftweb.testing.stopwatch import Stopwatch

_log = logging.getLogger(__name__)

SECONDS: Final = 30.0

type Apply = Callable[[commands.Command], list[Effect]]


def visitor(answer: Callable[[httpx.Request], httpx.Response]) -> httpx.Client:
    return httpx.Client(
        transport=httpx.MockTransport(answer),
        base_url="http://127.0.0.1:8765",
        follow_redirects=True,
        timeout=SECONDS,
    )


class Routes:
    """The routes at one host."""

    def __init__(
        self, server: Server, host: Host, machine: Machine, apply: Apply, watch: Stopwatch
    ) -> None:
        self._alone = _Alone(host, machine, apply, watch)
        self._lifespan = Lifespan()
        self._replicated = replicated = Replicated(server, self._alone.submitter)
        server.http_handler = self._handle
        hasher = server.hasher
        self._app: App = (
            replicated if hasher is None else partial(run_with_hashes, replicated, hasher)
        )

    def _handle(self, request: Any, source: Any, _: object) -> Any:
        return self._replicated.route(request, source)

    async def answer(self, request: httpx.Request) -> httpx.Response:
        """Run a request to its end, with its background tasks."""
        transport = httpx.ASGITransport(self._serve, raise_app_exceptions=False)
        self._alone.late = late = asyncio.get_running_loop().create_future()
        await self._lifespan.start(self._app)
        if self._lifespan.failed:
            raise AppLoadError(f"The app's start-up has failed: {self._lifespan.cause}")
        task = asyncio.create_task(transport.handle_async_request(request))
        seconds = request.extensions["timeout"]["read"]
        await asyncio.wait([task, late], timeout=seconds, return_when=asyncio.FIRST_COMPLETED)
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
        await self._alone.idle()
        if late.done():
            raise RequestError(late.result().message, code="handler_timeout")
        if task.cancelled():
            raise httpx.ReadTimeout(f"The route has not ended in {seconds:g} s.", request=request)
        response = task.result()
        body = httpx.ByteStream(b"".join([piece async for piece in response.aiter_raw()]))
        return httpx.Response(response.status_code, headers=response.headers, stream=body)

    async def _serve(self, scope: Scope, receive: Receive, send: Send) -> None:
        try:
            await self._app({**scope, "state": dict(self._lifespan.state)}, receive, send)
        except Exception:
            _log.exception("The app failed on %s %s.", scope["method"], scope["path"])
            raise


class _Alone:
    """What a :class:`Submitter` uses of a replica, its runner and its listener."""

    status = SimpleNamespace(hosting=True, epoch=1, term=1)
    clock = time
    leads = True
    late: asyncio.Future[Failure]
    """Done when a route has blocked for so long that a tab would have been ended."""

    def __init__(self, host: Host, machine: Machine, apply: Apply, watch: Stopwatch) -> None:
        self.machine, self.disk = machine, host.disk
        self.node_id = f"play-{machine.applied_index}"
        self.runner = self.listener = self
        replica: Any = self
        self.submitter = Submitter(replica)
        self._host, self._apply, self._watch = host, apply, watch
        self._work: asyncio.Task[None] | None = None
        self._in_handler = self._is_timed = False

    def receive(self, forward: Forward) -> None:
        self._work = asyncio.create_task(self._commit(forward), context=Context())

    async def _commit(self, forward: Forward) -> None:
        if self.late.done():
            forward = replace(forward, refuse=self.late.result())
        self._in_handler = True
        try:
            command = await self._host.run(forward)
        finally:
            self._in_handler = False
        if command is not None:
            self.submitter.on_applied(self._apply(command))

    async def idle(self) -> None:
        if self._work is not None:
            await self._work

    def cut_in(self, forward: Forward) -> Transaction:
        self.receive(forward)
        return self._host.reserve(forward)

    def is_in_the_way(self, *, queued: bool) -> bool:
        return self._host.busy

    def queue(self, place: asyncio.Future[None]) -> None:
        assert self._work is not None
        self._work.add_done_callback(lambda _: None if place.done() else place.set_result(None))

    def handler_begins(self, forward: Forward) -> None:
        # In a handler the host is timing it. A view has as long as its visitor waits.
        self._is_timed = not (self._in_handler or forward.source.client_id.startswith(HTTP_VIEW))
        if self._is_timed:
            self._watch.begin(forward)

    def handler_ended(self) -> None:
        try:
            if self._is_timed:
                self._watch.end()
        except CallError as error:
            if not self.late.done():
                self.late.set_result(error.failure)
