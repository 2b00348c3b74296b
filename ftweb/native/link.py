"""Carries messages between a bridge and its native host, over TCP on the loopback.

Pipes would do on Unix, but a child's event loop cannot wait for them on Windows. Other programs can
reach such a port too, so a link begins with a secret that only the child was given.
"""

from __future__ import annotations

import asyncio
import struct
from collections.abc import Callable
from enum import IntEnum
from typing import Final, Literal, cast

import msgspec

from ftweb.protocol import frames

HELLO_BYTES: Final = 1024
"""The most that is read from a peer that has not shown the secret."""

_HEAD: Final = struct.Struct("!IB")


class MessageKind(IntEnum):
    """What a message holds."""

    HELLO = 0
    FRAME = 1
    """A frame of the wire protocol."""
    MESSAGE = 2
    """One of :mod:`ftweb.tab.messages`."""
    HTTP = 3
    """A message of :mod:`ftweb.flyweb.wire`."""


class HostOrders(msgspec.Struct, frozen=True, kw_only=True):
    """What a child reads from its standard input."""

    port: int
    secret: str
    folder: str
    """See :mod:`ftweb.native.folder`."""
    welcome: frames.Welcome
    presenter_token: str
    """It opens sealed requests and private data."""


class HostHello(msgspec.Struct, frozen=True, kw_only=True):
    """The child's first message on a link."""

    secret: str
    purpose: Literal["node", "http", "lifeline"]
    """A lifeline carries nothing. Its end tells the child that the bridge is gone."""
    pid: int = 0
    """The child's own, since what the bridge has started may be only a launcher."""
    node_id: str = ""


def encode(kind: MessageKind, data: bytes) -> bytes:
    """Return a message with its length and kind in front."""
    return _HEAD.pack(len(data), kind) + data


class HostLink(asyncio.Protocol):
    """One end of a link. What one turn of the event loop sends travels together.

    Attributes:
        on_message: gets each message's kind and data.
        on_close: called once, when the link has ended.
        limit: a longer message ends the link.
    """

    def __init__(self) -> None:
        self.on_message: Callable[[int, bytes], None] = lambda kind, data: None
        self.on_close: Callable[[], object] = lambda: None
        self.limit = 2**32
        self._loop = asyncio.get_running_loop()
        self._transport: asyncio.Transport | None = None
        self._unread = bytearray()
        self._unsent: list[bytes] = []

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)

    def data_received(self, data: bytes) -> None:
        unread = self._unread
        unread += data
        while len(unread) >= _HEAD.size and self._transport is not None:
            size, kind = _HEAD.unpack_from(unread)
            if size > self.limit:
                self.close()
            if size > self.limit or len(unread) < (end := _HEAD.size + size):
                return
            message = bytes(unread[_HEAD.size : end])
            del unread[:end]
            self.on_message(kind, message)

    def connection_lost(self, exc: Exception | None) -> None:
        self._transport = None
        self.on_close()

    def send(self, kind: MessageKind, data: bytes) -> None:
        """Queue a message. It is dropped if the link has ended."""
        if not self._unsent:
            self._loop.call_soon(self.flush)
        self._unsent.append(encode(kind, data))

    def flush(self) -> None:
        """Send what is queued now."""
        unsent, self._unsent = self._unsent, []
        if unsent and self._transport is not None and not self._transport.is_closing():
            self._transport.write(b"".join(unsent))

    def write_binary(self, data: bytes) -> None:
        """Send a message of HTTP at once. Its sender has collected a turn's worth already."""
        self._unsent.append(encode(MessageKind.HTTP, data))
        self.flush()

    def close(self, code: int = 0, reason: str = "") -> None:
        """End the link. No further message is delivered. The arguments are a WebSocket's."""
        self.flush()
        transport, self._transport = self._transport, None
        if transport is not None:
            transport.abort()
