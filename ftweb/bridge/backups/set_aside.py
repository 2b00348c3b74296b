"""Saves what a merge leaves out, so that the presenter can look at it.

Each *record* of something left out has its own folder in ``set-aside`` in the data directory.
``notice.json`` describes it (:class:`SetAsideRecord`). That file is written last, so a record
counts only once it is complete. There are three kinds:

- ``data``: a whole history that was given up. The folder is a data directory of its own, and stays
  until a person deletes it. The exception is a class from phones that the laptop has since got in
  full: :mod:`ftweb.bridge.rescue.saver` deletes it when it needs the room.
- ``database``: an app's databases and folders, in ``export``, for other programs to open. They are
  saved before each replay and *held* while it lasts. Afterwards they are deleted, unless a write
  was left out.
- ``requests``: single requests, as lines of ``requests.jsonl``. If all of them ran again, and only
  their answers changed, the folder is deleted CHANGED_DAYS after the presenter has dismissed the
  notice.
"""

from __future__ import annotations

import logging
import secrets
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final, Literal

import msgspec
from msgspec.structs import replace

from ftweb.app import Machine
from ftweb.app.machine.ancestry import Ancestry
from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.backups.copies import add_copy, list_dated_copies
from ftweb.bridge.backups.restore import copy_files
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.durable import flush_file
from ftweb.bridge.base.layout import find_paths
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, FILE_MODE, write_private
from ftweb.bridge.data.database import read_machine
from ftweb.bridge.data.export import export_disk
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.limits import PENDING_CHARS
from ftweb.rejoin.genesis import apply_log
from ftweb.rejoin.set_aside import Keeper, OwnWork, Reason

_log = logging.getLogger(__name__)

SET_ASIDE: Final = "set-aside"
NOTICE_FILE: Final = "notice.json"
REQUESTS_FILE: Final = "requests.jsonl"
EXPORT: Final = "export"
ANCESTRY_FILE: Final = "ancestry.json"

CHANGED_DAYS: Final = 7

MERGE_SECONDS: Final = 3600
"""Requests that come within this time of the first share a record: phones return one by one."""

ROOM: Final[dict[Reason, int]] = {
    "changed": PENDING_CHARS,
    "late": 2 * PENDING_CHARS,
    "incomplete": 3 * PENDING_CHARS,
    "doubt": 3 * PENDING_CHARS,
}
"""The size in bytes from which a record only counts further requests, for each reason.

There must be a limit, since a phone can invent requests. Those that matter least reach it first.
"""


