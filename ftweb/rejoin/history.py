"""Describes a replica's history to others, and collects the requests that only it may have."""

from __future__ import annotations

import msgspec

from ftweb.app import commands
from ftweb.app.machine.lineage import Lineage, Replayable
from ftweb.epochs import Summary
from ftweb.raft import EntryKind
from ftweb.replica.replica import Replica


def summary_of(replica: Replica, *, bridge: str, quorum: bool) -> Summary:
    """Summarize a history as a tab does, without its work. ``bridge`` is the tab's node."""
    node, lineage = replica.node, replica.machine.lineage
    return Summary(
        bridge=bridge,
        epoch=replica.epoch,
        lineage=list(lineage.forks),
        since=lineage.since,
        term=node.last_term,
        index=node.last_index,
        applied=node.applied_index,
        quorum=quorum,
    )


class ReplicaHistory:
    """Describes a bridge's history up to the end of its log.

    Entries that are not applied yet count too, since after a restart none of the log is applied.
    """

    def __init__(self, replica: Replica, bridge: str) -> None:
        self._replica = replica
        self._bridge = bridge
        self._cache: tuple[tuple[int, ...], Lineage] = ((), Lineage())
        """The replica's position when the lineage was last computed, and that lineage."""

    def summary(self, *, quorum: bool, site: bool = False) -> Summary:
        """Summarize the history with its work, for other bridges."""
        replica, lineage = self._replica, self._compute_lineage()
        return msgspec.structs.replace(
            summary_of(replica, bridge=self._bridge, quorum=quorum),
            since=lineage.since,
            work=lineage.work,
            version=replica.machine.version,
            voters=len(replica.node.configuration.voters),
            bundles=[bundle[:12] for bundle in replica.machine.disk.prepared_for.split()[:32]],
            site=site,
        )

    def journal(self) -> list[Replayable]:
        """Return the requests that have not settled, and that a merge would replay."""
        return self._compute_lineage().journal

    def list_requests_since_split(self, other: Summary) -> list[Replayable]:
        """Return the requests that the log still has from after the other branch split off."""
        replica = self._replica
        parted = other.fork_from(replica.epoch)
        log = replica.node.entries_after(0)
        return replica.retained.requests(
            log, after=parted.index if parted else 0, upto=replica.node.last_index
        )

    def _compute_lineage(self) -> Lineage:
        """Return the lineage as it would be with the whole log applied."""
        replica, node, overdue = self._replica, self._replica.node, self._replica.overdue()
        moment = (replica.epoch, node.applied_index, node.last_term, node.last_index, overdue)
        if moment != self._cache[0]:
            lineage = replica.machine.lineage.copy()
            lineage.settle(overdue)
            for entry in node.entries_after(node.applied_index):
                if entry.kind is EntryKind.COMMAND:
                    position = replica.epoch, entry.term, entry.index
                    lineage.apply(commands.parse(entry.data), position)
            self._cache = moment, lineage
        return self._cache[1]
