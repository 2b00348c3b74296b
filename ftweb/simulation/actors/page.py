"""A page with its replica, and with a relay for others if no bridge is left.

The node and the relay are the real ones (:class:`ftweb.tab.node.TabNode`). The net worker around
them is TypeScript, so this module does its part: starting and replacing nodes
(``static/src/tab/node.ts``), guests (``peers/relay-channels.ts``), and where to join
(``peers/failover.ts``). The rules of ``peers/epoch-hold.ts`` are in
:mod:`~ftweb.simulation.actors.epoch_hold`, bound by shared vectors. After a reload a new page of
the same device begins, with a new client id and a new node id.
"""

from __future__ import annotations

import asyncio
import math
from functools import partial
from typing import Any, Final, cast

from ftweb.client.events import ReplyReceived
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.rejoin import tab_epochs
from ftweb.rejoin.genesis import AppIdentity
from ftweb.relay.connection import GOING_AWAY
from ftweb.relay.identity import LIMITS
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.simulation.actors.bridge import Bridge, Caller, Place
from ftweb.simulation.actors.client import TICK, Client
from ftweb.simulation.actors.epoch_hold import EpochHold
from ftweb.simulation.actors.node import Environment, SimulatedNode, build_checked_epoch, clock_of
from ftweb.simulation.checks.history import Request
from ftweb.simulation.world.network import NetworkPath, Socket
from ftweb.tab import messages
from ftweb.tab.node import TabNode

FOR_NODES: Final = frozenset(
    (
        frames.Raft,
        frames.Forward,
        frames.Directory,
        frames.Lost,
        frames.Enter,
        frames.Recall,
    )
)

LOOK: Final = 0.5
"""Seconds between checks for a bridge."""

DOUBT: Final = 0.1
"""DOUBT_MS of ``static/src/timing.ts``, in seconds."""

ENDED_KEPT: Final = 4

CLOCK_SLACK_MS: Final = 20.0

HOLD: Final = 6.0
MEET: Final = 3.0
"""EPOCH_HOLD_MS and EPOCH_MERGE_MS of ``static/src/timing.ts``, in seconds. HOLD only has to
outlast an election, and elections are shorter here."""


class Guests(Place):
    """The pages that have joined a tab's relay, each over a data channel."""

    def __init__(self, page: SimulatedPage) -> None:
        self.page = page
        self._pages: dict[Socket, Caller] = {}
        self.only_here: list[Request] = []
        """What it has acknowledged as the only voter."""

    def __bool__(self) -> bool:
        return bool(self._pages)

    def accept(self, socket: Socket, page: Caller) -> bool:
        if not self.page.process.alive or self.page.node is None:
            return False
        self._forget(page.client_id)
        self.page.setting.world.counts["tab stands in"] += not self._pages
        self._pages[socket] = page
        opened = messages.WireOpen(
            link=page.client_id,
            client_id=page.client_id,
            device_id=page.device,
            presenter=page.presenter,
        )
        self.page.process.do(self.page.tab.take, opened)
        return True

    def took(self, socket: Socket, text: str) -> None:
        if socket in self._pages:
            message = messages.WireIn(link=self._pages[socket].client_id, text=text)
            self.page.process.do(self.page.tab.take, message)

    def lost(self, socket: Socket, code: int) -> None:
        page = self._pages.pop(socket, None)
        if page is not None:
            # A page that moved to another relay still has its channel.
            closed = messages.WireClosed(link=page.client_id, lost=not page.process.alive)
            self.page.process.do(self.page.tab.take, closed)

    def tell(self, links: list[str], text: str) -> None:
        """Send a frame from this tab's relay to the given guests."""
        for socket, page in list(self._pages.items()):
            if page.client_id in links:
                socket.to_page(text)

    def end(self, code: int, link: str | None = None) -> None:
        """Disconnect one guest, or all of them if ``link`` is None."""
        for socket in self._forget(link):
            socket.close_bridge(code)

    def _forget(self, link: str | None) -> list[Socket]:
        gone = [socket for socket, page in self._pages.items() if link in (None, page.client_id)]
        for socket in gone:
            del self._pages[socket]
        return gone


