"""One load of a page: the real runtime and node in a modelled browser (:mod:`..browser`).

Nothing here decides anything for the page. It learns of others only through sockets and channels.
After a reload a new page of the same device begins, with what this one has stored.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Final

import msgspec

from ftweb.limits import PENDING_REQUESTS
from ftweb.protocol import codec, frames
from ftweb.relay.connection import GOING_AWAY
from ftweb.simulation.actors.bridge import ALIAS, LAPTOP, Bridge
from ftweb.simulation.actors.fetch import SimulatedFetch
from ftweb.simulation.actors.live import PageLive
from ftweb.simulation.actors.node import Environment, SimulatedNode
from ftweb.simulation.actors.node_worker import NodeWorker
from ftweb.simulation.actors.own_requests import PageRequests
from ftweb.simulation.actors.proofs import ChecksumProver
from ftweb.simulation.actors.web_socket import WebSocket
from ftweb.simulation.browser.net_worker import NetWorker
from ftweb.simulation.browser.rtc import WITH_CHANNEL, PeerConnection
from ftweb.simulation.checks.history import Request
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.world.network import NetworkPath, Socket
from ftweb.simulation.world.world import Process

HOME: Final = "class.local"
"""The host name of every page. It leads to the bridge that has served the page."""

REMOTE: Final = "teachers-phone"
"""A device that opens the presenter's page."""

STORED: Final = ("bridges", "unanswered", "positions")


@dataclass(slots=True)
class Lan:
    """Everything that has ever had an address."""

    bridges: list[Bridge]
    pages: list[SimulatedPage] = field(default_factory=list)
    ends: list[PeerConnection] = field(default_factory=list)
    stores: dict[str, dict[str, str]] = field(default_factory=dict)
    """Each device's IndexedDB."""
    in_memory: list[tuple[Request, list[Process], int]] = field(default_factory=list)
    """Requests that a tab has answered, the voters' pages, and how many of those had them."""

    def may_be_lost(self) -> list[Request]:
        """The requests that only pages which have ended may have had."""
        return [
            request
            for request, holders, majority in self.in_memory
            if sum(not one.alive for one in holders) >= majority
        ]


