"""Decides whether the voters that have resigned prove that an epoch is over.

A voter *resigns* when its page is closed, hidden or frozen, or when its bridge asks it to. It then
accepts nothing more in that epoch, and says where its log ended.

- A resignation counts like a vote in an election: only for a bridge whose log is at least as long.
  If the bridge and such voters are a majority, nothing that the bridge lacks was committed, or ever
  will be (:class:`ftweb.app.machine.lineage.OpenEpoch`). So the next epoch is firm and loses
  nothing.
- A longer log counts for nothing, and neither do the voters that it names. So a voter that lies has
  no more weight than its one vote.
- If every voter has resigned, nobody is left to wait for, even if their logs are longer. What the
  bridge lacks is recalled from the pages that still have it (:mod:`ftweb.rejoin.recall`).
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from functools import reduce

from ftweb.app.machine.lineage import OpenEpoch
from ftweb.app.state.payload import SAFE_INTEGER
from ftweb.protocol.frames import FinalPosition, Resign


def find_proof(own: FinalPosition, resigned: Sequence[FinalPosition]) -> list[FinalPosition] | None:
    """Return the resignations that prove the epoch to be over, or None if they are not enough.

    ``own`` is where the bridge's log ends.
    """
    behind = _not_longer(own, resigned)
    if not _subtract_voters(own, behind).may_commit:
        return behind
    everybody = {own.node, *(left.node for left in resigned)}.issuperset(own.voters)
    return list(resigned) if everybody and not _subtract_voters(own, resigned).may_commit else None


def would_prove(
    own: FinalPosition, resigned: Sequence[FinalPosition], present: Collection[str]
) -> bool:
    """Whether the epoch would be over if the ``present`` voters resigned as well."""
    theirs = [
        FinalPosition(node=node, epoch=own.epoch, term=own.term, index=own.index)
        for node in present
    ]
    return find_proof(own, [*resigned, *theirs]) is not None


def build_request(
    own: FinalPosition, resigned: Sequence[FinalPosition], present: Collection[str]
) -> Resign:
    """Build the frame that asks the ``present`` voters to resign.

    A voter with a longer log keeps its vote, since it may yet win an election, unless no other
    voter is left to elect it.
    """
    if {own.node, *present, *(left.node for left in resigned)}.issuperset(own.voters):
        return Resign(epoch=own.epoch, term=SAFE_INTEGER, index=SAFE_INTEGER)
    return Resign(epoch=own.epoch, term=own.term, index=own.index)


def _not_longer(own: FinalPosition, resigned: Sequence[FinalPosition]) -> list[FinalPosition]:
    """Return the resignations of the voters whose logs are no longer than the bridge's."""
    return [left for left in resigned if (left.term, left.index) <= (own.term, own.index)]


def _subtract_voters(own: FinalPosition, resigned: Sequence[FinalPosition]) -> OpenEpoch:
    """Return what remains of the epoch without the bridge and these voters."""
    old = OpenEpoch(
        epoch=own.epoch, term=own.term, index=own.index, voters=own.voters, gone=[own.node]
    )
    return reduce(OpenEpoch.without, resigned, old)
