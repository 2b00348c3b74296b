"""Compression on real sockets: who gets it, what it saves, and what a prankster gains by it."""

import asyncio
import dataclasses
import json
import secrets
import tracemalloc
import zlib
from types import SimpleNamespace

import pytest
from websockets.asyncio.client import ClientConnection
from websockets.extensions.permessage_deflate import ClientPerMessageDeflateFactory
from websockets.frames import Frame, Opcode

from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.base.proxy import Proxy
from ftweb.bridge.sockets.deflate import Deflate, Pace
from ftweb.limits import BUCKETS_KEPT, FRAME_BYTES, INFLATED_BYTES_PER_SECOND, SHORT_BYTES
from ftweb.protocol import codec, frames
from tests.bridge.conftest import Bridge
from tests.bridge.sockets.test_clients import outcome, raw


@pytest.fixture
def from_afar(monkeypatch):
    """Loopback counts as another device."""
    monkeypatch.setattr(AllowedHosts, "is_local", lambda self, scope: False)


class Counting(ClientConnection):
    received = 0

    def data_received(self, data):
        self.received += len(data)
        super().data_received(data)


def phone(bridge, **options):
    return raw(bridge, **{"compression": "deflate", "create_connection": Counting, **options})


async def until(opened, kind):
    while (frame := json.loads(await opened.recv()))["type"] != kind:
        pass
    return frame


async def join(bridge, opened):
    await opened.send(await bridge.answer(opened))
    await until(opened, "welcome")


def ping(n, size=0):
    return codec.encode(frames.Ping(n=n)).ljust(size)


def compressed(opened, text):
    return Frame(Opcode.TEXT, text.encode()).serialize(
        mask=True, extensions=opened.protocol.extensions
    )


async def test_the_laptops_own_tab_gets_no_compression(bridge):
    async with phone(bridge) as opened:
        assert not opened.protocol.extensions


@pytest.mark.usefixtures("from_afar")
async def test_safaris_offer_is_declined(bridge):
    bare = ClientPerMessageDeflateFactory(client_max_window_bits=None)
    async with phone(bridge, compression=None, extensions=[bare]) as opened:
        assert opened.request.headers["Sec-WebSocket-Extensions"] == "permessage-deflate"
        assert not opened.protocol.extensions
        await join(bridge, opened)


async def test_a_visitor_through_a_proxy_gets_no_compression(config):
    bridge = Bridge(dataclasses.replace(config, proxy=Proxy(origin="https://vote.example.org")))
    await bridge.start()
    try:
        async with phone(bridge, additional_headers={"X-Forwarded-For": "198.51.100.7"}) as opened:
            assert not opened.protocol.extensions
    finally:
        await bridge.stop()


@pytest.mark.usefixtures("from_afar")
async def test_only_a_socket_with_a_node_is_sent_fewer_bytes(bridge):
    host = await bridge.tab()
    await host.hosts()

    async def bytes_for(opened, said):
        await host.request({"say": said})
        assert (await until(opened, "message"))["payload"] == {"said": said}
        before = opened.received
        for _ in range(10):
            await host.request({"say": said})
            assert (await until(opened, "message"))["payload"] == {"said": said}
        return (opened.received - before) / 10

    short, long = "سؤال " * 200, "x" * 10 * SHORT_BYTES
    async with phone(bridge) as opened:
        await join(bridge, opened)
        assert await bytes_for(opened, short) > len(short)
        await opened.send(codec.encode(frames.NodeUp(node_id=secrets.token_hex(16), visible=True)))
        assert await bytes_for(opened, long) > len(long)
        assert await bytes_for(opened, short) < len(short) / 2
        await (await opened.ping())
        await opened.close()
        assert opened.close_code == 1000


@pytest.mark.usefixtures("from_afar")
async def test_compressed_fragmented_and_plain_messages_keep_their_order(bridge):
    async with phone(bridge) as opened:
        await join(bridge, opened)
        await opened.send(ping(1, FRAME_BYTES))
        opened.transport.write(Frame(Opcode.TEXT, ping(2).encode()).serialize(mask=True))
        await opened.send([ping(3)[:5], ping(3)[5:]])
        assert [(await until(opened, "pong"))["n"] for _ in range(3)] == [1, 2, 3]


