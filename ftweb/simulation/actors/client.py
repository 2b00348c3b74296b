"""The client side of a page: a socket, a session, and the person's requests.

The session is the real :class:`ftweb.client.session.ClientSession`. Browsers run its TypeScript
twin, which follows the same vectors.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from ftweb.client.events import Received, Refused, ReplyReceived, Welcomed
from ftweb.client.session import ClientSession
from ftweb.errors import FrameError, RequestError
from ftweb.limits import STREAM_BYTES
from ftweb.protocol import codec, frames
from ftweb.protocol.frames import Source
from ftweb.simulation.actors.bridge import LAPTOP, Place
from ftweb.simulation.actors.node import Environment
from ftweb.simulation.actors.proofs import ChecksumProver
from ftweb.simulation.checks.history import Request
from ftweb.simulation.world.network import End, NetworkPath, Socket
from ftweb.simulation.world.world import Process

TICK: Final = 1.0
"""Seconds between checks for overdue requests. The real five would waste most of a schedule."""


class Client(End):
    """One page load, without its replica. It joins at ``place``, over its device's ``link``."""

    def __init__(
        self, setting: Environment, place: Place, *, number: int, device: str, link: NetworkPath
    ) -> None:
        self.setting = setting
        self.place = place
        self.client_id = f"client-{number}"
        self.device = device
        self.link = link
        self.local = link.local
        self.presenter = device.startswith(LAPTOP) or setting.trusted
        self.process = Process(setting.world, f"page {number}", self.crash)
        self.session = ClientSession(
            prover=ChecksumProver(
                Source(client_id=self.client_id, device_id=device, presenter=self.presenter)
            ),
            token="",
            resend_after=TICK,
        )
        self.socket: Socket | None = None
        self._refusal: frames.Failure | None = None
        self._attempt = 0
        self._requests: dict[int, Request] = {}

    # --- the socket -------------------------------------------------------------------------

    def connect(self) -> None:
        """Join at ``place``, or retry later if it is unreachable."""
        way = self.link
        socket = Socket(way, self, self.place)
        if way.up.cut or way.down.cut or not self.place.accept(socket, self):
            self._connect_later()
            return
        self._attempt = 0
        self._refusal = None
        self.socket = socket
        self.session.opened(self._now())
        self._flush()

    def _connect_later(self) -> None:
        self._attempt += 1
        wait = 0.05 * min(2**self._attempt, 16)
        wait *= 0.5 + self.setting.world.random.random()
        self.process.call_later(wait, self._reconnect)

    def _reconnect(self) -> None:
        if self.socket is None:
            self.connect()

    def say(self, frame: frames.Frame) -> None:
        """Send a frame, if there is a socket."""
        if self.socket is not None:
            self.socket.to_bridge(codec.encode(frame))

    def took(self, socket: Socket, text: str) -> None:
        self.process.do(self._take, socket, text)

    def _take(self, socket: Socket, text: str) -> None:
        if socket is not self.socket:
            return
        self.setting.world.trace(text)
        try:
            frame = codec.decode(text, limit=STREAM_BYTES)
        except FrameError:
            self.drop_socket()
            return
        self.hear(frame)

    def hear(self, frame: frames.Frame) -> None:
        """Handle a received frame."""
        if isinstance(frame, frames.Reply | frames.Outcome) and frame.serial in self._requests:
            self._requests[frame.serial].provisional = frame.provisional
        self.session.receive(frame, self._now())
        self._flush()

    def welcomed(self) -> None:
        """Called when a relay has welcomed this client."""

    def lost(self, socket: Socket, code: int) -> None:
        self.process.do(self._socket_gone, socket)

    def _socket_gone(self, socket: Socket) -> None:
        if socket is not self.socket:
            return
        self.socket = None
        self.session.closed(self._refusal)
        self._flush()
        self._connect_later()

    def drop_socket(self) -> None:
        """Reconnect, as after roaming. The bridge may still think that the old socket is open."""
        socket = self.socket
        if socket is not None:
            socket.close_page()
            self._socket_gone(socket)

    # --- requests ---------------------------------------------------------------------------

    def ask(self, payload: Any) -> None:
        """The person does something: send a request."""
        try:
            serial = self.session.request(payload, self._now())
        except RequestError:
            return  # too many unanswered: the page's buttons are greyed out
        request = Request(
            client=self.client_id,
            device=self.device,
            serial=serial,
            payload=payload,
            asked_at=self.setting.world.now,
        )
        self._requests[serial] = request
        self.setting.history.ask(request)
        self._flush()

    @property
    def waiting(self) -> Iterable[Request]:
        """This page's unanswered requests."""
        return self._requests.values()

    def tick(self) -> None:
        """Tick the session, and schedule the next tick."""
        if self.socket is not None and not self.session.tick(self._now()):
            self.drop_socket()
        self._flush()
        self.process.call_later(TICK, self.tick)

    def _flush(self) -> None:
        for frame in self.session.frames_to_send():
            self.say(frame)
        for event in self.session.events():
            match event:
                case ReplyReceived():
                    self._replied(event)
                case Welcomed():
                    self.welcomed()
                case Received():
                    self.setting.checks.message(self.client_id, event.payload)
                case Refused():
                    self._refusal = frames.Failure(code=event.code, message=event.message)
                case _:
                    pass

    def _replied(self, event: ReplyReceived) -> None:
        world = self.setting.world
        request = self._requests.pop(event.serial)
        request.answered_at = world.now
        request.watched_until = min(request.watched_until, world.now)
        request.reply, request.error = event.payload, event.error
        self.setting.checks.told(self.client_id, event)
        if world.narrate is not None:
            answer = event.error.code if event.error else event.payload
            world.say(f"{self.client_id} sent {request.payload}, was answered {answer}")

    def _now(self) -> float:
        return self.process.time()

    # --- the end ----------------------------------------------------------------------------

    def crash(self) -> None:
        """End without a goodbye. The operating system closes the socket."""
        self.vanish()
        if self.socket is not None:
            self.socket.close_page()

    def vanish(self) -> None:
        """End without closing the socket, like a device that is switched off or out of range."""
        if self.process.alive:
            self.setting.world.say(f"{self.process.name} of {self.device} ends")
        self._stop_watching()
        self.process.end()

    def _stop_watching(self) -> None:
        for request in self.waiting:
            request.watched_until = min(request.watched_until, self.setting.world.now)
