"""Decides whose messages a node accepts.

- Members are heard: those of the latest configuration that is known to be committed, and of all
  after it. A node that is being removed may have the longest log.
- A node may have missed recent changes, including a new leader. So it also accepts an unknown
  leader, unless it still hears its own or is the only voter, whom every change needs.
- A newcomer knows no configuration, so it accepts any leader. Relays forward to it only from
  leaders that their own replica would accept (:mod:`ftweb.relay.relay`).
- Only members may ask for votes. But a member that has had no leader for several elections may
  have a stale configuration, so it answers others too. A newcomer answers nobody.
- A leader of an old term is always answered, or it would carry on.
- Terms increase by one per election, so a huge jump is rejected.
"""

from __future__ import annotations

from ftweb.errors import FrameError
from ftweb.limits import TERM_LEAP
from ftweb.raft.election import Election
from ftweb.raft.messages import AppendEntries, InstallSnapshot, Message, RequestVote
from ftweb.raft.state import RaftState
from ftweb.raft.types import NodeId, Role


class Membership:
    """Checks the sender and the term of each incoming message."""

    __slots__ = ("_election", "_state")

    def __init__(self, state: RaftState, election: Election) -> None:
        self._state = state
        self._election = election

    def accepts(self, message: Message) -> bool:
        """Whether to process a message.

        Raises:
            FrameError: its term is impossibly far ahead.
        """
        state = self._state
        if message.to != state.node_id or message.sender == state.node_id:
            return False
        if not self._is_member(message.sender) and not self._accepts_non_member(message):
            return False
        if message.term > state.term + TERM_LEAP and state.configuration.voters:
            raise FrameError(f"Term {message.term} is further on than any could be.")
        return True

    def may_lead(self, node: NodeId) -> bool:
        """Whether this node would accept ``node`` as its leader."""
        state = self._state
        voters = state.configuration.voters
        if not voters or node == state.leader_id or self._is_member(node):
            return True
        leads = state.role is Role.LEADER
        return not (leads or self._election.holds_lease() or voters == (state.node_id,))

    def _is_member(self, node: NodeId) -> bool:
        """Whether a node is in the last committed configuration, or in a later one."""
        state = self._state
        latest = state.configuration
        if node in latest.voters or node in latest.learners:
            return True
        known = state.log.configurations_since(state.commit_index)
        return any(node in configuration.members for configuration in known)

    def _accepts_non_member(self, message: Message) -> bool:
        """Whether to accept a message from an apparent non-member."""
        if type(message) is AppendEntries or type(message) is InstallSnapshot:
            return message.term < self._state.term or self.may_lead(message.sender)
        return (
            type(message) is RequestVote
            and self._state.passive_role() is not Role.OBSERVER
            and self._election.is_long_without_leader()
            and self.may_lead(message.sender)
        )
