"""Moves a further machine to the version of the app that the data is for.

- The data only says *when* to switch, since a tab that leads can write anything into it. Code and
  settings come from a bridge that runs them and has proved the presenter token (:mod:`.join`).
- What a first machine announces is fetched at once, and its packages are installed beside the
  running host's. So it is here even if that machine is lost just after its migration. If the
  migration fails, the data never names it, and nothing changes.
- Further machines switch in the order of their ids, because the others are the majority meanwhile.
- A second laptop in a class is left alone: it has no native host, and its app has no database.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import logging
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

from ftweb.bridge.base.bundle import Bundle, read_bundle
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.group.join import (
    Presenter,
    ask,
    drop_other_bundles,
    fetch_bundle,
    save_joined,
    to_config_fields,
)
from ftweb.errors import ConnectError, FtwebError
from ftweb.protocol import frames
from ftweb.relay.routes import RoutingTable
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)

type Installer = Callable[[Path, Bundle], Awaitable[None]]
"""Installs a bundle's packages beside those of the running host, or raises ``FtwebError``."""

LOOK_SECONDS: Final = 0.2

FIRST_PAUSE_SECONDS: Final = 1.0
LONGEST_PAUSE_SECONDS: Final = 300.0

TURN_SECONDS: Final = 10.0
"""How long to wait for each machine that should switch first. It may be off, or unable to."""

CATCH_UP_SECONDS: Final = 2.0
"""How long a machine that has just switched gets to become a voter again."""

