"""Takes automatic backups, the *dated copies*, and deletes them when they expire.

They are in the folder ``copies`` of the data directory.

- A dated copy has the state and the keys, but of the shared files only those of the archive. Its
  name begins with a number that gives the order, since the date may come from a wrong clock.
- Copies still hold what the app has since deleted, so they expire after COPY_EXPIRY_DAYS. Whatever
  the clock says, the newest undamaged one stays.
- A copy with *transient* data, such as who gave an anonymous answer, goes as soon as there is a
  later one without any.
- A copy from before an upgrade (:mod:`.upgrade`) expires in the same way. Its days count from the
  date in the name of an empty file beside it, its *expiry mark*. A copy may lack its mark, as
  after a crash between the two. It then gets one, with a warning and the full time to save it.
"""

from __future__ import annotations

import asyncio
import logging
import tempfile
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from ftweb.bridge.backups.backup import BackupInfo, open_backup, write_backup
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.disk import delete_paths
from ftweb.bridge.base.layout import (
    APP_BUNDLE,
    COPY_EXPIRY_DAYS,
    DATED_COPY,
    EXPIRY_MARK,
    UPGRADE_COPY,
    Expiry,
    find_half_written,
    find_paths,
)
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, FILE_MODE
from ftweb.bridge.data.checked import WaitForLedger, read_ledger
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.limits import COPIES_DAYS, COPIES_RECENT, COPY_SECONDS

_log = logging.getLogger(__name__)

COPIES: Final = "copies"

_NUMBER: Final = slice(0, 6)
_DAY: Final = slice(7, 17)
_SINCE: Final = ".expiring-since-"
_ERASE_DELAY_SECONDS: Final = 2
"""Ending a class takes several steps, and none should wait for the database to be rewritten."""
_EXPIRY_SECONDS: Final = COPY_EXPIRY_DAYS * 86_400


def list_dated_copies(data_dir: Path) -> list[Path]:
    """Return the paths of the dated copies, the newest first."""
    return find_paths(data_dir, lambda row: row is DATED_COPY)[::-1]


def find_newest_copy(data_dir: Path, *, whole: bool = False) -> tuple[Path, BackupInfo] | None:
    """Return the path and description of the newest undamaged copy, or None.

    With ``whole``, copies that lack an archived value are skipped too.
    """
    return next(_filter_undamaged(list_dated_copies(data_dir), whole=whole), None)


def _filter_undamaged(paths: Iterable[Path], *, whole: bool) -> Iterator[tuple[Path, BackupInfo]]:
    """Yield the undamaged backups; with ``whole``, only those that lack no archived value."""
    for path in paths:
        try:
            with open_backup(path) as backup:
                if whole and backup.about.lost:
                    continue
                backup.verify()
        except StorageError:
            continue
        yield path, backup.about


def _list_transient(paths: Iterable[Path], saves: int) -> list[Path]:
    """Return the copies with transient data that a database with so many saves has overtaken.

    One that was restored from an earlier backup has not: such a copy may be the last of a class.
    """
    found = []
    for path in paths:
        with suppress(StorageError), open_backup(path) as backup:
            if backup.about.transient and backup.about.saves <= saves:
                found.append(path)
    return found


def add_copy(data_dir: Path, *, database: Path, saves: int, ledger: bytes | None = None) -> None:
    """Write a new dated copy, and delete those that are no longer needed.

    The COPIES_RECENT newest stay, and so does the last copy of each of COPIES_DAYS days.

    Raises:
        OSError, StorageError: it cannot be written.
    """
    older = list_dated_copies(data_dir)
    number = int(older[0].name[_NUMBER]) + 1 if older else 1
    path = data_dir / COPIES / time.strftime(f"{number:06}-%Y-%m-%d-%H%M.zip")
    path.parent.mkdir(DIRECTORY_MODE, exist_ok=True)
    write_backup(path, data_dir, database=database, saves=saves, shared=False, ledger=ledger)
    days: set[str] = set()
    surplus = [] if _list_transient([path], saves) else _list_transient(older, saves)
    for place, copy in enumerate([path, *(one for one in older if one not in surplus)]):
        day = copy.name[_DAY]
        if day not in days and len(days) < COPIES_DAYS:
            days.add(day)
        elif place >= COPIES_RECENT:
            surplus.append(copy)
    _delete_copies(data_dir, surplus)


