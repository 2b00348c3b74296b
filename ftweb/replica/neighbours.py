"""Tracks the nodes around a replica, and logs what all replicas must know about them.

- The directory says which nodes are there. A bridge may become a member only after a log entry has
  added it to this history: it may begin another epoch later, so all replicas must know it before it
  gets entries.
- Leader only: log which bridges are present, which missing ones have returned or are overdue, and
  which voters have left earlier epochs (:mod:`ftweb.app.machine.lineage`). The same change is
  logged once.
"""

from __future__ import annotations

from ftweb.app import commands
from ftweb.app.machine.lineage import Lineage
from ftweb.protocol import frames
from ftweb.raft.types import DeviceId, NodeId, NodeKind, PeerInfo


class Neighbours:
    """One replica's view of the directory."""

    def __init__(self) -> None:
        self._nodes: list[frames.NodeInfo] = []
        self._departures: list[frames.FinalPosition] = []
        self._settled = 0
        self._bridges: dict[str, bool] = {}
        """The bridges in the directory, and whether they still replay."""
        self.guests: frozenset[str] = frozenset()
        """The nodes that only the relay in this tab lists."""
        self.laptops_time = 0
        """The laptop's time in the last directory; 0 once the host has compared it with its own."""
        self._proposed: tuple[int, int, commands.Bridges] | None = None

    def directory(self, frame: frames.Directory, *, epoch: int) -> None:
        """Store a new directory. ``epoch`` is the replica's epoch."""
        self._nodes, self._departures = frame.nodes, frame.left
        self.laptops_time = frame.clock or self.laptops_time
        if frame.epoch == epoch:  # otherwise its bridges belong to another epoch
            self._bridges = {info.bridge: info.replaying for info in frame.nodes if info.bridge}
            self._settled = frame.settled

    @property
    def bridges(self) -> int:
        """The number of bridges in the directory."""
        return len(self._bridges)

    def forget_epoch(self) -> None:
        """Forget the bridges until the new epoch's directory arrives."""
        self._bridges = {}

    def peers(self, lineage: Lineage) -> list[PeerInfo]:
        """Return the nodes that may become members."""
        known = lineage.bridges
        nodes = [info for info in self._nodes if not info.bridge or info.bridge in known]
        return [_peer(info, guest=info.node_id in self.guests) for info in nodes]

    def changes(self, lineage: Lineage, *, epoch: int, term: int) -> commands.Bridges | None:
        """Return the command that the leader has yet to propose, if any, without its time."""
        here = self._bridges
        if not here:
            return None
        joined = [bridge for bridge in here if bridge not in lineage.bridges]
        heard = [b for b, replaying in here.items() if b in lineage.unheard and not replaying]
        left = [one for one in self._departures if lineage.wants(one)]
        settled = self._settled if lineage.provisional and self._settled >= lineage.since else 0
        if not (joined or heard or left or settled):
            return None  # the common case
        command = commands.Bridges(joined=joined, heard=heard, left=left, settled=settled, at=0)
        return None if (epoch, term, command) == self._proposed else command

    def record_proposal(self, command: commands.Bridges, *, epoch: int, term: int) -> None:
        """Remember this command, so that it is not proposed twice."""
        self._proposed = (epoch, term, command)


def _peer(info: frames.NodeInfo, *, guest: bool) -> PeerInfo:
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
        isolated=info.isolated,
        native=info.native,
        guest=guest,
        durable=info.durable,
        wants_lead=info.wants_lead,
    )
