"""Writes and reads backups. A backup is a data directory in one zip that only its owner can read.

The members of the zip have the names that they have in the directory. One more member,
``ftweb-backup.json``, describes the backup.

- :mod:`ftweb.bridge.base.layout` says which files of the directory go into a backup.
- Of the shared files, a backup has those that the app's state refers to, each verified, and no
  others. A dated copy (:mod:`.copies`) has only those that belong to the app's archive.
- It lacks what the app keeps only for a while (:mod:`.transient`).
- If the directory has lost a chunk of a file, the chunk is taken from a dated copy, or from the
  backup that is being replaced. If an archived value is missing even so, that older backup is not
  overwritten.
"""

from __future__ import annotations

import io
import shutil
import tempfile
import time
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, override

import msgspec

from ftweb.app import Machine
from ftweb.app.state.private import has_transient_data
from ftweb.bridge.backups.transient import BackupSource, drop_transient
from ftweb.bridge.base.layout import APP_BUNDLE, InBackup, find_paths, find_row
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, writing_private
from ftweb.bridge.data.checked import LEDGER_FILE, cut_at_ledger, read_ledger
from ftweb.bridge.data.label import Label, read_label
from ftweb.bridge.data.survey import Survey, list_chunk_hashes, list_required_files, survey_files
from ftweb.bridge.replica.chunks import Chunks, chunk_name
from ftweb.bridge.replica.inventory import RequiredFile
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.limits import (
    BUNDLE_BYTES,
    FILE_CHUNK_BYTES_MOST,
    SESSION_SECONDS,
    SETTLE_SECONDS,
    STATE_BYTES_MOST,
)
from ftweb.raft.snapshot import build
from ftweb.rejoin.genesis import apply_log, end_of, is_site, last_configurations
from ftweb.rejoin.restart import may_have_continued
from ftweb.replica.storage import Saved

FORMAT: Final = 2
"""The format of backups. Raise it when they get a new member: a release refuses a member that it
does not know, and only the format tells it that the backup is newer, not damaged."""

ABOUT_FILE: Final = "ftweb-backup.json"

COPIED_BYTES: Final = 32 * 1024 * 1024
"""How much of the archive a dated copy holds. Copies must be small, since there are several, and
one is taken every ten minutes.
"""

DATABASE_BYTES: Final = 512 * 1024 * 1024
"""Largest database in a backup: many times the largest state, an app's databases and their log."""

LEDGER_BYTES: Final = 2 * STATE_BYTES_MOST
"""Largest ledger. It may hold a whole state."""

DIRECTORY_BYTES: Final = 16 * 1024 * 1024
"""Largest table of contents: 100,000 members, which take a second to read."""

_READ_BYTES: Final = 64 * 1024


class BackupInfo(msgspec.Struct, frozen=True, kw_only=True):
    """The description of a backup: the content of ``ftweb-backup.json``."""

    format: int
    taken: int = 0
    """When it was taken, in seconds since 1970."""
    saves: int = 0
    """How many times its database had been saved."""
    label: Label | None = None
    lost: int = 0
    """How many archived values were missing when it was taken."""
    transient: bool = False
    """Its state has data that the app wants forgotten (:mod:`ftweb.app.state.private`)."""


@dataclass(frozen=True, kw_only=True, slots=True)
class WrittenBackup(Survey):
    """The path of a backup that was just written, and the files that it lacks."""

    path: Path


