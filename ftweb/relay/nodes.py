"""The nodes at this relay's sockets: their arrival, changes, loss and replacement.

1. A node is announced once per socket. If another node appears at the same socket, the first has
   died.
2. Each is told the present epoch (``enter``). A node of a lower epoch leaves that one for good, and
   says so (:mod:`ftweb.rejoin.departures`). A tab that relays does not send this.
3. A node that cannot join this epoch is told ``epoch_over``, and a new one replaces it.
4. Nodes that have gone are reported lost, also to the other bridges, at once.
5. A device that may not host (:mod:`ftweb.relay.trust`) is told ``not_trusted``, and stays a
   client. If its node is a member, the leader first gives its place to another, since a presenter
   may remove several phones at once. After LEAVE_SECONDS the node goes in any case: it may be the
   leader, and refuse. So the time starts when this relay sees the presenter's request.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from typing import Final

from ftweb.epochs import Fork
from ftweb.errors import CODES, FrameError
from ftweb.limits import SILENT_VOTER_SECONDS
from ftweb.protocol import frames
from ftweb.rejoin.departures import Departures
from ftweb.rejoin.life import EpochLife, NoEpochLife
from ftweb.rejoin.recall import RequestRecovery
from ftweb.relay.connection import SILENT, Connection, LocalNode, Registry
from ftweb.relay.directory import NodeDirectory
from ftweb.relay.identity import RelayInfo
from ftweb.relay.invitations import Elsewhere, Invitations
from ftweb.relay.links import Links
from ftweb.relay.losses import Losses
from ftweb.relay.requests import Requests
from ftweb.relay.trust import Trust
from ftweb.replica.admission import is_node_id
from ftweb.replica.replica import Replica

NODE_FRAMES: Final = frozenset(
    {frames.Raft, frames.NodeUp, frames.NodeUpdate, frames.NodeDown, frames.Recalled}
)
"""Frames that a client sends only on behalf of its node."""

LEAVE_SECONDS: Final = 10.0
"""A change of the voters takes a second, or a few while one of them does not answer."""


class Nodes:
    """See the rules above. ``changed`` is called when a node has come or gone."""

    def __init__(
        self,
        *,
        here: RelayInfo,
        replica: Replica,
        registry: Registry,
        links: Links,
        loop: asyncio.AbstractEventLoop,
        requests: Requests,
        life: EpochLife | NoEpochLife,
        to_own_node: Callable[[frames.Frame], None],
        changed: Callable[[], None],
    ) -> None:
        self._is_bridge = bool(here.bridge)
        self._replica = replica
        self._registry = registry
        self._links = links
        self._loop = loop
        self._requests = requests
        self._life = life
        self.trust = Trust(here.helpers, replica)
        self._changed = changed
        self.departures = Departures(
            wants=lambda left: replica.machine.lineage.wants(left),
            elsewhere=lambda: (one for state in links.routes.bridges for one in state.left),
        )
        self.recovery = RequestRecovery(forks=self._forks, take=life.recalled)
        self.losses = Losses(
            replica=replica,
            registry=registry,
            routes=links.routes,
            loop=loop,
            to_own_node=to_own_node,
        )
        self.directory = NodeDirectory(
            here=here,
            replica=replica,
            registry=registry,
            routes=links.routes,
            loop=loop,
            to_own_node=to_own_node,
            departures=self.departures,
            life=life,
        )
        self.invitations = Invitations(
            places=here.standbys,
            registry=registry,
            trust=self.trust,
            loop=loop,
            elsewhere=self._elsewhere,
        )
        self._entered = 0
        """The epoch last announced to all nodes."""
        self._deadlines: dict[str, asyncio.TimerHandle] = {}
        """Deadlines of the nodes that must leave (rule 5)."""

    def _elsewhere(self) -> Elsewhere:
        routes = self._links.routes
        tabs = [info for info in routes.known_in(self._replica.epoch) if info.kind == "tab"]
        return Elsewhere(bridges=len(routes.bridges), devices=len({tab.device_id for tab in tabs}))

    def up(self, connection: Connection, frame: frames.NodeUp) -> None:
        """A node runs behind this connection.

        Raises:
            FrameError: the id is malformed or taken, or this socket has announced too many nodes.
        """
        before = connection.node
        if before is not None and before.node_id == frame.node_id:
            self._news(connection, before, frame)
            self._enter(connection)
            return
        if not is_node_id(frame.node_id):
            raise FrameError("A node id must be printable.")
        connection.count_node_start(self._loop.time())
        if before is not None:
            self._registry.remove_node(connection)
            self.gone(before.node_id, died=True)
        node = LocalNode(
            node_id=frame.node_id,
            visible=frame.visible,
            since=self.directory.now(),
            epoch=frame.epoch,
            leads=frame.leads,
            reaches=frame.reaches,
        )
        taken = frame.node_id == self._replica.node_id
        taken |= self._links.routes.is_of_another(frame.node_id, connection.client_id)
        taken |= any(left.node == frame.node_id for left in self.departures.resigned(frame.epoch))
        members = self._replica.status.members
        taken |= not self.departures.claim_node(
            frame.node_id, connection.device_id, members=members
        )
        if taken or not self._registry.add_node(connection, node):
            raise FrameError("That node id is taken; mint a new one.", code="node_id_in_use")
        connection.renewing = ""
        self._links.routes.claimed_here(frame.node_id)
        node.left = frame.left
        self.departures.note(frame.node_id, frame.left)
        self._recall_from(connection, node)
        self.announce(at_once=True)
        self._enter(connection)
        self.losses.came(connection)
        self._changed()

    def update(self, connection: Connection, frame: frames.NodeUpdate) -> None:
        """A node reports a change.

        Raises:
            FrameError: there is no such node here.
        """
        node = connection.node
        if node is None and connection.renewing:
            if frame.epoch == self._replica.epoch:  # the old node has entered this epoch after all
                fields = {name: getattr(frame, name) for name in frame.__struct_fields__}
                self.up(connection, frames.NodeUp(**fields))
            return
        if node is None or node.node_id != frame.node_id:
            raise FrameError("node_update names a node that is not behind this socket.")
        self._news(connection, node, frame)

    def _news(
        self, connection: Connection, node: LocalNode, frame: frames.NodeUp | frames.NodeUpdate
    ) -> None:
        node.left = frame.left
        wanted = self.departures.note(node.node_id, frame.left)
        self._recall_from(connection, node)
        before, node.epoch = node.leads, frame.epoch
        covers = (node.visible, node.reaches) != (frame.visible, frame.reaches)
        node.reaches = frame.reaches
        if (node.visible, before) != (frame.visible, frame.leads) or wanted:
            node.visible, node.leads = frame.visible, frame.leads
            self.announce()
        if covers:
            self._changed()
        elif frame.leads != before or frame.left:
            self._life.review_soon()

    def _forks(self) -> Sequence[Fork] | None:
        """The forks of this bridge's branch; None in a tab, or if they are not known yet."""
        machine = self._replica.machine
        return machine.lineage.forks if self._is_bridge and machine.guid else None

    def recall(self) -> None:
        """Retry the recalls: the relay's replica may now know what to ask these nodes for."""
        for connection in self._registry.nodes():
            if connection.node is not None:
                self._recall_from(connection, connection.node)

    def _recall_from(self, connection: Connection, node: LocalNode) -> None:
        """What the present epoch lacks is known only once the bridge has left it too."""
        if node.left and node.left[-1].epoch != self._replica.epoch:
            self.recovery.note(connection, node.left)

    def down(self, connection: Connection, frame: frames.NodeDown) -> None:
        """A client reports that its node has ended."""
        node = connection.node
        if node is None or node.node_id != frame.node_id:
            self._reported(connection, frame)
            return
        self._links.broadcast(frame)
        self.departures.note(node.node_id, frame.left)
        stuck_in = frame.request
        if stuck_in is not None:
            self._requests.stuck(stuck_in, node.node_id)
        self._registry.remove_node(connection)
        self.gone(node.node_id, died=stuck_in is None and frame.reason != "leaving")
        self._changed()

    def _reported(self, connection: Connection, frame: frames.NodeDown) -> None:
        """A page reports where an earlier node of its tab ended. The socket of the page before a
        reload may still be open, but a duplicated tab must not speak for a node that runs."""
        if self._links.routes.is_of_another(frame.node_id, connection.client_id):
            return
        holder = self._registry.with_node(frame.node_id)
        if holder is not None:
            quiet = self._loop.time() - holder.last_heard > SILENT_VOTER_SECONDS
            if quiet and holder.device_id == connection.device_id:
                self.down(holder, frame)
                holder.wire.close(SILENT, "its tab has a newer page")
            return
        if self.departures.note_for_gone_node(connection.device_id, frame.node_id, frame.left):
            self.announce()
        self._life.review_soon()

    def gone(self, node_id: str, *, died: bool) -> None:
        """Report that a node is lost (rule 4)."""
        if died:
            self._requests.inflight.died(node_id)
        self._links.routes.released_here(node_id)
        self.losses.tell(node_id)
        self.announce(at_once=True)

    def close(self) -> None:
        """Stop the timers."""
        self.losses.close()
        self.directory.close()
        self.invitations.close()
        for ultimatum in self._deadlines.values():
            ultimatum.cancel()

    def announce(self, *, at_once: bool = False) -> None:
        """The nodes here have changed: tell the others."""
        self.directory.changed()
        self.invitations.changed()
        self._links.tell(at_once=at_once)

    # --- trust --------------------------------------------------------------------------------

    def refuse(self, connection: Connection, frame: frames.Frame) -> bool:
        """Whether to drop a frame because this client may not run a node (rule 5)."""
        if type(frame) not in NODE_FRAMES or self.trust.admits(connection):
            return False
        node = connection.node
        if isinstance(frame, frames.NodeUp) and (node is None or node.node_id != frame.node_id):
            self._expel(connection)
            return True
        return node is None

    def asked(self, source: frames.Source, request: frames.Request | frames.Forward) -> None:
        """Act on a presenter's decision before the host does: it may remove that host (rule 5)."""
        key = source.client_id, request.session, request.serial
        new = source.presenter and self._replica.machine.reply_for(*key) is None
        if new and self.trust.decides(request.payload):
            self.review()

    def review(self) -> None:
        """Apply rule 5 after a change of the helpers or the members."""
        if self.trust.helpers is None:
            return
        self.invitations.changed()
        for connection in self._registry.nodes():
            node = connection.node
            if node is None or node.node_id == self._replica.node_id:
                continue  # a relaying tab stays until a bridge is back
            leaves = not self.trust.admits(connection)
            if leaves and node.node_id not in self._replica.status.members:
                self._expel(connection)
            elif leaves is not node.leaving:
                node.leaving = leaves
                self.announce()
                self._set_deadline(node)

    def _set_deadline(self, node: LocalNode) -> None:
        before = self._deadlines.pop(node.node_id, None)
        if before is not None:
            before.cancel()
        if node.leaving:
            later = self._loop.call_later(LEAVE_SECONDS, self._enforce_deadline, node.node_id)
            self._deadlines[node.node_id] = later

    def _enforce_deadline(self, node_id: str) -> None:
        del self._deadlines[node_id]
        connection = self._registry.with_node(node_id)
        if connection is not None and connection.node is not None and connection.node.leaving:
            self._expel(connection)

    def _expel(self, connection: Connection) -> None:
        node = connection.node
        if node is not None:
            self._registry.remove_node(connection)
            self.gone(node.node_id, died=False)
            self._changed()
        code = "not_trusted"
        connection.send(frames.Error(code=code, message=CODES[code], fatal=False))

    # --- epochs -------------------------------------------------------------------------------

    def entered(self) -> None:
        """Announce the replica's epoch if it has changed (rule 2)."""
        if self._replica.epoch != self._entered:
            self._entered = self._replica.epoch
            for connection in self._registry.nodes():
                self._enter(connection)

    def _enter(self, connection: Connection) -> None:
        if self._is_bridge and self._replica.epoch:
            connection.send(frames.Enter(epoch=self._replica.epoch))

    def replace_all(self) -> None:
        """Replace all nodes that are not in the current epoch (rule 3)."""
        for connection in self._registry.nodes():
            node = connection.node
            if node is not None and node.epoch != self._replica.epoch:
                self.replace(connection, node)

    def replace(self, connection: Connection, node: LocalNode) -> None:
        """Tell a client to replace its node (rule 3)."""
        self._registry.remove_node(connection)
        self._links.routes.released_here(node.node_id)
        connection.renewing = node.node_id
        over = frames.Error(code="epoch_over", message=CODES["epoch_over"], fatal=False)
        connection.send(over)
        self.announce(at_once=True)
