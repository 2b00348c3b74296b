"""Collects what a bridge's replica goes through, for the auditor, and fetches what it has missed.

- On the way of a vote this only appends the entry to a list.
- While the bridge joins another epoch, its replica is not saved and may yet be dropped. So the
  auditor hears of it only afterwards, as one jump.
- If the auditor lacks the entries for a jump, the tabs here are asked for them, one at a time.
  Later events wait meanwhile. A presenter's tabs come first, since they sleep least. Of the others
  the leader comes last, since it has made the snapshot.
- Each answer is tried alone, so that no other tab can spoil it. Then it is tried together with the
  earlier ones, since each tab may have slept through another part.
"""

from __future__ import annotations

import asyncio
from collections import deque
from dataclasses import dataclass, field
from typing import Final

import msgspec

from ftweb.audit.jobs import Applied, AuditRound, Event, Jump, Logs, Report, Resume, Term
from ftweb.audit.route import combine_answers, merge_logs
from ftweb.errors import FrameError
from ftweb.limits import REMEMBERED_CHARS
from ftweb.protocol import frames
from ftweb.raft import Entry, EntryKind
from ftweb.raft.log import data_size
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.replica.interface import Witness
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved

BATCH_ENTRIES: Final = 500
"""The entries in one job. Encoding them holds the bridge up for a millisecond."""

WAITING_EVENTS: Final = 200
"""The auditor may lag by this many batches, some 200 MB. Beyond that it misses entries."""

ANSWER_SECONDS: Final = 5.0
"""How long a tab may take for each piece of its answer."""

FETCH_SECONDS: Final = 20.0
"""How long tabs are asked. They take some seconds to find a bridge that has returned."""

FETCHED_BYTES: Final = 5 * REMEMBERED_CHARS
"""More than an honest tab has: the retained entries, and the logs of two epochs."""

_TERMS: Final = 64


@dataclass(kw_only=True, slots=True)
class _Fetch:
    """The search for the entries of one jump."""

    after: int
    until: float
    tried: set[str] = field(default_factory=set)
    source: RelayConnection | None = None
    answer_by: float = 0.0
    size: int = 0
    logs: Logs = field(default_factory=dict)
    combined: Logs = field(default_factory=dict)
    """All answers so far."""
    untried: deque[Logs] = field(default_factory=deque)
    """What the auditor gets next."""

    def finish_answer(self) -> None:
        """Queue the source's answer, and then all answers together if those have more."""
        before, self.source = self.combined, None
        self.untried.append(self.logs)
        combined = combine_answers(before, self.logs)
        size = sum(data_size(entry.data) for entries in combined.values() for entry in entries)
        if size <= FETCHED_BYTES:
            self.combined = combined
            if combined not in (before, self.logs):
                self.untried.append(combined)


