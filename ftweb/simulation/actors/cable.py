"""Links two bridges: a socket that is reopened whenever it has ended.

A cut holds back frames that are under way, and both ends notice the silence.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from ftweb.protocol import codec
from ftweb.relay.links import Peer
from ftweb.relay.wire import Prepared, Wire
from ftweb.simulation.actors.bridge import Bridge
from ftweb.simulation.world.network import End, Network, NetworkPath, Socket

REDIAL: Final = 300.0
"""Milliseconds between two attempts to link up."""


class Plug(Wire, End):
    """One end of a cable: connects a bridge's link to the socket."""

    backlog = 0
    closing = False

    def __init__(self, bridge: Bridge) -> None:
        self._bridge = bridge

    def up(self, peer: Peer, socket: Socket, send: Callable[[str], None]) -> None:
        """Tell the bridge that the link is up."""
        self._socket = socket
        self._send = send
        self._bridge.cables.append(socket)
        self._link = self._bridge.relay.links.up(peer, self)

    def write(self, prepared: Prepared) -> None:
        if not self.closing:
            self._send(prepared.text)

    def close(self, code: int, reason: str = "") -> None:
        self.closing = True
        self._bridge.world.after(0, self._socket.sever)

    def took(self, socket: Socket, text: str) -> None:
        self._bridge.process.do(self._take, text)

    def _take(self, text: str) -> None:
        if self._link is not None:
            self._bridge.relay.links.receive(self._link, codec.decode(text), text)

    def on_close(self, socket: Socket, code: int) -> None:
        self.closing = True
        if self._link is not None:
            self._bridge.process.do(self._bridge.relay.links.down, self._link)


class Cable:
    def __init__(self, network: Network, one: Bridge, other: Bridge) -> None:
        self.way = NetworkPath(network, f"{one.name} to {other.name}", local=False)
        self.ends = one, other
        self._socket: Socket | None = None

    def redial(self) -> None:
        """Connect if possible, and schedule the next attempt."""
        world = self.way.network.world
        world.after(REDIAL * (0.5 + world.random.random()), self.redial)
        up = self._socket is not None and self._socket.open
        there = all(end.process.alive and not end.process.frozen for end in self.ends)
        one, other = self.ends
        if up or self.way.up.cut or not there or one.device == other.device:
            return
        plugs = Plug(one), Plug(other)
        socket = self._socket = Socket(self.way, *plugs)
        for plug, end, send in zip(
            plugs, (other, one), (socket.to_bridge, socket.to_page), strict=True
        ):
            plug.up(Peer(bridge=end.device, start=end.starts, initiator=one.device), socket, send)
