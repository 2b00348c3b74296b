"""A stranger on the NATS server, who may subscribe to everything and publish anything."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import logging
import random
from collections.abc import AsyncIterator, Callable

import pytest

from ftweb.bridge import BridgeConfig
from ftweb.bridge.group.join import Presenter, ask
from ftweb.bridge.nats.address import derive, parse
from ftweb.bridge.nats.endpoint import Endpoint, IncomingStream
from ftweb.errors import ConnectError
from ftweb.protocol import frames
from tests.attacks.test_links import secrets_in
from tests.bridge.conftest import PATIENCE, Bridge, eventually, hosted, pair
from tests.lan.campus import NatsServer

__all__ = ["hosted", "pair"]

type Message = tuple[bytes, bytes]
"""Subject and payload."""


class Stranger:
    """Speaks the protocol by hand, since a library would refuse to send some of this."""

    def __init__(self, server: NatsServer, writer: asyncio.StreamWriter) -> None:
        self.url = server.url
        self.write = writer.write
        self.heard: list[Message] = []
        self.on_message: Callable[[Message], None] = lambda _: None
        self._pong = asyncio.Event()

    async def listen(self, reader: asyncio.StreamReader) -> None:
        async for line in reader:
            match line.split():
                case [b"MSG", subject, _, size]:
                    self.heard.append((subject, (await reader.readexactly(int(size) + 2))[:-2]))
                    self.on_message(self.heard[-1])
                case [b"PONG"]:
                    self._pong.set()

    def publish(self, subject: bytes, data: bytes) -> None:
        self.write(b"PUB %b %d\r\n%b\r\n" % (subject, len(data), data))

    async def flush(self) -> None:
        """Wait until the server has passed on everything."""
        self._pong.clear()
        self.write(b"PING\r\n")
        await asyncio.wait_for(self._pong.wait(), PATIENCE)


@contextlib.asynccontextmanager
async def server_with_stranger() -> AsyncIterator[Stranger]:
    async with NatsServer() as server:
        reader, writer = await asyncio.open_connection(server.address, server.port)
        made = Stranger(server, writer)
        made.write(b'CONNECT {"verbose":false,"echo":false,"headers":true}\r\nSUB > 1\r\n')
        listening = asyncio.create_task(made.listen(reader))
        try:
            await made.flush()
            yield made
        finally:
            listening.cancel()
            writer.transport.abort()
            await asyncio.wait([listening])


@pytest.fixture
async def stranger() -> AsyncIterator[Stranger]:
    async with server_with_stranger() as made:
        yield made


@pytest.fixture
def config(config: BridgeConfig, stranger: Stranger) -> BridgeConfig:
    return dataclasses.replace(config, nats=stranger.url)


async def test_a_listener_reads_nothing(pair: tuple[Bridge, Bridge], stranger: Stranger) -> None:
    await (await pair[1].join()).request("my secret ballot")
    await stranger.flush()
    heard = b"".join(subject + data for subject, data in stranger.heard)
    assert len(heard) > 5000, "a link with everything"
    assert b"ballot" not in heard
    for bridge in pair:
        assert not secrets_in([heard], bridge)
        assert bridge.origin.encode() not in heard


def replay(stranger: Stranger, subject: bytes) -> None:
    """Resend every recorded packet to this subject, wherever it went at first."""
    for _, data in reversed(stranger.heard):
        stranger.publish(subject, data)


def damage(stranger: Stranger, subject: bytes) -> None:
    _, data = min(stranger.heard, key=lambda message: len(message[1]))
    for at in range(len(data)):
        stranger.publish(subject, data[:at])
        stranger.publish(subject, data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :])


def flood(stranger: Stranger, subject: bytes) -> None:
    for size in [100] * 1000 + [16_000] * 20 + [1_000_000]:
        stranger.publish(subject, random.randbytes(size))


def confuse_the_client(stranger: Stranger, subject: bytes) -> None:
    for reply in (b"", b"\xff", b"a\x0bb", b"\x0c", b"7", b"x" * 4000):
        stranger.write(b"PUB %b %b 0\r\n\r\n" % (subject, reply))
        for header in (b"", b"x", b"NATS/1.0 \xff\xff\xff\r\n\r\n"):
            size = len(header)
            stranger.write(b"HPUB %b %b %d %d\r\n%b\r\n" % (subject, reply, size, size, header))


@pytest.mark.parametrize("attack", [replay, damage, flood, confuse_the_client])
async def test_a_stranger_changes_nothing_and_ends_no_link(
    pair: tuple[Bridge, Bridge],
    stranger: Stranger,
    attack: Callable[[Stranger, bytes], None],
    caplog: pytest.LogCaptureFixture,
) -> None:
    client = await pair[1].join()
    await client.request({"add": 1})
    caplog.set_level(logging.DEBUG, logger="ftweb.bridge.nats")
    subjects = {subject for subject, _ in stranger.heard}
    assert len(subjects) == 3, "one for each bridge, and one for all"
    for count, subject in enumerate(subjects, 2):
        attack(stranger, subject)
        await stranger.flush()
        assert (await client.request({"add": 1})).payload == {"count": count}
    assert all(len(status.bridges) == 2 for status in client.of(frames.Status)), "the link stayed"
    assert "nats" not in caplog.text, "so did the connections"


async def test_a_server_that_reorders_and_drops_changes_nothing(
    bridge: Bridge, stranger: Stranger
) -> None:
    """The bridges are on two servers, and the stranger carries their packets across."""
    loop, chance = asyncio.get_running_loop(), random.Random(1)

    def carry(source: Stranger, target: Stranger) -> None:
        def meddle(message: Message) -> None:
            for _ in range(0 if len(source.heard) in (4, 30) else 2):
                loop.call_later(chance.random() / 50, target.publish, *message)

        source.on_message = meddle

    await (await bridge.tab()).hosts()
    async with server_with_stranger() as accomplice:
        carry(stranger, accomplice)
        carry(accomplice, stranger)
        second = bridge.another("second", nats=accomplice.url)
        await second.start()
        try:
            client = await second.join()
            for count in range(1, 21):
                assert (await client.request({"add": 1})).payload == {"count": count}
        finally:
            await second.stop()


async def test_a_recording_opens_no_stream(
    stranger: Stranger, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ftweb.bridge.nats.endpoint.RECENT_PACKETS", 0)  # as if played much later
    one, other, third = (Endpoint(parse(stranger.url), "x") for _ in range(3))
    accepted: list[IncomingStream] = []

    def count_accepted() -> int:
        for endpoint in (one, other, third):
            while not endpoint.events.empty():
                if isinstance(event := endpoint.events.get_nowait(), IncomingStream):
                    accepted.append(event)
        return len(accepted)

    async with one, other:
        await eventually(lambda: one.events.qsize() or other.events.qsize())  # a beacon
        one.open(other.id, "link").write_binary(b"hello")
        await eventually(count_accepted)
    await stranger.flush()
    for _, data in stranger.heard:
        for endpoint in (one, other, third):
            endpoint.on_message(data)
    assert count_accepted() == 1


async def test_the_subject_and_the_login_do_not_let_anybody_join(
    bridge: Bridge, stranger: Stranger, monkeypatch: pytest.MonkeyPatch
) -> None:
    token = bridge.config.identity.presenter_token
    monkeypatch.setattr("ftweb.bridge.group.nats_links.FIND_SECONDS", 2)
    monkeypatch.setattr(
        "ftweb.bridge.nats.endpoint.derive",
        lambda what, _: derive("login" if what == "key" else what, token),
    )
    with pytest.raises(ConnectError, match="No bridge answers on NATS"):
        await ask(Presenter(origin="", token=bridge.config.identity.join_token, nats=stranger.url))
    assert len({subject for subject, _ in stranger.heard}) == 1, "nobody was answered"
