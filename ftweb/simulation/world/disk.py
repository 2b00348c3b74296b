"""Storage for simulated replicas, which can fail or be damaged and reports what it saved.

* :class:`MemoryDisk`: plain memory that outlives its process, for bridges.
* :class:`ftweb.simulation.world.sqlite_disk.SqliteDisk`: the bridge's real storage over a
  database in memory. In a module of its own, since Pyodide has no SQLite.

A replica gets either of them wrapped in :class:`FaultyStorage`.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Protocol

from ftweb.errors import StorageError
from ftweb.raft import Snapshot
from ftweb.replica.storage import Durable, MemoryStorage, Saved, Storage


class Disk(Durable, Protocol):
    """A bridge's disk, which outlives its process. By default it cannot be damaged."""

    def damage(self, draw: Callable[[], float]) -> str:
        """Corrupt one saved character or truncate a row, so that :meth:`load` must fail. Return
        which it did, or "" if nothing was damaged."""
        return ""

    def tear(self, write: Callable[[], None], draw: Callable[[], float]) -> bool:
        """Cut the power during ``write``. Return whether the write was torn, in which case
        :meth:`load` must return the previous content."""
        write()
        return False

    def close(self) -> None:
        """Release resources at the end of a schedule."""
        return


class MemoryDisk(MemoryStorage, Disk):
    """Memory as a :class:`Disk`."""

    def __init__(self) -> None:
        super().__init__()
        self._replays: list[str] = []

    def replace(self, saved: Saved, replays: Sequence[str]) -> None:
        self._saved, self._entries = saved, list(saved.entries)
        self._replays = list(replays)

    def remember(self, replays: Sequence[str]) -> None:
        self._replays += replays

    def replays(self) -> list[str]:
        return list(self._replays)

    def replayed(self, count: int) -> None:
        del self._replays[:count]


def at_once(write: Callable[[], None]) -> None:
    """Write without a fault."""
    write()


class FaultyStorage(Storage):
    """Wraps a replica's storage, to report saves and inject faults.

    Args:
        node: the owner's id.
        storage: the underlying storage.
        saved: called after every save.
        reach: called before and after each save, where a crash makes a difference.
    """

    def __init__(
        self,
        *,
        node: str,
        storage: Storage,
        saved: Callable[[str, Saved], None],
        reach: Callable[[str], None],
    ) -> None:
        self.full = False
        """Every save fails from now on."""
        self.node = node
        """A bridge's id may change with its epoch."""
        self.write: Callable[[Callable[[], None]], None] = at_once
        """Performs each write. A fault replaces it to crash the process mid-write."""
        self._storage = storage
        self._saved = saved
        self._reach = reach

    def load(self) -> Saved | None:
        return self._storage.load()

    def save(self, new: Saved) -> None:
        self._change(lambda: self._storage.save(new))
        self._saved(self.node, new)
        self._reach("saved")

    def compact(self, snapshot: Snapshot) -> None:
        self._change(lambda: self._storage.compact(snapshot))
        self._reach("saved")

    def _change(self, write: Callable[[], None]) -> None:
        self._reach("save")
        if self.full:
            raise StorageError("The disk is full.")
        self.write(write)
