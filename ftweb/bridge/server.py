"""Starts and stops all parts of a bridge in order.

Start: it checks the app's files, the runtime, the saved replica and the port. Then it starts the
replica, HTTP and mDNS.

Stop (SIGINT, SIGTERM, or the task's cancellation): it says goodbye over mDNS, so that nobody new
comes, closes every socket with 1001, and stops the replica, HTTP and the database. Everything that
was acknowledged is already saved.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import logging
import signal
import socket
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Literal

from ftweb.app.machine import door
from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.access.started import Started, describe
from ftweb.bridge.access.trusted_origins import read_trusted_origins
from ftweb.bridge.auditing.service import Auditing
from ftweb.bridge.backups.copies import Copier
from ftweb.bridge.backups.download import BackupDownload
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.base.bundle import Bundle, make_bundle
from ftweb.bridge.base.capacity import raise_client_capacity
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.layout import NATIVE_FOLDER
from ftweb.bridge.base.private import make_private
from ftweb.bridge.base.time_zone import find_time_zone
from ftweb.bridge.data.hosting import load_order, save_order, sign_order
from ftweb.bridge.dev.playground import Playground
from ftweb.bridge.group.group import BridgeGroup, local_names
from ftweb.bridge.group.twins import renew_bridge_id
from ftweb.bridge.group.updater import AppUpdater, Installer
from ftweb.bridge.maintenance.check import check_database
from ftweb.bridge.maintenance.site_editor import SiteEditor
from ftweb.bridge.maintenance.upgrade import open_records
from ftweb.bridge.member import Member
from ftweb.bridge.native_host import run_native_host
from ftweb.bridge.notices.service import Notices
from ftweb.bridge.pages import host_page
from ftweb.bridge.pages.assets import Assets, find_runtime
from ftweb.bridge.replica.audit_log import AuditLogStorage
from ftweb.bridge.replica.bootstrap import next_start, own_nodes
from ftweb.bridge.replica.sqlite import DATABASE_FILE, SqliteStorage
from ftweb.bridge.rescue.saver import mark_merged_classes
from ftweb.bridge.sockets.http_server import HttpServer, uvicorn_config
from ftweb.bridge.sockets.listener import listen, report_unless_reset
from ftweb.bridge.status.health import Health
from ftweb.bridge.web import Web
from ftweb.client.sealing import KeyPair
from ftweb.errors import FtwebError, StorageError
from ftweb.mdns.address_watch import address_readings
from ftweb.mdns.addresses import is_loopback, shown_addresses, url
from ftweb.native.folder import HostFolder
from ftweb.protocol.proof import Verifier
from ftweb.relay.connection import Registry
from ftweb.relay.identity import RelayInfo
from ftweb.relay.news import News

_log = logging.getLogger(__name__)

type _Twin = Literal["none", "stays", "may have yielded"]
"""What has become of a bridge with this one's id (:mod:`ftweb.bridge.group.twins`)."""


async def serve(
    config: BridgeConfig,
    *,
    on_ready: Callable[[Started], None],
    on_moved: Callable[[Started], None] = lambda _: None,
    playground: Playground | None = None,
    stop: asyncio.Event | None = None,
    install: Installer | None = None,
) -> bool:
    """Run a bridge until it is told to stop. Returns whether a signal told it to.

    Args:
        config: see :class:`~ftweb.bridge.BridgeConfig`.
        on_ready: called once, when the bridge can be reached.
        on_moved: called when this machine's addresses, the join code or the lock change.
        playground: for ``ftweb dev``.
        stop: set it to stop the bridge. SIGINT and SIGTERM set it too.
        install: with it, a bridge that has joined others follows their changes of the app.

    Raises:
        AppLoadError: the app's files or the runtime are missing or not usable, or the saved
            data cannot be brought to the app's version.
        StorageError: the data directory or the replica in it is not usable.
        FtwebError: ``port_in_use``, ``cannot_listen`` or ``bad_certificate``.
    """
    stop = stop or asyncio.Event()
    with _stop_on_signals(stop) as signalled:
        has_insisted = False
        while True:
            inherited = own_nodes(config.data_dir)
            config, twin = await _serve_once(config, on_ready, on_moved, playground, stop, install)
            if stop.is_set():
                return signalled.is_set()
            if twin == "may have yielded" and not has_insisted:
                has_insisted = True
            elif twin != "none":
                bridge_id = renew_bridge_id(config.data_dir, inherited)
                config = dataclasses.replace(config, bridge_id=bridge_id)
            on_ready = _ignore


