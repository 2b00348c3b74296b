"""A light client, so that thousands fit in one process beside what they measure.

It has its own socket and key, and the real client session, which signs and repeats requests. Unlike
a page it ignores state changes and head counts, pings only every five seconds, and never
reconnects.
"""

from __future__ import annotations

import asyncio
import secrets
import socket
import time
from typing import Any

from websockets.asyncio.client import ClientConnection, connect

from ftweb.client.events import ReplyReceived
from ftweb.client.session import ClientSession
from ftweb.limits import PING_SECONDS, STREAM_BYTES
from ftweb.protocol import codec, frames
from ftweb.protocol.proof import Prover


class _Session(ClientSession):
    ping_seconds = PING_SECONDS


class Voter:
    def __init__(self, token: str, presenter_token: str = "") -> None:
        self._prover = Prover(device_key=secrets.token_hex(16), presenter_token=presenter_token)
        self._session = _Session(prover=self._prover, token=token)
        self._replies: dict[int, asyncio.Future[ReplyReceived]] = {}
        self._hosting = b""
        self.votes = 0
        self.has_state = asyncio.Event()
        self.state_bytes = 0
        """The size of the first state."""

    async def join(self, opened: socket.socket, address: str, *, compressed: bool = False) -> None:
        """Join over a connected socket. ``compressed`` makes the offer that Chromium makes."""
        self._socket = await connect(
            f"ws://{address}/ftweb/socket",
            sock=opened,
            compression="deflate" if compressed else None,
            ping_interval=None,
            max_size=None,
        )
        challenge = codec.decode(await self._socket.recv())
        assert isinstance(challenge, frames.Challenge)
        proof = self._prover.hello("socket", address, challenge.nonce)
        self._session.on_open(time.monotonic(), proof)
        await self._flush()
        while self._session.welcome is None:
            await self._receive()
        self.client_id = self._session.welcome.client_id

    async def listen(self) -> None:
        """Read until cancelled. Raises if the socket closes."""
        try:
            while True:
                await self._receive()
        finally:
            self._socket.transport.abort()

    async def ping(self, first: float = 0.0) -> None:
        """Ping and resend unanswered requests until cancelled, after waiting ``first`` seconds."""
        await asyncio.sleep(first)
        while True:
            await asyncio.sleep(PING_SECONDS)
            self._session.tick(time.monotonic())
            await self._flush()

    async def vote(self, payload: Any) -> None:
        """Vote, and check that the app has counted as many of this client's votes as it cast."""
        self.votes += 1
        replied = await self.request(payload)
        assert replied.payload == replied.serial, replied

    async def ask(self, payload: Any) -> Any:
        """Send a request that must be accepted, and return its reply."""
        replied = await self.request(payload)
        assert replied.error is None, replied
        return replied.payload

    async def request(self, payload: Any) -> ReplyReceived:
        serial = self._session.request(payload, time.monotonic())
        answer = self._replies[serial] = asyncio.get_running_loop().create_future()
        await self._flush()
        return await asyncio.shield(answer)

    async def hand_over_after(self, payload: Any) -> ClientConnection:
        """Instead of listening: have one request answered, and return the socket."""
        serial = self._session.request(payload, time.monotonic())
        answer = self._replies[serial] = asyncio.get_running_loop().create_future()
        await self._flush()
        while not answer.done():
            await self._receive()
        return self._socket

    async def _receive(self) -> None:
        data = await self._socket.recv(decode=False)
        if data.startswith((b'{"type":"change"', b'{"type":"state"')):
            self.state_bytes = self.state_bytes or len(data)
            self.has_state.set()
            return
        if data.startswith(b'{"type":"status"'):
            before, self._hosting = self._hosting, data.partition(b'"successors"')[0]
            if before == self._hosting:
                return
        self._session.receive(codec.decode(data, limit=STREAM_BYTES), time.monotonic())
        for event in self._session.events():
            if isinstance(event, ReplyReceived):
                self._replies.pop(event.serial).set_result(event)
        await self._flush()

    async def _flush(self) -> None:
        for frame in self._session.frames_to_send():
            await self._socket.send(codec.encode(frame))
