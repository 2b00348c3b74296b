"""Tracks which nodes have left an epoch for good, as far as this relay knows.

An epoch that a bridge begins alone is provisional while voters of the old epoch may be continuing
without it (:mod:`ftweb.rejoin.genesis`). It becomes firm when enough of them say that they have
left. Each node reports how far its log of the old epoch went: in ``node_up`` or ``node_update``
when it follows another epoch, or in ``node_down`` when it ends.

- The reports of the last DEPARTURES nodes are kept, since a later epoch may need them.
- Those that the present epoch still needs go to its leader with the directory, and to the other
  bridges, which may be closer to the leader.
- A page may report for a node that has gone, such as its own before a reload. Node ids are public,
  so the report is ignored if that node is known to have run on another device. It is a
  *resignation*, on which an epoch may begin, only if the node is known to have run on this one.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ftweb.app.machine.lineage import OpenEpoch
from ftweb.limits import DEPARTURES
from ftweb.protocol.frames import FinalPosition, LinkState
from ftweb.replica.replica import Replica


class Departures:
    """Stores the reports that one relay has received from nodes that left an epoch."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._reports: dict[tuple[str, int], FinalPosition] = {}
        self._unproven: set[tuple[str, int]] = set()
        """The reports that cannot be tied to their node's device. Anybody may have made them."""
        self._devices: dict[str, str] = {}
        """The device on which each of the latest nodes has run."""

    def claim_node(self, node_id: str, device_id: str, *, members: Collection[str]) -> bool:
        """Record on which device a node runs. Return False if it is known to run on another.

        Old records are dropped to make room, but never those of the ``members``.
        """
        if len(self._devices) > DEPARTURES + len(members):
            del self._devices[next(node for node in self._devices if node not in members)]
        return self._devices.setdefault(node_id, device_id) == device_id

    def record_own_reports(self, node_id: str, left: Iterable[FinalPosition]) -> bool:
        """Store a node's reports about itself. Return whether the present epoch needs any."""
        own = [one for one in left if one.node == node_id]
        for one in own:
            self._store_report(one)
        return any(map(self._replica.machine.lineage.wants, own))

    def record_for_gone_node(
        self, device_id: str, node_id: str, left: Iterable[FinalPosition]
    ) -> bool:
        """Store a device's reports about a node that has gone. Return whether any is needed."""
        known = self._devices.get(node_id)
        if known not in (None, device_id):
            return False
        new = [one for one in left if (one.node, one.epoch) not in self._reports]
        wanted = self.record_own_reports(node_id, new)
        if known is None:
            self._unproven.update((one.node, one.epoch) for one in new if one.node == node_id)
        return wanted

    def _store_report(self, left: FinalPosition) -> None:
        key = (left.node, left.epoch)
        self._reports.pop(key, None)
        self._unproven.discard(key)
        self._reports[key] = left
        while len(self._reports) > DEPARTURES:
            oldest = next(iter(self._reports))
            del self._reports[oldest]
            self._unproven.discard(oldest)

    def list_resignations(self, epoch: int) -> list[FinalPosition]:
        """Return the reports about an epoch that are known to come from the node's own device."""
        reports = self._reports.items()
        return [left for key, left in reports if left.epoch == epoch and key not in self._unproven]

    def record_earlier_nodes(self, nodes: Iterable[str], known: OpenEpoch) -> None:
        """Record that this bridge's earlier nodes left their epoch at the end of the saved log."""
        for node_id in nodes:
            left = FinalPosition(
                node=node_id,
                epoch=known.epoch,
                term=known.term,
                index=known.index,
                voters=known.voters,
            )
            self._store_report(left)

    def list_reports(self, others: Iterable[LinkState]) -> list[FinalPosition]:
        """Return this relay's reports, oldest first, followed by those of the other bridges."""
        return [*self._reports.values(), *(left for other in others for left in other.left)]

    def list_needed(self, others: Iterable[LinkState]) -> list[FinalPosition]:
        """Return the reports, local or from other bridges, that the present epoch still needs."""
        return list(filter(self._replica.machine.lineage.wants, self.list_reports(others)))
