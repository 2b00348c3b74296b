"""Stores a bridge's replica in SQLite.

- Each save is one transaction, and is on the disk when the call returns (write-ahead log,
  ``synchronous=FULL``). The driver saves once in each turn, so a class that votes at once costs a
  few flushes, not hundreds. On a virtual disk (ext4, two busy cores) a save takes 2 to 6 ms, and
  18 ms at the 99th percentile, for 1 entry as for 50. ``NORMAL`` would take 0.1 ms, but lose
  acknowledged votes if the power fails.
- Every row has a checksum over its kind, its index and its content. This reveals rows that were
  damaged, swapped or left over.
- A damaged file is not used at all, not even in part (:class:`DamageError`). An empty log under a
  known identity would be worse than none.
- A save that fails, on a full disk for example, saves nothing (``storage_failed``). After that
  none is tried while the disk is nearly full, or the replica would stop and go on at each write.
- Only one process can open the file; others are refused at once.
- SQLite takes a write-ahead log that was cut short for one whose last writes never finished. So
  the saves are counted twice: in the database, and afterwards in a small file beside it. That file
  is not flushed. It may lag after a power cut, but is ahead only if saves were lost.
"""

from __future__ import annotations

import hashlib
import math
import shutil
import sqlite3
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import BinaryIO, Final, NamedTuple

import msgspec

from ftweb.bridge.base.disk import NEARLY_FULL_BYTES, is_full, make_storage_error, sqlite_code
from ftweb.bridge.base.private import DATABASE_FILE as DATABASE_FILE
from ftweb.bridge.base.private import FILE_MODE
from ftweb.bridge.replica.migration import upgrade_backlog_item, upgrade_replica, upgrade_tables
from ftweb.errors import StorageError
from ftweb.raft import Entry, HardState, Snapshot
from ftweb.replica.storage import Durable, Saved

WAL_BYTES: Final = 8 * 1024 * 1024

_APPLICATION_ID: Final = 0x66747762  # "ftwb"
_SCHEMA_VERSION: Final = 2

_SCHEMA: Final = """
CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT NOT NULL, checksum BLOB NOT NULL) WITHOUT ROWID;
CREATE TABLE log (
    idx INTEGER PRIMARY KEY, value TEXT NOT NULL, checksum BLOB NOT NULL
);
CREATE TABLE replays (
    idx INTEGER PRIMARY KEY, value TEXT NOT NULL, checksum BLOB NOT NULL
);
CREATE TABLE saves AS SELECT 0 AS count;
"""


class DamageError(StorageError):
    """The database fails its checks. ``complaint`` says how."""

    code = "storage_untrusted"

    def __init__(self, path: Path, complaint: str) -> None:
        super().__init__(f"The saved replica {path} failed its checks: {complaint}.")
        self.complaint = complaint


class SaveCount(NamedTuple):
    """How many saves a database must have, and the last one's time in seconds since 1970."""

    saves: int
    at: int


def read_save_count(path: Path) -> SaveCount | None:
    """Read the count of saves beside a database. Return None if there is none."""
    try:
        return SaveCount(*map(int, _count_file(path).read_bytes().split()))
    except OSError, ValueError, TypeError:
        return None


def _count_file(path: Path) -> Path:
    return path.with_name(f"{path.name}-saves")


def make_in_use_error(folder: Path) -> StorageError:
    """Return the error for a data directory that another bridge uses."""
    return StorageError(
        f"{folder} is in use: another `ftweb run` or `ftweb bridge` uses that data directory. Stop "
        "it, or choose another directory with --data."
    )