def write_backup(
    target: Path,
    data_dir: Path,
    *,
    database: Path,
    saves: int,
    shared: bool,
    ledger: bytes | None = None,
    app_dir: Path | None = None,
) -> WrittenBackup:
    """Write a backup, completely or not at all.

    A backup that lacks archived values does not overwrite ``target``, but gets another name.

    Args:
        database: a copy of the directory's database that nobody writes to.
        saves: how many times that database has been saved.
        shared: include all shared files, and repair damaged ones in the directory. False for a
            dated copy.
        ledger: the verdicts as they were before the database was copied (:mod:`.checked`). It is
            needed if an auditor may have gone on since.
        app_dir: the app, which takes its transient data out of a backup that is ``shared``.

    Raises:
        OSError: a file cannot be read or written.
        StorageError: the database is damaged or cannot be copied, or the app is needed and fails.
    """
    ledger = read_ledger(data_dir) if ledger is None else ledger
    with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
        with SqliteStorage.in_memory(database) as storage:
            saved = storage.load() or Saved(epoch=0)
            machine = apply_log(saved, Machine())
            if shared:
                source = BackupSource(data_dir, app_dir, database, saved, machine, ledger)
                ledger = _drop_history(storage, source)
            storage.copy_to(clean := Path(folder, DATABASE_FILE))  # without its free pages
        chunks = Chunks(data_dir, also=[target], mends=shared)
        required = list_required_files(machine.state, chunks)
        lost = survey_files([file for file in required if file.is_value], chunks).lost
        copied = find_paths(data_dir, lambda row: row.backup is InBackup.COPIED)
        names = [path.relative_to(data_dir).as_posix() for path in copied]
        about = BackupInfo(
            format=FORMAT,
            taken=int(time.time()),
            saves=saves,
            label=read_label(data_dir),
            lost=lost,
            transient=not shared and has_transient_data(machine.state),
        )
        path = _find_unused_name(target) if lost else target
        with (
            writing_private(path) as file,
            zipfile.ZipFile(file, "w", compresslevel=1, strict_timestamps=False) as archive,
        ):
            _add_member(archive, ABOUT_FILE, msgspec.json.encode(about))
            archive.write(clean, DATABASE_FILE, zipfile.ZIP_DEFLATED)
            for name in names:
                if name == LEDGER_FILE and ledger is not None:
                    _add_member(archive, name, ledger)
                    continue
                with suppress(FileNotFoundError):  # an app's bundle may have been replaced
                    archive.write(data_dir / name, name)
            found = _add_files(
                archive, required if shared else _select_for_dated_copy(required), chunks
            )
    return WrittenBackup(path=path, missing=found.missing, borrowed=found.borrowed)


def _drop_history(storage: SqliteStorage, source: BackupSource) -> bytes | None:
    """Take out of a copied database what the app has deleted or drops. Return its ledger."""
    if dropped := drop_transient(source):
        first, ledger = dropped
        storage.save(first)
        return ledger
    checked = cut_at_ledger(source.saved, source.machine, source.ledger)
    last = source.machine if checked is source.saved else apply_log(checked, Machine())
    _drop_log(storage, checked, last)
    return source.ledger


def _drop_log(storage: SqliteStorage, saved: Saved, machine: Machine) -> None:
    """Replace the log with a snapshot, since the log still holds what the app has deleted.

    The log stays only during a lesson with several voters, who may yet overrule its last entries.
    A site's snapshot is left as it is: restored, it may go on beside the other machines' copies.
    """
    idle = time.time() - machine.clock / 1000
    is_over = idle > SETTLE_SECONDS
    configurations = last_configurations(saved)
    if machine.guid and configurations and (is_over or not may_have_continued(saved)):
        if is_over and not is_site(saved):
            machine.lineage.settle(machine.lineage.overdue(time.time() * 1000))
        if idle > SESSION_SECONDS and not is_site(saved):
            machine.sessions.forget_replies(before=machine.lineage.work.last.at)
        (term, index), data = end_of(saved), machine.snapshot()
        storage.compact(
            build(last_index=index, last_term=term, configuration=configurations[-1], data=data)
        )


def _find_unused_name(target: Path) -> Path:
    """Return ``target`` if it does not exist yet, or else a free name with ``.incomplete``."""
    path, number = target, 0
    while path.exists():
        number += 1
        path = target.with_stem(f"{target.stem}.incomplete{f'-{number}' if number > 1 else ''}")
    return path


def _select_for_dated_copy(required: list[RequiredFile]) -> list[RequiredFile]:
    """Choose the files of the archive that fit into a dated copy.

    Archived values come before the files that they refer to, and newer ones before older ones.
    """
    chosen, room = {}, COPIED_BYTES
    for file in sorted(required, key=lambda file: file.is_value)[::-1]:
        if file.item and file.manifest.id not in chosen and file.manifest.size <= room:
            chosen[file.manifest.id] = file
            room -= file.manifest.size
    return list(chosen.values())


def _add_files(archive: zipfile.ZipFile, required: list[RequiredFile], chunks: Chunks) -> Survey:
    """Add manifests and intact chunks to the zip, and return what was missing or damaged."""
    for file_id, manifest in {file.manifest.id: file.manifest for file in required}.items():
        _add_member(
            archive, f"files/manifests/{file_id}.json", msgspec.json.encode(manifest.to_dict())
        )
    found = set()
    for sha256 in list_chunk_hashes(required):
        if (data := chunks.read(sha256)) is not None:
            _add_member(archive, chunk_name(sha256), data)
            found.add(sha256)
    return survey_files(required, chunks, found)


