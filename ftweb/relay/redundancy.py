"""Works out whether the class could go on if the hosting tab or this bridge's laptop failed now.

A hidden phone counts for neither, since it may stop at any moment. How many pages would then go
on is counted in :mod:`ftweb.relay.survivors`.
"""

from __future__ import annotations

from dataclasses import dataclass

from ftweb.raft import quorum
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.reach import Reach
from ftweb.replica.interface import NodeStatus


@dataclass(frozen=True, kw_only=True, slots=True)
class Fallback:
    """Who would answer requests without this laptop: other bridges, or else one of some tabs."""

    hosts: tuple[RelayConnection, ...] = ()
    """The members that could win the election; none if other bridges take over."""


def awake_standbys(status: NodeStatus, reach: Reach) -> int:
    """Count the tabs that could take over from the host at once."""
    return len(reach.awake_tabs().keys() - {status.leader_id})


def find_fallback(
    status: NodeStatus, reach: Reach, registry: Registry, *, continues: bool
) -> Fallback | None:
    """Return who would answer requests if this bridge and the tabs on its laptop ended, if anybody.

    A channel between two members counts only if both report it.

    Args:
        continues: the app goes on without a quorum, so any two phones or another bridge will do.
    """
    if not reach.has_quorum():
        return None
    awake = reach.awake_tabs()
    phones = {
        page.node.node_id: (page, page.node.reaches)
        for page in registry.nodes()
        if page.node is not None and page.node.node_id in awake and not page.local
    }
    elsewhere = {info.node_id: info for info in reach.elsewhere()}
    bridges = [node for node in status.members if node in elsewhere and elsewhere[node].bridge]
    if bridges and (phones or awake.keys() & elsewhere.keys()):
        goes_on = continues or quorum.holds(status.voters, {*phones, *elsewhere})
        return Fallback() if goes_on else None
    members = {node: phone for node, phone in phones.items() if node in status.members}
    hosts = []
    for member, (page, reaches) in members.items():
        others = (node for node, (_, back) in members.items() if node in reaches and member in back)
        group = {member, *others}
        has_partner = len({awake[node] for node in group}) > 1
        if quorum.holds(status.voters, group) or (continues and has_partner):
            hosts.append(page)
    return Fallback(hosts=tuple(hosts)) if hosts else None
