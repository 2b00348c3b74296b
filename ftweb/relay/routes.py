"""Finds the cheapest path to each bridge: link state and shortest paths.

- Every bridge tells all others about its direct links, with their round trips, and about its nodes.
  These reports are numbered by (start, seq), and only the latest counts.
- A link is used only if both ends report it. A path costs the sum of its round trips plus HOP_COST
  for each link, so that among equal paths the one with fewer links wins.
- A bridge without a path counts as gone, and so do its nodes. Its last report is kept, since its
  pages may come to another bridge and are recognised by its addresses. The history in it is
  dropped: when the path returns, a bridge would join an epoch that may be long over.
- If several bridges claim a node, it belongs to the one that claimed it last: a tab may reach its
  new bridge before the old one has noticed its loss.

No clock and no I/O. Times are milliseconds of the caller's clock.
"""

from __future__ import annotations

import heapq
from collections.abc import Iterable, KeysView, Mapping
from dataclasses import dataclass
from typing import Final

import msgspec

from ftweb.limits import GROUP_BRIDGES
from ftweb.protocol import frames

HOP_COST: Final = 1.0
"""Milliseconds that a bridge takes to pass a frame on."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Remote:
    """A node behind another bridge."""

    info: frames.NodeInfo
    """With ``since`` in this bridge's time, ``rtt`` from here."""
    bridge: str


@dataclass(kw_only=True, slots=True)
class _Known:
    state: frames.LinkState
    offset: float
    """How far its clock is behind ours, measured at its first report since it started."""
    neighbours: dict[str, float]
    """Their round trips."""


