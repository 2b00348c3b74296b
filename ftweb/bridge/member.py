"""Joins a bridge's own replica, its relay and the life of its epochs (:mod:`ftweb.rejoin.life`)."""

from __future__ import annotations

import asyncio
import logging
import random
import time
from collections.abc import Callable

from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.replica.bootstrap import RecordFiles, tell_of_saved
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.protocol.proof import Verifier
from ftweb.rejoin.genesis import AppIdentity
from ftweb.rejoin.life import EpochLife
from ftweb.rejoin.restart import prepare
from ftweb.relay.connection import Registry
from ftweb.relay.identity import Hosting, RelayInfo
from ftweb.relay.relay import Relay
from ftweb.replica.checker import Checker
from ftweb.replica.driver import drive
from ftweb.replica.interface import Clock
from ftweb.replica.replica import Replica
from ftweb.replica.storage import SwitchableStorage

_log = logging.getLogger(__name__)


class Member:
    """The callbacks are those of :class:`~ftweb.relay.relay.Relay`.

    Raises:
        StorageError: the saved replica cannot be trusted, or nothing can be saved.
        LimitError: the app's initial state is too large.
    """

    def __init__(
        self,
        *,
        config: BridgeConfig,
        storage: SqliteStorage,
        here: RelayInfo,
        registry: Registry,
        verifier: Verifier,
        on_hosting: Callable[[Hosting], None],
        on_links: Callable[[], None],
    ) -> None:
        loop = asyncio.get_running_loop()
        genesis = AppIdentity(
            guid=config.guid,
            name=config.name,
            bundle=here.bundle,
            initial_state=config.initial_state,
            bridge=config.bridge_id,
        )
        records = RecordFiles(storage, genesis, config.data_dir)
        start = prepare(storage, records, has_app=config.app_dir is not None)
        switching = SwitchableStorage(storage)
        self.replica = Replica(
            node_id=start.node_id,
            storage=switching,
            clock=_clock_of(loop),
            settings=config.settings,
            checker=None if config.checks is None else Checker(config.checks, verifier),
        )
        self.relay = self.replica.listener = Relay(
            here=here,
            replica=self.replica,
            registry=registry,
            loop=loop,
            life=EpochLife(
                bridge=config.bridge_id,
                start=start,
                storage=switching,
                records=records,
                replica=self.replica,
                verifier=verifier,
                loop=loop,
                continues=here.continues,
            ),
            verifier=verifier,
            on_hosting=on_hosting,
            on_links=on_links,
        )
        if start.before is not None and not start.listens and config.app_dir is not None:
            tell_of_saved(self.replica.machine.state, config)

    async def run(self) -> None:
        """Run the replica. If it fails, the bridge still serves pages, which show the problem."""
        try:
            await drive(self.replica)
        except Exception:
            _log.exception("The bridge's replica hit an unexpected error and has stopped.")
            self.replica.stop()

    def close(self) -> None:
        """Stop the timers, close the links."""
        self.relay.close()


def _clock_of(loop: asyncio.AbstractEventLoop) -> Clock:
    return Clock(
        monotonic=lambda: loop.time() * 1000,
        wall=lambda: time.time() * 1000,
        jitter=random.SystemRandom().random,
    )
