"""A prankster who guesses join codes, as fast as a laptop can and from many addresses."""

from __future__ import annotations

import asyncio
import sys
import time
from collections import Counter

import httpx
import pytest

from ftweb.limits import JOIN_CODE_FIRST, JOIN_CODE_GUESSES, JOIN_CODE_SECONDS

from .conftest import Room


async def guess(room: Room, code: str, *, address: str, times: int = 1) -> Counter[int]:
    """Submit a code from an address of this machine, and count the statuses."""
    transport = httpx.AsyncHTTPTransport(local_address=address)
    async with httpx.AsyncClient(
        verify=False, transport=transport, trust_env=False, timeout=30
    ) as client:
        url = f"{room.bridge.origin}/ftweb/join"
        return Counter([(await client.post(url, content=code)).status_code for _ in range(times)])


@pytest.mark.skipif(sys.platform != "linux", reason="needs further addresses on loopback")
async def test_a_flood_of_guesses_shuts_out_nobody(room: Room) -> None:
    assert room.bridge.started is not None
    right = room.bridge.started.join_code
    began = time.monotonic()
    flood = [
        asyncio.create_task(guess(room, "WRONG1", address=f"127.0.1.{n}", times=100))
        for n in range(1, 17)
    ]
    while not all(task.done() for task in flood):
        await room.vote()
    answers = sum(map(asyncio.Task.result, flood), Counter[int]())
    meanwhile = 10 * (time.monotonic() - began) / JOIN_CODE_SECONDS
    assert answers[403] <= 16 * JOIN_CODE_FIRST + 10 * JOIN_CODE_GUESSES + meanwhile
    assert answers[429]
    assert await guess(room, "WRONG1", address="127.0.2.1") == {403: 1}
    assert await guess(room, right, address="127.0.2.1") == {200: 1}
    await room.bridge.join()  # as with the QR code
