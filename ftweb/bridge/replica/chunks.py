"""Finds an intact copy of a chunk: in its place, in earlier data, or in a backup.

A *chunk* is a piece of a shared file. Its name is its hash, so it does not matter where it comes
from.
"""

from __future__ import annotations

import hashlib
import zipfile
import zlib
from collections.abc import Iterable
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Final

from ftweb.bridge.base.layout import find_paths
from ftweb.bridge.base.private import DIRECTORY_MODE, write_private
from ftweb.limits import FILE_CHUNK_BYTES_MOST

DAMAGED: Final = "damaged"
"""The folder within ``files`` for chunks and manifests that have failed their check."""

_UNREADABLE: Final = (
    *(OSError, EOFError, KeyError, ValueError, RuntimeError),
    *(zipfile.BadZipFile, zlib.error),
)


def chunk_name(sha256: str) -> str:
    """Return a chunk's path, which is the same in a data directory and in a backup."""
    return f"files/chunks/{sha256[:2]}/{sha256}"


def how_to_mend(data_dir: Path) -> str:
    """Return a sentence that tells the user how to get missing files back."""
    return f"To mend that, link a laptop that has it, or put a backup into {data_dir / 'copies'}."


def move_damaged(path: Path, files: Path) -> None:
    """Move a chunk or a manifest into the folder for damaged files, if it exists.

    Raises:
        OSError: it cannot be moved.
    """
    if path.exists():
        (files / DAMAGED).mkdir(DIRECTORY_MODE, exist_ok=True)
        path.replace(files / DAMAGED / path.name)


class Chunks:
    """Reads the chunks of a data directory.

    Args:
        also: further backups and data directories to look in.
        mends: put back what was found elsewhere.

    Attributes:
        borrowed: the chunks that were found elsewhere.
    """

    def __init__(self, data_dir: Path, *, also: Iterable[Path] = (), mends: bool = False) -> None:
        self.data_dir = data_dir
        self._also = also
        self._mends = mends
        self.borrowed: set[str] = set()

    def read(self, sha256: str) -> bytes | None:
        """Return a chunk's verified content, or None if no intact copy is left."""
        if (data := _read(self.data_dir, sha256)) is not None:
            return data
        for place, names in self._spares.items():
            if chunk_name(sha256) in names and (data := _read(place, sha256)) is not None:
                self.borrowed.add(sha256)
                if self._mends:
                    with suppress(OSError):  # a failing disk must not prevent its own backup
                        self._put_back(sha256, data)
                return data
        return None

    @cached_property
    def _spares(self) -> dict[Path, set[str]]:
        """The backups and folders that may have lost chunks, each with the names in it."""
        own = find_paths(self.data_dir, lambda row: row.has_spare_chunks)
        return {place: _names(place) for place in (*own, *self._also)}

    def _put_back(self, sha256: str, data: bytes) -> None:
        path = self.data_dir / chunk_name(sha256)
        for folder in reversed(path.parents[:3]):
            folder.mkdir(DIRECTORY_MODE, exist_ok=True)
        move_damaged(path, self.data_dir / "files")
        write_private(path, data)


def _names(place: Path) -> set[str]:
    with suppress(*_UNREADABLE):
        if not place.is_file():
            return {chunk_name(path.name) for path in place.glob("files/chunks/??/*")}
        with zipfile.ZipFile(place) as archive:
            return set(archive.namelist())
    return set()


def _read(place: Path, sha256: str) -> bytes | None:
    """Return a chunk from a folder or a backup, or None if it is missing or damaged there.

    The backup is closed each time, since Windows can neither replace nor delete an open file.
    """
    try:
        if place.is_dir():
            with (place / chunk_name(sha256)).open("rb") as file:
                data = file.read(FILE_CHUNK_BYTES_MOST + 1)
        else:
            with zipfile.ZipFile(place) as archive, archive.open(chunk_name(sha256)) as member:
                data = member.read(FILE_CHUNK_BYTES_MOST + 1)
    except _UNREADABLE:
        return None
    return data if hashlib.sha256(data).hexdigest() == sha256 else None
