"""Lets an idle group rest: tabs get few heartbeats, and bridges watch the leader for them.

- The group rests once nothing has happened for ``rest_after``, every member has the whole log and
  answers, and a bridge is among them.
- Bridges still get every heartbeat, so each side notices the other's loss as soon as ever. Tabs get
  one in ``rest``. Each heartbeat names the pause until the next, and timers and leases last that
  much longer.
- A tab that has answered its last heartbeat counts as answering those that it is spared. So
  CheckQuorum and upkeep need not know about rest, and their timers start afresh when it ends. The
  roll call and the commit index count real answers only.
- An entry, a change in the directory, a hint, a hand-over, a roll call, a missing answer, a
  campaign or a ``Wake`` ends the rest.
"""

from __future__ import annotations

import math

from ftweb.raft.presence import PeerPresence
from ftweb.raft.replication import Replication
from ftweb.raft.state import RaftState
from ftweb.raft.types import Milliseconds, NodeId


class Rest:
    """Decides who gets a leader's next heartbeat."""

    __slots__ = ("_busy_at", "_index", "_presence", "_replication", "_state", "_told_at")

    def __init__(self, state: RaftState, presence: PeerPresence, replication: Replication) -> None:
        self._state = state
        self._presence = presence
        self._replication = replication
        self._busy_at = state.now
        self._index = state.log.last_index
        self._told_at = -math.inf
        """When the tabs were last told to rest; -inf while they are awake."""

    def end(self) -> None:
        """Something has happened. Tabs that rest get a heartbeat at once."""
        if self._told_at > -math.inf:
            self._replication.heartbeat_at = self._state.now
        self._busy_at, self._told_at = self._state.now, -math.inf

    def pauses(self) -> dict[NodeId, Milliseconds] | None:
        """Who gets the heartbeat that is due, with the pause until their next; None unless the
        group rests."""
        state, settings, tabs = self._state, self._state.settings, self._presence.tabs
        if not self._is_idle():
            self._index = state.log.last_index
            self.end()
        if state.now - self._busy_at < settings.rest_after:
            return None
        peers, told_at = self._replication.peers, self._told_at
        pauses = {node: settings.heartbeat for node in peers if node not in tabs}
        spared = [node for node in peers if node in tabs and peers[node].answered_at >= told_at]
        for node in spared if told_at > -math.inf else ():
            # Just before now, so that it cannot pass for the answer to a roll call.
            peers[node].heard_at, peers[node].answered_at = state.now, state.now - 1
        if state.now + settings.heartbeat > told_at + settings.rest:
            self._told_at = state.now
            pauses.update({node: settings.rest for node in peers if node in tabs})
        return pauses

    def _is_idle(self) -> bool:
        state, presence, replication = self._state, self._presence, self._replication
        peers, last = replication.peers, state.log.last_index
        return (
            self._index == last == state.commit_index
            and state.node_id in presence.tabs
            and not presence.tabs.issuperset(peers)
            and all(
                node in presence.infos
                and progress.match_index == last
                and replication.is_answering(node)
                for node, progress in peers.items()
            )
        )
