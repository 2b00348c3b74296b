"""A bridge never starts on data that has lost something, and offers the newest copy."""

import dataclasses
import os
import shutil
import sqlite3
from contextlib import closing
from types import SimpleNamespace

import pytest

from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.base.config import load_identity
from ftweb.bridge.maintenance.check import DataLostError, check_database, load_keys
from ftweb.errors import StorageError
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually

DATABASE, WAL, SAVES = (f"replica.sqlite3{end}" for end in ("", "-wal", "-saves"))


@pytest.fixture
def old(request, monkeypatch):
    """Whether the bridge writes as release 1.0 did, which left its write-ahead log to SQLite."""
    if request.param:
        monkeypatch.setattr("ftweb.bridge.replica.sqlite.SqliteStorage.scrub", lambda _: None)
    return request.param


@pytest.fixture
async def killed(hosted, tmp_path):
    """A data directory as a kill leaves it: a copy from the start, and ten votes after that."""
    bridge, _ = hosted
    await eventually(lambda: list_dated_copies(bridge.config.data_dir))
    client = await bridge.join()
    for _ in range(10):
        await client.request({"add": 1})
    return shutil.copytree(bridge.config.data_dir, tmp_path / "killed")


def as_release_1_0(data):
    (data / SAVES).unlink()
    shutil.rmtree(data / "copies")


def contents(data):
    return {path.name: path.read_bytes() for path in data.glob("replica*")}


async def count_in(data, config):
    bridge = Bridge(dataclasses.replace(config, data_dir=data))
    await bridge.start()
    try:
        return (await (await bridge.join()).wait(frames.State)).value["count"]
    finally:
        await bridge.stop()


def halve(path):
    os.truncate(path, path.stat().st_size // 2)


def cut_after_a_frame(path):
    frames_in_it = (path.stat().st_size - 32) // 4120
    os.truncate(path, 32 + 4120 * (frames_in_it - 6))


DAMAGE = {
    "empty": (lambda data: os.truncate(data / DATABASE, 0), "is empty"),
    "deleted": (lambda data: (data / DATABASE).unlink(), "is missing"),
    "overwritten": (
        lambda data: [(data / DATABASE).write_text("x" * 5000), (data / WAL).unlink()],
        "is damaged",
    ),
    "half of the log": (lambda data: halve(data / WAL), "is short"),
    "no log": (lambda data: (data / WAL).unlink(), "is (short|empty)"),
}


@pytest.mark.parametrize("old", [False, True], ids=["today's", "of 1.0"], indirect=True)
@pytest.mark.parametrize("damage", DAMAGE)
async def test_a_loss_is_named_and_the_files_stay_as_they_are(old, killed, config, damage):
    if old:
        as_release_1_0(killed)
    spoil, said = DAMAGE[damage]
    spoil(killed)
    before = contents(killed)
    for _ in range(2):
        with pytest.raises(DataLostError, match=said) as caught:
            await count_in(killed, config)
        assert contents(killed) == before
    assert caught.value.code == "storage_untrusted"
    if not old:
        assert caught.value.copy == list_dated_copies(killed)[0]
        assert f"ftweb restore {caught.value.copy} --data {killed} --force" in caught.value.message


@pytest.mark.parametrize("old", [False, True], ids=["today's", "of 1.0"])
async def test_a_kill_alone_loses_nothing(killed, config, old):
    if old:
        as_release_1_0(killed)
    assert await count_in(killed, config) == 10


async def test_what_is_left_of_a_short_log_is_the_copy_that_is_offered(killed, config):
    cut_after_a_frame(killed / WAL)
    before = contents(killed)
    with pytest.raises(DataLostError, match=r"the last \d+ of its \d+ saves are missing") as caught:
        check_database(killed)
    aside = restore(caught.value.copy, killed)
    assert before.items() <= contents(aside).items()
    assert 5 < await count_in(killed, config) < 10


async def test_a_damaged_copy_is_not_offered(hosted, config):
    bridge, _ = hosted
    await (await bridge.join()).request({"add": 1})
    await bridge.stop()
    newest, older = list_dated_copies(config.data_dir)
    halve(newest)
    os.truncate(config.data_dir / DATABASE, 0)
    with pytest.raises(DataLostError) as caught:
        check_database(config.data_dir)
    assert caught.value.copy == older


async def test_the_copy_from_the_end_of_a_run_has_everything(hosted, config):
    bridge, _ = hosted
    await (await bridge.join()).request({"add": 7})
    await bridge.stop()
    with closing(sqlite3.connect(config.data_dir / DATABASE)) as database, database:
        database.execute("DELETE FROM log WHERE idx = 3")
    with pytest.raises(DataLostError, match="entry 3 of the log is missing") as caught:
        check_database(config.data_dir)
    restore(caught.value.copy, config.data_dir)
    assert await count_in(config.data_dir, config) == 7


@pytest.mark.parametrize("spoil", [os.unlink, halve])
def test_lost_keys_come_back_from_a_copy(killed, config, spoil, caplog):
    spoil(killed / "identity.json")
    assert load_keys(killed) == load_identity(killed) == config.identity
    assert "was put back from the newest copy" in caplog.text


def test_without_a_copy_new_keys_are_made_only_on_request(killed, config):
    as_release_1_0(killed)
    (killed / "identity.json").unlink()
    with pytest.raises(StorageError, match=r"is missing.*right answers.*--new-join-code"):
        load_keys(killed)
    assert not (killed / "identity.json").exists()
    assert load_keys(killed, new_join_code=True) == load_identity(killed) != config.identity


def test_a_new_join_code_keeps_the_other_keys(killed, config):
    new = load_keys(killed, new_join_code=True)
    assert new.join_token != config.identity.join_token
    assert dataclasses.replace(config.identity, join_token=new.join_token) == load_identity(killed)


def test_a_full_disk_is_named_even_if_it_leaves_no_temporary_directory(tmp_path, monkeypatch):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path / "none"))
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=0))
    with pytest.raises(StorageError, match="the disk is full"):
        check_database(tmp_path)
