"""Links with the bridges that announce themselves on NATS.

- Of two bridges without a link, the one with the lower id opens a stream when it hears the other's
  beacon. The higher one answers a beacon with its own, so that nobody waits for the next.
- The stream carries exactly what a WebSocket would (:mod:`ftweb.bridge.group.links`).
- A newcomer has the lowest id of all, so every bridge answers it. It prefers the bridge whose
  address it was given, since others may have an older version of the app.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
from collections.abc import AsyncIterator, Callable, Coroutine, Sequence
from typing import Final

from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.group.links import REFUSED_SECONDS, LinkEndpoint, carry_dialed, greet
from ftweb.bridge.group.tls import TlsContexts, TlsWire
from ftweb.bridge.nats.address import NatsAddress, derive, parse
from ftweb.bridge.nats.embedded import run_server
from ftweb.bridge.nats.endpoint import EVERYBODY, Beacon, Endpoint, Service
from ftweb.bridge.nats.stream import NatsStream
from ftweb.errors import ConnectError
from ftweb.protocol import frames
from ftweb.relay.bridge_relay import BridgeRelay

_log = logging.getLogger(__name__)

FIND_SECONDS: Final = 5.0
"""How long a newcomer waits for any bridge."""

PREFER_SECONDS: Final = 1.0
"""How much longer it waits for the one that it prefers."""


class NatsLinks:
    """Opens and accepts links over NATS, and gives newcomers the app's ``bundle``."""

    def __init__(
        self,
        *,
        config: BridgeConfig,
        relay: BridgeRelay,
        contexts: TlsContexts,
        hello: frames.LinkHello,
        answering: LinkEndpoint,
        bundle: bytes,
    ) -> None:
        self._config = config
        self._links = relay.links
        self._contexts = contexts
        self._hello = hello
        self._answering = answering
        self._bundle = bundle
        self._servers = parse(config.nats)
        self._dialed: set[str] = set()
        self._tasks: set[asyncio.Task[None]] = set()
        self._endpoint = Endpoint(
            self._servers,
            config.identity.presenter_token,
            relay=relay,
            here="127.0.0.1" if config.host in ("", "0.0.0.0", "::") else config.host,
        )

    def report(self) -> dict[str, int]:
        """Return the counts of NATS servers for ``/healthz``."""
        return {"nats_servers": len(self._servers), "nats_connected": self._endpoint.connected}

    async def run(self) -> None:
        """Link until cancelled."""
        host, data_dir = self._config.host, self._config.data_dir
        login = derive("login", self._config.identity.presenter_token).hex()
        for port in {server.port for server in self._servers if server.embedded}:
            self._start(run_server(host=host, port=port, login=login, data_dir=data_dir))
        try:
            async with self._endpoint:
                while True:
                    event = await self._endpoint.events.get()
                    if isinstance(event, Beacon):
                        self._on_beacon(event)
                    else:
                        self._start(self._answer(event.service, event.stream))
        finally:
            for task in self._tasks:
                task.cancel()
            await asyncio.gather(*self._tasks, return_exceptions=True)

    def _start(self, job: Coroutine[None, None, None]) -> None:
        task = asyncio.create_task(job, name="nats link")
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    def _on_beacon(self, beacon: Beacon) -> None:
        if self._links.is_linked(beacon.bridge) or beacon.sender in self._dialed:
            return
        if self._links.bridge <= beacon.bridge:
            self._dialed.add(beacon.sender)
            self._start(self._dial(beacon))
        elif beacon.to == EVERYBODY:
            self._endpoint.announce(beacon.sender)

    async def _dial(self, beacon: Beacon) -> None:
        try:
            with contextlib.closing(self._endpoint.open(beacon.sender, "link")) as stream:
                wire = TlsWire(stream, stream.receive, self._contexts.client)
                await carry_dialed(self._links, await greet(wire, self._hello, "on NATS"), wire)
        except ConnectError as error:
            if error.code == "copied_bridge":
                self._answering.needs_new_id.set()
            elif error.code != "connect_failed":
                _log.warning("No link with bridge %s: %s", beacon.bridge, error)
                await asyncio.sleep(REFUSED_SECONDS)
        finally:
            self._dialed.discard(beacon.sender)

    async def _answer(self, service: Service, stream: NatsStream) -> None:
        with contextlib.closing(stream):
            if service == "link":
                await self._answering.answer(stream, stream.receive)
            elif await stream.receive():
                stream.write_binary(self._bundle)


@contextlib.asynccontextmanager
async def visit(
    servers: Sequence[NatsAddress], presenter_token: str, service: Service, *, prefer: str
) -> AsyncIterator[NatsStream]:
    """Open a stream to a bridge over NATS, for a laptop that has not joined yet.

    Raises:
        ConnectError: ``connect_failed``.
    """

    async def find(seconds: float, wanted: Callable[[Beacon], bool]) -> Beacon | None:
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                while True:
                    event = await endpoint.events.get()
                    if not isinstance(event, Beacon):
                        event.stream.close()
                    elif event.to != EVERYBODY and wanted(event):  # an answer cannot be a replay
                        return event
        return None

    async with Endpoint(servers, presenter_token) as endpoint:
        found = await find(FIND_SECONDS, lambda _: True)
        if found is None:
            raise ConnectError(
                "No bridge answers on NATS. Is `ftweb run` running with the same --nats, and is"
                " the presenter token right?"
                if endpoint.connected
                else "No NATS server can be used. Check --nats and the firewall. An embedded"
                " server also needs the right presenter token."
            )
        if prefer not in found.urls:
            found = await find(PREFER_SECONDS, lambda beacon: prefer in beacon.urls) or found
        yield endpoint.open(found.sender, service)
