"""Serves an ASGI app over the tab's socket: starts the app, and runs each request.

- The app's lifespan runs once, before the first request. If its start-up fails, the app gets no
  request, and clients are told so. A service outlives its sockets.
- While this node does not host, requests are refused before the app sees them, and the bridge
  finds the host.
- The bridge sees the clients, so it limits the number of streams. Streams beyond the limit are
  refused here too.
- The host also runs the app's timers (:mod:`ftweb.flyweb.timers`), and sends what the app prints to
  its bridge's terminal.
"""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import logging
import math
import threading
import time
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any, Final

from ftweb.app import Server, Source
from ftweb.app.disk.workspace import CALLER
from ftweb.errors import FrameError
from ftweb.flyweb import timers, wire
from ftweb.flyweb.dry_runs import run_dry
from ftweb.flyweb.exchange import (
    WITHHELD,
    App,
    HttpExchange,
    Message,
    Receive,
    RetryOnAnotherHostError,
    Scope,
    Send,
)
from ftweb.flyweb.recorded import Response
from ftweb.flyweb.repeat import run_with_hashes
from ftweb.flyweb.replicated import HOST_CHANGED, Replicated
from ftweb.flyweb.socket import WebSocketExchange
from ftweb.flyweb.streams import Inbox, Sender
from ftweb.flyweb.submitter import HostingEndedError, Submitter
from ftweb.flyweb.wire import Kind
from ftweb.limits import HTTP_STREAMS
from ftweb.raft.types import Json

_log = logging.getLogger(__name__)

STANDBY_SECONDS: Final = 0.5
"""How often a tab with a timer that is due looks whether it hosts."""


class Lifespan:
    """Starts and stops the app with ASGI's lifespan protocol, if the app supports it."""

    def __init__(self) -> None:
        self.state: dict[str, Any] = {}
        self.failed = False
        self.cause = ""
        self._events: Inbox[Message] = Inbox()
        self._started = asyncio.Event()
        self._stopped = asyncio.Event()
        self._task: asyncio.Task[None] | None = None

    async def start(self, app: App) -> None:
        """Start the app on the first call, and wait until it has started."""
        if self._task is None:
            self._events.put({"type": "lifespan.startup"})
            apart = contextvars.Context()  # from the transaction of a replay that starts it
            self._task = asyncio.get_running_loop().create_task(self._run(app), context=apart)
        await self._started.wait()

    async def stop(self) -> None:
        """Stop it, if it was started."""
        if self._task is None:
            return
        self._events.put({"type": "lifespan.shutdown"})
        await self._stopped.wait()

    async def _run(self, app: App) -> None:
        scope = {
            "type": "lifespan",
            "asgi": {"version": "3.0", "spec_version": "2.0"},
            "state": self.state,
        }
        try:
            await app(scope, self._events.get, self._send)
        except Exception as error:
            if self._started.is_set():
                _log.exception("The app's lifespan failed.")
            else:  # by the protocol, apps without lifespan support raise an exception
                _log.debug("The app has no lifespan: %r", error)
        finally:
            self._started.set()
            self._stopped.set()

    async def _send(self, message: Message) -> None:
        match message["type"]:
            case "lifespan.startup.complete":
                self._started.set()
            case "lifespan.startup.failed":
                self.failed = True
                self.cause = message.get("message", "")
                _log.error("The app could not start: %s", self.cause)
                self._started.set()
            case "lifespan.shutdown.complete" | "lifespan.shutdown.failed":
                self._stopped.set()


async def _not_started(scope: Scope, receive: Receive, send: Send) -> None:
    """Stands in for an app whose start-up has failed. The cause may quote secrets."""
    if scope["type"] == "websocket":
        await send({"type": "websocket.close"})
        return
    text = "The app could not start: its lifespan failed. ftweb's terminal has the cause."
    await Response.plain(500, text).send(send)


