"""Lets a follower find out for itself what is committed, from the acknowledgements that it sees.

A bridge relays the other voters' acknowledgements, so it need not wait for the leader to count them
and say so. That saves every reply a round trip to the host.

It counts as the leader does (section 3.6.2), and only what is in its own log. The leader has saved
whatever it has sent. Its log may already have a later configuration, but it could as well have
appended that after these acknowledgements had arrived.
"""

from __future__ import annotations

from ftweb.raft import quorum
from ftweb.raft.messages import AppendEntriesResponse
from ftweb.raft.state import RaftState
from ftweb.raft.types import Index, NodeId


class Tally:
    """Advances a follower's commit index by the acknowledgements that it counts."""

    __slots__ = ("_matches", "_state", "_term")

    def __init__(self, state: RaftState) -> None:
        self._state = state
        self._term = 0
        self._matches: dict[NodeId, Index] = {}

    def count(self, answer: AppendEntriesResponse) -> None:
        """Count an answer on its way to the leader. This node's own must be counted too."""
        state, sender = self._state, answer.sender
        voters, leader = state.configuration.voters, state.leader_id
        if not answer.success or (answer.term, answer.to) != (state.term, leader):
            return
        if not voters or (sender not in voters and sender != state.node_id):
            return
        if self._term != state.term:
            self._term, self._matches = state.term, {}
        matches = self._matches
        matches[sender] = max(matches.get(sender, 0), answer.match_index)
        own = matches.get(state.node_id, 0)
        saved = quorum.majority_value(
            [own if one == leader else matches.get(one, 0) for one in voters]
        )
        index = min(own, saved)
        if index > state.commit_index and state.log.term(index) == state.term:
            state.commit_index = index
