"""The bridge's WebSockets: ASGI, and what ASGI lacks.

ASGI's ``send`` waits while a peer does not read. So each of 500 clients would need its own task and
queue, the same change would be framed 500 times, and a peer that never reads could not be
disconnected. Besides ASGI a :class:`SocketWire` therefore offers more:

- It writes to the transport directly. The transport's buffer is the outgoing queue.
  :attr:`SocketWire.backlog` says how full it is, and the caller sets the limit.
- :func:`serialize_text` frames a text once for any number of clients. This works because frames
  from a server are not masked, and need not be compressed (:mod:`ftweb.bridge.sockets.deflate`).
- Every close has a deadline, so that a peer that does not read is disconnected.

The ``websockets`` library handles the WebSocket protocol, without its I/O. Fragments and control
frames, which ASGI does not show, are limited here.
"""

from __future__ import annotations

import asyncio
import contextlib
import zlib
from collections.abc import Callable, Iterable, MutableMapping
from http import HTTPStatus
from http.client import responses
from typing import Any

from websockets.datastructures import Headers
from websockets.exceptions import InvalidHeaderValue, PayloadTooBig
from websockets.frames import Close, Frame, Opcode
from websockets.http11 import Request, Response
from websockets.protocol import State
from websockets.server import ServerProtocol
from websockets.typing import BytesLike

from ftweb.bridge.access.security import App, Scope
from ftweb.bridge.sockets import deflate
from ftweb.limits import (
    CLOSE_SECONDS,
    FRAGMENT_BYTES,
    FRAME_BYTES,
    MESSAGE_FRAGMENTS,
    RATE_BURST_SECONDS,
    REPLICA_FRAMES_PER_SECOND,
    SHORT_BYTES,
)
from ftweb.protocol import codec, frames
from ftweb.relay.bucket import TokenBucket
from ftweb.relay.wire import Prepared

EXTENSION = "ftweb.wire"
"""Where the ASGI scope's ``extensions`` hold the :class:`SocketWire`."""

_DEFLATED = "ftweb.deflated"
"""The type of a message that waits in the inbox, still compressed."""


def serialize_text(prepared: Prepared) -> bytes:
    """Return a text as one unmasked WebSocket message. It is cached, for any number of clients."""
    if prepared.framed is None:
        prepared.framed = Frame(Opcode.TEXT, prepared.text.encode()).serialize(mask=False)
    return prepared.framed


def is_handshake(scope: Scope) -> bool:
    """Whether an HTTP request asks for a WebSocket."""
    headers = {name: value.lower() for name, value in scope["headers"]}
    return headers.get(b"upgrade") == b"websocket" and b"upgrade" in headers.get(b"connection", b"")


def _decode_headers(headers: Iterable[tuple[bytes, bytes]]) -> list[tuple[str, str]]:
    return [(name.decode("latin-1"), value.decode("latin-1")) for name, value in headers]


def _make_receive_event(opcode: Opcode, data: BytesLike) -> dict[str, Any]:
    if opcode is Opcode.BINARY:
        return {"type": "websocket.receive", "bytes": bytes(data)}
    return {"type": "websocket.receive", "text": str(data, "utf-8")}