class RoutingTable:
    """The paths from the bridge with the id ``bridge`` to the others, and their reports."""

    def __init__(self, bridge: str) -> None:
        self._bridge = bridge
        self._known: dict[str, _Known] = {}
        self._claims: dict[str, list[str]] = {}
        """Node id → the bridges that claim it, newest claim last."""
        self._direct: dict[str, float] = {}
        self._next: dict[str, str] = {}
        self._cost: dict[str, float] = {}
        self._nodes: dict[str, Remote] = {}
        self.apart: frozenset[str] = frozenset()
        """Bridges that run another history until a person decides."""
        self.own_start = 0
        """The latest start that others know under this bridge's id."""

    # --- in ---------------------------------------------------------------------------------

    def update(self, state: frames.LinkState, now: float) -> bool:
        """Record a bridge's report; False if it is old, is our own, or there is no room."""
        if state.bridge == self._bridge:
            self.own_start = max(self.own_start, state.start)
            return False
        known = self._known.get(state.bridge)
        if known is not None:
            before = known.state
            if _order(state) <= _order(before):
                return False
            offset = known.offset if state.start == before.start else now - state.now
        else:
            if len(self._known) >= GROUP_BRIDGES and not self._forget_one():
                return False
            offset = now - state.now
        neighbours = {each.bridge: each.rtt for each in state.neighbours}
        self._known[state.bridge] = _Known(state=state, offset=offset, neighbours=neighbours)
        if known is None or (known.state.nodes, known.offset) != (state.nodes, offset):
            self._claim(state)
            self._recompute()
        elif known.neighbours != neighbours:
            self._reroute()
        return True

    def links(self, direct: Mapping[str, float]) -> None:
        """Set the direct links that are up, as a round trip for each bridge."""
        self._direct = dict(direct)
        self._reroute()

    def claimed_here(self, node_id: str) -> None:
        """Record that a node is behind this bridge from now on."""
        self.released_here(node_id)
        self._claims.setdefault(node_id, []).append(self._bridge)
        self._recompute()

    def released_here(self, node_id: str) -> None:
        """Withdraw this bridge's claim to a node."""
        claims = self._claims.get(node_id)
        if claims is not None and self._bridge in claims:
            claims.remove(self._bridge)
            if not claims:
                del self._claims[node_id]
            self._recompute()

    # --- out --------------------------------------------------------------------------------

    def next_hop(self, to: str) -> str | None:
        """Return the neighbour on the path to a node or a bridge; None if there is no path."""
        remote = self._nodes.get(to)
        return self._next.get(to if remote is None else remote.bridge)

    def node(self, node_id: str | None, *, epoch: int | None = None) -> Remote | None:
        """A reachable node at another bridge, optionally only in the given epoch."""
        remote = None if node_id is None else self._nodes.get(node_id)
        if remote is None or epoch is None or self.epoch_of(remote.bridge) == epoch:
            return remote
        return None

    def is_of_another(self, node_id: str, client_id: str) -> bool:
        """Whether a remote node belongs to a different client."""
        remote = self._nodes.get(node_id)
        return remote is not None and remote.info.client != client_id

    def state_of(self, bridge: str) -> frames.LinkState | None:
        """A bridge's latest report."""
        known = self._known.get(bridge)
        return None if known is None else known.state

    def neighbours_of(self, bridge: str) -> KeysView[str]:
        """A bridge's neighbours, according to its latest report."""
        known = self._known.get(bridge)
        return ({} if known is None else known.neighbours).keys()

    @property
    def size(self) -> int:
        """How many bridges can be reached or are linked, this one included."""
        return 1 + max(len(self._cost), len(self._direct))

    def epoch_of(self, bridge: str) -> int | None:
        """The epoch that a bridge last reported."""
        known = self._known.get(bridge)
        return None if known is None else known.state.epoch

    def known_in(self, epoch: int) -> list[frames.NodeInfo]:
        """The remote nodes whose bridge is in this epoch, or in none yet."""
        found = self._nodes.values()
        return [remote.info for remote in found if self.epoch_of(remote.bridge) in (0, epoch)]

    @property
    def nodes(self) -> Mapping[str, Remote]:
        """All reachable remote nodes. The mapping is replaced, never modified."""
        return self._nodes

    @property
    def bridges(self) -> list[frames.LinkState]:
        """The latest reports of the other reachable bridges, nearest first."""
        return [self._known[bridge].state for bridge in sorted(self._cost, key=self._rank)]

    @property
    def partners(self) -> list[frames.LinkState]:
        """The reports in :attr:`bridges` of those that serve the same class."""
        return [state for state in self.bridges if state.bridge not in self.apart]

    @property
    def ever(self) -> list[frames.LinkState]:
        """The latest reports of all known bridges, reachable or not."""
        return [known.state for known in self._known.values()]

    # --- inside -----------------------------------------------------------------------------

    def _rank(self, bridge: str) -> tuple[float, str]:
        return self._cost[bridge], bridge

    def _forget_one(self) -> bool:
        """Make room: forget a bridge that is not there any more."""
        for bridge in self._known:
            if bridge not in self._cost:
                del self._known[bridge]
                self._withdraw(bridge, ())
                return True
        return False

    def _claim(self, state: frames.LinkState) -> None:
        told = [info.node_id for info in state.nodes]
        self._withdraw(state.bridge, told)
        for node_id in told:
            claims = self._claims.setdefault(node_id, [])
            if state.bridge not in claims:
                claims.append(state.bridge)

    def _withdraw(self, bridge: str, still: Iterable[str]) -> None:
        keep = set(still)
        for node_id, claims in list(self._claims.items()):
            if bridge in claims and node_id not in keep:
                claims.remove(bridge)
                if not claims:
                    del self._claims[node_id]

    def _reroute(self) -> None:
        before = self._cost
        self._shortest_paths()
        if self._cost != before:
            self._place_nodes()

    def _recompute(self) -> None:
        self._shortest_paths()
        self._place_nodes()

    def _place_nodes(self) -> None:
        nodes: dict[str, Remote] = {}
        for bridge, cost in self._cost.items():
            known = self._known[bridge]
            for info in known.state.nodes:
                claims = self._claims[info.node_id]
                there = [each for each in claims if each in self._cost or each == self._bridge]
                if there[-1] != bridge:
                    continue
                seen = msgspec.structs.replace(
                    info,
                    since=min(max(0.0, info.since + known.offset), frames.DURATION_MOST),
                    rtt=min(info.rtt + cost, frames.DURATION_MOST),
                )
                nodes[info.node_id] = Remote(info=seen, bridge=bridge)
        self._nodes = nodes

    def _shortest_paths(self) -> None:
        """Dijkstra's algorithm, starting at this bridge."""
        before, self._next, self._cost = self._cost, {}, {}
        queue: list[tuple[float, str, str]] = []
        for bridge, rtt in self._direct.items():
            # Our own links count at once, without waiting for the peer to report them.
            if bridge in self._known:
                heapq.heappush(queue, (rtt + HOP_COST, bridge, bridge))
        # No detour beats a link that is cheaper than any two. That is nearly all of a full mesh.
        near = {bridge for cost, bridge, _ in queue if cost < queue[0][0] + HOP_COST}
        far = [bridge for bridge in self._known if bridge not in near]
        while queue:
            cost, bridge, first = heapq.heappop(queue)
            if bridge in self._cost:
                continue
            self._cost[bridge] = cost
            self._next[bridge] = first
            neighbours = self._known[bridge].neighbours
            for further in far:
                if further in self._cost or further not in neighbours:
                    continue
                if bridge in self._known[further].neighbours:
                    heapq.heappush(queue, (cost + neighbours[further] + HOP_COST, further, first))
        for bridge in before.keys() - self._cost.keys():
            known = self._known[bridge]
            known.state = msgspec.structs.replace(known.state, history=None)


def _order(state: frames.LinkState) -> tuple[int, int, bool]:
    """Return a sort key for reports. Of two copies, the one that still has its history wins."""
    return state.start, state.seq, state.history is not None
