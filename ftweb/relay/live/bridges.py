"""Exchanges live values with the other bridges of the same class.

- A bridge sends the values of its own clients to each of the others, and vouches for them.
- A frame may be lost when a route changes. So frames are numbered, and after a gap the receiver
  answers none. The sender asks every CHECK_SECONDS, and begins afresh if it has had no answer.
- The values of a bridge that cannot be reached are withdrawn.
"""

from __future__ import annotations

import asyncio
from typing import Final

import msgspec

from ftweb.alarm import Alarm
from ftweb.limits import LINK_SILENCE_SECONDS, LIVE_LINK_WINDOW_BYTES
from ftweb.protocol import codec
from ftweb.protocol.frames import LinkLive, LiveValue
from ftweb.protocol.live import Outlet
from ftweb.relay.links import Links
from ftweb.relay.live.table import LiveTable
from ftweb.relay.live.turns import Turns

CHECK_SECONDS: Final = LINK_SILENCE_SECONDS


class _Partner:
    def __init__(self, bridge: str, start: int, links: Links, own: LiveTable) -> None:
        self.bridge, self.start = bridge, start
        self._links = links
        self._own = own
        self.outlet = Outlet(own.view, receiver=bridge, window=LIVE_LINK_WINDOW_BYTES)
        self.expected = 0
        """The number of its next frame."""
        self._n = self._checked = 0
        self._begin()

    def _begin(self) -> None:
        self._fresh = True
        self.outlet.has.clear()
        self.outlet.changed = dict.fromkeys(self._own.channels)
        self.outlet.confirm(self.outlet.sent)

    def send(self, values: list[LiveValue], ask: int) -> None:
        self._n += 1
        own, fresh, self._fresh = self._links.bridge, self._fresh, False
        frame = LinkLive(bridge=own, n=self._n, fresh=fresh, values=values, ask=ask)
        self._links.send(self.bridge, codec.encode(frame))

    def check(self) -> None:
        outlet = self.outlet
        if outlet.seen < self._checked:
            self._begin()
        if self._fresh or outlet.has or outlet.seen < outlet.sent:
            values = outlet.take()
            self._checked = outlet.sent = outlet.sent + 1  # so that no earlier answer counts
            self.send(values, outlet.sent)


class LiveBridges:
    """Puts the other bridges' values into ``table``."""

    def __init__(
        self, *, links: Links, table: LiveTable, turns: Turns, loop: asyncio.AbstractEventLoop
    ) -> None:
        self._links = links
        self._table = table
        self._turns = turns
        self._own = LiveTable()
        self._partners: dict[str, _Partner] = {}
        self._alarm = Alarm(loop, self._check)

    def close(self) -> None:
        self._alarm.cancel()

    def put(self, client_id: str, item: LiveValue) -> None:
        """Pass on a value of one of this bridge's clients."""
        if self._partners:
            self._own.put(client_id, item)
        for partner in self._partners.values():
            partner.outlet.changed[item.topic, item.group] = None
            self._turns.add(partner)

    def review(self, *, wanted: bool) -> None:
        """Follow the routes. ``wanted`` says whether the app has live values."""
        partners = self._links.routes.partners if wanted else ()
        starts = {state.bridge: state.start for state in partners}
        for bridge, partner in list(self._partners.items()):
            if starts.get(bridge) != partner.start:
                self._partners.pop(bridge).outlet.changed.clear()
                self._withdraw(bridge)
        if not self._partners:  # a bridge that is alone needs no second table
            self._own = self._table.copy() if starts else LiveTable()
        for bridge, start in starts.items():
            if bridge not in self._partners:
                self._partners[bridge] = _Partner(bridge, start, self._links, self._own)
                self._turns.add(self._partners[bridge])
                self._alarm.set_if_idle(CHECK_SECONDS)

    def receive(self, frame: LinkLive) -> None:
        partner = self._partners.get(frame.bridge)
        if partner is None:
            return
        if not frame.n:
            partner.outlet.confirm(frame.seen)
            self._turns.add(partner)
        elif frame.fresh or frame.n == partner.expected:
            partner.expected = frame.n + 1
            self._take(frame)

    def _take(self, frame: LinkLive) -> None:
        if frame.fresh:
            self._withdraw(frame.bridge)
        for item in frame.values:
            value = None if item.value is None else msgspec.Raw(msgspec.json.encode(item.value))
            self._table.put(frame.bridge, msgspec.structs.replace(item, value=value))
            self._turns.add((item.topic, item.group))
        if frame.ask:
            answer = LinkLive(bridge=self._links.bridge, seen=frame.ask)
            self._links.send(frame.bridge, codec.encode(answer))

    def _withdraw(self, bridge: str) -> None:
        for channel in self._table.withdraw(bridge):
            self._turns.add(channel)

    def _check(self) -> None:
        for partner in list(self._partners.values()):
            partner.check()
            self._alarm.set_if_idle(CHECK_SECONDS)
