"""Sends clients what the bridge's replica has applied: state, changes, messages, replies, status.

- Only applied entries are released, so nothing is sent before it is committed. Apps can ask for one
  exception (:mod:`ftweb.relay.early`).
- Replies and messages are sent at once. The first change is too, and later ones are combined, at
  most CHANGES_PER_SECOND times a second. With many clients they come less often, so that all frames
  together stay below CHANGES_IN_ALL_PER_SECOND, and take only CHANGES_SHARE of the time. A count
  that a hundred votes have raised is sent once. A tab sends fewer (GUEST_FRAMES_PER_SECOND).
- A change is encoded once for all clients with the same state, which usually means the whole class:
  500 clients cost one encoding and 500 writes. Only presenters, and devices whose own part has
  changed, get frames of their own: no client is sent what is hidden from it
  (:mod:`ftweb.app.state.view`).
- A device that has joined or left a group gets its whole view again.
- A client that is too far behind (:mod:`ftweb.relay.changes`), or has the state of another epoch,
  gets the whole state, which is also encoded once. A client with unread frames gets no change until
  it has read them, and then a single one for everything.
- The last OUTBOX_REPLAY messages, and outcomes of what was answered provisionally, are kept. A
  client that returns names the entry of its last message, gets everything from there on, and
  ignores what it has seen. A new client gets no old messages. They are kept into an epoch that
  continues this one.
- A client that sees nothing of a change is sent nothing, and keeps its earlier index. Once the
  bridge has dropped the patches after that index, an empty change moves the client forward.
- A hidden page gets its changes HIDDEN_SECONDS late, as one, and at once when it is shown. A reply
  or a message brings it up to date first, and keeps it so for as long, since its program may then
  read the state. Presenters and pages on this machine are never held back.
- A new host, a lost or restored quorum, and changes of the bridges are reported at once, head
  counts and successors at most STATUS_PER_SECOND times a second. The lack of a host is reported
  only after HOSTLESS_SECONDS, unless there is a new one by then. So a hand-over wakes each page
  once, not three times, while waiting votes need the bandwidth. If the same host returns, or is
  reached over another socket, its absence is reported first: requests were lost meanwhile, and
  pages repeat them when they see a change. A crowd hears head counts less often.
- While the state is known to lack acknowledged requests, no client is given it as a whole. Pages
  keep the one that they have, and newcomers wait.
"""

from __future__ import annotations

import asyncio
import math
from collections import OrderedDict, deque
from collections.abc import Iterable, Sequence
from typing import Any, cast

import msgspec

from ftweb.alarm import Alarm
from ftweb.app import Changed, ChangedReply, Effect, Machine, Replied, Sent, SessionOpened
from ftweb.app.state import view
from ftweb.app.state.private import Places
from ftweb.limits import (
    BURST_BYTES_PER_CLIENT,
    CHANGES_IN_ALL_PER_SECOND,
    CHANGES_KEPT_BYTES,
    CHANGES_LATE_SECONDS,
    CHANGES_PER_SECOND,
    CHANGES_SHARE,
    CROWD,
    FEW_BRIDGES,
    HEAD_COUNT_SECONDS,
    HEAD_COUNTS_PER_SECOND,
    HIDDEN_SECONDS,
    HOSTLESS_SECONDS,
    OUTBOX_BYTES,
    OUTBOX_REPLAY,
    RESYNC_SECONDS,
    SESSIONS,
    STATUS_PER_SECOND,
    UNREAD_BYTES,
)
from ftweb.protocol import codec, frames
from ftweb.raft.types import Record
from ftweb.relay.changes import ChangeLog, Changes, EarlierChanges
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.wire import Prepared


class _Message(Record, frozen=True):
    """A message or an outcome that is kept for clients that return."""

    epoch: int
    index: int
    to: tuple[str, ...] | None
    frame: Prepared
    anyway: bool
    """Clients that are new here get it too."""
    earlier_epoch: int = 0
    """Its entry is from this epoch, in which a tab may have sent it already."""

    def was_seen(self, epoch: int, message_index: int) -> bool:
        """Whether a client with this hello has had it in that earlier epoch."""
        return 0 < self.earlier_epoch == epoch and self.index <= message_index + 1


