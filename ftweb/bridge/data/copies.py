"""Dated copies of a bridge's state and keys, in the folder ``copies`` of its data directory.

They are backups without the shared files. Their names begin with a number that gives their order,
since the date may come from a wrong clock.
"""

from __future__ import annotations

import asyncio
import logging
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.private import DATABASE_FILE, FOLDER
from ftweb.bridge.data.backup import BackupInfo, open_backup, write_backup
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.limits import COPIES_DAYS, COPIES_RECENT, COPY_SECONDS

_log = logging.getLogger(__name__)

COPIES: Final = "copies"

_NAME: Final = "######-####-##-##-####.zip".replace("#", "[0-9]")
_NUMBER: Final = slice(0, 6)
_DAY: Final = slice(7, 17)


def dated_copies(data_dir: Path) -> list[Path]:
    """The newest first."""
    return sorted((data_dir / COPIES).glob(_NAME), reverse=True)


def newest_copy(data_dir: Path) -> tuple[Path, BackupInfo] | None:
    """The newest copy that is not damaged."""
    for path in dated_copies(data_dir):
        with suppress(StorageError), open_backup(path) as backup:
            backup.verify()
            return path, backup.about
    return None


def add_copy(data_dir: Path, *, database: Path, saves: int) -> None:
    """Add a copy, and delete those that are no longer needed.

    Raises:
        OSError: it cannot be written.
    """
    older = dated_copies(data_dir)
    number = int(older[0].name[_NUMBER]) + 1 if older else 1
    path = data_dir / COPIES / time.strftime(f"{number:06}-%Y-%m-%d-%H%M.zip")
    path.parent.mkdir(FOLDER, exist_ok=True)
    write_backup(path, data_dir, database=database, saves=saves, shared=False)
    days: set[str] = set()
    for place, copy in enumerate([path, *older]):
        day = copy.name[_DAY]
        if day not in days and len(days) < COPIES_DAYS:
            days.add(day)
        elif place >= COPIES_RECENT:
            copy.unlink()


class Copier:
    """Takes a running bridge's copies: at the start, every COPY_SECONDS, and at the end."""

    def __init__(self, storage: SqliteStorage, config: BridgeConfig) -> None:
        self._storage = storage
        self._data_dir = config.data_dir
        self._wanted = config.copies
        self._copied = 0
        self._writing = threading.Lock()

    async def run(self) -> None:
        while True:
            if self._is_due():
                with self._attempt():
                    loop = asyncio.get_running_loop()
                    # Even if the bridge stops now, the thread must run: it removes the folder.
                    await asyncio.shield(loop.run_in_executor(None, self._write, *self._take()))
            await asyncio.sleep(COPY_SECONDS)

    def close(self) -> None:
        """Take the last copy."""
        if self._is_due():
            with self._attempt():
                self._write(*self._take())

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

    @contextmanager
    def _attempt(self) -> Iterator[None]:
        try:
            yield
        except (OSError, StorageError) as error:
            _log.warning("No dated copy of the data could be taken: %s", error)
