"""Answers requests before they are replicated, for apps with ``ack="leader"``.

- The host marks such entries ``early``. The relay takes the reply from an entry before its own
  replica has saved it. Changes and messages still wait for the commit, so no page shows a state
  that is later rolled back.
- Only the current leader is believed, and only about requests that this relay has forwarded. A
  lying leader can send a reply that no log holds, so the mark counts only if the app allows it.
- The commit releases the reply again, as always. Clients ignore a second one.
- A client does not repeat what was answered. If the entry is lost, its next request acknowledges
  the serial, which becomes a hole in its session (:mod:`ftweb.app.machine.sessions`). So nothing
  waits for the lost request, and a stray copy of it cannot run after later ones.
- The relay counts what was lost, and measures how long replies were ahead of their commits.
"""

from __future__ import annotations

import logging
from collections import OrderedDict, deque
from typing import Final

from ftweb.app import Replied, commands
from ftweb.errors import FrameError
from ftweb.limits import REQUESTS_TRACKED
from ftweb.protocol import frames
from ftweb.raft import Entry
from ftweb.raft.messages import AppendEntries
from ftweb.relay.inflight import InFlight, Key
from ftweb.relay.stream import Stream
from ftweb.replica import admission
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)

_MARK: Final = b'"early":true'
"""Frames without it are not decoded here."""

WINDOWS_KEPT: Final = 1_000


class EarlyReplies:
    """Releases replies from the leader's entries, and keeps count of those that were lost."""

    def __init__(self, replica: Replica, stream: Stream, inflight: InFlight) -> None:
        self._replica = replica
        self._stream = stream
        self._inflight = inflight
        self._open: OrderedDict[Key, tuple[int, int, float]] = OrderedDict()
        """Answered and not committed: the entry's index and term, and the time of the answer."""
        self._windows: deque[float] = deque(maxlen=WINDOWS_KEPT)
        self._answered = self._lost = 0

    def release_from(self, frame: frames.Raft) -> None:
        """Answer the early entries of a frame that is on its way to the relay's replica."""
        if _MARK not in bytes(frame.body):
            return
        status = self._replica.status
        if (frame.epoch, frame.sender) != (status.epoch, status.leader_id):
            return
        try:
            message = admission.read_message(frame)
        except FrameError:
            return  # the replica refuses it
        if type(message) is not AppendEntries or message.term != status.term:
            return
        for entry in message.entries:
            if type(entry.data) is commands.Request and entry.data.early:
                self._answer(entry, entry.data)

    def _answer(self, entry: Entry, command: commands.Request) -> None:
        key = client_id, session, serial = command.client_id, command.session, command.serial
        full = len(self._open) >= REQUESTS_TRACKED
        if full or key in self._open or not self._inflight.knows(key):
            return
        self._open[key] = entry.index, entry.term, self._replica.clock.monotonic()
        self._answered += 1
        self._stream.release_reply(
            Replied(client_id=client_id, session=session, serial=serial, payload=command.reply)
        )

    def review(self) -> None:
        """Count the entries whose fate is known by now."""
        while self._open:
            machine, node = self._replica.machine, self._replica.node
            key, (index, term, since) = next(iter(self._open.items()))
            if machine.cached_reply(*key) is not None:
                self._windows.append(self._replica.clock.monotonic() - since)
            elif index <= machine.applied_index or (
                term < node.last_term and machine.applied_index == node.last_index
            ):
                self._lost += 1
                _log.warning('An answered request was lost with its host (ack="leader").')
            else:
                return
            del self._open[key]

    def report(self) -> dict[str, float] | None:
        """Return the figures for ``/healthz``; None if nothing was answered early."""
        if not self._answered:
            return None
        self.review()
        windows = sorted(self._windows) or [0.0]
        return {
            "answered": self._answered,
            "open": len(self._open),
            "lost": self._lost,
            "window_median_ms": round(windows[len(windows) // 2], 2),
            "window_max_ms": round(windows[-1], 2),
        }