class Stream:
    """Turns the replica's effects into frames for clients.

    Args:
        provisional: mark every reply so.
        frames_per_second: a further limit on changes to all clients together, and on statuses.
    """

    def __init__(
        self,
        *,
        registry: Registry,
        loop: asyncio.AbstractEventLoop,
        provisional: bool = False,
        frames_per_second: float = math.inf,
    ) -> None:
        self._frames_per_second = frames_per_second
        self._provisional = provisional
        self._withheld = False
        self._registry = registry
        self._loop = loop
        self._machine = Machine()
        self._changes = ChangeLog(self._machine)
        self._epoch = self._earlier_epoch = 0
        self._state_frame: Prepared | None = None
        self._shown: view.Shown | None = None
        """The state in that frame; None if nothing in it is hidden from anybody."""
        self._messages: deque[_Message] = deque()
        self._message_bytes = 0
        self._first_seen: OrderedDict[str, int] = OrderedDict()
        self._flush_alarm = Alarm(loop, self._flush_when_due)
        self._flushed_at = float("-inf")
        self._flush_seconds = 0.0
        """How long after it was due the last flush ended."""
        self._hidden_alarm = Alarm(loop, lambda: self._flush(hidden_too=True))
        self._held_bytes = 0
        """The size of the patches since hidden pages were last sent theirs."""
        self._way: object = None
        self._status: frames.Status | None = None
        self._told: frames.Status | None = None
        self._status_frame: Prepared | None = None
        """The status last sent to everyone."""
        self._status_alarm = Alarm(loop, self._send_status)
        self._status_at = float("-inf")

    def close(self) -> None:
        """Stop the timers."""
        self._flush_alarm.cancel()
        self._hidden_alarm.cancel()
        self._status_alarm.cancel()

    # --- from the replica -------------------------------------------------------------------

    def on_restored(
        self, epoch: int, machine: Machine, earlier: EarlierChanges | None = None
    ) -> None:
        """Start over with a replica's whole state, and the changes that led to it, if known."""
        forks, head = machine.lineage.forks[-1:], self._changes.head
        continues = any(fork.epoch == self._epoch and fork.index >= head for fork in forks)
        if epoch != self._epoch and not continues:
            self._messages.clear()
            self._message_bytes = 0
        if epoch != self._epoch:
            self._epoch, self._earlier_epoch = epoch, self._epoch
        self._machine, self._changes = machine, ChangeLog(machine, earlier)
        self._state_frame = None
        if continues:
            self._flush()  # first, so that a client's hello names the epoch of its last message
        else:
            self._want_flush()

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        """Send clients the effects of an applied entry."""
        if self._changes.head == 0:
            self._changes.begin(index)
            self._state_frame = None
            self._want_flush()
        for effect in effects:
            match effect:
                case Changed():
                    burst = len(self._registry) * BURST_BYTES_PER_CLIENT
                    self._held_bytes += self._changes.add(effect, burst_bytes=burst)
                    self._state_frame = None
                    self._want_flush()
                case Sent():
                    self._on_message_sent(effect)
                case Replied():
                    self.release_reply(effect)
                case SessionOpened():
                    self.session(effect.client_id, effect.session)
                case ChangedReply():
                    self._outcome(effect)

    def send_late(self, messages: Sequence[Sent]) -> None:
        """Send the messages of entries that only the start of this epoch has committed."""
        for message in messages:
            self._on_message_sent(message, self._earlier_epoch)

    def withhold(self, behind: bool) -> None:
        """Set whether the state is known to be behind."""
        before, self._withheld = self._withheld, behind
        if before and not behind:
            self._flush()

    def release_reply(self, replied: Replied) -> None:
        """Give a client its answer, if it is here; if not, it will ask again."""
        connection = self._registry.client(replied.client_id)
        if connection is not None:
            if connection.hidden:
                self._activate(connection, {})
            connection.send(
                frames.Reply(
                    serial=replied.serial,
                    payload=replied.payload,
                    error=replied.error,
                    provisional=self._is_provisional,
                )
            )

    @property
    def _is_provisional(self) -> bool:
        return self._provisional or self._machine.lineage.provisional

    def session(self, client_id: str, session: int) -> None:
        """Tell a client its session."""
        connection = self._registry.client(client_id)
        if connection is not None:
            connection.send(frames.Session(session=session))

    # --- state ------------------------------------------------------------------------------

    def join(self, connection: RelayConnection, hello: frames.Hello) -> None:
        """Bring a client that has just joined up to date."""
        connection.message_index = hello.message_index
        index, presenter = hello.state_index, connection.presenter
        if presenter:
            self._changes.expect_presenter()
        # A presenter's last relay may have had placeholders where this one has the values.
        may_differ = presenter and Places(self._machine.state)
        is_known = hello.epoch == self._epoch and not may_differ
        if is_known and self._changes.reach_back(index, presenter=presenter):
            connection.state_epoch = hello.epoch
            connection.state_index = connection.seen_index = index
        self._catch_up(connection, {})
        applied = self._machine.applied_index
        first_seen = self._first_seen.setdefault(connection.client_id, applied)
        self._first_seen.move_to_end(connection.client_id)
        if len(self._first_seen) > SESSIONS:
            self._first_seen.popitem(last=False)
        status = self._status_frame
        if status is not None and connection.state_epoch != self._epoch:
            # No state has named the epoch, and a client forgets its messages when it hears of one.
            connection.send_prepared(status)
            status = None
        for message in self._messages:
            new = message.anyway or message.index > first_seen
            to = message.to
            mine = to is None or connection.client_id in to or connection.device_id in to
            if new and mine and self._has_missed(hello, message):
                connection.send_prepared(message.frame)
        if status is not None:
            connection.send_prepared(status)

    def _has_missed(self, hello: frames.Hello, message: _Message) -> bool:
        if message.was_seen(hello.epoch, hello.message_index):
            return False
        if message.epoch == self._epoch:
            # The entry that it handled last is sent again: it may hold several messages.
            return hello.epoch != self._epoch or message.index >= hello.message_index
        # When it hears of a new epoch, a client forgets which messages it has seen.
        if message.epoch == hello.epoch:
            return message.index > hello.message_index + 1  # it names the entry before its last
        return 0 < hello.epoch < message.epoch

    def set_visible(self, connection: RelayConnection, visible: bool) -> None:
        """Record that a page has been hidden or shown."""
        was_hidden = connection.hidden
        connection.hidden = not (visible or connection.presenter or connection.local)
        if was_hidden and visible:
            self._activate(connection, {})

    def _activate(self, connection: RelayConnection, news: dict[int, Changes]) -> None:
        """Send a page what was held back, and hold nothing back for a while."""
        now = self._loop.time()
        if connection.active_until <= now and not self._catch_up(connection, news):
            self._want_flush()
        connection.active_until = now + HIDDEN_SECONDS

    def find_missing(
        self, connection: RelayConnection, asked: frames.OwnRequests
    ) -> frames.MissingRequests | None:
        """Bring a client up to date, and find those of its requests that the state lacks. Returns
        None while it cannot be given the state, or while they may be about to be replayed."""
        self._catch_up(connection, {})
        machine, seen = self._machine, (connection.state_epoch, connection.seen_index)
        if asked.epoch != self._epoch or seen != (self._epoch, self._changes.head):
            return None
        session = connection.client_id, asked.session
        serials = [
            serial for serial in asked.serials if machine.cached_reply(*session, serial) is None
        ]
        if serials and self._withheld:
            return None
        index = connection.state_index
        return frames.MissingRequests(epoch=self._epoch, index=index, serials=serials)

    def resync(self, connection: RelayConnection) -> None:
        """Send the whole state on request. It can be megabytes, so repeated requests must wait."""
        wait = connection.resync_at - self._loop.time()
        if connection.resync_waits:
            return
        if wait > 0:
            connection.resync_waits = True
            self._loop.call_later(wait, self._resync_late, connection)
        else:
            self._send_all(connection)

    def _resync_late(self, connection: RelayConnection) -> None:
        # Do not check the clock again: a timer may fire a little early.
        connection.resync_waits = False
        if self._registry.client(connection.client_id) is connection:
            self._send_all(connection)

    def _send_all(self, connection: RelayConnection) -> None:
        connection.resync_at = self._loop.time() + RESYNC_SECONDS
        connection.state_epoch = -1
        self._catch_up(connection, {})

    def _want_flush(self) -> None:
        if not self._flush_alarm.is_set:
            in_all = min(CHANGES_IN_ALL_PER_SECOND, self._frames_per_second)
            pause = max(1 / CHANGES_PER_SECOND, len(self._registry) / in_all)
            if len(self._registry) > CROWD:
                pause = max(pause, min(self._flush_seconds / CHANGES_SHARE, CHANGES_LATE_SECONDS))
            self._flush_alarm.set(self._flushed_at + pause - self._loop.time())

    def _flush_when_due(self) -> None:
        due = self._flush_alarm.due
        self._flush()
        self._flush_seconds = self._loop.time() - due

    def _flush(self, *, hidden_too: bool = False) -> None:
        self._flush_alarm.cancel()
        now = self._flushed_at = self._loop.time()
        # Once their patches are dropped, hidden pages would need the whole state.
        hidden_too |= self._held_bytes > CHANGES_KEPT_BYTES // 2
        if hidden_too:
            self._hidden_alarm.cancel()
            self._held_bytes = 0
        news: dict[int, Changes] = {}
        behind = False
        for connection in self._registry:
            idle = connection.hidden and not hidden_too and connection.active_until <= now
            if idle and connection.state_epoch == self._epoch:
                self._hidden_alarm.set_if_idle(HIDDEN_SECONDS)
            elif not self._catch_up(connection, news):
                behind = True
        self._changes.trim()
        if behind:
            self._want_flush()

    def _catch_up(self, connection: RelayConnection, news: dict[int, Changes]) -> bool:
        """Bring a client up to date; False if it has too much unread data."""
        base, head = self._changes.base, self._changes.head
        if head == 0:
            return True
        seen = connection.seen_index if connection.state_epoch == self._epoch else -1
        if seen == head or connection.wire.closing:
            return True
        if connection.wire.backlog > UNREAD_BYTES:
            return False
        frame: Prepared | None
        if base <= seen < head and seen not in news:
            news[seen] = self._changes.list_after(seen)
        if seen in news and news[seen].can_update(connection.device_id):
            frame = self._change(connection, news[seen])
        elif self._withheld:
            return True
        else:
            frame = self._whole_state(connection)
        connection.state_epoch = self._epoch
        connection.seen_index = head
        if frame is not None:
            connection.state_index = head
            connection.send_prepared(frame)
        return True

    def _change(self, connection: RelayConnection, news: Changes) -> Prepared | None:
        """What a client sees of the news; None if that is nothing."""
        after, head = connection.state_index, self._changes.head
        groups = self._machine.agenda.groups.of(connection.device_id)
        own = news.own(connection.device_id, groups, presenter=connection.presenter)
        if own is None and after in news.frames:
            return news.frames[after]
        patch = news.seen if own is None else own
        if patch == b"[]" and after >= self._changes.base:
            return None
        encoded = cast(Any, msgspec.Raw(patch))
        change = frames.Change(epoch=self._epoch, after=after, index=head, patch=encoded)
        frame = Prepared(codec.encode(change))
        if own is None:
            news.frames[after] = frame
        return frame

    def _whole_state(self, connection: RelayConnection) -> Prepared:
        machine = self._machine
        if self._state_frame is None:
            text = self._encode_state(machine.state)
            self._shown = view.Shown(machine.state) if view.may_hide(text) else None
            if self._shown is not None:
                text = self._encode_state(self._shown.value)
            self._state_frame = Prepared(text)
        if self._shown is None:
            return self._state_frame
        groups = machine.agenda.groups.of(connection.device_id)
        if connection.presenter:
            seen = view.view(machine.state, connection.device_id, groups, presenter=True)
            return Prepared(self._encode_state(seen))
        own = self._shown.to(connection.device_id, self._encode_state, groups)
        return self._state_frame if own is None else Prepared(own)

    def _encode_state(self, value: Any) -> str:
        return codec.encode(frames.State(epoch=self._epoch, index=self._changes.head, value=value))

    # --- messages ---------------------------------------------------------------------------

    def _on_message_sent(self, effect: Sent, earlier_epoch: int = 0) -> None:
        message = frames.Message(
            index=effect.index, position=effect.position, payload=effect.payload
        )
        prepared = Prepared(codec.encode(message))
        self._deliver(
            _Message(self._epoch, effect.index, effect.to, prepared, False, earlier_epoch)
        )

    def _deliver(self, message: _Message) -> None:
        """Send a message to the clients that are here, and keep it for the others."""
        self._store_message(message)
        news: dict[int, Changes] = {}
        is_late = message.earlier_epoch > 0
        for receiver in self._registry if message.to is None else self._receivers(message.to):
            if is_late and message.was_seen(receiver.came_from[0], receiver.message_index):
                continue
            if receiver.hidden:
                self._activate(receiver, news)
            receiver.send_prepared(message.frame)

    def _receivers(self, ids: Iterable[str]) -> Iterable[RelayConnection]:
        registry = self._registry
        named = (each for one in ids for each in (registry.client(one), *registry.of_device(one)))
        return dict.fromkeys(filter(None, named))

    def _outcome(self, effect: ChangedReply) -> None:
        outcome = frames.Outcome(
            index=effect.index,
            serial=effect.serial,
            payload=effect.payload,
            error=effect.error,
            provisional=self._is_provisional,
        )
        prepared = Prepared(codec.encode(outcome))
        self._deliver(_Message(self._epoch, effect.index, (effect.client_id,), prepared, True))

    def _store_message(self, message: _Message) -> None:
        self._messages.append(message)
        self._message_bytes += _size(message.frame)
        while len(self._messages) > OUTBOX_REPLAY or self._message_bytes > OUTBOX_BYTES:
            self._message_bytes -= _size(self._messages.popleft().frame)

    # --- status -----------------------------------------------------------------------------

    def status(self, status: frames.Status, *, way: object = None) -> None:
        """Send the status to everyone, now or later.

        Args:
            way: the path to the host. If it changes, requests in transit may be lost.
        """
        told, untold = self._told, self._status
        lost = way != self._way or (untold is not None and untold.host is None)
        if status.host is not None:
            self._way = way
        if lost and told is not None and status.host is not None and _route(told) == _route(status):
            self._status = msgspec.structs.replace(status, host=None)
            self._send_status()
        if status == self._status:
            return
        self._status = status
        told = self._told
        if told is None or _is_urgent(told, status):
            self._send_status()
            return
        now = self._loop.time()
        if status.host is None and told.host is not None:
            due = now + HOSTLESS_SECONDS
        else:
            pause = max(_pause(told, status), len(self._registry) / self._frames_per_second)
            due = max(now, self._status_at + pause)
        self._status_alarm.set_by(due)

    def _send_status(self) -> None:
        self._status_alarm.cancel()
        if self._status == self._told:
            return  # the changes cancelled out
        self._status_at = self._loop.time()
        assert self._status is not None
        self._told = self._status
        self._status_frame = Prepared(codec.encode(self._status))
        for connection in self._registry:
            connection.send_prepared(self._status_frame)


