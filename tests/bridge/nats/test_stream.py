"""Streams over a network that loses, repeats and reorders."""

from __future__ import annotations

import asyncio
import random
from functools import partial

import pytest

from ftweb.bridge.nats.stream import RESENDS, SEGMENT_BYTES, WINDOW, NatsStream
from tests.bridge.conftest import PATIENCE


@pytest.fixture(autouse=True)
def quick(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ftweb.bridge.nats.stream.ACK_SECONDS", 0.005)
    monkeypatch.setattr("ftweb.bridge.nats.stream.RESEND_SECONDS", 0.02)


@pytest.mark.parametrize("seed", range(5))
async def test_all_bytes_arrive_once_and_in_order(
    seed: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ftweb.bridge.nats.stream.RESENDS", 100)
    chance, loop = random.Random(seed), asyncio.get_running_loop()
    seen: set[tuple[int, int, int]] = set()

    def send(to: int, number: int, read: int, data: bytes) -> None:
        copies = 1 if (to, number, read) in seen else chance.randrange(3)
        seen.add((to, number, read))
        for _ in range(copies):
            loop.call_later(chance.random() / 200, ends[to].on_segment, number, read, data)

    writer, reader = ends = [NatsStream(partial(send, to), lambda: None) for to in (1, 0)]
    sent, received = chance.randbytes(3 * WINDOW * SEGMENT_BYTES + seed), bytearray()
    writer.write_binary(sent)
    writer.close()
    async with asyncio.timeout(PATIENCE):
        while more := await reader.receive():
            received += more
    assert received == sent


async def test_a_peer_that_never_answers_gets_one_window_and_is_dropped() -> None:
    sent: list[int] = []
    ended = asyncio.Event()
    stream = NatsStream(lambda number, *_: sent.append(number), ended.set)
    stream.write_binary(bytes(WINDOW * SEGMENT_BYTES + 7))
    assert await asyncio.wait_for(stream.receive(), PATIENCE) is None
    assert ended.is_set()
    assert sent == [*range(1, WINDOW + 1)] * (1 + RESENDS)
    assert stream.backlog == 7


async def test_writes_of_one_turn_travel_together() -> None:
    sent: list[tuple[int, int, bytes]] = []
    stream = NatsStream(lambda number, read, data: sent.append((number, read, data)), lambda: None)
    stream.write_binary(b"one")
    stream.write_binary(b"two")
    await asyncio.sleep(0)
    assert sent == [(1, 0, b"onetwo")]
