"""The storage interface of a replica, and an in-memory implementation.

A tab's node ends with its page, and a reloaded tab is a new node, so memory is enough. The entries
are shared with the node's log and take no extra room. A bridge keeps its replica in SQLite
(:mod:`ftweb.bridge.replica.sqlite`).

A bridge may stop at any moment while it goes to another epoch (:mod:`ftweb.rejoin.life`), and
must lose nothing. So its storage is :class:`SwitchableStorage`: the new replica stays in memory
until it has caught up, and the old one stays on disk. Then one transaction replaces the old replica
with the new one and the requests that must be run again.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Protocol

from ftweb.raft.types import Entry, HardState, Snapshot


@dataclass(frozen=True, kw_only=True, slots=True)
class Saved:
    """A saved replica, or an update to one. A newcomer has only an epoch."""

    epoch: int
    hard_state: HardState | None = None
    snapshot: Snapshot | None = None
    entries: Sequence[Entry] = ()
    """Contiguous. In a whole replica they start right after the snapshot."""


class Storage(Protocol):
    """Saves a replica. Synchronous: when a call returns, the data is safe."""

    def load(self) -> Saved | None:
        """Return what was saved, or None if nothing was.

        Raises:
            StorageError: ``storage_untrusted``: it fails its checks.
        """

    def save(self, new: Saved) -> None:
        """Save an update atomically.

        Args:
            new: a different epoch discards all saved data. A snapshot discards every saved entry;
                entries replace the saved ones from the first one's index on. Omitted fields are
                unchanged.

        Raises:
            StorageError: ``storage_failed``: nothing was saved; nothing may be acknowledged.
        """

    def compact(self, snapshot: Snapshot) -> None:
        """Replace the saved snapshot and discard the entries it covers, keeping the rest.

        Raises:
            StorageError: ``storage_failed``: the saved data is unchanged.
        """


class MemoryStorage(Storage):
    """Holds a replica in memory, for a tab or for a bridge that is joining another epoch."""

    def __init__(self) -> None:
        self._saved: Saved | None = None
        self._entries: list[Entry] = []

    def load(self) -> Saved | None:
        return self._saved and replace(self._saved, entries=tuple(self._entries))

    def save(self, new: Saved) -> None:
        old = self._saved
        if old is None or old.epoch != new.epoch:
            old = self._saved = Saved(epoch=new.epoch)
            self._entries.clear()
        if new.snapshot is not None:
            self._entries.clear()
        if new.entries:
            first = new.entries[0].index
            while self._entries and self._entries[-1].index >= first:
                self._entries.pop()
            self._entries += new.entries
        if new.hard_state is not None or new.snapshot is not None:
            self._saved = Saved(
                epoch=new.epoch,
                hard_state=new.hard_state or old.hard_state,
                snapshot=new.snapshot or old.snapshot,
            )

    def compact(self, snapshot: Snapshot) -> None:
        assert self._saved is not None
        self._saved = replace(self._saved, snapshot=snapshot)
        self._entries = [entry for entry in self._entries if entry.index > snapshot.last_index]


class SavedBacklog(Protocol):
    """Stores the requests that have yet to be replayed (:mod:`ftweb.rejoin.backlog`)."""

    def append_backlog(self, replays: Sequence[str]) -> None:
        """Append to the backlog.

        Raises:
            StorageError: ``storage_failed``: the saved data is unchanged.
        """

    def load_backlog(self) -> list[str]:
        """Return the backlog in order. Its items are opaque to the storage.

        Raises:
            StorageError: ``storage_untrusted``: it fails its checks.
        """

    def trim_backlog(self, count: int) -> None:
        """Remove the first ``count`` items from the backlog."""


class Durable(Storage, SavedBacklog, Protocol):
    """A bridge's storage, which also holds the replay backlog."""

    def replace(self, saved: Saved, replays: Sequence[str]) -> None:
        """Replace the replica and the backlog in one transaction.

        Raises:
            StorageError: ``storage_failed``: the saved data is unchanged.
        """


class SwitchableStorage(Storage):
    """Writes to ``durable``, except while the bridge is switching epochs."""

    def __init__(self, durable: Durable) -> None:
        self.durable = durable
        self._in_memory: MemoryStorage | None = None

    def begin_switch(self) -> None:
        """Save to memory from now on, and leave the durable replica untouched."""
        self._in_memory = MemoryStorage()

    def commit_switch(self, replays: Sequence[str]) -> None:
        """Replace the durable replica and backlog with the new ones, and save to disk again.

        Raises:
            StorageError: ``storage_failed``: the old one is unchanged.
        """
        saved = self._in_memory.load() if self._in_memory is not None else None
        assert saved is not None
        self.durable.replace(saved, replays)
        self._in_memory = None

    def abort_switch(self) -> None:
        """Discard the new replica and return to the old one."""
        self._in_memory = None

    def load(self) -> Saved | None:
        return self._active.load()

    def save(self, new: Saved) -> None:
        self._active.save(new)

    def compact(self, snapshot: Snapshot) -> None:
        self._active.compact(snapshot)

    @property
    def _active(self) -> Storage:
        return self._in_memory or self.durable
