"""Remembers the hosts that gave up the lead because they were slow.

A node that is slow only while it hosts looks well as soon as it follows. So each hand-over names
these nodes, and they are *held back*: not given the lead for a while, and four times as long after
each relapse.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Final

from ftweb.raft.types import Milliseconds, NodeId

HOLDS: Final = (60_000.0, 240_000.0, 960_000.0)
"""How long a node is held back the first time, the second, and after that."""

FORGOTTEN_AFTER: Final = 600_000.0
"""A node that gives way this long after its hold has ended is no relapse."""


class SlowHosts:
    """The nodes that are held back from leading. Unlike a leader's state, this outlives terms."""

    __slots__ = ("_holds",)

    def __init__(self) -> None:
        self._holds: dict[NodeId, tuple[int, Milliseconds]] = {}
        """Each node's relapses, and the end of its hold."""

    def note(self, nodes: Iterable[NodeId], members: Collection[NodeId], now: Milliseconds) -> None:
        """Hold back the members that a hand-over names. It may be repeated."""
        holds = self._holds = {
            node: hold
            for node, hold in self._holds.items()
            if node in members and now < hold[1] + FORGOTTEN_AFTER
        }
        for node in nodes:
            relapses, until = holds.get(node, (-1, now))
            if node in members and until <= now:
                relapses = min(relapses + 1, len(HOLDS) - 1)
                holds[node] = relapses, now + HOLDS[relapses]

    def list_held(self, now: Milliseconds) -> list[NodeId]:
        """Return the nodes that are held back now."""
        return [node for node, (_, until) in self._holds.items() if now < until]

    def end_hold(self, node: NodeId, now: Milliseconds) -> None:
        """End the hold of a node whose link was to blame, and is well again.

        Only a first hold ends early, or the lead would follow a link that comes and goes.
        """
        if self._holds[node][0] == 0:
            self._holds[node] = 0, now
