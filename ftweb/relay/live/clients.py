"""Takes live values from a relay's clients, and gives them the others'.

- Only a client that has sent a ``live`` frame gets one.
- Topics and groups are those of the relay's replica, which may lag behind what a client has heard
  elsewhere. So a value that is not allowed waits, unseen. It is refused once there has been a host
  and a quorum for DOUBT_SECONDS. One of an unknown topic is reported then, and waits on.
- A bridge that returns has outdated groups. So a new client counts as in none until the replica
  has caught up with it, or there has been a host for as long.
- The entry that takes a device out of a group withdraws its values there, and those that it has.
- When many send at once, each is told a lower rate.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from ftweb.alarm import Alarm
from ftweb.app import Changed, Effect
from ftweb.errors import FrameError, RequestError
from ftweb.limits import (
    LIVE_FRAMES_PER_SECOND,
    LIVE_KEPT,
    LIVE_PER_SECOND,
    LIVE_TAB_FRAMES_PER_SECOND,
)
from ftweb.protocol import live
from ftweb.protocol.frames import Failure, Live, LiveRefusal, LiveValue
from ftweb.protocol.live import Channel, Current, Outlet
from ftweb.relay.connection import RelayConnection
from ftweb.relay.links import Links
from ftweb.relay.live.bridges import LiveBridges
from ftweb.relay.live.table import LiveTable, visible
from ftweb.relay.live.turns import Turns
from ftweb.relay.reach import Reach
from ftweb.replica.replica import Replica

DOUBT_SECONDS: Final = 1.0


class _LiveClient:
    def __init__(self, connection: RelayConnection, table: LiveTable) -> None:
        self.connection = connection
        self._table = table
        self.outlet = Outlet(self._view, receiver=connection.client_id)
        self.watched: list[str] = []
        self.channels: dict[Channel, None] = {}
        """Those that it gets."""
        self.values: dict[Channel, LiveValue] = {}
        self.doubted: dict[Channel, int] = {}
        """Where its value is not allowed, and at how many checks in a row."""
        self.unknown: dict[str, int] = {}
        """The same for topics that it watches, and the app lacks."""

    def _view(self, channel: Channel) -> Mapping[str, Current]:
        return self._table.view(channel) if channel in self.channels else {}

    def send(self, values: list[LiveValue], ask: int) -> None:
        self.connection.send(Live(values=values, ask=ask))

    def refuse(self, channel: Channel, error: Failure | None) -> None:
        refusal = LiveRefusal(topic=channel[0], group=channel[1], error=error)
        self.connection.send(Live(refused=refusal))


class LiveClients:
    """One relay's live values. A tab has no ``links``, and so no ``bridges``."""

    def __init__(
        self,
        *,
        replica: Replica,
        reach: Reach,
        links: Links | None,
        loop: asyncio.AbstractEventLoop,
    ) -> None:
        self._replica = replica
        self._reach = reach
        self._loop = loop
        self.topics = replica.machine.agenda.topics
        self._table = LiveTable()
        self._clients: dict[RelayConnection, _LiveClient] = {}
        self._audience: dict[Channel, dict[_LiveClient, None]] = {}
        self._rate = LIVE_FRAMES_PER_SECOND if links else LIVE_TAB_FRAMES_PER_SECOND
        self._turns = Turns(loop, rate=self._rate, audience=lambda to: self._audience.get(to, ()))
        self.bridges = (
            None
            if links is None
            else LiveBridges(links=links, table=self._table, turns=self._turns, loop=loop)
        )
        self._doubt_alarm = Alarm(loop, self._check_doubts)
        self._behind = False
        self._ahead: dict[RelayConnection, int] = {}
        """The clients that wait for the replica, and at how many checks in a row."""
        self._senders: set[str] = set()
        self._senders_before = self._second = 0

    def close(self) -> None:
        self._turns.close()
        self._doubt_alarm.cancel()
        if self.bridges:
            self.bridges.close()

    # --- clients ------------------------------------------------------------------------------

    def receive(self, connection: RelayConnection, frame: Live) -> None:
        """Handle a client's ``live`` frame.

        Raises:
            FrameError: the client holds more values than any of ftweb's would.
        """
        client = self._clients.get(connection)
        if client is None:
            client = self._clients[connection] = _LiveClient(connection, self._table)
            if self._is_ahead(connection):
                self._ahead[connection] = 0
                self._doubt_alarm.set_if_idle(DOUBT_SECONDS)
        if frame.watch is not None:
            client.watched = frame.watch
            self._subscribe(client)
        # Twice the limit, since a new value may come before the withdrawal of an old one.
        if max(len(frame.values), len(client.values)) > 2 * LIVE_KEPT:
            raise FrameError(f"A client may have {LIVE_KEPT} live values at a time.")
        for item in frame.values:
            channel = item.topic, item.group
            try:
                self._set(client, channel, live.encode(item.value))
            except RequestError as error:
                self._drop(client, channel, Failure(code=error.code, message=error.message))
        if frame.values:
            self._count(connection)
        if frame.seen:
            client.outlet.confirm(frame.seen)
            if client.outlet.is_due:
                self._turns.add(client)
        if frame.ask:
            # Reading a frame costs twice as much as writing one.
            share = self._rate // 2 // max(1, self._senders_before, len(self._senders))
            connection.send(Live(seen=frame.ask, rate=max(1, min(LIVE_PER_SECOND, share))))

    def _count(self, sender: RelayConnection) -> None:
        if (second := int(self._loop.time())) != self._second:
            self._senders_before = len(self._senders) if second == self._second + 1 else 0
            self._second, self._senders = second, set()
        self._senders.add(sender.client_id)

    def leave(self, connection: RelayConnection) -> None:
        if (client := self._clients.pop(connection, None)) is not None:
            self._ahead.pop(connection, None)
            client.watched = []
            self._subscribe(client)
            client.outlet.changed.clear()
            for channel in list(client.values):
                self._set(client, channel, None)

    def _set(self, client: _LiveClient, channel: Channel, value: object) -> None:
        connection = client.connection
        item = client.values[channel] = LiveValue(*channel, value, connection.device_id)
        if value is None:
            del client.values[channel]
        if value is None or self._refusal(connection, channel) is None:
            client.doubted.pop(channel, None)
        else:
            client.doubted.setdefault(channel, 0)
            self._doubt_alarm.set_if_idle(DOUBT_SECONDS)
            item = LiveValue(*channel, None, connection.device_id)
        if item.value is None and connection.device_id not in self._table.view(channel):
            return  # or made-up names would pile up wherever a receiver is slow
        self._turns.pass_on(channel, self._table.put(connection.client_id, item))
        if self.bridges:
            self.bridges.put(connection.client_id, item)

    def _drop(self, client: _LiveClient, channel: Channel, error: Failure | None) -> None:
        self._set(client, channel, None)
        client.refuse(channel, error)

    def _refusal(self, sender: RelayConnection, channel: Channel) -> Failure | None:
        member = self._replica.machine.agenda.groups.has(channel[1], sender.device_id)
        member = member and sender not in self._ahead
        return live.refusal(self.topics, channel, presenter=sender.presenter, member=member)

    def _subscribe(self, client: _LiveClient) -> None:
        who, agenda, before = client.connection, self._replica.machine.agenda, client.channels
        member = "" if who in self._ahead else who.device_id
        client.channels = visible(agenda, client.watched, member, presenter=who.presenter)
        for channel in before:
            del self._audience[channel][client]
            if not self._audience[channel]:
                del self._audience[channel]
        for channel in client.channels:
            self._audience.setdefault(channel, {})[client] = None
        client.outlet.changed |= before | client.channels
        self._turns.add(client)
        client.unknown = {name: 0 for name in client.watched if name not in self.topics}
        if client.unknown:
            self._doubt_alarm.set_if_idle(DOUBT_SECONDS)

    def _check_doubts(self) -> None:
        hosted = self._reach.host() is not None and self._reach.has_quorum() and not self._behind
        self._admit(_overdue(self._ahead, hosted))
        if self._ahead:
            self._doubt_alarm.set_if_idle(DOUBT_SECONDS)
        for who, client in list(self._clients.items()):
            unknown = [(name, "") for name in _overdue(client.unknown, hosted)]
            for channel in _overdue(client.doubted, hosted) + unknown:
                if channel[0] in self.topics:
                    self._set(client, channel, None)
                client.refuse(channel, self._refusal(who, channel))
            if any(checks < 2 for checks in (*client.doubted.values(), *client.unknown.values())):
                self._doubt_alarm.set_if_idle(DOUBT_SECONDS)

    # --- the replica and the links ------------------------------------------------------------

    def on_applied(self, effects: Sequence[Effect]) -> None:
        for effect in effects:
            if type(effect) is Changed and effect.regrouped:
                self._regroup(set(effect.regrouped))
        if self._ahead:
            self._admit()

    def withhold(self, behind: bool) -> None:
        """Set whether the replica is known to lack acknowledged requests."""
        self._behind = behind
        self._admit()

    def _is_ahead(self, who: RelayConnection) -> bool:
        replica = self._replica
        return self._behind or who.came_from > (replica.epoch, replica.machine.applied_index)

    def _admit(self, overdue: Sequence[RelayConnection] = ()) -> None:
        for who in list(self._ahead):
            if who in overdue or not self._is_ahead(who):
                del self._ahead[who]
                self._review([self._clients[who]])

    def _regroup(self, devices: set[str]) -> None:
        clients = [client for who, client in self._clients.items() if who.device_id in devices]
        for client in clients:
            for channel in list(client.values):
                if channel not in client.doubted and self._refusal(client.connection, channel):
                    self._drop(client, channel, None)
        self._review(clients)

    def follow_replica(self) -> bool:
        """Take topics and groups from the replica anew. Return whether the topics have changed."""
        before, self.topics = self.topics, self._replica.machine.agenda.topics
        self._review(list(self._clients.values()))
        self._admit()
        self.follow_routes()
        return self.topics != before

    def follow_routes(self) -> None:
        if self.bridges:
            self.bridges.review(wanted=bool(self.topics))

    def _review(self, clients: Iterable[_LiveClient]) -> None:
        for client in clients:
            self._subscribe(client)
            for channel, item in list(client.values.items()):
                was_doubted = client.doubted.pop(channel, None) is not None
                if was_doubted or self._refusal(client.connection, channel):
                    self._set(client, channel, item.value)


def _overdue[K](checks: dict[K, int], hosted: bool) -> list[K]:
    """Count a check. Returns the keys for which it is the second."""
    for key, before in checks.items():
        checks[key] = before + 1 if hosted else 0
    return [key for key, count in checks.items() if count == 2]
