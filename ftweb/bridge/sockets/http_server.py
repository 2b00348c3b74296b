"""The HTTP servers of a bridge: uvicorn, with our own limits, WebSockets and accepting."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import socket
import ssl
from collections.abc import AsyncIterator, Iterator
from typing import Any, Final, override

import h11
import uvicorn
from uvicorn.protocols.http.h11_impl import H11Protocol

from ftweb.alarm import Alarm
from ftweb.bridge.access.security import App, Receive, Scope, Send
from ftweb.bridge.access.slots import Slot, Slots
from ftweb.bridge.base.proxy import Proxy, ProxyReader
from ftweb.bridge.sockets.listener import accept_connections, speaks_tls
from ftweb.bridge.sockets.websocket import SocketWire, is_handshake
from ftweb.limits import (
    HELLO_SECONDS,
    HTTP_CONCURRENCY,
    HTTP_HEADER_BYTES,
    HTTP_IDLE,
    HTTP_STALL_SECONDS,
)

ABORT: Final = "ftweb.abort"
"""The key in a scope's ``extensions`` of a function that closes the connection in mid-response."""

_CONNECTION: Final = "ftweb.connection"

STOP_SECONDS: Final = 5
"""How long downloads that are still under way may take once the bridge stops."""

IDLE: Final = Slots(HTTP_IDLE)
ACTIVE: Final = Slots(HTTP_CONCURRENCY)
"""Slots for connections that have not joined: idle ones, and those with a request or a WebSocket.
All servers in this process share them, as they share its file descriptors."""


class HttpConnection(H11Protocol):
    """Uvicorn's connection, plus timeouts for idle and stalled clients, and our own WebSockets.

    A request finds its connection in the scope's ``state``, which uvicorn copies from
    ``app_state``.
    """

    def __init__(self, *, app_state: dict[str, Any], **others: Any) -> None:
        super().__init__(app_state={**app_state, _CONNECTION: self}, **others)
        self._answering = 0
        self._paused = False
        self._timeout = Alarm(self.loop, lambda: self.transport.abort())
        self._lost = asyncio.Event()
        self._socket: SocketWire | None = None
        self._slot: Slot | None = None
        self._address = ""
        """Of the last visitor: a proxy sends many over one connection."""

    async def answer(self, app: App, scope: Scope, receive: Receive, send: Send) -> None:
        """Run the app for a request whose head has arrived."""
        self._answering += 1
        self._address = scope["client"][0] if scope["client"] else ""
        if is_handshake(scope):
            self._socket = SocketWire(self.transport, on_joined=self._release_slot)
        self._take_slot(ACTIVE)
        self._set_timer()

        async def send_unless_closing(message: Any) -> None:
            if not self.transport.is_closing():  # a malformed body has already been answered
                await send(message)

        try:
            if self._socket is not None:
                await self._socket.serve(app, scope)
            else:
                scope["extensions"] = {ABORT: self._end_early}
                await app(scope, receive, send_unless_closing)
        finally:
            self._answering -= 1
            self._take_slot(IDLE)
            self._set_timer()
            if self._socket is not None or self.transport.is_closing():
                await self._lost.wait()  # uvicorn would log that a response is not complete

    def _end_early(self) -> None:
        """Close the connection in mid-response, so that the client sees that it is incomplete."""
        if self.scope["http_version"] == "1.1":
            self.transport.close()
        else:  # in HTTP/1.0 a clean close may mark the end of the body
            self.transport.abort()

    def _take_slot(self, slots: Slots) -> None:
        self._release_slot()
        if not self._lost.is_set():
            self._slot = slots.take(self._address, self.transport.abort)

    def _release_slot(self) -> None:
        if self._slot is not None:
            self._slot.release()

    def _set_timer(self) -> None:
        self._timeout.cancel()
        if self._lost.is_set() or self._socket is not None:
            return
        if self._paused or not self._answering:
            unsent = self.transport.get_write_buffer_size()
            self._timeout.set(HTTP_STALL_SECONDS if unsent else HELLO_SECONDS)

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]
        super().connection_made(transport)
        if self.client:  # a socket for both kinds of IP writes IPv4 addresses as IPv6
            self._address = self.client[0].removeprefix("::ffff:")
            self.client = (self._address, self.client[1])
        self._take_slot(IDLE)
        self._set_timer()

    def pause_writing(self) -> None:
        super().pause_writing()
        self._paused = True
        self._set_timer()

    def resume_writing(self) -> None:
        super().resume_writing()
        self._paused = False
        self._set_timer()

    def connection_lost(self, exc: Exception | None) -> None:
        super().connection_lost(exc)
        self._lost.set()
        self._release_slot()
        self._set_timer()

    @override
    def shutdown(self) -> None:
        if self._socket is None:
            super().shutdown()
        else:
            self._socket.close(1012, "the bridge is stopping")

    @override
    def send_400_response(self, msg: str) -> None:
        """Answer malformed HTTP with 400, or an oversized head with 431 (RFC 6585). Just close if a
        response has begun."""
        if self.conn.our_state not in (h11.IDLE, h11.SEND_RESPONSE):
            self.transport.close()
        elif len(self.conn.trailing_data[0]) < HTTP_HEADER_BYTES:
            super().send_400_response(msg)
        else:
            self.transport.write(_HEAD_TOO_LARGE)
            self.transport.close()


