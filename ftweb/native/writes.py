"""Reports which of the app's files have changed, as a tab's file system does.

A scan of the app's directory (:class:`ftweb.app.disk.writes.Scanner`) takes longer than most
requests. On Linux, inotify tells whether one is needed. It has a write's event by the time the
write returns. The notifications of macOS and Windows may come later than the response, so every
request scans there.

A write through a memory map has no event, and need not change the file's time. So a file in a
declared folder is always reported once it is mapped, and the workspace compares its bytes.
"""

from __future__ import annotations

import mmap
import os
import re
import sys
import threading
import weakref
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any, Final

from ftweb.app.disk.image import FORMAT_VERSIONS
from ftweb.app.disk.workspace import Workspace
from ftweb.app.disk.writes import SIDE_FILES, WHOLE_FILE, Scanner, Write
from ftweb.native.journal import JOURNAL_HEADER_BYTES, Version, find_written_spans, read_version

_JOURNAL: Final = "-journal"

_MAPS: Final = Path("/proc/self/maps")

_SHARED_MAP: Final = re.compile(rb" rw.s \S+ \S+ \d+ +(/.*)")
"""Finds the path in a line of that file, if the map is shared and writable."""

_mapped_by_python: Final[Counter[int]] = Counter()
"""How often :mod:`mmap` has mapped each inode for writing, where there is no ``/proc``."""


class WriteTracker:
    """Collects the writes in one workspace. Any thread may call it."""

    def __init__(self) -> None:
        self._workspace: Workspace | None = None
        self._lock = threading.RLock()
        self._versions: dict[str, Version] = {}
        """Each declared database as it was last reported."""
        self._writes: list[Write] = []
        self._mapped: list[str] = []
        """The files in the declared folders that can be written to through a map."""
        self._maps_seen = 0
        self._is_any_open = False
        """Whether this process has a file there open, which it could map without an event."""
        self._has_proc = sys.platform == "linux" and _MAPS.exists()
        if not self._has_proc:
            _hear_of_maps()

    def watch(self, workspace: Workspace) -> Callable[[], list[Write]]:
        """Watch a workspace whose app has been imported, and return its ``take_writes``."""
        self._notifications = _Notifications(f"{workspace.root}/", tuple(workspace.folders))
        self._scanner = Scanner(workspace.root, on_folder=self._notifications.watch)
        self._workspace = workspace
        return self._take_writes

    def note_commit(self, name: str) -> None:
        """Record the pages that a connection with a lasting journal may just have committed."""
        with self._lock:
            self._compare_versions(name, may_read_journal=True)

    def _compare_versions(self, name: str, *, may_read_journal: bool) -> None:
        if self._workspace is None:
            return
        path = f"{self._workspace.root}/{name}"
        old, new = self._versions.get(name, Version(b"", 0)), read_version(path)
        if new != old:
            self._versions[name] = new
            spans = find_written_spans(path, old, new) if may_read_journal else None
            self._writes += [("write", name, *span) for span in spans or [WHOLE_FILE]]

    def _take_writes(self) -> list[Write]:
        with self._lock:
            names, used = self._notifications.take_names()
            if names is None or names:
                self._look_for_writes(names)
            # Also those that were mapped until just now.
            unseen = {*self._mapped, *(name for name, was_writable in used if was_writable)}
            if self._is_any_open or names is None or any(self._is_plain(one) for one, _ in used):
                self._find_mapped_files()
            writes, self._writes = self._writes, []
            if unseen := unseen.union(self._mapped):
                writes += [("write", name, *WHOLE_FILE) for name in filter(self._is_plain, unseen)]
            return writes

    def _is_plain(self, name: str) -> bool:
        """Return whether a file is neither a declared database nor one of SQLite's side files."""
        assert self._workspace is not None
        return not (name in self._workspace.databases or name.endswith(SIDE_FILES))

    def _find_mapped_files(self) -> None:
        """Find the files in the declared folders that this process can write to through a map."""
        assert self._workspace is not None
        root, folders = self._workspace.root, self._workspace.folders
        paths: list[str] = []
        if folders and self._has_proc:
            self._is_any_open = bool(self._select_declared(_list_open_paths()))
            paths += map(os.fsdecode, _SHARED_MAP.findall(_MAPS.read_bytes()))
        elif self._mapped or _mapped_by_python.total() != self._maps_seen:
            self._maps_seen = _mapped_by_python.total()
            for path in (path for folder in folders for path in (root / folder).rglob("*")):
                with suppress(OSError):
                    paths += [str(path)] * (path.stat().st_ino in _mapped_by_python)
        self._mapped = self._select_declared(paths)

    def _select_declared(self, paths: list[str]) -> list[str]:
        """Return the names of those paths that are plain files in a declared folder."""
        assert self._workspace is not None
        root, folders = f"{self._workspace.root}{os.sep}", tuple(self._workspace.folders)
        names = (one[len(root) :].replace(os.sep, "/") for one in paths if one.startswith(root))
        return [name for name in names if name.startswith(folders) and self._is_plain(name)]

    def _look_for_writes(self, written: set[str] | None) -> None:
        """Find what has changed, given the files that were written to; None if any may have."""
        workspace = self._workspace
        assert workspace is not None
        followed = set()
        for name in workspace.databases:
            self._compare_versions(name, may_read_journal=False)
            if 2 not in self._versions.get(name, Version(b"", 0)).header[FORMAT_VERSIONS]:
                followed.add(name)  # commits through a write-ahead log leave the header as it is
            journal = name + _JOURNAL
            if any(read_version(f"{workspace.root}/{journal}").header[:JOURNAL_HEADER_BYTES]):
                self._writes.append(("write", journal, 0, 0))  # a transaction is open
        journals = (name + _JOURNAL for name in followed)
        if written is None or written.difference(followed, journals, workspace.undeclared.logs):
            watched = [*workspace.folders, *workspace.undeclared.opened_at_start]
            found = self._scanner.scan(workspace.databases, watched)
            self._writes += [one for one in found if one[0] != "write" or one[1] not in followed]


