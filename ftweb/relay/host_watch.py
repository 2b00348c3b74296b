"""Lets a bridge notice a frozen host sooner than the tabs' election timers would.

It watches a host on its own machine, and any host while the group rests (:mod:`ftweb.raft.rest`).

- A host on the bridge's machine that falls quiet is pinged. Its net worker answers without Python,
  even while a handler runs, and no Wi-Fi is in the way. So if no answer comes, its browser is
  frozen. It is reported lost, together with the other tabs here that are silent too.
- Only checks that come on time count. A laptop that sleeps or is overloaded delays the bridge as
  well, and then the election timeout decides. A host that was reported but only slow gets twice as
  long the next time.
- At rest, the host's heartbeats vouch for the members. When they cease to, quiet members are
  pinged, since those may not know yet. A host that is silent for the election timeout is reported
  lost, as the tabs' own timers would have found.

A report is a hint (:mod:`ftweb.relay.losses`). The socket stays, and no request is blamed.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Final
from weakref import WeakKeyDictionary

from ftweb.protocol import frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.reach import Reach
from ftweb.relay.silence import CHECK_SECONDS, STALL_SECONDS
from ftweb.replica.replica import Replica

QUIET_SECONDS: Final = 0.17
"""A little more than the time between two heartbeats."""

FROZEN_CHECKS: Final = 3
"""How many checks a ping on the loopback may stay unanswered."""


@dataclass(kw_only=True, slots=True)
class _Pinged:
    heard: float
    """When the page had last been heard."""
    checks: int = 0
    reported: bool = False


class HostWatch:
    """Pings quiet members, and finds those that do not answer.

    :meth:`check` is to be called every CHECK_SECONDS.
    """

    def __init__(self, *, replica: Replica, registry: Registry, reach: Reach) -> None:
        self._replica = replica
        self._registry = registry
        self._reach = reach
        self._pinged: WeakKeyDictionary[RelayConnection, _Pinged] = WeakKeyDictionary()
        self._patience: WeakKeyDictionary[RelayConnection, int] = WeakKeyDictionary()
        self._checked = self._stalled_at = -math.inf

    def check(self, now: float) -> list[str]:
        """Ping members that are quiet. Returns the nodes to report as lost."""
        replica, node = self._replica, self._replica.node
        gap, self._checked = now - self._checked, now
        if gap > STALL_SECONDS:
            self._stalled_at = now
        self._count(on_time=gap < 2 * CHECK_SECONDS)
        host = None if replica.status.failed else self._reach.host()
        page = self._registry.with_node(host)
        local = page is not None and page.local
        offset = now - replica.clock.monotonic() / 1000
        rested_at, timeout = offset + node.rested_at / 1000, node.election_timeout / 1000
        may_rest = now - rested_at < node.settings.rest / 1000 + timeout
        members = {
            member: found
            for member in replica.status.members
            if (found := self._registry.with_node(member)) and (may_rest or (local and found.local))
        }
        for member in members.values():
            self._ping_if_quiet(member, rested_at, now)
        if page is not None and local and self._is_frozen(page):
            self._pinged[page].reported = True
            silent = (name for name, one in members.items() if one.local and one in self._pinged)
            return sorted(silent, key=lambda name: name == host)  # so that they are skipped
        silent_for = now - max(offset + node.led_at / 1000, self._stalled_at)
        return [host] if host is not None and may_rest and silent_for >= timeout else []

    def _count(self, *, on_time: bool) -> None:
        """Forget the pings that were answered, and count a check against the others."""
        for page, pinged in list(self._pinged.items()):
            if page.last_heard == pinged.heard:
                pinged.checks = pinged.checks + 1 if on_time else 0
                continue
            del self._pinged[page]
            pause = (page.last_heard - pinged.heard) * 1000
            if pinged.reported and pause < self._replica.node.election_timeout:
                self._patience[page] = 2 * self._patience.get(page, FROZEN_CHECKS)

    def _ping_if_quiet(self, page: RelayConnection, rested_at: float, now: float) -> None:
        assert page.node is not None
        page.node.vouched_at = rested_at
        if page not in self._pinged and now - page.alive_at > QUIET_SECONDS:
            self._pinged[page] = _Pinged(heard=page.last_heard)
            page.send(frames.Ping(n=0))

    def _is_frozen(self, host: RelayConnection) -> bool:
        pinged = self._pinged.get(host)
        if pinged is None or pinged.reported:
            return False
        # A tunnel's far end looks local too, and only its round trips tell.
        trips = 4 * host.rtt / 1000 / CHECK_SECONDS
        patience = max(self._patience.get(host, FROZEN_CHECKS), trips)
        return pinged.checks >= patience and self._reach.standbys() > 0
