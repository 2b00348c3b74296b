"""The laptop changes its Wi-Fi: pages, other bridges and the terminal are told where it is now."""

from __future__ import annotations

import asyncio
import contextlib
import threading

import pytest
from websockets.asyncio.client import connect

from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.bridge import server as server_module
from ftweb.mdns import address_watch
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually

HOME, CAFE = "192.0.2.7", "198.51.100.9"


async def test_adapters_are_listed_off_the_event_loop(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(address_watch, "machine_addresses", threading.current_thread)
    monkeypatch.setattr(address_watch, "lan_addresses", threading.current_thread)
    monkeypatch.setattr(address_watch, "ADDRESSES_SECONDS", 0)
    async with contextlib.aclosing(address_watch.address_readings()) as readings:
        assert await anext(readings) is not threading.current_thread()
    assert await address_watch.mdns_addresses(None) is not threading.current_thread()


async def test_pages_and_the_terminal_are_told(
    config: BridgeConfig, monkeypatch: pytest.MonkeyPatch
) -> None:
    has = [HOME]
    readings: list[str] = []
    monkeypatch.setattr(
        server_module, "shown_addresses", lambda *_: readings.extend(has) or tuple(has)
    )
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
        has[:] = ["127.0.0.1"]  # turning the Wi-Fi off is no change
        await eventually(lambda: "127.0.0.1" in readings)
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