class Service:
    """Serves a server's ASGI app to bridges while this tab hosts."""

    def __init__(self, server: Server, submitter: Submitter) -> None:
        self._app = Replicated(server, submitter)
        self._submitter = submitter
        self._lifespan = Lifespan()
        self._tasks: set[asyncio.Task[None]] = set()
        self._server = server
        self._sender: Sender | None = None
        """For the latest socket."""
        self._leaders_seen: dict[str, tuple[float, str]] = {}
        """When each leader that has not yet hosted was last seen, and the versions then."""
        self._other_host_seen = -math.inf, ""
        """When waiting work last saw another node host, and the app's versions then."""
        server.http_handler = self._handle

    def _serve(self, scope: Scope, receive: Receive, send: Send) -> Awaitable[None]:
        if (hasher := self._server.hasher) is None:
            return self._app(scope, receive, send)
        return run_with_hashes(self._app, hasher, scope, receive, send)

    def attach(self, post: Callable[[bytes], None]) -> Streams:
        """Serve one socket. ``post`` sends a message on it, and must not block."""
        self._sender = Sender(post)
        return Streams(self, self._sender)

    def send_output(self, line: str) -> None:
        """Send the bridge a line that the app has printed, if this tab hosts."""
        if self._sender is not None and self.ready:
            self._sender.send(wire.encode(Kind.OUTPUT, 0, line.encode(errors="replace")))

    async def run_timers(self) -> None:
        """Run each timer that is due once this tab hosts, until cancelled."""
        while True:
            timer, due_at = await timers.due.get()
            while not timer.finished.is_set():
                self._note_other_host()
                if self.ready:
                    await self._run_timer(timer, due_at)
                if not timer.finished.is_set():
                    await asyncio.sleep(STANDBY_SECONDS)

    async def _run_timer(self, timer: threading.Timer, due_at: float) -> None:
        """Run a timer. If the host changes first, it waits until this tab hosts again."""
        name = getattr(timer.function, "__name__", "function")
        try:
            await self._lifespan.start(self._serve)
            await self.run_function(name, partial(timers.fire, timer), due_at)
        except Exception:
            _log.exception("The timer for %s has failed.", name)

    def _note_other_host(self) -> None:
        """Note who leads. That it has hosted may show only later, even after it is lost."""
        if (leader := self._submitter.other_leader) is not None:
            self._leaders_seen[leader] = time.monotonic(), self._submitter.app_versions
        for node in [*filter(self._submitter.has_hosted, self._leaders_seen)]:
            self._other_host_seen = max(self._other_host_seen, self._leaders_seen.pop(node))

    def _is_overdue(self, due_at: float) -> bool:
        """Return whether another node has hosted since then. One with older code does not count."""
        seen_at, versions = self._other_host_seen
        return due_at <= seen_at and versions == self._submitter.app_versions

    async def run_function(self, name: str, function: Callable[[], None], due_at: float) -> str:
        """Call a function as if it were a view, unless this node does not host.

        Args:
            due_at: since when it waits, by :func:`time.monotonic`. The caller must keep trying
                meanwhile. If another node has hosted, it gets a dry run (:mod:`.dry_runs`).

        Returns:
            Why its writes may not last; empty once they are committed.
        """
        response = Response()
        self._note_other_host()

        def call() -> None:
            self._note_other_host()  # by now the last host's entries are all applied
            until = self._other_host_seen[0]
            with run_dry(due_at, until) if self._is_overdue(due_at) else contextlib.nullcontext():
                function()

        async def send(message: Message) -> None:
            if message["type"] != WITHHELD:
                response.take(message)
            elif self._sender is not None:
                self._sender.send(wire.encode_part(Kind.WITHHELD, 0, message["part"]), now=True)

        try:
            await self._app.run_function(name, call, send)
        except HostingEndedError, RetryOnAnotherHostError:
            return HOST_CHANGED
        return response.body.decode()

    async def stop(self) -> None:
        """Cancel all requests and shut down the app."""
        for task in list(self._tasks):
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(1):
                await self._lifespan.stop()

    async def reload_app(self, server: Server) -> None:
        """Stop the app. The next request starts this server's app in its place."""
        self._app.reload_app(server)
        self._server = server
        server.http_handler = self._handle
        await self.stop()
        self._lifespan = Lifespan()

    async def _handle(self, request: Any, source: Source, serial: int = 0) -> Json:
        if source.replayed:  # it may be the first request that this tab sees
            if (disk := self._submitter.disk) is not None:
                disk.leave()  # the start-up needs the files
            await self._lifespan.start(self._serve)
            if disk is not None:
                disk.enter(CALLER.get())
            if self._lifespan.failed:
                raise RuntimeError("The app could not start: its lifespan failed.")
        return await self._app.route(request, source)

    # --- for the streams --------------------------------------------------------------------

    @property
    def ready(self) -> bool:
        """Whether new requests are accepted."""
        return self._submitter.is_hosting

    def spawn(self, exchange: HttpExchange | WebSocketExchange, done: Callable[[], None]) -> None:
        """Run an exchange to its end."""

        async def run() -> None:
            try:
                await self._lifespan.start(self._serve)
                app = _not_started if self._lifespan.failed else self._serve
                await exchange.run(app, self._lifespan.state)
            finally:
                done()

        task = asyncio.get_running_loop().create_task(run())
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)


class Streams:
    """The streams of one socket."""

    def __init__(self, service: Service, sender: Sender) -> None:
        self._service = service
        self._sender = sender
        self._open: dict[int, HttpExchange | WebSocketExchange] = {}

    def on_message(self, message: bytes) -> None:
        """Handle one message from the bridge.

        Raises:
            FrameError: it breaks the protocol; the socket should be closed.
        """
        for frame in wire.split(message):
            if frame.kind == Kind.OPEN:
                self._begin(frame)
                continue
            exchange = self._open.get(frame.stream)
            if exchange is not None:
                exchange.take(frame)

    def on_close(self) -> None:
        """Cancel all streams, because the socket is gone, and with it every client behind it."""
        for exchange in list(self._open.values()):
            exchange.cancel()
        self._open.clear()

    def _begin(self, frame: wire.Frame) -> None:
        stream = frame.stream
        if stream in self._open:
            raise FrameError(f"The HTTP stream {stream} is open already.")
        opened = wire.decode_part(frame, wire.OpenStream)
        if not self._service.ready or len(self._open) >= HTTP_STREAMS:
            refused = wire.Reset(why="refused")
            self._sender.send(wire.encode_part(Kind.RESET, stream, refused), now=True)
            return
        exchange: HttpExchange | WebSocketExchange
        if opened.kind == "http":
            exchange = HttpExchange(
                stream=stream,
                opened=opened,
                ended=bool(frame.flags & wire.END),
                sender=self._sender,
            )
        else:
            exchange = WebSocketExchange(stream=stream, opened=opened, sender=self._sender)
        self._open[stream] = exchange
        self._service.spawn(exchange, lambda: self._forget(stream))

    def _forget(self, stream: int) -> None:
        self._open.pop(stream, None)
