"""The WebSocket endpoint: joining, limits, and the loop that reads.

The life of a socket::

    open ──challenge──▶ hello ──token, version──▶ admit ──▶ joined ──frames──▶ closed
                         │4400 4401 4408 4409       │4503      │4400 4429 1013 1001

- A valid ``hello`` must come first, within HELLO_SECONDS. It answers this socket's ``challenge``.
- Each socket has a token bucket. It is small, and grows if the tab runs a replica. Live values
  have their own, and a socket that has emptied it is only read more slowly.
- A socket is closed after SILENCE_SECONDS without a frame.
- A client that breaks the protocol gets an ``error`` frame with the reason, and its socket is
  closed. Others are not affected.
- Each frame is handled at once, without waiting, so no peer can hold up another. Only a long
  compressed one may wait, for others from its address (:mod:`ftweb.bridge.sockets.deflate`).
"""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import Callable
from urllib.parse import urlsplit

import msgspec

from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import (
    AllowedHosts,
    Receive,
    Scope,
    Send,
    authenticate_hello,
    challenge,
)
from ftweb.bridge.access.version import CLIENT_MISMATCH, VERSION_MISMATCH, has_other_version
from ftweb.bridge.access.vouchers import BUNDLE_CHARS, Voucher, Vouchers
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.proxy import PROXIED
from ftweb.bridge.sockets.batches import BatchingWire
from ftweb.bridge.sockets.deflate import Pace
from ftweb.bridge.sockets.websocket import EXTENSION, SocketWire
from ftweb.errors import FrameError
from ftweb.limits import (
    HELLO_SECONDS,
    LATE_SECONDS,
    LIVE_PER_SECOND,
    SILENCE_SECONDS,
)
from ftweb.protocol import codec, frames
from ftweb.protocol.proof import Verifier
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.bucket import FrameRate
from ftweb.relay.connection import CLOSED, GOING_AWAY, SILENT, Registry, RelayConnection, fail
from ftweb.relay.wire import Wire

_log = logging.getLogger(__name__)

_YIELD_EVERY = 64
"""How many frames of one socket are handled before others get a turn. Reading from a non-empty
queue never yields."""


