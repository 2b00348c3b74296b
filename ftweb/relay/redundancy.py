"""Works out whether the class could go on if the hosting tab or this bridge's laptop failed now.

A hidden phone counts for neither, since it may stop at any moment.
"""

from __future__ import annotations

from ftweb.raft import quorum
from ftweb.relay.connection import Registry
from ftweb.relay.reach import Reach
from ftweb.replica.interface import NodeStatus


def awake_standbys(status: NodeStatus, reach: Reach) -> int:
    """Count the tabs that could take over from the host at once."""
    return len(reach.awake_tabs().keys() - {status.leader_id})


def survives_laptop(
    status: NodeStatus, reach: Reach, registry: Registry, *, continues: bool
) -> bool:
    """Whether requests would still be answered if this bridge and the tabs on its laptop ended.

    Args:
        continues: the app goes on without a quorum, so any two phones or another bridge will do.
    """
    if not reach.has_quorum():
        return False
    awake = reach.awake_tabs()
    phones = {
        page.node.node_id: page.node
        for page in registry.nodes()
        if page.node is not None and page.node.node_id in awake and not page.local
    }
    elsewhere = {info.node_id: info for info in reach.elsewhere()}
    bridges = [node for node in status.members if node in elsewhere and elsewhere[node].bridge]
    if bridges and (phones or awake.keys() & elsewhere.keys()):
        return continues or quorum.holds(status.voters, {*phones, *elsewhere})
    members = phones.keys() & set(status.members)
    for member in members:
        group = {member, *members.intersection(phones[member].reaches)}
        if quorum.holds(status.voters, group):
            return True
        if continues and len({awake[node] for node in group}) > 1:
            return True
    return False
