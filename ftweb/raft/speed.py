"""Judges from a leader's round trips whether another tab would serve clearly better.

- The round trip to the nearest bridge is the leader's *own time*: its link, and the wait for its
  processor. That to a tab passes the bridge, so what it takes longer is *that tab's time*. Without
  a bridge the two cannot be told apart, and nobody counts as slow.
- The leader is slow beside a tab if *all* its own times of the last WINDOW exceed twice that
  tab's by MARGIN. A stall or jitter leaves quick ones among them. If everybody's link is slow, or
  the bridge's, the tab's time is as long.
- A tab that answers sooner than the bridge either lies, or shows that the bridge is what is slow.
- A tab on a bridge's laptop is never slow, and nothing that a phone says changes that. It has no
  link, and what keeps a laptop busy would keep a phone busier.
- Failback needs a tab that is about as quick as the leader, by half the margin, so that no pair of
  times lets the lead go both ways.
- The tab's time says nothing of how it would cope with hosting. So hosts that were slow are held
  back (:mod:`ftweb.raft.slow_hosts`), and meanwhile a successor that has never been quick stays:
  the change has not helped.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Mapping
from typing import Final

from ftweb.raft.presence import PeerPresence
from ftweb.raft.progress import Progress
from ftweb.raft.state import RaftState
from ftweb.raft.types import Milliseconds, NodeId

MARGIN: Final = 150.0
"""A request takes two of the host's round trips, so people begin to notice this much."""

WINDOW: Final = 2500.0
"""Twice the stall of a phone that roams."""

SAMPLES: Final = 5
"""The fewest round trips on which to call a node slow. Tabs of an idle group supply fewer."""


class _Trips:
    """The round trips to one peer: those of the last WINDOW, and the one before them."""

    __slots__ = ("_samples", "full")

    def __init__(self) -> None:
        self._samples: deque[tuple[Milliseconds, Milliseconds]] = deque()
        self.full = False
        """They span all of that time."""

    def __len__(self) -> int:
        return len(self._samples)

    def add(self, trip: Milliseconds, now: Milliseconds) -> None:
        samples = self._samples
        samples.append((now, trip))
        while len(samples) > 1 and samples[1][0] <= now - WINDOW:
            samples.popleft()
        self.full = samples[0][0] <= now - WINDOW

    def quantile(self, share: float) -> Milliseconds:
        return sorted(trip for _, trip in self._samples)[int(share * len(self._samples))]


class Speed:
    """Compares the round trips to the peers, for as long as this node leads in this term."""

    __slots__ = ("_bridges", "_presence", "_seen_slow", "_state", "_trips", "_was_quick")

    def __init__(self, state: RaftState, presence: PeerPresence) -> None:
        self._state = state
        self._presence = presence
        self._trips: dict[NodeId, _Trips] = {}
        self._bridges: list[_Trips] = []
        self._was_quick = False
        self._seen_slow: set[NodeId] = set()
        """Nodes that are held back, and were slow as followers too."""

    def measure(self, peers: Mapping[NodeId, Progress]) -> None:
        """Take each peer's latest round trip, if it is new."""
        state, presence = self._state, self._presence
        for node, progress in peers.items():
            if progress.latest_rtt is not None:
                if node not in self._trips:
                    self._trips[node] = _Trips()
                self._trips[node].add(progress.latest_rtt, state.now)
                progress.latest_rtt = None
        self._trips = {node: trips for node, trips in self._trips.items() if node in peers}
        self._bridges = [
            trips
            for node, trips in self._trips.items()
            if node in presence.infos and node not in presence.tabs
        ]
        if self._bridges and (held := self._list_held_members()):
            own = self._own()
            self._was_quick |= len(own) >= SAMPLES and own.quantile(0.5) < MARGIN
            for node in held:
                self._watch_recovery(node)

    def _list_held_members(self) -> list[NodeId]:
        held = self._presence.slow_hosts.list_held(self._state.now)
        return [node for node in held if node in self._state.configuration.members]

    def _own(self) -> _Trips:
        return min(self._bridges, key=lambda trips: trips.quantile(0.5))

    def _watch_recovery(self, node: NodeId) -> None:
        trips = self._trips.get(node)
        if trips is None:
            return
        if len(trips) >= SAMPLES and not self._is_about_as_quick(trips.quantile(0.25)):
            self._seen_slow.add(node)
        elif (
            node in self._seen_slow and trips.full and self._is_about_as_quick(trips.quantile(0.9))
        ):
            self._presence.slow_hosts.end_hold(node, self._state.now)

    def _is_about_as_quick(self, trip: Milliseconds) -> bool:
        """Whether a tab with this round trip is about as quick. It may be at the farthest
        bridge."""
        bridges = [trips.quantile(0.5) for trips in self._bridges]
        return trip - max(bridges) <= 1.5 * min(bridges) + MARGIN / 2

    def is_quick_enough(self, node: NodeId) -> bool:
        """Whether the lead may go back to this tab of a better rank."""
        if self._presence.infos[node].local:
            return True
        if node in self._list_held_members():
            return False
        infos, tabs = self._presence.infos, self._presence.tabs
        if all(member in tabs for member in self._state.configuration.members if member in infos):
            return True
        trips = self._trips.get(node)
        return (
            trips is not None
            and bool(self._bridges)
            and self._is_about_as_quick(trips.quantile(0.75))
        )

    def clearly_quicker(self) -> list[NodeId]:
        """The tabs beside which this leader is slow."""
        info = self._presence.infos.get(self._state.node_id)
        if info is None or info.local or not self._bridges:
            return []
        own = self._own()
        least, usual = own.quantile(0), own.quantile(0.5)
        if least <= MARGIN or not own.full or len(own) < SAMPLES:
            return []
        held = self._list_held_members()
        if held and not self._was_quick:
            return []
        return [
            node
            for node, trips in self._trips.items()
            if node in self._presence.tabs
            and node not in held
            and trips.full
            and len(trips) >= SAMPLES
            and trips.quantile(0.5) > 0.75 * least
            and 2 * (trips.quantile(0.75) - usual) + MARGIN < least
        ]
