"""Finds out whose the channels and ways back are that members name.

A member names clients, and may invent some. So one counts only if this bridge has seen it, on
another device than the laptop and the member. A sleeper's socket may have closed, so its device is
remembered. A restarted bridge counts a sleeper only once it has been awake again.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice
from typing import Final

from ftweb.relay.connection import Registry, RelayConnection

REMEMBERED_CLIENTS: Final = 2048
"""Three times the ways that five members can name, so that theirs outlast a change of members."""


class WaysBack:
    """Remembers the devices of the clients that have a way back to a member."""

    def __init__(self, registry: Registry) -> None:
        self._registry = registry
        self._devices: dict[str, str] = {}
        """By client. The last named come last."""

    def record_sleepers(self, members: Iterable[str]) -> None:
        """Remember the clients that these nodes name, and forget those named longest ago."""
        for member in map(self._registry.with_node, members):
            for client, device in self.list_ways(member).items() if member else ():
                self._devices.pop(client, None)
                self._devices[client] = device
        for client in list(islice(self._devices, max(0, len(self._devices) - REMEMBERED_CLIENTS))):
            del self._devices[client]

    def list_ways(self, member: RelayConnection) -> dict[str, str]:
        """Return the other phones' clients that have a way back to a member, with their devices."""
        named = member.node.ways if member.node else ()
        devices = {one: self._find_device(one) or self._devices.get(one) for one in named}
        return {one: its for one, its in devices.items() if its and its != member.device_id}

    def list_channels(self, member: RelayConnection) -> set[str]:
        """Return the other phones' clients that are here, and have a channel to a member."""
        named = (member.node and member.node.channels) or ()
        return {one for one in named if self._find_device(one) not in (None, member.device_id)}

    def _find_device(self, client_id: str) -> str | None:
        """Return the device of a client that is here, unless it is the laptop or shut out."""
        page = self._registry.client(client_id)
        return None if page is None or page.local or page.out else page.device_id