def _ignore(_: Started) -> None:
    pass


async def _serve_once(
    config: BridgeConfig,
    on_ready: Callable[[Started], None],
    on_moved: Callable[[Started], None],
    playground: Playground | None,
    stop: asyncio.Event,
    install: Installer | None,
) -> tuple[BridgeConfig, _Twin]:
    """Run until told to stop, or until the bridge has to start again. Returns the configuration
    for that, and what it knows of a twin."""
    bundle = config.bundle or make_bundle(config.app_dir or Path())
    assets = Assets(runtime_dir=config.runtime_dir or find_runtime(), bundle=bundle)
    make_private(config.data_dir)
    check_database(config.data_dir)
    async with contextlib.AsyncExitStack() as stack:
        open_storage = AuditLogStorage if config.audit else SqliteStorage
        storage = stack.enter_context(open_storage(config.data_dir / DATABASE_FILE))
        listener = stack.enter_context(listen(config.host, config.port))
        port: int = listener.getsockname()[1]
        bridge = _Bridge(
            config=config,
            port=port,
            on_moved=on_moved,
            assets=assets,
            bundle=bundle,
            storage=storage,
            playground=playground,
            install=install,
        )
        twin = await bridge.run(listener, on_ready, stop)
        return dataclasses.replace(bridge.updater.next_config, port=port), twin


