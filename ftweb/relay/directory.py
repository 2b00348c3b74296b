"""Tells the leader which nodes can be reached.

- The directory goes to the leader, which manages the membership. It is sent at most ten times a
  second, when a node comes, goes or is hidden, and when the leader changes. Any node that claims to
  lead gets it too: this bridge may have been away during the election, and its replica learns of
  the new leader only after that leader has heard of the bridge.
- A tab on the bridge's machine counts as the same device as the bridge, whatever its browser
  profile, since they end together.
- The directory lists the nodes of all bridges that can be reached. Each of the others reports at
  most LINK_NODES nodes: its members, then the best of the rest. Many bridges share GROUP_NODES.
- Banned devices (:mod:`ftweb.relay.disputes`) are left out, as long as another tab is there.
- One phone can invent hundreds of nodes. So the directory lists DIRECTORY_TABS of the tabs here,
  and goes to CLAIMANTS of those that claim to lead. Members come first, then addresses take turns.
- For CLOCK_SECONDS after its start, the bridge that runs the app adds the time. Tabs that went on
  without it may have kept a wrong clock, and their host corrects it (:mod:`ftweb.app.commands`).
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from ftweb.limits import CLAIMANTS, DIRECTORY_TABS, GROUP_NODES, LINK_NODES
from ftweb.protocol import frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.identity import RelayInfo
from ftweb.relay.routes import RoutingTable
from ftweb.replica.replica import Replica

DIRECTORY_SECONDS: Final = 0.1
"""The shortest time between two directories, so that a class that joins at once does not cost one
per phone."""

CLOCK_SECONDS: Final = 60.0
"""Long enough for the tabs to find the bridge, and for the laptop's own tab to host again."""

SINCE_BASE: Final = 1e9
"""The ``since`` clock starts here, so that nodes from before the start get no negative times."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Standing:
    """What a bridge reports about itself, and about all nodes at its sockets."""

    durable: bool = False
    wants_lead: bool = False
    """As in :class:`ftweb.protocol.frames.NodeInfo`."""
    has_other_code: bool = False
    """Its version of the app does not fit the data, so no node here may host."""


class NodeDirectory:
    """Builds the directory, and sends it to any leader at this relay's sockets."""

    def __init__(
        self,
        *,
        info: RelayInfo,
        replica: Replica,
        registry: Registry,
        routes: RoutingTable,
        loop: asyncio.AbstractEventLoop,
    ) -> None:
        self._info = info
        self._replica = replica
        self._registry = registry
        self._routes = routes
        self._loop = loop
        self._started_at = loop.time()
        self._sent_at = float("-inf")
        self._banned_until: dict[str, float] = {}
        self.standing = Standing()
        self.is_disk_full = False
        """A native host here then ranks like a tab, so that one which can write takes over."""

    def ban(self, device_id: str, seconds: float) -> None:
        """Leave a device out of the directory for a while."""
        self._banned_until.setdefault(device_id, self._loop.time() + seconds)

    def end_bans(self) -> bool:
        """End the bans that are over, and return whether there were any."""
        before, now = self._banned_until, self._loop.time()
        self._banned_until = {device: until for device, until in before.items() if until > now}
        return len(self._banned_until) < len(before)

    def wait(self) -> float:
        """Return the seconds until the next directory may be sent."""
        return self._sent_at + DIRECTORY_SECONDS - self._loop.time()

    def send(
        self, own: frames.NodeInfo | None, left: list[frames.FinalPosition]
    ) -> frames.Directory:
        """Send the directory, and return it for the relay's own node.

        Args:
            own: the bridge's node; None in a tab, whose node is behind one of the connections.
            left: the departures that the leader needs to know.
        """
        self._sent_at = self._loop.time()
        here = self._tabs() if own is None else [own, *self._tabs()]
        known = {info.node_id for info in here}
        remote = self._routes.known_in(self._replica.epoch)
        elsewhere = [info for info in remote if info.node_id not in known]
        tells_time = self._info.sets_clock and self._sent_at - self._started_at < CLOCK_SECONDS
        directory = frames.Directory(
            nodes=here + elsewhere,
            epoch=self._replica.epoch,
            left=left,
            clock=int(self._replica.clock.wall()) if tells_time else 0,
            settled=self._replica.overdue() if own is not None else 0,
        )
        leader = self._registry.with_node(self._replica.status.leader_id)
        if leader is not None:
            leader.send(directory)
        claimants = [page for page in self._registry.nodes() if page.node and page.node.leads]
        for page in self._at_most(CLAIMANTS, claimants):
            if page is not leader:
                page.send(directory)
        return directory

    def _at_most(self, count: int, pages: list[RelayConnection]) -> list[RelayConnection]:
        """Choose among too many pages: members first, then addresses take turns."""
        if len(pages) <= count:
            return pages
        members = set(map(self._registry.with_node, self._replica.status.members))
        turns: Counter[str] = Counter()

        def rank(page: RelayConnection) -> tuple[int, ...]:
            turns[page.address] += 1
            return page not in members, not page.presenter, turns[page.address]

        return sorted(pages, key=rank)[:count]

    def best(self, own: frames.NodeInfo, members: Collection[str]) -> list[frames.NodeInfo]:
        """Choose the local nodes to report to other bridges, the bridge's own first."""
        tabs = self._tabs()
        tabs.sort(
            key=lambda info: (
                info.node_id not in members,
                not info.native,
                not info.local,
                not info.visible,
                not info.presenter,
                info.isolated,
                info.since,
            )
        )
        share = max(GROUP_NODES // self._routes.size, 1 + sum(t.node_id in members for t in tabs))
        return [own, *tabs][: min(LINK_NODES, share)]

    def now(self) -> float:
        """Return the time in milliseconds, on the clock to which a node's ``since`` refers."""
        return SINCE_BASE + (self._loop.time() - self._started_at) * 1000

    def _tabs(self) -> list[frames.NodeInfo]:
        pages = [page for page in self._registry.nodes() if not page.wire.closing]
        if self._banned_until:
            pages = [page for page in pages if page.device_id not in self._banned_until] or pages
        return [self._describe(page) for page in self._at_most(DIRECTORY_TABS, pages)]

    def own(self, *, replaying: bool) -> frames.NodeInfo:
        """Describe the bridge's own node."""
        return frames.NodeInfo(
            node_id=self._replica.node_id,
            device_id=self._info.device_id,
            kind="bridge",
            local=True,
            visible=True,
            since=SINCE_BASE,
            rtt=0.0,
            bridge=self._info.bridge,
            replaying=replaying,
            durable=self.standing.durable,
            wants_lead=self.standing.wants_lead,
        )

    def _describe(self, connection: RelayConnection) -> frames.NodeInfo:
        node = connection.node
        assert node is not None
        return frames.NodeInfo(
            node_id=node.node_id,
            device_id=self._info.device_id if connection.local else connection.device_id,
            kind="tab",
            local=connection.local,
            visible=node.visible,
            since=node.since,
            rtt=connection.rtt,
            client=connection.client_id,
            sockets=node.sockets,
            leaving=node.leave_by is not None or connection.leaving or self.standing.has_other_code,
            isolated=node.isolated,
            native=connection.native and not self.is_disk_full,
            presenter=connection.presenter and bool(self._info.bridge),
        )
