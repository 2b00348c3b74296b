"""What differs under Pyodide: its SQLite, and the hook that reports writes."""

from __future__ import annotations

import asyncio
from pathlib import Path
from random import Random

import pytest

from ftweb.app.disk import schema
from ftweb.app.disk.image import DiskImage
from ftweb.bridge.maintenance.migrate import run_migrations
from ftweb.bridge.replica.bootstrap import RecordFiles
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.protocol import codec
from ftweb.rejoin.genesis import AppIdentity
from ftweb.replica.driver import drive
from tests.disk.conftest import app_dir, rows
from tests.disk.test_beside_sqlite import VIEW, plainly, transaction
from tests.pyodide_app.conftest import BootWorker
from tests.tab.bridge import Bridge

pytestmark = pytest.mark.pyodide

__all__ = ["app_dir"]


def bridge_with(disk: DiskImage, folder: Path) -> Bridge:
    genesis = AppIdentity(guid="a" * 32, name="test", bundle="b", initial_state={"count": 0})
    with SqliteStorage(folder / "replica.sqlite") as storage:
        records = RecordFiles(storage, genesis, folder, lambda one: setattr(one, "disk", disk))
        for _ in range(2):
            storage.save(records.build_next_epoch(records.new_node_id()))
    return Bridge(folder, state=None)


async def test_random_requests_beside_plain_sqlite(
    app_dir: Path, tmp_path: Path, boot_worker: BootWorker
) -> None:
    worker = await boot_worker({"app.py": (app_dir / "app.py").read_text(encoding="utf-8")})
    bridge, serial = bridge_with(run_migrations(app_dir, DiskImage()), tmp_path), 0
    bridge.to_tab = lambda frame: worker.post({"kind": "frame", "text": codec.encode(frame)})
    node = (await worker.next())["nodeId"]

    async def listen() -> None:
        while True:
            bridge.receive((await worker.next_of("frame"))["text"])

    async def do(*steps: object) -> object:
        nonlocal serial
        serial += 1
        bridge.to_tab(bridge.forward(serial=serial, payload={"type": "steps", "steps": steps}))
        await bridge.until(lambda: bridge.reply(serial) is not None)
        return bridge.reply(serial).payload

    tasks = [asyncio.create_task(listen()), asyncio.create_task(drive(bridge.replica))]
    try:
        bridge.join(node)
        await bridge.until(lambda: bridge.led_by(node))
        bridge.to_tab(bridge.forward())
        await bridge.until(lambda: bridge.session is not None)
        chance, model, disk = Random(1), tmp_path / "model.db", bridge.replica.machine.disk
        plainly(model, ["CREATE TABLE notes (id INTEGER PRIMARY KEY, text)"])
        for _ in range(60):
            steps = transaction(chance)[1:]
            assert await do(*steps) == (None if "fail" in steps else plainly(model, steps))
            assert rows(disk, VIEW) == plainly(model, [VIEW])

        await do(["mkdir", "uploads/a"], ["write", "uploads/a/b", "kept"])
        await do(
            ["rmtree", "uploads/a"], ["mkdir", "uploads/c"], ["write", "uploads/c/d", ""], "fail"
        )
        assert await do(["list"], ["read", "uploads/a/b"]) == [["uploads/a", "uploads/a/b"], "kept"]
        await do(["move", "uploads/a/b", "uploads/b"], ["rmtree", "uploads/a"])
        assert (set(disk.files), disk.read("uploads/b")) == (
            {"notes.db", "uploads/", "uploads/b"},
            b"kept",
        )

        [version], *modules = await do("SELECT sqlite_version()", "PRAGMA module_list")
        assert version.startswith(schema.TABS_SQLITE)
        assert {name for (name,) in modules} >= schema.TABS_MODULES
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        bridge.storage.close()
