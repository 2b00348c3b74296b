"""The tabs' sockets for HTTP, and the streams on them: the bridge's side of ``/ftweb/http``.

- A socket belongs to a node at this bridge. Its hello must come from the client that runs the
  node, or nothing is sent to it.
- A node has one such socket, and a newer one replaces it.
- A tab may send only as much as its credit allows. If it sends more, the socket is closed, and the
  tab opens a new one. Credit counts bytes, so small pieces are joined while they wait, and a
  stream with more than HTTP_STREAM_FRAMES waiting frames is ended.
- Reading never waits for a client. Data waits in the stream's inbox, and credit is returned when
  the client has taken it.
"""

from __future__ import annotations

import asyncio
import logging
import time
from typing import Final, Protocol

from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import Receive, Scope, Send, authenticate_hello, challenge
from ftweb.bridge.base.printed import Printed
from ftweb.bridge.http.journal import HttpJournal
from ftweb.bridge.sockets.websocket import EXTENSION, SocketWire
from ftweb.errors import FrameError
from ftweb.flyweb import wire
from ftweb.flyweb.streams import Credit, Inbox, Receipts, Sender
from ftweb.flyweb.wire import Kind
from ftweb.limits import HELLO_SECONDS, HTTP_FRAME_BYTES, HTTP_STREAM_FRAMES, HTTP_UPLOAD_WINDOW
from ftweb.protocol.proof import Verifier
from ftweb.relay.connection import CLOSE_CODES, GOING_AWAY, REPLACED, Registry
from ftweb.relay.relay import Relay

_log = logging.getLogger(__name__)

NOT_HERE: Final = 4404
"""No such node behind that client: its main socket may not be there yet."""

JOINED_BYTES: Final = 1024
"""Waiting pieces of a body are merged up to this size."""

TOGETHER_BYTES: Final = 256 * 1024
"""Waiting pieces of a response are forwarded together, up to this size."""

LOST: Final = wire.Frame(kind=0, flags=0, stream=0, payload=b"")
"""In a stream's inbox: the tab is gone."""


class TabStream:
    """One request or WebSocket on its way to a tab.

    Attributes:
        channel: the tab's socket.
        inbox: frames from the tab, :data:`LOST` as the last if it went away.
        credit: what may be sent to it.
        receipts: counts what the client has taken.
        passes_credit_on: the tab's credit goes to the inbox, since another bridge sends the data.
    """

    def __init__(self, channel: Channel, number: int, opened: wire.OpenStream) -> None:
        self.channel = channel
        self.number = number
        self.inbox: Inbox[wire.Frame] = Inbox()
        self.credit = Credit(0 if opened.asks else HTTP_UPLOAD_WINDOW)
        self.receipts = Receipts(number, opened.window, channel.sender)
        self.passes_credit_on = False
        self._room = opened.window

    def on_frame(self, frame: wire.Frame) -> None:
        """Handle a frame that the tab has sent on this stream.

        Raises:
            FrameError: the frame is malformed, or exceeds the tab's credit.
        """
        if frame.kind == Kind.CREDIT and not self.passes_credit_on:
            self.credit.grant(wire.decode_credit(frame))
            return
        if frame.kind == Kind.DATA:
            self._room -= len(frame.payload)
            if self._room < 0:
                raise FrameError("A tab sent more of a response than it may.")
            last = self.inbox.last
            if (
                last is not None
                and last.kind == Kind.DATA
                and not last.flags & wire.END
                and len(last.payload) + len(frame.payload) <= JOINED_BYTES
            ):
                payload = last.payload + frame.payload
                joined = wire.Frame(Kind.DATA, frame.flags, frame.stream, payload)
                self.inbox.replace_last(joined)
                return
        if len(self.inbox) >= HTTP_STREAM_FRAMES:
            self.end()
            self.cancel()
            self.inbox.clear()
            failed = wire.encode_part(Kind.RESET, self.number, wire.Reset(why="failed"))
            frame = next(wire.split(failed))
        self.inbox.put(frame)

    def join_waiting_data(self, first: wire.Frame) -> tuple[bytes, bool]:
        """Join a DATA frame with those waiting behind it. Also returns whether the body ends.

        Each separate write costs the HTTP server as much as a hundred kilobytes.
        """
        end = bool(first.flags & wire.END)
        pieces, size = [first.payload], len(first.payload)
        while not end and size < TOGETHER_BYTES:
            frame = self.inbox.peek()
            if frame is None or frame.kind != Kind.DATA:
                break
            self.inbox.get_nowait()
            end = bool(frame.flags & wire.END)
            pieces.append(frame.payload)
            size += len(frame.payload)
        return pieces[0] if len(pieces) == 1 else b"".join(pieces), end

    def return_credit(self, count: int) -> None:
        """Give the tab credit for bytes of the response that the client has taken."""
        self._room += count
        self.receipts.took(count)

    async def send_data(self, data: bytes, flags: int = 0) -> None:
        """Send data to the tab as its credit allows."""
        await self.channel.sender.send_data(self.number, data, self.credit, flags)

    def send_part(self, kind: Kind, part: wire.Close | wire.Reset) -> None:
        """Send a CLOSE or a RESET."""
        self.channel.sender.send(wire.encode_part(kind, self.number, part), now=True)

    def cancel(self) -> None:
        """Tell the tab that nobody is waiting for the rest."""
        self.send_part(Kind.RESET, wire.Reset(why="gone"))

    def end(self) -> None:
        """Ignore any further frames of this stream."""
        self.channel.forget(self.number)


