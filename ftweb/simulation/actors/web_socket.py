"""A page's WebSocket to a bridge, from the first SYN on."""

from __future__ import annotations

from typing import Final

from ftweb.simulation.actors.bridge import Bridge, Caller
from ftweb.simulation.browser.net_worker import NetWorker
from ftweb.simulation.world.network import End, NetworkPath, Socket, is_severed

SYN_AGAIN: Final = 1_000.0
"""A kernel repeats an unanswered SYN after this many milliseconds, and doubles that each time."""

BROKEN: Final = 1006


class WebSocket(End):
    def __init__(
        self, net: NetWorker, handle: str, link: NetworkPath, bridge: Bridge, page: Caller
    ) -> None:
        self.bridge = bridge
        self.socket: Socket | None = None
        self._net = net
        self._handle = handle
        self._link = link
        self._page = page
        self._closed = False
        self._address = bridge.address
        bridge.world.after(link.network.delay(link, link.up), self._dial, SYN_AGAIN)

    def _dial(self, again: float) -> None:
        link, bridge = self._link, self.bridge
        if self._closed or not self._net.process.alive:
            return
        has_moved = bridge.address != self._address and not link.local
        if not link.connects or bridge.process.frozen or has_moved:
            bridge.world.after(again, self._dial, 2 * again)
            return
        socket = Socket(link, self, bridge)
        if not bridge.process.alive:
            self.on_close(socket, BROKEN)
            return
        self.socket = socket
        link.network.in_order(link, link.down, self._on_open, None)
        bridge.accept(socket, self._page)

    def _on_open(self, _: None) -> None:
        self._net.event("open", self._handle)

    def send(self, text: str) -> None:
        if self.socket is not None:
            self.socket.to_bridge(text)

    def close(self) -> None:
        self._closed = True
        if self.socket is not None:
            self.socket.close_page()

    def drop(self) -> None:
        """Break the connection at the page's end."""
        self.close()
        self._net.event("close", self._handle, str(BROKEN))

    def took(self, socket: Socket, text: str) -> None:
        self.bridge.world.trace(text)
        if not is_severed(self._link, text):
            self._net.event("message", self._handle, text)

    def on_close(self, socket: Socket, code: int) -> None:
        self._net.event("close", self._handle, str(code))
