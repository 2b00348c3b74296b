from __future__ import annotations

import json
import shutil
import sqlite3
from collections.abc import AsyncIterator
from contextlib import closing
from pathlib import Path
from typing import Any

import httpx
import pytest

from ftweb.app import load_app
from ftweb.app.disk.image import DiskImage
from tests.bridge.conftest import Bridge, Tab, bridge, config, eventually, runtime_dir

__all__ = ["bridge", "config", "runtime_dir"]

ALL = "SELECT text FROM notes ORDER BY id"


def add(text: str) -> str:
    return f"INSERT INTO notes (text) VALUES ('{text}')"


def rows(disk: DiskImage, sql: str = ALL) -> list[Any]:
    """What plain SQLite finds in a replica's bytes, which must be intact."""
    with closing(sqlite3.connect(":memory:")) as db:
        db.deserialize(disk.read("notes.db"))
        assert db.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        return [list(row) for row in db.execute(sql)]


class Room:
    """A bridge, and tabs that have each imported the app."""

    def __init__(self, bridge: Bridge, http: httpx.AsyncClient) -> None:
        self.bridge, self.http = bridge, http
        self.tabs: list[Tab] = []

    async def add_tab(self) -> Tab:
        tab = await self.bridge.tab(load_app(self.bridge.config.app_dir, outlined=True))
        self.tabs.append(tab)
        await eventually(lambda: tab.node_id in tab.replica.status.successors and self.host)
        await self.host.hosts()
        return tab

    @property
    def host(self) -> Any:
        return next((tab for tab in self.tabs if tab.replica.status.hosting), None)

    @property
    def server(self) -> Any:
        return self.host.replica.runner.server

    async def replace_host(self) -> None:
        self.tabs.remove(lost := self.host)
        await lost.kill()
        await self.add_tab()

    async def ask(self, method: str, *steps: Any, **headers: str) -> httpx.Response:
        url, query = f"{self.bridge.origin}/steps", {"steps": json.dumps(steps)}
        return await self.http.request(method, url, params=query, headers=headers)

    async def do(self, *steps: Any, method: str = "POST", status: int = 200) -> Any:
        answer = await self.ask(method, *steps)
        assert answer.status_code == status, answer.text
        return answer.json() if status == 200 else answer.text.replace('\\"', '"')


@pytest.fixture
def app_dir(tmp_path: Path) -> Path:
    return shutil.copytree(Path(__file__).with_name("notes"), tmp_path / "app")


@pytest.fixture
async def room(bridge: Bridge) -> AsyncIterator[Room]:
    async with httpx.AsyncClient(verify=False, trust_env=False, timeout=20) as http:
        room = Room(bridge, http)
        await room.add_tab()
        yield room
