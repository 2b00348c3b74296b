"""Helpers for the disk: deleting, and saying why a data directory cannot be used."""

from __future__ import annotations

import errno
import shutil
import sqlite3
from collections.abc import Iterable
from pathlib import Path
from typing import Final

from ftweb.errors import StorageError

NEARLY_FULL_BYTES: Final = 1024 * 1024


def delete_paths(paths: Iterable[Path]) -> None:
    """Delete files and whole folders, or raise ``OSError``. No symbolic link is followed."""
    for path in paths:
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink(missing_ok=True)


def make_storage_error(folder: Path, error: OSError | sqlite3.Error) -> StorageError:
    """Return the error to show when reading or writing in a folder has failed."""
    if is_full(folder, error):
        why = "the disk is full. Free some space, or give a directory on another disk with --data."
    else:
        reason = getattr(error, "strerror", None) or error
        why = f"{reason}. Make it readable and writable, or give another one with --data."
    return StorageError(f"The data directory {folder} cannot be used: {why}")


def is_full(folder: Path, error: OSError | sqlite3.Error) -> bool:
    """Return whether a full disk caused the error.

    SQLite often reports a full disk as a plain I/O error or as a file that it cannot open, and
    Python as finding no temporary directory. So the free space is checked too.
    """
    if isinstance(error, OSError):
        if error.errno in (errno.ENOSPC, errno.EDQUOT):
            return True
    elif sqlite_code(error) == sqlite3.SQLITE_FULL:
        return True
    try:
        return shutil.disk_usage(folder).free < NEARLY_FULL_BYTES
    except OSError:
        return False


def sqlite_code(error: sqlite3.Error) -> int:
    """SQLite's result code, without the extended part."""
    return int(getattr(error, "sqlite_errorcode", 0)) & 0xFF
