"""Links to other bridges over WebSockets: ``/ftweb/link`` here, and the sockets opened to others.

Links over NATS begin and are read by the same code (:mod:`ftweb.bridge.group.nats_links`).

- Both sides prove that they know the presenter token before anything else is said, and everything
  after that is encrypted (:mod:`ftweb.bridge.group.tls`). Then the side that opened the link sends
  ``link_hello``, and the other answers ``link_welcome``. All of this takes HELLO_SECONDS at most.
- Every known bridge that can be reached is linked directly. If two bridges learn of one another at
  the same time, the one with the lower id connects first.
- A link that ended is reopened, with full jitter and after at most RETRY_MOST seconds. A bridge
  that refused is asked again only every REFUSED_SECONDS.
- Anybody can announce addresses, so the list of bridges to reach is bounded. When it is full, the
  oldest address at which no bridge has proved itself gives way to the next.
- A bridge does not link with itself, with one of another server, or with one that speaks another
  version of the protocol. Of two with the same id, one first takes a new id (:mod:`.twins`).
- Frames and bytes are limited as everywhere, and a link that breaks the protocol is closed.
"""

from __future__ import annotations

import asyncio
import logging
import os
import random
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass
from typing import Final

from websockets.asyncio.client import connect
from websockets.asyncio.connection import Connection
from websockets.exceptions import ConnectionClosed, InvalidHandshake, InvalidURI
from websockets.protocol import State

from ftweb import __version__
from ftweb.bridge.access.security import Receive, Scope, Send
from ftweb.bridge.access.version import BRIDGE_MISMATCH, VERSION_MISMATCH, has_other_version
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.group.tls import (
    TLS_MESSAGE_BYTES,
    LinkEndedError,
    LinkSocket,
    TlsContexts,
    TlsWire,
)
from ftweb.bridge.sockets.websocket import EXTENSION, SocketWire
from ftweb.errors import CODES, ConnectError, FrameError, LimitError
from ftweb.limits import (
    CLOSE_SECONDS,
    HELLO_SECONDS,
    LINK_FRAMES_PER_SECOND,
    LINKED_BRIDGES,
    RATE_BURST_SECONDS,
)
from ftweb.protocol import codec, frames
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.bucket import TokenBucket
from ftweb.relay.connection import GOING_AWAY, SILENT, fail
from ftweb.relay.identity import RelayInfo
from ftweb.relay.links import Link, Links, Peer
from ftweb.relay.wire import Prepared, Wire

_log = logging.getLogger(__name__)

LINK_PATH: Final = "/ftweb/link"

DIAL_SECONDS: Final = 3.0
"""How long a bridge may take to accept a socket: on a LAN it does so at once, or is not there."""

RETRY_FIRST: Final = 0.1
RETRY_MOST: Final = 4.0
"""The n-th attempt waits a random part of FIRST * 2**n seconds, at most MOST."""

REFUSED_SECONDS: Final = 15.0
"""A bridge that has refused a link is unlikely to accept one soon."""

YIELD_SECONDS: Final = 0.5
"""How long the higher id leaves the first attempt to the lower."""

OTHER_RELEASE: Final = (
    "%s has another release of ftweb, so the two cannot link, and their data may drift apart."
    " Install ftweb %s there, or the same later release on both."
)

_YIELD_EVERY: Final = 64
"""Frames of one link handled in a row before others get their turn."""


# --- accepting --------------------------------------------------------------------------------


