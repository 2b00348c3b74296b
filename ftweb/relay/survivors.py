"""Counts the pages at this bridge that would go on without its laptop.

Every client on another machine counts as a page, also a script or a hidden tab. The laptop's own
tabs go with it, and are left out. A locked phone whose socket has closed counts if it has a way
back to an awake member (:mod:`ftweb.relay.ways_back`). Otherwise it may as well have left.

- If other bridges would carry the class, a page goes on if it can move to one that has room.
- Otherwise it needs a data channel to the next host. Any of several members may win that election,
  so the one with the fewest channels counts. Members name the clients that they reach. Other pages
  have no say, and a member that lies cannot add to what an honest one reports.
- A way back to that member is as good as a channel. So is one to a presenter's device, which would
  pass the page on to the host. A student's phone is not believed on behalf of another.
- Channels take time to open. A page is *cut off* only once it has lacked one for OPENING_SECONDS,
  and has been heard since then. Until that it counts as before, and a newcomer not at all. So
  neither an arrival, nor a new member, nor a phone that falls asleep raises a false alarm.
  Pages that return to a restarted bridge have had that time already, and so have isolated ones
  (:mod:`ftweb.relay.isolation`).
- The count goes to all clients, in the status. So there is none while all would go on, and it
  changes at most once in HEAD_COUNT_SECONDS.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Sequence
from typing import Final

from ftweb.limits import CONNECTIONS_PER_ADDRESS, HEAD_COUNT_SECONDS
from ftweb.protocol import frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.ways_back import WaysBack

COUNT_SECONDS: Final = 1.0
"""The time between two counts."""

OPENING_SECONDS: Final = 15.0
"""A page calls five members in turn, and may have to repeat a call that was lost."""

HOST_CHANNELS: Final = 96
"""How many channels a page accepts."""


class SurvivorCount:
    """Follows how many of a bridge's pages would go on without its laptop.

    Attributes:
        reported: what the status says; None while all would go on.
    """

    def __init__(self, registry: Registry, ways: WaysBack) -> None:
        self._registry = registry
        self._ways = ways
        self.reported: frames.Survivors | None = None
        self._reported_at = -math.inf
        self._began_at = math.inf
        """When pages were first judged."""
        self._lacking_since: dict[str, float] = {}
        """The clients that lack a channel to a possible host."""
        self._cut_off: dict[str, bool] = {}
        """The verdict on each client, except newcomers."""

    def pause(self) -> None:
        """Stop the pages' time for opening channels, since there is no host to call."""
        self._lacking_since = {}

    def count_by_bridges(self, bridges: Sequence[frames.LinkState], now: float) -> None:
        """Count the pages that could move to one of these bridges."""
        self.pause()
        pages = self._list_pages()
        has_https = any(url.startswith("https:") for one in bridges for url in one.urls)
        addresses = Counter(page.address for page in pages if has_https or not page.stays)
        # Clients are spread evenly, so the other bridges may have as many from each address.
        admitted = sum(
            min(count, sum(CONNECTIONS_PER_ADDRESS - min(count, one.clients) for one in bridges))
            for count in addresses.values()
        )
        room = sum(max(0, one.places - one.clients) for one in bridges)
        self._report(min(admitted, room), len(pages), now)

    def count_by_channels(self, hosts: Sequence[RelayConnection], now: float) -> None:
        """Count the pages that would reach whichever of these members hosts next."""
        ways = {host: self._ways.list_ways(host) for host in hosts}
        passed_on = [client for host in hosts if host.presenter for client in ways[host]]
        reached = [
            {host.client_id, *host.node.channels, *ways[host], *passed_on}
            for host in hosts
            if host.node is not None and host.node.channels is not None
        ]
        self._judge_pages(hosts, reached, now)
        # A device that is here again has reloaded its page, or counts for another one.
        returning = {device for known in ways.values() for device in known.values()}
        total = len(self._cut_off) + len(returning.difference(self._registry.devices))
        cut_off = {client for client, is_cut_off in self._cut_off.items() if is_cut_off}
        count = total - max((len(cut_off - clients) for clients in reached), default=0)
        self._report(min(count, 1 + HOST_CHANNELS), total, now)

    def _list_pages(self) -> list[RelayConnection]:
        return [page for page in self._registry if not page.local and not page.out]

    def _judge_pages(
        self, hosts: Sequence[RelayConnection], reached: Sequence[set[str]], now: float
    ) -> None:
        """Decide which pages are cut off, and forget those that have left."""
        lacking_since: dict[str, float] = {}
        cut_off: dict[str, bool] = {}
        self._began_at = min(self._began_at, now)
        is_new = now - self._began_at < OPENING_SECONDS
        for page in self._list_pages():
            client = page.client_id
            if all(client in clients for clients in reached):
                cut_off[client] = False
                continue
            since = lacking_since[client] = self._lacking_since.get(client, now)
            has_returned = is_new and page.came_from[0] > 0
            is_host = page in hosts  # it has a channel, even if that is not named yet
            is_isolated = page.node is not None and page.node.isolated and not is_host
            if has_returned or is_isolated or page.last_heard - since >= OPENING_SECONDS:
                cut_off[client] = True
            elif client in self._cut_off or is_host:
                cut_off[client] = self._cut_off.get(client, False)
        self._lacking_since, self._cut_off = lacking_since, cut_off

    def _report(self, count: int, total: int, now: float) -> None:
        survivors = frames.Survivors(count=count, total=total) if count < total else None
        if survivors != self.reported and now - self._reported_at >= HEAD_COUNT_SECONDS:
            self.reported, self._reported_at = survivors, now
