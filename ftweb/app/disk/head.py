"""Manages the host's own copy of the disk, and lends the real files to one request at a time.

That copy is the *head*: the bytes as they will be once all the host's commands are committed and
applied. The real files always have these bytes, and not the committed ones. Otherwise a route that
reads and then writes would overwrite newer rows. In return, a response that was read from the files
must wait until they are committed (:mod:`ftweb.flyweb.route`).
"""

from __future__ import annotations

import asyncio
import logging

from ftweb.app.disk.image import Changes, DiskImage
from ftweb.app.disk.workspace import Workspace
from ftweb.errors import FtwebError

_log = logging.getLogger(__name__)


class DiskHead:
    """The host's bytes, together with the real files that hold them.

    A request calls :meth:`enter` to become the files' *owner*. It ends with :meth:`accept_changes`,
    or with :meth:`leave`, which undoes its writes. Once the head is closed, it leaves the files to
    the next host, and its methods have no effect on them.

    Attributes:
        workspace: the real files.
        disk: the bytes, without the changes of the current owner.
    """

    def __init__(self, workspace: Workspace, committed: DiskImage) -> None:
        self.workspace = workspace
        self.disk = committed.copy()
        self._changes: Changes | None = None
        self._waiting: list[asyncio.Future[None]] = []
        workspace.sharing.reclaim()
        workspace.owner = None
        workspace.check_out(self.disk)

    @property
    def is_open(self) -> bool:
        """Whether the files still belong to this head, and not to a later host's."""
        return self.workspace.baseline is self.disk

    @property
    def owner(self) -> object:
        """The transaction, route or start-up that may write now. None if the files are free."""
        return self.workspace.owner if self.is_open else None

    def enter(self, owner: object) -> None:
        """Give the files to an owner: code may write if :data:`CALLER` is this object."""
        if self.is_open:
            self.workspace.sharing.reclaim()
            self.workspace.end_transactions()  # of readers
            self.undo_unowned_writes()
            self.workspace.owner = owner
            self.workspace.sharing.offer()

    def undo_unowned_writes(self) -> str:
        """Undo and log writes made while the files had no owner. Return the error text, if any."""
        if not self.is_open or self.workspace.owner is not None:
            return ""
        if why := self.workspace.undo_unowned_writes():
            _log.error("A write outside any request is not kept. %s", why)
        return why

    def leave(self) -> None:
        """Undo the changes that were not accepted, and free the files."""
        if self.is_open:
            self.undo()
            self.workspace.owner = None
        while self._waiting:
            if not (waiter := self._waiting.pop()).done():
                waiter.set_result(None)

    def notify_when_free(self, waiter: asyncio.Future[None]) -> None:
        """Complete a future when the owner leaves."""
        self._waiting.append(waiter)

    def close(self) -> None:
        """Free the files, and leave them to the next host."""
        self.leave()
        if self.is_open:
            self.workspace.baseline = None

    @property
    def is_writing(self) -> bool:
        """Whether a connection has changed rows that the app may yet commit."""
        connections = self.workspace.connections.values()
        return self.is_open and any(one.ftweb_is_writing() for one in connections)

    def must_hold_files(self, *, for_reading: bool) -> bool:
        """Return whether the owner must hold on to the files while it waits.

        It must if it has written. With ``for_reading``, any open SQL transaction counts too.
        """
        if not self.is_open:
            return False
        self.workspace.sharing.reclaim()
        for connection in list(self.workspace.connections.values()):
            connection.ftweb_read_ahead()
            if connection.ftweb_is_writing() or (for_reading and connection.in_transaction):
                return True
        return self.workspace.is_changed()

    def finish(self) -> Changes:
        """End the owner's SQL transactions, and return its changes. Later calls return the same."""
        if self._changes is None and self.is_open:
            self.workspace.sharing.reclaim()
            self._changes = self.workspace.collect_changes()
        return self._changes or {}

    def check_for_loss(self) -> None:
        """Call :meth:`finish`, and check that its result has all the owner's writes.

        Raises:
            FtwebError: ``not_replicated``, with the file and the remedy.
        """
        self.finish()
        if self.is_open and (loss := self.workspace.describe_loss()):
            _log.error("%s", loss)
            raise FtwebError(loss, code="not_replicated")

    def accept_changes(self) -> None:
        """Make the owner's changes part of the head, and free the files."""
        if self.is_open:
            if changes := self.finish():
                self.disk.apply(changes)
            self.workspace.forget_changes()
        self.leave()

    def undo(self) -> None:
        """Give the files the head's bytes again. The owner stays the same."""
        self._changes = None
        if self.is_open:
            self.workspace.sharing.reclaim()
            self.workspace.revert()
