"""Puts a rescued class into a data directory, which may have work of its own.

That work is set aside whole before anything is replaced, and none of it is replayed: a log has
only its last part. So a takeover that was interrupted loses nothing, and can be repeated.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Final

from ftweb.bridge.backups.restore import clear_data, has_data, move_to_replaced, set_catch_up
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.base.config import IDENTITY_FILE, Identity, parse_identity, save_identity
from ftweb.bridge.base.disk import delete_paths, make_storage_error
from ftweb.bridge.base.layout import OnRestore, find_paths
from ftweb.bridge.base.private import DATABASE_FILE, write_private
from ftweb.bridge.data.database import is_in_use, read_database
from ftweb.bridge.data.survey import list_required_files, survey_files
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.sqlite import SqliteStorage, make_in_use_error
from ftweb.bridge.rescue.histories import (
    has_more_work,
    has_work,
    ignore_epochs,
    read_history,
    set_aside_history,
)
from ftweb.errors import StorageError
from ftweb.limits import SETTLE_SECONDS
from ftweb.rejoin.set_aside import OwnWork
from ftweb.rejoin.survivor import own_work
from ftweb.rejoin.tab_copy import TabCopy

_RESCUED: Final = "rescued"


def read_keys(data_dir: Path) -> Identity | None:
    """Return a data directory's keys, or None if it has none that can be read."""
    with suppress(OSError):
        return parse_identity((data_dir / IDENTITY_FILE).read_bytes())
    return None


def is_just_rescued(data_dir: Path) -> bool:
    """Return whether a class was rescued into this directory within the time of a lesson."""
    with suppress(OSError, ValueError):
        return 0 <= time.time() - int((data_dir / _RESCUED).read_bytes()) < SETTLE_SECONDS
    return False


def set_aside_installation(source: Path, data_dir: Path) -> Path | None:
    """Copy another installation's data to the set-aside data of ``data_dir``, if it has any work.

    Return the new folder. May raise ``StorageError``.
    """
    own = read_history(source)
    if own is None or not has_work(own):
        return None
    last = own.machine.lineage.work.last
    work = OwnWork(changes=last.count, after=0, last=last.at)
    return set_aside_history(own.saved, work, source=source, data_dir=data_dir)


def take_over(
    copy: TabCopy, keys: Identity, data_dir: Path, histories: Mapping[Path, TabCopy]
) -> list[Path]:
    """Make a class the data of a directory. Return the folders that have the laptop's own work.

    Args:
        histories: this laptop's replicas of the same server, by their directories. Those in other
            directories stay as they are, and lend their files.

    Raises:
        StorageError: a bridge uses the directory, or it cannot be written.
    """
    if is_in_use(data_dir):
        raise make_in_use_error(data_dir)
    # A replica here that has all of the class may also have what the phones have not heard of.
    complete = (one for one in histories.values() if not has_more_work(copy.summary, one.summary))
    winner = max(complete, key=lambda one: one.progress, default=copy)
    ahead = {
        source: own
        for source, own in histories.items()
        if has_more_work(own.summary, winner.summary)
    }
    try:
        folders = _vacate_unless_same_server(data_dir, keys)
        save_identity(data_dir, keys)
        for source, own in ahead.items():
            work = own_work(own.summary, winner.summary)
            folders.append(set_aside_history(own.saved, work, source=source, data_dir=data_dir))
        ignore_epochs(data_dir, [own.summary for own in ahead.values()], winner.summary)
        if winner is not histories.get(data_dir) or not (data_dir / DATABASE_FILE).exists():
            _replace_replica(data_dir, winner, is_set_aside=data_dir in ahead)
        # A phone that was slower may still bring what came after a copy that had nothing new.
        set_catch_up(data_dir, after=None if winner is copy else 0)
        write_private(data_dir / _RESCUED, b"%d" % time.time())
        chunks = Chunks(data_dir, also=[one for one in histories if one != data_dir], mends=True)
        survey_files(list_required_files(winner.machine.state, chunks), chunks)
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    return folders


def _vacate_unless_same_server(data_dir: Path, keys: Identity) -> list[Path]:
    """Move damaged data, or another installation's, out of the way. Return where it is."""
    if not has_data(data_dir):
        return []
    found = read_keys(data_dir)
    if found is None or _is_damaged(data_dir):
        return [move_to_replaced(data_dir)]
    if (found.guid, found.presenter_token) == (keys.guid, keys.presenter_token):
        return []
    if (folder := set_aside_installation(data_dir, data_dir)) is None:
        move_to_replaced(data_dir)  # it has no work, but somebody may want its keys
        return []
    if (data_dir / "audit").is_dir():
        (data_dir / "audit").rename(folder / "audit")
    clear_data(data_dir)
    return [folder]


def _is_damaged(data_dir: Path) -> bool:
    with suppress(StorageError), read_database(data_dir) as database:
        return bool(database.loss)
    return True


def _replace_replica(data_dir: Path, winner: TabCopy, *, is_set_aside: bool) -> None:
    with SqliteStorage(data_dir / DATABASE_FILE) as storage:
        if is_set_aside:  # a web app's journal would run a part of that work again
            delete_paths(find_paths(data_dir, lambda row: row.restore is OnRestore.DELETED))
        elif storage.load() is not None:
            FolderKeeper(storage, data_dir).back_up_replica()
        storage.replace(winner.saved, storage.load_backlog())
