"""Joins a bridge's own replica, its relay and the life of its epochs (:mod:`ftweb.rejoin.life`)."""

from __future__ import annotations

import asyncio
import logging
import random
import time
from collections.abc import Callable, Sequence

from ftweb.app import Effect
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.replica.bootstrap import RecordFiles, tell_of_saved
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import FrameError
from ftweb.protocol import frames
from ftweb.protocol.proof import Verifier
from ftweb.rejoin.genesis import AppIdentity
from ftweb.rejoin.restart import prepare
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.connection import Registry
from ftweb.relay.identity import RelayInfo
from ftweb.relay.news import News
from ftweb.replica.checker import Checker
from ftweb.replica.driver import drive
from ftweb.replica.interface import Clock, Listener, NodeStatus
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)


class Member(Listener):
    """``on_news`` is called when the host or anything about the other bridges has changed.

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
        on_news: Callable[[News], None],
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
        self.replica = Replica(
            node_id=start.node_id,
            storage=start.storage,
            clock=_clock_of(loop),
            listener=self,
            settings=config.settings,
            checker=None if config.checks is None else Checker(config.checks, verifier),
        )
        self.relay = BridgeRelay(
            info=here,
            replica=self.replica,
            registry=registry,
            loop=loop,
            startup=start,
            verifier=verifier,
            on_news=on_news,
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

    # --- the replica's listener: the relay, which can be made only after it --------------------

    def send(self, frame: frames.Frame) -> None:
        self.relay.send(frame)

    def applied(self, index: int, effects: Sequence[Effect]) -> None:
        self.relay.applied(index, effects)

    def restored(self) -> None:
        self.relay.restored()

    def status(self, status: NodeStatus) -> None:
        self.relay.status(status)

    def refused(self, sender: str, error: FrameError) -> None:
        self.relay.refused(sender, error)


def _clock_of(loop: asyncio.AbstractEventLoop) -> Clock:
    return Clock(
        monotonic=lambda: loop.time() * 1000,
        wall=lambda: time.time() * 1000,
        jitter=random.SystemRandom().random,
    )
