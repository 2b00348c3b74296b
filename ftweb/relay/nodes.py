"""Tracks the nodes at this relay's sockets: their arrival, changes, loss and replacement.

- A node is announced once per socket. If another node appears at the same socket, the first has
  died.
- A node that cannot join this epoch is told ``epoch_over``, and a new one replaces it.
- Nodes that have gone are reported lost, also to the other bridges, at once.
- A device that may not host (:mod:`ftweb.relay.trust`) is told ``not_trusted``, and stays a
  client. If its node is a member, the leader first gives its place to another, since a presenter
  may remove several phones at once. After LEAVE_SECONDS the node goes in any case: it may be the
  leader, and refuse. So the time starts when this relay sees the presenter's request.
  The node of a client that is shut out (:mod:`ftweb.relay.door`) goes in the same way.
"""

from __future__ import annotations

import asyncio
import logging
from typing import Final

from ftweb.app.api.server import HTTP_ROUTE, HTTP_VIEW
from ftweb.app.commands import RUN_PREFIXES
from ftweb.errors import CODES, FrameError
from ftweb.limits import HANDLER_SECONDS, SILENT_VOTER_SECONDS, VIEW_SECONDS
from ftweb.protocol import frames
from ftweb.rejoin.departures import Departures
from ftweb.relay.connection import SILENT, LocalNode, Registry, RelayConnection
from ftweb.relay.directory import NodeDirectory
from ftweb.relay.identity import RelayInfo
from ftweb.relay.inflight import InFlight
from ftweb.relay.losses import Losses
from ftweb.relay.news import News
from ftweb.relay.routes import RoutingTable
from ftweb.relay.trust import Trust
from ftweb.replica.admission import is_node_id
from ftweb.replica.replica import Replica

NODE_FRAMES: Final = frozenset(
    {frames.Raft, frames.NodeUp, frames.NodeUpdate, frames.NodeDown, frames.Recalled, frames.Kept}
)
"""Frames that a client sends only on behalf of its node."""

LEAVE_SECONDS: Final = 10.0
"""A change of the voters takes a second, or a few while one of them does not answer."""

_EARLY_SECONDS: Final = 0.02
"""A timer may run out this much too early."""

_CAME_OR_WENT: Final = News.NODES | News.URGENT

_log = logging.getLogger(__name__)

_STUCK: Final = frames.Failure(
    code="handler_timeout",
    message=f"It did not finish within {HANDLER_SECONDS:g} s. Nothing was changed.",
)


