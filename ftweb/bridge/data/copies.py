"""Dated copies of a bridge's state and keys, in the folder ``copies`` of its data directory.

- They are backups that have no shared files but the archive's. Their names begin with a number
  that gives their order, since the date may come from a wrong clock.
- They hold what the app has deleted, so they expire after KEPT_DAYS. Whatever the clock says, the
  newest good one stays.
- A copy from before an upgrade is the only way back. Its days count only from when an item has
  left the archive. An empty file beside it has that day in its name.
"""

from __future__ import annotations

import asyncio
import logging
import shutil
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.private import DATABASE_FILE, FILE, FOLDER
from ftweb.bridge.data.backup import BackupInfo, open_backup, write_backup
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.limits import COPIES_DAYS, COPIES_RECENT, COPY_SECONDS

_log = logging.getLogger(__name__)

COPIES: Final = "copies"

KEPT_DAYS: Final = 30

_NAME: Final = "######-####-##-##-####.zip".replace("#", "[0-9]")
_NUMBER: Final = slice(0, 6)
_DAY: Final = slice(7, 17)
_BEFORE_UPGRADE: Final = "before-version-*.zip"
_SINCE: Final = ".expiring-since-"


def dated_copies(data_dir: Path) -> list[Path]:
    """The newest first."""
    return sorted((data_dir / COPIES).glob(_NAME), reverse=True)


def newest_copy(data_dir: Path, *, whole: bool = False) -> tuple[Path, BackupInfo] | None:
    """The newest copy that is not damaged. If ``whole``, it has lost no archived value either."""
    for path in dated_copies(data_dir):
        with suppress(StorageError), open_backup(path) as backup:
            if whole and backup.about.lost:
                continue
            backup.verify()
            return path, backup.about
    return None


def add_copy(data_dir: Path, *, database: Path, saves: int) -> None:
    """Add a copy, and delete those that are no longer needed.

    Raises:
        OSError, StorageError: it cannot be written.
    """
    older = dated_copies(data_dir)
    number = int(older[0].name[_NUMBER]) + 1 if older else 1
    path = data_dir / COPIES / time.strftime(f"{number:06}-%Y-%m-%d-%H%M.zip")
    path.parent.mkdir(FOLDER, exist_ok=True)
    write_backup(path, data_dir, database=database, saves=saves, shared=False)
    days: set[str] = set()
    surplus = []
    for place, copy in enumerate([path, *older]):
        day = copy.name[_DAY]
        if day not in days and len(days) < COPIES_DAYS:
            days.add(day)
        elif place >= COPIES_RECENT:
            surplus.append(copy)
    _drop(data_dir, surplus)


def note_deletion(data_dir: Path) -> None:
    """An item has left the archive, so the copies from before an upgrade begin to expire."""
    expiring = {mark.stem for mark in _marks(data_dir)}
    for path in (data_dir / COPIES).glob(_BEFORE_UPGRADE):
        if path.name not in expiring:
            with suppress(OSError):
                path.with_name(path.name + _SINCE + time.strftime("%Y-%m-%d")).touch(FILE)
                _log.warning(
                    "%s may hold what has just left the archive, and will be deleted in %d days. "
                    "To keep it, move it elsewhere.",
                    path,
                    KEPT_DAYS,
                )


def drop_expired(data_dir: Path) -> None:
    """Delete the copies whose KEPT_DAYS are over."""
    last = time.strftime("%Y-%m-%d", time.localtime(max(0, time.time() - KEPT_DAYS * 86_400)))
    _drop(data_dir, [path for path in dated_copies(data_dir) if path.name[_DAY] <= last])
    for mark in _marks(data_dir):
        if mark.suffix <= _SINCE + last and newest_copy(data_dir, whole=True):
            with suppress(OSError):
                if (path := mark.with_suffix("")).exists():
                    path.unlink()
                    _log.info("Deleted %s, which may have held deleted data.", path)
                mark.unlink()


def _marks(data_dir: Path) -> list[Path]:
    return list((data_dir / COPIES).glob(f"{_BEFORE_UPGRADE}{_SINCE}*"))


def _drop(data_dir: Path, copies: list[Path]) -> None:
    if copies and (newest := newest_copy(data_dir)):
        whole = newest_copy(data_dir, whole=True) if newest[1].lost else None
        for path in set(copies) - {newest[0], (whole or newest)[0]}:
            with suppress(OSError):  # it is being read on Windows, or another thread was faster
                path.unlink()


def _drop_leftovers(data_dir: Path) -> None:
    """Delete what a crash has left half written."""
    for path in (data_dir / COPIES).glob(".*.zip.????????"):
        path.unlink()
    for path in data_dir.glob(".restoring.*"):
        shutil.rmtree(path)


class Copier:
    """Takes a running bridge's copies: at the start, every COPY_SECONDS, and at the end. It
    scrubs the database at the same times."""

    def __init__(self, storage: SqliteStorage, config: BridgeConfig) -> None:
        self._storage = storage
        self._data_dir = config.data_dir
        self._wanted = config.copies
        self._copied = self._scrubbed = 0
        self._writing = threading.Lock()

    async def run(self) -> None:
        with suppress(OSError):
            _drop_leftovers(self._data_dir)
        while True:
            self._scrub()
            if self._is_due():
                with self._attempt():
                    loop = asyncio.get_running_loop()
                    # Even if the bridge stops now, the thread must run: it removes the folder.
                    await asyncio.shield(loop.run_in_executor(None, self._write, *self._take()))
            elif self._copied:
                await asyncio.to_thread(drop_expired, self._data_dir)
            await asyncio.sleep(COPY_SECONDS)

    def close(self) -> None:
        """Take the last copy."""
        self._scrub()
        if self._is_due():
            with self._attempt():
                self._write(*self._take())

    def _scrub(self) -> None:
        if self._storage.saves > self._scrubbed and not self._storage.failed:
            try:
                self._storage.scrub()
                self._scrubbed = self._storage.saves
            except StorageError as error:
                _log.warning("Deleted data stays in the database for now. %s", error.message)

    def _is_due(self) -> bool:
        return self._wanted and self._storage.saves > self._copied and not self._storage.failed

    def _take(self) -> tuple[tempfile.TemporaryDirectory[str], int]:
        folder = tempfile.TemporaryDirectory(prefix="ftweb-")
        try:
            self._storage.copy_to(Path(folder.name, DATABASE_FILE))
        except StorageError:
            folder.cleanup()
            raise
        return folder, self._storage.saves

    def _write(self, folder: tempfile.TemporaryDirectory[str], saves: int) -> None:
        with folder, self._writing:
            if saves > self._copied:
                add_copy(self._data_dir, database=Path(folder.name, DATABASE_FILE), saves=saves)
                self._copied = saves
                drop_expired(self._data_dir)

    @contextmanager
    def _attempt(self) -> Iterator[None]:
        try:
            yield
        except (OSError, StorageError) as error:
            _log.warning("No dated copy of the data could be taken: %s", error)
