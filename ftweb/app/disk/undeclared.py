"""Files in an app's directory that it has not declared: which are scratch, and which are data.

The next host will not have them. So a request may make such a file only if it removes it again.
Logs are the exception: apps have always written them there, and no reply vouches for them.
"""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

from ftweb.app.disk.image import MAGIC
from ftweb.app.disk.writes import SIDE_FILES, Kind, has_content, strip_side_suffix


def advise_database(name: str) -> str:
    """Say how to keep a database."""
    return (
        f"The app uses the database {name}, which the next host would not have. Add this line to "
        f'app.py: server.database("{name}")'
    )


def advise_folder(name: str) -> str:
    """Say how to keep a file."""
    folder = name.rpartition("/")[0]
    how = "Add" if folder else "Put it into a folder, and add"
    return (
        f"The app changes the file {name}, and that would be lost with the host. {how} this "
        f'line to app.py: server.folder("{folder or "files"}")'
    )


class UndeclaredFiles:
    """What the current request has done to them.

    Attributes:
        logs: the files that a logging library has opened.
        temporary: the files and folders that :mod:`tempfile` has named.
    """

    def __init__(self, root: Path) -> None:
        self.logs: set[str] = set()
        self.temporary: set[str] = set()
        self._root = root
        self._changed: set[str] = set()
        self._new: set[str] = set()
        """Those that did not exist before the request, or that earlier ones have left empty."""

    def record(self, kind: Kind, name: str) -> None:
        """Note a change that the file system has reported."""
        if name in self.logs or "__pycache__" in name or name.endswith("-shm"):
            return
        if kind == "remove":
            self.temporary.discard(name)
            if name.endswith(SIDE_FILES):  # SQLite also does that when it only reads
                return
        elif kind == "create" and name not in self._changed:
            self._new.add(name)
        self._changed.add(name)

    def is_temporary(self, name: str) -> bool:
        """Whether :mod:`tempfile` has named this path, or a folder above it."""
        return any(f"{name}/".startswith(f"{top}/") for top in self.temporary)

    def may_change(self, name: str) -> bool:
        """Whether a change to this path can wait for the request's end to be judged."""
        return name in self._new or name in self.logs or self.is_temporary(name)

    def describe_loss(self) -> str:
        """Name a change that the next host would lack, and the remedy. Empty if there is none."""
        for name in sorted(self._changed):
            if name not in self._new or has_content(self._root / name):
                database = strip_side_suffix(name)
                is_database = database != name or self._is_database(name)
                return advise_database(database) if is_database else advise_folder(name)
        return ""

    def _is_database(self, name: str) -> bool:
        with suppress(OSError), (self._root / name).open("rb") as file:
            return file.read(len(MAGIC)) == MAGIC
        return False

    def list_journaled_databases(self) -> list[str]:
        """The databases for which the request has made a journal or a write-ahead log."""
        names = self._changed & self._new
        return sorted({strip_side_suffix(name) for name in names if name.endswith(SIDE_FILES)})

    def empty_new_files(self) -> None:
        """Undo what can be undone. The files stay, since a library may still have one open, and
        its later writes must not go unseen."""
        for name in self._changed & self._new:
            if has_content(self._root / name):
                with suppress(OSError):
                    os.truncate(self._root / name, 0)

    def forget_changes(self) -> None:
        """Accept the files as they are."""
        for name in self._changed & self._new:
            if has_content(self._root / name) or not (self._root / name).is_file():
                self._new.remove(name)
        self._changed.clear()