class BinarySocket(Protocol):
    """A WebSocket to a tab, or a tunnel through another bridge."""

    def write_binary(self, data: bytes) -> None: ...
    def close(self, code: int, reason: str = "") -> None: ...


class Channel:
    """One tab's socket."""

    def __init__(self, node_id: str, socket: BinarySocket) -> None:
        self.node_id = node_id
        self.socket = socket
        self.sender = Sender(socket.write_binary)
        self._streams: dict[int, TabStream] = {}
        self._last = 0
        self.closed = False

    def open(self, opened: wire.OpenStream, *, ended: bool) -> TabStream:
        """Open a stream for a request. ``ended`` means that it has no body."""
        self._last += 1
        stream = self._streams[self._last] = TabStream(self, self._last, opened)
        self.sender.send(
            wire.encode_part(Kind.OPEN, self._last, opened, wire.END if ended else 0), now=True
        )
        if self.closed:
            stream.inbox.put(LOST)
        return stream

    def forget(self, number: int) -> None:
        """Drop a stream; what still comes for it is dropped too."""
        self._streams.pop(number, None)

    def on_message(self, message: bytes) -> list[wire.Frame]:
        """Handle a message from the tab. Returns the frames that are for the bridge itself.

        Raises:
            FrameError: it breaks the protocol.
        """
        own = []
        for frame in wire.split(message):
            if frame.kind in (Kind.WITHHELD, Kind.OUTPUT):
                own.append(frame)
            elif (stream := self._streams.get(frame.stream)) is not None:
                stream.on_frame(frame)
        return own

    def is_open(self, number: int) -> bool:
        return number in self._streams

    def close(self) -> None:
        """The tab is gone."""
        self.closed = True
        for stream in self._streams.values():
            stream.inbox.put(LOST)
        self._streams.clear()


