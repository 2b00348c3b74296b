"""Saves a class that only phones have as set-aside data, if a bridge goes on with its own history.

A phone that joins gives up its replica. So it waits until the replica is on the laptop's disk.

- The bridge's own data does not change.
- Several phones have the same class. Only the most advanced of those that come together is saved,
  and none that is in earlier data already.
- A phone can invent copies, so there is room for only a few. Beyond that, it goes on waiting.
- The bridge may join the phones after all, as when it had gone on alone before its restart. Their
  class is then *merged*. Only the folder of such a class is ever deleted to make room.
"""

from __future__ import annotations

import asyncio
import functools
import logging
import shutil
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Final

from ftweb.bridge.backups.set_aside import SET_ASIDE, FolderKeeper, read_set_aside_records
from ftweb.bridge.base.layout import Expiry, find_paths
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.finding import collector
from ftweb.bridge.finding.collector import ReplicaOffer
from ftweb.bridge.rescue.histories import has_more_work, read_history, set_aside_history
from ftweb.epochs import Summary
from ftweb.errors import StorageError
from ftweb.limits import SAVED_CLASSES, SAVED_CLASSES_BYTES
from ftweb.rejoin.set_aside import OwnWork

_log = logging.getLogger(__name__)

EARLIER_FOLDERS: Final = 8
"""How many of the newest folders of earlier data are searched for a class."""

RETRY_SECONDS: Final = 5.0

UNSAVED_COPIES: Final = 2
"""How many copies wait in memory while none can be saved. Further phones send theirs again."""


class ClassSaver:
    """Sets phones' copies aside, and knows which devices have to wait for that.

    Attributes:
        on_saved: called when there may be a new folder.
    """

    def __init__(self, data_dir: Path) -> None:
        self.on_saved: Callable[[], None] = lambda: None
        self._data_dir = data_dir
        self._unsaved: list[tuple[ReplicaOffer, OwnWork]] = []
        self._waiting: set[str] = set()
        self._lock = asyncio.Lock()
        self._due = 0.0
        self._problem = ""

    @property
    def is_full(self) -> bool:
        """Whether no further copy should be read for now."""
        return len(self._unsaved) >= UNSAVED_COPIES

    def is_waiting(self, device_id: str) -> bool:
        """Return whether a device's copy may not be on the disk yet."""
        return device_id in self._waiting

    def add(self, offer: ReplicaOffer, work: OwnWork) -> None:
        """Queue a copy. ``work`` is what the bridge lacks of it."""
        if not self._unsaved:
            self._due = asyncio.get_running_loop().time() + collector.GATHER_SECONDS
        self._waiting.add(offer.voucher.device_id)
        new = offer.copy.summary
        if all(has_more_work(new, one.copy.summary) for one, _ in self._unsaved):
            others = [one for one in self._unsaved if has_more_work(one[0].copy.summary, new)]
            self._unsaved = [*others, (offer, work)]

    async def save_queued(self) -> None:
        """Wait a moment for better copies, and save all. After a failure they stay queued."""
        clock = asyncio.get_running_loop().time
        if self._problem and clock() < self._due:
            return
        await asyncio.sleep(self._due - clock())
        async with self._lock:
            try:
                while self._unsaved:
                    first = self._unsaved[0]
                    await asyncio.to_thread(self._save_copy, *first)
                    self._unsaved = [one for one in self._unsaved if one is not first]
                    self.on_saved()
            except StorageError as error:
                if error.message != self._problem:
                    _log.error("Phones wait, since their class is not saved. %s", error.message)
                self._problem, self._due = error.message, clock() + RETRY_SECONDS
                return
            self._waiting.clear()
            self._problem = ""

    def _save_copy(self, offer: ReplicaOffer, work: OwnWork) -> None:
        if self._is_in_earlier_data(offer):
            return
        self._make_room()
        data_dir = self._data_dir
        folder = set_aside_history(
            offer.copy.saved, work, source=data_dir, data_dir=data_dir, from_phones=True
        )
        _log.warning(
            "Phones had a class that this laptop lacks. It is saved in %s, on the word of %s.",
            folder,
            offer.describe_sender(),
        )

    def _is_in_earlier_data(self, offer: ReplicaOffer) -> bool:
        """Return whether data that was set aside, or replaced by a restore, has all of a copy."""
        try:
            folders = find_paths(self._data_dir, lambda row: row.expiry is Expiry.BY_HAND)
            folders = [one for one in folders if (one / DATABASE_FILE).is_file()]
            folders.sort(key=lambda one: one.stat().st_mtime, reverse=True)
        except OSError:
            return False
        copy = offer.copy
        return any(
            one.machine.guid == copy.machine.guid and not has_more_work(copy.summary, one.summary)
            for one in map(read_history, folders[:EARLIER_FOLDERS])
            if one is not None
        )

    def _make_room(self) -> None:
        """Delete merged classes, oldest first, until another fits. Or raise ``StorageError``."""
        records = read_set_aside_records(self._data_dir)
        folders = [folder for folder, record in records.items() if record.from_phones]
        for folder in folders:
            if records[folder].is_merged and not _has_room(folders):
                shutil.rmtree(folder, ignore_errors=True)
        if not _has_room(folders):
            names = ", ".join(folder.name for folder in folders if folder.exists())
            raise StorageError(
                f"{self._data_dir / SET_ASIDE} has no room for another class from phones. Add "
                f"what you need from these folders, and delete them: {names}."
            )


def _has_room(folders: list[Path]) -> bool:
    """Return whether another class fits beside those of these folders that still exist."""
    files = [folder / DATABASE_FILE for folder in folders]
    sizes = [file.stat().st_size for file in files if file.is_file()]
    return len(sizes) < SAVED_CLASSES and sum(sizes) < SAVED_CLASSES_BYTES


async def mark_merged_classes(keeper: FolderKeeper, present: Summary) -> None:
    """Mark each saved class that has no work which the ``present`` history lacks."""
    for folder, record in keeper.records.items():
        if not (present.epoch and record.from_phones) or record.is_merged:
            continue
        saved = await asyncio.to_thread(_read_summary, folder)
        if saved is not None and not has_more_work(saved, present):
            with suppress(StorageError):  # it is tried again
                keeper.mark_merged(folder)
                _log.warning("The present results now have all that is saved in %s.", folder)


@functools.lru_cache(maxsize=2 * SAVED_CLASSES)
def _read_summary(folder: Path) -> Summary | None:
    history = read_history(folder)
    return None if history is None else history.summary
