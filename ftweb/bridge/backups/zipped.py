"""Reads single members of a file that is meant to be a backup, but may be anything.

- No member is ever written under its own name, and none is read beyond a limit.
- The backup may lie in a folder within the zip, beside other files. Safari unpacks what it
  downloads, and people then pack it again.
"""

from __future__ import annotations

import zipfile
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path, PureWindowsPath
from typing import Final

from ftweb.bridge.backups.backup import ABOUT_FILE, BoundedZipFile
from ftweb.errors import StorageError

_PIECE_BYTES: Final = 1024 * 1024
_END_MARK: Final = b"PK\5\6"
_END_BYTES: Final = 22 + 0xFFFF
"""A zip's last record, with the longest comment."""

_UNREADABLE: Final = (
    *(OSError, EOFError, ValueError, RuntimeError, OverflowError),
    *(zipfile.BadZipFile, zlib.error),
)


def make_damage_error(cause: str) -> StorageError:
    """Return the error for a damaged backup. ``cause`` is a clause without a full stop."""
    return StorageError(
        f"This backup is damaged: {cause}. Copy it again, or take a new one.", code="damaged"
    )


def _make_no_backup_error() -> StorageError:
    return StorageError(
        "This file is not a backup of ftweb. Take one on the other laptop, and choose that zip.",
        code="not_a_backup",
    )


def check_ends(ends: bytes) -> None:
    """Refuse a file by its first and last bytes, which are given as one.

    Raises:
        StorageError: ``not_a_backup``, or ``damaged``.
    """
    if not ends.startswith(b"PK") or ABOUT_FILE.encode() not in ends:
        raise _make_no_backup_error()
    if _END_MARK not in ends[-_END_BYTES:]:
        raise make_damage_error("its end is missing")


class BackupZip:
    """A backup's zip. It must be closed, or Windows cannot delete it.

    Raises:
        StorageError: ``not_a_backup``, ``damaged`` or ``too_large``.
    """

    def __init__(self, path: Path) -> None:
        self._file = BoundedZipFile(path)
        try:
            with _report_damage("its list of files cannot be read"):
                self._archive = zipfile.ZipFile(self._file)
            self._members = _find_members(self._archive)
        except StorageError:
            self._file.close()
            raise

    def close(self) -> None:
        self._archive.close()
        self._file.close()

    def has(self, name: str) -> bool:
        return name in self._members

    def read(self, name: str, *, limit: int) -> bytes:
        """Return a member's content. Raises as :meth:`read_pieces` does."""
        return b"".join(self.read_pieces(name, limit=limit))

    def read_pieces(self, name: str, *, limit: int) -> Iterator[bytes]:
        """Yield a member's content, if it has at most ``limit`` bytes.

        Raises:
            StorageError: ``damaged`` or ``too_large``.
        """
        if (member := self._members.get(name)) is None:
            raise make_damage_error(f"it has no {name}")
        if member.file_size > limit:
            raise StorageError(
                f"In this file, {name} has {member.file_size:,} bytes. In a backup it has at most "
                f"{limit:,}.",
                code="too_large",
            )
        # With any other method, zipfile unpacks without a bound.
        is_plain = member.compress_type in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)
        if not is_plain or member.flag_bits & 1:
            raise StorageError(
                "This zip was packed again, with a password or by an unusual method. Choose the "
                "backup as ftweb wrote it.",
                code="not_a_backup",
            )
        with _report_damage(f"{name} cannot be unpacked"), self._archive.open(member) as file:
            while piece := file.read(_PIECE_BYTES):
                yield piece


def _find_members(archive: zipfile.ZipFile) -> dict[str, zipfile.ZipInfo]:
    """Return the backup's members, by their names in a data directory."""
    members = {one.filename.replace("\\", "/"): one for one in archive.infolist()}
    abouts = [name for name in members if name.rpartition("/")[2] == ABOUT_FILE]
    if not abouts:
        raise _make_no_backup_error()
    if len(abouts) > 1:
        raise StorageError(
            "This zip holds several backups. Choose one as ftweb wrote it.", code="not_a_backup"
        )
    for name in members:
        if ".." in name.split("/") or PureWindowsPath(name).anchor:
            raise make_damage_error(f"it holds {name!a:.80}, which ftweb never puts there")
    top = abouts[0].removesuffix(ABOUT_FILE)
    return {name.removeprefix(top): one for name, one in members.items() if name.startswith(top)}


@contextmanager
def _report_damage(cause: str) -> Iterator[None]:
    try:
        yield
    except _UNREADABLE as error:
        raise make_damage_error(cause) from error
