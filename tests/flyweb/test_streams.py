"""How a sender packs the pieces of a body into messages."""

from __future__ import annotations

import asyncio
import random

import pytest

from ftweb.flyweb import wire
from ftweb.flyweb.streams import Credit, Sender
from ftweb.limits import HTTP_FRAME_BYTES


@pytest.mark.parametrize("size", [64_000, wire.PIECE_BYTES - 11, wire.PIECE_BYTES])
async def test_a_download_travels_in_full_messages_that_a_bridge_accepts(size: int) -> None:
    messages: list[bytes] = []
    body = random.Random(1).randbytes(20 * size)
    sender, credit = Sender(messages.append), Credit(len(body))
    for start in range(0, len(body), size):
        await sender.send_data(1, body[start : start + size], credit)
        if sender.full:
            await asyncio.sleep(0)
    sender.flush()
    assert all(wire.PIECE_BYTES <= len(message) <= HTTP_FRAME_BYTES for message in messages[:-1])
    assert b"".join(frame.payload for one in messages for frame in wire.split(one)) == body
