"""What a merge leaves out, and who keeps it for the presenter."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, Protocol

from ftweb.app.machine.lineage import Replayable


@dataclass(frozen=True, kw_only=True, slots=True)
class OwnWork:
    """What one history has and another lacks. Times are milliseconds since 1970.

    Data of ftweb 1.1 did not record its work, so each figure may be 0 for unknown.
    """

    changes: int
    """Requests that had an effect."""
    after: int
    """The time of the last change that both have."""
    last: int
    """The time of its last change."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Conflict:
    """This bridge and another both have settled work. They stay apart until a person decides."""

    bridge: str
    epoch: int
    """The other bridge's id, and its epoch."""
    mine: OwnWork
    theirs: OwnWork


type Reason = Literal["changed", "late", "incomplete", "doubt"]
"""Why requests are kept: their replay gave another answer; they came too late to be replayed; this
bridge lacks something that their replay needs; they might have hit other rows of a database."""


class RequestKeeper(Protocol):
    def keep_requests(self, reason: Reason, requests: Sequence[Replayable]) -> None:
        """Keep acknowledged requests with their first answers, and tell the presenter. After a
        crash the same requests may come again."""

    def release_database(self) -> None:
        """The replay is over. Delete what :meth:`Keeper.hold_database` has saved, unless a request
        that wrote to it was kept."""
        return


class Keeper(RequestKeeper, Protocol):
    """Each method raises ``StorageError`` if it cannot save. Nothing is given up then."""

    def keep_copy(self) -> None:
        """Copy the saved replica, which is about to be replaced by one that gets all its work."""

    def hold_database(self) -> None:
        """Save the databases and folders of that replica, in case its replay leaves a write out."""
        return

    def set_aside(self, work: OwnWork, *, replayed: bool) -> None:
        """Keep the saved replica for good, and tell the presenter: it is about to be replaced by
        one that lacks this work. ``replayed``: what the log has of it will run again there."""
