"""Defines how epochs are numbered, and the records by which two histories are compared.

An *epoch* is one unbroken run of a Raft group. Every epoch except the first was begun from a single
replica, after a restart or because the quorum was lost for good. Two can begin from the same
ancestor, so the epochs form a tree, and a *branch* or *history* is one path through it. The
*lineage* of an epoch lists its ancestors, each with the last entry (term, index) that this branch
has of it.

- **Numbers.** An epoch's number is ``generation * 2**20 + salt``, with a random salt. A higher
  number usually means a later epoch, and two that begin independently at the same time still
  differ.
- **Indexes jump.** A new epoch's log skips a number of indexes that depends on its salt
  (:func:`first_index`). A session's number is a log index, so it shows which branch issued it: a
  number in a gap, or beyond the end of the log, comes from another branch.
- **Work** is a request that has changed something. Elections, presence, jobs and automatic messages
  are not work, since any branch has them by itself. Work decides which history survives when two
  meet (:mod:`ftweb.rejoin.survivor`).
"""

from __future__ import annotations

from itertools import pairwise
from typing import Annotated, Final

import msgspec

from ftweb.limits import ID_CHARS, LINEAGE

SALTS: Final = 2**20
"""Epoch numbers per generation. 2**33 generations fit in JavaScript's safe integers."""

GAP: Final = 2**16
"""The step by which a salt shifts the start of a log. It exceeds the number of entries in flight,
and 100,000 epochs still fit in 53 bits."""

LEAST_GAPS: Final = 256
"""Minimum distance between two epochs' logs, in steps. That is 16 million entries, more than an
epoch appends while another starts in parallel."""

ENTRIES: Final = LEAST_GAPS * GAP
"""Upper bound on the entries in one epoch."""

LEAP: Final = 2**16
"""How many generations ahead another history can plausibly be. A bridge that began an epoch every
minute would need six weeks to get that far."""

TERMS: Final = 8
"""For how many earlier terms of an epoch the last work is remembered."""

Count = Annotated[int, msgspec.Meta(ge=0, le=2**53 - 1)]


def generation_of(epoch: int) -> int:
    """Return the epoch's ordinal number, as shown to users."""
    return epoch // SALTS


def next_epoch(after: int, salt: int) -> int:
    """Return a number for a new epoch.

    Args:
        after: the highest epoch number known, or 0 for the first epoch.
        salt: random, so that epochs begun independently differ.
    """
    return (generation_of(after) + 1) * SALTS + salt % SALTS


def first_index(last: int, epoch: int) -> int:
    """Return the index of an epoch's first snapshot, if the previous log ended at ``last``."""
    return last + (LEAST_GAPS + epoch % SALTS) * GAP


type Position = tuple[int, int, int]
"""An entry's epoch, term and index. Positions rise along a branch."""


_TermEnd = tuple[Count, Count, Count, Count]


class WorkMark(msgspec.Struct, frozen=True, array_like=True):
    """Records where in a history a piece of work was logged, and when."""

    position: tuple[Count, Count, Count] = (0, 0, 0)
    at: Count = 0
    """Milliseconds since 1970. A replayed request counts with the time at which it was first
    accepted, but never moves this time backwards."""
    count: Count = 0
    """How many pieces of work the history has, up to and including this one."""
    earlier: Annotated[tuple[_TermEnd, ...], msgspec.Meta(max_length=TERMS)] = ()
    """The (term, index, at, count) of the last work in each earlier term of its epoch."""

    def followed_by(self, position: Position, at: int) -> WorkMark:
        """Return the mark of the next piece of work, which is logged at ``position``."""
        epoch, term, index = self.position
        earlier = self.earlier if epoch == position[0] else ()
        if epoch == position[0] and term != position[1]:
            earlier = (*earlier, (term, index, self.at, self.count))[-TERMS:]
        return WorkMark(position, at, increment_count(self.count), earlier)

    def list_term_ends(self) -> list[WorkMark]:
        """Return the marks of the last work in each remembered term of this epoch."""
        epoch = self.position[0]
        return [
            *(WorkMark((epoch, t, index), at, count) for t, index, at, count in self.earlier),
            self,
        ]

    def includes(self, position: Position) -> bool:
        """Whether the work at ``position``, in this epoch, is known to have led up to this mark."""
        ends = dict(end.position[1:] for end in self.list_term_ends())
        return self.position[0] == position[0] and ends.get(position[1], 0) >= position[2]


def increment_count(count: int) -> int:
    """Add one to a count, without exceeding JavaScript's safe integers."""
    return min(count + 1, 2**53 - 1)  # a host that lied may have gone right up to it


class Work(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """What has been done in a history."""

    last: WorkMark = WorkMark()
    finished: WorkMark = WorkMark()
    """The last work that archived a value."""
    runs: Count = 0
    """How often jobs, presence and automatic messages have changed the state."""
    archived_at: Count = 0
    """When an automatic message last archived a value, in milliseconds since 1970."""
    restored_at: Count = 0
    """When a person last took a site back to a backup, in milliseconds since 1970."""


class Fork(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """Where a branch left an ancestor."""

    epoch: Count
    """The ancestor."""
    term: Count
    index: Count
    """The ancestor's last entry in this branch."""
    base: Count
    """The next epoch's entries start above this index; those in between are skipped."""
    at: Count = 0
    """When it left, in milliseconds since 1970."""
    work: WorkMark = WorkMark()
    """The last work before it left."""
    shared: bool = False
    """Other bridges had the ancestor too."""


class Summary(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A history, as reported by a bridge or by a tab that leads without a bridge."""

    bridge: Annotated[str, msgspec.Meta(min_length=1, max_length=ID_CHARS)]
    """The bridge's own id, or the tab's node."""
    epoch: Count
    """0 for a newcomer with no history yet."""
    lineage: Annotated[list[Fork], msgspec.Meta(max_length=LINEAGE)] = []
    """The ancestors, oldest first."""
    since: Count = 0
    """The journal holds every request since the branch left this epoch. 0 means no journal."""
    term: Count = 0
    index: Count = 0
    """The last entry of its log."""
    applied: Count = 0
    """The last entry that is known to be committed."""
    quorum: bool = False
    """A majority of the voters can be reached from here."""
    work: Work | None = None
    """Only bridges report this and what follows."""
    version: Count = 1
    """The app's version that the state has."""
    voters: Count = 0
    bundles: Annotated[list[str], msgspec.Meta(max_length=64)] = []
    """How the hashes begin of the bundles that its databases were migrated for, latest first."""
    site: bool = False
    """It is the history of a site (:mod:`ftweb.raft.site`)."""

    def __post_init__(self) -> None:
        """Reject a history whose epochs do not increase. Also runs when a frame is decoded."""
        path = [0, *self.path] if self.epoch else [0]
        if any(later <= earlier for earlier, later in pairwise(path)):
            raise ValueError("the epochs of a history rise")

    @property
    def path(self) -> list[int]:
        """The history's epochs, oldest first."""
        return [*(fork.epoch for fork in self.lineage), self.epoch]

    def fork_from(self, epoch: int) -> Fork | None:
        """Return where the history left an epoch, or None if that is not an ancestor."""
        return next((fork for fork in reversed(self.lineage) if fork.epoch == epoch), None)


def common_ancestor(one: Summary, other: Summary) -> int:
    """Return the last epoch that both histories share, or 0 if there is none."""
    return max(set(one.path).intersection(other.path), default=0)
