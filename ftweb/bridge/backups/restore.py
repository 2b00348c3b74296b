"""Restores a backup into a data directory.

Nothing in the directory changes until the whole backup is unpacked and checked. The data that it
replaces is moved to a folder ``replaced-*``.
"""

from __future__ import annotations

import os
import shutil
import tempfile
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final

from ftweb.bridge.backups.backup import open_backup
from ftweb.bridge.backups.copies import COPIES
from ftweb.bridge.backups.site_restore import fit_backup_to_site
from ftweb.bridge.base.config import IDENTITY_FILE, parse_identity
from ftweb.bridge.base.disk import delete_paths, make_storage_error
from ftweb.bridge.base.layout import NETWORK_FILE, OnRestore, find_paths, owns_top_level
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, write_private, writing_private
from ftweb.bridge.data.database import is_in_use, read_database
from ftweb.bridge.data.label import Label, save_label
from ftweb.bridge.data.survey import list_required_files, survey_files
from ftweb.bridge.replica.bootstrap import EPOCH_FILE, START_FILE, last_epoch
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.sqlite import make_in_use_error
from ftweb.errors import StorageError
from ftweb.raft.types import Json

_RESTORED: Final = "restored"


def has_data(data_dir: Path) -> bool:
    """Return whether restoring would replace anything, or raise ``StorageError``."""
    replaced = (OnRestore.MOVED, OnRestore.COPIED)
    try:
        return any(find_paths(data_dir, lambda row: row.restore in replaced))
    except OSError as error:
        raise make_storage_error(data_dir, error) from error


def restore(file: Path, data_dir: Path, *, label: Label | None = None) -> Path | None:
    """Restore a backup. Return the folder with the replaced data, or None if there was none.

    Files that it lacks are taken from the replaced data, and from a dated copy's own directory.

    Raises:
        StorageError: the backup is damaged, a bridge uses the directory, or it cannot be written.
    """
    try:
        if is_in_use(data_dir):
            raise make_in_use_error(data_dir)
        with open_backup(file) as backup:
            data_dir.mkdir(DIRECTORY_MODE, parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(prefix=".restoring.", dir=data_dir) as folder:
                unpacked = Path(folder)
                backup.unpack(unpacked)
                state = _check_unpacked(unpacked)
                set_catch_up(
                    unpacked, after=time.time() * 1000 if _has_intact_work(data_dir) else 0
                )
                if label := label or backup.about.label:
                    save_label(unpacked, label)
                fit_backup_to_site(unpacked, data_dir)
                aside = move_to_replaced(data_dir) if has_data(data_dir) else None
                delete_paths(find_paths(data_dir, lambda row: row.restore is OnRestore.DELETED))
                _move_in(unpacked, data_dir)
        beside = file.resolve().parent
        chunks = Chunks(data_dir, also=[beside.parent] if beside.name == COPIES else [], mends=True)
        survey_files(list_required_files(state, chunks), chunks)
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    return aside


def set_catch_up(data_dir: Path, *, after: float | None) -> None:
    """Note which lessons phones may bring to the restored data.

    :mod:`ftweb.bridge.rescue.catch_up` then takes a lesson only from a bridge that has started
    later than ``after``, in milliseconds since 1970. With 0 any lesson will do. None removes the
    note.
    """
    with suppress(OSError):
        if after is None:
            (data_dir / _RESTORED).unlink()
        else:
            write_private(data_dir / _RESTORED, b"%d" % after)


def read_catch_up(data_dir: Path) -> int | None:
    """Return the time that :func:`set_catch_up` has noted, or None if there is no note."""
    with suppress(OSError, ValueError):
        return int((data_dir / _RESTORED).read_bytes())
    return None


def _has_intact_work(data_dir: Path) -> bool:
    """Return whether the directory has an intact database with at least one change.

    Somebody who replaces such data wants to go back, so phones must not bring it again.
    """
    with suppress(StorageError), read_database(data_dir) as database:
        machine = None if database.loss else database.machine
        return machine is not None and machine.lineage.work.last.count > 0
    return False


def _check_unpacked(unpacked: Path) -> Json:
    """Return the state in an unpacked backup. Raise ``ValueError`` if keys or data are missing."""
    keys = unpacked / IDENTITY_FILE
    if not keys.exists() or parse_identity(keys.read_bytes()) is None:
        raise ValueError("its keys are missing")
    with read_database(unpacked) as database:
        if database.loss or database.machine is None:
            raise ValueError(f"its database {database.loss or 'is empty'}")
        return database.machine.state


def move_to_replaced(data_dir: Path) -> Path:
    """Move or copy the present data into a new folder ``replaced-*``, and return that folder."""
    prefix = time.strftime("replaced-%Y-%m-%d-%H%M-")
    aside = Path(tempfile.mkdtemp(prefix=prefix, dir=data_dir))
    copy_files(find_paths(data_dir, lambda row: row.restore is OnRestore.COPIED), data_dir, aside)
    for path in find_paths(data_dir, lambda row: row.restore is OnRestore.MOVED):
        path.replace(_make_place(aside, path.relative_to(data_dir)))
    return aside


def copy_files(paths: Iterable[Path], data_dir: Path, target: Path) -> None:
    """Copy files and folders of a data directory to the same places in another folder."""
    for path in paths:
        name = path.relative_to(data_dir)
        copy = _make_place(target, name)
        if path.is_dir():
            copy.mkdir(DIRECTORY_MODE, exist_ok=True)
            copy_files(path.iterdir(), data_dir, target)
        else:
            with suppress(FileNotFoundError):  # a running bridge has deleted it meanwhile
                _copy_file(path, copy, may_link=name.parts[0] == "files")  # these never change


def _copy_file(path: Path, copy: Path, *, may_link: bool) -> None:
    if may_link:
        with suppress(OSError):
            os.link(path, copy)
            return
    times = path.stat()  # a manifest's time says when its file may be deleted
    with path.open("rb") as source, writing_private(copy) as file:
        shutil.copyfileobj(source, file)
    os.utime(copy, (times.st_atime, times.st_mtime))


def _make_place(folder: Path, name: Path) -> Path:
    """Make the private folders that lead to ``folder / name``, and return that path."""
    for parent in reversed(name.parents):
        (folder / parent).mkdir(DIRECTORY_MODE, exist_ok=True)
    return folder / name


def clear_data(data_dir: Path) -> None:
    """Delete what a restore would replace, and the folders that this leaves empty."""
    delete_paths(find_paths(data_dir, lambda row: row.restore is not OnRestore.UNTOUCHED))
    for top in data_dir.glob("*/"):
        if owns_top_level(top.name):
            for folder, _, _ in top.walk(top_down=False):
                with suppress(OSError):
                    folder.rmdir()


def _move_in(unpacked: Path, data_dir: Path) -> None:
    """Move the files of an unpacked backup into the data directory.

    The database comes last. If the restore is interrupted, a bridge then refuses the directory
    instead of starting empty. The epoch counter is never lowered, and this machine keeps its note
    of the last start and its options for the network.
    """
    if last_epoch(data_dir) > last_epoch(unpacked):
        (unpacked / EPOCH_FILE).unlink(missing_ok=True)
    for path in sorted(unpacked.rglob("*"), key=lambda path: (path.name == DATABASE_FILE, path)):
        target = data_dir / path.relative_to(unpacked)
        if path.is_dir():
            target.mkdir(DIRECTORY_MODE, exist_ok=True)
        elif path.name not in (START_FILE, NETWORK_FILE) or not target.exists():
            path.replace(target)