class LinkEndpoint:
    """ASGI application for LINK_PATH: accepts the links that other bridges open."""

    def __init__(
        self,
        *,
        config: BridgeConfig,
        here: RelayInfo,
        presenter_page: str,
        relay: BridgeRelay,
        contexts: TlsContexts,
    ) -> None:
        self._config = config
        self._here = here
        self._presenter_page = presenter_page
        self._relay = relay
        self._contexts = contexts
        self._has_warned_of_version = False
        self.needs_new_id = asyncio.Event()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if (await receive())["type"] != "websocket.connect":
            return
        await send({"type": "websocket.accept"})
        socket: SocketWire = scope["extensions"][EXTENSION]

        async def read() -> bytes | str | None:
            message = await receive()
            data: bytes | str | None = message.get("bytes", message.get("text"))
            if isinstance(data, str) and has_other_version(data):
                # Outside TLS, like the hello. Anybody can send one, so the terminal is not told.
                fail(socket, VERSION_MISMATCH, BRIDGE_MISMATCH)
            return data

        await self.answer(socket, read, proven=lambda: socket.mark_joined(size=TLS_MESSAGE_BYTES))

    async def answer(
        self,
        socket: LinkSocket,
        read: Callable[[], Awaitable[bytes | str | None]],
        proven: Callable[[], None] = lambda: None,
    ) -> None:
        """Carry a link that another bridge has opened, until it ends."""
        wire = TlsWire(socket, read, self._contexts.server)
        try:
            async with asyncio.timeout(HELLO_SECONDS):
                await wire.handshake()
                proven()
                hello_text = await wire.read()
            if has_other_version(hello_text):
                self._warn_of_other_version()
                fail(wire, VERSION_MISMATCH, BRIDGE_MISMATCH)
                return
            welcome = self._welcome()
            peer = _admit(codec.decode(hello_text), welcome)
            if peer.bridge == welcome.bridge:
                self.needs_new_id.set()
                wire.close(GOING_AWAY, "the bridge is restarting")
                return
            _write(wire, welcome)
            await _carry(self._relay.links, peer, wire)
        except LinkEndedError:
            pass
        except TimeoutError:
            fail(wire, "hello_timeout", f"No proof came within {HELLO_SECONDS:g} seconds.")
        except FrameError as error:
            _log.info("A link was refused or broke the protocol: %a", error.message)
            fail(wire, error.code, error.message)

    def _warn_of_other_version(self) -> None:
        """Say once that a bridge was refused, which itself may only try again in silence."""
        if not self._has_warned_of_version:
            self._has_warned_of_version = True
            _log.warning(OTHER_RELEASE, "Another machine of this server", __version__)

    def _welcome(self) -> frames.LinkWelcome:
        if self._config.checks is not None:  # a second bridge would get its state from a tab
            raise FrameError(CODES["one_bridge_only"], code="one_bridge_only")
        config, trust = self._config, self._relay.trust
        helpers = trust.helpers if trust.is_required else None  # an order comes with the door
        return frames.LinkWelcome(
            bridge=self._here.bridge,
            start=self._here.start,
            guid=config.guid,
            name=config.name,
            join_token=config.identity.join_token,
            bundle=self._here.whole_bundle,
            presenter_page=self._presenter_page,
            on_quorum_loss=config.on_quorum_loss,
            standbys=config.standbys,
            sealed=list(config.sealed),
            ack=config.ack,
            audits=config.audits,
            serves_http=config.serves_http,
            helpers=None if helpers is None else list(helpers),
            door=self._relay.door.to_json(),
            epoch=self._relay.hosting.epoch,
        )


def _admit(hello: frames.Frame, welcome: frames.LinkWelcome) -> Peer:
    """Decide whether a bridge that knows the presenter token may link.

    Raises:
        FrameError: ``same_bridge``, ``other_server``, ``copied_bridge``.
    """
    if not isinstance(hello, frames.LinkHello):
        raise FrameError("A link begins with link_hello.")
    if (hello.bridge, hello.start) == (welcome.bridge, welcome.start):
        raise FrameError(
            "That is this bridge itself, or one with a copy of its data directory. Give each"
            " bridge a data directory of its own (--data).",
            code="same_bridge",
        )
    if hello.guid and hello.guid != welcome.guid:
        raise FrameError(
            "This bridge belongs to another server. Give the other bridge a data directory"
            " of its own (--data) to let it join this one.",
            code="other_server",
        )
    if hello.bridge == welcome.bridge and hello.start > welcome.start:
        raise FrameError(
            "The other laptop runs on a copy of the same data, and will link under a new id.",
            code="copied_bridge",
        )
    return Peer(bridge=hello.bridge, start=hello.start, initiator=hello.bridge)


# --- dialing ----------------------------------------------------------------------------------