def start_expiry(copy: Path) -> None:
    """Create the expiry mark of an upgrade's copy, with today's date. May raise ``OSError``."""
    copy.with_name(copy.name + _SINCE + time.strftime("%Y-%m-%d")).touch(FILE_MODE)


def drop_expired(data_dir: Path) -> None:
    """Delete the copies that have expired, except the newest undamaged one."""
    last = time.strftime("%Y-%m-%d", time.localtime(max(0, time.time() - _EXPIRY_SECONDS)))
    _delete_copies(
        data_dir, [path for path in list_dated_copies(data_dir) if path.name[_DAY] <= last]
    )
    marks = {
        mark.with_suffix(""): mark for mark in find_paths(data_dir, lambda row: row is EXPIRY_MARK)
    }
    upgrades = find_paths(data_dir, lambda row: row is UPGRADE_COPY)
    for path in set(upgrades) - marks.keys():
        with suppress(OSError):
            start_expiry(path)
            _log.warning(
                "%s may hold deleted data, and will be deleted in %d days. To keep it, move it "
                "elsewhere.",
                path,
                COPY_EXPIRY_DAYS,
            )
    if expired := {path for path, mark in marks.items() if mark.suffix <= _SINCE + last}:
        for path in expired - _find_irreplaceable(data_dir, upgrades):
            with suppress(OSError):  # it is being read on Windows
                if path.exists():
                    path.unlink()
                    _log.info("Deleted %s, which may have held deleted data.", path)
                marks[path].unlink()


def _find_irreplaceable(data_dir: Path, upgrades: list[Path]) -> set[Path]:
    """Return the copies from before upgrades that must stay although they have expired.

    These are the newest undamaged one and the newest that lacks no archived value, unless a dated
    copy is as good and as recent.
    """
    found = set()
    for whole in (False, True):
        good = [(about.taken, path) for path, about in _filter_undamaged(upgrades, whole=whole)]
        dated = find_newest_copy(data_dir, whole=whole)
        if good and (dated is None or dated[1].taken < max(good)[0]):
            found.add(max(good)[1])
    return found


def drop_old_bundles(data_dir: Path, sha256: str) -> None:
    """Delete a second laptop's other versions of the app, once it has had this one for a month.

    Until then, ``ftweb open`` can tell from them that set-aside data may be older than its app.
    """
    bundles = find_paths(data_dir, lambda row: row is APP_BUNDLE)
    for current in (path for path in bundles if sha256.startswith(path.stem.removeprefix("app-"))):
        if time.time() - current.stat().st_mtime >= _EXPIRY_SECONDS:
            delete_paths(set(bundles) - {current})


def _delete_copies(data_dir: Path, copies: list[Path]) -> None:
    """Delete these copies, except the newest undamaged one and the newest that lacks no value."""
    if copies and (newest := find_newest_copy(data_dir)):
        whole = find_newest_copy(data_dir, whole=True) if newest[1].lost else None
        for path in set(copies) - {newest[0], (whole or newest)[0]}:
            with suppress(OSError):  # it is being read on Windows, or another thread was faster
                path.unlink()


def _drop_leftovers(data_dir: Path) -> None:
    """Delete what a crash has left half written, and whatever else expires at a start."""
    expired = find_paths(data_dir, lambda row: row.expiry is Expiry.AT_START)
    for path in (*find_half_written(data_dir), *expired):
        with suppress(OSError):
            delete_paths([path])