class SimulatedPage(Client):
    """One page load. With ``replica`` it runs a node and may host. ``pages`` lists all pages."""

    tab: TabNode
    """The node worker, once it has started."""

    def __init__(
        self,
        setting: Environment,
        bridge: Bridge,
        pages: list[SimulatedPage],
        *,
        number: int,
        device: str,
        link: NetworkPath,
        replica: bool,
        visible: bool = True,
    ) -> None:
        super().__init__(setting, bridge, number=number, device=device, link=link)
        self.bridge = bridge
        self.node_id = f"node-{number}"
        self.visible = visible
        self.has_replica = replica
        self.node: SimulatedNode | None = None
        self.guests = Guests(self)
        self.near = True
        """Whether it is on its bridge's side of the current partition."""
        self.tapped_at = 0.0
        self._ahead = 0
        self._frozen = False
        """The browser has frozen it, so its node and socket have ended."""
        self._handed: list[str] = []
        """What its last nodes have handed in, for the next bridges too."""
        self._pages = pages
        self._invited = False
        self._announced = False
        self._status: messages.NodeReport | None = None
        """The node's latest status."""
        self._position: list[frames.FinalPosition] = []
        self._claimed: tuple[object, ...] = ()
        """What the bridge was last told about the node."""
        self._renewals = self._workers = 0
        self._hands_in = False
        self._ended: list[frames.NodeDown] = []
        """What it has said of its last nodes."""
        self._heard = False
        """Whether a status has arrived on the current socket."""
        self._apart = EpochHold(self._now, self, hold=HOLD, meet=MEET)
        self._frames = 0
        """How many it has received."""
        self._sought: SimulatedPage | None = None
        """The tab that it last tried to join."""
        random, later = setting.world.random.random, self.process.call_later
        if replica and not setting.standbys:
            self._accept()
        later(0, self.connect)
        later(TICK * random(), self.tick)
        if setting.apart:
            later(LOOK, self._look)

    # --- the node (tab/node.ts) ---------------------------------------------------------------

    def _volunteer(self) -> None:
        at_bridge = self.session.connected and self.place is self.bridge
        if self.setting.standbys and self.has_replica and at_bridge:
            self.say(frames.Volunteer(visible=self.visible, invited=self._invited))

    def tick(self) -> None:
        super().tick()
        if not self._invited:
            self._volunteer()  # unlike a real socket, this one loses single frames

    def _accept(self) -> None:
        if not self._invited:
            self._invited = True
            self.process.call_later(0.02 + 0.2 * self.setting.world.random.random(), self._boot)

    def _boot(self) -> None:
        if self._frozen or self.node is not None:
            return
        setting = self.setting
        server = setting.app.server()
        if setting.trusted:
            server.hosting = "trusted"
        server.on_quorum_loss = "continue" if setting.continues else "wait"
        self._workers += 1
        self.tab = TabNode(
            node_id=NodeId(self.node_id),
            server=server,
            clock=clock_of(self.process),
            loop=cast(asyncio.AbstractEventLoop, self.process),
            welcome=frames.Welcome(
                version=frames.PROTOCOL_VERSION,
                client_id=self.client_id,
                device_id=self.device,
                presenter=self.presenter,
                bridge="",
                name=setting.app.name,
                guid="guid",
                bundle="bundle",
                runtime="",
                join_url="",
                local=self.local,
                limits=LIMITS,
            ),
            tell=partial(self._from_worker, self._workers),
            make_replica=self._make_replica,
            make_epoch=self._make_epoch,
        )
        self.welcomed()

    def _make_replica(self, **wiring: Any) -> Replica:
        self.node = SimulatedNode(self.setting, self.process, **wiring)
        return self.node.replica

    def _make_epoch(self, saved: Saved, genesis: AppIdentity, **more: Any) -> Saved:
        self.setting.world.say(f"{self.node_id} begins an epoch")
        self.setting.world.counts["epochs begun by tabs"] += 1
        return build_checked_epoch(self.setting, saved, genesis, **more)

    def _from_worker(self, worker: int, message: messages.Outgoing) -> None:
        """Handle a message from the node worker."""
        if worker != self._workers or self.node is None:
            return  # from a node that was replaced
        # Compare types directly, since ``match`` is slow with msgspec's classes.
        if type(message) is messages.FrameOut:
            if self._hands_in:
                self._handed.append(message.text)
            if self.setting.channels and self._over_channel(message.text):
                return
            if self._announced and self.socket is not None and self.place is not self.guests:
                self.socket.to_bridge(message.text)
        elif type(message) is messages.Position:
            self._position = [message.left]
        elif type(message) is messages.NodeReport:
            self._status = message
            if self._announced and self._brief() != self._claimed:
                self._announce(frames.NodeUpdate)
        elif type(message) in (messages.HandlerBegan, messages.HandlersBegan):
            self.process.reach("handler begins")
        elif type(message) is messages.HandlerEnded:
            self.process.reach("handler has run")
        elif type(message) is messages.WireOut:
            self.guests.tell(message.links, message.text)
        elif type(message) is messages.WireClose:
            self.guests.end(message.code, message.link)
        elif type(message) is messages.HandedIn:
            self._renewed()

    def welcomed(self) -> None:
        self._volunteer()
        at_bridge = self.place is self.bridge
        if self.node is not None:
            self.tab.take(messages.Linked(bridge=at_bridge and self.session.connected))
        if self.socket and self.session.connected and at_bridge and not self._announced:
            for text in self._handed:
                self.socket.to_bridge(text)
            for down in self._ended:
                self.say(down)
        if self.node is not None and self.session.connected and not self._announced:
            self._announced = True
            self._announce(frames.NodeUp)

    def _announce(self, kind: type[frames.NodeUp | frames.NodeUpdate]) -> None:
        self._claimed = self._brief()
        self.say(kind(node_id=self.node_id, visible=self.visible, **self._claim()))

    def _claim(self) -> dict[str, Any]:
        """The node's epoch, whether it leads there, and which ones it has left."""
        status = self._status
        if status is None:
            return {}
        leads = None
        if status.role == "leader":
            leads = frames.Leads(epoch=status.epoch, term=status.term, history=status.history)
        return {"epoch": status.epoch, "leads": leads, "left": status.left}

    def _brief(self) -> tuple[object, ...]:
        """The facts whose change needs an update. The end of the log changes too often to count."""
        status = self._status
        if status is None:
            return 0, None, []
        return status.epoch, status.role == "leader" and status.term, list(status.left)

    def show(self, visible: bool) -> None:
        """Show or hide the tab. A phone that is hidden resigns, or hands over if it has no
        bridge."""
        if visible == self.visible:
            return
        self.visible = visible
        self._volunteer()
        if not (visible or self.local) and self._may_resign:
            self._resign()
        elif self._announced:
            self._announce(frames.NodeUpdate)

    @property
    def _may_resign(self) -> bool:
        return self.member and self._announced and self.place is self.bridge and not self.guests

    def _resign(self) -> None:
        """Give up the node's place, and carry on with its log as a new node."""
        assert self.node is not None
        self._say_down()
        self.setting.world.counts["resignations"] += 1
        self._next_node()
        self.node.rename(self.node_id)
        self.tab.take(messages.Resigned(node_id=self.node_id))
        self._announced = True
        self._announce(frames.NodeUp)

    def _asked_to_resign(self, frame: frames.Resign) -> None:
        for own in self._position if self._may_resign else ():
            if own.epoch == frame.epoch and (own.term, own.index) <= (frame.term, frame.index):
                self._resign()

    def _end_node(self) -> None:
        if self.node is not None:
            self.node.stop()
        self.node = None
        self._next_node()

    def _next_node(self) -> None:
        self._status, self._position, self._announced = None, [], False
        self._renewals += 1
        self.node_id = f"{self.client_id}-{self._renewals}"

    def _renew(self) -> None:
        """Start replacing the node, whose epoch is over."""
        if self.node is not None:
            self.guests.end(GOING_AWAY)
            self._hands_in = True
            self.tab.take(messages.EpochOver())
            self._hands_in = False

    def _renewed(self) -> None:
        """Boot a new node, now that the old one has handed in what only it may know."""
        self._say_down()
        self.setting.world.counts["nodes replaced"] += 1
        self._end_node()
        self.process.call_later(0.05 + 0.1 * self.setting.world.random.random(), self._boot)

    def _say_down(self) -> None:
        """Tell the relay that the node is ending, and how far its log got."""
        if self.node is None:
            return
        left = [*(self._status.left if self._status else ()), *self._position]
        down = frames.NodeDown(node_id=self.node_id, reason="leaving", left=left)
        self._ended = [*self._ended, down][-ENDED_KEPT:]
        if self._announced:
            self.say(down)

    @property
    def hosting(self) -> bool:
        """Whether the app's handlers run here."""
        return self.process.alive and self.node is not None and self.node.replica.status.hosting

    # --- the socket -------------------------------------------------------------------------

    def connect(self) -> None:
        self._heard = False
        if self.setting.channels:
            self._choose()
        super().connect()

    def _socket_gone(self, socket: Socket) -> None:
        if socket is self.socket:
            self._announced = False
            if self.node is not None:
                self.tab.take(messages.Linked(bridge=False))
        super()._socket_gone(socket)

    def go_to(self, bridge: Bridge) -> None:
        """Switch to another bridge."""
        self.bridge = self.place = bridge
        self.drop_socket()

    def hear(self, frame: frames.Frame) -> None:
        self._frames += 1
        if self.setting.channels and self._ignores(frame):
            return
        if type(frame) in FOR_NODES:
            lost = type(frame) is frames.Raft and not self.setting.network.passes(
                frame.sender, frame.to
            )
            if self.node is not None and not lost:
                self.tab.hear(frame)
            return
        if type(frame) is frames.Resign:
            self._asked_to_resign(frame)
            return
        if type(frame) is frames.Status and not self._heard:
            self._heard = True
            if 0 < frame.epoch < self.epoch and not self._apart.holds:
                self._renew()  # the node would never learn the bridge's history
        elif type(frame) is frames.Invite:
            self._accept()
        elif type(frame) is frames.Pong and frame.n:
            self._set_clock(frame)
        elif type(frame) is frames.Error and frame.code == "epoch_over":
            self._renew()
        super().hear(frame)
        if type(frame) is frames.Status and self.setting.channels:
            self._reconcile_epoch()
            if self.place is not self.bridge and frame.bridges and self.near:
                self._rejoin()  # the host has found a bridge

    def _set_clock(self, pong: frames.Pong) -> None:
        """Tell the node how far this device's clock is off (client/reconnecting-socket.ts)."""
        rtt = self.session.round_trip(pong, self._now())
        if rtt is not None:
            ahead = round(pong.time + rtt / 2 - self.process.wall())
            if abs(ahead - self._ahead) > rtt / 2 + CLOCK_SLACK_MS:
                self._ahead = ahead
            if self.node is not None:
                self.tab.take(messages.ClockOffset(ahead=self._ahead))

    # --- while the group rests (tab/rest.ts) --------------------------------------------------

    def ask(self, payload: Any) -> None:
        super().ask(payload)
        if self.setting.channels:
            self.process.call_later(DOUBT, self._wake_members, self._frames)

    def _wake_members(self, frames_before: int) -> None:
        """Wake the tabs on this side of the partition, unless a frame has come meanwhile."""
        for page in self._pages if self._frames == frames_before else ():
            if page.near == self.near and page.node and page.node.replica.status.resting:
                self.setting.world.counts["woken by a page"] += 1
                page.process.do(page.tab.take, messages.Wake())

    # --- with no bridge left (peers/failover.ts) ----------------------------------------------

    def _choose(self) -> None:
        """Join at the bridge; or at the tab that hosts, which may be this one."""
        host = self._host()
        if host is None or (self.near and self.bridge.process.alive):
            self.place = self.bridge
        else:
            self.place, self._sought = host.guests, host
        self._apart.over()
        self.reach()

    def _host(self) -> SimulatedPage | None:
        """The most recent host on this side of the partition."""
        near = [page for page in self._pages if page.near == self.near and not page.process.frozen]
        hosts = [page for page in near if page.hosting]
        return max(hosts, key=lambda page: page._reign, default=None)

    @property
    def _reign(self) -> tuple[int, int]:
        return (self._status.epoch, self._status.term) if self._status else (0, 0)

    def _rejoin(self) -> None:
        """Join elsewhere, at once."""
        self.drop_socket()
        self.connect()

    def reach(self) -> None:
        """Cut or repair the link, depending on which side of the partition its relay is."""
        place = self.place
        cut = self.near != (place.page.near if isinstance(place, Guests) else True)
        if cut != self.link.up.cut:
            self.link.up.cut = self.link.down.cut = cut
            if not cut:
                self.link.repair()

    def doubt(self) -> None:
        """Drop the socket if the link is cut, as a ping timeout would."""
        if self.link.up.cut:
            self.drop_socket()

    def _look(self) -> None:
        """Periodically decide whether to switch relay, follow the bridge or send guests to it."""
        self.process.call_later(LOOK, self._look)
        if self.socket is None:
            return
        self._reconcile_epoch()
        status = self.session.status if self._heard else None
        if self.place is not self.bridge:
            host = self._host()
            moved = host is not None and host is not self._sought
            if moved or (self.place is self.guests and self.near and self.bridge.process.alive):
                self._rejoin()
            return
        if self.member and not (self._status and self._status.quorum):
            self.say(frames.Ping(n=0))  # as a page does when no heartbeat comes
        if status is not None and not self._apart.holds:
            self._follow(status.epoch)
        if (told := self._apart.gives_up()) is not None:
            self._adopt_bridge_epoch(told)
        elif self.guests and status is not None and status.host is not None:
            there = frames.BridgeAddress(node_id=self.bridge.node_id, urls=["http://bridge"])
            self.tab.take(messages.BridgesFound(bridges=[there]))

    def _over_channel(self, text: str) -> bool:
        """Carry consensus between tabs without a bridge. False means: send it by socket too."""
        if not text.startswith('{"type":"raft"'):
            return False
        there = self.place is self.bridge and self.socket is not None and self.near
        if there and not self.guests:
            return False
        frame = codec.decode(text)
        assert isinstance(frame, frames.Raft)
        for page in self._pages:
            if page.node_id == frame.to and page.near == self.near:
                if page.process.frozen:
                    return self.place is not self.bridge
                world = self.setting.world
                delay = 0.5 + 2.0 * world.random.random()
                world.after(delay, page.process.do, page.hear_channel, frame)
                return self.place is not self.bridge
        return False

    def hear_channel(self, frame: frames.Raft) -> None:
        """Handle a consensus frame from a data channel, unless it is from another epoch."""
        served = self.place is self.bridge and self.socket is not None and self.near
        if frame.kind in tab_epochs.KINDS and served:
            return
        if self.node is not None and frame.epoch == self.epoch and frame.to == self.node_id:
            self.tab.hear(frame)

    # --- which history to hold on to (peers/epoch-hold.ts) --------------------------------------

    @property
    def epoch(self) -> int:
        return self._status.epoch if self._status is not None else 0

    @property
    def member(self) -> bool:
        return self._status is not None and self._status.role != "observer"

    @property
    def lives_on(self) -> bool:
        status = self._status
        return status is not None and status.role == "leader" and status.quorum

    def _reconcile_epoch(self) -> None:
        """Record it if the group seems to be working without a bridge."""
        status = self.session.status if self._heard else None
        quorum = status is not None and status.quorum and status.epoch == self.epoch
        if self.place is not self.bridge and (quorum or self.lives_on):
            self._apart.goes_on()

    def _ignores(self, frame: frames.Frame) -> bool:
        """Whether to ignore a frame from another history, while this tab holds on to its own."""
        if isinstance(frame, frames.Raft | frames.Enter):
            return frame.epoch != self.epoch and self._apart.holds
        if isinstance(frame, frames.Error):
            return frame.code == "epoch_over" and self._apart.holds
        if self.place is not self.bridge or self._heard:
            return False
        met, ignored = self._apart.meets, self._apart.ignored
        foreign = self._apart.is_foreign(frame)
        self.setting.world.counts["bridge of another epoch met"] += self._apart.meets > met
        if met and not self._apart.meets:  # the bridge does not send again what was ignored
            if ignored is not None and getattr(frame, "epoch", ignored.epoch) == ignored.epoch:
                self.hear(ignored)
            self.say(frames.Resync())
        return foreign

    def _adopt_bridge_epoch(self, status: frames.Status) -> None:
        """Accept the bridge's history, and request the state that was ignored meanwhile."""
        self.setting.world.counts["comes over to a bridge"] += 1
        self.hear(status)
        self._follow(status.epoch)
        self.say(frames.Resync())

    def _follow(self, epoch: int) -> None:
        """Move the node to the bridge's epoch."""
        way = self._apart.way_to(epoch)
        if way == "renew":
            self._renew()
        elif way == "enter":
            self.tab.hear(frames.Enter(epoch=epoch))

    # --- replies ----------------------------------------------------------------------------

    def _replied(self, event: ReplyReceived) -> None:
        if isinstance(self.place, Guests):
            # A teacher who restarts the bridge or ends the wait overrules the tabs' final replies.
            self._requests[event.serial].provisional |= not self.setting.continues
            node = self.place.page.node
            if node is not None and len(node.replica.status.voters) == 1:
                self.place.only_here.append(self._requests[event.serial])
        super()._replied(event)

    # --- sleep ------------------------------------------------------------------------------

    def lock(self, *, hidden: bool, frozen: bool, stops: bool) -> None:
        """Lock the phone. The page may learn that it is ``hidden`` or ``frozen`` before it
        ``stops``."""
        self._stop_watching()
        if hidden:
            self.process.do(self.show, False)
        if frozen:
            self.process.do(self._freeze)
        if stops:
            self.process.freeze()

    def _freeze(self) -> None:
        self._say_down()
        self.guests.end(GOING_AWAY)
        self._end_node()
        self._frozen = True
        self.drop_socket()

    def wake(self) -> None:
        """Unlock the phone. A frozen page connects and boots again."""
        self.process.thaw()
        self.process.do(self.show, True)
        if self._frozen:
            self._frozen = False
            self.process.call_later(0.05 + 0.1 * self.setting.world.random.random(), self._boot)
            if self.socket is None:
                self.process.do(self.connect)

    # --- the end ----------------------------------------------------------------------------

    def vanish(self) -> None:
        for request in self.guests.only_here:
            request.answered_at = math.inf  # it may be lost with this page
        super().vanish()
        self.guests.end(1006)

    def hand_over(self) -> None:
        """Give up the lead at any moment, not only when a better host appears."""
        assert self.node is not None
        self.process.do(self.node.replica.hand_over)

    def leave(self) -> None:
        """Close the page on purpose. As in a browser, it has time only to say goodbye."""
        if not self.process.alive:
            return
        self._say_down()
        self.session.leave()
        self._flush()
        self.crash()
