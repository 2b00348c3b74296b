"""Everything that answers at a bridge's port: pages, sockets, files, and the app in a tab."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from typing import Any

from starlette.applications import Starlette
from starlette.routing import Mount, Route, WebSocketRoute

from ftweb.bridge import health
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.security import AllowedHosts, App, Guard
from ftweb.bridge.files.mirror import Mirror
from ftweb.bridge.files.routes import Files
from ftweb.bridge.group.links import LINK_PATH
from ftweb.bridge.http.front import Front
from ftweb.bridge.http.page_servers import PageServers
from ftweb.bridge.http.requests import Forwarder
from ftweb.bridge.http.tabs import Channels
from ftweb.bridge.member import Member
from ftweb.bridge.metrics import Metrics
from ftweb.bridge.pages.assets import Assets
from ftweb.bridge.pages.join_code import JoinCodes
from ftweb.bridge.sockets.clients import Sockets
from ftweb.bridge.sockets.http_server import listen, serving
from ftweb.mdns.addresses import shown_addresses
from ftweb.protocol.proof import Verifier
from ftweb.relay.connection import Registry


class Web:
    """Builds the bridge's ASGI application, ``app``.

    Args:
        links: answers other bridges.
        report: returns the body of ``/healthz``.
        around: middleware, placed just inside :class:`Guard`.
    """

    def __init__(
        self,
        *,
        config: BridgeConfig,
        assets: Assets,
        hosts: AllowedHosts,
        registry: Registry,
        verifier: Verifier,
        member: Member,
        links: App,
        report: Callable[[], dict[str, Any]],
        around: Callable[[App], App] = lambda app: app,
    ) -> None:
        relay, replica = member.relay, member.replica
        self._relay = relay
        self._balance = not config.nats  # a page may be unable to reach the other rooms
        self._sockets = Sockets(
            registry=registry,
            relay=relay,
            identity=config.identity,
            verifier=verifier,
            owns_ip=hosts.owns_ip,
            own_addresses=lambda: shown_addresses(config.host),
        )
        self._channels = Channels(
            registry=registry,
            identity=config.identity,
            verifier=verifier,
            host=lambda: relay.hosting.host,
            elsewhere=relay.reach.host_elsewhere,
        )
        self._files = Files(
            config.data_dir / "files",
            identity=config.identity,
            hosts=hosts,
            state=lambda: replica.machine.state,
        )
        self._page_servers = PageServers(
            identity=config.identity,
            listen=lambda: listen(config.host, 0),
            serve=serving,
            mdns=config.mdns,
            interfaces=config.mdns_interfaces,
            trusted=config.helpers is not None,
        )
        own = Starlette(
            routes=[
                Route("/healthz", health.endpoint(report), methods=["GET"]),
                *Metrics(member, registry, report).routes(assets),
                Route(
                    "/ftweb/join",
                    JoinCodes(config.identity, now=time.monotonic).answer,
                    methods=["POST"],
                ),
                WebSocketRoute("/ftweb/socket", self._sockets),
                WebSocketRoute("/ftweb/socket/{attempt:int}", self._sockets),
                WebSocketRoute("/ftweb/http", self._channels),
                WebSocketRoute("/ftweb/publish", self._page_servers),
                WebSocketRoute(LINK_PATH, links),
                Mount("/ftweb/files", app=self._files),
                Mount("/", app=assets),
            ]
        )
        front = Front(
            own=own,
            app=Forwarder(self._channels),
            is_page=lambda path: assets.find(path) is not None,
            serves_http=config.serves_http,
        )
        self.app = Guard(around(front), hosts)

    async def run(self) -> None:
        """Look after sockets and files until cancelled."""
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._sockets.watch(balance=self._balance), name="watch sockets")
            tasks.create_task(Mirror(self._files, self._others).run(), name="files")

    async def close(self) -> None:
        """Close every socket with 1001."""
        self._channels.close()
        self._page_servers.close()
        await self._sockets.close()

    def hosting_changed(self) -> None:
        self._channels.hosting_changed()

    def _others(self) -> list[str]:
        return [url for each in self._relay.others() for url in each.urls]
