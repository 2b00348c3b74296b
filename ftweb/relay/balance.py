"""Spreads clients evenly over the bridges by asking some of them to move.

A difference of two clients or more is evened out.

- The bridge with the most clients asks; among equals the one with the lowest id. It moves half the
  difference to the one with the fewest, and at most MOVES clients at a time, so that they do not
  swing back and forth.
- It waits for EVEN_SECONDS after any change. Just after a bridge has gone its clients are still on
  the way, and nobody should be interrupted twice.
- It asks the clients that cost least to move: first those without a replica, then those whose
  replica is not a member. Members, which include the host, and this laptop's own tabs stay.
- Nobody is moved in a group of more than LINKED_BRIDGES. It spans many rooms, and pages are not
  told of all its bridges.
"""

from __future__ import annotations

import asyncio
from collections.abc import Collection, Mapping
from typing import Final

from ftweb.limits import LINKED_BRIDGES
from ftweb.relay.connection import MOVE, Registry, RelayConnection
from ftweb.relay.links import Links
from ftweb.replica.replica import Replica

MOVES: Final = 20
"""How many clients are asked at a time. A lecture hall of 500 is evened out within a minute."""

EVEN_SECONDS: Final = 5.0
"""The pause after a change."""


class Balance:
    """Asks clients of this bridge to move to one that has fewer."""

    def __init__(
        self,
        *,
        registry: Registry,
        loop: asyncio.AbstractEventLoop,
        links: Links,
        replica: Replica,
    ) -> None:
        self._registry = registry
        self._loop = loop
        self._links = links
        self._replica = replica
        self._with: Collection[str] = ()
        self._since = loop.time()

    def consider(self) -> None:
        """Ask some clients to move, if it is time. Call this every second."""
        others = {each.bridge: each.clients for each in self._links.routes.partners}
        now = self._loop.time()
        if others.keys() != self._with:
            self._with, self._since = others.keys(), now
        if now - self._since < EVEN_SECONDS:
            return
        members = self._replica.status.members
        asked = movers(self._registry, own=self._links.bridge, others=others, members=members)
        for connection in asked:
            connection.wire.close(MOVE, "another bridge has fewer clients")
        if asked:
            self._since = now


def movers(
    registry: Registry, *, own: str, others: Mapping[str, int], members: Collection[str]
) -> list[RelayConnection]:
    """Choose the clients to ask now. ``others`` has each other reachable bridge's client count."""
    if not 0 < len(others) < LINKED_BRIDGES:
        return []
    mine = len(registry)
    most = max(others.values())
    first = min((bridge for bridge, count in others.items() if count == most), default=own)
    if mine < most or (mine == most and first < own):
        return []
    difference = mine - min(others.values())
    if difference < 2:
        return []
    free = [
        connection
        for connection in registry
        if not (connection.local or connection.stays)
        and (connection.node is None or connection.node.node_id not in members)
        and not connection.wire.closing
    ]
    free.sort(key=lambda connection: connection.node is not None)
    return free[: min(MOVES, difference // 2)]
