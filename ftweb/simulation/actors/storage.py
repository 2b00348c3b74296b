"""Wraps a replica's storage, to report its saves to the checks and to inject faults."""

from __future__ import annotations

from collections.abc import Callable

from ftweb.errors import StorageError
from ftweb.raft import Snapshot
from ftweb.replica.storage import Saved, Storage
from ftweb.simulation.checks.invariants import Checks
from ftweb.simulation.world.world import Process


def at_once(write: Callable[[], None]) -> None:
    """Write without a fault."""
    write()


class FaultyStorage(Storage):
    """The storage of ``node``, whose process may crash before and after each save."""

    def __init__(self, node: str, storage: Storage, process: Process, checks: Checks) -> None:
        self.full = False
        """Every save fails from now on."""
        self.node = node
        """A bridge's id may change with its epoch."""
        self.write: Callable[[Callable[[], None]], None] = at_once
        """Performs each write. A fault replaces it to crash the process mid-write."""
        self._storage = storage
        self._checks = checks
        self._process = process

    def load(self) -> Saved | None:
        return self._storage.load()

    def save(self, new: Saved) -> None:
        self._change(lambda: self._storage.save(new))
        self._checks.check_save(self.node, new)
        self._process.reach("saved")

    def compact(self, snapshot: Snapshot) -> None:
        self._change(lambda: self._storage.compact(snapshot))
        self._process.reach("saved")

    def _change(self, write: Callable[[], None]) -> None:
        self._process.reach("save")
        if self.full:
            raise StorageError("The disk is full.")
        self.write(write)
