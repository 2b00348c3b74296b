"""Sends a crowd's requests to the host in rounds.

A batch costs the host, the bridge and every standby about as much as five votes, and takes a flush
of the disk and two frames over the air for each member. Left alone, a hall's votes would make as
many batches as the laptop can just bear. A request that finds no other unanswered goes at once, so
only a crowd that really votes has to wait.
"""

from __future__ import annotations

import asyncio
import math

from ftweb.alarm import Alarm
from ftweb.limits import CROWD, ROUND_SECONDS
from ftweb.relay.connection import Registry
from ftweb.relay.reach import Reach


class Rounds:
    """Holds encoded requests back until the next round. They keep their order."""

    def __init__(self, reach: Reach, registry: Registry, loop: asyncio.AbstractEventLoop) -> None:
        self._reach = reach
        self._registry = registry
        self._loop = loop
        self._waiting: list[tuple[str, str]] = []
        self._alarm = Alarm(loop, self._send_waiting)
        self._sent_at = -math.inf

    def send(self, host: str, text: str, *, is_alone: bool) -> None:
        """Send a request, now or with the next round. ``is_alone``: no other is unanswered."""
        self._waiting.append((host, text))
        pause = self._sent_at + ROUND_SECONDS - self._loop.time()
        if is_alone or pause <= 0 or len(self._registry) <= CROWD:
            self._send_waiting()
        else:
            self._alarm.set_if_idle(pause)

    def close(self) -> None:
        """Stop the timer. Clients repeat what has not been sent."""
        self._alarm.cancel()

    def _send_waiting(self) -> None:
        self._alarm.cancel()
        waiting, self._waiting, self._sent_at = self._waiting, [], self._loop.time()
        for host, text in waiting:
            self._reach.send(host, text)