async def greet(wire: TlsWire, hello: frames.LinkHello, where: str) -> frames.LinkWelcome:
    """Begin a link that we have opened.

    Raises:
        ConnectError: ``connect_failed``, or the code of a refusal.
    """
    try:
        async with asyncio.timeout(HELLO_SECONDS):
            await wire.handshake()
            _write(wire, hello)
            answer = codec.decode(await wire.read())
    except FrameError as error:
        raise ConnectError(error.message, code=error.code) from None
    except LinkEndedError, TimeoutError:
        raise ConnectError(f"The bridge {where} did not link up.") from None
    if isinstance(answer, frames.Error):
        message = answer.message
        if answer.code == VERSION_MISMATCH:  # the other side cannot know this one's release
            message += f" This machine has ftweb {__version__}."
        raise ConnectError(message, code=answer.code)
    if not isinstance(answer, frames.LinkWelcome):
        raise ConnectError("The answer to link_hello must be link_welcome.", code="bad_frame")
    return answer


async def carry_dialed(links: Links, there: frames.LinkWelcome, wire: TlsWire) -> None:
    """Carry a link after :func:`greet`, until it ends."""
    peer = Peer(bridge=there.bridge, start=there.start, initiator=links.bridge)
    try:
        await _carry(links, peer, wire)
    except LinkEndedError:
        pass
    except FrameError as error:
        _log.info("A link broke the protocol: %a", error.message)


class _Connect(connect):
    """Follows no redirects, so that an impostor cannot send this bridge elsewhere."""

    def process_redirect(self, exc: Exception) -> Exception:
        return exc


class DialedLink:
    """A link to the bridge at ``http://ADDRESS:PORT``, as an async context manager.

    Raises (on entering):
        ConnectError: ``connect_failed`` if nothing answers, or the code of a refusal.
    """

    welcome: frames.LinkWelcome
    wire: TlsWire

    def __init__(self, origin: str, contexts: TlsContexts, hello: frames.LinkHello) -> None:
        self._origin = origin
        self._contexts = contexts
        self._hello = hello

    async def __aenter__(self) -> DialedLink:
        url = "ws" + self._origin.removeprefix("http") + LINK_PATH
        try:
            self._socket = socket = await _Connect(
                url,
                max_size=TLS_MESSAGE_BYTES,
                open_timeout=DIAL_SECONDS,
                close_timeout=1.0,
                compression=None,
                proxy=None,
                ping_interval=None,
            )
        except (OSError, TimeoutError, InvalidHandshake, InvalidURI) as error:
            raise ConnectError(
                f"No bridge answers at {self._origin} ({_reason(error)}). Is `ftweb run` running"
                " there, and are both laptops on the same network?"
            ) from error
        self.wire = TlsWire(DialedSocket(socket), self._read, self._contexts.client)
        try:
            self.welcome = await greet(self.wire, self._hello, f"at {self._origin}")
        except BaseException:
            socket.transport.abort()
            raise
        return self

    async def __aexit__(self, *exc: object) -> None:
        await self._socket.close()

    async def _read(self) -> bytes | str | None:
        try:
            return await self._socket.recv()
        except ConnectionClosed:
            return None


class DialedSocket(LinkSocket):
    """A WebSocket that we opened."""

    def __init__(self, socket: Connection) -> None:
        self._socket = socket

    @property
    def backlog(self) -> int:
        return self._socket.transport.get_write_buffer_size()

    @property
    def closing(self) -> bool:
        socket = self._socket
        return socket.protocol.state is not State.OPEN or socket.transport.is_closing()

    def write_binary(self, data: bytes) -> None:
        if not self.closing:
            self._socket.protocol.send_binary(data)
            self._socket.send_data()

    def close(self, code: int, reason: str = "") -> None:
        if self.closing:
            return
        transport = self._socket.transport
        if code == SILENT:
            transport.abort()  # nobody there would answer
            return
        self._socket.protocol.send_close(code, reason)
        self._socket.send_data()
        asyncio.get_running_loop().call_later(CLOSE_SECONDS, transport.abort)


@dataclass(kw_only=True, slots=True, eq=False)
class _Target:
    origins: list[str]
    bridge: str | None = None
    """Its id, once it is known."""
    task: asyncio.Task[None] | None = None
    has_other_version: bool = False
    """It has refused this protocol version, and the terminal has said so."""


