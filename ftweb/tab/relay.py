"""Lets other tabs connect to this one when no bridge is left: the bridge's relay over data
channels.

- It is the same :class:`ftweb.relay.relay.Relay` with other wires. Frames pass through the net
  worker, which has the data channels.
- The relay that passed on the signals has vouched for the client, and encryption binds the client
  to the channel. So it shows a tab neither its token nor its keys, which only bridges may see.
- The tab's own node has a connection that ends in this process, so that requests reach the host in
  the usual way. The tab's page joins like all others.
- A text for many clients is posted once, with a list of their channels.
- No directory is sent in the first SETTLE_SECONDS: the others are still arriving, and nodes that
  are missing from a directory count as dead.
- The voters answer over their own channels, and may join here last of a whole class. So there is a
  quorum while the tab's node has one, whoever has joined.
- A client that says goodbye, or leaves while its channel is open, has gone to a bridge or to the
  next host. So its node is not lost.
- Frames are limited to the same rates as at a bridge (:mod:`ftweb.bridge.sockets.clients`). A
  channel cannot be read more slowly, so live values beyond theirs are dropped.
"""

from __future__ import annotations

import asyncio
import logging
from collections import defaultdict
from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from ftweb.app import Effect
from ftweb.app.host.provenance import ProofVerifier
from ftweb.app.machine.door import REFUSALS
from ftweb.errors import FrameError
from ftweb.limits import GUEST_FRAMES_PER_SECOND
from ftweb.protocol import codec, frames
from ftweb.relay.bucket import FrameRate
from ftweb.relay.changes import EarlierChanges
from ftweb.relay.connection import CLOSE_CODES, LocalNode, Registry, RelayConnection
from ftweb.relay.identity import RelayInfo
from ftweb.relay.news import News
from ftweb.relay.relay import Relay
from ftweb.relay.wire import Prepared
from ftweb.replica.replica import Replica
from ftweb.tab import messages
from ftweb.tab.directory import MergedDirectory
from ftweb.tab.merge import TabMerge

_log = logging.getLogger(__name__)

SETTLE_SECONDS: Final = 1.5
"""A page needs half a second to notice that the bridge is gone and to join here."""


class Outbox:
    """Collects what is written in one turn of the loop."""

    def __init__(
        self, loop: asyncio.AbstractEventLoop, tell: Callable[[messages.Outgoing], None]
    ) -> None:
        self._loop = loop
        self._tell = tell
        self._waiting: list[tuple[Prepared, list[str]]] = []

    def add(self, prepared: Prepared, link: str) -> None:
        """Queue a text for a link, keeping each link's order."""
        if self._waiting and self._waiting[-1][0] is prepared:
            self._waiting[-1][1].append(link)
            return
        if not self._waiting:
            self._loop.call_soon(self.flush)
        self._waiting.append((prepared, [link]))

    def flush(self) -> None:
        """Post the queued texts."""
        waiting, self._waiting = self._waiting, []
        for prepared, links in waiting:
            self._tell(messages.WireOut(links=links, text=prepared.text))

    def close(self, link: str, code: int) -> None:
        """Post the queued texts, then close a link."""
        self.flush()
        self._tell(messages.WireClose(link=link, code=code))


class TabWire:
    """A guest's :class:`ftweb.relay.wire.Wire`. The net worker bounds its backlog."""

    backlog = 0

    def __init__(self, link: str, relay: TabRelay) -> None:
        self._link = link
        self._relay = relay
        self.closing = False

    def write(self, prepared: Prepared) -> None:
        """Queue a frame."""
        if not self.closing:
            self._relay.outbox.add(prepared, self._link)

    def close(self, code: int, reason: str = "") -> None:
        """Flush the queued frames, then close."""
        if not self.closing:
            self.closing = True
            self._relay.disconnect(self._link, code)


class OwnWire:
    """The wire to the tab's own node, which needs only forwarded requests."""

    backlog = 0
    closing = False

    def __init__(self, replica: Replica) -> None:
        self._replica = replica

    def write(self, prepared: Prepared) -> None:
        """Pass on a request; drop other frames."""
        if prepared.text.startswith('{"type":"forward"'):
            self._replica.receive(codec.decode(prepared.text))

    def close(self, code: int, reason: str = "") -> None:
        """Do nothing: this wire never closes."""