class Channels:
    """ASGI application for the WebSocket ``/ftweb/http``; finds the tab that hosts.

    ``printed`` shows what the host prints.
    """

    def __init__(
        self,
        *,
        registry: Registry,
        gate: Gate,
        verifier: Verifier,
        relay: Relay,
        journal: HttpJournal,
        printed: Printed | None = None,
    ) -> None:
        self._printed = printed
        self._journal = journal
        self._registry = registry
        self._gate = gate
        self._verifier = verifier
        self._relay = relay
        self._channels: dict[str, Channel] = {}
        self._changed = asyncio.Event()
        self._is_closed = False

    # --- finding the host -------------------------------------------------------------------

    def find_host_channel(self) -> Channel | None:
        """The channel to the tab that hosts, if it is there."""
        node_id = self._relay.hosting.host
        return None if node_id is None else self._channels.get(node_id)

    async def host(self, seconds: float) -> Channel | None:
        """Wait for the host's channel; None if there is none in time, or it is elsewhere."""
        reach = self._relay.reach
        try:
            async with asyncio.timeout(seconds):
                while (channel := self.find_host_channel()) is None:
                    if self._is_closed or reach.find_bridge_of(reach.host()) is not None:
                        break
                    self._changed.clear()
                    await self._changed.wait()
        except TimeoutError:
            return None
        return channel

    def is_host(self, stream: TabStream) -> bool:
        """Whether a stream leads to the tab that hosts now."""
        return stream.channel is self.find_host_channel()

    async def changes(self) -> None:
        """Wait until the host may have changed."""
        self._changed.clear()
        await self._changed.wait()

    def hosting_changed(self) -> None:
        """Wake waiting requests, and close the channels of nodes that have gone."""
        for channel in list(self._channels.values()):
            if self._registry.with_node(channel.node_id) is None:
                channel.socket.close(GOING_AWAY, "its node is gone")
                channel.close()
        self._changed.set()

    # --- the sockets ------------------------------------------------------------------------

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if (await receive())["type"] != "websocket.connect":
            return
        await send({"type": "websocket.accept"})
        socket: SocketWire = scope["extensions"][EXTENSION]
        channel = await self._hello(socket, scope, receive)
        if channel is None:
            return
        self.add(channel)
        socket.mark_joined(size=HTTP_FRAME_BYTES)
        try:
            while (message := await receive())["type"] == "websocket.receive":
                self.take_message(channel, message.get("bytes") or b"")
        except FrameError as error:
            _log.warning("Closed a tab's socket for HTTP: %s", error)
            socket.close(CLOSE_CODES["bad_frame"], "bad_frame")
        finally:
            self.remove(channel)

    def add(self, channel: Channel) -> None:
        """Make a channel its node's, in place of any older one."""
        older = self._channels.get(channel.node_id)
        self._channels[channel.node_id] = channel
        if older is not None:
            older.socket.close(REPLACED, "replaced by a newer connection")
            older.close()
        self._changed.set()

    def take_message(self, channel: Channel, message: bytes) -> None:
        """Handle a message from a channel's node.

        Raises:
            FrameError: it breaks the protocol.
        """
        for frame in channel.on_message(message):
            is_host = channel is self.find_host_channel()
            if frame.kind == Kind.OUTPUT:
                if is_host and self._printed is not None:
                    line = frame.payload.decode(errors="replace")
                    self._printed.show("app", [line], time.monotonic())
            elif is_host or channel.is_open(frame.stream):
                self._journal.add(wire.decode_part(frame, wire.Withheld))
        self._journal.save()  # before any task can pass a response on

    def remove(self, channel: Channel) -> None:
        """Forget a channel whose socket has ended."""
        channel.close()
        if self._channels.get(channel.node_id) is channel:
            del self._channels[channel.node_id]
        self._changed.set()

    async def _hello(self, socket: SocketWire, scope: Scope, receive: Receive) -> Channel | None:
        nonce = challenge(socket, self._gate)
        try:
            async with asyncio.timeout(HELLO_SECONDS):
                message = await receive()
        except TimeoutError:
            socket.close(CLOSE_CODES["hello_timeout"], "hello_timeout")
            return None
        if message["type"] != "websocket.receive":
            return None
        try:
            hello = wire.decode_hello(message.get("text") or "")
            source, _ = authenticate_hello(
                scope,
                endpoint="http",
                nonce=nonce,
                proof=hello.proof,
                shown=[hello.token],
                gate=self._gate,
                verifier=self._verifier,
            )
        except FrameError as error:
            socket.close(CLOSE_CODES[error.code], error.code)
            return None
        connection = self._registry.with_node(hello.node_id)
        if connection is None or connection.client_id != source.client_id:
            socket.close(NOT_HERE, "node_not_here")
            return None
        return Channel(hello.node_id, socket)

    def close(self) -> None:
        """Close every socket, and have waiting requests refused: the bridge is stopping."""
        self._is_closed = True
        self._changed.set()
        for channel in list(self._channels.values()):
            channel.socket.close(GOING_AWAY, "the bridge is stopping")


class Hosts(Protocol):
    """Finds the tab or page that answers requests."""

    async def host(self, seconds: float) -> Channel | None:
        """Wait for the host's channel; None if there is none in time."""

    def is_host(self, stream: TabStream) -> bool:
        """Whether a stream leads to the current host."""

    async def changes(self) -> None:
        """Wait until the host may have changed."""


def describe_request(
    scope: Scope, *, window: int, headers: wire.Headers | None = None
) -> wire.OpenStream:
    """Describe a request for the tab. ``headers``, if given, replace those of the scope."""
    sent: wire.Headers = list(scope["headers"]) if headers is None else headers
    return wire.OpenStream(
        kind=scope["type"],
        http_version=scope["http_version"],
        scheme=scope["scheme"],
        method=scope.get("method", "GET"),
        path=scope["path"],
        raw_path=scope["raw_path"],
        query_string=scope["query_string"],
        headers=sent,
        client=scope["client"],
        server=scope["server"],
        subprotocols=list(scope.get("subprotocols", ())),
        window=window,
        asks=any(name == b"expect" and value.lower() == b"100-continue" for name, value in sent),
    )
