"""Snapshot chunks: split by the leader, assembled and verified by the follower (section 5).

- One chunk is under way at a time, and the answer names the next character wanted. Lost and
  repeated chunks cost only time.
- The SHA-256 of the whole text decides. After a mismatch the assembly starts again at 0. A damaged
  snapshot is never passed on.
- A snapshot of another index, term or checksum starts a new assembly, so pieces of two snapshots
  are never mixed.
"""

from __future__ import annotations

import hashlib

from ftweb.raft.messages import InstallSnapshot
from ftweb.raft.types import Configuration, Index, Milliseconds, NodeId, Snapshot, Term


def checksum(data: str) -> str:
    """SHA-256 of the text, as hex."""
    return hashlib.sha256(data.encode("utf-8", "surrogatepass")).hexdigest()


def build(
    *, last_index: Index, last_term: Term, configuration: Configuration, data: str
) -> Snapshot:
    """A snapshot with its checksum."""
    return Snapshot(
        last_index=last_index,
        last_term=last_term,
        configuration=configuration,
        data=data,
        checksum=checksum(data),
    )


def is_intact(snapshot: Snapshot) -> bool:
    return checksum(snapshot.data) == snapshot.checksum


class Sending:
    """A snapshot being sent to one peer. Later compactions do not replace it."""

    __slots__ = ("offset", "sent_at", "snapshot", "waiting")

    def __init__(self, snapshot: Snapshot) -> None:
        self.snapshot = snapshot
        self.offset = 0
        self.waiting = False
        """A chunk is under way and unanswered."""
        self.sent_at: Milliseconds = 0.0

    def chunk(
        self, *, sender: NodeId, to: NodeId, term: Term, size: int, now: Milliseconds
    ) -> InstallSnapshot:
        """Return the chunk at ``offset`` and mark it as in flight."""
        self.waiting = True
        self.sent_at = now
        snapshot = self.snapshot
        return InstallSnapshot(
            sender=sender,
            to=to,
            term=term,
            last_index=snapshot.last_index,
            last_term=snapshot.last_term,
            configuration=snapshot.configuration,
            offset=self.offset,
            total=len(snapshot.data),
            data=snapshot.data[self.offset : self.offset + size],
            checksum=snapshot.checksum,
            sent_at=now,
        )

    def record_offset(self, offset: int) -> bool:
        """Record that the peer wants ``offset`` next. Return whether it has everything."""
        if offset >= len(self.snapshot.data):
            # Even an empty snapshot is complete only once the peer has answered.
            return True
        if offset != self.offset:
            self.offset = offset
            self.waiting = False
        return False


class Assembly:
    """Collects the chunks of one snapshot."""

    __slots__ = ("_chunks", "_identity", "_length")

    def __init__(self) -> None:
        self._identity: tuple[Index, Term, str, int] | None = None
        self._chunks: list[str] = []
        self._length = 0

    def add(self, message: InstallSnapshot) -> tuple[int, Snapshot | None]:
        """Add a chunk. Returns the next offset wanted, and the snapshot once it is verified."""
        identity = (message.last_index, message.last_term, message.checksum, message.total)
        if identity != self._identity:
            self._begin(identity)
        if message.offset == self._length and len(message.data) <= message.total - self._length:
            self._chunks.append(message.data)
            self._length += len(message.data)
        if self._length < message.total:
            return self._length, None
        data = "".join(self._chunks)
        self._begin(None)
        if checksum(data) != message.checksum:
            return 0, None
        return message.total, Snapshot(
            last_index=message.last_index,
            last_term=message.last_term,
            configuration=message.configuration,
            data=data,
            checksum=message.checksum,
        )

    def _begin(self, identity: tuple[Index, Term, str, int] | None) -> None:
        self._identity = identity
        self._chunks = []
        self._length = 0
