"""A host's disk: the bytes as they will be once all its commands are applied.

The files always have these bytes, and not the committed ones. Otherwise a route that reads and then
writes would overwrite newer rows. What a reader sends waits for the commit instead
(:mod:`ftweb.flyweb.route`).
"""

from __future__ import annotations

import asyncio
import logging

from ftweb.app.disk.image import Changes, Disk
from ftweb.app.disk.workspace import Workspace
from ftweb.errors import FtwebError

_log = logging.getLogger(__name__)


class Head:
    """Lends the files to one user at a time. Once closed, it leaves them to the next host."""

    def __init__(self, workspace: Workspace, committed: Disk) -> None:
        self.workspace = workspace
        self.disk = committed.copy()
        self._changes: Changes | None = None
        self._waiting: list[asyncio.Future[None]] = []
        workspace.owner = None
        workspace.check_out(self.disk)

    @property
    def is_open(self) -> bool:
        return self.workspace.baseline is self.disk

    @property
    def owner(self) -> object:
        return self.workspace.owner if self.is_open else None

    def enter(self, owner: object) -> None:
        """Let the code write whose :data:`~ftweb.app.disk.workspace.CALLER` is this."""
        if self.is_open:
            self.workspace.end_transactions()  # of readers
            self.undo_unowned_writes()
            self.workspace.owner = owner

    def undo_unowned_writes(self) -> str:
        """Undo and log what was written while nobody had the files. Returns the error, if any."""
        if not self.is_open or self.workspace.owner is not None:
            return ""
        if why := self.workspace.undo_unowned_writes():
            _log.error("A write outside any request is not kept. %s", why)
        return why

    def leave(self) -> None:
        """Undo what was not kept, and free the files."""
        if self.is_open:
            self.undo()
            self.workspace.owner = None
        while self._waiting:
            if not (waiter := self._waiting.pop()).done():
                waiter.set_result(None)

    def notify_when_free(self, waiter: asyncio.Future[None]) -> None:
        """Complete a future when the user leaves."""
        self._waiting.append(waiter)

    def close(self) -> None:
        self.leave()
        if self.is_open:
            self.workspace.baseline = None

    @property
    def is_writing(self) -> bool:
        """Whether a connection has changed rows that the app may yet commit."""
        connections = self.workspace.connections.values()
        return self.is_open and any(one.ftweb_is_writing() for one in connections)

    def must_hold_files(self, *, for_reading: bool) -> bool:
        """Whether the user must keep the files while it waits: it has written, or with
        ``for_reading`` has any transaction open."""
        if not self.is_open:
            return False
        for connection in list(self.workspace.connections.values()):
            connection.ftweb_read_ahead()
            if connection.ftweb_is_writing() or (for_reading and connection.in_transaction):
                return True
        return self.workspace.is_changed()

    def finish(self) -> Changes:
        """The user is done. Return what it has changed."""
        if self._changes is None and self.is_open:
            self._changes = self.workspace.collect_changes()
        return self._changes or {}

    def check_for_loss(self) -> None:
        """The user is done. Make sure that :meth:`finish` has all its writes.

        Raises:
            FtwebError: ``not_replicated``, with the file and the remedy.
        """
        self.finish()
        if self.is_open and (loss := self.workspace.describe_loss()):
            _log.error("%s", loss)
            raise FtwebError(loss, code="not_replicated")

    def accept_changes(self) -> None:
        """Make the user's changes part of the head, and free the files."""
        if self.is_open:
            if changes := self.finish():
                self.disk.apply(changes)
            self.workspace.forget_changes()
        self.leave()

    def undo(self) -> None:
        self._changes = None
        if self.is_open:
            self.workspace.revert()
