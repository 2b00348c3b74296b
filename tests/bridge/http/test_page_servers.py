"""Servers that pages publish. Each has its own port for as long as its page is open."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import json
from collections.abc import AsyncIterator
from typing import Any

import httpx
import pytest
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed

from ftweb.bridge import BridgeConfig
from ftweb.bridge.data.hosting import restrict_hosting
from ftweb.bridge.http import page_servers
from ftweb.flyweb import wire
from ftweb.flyweb.wire import Kind
from ftweb.limits import PAGE_SERVERS, PAGE_STATE_BYTES
from ftweb.relay.connection import SILENT
from tests.bridge.conftest import Bridge, eventually

SERVES_HTTP = True


class Page:
    """A page without a browser that answers every request with its name."""

    def __init__(self, socket: ClientConnection) -> None:
        self.socket = socket
        self.answer: dict[str, Any] = {}
        self.paths: list[str] = []
        self._task: asyncio.Task[None] | None = None

    @classmethod
    async def ask(
        cls, bridge: Bridge, name: Any, *, address: str = "127.0.0.1", **fields: Any
    ) -> Page:
        url = f"ws://127.0.0.1:{bridge.port}/ftweb/publish"
        page = cls(await connect(url, proxy=None, local_addr=(address, 0)))
        token = bridge.config.identity.join_token
        await page.socket.send(json.dumps({"token": token, "name": name, **fields}))
        return page

    async def answered(self) -> Page:
        """Wait until it is published or refused; answer requests from then on."""
        while (answer := json.loads(await self.socket.recv()))["type"] == "ping":
            await self.socket.send(json.dumps({"type": "pong"}))
        self.answer = answer
        if answer["type"] == "published":
            self._task = asyncio.create_task(self._serve(answer["name"]))
        return self

    @classmethod
    async def publish(cls, bridge: Bridge, name: Any, **fields: Any) -> Page:
        return await (await cls.ask(bridge, name, **fields)).answered()

    async def _serve(self, name: str) -> None:
        try:
            while True:
                message = await self.socket.recv()
                if isinstance(message, str):
                    assert json.loads(message) == {"type": "ping"}
                    await self.socket.send(json.dumps({"type": "pong"}))
                    continue
                for frame in wire.split(message):
                    if frame.kind == Kind.OPEN:
                        self.paths.append(wire.decode_part(frame, wire.OpenStream).path)
                        head = wire.Head(status=200, headers=[(b"x-page", name.encode())])
                        await self.socket.send(
                            wire.encode_part(Kind.HEAD, frame.stream, head)
                            + wire.encode(Kind.DATA, frame.stream, b"hello", wire.END)
                        )
        except ConnectionClosed:
            pass

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.answer['port']}"

    async def close(self) -> None:
        await self.socket.close()
        if self._task is not None:
            await self._task


async def get(url: str, **headers: str) -> httpx.Response:
    async with httpx.AsyncClient(verify=False, trust_env=False, timeout=10) as client:
        return await client.get(url, headers=headers)


async def port_closes(page: Page) -> None:
    """Wait for a page's port to close, which it does a moment after the page's socket."""

    async def refused() -> bool:
        try:
            _, writer = await asyncio.open_connection("127.0.0.1", page.answer["port"])
        except ConnectionRefusedError:
            return True
        except ConnectionResetError:  # the port closed while this was in the accept queue
            return False
        writer.close()
        return False

    async with asyncio.timeout(10):
        while not await refused():  # noqa: ASYNC110 - no event to wait for
            await asyncio.sleep(0.02)


async def test_a_page_answers_on_a_port_of_its_own(bridge: Bridge) -> None:
    page = await Page.publish(bridge, "Board", uiUrl="/ui")
    assert page.answer["port"] != bridge.port
    answer = await get(f"{page.url}/index.html")
    assert (answer.status_code, answer.text, answer.headers["x-page"]) == (200, "hello", "Board")
    assert page.paths == ["/index.html"]  # the bridge's own pages are not there
    assert (await get(f"{page.url}/x", Host="evil.example")).status_code == 421
    await page.close()


async def test_a_server_ends_with_its_page(bridge: Bridge) -> None:
    page = await Page.publish(bridge, "Board")
    await page.close()
    await port_closes(page)
    again = await Page.publish(bridge, "Board")
    assert again.answer["type"] == "published"
    await again.close()


async def test_a_request_under_way_ends_with_its_page(bridge: Bridge) -> None:
    page = await Page.publish(bridge, "Board")
    assert page._task is not None
    page._task.cancel()  # it stops answering
    asked = asyncio.create_task(get(f"{page.url}/x"))
    await asyncio.sleep(0.1)  # lets the request start; it fails either way
    page.socket.transport.abort()
    with pytest.raises(httpx.HTTPError):
        (await asked).raise_for_status()


async def _all_of(socket: ClientConnection) -> AsyncIterator[str | bytes]:
    with contextlib.suppress(ConnectionClosed):
        while True:
            yield await socket.recv()


async def test_a_silent_page_is_dropped(bridge: Bridge, monkeypatch: pytest.MonkeyPatch) -> None:
    """A frozen page's browser still answers WebSocket pings, as this socket does."""
    monkeypatch.setattr(page_servers, "PAGE_PING_SECONDS", 0.1)
    monkeypatch.setattr(page_servers, "PAGE_SILENCE_SECONDS", 0.5)
    page, frozen = [await Page.publish(bridge, name) for name in ("Board", "Frozen")]
    assert frozen._task is not None
    frozen._task.cancel()
    await asyncio.sleep(0)
    async with asyncio.timeout(5):
        asked = [json.loads(message) async for message in _all_of(frozen.socket)]
    assert asked
    assert all(message == {"type": "ping"} for message in asked)
    assert frozen.socket.close_code == SILENT
    await port_closes(frozen)
    assert (await get(f"{page.url}/x")).text == "hello", "the other one is there"
    await page.close()


