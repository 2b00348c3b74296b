"""Batching frames into writes and messages."""

from __future__ import annotations

import asyncio
from pathlib import Path
from typing import Any, cast

from ftweb.bridge.dev.playground import DeviceWire, Playground, VirtualDevice
from ftweb.bridge.sockets.batches import BatchingWire
from ftweb.limits import PAYLOAD_BYTES
from ftweb.protocol import codec, frames
from ftweb.relay.wire import Prepared


class Socket:
    """Reads each write as a tab does, with the limit on a frame's size."""

    def __init__(self) -> None:
        self.writes: list[Any] = []
        self.wire = BatchingWire(cast(Any, self))

    def send(self, *sent: frames.Frame) -> None:
        for frame in sent:
            self.wire.write(Prepared(codec.encode(frame)))

    def write(self, *prepared: Prepared) -> None:
        self.writes.append([codec.decode(one.text) for one in prepared])

    def close(self, code: int, reason: str) -> None:
        self.writes.append(code)


def forward(serial: int, payload: Any = None) -> frames.Forward:
    source = frames.Source(client_id="ada", device_id="phone")
    return frames.Forward(epoch=1, term=1, source=source, serial=serial, payload=payload)


async def test_the_requests_and_replies_of_one_turn_go_together_and_in_order() -> None:
    socket, reply = Socket(), frames.Reply(serial=1)
    socket.send(forward(1), forward(2), reply, forward(3))
    await asyncio.sleep(0)
    both = frames.Forwards(requests=[forward(1), forward(2)])
    assert socket.writes == [[both, reply, forward(3)]]


async def test_nothing_overtakes_a_reply() -> None:
    socket, reply = Socket(), frames.Reply(serial=1)
    socket.send(reply, frames.Pong(n=1), reply)
    socket.wire.close(1000)
    assert socket.writes == [[reply, frames.Pong(n=1)], [reply], 1000]


async def test_large_requests_do_not_make_a_frame_that_the_host_refuses() -> None:
    socket = Socket()
    sent = [forward(serial, "x" * (PAYLOAD_BYTES // serial)) for serial in range(1, 200)]
    socket.send(*sent)
    await asyncio.sleep(0)
    came = [one for (frame,) in socket.writes for one in getattr(frame, "requests", [frame])]
    assert came == sent


async def test_a_batch_passes_through_the_playground() -> None:
    socket, reply = Socket(), frames.Reply(serial=1)
    device = VirtualDevice("phone1", Playground(stop=asyncio.Event(), app_dir=Path()))
    socket.wire = BatchingWire(cast(Any, DeviceWire(cast(Any, socket), device)))
    socket.send(reply, frames.Pong(n=1))
    assert socket.writes == [[reply], [frames.Pong(n=1)]]