def _size(prepared: Prepared) -> int:
    """Return a frame's size in bytes, as wires count them."""
    return len(prepared.text.encode())


def _route(status: frames.Status) -> tuple[int, int, str | None]:
    """Return the part of a status whose change makes clients repeat their requests."""
    return status.epoch, status.term, status.host


def _pause(told: frames.Status, status: frames.Status) -> float:
    """Return the seconds between non-urgent statuses. Many bridges make a status long."""
    if (status.successors, status.presenters) != (told.successors, told.presenters) or (
        status.awake > 0,
        status.covered,
    ) != (told.awake > 0, told.covered):
        return 1 / STATUS_PER_SECOND
    cost = status.participants * max(1, len(status.bridges) / FEW_BRIDGES)
    return max(1 / STATUS_PER_SECOND, min(HEAD_COUNT_SECONDS, cost / HEAD_COUNTS_PER_SECOND))


def _is_urgent(told: frames.Status, status: frames.Status) -> bool:
    """Whether the new status must be sent at once."""
    host, term = (told.host, told.term) if status.host is None else (status.host, status.term)
    return _urgent_of(told) != msgspec.structs.replace(_urgent_of(status), host=host, term=term)


def _urgent_of(status: frames.Status) -> frames.Status:
    bridges = [msgspec.structs.replace(bridge, clients=0) for bridge in status.bridges]
    return msgspec.structs.replace(
        status,
        participants=0,
        presenters=0,
        standbys=0,
        awake=0,
        covered=False,
        bridges=bridges,
        successors=[],
    )
