"""Clients, bridges and data of earlier versions work, or get a clear refusal.

``record.py`` made the material with the old code: ``0.1-early`` at commit 0ce230b, the last with
protocol 1, and ``0.1-late`` at 69efdb5. Later folders are releases. The tokens in it were made for
these recordings.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import shutil
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest
from websockets.asyncio.client import ClientConnection, connect
from websockets.asyncio.server import ServerConnection, serve

import ftweb
from ftweb.bridge import BridgeConfig
from ftweb.bridge.group.join import Presenter, ask
from ftweb.bridge.group.links import DialedLink
from ftweb.bridge.group.tls import TlsContexts
from ftweb.errors import ConnectError
from ftweb.protocol import codec, frames
from ftweb.relay.wire import Prepared
from tests.bridge.conftest import PATIENCE, QUICK, Bridge, app_dir, make_server, runtime_dir

__all__ = ["app_dir", "runtime_dir"]

HERE = Path(__file__).parent
EARLY = "0.1-early"
WIRE = {path.parent.name: json.loads(path.read_text()) for path in HERE.glob("*/wire.json")}
LATE = sorted(WIRE.keys() - {EARLY})


@pytest.fixture
async def upgraded(
    old: str, tmp_path: Path, app_dir: Path, runtime_dir: Path, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[Bridge]:
    """A bridge of this version, on the old one's data directory."""
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)  # its old tabs will not come
    config = BridgeConfig.create(
        name="tests",
        app_dir=app_dir,
        data_dir=shutil.copytree(HERE / old / "data", tmp_path / "data"),
        initial_state=make_server().initial_state,
        host="127.0.0.1",
        port=0,
        mdns=False,
        runtime_dir=runtime_dir,
        settings=QUICK,
        fronted=True,  # a recorded hello is signed for the port of its recording
    )
    bridge = Bridge(config)
    await bridge.start()
    yield bridge
    await bridge.stop()


@contextlib.asynccontextmanager
async def replaying(*texts: str) -> AsyncIterator[str]:
    """Run a server that sends these texts on every socket, and yield its origin."""

    async def talk(socket: ServerConnection) -> None:
        for text in texts:
            await socket.send(text)
        await socket.wait_closed()

    async with serve(talk, "127.0.0.1", 0) as server:
        yield f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"


async def exchange(socket: ClientConnection, text: str, **wanted: object) -> Any:
    """Send a frame, and return the next one that has the wanted fields."""
    await socket.send(text)
    async with asyncio.timeout(PATIENCE):
        while True:
            frame = json.loads(await socket.recv())
            if wanted.items() <= frame.items():
                return frame


@pytest.mark.parametrize("old", [EARLY, *LATE])
async def test_a_data_directory_keeps_its_state_and_its_token(upgraded: Bridge, old: str) -> None:
    token = json.loads(WIRE[old]["frames"]["hello"])["token"]
    await (await upgraded.tab()).hosts()
    client = await upgraded.join(token=token)
    assert (await client.request({"add": 1})).payload == {"count": 8}


@pytest.mark.parametrize("old", [EARLY])
@pytest.mark.parametrize(
    "path, hello, close_code", [("socket", "hello", 4409), ("link", "link_hello", 4400)]
)
async def test_early_clients_and_bridges_are_told_to_upgrade(
    upgraded: Bridge, old: str, path: str, hello: str, close_code: int
) -> None:
    async with connect(f"ws://127.0.0.1:{upgraded.port}/ftweb/{path}") as socket:
        error = await exchange(socket, WIRE[old]["frames"][hello], type="error")
        assert "same release of ftweb" in error["message"]
        await asyncio.wait_for(socket.wait_closed(), PATIENCE)
        assert socket.close_code == close_code


async def test_joining_an_early_bridge_says_what_to_do() -> None:
    async with replaying(*WIRE[EARLY]["to_tls"]) as origin:
        with pytest.raises(ConnectError, match="same release of ftweb"):
            await ask(Presenter(origin=origin, token="x" * 22))


@pytest.mark.parametrize("said", [WIRE[EARLY]["to_silence"], []], ids=["it gives up", "we give up"])
async def test_a_script_at_an_early_bridge_says_what_to_do(said: list[str]) -> None:
    """Each side waits five seconds for the other to speak first."""
    async with replaying(*said) as origin:
        with pytest.raises(ConnectError, match="same release of ftweb"):
            async with ftweb.connect(origin, token="x" * 22, open_timeout=3 * PATIENCE):
                pass


@pytest.mark.parametrize("old", LATE)
async def test_a_late_client_resumes_its_session(
    upgraded: Bridge, old: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    wire, said = WIRE[old], WIRE[old]["frames"]
    await (await upgraded.tab()).hosts()
    nonce = json.loads(said["challenge"])["nonce"]
    monkeypatch.setattr("ftweb.bridge.sockets.clients.challenge", lambda *_: nonce)
    url = f"ws://127.0.0.1:{wire['port']}/ftweb/socket"
    async with connect(url, port=upgraded.port, proxy=None) as socket:
        welcome = await exchange(socket, said["hello"], type="welcome")
        assert welcome["device_id"] == json.loads(said["welcome"])["device_id"]
        repeated = await exchange(socket, said["request"], type="reply", serial=1)
        fresh = await exchange(socket, wire["next_request"], type="reply", serial=2)
        assert (repeated["payload"], fresh["payload"]) == ({"count": 7}, {"count": 8})


@pytest.mark.parametrize("old", LATE)
async def test_a_late_bridge_links(upgraded: Bridge, old: str) -> None:
    """TLS cannot be replayed. So we show the old certificate, and send the old frames inside."""
    said = WIRE[old]["frames"]
    contexts = TlsContexts(upgraded.config.identity.presenter_token)
    assert contexts.certificate == WIRE[old]["certificate"]
    hello = codec.decode(said["link_hello"])
    assert isinstance(hello, frames.LinkHello)
    async with DialedLink(upgraded.origin, contexts, hello) as link, asyncio.timeout(PATIENCE):
        for kind in ("link_state", "routed", "ping"):
            link.wire.write(Prepared(said[kind]))
        pong = frames.Pong(n=json.loads(said["ping"])["n"])
        while codec.decode(await link.wire.read()) != pong:
            pass


@pytest.mark.parametrize("old", LATE)
def test_late_frames_are_read_and_written_as_before(old: str) -> None:
    for text in WIRE[old]["frames"].values():
        assert json.loads(codec.encode(codec.decode(text))) == json.loads(text)
