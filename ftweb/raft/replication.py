"""Log replication, the leader's side (section 3.5; the follower's is in ``follower.py``).

- A leader commits by counting only entries of its own term (section 3.6.2, figure 3.7), over
  the voters of the configuration in force; its own log counts if it is a voter, and only what
  was handed out to be saved.
- Entries are sent when the driver asks for work, so everything proposed in between goes in one
  batch. A new commit index goes at once to bridges that have not counted it themselves, because
  they wait for it to release replies. Tabs learn it from the next batch or heartbeat, unless it
  commits a configuration or begins the term.
- A leader steps down if a quorum of voters has not answered messages that it sent within the last
  election timeout (CheckQuorum, section 6.2).
- The election timeout is ten smoothed round trips of the quorum plus four times their variation. A
  slower peer is told a longer one.
- A removed node is told only after its removal has been committed. Until then its vote may be
  needed, and a log with its own removal would be longer than the others'.
"""

from __future__ import annotations

import math
from collections.abc import Container, Iterable, Mapping

from ftweb.errors import FrameError
from ftweb.raft import quorum
from ftweb.raft.messages import (
    AppendEntries,
    AppendEntriesResponse,
    InstallSnapshotResponse,
)
from ftweb.raft.progress import Mode, Progress
from ftweb.raft.snapshot import Sending
from ftweb.raft.state import RaftState
from ftweb.raft.types import Entry, EntryKind, Index, Json, Milliseconds, NodeId


