"""Attacks on links between bridges: by strangers, by impostors and by a man in the middle."""

from __future__ import annotations

import asyncio
import contextlib
import gc
import logging
import secrets
import ssl
import weakref
from collections.abc import AsyncIterator, Callable
from http import HTTPStatus

import pytest
from websockets.asyncio.client import connect
from websockets.asyncio.connection import Connection
from websockets.asyncio.server import Server, ServerConnection, serve
from websockets.exceptions import ConnectionClosed
from websockets.http11 import Request, Response

from ftweb.bridge.group.links import LINK_PATH, DialedLink
from ftweb.bridge.group.tls import HANDSHAKE_MESSAGES, LinkEndedError, TlsContexts, TlsWire
from ftweb.errors import ConnectError, FrameError
from ftweb.limits import FRAME_BYTES
from ftweb.mdns.publisher import Publisher, TxtRecord
from ftweb.protocol import codec, frames
from ftweb.relay.wire import Prepared
from tests.bridge.conftest import PATIENCE, Bridge, eventually

OTHER = TlsContexts("x" * 22)
"""Another server's seal."""

LOOPBACK = ("127.0.0.1",)


def dial(bridge: Bridge, origin: str) -> DialedLink:
    """Dial any origin as another bridge of the same server."""
    hello = frames.LinkHello(
        version=frames.PROTOCOL_VERSION,
        bridge=secrets.token_hex(16),
        start=1,
        guid=bridge.config.guid,
    )
    return DialedLink(origin, TlsContexts(bridge.config.identity.presenter_token), hello)


def link_url(bridge: Bridge) -> str:
    return bridge.socket_url.replace("/ftweb/socket", LINK_PATH)


def origin_of(server: Server) -> str:
    return f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"


async def ended(socket: Connection) -> list[str | bytes]:
    """Read until the socket closes, and return the messages."""
    came = []
    async with asyncio.timeout(PATIENCE):
        try:
            while True:
                came.append(await socket.recv())
        except ConnectionClosed:
            return came


@pytest.fixture
def heard(monkeypatch: pytest.MonkeyPatch) -> list[frames.Frame]:
    """The frames that bridges read from incoming links."""
    came: list[frames.Frame] = []
    read = TlsWire.read

    async def note(self: TlsWire) -> str:
        text = await read(self)
        if self._tls.server_side:
            came.append(codec.decode(text))
        return text

    monkeypatch.setattr(TlsWire, "read", note)
    return came


# --- strangers --------------------------------------------------------------------------------


