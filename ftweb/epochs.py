"""Epochs: their numbers, their lineage, and which of two histories survives when they meet.

A history is a tree. Every epoch except the first was begun by one bridge from its own replica,
after a restart or because the quorum was lost for good. The *lineage* of an epoch lists its
ancestors, each with the last entry (term, index) that this branch has of it.

- **Numbers.** An epoch's number is ``generation * 2**20 + salt``: a higher number usually means a
  later epoch, and two that begin independently at the same time still differ.
- **Indexes jump.** A new epoch's log skips a salted number of indexes (:func:`first_index`). A
  session number is an index, so it shows which branch issued it: one in a gap, or beyond the end of
  the log, comes from another branch.
- **Which survives.** Of two epochs, the one whose branch has more of the last common ancestor's
  log, by (term, index), survives. By Raft's argument that log holds every entry that a quorum of
  the ancestor had accepted, so nothing that was acknowledged there is missing. An epoch that *is*
  the ancestor survives, since it has the whole log. If the branches are equal, their numbers
  decide. This is a total order, so both sides reach the same result, for any number of epochs in
  any order of meeting. Facts that change during a meeting (the length of a history, who can be
  heard) are left out on purpose.
- **Which can be given up.** A branch can be given up only if its requests can be run again in the
  other one: its journal reaches back to the common ancestor, or it has no requests of its own. If
  one branch cannot be given up, the other one is. If neither can, that order decides, and the
  loser's data is set aside.
- **Nothing to lose.** A bridge has nothing of its own if it lacks a quorum and its log of an
  ancestor ends before the other branch left it. Everything that it ever acknowledged is in the
  other branch, so it may simply join that.
- A bridge moves to the other epoch only while that one has a quorum; otherwise both wait. If only
  the side that would move has a quorum, the other's voters may have gone there for good. The other
  side then begins a new epoch that can be joined (:func:`is_awaited`).
- **Claims by tabs.** A tab that continued without a bridge reports its history as bridges do, but
  anybody can open a tab. So the history counts only if an honest group could have it
  (:func:`is_plausible`): it shares an epoch with this bridge and is not implausibly far ahead. A
  bridge never sets its own data aside for such a claim: while others may be running, everything it
  would give up is in the journal (:mod:`ftweb.app.lineage`).
"""

from __future__ import annotations

import enum
from collections.abc import Iterable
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
"""Generations that others may be ahead: a bridge that begins an epoch a minute for six weeks."""

Count = Annotated[int, msgspec.Meta(ge=0, le=2**53 - 1)]


def generation_of(epoch: int) -> int:
    """The epoch's ordinal number, as shown to users."""
    return epoch // SALTS


def next_epoch(after: int, salt: int) -> int:
    """The number of an epoch that begins after another one (0: the first).

    Args:
        after: the highest number known.
        salt: random, so that epochs begun independently differ.
    """
    return (generation_of(after) + 1) * SALTS + salt % SALTS


def first_index(last: int, epoch: int) -> int:
    """The index of an epoch's initial snapshot, if the previous log ended at ``last``."""
    return last + (LEAST_GAPS + epoch % SALTS) * GAP


class Fork(msgspec.Struct, frozen=True, kw_only=True):
    """Where a branch left an ancestor."""

    epoch: Count
    """The ancestor."""
    term: Count
    index: Count
    """The ancestor's last entry in this branch."""
    base: Count
    """The next epoch's entries start above this index; those in between are skipped."""


class Summary(msgspec.Struct, frozen=True, kw_only=True):
    """A history, as reported by a bridge or by a tab that leads without a bridge."""

    bridge: Annotated[str, msgspec.Meta(min_length=1, max_length=ID_CHARS)]
    """The bridge's own id, or the tab's node."""
    epoch: Count
    """0 for a newcomer with no history yet."""
    lineage: Annotated[list[Fork], msgspec.Meta(max_length=LINEAGE)] = []
    """The ancestors, oldest first."""
    since: Count = 0
    """The journal holds every request since that epoch was left; 0: there is none."""
    term: Count = 0
    index: Count = 0
    """The last entry of its log."""
    applied: Count = 0
    """The last entry that is known to be committed."""
    quorum: bool = False
    """A majority of the voters can be reached from here."""

    def __post_init__(self) -> None:
        """Reject a history whose epochs do not increase. Also runs when a frame is decoded."""
        path = [0, *_path(self)] if self.epoch else [0]
        if any(later <= earlier for earlier, later in pairwise(path)):
            raise ValueError("the epochs of a history rise")


