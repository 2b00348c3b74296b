"""Sees to it that the requests of which others tell were made: by their senders' proofs.

1. Only a bridge can check proofs. It passes on no request without one, and no log entry that holds
   such a request, so nobody saves it. Whoever sent it is disconnected.
2. Tabs that go on without a bridge can check nothing, and what they have committed counts. So while
   a bridge sees no quorum it believes every leader, and for CATCH_UP_SECONDS after that. Only the
   leader could say when all of it has come, and one that lies would never say so.
3. What this bridge has committed is not checked again: honest leaders send it to new members long
   after. One that lies may send them something else in its place, or just as well a false snapshot.
4. Tabs may also have gone on while this bridge stood still for a second, and lost nobody. Then all
   of them have what it refuses. So when it has refused one leader's log it believes the next one:
   what was refused was not passed on, so nobody has it from the first.
5. Log entries that come over a link were checked by the bridge there. To drop them would leave the
   replica here behind for good.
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
"""A bridge that comes back is taken in, and has the whole log, within a few seconds."""


class Witness:
    """See the module.

    Args:
        replica: the bridge's own.
        verifier: checks the proofs; None in a tab.
        loop: has the clock.
    """

    def __init__(
        self, replica: Replica, verifier: Verifier | None, loop: asyncio.AbstractEventLoop
    ) -> None:
        self._replica = replica
        self._verifier = verifier
        self._loop = loop
        self._believes_until = math.inf
        self._refused = ""
        """The leader who is not believed all the same (rule 4)."""
        self._checked = b""
        """The entries that passed last, as JSON: a leader sends the same to every member."""

    def sees(self, *, quorum: bool) -> None:
        """Whether a quorum can be reached now."""
        if not quorum:
            self._believes_until, self._refused = math.inf, ""
        elif self._replica.status.role is Role.LEADER:
            self._believes_until = -math.inf  # whoever leads has everything
        else:
            until = self._loop.time() + CATCH_UP_SECONDS
            self._believes_until = min(self._believes_until, until)

    def check_log(self, frame: frames.Raft) -> None:
        """What a client's node tells of the log.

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
        """A request that another bridge passes on.

        Raises:
            FrameError: ``bad_proof``.
        """
        if self._verifier is not None:
            check_forwarded(forward, self._verifier)
