"""Fails the requests of an app without a database or a folder, if they write files all the same.

An app with a disk lends its files to one request at a time, so each write has a known writer
(:mod:`ftweb.app.disk.head`). Here requests overlap. So a write is undone when it is found, and
fails every request that was under way.
"""

from __future__ import annotations

import logging
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

from ftweb.app.disk.image import DiskImage
from ftweb.app.disk.workspace import CALLER, WRITE_FLAGS, Workspace
from ftweb.app.disk.writes import Scanner

_log = logging.getLogger(__name__)


class DisklessGuard:
    """Finds and undoes the writes in a workspace that has just been imported.

    Attributes:
        workspace: the real files. It must have its ``take_writes``.
    """

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self._losses = 0
        self._latest_loss = ""
        workspace.is_diskless = True
        workspace.check_out(DiskImage())

    @contextmanager
    def watch_request(self) -> Iterator[Callable[[], str]]:
        """Mark a block as the app's code, and yield a function to call before it is answered.

        That returns the error text for a write since the block began; empty if there was none.
        """
        self._undo_writes()  # those are somebody else's
        losses, token = self._losses, CALLER.set(self)

        def find_loss() -> str:
            self._undo_writes()
            return self._latest_loss if self._losses != losses else ""

        try:
            yield find_loss
        finally:
            CALLER.reset(token)

    def accept_start_up(self) -> None:
        """End a start-up that was free to write, as an import is: every host makes those files."""
        if self.workspace.importing:
            self.workspace.importing = False
            self.workspace.accept_undeclared_files()

    def _undo_writes(self) -> None:
        if not self.workspace.importing and (loss := self.workspace.undo_unowned_writes()):
            _log.error("%s", loss)
            self._losses, self._latest_loss = self._losses + 1, loss


class DirectoryComparer:
    """Stands in for a guard where a host's results are checked, to confirm that a function writes.

    The directory may be the user's own, so nothing is undone. Python's audit events show a write
    elsewhere, and a comparison shows one through a handle or a library.
    """

    def __init__(self, directory: Path) -> None:
        self._scanner = Scanner(directory)
        self.has_opened_file = False
        _watch_openings()

    @contextmanager
    def watch_request(self) -> Iterator[Callable[[], str]]:
        """See :meth:`DisklessGuard.watch_request`."""
        self._find_loss()
        self.has_opened_file, token = False, CALLER.set(self)
        try:
            yield self._find_loss
        finally:
            CALLER.reset(token)

    def _find_loss(self) -> str:
        is_changed = self._scanner.scan(databases=(), watched=[""])
        return "It writes a file." if is_changed or self.has_opened_file else ""


@cache
def _watch_openings() -> None:
    def note(event: str, arguments: tuple[Any, ...]) -> None:
        may_write = event == "sqlite3.connect" or (event == "open" and arguments[2] & WRITE_FLAGS)
        if may_write and isinstance(comparer := CALLER.get(), DirectoryComparer):
            comparer.has_opened_file = True

    sys.addaudithook(note)
