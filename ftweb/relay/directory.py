"""Tells the leader which nodes can be reached.

1. The directory goes to the leader, which manages the membership. It is sent at most ten times a
   second, when a node comes, goes or is hidden, and when the leader changes. Any node that claims
   to lead gets it too: this bridge may have been away during the election, and its replica learns
   of the new leader only after that leader has heard of the bridge.
2. A tab on the bridge's machine counts as the same device as the bridge, whatever its browser
   profile, since they end together.
3. The directory lists the nodes of all bridges that can be reached. Each of the others reports at
   most LINK_NODES nodes: its members, then the best of the rest. Many bridges share GROUP_NODES.
4. Benched devices (:mod:`ftweb.relay.disputes`) are left out, as long as another tab is there.
5. One phone can invent hundreds of nodes. So the directory lists DIRECTORY_TABS of the tabs here,
   and goes to CLAIMANTS of those that claim to lead. Members come first, then addresses take turns.
6. For CLOCK_SECONDS after its start, the bridge that runs the app adds the time. Tabs that went on
   without it may have kept a wrong clock, and their host corrects it (:mod:`ftweb.app.commands`).
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Collection
from typing import Final

from ftweb.limits import CLAIMANTS, DIRECTORY_TABS, GROUP_NODES, LINK_NODES
from ftweb.protocol import frames
from ftweb.rejoin.departures import Departures
from ftweb.rejoin.life import EpochLife, NoEpochLife
from ftweb.relay.connection import Connection, Registry
from ftweb.relay.identity import RelayInfo
from ftweb.relay.routes import Routes
from ftweb.replica.replica import Replica

DIRECTORY_SECONDS: Final = 0.1
"""The shortest time between two directories, so that a class that joins at once does not cost one
per phone."""

CLOCK_SECONDS: Final = 60.0
"""Long enough for the tabs to find the bridge, and for the laptop's own tab to host again."""

SINCE_BASE: Final = 1e9
"""The ``since`` clock starts here, so that the nodes of older bridges get no negative times."""


class NodeDirectory:
    """Sends the directory to the relay's own node, and to any leader at its sockets."""

    def __init__(
        self,
        *,
        here: RelayInfo,
        replica: Replica,
        registry: Registry,
        routes: Routes,
        loop: asyncio.AbstractEventLoop,
        to_own_node: Callable[[frames.Frame], None],
        departures: Departures,
        life: EpochLife | NoEpochLife,
    ) -> None:
        self._bridge = here.bridge
        self._device_id = here.device_id
        self._sets_clock = here.sets_clock
        self._replica = replica
        self._registry = registry
        self._routes = routes
        self._loop = loop
        self._to_own_node = to_own_node
        self._departures = departures
        self._life = life
        self._started_at = loop.time()
        self._timer: asyncio.TimerHandle | None = None
        self._sent_at = float("-inf")
        self._banned: dict[str, asyncio.TimerHandle] = {}

    def close(self) -> None:
        """Stop the timers."""
        for timer in (self._timer, *self._banned.values()):
            if timer is not None:
                timer.cancel()

    def ban(self, device_id: str, seconds: float) -> None:
        """Leave a device out of the directory for a while (rule 4)."""
        if device_id not in self._banned:
            self._banned[device_id] = self._loop.call_later(seconds, self._end_ban, device_id)

    def _end_ban(self, device_id: str) -> None:
        del self._banned[device_id]
        self.changed()

    def changed(self) -> None:
        """Schedule a directory: the nodes or the leader have changed (rule 1)."""
        if self._timer is None:
            wait = self._sent_at + DIRECTORY_SECONDS - self._loop.time()
            self._timer = self._loop.call_later(max(0.0, wait), self._send)

    def _send(self) -> None:
        self._timer = None
        self._sent_at = self._loop.time()
        here = self._here()
        known = {info.node_id for info in here}
        remote = self._routes.known_in(self._replica.epoch)
        elsewhere = [info for info in remote if info.node_id not in known]
        tells_time = self._sets_clock and self._sent_at - self._started_at < CLOCK_SECONDS
        directory = frames.Directory(
            nodes=here + elsewhere,
            epoch=self._replica.epoch,
            left=self._departures.wanted(),
            clock=int(self._replica.clock.wall()) if tells_time else 0,
        )
        self._to_own_node(directory)
        leader = self._registry.with_node(self._replica.status.leader_id)
        if leader is not None:
            leader.send(directory)
        claimants = [page for page in self._registry.nodes() if page.node and page.node.leads]
        for page in self._at_most(CLAIMANTS, claimants):
            if page is not leader:
                page.send(directory)

    def _at_most(self, count: int, pages: list[Connection]) -> list[Connection]:
        """Rule 5."""
        if len(pages) <= count:
            return pages
        members = set(map(self._registry.with_node, self._replica.status.members))
        turns: Counter[str] = Counter()

        def rank(page: Connection) -> tuple[int, ...]:
            turns[page.address] += 1
            return page not in members, not page.presenter, turns[page.address]

        return sorted(pages, key=rank)[:count]

    def best(self, members: Collection[str]) -> list[frames.NodeInfo]:
        """The local nodes to report to other bridges (rule 3), the bridge's own first."""
        own, *tabs = self._here()
        tabs.sort(
            key=lambda info: (
                info.node_id not in members,
                not info.local,
                not info.visible,
                not info.presenter,
                info.since,
            )
        )
        share = max(GROUP_NODES // self._routes.size, 1 + sum(t.node_id in members for t in tabs))
        return [own, *tabs][: min(LINK_NODES, share)]

    def now(self) -> float:
        """The clock of ``since``, in milliseconds."""
        return SINCE_BASE + (self._loop.time() - self._started_at) * 1000

    def _here(self) -> list[frames.NodeInfo]:
        pages = [page for page in self._registry.nodes() if not page.wire.closing]
        if self._banned:
            pages = [page for page in pages if page.device_id not in self._banned] or pages
        tabs = [self._info(page) for page in self._at_most(DIRECTORY_TABS, pages)]
        return [self._own(), *tabs] if self._bridge else tabs

    def _own(self) -> frames.NodeInfo:
        return frames.NodeInfo(
            node_id=self._replica.node_id,
            device_id=self._device_id,
            kind="bridge",
            local=True,
            visible=True,
            since=SINCE_BASE,
            rtt=0.0,
            bridge=self._bridge,
            replaying=self._life.replaying,
        )

    def _info(self, connection: Connection) -> frames.NodeInfo:
        node = connection.node
        assert node is not None
        return frames.NodeInfo(
            node_id=node.node_id,
            device_id=self._device_id if connection.local else connection.device_id,
            kind="tab",
            local=connection.local,
            visible=node.visible,
            since=node.since,
            rtt=connection.rtt,
            client=connection.client_id,
            sockets=node.sockets,
            leaving=node.leaving,
            presenter=connection.presenter and bool(self._bridge),
        )
