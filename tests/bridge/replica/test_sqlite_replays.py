"""Pending replays are stored as safely as the replica."""

from __future__ import annotations

import sqlite3
from pathlib import Path

import pytest

from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.raft import Entry, EntryKind, HardState
from ftweb.replica.storage import Saved, SwitchableStorage


def saved(epoch: int) -> Saved:
    entry = Entry(index=1, term=1, kind=EntryKind.NOOP)
    return Saved(
        epoch=epoch, hard_state=HardState(term=1, vote=None), snapshot=None, entries=(entry,)
    )


def test_switching_epochs_is_atomic(tmp_path: Path) -> None:
    """The old replica stays on disk until the new one has caught up."""
    path = tmp_path / "replica.sqlite3"
    with SqliteStorage(path) as durable:
        switching = SwitchableStorage(durable)
        switching.save(Saved(epoch=7, hard_state=HardState(term=3, vote=None)))
        switching.begin_switch()
        new = saved(5)
        switching.save(Saved(epoch=5, hard_state=new.hard_state, entries=new.entries))
        assert switching.load() == new
    with SqliteStorage(path) as durable:  # killed in between
        found = durable.load()
        assert found is not None
        assert (found.epoch, durable.load_backlog()) == (7, [])
        switching = SwitchableStorage(durable)
        switching.begin_switch()
        switching.save(Saved(epoch=5, hard_state=new.hard_state, entries=new.entries))
        switching.commit_switch(["first", "second", "third"])
        switching.save(Saved(epoch=5, hard_state=HardState(term=2, vote=None)))
    with SqliteStorage(path) as durable:
        found = durable.load()
        assert found is not None
        assert (found.epoch, found.entries) == (5, new.entries)
        assert durable.load_backlog() == ["first", "second", "third"]
        durable.trim_backlog(2)
        durable.save(Saved(epoch=9))  # another epoch, as after a restart: the replay outlives it
        assert durable.load_backlog() == ["third"]


def test_new_replays_are_appended(tmp_path: Path) -> None:
    path = tmp_path / "replica.sqlite3"
    with SqliteStorage(path) as durable:
        durable.save(Saved(epoch=5))
        durable.append_backlog(["first", "second"])
        durable.trim_backlog(1)
        durable.append_backlog(["third"])
        durable.append_backlog([])
        assert durable.load_backlog() == ["second", "third"]
    with SqliteStorage(path) as durable:
        assert durable.load_backlog() == ["second", "third"]


def test_an_abandoned_switch_restores_the_old_epoch(tmp_path: Path) -> None:
    with SqliteStorage(tmp_path / "replica.sqlite3") as durable:
        switching = SwitchableStorage(durable)
        switching.save(Saved(epoch=7))
        switching.begin_switch()
        switching.save(Saved(epoch=5))
        switching.abort_switch()
        found = switching.load()
        assert found is not None
        assert found.epoch == 7


def test_a_damaged_replay_is_refused(tmp_path: Path) -> None:
    path = tmp_path / "replica.sqlite3"
    with SqliteStorage(path) as durable:
        durable.replace(saved(5), ["what was asked"])
    with sqlite3.connect(path) as db:
        db.execute("UPDATE replays SET value = 'what was asken'")
    db.close()
    storage = SqliteStorage(path)
    with pytest.raises(StorageError, match="checksum of replay 0") as caught:
        storage.load_backlog()
    assert caught.value.code == "storage_untrusted"


def test_a_file_of_the_first_version_is_still_read(tmp_path: Path) -> None:
    path = tmp_path / "replica.sqlite3"
    with SqliteStorage(path) as durable:
        durable.save(Saved(epoch=3, hard_state=HardState(term=2, vote=None)))
    with sqlite3.connect(path) as db:
        db.execute("DROP TABLE replays")
        db.execute("PRAGMA user_version=1")
    db.close()
    with SqliteStorage(path) as durable:
        found = durable.load()
        assert found is not None
        assert (found.epoch, durable.load_backlog()) == (3, [])
