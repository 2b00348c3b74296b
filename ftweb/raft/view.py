"""What a driver can read of a node. Nothing here changes it."""

from __future__ import annotations

from ftweb.raft.election import Election
from ftweb.raft.leadership import Leadership
from ftweb.raft.settings import Settings
from ftweb.raft.state import RaftState
from ftweb.raft.types import Configuration, Entry, Index, Milliseconds, NodeId, Role, Term


class NodeView:
    """The base of :class:`ftweb.raft.node.Node`, which sets these attributes."""

    _state: RaftState
    _election: Election
    _leadership: Leadership | None

    @property
    def id(self) -> NodeId:
        return self._state.node_id

    @property
    def settings(self) -> Settings:
        return self._state.settings

    @property
    def role(self) -> Role:
        return self._state.role

    @property
    def term(self) -> Term:
        return self._state.term

    @property
    def leader_id(self) -> NodeId | None:
        return self._state.leader_id

    @property
    def configuration(self) -> Configuration:
        return self._state.configuration

    @property
    def commit_index(self) -> Index:
        return self._state.commit_index

    @property
    def applied_index(self) -> Index:
        """The last index handed out in ``Ready.committed``."""
        return self._state.applied_index

    @property
    def last_term(self) -> Term:
        """The term of the last entry, committed or not."""
        return self._state.log.last_term

    def entries_after(self, index: Index) -> tuple[Entry, ...]:
        """The entries after ``index``, committed or not, except compacted ones."""
        log = self._state.log
        return log.slice(max(index, log.offset) + 1, log.last_index)

    @property
    def last_index(self) -> Index:
        return self._state.log.last_index

    @property
    def term_start(self) -> Index | None:
        """The index of the leader's first entry in its term; None if this node does not lead. Once
        that entry is applied, the leader's state is current and it may serve."""
        return self._leadership.replication.term_start if self._leadership else None

    @property
    def election_timeout(self) -> Milliseconds:
        """The current timeout: the configured value, or more if round trips are slow."""
        return self._state.election_timeout

    @property
    def quorum_active(self) -> bool:
        """Whether a leader heard a quorum, or a follower its leader, within the timeout."""
        if self._leadership is not None:
            return self._leadership.replication.has_quorum()
        return self._state.leader_id is not None and self._election.holds_lease()

    @property
    def led_at(self) -> Milliseconds:
        """When this node last led, or heard a leader."""
        return self._state.led_at

    @property
    def resting(self) -> bool:
        """Whether its leader has announced a pause in the heartbeats. Never so for a bridge."""
        return self._election.resting

    @property
    def rested_at(self) -> Milliseconds:
        """When a leader last said that the group rests; -inf if none has."""
        return self._election.rested_at

    @property
    def is_current(self) -> bool:
        """Whether it has applied all that was committed when it last heard the leader."""
        return self._state.is_current()

    @property
    def transferring(self) -> bool:
        """Whether a hand-over is in progress. Hold proposals back, since they would delay it."""
        return self._leadership is not None and self._leadership.transfer is not None

    def next_deadline(self) -> Milliseconds:
        """When ``tick`` is next due; infinite if no timer is running."""
        if self._leadership is not None:
            return self._leadership.next_deadline()
        return self._election.next_deadline()
