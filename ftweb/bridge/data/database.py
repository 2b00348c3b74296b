"""Reads a data directory's database without changing it, even while a bridge writes to it.

The files are copied, and only the copy is opened. There are two reasons. SQLite repairs a database
when it opens it, which can delete an intact write-ahead log. And a running bridge holds an
exclusive lock on the original.
"""

from __future__ import annotations

import os
import shutil
import sqlite3
import tempfile
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from ftweb.app import Machine
from ftweb.bridge.base.disk import is_full, make_storage_error, sqlite_code
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.replica.bootstrap import last_epoch, own_nodes
from ftweb.bridge.replica.sqlite import WAL_BYTES, DamageError, SqliteStorage, read_save_count
from ftweb.errors import StorageError
from ftweb.rejoin.genesis import apply_log
from ftweb.replica.storage import Saved

_ATTEMPTS: Final = 100
_WAL_HEADER: Final = 32
_FRAME_HEADER: Final = 24


@dataclass(frozen=True, kw_only=True, slots=True)
class Database:
    """What a data directory's database holds."""

    copy: Path
    """A temporary copy of the database, in one file."""
    saved: Saved | None = None
    """The snapshot and the log. None if nothing was saved, or nothing can be read."""
    machine: Machine | None = None
    """The state machine, with the whole saved log applied."""
    saves: int = 0
    loss: str = ""
    """What is wrong, as the end of a sentence such as "is empty". Empty if nothing is missing."""


@contextmanager
def read_database(data_dir: Path) -> Iterator[Database]:
    """Read and check the database. Its temporary copy is deleted when the ``with`` block ends.

    Raises:
        StorageError: it cannot be read, or is not a database of this version of ftweb.
    """
    path = data_dir / DATABASE_FILE
    try:
        with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
            yield _read(path, Path(folder, DATABASE_FILE))
    except OSError as error:
        raise make_storage_error(data_dir, error) from error


def read_machine(data_dir: Path) -> Machine | None:
    """Return the machine that a data directory has saved, or None if none can be read."""
    with suppress(StorageError), read_database(data_dir) as database:
        return database.machine
    return None


def _read(path: Path, copy: Path) -> Database:
    """Copy and open the database, and compare it with what the other files say it must hold."""
    expected = read_save_count(path)  # first, since a running bridge only adds saves
    _copy_files(path, copy)
    all_of_it = (
        f", so all that was saved until {format_time(expected.at)} is gone" if expected else ""
    )
    if not _size(copy):
        was_used = _size(_wal(copy)) or (expected.saves if expected else own_nodes(path.parent))
        how = "is empty" if copy.exists() else "is missing"
        return Database(copy=copy, loss=how + all_of_it if was_used else "")
    is_cut_off = _ends_inside_a_frame(_wal(copy))
    try:
        with SqliteStorage(copy) as storage:
            saved, saves = storage.load(), storage.saves
            storage.load_backlog()
    except DamageError as error:
        return Database(copy=copy, loss=f"is damaged ({error.complaint}){all_of_it}")
    except StorageError as error:
        raise StorageError(error.message.replace(str(copy), str(path)), code=error.code) from error
    try:
        machine = None if saved is None else apply_log(saved, Machine())
    except StorageError as error:
        return Database(copy=copy, loss=f"is damaged ({error.__cause__}){all_of_it}")
    loss = ""
    if expected is not None:
        if saves < expected.saves:
            loss = (
                f"is short: the last {expected.saves - saves} of its {expected.saves} saves are "
                f"missing, with the requests that they confirmed until {format_time(expected.at)}"
            )
    elif saved is None and last_epoch(path.parent):
        loss = "is empty"
    elif is_cut_off:
        loss = "is short: its write-ahead log was cut off, so the last requests may be missing"
    return Database(copy=copy, saved=saved, machine=machine, saves=saves, loss=loss)


def _copy_files(path: Path, copy: Path) -> None:
    """Copy the database and then its write-ahead log, so that the two fit together.

    The log has every page that changed during the copying, unless SQLite began the log anew. That
    changes the log's header, and then both are copied again.
    """
    for _ in range(_ATTEMPTS):
        header = _read_wal_header(_wal(path))
        for source, target in ((path, copy), (_wal(path), _wal(copy))):
            try:
                shutil.copyfile(source, target)
            except FileNotFoundError:
                target.unlink(missing_ok=True)
            except OSError as error:
                if not is_full(copy.parent, error):
                    raise
                raise StorageError(
                    f"{path} cannot be checked: the disk is full that holds "
                    f"{tempfile.gettempdir()}. Free some space."
                ) from error
        if _read_wal_header(_wal(path)) == header:
            return
    raise StorageError(f"{path} changes too quickly to be copied. Try again.")


def _ends_inside_a_frame(wal: Path) -> bool:
    """Return whether a write-ahead log was cut off at a place that no crash explains.

    A process that is killed stops writing after a frame, or after a frame's header.
    """
    size, header = _size(wal), _read_wal_header(wal)
    if size in (0, WAL_BYTES):  # SQLite itself cuts a long log to that size
        return False
    frame = _FRAME_HEADER + int.from_bytes(header[8:12])
    return size < _WAL_HEADER or (size - _WAL_HEADER) % frame not in (0, _FRAME_HEADER)


def is_in_use(data_dir: Path) -> bool:
    """Return whether a bridge is running on this directory."""
    path = (data_dir / DATABASE_FILE).absolute()
    # A running bridge has both files, and opening an empty database would delete the other one.
    if not (os.path.exists(_wal(path)) and _size(path)):  # noqa: PTH110 - this one never raises
        return False
    try:
        with closing(sqlite3.connect(f"{path.as_uri()}?mode=ro", uri=True, timeout=0)) as database:
            database.execute("PRAGMA user_version")
    except sqlite3.Error as error:
        if sqlite_code(error) == sqlite3.SQLITE_BUSY:
            return True
    with suppress(OSError):
        path.with_name(f"{path.name}-shm").unlink()  # the probe made it; bridges need none
    return False


def format_time(at: float) -> str:
    """Format seconds since 1970 for people, in this machine's time zone."""
    return time.strftime("%Y-%m-%d %H:%M", time.localtime(at))


def _wal(path: Path) -> Path:
    return path.with_name(f"{path.name}-wal")


def _read_wal_header(wal: Path) -> bytes:
    try:
        with wal.open("rb") as file:
            return file.read(_WAL_HEADER)
    except FileNotFoundError:
        return b""


def _size(path: Path) -> int:
    return path.stat().st_size if path.exists() else 0
