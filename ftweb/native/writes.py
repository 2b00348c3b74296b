"""Reports which of the app's files have changed, as a tab's file system does.

A scan of the app's directory (:class:`ftweb.app.disk.writes.Scanner`) takes longer than most
requests. On Linux, inotify tells whether one is needed. It has a write's event by the time the
write returns. The notifications of macOS and Windows may come later than the response, so every
request scans there.
"""

from __future__ import annotations

import sys
import threading
import weakref
from contextlib import suppress
from typing import Final

from ftweb.app.disk.image import FORMAT_VERSIONS
from ftweb.app.disk.workspace import Workspace
from ftweb.app.disk.writes import WHOLE_FILE, Scanner, Write
from ftweb.native.journal import JOURNAL_HEADER_BYTES, Version, find_written_spans, read_version

_JOURNAL: Final = "-journal"


class WriteTracker:
    """Collects the writes in one workspace. Any thread may call it."""

    def __init__(self) -> None:
        self._workspace: Workspace | None = None
        self._lock = threading.RLock()
        self._versions: dict[str, Version] = {}
        """Each declared database as it was last reported."""
        self._writes: list[Write] = []

    def watch(self, workspace: Workspace) -> None:
        """Begin to report to a workspace, whose app has been imported."""
        self._notifications = _Notifications(f"{workspace.root}/")
        self._scanner = Scanner(workspace.root, on_folder=self._notifications.watch)
        self._workspace, workspace.take_writes = workspace, self._take_writes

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
            if (names := self._notifications.take_names()) is None or names:
                self._look_for_writes(names)
            writes, self._writes = self._writes, []
            return writes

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


class _Notifications:
    """Linux's inotify. Elsewhere, or beyond its limits, it says that anything may have changed."""

    def __init__(self, root: str) -> None:
        self._root = root
        self._folders: dict[int, str] = {}
        self._is_working = False
        if sys.platform == "linux":
            from inotify_simple import INotify, flags

            self._modify = flags.MODIFY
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
                self._folders[self._inotify.add_watch(self._root + folder, self._mask)] = folder
        except FileNotFoundError:
            pass
        except OSError:
            self._is_working = False

    def take_names(self) -> set[str] | None:
        """Return the files that were written to. None if anything else may have happened."""
        if not (self._is_working and self._folders):
            return None
        events = self._inotify.read(timeout=0)
        if any(event.mask != self._modify for event in events):
            return None
        return {self._folders[event.wd] + event.name for event in events}
