"""What a leader knows about a peer's log, and what it may send next.

::

              refused                      too far behind
    REPLICATE ───────▶ PROBE ─────────────────────────────▶ SNAPSHOT
        ▲                │ ▲                                   │
        └────────────────┘ └───────────────────────────────────┘
             accepted                 snapshot complete

- PROBE: one message at a time, to find where the logs agree. REPLICATE: ``next_index`` runs
  ahead of ``match_index`` (pipelining, section 10.2.1), up to a window of messages and bytes.
  SNAPSHOT: chunks, and heartbeats that nobody can refuse.
- No answer lowers ``match_index`` here, since answers may come late, twice and in any order.
- A refusal of a message that was sent before the last step back is old, and is ignored.
- ``answered_at`` is the time, by the leader's clock, at which the latest *answered* message was
  sent. The peer still followed then, and a quorum of such peers lets the leader carry on (section
  6.2).
"""

from __future__ import annotations

import enum
import math
from collections import deque

from ftweb.raft.snapshot import Sending
from ftweb.raft.types import Index, Milliseconds, Snapshot


class Mode(enum.Enum):
    PROBE = "probe"
    REPLICATE = "replicate"
    SNAPSHOT = "snapshot"


class Progress:
    """The leader's record of one peer."""

    __slots__ = (
        "_inflight",
        "_inflight_bytes",
        "_stepped_back_at",
        "answered_at",
        "commit_sent",
        "entries_sent_at",
        "heard_at",
        "joined_index",
        "latest_rtt",
        "match_index",
        "mode",
        "next_index",
        "rtt",
        "rtt_variation",
        "sending",
        "waiting",
    )

    def __init__(self, *, next_index: Index, now: Milliseconds) -> None:
        self.mode = Mode.PROBE
        self.match_index: Index = 0
        self.next_index = next_index
        self.joined_index = next_index - 1
        """The peer knows that it is a member once its log reaches this index."""
        self.waiting = False
        """PROBE: a message is under way."""
        self.commit_sent: Index = 0
        """The commit index the peer was last told."""
        self.entries_sent_at: Milliseconds = -math.inf
        self.answered_at = now
        """When the latest answered message was sent. A new peer has only just voted or joined."""
        self.heard_at = now
        """When its last response arrived. Silence is measured from here."""
        self.rtt: Milliseconds = 0.0
        self.rtt_variation: Milliseconds = 0.0
        self.latest_rtt: Milliseconds | None = None
        """Not smoothed; None once :mod:`ftweb.raft.speed` has taken it."""
        self.sending: Sending | None = None
        self._inflight: deque[tuple[Index, int]] = deque()
        self._inflight_bytes = 0
        self._stepped_back_at: Milliseconds = now

    # --- sending --------------------------------------------------------------------------

    def record_sent(self, last: Index, size: int) -> None:
        """Record that the entries up to ``last`` went out."""
        if self.mode is Mode.REPLICATE:
            self.next_index = last + 1
            self._inflight.append((last, size))
            self._inflight_bytes += size
        else:
            self.waiting = True

    def has_room(self, messages: int, size: int) -> bool:
        return len(self._inflight) < messages and self._inflight_bytes < size

    # --- answers --------------------------------------------------------------------------

    def record_response(self, sent_at: Milliseconds, now: Milliseconds) -> None:
        """Record a response to the message sent at ``sent_at``."""
        self.heard_at = now
        if sent_at >= self.answered_at:  # the first message is sent at that very time
            self.latest_rtt = max(0.0, now - sent_at)
        if sent_at <= self.answered_at:
            return
        self.answered_at = min(sent_at, now)
        sample = now - self.answered_at
        # RFC 6298 smoothing, without extra weight for the first sample. Otherwise a laptop that
        # slept during the first round trip would inflate the election timeout until the next
        # answer, just when the timeout matters.
        self.rtt_variation += (abs(sample - self.rtt) - self.rtt_variation) / 4
        self.rtt += (sample - self.rtt) / 8

    def record_match(self, match_index: Index, offset: Index) -> bool:
        """Record that the peer's log agrees up to ``match_index``. Return whether that is new.

        ``offset`` says how far the leader's log is compacted.
        """
        news = match_index > self.match_index
        if news:
            self.match_index = match_index
        self.next_index = max(self.next_index, self.match_index + 1)
        if self.mode is Mode.REPLICATE:
            while self._inflight and self._inflight[0][0] <= match_index:
                self._inflight_bytes -= self._inflight.popleft()[1]
        elif self.mode is Mode.PROBE or self.match_index >= offset:
            self._enter(Mode.REPLICATE)
            self.next_index = self.match_index + 1
        return news

    def step_back(self, next_index: Index, sent_at: Milliseconds, now: Milliseconds) -> bool:
        """Step back to ``next_index``. Returns False if the refusal is stale."""
        if self.mode is Mode.SNAPSHOT or sent_at < self._stepped_back_at:
            return False
        self._enter(Mode.PROBE)
        self._stepped_back_at = now
        self.next_index = max(next_index, self.match_index + 1)
        return True

    def went_silent(self) -> None:
        """Stop pipelining to a silent peer, and probe it instead."""
        if self.mode is Mode.REPLICATE:
            self._enter(Mode.PROBE)
            self.next_index = self.match_index + 1

    def send_snapshot(self, snapshot: Snapshot) -> None:
        self._enter(Mode.SNAPSHOT)
        self.sending = Sending(snapshot)

    def _enter(self, mode: Mode) -> None:
        self.mode = mode
        self.waiting = False
        self.sending = None
        self._inflight.clear()
        self._inflight_bytes = 0
