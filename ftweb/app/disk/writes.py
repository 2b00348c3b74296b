"""Reports which files in an app's directory have changed, whichever library has changed them.

In a tab the file system itself makes these reports (``static/src/tab/writes.ts``). Elsewhere a
:class:`Scanner` makes them, which a native host spares where it can (:mod:`ftweb.native.writes`).
This module also has the tests for kinds of file that the others share.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Collection
from contextlib import suppress
from os import scandir  # as it is before ftweb.app.disk.aliases wraps it
from pathlib import Path
from typing import Final, Literal

from ftweb.app.disk.image import FORMAT_VERSIONS, HEADER_BYTES, MAGIC

type WriteKind = Literal["create", "write", "remove", "orphan"]
"""What happened to a file. A rename is reported as a removal and a creation. ``orphan`` is a write
to a file that was removed while it was open."""

type Write = tuple[WriteKind, str, int, int]
"""One report: its kind, the path from the app's directory, and the range of bytes written."""

WHOLE_FILE: Final = (0, sys.maxsize)

SIDE_FILES: Final = ("-journal", "-wal", "-shm")
"""The suffixes of a database's *side files*: its journal, write-ahead log and the log's index."""

TOOL_FOLDERS: Final = ("__pycache__", "node_modules", "site-packages")
"""Folders that tools fill. They hold none of the app's data, and are skipped."""

_SYSTEM_FOLDERS: Final = ("../dev/", "../proc/", "../lib/", "../usr/lib/", "../tmp/", "../venvs/")
"""What lies beside the app's directory in a tab, or in a native host's folder."""

ASSETS: Final = (
    *(".py", ".html", ".css", ".js", ".map", ".po", ".mo", ".md"),
    *(".png", ".jpg", ".jpeg", ".gif", ".svg", ".webp", ".ico", ".woff", ".woff2", ".ttf"),
)
"""Suffixes of files for which a scan compares only the names. An app may have thousands of them,
and keeps none open."""


class Scanner:
    """Finds changes by comparing a directory with what it was at the last scan.

    ``on_folder`` gets the name of each folder, with its slash, just before that is read.
    """

    def __init__(self, root: Path, on_folder: Callable[[str], None] = lambda _: None) -> None:
        self._root, self._on_folder = root, on_folder
        self._versions: dict[str, object] = {}

    def scan(self, databases: Collection[str], watched: Collection[str]) -> list[Write]:
        """Return the changes since the last call.

        Args:
            databases: the names of the declared databases.
            watched: prefixes of names whose content is compared even if they look like assets.
        """
        old, new = self._versions, dict[str, object]()
        prefixes, pending = tuple(watched), [""]
        while pending:
            self._on_folder(prefix := pending.pop())
            with suppress(OSError), scandir(f"{self._root}/{prefix}") as entries:
                for entry in entries:
                    new[name := prefix + entry.name] = None
                    if entry.is_dir(follow_symlinks=False):
                        if entry.name not in TOOL_FOLDERS:
                            pending.append(f"{name}/")
                    elif not name.endswith(ASSETS) or name.startswith(prefixes):
                        with suppress(OSError):
                            new[name] = (
                                _read_database_version(entry.path)
                                if name in databases
                                else self._read_version(name)
                            )
        self._versions = new
        if old == new:
            return []
        writes: list[Write] = [("remove", name, 0, 0) for name in old if name not in new]
        writes += [("create", name, 0, 0) for name in new if name not in old]
        return writes + [("write", name, *WHOLE_FILE) for name in new if new[name] != old.get(name)]

    def _read_version(self, name: str) -> object:
        """Return a value that changes whenever the file does."""
        path = f"{self._root}/{name}"
        status = os.stat(path)  # noqa: PTH116 (on Windows the listing's own is out of date)
        version = status.st_size, status.st_mtime_ns, status.st_ino
        if version != self._versions.get(name) and is_sqlite_file(Path(path)):
            return version, _read_database_version(path)
        return version


def _read_database_version(path: str) -> object:
    # A file's time may stay the same for milliseconds, but the header counts every commit.
    with open(path, "rb", buffering=0) as file:  # noqa: PTH123 (it is quicker)
        header = file.read(HEADER_BYTES)
        # Commits through a write-ahead log are not counted.
        has_log = 2 in header[FORMAT_VERSIONS] or os.path.exists(f"{path}-wal")  # noqa: PTH110
        return (header, hash(file.read())) if has_log else header


def has_content(path: Path) -> bool:
    """Return whether there is a file at this path that is not empty."""
    with suppress(OSError):
        return path.is_file() and path.stat().st_size > 0
    return False


def is_sqlite_file(path: Path) -> bool:
    """Return whether there is a file at this path that begins with SQLite's header."""
    with suppress(OSError), path.open("rb", buffering=0) as file:
        return file.read(len(MAGIC)) == MAGIC
    return False


def may_be_sqlite_file(path: Path) -> bool:
    """Return whether this is a SQLite file, or an empty file, as before a first commit."""
    with suppress(OSError):
        return path.is_file() and (path.stat().st_size == 0 or is_sqlite_file(path))
    return False


def is_bytecode(name: str) -> bool:
    """Return whether a path is a ``__pycache__`` folder, or is inside one."""
    return "__pycache__" in name.split("/")


def is_system_file(name: str) -> bool:
    """Return whether a path outside the app's directory is a device, a library or a cache."""
    return name.startswith("../") and (
        f"{name}/".startswith(_SYSTEM_FOLDERS) or "/.cache/" in f"{name}/"
    )


def strip_side_suffix(name: str) -> str:
    """Return the name of the database that a side file belongs to, or else the name itself."""
    return name.rpartition("-")[0] if name.endswith(SIDE_FILES) else name
