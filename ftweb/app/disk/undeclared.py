"""Tracks writes to the files in and around an app's directory that it has not declared.

These files are not replicated, so the next host will not have them. A request may therefore create
one only as scratch, and must remove it again. Log files are the exception: apps have always written
them there, and no reply promises that they last.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

from ftweb.app.disk import image
from ftweb.app.disk.writes import (
    ASSETS,
    SIDE_FILES,
    TOOL_FOLDERS,
    WriteKind,
    has_content,
    is_bytecode,
    is_sqlite_file,
    strip_side_suffix,
)
from ftweb.app.web_app import advise_declaring, read_web_app


def why_not_declarable(root: Path, name: str) -> str:
    """Return why a database or folder cannot have this name; empty if it can."""
    if not image.is_valid_name(name) or ":" in name:
        return "it must be a path inside the app's directory"
    if "/." in f"/{name}":
        return "hidden files are not part of the app"
    if name.partition("/")[0].lower() == "pages" and read_web_app(root) is None:
        return "the laptop serves pages/ as it is, to everybody"
    return ""


def advise_database(root: Path, name: str) -> str:
    """Return the error text for an undeclared database, which says how to declare it."""
    problem = f"The app uses the database {name}, which the next host would not have."
    if why := why_not_declarable(root, name):
        advice = _advise(root, "database", "data.db")
        return (
            f"{problem} It cannot be kept there: {why}. Move it, say to data.db, and add {advice}"
        )
    return f"{problem} Add {_advise(root, 'database', name)}"


def _advise(root: Path, kind: str, name: str) -> str:
    return advise_declaring(kind, name, is_web_app=read_web_app(root) is not None)


def advise_folder(root: Path, name: str) -> str:
    """Return the error text for an undeclared file, which says how to declare a folder for it."""
    folder, how = name.rpartition("/")[0], "Add"
    if not folder:
        folder, how = "files", "Put it into a folder, and add"
    elif name.startswith("../"):
        folder = folder.replace("../", "").partition("/")[0]
        folder = "files" if why_not_declarable(root, folder) else folder
        how = f"Move its folder into the project, as {folder}/ (for Django: MEDIA_ROOT), and add"
    elif why_not_declarable(root, folder) or any((root / folder).rglob("*.py")):
        folder, how = "files", f"{folder}/ cannot be kept, so put it into another folder, and add"
    return (
        f"The app changes the file {name}, and that would be lost with the host. {how} "
        + _advise(root, "folder", folder)
    )


class UndeclaredFiles:
    """Records what the current request has done to undeclared files, to judge and undo that.

    Attributes:
        logs: the files that a logging library has opened.
        temporary: the files and folders that :mod:`tempfile` has named.
        opened_at_start: the files that the import or the start-up has opened for writing.
    """

    def __init__(self, root: Path) -> None:
        self.logs: set[str] = set()
        self.temporary: set[str] = set()
        self.opened_at_start: set[str] = set()
        self._root = root
        self._originals: dict[str, bytes] = {}
        """The content to restore, for files that can change without the audit hook seeing it:
        SQLite files, and files that are open since the start. Without a disk, for all."""
        self._has_searched = False
        self._changed: set[str] = set()
        self._new: set[str] = set()
        """The files that did not exist before the request, or that earlier ones left empty."""

    def record(self, kind: WriteKind, name: str) -> None:
        """Note a change that the file system has reported."""
        if name in self.logs or is_bytecode(name) or name.endswith("-shm"):
            return
        if kind == "remove":
            self.temporary.discard(name)
            if name.endswith(SIDE_FILES):  # SQLite also does that when it only reads
                return
        elif kind == "create" and name not in self._changed:
            self._new.add(name)
        self._changed.add(name)

    def expect_change(self, name: str) -> None:
        """Prepare to judge and undo a write that Python is about to make."""
        path = self._root / name
        if name in self.logs or name in self._changed:
            return
        if has_content(path) and name not in self._new:
            with suppress(OSError):
                self._originals[name] = path.read_bytes()
        if name.startswith("../"):  # only a tab's file system reports those
            self.record("write" if has_content(path) else "create", name)

    def is_temporary(self, name: str) -> bool:
        """Return whether :mod:`tempfile` has named this path, or a folder above it."""
        return any(f"{name}/".startswith(f"{top}/") for top in self.temporary)

    def may_change(self, name: str) -> bool:
        """Return whether a write to this path is allowed for now. The request's end decides."""
        return name in self._new or name in self.logs or self.is_temporary(name)

    def describe_loss(self) -> str:
        """Return an error text for a change that the next host would lack; empty if none."""
        for name in sorted(self._changed):
            if name not in self._new or has_content(self._root / name):
                database = strip_side_suffix(name)
                if database != name or is_sqlite_file(self._root / name):
                    return advise_database(self._root, database)
                return advise_folder(self._root, name)
        return ""

    def list_changed_databases(self) -> list[str]:
        """Return the SQLite files that the request has changed, or has begun to change."""
        return sorted(
            strip_side_suffix(name)
            for name in self._changed
            if name.endswith(SIDE_FILES) or is_sqlite_file(self._root / name)
        )

    def list_new_files(self) -> list[str]:
        """Return the files that an undo must remove. Otherwise a retry would find its work done.

        An empty temporary file stays, since its request may only be waiting.
        """
        return [
            name
            for name in sorted(self._changed & self._new)
            if name not in self._originals
            and (self._root / name).is_file()
            and (has_content(self._root / name) or not self.is_temporary(name))
        ]

    def restore_changed_files(self) -> None:
        """Give the files that existed before the request their content back."""
        for name in self._changed & self._originals.keys():
            with suppress(OSError):
                (self._root / name).write_bytes(self._originals[name])

    def accept_files(self, is_declared: Callable[[str], bool]) -> None:
        """Record the files as they are now, as the state that an undo returns to."""
        names = self._changed | (self.opened_at_start - self._originals.keys())
        if not self._has_searched:
            self._has_searched = True
            names.update(self._find_sqlite_files(is_declared))
        for name in names - self.logs:
            self._originals.pop(name, None)
            path = self._root / name
            if not is_declared(name) and (name in self.opened_at_start or is_sqlite_file(path)):
                with suppress(OSError):
                    self._originals[name] = path.read_bytes()
        self.forget_changes()

    def _find_sqlite_files(self, is_declared: Callable[[str], bool]) -> Iterator[str]:
        for folder, folders, files in self._root.walk():
            folders[:] = [one for one in folders if one not in TOOL_FOLDERS]
            for path in (folder / file for file in files if not file.endswith(ASSETS)):
                name = path.relative_to(self._root).as_posix()
                if not is_declared(name) and is_sqlite_file(path):
                    yield name

    def forget_changes(self) -> None:
        """Clear the record for the next request. A new file that is still empty counts as new."""
        for name in self._changed & self._new:
            if has_content(self._root / name) or not (self._root / name).is_file():
                self._new.remove(name)
        self._changed.clear()
