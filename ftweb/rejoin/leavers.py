"""Tracks which nodes have left an epoch for good, as far as this relay knows.

An epoch that a bridge begins alone is provisional while voters of the old epoch may be continuing
without it (:mod:`ftweb.rejoin.genesis`). It becomes firm when enough of them say that they have
left. Each node reports how far its log of the old epoch went: in ``node_up`` or ``node_update``
when it follows another epoch, or in ``node_down`` when it ends.

1. The reports of the last LEAVERS nodes are kept, since a later epoch may need them.
2. Those that the present epoch still needs go to its leader with the directory, and to the other
   bridges, which may be closer to the leader.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ftweb.app.lineage import Rest
from ftweb.limits import LEAVERS
from ftweb.protocol.frames import Left


class Leavers:
    """The reports that one relay has received.

    Args:
        wants: whether the current epoch still needs a report.
        elsewhere: returns the reports from other relays.
    """

    def __init__(
        self, *, wants: Callable[[Left], bool], elsewhere: Callable[[], Iterable[Left]] = tuple
    ) -> None:
        self._wants = wants
        self._elsewhere = elsewhere
        self._said: dict[tuple[str, int], Left] = {}

    def note(self, node_id: str, left: Iterable[Left]) -> bool:
        """Store a node's reports about itself. Returns whether any is needed now."""
        own = [one for one in left if one.node == node_id]
        for one in own:
            self._keep(one)
        return any(self._wants(one) for one in own)

    def _keep(self, left: Left) -> None:
        key = (left.node, left.epoch)
        self._said.pop(key, None)
        self._said[key] = left
        while len(self._said) > LEAVERS:
            del self._said[next(iter(self._said))]

    def ended(self, nodes: Iterable[str], known: Rest) -> None:
        """Record that this bridge's earlier nodes left their epoch at the end of the saved log."""
        for node_id in nodes:
            left = Left(
                node=node_id,
                epoch=known.epoch,
                term=known.term,
                index=known.index,
                voters=known.voters,
            )
            self._keep(left)

    @property
    def said(self) -> list[Left]:
        """All reports: local ones, oldest first, then those from other relays."""
        return [*self._said.values(), *self._elsewhere()]

    def wanted(self) -> list[Left]:
        """The reports that the leader needs (rule 2)."""
        return [left for left in self.said if self._wants(left)]

    def told(self) -> list[Left]:
        """The needed reports that arrived here, for sending to other bridges."""
        return [left for left in self._said.values() if self._wants(left)]
