"""A page's node worker: the real :class:`ftweb.tab.node.TabNode`, without Pyodide."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Any, Final, cast

from ftweb.raft import NodeId
from ftweb.rejoin.genesis import AppIdentity
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.simulation.actors.node import Environment, SimulatedNode, build_checked_epoch, clock_of
from ftweb.simulation.actors.proofs import ChecksumVerifier
from ftweb.simulation.browser.net_worker import NetWorker
from ftweb.simulation.world.world import Timer
from ftweb.tab import messages
from ftweb.tab.node import TabNode

_PING: Final = '{"kind":"ping"}'
_PONG: Final = '{"kind":"pong"}'


class NodeWorker:
    """It is also its node's event loop, so that the node's timers end with it.

    Attributes:
        node: None until it has booted, and once it has ended.
    """

    tab: TabNode

    def __init__(self, setting: Environment, net: NetWorker, handle: str, node_id: str) -> None:
        self.node: SimulatedNode | None = None
        self.time = net.process.time
        self._setting = setting
        self._net = net
        self._handle = handle
        self._node_id = node_id
        self._early: list[str] = []
        self._closed = False
        self.call_later(0.02 + 0.2 * setting.world.random.random(), self._boot)

    def call_soon(self, callback: Callable[..., object], *arguments: Any) -> Timer:
        return self.call_later(0.0, callback, *arguments)

    def call_later(self, delay: float, callback: Callable[..., object], *arguments: Any) -> Timer:
        return self._net.process.call_later(delay, self._unless_closed, callback, arguments)

    def _unless_closed(self, callback: Callable[..., object], arguments: Any) -> None:
        if not self._closed:
            callback(*arguments)

    def send(self, text: str) -> None:
        self._setting.world.after(0.0, self._net.process.do, self._receive, text)

    def close(self) -> None:
        if self.node is not None:
            self.node.stop()
        self.node, self._closed = None, True

    def _receive(self, text: str) -> None:
        if self.node is None:
            self._early.append(text)
        elif text == _PING:
            self._net.event("message", self._handle, _PONG)
        else:
            self.tab.receive(text)

    def _boot(self) -> None:
        setting, (options, *early) = self._setting, self._early
        server = setting.app.server()
        if setting.trusted:
            server.hosting = "trusted"
        server.on_quorum_loss = "continue" if setting.continues else "wait"
        self.tab = TabNode(
            node_id=NodeId(self._node_id),
            server=server,
            clock=clock_of(self._net.process),
            loop=cast(asyncio.AbstractEventLoop, self),
            welcome=messages.decode_options(options).welcome,
            tell=self._tell,
            senders=ChecksumVerifier(lies=setting.liar),
            make_replica=self._make_replica,
            make_epoch=self._make_epoch,
        )
        self._tell(messages.Up(node_id=self._node_id))
        for text in early:
            self._receive(text)

    def _make_replica(self, **wiring: Any) -> Replica:
        self.node = SimulatedNode(self._setting, self._net.process, **wiring)
        return self.node.replica

    def _make_epoch(self, saved: Saved, genesis: AppIdentity, **more: Any) -> Saved:
        self._setting.world.say(f"{more['node_id']} begins an epoch")
        self._setting.world.counts["epochs begun by tabs"] += 1
        return build_checked_epoch(self._setting, saved, genesis, **more)

    def _tell(self, message: messages.Outgoing) -> None:
        # Handlers take no virtual time, so the watchdog need not hear of them.
        if type(message) in (messages.HandlerBegan, messages.HandlersBegan):
            self._net.process.reach("handler begins")
        elif type(message) is messages.HandlerEnded:
            self._net.process.reach("handler has run")
        else:
            self._net.event("message", self._handle, messages.encode(message))
