"""Works out whether the class could go on if the hosting tab or this bridge's laptop failed now.

A hidden phone cannot be the next host, since it may stop at any moment. How many pages would then
go on is counted in :mod:`ftweb.relay.survivors`.

- With ``"wait"``, awake members that reach each other must be a majority of the voters.
- With ``"continue"``, two of them are enough. So is one, if another device has a channel or a way
  back to it (:mod:`ftweb.relay.ways_back`). It would begin an epoch by itself, so it counts even
  while this bridge has no quorum.
- Between two awake members only a channel counts, and only if both report it.
"""

from __future__ import annotations

from dataclasses import dataclass

from ftweb.raft import quorum
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.reach import Reach
from ftweb.relay.ways_back import WaysBack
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
    status: NodeStatus, reach: Reach, registry: Registry, ways: WaysBack, *, continues: bool
) -> Fallback | None:
    """Return who would answer requests if this bridge and the tabs on its laptop ended, if anybody.

    Args:
        continues: the app goes on without a quorum.
    """
    has_quorum = reach.has_quorum()
    if status.failed or not (has_quorum or continues):
        return None
    awake = reach.awake_tabs()
    phones = {
        page.node.node_id: (page, page.node)
        for page in registry.nodes()
        if page.node is not None and page.node.node_id in awake and not page.local
    }
    elsewhere = {info.node_id: info for info in reach.elsewhere()}
    bridges = [node for node in status.members if node in elsewhere and elsewhere[node].bridge]
    if has_quorum and bridges and (phones or awake.keys() & elsewhere.keys()):
        goes_on = continues or quorum.holds(status.voters, {*phones, *elsewhere})
        return Fallback() if goes_on else None
    members = {node: phone for node, phone in phones.items() if node in status.members}
    reporting = {page.client_id for page, _ in members.values()}
    hosts = []
    for member, (page, node) in members.items():
        named = (one for one in node.reaches if one in members)
        group = {member, *(one for one in named if member in members[one][1].reaches)}
        guests = ways.list_channels(page).union(ways.list_ways(page))
        has_partner = len({awake[one] for one in group}) > 1 or not guests <= reporting
        if quorum.holds(status.voters, group) or (continues and has_partner):
            hosts.append(page)
    return Fallback(hosts=tuple(hosts)) if hosts else None