class _Bridge:
    """Wires the parts of a bridge together."""

    def __init__(
        self,
        *,
        config: BridgeConfig,
        port: int,
        on_moved: Callable[[Started], None],
        assets: Assets,
        bundle: Bundle,
        storage: SqliteStorage,
        playground: Playground | None,
        install: Installer | None,
    ) -> None:
        saved = storage.load() if config.audits else None  # a new epoch will drop its log
        records = open_records(storage, config, bundle.tab_sha256)
        self._keeper = FolderKeeper(storage, config.data_dir)
        self._is_running = False
        self._config, self._on_moved, self._bundle = config, on_moved, bundle
        self._home = _home(bundle)
        self._addresses = shown_addresses(config.host)
        self._started = started = describe(config, port, self._addresses, home=self._home)
        self._storage, registry = storage, Registry(raise_client_capacity())
        self._hosts = _allow_hosts(config, started.port, bundle)
        here = _relay_info(config, started, assets, bundle)
        verifier = Verifier(guid=config.guid, presenter_token=config.identity.presenter_token)
        self._member = Member(
            config=config,
            storage=storage,
            records=records,
            keeper=self._keeper,
            here=here,
            registry=registry,
            verifier=verifier,
            on_news=self._on_news,
        )
        self._auditing: Auditing | None = None
        if config.audits:
            self._auditing = Auditing(
                config, bundle, member=self._member, registry=registry, storage=storage, saved=saved
            )
        self._group = BridgeGroup(
            config=config,
            here=here,
            port=started.port,
            presenter_page=_presenter_page(bundle),
            hosts=self._hosts,
            relay=self._member.relay,
            bundle=bundle.data,
        )
        self._web = Web(
            config=config,
            assets=assets,
            hosts=self._hosts,
            registry=registry,
            gate=Gate(config.identity, lambda: self._member.relay.door),
            verifier=verifier,
            member=self._member,
            links=self._group.endpoint,
            health=self._make_health(registry),
            auditing=self._auditing,
            backups=BackupDownload(storage, config, self._hosts, self._wait_for_ledger),
            playground=playground,
        )
        self._web.catch_up.saver.on_saved = self._keeper.tidy
        routes, replica = self._member.relay.links.routes, self._member.replica
        self.updater = AppUpdater(config, bundle, routes=routes, replica=replica, install=install)

    async def _wait_for_ledger(self) -> None:
        if self._auditing is not None:
            await self._auditing.wait_for_ledger()

    def _make_health(self, registry: Registry) -> Health:
        return Health(
            name=self._config.name,
            member=self._member,
            registry=registry,
            storage=self._storage,
            group=self._group,
            hosts=self._hosts,
        )

    async def run(
        self,
        listener: socket.socket,
        on_ready: Callable[[Started], None],
        stop: asyncio.Event,
    ) -> _Twin:
        """Serve on a listening socket. Returns what the bridge knows of a twin."""
        self._is_running = True
        self._describe_again()  # the saved door may have another join code
        self._save_hosting()
        config = self._config
        tls = config.certificate.context if config.certificate else None
        server = HttpServer(uvicorn_config(self._web.app, config.proxy), listener, tls)
        copier = Copier(self._storage, self._config)
        notices = self._make_notices()
        with _quiet_resets(), contextlib.closing(copier):
            async with asyncio.TaskGroup() as tasks:
                replica = tasks.create_task(self._member.run(), name="replica")
                http = tasks.create_task(server.serve(sockets=[]), name="http")
                web = tasks.create_task(self._web.run(), name="web")
                moving = tasks.create_task(self._follow_addresses(), name="watch addresses")
                links = tasks.create_task(self._group.run_links(), name="links")
                mdns = tasks.create_task(self._group.run_mdns(), name="mdns")
                copying = tasks.create_task(
                    copier.run(self._wait_for_ledger, self._member.has_forgotten), name="copies"
                )
                telling = tasks.create_task(notices.run(), name="notices")
                hosting = tasks.create_task(self._run_native_host(), name="native host")
                deploying = tasks.create_task(self._deploy_app(), name="deploy")
                events = (
                    stop.wait(),
                    self._group.needs_new_id.wait(),
                    self._web.catch_up.choose_best(),
                    self.updater.run(),
                )
                ends = [tasks.create_task(event) for event in events]
                try:
                    on_ready(self._started)
                    await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED)
                    if stop.is_set() or self.updater.next_config is config:
                        _log.info("Stopping." if stop.is_set() else "Restarting.")
                finally:
                    self._web.readiness.is_stopping = True
                    if self._config.native:
                        hosting.cancel()
                        await asyncio.wait([hosting])  # it hands over, while all else still works
                    for task in (mdns, telling, deploying, *ends):
                        task.cancel()
                    await asyncio.wait([mdns])  # the goodbye
                    await self._web.close()
                    links.cancel()  # not earlier, or pages would hear that no other bridge is left
                    web.cancel()
                    moving.cancel()
                    copying.cancel()
                    replica.cancel()
                    server.should_exit = True
                    await http
                    for connection in list(server.server_state.connections):
                        connection.transport.abort()  # downloads that outlasted STOP_SECONDS
                    self._member.close()
        self._web.catch_up.save(self._storage, self._keeper)
        if self._group.is_superseded and self._member.relay.life.is_site:
            return "may have yielded"
        return "stays" if self._group.needs_new_id.is_set() else "none"

    def _make_notices(self) -> Notices:
        return Notices(
            self._member,
            self._keeper,
            mark_merged=mark_merged_classes,
            auditing=self._auditing,
            updater=self.updater,
            app_dir=self._config.app_dir,
            data_dir=self._config.data_dir,
            local_url=self._started.local_url,
        )

    async def _follow_addresses(self) -> None:
        async for addresses in address_readings():
            self._hosts.set_addresses(addresses)
            self._move(shown_addresses(self._config.host, addresses))

    async def _deploy_app(self) -> None:
        config, relay, replica = self._config, self._member.relay, self._member.replica
        if config.app_dir is not None and config.on_quorum_loss == "wait":
            bundle, storage = self._bundle.tab_sha256, self._storage
            editor = SiteEditor(config, bundle, relay=relay, replica=replica, storage=storage)
            await editor.deploy_app()

    async def _run_native_host(self) -> None:
        if self._config.native:
            folder = HostFolder(self._config.data_dir / NATIVE_FOLDER)
            await run_native_host(folder, self._bundle, self._member, self._web.channels)

    def _move(self, addresses: tuple[str, ...]) -> None:
        """Show these addresses from now on."""
        if is_loopback(addresses[0]):
            return  # with the Wi-Fi off nobody could be told, and usually the address returns
        before, self._addresses = self._started, addresses
        if not self._describe_again():
            return
        _log.info("The addresses of this machine have changed: %s.", ", ".join(addresses))
        self._hosts.allow_former_origins(before.origins)
        if self._started.join_url != before.join_url:
            self._hosts.reached = False
        self._on_moved(self._started)

    def _describe_again(self) -> bool:
        """Make the links anew, from the addresses and the door. False if nothing has changed."""
        config, before, relay = self._config, self._started, self._member.relay
        made = partial(
            describe, port=before.port, addresses=self._addresses, home=self._home, door=relay.door
        )
        try:
            started = made(config)
        except FtwebError:  # the certificate is for the former address, but plain HTTP works
            started = made(dataclasses.replace(config, certificate=None))
        if started == before:
            return False
        self._started = started
        relay.move(urls=started.origins, join_url=started.join_url, join_code=started.join_code)
        return True

    def _save_hosting(self) -> None:
        signed, data_dir = self._member.relay.door.hosting_request, self._config.data_dir
        try:
            if signed and (order := door.read(signed.request)) and order != load_order(data_dir):
                save_order(data_dir, order)
        except StorageError as error:
            _log.error("%s", error.message)

    def _on_news(self, news: News) -> None:
        if not self._is_running:
            return  # a relay with requests to replay has news before the other parts exist
        if News.HOST in news:
            self._web.hosting_changed()
            self._group.hosting_changed(self._member.relay.hosting)
        if News.DOOR in news:
            self._save_hosting()
            self._web.door_changed()
            if self._describe_again():
                self._on_moved(self._started)
        if News.BRIDGES in news:
            self._group.links_changed()