class TabRelay(Relay):
    """Serves guests over data channels.

    Args:
        replica: the tab's own replica.
        directory: takes the relay's directory for that replica.
        loop: runs the timers.
        welcome: a bridge's welcome, which describes the server and this tab's client.
        outbox: posts to the net worker.
        senders: reads who has made a request.
        trusted: the presenter decides which devices may run a node.
        continues: the app goes on without a quorum.
        earlier: the changes that guests may have missed.
    """

    def __init__(
        self,
        *,
        replica: Replica,
        directory: MergedDirectory,
        loop: asyncio.AbstractEventLoop,
        welcome: frames.Welcome,
        outbox: Outbox,
        senders: ProofVerifier,
        trusted: bool = False,
        continues: bool = False,
        earlier: EarlierChanges | None = None,
    ) -> None:
        self.outbox = outbox
        self._merged = directory
        self._own_client = welcome.client_id
        self._found: list[frames.BridgeAddress] = []
        self._opened: dict[str, messages.WireOpen] = {}
        self._joined: dict[str, RelayConnection] = {}
        self._rates: defaultdict[str, FrameRate] = defaultdict(FrameRate)
        super().__init__(
            info=RelayInfo(
                bridge="",
                device_id=welcome.device_id,
                name=replica.machine.name,
                guid=replica.machine.guid,
                bundle=replica.machine.bundle,
                runtime_url=welcome.runtime,
                join_url="",
                helpers=() if trusted else None,
            ),
            replica=replica,
            registry=Registry(),
            loop=loop,
            provisional=continues,  # a bridge may have gone on without these replies
            frames_per_second=GUEST_FRAMES_PER_SECOND,
            earlier=earlier,
        )
        self._merge = TabMerge(replica, self._requests, senders, loop)
        self._own = LocalNode(node_id=replica.node_id, visible=True, since=0.0)
        own = RelayConnection(
            wire=OwnWire(replica),
            client_id=f"node {replica.node_id}",
            device_id=welcome.device_id,
            presenter=False,
            local=False,
            last_heard=loop.time(),
        )
        self._registry.add(own)
        self._registry.add_node(own, self._own)

    @property
    def empty(self) -> bool:
        """Whether the relay has no clients."""
        return not self._opened

    def close(self) -> None:
        self._merge.close()
        super().close()

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        super().on_applied(index, effects)
        self._merge.on_applied(effects)

    def _handle(self, connection: RelayConnection, frame: frames.Frame, text: str) -> None:
        if type(frame) is not frames.Recalled:
            super()._handle(connection, frame, text)
        elif self._found or frame.entries:
            pass  # it is for a bridge
        elif self._nodes.trust.admits(connection):  # it could forge as much if it hosted
            self._merge.add(connection, frame)

    def _send_directory(self) -> None:
        """Pass the directory to the tab's own node, with the presenters' devices marked.

        So the teacher's remote stays a member. Only this tab believes that, since it has vouched
        for its guests itself.
        """
        directory = self._directory.send(None, self.departures.list_needed([]))
        presenters = {page.device_id for page in self._registry if page.presenter}
        replace = msgspec.structs.replace
        nodes = [replace(one, presenter=one.device_id in presenters) for one in directory.nodes]
        self._merged.of_relay(replace(directory, nodes=nodes))

    def _describe_status(self) -> frames.Status:
        status, own = super()._describe_status(), self._replica.status
        quorum = status.quorum or (own.hosting and own.quorum)
        return msgspec.structs.replace(status, bridges=self._found, quorum=quorum)

    # --- the net worker's messages ------------------------------------------------------------

    def on_channel_opened(self, message: messages.WireOpen) -> None:
        """Admit a tab that wants to join over its channel."""
        self.on_channel_closed(message.link, lost=False)
        self._opened[message.link] = message

    def on_channel_frame(self, link: str, text: str) -> None:
        """Handle a frame that came over a channel."""
        opened = self._opened.get(link)
        if opened is None:
            return
        connection = self._joined.get(link)
        try:
            has_node = connection is not None and connection.node is not None
            if not text.startswith(codec.LIVE):
                self._rates[link].count(self._loop.time(), replica=has_node)
            elif not self._rates[link].admits_live(self._loop.time()):
                return
            frame = codec.decode(text)
            if connection is None:
                self._join(opened, frame)
                return
            connection.last_heard = self._loop.time()
            if not self._of_own_node(connection, frame):
                self.receive(connection, frame, text)
        except FrameError as error:
            _log.warning("Closed the channel of client %s: %s", opened.client_id, error)
            wire = TabWire(link, self) if connection is None else connection.wire
            wire.write(Prepared(codec.encode(frames.Error(code=error.code, message=error.message))))
            wire.close(CLOSE_CODES.get(error.code, 4400), error.code)

    def on_channel_closed(self, link: str, *, lost: bool) -> None:
        """Remove a client that has left, or whose channel has died.

        Args:
            link: names the channel.
            lost: the channel has died, so the tab is presumed gone.
        """
        self._opened.pop(link, None)
        if lost:
            self._rates.pop(link, None)
        connection = self._joined.pop(link, None)
        if connection is None:
            return
        node = connection.node
        if node is not None and (connection.leaving or not lost):
            self.on_node_moved(node.node_id)
        self.leave(connection)

    def found_bridges(self, found: list[frames.BridgeAddress]) -> None:
        """Send the clients to the bridges that the net worker has found."""
        self._found = found
        self._presence.sees_all = not found
        self.announce(News.STATUS)

    def _join(self, opened: messages.WireOpen, frame: frames.Frame) -> None:
        if not isinstance(frame, frames.Hello):
            raise FrameError("The first frame must be a hello.")
        if not opened.presenter and (code := self.door.refusal(opened.device_id, None)):
            raise FrameError(REFUSALS[code], code=code)
        connection = RelayConnection(
            wire=TabWire(opened.link, self),
            client_id=opened.client_id,
            device_id=opened.device_id,
            presenter=opened.presenter,
            addresses=opened.addresses,
            local=False,
            last_heard=self._loop.time(),
        )
        self._joined[opened.link] = connection
        self.join(connection, frame)

    def disconnect(self, link: str, code: int) -> None:
        """Close a guest's channel."""
        self.outbox.close(link, code)
        # Deferred: the relay may be in the middle of a broadcast.
        self._loop.call_soon(lambda: self.on_channel_closed(link, lost=True))

    def _of_own_node(self, connection: RelayConnection, frame: frames.Frame) -> bool:
        """Intercept our page's frames about our node, which is already registered."""
        if connection.client_id != self._own_client:
            return False
        match frame:
            case frames.NodeUp() | frames.NodeUpdate():
                self._own.visible = frame.visible
                return True
            case _:
                return isinstance(frame, frames.NodeDown)
