"""Passes each frame on to where it belongs.

1. **Consensus** frames go to their addressee: the bridge's own replica, a node at one of its
   sockets, or a node at another bridge, over a link. A frame is dropped if it names a sender other
   than the socket's node, or another epoch. So is a leader's message from a node that may not lead
   (:mod:`ftweb.raft.membership`). A leader that sends a forged request is disconnected and
   overruled (:mod:`ftweb.relay.proof_filter`). A replica without an epoch takes the first one that
   it hears from.
2. **Requests** go to the host, wherever it is (:mod:`ftweb.relay.requests`).
3. :mod:`ftweb.relay.directory` tells nodes here, and over links, **who can be reached**.
4. **Signals** go from client to client (:mod:`ftweb.relay.signaling`).
5. Clients are told what the replica has applied (:mod:`ftweb.relay.stream`) and which host it
   knows. A host that cannot be reached does not count.
6. A frame is either delivered here or passed on, and a link carries it once. If a request still
   arrives twice, its session makes sure that it takes effect once.
7. Nodes at bridges in another epoch cannot be reached, since they belong to another history.
   :mod:`ftweb.rejoin.life` deals with that.
8. Counting heads takes time in proportion to all clients. So in a crowd it is done at most
   STATUS_PER_SECOND times a second, not for each client and each report. Losses do not wait.
"""

from __future__ import annotations

import asyncio
import dataclasses
import logging
from collections.abc import Callable, Mapping, Sequence
from typing import Final

import msgspec

from ftweb.app import Effect, Replied, Sent
from ftweb.app.provenance import ProofVerifier
from ftweb.epochs import Summary
from ftweb.errors import FrameError
from ftweb.limits import LINK_DEVICES, STATUS_PER_SECOND
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.rejoin import tab_epochs
from ftweb.rejoin.life import EpochLife, NoEpochLife
from ftweb.relay import cover, links, signaling
from ftweb.relay.balance import Balance
from ftweb.relay.connection import CLOSE_CODES, REPLACED, Connection, Registry
from ftweb.relay.disputes import Disputes
from ftweb.relay.early import EarlyReplies
from ftweb.relay.identity import DEVICE_CHARS, Hosting, RelayInfo, bridges, participants, welcome
from ftweb.relay.nodes import Nodes
from ftweb.relay.proof_filter import ProofFilter
from ftweb.relay.reach import Reach
from ftweb.relay.requests import Requests
from ftweb.relay.silence import CHECK_SECONDS
from ftweb.relay.stream import Stream
from ftweb.replica.checker import OBJECTION
from ftweb.replica.interface import Listener, NodeStatus
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)


LEADER_MESSAGES: Final = ("append_entries", "install_snapshot")
"""Consensus messages that a newcomer must take on trust, since it does not know the members."""

CROWD: Final = 100
"""Rule 8 applies above this many clients at a linked bridge, and always with many bridges."""


