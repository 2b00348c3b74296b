"""Whose messages count.

1. Members are heard: those of the latest configuration that is known to be committed, and of all
   after it. A node that is being removed may have the longest log.
2. A node may have missed the last changes, and with them who leads now. So it also believes a
   leader that it does not know, unless it hears the one that it follows, or is the only voter:
   without it nothing can have changed.
3. A newcomer knows no configuration, so it believes any leader. Relays see to it that only those
   speak to it whom their own replica would believe (:mod:`ftweb.relay.relay`).
4. Votes are asked for by members. A member that has had no leader for several elections may have
   missed who they are, and answers others too; a newcomer answers nobody.
5. A leader of an old term is always answered, or it would carry on.
6. Terms rise by elections, so they do not leap.
"""

from __future__ import annotations

from ftweb.errors import FrameError
from ftweb.limits import TERM_LEAP
from ftweb.raft.election import Election
from ftweb.raft.messages import AppendEntries, InstallSnapshot, Message, RequestVote
from ftweb.raft.state import State
from ftweb.raft.types import NodeId, Role


class Membership:
    """Who the others are, as far as one node knows."""

    __slots__ = ("_election", "_state")

    def __init__(self, state: State, election: Election) -> None:
        self._state = state
        self._election = election

    def counts(self, message: Message) -> bool:
        """Whether to deal with a message.

        Raises:
            FrameError: rule 6.
        """
        state = self._state
        if message.to != state.node_id or message.sender == state.node_id:
            return False
        if not self._is_member(message.sender) and not self._is_believed(message):
            return False
        if message.term > state.term + TERM_LEAP and state.configuration.voters:
            raise FrameError(f"Term {message.term} is further on than any could be.")
        return True

    def may_lead(self, node: NodeId) -> bool:
        """Rules 1 to 3."""
        state = self._state
        voters = state.configuration.voters
        if not voters or node == state.leader_id or self._is_member(node):
            return True
        leads = state.role is Role.LEADER
        return not (leads or self._election.holds_lease() or voters == (state.node_id,))

    def _is_member(self, node: NodeId) -> bool:
        """Rule 1."""
        state = self._state
        latest = state.configuration
        if node in latest.voters or node in latest.learners:
            return True
        known = state.log.configurations_since(state.commit_index)
        return any(node in configuration.members for configuration in known)

    def _is_believed(self, message: Message) -> bool:
        """Rules 2 to 5: a message of somebody who is no member, as far as is known here."""
        if type(message) is AppendEntries or type(message) is InstallSnapshot:
            return message.term < self._state.term or self.may_lead(message.sender)
        return (
            type(message) is RequestVote
            and self._state.standing() is not Role.OBSERVER
            and self._election.is_forlorn()
            and self.may_lead(message.sender)
        )
