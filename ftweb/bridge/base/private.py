"""Hides a bridge's data from the other accounts of its machine: folders get 0700, files 0600.

Windows ignores these modes, but a user's folders are private there by default.
"""

from __future__ import annotations

import logging
import os
import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO, Final

from ftweb.bridge.base.durable import flush_file, flush_names
from ftweb.bridge.base.layout import NATIVE_FOLDER, owns_top_level

_log = logging.getLogger(__name__)

DIRECTORY_MODE: Final = 0o700
FILE_MODE: Final = 0o600

DATABASE_FILE: Final = "replica.sqlite3"


def write_private(path: Path, data: bytes) -> None:
    """Write a file atomically, readable only by its owner.

    Raises:
        OSError: it cannot be written.
    """
    with writing_private(path) as file:
        file.write(data)


@contextmanager
def writing_private(path: Path) -> Iterator[BinaryIO]:
    """Open a private file to write in parts. It gets its name, atomically, when the block ends."""
    temporary = path.with_name(f".{path.name}.{secrets.token_hex(4)}")
    binary = getattr(os, "O_BINARY", 0)
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | binary, FILE_MODE)
    try:
        with os.fdopen(descriptor, "wb") as file:
            yield file
            flush_file(file)
        temporary.replace(path)
        flush_names(path.parent)
    finally:
        temporary.unlink(missing_ok=True)


def make_private(data_dir: Path) -> None:
    """Tighten permissions that a careless copy has left open.

    A directory that also holds other files keeps its own mode: it may be someone's home directory.
    """
    try:
        found = list(data_dir.iterdir())
        ours = [path for path in found if owns_top_level(path.name)]
        for path in _all_in(ours if len(ours) < len(found) else [data_dir]):
            is_program = NATIVE_FOLDER in path.parts and os.access(path, os.X_OK)  # of a package
            mode = DIRECTORY_MODE if path.is_dir() or is_program else FILE_MODE
            if path.stat().st_mode & 0o777 != mode:
                path.chmod(mode)
    except OSError as error:
        _log.warning(
            "Other accounts of this machine may be able to read %s: %s.", data_dir, error.strerror
        )


def _all_in(paths: list[Path]) -> Iterator[Path]:
    for path in paths:
        if not path.is_symlink():
            yield path
            if path.is_dir():
                yield from _all_in(list(path.iterdir()))