class Trail(Witness):
    """The events that an auditor has yet to handle.

    Attributes:
        added, handled: count entries and jumps. The auditor has seen all that the replica has
            applied when they are equal.
    """

    def __init__(
        self,
        *,
        replica: Replica,
        relay: BridgeRelay,
        registry: Registry,
        loop: asyncio.AbstractEventLoop,
        saved: Saved | None,
    ) -> None:
        self._replica, self._relay, self._registry, self._loop = replica, relay, registry, loop
        self._terms: dict[tuple[int, int], Term] = {}
        self.added = self.handled = 0
        replica.witness, relay.on_entries = self, self._take_piece
        self.start_over(saved)

    def start_over(self, saved: Saved | None) -> None:
        """Begin with a saved replica, for a new auditor."""
        saved = saved or Saved(epoch=0)
        snapshot, entries = saved.snapshot.data if saved.snapshot else None, list(saved.entries)
        self._events: deque[Event] = deque(
            [Resume(epoch=saved.epoch, snapshot=snapshot, entries=entries)]
        )
        self._sent = 0
        """How many events are in the job that the auditor is working on."""
        self._fetch: _Fetch | None = None
        self._left: Logs = {saved.epoch: entries}
        """The ends of the logs that the replica has dropped, until the next jump."""
        self.added = self.handled + 1
        node = self._replica.node
        is_applied = node.applied_index > (saved.snapshot.last_index if saved.snapshot else 0)
        self._is_detached = self._replica.epoch != saved.epoch or is_applied
        """The replica's state does not follow from the events."""
        if not self._is_detached:
            self._left = {}
        self._attach()

    @property
    def is_whole(self) -> bool:
        """Whether the events lead up to the replica's state."""
        self._attach()
        return not self._is_detached

    @property
    def has_results(self) -> bool:
        """Whether anything but the bridge's own start awaits the auditor."""
        return any(type(event) is Applied for event in self._events)

    @property
    def is_far_behind(self) -> bool:
        """Whether more than one job is waiting for the auditor, and not for a tab."""
        return self._fetch is None and self.added - self.handled > BATCH_ENTRIES

    @property
    def is_nearly_full(self) -> bool:
        """Whether the auditor must hurry, or it will miss entries."""
        return self._fetch is None and len(self._events) > WAITING_EVENTS // 2

    def has_log_after(self, epoch: int, index: int) -> bool:
        """Return whether the replica's log still has every entry after this one."""
        node = self._replica.node
        is_complete = len(node.entries_after(index)) == node.last_index - index
        return epoch == self._replica.epoch and is_complete

    # --- the replica's witness ----------------------------------------------------------------

    def on_leaving(self, epoch: int, unapplied: list[Entry]) -> None:
        self._left = merge_logs(self._left, {epoch: unapplied})
        self._is_detached = True

    def on_restored(self) -> None:
        self._is_detached = True
        self._attach()

    def on_applied(self, entry: Entry) -> None:
        epoch, last = self._replica.epoch, self._events[-1] if self._events else None
        if (epoch, entry.term) not in self._terms:
            self._note_host()
        if self._is_detached:
            self._attach()
        elif (
            type(last) is Applied
            and len(last.entries) < BATCH_ENTRIES
            and len(self._events) > self._sent
        ):
            last.entries.append(entry)
            self.added += 1
        elif len(self._events) < WAITING_EVENTS:
            self._events.append(Applied(epoch=epoch, entries=[entry]))
            self.added += 1
        else:
            self._is_detached = True

    def _attach(self) -> None:
        """Add a jump to the replica's state, once that has one which is saved."""
        replica = self._replica
        is_ready = self._is_detached and replica.machine.guid and self._relay.life.saves
        if is_ready and len(self._events) < WAITING_EVENTS:
            own = merge_logs(self._left, {replica.epoch: list(replica.node.entries_after(0))})
            snapshot = replica.machine.snapshot()
            self._events.append(Jump(epoch=replica.epoch, snapshot=snapshot, own=own))
            self._left, self._is_detached = {}, False
            self.added += 1

    def _note_host(self) -> None:
        """Remember which device leads in the present term, if this bridge can tell."""
        node, epoch = self._replica.node, self._replica.epoch
        if (page := self._registry.with_node(node.leader_id)) is not None:
            device_id, presenter = page.device_id, page.presenter
        elif node.leader_id and (far := self._relay.reach.routes.node(node.leader_id, epoch=epoch)):
            device_id, presenter = far.info.device_id, far.info.presenter or far.info.local
        else:
            return
        term = Term(epoch=epoch, term=node.term, device_id=device_id, presenter=presenter)
        self._terms.setdefault((epoch, node.term), term)
        if len(self._terms) > _TERMS:
            del self._terms[next(iter(self._terms))]

    # --- jobs ---------------------------------------------------------------------------------

    def make_job(self) -> AuditRound:
        """Return the next events. There are none while entries are being fetched."""
        self._attach()
        self._note_host()
        events: list[Event] = []
        if self._fetch is not None:
            events = self._continue_fetch(self._fetch)
        else:
            for event in self._events:
                events.append(event)
                if type(event) is Applied and len(event.entries) == BATCH_ENTRIES:
                    break
        self._sent = len(events)
        return AuditRound(events=events, terms=list(self._terms.values()))

    def list_unapplied(self) -> Applied:
        """Return the end of the log, with which a new epoch would begin."""
        node = self._replica.node
        after = node.entries_after(node.applied_index)
        entries = [entry for entry in after if entry.kind is EntryKind.COMMAND]
        return Applied(epoch=self._replica.epoch, entries=entries)

    def finish_job(self, report: Report) -> None:
        """Drop the events that the auditor has handled."""
        for _ in range(min(report.done, self._sent)):
            event, self._fetch = self._events.popleft(), None
            self.handled += len(event.entries) if type(event) is Applied else 1
        if report.done < self._sent and self._fetch is None:
            self._fetch = _Fetch(after=report.lacks_after, until=self._loop.time() + FETCH_SECONDS)
            self._ask_next_tab(self._fetch)
        self._sent = 0

    # --- fetching -----------------------------------------------------------------------------

    def _continue_fetch(self, fetch: _Fetch) -> list[Event]:
        jump, now = self._events[0], self._loop.time()
        assert type(jump) is Jump
        if fetch.untried:
            return [msgspec.structs.replace(jump, fetched=fetch.untried.popleft())]
        if now >= fetch.until:
            return [msgspec.structs.replace(jump, is_final=True)]
        if fetch.source is None or fetch.source.wire.closing or now >= fetch.answer_by:
            self._ask_next_tab(fetch)
        return []

    def _ask_next_tab(self, fetch: _Fetch) -> None:
        status, fetch.source = self._replica.status, None
        nodes = {page.node.node_id: page for page in self._registry.nodes() if page.node}
        untried = [node_id for node_id in nodes if node_id not in fetch.tried]
        if untried:
            chosen = min(
                untried,
                key=lambda one: (
                    not nodes[one].presenter,
                    one not in status.members,
                    one == status.leader_id,
                ),
            )
            fetch.tried.add(chosen)
            fetch.source, fetch.logs, fetch.size = nodes[chosen], {}, 0
            fetch.answer_by = self._loop.time() + ANSWER_SECONDS
            asked = frames.Recall(epoch=0, term=0, index=fetch.after, entries=True)
            fetch.source.send(asked)

    def _take_piece(self, connection: RelayConnection, piece: frames.Recalled, size: int) -> None:
        """Take a piece of a tab's answer, which has ``size`` characters.

        Raises:
            FrameError: it is malformed.
        """
        if (fetch := self._fetch) is None or connection is not fetch.source:
            return
        try:
            entries = self._replica.locker.unlock_entries(msgspec.convert(piece.items, list[Entry]))
        except msgspec.ValidationError as error:
            raise FrameError(f"A recalled entry is malformed: {error}.") from None
        fetch.size += size
        if fetch.size > FETCHED_BYTES:
            fetch.source = None
            return
        fetch.logs.setdefault(piece.epoch, []).extend(entries)
        fetch.answer_by = self._loop.time() + ANSWER_SECONDS
        if piece.last:
            fetch.finish_answer()
