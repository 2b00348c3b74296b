"""Decides which pages load Python and stand by. A page volunteers, and the bridge invites it.

An invitation saves traffic; it grants nothing (:mod:`ftweb.relay.trust` does that). It is never
taken back, and a node that runs counts whether or not this bridge has invited it.

1. The app says how many devices stand by. A device has one place, and all its tabs are invited.
   Each of several bridges fills an equal share, and the places that the others leave empty.
2. Presenters' pages, the bridge's own laptop and devices that a presenter has let in are always
   invited. While the first host boots in such a page, the others wait for HEAD_START_SECONDS.
3. Free places go to visible pages first, then to addresses with few places, then to pages that
   load Python most easily, then to those that have waited longest.
4. One phone can pose as many devices. So a page at a new address is invited for as long as there
   are fewer addresses than places.
5. Replacements are invited early: one for each device that is hidden, slow or silent, and one for
   every two that have just left. That at most doubles the places. A device that is not up after
   BOOT_SECONDS is always replaced. Only a few replacements load at a time, since a bad network
   gets worse with every download.
"""

from __future__ import annotations

import asyncio
import math
from collections import Counter
from enum import IntEnum
from typing import Final

from ftweb.alarm import Alarm
from ftweb.limits import BOOT_SECONDS, PING_SECONDS
from ftweb.protocol import frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.reach import Reach
from ftweb.relay.trust import Trust

HEAD_START_SECONDS: Final = 2.0
"""A laptop boots Python in about a second, unless it also sends it to a dozen phones."""

SLOW_MS: Final = 500.0
"""Ten times the round trip of a busy Wi-Fi."""

SILENT_SECONDS: Final = 1.5 * PING_SECONDS
"""A ping is missing. The socket is closed only much later."""

LEFT_SECONDS: Final = 30.0
"""For this long, a device's departure suggests that more will follow."""

REPLACEMENTS_AT_ONCE: Final = 2

SOONEST_SECONDS: Final = 0.05
LATEST_SECONDS: Final = 1.0
"""Bounds of the time between two reviews. There are none while no page waits."""


class _Readiness(IntEnum):
    """The state of an invited device, best first."""

    UP = 0
    DOUBTFUL = 1
    LOADING = 2
    OVERDUE = 3


class Invitations:
    """Invites volunteers. ``places`` is the number of standby devices at all bridges together."""

    def __init__(
        self,
        *,
        places: int,
        registry: Registry,
        trust: Trust,
        loop: asyncio.AbstractEventLoop,
        reach: Reach,
    ) -> None:
        self._places = places
        self._registry = registry
        self._trust = trust
        self._loop = loop
        self._reach = reach
        self._waiting: dict[RelayConnection, frames.Volunteer] = {}
        self._invited: dict[RelayConnection, float] = {}
        """When the wait for each page's node began."""
        self._left: dict[str, float] = {}
        """Devices whose node has just gone with its page, and when."""
        self._alarm = Alarm(loop, self._review)
        self._reviewed_at = -math.inf

    def volunteer(self, connection: RelayConnection, frame: frames.Volunteer) -> None:
        """Record that a page offers to stand by, or update its offer."""
        if connection.device_id in self._trust.barred and not connection.presenter:
            self.leave(connection)
        elif frame.invited:
            self._waiting.pop(connection, None)
            self._invited.setdefault(connection, self._loop.time())
        elif connection in self._invited:
            connection.send(frames.Invite())
        else:
            self._waiting[connection] = frame
            self.review_soon()

    def leave(self, connection: RelayConnection) -> None:
        """Forget a connection that has ended."""
        self._waiting.pop(connection, None)
        if self._invited.pop(connection, None) is not None:
            if self._waiting and connection.nodes_up:
                self._left[_device(connection)] = self._loop.time()
            self.review_soon()

    def review_soon(self) -> None:
        """Schedule a review of the invitations, since a place may be free."""
        self._review_at(self._reviewed_at + SOONEST_SECONDS)

    def close(self) -> None:
        """Stop the timer."""
        self._alarm.cancel()

    def _review_at(self, due: float) -> None:
        if self._waiting:
            self._alarm.set_by(due)

    def _review(self) -> None:
        now = self._reviewed_at = self._loop.time()
        self._left = {device: at for device, at in self._left.items() if now - at < LEFT_SECONDS}
        for connection in self._registry.nodes():
            if connection in self._invited:
                self._invited[connection] = now  # its next node gets the full boot time too
        trusted = self._trust.helpers is not None
        for page in list(self._waiting):
            if self._trust.admits(page) if trusted else _comes_first(page):
                self._invite(page)
        if not trusted and not self._first_host_boots(now):
            while pages := self._next(now):
                for page in pages:
                    self._invite(page)
        self._review_at(now + LATEST_SECONDS)

    def _invite(self, page: RelayConnection) -> None:
        del self._waiting[page]
        self._invited[page] = self._loop.time()
        page.send(frames.Invite())

    def _first_host_boots(self, now: float) -> bool:
        if self._registry.nodes() or self._devices_elsewhere():
            return False
        since = (at for page, at in self._invited.items() if _comes_first(page))
        return now - min(since, default=-math.inf) < HEAD_START_SECONDS

    def _devices_elsewhere(self) -> int:
        return len({info.device_id for info in self._reach.elsewhere() if info.kind == "tab"})

    def _next(self, now: float) -> list[RelayConnection]:
        """Choose the pages to invite next; none if the places are taken."""
        devices: dict[str, _Readiness] = {}
        addresses: Counter[str] = Counter()
        for page in {*self._invited, *self._registry.nodes()}:
            device, readiness = _device(page), self._readiness(page, now)
            devices[device] = min(readiness, devices.get(device, readiness))
            addresses[device if page.local else page.address] += 1
        if further_tabs := [page for page in self._waiting if _device(page) in devices]:
            return further_tabs
        share = math.ceil(self._places / (1 + len(self._reach.routes.partners)))
        places = max(share, self._places - self._devices_elsewhere())
        pages = list(self._waiting)
        if len(devices) >= places + self._replacements(devices, places):
            if len(addresses) >= places:
                return []
            pages = [
                page for page in pages if page.address not in addresses
            ]  # one phone may pose as many

        def rank(page: RelayConnection) -> tuple[int, ...]:
            said, taken = self._waiting[page], addresses[page.address]
            return not said.visible, taken, not said.cached, _is_weak(page, now)

        return [min(pages, key=rank)] if pages else []

    def _replacements(self, devices: dict[str, _Readiness], places: int) -> int:
        """How many devices to invite beyond the places."""
        count = Counter(devices.values())
        if count[_Readiness.LOADING] >= REPLACEMENTS_AT_ONCE:
            return 0
        left = len(self._left.keys() - devices.keys())
        return count[_Readiness.OVERDUE] + min(places, count[_Readiness.DOUBTFUL] + left // 2)

    def _readiness(self, page: RelayConnection, now: float) -> _Readiness:
        if page.node is None:
            return (
                _Readiness.LOADING
                if now - self._invited[page] < BOOT_SECONDS
                else _Readiness.OVERDUE
            )
        lasts = page.local or (page.node.visible and not _is_weak(page, now))
        return _Readiness.UP if lasts else _Readiness.DOUBTFUL


def _device(page: RelayConnection) -> str:
    """Identify a page's device. All browsers of the bridge's laptop count as one."""
    return "here" if page.local else page.device_id


def _comes_first(page: RelayConnection) -> bool:
    return page.local or page.presenter


def _is_weak(page: RelayConnection, now: float) -> bool:
    return page.rtt > SLOW_MS or now - page.last_heard > SILENT_SECONDS