def stranger(*, contexts: TlsContexts | None = None) -> ssl.SSLContext:
    """A TLS client that accepts any bridge and presents another server's key, or none."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT) if contexts is None else contexts.client
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context


@pytest.mark.parametrize("contexts", [None, TlsContexts("y" * 22)])
async def test_a_peer_without_the_token_is_never_heard(
    bridge: Bridge, heard: list[frames.Frame], contexts: TlsContexts | None
) -> None:
    async with connect(link_url(bridge)) as socket:
        tls_in, tls_out = ssl.MemoryBIO(), ssl.MemoryBIO()
        tls = stranger(contexts=contexts).wrap_bio(tls_in, tls_out)
        with pytest.raises(ssl.SSLWantReadError):
            tls.do_handshake()
        await socket.send(tls_out.read())
        answer = await socket.recv()
        assert isinstance(answer, bytes)
        tls_in.write(answer)
        tls.do_handshake()  # TLS lets a client send before the server has verified it
        tls.write(b"\0\0\0\2{}")
        await socket.send(tls_out.read())
        for message in await ended(socket):
            assert isinstance(message, bytes)
            tls_in.write(message)
        with pytest.raises(ssl.SSLError, match="alert"):
            tls.read()
        assert (socket.close_code, socket.close_reason) == (4401, "bad_token")
    assert not heard


async def test_tls_before_1_3_is_refused(bridge: Bridge) -> None:
    context = stranger()
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    async with connect(link_url(bridge)) as socket:
        tls_in, tls_out = ssl.MemoryBIO(), ssl.MemoryBIO()
        tls = context.wrap_bio(tls_in, tls_out)
        with pytest.raises(ssl.SSLWantReadError):
            tls.do_handshake()
        await socket.send(tls_out.read())
        (alert,) = await ended(socket)
        assert isinstance(alert, bytes)
        tls_in.write(alert)
        with pytest.raises(ssl.SSLError, match="PROTOCOL_VERSION"):
            tls.do_handshake()
        assert socket.close_code == 4400


@pytest.mark.parametrize(
    "messages, code",
    [
        (['{"type":"error","code":"no such code","message":"\\u001b[2J"}'], 4400),
        ([b""], 4400),
        ([b"GET / HTTP/1.1\r\n\r\n"], 4400),
        ([b"\x16\x03\x01\x02\x00\x01\xff\xff\xff" + bytes(250_000)], 4400),  # a hello of 16 MB
        ([b"\x16", b"\x03", b"\x01", b"\x02", b"\x00"], 4400),  # a hello, byte by byte
        ([bytes(FRAME_BYTES + 1)], 1009),
    ],
    ids=["text", "nothing", "http", "long", "drips", "too large"],
)
async def test_garbage_ends_a_link_and_nothing_else(
    bridge: Bridge, messages: list[str | bytes], code: int, caplog: pytest.LogCaptureFixture
) -> None:
    assert len(messages) in (1, HANDSHAKE_MESSAGES + 1)
    async with connect(link_url(bridge)) as socket:
        for message in messages:
            await socket.send(message)
        assert len(b"".join(each for each in await ended(socket) if isinstance(each, bytes))) < 16
        assert socket.close_code == code
    assert not [record for record in caplog.records if record.exc_info]
    assert "\x1b" not in caplog.text
    async with dial(bridge, bridge.origin) as dialed:
        assert dialed.welcome.guid == bridge.config.guid


async def test_a_silent_peer_times_out(bridge: Bridge, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ftweb.bridge.group.links.HELLO_SECONDS", 0.1)
    async with connect(link_url(bridge)) as socket:
        assert await ended(socket) == []
        assert socket.close_code == 4408


@pytest.mark.parametrize("how", ["stands still", "half-closed", "cut"])
async def test_unfinished_links_hold_up_nobody_and_leave_nothing(
    bridge: Bridge, monkeypatch: pytest.MonkeyPatch, how: str
) -> None:
    wires = weakref.WeakSet[TlsWire]()
    proving = 0
    handshake = TlsWire.handshake

    async def note(self: TlsWire) -> None:
        nonlocal proving
        wires.add(self)
        proving += 1
        try:
            await handshake(self)
        finally:
            proving -= 1

    def left() -> int:
        gc.collect()
        return len(wires)

    monkeypatch.setattr(TlsWire, "handshake", note)
    async with contextlib.AsyncExitStack() as stack:
        sockets = [await stack.enter_async_context(connect(link_url(bridge))) for _ in range(5)]
        for socket in sockets:
            tls_out = ssl.MemoryBIO()
            tls = OTHER.client.wrap_bio(ssl.MemoryBIO(), tls_out)
            with pytest.raises(ssl.SSLWantReadError):
                tls.do_handshake()
            await socket.send(tls_out.read())
            await socket.recv()  # the bridge has proved itself, and waits
        assert proving == len(sockets)
        async with dial(bridge, bridge.origin) as dialed:
            assert dialed.welcome.guid == bridge.config.guid
        del dialed
        for socket in sockets:
            if how == "half-closed":
                socket.transport.write_eof()
            elif how == "cut":
                socket.transport.abort()
        for socket in sockets:
            await ended(socket)
            assert socket.close_code == (4408 if how == "stands still" else 1006)
        await eventually(lambda: not left())


async def test_a_link_that_is_half_closed_ends_at_once(
    bridge: Bridge, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG, logger="ftweb.relay.links")
    async with dial(bridge, bridge.origin) as dialed:
        await eventually(lambda: "Linked with bridge" in caplog.text)
        dialed._socket.transport.write_eof()
        await eventually(lambda: "is down" in caplog.text)
    assert "fallen silent" not in caplog.text


# --- impostors --------------------------------------------------------------------------------


class Impostor:
    """Poses as a bridge and records what real bridges send it."""

    def __init__(self, answers: str) -> None:
        self._answers = answers
        self.heard: list[str | bytes] = []
        self.left = 0

    async def __call__(self, socket: ServerConnection) -> None:
        """Talk to a bridge until it leaves."""
        with contextlib.suppress(ConnectionClosed):
            await self._talk(socket)
        self.left += 1

    async def _talk(self, socket: ServerConnection) -> None:
        tls_in, tls_out = ssl.MemoryBIO(), ssl.MemoryBIO()
        tls = OTHER.server.wrap_bio(tls_in, tls_out, server_side=True)
        while True:
            message = await socket.recv()
            self.heard.append(message)
            if self._answers == "words":
                await socket.send('{"type":"link_welcome"}')
            elif self._answers == "garbage":
                await socket.send(secrets.token_bytes(1000))
            elif self._answers == "another proof":
                assert isinstance(message, bytes)
                tls_in.write(message)
                try:
                    tls.do_handshake()
                except ssl.SSLError:
                    await socket.send(tls_out.read())


@pytest.mark.parametrize(
    "answers, code",
    [("words", "bad_frame"), ("garbage", "bad_frame"), ("another proof", "bad_token")],
)
async def test_an_impostor_learns_nothing(bridge: Bridge, answers: str, code: str) -> None:
    impostor = Impostor(answers)
    async with serve(impostor, "127.0.0.1", 0) as server:
        with pytest.raises(ConnectError) as refused:
            async with dial(bridge, origin_of(server)):
                pass
        await eventually(lambda: impostor.left)
    assert refused.value.code == code
    assert_learned_nothing(impostor, bridge)


def assert_learned_nothing(impostor: Impostor, bridge: Bridge) -> None:
    """Check that the impostor got only a TLS hello and alerts, without any secret."""
    first, *others = impostor.heard
    assert isinstance(first, bytes)
    assert first[0] == 22, "a handshake"
    assert all(isinstance(each, bytes) and each[0] == 21 for each in others), "alerts"
    assert not secrets_in(impostor.heard, bridge)


def secrets_in(messages: list[str | bytes], bridge: Bridge) -> list[str]:
    """The secrets that appear in the messages."""
    identity, said = bridge.config.identity, b"".join(map(_bytes, messages))
    private = [identity.presenter_token, identity.join_token, identity.guid]
    return [each for each in (*private, bridge.config.bridge_id, "type") if each.encode() in said]


def _bytes(message: str | bytes) -> bytes:
    return message.encode() if isinstance(message, str) else message


async def test_a_bridge_follows_no_redirects(bridge: Bridge) -> None:
    asked = []

    def redirect(socket: ServerConnection, request: Request) -> Response:
        asked.append(request.path)
        answer = socket.respond(HTTPStatus.FOUND, "")
        answer.headers["Location"] = f"{origin_of(server).replace('http', 'ws')}/router/reboot"
        return answer

    async with serve(Impostor(""), "127.0.0.1", 0, process_request=redirect) as server:
        with pytest.raises(ConnectError) as refused:
            async with dial(bridge, origin_of(server)):
                pass
    assert refused.value.code == "connect_failed"
    assert asked == [LINK_PATH]


async def test_a_false_record_over_mdns_yields_nothing(bridge: Bridge) -> None:
    """The record has the server's own GUID and a very high epoch."""
    listening = bridge.another("listening", links=(), mdns=True, mdns_interfaces=LOOPBACK)
    impostor = Impostor("another proof")
    async with serve(impostor, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        record = TxtRecord(guid=bridge.config.guid, epoch=10**14, term=9, node="")
        async with Publisher(name="false", port=port, record=record, interfaces=LOOPBACK):
            await listening.start()
            try:
                await eventually(lambda: impostor.left)
                client = await listening.join()
                assert len((await client.wait(frames.Status)).bridges) == 1
            finally:
                await listening.stop()
    impostor.heard = impostor.heard[:2]  # the first attempt only
    assert_learned_nothing(impostor, listening)


# --- in the middle ----------------------------------------------------------------------------

type Meddle = Callable[[bytes], list[bytes]]


class Middle:
    """A proxy in front of a bridge that can tamper with either direction."""

    def __init__(self, bridge: Bridge) -> None:
        self._bridge = bridge
        self.said: dict[str, list[str | bytes]] = {"up": [], "down": []}
        self.meddle: dict[str, Meddle] = {}
        self.origin = ""

    async def __call__(self, caller: ServerConnection) -> None:
        """Connect a caller to the bridge."""
        async with connect(link_url(self._bridge)) as bridge, asyncio.TaskGroup() as tasks:
            tasks.create_task(self._pass_on("up", caller, bridge))
            tasks.create_task(self._pass_on("down", bridge, caller))

    async def _pass_on(self, way: str, source: Connection, target: Connection) -> None:
        try:
            async for message in source:
                assert isinstance(message, bytes)
                self.said[way].append(message)
                meddle = self.meddle.get(way)
                for each in [message] if meddle is None else meddle(message):
                    await target.send(each)
        except ConnectionClosed:
            pass
        await target.close()


@pytest.fixture
async def middle(bridge: Bridge) -> AsyncIterator[Middle]:
    made = Middle(bridge)
    async with serve(made, "127.0.0.1", 0) as server:
        made.origin = origin_of(server)
        yield made


async def test_a_man_in_the_middle_reads_nothing(bridge: Bridge, middle: Middle) -> None:
    host = await bridge.tab()
    await host.hosts()
    second = bridge.another("second", links=(middle.origin,))
    await second.start()
    try:
        client = await second.join()
        await client.wait(frames.Status, lambda status: status.host == host.node_id)
        assert (await client.request({"add": 1})).payload == {"count": 1}
    finally:
        await second.stop()
    for said in middle.said.values():
        assert sum(map(len, said)) > 2000, "a link with everything"
        assert not secrets_in(said, bridge)


def held(order: Callable[[list[bytes]], list[bytes]]) -> Meddle:
    """Hold back one message, and pass on two at once."""
    waiting: list[bytes] = []

    def meddle(message: bytes) -> list[bytes]:
        waiting.append(message)
        if len(waiting) < 2:
            return []
        passed = order(waiting)
        waiting.clear()
        return passed

    return meddle


MEDDLING: dict[str, Callable[[], Meddle]] = {
    "change": lambda: lambda message: [message[:-1] + bytes([message[-1] ^ 1])],
    "repeat": lambda: lambda message: [message, message],
    "drop": lambda: held(lambda two: two[1:]),
    "reorder": lambda: held(lambda two: two[::-1]),
    "cut": lambda: lambda message: [message[:-1]],
    "too long": lambda: lambda _: [b"\x17\x03\x03\xff\xff" + bytes(0xFFFF)],
    "add": lambda: lambda message: [b"\x17\x03\x03\x00\x20" + bytes(32), message],
}


@pytest.mark.parametrize("way", ["up", "down"])
@pytest.mark.parametrize("how", MEDDLING)
async def test_tampering_ends_a_link(
    bridge: Bridge,
    middle: Middle,
    heard: list[frames.Frame],
    caplog: pytest.LogCaptureFixture,
    how: str,
    way: str,
) -> None:
    caplog.set_level(logging.INFO, logger="ftweb.bridge.group.links")
    answered: list[int] = []

    async def listen(until: int) -> None:
        while until not in answered:
            frame = codec.decode(await dialed.wire.read())
            if isinstance(frame, frames.Pong):
                answered.append(frame.n)

    async with asyncio.timeout(PATIENCE), dial(bridge, middle.origin) as dialed:

        def ping(*numbers: int) -> None:
            for n in numbers:
                dialed.wire.write(Prepared(codec.encode(frames.Ping(n=n))))

        ping(1)
        await listen(until=1)
        middle.meddle[way] = MEDDLING[how]()
        ping(2, 3, 4)
        with pytest.raises(LinkEndedError if way == "up" else FrameError):
            await listen(until=4)
    asked = [frame.n for frame in heard if isinstance(frame, frames.Ping)]
    assert asked == [1, 2, 3, 4][: len(asked)]
    assert answered == [1, 2, 3, 4][: len(answered)]
    if way == "up":
        await eventually(lambda: "is not what a bridge of this server sent" in caplog.text)


async def test_a_recorded_link_cannot_be_replayed(
    bridge: Bridge, middle: Middle, heard: list[frames.Frame]
) -> None:
    async with dial(bridge, middle.origin) as dialed:
        dialed.wire.write(Prepared(codec.encode(frames.Ping(n=1))))
        await eventually(lambda: frames.Ping(n=1) in heard)
    heard.clear()
    async with connect(link_url(bridge)) as socket:
        for message in middle.said["up"]:
            await socket.send(message)
        await ended(socket)
    assert not heard

    async def replay(socket: ServerConnection) -> None:
        await socket.recv()
        for message in middle.said["down"]:
            await socket.send(message)
        await ended(socket)

    async with serve(replay, "127.0.0.1", 0) as server:
        with pytest.raises(ConnectError):
            async with dial(bridge, origin_of(server)):
                pass
