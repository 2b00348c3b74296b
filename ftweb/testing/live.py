"""Live values in :func:`ftweb.testing.play`: a relay's rules, with no delay and no rate."""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping
from typing import Any

import msgspec

from ftweb.app.machine.agenda import Agenda
from ftweb.client.live import HeardValues, Listener, OwnValues
from ftweb.protocol.frames import Failure, Source
from ftweb.protocol.live import Channel, Current, Outlet, refusal
from ftweb.relay.live.table import LiveTable, visible


class PlayedLive:
    """One page's live values. All pages of a room share ``table``."""

    def __init__(self, source: Source, table: LiveTable, agenda: Callable[[], Agenda]) -> None:
        self._source = source
        self._table = table
        self._agenda = agenda
        self._own = OwnValues()
        self._heard = HeardValues()
        self._channels: dict[Channel, None] = {}
        self._outlet = Outlet(self._view, receiver=source.client_id, window=sys.maxsize)

    def _view(self, channel: Channel) -> Mapping[str, Current]:
        return self._table.view(channel) if channel in self._channels else {}

    def _refusal(self, channel: Channel) -> Failure | None:
        agenda, source = self._agenda(), self._source
        member = agenda.groups.has(channel[1], source.device_id)
        return refusal(agenda.topics, channel, presenter=source.presenter, member=member)

    def set(self, channel: Channel, value: Any) -> None:
        if value is not None and (failure := self._refusal(channel)):
            raise failure.as_error()
        item = msgspec.structs.replace(self._own.set(channel, value), device=self._source.device_id)
        self._table.put(self._source.client_id, item)

    def listen(self, channel: Channel, listener: Listener) -> Callable[[], object]:
        if failure := refusal(self._agenda().topics, channel, presenter=True, member=True):
            raise failure.as_error()
        key = self._heard.listen(channel, listener)
        return lambda: self._heard.listeners.pop(key, None)

    def leave_groups(self) -> None:
        """Withdraw its values from the groups that its device has left."""
        for channel in list(filter(self._refusal, self._own.channels)):
            self.set(channel, None)

    def catch_up(self) -> None:
        agenda, who, before = self._agenda(), self._source, self._channels
        self._channels = visible(agenda, agenda.topics, who.device_id, presenter=who.presenter)
        self._outlet.changed = before | self._channels
        for item in self._outlet.take():
            value = None if item.value is None else msgspec.json.decode(item.value)
            self._heard.take(item.topic, item.group, item.device, value)