class SocketWire(asyncio.Protocol):
    """One WebSocket: a :class:`ftweb.relay.wire.Wire`, and ASGI's ``receive`` and ``send``."""

    def __init__(self, transport: asyncio.Transport, *, on_joined: Callable[[], None]) -> None:
        self._on_joined = on_joined
        self._transport = transport
        self._http = transport.get_protocol()
        self._writable = asyncio.Event()
        self._writable.set()
        self._loop = asyncio.get_running_loop()
        self._protocol = ServerProtocol(state=State.OPEN, max_size=FRAME_BYTES)
        self._inbox: asyncio.Queue[MutableMapping[str, Any]] = asyncio.Queue()
        self._inbox.put_nowait({"type": "websocket.connect"})
        self._message: list[Frame] = []
        self._deflate: deflate.Deflate | None = None
        self._compressing = False
        self._accepted = self._closing = self._lost = False
        self.end_code: int | None = None
        """The code of the first close frame, ours or the peer's. A page that crashes sends none."""
        self._control = TokenBucket(
            rate=REPLICA_FRAMES_PER_SECOND,
            burst=REPLICA_FRAMES_PER_SECOND * RATE_BURST_SECONDS,
            now=self._loop.time(),
        )

    # --- the wire ---------------------------------------------------------------------------

    @property
    def backlog(self) -> int:
        """Bytes written but not yet taken by the network."""
        return self._transport.get_write_buffer_size()

    @property
    def closing(self) -> bool:
        """Nothing more can be sent."""
        return self._closing or self._transport.is_closing()

    def write(self, prepared: Prepared, *more: Prepared) -> None:
        """Queue prepared frames. Never blocks; dropped when the socket is closing."""
        if not self.closing:
            frame = self._serialize_compressed if self._compressing else serialize_text
            data = b"".join(map(frame, (prepared, *more))) if more else frame(prepared)
            self._transport.write(data)

    def allow_compression(self, pace: deflate.Pace, address: str) -> None:
        """Accept the client's offer to compress, if it has made one. Call this before accepting."""
        if deflate.is_offered(self._offers):
            self._deflate = deflate.Deflate(pace, address)
            self._protocol.extensions = [self._deflate]
            self._answer.headers["Sec-WebSocket-Extensions"] = deflate.ANSWER

    def compress(self, *, hosting: bool) -> None:
        """From now on compress short texts, if that has been agreed. A host may send more."""
        if self._deflate is not None:
            self._compressing, self._deflate.hosting = True, hosting

    def _serialize_compressed(self, prepared: Prepared) -> bytes:
        if len(prepared.text) > SHORT_BYTES:
            return serialize_text(prepared)
        frame = Frame(Opcode.TEXT, prepared.text.encode())
        return frame.serialize(mask=False, extensions=self._protocol.extensions)

    def write_binary(self, data: bytes) -> None:
        """Queue a binary message. Never blocks; dropped when the socket is closing."""
        if not self.closing:
            self._transport.write(Frame(Opcode.BINARY, data).serialize(mask=False))

    def close(self, code: int, reason: str = "") -> None:
        """Start closing. The reader gets a disconnect, and a peer that does not answer is cut
        off."""
        if not self.closing:
            if self._protocol.state is State.OPEN:  # otherwise the peer has already sent its close
                self._protocol.send_close(code, reason)
            self._end(code, reason)

    def _end(self, code: int, reason: str) -> None:
        self._closing, self.end_code = True, code
        self._inbox.put_nowait({"type": "websocket.disconnect", "code": code, "reason": reason})
        self._transport.write(b"".join(self._protocol.data_to_send()))
        self._transport.resume_reading()
        self._loop.call_later(CLOSE_SECONDS, self.abort)

    def abort(self) -> None:
        """Drop the connection without a close frame."""
        if not self._lost:  # else the transport may raise an error
            self._transport.abort()

    # --- reading ----------------------------------------------------------------------------

    def mark_joined(self, *, size: int = FRAME_BYTES) -> None:
        """Mark the client as authenticated. Newcomers can no longer displace it, and its messages
        may be up to ``size`` bytes."""
        self._on_joined()
        self._protocol.max_message_size = size
        if self._deflate is not None:
            self._deflate.most = size

    def data_received(self, data: bytes) -> None:
        protocol = self._protocol
        if not self._inbox.empty() and not self._closing:  # the reader is a whole read behind
            self._transport.pause_reading()
        protocol.receive_data(data)
        for frame in protocol.events_received():
            if isinstance(frame, Frame) and not self._closing:
                self._handle_frame(frame)
        if protocol.close_rcvd is not None:  # the peer's close, or its answer to ours
            if not self._closing:
                self._end(protocol.close_rcvd.code, protocol.close_rcvd.reason)
            self._transport.close()
        elif protocol.close_sent is not None and not self._closing:
            self._close_broken(protocol.close_sent)
        elif answers := protocol.data_to_send():
            self._transport.write(b"".join(answers))

    def _handle_frame(self, frame: Frame) -> None:
        # Frames that cost time but bring no message are limited in rate. Larger fragments are not:
        # the message's size limits them, and a tab's download has thousands of them a second.
        small = frame.opcode is Opcode.CONT and len(frame.data) < FRAGMENT_BYTES
        rated = small or frame.opcode in (Opcode.PING, Opcode.PONG)
        if rated and not self._control.take(self._loop.time()):
            self.close(4429, "rate_limited")
        if self._closing or frame.opcode not in (Opcode.TEXT, Opcode.BINARY, Opcode.CONT):
            return
        self._message.append(frame)
        if len(self._message) > MESSAGE_FRAGMENTS:
            self.close(1008, "too many fragments")
        elif frame.fin:
            self._complete()

    def _complete(self) -> None:
        parts, self._message = self._message, []
        data = parts[0].data if len(parts) == 1 else b"".join(part.data for part in parts)
        if type(parts[0]) is deflate.Deflated:
            self._inbox.put_nowait({"type": _DEFLATED, "opcode": parts[0].opcode, "data": data})
        else:
            try:
                self._inbox.put_nowait(_make_receive_event(parts[0].opcode, data))
            except UnicodeDecodeError:
                self.close(1007)

    async def _inflate(self, opcode: Opcode, data: BytesLike) -> MutableMapping[str, Any]:
        assert self._deflate is not None
        try:
            if not self._closing:  # else an earlier message may have spoilt the window
                return _make_receive_event(opcode, await self._deflate.inflate(bytes(data)))
        except PayloadTooBig:
            self._say_too_large(self._deflate.most)
            self.close(1009)
        except zlib.error, UnicodeDecodeError:
            self.close(1007)
        return {"type": "websocket.disconnect", "code": self.end_code or 1006}

    def _close_broken(self, close: Close) -> None:
        """Close the socket of a peer that broke the WebSocket protocol (too large, bad framing).

        The rest of what it sends is read and dropped: closing with unread data would reset the
        connection, and the peer would never learn why.
        """
        if close.code == 1009 and self._own:
            self._say_too_large(self._protocol.max_message_size)
        self._end(close.code, close.reason)
        if self._transport.can_write_eof():  # TLS cannot
            self._transport.write_eof()  # we no longer wait for its close frame

    def _say_too_large(self, most: int | None) -> None:
        message = f"A frame may have {most} bytes at most; send less at once."
        self.write(Prepared(codec.encode(frames.Error(code="too_large", message=message))))

    def pause_writing(self) -> None:
        self._writable.clear()

    def resume_writing(self) -> None:
        self._writable.set()

    def connection_lost(self, exc: Exception | None) -> None:
        self._lost = True
        self._http.connection_lost(exc)
        code = 1005 if self._accepted else 1006
        self._inbox.put_nowait({"type": "websocket.disconnect", "code": code})
        self._writable.set()

    # --- ASGI -------------------------------------------------------------------------------

    async def serve(self, app: App, scope: Scope) -> None:
        """Run an application for the handshake in an HTTP ``scope``, then close the connection."""
        self._own = scope["path"].startswith("/ftweb/")  # the app's sockets get no error frames
        self._transport.set_protocol(self)
        self._transport.resume_reading()  # the HTTP server has paused after the handshake
        headers = Headers()
        try:
            headers.update(_decode_headers(scope["headers"]))
            request = Request(scope["path"], headers, method=scope["method"])
            self._answer = self._protocol.accept(request)
        except InvalidHeaderValue as error:  # a control character, which uvicorn lets pass
            self._answer = self._protocol.reject(HTTPStatus.BAD_REQUEST, f"{error}\n")
        self._offers = headers.get_all("sec-websocket-extensions")
        offered = headers.get_all("sec-websocket-protocol")
        websocket = {
            **scope,
            "type": "websocket",
            "scheme": scope["scheme"].replace("http", "ws"),
            "subprotocols": [name.strip() for each in offered for name in each.split(",")],
            "extensions": {"websocket.http.response": {}, EXTENSION: self},
        }
        try:
            if self._answer.status_code == 101:
                with contextlib.suppress(ConnectionResetError):
                    await app(websocket, self.receive, self.send)
            else:
                self._transport.write(self._answer.serialize())
        finally:
            if not self._closing:  # no close frame, as when an app fails
                self._transport.close()
                self._loop.call_later(CLOSE_SECONDS, self.abort)

    async def receive(self) -> MutableMapping[str, Any]:
        """ASGI's ``receive``."""
        message = await self._inbox.get()
        if self._inbox.empty():
            self._transport.resume_reading()
        if message["type"] == _DEFLATED:
            return await self._inflate(message["opcode"], message["data"])
        return message

    async def send(self, message: MutableMapping[str, Any]) -> None:
        """ASGI's ``send``.

        Raises:
            OSError: the connection has ended.
        """
        await self._writable.wait()
        if self.closing:
            raise ConnectionResetError("The client has gone.")
        answer = self._answer
        match message["type"]:
            case "websocket.accept":
                answer.headers.update(_decode_headers(message.get("headers", ())))
                if message.get("subprotocol"):
                    answer.headers["Sec-WebSocket-Protocol"] = message["subprotocol"]
                self._transport.write(self._answer.serialize())
                self._accepted = True
            case "websocket.send":
                text = message.get("text")
                if text is None:
                    self.write_binary(message["bytes"])
                else:
                    self.write(Prepared(text))
            case "websocket.close" if self._accepted:
                self.close(message.get("code", 1000), message.get("reason") or "")
            case "websocket.close":
                self._answer = self._protocol.reject(HTTPStatus.FORBIDDEN, "")
                self._transport.write(self._answer.serialize())
            case "websocket.http.response.start":
                status, headers = (
                    message["status"],
                    Headers(_decode_headers(message.get("headers", ()))),
                )
                self._answer = Response(status, responses.get(status, ""), headers)
            case "websocket.http.response.body":
                answer.body += message.get("body", b"")
                if not message.get("more_body"):
                    answer.headers.setdefault("Connection", "close")
                    answer.headers.setdefault("Content-Length", str(len(answer.body)))
                    answer.headers.setdefault("Content-Type", "text/plain; charset=utf-8")
                    self._transport.write(self._answer.serialize())