class SetAsideRecord(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """The description of one set-aside folder: the content of its ``notice.json``.

    Times are milliseconds since 1970, and 0 if unknown.
    """

    kind: Literal["data", "database", "requests"]
    made: int
    first: int = 0
    last: int = 0
    """When its first and last requests were accepted. For ``data``, ``first`` is the time of the
    last change that both histories share.
    """
    left_out: int = 0
    """How many changes or requests the surviving history lacks."""
    replayed: bool = False
    """Only for ``data``: its changes were run again after all, as far as the log had them."""
    from_phones: bool = False
    """Only for ``data``: it is a class that phones had, and not this laptop's own history."""
    is_merged: bool = False
    """Only with ``from_phones``: this laptop's history has since got all of that class."""
    changed: int = 0
    """How many requests got another answer."""
    unsaved: int = 0
    """How many further requests found no room."""
    size: int = 0
    """How many bytes of ``requests.jsonl`` are valid. A crash may have left more."""
    dismissed: int = 0
    """When the presenter dismissed the notice."""
    is_held: bool = False
    """Only for ``database``: its replay is not over yet."""

    @property
    def is_unread(self) -> bool:
        """Whether the presenter has a notice to read. A database that lost no write needs none."""
        return not (self.dismissed or (self.kind == "database" and not self.left_out))


class SetAsideRequest(msgspec.Struct, frozen=True):
    """One line of ``requests.jsonl``: a request, and why it was set aside."""

    reason: Reason
    request: Replayable


def read_set_aside_record(folder: Path) -> SetAsideRecord | None:
    """Return the record in a folder, or None if the folder has no complete one."""
    try:
        return msgspec.json.decode((folder / NOTICE_FILE).read_bytes(), type=SetAsideRecord)
    except OSError, ValueError:
        return None


def read_set_aside_records(data_dir: Path) -> dict[Path, SetAsideRecord]:
    """Return all records of a data directory by their folders, the oldest first."""
    folders = sorted((data_dir / SET_ASIDE).glob("*"))
    return {folder: record for folder in folders if (record := read_set_aside_record(folder))}


def read_requests(folder: Path) -> list[SetAsideRequest]:
    """Return the requests in a record's folder, as far as they can be read."""
    found = []
    if (record := read_set_aside_record(folder)) is not None:
        with suppress(OSError), (folder / REQUESTS_FILE).open("rb") as file:
            for line in file.read(record.size).splitlines():
                with suppress(ValueError):
                    found.append(msgspec.json.decode(line, type=SetAsideRequest))
    return found


def dismiss_restored_records(data_dir: Path) -> None:
    """End the notices of data that was set aside, and that a restore has put back."""
    records = read_set_aside_records(data_dir)
    unread = {
        folder: one for folder, one in records.items() if one.kind == "data" and one.is_unread
    }
    if not unread or (present := read_machine(data_dir)) is None:
        return
    for folder, record in unread.items():
        aside = read_machine(folder)
        if aside is not None and aside.lineage.work.last == present.lineage.work.last:
            dismissed = replace(record, dismissed=int(time.time() * 1000))
            with suppress(OSError):  # the presenter can still dismiss it
                write_private(folder / NOTICE_FILE, msgspec.json.encode(dismissed) + b"\n")


def list_exports(folder: Path) -> list[Path]:
    """Return the SQLite files in a record's folder, and the zip of its uploads."""
    return sorted((folder / EXPORT).glob("*"))


def copy_all_but_database(data_dir: Path, target: Path) -> None:
    """Copy the keys, the app and the shared files, but neither the database nor the bridge's id."""
    paths = find_paths(data_dir, lambda row: row.set_aside)
    copy_files((path for path in paths if path.name != DATABASE_FILE), data_dir, target)


class FolderKeeper(Keeper):
    """Saves what a merge leaves out in the data directory.

    :class:`~ftweb.rejoin.set_aside.Keeper` describes the methods that a merge calls.

    Args:
        clock: returns seconds since 1970.

    Attributes:
        records: as from :func:`read_set_aside_records`. Each change makes a new dict, so a caller
            may change records while it iterates.
    """

    def __init__(
        self, storage: SqliteStorage, data_dir: Path, clock: Callable[[], float] | None = None
    ) -> None:
        self._storage = storage
        self._data_dir = data_dir
        self._clock = clock or time.time
        self.records = read_set_aside_records(data_dir)
        self._saved_keys: set[tuple[object, ...]] | None = None

    def back_up_replica(self) -> None:
        with self._convert_os_errors(), tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
            database = Path(folder, DATABASE_FILE)
            self._storage.copy_to(database)
            add_copy(self._data_dir, database=database, saves=self._storage.saves)
            _log.info(
                "The data from before this merge is in %s.", list_dated_copies(self._data_dir)[0]
            )

    def hold_database(self) -> None:
        with self._write_to_folder(None) as folder:
            self._export_disk(folder)
            self._save_record(
                folder, SetAsideRecord(kind="database", made=self._now(), is_held=True)
            )

    def release_database(self) -> None:
        for folder, record in self.records.items():
            if record.is_held and record.left_out:
                # If this fails, the database stays held and takes further requests.
                with suppress(StorageError), self._convert_os_errors():
                    self._save_record(folder, replace(record, is_held=False))
            elif record.is_held:
                shutil.rmtree(folder, ignore_errors=True)
                self.tidy()

    def _export_disk(self, folder: Path) -> None:
        """Export the saved replica's databases and folders, with a note of the writes they have."""
        saved = self._storage.load()
        if saved is not None and (machine := apply_log(saved, Machine())).disk.files:
            export_disk(machine.disk, folder / EXPORT)
            ancestry = replace(machine.ancestry, tokens={})
            write_private(folder / ANCESTRY_FILE, msgspec.json.encode(ancestry))

    def _find_held_database(self, request: Replayable) -> Path | None:
        """Return the folder of the oldest held database that has a request's write, or None.

        Several may be held. A restart or a further merge may come before a replay is over, and the
        database that it holds may lack the write.
        """
        # Only HTTP requests are withheld. A page's message has run, whatever it answered.
        held = [
            folder for folder, record in self.records.items() if record.is_held and request.withheld
        ]
        held.sort(key=lambda folder: self.records[folder].made)
        write_id = request.stamp.id if request.stamp else None
        return next((one for one in held if not write_id or _has_write(one, write_id)), None)

    def set_aside(self, work: OwnWork, *, replayed: bool) -> None:
        record = SetAsideRecord(
            kind="data",
            made=self._now(),
            first=work.after,
            last=work.last,
            left_out=work.changes,
            replayed=replayed,
        )
        with self._write_to_folder(None) as folder:
            self._storage.copy_to(folder / DATABASE_FILE)
            with (folder / DATABASE_FILE).open("r+b") as file:
                flush_file(file)  # the original is about to be replaced
            copy_all_but_database(self._data_dir, folder)
            self._export_disk(folder)
            self._save_record(folder, record)

    def set_aside_requests(self, reason: Reason, requests: Sequence[Replayable]) -> None:
        if self._saved_keys is None:
            earlier = (one for folder in self.records for one in read_requests(folder))
            self._saved_keys = {_make_key(one.reason, one.request) for one in earlier}
        new = {
            key: one for one in requests if (key := _make_key(reason, one)) not in self._saved_keys
        }
        folders = {key: self._find_held_database(one) for key, one in new.items()}
        for folder in dict.fromkeys(folders.values()):
            target, record = (
                (folder, self.records[folder]) if folder else self._find_current_record()
            )
            own = {key: one for key, one in new.items() if folders[key] == folder}
            self._add_requests(target, record, reason, own)

    def _add_requests(
        self,
        target: Path | None,
        before: SetAsideRecord,
        reason: Reason,
        requests: dict[tuple[object, ...], Replayable],
    ) -> None:
        """Append requests to a record. If it has no folder yet, make one."""
        assert self._saved_keys is not None
        record, lines = before, {}
        for key, request in requests.items():
            if record.size < ROOM[reason]:
                lines[key] = msgspec.json.encode(SetAsideRequest(reason, request)) + b"\n"
                record = _count_request(record, reason, request.at, len(lines[key]))
            else:
                record = replace(record, unsaved=record.unsaved + 1)
        with self._write_to_folder(target) as folder:
            _write_at(folder / REQUESTS_FILE, before.size, b"".join(lines.values()))
            self._save_record(folder, replace(record, dismissed=0))
        self._saved_keys.update(lines)

    def dismiss(self, folder: Path) -> None:
        """Note that a presenter has read a record's notice. May raise ``StorageError``."""
        self.tidy()
        if (record := self.records.get(folder)) is not None:
            with self._convert_os_errors():
                self._save_record(folder, replace(record, dismissed=self._now()))

    def mark_merged(self, folder: Path) -> None:
        """End the notice of a class that is no longer lacking. May raise ``StorageError``."""
        if (record := self.records.get(folder)) is not None:
            with self._convert_os_errors():
                self._save_record(folder, replace(record, is_merged=True, dismissed=self._now()))

    def tidy(self) -> None:
        """Delete the records that have expired, and forget those that a person has deleted."""
        for folder, record in self.records.items():
            only_answers = record.kind == "requests" and not record.left_out
            if only_answers and 0 < record.dismissed <= self._now() - CHANGED_DAYS * 86_400_000:
                with suppress(OSError):  # without its notice, the file would never be tried again
                    (folder / REQUESTS_FILE).unlink(missing_ok=True)
                    shutil.rmtree(folder)
        if (found := read_set_aside_records(self._data_dir)) != self.records:
            self.records, self._saved_keys = found, None

    def _now(self) -> int:
        return int(self._clock() * 1000)

    def _find_current_record(self) -> tuple[Path | None, SetAsideRecord]:
        """Return the recent record of requests and its folder, or a new record and None."""
        now = self._now()
        for folder, record in self.records.items():
            is_recent = abs(now - record.made) < MERGE_SECONDS * 1000
            if record.kind == "requests" and is_recent and (folder / REQUESTS_FILE).exists():
                return folder, record
        return None, SetAsideRecord(kind="requests", made=now)

    def _save_record(self, folder: Path, record: SetAsideRecord) -> None:
        write_private(folder / NOTICE_FILE, msgspec.json.encode(record) + b"\n")
        self.records = {**self.records, folder: record}

    @contextmanager
    def _write_to_folder(self, folder: Path | None) -> Iterator[Path]:
        """Yield a folder to write to. For None make one, which stays only if it gets a record."""
        with self._convert_os_errors():
            if folder is None:
                when = time.strftime("%Y-%m-%d-%H%M", time.localtime(self._clock()))
                folder = self._data_dir / SET_ASIDE / f"{when}-{secrets.token_hex(3)}"
                folder.parent.mkdir(DIRECTORY_MODE, exist_ok=True)
                folder.mkdir(DIRECTORY_MODE)
            try:
                yield folder
            finally:
                if folder not in self.records:
                    shutil.rmtree(folder, ignore_errors=True)

    @contextmanager
    def _convert_os_errors(self) -> Iterator[None]:
        """Raise ``StorageError`` for any ``OSError`` within the block."""
        try:
            yield
        except OSError as error:
            raise make_storage_error(self._data_dir, error) from error


def _has_write(folder: Path, write_id: str) -> bool:
    """Return whether the database in a record's folder has this write; True if that is unknown."""
    try:
        ancestry = msgspec.json.decode((folder / ANCESTRY_FILE).read_bytes(), type=Ancestry)
    except OSError, ValueError:
        return True  # so that the database is not deleted
    return ancestry.has_merged(write_id)


def _make_key(reason: Reason, request: Replayable) -> tuple[object, ...]:
    """Return the key by which a request that is already saved is recognised.

    A request may be saved twice: once because its answer has changed, and again because a later
    merge leaves it out.
    """
    return request.client_id, request.session, request.serial, reason == "changed"


def _count_request(record: SetAsideRecord, reason: Reason, at: int, size: int) -> SetAsideRecord:
    """Return the record with one more request counted, sent ``at`` and ``size`` bytes long."""
    # A write that changes nothing the second time is missing from the database.
    has_run = reason == "changed" and record.kind != "database"
    return replace(
        record,
        first=min(record.first or at, at or record.first),
        last=max(record.last, at),
        changed=record.changed + has_run,
        left_out=record.left_out + (not has_run),
        size=record.size + size,
    )


def _write_at(path: Path, offset: int, data: bytes) -> None:
    """Replace a file's content from ``offset`` on, and flush it to the disk."""
    path.touch(FILE_MODE)
    with path.open("r+b") as file:
        file.seek(offset)
        file.write(data)
        file.truncate()
        flush_file(file)
