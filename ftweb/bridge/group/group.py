"""Connects this bridge with the other bridges of its server.

- It links with every bridge that it hears of: at the start, from an earlier run, from linked
  bridges, or by mDNS. It saves their addresses.
- Pages from all of these bridges may connect here, even if their bridge is gone. This includes the
  other laptops' own tabs (``localhost``) and the server's ``.local`` name.
- Of the linked bridges the one that started first publishes the server over mDNS, so that the name
  rarely moves. When it is gone, the next one claims the name at once, without checking that it is
  free.
- If two bridges publish without being linked, as after a partition, the one with the higher
  (epoch, term) keeps the name. The other withdraws until they are linked or the name is free.
  :mod:`ftweb.mdns.rivals` finds out who answers for the name. A bridge that has withdrawn keeps
  asking, since the other may crash.
- If two bridges publish the same records, a goodbye removes them from every cache. So the other
  bridge announces them again.
- With NATS, links go over NATS, and only bridges that were heard over mDNS are dialed directly or
  compete to publish. So each subnet has its own publisher, and its bridges stay linked when NATS
  is gone.
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Iterable
from typing import Final
from urllib.parse import urlsplit

from zeroconf import EventLoopBlocked, NotRunningException

from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.group.join import load_bridges, save_bridges
from ftweb.bridge.group.links import Dialer, LinkEndpoint
from ftweb.bridge.group.nats_links import NatsLinks
from ftweb.bridge.group.tls import TlsContexts
from ftweb.limits import LINKED_BRIDGES
from ftweb.mdns.address_watch import mdns_addresses
from ftweb.mdns.addresses import url
from ftweb.mdns.browser import Found, browse
from ftweb.mdns.publisher import (
    HOST_SECONDS,
    MOVING_HOST_SECONDS,
    Publisher,
    TxtRecord,
    aliases_of,
    host_name,
)
from ftweb.mdns.rivals import Rival, find_rivals, should_publish
from ftweb.protocol import frames
from ftweb.protocol.whereabouts import AddressProver
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.identity import Hosting, RelayInfo

LINK_FIRST_SECONDS: Final = 2.0
"""A bridge that knows others waits this long for a link before it publishes the server."""

RECHECK_SECONDS: Final = 5.0
"""How often to check whether a rival still has the name."""

BROWSE_AGAIN_SECONDS: Final = 30.0
"""Multicast that does not work now may do so on the next network."""


class BridgeGroup:
    """Links this bridge with the others, and decides which of them publishes over mDNS.

    Args:
        bundle: the zipped app, for bridges that join over NATS.
    """

    def __init__(
        self,
        *,
        config: BridgeConfig,
        here: RelayInfo,
        port: int,
        presenter_page: str,
        hosts: AllowedHosts,
        relay: BridgeRelay,
        bundle: bytes,
    ) -> None:
        self._config = config
        self._here = here
        self._port = port
        self._hosts = hosts
        self._relay = relay
        self._links = relay.links
        contexts = TlsContexts(config.identity.presenter_token)
        hello = frames.LinkHello(
            version=frames.PROTOCOL_VERSION,
            bridge=here.bridge,
            start=here.start,
            guid=config.guid,
        )
        self._saved_origins: tuple[str, ...] = ()
        self._publisher: Publisher | None = None
        self.local_name: str | None = None
        """The host name that this bridge publishes."""
        self._rivals: tuple[Rival, ...] = ()
        """Bridges that publish this server and are not linked."""
        self._asked_from: list[str] = []
        """This bridge's origins at the last search for rivals."""
        self._recheck_rivals = asyncio.Event()
        """Set when another bridge may have claimed or released the name."""
        self._has_seen_others = False
        """Other bridges have been seen, so the name already belongs to this group."""
        self._changed = asyncio.Event()
        self.endpoint = LinkEndpoint(
            config=config, here=here, presenter_page=presenter_page, relay=relay, contexts=contexts
        )
        self.needs_new_id = self.endpoint.needs_new_id
        """Set when this bridge has met its twin (:mod:`.twins`)."""
        self.is_superseded = False
        """It has not met its twin itself, but a third bridge has heard of that one."""
        self._dialer = Dialer(
            links=relay.links,
            contexts=contexts,
            hello=hello,
            own=here.urls,
            needs_new_id=self.needs_new_id,
        )
        self._same_subnet: set[str] = set()
        """Ids of the bridges that were heard over mDNS."""
        relay.is_nearby = self._is_nearby
        self._nats: NatsLinks | None = None
        if config.nats:
            self._nats = NatsLinks(
                config=config,
                relay=relay,
                contexts=contexts,
                hello=hello,
                answering=self.endpoint,
                bundle=bundle,
            )

    async def run_links(self) -> None:
        """Link until cancelled."""
        async with self._dialer:
            if self._nats is not None:
                await self._nats.run()
            else:
                for origin in (*self._config.links, *load_bridges(self._config.data_dir)):
                    self._dial([origin])
                await asyncio.Event().wait()

    async def run_mdns(self) -> None:
        """Browse and publish until cancelled; ends with the mDNS goodbye."""
        if self._config.mdns:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._browse(), name="browse for bridges")
                tasks.create_task(self._find_rivals(), name="find rivals")
                tasks.create_task(self._publish(), name="publish")

    def report(self) -> dict[str, int]:
        """Return the fields that NATS adds to ``/healthz``."""
        return {} if self._nats is None else self._nats.report()

    # --- the relay's events -------------------------------------------------------------------

    def links_changed(self) -> None:
        """Something about the other bridges has changed."""
        if self._links.routes.own_start > self._here.start and not self.needs_new_id.is_set():
            self.is_superseded = True
            self.needs_new_id.set()
        known = self._links.routes.ever
        self._note_subnet({rival.origin for rival in self._rivals})
        for state in self._nearby(known):
            self._dialer.add(_direct(state.urls), bridge=state.bridge)
        origins = [origin for state in known for origin in state.urls]
        self._hosts.set_linked(self._pages(origins))
        self._has_seen_others = self._has_seen_others or bool(self._nearby(known))
        kept = tuple(origins[: 4 * LINKED_BRIDGES])
        if kept and set(kept) != set(self._saved_origins):
            self._saved_origins = kept
            save_bridges(self._config.data_dir, kept)
        self._rivals = self._filter_unlinked(self._rivals)
        self._changed.set()

    def hosting_changed(self, hosting: Hosting) -> None:
        """The host, epoch or term has changed."""
        if self._publisher is not None:
            self._publisher.update(epoch=hosting.epoch, term=hosting.term, node=hosting.host)
        self._changed.set()

    def _is_nearby(self, bridge: str) -> bool:
        """With NATS, only the bridges of this subnet are; otherwise all."""
        return self._nats is None or bridge in self._same_subnet

    def _nearby(self, states: Iterable[frames.LinkState]) -> list[frames.LinkState]:
        return [each for each in states if self._is_nearby(each.bridge)]

    def _note_subnet(self, heard: set[str]) -> None:
        """Count the bridges at these origins, heard over mDNS, as part of this subnet."""
        if self._nats is None or not heard:
            return
        for state in self._links.routes.bridges:
            if heard.intersection(state.urls):
                self._same_subnet.add(state.bridge)
                self._dialer.add(_direct(state.urls), bridge=state.bridge)
                self._changed.set()

    def _pages(self, origins: list[str]) -> set[str]:
        """Origins that pages of other bridges may have."""
        found = set(origins)
        for origin in origins:
            port = urlsplit(origin).port or 80
            for name in ("localhost", host_name(self._config.name).rstrip(".")):
                found.add(f"http://{name}" if port == 80 else f"http://{name}:{port}")
        return found

    def _dial(self, origins: list[str]) -> None:
        if self._config.checks is None:
            self._dialer.add(origins)

    # --- mDNS ---------------------------------------------------------------------------------

    def _should_publish(self) -> bool:
        hosting = self._relay.hosting
        return should_publish(
            own=(self._here.start, self._here.bridge),
            linked=[(each.start, each.bridge) for each in self._nearby(self._links.routes.bridges)],
            rank=(hosting.epoch, hosting.term),
            origins=self._asked_from,
            rivals=self._rivals,
        )

    def _filter_unlinked(self, rivals: Iterable[Rival]) -> tuple[Rival, ...]:
        linked = {origin for state in self._links.routes.bridges for origin in state.urls}
        return tuple(rival for rival in rivals if rival.origin not in linked)

    async def _find_rivals(self) -> None:
        while True:
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(RECHECK_SECONDS if self._rivals else None):
                    await self._recheck_rivals.wait()
            self._recheck_rivals.clear()
            addresses = await mdns_addresses(self._config.mdns_interfaces)
            found = await find_rivals(
                self._config.name, self._config.guid, port=self._port, interfaces=addresses
            )
            self._asked_from = [url(address, self._port, "") for address in addresses]
            self._note_subnet({rival.origin for rival in found})
            self._rivals = self._filter_unlinked(found)
            for rival in self._rivals:
                self._dial([rival.origin])
            self._changed.set()

    async def _publish(self) -> None:
        if self._config.links or load_bridges(self._config.data_dir):
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(LINK_FIRST_SECONDS):
                    while not self._links.routes.bridges:
                        self._changed.clear()
                        await self._changed.wait()
        while True:
            self._changed.clear()
            if not self._should_publish():
                await self._changed.wait()
                continue
            hosting = self._relay.hosting
            async with Publisher(
                name=self._config.name,
                port=self._port,
                record=TxtRecord(
                    guid=self._config.guid,
                    epoch=hosting.epoch,
                    term=hosting.term,
                    node=hosting.host or "",
                ),
                interfaces=self._config.mdns_interfaces,
                ours=self._has_seen_others,
                aliases=local_names(self._config)[1:],
                host_seconds=MOVING_HOST_SECONDS if self._config.native else HOST_SECONDS,
                on_host_name=self._on_host_name,
            ) as self._publisher:
                try:
                    while self._should_publish():
                        await self._changed.wait()
                        self._changed.clear()
                finally:
                    self._publisher = self.local_name = None

    def _on_host_name(self, name: str) -> None:
        self._hosts.add_name(name)
        self.local_name = name.rstrip(".")

    async def _browse(self) -> None:
        while True:
            with contextlib.suppress(OSError, NotRunningException, EventLoopBlocked):
                interfaces = self._config.mdns_interfaces
                async for found in browse(None, interfaces=interfaces, each=True):
                    if found.guid == self._config.guid:
                        self._on_announcement(found)
            await asyncio.sleep(BROWSE_AGAIN_SECONDS)

    def _on_announcement(self, found: Found) -> None:
        """Handle an mDNS announcement or goodbye of this server, from this bridge or another."""
        if found.gone:
            if self._publisher is not None:
                self._publisher.announce()
            self._recheck_rivals.set()
            return
        own = set(self._relay.info.urls)
        linked = {origin for state in self._links.routes.bridges for origin in state.urls}
        origins = {url(address, found.port, "") for address in found.addresses}
        self._note_subnet(origins - own)
        if not origins & (own | linked):
            self._dial(sorted(origins))  # at once: whoever answers is dialled anyway
        if origins - own - linked:
            self._recheck_rivals.set()


def local_names(config: BridgeConfig) -> list[str]:
    """Return the server's usual mDNS name, then its aliases.

    Gateways between subnets pass on only the first.
    """
    key = AddressProver(config.identity.presenter_token).key
    return [host_name(config.name).rstrip("."), *aliases_of(key)]


def _direct(origins: Iterable[str]) -> list[str]:
    """Return the plain HTTP origins. Links have their own TLS, and need no proxy or certificate."""
    return [origin for origin in origins if origin.startswith("http://")]
