"""Storage for simulated replicas, which can be damaged.

* :class:`MemoryDisk`: plain memory that outlives its process, for bridges.
* :class:`ftweb.simulation.world.sqlite_disk.SqliteDisk`: the bridge's real storage over a
  database in memory. In a module of its own, since Pyodide has no SQLite.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Protocol

from ftweb.replica.storage import Durable, MemoryStorage, Saved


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

    def append_backlog(self, replays: Sequence[str]) -> None:
        self._replays += replays

    def load_backlog(self) -> list[str]:
        return list(self._replays)

    def trim_backlog(self, count: int) -> None:
        del self._replays[:count]