def _list_open_paths() -> list[str]:
    paths = []
    for link in _MAPS.with_name("fd").iterdir():
        with suppress(OSError):  # it has been closed since
            paths.append(str(link.readlink()))
    return paths


@cache
def _hear_of_maps() -> None:
    sys.addaudithook(_note_map)


def _note_map(event: str, arguments: tuple[Any, ...]) -> None:
    if event == "mmap.__new__" and arguments[2] not in (mmap.ACCESS_READ, mmap.ACCESS_COPY):
        with suppress(OSError):  # it maps no file
            _mapped_by_python[os.fstat(arguments[0]).st_ino] += 1


class _Notifications:
    """Linux's inotify. Elsewhere, or beyond its limits, it says that anything may have changed."""

    def __init__(self, root: str, declared: tuple[str, ...]) -> None:
        self._root, self._declared = root, declared
        self._folders: dict[int, str] = {}
        self._is_working = False
        if sys.platform == "linux":
            from inotify_simple import INotify, flags

            self._modify, self._closed, self._of_folder = (
                flags.MODIFY,
                flags.CLOSE_WRITE,
                flags.ISDIR,
            )
            self._uses = flags.OPEN | flags.CLOSE_WRITE
            self._mask = flags.MODIFY | flags.CREATE | flags.DELETE
            self._mask |= flags.MOVED_FROM | flags.MOVED_TO
            with suppress(OSError):
                self._inotify = INotify()
                weakref.finalize(self, self._inotify.close)
                self._is_working = True

    def watch(self, folder: str) -> None:
        """Watch a folder, given by its name with a slash, before it is scanned."""
        try:
            if self._is_working:
                mask = self._mask | self._uses * folder.startswith(self._declared)
                self._folders[self._inotify.add_watch(self._root + folder, mask)] = folder
        except FileNotFoundError:
            pass
        except OSError:
            self._is_working = False

    def take_names(self) -> tuple[set[str] | None, set[tuple[str, bool]]]:
        """Return the files that were written to, or None if anything else may have happened.

        Also return those in declared folders that were opened or closed, each with whether it was
        closed after it could be written to.
        """
        if not (self._is_working and self._folders):
            return None, set()
        events = self._inotify.read(timeout=0)
        used = {
            (self._folders[event.wd] + event.name, event.mask == self._closed)
            for event in events
            if event.mask & self._uses and not event.mask & self._of_folder
        }
        events = [event for event in events if not event.mask & self._uses]
        if any(event.mask != self._modify for event in events):
            return None, used
        return {self._folders[event.wd] + event.name for event in events}, used
