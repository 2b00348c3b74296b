"""One Raft node: all its parts behind the interface that drivers use.

The driver calls ``step`` for each message, ``tick`` at ``next_deadline``, ``peers`` and ``lost``
for reports of the bridges, and ``propose`` for commands. After each call it drains ``ready``. Every
call has the current time, and a leader first checks that a quorum still follows it. So after a
clock jump it steps down before it acts.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence

from ftweb.errors import FrameError, NotLeaderError
from ftweb.limits import SITE_VOTERS
from ftweb.raft import configuration as configurations
from ftweb.raft.election import Election
from ftweb.raft.follower import Follower
from ftweb.raft.leadership import Leadership
from ftweb.raft.log import data_size
from ftweb.raft.membership import Membership
from ftweb.raft.messages import (
    AppendEntries,
    AppendEntriesResponse,
    InstallSnapshot,
    InstallSnapshotResponse,
    Message,
    RequestVote,
    RequestVoteResponse,
    TimeoutNow,
    Wake,
)
from ftweb.raft.presence import PeerPresence
from ftweb.raft.quorum import VoteResult
from ftweb.raft.ready import Ready
from ftweb.raft.settings import Settings
from ftweb.raft.state import RaftState
from ftweb.raft.tally import Tally
from ftweb.raft.types import (
    Configuration,
    Entry,
    EntryKind,
    HardState,
    Index,
    Json,
    Milliseconds,
    NodeId,
    PeerInfo,
    Role,
    Snapshot,
    Term,
)
from ftweb.raft.view import NodeView


class Node(NodeView):
    """A sans-I/O Raft node.

    Args:
        node_id: minted for this node alone, never used before.
        settings: the same for all nodes of a cluster.
        jitter: returns a number in [0, 1); the only source of randomness.
        now: monotonic time in milliseconds. It may jump forward.
        hard_state: the last one saved, if this node id has run before.
        snapshot: the last one saved; the state machine has already been restored from it.
        entries: the saved log. A first node begins with a CONFIGURATION entry (index 1, term 1)
            that makes it the only voter.
        admit_snapshot, check_entries: raise FrameError to keep what a leader sent out of the log.
            The first returns the snapshot as it is to be saved.
        export_snapshot: returns a saved snapshot as it is to be sent.
    """

    def __init__(
        self,
        *,
        node_id: NodeId,
        settings: Settings,
        jitter: Callable[[], float],
        now: Milliseconds,
        hard_state: HardState | None = None,
        snapshot: Snapshot | None = None,
        entries: Sequence[Entry] = (),
        admit_snapshot: Callable[[Snapshot], Snapshot] = lambda snapshot: snapshot,
        export_snapshot: Callable[[Snapshot], Snapshot] = lambda snapshot: snapshot,
        check_entries: Callable[[Sequence[Entry]], None] | None = None,
    ) -> None:
        self._state = RaftState(
            node_id=node_id,
            settings=settings,
            jitter=jitter,
            now=now,
            hard_state=hard_state,
            snapshot=snapshot,
            entries=entries,
            export_snapshot=export_snapshot,
        )
        self._presence = PeerPresence(settings)
        self._state.role = self._state.passive_role()
        self._election = Election(self._state, self._presence.lost_at)
        self.membership = Membership(self._state, self._election)
        self._follower = Follower(self._state)
        self.tally = Tally(self._state)
        self._admit_snapshot, self._check_entries = admit_snapshot, check_entries
        self._leadership: Leadership | None = None
        """Exists exactly while this node leads."""
        self._configuration = self._state.configuration
        """The configuration from which the role was last derived."""
        self._reported_hard_state = hard_state
        self._reported = self._summary()

    # --- events ---------------------------------------------------------------------------

    def tick(self, now: Milliseconds) -> None:
        """Run the timers that are due."""
        self._enter(now)
        if self._leadership is not None:
            self._leadership.tick()
        elif self._state.now >= self._election.deadline:
            self._seek_leader()
        else:
            self._election.ask_again()

    def step(self, message: Message, now: Milliseconds) -> None:
        """Process a message from another node.

        Raises:
            FrameError: no honest node could have sent it; the log is as it was.
        """
        self._enter(now)
        state = self._state
        self._presence.record_message(message.sender, state.now)
        if not self.membership.accepts(message):
            return
        # Compare types: ``isinstance`` is slow when it returns False for a msgspec class.
        if type(message) is RequestVote:
            self.wake(now)
            self._on_request_vote(message)
        elif type(message) is RequestVoteResponse:
            self._on_vote(message)
        elif message.term < state.term:
            self._follower.refuse_old_term(message)
        else:
            if message.term > state.term:
                was_leader = self._leadership is not None
                self._follow(message.term)
                if was_leader:
                    self._election.on_deposed()
            if type(message) is AppendEntries or type(message) is InstallSnapshot:
                self._on_leader(message)
            elif type(message) is AppendEntriesResponse or type(message) is InstallSnapshotResponse:
                self._on_answer(message)
            elif type(message) is Wake:
                self.wake(now)
            elif type(message) is TimeoutNow:
                self._on_timeout_now(message)

    def propose(self, data: Json, now: Milliseconds) -> Index:
        """Append a command, to be replicated with the next ``Ready``, and return its index. Another
        leader may overwrite it until it appears in ``Ready.committed``.

        Raises:
            NotLeaderError: this node is not the leader; nothing was appended.
            TypeError: the data is not JSON; nothing was appended.
        """
        self._enter(now)
        if self._leadership is None:
            leader = self._state.leader_id
            hint = f"ask {leader}" if leader else "no leader is known; wait for one"
            raise NotLeaderError(f"node {self.id} does not lead: {hint}")
        return self._leadership.replication.append(EntryKind.COMMAND, data, data_size(data))

    def transfer_leadership(self, to: NodeId, now: Milliseconds) -> bool:
        """Start a hand-over. Returns False if this node does not lead, is already handing over, or
        ``to`` is not another member."""
        self._enter(now)
        return self._leadership is not None and self._leadership.begin_transfer(to)

    def change_configuration(self, configuration: Configuration, now: Milliseconds) -> bool:
        """Append a configuration, effective at once. Returns False if that is not safe now: this
        node does not lead, has committed nothing in its term yet, another change is pending, a
        hand-over is under way, or more than one voter would change.

        Raises:
            ValueError: the configuration contradicts itself.
        """
        problem = configurations.problem(configuration)
        if problem is not None:
            raise ValueError(problem)
        self._enter(now)
        leadership = self._leadership
        old = self._state.configuration
        if (
            leadership is None
            or not leadership.may_change()
            or not configurations.may_follow(old, configuration)
        ):
            return False
        leadership.change(configuration)
        return True

    def rename(self, node_id: NodeId, now: Milliseconds) -> None:
        """Carry on with this log as a new node, which has not voted and is in no configuration."""
        self._follow(self._state.term)
        self._state.rename(node_id, now)
        self._election = Election(self._state, self._presence.lost_at)
        self.membership = Membership(self._state, self._election)

    def peers(
        self, infos: Sequence[PeerInfo], now: Milliseconds, *, site_machines: int = SITE_VOTERS
    ) -> None:
        """Update the directory of reachable nodes, which includes this one.

        Args:
            site_machines: how many durable nodes make a site (:mod:`ftweb.raft.site`).
        """
        self._enter(now)
        self._presence.site_machines = site_machines
        self._presence.update(infos, self._state.now)
        if self._leadership is not None:
            self._leadership.rest.end()
            self._leadership.maintain()

    def wake(self, now: Milliseconds) -> None:
        """End the group's rest, if it rests: there is reason to doubt that all is well."""
        self._enter(now)
        if self._leadership is not None:
            self._leadership.rest.end()
        else:
            self._election.end_rest()

    def report_lost(self, node_id: NodeId, now: Milliseconds) -> None:
        """Handle a hint that a node has just gone."""
        self._enter(now)
        state, election = self._state, self._election
        if node_id == state.node_id:
            return
        self._presence.report_lost(node_id, state.now)
        if self._leadership is not None:
            self._leadership.report_lost(node_id)
            return
        if node_id == state.leader_id:
            for message in election.leader_lost():
                self._on_request_vote(message)
        elif state.leader_id is None and election.campaign is None and election.may_campaign():
            election.shorten_wait()
        if state.now >= election.deadline:
            self._seek_leader()

    def compact(self, index: Index, data: str, *, trailing: bool = True) -> Snapshot:
        """Compact the log, given the application's snapshot at ``index``. Returns the snapshot to
        save, which is the existing one if that is newer. Without ``trailing`` no earlier entry is
        kept for peers that lag.

        Raises:
            ValueError: ``index`` is not applied yet.
        """
        return self._state.compact(index, data, trailing=trailing)

    def ready(self) -> Ready | None:
        """Take the pending work, if any. The caller must complete it (:class:`Ready`)."""
        state, leadership = self._state, self._leadership
        if leadership is not None:
            leadership.replication.flush(self._presence.tabs)
        hard_state: HardState | None = None
        reported = self._reported_hard_state
        if reported is None or reported.term != state.term or reported.vote != state.vote:
            hard_state = self._reported_hard_state = HardState(term=state.term, vote=state.vote)
        entries = state.log.take_unsaved()
        committed: tuple[Entry, ...] = ()
        if state.commit_index > state.applied_index:
            committed = state.log.slice(state.applied_index + 1, state.commit_index)
            state.applied_index = state.commit_index
        snapshot, state.received_snapshot = state.received_snapshot, None
        summary = self._summary()
        changed = summary != self._reported
        if not (state.outbox or entries or committed or changed or hard_state or snapshot):
            return None
        messages, state.outbox = tuple(state.outbox), []
        self._reported = summary
        if leadership is not None and entries:
            leadership.replication.advance_commit()  # its own log counts from now on
            self._after_commit(leadership)
        return Ready(
            hard_state=hard_state,
            snapshot=snapshot,
            entries=entries,
            messages=messages,
            committed=committed,
            changed=changed,
        )

    def _summary(self) -> tuple[object, ...]:
        state = self._state
        return state.role, state.term, state.leader_id, state.log.configuration, self.transferring

    # --- roles ----------------------------------------------------------------------------

    def _enter(self, now: Milliseconds) -> None:
        """Advance the clock, and step down if the quorum is lost. Runs before every event."""
        state = self._state
        if now > state.now:
            state.now = now
        if self._leadership is not None and not self._leadership.replication.has_quorum():
            self._follow(state.term)

    def _follow(self, term: Term) -> None:
        """Stop leading or campaigning, and enter ``term`` if it is newer."""
        state = self._state
        active = self._leadership is not None or self._election.campaign is not None
        self._leadership = None
        self._election.campaign = None
        if term > state.term:
            state.term = term
            state.vote = None
            self._election.new_term()
        state.role = state.passive_role()
        if state.leader_id == state.node_id:
            state.leader_id = None
        if active:
            self._election.rearm()

    def _seek_leader(self) -> None:
        if self._election.may_campaign():
            self._conclude(self._election.start(pre_vote=True))
        else:
            self._election.gave_up_leader()

    def _conclude(self, outcome: VoteResult) -> None:
        campaign = self._election.campaign
        if campaign is None or outcome is VoteResult.PENDING:
            return
        if outcome is VoteResult.LOST:
            self._follow(self._state.term)
        elif campaign.pre_vote:
            self._conclude(self._election.start(pre_vote=False))
        else:
            self._lead()

    def _lead(self) -> None:
        state = self._state
        self._election.campaign = None
        self._election.deadline = math.inf
        state.role = Role.LEADER
        state.leader_id = state.node_id
        self._presence.drop_requests_for_lead(state.node_id)
        self._leadership = Leadership(state, self._presence)

    # --- messages -------------------------------------------------------------------------

    def _on_request_vote(self, message: RequestVote) -> None:
        if self._election.must_wait(message, leads=self._leadership is not None):
            return
        if message.term > self._state.term and not message.pre_vote:
            self._follow(message.term)
        self._election.answer(message)

    def _on_vote(self, message: RequestVoteResponse) -> None:
        promised = message.pre_vote and message.granted
        if message.term > self._state.term and not promised:
            self._follow(message.term)
        else:
            self._conclude(self._election.count_vote(message))

    def _on_timeout_now(self, message: TimeoutNow) -> None:
        state = self._state
        if self._leadership is None and state.passive_role() is not Role.OBSERVER:
            if message.sender == state.leader_id:
                others = set(state.configuration.members) - {state.node_id}
                self._presence.slow_hosts.note(message.slow, others, state.now)
            self._conclude(self._election.start(pre_vote=False, transfer=True))

    def _on_leader(self, message: AppendEntries | InstallSnapshot) -> None:
        """The message has the current term, so its sender is the leader."""
        if self._leadership is not None:
            raise FrameError(f"Node {message.sender} claims a term that this node leads.")
        pause = 0.0
        if isinstance(message, AppendEntries):
            pause = message.pause
            self._state.adopt_election_timeout(message.election_timeout)
            self._state.leader_commit = message.commit_index
        self._election.heard_leader(message.sender, message.sent_at, pause)
        if isinstance(message, AppendEntries):
            if self._check_entries is not None and (new := self._follower.new_entries(message)):
                self._check_entries(new)
            self._follower.append(message)
        elif (snapshot := self._follower.add_chunk(message)) is not None:
            self._follower.install(self._admit_snapshot(snapshot), message)
        self._fit_configuration()

    def _on_answer(self, message: AppendEntriesResponse | InstallSnapshotResponse) -> None:
        leadership = self._leadership
        if leadership is None:
            return
        if isinstance(message, AppendEntriesResponse):
            leadership.replication.on_append_response(message)
        else:
            leadership.replication.on_snapshot_response(message)
        leadership.on_response(message.sender)
        self._after_commit(leadership)

    def _fit_configuration(self) -> None:
        """Update the role if an append or a truncation has changed the configuration."""
        state = self._state
        if state.configuration is not self._configuration:
            self._configuration = state.configuration
            if self._election.campaign is None:
                state.role = state.passive_role()
                self._election.rearm()

    def _after_commit(self, leadership: Leadership) -> None:
        if leadership.must_step_down():
            self._follow(self._state.term)
