"""Passes each frame from a client on to where it belongs, and tells clients what has changed.

This is what a bridge (:mod:`ftweb.relay.bridge_relay`) shares with a tab that serves others
(:mod:`ftweb.tab.relay`).

- **Consensus** frames go to their addressee. A frame is dropped if it names a sender other than
  the socket's node, or another epoch. So is a leader's message from a node that may not lead
  (:mod:`ftweb.raft.membership`).
- **Requests** go to the host, wherever it is (:mod:`ftweb.relay.requests`). While the state
  restricts hosting, they wait until no other device has a node (:mod:`ftweb.relay.trust`).
- **Signals** go from client to client (:mod:`ftweb.relay.signaling`).
- **Live values** go to the clients that watch them (:mod:`ftweb.relay.live`).
- The **door** decides who may stay (:mod:`ftweb.relay.door`). When it changes, those who do get
  their welcome again.
- The host is told who **comes and goes**, if the app asks (:mod:`ftweb.relay.presence`).
- Clients are told what the replica has applied (:mod:`ftweb.relay.stream`) and which host it knows.
  A host that cannot be reached does not count.
"""

from __future__ import annotations

import asyncio
import math
from abc import abstractmethod
from collections.abc import Sequence
from typing import Final

from ftweb.alarm import Alarm
from ftweb.app import Effect, Replied
from ftweb.app.host.provenance import ProofVerifier
from ftweb.app.machine.door import DoorState
from ftweb.app.machine.lineage import OpenEpoch
from ftweb.errors import FrameError
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.rejoin import tab_epochs
from ftweb.relay import redundancy as cover
from ftweb.relay import signaling
from ftweb.relay.changes import EarlierChanges
from ftweb.relay.connection import REPLACED, Registry, RelayConnection
from ftweb.relay.directory import NodeDirectory
from ftweb.relay.door import DoorWatch
from ftweb.relay.identity import Hosting, RelayInfo, participants, welcome
from ftweb.relay.links import Links
from ftweb.relay.live.clients import LiveClients
from ftweb.relay.news import News
from ftweb.relay.nodes import NODE_FRAMES, Nodes
from ftweb.relay.notices import Board
from ftweb.relay.presence import PresenceWatch
from ftweb.relay.reach import Reach
from ftweb.relay.requests import HeldRequests, Requests
from ftweb.relay.rounds import Rounds
from ftweb.relay.stream import Stream
from ftweb.replica.interface import Listener, NodeStatus
from ftweb.replica.replica import Replica

LEADER_MESSAGES: Final = ("append_entries", "install_snapshot")
"""Consensus messages that a newcomer must take on trust, since it does not know the members."""

_WHILE_LEAVING: Final = NODE_FRAMES | {frames.Ping, frames.Bye}
"""What a client that is shut out may still send."""


