"""Reaches the nodes of the present epoch: sends them frames, finds the host, counts voters."""

from __future__ import annotations

import math
from collections.abc import Sequence

from ftweb.limits import QUIET_VOTER_SECONDS, QUORUM_LOSS_SECONDS
from ftweb.protocol import frames
from ftweb.raft import quorum
from ftweb.relay.connection import Registry
from ftweb.relay.links import Links
from ftweb.relay.routes import Remote, RoutingTable
from ftweb.relay.silence import Silence
from ftweb.relay.wire import Prepared
from ftweb.replica.replica import Replica


class Reach:
    """One view of the nodes at this relay and at linked bridges."""

    def __init__(self, *, replica: Replica, registry: Registry, links: Links | None) -> None:
        self._replica = replica
        self._registry = registry
        self._links = links
        self.routes = RoutingTable("") if links is None else links.routes
        self.silence = Silence()
        self._lost_one_at = -math.inf
        self._leaders: dict[str, float] = {}
        """The leader, and former ones that have been silent since, with when each was replaced."""

    def send(self, node_id: str, text: str) -> None:
        """Send a frame to a node, wherever it is. Drops the frame if the node is unreachable."""
        if not self.send_here(node_id, text) and self._links is not None:
            self._links.send(node_id, text)

    def send_here(self, node_id: str, text: str) -> bool:
        """Send a frame to a node at this relay; False if it is not here."""
        receiver = self._registry.with_node(node_id)
        if receiver is not None:
            receiver.send_prepared(Prepared(text))
        return receiver is not None

    def host(self) -> str | None:
        """Return the node that hosts: the leader, if it is a tab that can be reached."""
        leader = self._replica.status.leader_id
        if self._registry.with_node(leader) is not None:
            return leader
        remote = self._remote(leader)
        return leader if remote is not None and remote.info.kind == "tab" else None

    def way_to_host(self) -> tuple[str, int, bool] | None:
        """Describe the path to the host. When it changes, frames in transit may have been lost.

        Returns:
            The host's bridge (empty for this one), its count of socket changes, and whether the
                link is direct.
        """
        host = self.host()
        connection, remote = self._registry.with_node(host), self._remote(host)
        if connection is not None and connection.node is not None:
            return "", connection.node.sockets, True
        if remote is None or self._links is None:
            return None
        return remote.bridge, remote.info.sockets, self._links.is_linked(remote.bridge)

    def find_bridge_of(self, node_id: str | None) -> frames.LinkState | None:
        """Return the report of a node's bridge; None if that is this bridge, or unknown."""
        remote = self._remote(node_id)
        if remote is None or self._registry.with_node(node_id) is not None:
            return None
        return self.routes.state_of(remote.bridge)

    def standbys(self) -> int:
        """Count the tabs that could take over from the host."""
        tabs = {page.node.node_id for page in self._registry.nodes() if page.node is not None}
        tabs.update(info.node_id for info in self.elsewhere() if info.kind == "tab")
        return len(tabs - {self._replica.status.leader_id})

    def elsewhere(self) -> Sequence[frames.NodeInfo]:
        """Return the nodes at other bridges."""
        return self.routes.known_in(self._replica.epoch)

    def list_native_nodes(self) -> set[str]:
        """Return the native hosts at this bridge and at others."""
        here = (page.node for page in self._registry.nodes() if page.native and page.node)
        there = (info for info in self.elsewhere() if info.native)
        return {one.node_id for one in here} | {one.node_id for one in there}

    def awake_tabs(self) -> dict[str, str]:
        """Return the tabs that are in view or on a bridge's laptop, with their devices."""
        there = (info for info in self.elsewhere() if info.kind == "tab")
        tabs = {info.node_id: info.device_id for info in there if info.visible or info.local}
        for page in self._registry.nodes():
            node = page.node
            if node and (node.visible or page.local) and node.node_id not in self.silence.silent:
                tabs[node.node_id] = "this laptop" if page.local else page.device_id
        return tabs

    def awake_devices(self) -> int:
        """Count the devices that have a tab that is fit to be a voter."""
        return len(set(self.awake_tabs().values()))

    def _remote(self, node_id: str | None) -> Remote | None:
        return self.routes.node(node_id, epoch=self._replica.epoch)

    # --- the quorum ---------------------------------------------------------------------------

    def has_quorum(self) -> bool:
        """Whether a majority of the voters is reachable. This stays true during a takeover."""
        return not self._replica.status.failed and self.spare() >= 0

    def spare(self) -> int:
        """Count the voters that can fail without losing the quorum; negative if it is lost."""
        voters = self._replica.status.voters
        return sum(map(self._is_here, voters)) - (len(voters) // 2 + 1)

    def tabs_reach_majority(self) -> bool:
        """Whether a tab here says that its data channels connect it with most voters."""
        voters, epoch = self._replica.status.voters, self._replica.epoch
        nodes = (page.node for page in self._registry.nodes() if page.node is not None)
        return any(
            quorum.holds(voters, {node.node_id, *node.reaches})
            for node in nodes
            if node.epoch == epoch
        )

    def _is_here(self, voter: str) -> bool:
        return self._is_connected(voter) and voter not in self.silence.silent

    def _is_connected(self, voter: str) -> bool:
        return (
            voter == self._replica.node_id
            or self._registry.with_node(voter) is not None
            or self._remote(voter) is not None
        )

    def check_silence(self, now: float) -> None:
        """Update :attr:`silence`. Other bridges answer for the nodes at their sockets."""
        heard: dict[str, float | None] = {}
        for member in self._replica.status.members:
            page = self._registry.with_node(member)
            if page is not None:
                heard[member] = page.alive_at
            else:
                heard[member] = now if self._is_connected(member) else None
        self.silence.check(heard, now)
        status = self._replica.status
        self._leaders = {
            one: min(until, now)
            for one, until in self._leaders.items()
            if one in status.voters and (heard.get(one) or 0.0) <= until
        }
        if status.leader_id is not None:
            self._leaders[status.leader_id] = math.inf
        is_led = status.leader_id is not None and self.silence.quiet.isdisjoint(self._leaders)
        if len(status.voters) == 1:
            self._lost_one_at = -math.inf
        elif not is_led or None in map(heard.get, status.voters):
            self._lost_one_at = now

    def majority_is_silent(self, now: float) -> bool:
        """Whether so many voters have been silent for a while that the rest are no majority.

        When a tab has just been lost, the others are busy with that, and without heartbeats they
        speak only to ping. So those that have a socket get a whole election timeout to answer.
        """
        voters, silent = self._replica.status.voters, self.silence.silent
        if now - self._lost_one_at < QUORUM_LOSS_SECONDS:
            patience = self._replica.node.election_timeout / 1000 + QUIET_VOTER_SECONDS
            overdue = self.silence.longer_than(patience)
            silent = frozenset(
                one for one in silent if one in overdue or not self._is_connected(one)
            )
        return 2 * len(silent.intersection(voters)) >= len(voters) > 0

    def list_answering_voters(self) -> list[str]:
        """Return the voters that were heard a moment ago."""
        voters, quiet = self._replica.status.voters, self.silence.quiet
        return [voter for voter in voters if self._is_connected(voter) and voter not in quiet]

    def ask_to_resign(self, node_id: str, request: frames.Resign) -> None:
        """Ask a voter to resign, if it is a tab at this bridge."""
        page = self._registry.with_node(node_id)
        if page is not None:
            page.send(request)

    def describe_voters(self) -> str:
        """Describe the voters and the leader, for the log."""
        status = self._replica.status
        away = [voter[:8] for voter in status.voters if not self._is_here(voter)]
        leader = f"node {status.leader_id[:8]} leads" if status.leader_id else "nobody leads"
        heard = "" if status.quorum or not status.leader_id else ", and is silent"
        away_in_words = f"{', '.join(away)} cannot be reached" if away else "all can be reached"
        return f"Of {len(status.voters)} voters {away_in_words}; {leader}{heard}."
