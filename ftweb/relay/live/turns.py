"""Shares a limited number of frames among all who wait for live values.

A hall in which everybody follows everybody would need millions a second. So a new value only marks
its channel, and receivers take turns, a few at a time, with requests handled in between. The longer
one waits, the more values it skips. While nobody waits, a value for a few goes out at once.
"""

from __future__ import annotations

import asyncio
from collections import OrderedDict
from collections.abc import Callable, Collection
from typing import Final, Protocol

from ftweb.alarm import Alarm
from ftweb.limits import LIVE_FRAME_BYTES
from ftweb.protocol import codec
from ftweb.protocol.frames import Live, LiveValue
from ftweb.protocol.live import Channel, Current, Outlet, size_of
from ftweb.relay.bucket import TokenBucket
from ftweb.relay.connection import RelayConnection
from ftweb.relay.wire import Prepared

_AT_ONCE: Final = 16
"""Frames in one turn of the loop: under a millisecond."""
_BURST_SECONDS: Final = 0.05
_PAUSE_SECONDS: Final = 0.004
_MARKS_PER_FRAME: Final = 100
"""Telling so many receivers of a change takes as long as sending one frame."""


class Receiver(Protocol):
    outlet: Outlet

    def send(self, values: list[LiveValue], ask: int) -> None: ...


class Client(Receiver, Protocol):
    connection: RelayConnection


class Turns:
    """Sends up to ``rate`` frames a second. ``audience`` lists the receivers of a channel."""

    def __init__(
        self,
        loop: asyncio.AbstractEventLoop,
        *,
        rate: float,
        audience: Callable[[Channel], Collection[Client]],
    ) -> None:
        self._loop = loop
        self._audience = audience
        self._frames = TokenBucket(rate=rate, burst=rate * _BURST_SECONDS, now=loop.time())
        self._at_once = TokenBucket(rate=rate, burst=4 * _AT_ONCE, now=loop.time())
        self._waiting: OrderedDict[Receiver | Channel, None] = OrderedDict()
        self._pause = Alarm(loop, self._serve)
        self._running = False

    def add(self, waiting: Receiver | Channel) -> None:
        """Queue a channel that has changed, or a receiver that may be due."""
        self._waiting[waiting] = None
        if not self._running:
            self._running = True
            self._loop.call_soon(self._serve)

    def pass_on(self, channel: Channel, value: Current | None) -> None:
        """Tell the receivers of a channel that has changed, by this new value or in another way."""
        audience, now = self._audience(channel), self._loop.time()
        if value is None or self._running or len(audience) > _AT_ONCE:
            self.add(channel)
            return
        size = size_of(value.item)
        cost = max(1, len(audience) - 1) * max(1.0, size / LIVE_FRAME_BYTES)  # not to its sender
        if not (self._at_once.take(now, cost=cost) and self._frames.take(now, cost=cost)):
            self.add(channel)
            return
        frame = Prepared(codec.encode(Live(values=[value.item])))
        for client in list(audience):
            outlet = client.outlet
            if outlet.take_one(channel, value, size):
                if ask := outlet.ask():
                    client.send([value.item], ask)
                else:  # its backlog is checked with each ask
                    client.connection.wire.write(frame)
            elif outlet.is_due:
                self.add(client)

    def close(self) -> None:
        self._waiting.clear()
        self._pause.cancel()

    def _serve(self) -> None:
        now, spent = self._loop.time(), 0.0
        if not self._frames.take(now, cost=0):
            self._pause.set(_PAUSE_SECONDS)
            return
        while self._waiting and spent < _AT_ONCE:
            first, _ = self._waiting.popitem(last=False)
            spent += self._mark(first) if isinstance(first, tuple) else self._send(first)
        self._frames.take(now, cost=spent)
        self._running = bool(self._waiting)
        if self._running:
            self._loop.call_soon(self._serve)

    def _mark(self, channel: Channel) -> float:
        marks = 0
        for receiver in self._audience(channel):
            receiver.outlet.changed[channel] = self._waiting[receiver] = None
            marks += 1
        return marks / _MARKS_PER_FRAME

    def _send(self, receiver: Receiver) -> float:
        outlet = receiver.outlet
        before = outlet.sent
        if not (values := outlet.take()):
            return 0.1
        receiver.send(values, outlet.ask())
        return max(1.0, (outlet.sent - before) / LIVE_FRAME_BYTES)