class Sockets:
    """The ASGI application for the sockets of pages and scripts.

    Args:
        must_wait: says whether a client at an address has to try again later.
    """

    def __init__(
        self,
        *,
        registry: Registry,
        relay: BridgeRelay,
        config: BridgeConfig,
        gate: Gate,
        verifier: Verifier,
        hosts: AllowedHosts,
        must_wait: Callable[[frames.Source, str, frames.Hello], bool],
    ) -> None:
        self._must_wait = must_wait
        self._vouchers = Vouchers(config.identity.presenter_token)
        self._registry = registry
        self._relay = relay
        self._config = config
        self._gate = gate
        self._verifier = verifier
        self._hosts = hosts
        self._wires: set[Wire] = set()
        self._pace = Pace()
        self._stopping = False
        self._empty = asyncio.Event()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if (await receive())["type"] != "websocket.connect":
            return
        wire: SocketWire = scope["extensions"][EXTENSION]
        address = str((scope["client"] or ("", 0))[0])
        # Under TLS, compressed sizes would tell a listener about the content.
        if not (self._hosts.is_local(scope) or PROXIED in scope or scope["scheme"] == "wss"):
            wire.allow_compression(self._pace, address)
        await send({"type": "websocket.accept"})
        if self._stopping:
            wire.close(GOING_AWAY, "the bridge is stopping")
            return
        self._wires.add(wire)
        try:
            joined = await self._join(wire, scope, address, receive)
            if joined is None:
                return
            if not self._registry.admit(address):
                fail(
                    wire,
                    "too_many_connections",
                    "This bridge has no room for more connections; close some, or try again later.",
                )
                return
            wire.mark_joined()
            try:
                await self._serve(wire, *joined, receive)
            finally:
                self._registry.release(address)
        finally:
            self._wires.discard(wire)
            if not self._wires:
                self._empty.set()

    # --- joining ----------------------------------------------------------------------------

    async def _join(
        self, wire: SocketWire, scope: Scope, address: str, receive: Receive
    ) -> tuple[RelayConnection, frames.Hello] | None:
        nonce = challenge(wire, self._gate)
        try:
            async with asyncio.timeout(HELLO_SECONDS):
                message = await receive()
        except TimeoutError:
            fail(wire, "hello_timeout", f"No hello came within {HELLO_SECONDS:g} seconds.")
            return None
        if message["type"] != "websocket.receive":
            return None
        # Such a hello is still read, if it can be: its page may have a replica to offer first.
        is_outdated = has_other_version(message.get("text") or "")
        try:
            hello = _read_hello(_text(message.get("text")))
            source, admission = authenticate_hello(
                scope,
                endpoint="socket",
                nonce=nonce,
                proof=hello.proof,
                shown=(hello.token, hello.ticket),
                gate=self._gate,
                verifier=self._verifier,
            )
        except FrameError as error:
            if is_outdated:
                fail(wire, VERSION_MISMATCH, CLIENT_MISMATCH)
            elif self._config.borrows_port and error.code == "bad_token" and hello.epoch > 0:
                wire.close(GOING_AWAY, "another server has borrowed this port")
            else:
                fail(wire, error.code, error.message)
            return None
        if self._must_wait(source, address, hello):
            wire.close(GOING_AWAY, "the bridge is catching up")
            return None
        if is_outdated:
            fail(wire, VERSION_MISMATCH, CLIENT_MISMATCH)
            return None
        # A tunnel that adds no header looks like this machine. Its visitors are no presenters.
        local = self._hosts.is_local(scope) and (source.presenter or self._config.proxy is None)
        own = dict.fromkeys(urlsplit(origin).hostname or "" for origin in self._relay.info.urls)
        connection = RelayConnection(
            wire=BatchingWire(wire),
            client_id=source.client_id,
            device_id=source.device_id,
            presenter=source.presenter,
            local=local,
            last_heard=_now(),
            address=address,
            addresses=tuple(filter(self._hosts.owns_ip, own)) if local else (address,),
            stays=PROXIED in scope or scope["scheme"] == "wss",
            began=admission.began,
            ticket=self._gate.ticket(admission),
        )
        if hello.client == "page":
            connection.vouchers = self._vouch(scope, source.device_id)
        return connection, hello

    def _vouch(self, scope: Scope, device_id: str) -> tuple[str, str]:
        """Return two sealed vouchers for a page: without the right to host, and with it."""
        info, origin = self._relay.info, dict(scope["headers"]).get(b"origin", b"").decode()
        voucher = Voucher(
            guid=info.guid,
            name=info.name,
            join_token=self._config.identity.join_token,
            bundle=info.bundle[:BUNDLE_CHARS],
            start=info.start,
            at=time.time_ns() // 1_000_000,
            bridge=info.urls[0],
            page=origin if self._hosts.is_canonical_origin(origin) else "",
            device_id=device_id,
            may_host=False,
            protocol_version=frames.PROTOCOL_VERSION,
        )
        seal = self._vouchers.seal
        return seal(voucher), seal(msgspec.structs.replace(voucher, may_host=True))

    async def _serve(
        self, wire: SocketWire, connection: RelayConnection, hello: frames.Hello, receive: Receive
    ) -> None:
        try:
            self._relay.join(connection, hello)
            await self._read(wire, connection, receive)
        finally:
            connection.gave_up = wire.end_code in (CLOSED, SILENT)
            self._relay.leave(connection)

    # --- reading ----------------------------------------------------------------------------

    async def _read(self, wire: SocketWire, connection: RelayConnection, receive: Receive) -> None:
        rate = FrameRate()
        handled = 0
        while True:
            message = await receive()
            if message["type"] != "websocket.receive" or wire.closing:
                return
            now = connection.last_heard = _now()
            try:
                text = _text(message.get("text"))
                if not text.startswith(codec.LIVE):
                    rate.count(now, replica=connection.node is not None)
                elif not rate.admits_live(now):
                    await asyncio.sleep(1 / LIVE_PER_SECOND)
                self._relay.receive(connection, codec.decode(text), text)
            except FrameError as error:
                _log.debug("Closed the socket of client %s: %s", connection.client_id, error)
                connection.fail(error.code, error.message)
                return
            if connection.node is not None:  # others get little but changes, framed once for all
                wire.compress(hosting=connection.node.node_id == self._relay.hosting.host)
            handled += 1
            if handled % _YIELD_EVERY == 0:
                await asyncio.sleep(0)

    # --- ending -----------------------------------------------------------------------------

    async def watch(self) -> None:
        """Close silent sockets and share clients evenly among bridges, until cancelled."""
        while True:
            due = _now() + 1
            await asyncio.sleep(1)
            now = _now()
            if now - due < LATE_SECONDS:  # after a stall, frames may still be waiting to be read
                self._close_silent(now - SILENCE_SECONDS)
            if not self._config.nats:  # a page may be unable to reach the other rooms
                self._relay.balance.consider()

    def _close_silent(self, deadline: float) -> None:
        for connection in self._registry:
            if connection.last_heard < deadline:
                connection.wire.close(SILENT, "nothing heard")

    async def close(self) -> None:
        """Close every socket with 1001 and wait for them to end. New sockets are closed at once."""
        self._stopping = True
        for wire in list(self._wires):
            wire.close(GOING_AWAY, "the bridge is stopping")
        if self._wires:
            self._empty.clear()
            await self._empty.wait()


def _read_hello(text: str) -> frames.Hello:
    """Decode the first frame of a socket, or raise ``FrameError``."""
    frame = codec.decode(text)
    if not isinstance(frame, frames.Hello):
        raise FrameError("The first frame must be a hello.")
    return frame


def _text(text: str | None) -> str:
    if text is None:
        raise FrameError("The protocol has no binary frames; send JSON text.")
    return text


def _now() -> float:
    return asyncio.get_running_loop().time()