class SqliteStorage(Durable):
    """The replica's database. Use as a context manager, or call :meth:`close`.

    Args:
        path: the database file; made if it is missing.

    Raises:
        StorageError: ``storage_failed``: it cannot be opened, or another process has it;
            ``storage_untrusted``: it is damaged, or not an ftweb replica.
    """

    def __init__(self, path: Path) -> None:
        self._path = path
        self.failed = False
        """The last save failed."""
        self._count: BinaryIO | None = None
        try:
            self._db = self._open()
        except sqlite3.OperationalError as error:
            if sqlite_code(error) in (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED):
                raise make_in_use_error(path.parent) from error
            raise make_storage_error(path.parent, error) from error
        with self._detect_damage():
            self.saves = self._saves()
        if path.is_file():  # the simulator's may be in memory
            with suppress(OSError):
                _count_file(path).touch(FILE_MODE)
                self._count = _count_file(path).open("r+b", buffering=0)
        self._note_saves()

    @staticmethod
    def in_memory(copy: Path) -> SqliteStorage:
        """Load a copy from :meth:`copy_to`, which stays as it is.

        Raises:
            DamageError: it cannot be read.
        """
        storage = SqliteStorage(Path(":memory:"))
        storage._path = copy
        with storage._detect_damage(), closing(sqlite3.connect(copy)) as source:
            source.backup(storage._db)
            storage.saves = storage._saves()
        return storage

    def _saves(self) -> int:
        return int(self._db.execute("SELECT total(count) FROM saves").fetchone()[0])

    def _open(self) -> sqlite3.Connection:
        db = sqlite3.connect(self._path, isolation_level=None, timeout=0.5)
        try:
            tables = db.execute("SELECT count(*) FROM sqlite_schema").fetchone()[0]
            if tables:
                self._check_kind(db)  # first, so that somebody else's file stays as it is
            with suppress(OSError):  # an in-memory database has no file
                self._path.chmod(FILE_MODE)  # SQLite copies the mode to its journal files
            db.execute("PRAGMA locking_mode=EXCLUSIVE")
            db.execute("PRAGMA journal_mode=WAL")
            db.execute("PRAGMA synchronous=FULL")
            db.execute("PRAGMA fullfsync=ON")  # on macOS a plain fsync stops at the drive's cache
            db.execute("PRAGMA cache_size=-256")  # KiB: the log is read only at the start
            db.execute(f"PRAGMA journal_size_limit={WAL_BYTES}")
            db.execute("BEGIN IMMEDIATE")  # takes the lock, which is then kept
            if not tables:
                for statement in _SCHEMA.split(";"):
                    db.execute(statement)
                db.execute(f"PRAGMA application_id={_APPLICATION_ID}")
            upgrade_tables(db)
            db.execute(f"PRAGMA user_version={_SCHEMA_VERSION}")
            db.execute("COMMIT")
        except sqlite3.OperationalError:
            db.close()
            raise
        except sqlite3.DatabaseError as error:
            db.close()
            raise DamageError(self._path, str(error)) from error
        except StorageError:
            db.close()
            raise
        return db

    def _check_kind(self, db: sqlite3.Connection) -> None:
        if db.execute("PRAGMA application_id").fetchone()[0] != _APPLICATION_ID:
            raise StorageError(
                f"{self._path} is not a replica of ftweb; give another data directory.",
                code="storage_untrusted",
            )
        version = db.execute("PRAGMA user_version").fetchone()[0]
        if not 1 <= version <= _SCHEMA_VERSION:
            raise StorageError(
                f"{self._path} was written by another version of ftweb (schema {version}, this"
                f" one has {_SCHEMA_VERSION}). Use that version, or give another data directory.",
                code="storage_untrusted",
            )

    def __enter__(self) -> SqliteStorage:
        return self

    def __exit__(self, *exc: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the file; everything saved is in it."""
        self._db.close()
        if self._count is not None:
            self._count.close()

    # --- reading ----------------------------------------------------------------------------

    def load(self) -> Saved | None:
        with self._detect_damage():
            saved = self._load()
        return saved and upgrade_replica(saved)

    def _load(self) -> Saved | None:
        complaint = self._db.execute("PRAGMA quick_check(1)").fetchone()[0]
        if complaint != "ok":
            raise ValueError(complaint)
        meta: dict[str, str] = {}
        for key, value, checksum in self._db.execute("SELECT key, value, checksum FROM meta"):
            _verify(f"meta {key}", value, checksum)
            meta[key] = value
        entries = []
        for idx, value, checksum in self._db.execute(
            "SELECT idx, value, checksum FROM log ORDER BY idx"
        ):
            _verify(f"log {idx}", value, checksum)
            entry = msgspec.json.decode(value, type=Entry)
            if entry.index != idx:
                raise ValueError(f"row {idx} of the log holds entry {entry.index}")
            entries.append(entry)
        if not meta:
            if entries:
                raise ValueError("it has log entries but no epoch")
            return None
        snapshot = (
            msgspec.json.decode(meta["snapshot"], type=Snapshot) if "snapshot" in meta else None
        )
        hard_state = (
            msgspec.json.decode(meta["hard_state"], type=HardState)
            if "hard_state" in meta
            else None
        )
        expected = snapshot.last_index + 1 if snapshot else 1
        for entry in entries:
            if entry.index != expected:
                raise ValueError(f"entry {expected} of the log is missing")
            expected += 1
        if "epoch" not in meta:
            raise ValueError("it has no epoch")
        return Saved(
            epoch=int(meta["epoch"]),
            hard_state=hard_state,
            snapshot=snapshot,
            entries=tuple(entries),
        )

    @contextmanager
    def _detect_damage(self) -> Iterator[None]:
        """Close the database and raise :class:`DamageError` if the block finds damage."""
        try:
            yield
        except (sqlite3.DatabaseError, msgspec.MsgspecError, ValueError) as error:
            SqliteStorage.close(self)
            raise DamageError(self._path, str(error)) from error

    # --- writing ----------------------------------------------------------------------------

    def save(self, new: Saved) -> None:
        with self._transaction():
            epoch = self._db.execute("SELECT value FROM meta WHERE key = 'epoch'").fetchone()
            if epoch is None or epoch[0] != str(new.epoch):
                self._begin(new.epoch)
            self._add(new)

    def _begin(self, epoch: int) -> None:
        self._db.execute("DELETE FROM log")
        self._db.execute("DELETE FROM meta")
        self._put("epoch", str(epoch))

    def _add(self, new: Saved) -> None:
        if new.hard_state is not None:
            self._put("hard_state", _encode(new.hard_state))
        if new.snapshot is not None:
            self._db.execute("DELETE FROM log")
            self._put("snapshot", _encode(new.snapshot))
        if new.entries:
            self._db.execute("DELETE FROM log WHERE idx >= ?", (new.entries[0].index,))
            self._db.executemany(
                "INSERT INTO log (idx, value, checksum) VALUES (?, ?, ?)",
                (_log_row(entry) for entry in new.entries),
            )

    def compact(self, snapshot: Snapshot) -> None:
        with self._transaction():
            self._put("snapshot", _encode(snapshot))
            self._db.execute("DELETE FROM log WHERE idx <= ?", (snapshot.last_index,))

    # --- requests to replay -----------------------------------------------------------------

    def replace(self, saved: Saved, replays: Sequence[str]) -> None:
        with self._transaction():
            self._begin(saved.epoch)
            self._add(saved)
            self._db.execute("DELETE FROM replays")
            self._add_replays(0, replays)

    def append_backlog(self, replays: Sequence[str]) -> None:
        with self._transaction():
            (last,) = self._db.execute("SELECT coalesce(max(idx), -1) FROM replays").fetchone()
            self._add_replays(last + 1, replays)

    def _add_replays(self, first: int, replays: Sequence[str]) -> None:
        self._db.executemany(
            "INSERT INTO replays (idx, value, checksum) VALUES (?, ?, ?)",
            ((i, value, _checksum(f"replay {i}", value)) for i, value in enumerate(replays, first)),
        )

    def load_backlog(self) -> list[str]:
        found = []
        with self._detect_damage():
            for idx, value, checksum in self._db.execute(
                "SELECT idx, value, checksum FROM replays ORDER BY idx"
            ):
                _verify(f"replay {idx}", value, checksum)
                found.append(upgrade_backlog_item(value))
        return found

    def trim_backlog(self, count: int) -> None:
        with self._transaction():
            self._db.execute(
                "DELETE FROM replays WHERE idx IN (SELECT idx FROM replays ORDER BY idx LIMIT ?)",
                (count,),
            )

    # --- the file -----------------------------------------------------------------------------

    def scrub(self) -> None:
        """Remove deleted rows from free pages and from the write-ahead log. This rewrites the
        database, so it is not done at each save.

        Raises:
            StorageError: ``storage_failed``: there is no room for that. Nothing is lost.
        """
        try:
            self._db.execute("VACUUM")
            self._db.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        except sqlite3.Error as error:
            raise make_storage_error(self._path.parent, error) from error

    def copy_to(self, target: Path) -> None:
        """Copy the database. The process that has it open must do it this way: closing any other
        handle of the file would release the lock.

        Raises:
            StorageError: ``storage_failed``: it could not be copied.
        """
        try:
            target.touch(FILE_MODE)
            self._db.execute("VACUUM INTO ?", (str(target),))
        except (OSError, sqlite3.Error) as error:
            raise StorageError(f"The replica {self._path} could not be copied: {error}.") from error

    def has_room(self, size: int = 0) -> bool:
        """Return whether the disk could take ``size`` bytes without being nearly full."""
        free = math.inf
        with suppress(OSError):  # then only a save can tell
            usage = shutil.disk_usage(self._path.parent)
            free = usage.free if usage.total else free  # some network drives report no size
        return free - size >= NEARLY_FULL_BYTES

    def try_saving(self) -> None:
        """Make a save without content, which sets :attr:`failed` by its outcome."""
        with suppress(StorageError), self._transaction():
            pass

    @contextmanager
    def _transaction(self) -> Iterator[None]:
        if self.failed and not self.has_room():
            raise self._make_save_error("the disk is full")
        try:
            self._db.execute("BEGIN IMMEDIATE")
            yield
            self._db.execute("UPDATE saves SET count = ?", (self.saves + 1,))
            self._db.execute("COMMIT")
        except sqlite3.Error as error:
            self.failed = True
            with suppress(sqlite3.Error):
                self._db.execute("ROLLBACK")
            why = "the disk is full" if is_full(self._path.parent, error) else error
            raise self._make_save_error(why) from error
        self.failed = False
        self.saves += 1
        self._note_saves()

    def _make_save_error(self, why: object) -> StorageError:
        return StorageError(
            f"The replica {self._path} could not be saved: {why}. Nothing is acknowledged"
            " until it can be: make room on the disk, and ftweb goes on by itself."
        )

    def _note_saves(self) -> None:
        """Write the count of saves and the time to the file beside the database."""
        if self._count is not None:
            with suppress(OSError):  # a count that lags does no harm
                self._count.seek(0)
                self._count.write(b"%20d %20d\n" % (self.saves, time.time()))

    def _put(self, key: str, value: str) -> None:
        self._db.execute(
            "INSERT OR REPLACE INTO meta (key, value, checksum) VALUES (?, ?, ?)",
            (key, value, _checksum(f"meta {key}", value)),
        )


def _encode(value: object) -> str:
    return msgspec.json.encode(value).decode()


def _log_row(entry: Entry) -> tuple[int, str, bytes]:
    value = _encode(entry)
    return entry.index, value, _checksum(f"log {entry.index}", value)


def _checksum(place: str, value: str) -> bytes:
    return hashlib.blake2b(f"{place}\0{value}".encode(), digest_size=16).digest()


def _verify(place: str, value: str, checksum: bytes) -> None:
    if _checksum(place, value) != checksum:
        raise ValueError(f"the checksum of {place} is wrong")
