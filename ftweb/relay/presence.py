"""Tells the host who has come and who has been away for too long, if the app asks for that.

- A report is the difference between this relay's sockets and the replicated table
  (:mod:`ftweb.app.machine.agenda`). It is repeated until the table agrees, so none can be lost.
- A device is here if one of its pages answers. New pages are rationed for each address, so one
  phone cannot invent devices without end.
- Only the host's relay reports who has gone, since only one that reaches the host knows enough of
  the others. Every relay counts the time, so a takeover does not start it again.
- Time does not count while there is no host, or while this process is stalled.
- A bridge that starts long after the last entry does not wait for the last lesson's devices.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable
from typing import Final

from ftweb.alarm import Alarm
from ftweb.limits import (
    DEVICE_CHARS,
    LINK_DEVICES,
    PING_SECONDS,
    PRESENCE_REPORT,
    SETTLE_SECONDS,
)
from ftweb.protocol import codec, frames
from ftweb.relay.connection import Registry
from ftweb.relay.reach import Reach
from ftweb.relay.requests import Requests
from ftweb.replica.replica import Replica

SOON_SECONDS: Final = 0.05
"""A class that joins at once causes one review in this time."""

REPEAT_SECONDS: Final = 0.25
REVIEW_SECONDS: Final = 1.0

UNHEARD_SECONDS: Final = 2 * PING_SECONDS
"""A locked phone keeps its socket open, and stops its pings."""

_RELAY: Final = frames.Source(client_id="relay", device_id="relay")


class PresenceWatch:
    """Reports arrivals and absences to the host. It is idle unless the app uses presence.

    Attributes:
        sees_all: whether a device that is missing here is missing everywhere.
    """

    def __init__(
        self,
        *,
        replica: Replica,
        registry: Registry,
        reach: Reach,
        requests: Requests,
        loop: asyncio.AbstractEventLoop,
        is_bridge: bool,
    ) -> None:
        self._replica = replica
        self._registry = registry
        self._reach = reach
        self._requests = requests
        self._loop = loop
        self._alarm = Alarm(loop, self._review)
        self._reviewed_at = loop.time()
        self._away: dict[str, float] = {}
        """For how many seconds each missing device has been away."""
        self.sees_all = True
        self._starting = is_bridge
        self.on_restored()

    def close(self) -> None:
        self._alarm.cancel()

    def on_restored(self) -> None:
        """Start over with a presence table that was replaced as a whole."""
        replica, machine = self._replica, self._replica.machine
        if self._starting and replica.node.last_index <= machine.applied_index:
            idle = (replica.clock.wall() - machine.clock - machine.agenda.leave_after) / 1000
            over = idle > SETTLE_SECONDS
            self._away = dict.fromkeys(machine.agenda.present if over else (), math.inf)
        self.review_soon()

    def review_soon(self) -> None:
        """Schedule a review, since a client or the table may have changed."""
        if self._replica.machine.agenda.leave_after:
            self._alarm.set_by(self._loop.time() + SOON_SECONDS)

    def ensure_running(self) -> None:
        """Schedule a review unless one is due, since the app may have just asked for presence."""
        if not self._alarm.is_set:
            self.review_soon()

    def _review(self) -> None:
        agenda, host, now = self._replica.machine.agenda, self._reach.host(), self._loop.time()
        if not agenda.leave_after:
            return
        self._starting &= host is None
        passed = min(now - self._reviewed_at, 2 * REVIEW_SECONDS) if host is not None else 0.0
        here, is_elsewhere = self._here(now), self._elsewhere()
        self._reviewed_at = now
        self._away = {
            device: self._away[device] + passed if device in self._away else 0.0
            for device in agenda.present
            if device not in here and not is_elsewhere(device)
        }
        left = {device: agenda.leave_after / 1000 - away for device, away in self._away.items()}
        decides = self.sees_all and self._registry.with_node(host) is not None
        gone = [device for device, seconds in left.items() if seconds <= 0 and decides]
        arrived = [source for device, source in here.items() if agenda.admits(device)]
        if host is not None and (arrived or gone):
            self._report(host, arrived[:PRESENCE_REPORT], gone[:PRESENCE_REPORT])
        waits = [seconds if seconds > 0 else REPEAT_SECONDS for seconds in left.values()]
        wait = min([REPEAT_SECONDS if arrived else REVIEW_SECONDS, *waits])
        self._alarm.set(max(SOON_SECONDS, wait))

    def _here(self, now: float) -> dict[str, frames.Source]:
        sessions, here = self._replica.machine.sessions, dict[str, frames.Source]()
        present = self._replica.machine.agenda.present
        for page in self._registry:
            if now - page.last_heard >= UNHEARD_SECONDS:
                continue
            known = page.client_id in sessions or page.device_id in present
            if (known or self._requests.admits(page)) and (
                page.presenter or page.device_id not in here
            ):
                here[page.device_id] = page.source
        return here

    def _elsewhere(self) -> Callable[[str], bool]:
        """Return a test of whether a device may be at another bridge.

        A bridge's list of devices is cut off when it is full, and says nothing beyond its end.
        """
        lists = [state.devices for state in self._reach.routes.partners]
        named = {device for devices in lists for device in devices}
        end = min((devices[-1] for devices in lists if len(devices) == LINK_DEVICES), default=None)
        return lambda device: device[:DEVICE_CHARS] in named or (end is not None and device > end)

    def _report(self, host: str, arrived: list[frames.Source], gone: list[str]) -> None:
        status, report = self._replica.status, frames.Presence(arrived=arrived, gone=gone)
        forward = frames.Forward(
            epoch=status.epoch, term=status.term, source=_RELAY, presence=report
        )
        self._reach.send(host, codec.encode(forward))
