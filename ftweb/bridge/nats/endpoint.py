"""One process on the NATS servers: it announces itself, and opens and accepts streams.

- It is a client of every server at once, and sends each packet over all of them. So the loss of
  one server delays nothing, and the servers need not form a cluster. Further copies of a packet are
  recognised by its nonce, and dropped without being decrypted.
- Each packet is encrypted and authenticated with a key derived from the presenter token. Anything
  else is dropped here, and cannot end a link.
- A recorded packet has no effect when it is replayed. An endpoint's id is random and never reused,
  each packet names its receiver, and beacons, streams and segments are numbered. The exception is
  an old beacon that the receiver has not heard before: it leads to a stream that nobody answers.
"""

from __future__ import annotations

import asyncio
import itertools
import secrets
from collections import OrderedDict
from collections.abc import Sequence
from typing import Final, Literal, NamedTuple, Self

import msgspec
from nacl.exceptions import CryptoError
from nacl.secret import SecretBox

from ftweb.bridge.nats.address import NatsAddress, derive
from ftweb.bridge.nats.stream import PACKET_BYTES, NatsStream
from ftweb.relay.bridge_relay import BridgeRelay

BEACON_SECONDS: Final = 1.0

EVERYBODY: Final = "all"

RECENT_PACKETS: Final = 1_024
"""How many nonces are remembered. A copy that comes later only costs its decryption."""

type Service = Literal["link", "bundle"]


class Beacon(msgspec.Struct, frozen=True, kw_only=True, array_like=True, tag=0):
    """Says that an endpoint is there."""

    sender: str
    to: str
    number: int
    bridge: str
    """Empty for a newcomer."""
    urls: Sequence[str]


class Segment(msgspec.Struct, frozen=True, kw_only=True, array_like=True, tag=1):
    """A part of a stream."""

    sender: str
    to: str
    stream: int
    """Positive from the endpoint that opened it, negative from the other."""
    service: Service
    number: int
    read: int
    data: bytes


class IncomingStream(NamedTuple):
    """A stream that another endpoint has opened."""

    service: Service
    stream: NatsStream


class Endpoint:
    """Sends and receives this process's packets. Use as an async context manager.

    Args:
        servers: to connect to.
        presenter_token: of the ftweb server.
        relay: this bridge's, whose id and origins the beacons carry; None for a newcomer.
        here: the address at which an embedded server listens.
    """

    def __init__(
        self,
        servers: Sequence[NatsAddress],
        presenter_token: str,
        *,
        relay: BridgeRelay | None = None,
        here: str = "127.0.0.1",
    ) -> None:
        from ftweb.bridge.nats.client import NatsClient  # needs the extra

        self.id = secrets.token_hex(12)
        self.events: asyncio.Queue[Beacon | IncomingStream] = asyncio.Queue()
        """Each new beacon, and each stream that another endpoint opens."""
        self._relay = relay
        self._prefix = f"ftweb.{derive('subject', presenter_token)[:8].hex()}."
        self._box = SecretBox(derive("key", presenter_token))
        self._decoder = msgspec.msgpack.Decoder(Beacon | Segment)
        self._numbers = itertools.count(1)
        self._streams: dict[tuple[str, int], NatsStream] = {}
        self._latest: dict[tuple[str, str], int] = {}
        """The last beacon and stream of each endpoint. Strangers cannot add to it."""
        self._nonces: OrderedDict[bytes, None] = OrderedDict()
        """Only of authentic packets, so that a forgery cannot keep the real one out."""
        self._tasks: list[asyncio.Task[None]] = []
        self._clients = [
            NatsClient(
                server,
                here=here,
                login=derive("login", presenter_token).hex(),
                subjects=(self._prefix + self.id, self._prefix + EVERYBODY),
                received=self.on_message,
                on_connected=self.announce,
            )
            for server in servers
        ]

    async def __aenter__(self) -> Self:
        jobs = [self._announce_periodically(), *(client.run() for client in self._clients)]
        self._tasks = [asyncio.create_task(job, name="nats") for job in jobs]
        return self

    async def __aexit__(self, *exc: object) -> None:
        for stream in list(self._streams.values()):
            stream.close()
            stream.abort()
        for task in self._tasks:
            task.cancel()
        await asyncio.wait(self._tasks)

    @property
    def connected(self) -> int:
        """How many servers can be used now."""
        return sum(client.connected for client in self._clients)

    def announce(self, to: str = EVERYBODY) -> None:
        """Send a beacon."""
        relay, number = self._relay, next(self._numbers)
        bridge, urls = ("", ()) if relay is None else (relay.info.bridge, relay.info.urls)
        self._send(Beacon(sender=self.id, to=to, number=number, bridge=bridge, urls=urls))

    def open(self, to: str, service: Service) -> NatsStream:
        """A stream to another endpoint, which learns of it from the first bytes."""
        return self._add_stream(to, next(self._numbers), service)

    def on_message(self, message: bytes) -> None:
        """Handle a NATS message, which anyone may have sent."""
        nonce = message[: SecretBox.NONCE_SIZE]
        if len(message) > PACKET_BYTES or nonce in self._nonces:
            return
        try:
            packet: Beacon | Segment = self._decoder.decode(self._box.decrypt(message))
        except CryptoError, msgspec.DecodeError:
            return
        self._nonces[nonce] = None
        if len(self._nonces) > RECENT_PACKETS:
            self._nonces.popitem(last=False)
        if packet.sender == self.id or packet.to not in (self.id, EVERYBODY):
            return
        if isinstance(packet, Beacon):
            if self._is_new(packet.sender, "beacon", packet.number):
                self.events.put_nowait(packet)
            return
        stream = self._streams.get((packet.sender, -packet.stream))
        if stream is None:
            if not self._is_new(packet.sender, "stream", packet.stream):
                return
            stream = self._add_stream(packet.sender, -packet.stream, packet.service)
            self.events.put_nowait(IncomingStream(packet.service, stream))
        stream.on_segment(packet.number, packet.read, packet.data)

    def _is_new(self, sender: str, kind: str, number: int) -> bool:
        if number <= self._latest.get((sender, kind), 0):
            return False
        self._latest[sender, kind] = number
        return True

    def _add_stream(self, to: str, stream: int, service: Service) -> NatsStream:
        def send(number: int, read: int, data: bytes) -> None:
            self._send(
                Segment(
                    sender=self.id,
                    to=to,
                    stream=stream,
                    service=service,
                    number=number,
                    read=read,
                    data=data,
                )
            )

        made = self._streams[to, stream] = NatsStream(send, lambda: self._streams.pop((to, stream)))
        return made

    def _send(self, packet: Beacon | Segment) -> None:
        message = self._box.encrypt(msgspec.msgpack.encode(packet))
        for client in self._clients:
            client.publish(self._prefix + packet.to, message)

    async def _announce_periodically(self) -> None:
        while True:
            await asyncio.sleep(BEACON_SECONDS)
            self.announce()
