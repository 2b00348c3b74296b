"""The laptop changes its Wi-Fi: pages, other bridges and the terminal are told where it is now."""

from __future__ import annotations

import asyncio
import contextlib

import pytest
from websockets.asyncio.client import connect

from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.bridge import server as server_module
from ftweb.mdns import address_watch
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually

HOME, CAFE = "192.0.2.7", "198.51.100.9"


async def changes(monkeypatch: pytest.MonkeyPatch, *readings: list[str]) -> list[tuple[str, ...]]:
    """What is reported if the machine has these addresses, one reading after the other."""
    left = [tuple(reading) for reading in readings]
    monkeypatch.setattr(address_watch, "shown_addresses", lambda _: left.pop(0))
    monkeypatch.setattr(address_watch, "ADDRESSES_SECONDS", 0)
    told: list[tuple[str, ...]] = []
    with contextlib.suppress(IndexError):  # the readings are used up
        async for addresses in address_watch.address_changes("0.0.0.0"):
            told.append(addresses)
    return told


async def test_a_change_is_reported_once(monkeypatch: pytest.MonkeyPatch) -> None:
    assert await changes(monkeypatch, [HOME], [HOME], [CAFE, HOME], [CAFE, HOME]) == [(CAFE, HOME)]


async def test_turning_the_wifi_off_and_on_is_no_change(monkeypatch: pytest.MonkeyPatch) -> None:
    assert await changes(monkeypatch, [HOME], ["127.0.0.1"], [HOME]) == []


async def test_pages_and_the_terminal_are_told(
    config: BridgeConfig, monkeypatch: pytest.MonkeyPatch
) -> None:
    has = [HOME]
    for module in (server_module, address_watch):
        monkeypatch.setattr(module, "shown_addresses", lambda _: tuple(has))
    monkeypatch.setattr(address_watch, "ADDRESSES_SECONDS", 0.01)
    ready: asyncio.Future[Started] = asyncio.get_running_loop().create_future()
    moves: list[Started] = []
    task = asyncio.create_task(serve(config, on_ready=ready.set_result, on_moved=moves.append))
    before = await ready
    bridge = Bridge(config)
    bridge.at(before.port)
    try:
        presenter = await bridge.join(bridge.prover(presenter=True))
        welcome = await presenter.wait(frames.Welcome)
        assert welcome.join_url.startswith(f"http://{HOME}:{before.port}/")
        has[:] = [CAFE]
        status = await presenter.wait(
            frames.Status, lambda status: status.bridges[0].urls == [f"http://{CAFE}:{before.port}"]
        )
        assert status.bridges[0].node_id == welcome.bridge
        (after,) = moves
        assert after.urls == (f"http://{CAFE}:{before.port}/",)
        assert after.join_url == before.join_url.replace(HOME, CAFE)
        later = await bridge.join(bridge.prover(presenter=True))
        assert (await later.wait(frames.Welcome)).join_url == after.join_url
        # A page loaded from the old address can reconnect.
        origin = f"http://{HOME}:{before.port}"
        async with connect(bridge.socket_url, additional_headers={"Origin": origin}):
            pass
    finally:
        await bridge.stop()
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
    await eventually(task.done)
