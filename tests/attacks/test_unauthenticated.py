"""What somebody without any token can do at a bridge's port."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import AsyncIterator

import pytest

import ftweb.flyweb
from ftweb.bridge.access.slots import Slots
from ftweb.bridge.sockets import http_server
from ftweb.limits import CONNECTIONS_PER_ADDRESS
from tests.bridge.conftest import (
    PATIENCE,
    Bridge,
    Tab,
    app_dir,
    bridge,
    config,
    hosted,
    pair,
    runtime_dir,
)

SERVES_HTTP = True

__all__ = ["app_dir", "bridge", "config", "hosted", "pair", "runtime_dir"]

UPGRADE = (
    "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
)


@contextlib.asynccontextmanager
async def flood(bridge: Bridge, count: int, data: str = "") -> AsyncIterator[None]:
    """Hold many connections open, each having sent ``data``."""
    async with contextlib.AsyncExitStack() as stack:
        for _ in range(count):
            _, writer = await asyncio.open_connection("127.0.0.1", bridge.port)
            stack.callback(writer.close)
            writer.write(data.encode())
        yield


async def ask(bridge: Bridge, target: str, headers: str = "") -> str:
    """Send a request byte for byte, and read until the bridge ends the connection."""
    reader, writer = await asyncio.open_connection("127.0.0.1", bridge.port)
    with contextlib.closing(writer):
        head = f"GET {target} HTTP/1.1\r\nHost: 127.0.0.1:{bridge.port}\r\n{headers}\r\n"
        writer.write(head.encode())
        async with asyncio.timeout(PATIENCE):
            return (await reader.read()).decode()


@pytest.mark.parametrize("headers", [UPGRADE, "Connection: close\r\n"], ids=["websocket", "http"])
async def test_a_bridge_cannot_be_made_to_call_other_local_services(
    hosted: tuple[Bridge, Tab], pair: tuple[Bridge, Bridge], headers: str
) -> None:
    """A bridge appends the request target to the origin of the host's bridge."""
    called: list[bytes] = []

    async def debugger(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        called.append(await reader.readline())
        writer.close()

    async def app(scope: object, receive: object, send: object) -> None:
        raise AssertionError("the host is asked for paths only")

    await hosted[1].kill()
    host = await pair[0].tab(ftweb.flyweb.publish("web", app))
    await host.hosts()
    async with await asyncio.start_server(debugger, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        answer = await ask(pair[1], f"@127.0.0.1:{port}/json", headers)
    assert called == []
    assert answer.startswith("HTTP/1.1 400 ")
    assert "bad_target: " in answer


async def test_sockets_that_never_join_keep_nobody_out(bridge: Bridge) -> None:
    """All come from one address, as behind a router."""
    head = f"GET /ftweb/socket HTTP/1.1\r\nHost: 127.0.0.1:{bridge.port}\r\n{UPGRADE}\r\n"
    async with flood(bridge, CONNECTIONS_PER_ADDRESS + 10, head):
        await bridge.join()


@pytest.mark.parametrize(
    "beginning", ["", "GET /ftweb/socket HTTP/1.1\r\nHost: {host}\r\n" + UPGRADE]
)
async def test_connections_that_ask_for_nothing_keep_nobody_out(
    bridge: Bridge, monkeypatch: pytest.MonkeyPatch, beginning: str
) -> None:
    monkeypatch.setattr(http_server, "IDLE", Slots(20))
    monkeypatch.setattr(http_server, "ACTIVE", Slots(20))
    here = await bridge.join()
    head = beginning and beginning.format(host=f"127.0.0.1:{bridge.port}") + "\r\n"
    async with flood(bridge, 50, head):
        assert (await bridge.get("/")).status_code == 200
        await bridge.join()
    assert here.closed is None, "who has joined stays"
