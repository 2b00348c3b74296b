"""Joins a bridge's own replica, its relay and the life of its epochs (:mod:`ftweb.rejoin.life`)."""

from __future__ import annotations

import asyncio
import logging
import random
import time
from collections.abc import Callable, Sequence
from typing import Final

from ftweb.app import Changed, Effect, Ran
from ftweb.app.machine import archive
from ftweb.bridge.base.app_in_bridge import ConfinedChecker
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.sealed_requests import RequestOpener
from ftweb.bridge.base.unrepeatable import UnrepeatableHandlers
from ftweb.bridge.replica.bootstrap import log_saved_state
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.client.presenter_keys import TokenKeys
from ftweb.errors import FrameError
from ftweb.protocol import frames
from ftweb.protocol.proof import Verifier
from ftweb.rejoin.restart import Records, prepare_startup
from ftweb.rejoin.set_aside import Keeper
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.connection import Registry
from ftweb.relay.identity import RelayInfo
from ftweb.relay.news import News
from ftweb.replica.driver import drive
from ftweb.replica.interface import Clock, Listener, NodeStatus
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)

REPORT_SECONDS: Final = 1.0
"""A function that fails for a whole class is reported once in this time."""

REPORT_CHARS: Final = 600


class Member(Listener):
    """The bridge as a member of the Raft group: its replica and its relay, wired together.

    Args:
        on_news: called when the host, the door or the other bridges have changed.

    Attributes:
        archive_changed: set when a value may have come to the archive, or left it.
        has_forgotten: set when the replica has dropped its log to forget something.

    Raises:
        StorageError: the saved replica cannot be trusted, or nothing can be saved.
        LimitError: the app's initial state is too large.
    """

    def __init__(
        self,
        *,
        config: BridgeConfig,
        storage: SqliteStorage,
        records: Records,
        keeper: Keeper,
        here: RelayInfo,
        registry: Registry,
        verifier: Verifier,
        on_news: Callable[[News], None],
    ) -> None:
        loop = asyncio.get_running_loop()
        self._version = None if config.app_dir is None else config.version
        self.presenter_token = config.identity.presenter_token
        self._reported: dict[str, float] = {}
        """Until when each function's failures go unreported."""
        self.archive_changed = asyncio.Event()
        self.has_forgotten = asyncio.Event()
        has_app = config.app_dir is not None
        start = prepare_startup(storage, records, keeper, has_app=has_app, continues=here.continues)
        self.unrepeatable = UnrepeatableHandlers()
        self._checker: ConfinedChecker | None = None
        if config.checks is not None:
            self._checker = ConfinedChecker(
                config.checks,
                verifier,
                app_dir=config.app_dir,
                found=self.unrepeatable,
                load_saved=storage.load,
            )
        self.replica = Replica(
            node_id=start.node_id,
            storage=start.storage,
            clock=_clock_of(loop),
            listener=self,
            settings=config.settings,
            checker=self._checker,
            keys=TokenKeys(self.presenter_token),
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
        self.relay.open_kept = RequestOpener(config.identity.presenter_token).open_frame
        machine = self.replica.machine
        # An app with a database has saved its first content by now.
        is_new = start.before is None or (machine.disk.files and len(machine.lineage.forks) <= 2)
        if not (is_new or start.listens) and config.app_dir is not None:
            log_saved_state(machine.state, config)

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
        if self._checker is not None:
            self._checker.close()

    # --- the replica's listener: the relay, which can be made only after it --------------------

    def send(self, frame: frames.Frame) -> None:
        self.relay.send(frame)

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        self.relay.on_applied(index, effects)
        self._check_version()
        for effect in effects:
            if type(effect) is Ran and effect.error is not None:
                self._report(effect.name, effect.error)
            elif type(effect) is Changed and archive.is_touched(effect.patch):
                self.archive_changed.set()

    def on_restored(self) -> None:
        self.relay.on_restored()
        self.archive_changed.set()
        self._check_version()

    def on_forgotten(self) -> None:
        self.has_forgotten.set()

    def status(self, status: NodeStatus) -> None:
        self.relay.status(status)

    def on_refused(self, sender: str, error: FrameError) -> None:
        self.relay.on_refused(sender, error)

    def _check_version(self) -> None:
        """Say once that the joined history is newer than this bridge's app."""
        machine = self.replica.machine
        if self._version is not None and self._version < machine.version:
            self._version = None
            _log.error(
                "Other bridges have gone on with version %d of the app, so no tab here can host. "
                "Start this one again with the newer app.",
                machine.version,
            )

    def _report(self, name: str, error: frames.Failure) -> None:
        """Log the failure of a job, since nobody waits for a job's reply."""
        now = time.monotonic()
        if now >= self._reported.get(name, 0.0):
            self._reported = {key: at for key, at in self._reported.items() if at > now}
            self._reported[name] = now + REPORT_SECONDS
            message = f"{name} failed ({error.code}): {error.message}"[:REPORT_CHARS]
            _log.warning("%s", "".join(one if one.isprintable() else " " for one in message))


def _clock_of(loop: asyncio.AbstractEventLoop) -> Clock:
    return Clock(
        monotonic=lambda: loop.time() * 1000,
        wall=lambda: time.time() * 1000,
        jitter=random.SystemRandom().random,
    )