class SimulatedPage:
    """With ``replica`` it may run a node. ``before`` is the page that this tab showed until now.

    Attributes:
        bridge: the one at which it is, or was last.
        connected: it believes that it is at a bridge.
        condition: its ``status().state``.
        slowness: how many times as long as on a laptop its work takes; 0: no time.
    """

    def __init__(
        self,
        setting: Environment,
        bridge: Bridge,
        lan: Lan,
        *,
        number: int,
        device: str,
        link: NetworkPath,
        replica: bool,
        visible: bool = True,
        before: SimulatedPage | None = None,
        slowness: float = 0.0,
    ) -> None:
        self.setting = setting
        self.bridge = self._home = bridge
        self._home_address = bridge.address
        self.resolves_names = False
        self.client_id = f"client-{number}"
        self.device = device
        self.link = link
        self.local = link.local
        self.presenter = device.startswith(LAPTOP) or device == REMOTE or setting.trusted
        self.visible = visible
        self.has_replica = replica
        self.connected = False
        self.condition = "offline"
        self.tapped_at = 0.0
        self.slowness = slowness
        self.process = Process(setting.world, f"page {number}", self.crash)
        self.requests = PageRequests(setting, self.client_id, device)
        self.worker: NodeWorker | None = None
        self.net = NetWorker(self.process, self._effect, slowness)
        self.live = PageLive(self.net)
        self._lan = lan
        self._stored: dict[str, str] = dict(before._stored) if before else dict.fromkeys(STORED, "")
        self._next_node = f"node-{number}"
        self._relay = ""
        """The node of the relay that has welcomed it last."""
        self._has_left = self._goes_home = False
        self._state: Any = None
        lan.pages.append(self)
        self.process.call_soon(self._start)

    def _start(self) -> None:
        self.net.post(
            kind="start",
            socketUrl=f"ws://{HOME}/ftweb/socket",
            runtime=f"http://{HOME}/ftweb/runtime/",
            page=self.client_id,
            secrets={},
            token="",
            visible=self.visible,
            rtc=self.setting.channels,
            **self._stored,
        )
        self.net.post(kind="painted", barred=not self.has_replica)

    # --- what faults and checks look at -------------------------------------------------------

    @property
    def node(self) -> SimulatedNode | None:
        return None if self.worker is None else self.worker.node

    @property
    def node_id(self) -> str:
        return self._next_node if self.node is None else self.node.id

    @property
    def epoch(self) -> int:
        return 0 if self.node is None else self.node.replica.epoch

    @property
    def hosting(self) -> bool:
        return self.process.alive and self.node is not None and self.node.replica.status.hosting

    @property
    def state(self) -> Any:
        """The app's state on its screen."""
        if self._state is None:
            self._state = self.net.look("state")
        return self._state

    @property
    def pending(self) -> int:
        return len(self.requests.waiting)

    @property
    def socket(self) -> Socket | None:
        """Its latest socket to a bridge."""
        return next((one.socket for one in reversed(self._sockets()) if one.socket), None)

    def _sockets(self) -> list[WebSocket]:
        return [one for one in self.net.handles.values() if type(one) is WebSocket]

    def signer_of(self, hello: frames.Hello) -> str:
        return hello.proof

    # --- what the runtime does ----------------------------------------------------------------

    def _effect(self, kind: str, name: str, text: str) -> None:
        net, world = self.net, self.setting.world
        match kind:
            case "changed":
                self._state = None
            case "replaced":
                self.requests.on_whole_state(*msgspec.json.decode(text))
            case "page":
                self._message(name, msgspec.json.decode(text))
            case "provisional":
                if (request := self.requests.waiting.get(int(name))) is not None:
                    request.provisional = True
            case "status":
                self.condition, self.connected = name, bool(text)
                if text:
                    self.bridge, self._goes_home = self._resolve(text) or self.bridge, False
                world.say(f"{self.client_id} says {name}")
            case "sign":
                session, serial, payload = msgspec.json.decode(text)
                net.proofs[session, serial] = self._sign(name, session, serial, payload)
            case "gap":
                net.post(kind="resync")
            case "dial" if (bridge := self._resolve(text)) is not None:
                net.handles[name] = socket = WebSocket(net, name, self.link, bridge, self)
                if self._goes_home and bridge is not self._home:
                    self.process.call_soon(socket.drop)
            case "fetch":
                asked = msgspec.json.decode(text, type=SimulatedFetch)
                asked.send(net, name, self.link, self._resolve(asked.url))
            case "read" | "write" | "remove":
                self._use_store(kind, name, text)
            case "spawn":
                net.handles[name] = self.worker = NodeWorker(
                    self.setting, net, name, self._next_node
                )
                self._next_node += "'"
            case "warn":
                self._on_warning(text)

    def _sign(self, client_id: str, session: int, serial: int, payload: Any) -> str:
        source = frames.Source(client_id=client_id, device_id=self.device, presenter=self.presenter)
        prover = ChecksumProver(source)
        return prover.request(guid="", session=session, serial=serial, payload=payload)

    def _resolve(self, url: str) -> Bridge | None:
        name, home = url.split("/")[2], self._home
        if name == HOME:
            return home if self.local or home.address == self._home_address else None
        if name == ALIAS:
            return self._lan.bridges[0] if self.resolves_names else None
        return next((one for one in self._lan.bridges if one.address == name), None)

    def _use_store(self, order: str, name: str, text: str) -> None:
        store = self._lan.stores.setdefault(self.device, {})
        if order == "write":
            store[name] = text
        elif order == "remove":
            store.pop(name, None)
        else:
            values = ",".join(store[key] for key in sorted(store))
            self.process.call_soon(self.net.event, "message", name, f"[{values}]")

    def _on_warning(self, text: str) -> None:
        self.setting.world.say(f"{self.client_id} warns: {text}")
        if "not JSON" in text and self.setting.world.counts["frame cut short"]:
            self.drop_socket()  # a WebSocket cuts a frame short only as it breaks
        elif " sent " in text:
            raise Violation("honest words count", f"{self.client_id} warns: {text}")

    def _message(self, kind: str, message: dict[str, Any]) -> None:
        """Handle a ``NetToPage``."""
        if kind == "result" and message["id"]:
            request = self.requests.on_answer(message["id"], message["payload"], message["error"])
            if not self.connected:
                self._answered_by_tab(request)
        elif kind in STORED:
            self._stored[kind] = message[kind]
        elif kind == "rtc":
            self.setting.world.counts["ways back used"] += message["order"] == "knock"
            self._execute(message["link"], message)
        elif kind == "message":
            self.setting.checks.message(self.client_id, message["payload"], self.device)
        elif kind == "live":
            self.live.take(message)
        elif kind == "turned":
            self.requests.on_outcome(message[kind])
        elif kind == "welcome":
            before, self._relay = self._relay, message[kind]["bridge"]
            self.setting.world.say(f"{self.client_id} is welcomed by {self._relay}")
            self.setting.world.counts["tab stands in"] += self._relay == self.node_id
            for request in () if before else list(self.requests.waiting.values()):
                self._send(request)

    def _execute(self, link: str, order: dict[str, Any]) -> None:
        handles = self.net.handles
        if order["order"] == "hangup":
            self.net.close(link)
        elif order["order"] in (*WITH_CHANNEL, "probe"):
            handles[link] = PeerConnection(self.net, link, self.link, self._lan.ends)
        if isinstance(connection := handles.get(link), PeerConnection):
            connection.execute(order)

    def _answered_by_tab(self, request: Request) -> None:
        # A teacher who restarts the bridge or ends the wait overrules the tabs' final replies.
        request.provisional |= not self.setting.continues
        nodes = {page.node.id: page.node for page in self._lan.pages if page.node is not None}
        if (relay := nodes.get(self._relay)) is not None:
            voters = relay.replica.status.voters
            holders = [nodes[voter].process for voter in voters if voter in nodes]
            self._lan.in_memory.append((request, holders, len(voters) // 2 + 1))

    # --- what people and phones do ------------------------------------------------------------

    def ask(self, payload: Any) -> None:
        """Send a request, once ``connect()`` has resolved."""
        if self.requests.span < PENDING_REQUESTS:  # or the page's buttons are greyed out
            request = self.requests.add(payload)
            if self._relay:
                self._send(request)

    def _send(self, request: Request) -> None:
        self.net.post(kind="request", id=request.serial, payload=request.payload)

    def type_address(self, address: str) -> None:
        self.net.post(kind="find", id=0, address=address)

    def say(self, frame: frames.Frame) -> None:
        """Send a frame to the bridge, past the runtime."""
        if (socket := self.socket) is not None:
            socket.to_bridge(codec.encode(frame))

    def show(self, visible: bool) -> None:
        if visible != self.visible:
            self.visible = visible
            self.net.post(kind="visible", visible=visible)

    def drop_socket(self) -> None:
        """Break its sockets, as a new address does."""
        for socket in self._sockets():
            socket.drop()

    def drop_guests(self) -> None:
        """Let its relay disconnect all other pages."""
        relay = self.worker.tab._relay if self.worker and self.node else None
        for link in list(self.net.handles):
            if relay is not None and link in relay._opened:
                relay.outbox.close(link, GOING_AWAY)
                relay.on_channel_closed(link, lost=False)

    def go_to(self, bridge: Bridge) -> None:
        """Let its name lead to this bridge, and no other answer until it has arrived."""
        self.bridge = self._home = bridge
        self._home_address = bridge.address
        self._goes_home = True
        self.drop_socket()

    def hand_over(self) -> None:
        """Give up the lead at any moment, not only when a better host appears."""
        assert self.node is not None
        self.process.do(self.node.replica.hand_over)

    def lock(self, *, hidden: bool, frozen: bool, stops: bool) -> None:
        """Lock the phone. The page may learn that it is ``hidden`` or ``frozen`` before it
        ``stops``."""
        self.requests.stop_watching()
        if hidden:
            self.show(False)
        if frozen:
            self._has_left = True
            self.net.post(kind="leave", frozen=True)
        if stops:
            self.process.freeze()

    def leave_network(self, loses_sockets: bool) -> None:
        """Switch the Wi-Fi off. Its sockets may be lost with that, as at a new address."""
        self.link.up.cut = self.link.down.cut = True
        for found in self.net.handles.values():
            if type(found) is PeerConnection:
                found.fall_silent(loses_socket=loses_sockets)
        if loses_sockets:
            self.process.do(self.drop_socket)

    def rejoin_network(self) -> None:
        """Undo :meth:`leave_network`."""
        for way in (self.link.up, self.link.down):
            self.link.network.release(way)

    def wake(self) -> None:
        """Unlock the phone."""
        self.process.thaw()
        if self._has_left:
            self._has_left = False
            self.net.post(kind="return", visible=False, unanswered=self._stored["unanswered"])
        self.show(True)

    def leave(self) -> None:
        """Close the page on purpose. As in a browser, it has time only to say goodbye. A slow
        one has not even that."""
        self.net.post(kind="leave")
        self.crash()

    def crash(self) -> None:
        """End without a goodbye. The operating system closes the sockets."""
        self.vanish()
        for handle, found in list(self.net.handles.items()):
            if found is not self.worker:
                self.net.close(handle)

    def vanish(self) -> None:
        """End without closing anything, like a device that is switched off or out of range."""
        if self.process.alive:
            self.setting.world.say(f"{self.process.name} of {self.device} ends")
        self.requests.stop_watching()
        self.process.end()
