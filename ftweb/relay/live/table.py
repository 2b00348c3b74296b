"""Stores the current live values, and decides who may see them.

A device may have several pages, or be at two bridges while it moves. Its newest value counts, and
when that one's origin withdraws it, the next newest.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ftweb.app.machine.agenda import Agenda
from ftweb.protocol.frames import LiveValue
from ftweb.protocol.live import Channel, Current


class LiveTable:
    """The current live values, by channel and device."""

    def __init__(self) -> None:
        self.channels: dict[Channel, dict[str, Current]] = {}
        self._offers: dict[tuple[Channel, str], dict[str, Current]] = {}
        """For each channel and device: by origin, the newest last."""
        self._serial = 0

    def view(self, channel: Channel) -> Mapping[str, Current]:
        return self.channels.get(channel) or {}

    def put(self, origin: str, item: LiveValue) -> Current | None:
        """Set or withdraw a value, which is encoded. Returns it if it is new."""
        channel, device = (item.topic, item.group), item.device
        offers = self._offers.setdefault((channel, device), {})
        before = offers.pop(origin, None)
        shown = self.channels.setdefault(channel, {})
        if before is not None and before.item == item:
            offers[origin] = before
        elif item.value is not None:
            self._serial += 1
            new = shown[device] = offers[origin] = Current(item, origin, self._serial)
            return new
        if offers:
            shown[device] = next(reversed(offers.values()))
            return None
        del self._offers[channel, device]
        shown.pop(device, None)
        if not shown:
            del self.channels[channel]
        return None

    def copy(self) -> LiveTable:
        other = LiveTable()
        for offers in self._offers.values():
            for origin, value in offers.items():
                other.put(origin, value.item)
        return other

    def withdraw(self, origin: str) -> list[Channel]:
        """Withdraw all values of an origin. Returns their channels."""
        keys = [key for key, offers in self._offers.items() if origin in offers]
        for channel, device in keys:
            self.put(origin, LiveValue(*channel, None, device))
        return [channel for channel, _ in keys]


def visible(
    agenda: Agenda, watched: Iterable[str], device_id: str, *, presenter: bool
) -> dict[Channel, None]:
    """Return the channels of these topics that a client may see."""
    topics, groups = agenda.topics, ["", *sorted(agenda.groups.of(device_id))]
    return {
        (name, group): None
        for name in watched
        if name in topics and (presenter or topics[name].to == "everybody")
        for group in groups
    }
