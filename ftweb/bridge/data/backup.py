"""A backup: a data directory in one zip file, which only its owner can read.

Its members have the names that they have in the directory. ``ftweb-backup.json`` describes it. A
dated copy (:mod:`.copies`) is a backup without the shared files.
"""

from __future__ import annotations

import re
import shutil
import time
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

import msgspec

from ftweb.bridge.base.private import DATABASE_FILE, FOLDER, writing_private
from ftweb.bridge.data.label import Label, read_label
from ftweb.errors import StorageError

FORMAT: Final = 1
ABOUT_FILE: Final = "ftweb-backup.json"

_SMALL: Final = re.compile(
    r"identity\.json|bridge-id|epoch|nodes|start|server\.json|bridges\.json|app-[0-9a-f]+\.zip"
)
"""Left out are the audit's archive, and NATS credentials, which belong to one machine."""

_SHARED: Final = re.compile(r"files/manifests/[0-9a-f]+\.json|files/chunks/[0-9a-f]{2}/[0-9a-f]+")

_READ_BYTES: Final = 64 * 1024


class BackupInfo(msgspec.Struct, frozen=True, kw_only=True):
    format: int
    taken: int = 0
    """Seconds since 1970."""
    saves: int = 0
    label: Label | None = None


def write_backup(target: Path, data_dir: Path, *, database: Path, saves: int, shared: bool) -> None:
    """Write a backup, whole or not at all.

    Args:
        database: a copy of the directory's database that nobody writes to.
        saves: how many saves that has.
        shared: include the shared files.

    Raises:
        OSError: a file cannot be read or written.
    """
    about = BackupInfo(
        format=FORMAT, taken=int(time.time()), saves=saves, label=read_label(data_dir)
    )
    with (
        writing_private(target) as file,
        zipfile.ZipFile(file, "w", compresslevel=1, strict_timestamps=False) as archive,
    ):
        archive.writestr(ABOUT_FILE, msgspec.json.encode(about))
        archive.write(database, DATABASE_FILE, zipfile.ZIP_DEFLATED)
        for path in (*data_dir.iterdir(), *(data_dir.glob("files/*/**/*") if shared else ())):
            name = path.relative_to(data_dir).as_posix()
            if _SMALL.fullmatch(name) or _SHARED.fullmatch(name):
                with suppress(FileNotFoundError):  # the app has deleted that file meanwhile
                    archive.write(path, name)


class Backup:
    """A backup that is open for reading."""

    def __init__(self, archive: zipfile.ZipFile) -> None:
        self._archive = archive
        self.about = msgspec.json.decode(self.read(ABOUT_FILE), type=BackupInfo)

    def read(self, name: str) -> bytes:
        """The content of a small member."""
        with self._archive.open(name) as file:
            return file.read(_READ_BYTES)

    def verify(self) -> None:
        """Check every member's checksum."""
        if (damaged := self._archive.testzip()) is not None:
            raise ValueError(f"the checksum of {damaged} is wrong")

    def unpack(self, folder: Path) -> None:
        """Write the members into an empty folder.

        Raises:
            OSError: they cannot be written.
        """
        members = [one for one in self._archive.infolist() if one.filename != ABOUT_FILE]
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
            if not (name == DATABASE_FILE or _SMALL.fullmatch(name) or _SHARED.fullmatch(name)):
                raise ValueError(f"it holds {name!a:.80}, which ftweb never puts there")
            for parent in reversed(Path(name).parents):
                (folder / parent).mkdir(FOLDER, exist_ok=True)
            with self._archive.open(member) as source, writing_private(folder / name) as target:
                shutil.copyfileobj(source, target)


@contextmanager
def open_backup(path: Path) -> Iterator[Backup]:
    """Open a backup. Damage that is found within the block is reported in the same way.

    Raises:
        StorageError: it cannot be read, is no backup, or is damaged.
    """
    try:
        file = path.open("rb")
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
            yield backup
    except (zipfile.BadZipFile, zlib.error, EOFError, KeyError, ValueError, RuntimeError) as error:
        raise StorageError(
            f"{path} is not a backup of ftweb, or is damaged: {error}.", code="storage_untrusted"
        ) from error
