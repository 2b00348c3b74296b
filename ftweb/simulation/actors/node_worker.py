"""A page's node worker: the real :class:`ftweb.tab.node.TabNode`, without Pyodide.

Its work takes time on its own :class:`~ftweb.simulation.world.processor.Processor`. As with
:mod:`pyodide_app.mailbox`, what a callback says leaves when it ends, or when a handler begins.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from dataclasses import replace
from typing import Any, Final, cast

from ftweb.protocol import frames
from ftweb.raft import NodeId
from ftweb.rejoin.genesis import AppIdentity
from ftweb.relay.connection import RelayConnection
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.simulation.actors.node import Environment, SimulatedNode, build_checked_epoch, clock_of
from ftweb.simulation.actors.proofs import ChecksumVerifier
from ftweb.simulation.browser.net_worker import NetWorker
from ftweb.simulation.world.processor import GUEST, KILOBYTE, MESSAGE, Processor
from ftweb.simulation.world.world import Timer
from ftweb.tab import messages
from ftweb.tab.node import TabNode
from ftweb.tab.relay import TabRelay

_PING: Final = '{"kind":"ping"}'
_PONG: Final = '{"kind":"pong"}'


class _TabNode(TabNode):
    """A tab's node whose relay is charged for each guest."""

    processor: Processor

    def _relay_for_guests(self) -> TabRelay:
        is_new, relay = self._relay is None, super()._relay_for_guests()
        if is_new:
            admit = relay.join

            def join(connection: RelayConnection, hello: frames.Hello) -> None:
                self.processor.charge(GUEST)
                admit(connection, hello)

            relay.join = join  # type: ignore[method-assign]
        return relay


class NodeWorker:
    """It is also its node's event loop, so that the node's timers end with it.

    Attributes:
        node: None until it has booted, and once it has ended.
    """

    tab: _TabNode

    def __init__(self, setting: Environment, net: NetWorker, handle: str, node_id: str) -> None:
        self.node: SimulatedNode | None = None
        self.processor = Processor(net.process, net.processor.slowness, self._flush)
        self.time = self.processor.time
        self._setting = setting
        self._net = net
        self._handle = handle
        self._node_id = node_id
        self._early: list[str] = []
        self._unposted: list[str] = []
        self._closed = False
        self.call_later(0.02 + 0.2 * setting.world.random.random(), self._boot)

    def call_soon(self, callback: Callable[..., object], *arguments: Any) -> Timer:
        return self.call_later(0.0, callback, *arguments)

    def call_later(self, delay: float, callback: Callable[..., object], *arguments: Any) -> Timer:
        process, processor = self._net.process, self.processor
        due = process.world.now + processor.ahead + delay * 1000
        timer = Timer(process, due, self._unless_closed, (callback, arguments))
        if delay <= 0 and processor.slowness:
            processor.add_callback(timer.ring)  # it may still run in this slice
        else:
            process.world.at(due, processor.add_callback, timer.ring)
        return timer

    def _unless_closed(self, callback: Callable[..., object], arguments: Any) -> None:
        if not self._closed:
            callback(*arguments)

    def send(self, text: str) -> None:
        self._setting.world.after(0.0, self.processor.deliver, self._receive, text)

    def close(self) -> None:
        if self.node is not None:
            self.node.stop()
        self.node, self._closed = None, True

    def _receive(self, text: str) -> None:
        if self.node is None:
            self._early.append(text)
        elif text == _PING:
            self._say(_PONG)
        else:
            self._charge_message(text)
            self.tab.receive(text)

    def _boot(self) -> None:
        setting, (options, *early) = self._setting, self._early
        server = setting.app.server()
        if setting.trusted:
            server.hosting = "trusted"
        server.on_quorum_loss = "continue" if setting.continues else "wait"
        self.tab = _TabNode(
            node_id=NodeId(self._node_id),
            server=server,
            clock=replace(clock_of(self._net.process), monotonic=self.processor.monotonic),
            loop=cast(asyncio.AbstractEventLoop, self),
            welcome=messages.decode_options(options).welcome,
            tell=self._tell,
            senders=ChecksumVerifier(lies=setting.liar),
            make_replica=self._make_replica,
            make_epoch=self._make_epoch,
        )
        self.tab.processor = self.processor
        self._tell(messages.Up(node_id=self._node_id))
        for text in early:
            self._receive(text)

    def _make_replica(self, **wiring: Any) -> Replica:
        self.node = SimulatedNode(
            self._setting, self._net.process, processor=self.processor, **wiring
        )
        return self.node.replica

    def _make_epoch(self, saved: Saved, genesis: AppIdentity, **more: Any) -> Saved:
        self._setting.world.say(f"{more['node_id']} begins an epoch")
        self._setting.world.counts["epochs begun by tabs"] += 1
        return build_checked_epoch(self._setting, saved, genesis, **more)

    def _tell(self, message: messages.Outgoing) -> None:
        # No handler takes anything like its time limit, so the watchdog need not hear of them.
        if type(message) in (messages.HandlerBegan, messages.HandlersBegan):
            self._flush()
            self._net.process.reach("handler begins")
        elif type(message) is messages.HandlerEnded:
            self._net.process.reach("handler has run")
        else:
            self._say(messages.encode(message))

    def _say(self, text: str) -> None:
        if self.processor.slowness:
            self._charge_message(text)
            self._unposted.append(text)
        else:
            self._net.event("message", self._handle, text)

    def _charge_message(self, text: str) -> None:
        """Charge for a text that has a message on each line."""
        self.processor.charge(MESSAGE * (1 + text.count("\n")) + KILOBYTE * len(text) / 1000)

    def _flush(self) -> None:
        if self._unposted:
            text, self._unposted = "\n".join(self._unposted), []
            self.processor.post(self._net.event, "message", self._handle, text)
