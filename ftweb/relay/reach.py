"""Reaches the nodes of the present epoch: sends them frames, finds the host, counts voters."""

from __future__ import annotations

from ftweb.relay.connection import Registry
from ftweb.relay.links import Links
from ftweb.relay.routes import Remote
from ftweb.relay.wire import Prepared
from ftweb.replica.replica import Replica


class Reach:
    """One view of the nodes at this relay and at linked bridges."""

    def __init__(self, *, replica: Replica, registry: Registry, links: Links) -> None:
        self._replica = replica
        self._registry = registry
        self._links = links

    def send(self, node_id: str, text: str) -> None:
        """Send a frame to a node, wherever it is. Drops the frame if the node is unreachable."""
        if not self.send_here(node_id, text):
            self._links.send(node_id, text)

    def send_here(self, node_id: str, text: str) -> bool:
        """Send a frame to a node at this relay; False if it is not here."""
        receiver = self._registry.with_node(node_id)
        if receiver is not None:
            receiver.send_prepared(Prepared(text))
        return receiver is not None

    def host(self) -> str | None:
        """The node that hosts: the leader, if it is a tab that can be reached."""
        leader = self._replica.status.leader_id
        if self._registry.with_node(leader) is not None:
            return leader
        remote = self._remote(leader)
        return leader if remote is not None and remote.info.kind == "tab" else None

    def way_to_host(self) -> tuple[str, int, bool] | None:
        """The host's bridge (empty for this one), its count of socket changes, and whether the link
        is direct. When any of these changes, frames in transit may have been lost."""
        host = self.host()
        connection, remote = self._registry.with_node(host), self._remote(host)
        if connection is not None and connection.node is not None:
            return "", connection.node.sockets, True
        if remote is None:
            return None
        return remote.bridge, remote.info.sockets, self._links.linked(remote.bridge)

    def host_elsewhere(self) -> str | None:
        """The origin of the host's bridge; None if that is this bridge, or unknown."""
        host = self.host()
        if host is None or self._registry.with_node(host) is not None:
            return None
        remote = self._remote(host)
        if remote is None:
            return None
        states = self._links.routes.bridges
        urls = next((state.urls for state in states if state.bridge == remote.bridge), [])
        return urls[0] if urls else None

    def standbys(self) -> int:
        """How many tabs could take over from the host."""
        tabs = {page.node.node_id for page in self._registry.nodes() if page.node is not None}
        elsewhere = self._links.routes.known_in(self._replica.epoch)
        tabs.update(info.node_id for info in elsewhere if info.kind == "tab")
        return len(tabs - {self._replica.status.leader_id})

    def _remote(self, node_id: str | None) -> Remote | None:
        return self._links.routes.node(node_id, epoch=self._replica.epoch)

    # --- the quorum ---------------------------------------------------------------------------

    def has_quorum(self) -> bool:
        """Whether a majority of the voters is reachable. This stays true during a takeover."""
        return not self._replica.status.failed and self.spare() >= 0

    def spare(self) -> int:
        """How many voters can fail at once without losing the quorum; negative if it is lost."""
        voters = self._replica.status.voters
        return sum(map(self._is_here, voters)) - (len(voters) // 2 + 1)

    def _is_here(self, voter: str) -> bool:
        return (
            voter == self._replica.node_id
            or self._registry.with_node(voter) is not None
            or self._remote(voter) is not None
        )

    def voters_in_words(self) -> str:
        """Describe the voters and the leader, for the log."""
        status = self._replica.status
        away = [voter[:8] for voter in status.voters if not self._is_here(voter)]
        leader = f"node {status.leader_id[:8]} leads" if status.leader_id else "nobody leads"
        heard = "" if status.quorum or not status.leader_id else ", and is silent"
        away_in_words = f"{', '.join(away)} cannot be reached" if away else "all can be reached"
        return f"Of {len(status.voters)} voters {away_in_words}; {leader}{heard}."
