"""The follower's side: accepting the leader's entries and snapshots (sections 3.5, 5.3).

- Entries are accepted only if the log agrees on what precedes them. What is committed here agrees
  with every later leader's log (Leader Completeness, section 3.6.3), so the compacted prefix needs
  no check, and the commit index is always part of the match.
- A refusal names where the leader should continue: past the end of a short log, or at the
  beginning of the conflicting term (section 3.5, last paragraph), never below what is committed
  here.
- The commit index never goes beyond what the message itself has shown to match.
- A message of an older term is answered with the newer one, never just dropped. Otherwise the old
  leader would carry on for ever.
- A snapshot never replaces entries that are committed here. If the log holds its last entry, the
  log stays and only the commit index moves.
"""

from __future__ import annotations

from itertools import dropwhile

from ftweb.raft.messages import (
    AppendEntries,
    AppendEntriesResponse,
    InstallSnapshot,
    InstallSnapshotResponse,
    Message,
)
from ftweb.raft.snapshot import Assembly
from ftweb.raft.state import RaftState
from ftweb.raft.types import Entry, Snapshot


class Follower:
    """Changes the log and the commit index as a leader says, and answers it."""

    __slots__ = ("_assembly", "_state")

    def __init__(self, state: RaftState) -> None:
        self._state = state
        self._assembly = Assembly()

    def new_entries(self, message: AppendEntries) -> tuple[Entry, ...]:
        """The entries that :meth:`append` would write to the log."""
        log, previous = self._state.log, message.prev_log_index
        if previous >= log.offset and not log.matches(previous, message.prev_log_term):
            return ()
        entries = message.entries[max(0, log.offset - previous) :]
        return tuple(dropwhile(lambda entry: log.term(entry.index) == entry.term, entries))

    def append(self, message: AppendEntries) -> None:
        """Accept entries from the current leader."""
        state, log = self._state, self._state.log
        previous, entries = message.prev_log_index, message.entries
        if previous < log.offset:
            entries = entries[log.offset - previous :]
            previous = log.offset
        elif not log.matches(previous, message.prev_log_term):
            self._refuse(message)
            return
        if entries:
            log.merge(entries, state.commit_index)
        match = max(previous + len(entries), state.commit_index)
        state.commit_index = max(state.commit_index, min(message.commit_index, match))
        if message.reply:
            state.outbox.append(
                AppendEntriesResponse(
                    sender=state.node_id,
                    to=message.sender,
                    term=state.term,
                    success=True,
                    match_index=match,
                    sent_at=message.sent_at,
                )
            )

    def _refuse(self, message: AppendEntries) -> None:
        """Refuse entries that do not fit, and name where the leader should continue."""
        state, log = self._state, self._state.log
        term = log.term(message.prev_log_index)
        if term is None:
            conflict_index = log.last_index + 1
        else:
            conflict_index = max(log.first_index_of(term), state.commit_index + 1)
        state.outbox.append(
            AppendEntriesResponse(
                sender=state.node_id,
                to=message.sender,
                term=state.term,
                success=False,
                match_index=0,
                conflict_index=conflict_index,
                conflict_term=term or 0,
                sent_at=message.sent_at,
            )
        )

    def add_chunk(self, message: InstallSnapshot) -> Snapshot | None:
        """Accept a snapshot chunk from the current leader, and answer it. If it completes a
        snapshot that this log needs, return that instead, for :meth:`install`."""
        state = self._state
        wanted = message.total
        if message.last_index > state.commit_index:
            if state.log.matches(message.last_index, message.last_term):
                state.commit_index = message.last_index
            else:
                wanted, snapshot = self._assembly.add(message)
                if snapshot is not None:
                    return snapshot
        self._answer_chunk(message, wanted)
        return None

    def install(self, snapshot: Snapshot, last_chunk: InstallSnapshot) -> None:
        """Replace the log with the snapshot, and tell the leader."""
        state = self._state
        state.log.restore(snapshot)
        state.snapshot = state.received_snapshot = snapshot
        state.commit_index = state.applied_index = snapshot.last_index
        self._answer_chunk(last_chunk, last_chunk.total)

    def _answer_chunk(self, message: InstallSnapshot, wanted: int) -> None:
        self._state.outbox.append(
            InstallSnapshotResponse(
                sender=self._state.node_id,
                to=message.sender,
                term=self._state.term,
                last_index=message.last_index,
                offset=wanted,
                sent_at=message.sent_at,
            )
        )

    def refuse_old_term(self, message: Message) -> None:
        """Tell an old leader the newer term. Stale responses and TimeoutNow need no answer."""
        state = self._state
        if isinstance(message, AppendEntries):
            state.outbox.append(
                AppendEntriesResponse(
                    sender=state.node_id,
                    to=message.sender,
                    term=state.term,
                    success=False,
                    match_index=0,
                    sent_at=message.sent_at,
                )
            )
        elif isinstance(message, InstallSnapshot):
            self._answer_chunk(message, 0)