_HEAD_TOO_LARGE: Final = (
    b"HTTP/1.1 431 Request Header Fields Too Large\r\n"
    b"content-type: text/plain; charset=utf-8\r\ncontent-length: 59\r\nconnection: close\r\n\r\n"
    b"head_too_large: The request line and headers are too long.\n"
)


class HttpServer(uvicorn.Server):
    """Serves an application on a listening socket. Start it with ``serve(sockets=[])``.

    Args:
        tls: with it the same port also speaks HTTPS.
    """

    def __init__(
        self, config: uvicorn.Config, listener: socket.socket, tls: ssl.SSLContext | None = None
    ) -> None:
        super().__init__(config)
        self._listener = listener
        self._tls = tls

    @override
    async def main_loop(self) -> None:
        accepting = asyncio.create_task(self._accept(), name="accept")
        try:
            await super().main_loop()
        finally:
            accepting.cancel()
            await asyncio.wait([accepting])
            self._listener.close()

    async def _accept(self) -> None:
        async with asyncio.TaskGroup() as tasks:
            async for connection in accept_connections(self._listener):
                opening = tasks.create_task(self._open(connection))
                opening.add_done_callback(functools.partial(_close_unless_open, connection))

    async def _open(self, connection: socket.socket) -> bool:
        loop, task, slot = asyncio.get_running_loop(), asyncio.current_task(), None
        assert task is not None
        try:
            tls = None
            if self._tls is not None:
                slot = IDLE.take(connection.getpeername()[0], task.cancel)
                tls = self._tls if await speaks_tls(connection) else None
            await loop.connect_accepted_socket(
                self._protocol,
                connection,
                ssl=tls,
                ssl_handshake_timeout=HELLO_SECONDS if tls else None,
            )
        except OSError:  # also a failed handshake, and a timeout
            return False
        finally:
            if slot is not None:
                slot.release()
        return True

    def _protocol(self) -> HttpConnection:
        return HttpConnection(config=self.config, server_state=self.server_state, app_state={})

    def cut_off(self) -> None:
        """Abort every open connection."""
        for connection in list(self.server_state.connections):
            connection.transport.abort()

    @contextlib.contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Leave signals to us: uvicorn would raise them again, with a wrong exit status."""
        yield


def _close_unless_open(connection: socket.socket, opening: asyncio.Task[bool]) -> None:
    if opening.cancelled() or not opening.result():
        connection.close()


def uvicorn_config(app: App, proxy: Proxy | None = None) -> uvicorn.Config:
    """The settings shared by all HTTP servers of a bridge."""
    reader = ProxyReader(proxy)

    async def answer(scope: Scope, receive: Receive, send: Send) -> None:
        connection: HttpConnection = scope["state"].pop(_CONNECTION)
        reader.mark(scope)
        await connection.answer(app, scope, receive, send)

    return uvicorn.Config(
        answer,
        http=HttpConnection,
        ws="none",  # HttpConnection handles WebSocket handshakes itself
        lifespan="off",
        log_config=None,
        log_level="error",  # it warns of every malformed request, and anybody may send those
        access_log=False,
        proxy_headers=False,  # ftweb.bridge.base.proxy reads them
        server_header=False,
        h11_max_incomplete_event_size=HTTP_HEADER_BYTES,
        timeout_graceful_shutdown=STOP_SECONDS,
    )


@contextlib.asynccontextmanager
async def run_http_server(app: Any, listener: socket.socket) -> AsyncIterator[None]:
    """Serve an application on a listening socket while the context lasts; then cut it off."""
    server = HttpServer(uvicorn_config(app), listener)
    task = asyncio.get_running_loop().create_task(server.serve(sockets=[]))
    try:
        yield
    finally:
        server.should_exit = server.force_exit = True
        server.cut_off()
        try:
            await task
        finally:
            server.cut_off()  # uvicorn goes on accepting until its next tick