class Dialer:
    """Keeps this bridge linked with all others that it knows.

    Use as an async context manager. ``own`` are this bridge's origins, which are never dialed.
    """

    def __init__(
        self,
        *,
        links: Links,
        contexts: TlsContexts,
        hello: frames.LinkHello,
        own: Iterable[str],
        needs_new_id: asyncio.Event,
    ) -> None:
        self._needs_new_id = needs_new_id
        self._links = links
        self._contexts = contexts
        self._hello = hello
        self._own = frozenset(own)
        self._targets: list[_Target] = []
        self._tasks: set[asyncio.Task[None]] = set()

    async def __aenter__(self) -> Dialer:
        return self

    async def __aexit__(self, *exc: object) -> None:
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)

    def add(self, origins: Iterable[str], *, bridge: str | None = None) -> None:
        """Add a bridge, or update its addresses. Dials in the background."""
        wanted = [origin for origin in origins if origin not in self._own]
        if not wanted or bridge == self._links.bridge:
            return
        for target in self._targets:
            if bridge is not None and target.bridge == bridge:
                target.origins = wanted
                return
            if bridge is None and set(wanted) <= set(target.origins):
                return
        if len(self._targets) >= 2 * LINKED_BRIDGES:
            unproven = next((target for target in self._targets if target.bridge is None), None)
            if unproven is None or unproven.task is None:
                return
            self._targets.remove(unproven)
            unproven.task.cancel()
        target = _Target(origins=wanted, bridge=bridge)
        self._targets.append(target)
        target.task = asyncio.create_task(self._maintain_link(target), name="link")
        self._tasks.add(target.task)
        target.task.add_done_callback(self._tasks.discard)

    async def _maintain_link(self, target: _Target) -> None:
        """Dial a bridge whenever there is no link with it, with growing pauses."""
        if target.bridge is not None and target.bridge < self._links.bridge:
            await asyncio.sleep(YIELD_SECONDS)
        failures = 0
        while True:
            if target.bridge is not None and self._links.is_linked(target.bridge):
                failures = 0
                await asyncio.sleep(YIELD_SECONDS)
                continue
            pause = 0.0
            for origin in target.origins:
                try:
                    await self._dial(target, origin)
                    failures = 0
                    break
                except ConnectError as error:
                    _log.debug("No link with %s: %s", origin, error)
                    if error.code == "copied_bridge":
                        self._needs_new_id.set()
                    if error.code == "same_bridge":
                        self._targets.remove(target)
                        return
                    if error.code == VERSION_MISMATCH and not target.has_other_version:
                        target.has_other_version = True
                        _log.warning(OTHER_RELEASE, f"The machine at {origin}", __version__)
                    if error.code != "connect_failed":
                        pause = REFUSED_SECONDS
            wait = random.uniform(0, min(RETRY_MOST, RETRY_FIRST * 2**failures))
            failures = min(failures + 1, 16)
            await asyncio.sleep(max(pause, wait))

    async def _dial(self, target: _Target, origin: str) -> None:
        async with DialedLink(origin, self._contexts, self._hello) as dialed:
            target.bridge = dialed.welcome.bridge
            await carry_dialed(self._links, dialed.welcome, dialed.wire)


# --- both ---------------------------------------------------------------------------------------


def _reason(error: Exception) -> str:
    """Why a connection failed, in plain words."""
    if isinstance(error, OSError) and error.errno:
        return os.strerror(error.errno)
    return str(error) or "no answer in time"


def _write(wire: Wire, frame: frames.Frame) -> None:
    wire.write(Prepared(codec.encode(frame)))


async def _carry(links: Links, peer: Peer, wire: TlsWire) -> None:
    """Read a link until it ends.

    Raises:
        FrameError: the peer broke the protocol.
        LinkEndedError: the link has ended.
    """
    link = links.up(peer, wire)
    if link is None:
        await wire.read()  # its close
        return
    try:
        await _read_link(links, link, wire)
    finally:
        links.down(link)


async def _read_link(links: Links, link: Link, wire: TlsWire) -> None:
    clock = asyncio.get_running_loop().time
    bucket = TokenBucket(
        rate=LINK_FRAMES_PER_SECOND,
        burst=LINK_FRAMES_PER_SECOND * RATE_BURST_SECONDS,
        now=clock(),
    )
    handled = 0
    while True:
        text = await wire.read()
        if wire.closing:
            return
        if not bucket.take(clock()):
            raise FrameError("Too many frames a second over a link.", code="rate_limited")
        try:
            links.receive(link, codec.decode(text), text)
        except LimitError as error:  # the envelope can make a phone's frame one level too deep
            _log.debug("Dropped a frame that came over a link: %s", error)
        handled += 1
        if handled % _YIELD_EVERY == 0:
            await asyncio.sleep(0)
