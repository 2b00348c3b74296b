"""Checks the senders' proofs of requests that others pass on, to stop forgeries.

1. Only a bridge can check proofs. It forwards no request without one, and no log entry that holds
   such a request, so no replica saves it. The node that sent it is disconnected.
2. Tabs that continue without a bridge can check nothing, and their commits count. So a bridge
   trusts every leader while it sees no quorum, and for CATCH_UP_SECONDS afterwards. Only the leader
   could say when the bridge has caught up, and a liar never would.
3. Entries that this bridge has committed are not checked again: honest leaders send them to new
   members much later. A liar could send other entries in their place, but it could just as well
   send a false snapshot.
4. Tabs may also have continued while this bridge stalled for a second without losing a socket. Then
   they all have the entries that it refuses. So after refusing one leader's log it trusts the next
   leader, which cannot have got the refused entries through this bridge.
5. Entries that come over a link were checked by the other bridge. Dropping them would leave this
   replica behind for good.
"""

from __future__ import annotations

import asyncio
import math
from typing import Final

import msgspec

from ftweb.app.asked import Verifier, check_appended, check_forwarded
from ftweb.errors import FrameError
from ftweb.protocol import codec, frames
from ftweb.raft import Role
from ftweb.raft.messages import AppendEntries
from ftweb.replica.replica import Replica

CATCH_UP_SECONDS: Final = 20.0
"""A returning bridge becomes a member and gets the whole log within a few seconds."""


class Witness:
    """See the rules above. A tab has no ``verifier``, and checks nothing."""

    def __init__(
        self, replica: Replica, verifier: Verifier | None, loop: asyncio.AbstractEventLoop
    ) -> None:
        self._replica = replica
        self._verifier = verifier
        self._loop = loop
        self._believes_until = math.inf
        self._refused = ""
        """The refused leader, which is still checked (rule 4)."""
        self._checked = b""
        """The entries that passed last, as JSON: a leader sends the same to every member."""

    def sees(self, *, quorum: bool) -> None:
        """Note whether a quorum is reachable (rule 2)."""
        if not quorum:
            self._believes_until, self._refused = math.inf, ""
        elif self._replica.status.role is Role.LEADER:
            self._believes_until = -math.inf  # a leader has the whole log
        else:
            until = self._loop.time() + CATCH_UP_SECONDS
            self._believes_until = min(self._believes_until, until)

    def check_log(self, frame: frames.Raft) -> None:
        """Check the log entries that a client's node sends.

        Raises:
            FrameError: ``bad_proof``; or the frame is malformed.
        """
        if self._verifier is None or frame.kind != "append_entries":
            return
        now = self._loop.time()
        if now < self._believes_until and frame.sender != self._refused:
            return
        message = codec.decode_message(frame)
        assert type(message) is AppendEntries
        committed = self._replica.node.commit_index
        new = [entry for entry in message.entries if entry.index > committed]
        if not new or (encoded := msgspec.json.encode(new)) == self._checked:
            return
        try:
            check_appended(new, self._verifier)
        except FrameError:
            if frame.sender == self._replica.status.leader_id:
                self._believes_until, self._refused = now + CATCH_UP_SECONDS, frame.sender
            raise
        self._checked = encoded

    def check_request(self, forward: frames.Forward) -> None:
        """Check a request that another bridge has forwarded.

        Raises:
            FrameError: ``bad_proof``.
        """
        if self._verifier is not None:
            check_forwarded(forward, self._verifier)
