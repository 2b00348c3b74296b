"""Peer connections, with the orders and reports of ``static/src/peers/connections.ts``.

- Two ends connect once each has the other's description, and one is trying its candidates.
- A prepared offer has no socket until it is applied. A probe only finds out whether the other end
  has its socket and can be reached.
- A channel loses and reorders nothing. What cannot get through is sent again, less and less often.
- A browser gives up after GIVES_UP without an answer. Nothing else tells it that a peer has gone.
"""

from __future__ import annotations

from collections import deque
from typing import Any, Final

from ftweb.simulation.browser.net_worker import NetWorker
from ftweb.simulation.world.network import NetworkPath, is_severed

GIVES_UP: Final = 15_000.0
SENDS_AGAIN: Final = 200.0
"""Milliseconds, about as in Chromium."""

WITH_CHANNEL: Final = ("offer", "answer", "prepare", "listen")
"""The orders that make a connection, apart from ``probe``."""

_CANDIDATE: Final = "a=candidate:1 1 udp 1 hidden.local 9 typ host"


class PeerConnection:
    """One end. Its description names its place in ``ends``, which all pages share."""

    def __init__(
        self, net: NetWorker, handle: str, link: NetworkPath, ends: list[PeerConnection]
    ) -> None:
        self._net = net
        self._handle = handle
        self._link = link
        self._world = link.network.world
        self._ends = ends
        self._description = f"o={len(ends)}\r\n{_CANDIDATE}\r\n"
        self._other: PeerConnection | None = None
        self._open = self._closed = self._lost_socket = False
        self._is_prepared = self._is_probe = False
        self._unsent: deque[tuple[float, str]] = deque()
        ends.append(self)

    def execute(self, order: dict[str, Any]) -> None:
        world, kind, sdp = self._world, order["order"], order.get("sdp", "")
        self._is_prepared, self._is_probe = kind == "prepare", kind == "probe"
        if kind in WITH_CHANNEL:
            self._net.process.call_soon(self._net.event, "channel", self._handle)
        if kind in (*WITH_CHANNEL, "probe"):
            world.after(world.random.uniform(5.0, 30.0), self._describe)
        # Without a network a browser finds no address to bind.
        self._lost_socket |= kind in ("probe", "knock") and self._link.up.cut
        if (place := sdp.partition("\r\n")[0].removeprefix("o=")).isdecimal():
            self._other = self._ends[int(place)]
        if _CANDIDATE in sdp:
            world.after(world.random.uniform(10.0, 60.0), self._connect, world.now + GIVES_UP)

    def _describe(self) -> None:
        self._net.post(kind="described", link=self._handle, sdp=self._description)

    def _connect(self, until: float) -> None:
        other = self._other
        if other is None or self._open or self._closed:
            return
        if self._world.now > until:
            self._fail()
            return
        is_ready = (self._is_probe or other._other is self) and not other._net.process.frozen
        if not (is_ready and self._reaches(other) and other._reaches(self)):
            self._world.after(SENDS_AGAIN, self._connect, until)
            return
        if self._is_probe:
            self._net.post(kind="reached", link=self._handle)
            return
        self._world.counts["channels opened"] += 1
        for end in (self, other):
            end._open = True
            end._net.event("open", end._handle)

    def _reaches(self, other: PeerConnection) -> bool:
        if self._lost_socket or other._lost_socket or other._closed:
            return False
        return other._net.process.alive and self._link.reaches(other._link)

    def fall_silent(self, *, loses_socket: bool) -> None:
        """Follow its phone off the network. Browsers end even an idle channel after that."""
        self._lost_socket |= loses_socket and not self._is_prepared
        if self._open:
            self._world.after(GIVES_UP, self._fail_unless_reached)

    def _fail_unless_reached(self) -> None:
        if self._other is not None and not self._reaches(self._other):
            self._fail()
            self._other._fail()

    def send(self, text: str) -> None:
        assert self._other is not None
        due = self._world.now + self._link.network.delay_between(self._link, self._other._link)
        self._unsent.append((due, text))
        if len(self._unsent) == 1:
            self._world.at(due, self._deliver, self._other)

    def _deliver(self, other: PeerConnection) -> None:
        world, unsent = self._world, self._unsent
        if not self._reaches(other):
            waited = world.now - unsent[0][0]
            if waited >= GIVES_UP:
                self._fail()
                other._fail()
            elif self._net.process.alive and not self._closed:
                again = min(max(SENDS_AGAIN, waited), GIVES_UP - waited + 1)
                world.after(again, self._deliver, other)
            return
        _, text = unsent.popleft()
        if unsent:
            world.at(unsent[0][0], self._deliver, other)
        world.trace(text)
        if not is_severed(self._link, text):
            other._net.event("message", other._handle, text)

    def _fail(self) -> None:
        self._closed = True
        self._net.post(kind="undone", link=self._handle)

    def close(self) -> None:
        self._closed = True
