"""How much a bridge buffers for a tab. test_requests.py uses a real bridge."""

from __future__ import annotations

from typing import cast

import pytest

from ftweb.bridge.http.tabs import JOINED_BYTES, Channel, TabStream
from ftweb.bridge.sockets.websocket import SocketWire
from ftweb.errors import FrameError
from ftweb.flyweb import wire
from ftweb.flyweb.wire import Kind
from ftweb.limits import HTTP_STREAM_FRAMES, HTTP_WINDOW_MAX


class Paper:
    """A socket that keeps what is written to it."""

    def __init__(self) -> None:
        self.written: list[wire.Frame] = []

    def write_binary(self, data: bytes) -> None:
        self.written += wire.split(data)


def opened() -> tuple[Channel, TabStream, Paper]:
    paper = Paper()
    channel = Channel("node", cast(SocketWire, paper))
    asked = wire.OpenStream(
        kind="http",
        http_version="1.1",
        scheme="http",
        method="GET",
        path="/",
        raw_path=b"/",
        query_string=b"",
        headers=[],
        client=None,
        server=None,
        subprotocols=[],
        window=HTTP_WINDOW_MAX,
        asks=False,
    )
    return channel, channel.open(asked, ended=True), paper


async def test_tiny_pieces_of_a_body_are_merged_in_the_queue() -> None:
    channel, stream, _ = opened()
    body = bytes(range(256)) * 64
    for place in range(len(body)):
        channel.on_message(wire.encode(Kind.DATA, stream.number, body[place : place + 1]))
        channel.on_message(wire.encode(Kind.DATA, stream.number))
    channel.on_message(wire.encode(Kind.DATA, stream.number, b"end", wire.END))
    assert len(stream.inbox) <= 2 * len(body) // JOINED_BYTES
    got = b""
    while (frame := stream.inbox.get_nowait()) is not None:
        got += frame.payload
    assert got == body + b"end"


@pytest.mark.parametrize("kind", [Kind.HEAD, Kind.DATA, Kind.CLOSE])
async def test_an_overfull_stream_is_reset_and_others_continue(kind: Kind) -> None:
    channel, stream, paper = opened()
    other = channel.open(wire.decode_part(paper.written[0], wire.OpenStream), ended=True)
    for _ in range(HTTP_STREAM_FRAMES + 10):
        channel.on_message(wire.encode(kind, stream.number, b"", wire.END))
    assert len(stream.inbox) == 1, "nothing is added after it has ended"
    frame = stream.inbox.get_nowait()
    assert frame is not None
    assert wire.decode_part(frame, wire.Reset).why == "failed"
    assert [each.kind for each in paper.written if each.stream == stream.number] == [
        Kind.OPEN,
        Kind.RESET,
    ]
    channel.on_message(wire.encode(Kind.DATA, other.number, b"still open"))
    assert len(other.inbox) == 1


async def test_exceeding_the_credit_breaks_the_protocol() -> None:
    channel, stream, _ = opened()
    channel.on_message(wire.encode(Kind.DATA, stream.number, bytes(HTTP_WINDOW_MAX)))
    with pytest.raises(FrameError):
        channel.on_message(wire.encode(Kind.DATA, stream.number, b"x"))
