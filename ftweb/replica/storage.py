"""Storage of a replica: the interface, and one in memory.

A tab's node ends with its page, and a reloaded tab is a new node, so memory is enough. The entries
are shared with the node's log and take no extra room. A bridge keeps its replica in SQLite
(:mod:`ftweb.bridge.replica.sqlite`).

A bridge may stop at any moment while it goes to another epoch (:mod:`ftweb.rejoin.meeting`), and
must lose nothing. So its storage is :class:`Switching`: the new replica stays in memory until it
has caught up, and the old one stays on disk. Then one transaction replaces the old replica with the
new one and the requests that must be run again.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Protocol

from ftweb.raft.types import Entry, HardState, Snapshot


@dataclass(frozen=True, kw_only=True, slots=True)
class Saved:
    """A replica as it was saved, or what is new in it. A newcomer knows the epoch at most."""

    epoch: int
    hard_state: HardState | None = None
    snapshot: Snapshot | None = None
    entries: Sequence[Entry] = ()
    """Contiguous; of a whole replica they begin right after the snapshot."""


class Storage(Protocol):
    """Saves a replica. Synchronous: when a call returns, the data is safe."""

    def load(self) -> Saved | None:
        """What was saved, or None if nothing was.

        Raises:
            StorageError: ``storage_untrusted``: it fails its checks.
        """

    def save(self, new: Saved) -> None:
        """Save in one transaction: all of it or nothing.

        Args:
            new: another epoch than the saved one discards all that was saved before. A snapshot
                discards every saved entry; entries replace the saved ones from the first one's
                index on. What is not given stays.

        Raises:
            StorageError: ``storage_failed``: nothing was saved; nothing may be acknowledged.
        """

    def compact(self, snapshot: Snapshot) -> None:
        """Replace the saved snapshot and discard the entries it stands for, keeping the rest.

        Raises:
            StorageError: ``storage_failed``: what was saved before still stands.
        """


class MemoryStorage(Storage):
    """Keeps a replica as long as somebody keeps this."""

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


class Durable(Storage, Protocol):
    """A bridge's storage: beside the replica it keeps what is still to be replayed."""

    def replace(self, saved: Saved, replays: Sequence[str]) -> None:
        """Replace the replica, and all that is to be replayed, in one transaction.

        Raises:
            StorageError: ``storage_failed``: what was saved before still stands.
        """

    def remember(self, replays: Sequence[str]) -> None:
        """More is to be replayed, after what was there already.

        Raises:
            StorageError: ``storage_failed``: what was saved before still stands.
        """

    def replays(self) -> list[str]:
        """What is to be replayed, in order; opaque here.

        Raises:
            StorageError: ``storage_untrusted``: it fails its checks.
        """

    def replayed(self, count: int) -> None:
        """The first ``count`` of them are done."""


class Switching(Storage):
    """A bridge's storage through a change of epoch; see the module.

    Args:
        durable: where everything is in the end.
    """

    def __init__(self, durable: Durable) -> None:
        self._durable = durable
        self._held: MemoryStorage | None = None

    @property
    def durable(self) -> Durable:
        """Where everything is in the end."""
        return self._durable

    def leave(self) -> None:
        """Hold what is saved from here on; what was saved before stands."""
        self._held = MemoryStorage()

    def arrive(self, replays: Sequence[str]) -> None:
        """The new replica has caught up: it replaces the old one.

        Raises:
            StorageError: ``storage_failed``: the old one still stands.
        """
        saved = self._held.load() if self._held is not None else None
        assert saved is not None
        self._durable.replace(saved, replays)
        self._held = None

    def give_up(self) -> None:
        """Forget what was held: the old replica stands."""
        self._held = None

    def load(self) -> Saved | None:
        return self._present.load()

    def save(self, new: Saved) -> None:
        self._present.save(new)

    def compact(self, snapshot: Snapshot) -> None:
        self._present.compact(snapshot)

    @property
    def _present(self) -> Storage:
        return self._held or self._durable
