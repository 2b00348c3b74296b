"""Everything that answers at a bridge's port: pages, sockets, files, and the app in a tab."""

from __future__ import annotations

import asyncio

from starlette.applications import Starlette
from starlette.routing import Mount, Route, WebSocketRoute

from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import VERDICTS_PATH, AllowedHosts, App, SecurityMiddleware
from ftweb.bridge.archivist import Archivist
from ftweb.bridge.auditing.endpoint import VerdictsEndpoint
from ftweb.bridge.auditing.service import Auditing
from ftweb.bridge.backups.download import BackupDownload
from ftweb.bridge.backups.endpoint import BackupReading
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.printed import Printed
from ftweb.bridge.dev.playground import Playground
from ftweb.bridge.files.mirror import Mirror
from ftweb.bridge.files.routes import Files
from ftweb.bridge.finding.endpoint import FindEndpoint
from ftweb.bridge.group.links import LINK_PATH, LinkEndpoint
from ftweb.bridge.http.front import Front
from ftweb.bridge.http.journal import HttpJournal
from ftweb.bridge.http.page_servers import PageServers
from ftweb.bridge.http.provisional import Provisional
from ftweb.bridge.http.remote_hosts import AllHosts
from ftweb.bridge.http.requests import Forwarder
from ftweb.bridge.http.tabs import Channels
from ftweb.bridge.http.tokens import TokenFilter
from ftweb.bridge.member import Member
from ftweb.bridge.pages.assets import Assets
from ftweb.bridge.pages.bundle_access import guard_bundle
from ftweb.bridge.pages.join_code import JoinCodes
from ftweb.bridge.pages.sharing import shared_with_pages
from ftweb.bridge.rescue.catch_up import CatchUp
from ftweb.bridge.sockets.clients import Sockets
from ftweb.bridge.status.advice import Advice
from ftweb.bridge.status.data_size import SizeWarnings
from ftweb.bridge.status.free_space import FreeSpace
from ftweb.bridge.status.health import Health
from ftweb.bridge.status.metrics import Metrics
from ftweb.bridge.status.readiness import Readiness
from ftweb.protocol.proof import Verifier
from ftweb.relay.connection import Registry


class Web:
    """Builds the bridge's ASGI application, ``app``.

    Args:
        playground: for ``ftweb dev``; it stands just inside :class:`SecurityMiddleware`.
    """

    def __init__(
        self,
        *,
        config: BridgeConfig,
        assets: Assets,
        hosts: AllowedHosts,
        registry: Registry,
        gate: Gate,
        verifier: Verifier,
        member: Member,
        links: LinkEndpoint,
        health: Health,
        auditing: Auditing | None,
        backups: BackupDownload,
        playground: Playground | None,
    ) -> None:
        self._member, relay = member, member.relay
        self._serves_http, self._auditing = config.serves_http, auditing
        self.catch_up = CatchUp(config, member, registry)
        self._sockets = Sockets(
            registry=registry,
            relay=relay,
            config=config,
            gate=gate,
            verifier=verifier,
            hosts=hosts,
            must_wait=self.catch_up.must_wait,
        )
        journal = HttpJournal(config.data_dir)
        relay.life.replay.http_journal = journal.requests
        self.channels = Channels(
            registry=registry,
            gate=gate,
            verifier=verifier,
            relay=relay,
            journal=journal,
            printed=None if playground else Printed(config.app_dir),  # that shows it by itself
        )
        self._hosts = AllHosts(self.channels, relay)
        forwarder = Forwarder(self._hosts, has_ended_host=relay.has_ended_host)
        self._tokens = TokenFilter(forwarder, member.replica, relay, config.data_dir, assets)
        self._tab = Provisional(self._tokens, member.replica, relay, journal)
        self._files = Files(
            config.data_dir / "files", gate=gate, hosts=hosts, replica=member.replica
        )
        token = config.identity.presenter_token
        self._archivist = Archivist(member, self._files.store, token)
        self._page_servers = PageServers(config, gate)
        adopt = auditing.adopt_verdicts if auditing else None
        self._reading = BackupReading(config, backups.guard, self._files, adopt)
        self._space = FreeSpace(health.storage, member, config.data_dir)
        self.readiness = Readiness(member, self._space, self.channels, config.serves_http)
        own = Starlette(
            routes=[
                *self._list_health_routes(health, Metrics(member, registry, health).routes(assets)),
                Route("/ftweb/advice", Advice(config, hosts, relay).answer, methods=["GET"]),
                Route("/ftweb/backup", backups, methods=["GET", "POST"]),
                Route("/ftweb/backups/{action}", self._reading, methods=["POST"]),
                Route(VERDICTS_PATH, VerdictsEndpoint(auditing, token, hosts)),
                Route("/ftweb/join", JoinCodes(gate).answer, methods=["POST"]),
                *FindEndpoint(token, hosts, config.host, self.catch_up).routes(),
                *self._list_socket_routes(links),
                Mount("/ftweb/files", app=self._files),
                Mount("/", shared_with_pages(guard_bundle(assets, gate, verifier, relay), hosts)),
            ]
        )
        self.app = SecurityMiddleware(self._make_front(own, assets, playground), hosts)

    def _make_front(self, own: Starlette, assets: Assets, playground: Playground | None) -> App:
        """Return the app that sends each request to the bridge's own routes or to the host."""
        tab = self._space.guard(self._tab)
        app: App = Front(own=own, tab=tab, assets=assets, serves_http=self._serves_http)
        return app if playground is None else playground.wrap(app, assets, self._member.replica)

    def _list_health_routes(self, health: Health, metrics: list[Route]) -> list[Route]:
        return [
            Route("/healthz", health.answer, methods=["GET"]),
            Route("/ftweb/ready", self.readiness.answer, methods=["GET"]),
            *metrics,
        ]

    def _list_socket_routes(self, links: LinkEndpoint) -> list[WebSocketRoute]:
        return [
            WebSocketRoute("/ftweb/socket", self._sockets),
            WebSocketRoute("/ftweb/socket/{attempt:int}", self._sockets),
            WebSocketRoute("/ftweb/http", self.channels),
            WebSocketRoute("/ftweb/publish", self._page_servers),
            WebSocketRoute(LINK_PATH, links),
        ]

    async def run(self) -> None:
        """Look after sockets and files until cancelled."""
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._sockets.watch(), name="watch sockets")
            tasks.create_task(Mirror(self._files).run(self._member.relay), name="files")
            tasks.create_task(self._archivist.run(), name="archive")
            tasks.create_task(self._tab.run(), name="HTTP journal")
            tasks.create_task(self._reading.run(), name="open backups")
            tasks.create_task(self.readiness.run(), name="readiness")
            tasks.create_task(self._space.run(), name="free space")
            tasks.create_task(SizeWarnings().run(self._member.replica), name="size of the data")
            if self._auditing is not None:
                tasks.create_task(self._auditing.run(), name="audit")
            if self._serves_http:
                tasks.create_task(self._tokens.run(), name="tokens")
                tasks.create_task(self._hosts.run(), name="tunnels")

    async def close(self) -> None:
        """Close every socket with 1001, and the backups that pages are reading."""
        self.catch_up.close()
        self.channels.close()
        self._page_servers.close()
        await self._sockets.close()
        await self._reading.close()

    def door_changed(self) -> None:
        self._page_servers.door_changed()

    def hosting_changed(self) -> None:
        self._hosts.hosting_changed()
