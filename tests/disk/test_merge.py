"""A merge runs requests again. It never mixes the bytes of two histories."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest

from ftweb.app import load_app
from ftweb.bridge.backups.set_aside import read_set_aside_records
from tests.bridge.conftest import eventually
from tests.disk.conftest import add, rows
from tests.flyweb import test_merge
from tests.flyweb.test_merge import has_journal, kept, post, room

SERVES_HTTP = True

__all__ = ["room"]


@pytest.fixture(autouse=True)
def notes_app(monkeypatch: pytest.MonkeyPatch, app_dir: Path) -> None:
    monkeypatch.setattr(test_merge, "make_server", lambda **_: load_app(app_dir, outlined=True))


async def test_rows_and_files_outlive_an_epoch_that_is_given_up(room: Any) -> None:
    await room.part()
    steps = [add("route"), "commit", ["write", "uploads/a", "text"]]
    answer = await post(room.bridge, f"/steps?steps={quote(json.dumps(steps))}", {})
    assert answer.headers["ftweb-provisional"] == "true"
    page = await room.bridge.join()
    await page.request({"type": "steps", "steps": [add("handler"), "commit"]})
    await room.restart()
    await room.meet(room.bridge)
    await eventually(lambda: room.host and rows(room.host.replica.machine.disk)[1:])
    disk = room.host.replica.machine.disk
    assert (rows(disk), disk.read("uploads/a")) == ([["route"], ["handler"]], b"text")
    assert kept(room.bridge) == []


async def test_long_writes_reach_a_host_that_has_written_nothing_as_they_were(room: Any) -> None:
    tab = await room.part()
    photo = [["noise", "uploads/photo", 1_000_000]]
    for steps in (photo, ["INSERT INTO notes (text) VALUES (random())", "commit"]):
        answer = await post(room.bridge, f"/steps?steps={quote(json.dumps(steps))}", {})
        assert answer.status_code == 200
    written = tab.replica.machine.disk.copy().files
    await room.restart()
    await room.meet(room.bridge)
    await eventually(lambda: not has_journal(room.bridge))
    assert room.host.replica.machine.copy().disk.files == written
    assert read_set_aside_records(room.bridge.config.data_dir) == {}
