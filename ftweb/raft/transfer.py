"""Leadership transfer (section 3.10), for when the leader leaves or a better host appears.

- There is one hand-over at a time. It ends when this node stops leading, or after an election
  timeout. Meanwhile the driver holds requests back (``Node.transferring``) and drops none.
- TimeoutNow is sent only to a target with the same log as the leader. It may get lost, so it is
  repeated with every answer until the term changes.
- Failback: the lead goes to a member of a strictly better class of rank that is caught up, may
  host, and has been there for ``settle``; at once if the leader is a bridge (it runs no handlers)
  or a hidden phone (about to be frozen). Unless it is that urgent, the member must also be quick
  enough (:mod:`ftweb.raft.speed`). A leader that may no longer be a member hands over to anybody,
  at once.
- A slow leader hands over to a visible tab that is clearly quicker, of any class. Rank chooses
  among them, not time, so a tab gains nothing by seeming quicker still. Nothing else moves the lead
  within a class, since each hand-over causes a pause.
- While a bridge returns, some nodes are there and others are still guests of the leader's tab. Only
  the leader reaches both. So a target must be where most voters are, or it could not win.
- A bridge that asks for the lead gets it at once, and keeps it for as long as it asks.
- After a failed hand-over the same target is not tried again for ``transfer_retry``.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Container, Iterable, Mapping
from dataclasses import dataclass

from ftweb.raft import quorum
from ftweb.raft.presence import BRIDGE, REMOTE_HIDDEN, PeerPresence, rank_class
from ftweb.raft.settings import Settings
from ftweb.raft.types import Milliseconds, NodeId, PeerInfo


@dataclass(frozen=True, kw_only=True, slots=True)
class LeadershipTransfer:
    """A hand-over under way."""

    target: NodeId
    deadline: Milliseconds
    slow: tuple[NodeId, ...]
    """The hosts that the target is to hold back."""


def better_host(
    *,
    leader: NodeId,
    members: Iterable[NodeId],
    voters: Collection[NodeId],
    first_host: str,
    presence: PeerPresence,
    caught_up: Callable[[NodeId], bool],
    tried: Mapping[NodeId, Milliseconds],
    settings: Settings,
    now: Milliseconds,
    quick_enough: Callable[[NodeId], bool] = lambda node: True,
    clearly_quicker: Container[NodeId] = (),
) -> NodeId | None:
    """Choose a better leader; None if there is none or the leader is not listed."""
    own = presence.infos.get(leader)
    if own is None or own.wants_lead:
        return None
    own_class = rank_class(own, first_host) if own.ready else BRIDGE + 1
    urgent = own_class >= REMOTE_HIDDEN
    settle = 0.0 if urgent else settings.settle
    fit = []
    for node in members:
        info = presence.infos.get(node)
        if info is None or not info.ready or node == leader:
            continue
        found = rank_class(info, first_host)
        failed_at = tried.get(node)
        outranks = found < own_class and (urgent or quick_enough(node))
        is_better = outranks or (found < REMOTE_HIDDEN and node in clearly_quicker)
        if (
            (info.wants_lead or (is_better and presence.settled_for(node, now) >= settle))
            and (failed_at is None or now - failed_at >= settings.transfer_retry)
            and caught_up(node)
            and quorum.holds(voters, {leader, *_reachable_from(info, presence)})
        ):
            fit.append((not info.wants_lead, found, info.since, info.rtt, node))
    return min(fit)[-1] if fit else None


def _reachable_from(node: PeerInfo, presence: PeerPresence) -> list[NodeId]:
    """Return the nodes that a node can reach: the other guests, or the other nodes at bridges."""
    return [info.node_id for info in presence.infos.values() if info.guest is node.guest]