@contextlib.contextmanager
def _quiet_resets() -> Iterator[None]:
    """Stop the event loop from printing a traceback when a client resets its connection."""
    loop = asyncio.get_running_loop()
    before = loop.get_exception_handler()
    loop.set_exception_handler(before or report_unless_reset)
    try:
        yield
    finally:
        loop.set_exception_handler(before)


@contextlib.contextmanager
def _stop_on_signals(stop: asyncio.Event) -> Iterator[asyncio.Event]:
    """Set ``stop`` on SIGINT and SIGTERM. Yield an event that only these signals set."""
    loop = asyncio.get_running_loop()
    signalled = asyncio.Event()

    def on_signal() -> None:
        signalled.set()
        stop.set()

    taken = []
    for number in (signal.SIGINT, signal.SIGTERM):
        # This works only in the main thread, and not on Windows, where Ctrl-C cancels the task.
        with contextlib.suppress(NotImplementedError, RuntimeError, ValueError):
            loop.add_signal_handler(number, on_signal)
            taken.append(number)
    try:
        yield signalled
    finally:
        for number in taken:
            loop.remove_signal_handler(number)


def _relay_info(
    config: BridgeConfig, started: Started, assets: Assets, bundle: Bundle
) -> RelayInfo:
    order = load_order(config.data_dir)
    return RelayInfo(
        bridge=config.bridge_id,
        device_id=config.bridge_id,
        name=config.name,
        guid=config.guid,
        bundle=bundle.tab_sha256,
        whole_bundle=bundle.sha256,
        has_app=config.app_dir is not None,
        laptop=socket.gethostname().partition(".")[0] or "laptop",
        time_zone=find_time_zone(),
        runtime_url=assets.runtime_url,
        join_url=started.join_url,
        join_code=started.join_code,
        sealing_key=KeyPair("presenter", config.identity.presenter_token).public,
        urls=started.origins,
        names=tuple(url(name, started.port, "") for name in local_names(config) if config.mdns),
        start=next_start(config.data_dir),
        sets_clock=config.app_dir is not None and config.checks is None,
        helpers=config.helpers,
        door=config.door.with_orders([sign_order(order, config.identity)] if order else []),
        standbys=config.standbys,
        sealed=config.sealed,
        ack=config.ack,
        audits=config.audits,
        serves_http=config.serves_http,
        runs_in_tabs=not bundle.native_lock.reason,
        continues=config.on_quorum_loss == "continue",
    )


def _home(bundle: Bundle) -> str:
    """Where a phone joins: the app's first page, or the runtime's if it has none."""
    return "/" if "index.html" in bundle.pages else host_page.PATH


def _presenter_page(bundle: Bundle) -> str:
    return "/presenter.html" if "presenter.html" in bundle.pages else _home(bundle)


def _allow_hosts(config: BridgeConfig, port: int, bundle: Bundle) -> AllowedHosts:
    return AllowedHosts(
        port=port,
        names=_names(config),
        fronted=config.fronted,
        proxy=config.proxy,
        secure=config.certificate is not None,
        trusted_origins=read_trusted_origins(bundle) if config.serves_http else frozenset(),
    )


def _names(config: BridgeConfig) -> list[str]:
    """The names by which it may be addressed, besides the machine's own."""
    certified = config.certificate.names if config.certificate else ()
    listening = [config.host] if config.host[:1].isalpha() and ":" not in config.host else []
    return [*local_names(config), *listening, *certified, *config.names]
