"""Runs a bridge's own replica and its relay, through all epochs.

1. At the start the replica continues from its storage, or begins a history
   (:mod:`ftweb.bridge.replica.bootstrap`). If the group may have gone on without this bridge, it
   first checks that (:mod:`ftweb.rejoin.restart`). A bridge without the app and without a saved
   replica joins the epoch of the others.
2. Later it begins a new epoch if the quorum is lost for good and the app wants that
   (:mod:`ftweb.rejoin.quorum_loss`), or if it was moving to other bridges that have gone again
   (:mod:`ftweb.rejoin.meeting`), or to overrule a host (:mod:`ftweb.relay.referee`).
"""

from __future__ import annotations

import asyncio
import logging
import random
import time
from collections.abc import Callable

from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.replica.bootstrap import (
    begin_epoch,
    new_node_id,
    next_epoch,
    own_nodes,
    tell_of_saved,
)
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import FtwebError
from ftweb.protocol.proof import Verifier
from ftweb.raft import NodeId
from ftweb.rejoin.genesis import Genesis, rest_of
from ftweb.rejoin.meeting import Meeting
from ftweb.rejoin.quorum_loss import Continuing
from ftweb.rejoin.restart import Returning, may_live_on, take_up
from ftweb.relay.connection import Registry
from ftweb.relay.identity import Here, Hosting
from ftweb.relay.relay import Relay
from ftweb.replica.checker import Checker
from ftweb.replica.driver import drive
from ftweb.replica.replica import Clock, Replica
from ftweb.replica.storage import Saved, Switching

_log = logging.getLogger(__name__)


class Member:
    """See the rules above. The callbacks are those of :class:`~ftweb.relay.relay.Relay`.

    Raises:
        StorageError: the saved replica cannot be trusted, or nothing can be saved.
        LimitError: the app's initial state is too large.
    """

    def __init__(
        self,
        *,
        config: BridgeConfig,
        storage: SqliteStorage,
        here: Here,
        registry: Registry,
        verifier: Verifier,
        on_hosting: Callable[[Hosting], None],
        on_links: Callable[[], None],
    ) -> None:
        loop = asyncio.get_running_loop()
        self._config = config
        self._storage = storage
        self._on_hosting = on_hosting
        self._genesis = Genesis(
            guid=config.guid,
            name=config.name,
            bundle=here.bundle,
            initial_state=config.initial_state,
            bridge=config.bridge_id,
        )
        saved = storage.load()
        returns = saved is not None and may_live_on(saved)
        switching = Switching(storage)
        self.replica = Replica(
            node_id=self._first_node(saved, returns=returns),
            storage=switching,
            clock=_clock_of(loop),
            settings=config.settings,
            checker=None if config.checks is None else Checker(config.checks, verifier),
        )
        self._meeting = Meeting(
            bridge=config.bridge_id,
            storage=switching,
            replica=self.replica,
            verifier=verifier,
            loop=loop,
            begin=lambda: self._begin_epoch(self._new_node()),
            new_node_id=self._new_node,
            keep_aside=storage.keep_aside,
            on_quorum=self._on_quorum,
            continues=config.on_quorum_loss == "continue",
        )
        self.relay = self.replica.listener = Relay(
            here=here,
            replica=self.replica,
            registry=registry,
            loop=loop,
            meeting=self._meeting,
            verifier=verifier,
            on_hosting=self._hosting_changed,
            on_links=on_links,
            begin_epoch=self._go_on,
        )
        if saved is not None and not returns and config.app_dir is not None:
            tell_of_saved(self.replica.machine.state, config)
        if saved is not None:
            earlier = [one for one in own_nodes(config.data_dir) if one != self.replica.node_id]
            self.relay.leavers.ended(earlier, rest_of(saved))
        self._continuing = Continuing(
            loop=loop,
            begin=self._go_on,
            may_begin=self._meeting.may_begin,
            why=self.relay.reach.voters_in_words,
        )
        self._returning = (
            Returning(loop=loop, begin=lambda: self._go_on(self._new_node())) if returns else None
        )

    def _first_node(self, saved: Saved | None, *, returns: bool) -> NodeId:
        """Prepare the storage for the replica's start (rule 1), and return its node id."""
        if saved is not None and returns:
            take_up(self._storage, saved)
        elif saved is not None or self._config.app_dir is not None:
            return begin_epoch(self._storage, self._genesis, data_dir=self._config.data_dir)
        return self._new_node()

    async def run(self) -> None:
        """Run the replica. If it fails, the bridge still serves pages, which show the problem."""
        try:
            await drive(self.replica)
        except Exception:
            _log.exception("The bridge's replica hit an unexpected error and has stopped.")
            self.replica.stop()

    def close(self) -> None:
        """Stop the timers, close the links."""
        self._continuing.close()
        if self._returning is not None:
            self._returning.close()
        self._meeting.close()
        self.relay.close()

    def _hosting_changed(self, hosting: Hosting) -> None:
        if self._returning is not None and hosting.host is not None:
            self._returning.hosted()
        self._on_hosting(hosting)

    def _on_quorum(self, there: bool) -> None:
        if self._returning is not None and self._returning.listening:
            return  # too early to tell whether the quorum is lost
        self._continuing.quorum(there)

    # --- new epochs ---------------------------------------------------------------------------

    def _new_node(self) -> NodeId:
        return new_node_id(self._config.data_dir)

    def _go_on(self, node_id: NodeId | None = None) -> None:
        """Begin an epoch, by default as the same node."""
        try:
            self._begin_epoch(node_id or self.replica.node_id)
        except FtwebError as error:
            _log.error("Could not begin a new epoch: %s", error)

    def _begin_epoch(self, node_id: NodeId) -> None:
        if self.replica.status.failed:
            return
        beginning = next_epoch(
            self._storage,
            self._genesis,
            data_dir=self._config.data_dir,
            node_id=node_id,
            left=self.relay.leavers.said,
        )
        self.replica.begin(beginning, node_id=node_id)


def _clock_of(loop: asyncio.AbstractEventLoop) -> Clock:
    return Clock(
        monotonic=lambda: loop.time() * 1000,
        wall=lambda: time.time() * 1000,
        jitter=random.SystemRandom().random,
    )
