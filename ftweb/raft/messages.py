"""The messages between nodes: Raft's RPCs as one-way messages (dissertation, figures 3.1, 5.3).

They may be lost, repeated, delayed and reordered. Each carries its sender's term. The frame around
it carries the epoch, and a node only gets messages of its own epoch.
"""

from __future__ import annotations

from typing import Annotated

import msgspec

from ftweb.limits import SNAPSHOT_CHARS, VOTERS
from ftweb.raft.types import Configuration, Entry, Index, Milliseconds, NodeId, Record, Term


class RequestVote(Record, frozen=True, kw_only=True):
    sender: NodeId
    to: NodeId
    term: Term
    """The term campaigned for: for a pre-vote the term that *would* be entered."""
    last_log_index: Index
    last_log_term: Term
    pre_vote: bool
    """Ask only (section 9.6): nobody's term or vote changes."""
    transfer: bool = False
    """The leader asked for this election, so leases do not block it (4.2.3)."""


class RequestVoteResponse(Record, frozen=True, kw_only=True):
    sender: NodeId
    to: NodeId
    term: Term
    pre_vote: bool
    granted: bool


class AppendEntries(Record, frozen=True, kw_only=True, omit_defaults=True):
    """Replicates entries; with none it is the heartbeat."""

    sender: NodeId
    to: NodeId
    term: Term
    prev_log_index: Index
    prev_log_term: Term
    entries: tuple[Entry, ...]
    commit_index: Index
    sent_at: Milliseconds
    """The leader's clock; echoed, so the leader measures the round trip and knows which
    heartbeat a quorum has answered."""
    election_timeout: Milliseconds
    """The timeout for followers, which the leader derives from measured round trips."""
    reply: bool = True
    """False: it only carries the commit index, and is answered only if it is refused."""
    pause: Milliseconds = 0.0
    """If the group rests: the time until this node's next heartbeat (:mod:`ftweb.raft.rest`)."""


class AppendEntriesResponse(Record, frozen=True, kw_only=True):
    sender: NodeId
    to: NodeId
    term: Term
    success: bool
    match_index: Index
    """On success: the last index known to match the leader's log. On failure: 0."""
    conflict_index: Index = 0
    """On failure: where the leader should resume, and the term found there (0 if none)."""
    conflict_term: Term = 0
    commit_index: Index = 0
    """What the sender has counted as committed by itself, and so need not be told."""
    sent_at: Milliseconds = 0.0


class InstallSnapshot(Record, frozen=True, kw_only=True):
    """One chunk of a snapshot's text."""

    sender: NodeId
    to: NodeId
    term: Term
    last_index: Index
    last_term: Term
    configuration: Configuration
    offset: Index
    """Where ``data`` starts, in characters."""
    total: Annotated[int, msgspec.Meta(ge=0, le=SNAPSHOT_CHARS)]
    """Length of the whole text, in characters."""
    data: str
    checksum: str
    """SHA-256 of the whole text."""
    sent_at: Milliseconds = 0.0


class InstallSnapshotResponse(Record, frozen=True, kw_only=True):
    sender: NodeId
    to: NodeId
    term: Term
    last_index: Index
    """Identifies the snapshot."""
    offset: Index
    """The next character wanted: the total once verified, or 0 after a checksum mismatch."""
    sent_at: Milliseconds = 0.0


class TimeoutNow(Record, frozen=True, kw_only=True, omit_defaults=True):
    """Tells the target of a leadership transfer to campaign at once (section 3.10)."""

    sender: NodeId
    to: NodeId
    term: Term
    slow: Annotated[tuple[NodeId, ...], msgspec.Meta(max_length=VOTERS)] = ()
    """Hosts that have lately given way because they were slow (:mod:`ftweb.raft.slow_hosts`)."""


class Wake(Record, frozen=True, kw_only=True):
    """A tab that rested has reason to doubt the leader, and asks it for heartbeats."""

    sender: NodeId
    to: NodeId
    term: Term


type Message = (
    RequestVote
    | RequestVoteResponse
    | AppendEntries
    | AppendEntriesResponse
    | InstallSnapshot
    | InstallSnapshotResponse
    | TimeoutNow
    | Wake
)