class Verdict(enum.Enum):
    """What a bridge does about another one's history."""

    TOGETHER = "together"
    """They are in the same epoch."""
    STAY = "stay"
    JOIN = "join"
    """Give up our epoch and replay its journal in the other one."""
    ASIDE = "aside"
    """Give up our epoch and set its data aside, since it cannot be replayed."""
    WAIT = "wait"
    """The other epoch survives, but cannot be joined until it has a quorum."""


def judge(mine: Summary, theirs: Summary) -> Verdict:
    """Decide what ``mine`` does on meeting ``theirs``.

    At most one side is told to move.
    """
    if mine.epoch == theirs.epoch:
        return Verdict.TOGETHER
    if not theirs.epoch:
        return Verdict.STAY
    if not mine.epoch:
        return Verdict.JOIN if theirs.quorum else Verdict.WAIT
    if _has_nothing_of_its_own(mine, theirs):
        return Verdict.JOIN if theirs.quorum else Verdict.WAIT
    can_go, they_can_go = _can_go(mine, theirs), _can_go(theirs, mine)
    loses = _rank(mine, theirs) < _rank(theirs, mine) if can_go == they_can_go else can_go
    if not loses:
        return Verdict.STAY
    if not theirs.quorum:
        return Verdict.WAIT
    return Verdict.JOIN if can_go else Verdict.ASIDE


def is_plausible(told: Summary, mine: Summary) -> bool:
    """Whether a bridge with history ``mine`` can believe what a tab has ``told`` it."""
    if not mine.epoch or told.epoch == mine.epoch:
        return True
    return (
        common_ancestor(mine, told) != 0
        and generation_of(told.epoch) <= generation_of(mine.epoch) + LEAP
        and judge(mine, told) is not Verdict.ASIDE
    )


def common_ancestor(one: Summary, other: Summary) -> int:
    """The last epoch that both share; 0 if there is none."""
    theirs = set(_path(other))
    return next((epoch for epoch in reversed(_path(one)) if epoch in theirs), 0)


def _path(summary: Summary) -> list[int]:
    return [*(fork.epoch for fork in summary.lineage), summary.epoch]


def _left(summary: Summary, ancestor: int) -> tuple[tuple[int, int], int] | None:
    """Where this branch left an ancestor, and for which epoch; None if it has not left."""
    path = _path(summary)
    for place, fork in enumerate(summary.lineage):
        if fork.epoch == ancestor:
            return (fork.term, fork.index), path[place + 1]
    return None


def _rank(one: Summary, other: Summary) -> tuple[int, tuple[int, int], int]:
    """The higher rank survives."""
    ancestor = common_ancestor(one, other)
    if not ancestor:
        # The server was started from scratch twice, perhaps after losing its data directory. Any
        # consistent order will do.
        return 0, (0, 0), _path(one)[0]
    left = _left(one, ancestor)
    return (1, (0, 0), 0) if left is None else (0, *left)


def _can_go(one: Summary, other: Summary) -> bool:
    """Whether the journal has every request that is unique to this branch."""
    if not one.since:
        return False
    ancestor = common_ancestor(one, other)
    path = _path(one)
    return ancestor != 0 and one.since in path and path.index(one.since) <= path.index(ancestor)


def _has_nothing_of_its_own(one: Summary, other: Summary) -> bool:
    """Whether ``one`` lacks a quorum, and all of its log is in the other branch."""
    if one.quorum or one.epoch != common_ancestor(one, other):
        return False
    left = _left(other, one.epoch)
    return left is not None and (one.term, one.index) <= left[0]


def begins(mine: Summary, linked: list[Summary]) -> bool:
    """Whether a bridge whose quorum is gone for good is the one to begin a new epoch.

    Among linked bridges in the same epoch, the one with the longest log begins. The others then
    have nothing of their own and join it. A bridge that can join an existing epoch does
    that instead.
    """
    for other in linked:
        verdict = judge(mine, other)
        if verdict in (Verdict.JOIN, Verdict.ASIDE):
            return False
        if verdict is Verdict.TOGETHER and (
            other.quorum or (_end(other), mine.bridge) > (_end(mine), other.bridge)
        ):
            return False
    return not mine.quorum and mine.epoch != 0


def is_awaited(mine: Summary, linked: Iterable[Summary]) -> bool:
    """Whether a bridge with a quorum is waiting to join this history."""
    return any(other.quorum and judge(other, mine) is Verdict.WAIT for other in linked)


def _end(summary: Summary) -> tuple[int, int]:
    return summary.term, summary.index
