"""Tracks the nodes around a replica, and logs what all replicas must know about them.

1. The directory says which nodes are there. A bridge may become a member only after a log entry has
   added it to this history: it may begin another epoch later, so all replicas must know it before
   it gets entries.
2. Leader only: log which bridges are present, which missing ones have returned, and which voters
   have left earlier epochs (:mod:`ftweb.app.lineage`). The same news is logged once.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from ftweb.app.lineage import Lineage
from ftweb.protocol import frames
from ftweb.raft.types import DeviceId, NodeId, NodeKind, PeerInfo


@dataclass(frozen=True, kw_only=True, slots=True)
class BridgeChanges:
    """The content of one ``bridges`` entry (rule 2)."""

    joined: list[str] = field(default_factory=list)
    heard: list[str] = field(default_factory=list)
    left: list[frames.FinalPosition] = field(default_factory=list)


class Neighbours:
    """One replica's view of the directory."""

    def __init__(self) -> None:
        self._nodes: list[frames.NodeInfo] = []
        self._departures: list[frames.FinalPosition] = []
        self._bridges: dict[str, bool] = {}
        """The bridges in the directory, and whether they still replay."""
        self._told: tuple[int, int, BridgeChanges] | None = None

    def directory(self, frame: frames.Directory, *, epoch: int) -> None:
        """Store a new directory. ``epoch`` is the replica's epoch."""
        self._nodes, self._departures = frame.nodes, frame.left
        if frame.epoch == epoch:  # otherwise its bridges belong to another epoch
            self._bridges = {info.bridge: info.replaying for info in frame.nodes if info.bridge}

    @property
    def bridges(self) -> int:
        """The number of bridges in the directory."""
        return len(self._bridges)

    def begin_epoch(self) -> None:
        """Forget the bridges until the new epoch's directory arrives."""
        self._bridges = {}

    def peers(self, lineage: Lineage) -> list[PeerInfo]:
        """The nodes that may become members (rule 1)."""
        known = lineage.bridges
        return [_peer(info) for info in self._nodes if not info.bridge or info.bridge in known]

    def news(self, lineage: Lineage, *, epoch: int, term: int) -> BridgeChanges | None:
        """The news that the leader has yet to propose, if any."""
        here = self._bridges
        if not here:
            return None
        joined = [bridge for bridge in here if bridge not in lineage.bridges]
        heard = [b for b, replaying in here.items() if b in lineage.unheard and not replaying]
        left = [leaver for leaver in self._departures if lineage.wants(leaver)]
        if not (joined or heard or left):
            return None  # the common case
        news = BridgeChanges(joined=joined, heard=heard, left=left)
        return None if (epoch, term, news) == self._told else news

    def proposed(self, news: BridgeChanges, *, epoch: int, term: int) -> None:
        """Remember this news, so that it is not proposed twice."""
        self._told = (epoch, term, news)


def _peer(info: frames.NodeInfo) -> PeerInfo:
    return PeerInfo(
        node_id=NodeId(info.node_id),
        device_id=DeviceId(info.device_id),
        kind=NodeKind(info.kind),
        local=info.local,
        visible=info.visible,
        since=info.since,
        rtt=info.rtt,
        presenter=info.presenter,
        ready=not info.leaving,
    )