class Relay(Listener, links.LinkListener):
    """Routes frames, and listens to its own replica.

    Args:
        life: begins and joins epochs; None in a tab.
        verifier: checks who has sent requests; None in a tab.
        to_own_node: delivers a frame to the relay's node; ``replica.receive`` by default.
        on_hosting: called when the host or the quorum changes.
        on_links: called when anything about the other bridges changes.
    """

    def __init__(
        self,
        *,
        here: RelayInfo,
        replica: Replica,
        registry: Registry,
        loop: asyncio.AbstractEventLoop,
        life: EpochLife | None = None,
        verifier: ProofVerifier | None = None,
        to_own_node: Callable[[frames.Frame], None] | None = None,
        on_hosting: Callable[[Hosting], None] = lambda hosting: None,
        on_links: Callable[[], None] = lambda: None,
    ) -> None:
        self._here = here
        self._replica = replica
        self._registry = registry
        self._life = life or NoEpochLife()
        self._proofs = ProofFilter(replica, verifier)
        self._give_own_node = to_own_node or replica.receive
        self._on_hosting = on_hosting
        self._on_links = on_links
        self._loop = loop
        self._review_timer: asyncio.TimerHandle | None = None
        # A tab's replies exist only in memory, and a bridge may have gone on without them.
        self._stream = Stream(registry=registry, loop=loop, unsure=here.continues and not life)
        self.links = links.Links(bridge=here.bridge, start=here.start, loop=loop, listener=self)
        self.reach = Reach(replica=replica, registry=registry, links=self.links)
        self._helpers = replica.machine.helpers
        self._requests = Requests(
            stream=self._stream,
            replica=replica,
            reach=self.reach,
            life=self._life,
            verifier=verifier,
        )
        self.inflight = self._requests.inflight
        self.early = EarlyReplies(replica, self._stream, self.inflight)
        self._nodes = Nodes(
            here=here,
            replica=replica,
            registry=registry,
            links=self.links,
            loop=loop,
            requests=self._requests,
            life=self._life,
            to_own_node=self._to_own_node,
            changed=self._tell_hosting,
        )
        self.departures, self.trust = self._nodes.departures, self._nodes.trust
        self._disputes = self._make_referee(life)
        self.balance = Balance(
            registry=registry, own=here.bridge, loop=loop, links=self.links, replica=replica
        )
        self._leader: tuple[int, int, str | None] = (0, 0, None)
        self._provisional = False
        self._found: list[frames.BridgeAddress] = []
        """Bridges that a tab has found."""
        self.hosting = Hosting(epoch=0, term=0, host=None, quorum=False)
        self._stream.restored(replica.epoch, replica.machine)
        self._nodes.directory.changed()
        self._silence_timer = loop.call_later(CHECK_SECONDS, self._check_silence) if life else None
        self._life.attach(self)

    def _make_referee(self, life: EpochLife | None) -> Disputes | None:
        """Only at a bridge, with active replication."""
        checker = self._replica.checker
        if checker is None or life is None:
            return None
        checker.arbiter = referee = Disputes(
            replica=self._replica,
            registry=self._registry,
            directory=self._nodes.directory,
            inflight=self.inflight,
            loop=self._loop,
            life=life,
        )
        return referee

    def close(self) -> None:
        """Stop the timers, close the links."""
        if self._disputes is not None:
            self._disputes.close()
        for timer in (self._review_timer, self._silence_timer):
            if timer is not None:
                timer.cancel()
        self._life.close()
        self._stream.close()
        self._nodes.close()
        self.links.close()

    # --- clients ------------------------------------------------------------------------------

    def join(self, connection: Connection, hello: frames.Hello) -> None:
        """Add a client, and close its older connection if it has one."""
        older = self._registry.add(connection)
        if older is not None:
            older.wire.close(REPLACED, "replaced by a newer connection")
        connection.send(welcome(self._here, connection, node_id=self._replica.node_id))
        self._stream.join(connection, hello)
        self._came_or_went(connection)

    def leave(self, connection: Connection) -> None:
        """A client's connection has ended."""
        self._nodes.invitations.leave(connection)
        if not self._registry.remove(connection):
            return  # another one has taken its place
        node = connection.node
        if node is not None:
            if connection.leaving:
                self.links.broadcast(frames.NodeDown(node_id=node.node_id, reason="leaving"))
            died = not (connection.leaving or connection.gave_up)
            self._nodes.gone(node.node_id, died=died)
        self._came_or_went(connection)

    def _came_or_went(self, connection: Connection) -> None:
        crowd = self.links.many or (self.links.routes.size > 1 and len(self._registry) > CROWD)
        if crowd and connection.node is None:
            self._review_soon()
            self.links.tell_head_count()
        else:
            self._tell_hosting()
            self.links.tell()

    def received(self, connection: Connection, frame: frames.Frame, text: str) -> None:
        """A client that has joined sent a frame.

        Raises:
            FrameError: it may not send that.
        """
        if self._nodes.refuse(connection, frame):
            return
        match frame:
            case frames.Raft():
                self._from_node(connection, frame, text)
            case frames.Request():
                self._requests.request(connection, frame, text)
                self._nodes.asked(connection.source, frame)
            case frames.OpenSession():
                self._requests.open_session(connection)
            case frames.Ping():
                connection.rtt = frame.rtt
                connection.send(frames.Pong(n=frame.n))
            case frames.Pong():
                pass
            case frames.Resync():
                self._stream.resync(connection)
            case frames.Continue():
                if connection.presenter:
                    self._life.stop_waiting()
            case frames.Volunteer() if self._here.bridge:  # a tab has no Python to give
                self._nodes.invitations.volunteer(connection, frame)
            case frames.NodeUp():
                self._nodes.up(connection, frame)
            case frames.NodeUpdate():
                self._nodes.update(connection, frame)
            case frames.NodeDown():
                self._nodes.down(connection, frame)
            case frames.Recalled():
                self._nodes.recovery.recalled(connection, frame)
            case frames.Signal():
                signaling.route(frame, connection, self._registry, self.links)
            case frames.Bye():
                connection.leaving = True
                connection.wire.close(1000, "bye")
            case _:
                raise FrameError(f"A client may not send a {frame.__struct_config__.tag} frame.")

    # --- consensus ----------------------------------------------------------------------------

    def send(self, frame: frames.Frame) -> None:
        if isinstance(frame, frames.Raft):
            self.reach.send(frame.to, codec.encode(frame))

    def _to_own_node(self, frame: frames.Frame) -> None:
        if not self._replica.status.failed:  # or they would pile up there
            if type(frame) is frames.Raft and self._here.ack == "leader":
                self.early.see(frame)
            self._give_own_node(frame)

    def _from_node(self, connection: Connection, frame: frames.Raft, text: str) -> None:
        node = connection.node
        if frame.epoch != self._replica.epoch:
            leads = node is not None and node.leads and node.leads.epoch == frame.epoch
            if frame.epoch > self._replica.epoch and node is not None and not leads:
                self._nodes.replace(connection, node)  # it cannot go back to this epoch
            return  # fenced: from a history that has been replaced
        if node is None or node.node_id != frame.sender:
            raise FrameError("A node may send consensus frames only after its node_up, as itself.")
        if frame.kind in tab_epochs.KINDS:
            return
        if (signed := self._proofs.before_forgery(frame)) is not None:
            self._forged(connection, signed)
        elif self._disputes is not None and frame.kind == OBJECTION:
            self._disputes.objection(frame.sender)
        elif frame.to == self._replica.node_id:
            self._to_own_node(frame)
        elif frame.kind not in LEADER_MESSAGES or self._may_lead(frame.sender):
            self.reach.send(frame.to, text)

    def _forged(self, connection: Connection, signed: frames.Raft) -> None:
        """Refuse entries with a forged request. Their sender may only have inherited it, so it gets
        no error: that would fail its page's own requests."""
        _log.warning("Node %a sent a request that was never made.", signed.sender[:8])
        if self._may_lead(signed.sender):
            self._to_own_node(signed)
            self._life.overrule()
        connection.wire.close(CLOSE_CODES["bad_proof"], "bad_proof")

    def _may_lead(self, node_id: str) -> bool:
        """A stopped replica's membership is out of date, so it lets any node lead."""
        replica = self._replica
        return replica.status.failed or replica.node.membership.may_lead(NodeId(node_id))

    def _check_silence(self) -> None:
        self._silence_timer = self._loop.call_later(CHECK_SECONDS, self._check_silence)
        silence = self.reach.silence
        quiet, silent = silence.quiet, silence.silent
        self.reach.check_silence(self._loop.time())
        if silence.silent != silent:
            self._tell_hosting()
        elif silence.quiet != quiet:
            self._life.review_soon()

    # --- for the life of the epoch ------------------------------------------------------------

    def others(self) -> list[frames.LinkState]:
        """The latest reports of the other reachable bridges, nearest first."""
        return self.links.routes.bridges

    def histories(self) -> list[Summary]:
        return [state.history for state in self.others() if state.history is not None]

    def claims(self) -> list[Summary]:
        if self._disputes is not None:
            return []  # adopting the tabs' epoch would mean trusting their state
        nodes = (page.node for page in self._registry.nodes() if page.node is not None)
        leading = [node.leads for node in nodes if node.leads and node.claim != node.outdated]
        return [leads.history for leads in leading if leads.history is not None]

    def forget_claims(self) -> None:
        for connection in self._registry.nodes():
            if connection.node is not None:
                connection.node.outdated = connection.node.claim

    def replace_nodes(self) -> None:
        self._nodes.replace_all()

    def release(self, messages: Sequence[Sent] = ()) -> None:
        self._stream.send_late(messages)
        self._requests.release(self._registry.client)

    def withhold_state(self, behind: bool) -> None:
        self._stream.withhold(behind)

    def replay(self, forward: frames.Forward) -> None:
        if self._disputes is not None:
            forward = msgspec.structs.replace(forward, refuse=None)  # only a tab says so
        self._requests.replay(forward)

    # --- links --------------------------------------------------------------------------------

    def describe(self) -> frames.LinkState:
        devices = sorted(device[:DEVICE_CHARS] for device in self._registry.devices)
        return frames.LinkState(
            bridge=self._here.bridge,
            start=self._here.start,
            seq=0,
            node_id=self._replica.node_id,
            epoch=self._replica.epoch,
            now=0.0,
            neighbours=[],
            nodes=self._nodes.directory.best(self._replica.status.members),
            urls=list(self._here.urls),
            clients=len(self._registry),
            presenters=self._registry.presenters,
            devices=devices[:LINK_DEVICES],
            history=self._life.summary(),
            left=self.departures.wanted_local(),
        )

    def clock(self) -> float:
        return self._nodes.directory.now()

    def arrived(self, to: str, frame: frames.Frame, text: str) -> None:
        match frame:
            case frames.Raft():
                if to == self._replica.node_id:
                    if self._replica.epoch in (0, frame.epoch):
                        self._to_own_node(frame)
                elif frame.epoch == self._replica.epoch:
                    self.reach.send_here(to, text)
            case frames.Forward():
                try:
                    self._proofs.check_request(frame)
                except FrameError as error:
                    _log.warning("Dropped a request that came over a link: %s", error)
                else:
                    self._nodes.asked(frame.source, frame)
                    self.reach.send_here(to, text)
            case frames.Forwards():
                for request in frame.requests:
                    self.arrived(to, request, codec.encode(request))
            case frames.NodeDown():
                self.departures.note(frame.node_id, frame.left)
                self.links.left(frame.node_id)
                if frame.request is not None:
                    self._requests.stuck(frame.request, frame.node_id)
            case frames.Signal():
                signaling.arrived(frame, self._registry)
            case _:
                _log.debug("A %s frame came over a link.", type(frame).__name__)

    def lost(self, nodes: Mapping[str, bool]) -> None:
        for node_id, died in nodes.items():
            if self._registry.with_node(node_id) is None:  # otherwise it has moved here
                self._nodes.gone(node_id, died=died)

    def moved(self, node_id: str) -> None:
        connection = self._registry.with_node(node_id)
        if not connection or self.links.routes.is_of_another(node_id, connection.client_id):
            return  # ignore another client's claim to this id
        self._registry.remove_node(connection)
        self.links.routes.released_here(node_id)
        self._nodes.announce(at_once=True)

    def changed(self) -> None:
        if self.links.many and self.reach.host() == self.hosting.host:
            self._review_soon()
        else:
            self._review()

    def _review_soon(self) -> None:
        if self._review_timer is None:
            self._review_timer = self._loop.call_later(1 / STATUS_PER_SECOND, self._review)

    def _review(self) -> None:
        if self._review_timer is not None:
            self._review_timer.cancel()
            self._review_timer = None
        self._registry.share_sessions(bridges=self.links.routes.size)
        self._nodes.directory.changed()
        self._tell_hosting()
        self._on_links()
        self._life.review_soon()

    def tell(self) -> None:
        self._nodes.announce(at_once=True)
        self._nodes.recall()

    # --- nodes --------------------------------------------------------------------------------

    def move(self, *, urls: tuple[str, ...], join_url: str) -> None:
        """Tell pages and bridges this machine's new addresses."""
        self._here = dataclasses.replace(self._here, urls=urls, join_url=join_url)
        self._nodes.announce(at_once=True)
        self._tell_hosting()

    @property
    def urls(self) -> tuple[str, ...]:
        """Origins at which pages reach it, best first."""
        return self._here.urls

    def tell_bridges(self, bridges: list[frames.BridgeAddress]) -> None:
        """Tell clients of the bridges that a relaying tab has found."""
        self._found = bridges
        self._tell_hosting()

    # --- the replica's listener ---------------------------------------------------------------

    def applied(self, index: int, effects: Sequence[Effect]) -> None:
        self._stream.applied(index, effects)
        self.early.review()
        for effect in effects:
            if type(effect) is Replied:
                self._requests.answered(effect)
        if self._replica.machine.lineage.provisional != self._provisional:
            self._tell_hosting()
        if self._replica.machine.helpers is not self._helpers:
            self._nodes.review()
            self._tell_hosting()
        self._life.applied(effects)

    def restored(self) -> None:
        self._stream.restored(self._replica.epoch, self._replica.machine)
        self._requests.restored()
        self._nodes.review()
        for left in self._replica.retained.positions:
            self.departures.note(left.node, [left])
        self._tell_hosting()
        self._nodes.announce(at_once=True)  # a new epoch may have come with a new node
        self._nodes.recall()  # first: a node keeps the entries of one epoch only
        self._nodes.entered()

    def status(self, status: NodeStatus) -> None:
        leader = (status.epoch, status.term, status.leader_id)
        if leader != self._leader:
            self._leader = leader
            self._nodes.announce()  # another epoch, other members
        self._nodes.review()
        self._tell_hosting()

    def refused(self, sender: str, error: FrameError) -> None:
        super().refused(sender, error)
        connection = self._registry.with_node(sender)
        if connection is not None:
            connection.fail(error.code, error.message)

    def _tell_hosting(self) -> None:
        status, here = self._replica.status, self._here
        host_id, quorum = self.reach.host(), self.reach.has_quorum()
        self._provisional = self._replica.machine.lineage.provisional
        self._helpers = self._replica.machine.helpers
        there, helpers = self.links.routes.bridges, self.trust.helpers
        self._stream.status(
            frames.Status(
                epoch=status.epoch,
                term=status.term,
                host=host_id,
                successors=list(status.successors),
                quorum=quorum,
                participants=participants(self._registry, there),
                presenters=self._registry.presenters + sum(other.presenters for other in there),
                bridges=bridges(self._here, self._replica.node_id, self._registry, there)
                if self._here.bridge
                else self._found,
                provisional=self._provisional,
                helpers=None if helpers is None else list(helpers),
                standbys=self.reach.standbys() if self._here.standbys else 0,
                awake=cover.awake_standbys(status, self.reach),
                covered=bool(here.bridge)
                and cover.survives_laptop(
                    status, self.reach, self._registry, continues=here.continues
                ),
                storage_failed=status.failed and bool(self._here.bridge),
            ),
            way=self.reach.way_to_host(),
        )
        hosting = Hosting(epoch=status.epoch, term=status.term, host=host_id, quorum=quorum)
        if hosting != self.hosting:
            self.hosting = hosting
            self._on_hosting(hosting)
        self._life.review_soon()
