"""Computes majorities: of votes, of acknowledged indexes, of times (sections 3.4, 3.6, 6.2).

Every function takes only the voters' values, so that learners cannot be counted by mistake.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Iterable, Mapping

from ftweb.raft.types import NodeId


class VoteResult(enum.Enum):
    """The state of a ballot."""

    PENDING = "pending"
    WON = "won"
    LOST = "lost"


def majority(voters: int) -> int:
    return voters // 2 + 1


def majority_value[Number: (int, float)](values: Iterable[Number]) -> Number:
    """Return the greatest value that a majority has reached.

    For match indexes, that is the last index that a majority has. For times, a majority has been
    heard since then.
    """
    ranked = sorted(values, reverse=True)
    return ranked[majority(len(ranked)) - 1]


def holds(voters: Collection[str], alive: Collection[str]) -> bool:
    """Whether those ``alive`` are a majority of ``voters``."""
    return len([voter for voter in voters if voter in alive]) >= majority(len(voters))


def tally(voters: Collection[NodeId], votes: Mapping[NodeId, bool]) -> VoteResult:
    """Count a ballot, ignoring non-voters. Nobody wins if there are no voters."""
    needed = majority(len(voters))
    granted = refused = 0
    for voter in voters:
        vote = votes.get(voter)
        if vote is True:
            granted += 1
        elif vote is False:
            refused += 1
    if granted >= needed:
        return VoteResult.WON
    if len(voters) - refused < needed:
        return VoteResult.LOST
    return VoteResult.PENDING
