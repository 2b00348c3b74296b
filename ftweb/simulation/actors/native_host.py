"""A bridge's native host: the real supervisor and node, with a modelled process between them."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from itertools import count
from typing import Any, Final, cast

from ftweb.native.activity import Activity
from ftweb.native.supervisor import Supervisor
from ftweb.protocol import codec, frames
from ftweb.raft import NodeId
from ftweb.relay.identity import welcome
from ftweb.replica.replica import Replica
from ftweb.simulation.actors.bridge import Bridge
from ftweb.simulation.actors.node import Environment, SimulatedNode, clock_of
from ftweb.simulation.actors.proofs import ChecksumVerifier
from ftweb.simulation.world.world import Process
from ftweb.tab import messages
from ftweb.tab.node import TabNode

LINK: Final = 0.1
"""Milliseconds that a message takes between the two processes."""

PAUSE_SECONDS: Final = 0.1


class NativeHost:
    """One machine's native host, across all restarts of it and of its bridge."""

    def __init__(self, setting: Environment, bridge: Bridge) -> None:
        self.setting, self.bridge = setting, bridge
        self.child: Child | None = None
        self._positions: list[frames.FinalPosition] = []
        self._numbers = count(1)
        bridge.on_start, bridge.on_crash = self.start, self._end_with_bridge

    @property
    def node(self) -> SimulatedNode | None:
        """Its node, if that is running."""
        return self.child.node if self.child is not None and self.child.process.alive else None

    def start(self) -> None:
        self.child = Child(self)

    def _end_with_bridge(self) -> None:
        if self.child is not None:
            self.child.process.end()

    def make_id(self) -> str:
        return f"native-{self.bridge.device}-{next(self._numbers)}"

    def load_positions(self) -> list[frames.FinalPosition]:
        return list(self._positions)

    def save_positions(self, positions: Sequence[frames.FinalPosition]) -> None:
        self._positions = list(positions)


class Child:
    """One run of the process, as :mod:`ftweb.bridge.native_host` has it."""

    def __init__(self, host: NativeHost) -> None:
        self._host, self._world, bridge = host, host.setting.world, host.bridge
        self._parent = bridge.process
        self.process = Process(self._world, f"native host of {bridge.name}", self.crash)
        self.process.wall_offset = bridge.process.wall_offset
        self.node: SimulatedNode | None = None
        self._steps = 0
        self._has_ended = False
        self._supervisor = Supervisor(
            process=self,
            relay=bridge.relay,
            replica=bridge.node.replica,
            store=host,
            loop=cast(asyncio.AbstractEventLoop, bridge.process),
            make_id=host.make_id,
        )
        self.process.call_later(0.05 + 0.5 * self._world.random.random(), self._boot)

    def _boot(self) -> None:
        setting, bridge = self._host.setting, self._host.bridge
        server, node_id = setting.app.server(), self._host.make_id()
        server.on_quorum_loss = "continue" if setting.continues else "wait"
        connection = self._supervisor.connection
        self._tab = TabNode(
            node_id=NodeId(node_id),
            server=server,
            clock=clock_of(self.process),
            loop=cast(asyncio.AbstractEventLoop, self.process),
            welcome=welcome(
                bridge.relay.info, connection, node_id=bridge.node_id, time=0, door=None
            ),
            tell=self._tell,
            senders=ChecksumVerifier(lies=setting.liar),
            make_replica=self._make_replica,
        )
        self._tell(messages.Up(node_id=node_id))

    def _make_replica(self, **wiring: Any) -> Replica:
        self.node = SimulatedNode(self._host.setting, self.process, **wiring)
        return self.node.replica

    def crash(self) -> None:
        """Kill the process. Its bridge first reads what it has sent."""
        self.process.end()
        self._world.after(LINK, self._parent.do, self.kill, "has crashed")

    def _tell(self, message: messages.Outgoing) -> None:
        if type(message) in (messages.HandlerBegan, messages.HandlersBegan):
            self.process.reach("handler begins")
        elif type(message) is messages.HandlerEnded:
            self.process.reach("handler has run")
        else:
            self._world.after(LINK, self._parent.do, self._take, message)

    def _take(self, message: messages.Outgoing) -> None:
        if not isinstance(message, messages.FrameOut):
            self._supervisor.take_message(message)
        elif self._passes(message.text):
            self._supervisor.take_frame(message.text)

    def _passes(self, text: str) -> bool:
        self._world.trace(text)
        network = self._host.setting.network
        if not (network.severed or network.deaf):
            return True
        frame = codec.decode(text)
        return type(frame) is not frames.Raft or network.passes(frame.sender, frame.to)

    # --- for the supervisor -------------------------------------------------------------------

    def send_frame(self, text: str) -> None:
        if self._passes(text):
            self.post(messages.FrameIn(text=text))

    def post(self, message: messages.Incoming) -> None:
        self._world.after(LINK, self.process.do, self._tab.take, message)

    def read_activity(self) -> Activity:
        self._steps += not self.process.frozen
        return Activity(self._steps, 0, None)

    def kill(self, why: str) -> None:
        if not self._has_ended:
            self._has_ended = True
            self._world.say(f"the {self.process.name} {why}")
            self.process.end()
            self._supervisor.end("crashed")
            self._parent.call_later(PAUSE_SECONDS, self._host.start)