@pytest.mark.parametrize(
    "fields, code",
    [
        ({"token": "wrong"}, "bad_token"),
        ({"uiUrl": "x" * 2000}, "bad_frame"),
    ],
)
async def test_a_wrong_token_or_an_overlong_url_is_refused(
    bridge: Bridge, fields: dict[str, Any], code: str
) -> None:
    page = await Page.publish(bridge, "Board", **fields)
    assert (page.answer["type"], page.answer["code"]) == ("refused", code)
    await eventually(lambda: page.socket.close_code == 4403)
    await page.close()


@pytest.mark.parametrize("name", ["", " ", 5, "x" * 64, "a\nb"])
async def test_an_invalid_name_is_refused(bridge: Bridge, name: Any) -> None:
    page = await Page.publish(bridge, name)
    assert page.answer["code"] == "bad_frame"
    await page.close()


async def test_names_are_unique_and_servers_are_limited(bridge: Bridge) -> None:
    pages = [await Page.publish(bridge, f"Board {n}") for n in range(PAGE_SERVERS)]
    taken = await Page.publish(bridge, "Board 0")
    assert taken.answer["code"] == "server_name_taken"
    full = await Page.publish(bridge, "One more")
    assert full.answer["code"] == "too_many_servers"
    for page in (*pages, taken, full):
        await page.close()


async def test_the_next_page_takes_over_with_the_state(
    bridge: Bridge, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(page_servers, "PAGE_PING_SECONDS", 0.1)
    first = await Page.publish(bridge, "Board", state=["a"])
    assert first.answer["state"] == ["a"]
    second = await Page.ask(bridge, "Board", state=[])
    assert json.loads(await second.socket.recv()) == {"type": "ping"}  # it stands by
    await second.socket.send(json.dumps({"state": ["not its turn"]}))
    stateless = await Page.publish(bridge, "Board")
    assert stateless.answer["code"] == "server_name_taken"
    assert (await get(f"{first.url}/1")).text == "hello"
    await first.socket.send(json.dumps({"state": ["a", "b"]}))
    await first.close()
    await second.answered()
    assert second.answer == first.answer | {"state": ["a", "b"]}
    assert (await get(f"{first.url}/2")).text == "hello"
    assert (first.paths, second.paths) == (["/1"], ["/2"])
    await second.close()


@pytest.mark.parametrize("state", ["x" * PAGE_STATE_BYTES, 2**60])
async def test_a_state_that_cannot_be_kept_ends_only_the_page_that_sent_it(
    bridge: Bridge, state: Any
) -> None:
    page = await Page.publish(bridge, "Board", state=1)
    await page.socket.send(json.dumps({"state": state}))
    await page.socket.wait_closed()
    assert page.socket.close_reason == "bad_frame"
    again = await Page.publish(bridge, "Board", state="x" * PAGE_STATE_BYTES)
    assert again.answer["code"] == "bad_frame"


@pytest.mark.parametrize("by_order", [False, True])
async def test_if_the_presenter_decides_who_may_host_other_devices_do_not_stand_by(
    config: BridgeConfig, by_order: bool
) -> None:
    restrict_hosting(config.data_dir, on=by_order)
    bridge = Bridge(dataclasses.replace(config, helpers=None if by_order else ()))
    await bridge.start()
    try:
        page = await Page.publish(bridge, "Board", state=1)
        other = await Page.publish(bridge, "Board", address="127.0.0.2", state=1)
        assert other.answer["code"] == "server_name_taken"
        await page.close()
    finally:
        await bridge.stop()


@pytest.mark.parametrize("writes, status", [(False, 200), (True, 503)])
async def test_a_get_goes_to_the_next_page_unless_it_may_have_written(
    bridge: Bridge, writes: bool, status: int
) -> None:
    first = await Page.ask(bridge, "Counter", state=0)
    port = json.loads(await first.socket.recv())["port"]
    second = await Page.ask(bridge, "Counter", state=0)
    await (await second.socket.ping())
    taking_over = asyncio.create_task(second.answered())
    asked = asyncio.create_task(get(f"http://127.0.0.1:{port}/count"))
    while isinstance(await first.socket.recv(), str):
        await first.socket.send(json.dumps({"type": "pong"}))
    if writes:
        await first.socket.send(json.dumps({"state": 1}))
    await first.close()
    assert (await asked).status_code == status
    await (await taking_over).close()