class Replication:
    """Sends the log to the peers and commits it, for as long as this node leads in this term."""

    __slots__ = ("_leaving", "_quorum_deadline", "_state", "heartbeat_at", "peers", "term_start")

    def __init__(self, state: RaftState) -> None:
        self._state = state
        self.peers: dict[NodeId, Progress] = {}
        """Every other member."""
        self._leaving: dict[NodeId, Progress] = {}
        """Removed by a change that is not committed yet."""
        self.heartbeat_at = state.now + state.settings.heartbeat
        self._quorum_deadline = state.now
        """The quorum holds at least until this time, and is then checked again."""
        self.configure()
        self.term_start = self.append(EntryKind.NOOP, None)
        """Committing it commits all before it, and permits configuration changes (4.1)."""

    @property
    def last_transition_index(self) -> Index:
        """The last entry that began this term or changed the configuration."""
        return max(self.term_start, self._state.log.configuration_index)

    # --- proposing ------------------------------------------------------------------------

    def append(self, kind: EntryKind, data: Json, size: int = 0) -> Index:
        state = self._state
        index = state.log.last_index + 1
        state.log.append(Entry(index=index, term=state.term, kind=kind, data=data), size)
        return index

    def configure(self) -> None:
        """Update the peers to match the configuration in force."""
        state = self._state
        members = state.configuration.members
        for node in list(self.peers):
            if node not in members:
                self._leaving[node] = self.peers.pop(node)
        for node in members:
            if node != state.node_id and node not in self.peers:
                next_index = state.log.last_index + 1
                self.peers[node] = Progress(next_index=next_index, now=state.now)
        self._quorum_deadline = state.now

    def notify_removed(self) -> None:
        """Send removed nodes their missing entries, now that the removal is committed."""
        for node, progress in self._leaving.items():
            if node not in self.peers and progress.mode is Mode.REPLICATE:
                self._send_entries(node, progress)
        self._leaving.clear()

    # --- sending --------------------------------------------------------------------------

    def flush(self, tabs: Container[NodeId] = ()) -> None:
        """Send anything that is due. ``tabs`` are the nodes known not to be bridges."""
        last, commit = self._state.log.last_index, self._state.commit_index
        sending: list[tuple[NodeId, Sending]] = []
        for node, progress in self.peers.items():
            if progress.mode is Mode.REPLICATE:
                next_index, commit_sent = progress.next_index, progress.commit_sent
                if next_index <= last or (
                    commit_sent < commit
                    and commit_sent < next_index - 1
                    and (node not in tabs or commit_sent < self.last_transition_index)
                ):
                    self._replicate(node, progress)
            elif progress.mode is Mode.PROBE and not progress.waiting:
                self._send_entries(node, progress)
            if progress.sending is not None:
                sending.append((node, progress.sending))
        for node, snapshot in sending:
            if not snapshot.waiting:
                self._send_chunk(node, snapshot)

    def _replicate(self, node: NodeId, progress: Progress) -> None:
        """Send the entries that fit in the window, or else a new commit index."""
        state, settings = self._state, self._state.settings
        last = state.log.last_index
        while progress.next_index <= last and progress.has_room(
            settings.inflight_messages, settings.inflight_bytes
        ):
            if not self._send_entries(node, progress):
                return
        news = min(state.commit_index, progress.next_index - 1)
        if progress.commit_sent < news:
            self._send(node, news, (), progress, reply=False)

    def postpone_heartbeat(self) -> bool:
        """Entries serve as a heartbeat. If every member has just been sent some, and keeps up, the
        next one is due that much later. Returns whether that is so."""
        state, peers = self._state, self.peers
        sent_at = min((progress.entries_sent_at for progress in peers.values()), default=-math.inf)
        due = sent_at + state.settings.heartbeat
        if due <= state.now or not all(map(self.is_caught_up, peers)):
            return False
        state.election_timeout = self._measured_timeout()
        self.heartbeat_at = due
        return True

    def heartbeat(self, pauses: Mapping[NodeId, Milliseconds] | None = None) -> None:
        """Send a heartbeat that asks for a response: to every member, or at rest to those in
        ``pauses``."""
        state = self._state
        state.election_timeout = self._measured_timeout()
        self.heartbeat_at = state.now + state.settings.heartbeat
        for node, progress in self.peers.items():
            if pauses is not None and node not in pauses:
                continue
            if state.now - progress.heard_at > state.election_timeout:
                progress.went_silent()
            if progress.mode is Mode.SNAPSHOT:
                self._send(node, 0, (), progress)
                sending = progress.sending
                patience = max(2 * state.settings.heartbeat, 4 * progress.rtt)
                if sending and state.now - sending.sent_at >= patience:
                    sending.waiting = False
            else:
                previous = progress.next_index - 1
                if state.log.term(previous) is None:
                    self._fall_back_to_snapshot(progress)
                    previous = 0
                self._send(node, previous, (), progress, pause=pauses[node] if pauses else 0.0)

    def probe(self, nodes: Iterable[NodeId]) -> None:
        """Asks nodes outside the configuration for a sign of life; nobody can refuse this."""
        for node in nodes:
            if node not in self.peers:
                self._send(node, 0, (), Progress(next_index=1, now=self._state.now))

    def _send_entries(self, node: NodeId, progress: Progress) -> bool:
        """Send one batch, which may be empty. Returns False if the peer needs a snapshot."""
        log = self._state.log
        previous = progress.next_index - 1
        if log.term(previous) is None:
            self._fall_back_to_snapshot(progress)
            return False
        entries, size = log.batch(progress.next_index, self._state.settings.batch_bytes)
        self._send(node, previous, entries, progress)
        progress.record_sent(previous + len(entries), size)
        progress.entries_sent_at = self._state.now
        return True

    def _fall_back_to_snapshot(self, progress: Progress) -> None:
        snapshot = self._state.snapshot
        if snapshot is None:
            raise AssertionError("the log is compacted, yet there is no snapshot")
        progress.send_snapshot(self._state.export_snapshot(snapshot))

    def _send_chunk(self, node: NodeId, sending: Sending) -> None:
        state = self._state
        size = state.settings.snapshot_chunk_chars
        state.outbox.append(
            sending.chunk(sender=state.node_id, to=node, term=state.term, size=size, now=state.now)
        )

    def _send(
        self,
        node: NodeId,
        previous: Index,
        entries: tuple[Entry, ...],
        progress: Progress,
        *,
        reply: bool = True,
        pause: Milliseconds = 0.0,
    ) -> None:
        state = self._state
        term = state.log.term(previous) if previous else 0
        if term is None:
            raise AssertionError(f"entry {previous} is compacted away")
        end = previous + len(entries)
        progress.commit_sent = max(progress.commit_sent, min(state.commit_index, end))
        base = state.settings.election_timeout
        state.outbox.append(
            AppendEntries(
                sender=state.node_id,
                to=node,
                term=state.term,
                prev_log_index=previous,
                prev_log_term=term,
                entries=entries,
                commit_index=state.commit_index,
                sent_at=state.now,
                election_timeout=min(max(state.election_timeout, _timeout(progress)), 10 * base),
                reply=reply,
                pause=pause,
            )
        )

    # --- answers --------------------------------------------------------------------------

    def on_append_response(self, message: AppendEntriesResponse) -> None:
        progress = self.peers.get(message.sender)
        if progress is None:
            return
        state, log = self._state, self._state.log
        progress.record_response(message.sent_at, state.now)
        if message.success:
            if message.match_index > log.last_index:
                raise FrameError(f"Node {message.sender} acknowledged what was never sent.")
            progress.commit_sent = max(progress.commit_sent, message.commit_index)
            if progress.record_match(message.match_index, log.offset):
                self._advance_if_counted(message.sender)
            return
        next_index = message.conflict_index
        is_shorter = not message.conflict_term and next_index <= progress.match_index
        if is_shorter and state.configuration.site:
            progress.match_index = 0  # somebody has put an earlier copy of its disk back
        if message.conflict_term:
            known = log.last_index_of(message.conflict_term)
            if known is not None:
                next_index = known + 1
        next_index = min(max(next_index, 1), log.last_index + 1)
        progress.step_back(next_index, message.sent_at, state.now)

    def on_snapshot_response(self, message: InstallSnapshotResponse) -> None:
        progress = self.peers.get(message.sender)
        if progress is None:
            return
        progress.record_response(message.sent_at, self._state.now)
        sending = progress.sending
        if sending is None or message.last_index != sending.snapshot.last_index:
            return
        if sending.record_offset(message.offset):
            progress.record_match(message.last_index, 0)
            self._advance_if_counted(message.sender)

    # --- committing -----------------------------------------------------------------------

    def _advance_if_counted(self, node: NodeId) -> None:
        if node in self._state.configuration.voters:
            self.advance_commit()

    def advance_commit(self) -> None:
        """Commit what a majority of voters has saved, if it ends in an entry of this term."""
        state = self._state
        peers, node_id = self.peers, state.node_id
        index = quorum.majority_value(
            [
                state.log.saved_index if voter == node_id else peers[voter].match_index
                for voter in state.configuration.voters
            ]
        )
        if index > state.commit_index and state.log.term(index) == state.term:
            state.commit_index = index

    # --- liveness -------------------------------------------------------------------------

    def has_quorum(self) -> bool:
        """Whether a quorum has answered within the election timeout; cached until it can change."""
        state = self._state
        if state.now <= self._quorum_deadline:
            return True
        since = quorum.majority_value(
            state.now if voter == state.node_id else self.peers[voter].answered_at
            for voter in state.configuration.voters
        )
        self._quorum_deadline = since + state.election_timeout
        return state.now <= self._quorum_deadline

    def _measured_timeout(self) -> Milliseconds:
        """The timeout that the slowest member of the fastest quorum needs."""
        state = self._state
        base = state.settings.election_timeout
        voters = state.configuration.voters
        # A voter that has gone with the last leader has no round trip, and would seem the fastest.
        measured = sorted(
            0.0 if voter == state.node_id else _timeout(self.peers[voter])
            for voter in voters
            if voter == state.node_id or self.peers[voter].rtt > 0
        )
        needed = max(measured[: len(voters) // 2 + 1], default=0.0)
        return min(max(base, needed), 10 * base)

    def is_caught_up(self, node: NodeId) -> bool:
        """Whether a node is answering, and close enough not to delay a quorum."""
        state = self._state
        progress = self.peers.get(node)
        return (
            progress is not None
            and progress.mode is Mode.REPLICATE
            # Ignore uncommitted entries: on a slow network, every peer lacks many of them.
            and progress.match_index >= state.commit_index - state.settings.promotion_lag
            and progress.match_index >= self.term_start
            # Until it knows that it is a member, it ignores candidates that it has not heard of.
            and progress.match_index >= progress.joined_index
            and self.is_answering(node)
        )

    def is_answering(self, node: NodeId) -> bool:
        """Whether a node answered one of the last two heartbeats. CheckQuorum is less strict,
        but a change of voters makes the cluster depend on those that remain."""
        state = self._state
        if node == state.node_id:
            return True
        progress = self.peers.get(node)
        if progress is None:
            return False
        return state.now - progress.heard_at <= 2 * state.settings.heartbeat + progress.rtt


def _timeout(progress: Progress) -> Milliseconds:
    return 10 * progress.rtt + 4 * progress.rtt_variation
