"""The network: one socket between each page and the bridge, and what can go wrong with it.

TCP delivers frames in order, or the socket breaks. But the protocol promises more: consensus,
requests and replies may be lost, repeated, delayed and reordered. So there are two kinds of frames:

1. *Loose* frames (consensus, ``request``, ``forward``, ``reply``): each may be lost, repeated and
   overtaken. During a cut they are lost.
2. *Ordered* frames (all others): in order; during a cut they wait, as in TCP's buffers.

A cut is either of one direction of a page's link (its Wi-Fi), or of consensus between two nodes,
in one direction (:attr:`Network.severed`): all frames of a star pass the bridge, so partitions
among tabs are made there. A clogged direction holds everything until it is freed.
"""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, Final, Protocol

from ftweb.simulation.world.world import World

LOOSE: Final = ('{"type":"raft"', '{"type":"request"', '{"type":"forward"', '{"type":"reply"')

RETRANSMIT: Final = 3.0
"""A lost ordered frame takes this many times the usual delay, since TCP retransmits it."""


@dataclass(kw_only=True, slots=True)
class Weather:
    """The current network conditions. All probabilities are per frame and hop."""

    low: float = 1.0
    high: float = 5.0
    """Delays, in milliseconds."""
    loss: float = 0.0
    repeat: float = 0.0
    reorder: float = 0.0
    damage: float = 0.0
    """Snapshot chunks with a flipped bit, and ordered frames cut short."""


class End(Protocol):
    """The receiver at one end of a socket."""

    def took(self, socket: Socket, text: str) -> None:
        """A frame has arrived."""

    def on_close(self, socket: Socket, code: int) -> None:
        """The other end has closed it, or it broke."""


@dataclass(kw_only=True, slots=True)
class Direction:
    """One direction of a link, shared by all its sockets."""

    name: str
    cut: bool = False
    clogged: bool = False
    partitioned: bool = False
    """It is cut to the bridges, but not to other pages on its side."""
    slow: float = 1.0
    last: float = 0.0
    """When the last ordered frame arrives: the next one comes later."""
    ordered: deque[tuple[Callable[[Any], None], Any]] = field(default_factory=deque)
    """The ordered frames in flight, with their receivers. Each delivery takes the first, so no cut
    can reorder them."""
    held: list[tuple[Callable[[Any], None], Any] | None] = field(default_factory=list)
    """Frames waiting for a cut or clog to end; None stands for the first of ``ordered``."""

    @property
    def blocked(self) -> bool:
        return self.cut or self.clogged or self.partitioned


class NetworkPath:
    """A page's network path to the bridge. It outlives its sockets."""

    def __init__(self, network: Network, name: str, *, local: bool) -> None:
        self.network = network
        self.local = local
        self.up = Direction(name=f"{name} to the bridge")
        self.down = Direction(name=f"the bridge to {name}")
        self.dials_from = 0.0
        """Until then no new socket opens, as while an address is being looked up."""
        self.channel_delay = 0.0
        """Milliseconds that its data channels take on top."""
        self.channels_stall_until = 0.0

    @property
    def connects(self) -> bool:
        """Whether a new connection would get through to a bridge."""
        is_clear = not (self.up.blocked or self.down.blocked)
        return is_clear and self.network.world.now >= self.dials_from

    def reaches(self, other: NetworkPath) -> bool:
        """Whether a packet gets through to another page."""
        up, down = self.up, other.down
        is_clear = not (up.cut or up.clogged or down.cut or down.clogged)
        return is_clear and up.partitioned == down.partitioned

    def partition(self, partitioned: bool) -> None:
        for way in (self.up, self.down):
            way.partitioned = partitioned
            if not way.blocked:
                self.network.release(way)

    def repair(self) -> None:
        """End all faults on this link, and deliver the held frames."""
        self.dials_from = self.channel_delay = self.channels_stall_until = 0.0
        for way in (self.up, self.down):
            way.slow, way.partitioned = 1.0, False
            self.network.release(way)


class Socket:
    """One connection over a link."""

    def __init__(self, link: NetworkPath, page: End, bridge: End) -> None:
        self.link = link
        self._page: End | None = page
        self._bridge: End | None = bridge
        self.unread = 0
        """Characters on their way to the page: the bridge's backlog while that is cut."""

    @property
    def open(self) -> bool:
        """Neither end has closed it."""
        return self._page is not None and self._bridge is not None

    @property
    def closed_by_bridge(self) -> bool:
        """The bridge reads no more. What a page sent before it closed its end still arrives."""
        return self._bridge is None

    def to_bridge(self, text: str) -> None:
        """The page sends a frame."""
        if self._page is not None and self._bridge is not None:
            link = self.link
            link.network.carry(link, link.up, text, self._reaches_bridge)

    def to_page(self, text: str) -> None:
        """The bridge sends a frame."""
        if self._page is not None and self._bridge is not None:
            self.unread += len(text)
            link = self.link
            link.network.carry(link, link.down, text, self._reaches_page)

    def close_page(self) -> None:
        """The page closes, or is gone: the bridge is told, in order."""
        self._page = None
        if self._bridge is not None:
            self.link.network.in_order(self.link, self.link.up, self._tell_bridge, 1000)

    def close_bridge(self, code: int) -> None:
        """The bridge closes, or is gone: the page is told, in order."""
        self._bridge = None
        if self._page is not None:
            self.link.network.in_order(self.link, self.link.down, self._tell_page, code)

    def sever(self) -> None:
        """The connection breaks; both ends notice."""
        page, bridge = self._page, self._bridge
        self._page = self._bridge = None
        if bridge is not None:
            bridge.on_close(self, 1006)
        if page is not None:
            page.on_close(self, 1006)

    def fall_silent(self) -> None:
        """Nothing arrives any more, and neither end is told."""
        self._page = self._bridge = None

    def _reaches_bridge(self, text: str) -> None:
        if self._bridge is not None:
            self._bridge.took(self, text)

    def _reaches_page(self, text: str) -> None:
        self.unread = max(0, self.unread - len(text))
        if self._page is not None:
            self._page.took(self, text)

    def _tell_bridge(self, code: int) -> None:
        bridge, self._bridge = self._bridge, None
        if bridge is not None:
            bridge.on_close(self, code)

    def _tell_page(self, code: int) -> None:
        page, self._page = self._page, None
        if page is not None:
            page.on_close(self, code)