@pytest.mark.usefixtures("from_afar")
async def test_what_inflates_beyond_the_limit_is_refused(bridge):
    async with phone(bridge) as opened:
        await opened.send((await bridge.answer(opened)).ljust(SHORT_BYTES + 1))
        assert await outcome(opened) == ("too_large", 1009)
    async with phone(bridge) as opened:
        await join(bridge, opened)
        await opened.send(ping(1, FRAME_BYTES + 1))
        assert await outcome(opened) == ("too_large", 1009)


@pytest.mark.usefixtures("from_afar")
@pytest.mark.parametrize(
    "first_byte, data, code",
    [
        (0xC1, b"\xff" * 20, 1007),
        (0xC1, zlib.compress(b"\xff", wbits=-12), 1007),
        (0xC2, zlib.compress(b"{}", wbits=-12), 4400),
        (0xC9, b"", 1002),
        (0xE1, b"\x00", 1002),
    ],
    ids=["damaged", "not UTF-8", "binary", "a compressed ping", "another reserved bit"],
)
async def test_bad_compressed_frames(bridge, first_byte, data, code):
    async with phone(bridge) as opened:
        await join(bridge, opened)
        frame = Frame(Opcode.TEXT, data).serialize(mask=True)
        opened.transport.write(bytes([first_byte]) + frame[1:])
        assert (await outcome(opened))[1] == code


@pytest.mark.usefixtures("from_afar")
async def test_many_small_frames_in_one_read_are_inflated_in_turn(bridge):
    bystander, count = await bridge.join(), 16
    async with phone(bridge) as opened:
        await join(bridge, opened)
        bombs = b"".join(compressed(opened, ping(n, FRAME_BYTES)) for n in range(count))
        assert len(bombs) < FRAME_BYTES

        async def all_answered():
            return [(await until(opened, "pong"))["n"] for _ in range(count)]

        tracemalloc.start()
        try:
            opened.transport.write(bombs)
            await until(opened, "pong")
            count -= 1
            rest = asyncio.create_task(all_answered())
            await bystander.ask(frames.Ping(n=1), frames.Pong)
            assert not rest.done(), "the bystander had to wait for all of them"
            assert await rest == list(range(1, count + 1))
            _, most = tracemalloc.get_traced_memory()
        finally:
            tracemalloc.stop()
        assert most < 10 * FRAME_BYTES


def test_the_sockets_of_an_address_share_one_pace():
    pace, frame_seconds = Pace(), FRAME_BYTES / INFLATED_BYTES_PER_SECOND
    waits = [pace.wait("a", FRAME_BYTES, 0.0) for _ in range(3)]
    assert waits == pytest.approx([0, frame_seconds, 2 * frame_seconds])
    assert pace.wait("b", FRAME_BYTES, 0.0) == 0
    assert pace.wait("a", FRAME_BYTES // 2, 1.0) == 0


@pytest.mark.parametrize("hosting, price", [(True, 1), (False, 10)])
async def test_only_the_host_may_gain_as_much_as_the_wifi_carries(hosting, price):
    charged = []
    extension = Deflate(SimpleNamespace(wait=lambda _, saved, now: charged.append(saved)), "a")
    extension.most, extension.hosting = FRAME_BYTES, hosting
    packer = zlib.compressobj(wbits=-12)
    data = (packer.compress(bytes(100_000)) + packer.flush(zlib.Z_SYNC_FLUSH))[:-4]
    assert await extension.inflate(data) == bytes(100_000)
    assert charged == [(100_000 - len(data)) * price]


def test_only_addresses_that_owe_nothing_are_forgotten():
    pace = Pace()
    pace.wait("a", 10 * INFLATED_BYTES_PER_SECOND, 0.0)
    for number in range(2 * BUCKETS_KEPT):
        pace.wait(str(number), 1, number / BUCKETS_KEPT)
    assert len(pace._paid_at) <= BUCKETS_KEPT + 1
    assert pace.wait("a", 0, 2.0) > 7
