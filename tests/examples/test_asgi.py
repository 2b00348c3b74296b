"""The notice board: an ordinary ASGI application, served from a tab."""

from __future__ import annotations

import dataclasses
from collections.abc import AsyncIterator
from pathlib import Path

import httpx
import pytest
from websockets.asyncio.client import connect
from websockets.typing import Subprotocol

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from tests.bridge.conftest import Bridge, config, eventually, runtime_dir
from tests.flyweb.test_http_conformance import app_dir

__all__ = ["app_dir", "config", "runtime_dir"]

SERVES_HTTP = True
"""See the fixture ``config``."""

BOARD = Path(__file__).parents[2] / "examples" / "asgi"


@pytest.fixture
async def bridge(config: BridgeConfig) -> AsyncIterator[Bridge]:
    running = Bridge(dataclasses.replace(config, initial_state=load_app(BOARD).initial_state))
    await running.start()
    yield running
    await running.stop()


async def test_the_next_tab_has_the_notes_and_resumes_events(bridge: Bridge) -> None:
    first = await bridge.tab(load_app(BOARD))
    await first.hosts()
    second = await bridge.tab(load_app(BOARD))
    await eventually(lambda: second.replica.machine.applied_index > 0)
    base = f"127.0.0.1:{bridge.port}"
    async with httpx.AsyncClient(
        verify=False, trust_env=False, base_url=f"http://{base}", follow_redirects=True
    ) as http:
        page = await http.post("/notes", data={"text": "<b>hello</b>"})
        assert ">&lt;b&gt;hello&lt;/b&gt;</li>" in page.text
        assert (await http.post("/notes", data={"text": " "})).status_code == 422
        assert (await http.post("/notes", data={"text": "x" * 5000})).status_code == 413
        await first.kill()
        await second.hosts()
        async with http.stream("GET", "/events", headers={"Last-Event-ID": "1"}) as events:
            lines = events.aiter_lines()
            assert [await anext(lines), await anext(lines)] == [": the board", ""]
            await http.post("/notes", data={"text": "second"})
            assert [await anext(lines), await anext(lines)] == ["id: 2", 'data: "second"']
        # 99 was seen on a board that has since started afresh.
        for after, following in (("1", "id: 2"), ("99", "id: 1"), ("²", "id: 1")):
            async with http.stream("GET", "/events", params={"after": after}) as events:
                lines = events.aiter_lines()
                assert [await anext(lines) for _ in range(3)] == [": the board", "", following]
        async with connect(
            f"ws://{base}/find", subprotocols=[Subprotocol("board")], proxy=None
        ) as socket:
            assert socket.subprotocol == "board"
            await socket.send("HELL")
            assert await socket.recv() == '["<b>hello</b>"]'
        assert (await http.get("/notes.json")).json() == {
            "count": 2,
            "notes": ["<b>hello</b>", "second"],
        }
