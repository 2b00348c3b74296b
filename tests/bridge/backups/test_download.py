"""The backup that the presenter's page downloads."""

import dataclasses
import subprocess
import sys

import httpx
import pytest

from ftweb.bridge.backups.download import prove
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.base.proxy import Proxy
from ftweb.bridge.data.database import read_database
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from tests.bridge.conftest import Bridge

IN_USE = """import pathlib, sys
from ftweb.bridge.data.database import is_in_use
print(is_in_use(pathlib.Path(sys.argv[1])))"""


async def proven(bridge, token=None):
    nonce = (await bridge.get("/ftweb/backup")).json()["nonce"]
    return {"nonce": nonce, "proof": prove(nonce, token or bridge.config.identity.presenter_token)}


async def post(bridge, query, headers=None):
    async with httpx.AsyncClient(verify=False, trust_env=False) as client:
        return await client.post(f"{bridge.origin}/ftweb/backup", params=query, headers=headers)


def check_restored(content, bridge, tmp_path):
    file, restored = tmp_path / "term.zip", tmp_path / "restored"
    file.write_bytes(content)
    restore(file, restored)
    with read_database(restored) as database:
        assert database.machine.state["count"] == 7
    assert bridge.config.identity.presenter_token in (restored / "identity.json").read_text()
    # Reading the database's file would have released the bridge's lock.
    asked = [sys.executable, "-c", IN_USE, bridge.config.data_dir]
    assert subprocess.check_output(asked, text=True).strip() == "True"


async def test_a_downloaded_backup_is_restored(hosted, tmp_path):
    bridge, _ = hosted
    await (await bridge.join()).request({"add": 7})
    answer = await post(bridge, await proven(bridge))
    assert (answer.status_code, answer.headers["cache-control"]) == (200, "no-store")
    assert "ftweb-missing" not in answer.headers
    check_restored(answer.content, bridge, tmp_path)


async def test_only_a_presenter_gets_a_backup(bridge):
    identity, used = bridge.config.identity, await proven(bridge)
    assert (await post(bridge, used)).status_code == 200
    for query in (
        used,
        {},
        await proven(bridge, identity.join_token),
        await proven(bridge) | {"proof": "é\0"},
        {"nonce": "mine", "proof": prove("mine", identity.presenter_token)},
    ):
        answer = await post(bridge, query)
        assert answer.status_code == 403
        assert "Only a presenter" in answer.json()["message"]


async def test_a_backup_never_leaves_the_laptop(config):
    bridge = Bridge(dataclasses.replace(config, proxy=Proxy(origin="https://vote.example.org")))
    await bridge.start()
    try:
        answer = await post(bridge, await proven(bridge), {"X-Forwarded-For": "198.51.100.7"})
    finally:
        await bridge.stop()
    assert answer.status_code == 403
    assert "the laptop itself" in answer.json()["message"]


async def test_a_full_disk_is_named(bridge, monkeypatch: pytest.MonkeyPatch):
    def full(_storage, _target):
        raise StorageError("database or disk is full")

    monkeypatch.setattr(SqliteStorage, "copy_to", full)
    answer = await post(bridge, await proven(bridge))
    assert answer.status_code == 507
    assert "disk is full" in answer.json()["message"]
