"""Defines the interface for saving what a merge leaves out, and the records that describe it.

Data that cannot be merged is *set aside*: it is saved apart from the results, and the presenter is
told. :mod:`ftweb.bridge.backups.set_aside` implements this on a bridge's disk.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, Protocol

from ftweb.app.machine.lineage import Replayable


@dataclass(frozen=True, kw_only=True, slots=True)
class OwnWork:
    """Describes the work that one history has and another lacks, in figures for the presenter.

    Times are milliseconds since 1970. A figure that is unknown is 0, as when two histories share
    nothing.
    """

    changes: int
    """How many requests had an effect."""
    after: int
    """The time of the last change that both have."""
    last: int
    """The time of its last change."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Conflict:
    """Two bridges' histories that stay apart until a person chooses, since both would lose work."""

    bridge: str
    epoch: int
    """The other bridge's id, and its epoch."""
    mine: OwnWork
    theirs: OwnWork


type Reason = Literal["changed", "late", "incomplete", "doubt"]
"""Why a request is set aside:

- ``changed``: its replay gave another answer.
- ``late``: it came too late to be replayed.
- ``incomplete``: this bridge lacks something that its replay needs.
- ``doubt``: it might have hit other rows of a database than the first time.
"""


class RequestKeeper(Protocol):
    """Saves the single requests that a replay could not merge unchanged."""

    def set_aside_requests(self, reason: Reason, requests: Sequence[Replayable]) -> None:
        """Save acknowledged requests with their first answers, and tell the presenter.

        After a crash, the same requests may be passed again.
        """

    def release_database(self) -> None:
        """Delete what :meth:`Keeper.hold_database` has saved, as the replay is over.

        It stays if a request that wrote to it was set aside.
        """
        return


class Keeper(RequestKeeper, Protocol):
    """Also saves the bridge's replica before a merge replaces it.

    Each method raises ``StorageError`` if it cannot save, and the replica is then not replaced.
    """

    def back_up_replica(self) -> None:
        """Back up the saved replica, which is about to be replaced by one that gets its work."""

    def hold_database(self) -> None:
        """Save the databases and folders of that replica, in case its replay leaves a write out."""
        return

    def set_aside(self, work: OwnWork, *, replayed: bool) -> None:
        """Save the replica permanently and tell the presenter, since its replacement lacks work.

        Args:
            work: what the replacement lacks.
            replayed: the part of that work that is still in the log will be replayed.
        """