def _add_member(archive: zipfile.ZipFile, name: str, data: bytes) -> None:
    """Add a member to the zip, without a date.

    Zip cannot store dates before 1980, and a laptop whose battery was empty may start with one.
    """
    archive.writestr(zipfile.ZipInfo(name), data)


class BoundedZipFile(io.FileIO):
    """Refuses a long read, since zipfile reads a table of contents of any size at once."""

    @override
    def read(self, size: int | None = -1, /) -> bytes:
        if size is not None and size > DIRECTORY_BYTES:
            raise StorageError("This zip has more files than any backup.", code="too_large")
        return super().read(size)


def _check_member(member: zipfile.ZipInfo) -> None:
    """Raise ``ValueError`` for a member that could fill the memory when it is read."""
    name, size = member.filename, member.file_size
    limit = {DATABASE_FILE: DATABASE_BYTES, LEDGER_FILE: LEDGER_BYTES}.get(name)
    limit = limit or (2 * BUNDLE_BYTES if find_row(name) is APP_BUNDLE else FILE_CHUNK_BYTES_MOST)
    if size > limit:
        raise ValueError(f"{name!a:.80} has {size:,} bytes, and may have at most {limit:,}")
    # With any other method, zipfile unpacks without a bound.
    if member.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
        raise ValueError("it was packed again, by an unusual method")


class Backup:
    """A backup that is open for reading."""

    def __init__(self, archive: zipfile.ZipFile) -> None:
        self._archive = archive
        _check_member(archive.getinfo(ABOUT_FILE))
        self.about = msgspec.json.decode(self.read(ABOUT_FILE), type=BackupInfo)

    def read(self, name: str) -> bytes:
        """Return the content of a small member."""
        with self._archive.open(name) as file:
            return file.read(_READ_BYTES)

    def verify(self) -> None:
        """Check every member's checksum."""
        if (damaged := self._archive.testzip()) is not None:
            raise ValueError(f"the checksum of {damaged} is wrong")

    def unpack(self, folder: Path, *, only: str = "") -> None:
        """Write the members into an empty folder: all, or ``only`` the one of that name.

        Raises:
            OSError: they cannot be written.
        """
        members = [one for one in self._archive.infolist() if one.filename != ABOUT_FILE]
        members = [one for one in members if only in ("", one.filename)]
        size = sum(one.file_size for one in members)
        if size > shutil.disk_usage(folder).free:
            raise StorageError(
                f"The backup needs {size / 1e6:,.0f} MB, and the disk of {folder.parent} is too "
                "full. Free some space, or give a directory on another disk with --data."
            )
        for member in members:
            name = member.filename
            if member.is_dir():
                continue
            if (row := find_row(name)) is None or row.backup is InBackup.NO:
                raise ValueError(f"it holds {name!a:.80}, which ftweb never puts there")
            for parent in reversed(Path(name).parents):
                (folder / parent).mkdir(DIRECTORY_MODE, exist_ok=True)
            with self._archive.open(member) as source, writing_private(folder / name) as target:
                shutil.copyfileobj(source, target)


@contextmanager
def open_backup(path: Path) -> Iterator[Backup]:
    """Open a backup. Damage that shows within the ``with`` block also raises ``StorageError``.

    Raises:
        StorageError: it cannot be read, is no backup, or is damaged.
    """
    try:
        file = BoundedZipFile(path)
    except OSError as error:
        raise StorageError(f"{path} cannot be read: {error.strerror}.") from error
    try:
        with file, zipfile.ZipFile(file) as archive:
            if ABOUT_FILE not in archive.namelist():
                raise ValueError(f"it has no {ABOUT_FILE}")
            backup = Backup(archive)
            if backup.about.format > FORMAT:
                raise StorageError(
                    f"{path} was written by a later release of ftweb. Upgrade ftweb to restore it.",
                    code="storage_untrusted",
                )
            for member in archive.infolist():
                _check_member(member)
            yield backup
    except MemoryError as error:
        raise StorageError(
            f"{path} does not fit into this machine's memory. Close other programs, or use another "
            "machine."
        ) from error
    except (zipfile.BadZipFile, zlib.error, EOFError, KeyError, ValueError, RuntimeError) as error:
        raise StorageError(
            f"{path} is not a backup of ftweb, or is damaged: {error}.", code="storage_untrusted"
        ) from error