class Nodes:
    """Keeps the registry's nodes up to date.

    Attributes:
        news: what has changed, until the relay takes it.
        stuck_route: the last host that a route has blocked, and that route's name for the watchdog.
    """

    def __init__(
        self,
        *,
        info: RelayInfo,
        replica: Replica,
        registry: Registry,
        routes: RoutingTable,
        loop: asyncio.AbstractEventLoop,
        directory: NodeDirectory,
        inflight: InFlight,
    ) -> None:
        self._replica = replica
        self._registry = registry
        self._routes = routes
        self._loop = loop
        self._directory = directory
        self._inflight = inflight
        self.trust = Trust(info.helpers, replica)
        self.stuck_route = "", ""
        self._start_error = ""
        self._is_any_leaving = False
        self._waits_elsewhere_until: float | None = None
        self.departures = Departures(replica)
        self.losses = Losses(replica=replica, registry=registry, routes=routes, loop=loop)
        self.news = News.NONE

    def take_news(self) -> News:
        news, self.news = self.news, News.NONE
        return news

    def report(self, connection: RelayConnection, frame: frames.NodeUp | frames.NodeUpdate) -> None:
        """Handle a client's report that a node runs behind it, or that its node has changed.

        Raises:
            FrameError: the id is malformed, taken or unknown, or this socket has announced too many
                nodes.
        """
        node = connection.node
        if node is not None and node.node_id == frame.node_id:
            self._update(node, frame)
        elif type(frame) is frames.NodeUp:
            self._add(connection, frame)
        elif node is not None or not connection.renewing:
            raise FrameError("node_update names a node that is not behind this socket.")
        elif frame.epoch == self._replica.epoch:  # the old node has entered this epoch after all
            self._add(connection, frame)

    def _add(self, connection: RelayConnection, frame: frames.NodeUp | frames.NodeUpdate) -> None:
        if not is_node_id(frame.node_id):
            raise FrameError("A node id must be printable.")
        connection.count_node_start(self._loop.time())
        if (before := connection.node) is not None:
            self._registry.remove_node(connection)
            self.report_loss(before.node_id, died=True)
        node = LocalNode(
            node_id=frame.node_id,
            visible=frame.visible,
            since=self._directory.now(),
            epoch=frame.epoch,
            leads=frame.leads,
            reaches=frame.reaches,
            channels=frame.channels,
            ways=frame.ways,
            left=frame.left,
        )
        taken = frame.node_id == self._replica.node_id
        taken |= self._routes.is_of_another(frame.node_id, connection.client_id)
        taken |= any(
            left.node == frame.node_id for left in self.departures.list_resignations(frame.epoch)
        )
        members = self._replica.status.members
        taken |= not self.departures.claim_node(
            frame.node_id, connection.device_id, members=members
        )
        if taken or not self._registry.add_node(connection, node):
            raise FrameError("That node id is taken; mint a new one.", code="node_id_in_use")
        connection.renewing = ""
        self._routes.claimed_here(frame.node_id)
        self.departures.record_own_reports(frame.node_id, frame.left)
        self.losses.came(connection)
        self.news |= _CAME_OR_WENT | News.STATUS

    def _update(self, node: LocalNode, frame: frames.NodeUp | frames.NodeUpdate) -> None:
        wanted = self.departures.record_own_reports(node.node_id, frame.left)
        if (node.visible, node.leads) != (frame.visible, frame.leads) or wanted:
            self.news |= News.NODES
        if (node.visible, node.reaches) != (frame.visible, frame.reaches):
            self.news |= News.STATUS
        if node.leads != frame.leads or frame.left:
            self.news |= News.CLAIMS
        node.visible, node.leads, node.reaches = frame.visible, frame.leads, frame.reaches
        node.epoch, node.left, node.channels = frame.epoch, frame.left, frame.channels
        node.ways = frame.ways

    def down(self, connection: RelayConnection, frame: frames.NodeDown) -> bool:
        """Handle a client's report that its node has ended, or an earlier node of its tab.

        Returns whether that node was here until now.
        """
        if frame.error:
            self._show_start_error(connection, frame.error)
            return False
        holder = self._registry.with_node(frame.node_id)
        if holder is not connection:
            if self._routes.is_of_another(frame.node_id, connection.client_id):
                return False
            if holder is None:
                device_id = connection.device_id
                wanted = self.departures.record_for_gone_node(device_id, frame.node_id, frame.left)
                self.news |= News.CLAIMS | (News.NODES if wanted else News.NONE)
                return False
            # The socket of the page before a reload may still be open, but a duplicated tab must
            # not speak for a node that runs.
            quiet = self._loop.time() - holder.alive_at > SILENT_VOTER_SECONDS
            if not quiet or holder.device_id != connection.device_id:
                return False
        self.note_end(frame)
        self._registry.remove_node(holder)
        self.report_loss(frame.node_id, died=frame.request is None and frame.reason != "leaving")
        self.news |= News.STATUS
        if holder is not connection:
            holder.wire.close(SILENT, "its tab has a newer page")
        return True

    def _show_start_error(self, connection: RelayConnection, error: str) -> None:
        """Log why the app does not start in a presenter's tab. Any phone could make one up."""
        if connection.presenter and error != self._start_error:
            self._start_error = error
            text = "".join(one if one.isprintable() else " " for one in error)
            _log.error("The app does not start in a tab. %s", text.removeprefix("app: "))

    def note_end(self, frame: frames.NodeDown) -> None:
        """Record where a node's log ended, and the request or run in which it was stuck, if any."""
        self.departures.record_own_reports(frame.node_id, frame.left)
        if (stuck := frame.request) is None:
            return
        if stuck.client_id.startswith((HTTP_ROUTE, HTTP_VIEW)):
            if frame.node_id == self._replica.status.leader_id:
                self.stuck_route = frame.node_id, stuck.client_id
                _log.error(
                    "The route %a blocked the host for more than %g s, so its Python was ended.",
                    stuck.client_id.partition(" ")[2],
                    VIEW_SECONDS if stuck.client_id.startswith(HTTP_VIEW) else HANDLER_SECONDS,
                )
        elif not stuck.client_id.startswith(RUN_PREFIXES):
            self._inflight.stuck((stuck.client_id, stuck.session, stuck.serial), frame.node_id)
        elif frame.node_id == self._replica.status.leader_id:
            self._replica.runner.give_up({stuck.client_id: _STUCK})
            self.news |= News.GIVEN_UP

    def report_loss(self, node_id: str, *, died: bool) -> None:
        """Report that a node is lost."""
        if died:
            self._inflight.on_host_died(node_id)
        self._routes.released_here(node_id)
        self.losses.tell(node_id)
        self.news |= _CAME_OR_WENT

    def on_node_moved(self, node_id: str) -> None:
        """Forget a node that is at another relay now, unless another client claims its id."""
        connection = self._registry.with_node(node_id)
        if connection and not self._routes.is_of_another(node_id, connection.client_id):
            self._release(connection, node_id)

    def replace(self, connection: RelayConnection, node: LocalNode) -> None:
        """Tell a client to replace its node, which cannot join this epoch."""
        self._release(connection, node.node_id)
        connection.renewing = node.node_id
        connection.send(frames.Error(code="epoch_over", message=CODES["epoch_over"], fatal=False))

    def _release(self, connection: RelayConnection, node_id: str) -> None:
        self._registry.remove_node(connection)
        self._routes.released_here(node_id)
        self.news |= _CAME_OR_WENT

    # --- trust --------------------------------------------------------------------------------

    def refuse(self, connection: RelayConnection, frame: frames.Frame) -> bool:
        """Whether to drop a frame because this client may not run a node."""
        if type(frame) not in NODE_FRAMES or self.trust.admits(connection):
            return False
        node = connection.node
        if isinstance(frame, frames.NodeUp) and (node is None or node.node_id != frame.node_id):
            self._expel(connection)
            return True
        return node is None

    def see_request(self, source: frames.Source, request: frames.Request | frames.Forward) -> None:
        """Act on a presenter's decision before the host does: it may remove that host."""
        key = source.client_id, request.session, request.serial
        new = source.presenter and self._replica.machine.reply_for(*key) is None
        if new and self.trust.decides(request.payload):
            self.news |= News.TRUST

    def has_untrusted_node(self) -> bool:
        """Whether a node that may not stay is still here, or at another bridge.

        A bridge that cannot save applies nothing, and would keep its nodes for ever. So those at
        other bridges count only for a while.
        """
        for connection in self._registry.nodes():
            is_own = connection.node is None or connection.node.node_id == self._replica.node_id
            if not (is_own or self.trust.admits(connection)):
                return True
        if all(map(self.trust.admits_elsewhere, self._routes.known_in(self._replica.epoch))):
            self._waits_elsewhere_until = None
            return False
        if self._waits_elsewhere_until is None:
            self._waits_elsewhere_until = self._loop.time() + 2 * LEAVE_SECONDS
        return self._loop.time() < self._waits_elsewhere_until

    def review_trust(self, *, any_out: bool = False) -> float | None:
        """Remove the nodes that may not stay. Returns when the next of them is due, if any."""
        if not (self.trust.is_restricted or self.trust.barred or any_out or self._is_any_leaving):
            return None
        now, deadlines = self._loop.time(), []
        for connection in self._registry.nodes():
            node = connection.node
            if node is None or node.node_id == self._replica.node_id:
                continue  # a relaying tab stays until a bridge is back
            leaves = not self.trust.admits(connection)
            overdue = node.leave_by is not None and node.leave_by <= now + _EARLY_SECONDS
            if leaves and (overdue or node.node_id not in self._replica.status.members):
                self._expel(connection)
                continue
            if leaves is not (node.leave_by is not None):
                node.leave_by = now + LEAVE_SECONDS if leaves else None
                self.news |= News.NODES
            if node.leave_by is not None:
                deadlines.append(node.leave_by)
        self._is_any_leaving = bool(deadlines)
        return min(deadlines, default=None)

    def _expel(self, connection: RelayConnection) -> None:
        node = connection.node
        if node is not None:
            self._registry.remove_node(connection)
            self.report_loss(node.node_id, died=False)
            self.news |= News.STATUS
        if not connection.out:
            code = "not_trusted"
            connection.send(frames.Error(code=code, message=CODES[code], fatal=False))
