"""Replays at a hosting tab what the nodes of another epoch hand in, when no bridge is left.

The replay is a bridge's (:mod:`ftweb.rejoin.replay`), but a tab saves nothing and checks no
signature. So the pages keep what they have handed in: for the next host, and for a bridge, which
then checks the whole log.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import Final

from ftweb.alarm import Alarm
from ftweb.app import Effect
from ftweb.app.host.provenance import ProofVerifier
from ftweb.app.machine.lineage import Replayable
from ftweb.protocol import frames
from ftweb.rejoin.recall import RecallSource, read_items
from ftweb.rejoin.replay import Replay
from ftweb.rejoin.set_aside import Reason, RequestKeeper
from ftweb.relay.requests import Requests
from ftweb.replica.replica import Replica

ADVANCE_SECONDS: Final = 0.05


class _Unsaved(RequestKeeper):
    """Takes the place of a bridge's disk."""

    def load_backlog(self) -> list[str]:
        return []

    def append_backlog(self, replays: Sequence[str]) -> None:
        pass

    def trim_backlog(self, count: int) -> None:
        pass

    def set_aside_requests(self, reason: Reason, requests: Sequence[Replayable]) -> None:
        pass


class TabMerge:
    """Queues the requests that other nodes hand in, and replays them while this tab hosts."""

    def __init__(
        self,
        replica: Replica,
        requests: Requests,
        senders: ProofVerifier,
        loop: asyncio.AbstractEventLoop,
    ) -> None:
        self._replica = replica
        self._requests = requests
        self._loop = loop
        self._replay = Replay(_Unsaved(), replica, senders, _Unsaved())
        self._alarm = Alarm(loop, self._advance)

    def add(self, connection: RecallSource, frame: frames.Recalled) -> None:
        """Queue one piece of a hand-in, or raise ``FrameError``."""
        self._replay.add_recalled(connection, read_items(frame.items), caught_up=True)
        self._alarm.set_if_idle(0.0)

    def on_applied(self, effects: Sequence[Effect]) -> None:
        if self._replay.backlog:
            self._replay.on_applied(effects)

    def close(self) -> None:
        self._alarm.cancel()

    def _advance(self) -> None:
        if self._replica.status.hosting:
            for forward in self._replay.advance(self._replica.node_id, self._loop.time()):
                self._requests.replay(forward)
        if self._replay.backlog:
            self._alarm.set(ADVANCE_SECONDS)