class Network:
    """Carries frames. ``weather`` may be replaced at any time."""

    def __init__(self, world: World, weather: Weather) -> None:
        self.world = world
        self.weather = weather
        self.severed: set[tuple[str, str]] = set()
        """(sender, addressee): consensus frames between these nodes are lost."""
        self.deaf: str | None = None
        """A node that receives no consensus frames. Unlike ``severed``, no timer resets this."""

    def passes(self, sender: str, to: str) -> bool:
        """Whether consensus from one node to another gets through."""
        if (sender, to) not in self.severed and to != self.deaf:
            return True
        self.world.counts["severed"] += 1
        return False

    def carry(
        self, link: NetworkPath, way: Direction, text: str, deliver: Callable[[str], None]
    ) -> None:
        """Send a frame, subject to the current weather."""
        weather, draw, counts = self.weather, self.world.random.random, self.world.counts
        if not text.startswith(LOOSE):
            if weather.damage and draw() < weather.damage / 20:
                counts["frame cut short"] += 1
                text = text[: max(1, int(len(text) * draw()))]
            self.in_order(link, way, deliver, text)
            return
        if way.cut or way.partitioned:
            counts["cut"] += 1
            return
        if weather.loss and draw() < weather.loss:
            counts["loss"] += 1
            return
        if weather.damage and '"install_snapshot"' in text and draw() < weather.damage:
            text = self._flip(text)
        delay = self.delay(link, way)
        if weather.reorder and draw() < weather.reorder:
            counts["reorder"] += 1
            delay += 4 * weather.high * draw()
        self._send_loose(way, delay, deliver, text)
        if weather.repeat and draw() < weather.repeat:
            counts["repeat"] += 1
            again = delay + 10 * weather.high * draw()
            self._send_loose(way, again, deliver, text)

    def in_order[T](
        self, link: NetworkPath, way: Direction, deliver: Callable[[T], None], what: T
    ) -> None:
        """Deliver after all earlier ordered frames in this direction."""
        way.ordered.append((deliver, what))
        if way.blocked:
            way.held.append(None)
            return
        delay = self.delay(link, way)
        if self.weather.loss and self.world.random.random() < self.weather.loss:
            delay *= RETRANSMIT
        way.last = max(way.last, self.world.now + delay)
        self.world.at(way.last, self._next, way)

    def release(self, way: Direction) -> None:
        """End a cut or a clog, and deliver the held frames in order."""
        way.cut = way.clogged = False
        held, way.held = way.held, []
        for loose in held:
            way.last = max(way.last, self.world.now + 0.1)
            if loose is None:
                self.world.at(way.last, self._next, way)
            else:
                self.world.at(way.last, self._deliver, way, *loose)

    def _send_loose(
        self, way: Direction, delay: float, deliver: Callable[[str], None], text: str
    ) -> None:
        if way.clogged:
            way.held.append((deliver, text))
        else:
            self.world.after(delay, deliver, text)

    def _next(self, way: Direction) -> None:
        if way.blocked:  # blocked after it was sent
            way.held.append(None)
        else:
            deliver, what = way.ordered.popleft()
            deliver(what)

    def _deliver(self, way: Direction, deliver: Callable[[str], None], text: str) -> None:
        if way.blocked:  # blocked again after its release
            way.held.append((deliver, text))
        else:
            deliver(text)

    def delay(self, link: NetworkPath, way: Direction) -> float:
        weather = self.weather
        span = weather.low + (weather.high - weather.low) * self.world.random.random()
        return (0.2 * span if link.local else span) * way.slow

    def delay_between(self, one: NetworkPath, other: NetworkPath) -> float:
        """How long a message takes over a data channel."""
        delay = self.delay(one, one.up) * other.down.slow + one.channel_delay + other.channel_delay
        if self.weather.loss and self.world.random.random() < self.weather.loss:
            delay *= RETRANSMIT
        stalls_until = max(one.channels_stall_until, other.channels_stall_until)
        return max(delay, stalls_until - self.world.now)

    def _flip(self, text: str) -> str:
        """Change one character of a chunk's data. Elsewhere the change might be a valid frame
        that says something else, which no checksum of ours claims to notice."""
        start = text.find('"data":"') + len('"data":"')
        end = text.find('","checksum"', start)
        places = [place for place in range(start, end) if text[place].isalpha()]
        if start < len('"data":"') or not places:
            return text
        self.world.counts["bit flipped in a snapshot"] += 1
        place = self.world.random.choice(places)
        return text[:place] + ("x" if text[place] != "x" else "y") + text[place + 1 :]


_CONSENSUS: Final = re.compile(r'n?{"type":"raft","epoch":\d+,"sender":"(.*?)","to":"(.*?)"')


def is_severed(link: NetworkPath, text: str) -> bool:
    """Whether this is consensus between two nodes that a fault keeps apart."""
    network = link.network
    if not (network.severed or network.deaf) or not (found := _CONSENSUS.match(text)):
        return False
    return not network.passes(found[1], found[2])