class Relay(Listener):
    """Routes frames, and listens to its own replica.

    Args:
        links: to other bridges, if any.
        verifier: checks the proofs of the door's orders.
        provisional: mark every reply so, since only memory holds it.
        frames_per_second: how many changes it may send to all clients together.
        earlier: the changes that the replica has applied before this relay began.
    """

    def __init__(
        self,
        *,
        info: RelayInfo,
        replica: Replica,
        registry: Registry,
        loop: asyncio.AbstractEventLoop,
        links: Links | None = None,
        verifier: ProofVerifier | None = None,
        provisional: bool = False,
        frames_per_second: float = math.inf,
        earlier: EarlierChanges | None = None,
    ) -> None:
        self.info = info
        self.board = Board()
        self._replica = replica
        self._registry = registry
        self._loop = loop
        self._links = links
        self._stream = Stream(
            registry=registry,
            loop=loop,
            provisional=provisional,
            frames_per_second=frames_per_second,
        )
        self.reach = Reach(replica=replica, registry=registry, links=links)
        self._rounds = Rounds(self.reach, registry, loop)
        self._requests = Requests(
            stream=self._stream, replica=replica, reach=self.reach, rounds=self._rounds
        )
        self.inflight = self._requests.inflight
        self._awaiting_trust = HeldRequests()
        self._directory = NodeDirectory(
            info=info, replica=replica, registry=registry, routes=self.reach.routes, loop=loop
        )
        self._nodes = Nodes(
            info=info,
            replica=replica,
            registry=registry,
            routes=self.reach.routes,
            loop=loop,
            directory=self._directory,
            inflight=self.inflight,
        )
        self.departures, self.trust = self._nodes.departures, self._nodes.trust
        self._door = DoorWatch(
            known=info.door, replica=replica, registry=registry, verifier=verifier
        )
        self.trust.is_ordered = self.door.restricts_hosting
        self.trust.follow_log()
        self._presence = PresenceWatch(
            replica=replica,
            registry=registry,
            reach=self.reach,
            requests=self._requests,
            loop=loop,
            is_bridge=bool(info.bridge),
        )
        self._live = LiveClients(replica=replica, reach=self.reach, links=links, loop=loop)
        self._directory_alarm = Alarm(loop, self._send_directory)
        self._deadline_alarm = Alarm(loop, lambda: self.announce(News.TRUST))
        self._leader: tuple[int, int, str | None] = (0, 0, None)
        self._helpers = replica.machine.helpers
        self._provisional = False
        self._open_epochs: list[OpenEpoch] = []
        self.hosting = Hosting(epoch=0, term=0, host=None, quorum=False)
        self._stream.on_restored(replica.epoch, replica.machine, earlier)
        self._directory_alarm.set(0.0)

    @property
    def door(self) -> DoorState:
        """Who gets in, as far as this relay knows."""
        return self._door.door

    def close(self) -> None:
        """Stop the timers."""
        self._directory_alarm.cancel()
        self._deadline_alarm.cancel()
        self._stream.close()
        self._rounds.close()
        self._presence.close()
        self._live.close()
        self._nodes.losses.close()

    # --- clients ------------------------------------------------------------------------------

    def join(self, connection: RelayConnection, hello: frames.Hello) -> None:
        """Add a client, and close its older connection if it has one."""
        connection.came_from = hello.epoch, hello.state_index
        older = self._registry.add(connection)
        if older is not None:
            self._live.leave(older)
            older.wire.close(REPLACED, "replaced by a newer connection")
        self._welcome(connection)
        self._stream.join(connection, hello)
        self._presence.review_soon()
        self._came_or_went(connection)

    def _welcome(self, connection: RelayConnection) -> None:
        node_id, time = self._replica.node_id, self._replica.time.for_clients()
        door = self._door.describe(connection, self.reach.routes)
        connection.send(
            welcome(
                self.info,
                connection,
                node_id=node_id,
                time=time,
                door=door,
                notices=self.board.shown,
                may_host=self.trust.admits(connection),
                topics=self._live.topics,
            )
        )

    def leave(self, connection: RelayConnection) -> None:
        """Remove a client whose connection has ended."""
        self._live.leave(connection)
        if not self._registry.remove(connection):
            return  # another one has taken its place
        if connection.node is not None:
            died = not (connection.leaving or connection.gave_up)
            self._nodes.report_loss(connection.node.node_id, died=died)
        self._presence.review_soon()
        self._came_or_went(connection)

    def _came_or_went(self, connection: RelayConnection) -> None:
        self.announce(News.CLIENTS | News.STATUS)

    def receive(self, connection: RelayConnection, frame: frames.Frame, text: str) -> None:
        """Handle a frame from a client that has joined.

        Raises:
            FrameError: it may not send that.
        """
        if connection.out and type(frame) not in _WHILE_LEAVING:
            return
        if type(frame) is frames.Live:
            self._live.receive(connection, frame)
            return
        try:
            if not self._nodes.refuse(connection, frame):
                self._handle(connection, frame, text)
        finally:
            if self._nodes.news:
                self.announce()

    def _handle(self, connection: RelayConnection, frame: frames.Frame, text: str) -> None:
        match frame:
            case frames.Raft():
                if self._is_current(connection, frame):
                    self._pass_on(connection, frame, text)
            case frames.Request():
                if self._requests.is_valid(connection, frame):
                    self._request(connection, frame, text)
                self._see_request(connection.source, frame)
            case frames.OpenSession():
                self._requests.open_session(connection)
            case frames.Ping(requests=frames.OwnRequests() as asked):
                if (missing := self._stream.find_missing(connection, asked)) is not None:
                    connection.send(frames.Pong(n=frame.n, missing=missing))
            case frames.Ping():
                connection.rtt = frame.rtt
                connection.send(frames.Pong(n=frame.n, time=self._replica.time.for_clients()))
            case frames.Resync():
                self._stream.resync(connection)
            case frames.NodeUp() | frames.NodeUpdate():
                self._nodes.report(connection, frame)
            case frames.NodeDown():
                if self._nodes.down(connection, frame) and self._links is not None:
                    self._links.broadcast(frame)
            case frames.Signal():
                signaling.route(frame, connection, self._registry, self._links)
            case frames.Bye():
                connection.leaving = True
                connection.wire.close(1000, "bye")
            case frames.Pong() | frames.Continue() | frames.Answer():
                pass  # only a bridge acts on the last two
            case _:
                raise FrameError(f"A client may not send a {frame.__struct_config__.tag} frame.")

    def _request(self, connection: RelayConnection, request: frames.Request, text: str) -> None:
        if self._awaits_trust():
            self._awaiting_trust.add(connection, request, text)
        else:
            self._release_awaiting_trust()
            self._requests.forward(connection, request)

    def _awaits_trust(self) -> bool:
        """Whether a request would now reach a device from which the state keeps it."""
        return self.trust.is_requested and self._nodes.has_untrusted_node()

    def _release_awaiting_trust(self) -> None:
        if not self._awaiting_trust or self._awaits_trust():
            return
        for connection, request, text in self._awaiting_trust.take():
            # A client that has reconnected repeats its own.
            if self._registry.client(connection.client_id) is connection and not connection.out:
                self._request(connection, request, text)

    def _see_request(self, source: frames.Source, request: frames.Request | frames.Forward) -> None:
        self._nodes.see_request(source, request)
        if self._door.see(source, request):
            self.announce(News.DOOR)

    def on_node_moved(self, node_id: str) -> None:
        """Drop a node that has appeared at another relay, since its socket here is stale."""
        self._nodes.on_node_moved(node_id)
        self.announce()

    # --- consensus ----------------------------------------------------------------------------

    def _is_current(self, connection: RelayConnection, frame: frames.Raft) -> bool:
        """Whether a node's frame belongs to this epoch's consensus."""
        node = connection.node
        if frame.epoch != self._replica.epoch:
            leads = node is not None and node.leads and node.leads.epoch == frame.epoch
            if frame.epoch > self._replica.epoch and node is not None and not leads:
                self._nodes.replace(connection, node)  # it cannot go back to this epoch
            return False  # fenced: from a history that has been replaced
        if node is None or node.node_id != frame.sender:
            raise FrameError("A node may send consensus frames only after its node_up, as itself.")
        return frame.kind != tab_epochs.STRANDED

    def _pass_on(self, connection: RelayConnection, frame: frames.Raft, text: str) -> None:
        if frame.to == self._replica.node_id:
            self._to_own_node(frame)
        elif frame.kind not in LEADER_MESSAGES or self._may_lead(frame.sender):
            self.reach.send(frame.to, text)
            self._replica.overhear(frame)

    def _to_own_node(self, frame: frames.Raft) -> None:
        self._replica.receive(frame)

    def _may_lead(self, node_id: str) -> bool:
        """Whether a node may lead. Any may if the replica has stopped, and so is out of date."""
        replica = self._replica
        return replica.status.failed or replica.node.membership.may_lead(NodeId(node_id))

    # --- the replica's listener ---------------------------------------------------------------

    def send(self, frame: frames.Frame) -> None:
        if isinstance(frame, frames.Raft):
            self.reach.send(frame.to, codec.encode(frame))

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        if self.trust.follow_state():
            self._announce_restriction()
        self._stream.on_applied(index, effects)
        for effect in effects:
            if type(effect) is Replied:
                self._requests.on_replied(effect)
        self._presence.ensure_running()
        if self._door.follow_replica():
            self.announce(News.DOOR)
        machine = self._replica.machine
        if machine.agenda.topics is not self._live.topics:
            self._follow_topics()
        elif self._live.topics:
            self._live.on_applied(effects)
        if machine.helpers is not self._helpers:
            self.announce(News.TRUST | News.STATUS)
        elif machine.lineage.provisional != self._provisional:
            self.announce(News.STATUS)
        if machine.lineage.open_epochs != self._open_epochs:
            self._open_epochs = list(machine.lineage.open_epochs)
            self._pass_on_departures()

    def _announce_restriction(self) -> None:
        self._welcome_again()
        # The status comes first. A page that is refused without it takes itself for barred.
        self.announce(News.STATUS)
        self.announce(News.TRUST)

    def _follow_topics(self) -> None:
        if self._live.follow_replica():
            self._welcome_again()

    def _pass_on_departures(self) -> None:
        """Send the directory if the epoch needs reports of departures that this relay has.

        A longer log names other voters, whose reports may have come before they were needed.
        """
        if self.departures.list_needed(self.reach.routes.bridges):
            self.announce(News.NODES)

    def on_restored(self) -> None:
        if self._door.follow_replica():  # first, so that nobody who is shut out gets the state
            self.announce(News.DOOR)
        if self.trust.follow_log():
            self._announce_restriction()
        self._stream.on_restored(self._replica.epoch, self._replica.machine)
        for replied in self._requests.answered_in_snapshot():
            if not self._holds(replied.client_id):
                self._stream.release_reply(replied)
                self._requests.on_replied(replied)
        for left in self._replica.retained.positions:
            self.departures.record_own_reports(left.node, [left])
        self._presence.on_restored()
        self._follow_topics()
        # A new epoch may have come with a new node.
        self.announce(News.TRUST | News.STATUS | News.NODES | News.URGENT)

    def _holds(self, client_id: str) -> bool:
        """Whether a client's requests have to wait."""
        return False

    def status(self, status: NodeStatus) -> None:
        before, self._leader = self._leader, (status.epoch, status.term, status.leader_id)
        nodes = News.NONE if before == self._leader else News.NODES  # the leader needs a directory
        self.announce(News.TRUST | News.STATUS | nodes)

    def on_refused(self, sender: str, error: FrameError) -> None:
        super().on_refused(sender, error)
        connection = self._registry.with_node(sender)
        if connection is not None:
            connection.fail(error.code, error.message)

    # --- news ---------------------------------------------------------------------------------

    def announce(self, news: News = News.NONE) -> News:
        """Tell everybody whom a change concerns, together with what :class:`Nodes` has marked.

        Returns:
            All that has changed, with its consequences.
        """
        if News.DOOR in news:
            self._door_changed()
            news |= News.TRUST
        any_out = bool(self._door.leaving)
        reviews = News.TRUST in news | self._nodes.news
        if reviews and (due := self._nodes.review_trust(any_out=any_out)):
            self._deadline_alarm.set_by(due)
        if any_out:
            self._door.disconnect()
        news |= self._nodes.take_news()
        if news & (News.NODES | News.BRIDGES):
            self._directory_alarm.set_if_idle(self._directory.wait())
        if News.STATUS in news:
            news |= self._send_status()
        self._release_awaiting_trust()
        return news

    def _door_changed(self) -> None:
        if self.trust.is_ordered != self.door.restricts_hosting:
            self.trust.is_ordered = self.door.restricts_hosting
            self._nodes.news |= News.STATUS | News.HOSTING
        self._door.shut_out()
        for connection in self._door.leaving:
            self._live.leave(connection)
        self._welcome_again()

    def _welcome_again(self) -> None:
        for connection in self._registry:
            if not connection.out:
                self._welcome(connection)

    @abstractmethod
    def _send_directory(self) -> None:
        """Tell the leader and the relay's own node which nodes can be reached."""

    def _send_status(self) -> News:
        """Tell clients who hosts, and who is there."""
        machine = self._replica.machine
        self._provisional, self._helpers = machine.lineage.provisional, machine.helpers
        status = self._describe_status()
        self._stream.status(status, way=self.reach.way_to_host())
        before, self.hosting = (
            self.hosting,
            Hosting(epoch=status.epoch, term=status.term, host=status.host, quorum=status.quorum),
        )
        return News.NONE if before == self.hosting else News.HOST

    def _describe_status(self) -> frames.Status:
        status, reach, registry = self._replica.status, self.reach, self._registry
        others, helpers = reach.routes.partners, self.trust.helpers
        native = reach.list_native_nodes()  # pages would try to open data channels to them
        return frames.Status(
            epoch=status.epoch,
            term=status.term,
            host=reach.host(),
            successors=[node for node in status.successors if node not in native],
            quorum=reach.has_quorum(),
            participants=participants(registry, others),
            presenters=registry.presenters + sum(other.presenters for other in others),
            provisional=self._provisional,
            helpers=None if helpers is None else list(helpers),
            standbys=reach.standbys() if self.info.standbys else 0,
            awake=cover.awake_standbys(status, reach),
        )