UNNAMED_SECONDS: Final = 30.0
"""If data without a database has not named an announced version by then, it may never do so."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Offer:
    """The version of the app that another bridge runs, with its settings."""

    welcome: frames.LinkWelcome
    data: bytes
    """The bundle as it came. Reading it may have taken files out."""
    bundle: Bundle


class AppUpdater:
    """Watches the data and the other bridges, for one run of a bridge.

    Args:
        bundle: the version that it runs.
        install: None for a bridge that never changes its version.
    """

    def __init__(
        self,
        config: BridgeConfig,
        bundle: Bundle,
        *,
        routes: RoutingTable,
        replica: Replica,
        install: Installer | None,
    ) -> None:
        self._config, self._own = config, bundle
        self._routes, self._replica, self._install = routes, replica, install
        self._offers: dict[str, Offer] = {}
        """By bridge. One outlasts its link, but not its bridge's next start."""
        self._installed = ""
        """The other bundle whose packages are ready."""
        self._reported = ""
        """The version whose failure the terminal has been told of."""
        self._agreed_at = asyncio.get_running_loop().time()
        """When there last was no announced version that the data does not name."""
        self.next_config = config
        """What the bridge should start again with."""

    @property
    def needs_restart_by_hand(self) -> bool:
        """Whether only a person can bring this bridge to the version that is announced."""
        waited = asyncio.get_running_loop().time() - self._agreed_at
        has_disk = bool(self._replica.machine.disk.prepared_for)
        return not self._is_active() or (not has_disk and waited > UNNAMED_SECONDS)

    def _is_active(self) -> bool:
        is_site = self._config.native or bool(self._replica.machine.disk.prepared_for)
        return is_site and self._install is not None

    async def run(self) -> None:
        """Return when another version has been saved, and it is time to switch to it."""
        if self._install is None:
            await asyncio.Event().wait()
        pause = FIRST_PAUSE_SECONDS
        while self.next_config is self._config:
            await asyncio.sleep(LOOK_SECONDS)
            # After a restart the replica shows its snapshot, which may be for an earlier version.
            if not (self._is_active() and self._replica.node.is_current):
                continue
            if not self._list_announcers() or self._find_wanted() != self._own.tab_sha256:
                self._agreed_at = asyncio.get_running_loop().time()
            circumstances = self._describe_circumstances()
            try:
                await self._update()
                pause = FIRST_PAUSE_SECONDS
            except FtwebError as error:
                # A first machine is silent while it migrates.
                if error.code != "connect_failed" or pause > FIRST_PAUSE_SECONDS:
                    self._report(error)
                await self._wait_until(partial(self._has_changed, circumstances), pause)
                pause = min(2 * pause, LONGEST_PAUSE_SECONDS)

    async def _wait_until(self, condition: Callable[[], bool], seconds: float) -> None:
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                while not condition():  # noqa: ASYNC110 - no event covers all that it reads
                    await asyncio.sleep(LOOK_SECONDS)

    def _describe_circumstances(self) -> object:
        return self._find_wanted(), {(one.bridge, one.start) for one in self._routes.partners}

    def _has_changed(self, circumstances: object) -> bool:
        return self._describe_circumstances() != circumstances

    # --- which version ------------------------------------------------------------------------

    def _list_announcers(self) -> list[frames.LinkState]:
        """Return the linked first machines, unless one of them runs this bridge's version."""
        firsts = [one for one in self._routes.partners if one.app]
        return [] if any(one.app == self._own.sha256 for one in firsts) else firsts

    def _find_wanted(self) -> str:
        """Return the hash of the tabs' bundle that the data is for."""
        machine = self._replica.machine
        if prepared := machine.disk.prepared_for.split():
            return prepared[0]
        # Whichever bridge begins an epoch names its own bundle there, even an outdated one.
        is_confirmed = any(one.app == self._own.sha256 for one in self._routes.partners)
        return machine.bundle if machine.bundle and not is_confirmed else self._own.tab_sha256

    def _list_offers(self, states: list[frames.LinkState]) -> list[Offer]:
        """Return the known offers of these bridges that differ from this bridge's version."""
        offers = filter(None, map(self._find_offer, states))
        return [offer for offer in offers if offer.bundle.sha256 != self._own.sha256]

    def _find_offer(self, state: frames.LinkState) -> Offer | None:
        offer = self._offers.get(state.bridge)
        return offer if offer is not None and offer.welcome.start >= state.start else None

    def _find_due_offer(self) -> Offer | None:
        """Return the offer to switch to now, if there is one."""
        wanted, states = self._find_wanted(), self._list_announcers()
        # A change to pages that tabs do not get shows only in a first machine's announcement.
        if wanted != self._own.tab_sha256:
            states = [*states, *self._routes.ever]
        offers = self._list_offers(states)
        return next((offer for offer in offers if offer.bundle.tab_sha256 == wanted), None)

    # --- getting it ---------------------------------------------------------------------------

    async def _update(self) -> None:
        """Fetch and install what may be needed, and switch if the data is for it."""
        sources = self._list_announcers()
        if self._find_wanted() != self._own.tab_sha256:
            sources += [one for one in self._routes.partners if one.urls and not one.app]
        failure = None
        for state in sources:
            try:
                if self._find_due_offer() is None:
                    await self._fetch_offer(state)
            except FtwebError as error:
                failure = failure or error
        if (due := self._find_due_offer()) is not None:
            await self._install_packages(due.bundle)
            await self._wait_for_turn(due.bundle)
            if (still := self._find_due_offer()) is not None and still.bundle is due.bundle:
                self._switch(still)
            return
        for offer in self._list_offers(self._list_announcers())[:1]:
            await self._install_packages(offer.bundle)
        if failure is not None:
            raise failure

    async def _fetch_offer(self, state: frames.LinkState) -> None:
        """Learn what a bridge runs, unless that is known. It is asked over NATS, or directly."""
        if self._find_offer(state) is not None:
            return
        token, nats = self._config.identity.presenter_token, self._config.nats
        ways = [Presenter(origin=origin, token=token, nats=nats) for origin in state.urls[:1]]
        ways = [way for way in ways if way.servers]
        ways += [Presenter(origin=one, token=token) for one in state.urls if one[:5] == "http:"]
        failures: list[FtwebError] = []
        for way in ways:
            try:
                welcome = await ask(way)
                if (welcome.guid, welcome.bridge) == (self._config.guid, state.bridge):
                    self._offers[state.bridge] = await self._download_offer(way, welcome)
                    return
            except FtwebError as error:
                failures.append(error)
        raise next(iter(failures), ConnectError(f"{state.laptop} cannot be reached from here."))

    async def _download_offer(self, way: Presenter, welcome: frames.LinkWelcome) -> Offer:
        for bundle in (self._own, *(offer.bundle for offer in self._offers.values())):
            if bundle.sha256 == welcome.bundle:
                return Offer(welcome=welcome, data=bundle.data, bundle=bundle)
        data = await fetch_bundle(way, welcome)
        bundle = await asyncio.to_thread(read_bundle, data, sha256=welcome.bundle)
        return Offer(welcome=welcome, data=data, bundle=bundle)

    async def _install_packages(self, bundle: Bundle) -> None:
        if self._install is not None and self._config.native and self._installed != bundle.sha256:
            self._installed = ""  # even an attempt that fails removes those of a third version
            await self._install(self._config.data_dir, bundle)
            self._installed = bundle.sha256

    def _report(self, error: FtwebError) -> None:
        version = next((one.app for one in self._list_announcers()), self._find_wanted())
        if version != self._reported:
            self._reported = version
            _log.warning(
                "This machine cannot get the app's new version. It goes on as a copy of the data, "
                "and keeps trying. %s",
                error.message,
            )

    # --- switching ----------------------------------------------------------------------------

    async def _wait_for_turn(self, bundle: Bundle) -> None:
        """Wait until the further machines with lower ids run this version, for a limited time."""

        def list_ahead() -> list[frames.LinkState]:
            own = self._config.bridge_id
            return [one for one in self._routes.ever if one.bridge < own and not one.app]

        def has_switched(state: frames.LinkState) -> bool:
            offer = self._find_offer(state)
            is_linked = any(one.bridge == state.bridge for one in self._routes.partners)
            return is_linked and offer is not None and offer.bundle.sha256 == bundle.sha256

        if not list_ahead():
            return
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(TURN_SECONDS * len(list_ahead())):
                while awaited := [one for one in list_ahead() if not has_switched(one)]:
                    with contextlib.suppress(FtwebError):  # it is restarting
                        await self._fetch_offer(awaited[0])
                    await asyncio.sleep(LOOK_SECONDS)
                await asyncio.sleep(CATCH_UP_SECONDS)

    def _switch(self, offer: Offer) -> None:
        data_dir, bundle = self._config.data_dir, offer.bundle
        joined = save_joined(data_dir, offer.welcome, offer.data)
        drop_other_bundles(data_dir, keep=(self._own.sha256, joined.bundle))
        self.next_config = dataclasses.replace(self._config, **to_config_fields(joined, bundle))
        _log.info("The app has changed. This machine now runs version %s.", bundle.sha256[:8])