class Copier:
    """Takes a running bridge's dated copies: at the start, every COPY_SECONDS, and at the end.

    At the same times it erases deleted rows from the database's file, and deletes expired copies.
    When the replica has dropped its log to forget something, it erases those rows at once.
    """

    def __init__(self, storage: SqliteStorage, config: BridgeConfig) -> None:
        self._storage = storage
        self._data_dir = config.data_dir
        self._is_enabled = config.copies
        self._joined_bundle = config.bundle if config.app_dir is None else None
        self._saves_at_copy = self._saves_at_scrub = 0
        self._writing = threading.Lock()

    async def run(self, wait_for_ledger: WaitForLedger, has_forgotten: asyncio.Event) -> None:
        """Take a copy whenever the data has changed, until cancelled."""
        with suppress(OSError):
            _drop_leftovers(self._data_dir)
        while True:
            self._scrub()
            if self._is_due():
                await wait_for_ledger()
                with self._warn_on_failure():
                    loop = asyncio.get_running_loop()
                    # Even if the bridge stops now, the thread must run: it removes the folder.
                    await asyncio.shield(
                        loop.run_in_executor(None, self._write, *self._copy_database())
                    )
            await asyncio.to_thread(self._drop_expired)
            with suppress(TimeoutError):
                async with asyncio.timeout(COPY_SECONDS):
                    await self._erase_forgotten(has_forgotten)

    async def _erase_forgotten(self, has_forgotten: asyncio.Event) -> None:
        """Erase what the replica forgets. Returns if a copy may have it too."""
        while True:
            await has_forgotten.wait()
            await asyncio.sleep(_ERASE_DELAY_SECONDS)
            has_forgotten.clear()
            copies = list_dated_copies(self._data_dir)
            if await asyncio.to_thread(_list_transient, copies, self._storage.saves):
                return
            self._scrub()

    def close(self) -> None:
        """Take the last copy."""
        self._scrub()
        if self._is_due():
            with self._warn_on_failure():
                self._write(*self._copy_database())
        self._drop_expired()

    def _drop_expired(self) -> None:
        with self._writing, suppress(OSError):  # the next round tries again
            drop_expired(self._data_dir)
            if self._joined_bundle is not None:
                drop_old_bundles(self._data_dir, self._joined_bundle.sha256)

    def _scrub(self) -> None:
        if self._storage.saves > self._saves_at_scrub and not self._storage.failed:
            try:
                self._storage.scrub()
                self._saves_at_scrub = self._storage.saves
            except StorageError as error:
                _log.warning("Deleted data stays in the database for now. %s", error.message)

    def _is_due(self) -> bool:
        return (
            self._is_enabled
            and self._storage.saves > self._saves_at_copy
            and not self._storage.failed
        )

    def _copy_database(self) -> tuple[tempfile.TemporaryDirectory[str], int, bytes | None]:
        """Copy the database into a temporary folder. Return that, its saves, and its ledger."""
        ledger = read_ledger(self._data_dir)
        folder = tempfile.TemporaryDirectory(prefix="ftweb-")
        try:
            self._storage.copy_to(Path(folder.name, DATABASE_FILE))
        except StorageError:
            folder.cleanup()
            raise
        return folder, self._storage.saves, ledger

    def _write(
        self, folder: tempfile.TemporaryDirectory[str], saves: int, ledger: bytes | None
    ) -> None:
        """Make a dated copy of the database in a temporary folder, and remove that folder."""
        with folder, self._writing:
            if saves > self._saves_at_copy:
                database = Path(folder.name, DATABASE_FILE)
                add_copy(self._data_dir, database=database, saves=saves, ledger=ledger)
                self._saves_at_copy = saves

    @contextmanager
    def _warn_on_failure(self) -> Iterator[None]:
        try:
            yield
        except (OSError, StorageError) as error:
            _log.warning("No dated copy of the data could be taken: %s", error)
