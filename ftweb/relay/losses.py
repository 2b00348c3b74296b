"""Tells nodes which others have just gone, the host among them.

- If a node's socket ends, every member is told at once, which makes a takeover quick. This is a
  hint, and members decide for themselves.
- Nodes that come over from a lost bridge have missed such hints. They are told of the losses of the
  last LOST_KEPT_SECONDS, except for nodes that have come over too. This waits until
  LOST_BACK_SECONDS after the last loss, since all arrive at about the same time. Only the latest
  LOSSES_KEPT are told, since only members matter.
"""

from __future__ import annotations

import asyncio
from functools import partial
from typing import Final

from ftweb.alarm import Alarm
from ftweb.limits import LOSSES_KEPT
from ftweb.protocol import codec, frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.routes import RoutingTable
from ftweb.relay.wire import Prepared
from ftweb.replica.replica import Replica
from ftweb.timing import SPREAD_MS

LOST_KEPT_SECONDS: Final = 3.0
"""How long arriving nodes are told of a loss: longer than a page takes to find another bridge."""

LOST_BACK_SECONDS: Final = SPREAD_MS / 1000
"""Pages that lost their bridge come to the next one within this time."""


class Losses:
    """Reports losses to the relay's own node and to the nodes at its sockets."""

    def __init__(
        self,
        *,
        replica: Replica,
        registry: Registry,
        routes: RoutingTable,
        loop: asyncio.AbstractEventLoop,
    ) -> None:
        self._replica = replica
        self._registry = registry
        self._routes = routes
        self._loop = loop
        self._lost: dict[str, float] = {}
        self._reminders: dict[RelayConnection, Alarm] = {}
        """Timers for the nodes that are about to be told what they missed."""

    def close(self) -> None:
        """Stop the timers."""
        for reminder in self._reminders.values():
            reminder.cancel()

    def tell(self, node_id: str) -> None:
        """Tell the members that a node has just gone."""
        lost = frames.Lost(node_id=node_id)
        self._lost.pop(node_id, None)
        self._lost[node_id] = self._loop.time()
        if len(self._lost) > LOSSES_KEPT:
            del self._lost[next(iter(self._lost))]
        prepared = Prepared(codec.encode(lost))
        for member in dict.fromkeys(self._replica.status.members):
            receiver = self._registry.with_node(member)
            if receiver is not None:
                receiver.send_prepared(prepared)
        self._replica.receive(lost)

    def came(self, connection: RelayConnection) -> None:
        """Tell a node that has just arrived at this connection of the losses that it missed."""
        now = self._loop.time()
        self._lost = {one: at for one, at in self._lost.items() if now - at < LOST_KEPT_SECONDS}
        if not self._lost:
            return
        wait = max(self._lost.values()) + LOST_BACK_SECONDS - now
        older = self._reminders.pop(connection, None)
        if older is not None:
            older.cancel()
        reminder = Alarm(self._loop, partial(self._remind, connection, list(self._lost)))
        self._reminders[connection] = reminder
        reminder.set(wait)

    def _remind(self, connection: RelayConnection, lost: list[str]) -> None:
        self._reminders.pop(connection, None)
        if connection.node is None:
            return
        elsewhere = {info.node_id for info in self._routes.known_in(self._replica.epoch)}
        for node_id in lost:
            if self._registry.with_node(node_id) is None and node_id not in elsewhere:
                connection.send(frames.Lost(node_id=node_id))
