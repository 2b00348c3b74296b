"""The state that the parts of a node share: Raft's own (figure 3.1) and the messages to send."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence

from ftweb.raft import snapshot as snapshots
from ftweb.raft.log import Log
from ftweb.raft.messages import Message
from ftweb.raft.settings import Settings
from ftweb.raft.types import (
    Configuration,
    Entry,
    HardState,
    Index,
    Milliseconds,
    NodeId,
    Role,
    Snapshot,
    Term,
)


class RaftState:
    """One node's Raft state and its outbox.

    Invariants: ``applied_index <= commit_index <= log.last_index``; ``term``, ``commit_index``
    and ``now`` never decrease; at most one vote per term.
    """

    __slots__ = (
        "applied_index",
        "commit_index",
        "election_timeout",
        "export_snapshot",
        "jitter",
        "leader_commit",
        "leader_id",
        "led_at",
        "log",
        "node_id",
        "now",
        "outbox",
        "received_snapshot",
        "role",
        "settings",
        "snapshot",
        "term",
        "vote",
    )

    def __init__(
        self,
        *,
        node_id: NodeId,
        settings: Settings,
        jitter: Callable[[], float],
        now: Milliseconds,
        hard_state: HardState | None,
        snapshot: Snapshot | None,
        entries: Sequence[Entry],
        export_snapshot: Callable[[Snapshot], Snapshot] = lambda snapshot: snapshot,
    ) -> None:
        self.export_snapshot = export_snapshot
        self.node_id = node_id
        self.settings = settings
        self.jitter = jitter
        """Returns a random number in [0, 1)."""
        self.now = now
        self.term: Term = hard_state.term if hard_state else 0
        self.vote: NodeId | None = hard_state.vote if hard_state else None
        self.role = Role.OBSERVER
        self.leader_id: NodeId | None = None
        """Whom this node follows in this term; None while it seeks a leader."""
        self.led_at = now
        """When this node last led or heard from a leader."""
        self.log = Log(snapshot, entries)
        self.term = max(self.term, self.log.last_term)
        self.snapshot = snapshot
        """The latest snapshot, for peers that are too far behind."""
        self.received_snapshot: Snapshot | None = None
        """A snapshot from the leader that has not been handed to the driver yet."""
        self.commit_index: Index = snapshot.last_index if snapshot else 0
        self.applied_index: Index = self.commit_index
        self.leader_commit: Index | None = None
        """The commit index in the latest message of a leader, which may be beyond this log."""
        self.election_timeout: Milliseconds = settings.election_timeout
        """Measured by the leader, and adopted by followers within bounds."""
        self.outbox: list[Message] = []

    @property
    def configuration(self) -> Configuration:
        return self.log.configuration

    @property
    def stagger(self) -> Milliseconds:
        """Grows with the election timeout, which grows with the round trips."""
        return self.settings.stagger * self.election_timeout / self.settings.election_timeout

    def passive_role(self) -> Role:
        """The role of a node that neither leads nor campaigns."""
        configuration = self.log.configuration
        if self.node_id in configuration.voters:
            return Role.FOLLOWER
        if self.node_id in configuration.learners:
            return Role.LEARNER
        return Role.OBSERVER

    def is_current(self) -> bool:
        """Whether all that the leader has committed is applied. A new leader knows how much that is
        only once an entry of its own term is committed.

        A bridge may have counted more than the leader knows (:mod:`ftweb.raft.tally`). So a new
        node also waits for the entry that makes it a member, which comes after all that.
        """
        known = self.commit_index if self.role is Role.LEADER else self.leader_commit
        return (
            self.log.term(self.applied_index) == self.term
            and known is not None
            and self.applied_index >= known
            and self.node_id in self.log.configuration_at(self.applied_index).members
        )

    def rename(self, node_id: NodeId, now: Milliseconds) -> None:
        """Become a new node with the same log and term."""
        self.node_id, self.vote, self.leader_id, self.outbox = node_id, None, None, []
        self.role, self.now = self.passive_role(), max(now, self.now)

    def compact(self, index: Index, data: str, *, trailing: bool) -> Snapshot:
        """Replace the entries up to ``index`` with a snapshot, apart from the trailing ones."""
        if index > self.applied_index:
            raise ValueError(f"entry {index} is not applied yet, only {self.applied_index} is")
        if self.snapshot is not None and self.snapshot.last_index >= index:
            return self.snapshot
        self.snapshot = snapshots.build(
            last_index=index,
            last_term=self.log.term(index) or 0,
            configuration=self.log.configuration_at(index),
            data=data,
        )
        kept = self.settings.trailing_entries if trailing else 0
        self.log.compact(max(self.log.offset, index - kept))
        return self.snapshot

    def adopt_election_timeout(self, value: Milliseconds) -> None:
        """Clamp the value, so that no message can disable elections or cause a storm of them."""
        if value == self.election_timeout:
            return
        base = self.settings.election_timeout
        if not math.isfinite(value):
            value = base
        self.election_timeout = min(max(value, base), 10 * base)
