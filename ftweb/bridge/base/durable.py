"""Makes writes survive a power cut. All of a bridge's files go through here, except SQLite's.

On macOS ``fsync`` only hands the bytes to the drive, which may keep them in its cache.
``F_FULLFSYNC`` empties that too. SQLite does the same under ``PRAGMA fullfsync``.
"""

from __future__ import annotations

import errno
import os
import sys
from contextlib import suppress
from pathlib import Path
from typing import BinaryIO, Final

if sys.platform != "win32":
    import fcntl

_UNSUPPORTED: Final = frozenset({errno.EINVAL, errno.ENOTSUP, errno.ENOTTY, errno.EOPNOTSUPP})
"""How a file system without ``F_FULLFSYNC``, such as a network drive's, refuses it."""


def flush_file(file: BinaryIO) -> None:
    """Put a file's content on the disk. On Windows it must be open for writing.

    Raises:
        OSError: it may not be there.
    """
    file.flush()
    _sync(file.fileno())


def flush_names(folder: Path) -> None:
    """Put a folder's list of names on the disk, where that is possible.

    Windows cannot open a folder, and some file systems cannot flush one.
    """
    with suppress(OSError):
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            _sync(descriptor)
        finally:
            os.close(descriptor)


def _sync(descriptor: int) -> None:
    if sys.platform != "win32" and (command := getattr(fcntl, "F_FULLFSYNC", None)):
        try:
            fcntl.fcntl(descriptor, command)
        except OSError as error:
            if error.errno not in _UNSUPPORTED:
                raise
        else:
            return
    os.fsync(descriptor)
