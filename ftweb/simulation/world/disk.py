"""Storage for simulated replicas, which can fail or be damaged and reports what it saved.

* :class:`Kept`: plain memory that outlives its process, for bridges.
* :class:`ftweb.simulation.world.sqlite_disk.KeptInSqlite`: the bridge's real storage over a
  database in memory. In a module of its own, since Pyodide has no SQLite.

A replica gets either of them wrapped in :class:`Watched`.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Protocol

from ftweb.errors import StorageError
from ftweb.raft import Snapshot
from ftweb.replica.storage import Durable, MemoryStorage, Saved, Storage


class Disk(Durable, Protocol):
    """A bridge's, which outlives its process. As it is here, nothing can happen to it."""

    def damage(self, draw: Callable[[], float]) -> str:
        """Change one character of what is saved, or cut a row short. Returns which; "" if nothing
        was saved yet, or nothing would notice.

        Otherwise :meth:`load` has to refuse it.
        """
        return ""

    def tear(self, write: Callable[[], None], draw: Callable[[], float]) -> bool:
        """Let the power fail while something is written.

        Returns:
            Whether the disk has only a part of it, so that :meth:`load` must give what it would
            have given before. Else all of it had come to its place.
        """
        write()
        return False

    def close(self) -> None:
        """The schedule is over."""
        return


class Kept(MemoryStorage, Disk):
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
    """Write, and nothing goes wrong."""
    write()


class Watched(Storage):
    """What a replica saves through.

    Args:
        node: whose.
        storage: where it goes.
        saved: told of every save.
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
        """Whose it is; a bridge that changes its epoch gets another id."""
        self.write: Callable[[Callable[[], None]], None] = at_once
        """What is called with each write; it may be the last thing that the process does."""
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
