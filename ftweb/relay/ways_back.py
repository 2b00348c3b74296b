"""Decides which of the ways back that members name can be relied on.

A way back stays untried until its sleeper needs it, so a Wi-Fi that separates phones has as many as
any other. And a member may invent clients. So a way counts only if the same member has also named a
channel to that client, while the client was at this bridge and on another device than the laptop
and the member. A restarted bridge therefore counts a sleeper only once it has been awake again.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice
from typing import Final

from ftweb.relay.connection import Registry, RelayConnection

REMEMBERED_PAIRS: Final = 4096
"""Three times what five members can name, so that one outlasts a while without its place."""


class WaysBack:
    """Remembers to which clients each member has had a channel."""

    def __init__(self, registry: Registry) -> None:
        self._registry = registry
        self._devices: dict[tuple[str, str], str] = {}
        """The client's device, by the member's client id and its own. The last named come last."""

    def record_channels(self, members: Iterable[str]) -> None:
        """Remember the present channels of these nodes, and forget the pairs named longest ago."""
        for member in map(self._registry.with_node, members):
            if member is None or member.node is None or member.node.ways is None:
                continue
            for client, device in (self.list_ways(member) | self.list_channels(member)).items():
                self._devices.pop((member.client_id, client), None)
                self._devices[member.client_id, client] = device
        for pair in list(islice(self._devices, max(0, len(self._devices) - REMEMBERED_PAIRS))):
            del self._devices[pair]

    def list_channels(self, member: RelayConnection) -> dict[str, str]:
        """Return the clients on other phones to which a member has a channel, and their devices."""
        pages = map(self._registry.client, (member.node and member.node.channels) or ())
        return {
            page.client_id: page.device_id
            for page in pages
            if page and not page.local and not page.out and page.device_id != member.device_id
        }

    def list_ways(self, member: RelayConnection) -> dict[str, str]:
        """Return the clients that can rely on their way back to a member, and their devices."""
        return {
            client: device
            for client in (member.node and member.node.ways) or ()
            if (device := self._devices.get((member.client_id, client))) is not None
        }
