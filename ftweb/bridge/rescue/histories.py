"""Compares the histories of phones and of data directories, and sets one aside whole."""

from __future__ import annotations

import tempfile
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import msgspec

from ftweb.bridge.backups.set_aside import (
    NOTICE_FILE,
    SET_ASIDE,
    FolderKeeper,
    copy_all_but_database,
)
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, write_private
from ftweb.bridge.data.database import read_database
from ftweb.bridge.replica.bootstrap import IGNORED_FILE
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.epochs import Summary, Work
from ftweb.errors import StorageError
from ftweb.rejoin.set_aside import OwnWork
from ftweb.rejoin.survivor import Stake, stake
from ftweb.rejoin.tab_copy import TabCopy
from ftweb.replica.storage import Saved


def read_history(data_dir: Path) -> TabCopy | None:
    """Return a data directory's replica, or None if it has none that can be read."""
    with suppress(StorageError), read_database(data_dir) as database:
        if database.saved is not None and database.machine is not None:
            return TabCopy(database.saved, database.machine)
    return None


def has_work(history: TabCopy) -> bool:
    """Return whether anything was ever done in a history."""
    return history.machine.lineage.work.last.count > 0


def has_more_work(one: Summary, other: Summary) -> bool:
    """Return whether ``one`` has a change that the other lacks."""
    if one.epoch == other.epoch:
        return (one.work or Work()).last.position > (other.work or Work()).last.position
    return stake(one, other) > Stake.NOTHING


def read_ignored_epochs(data_dir: Path) -> set[int]:
    """Return the epochs of histories that were set aside, which pages must not bring back."""
    with suppress(OSError, ValueError):
        return set(map(int, (data_dir / IGNORED_FILE).read_bytes().split()))
    return set()


def ignore_epochs(data_dir: Path, aside: Iterable[Summary], winner: Summary) -> None:
    """Stop the laptop's own pages from handing in a part of the work that is set aside.

    Raises:
        StorageError: the note cannot be saved.
    """
    before = read_ignored_epochs(data_dir)
    epochs = before.union(*(own.path for own in aside)).difference(winner.path)
    try:
        if epochs != before:
            write_private(data_dir / IGNORED_FILE, "\n".join(map(str, sorted(epochs))).encode())
    except OSError as error:
        raise make_storage_error(data_dir, error) from error


def set_aside_history(
    saved: Saved, work: OwnWork, *, source: Path, data_dir: Path, from_phones: bool = False
) -> Path:
    """Save a replica as set-aside data of ``data_dir``, and return the new folder.

    Args:
        work: what the history that goes on lacks.
        source: the data directory whose keys and files belong to the replica. It is not changed.

    Raises:
        StorageError: it cannot be saved. Nothing of it is left then.
    """
    try:
        for folder in (data_dir, data_dir / SET_ASIDE):
            folder.mkdir(DIRECTORY_MODE, parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix=".restoring.", dir=data_dir) as name:
            staged = Path(name)
            copy_all_but_database(source, staged)
            with SqliteStorage(staged / DATABASE_FILE) as storage:
                storage.replace(saved, [])
                keeper = FolderKeeper(storage, staged)
                keeper.set_aside(work, replayed=False)
            ((folder, record),) = keeper.records.items()
            record = msgspec.structs.replace(record, from_phones=from_phones)
            write_private(folder / NOTICE_FILE, msgspec.json.encode(record) + b"\n")
            return folder.rename(data_dir / SET_ASIDE / folder.name)
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
