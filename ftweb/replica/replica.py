"""One replica: joins the consensus core, the state machine and storage.

Frames go in through :meth:`Replica.receive` and come out through its listener, over any transport.
A replica has no loop and no timer: :func:`ftweb.replica.driver.drive` gives it turns in real time,
and a simulator in virtual time.

The promises depend on the order within a turn:

1. The core gets all frames that have arrived, and then the time.
2. The core's changes are saved. If that fails, the replica stops and sends nothing more, so nobody
   relies on data that was not saved. It repeats that save until it succeeds, and then goes on. To
   the others it has only been frozen. Entries that it could not apply are rejected earlier
   (:mod:`ftweb.replica.admission`).
3. Only then are its messages sent.
4. Only then are committed entries applied, and the listener gets their effects: replies, messages,
   changes. Nothing is released before it is committed.
"""

from __future__ import annotations

import logging
import math
from collections.abc import Callable, Iterator, Sequence
from functools import partial

import msgspec

from ftweb.app import Machine, Server, commands
from ftweb.app.machine.lineage import Replayable
from ftweb.app.machine.vault import PresenterKeys
from ftweb.errors import FrameError, FtwebError, StorageError
from ftweb.protocol import codec, frames
from ftweb.protocol.senders import Unverified
from ftweb.raft import Node, Ready, Settings
from ftweb.raft.messages import AppendEntriesResponse, Message
from ftweb.raft.types import Entry, EntryKind, NodeId, Role, Snapshot
from ftweb.replica import admission
from ftweb.replica.checker import OBJECTION, Checker, DisputeError, objection
from ftweb.replica.interface import Clock, Listener, NodeStatus, Wakeups, Witness
from ftweb.replica.locking import Locker
from ftweb.replica.neighbours import Neighbours
from ftweb.replica.retained_log import RetainedLog, branch, hand_in
from ftweb.replica.runner import RequestRunner, has_applied_own_term
from ftweb.replica.storage import Saved, Storage

_log = logging.getLogger(__name__)

COMPACT_ENTRIES = 1_000
"""Take a snapshot after this many applied entries. A late learner replays at most these; a snapshot
of a class of 500 (100 kB) takes about a millisecond."""

COMPACT_BYTES = 4 * 1024 * 1024
"""A snapshot holds the app's whole disk, so the interval grows by COMPACT_ENTRIES for every this
many bytes of disk. A snapshot comes early once the writes since the last one exceed the disk's size
by this much."""

BUSY_MS = 5_000
"""A replica that takes snapshots at shorter intervals is busy."""

SAVE_AGAIN_MS = 1_000
"""How soon a save that has failed is repeated."""


class Replica:
    """One member's copy of the log and the state. It calls no listener before its first turn.

    Args:
        node_id: minted for this replica, never used before.
        storage: the replica resumes from it. If it is empty, the replica joins the first epoch that
            contacts it.
        server: the app, where its handlers may run; None on a bridge.
        checker: for active replication on a bridge. A tab gets one from its ``server``.
        settings: the core's timing and sizes.
        machine: an empty state machine; a simulator passes one with small limits.
        compact_entries: take a snapshot after this many applied entries.
        keys: make it a whole replica, which has the app's private data
            (:mod:`ftweb.replica.locking`).
    """

    def __init__(
        self,
        *,
        node_id: NodeId,
        storage: Storage,
        clock: Clock,
        listener: Listener,
        wakeups: Wakeups | None = None,
        server: Server | None = None,
        checker: Checker | None = None,
        settings: Settings | None = None,
        machine: Machine | None = None,
        compact_entries: int = COMPACT_ENTRIES,
        keys: PresenterKeys | None = None,
    ) -> None:
        self.node_id = node_id
        self.clock = clock
        self.listener = listener
        self.wakeups = wakeups or Wakeups()
        self.machine = machine or Machine()
        self.runner = RequestRunner(server, clock, listener, self.wakeups, keys)
        self.locker = Locker(keys)
        self.time = self.runner.time
        self.retained = RetainedLog()
        if checker is None and server is not None and server.replication == "active":
            checker = Checker(server, Unverified())
        self.checker = checker
        self.witness: Witness | None = None
        self.counts_answers = False
        """Whether to commit by the acknowledgements that it sees (:mod:`ftweb.raft.tally`)."""
        self._storage = storage
        self._settings = settings or Settings()
        self._compact_entries = compact_entries
        self._inbox: list[frames.Frame] = []
        self._failed = self._transferring = False
        self._compacted_at = -math.inf
        self._unsaved: Callable[[], None] | None = None
        """Repeats the save that has failed, and the work that depends on it."""
        self._save_again_at = math.inf
        self._neighbours = Neighbours()
        self._reset(storage.load() or Saved(epoch=0))
        self._view: tuple[object, ...] = ()
        self.status = self._current_status()
        """The node's view as last told to the listener."""

    def _reset(self, saved: Saved) -> None:
        """Reset the node and the state machine to the saved data."""
        self.epoch = saved.epoch
        self.machine = self.machine.empty()
        self._neighbours.forget_epoch()
        self._compacted = self._archived = self._archivist_had = self._written = 0
        self.node = Node(
            node_id=self.node_id,
            settings=self._settings,
            jitter=self.clock.jitter,
            now=self.clock.monotonic(),
            hard_state=saved.hard_state,
            snapshot=saved.snapshot,
            entries=saved.entries,
            admit_snapshot=self._admit_snapshot,
            export_snapshot=self.locker.lock_snapshot,
            check_entries=None if self.checker is None else self._check_entries,
        )
        if self.checker is not None:
            self.checker.forget_epoch()
        if saved.snapshot:
            self.machine.restore(saved.snapshot.data)
            self._compacted = saved.snapshot.last_index
        self.time.record_log_time(self.machine.clock)

    # --- input ----------------------------------------------------------------------------

    def receive(self, frame: frames.Frame) -> None:
        """Queue a frame for the next turn. Never blocks."""
        if not self._failed:  # or they would pile up
            self._inbox.append(frame)
            self.wakeups.need_turn()
        elif self._unsaved is not None and type(frame) is frames.Directory:
            self._inbox = [frame]  # unlike the others, it is not sent again

    def overhear(self, frame: frames.Raft) -> None:
        """Count an acknowledgement, of this epoch, that is on its way to another node."""
        awaited = self.counts_answers and self.node.commit_index < self.node.last_index
        if awaited and frame.kind == "append_entries_response":
            answer = codec.decode_message(frame)
            assert type(answer) is AppendEntriesResponse
            self.node.tally.count(answer)
            if self.node.commit_index > self.node.applied_index:
                self.wakeups.need_turn()

    def set_guests(self, nodes: frozenset[str]) -> None:
        """Name the nodes of the next directory that are at this tab's relay, and at no bridge."""
        self._neighbours.guests = nodes

    def hand_over(self) -> None:
        """Start handing over to the next successor, if this node leads. Requests wait."""
        now = self.clock.monotonic()
        for successor in self.node.configuration.successors:
            if successor != self.node_id and self.node.transfer_leadership(successor, now):
                break
        self.wakeups.need_turn()

    def wake(self) -> None:
        """End the group's rest, if it rests."""
        self.node.wake(self.clock.monotonic())
        self.wakeups.need_turn()

    def rename(self, node_id: NodeId) -> None:
        """Carry on as a new node with the same log, since the old one has resigned."""
        self.runner.stop()
        self._inbox.clear()
        self.node_id = node_id
        self.node.rename(node_id, self.clock.monotonic())
        self._view = ()
        self._tell_status()
        self.wakeups.need_turn()

    def begin(
        self, beginning: Saved, *, node_id: NodeId | None = None, retain: bool = False
    ) -> None:
        """Leave this epoch to begin or join another.

        Args:
            beginning: the new epoch's initial data, which is saved first. To join, pass only the
                epoch's number.
            node_id: a new id for this node, needed if it may meet members of the old epoch.
            retain: keep the old entries for a bridge to recall. A bridge has its journal instead.

        Raises:
            StorageError: saving failed, and the replica stays in the old epoch.
        """
        self._storage.save(beginning)
        if self._unsaved is not None:
            self._unsaved = lambda: None  # it belongs to the old epoch
        self._leave_epoch(retain=retain)
        self._inbox.clear()  # leftover frames could pull us back into the old epoch
        self.node_id = node_id or self.node_id
        self._reset(beginning)
        self.status = self._current_status()
        self._tell_restored()
        self.listener.status(self.status)
        self.wakeups.need_turn()

    def stop(self) -> None:
        """Stop for good after a local failure."""
        self._fail()
        self._tell_status()

    def end(self, *, with_log: bool = False) -> Iterator[frames.Recalled]:
        """Stop because the epoch was replaced. Yields the requests to hand in.

        Args:
            with_log: if there is no journal, hand in the latest requests of the log.
        """
        self._fail()
        node, lineage = self.node, self.machine.lineage
        own = branch(lineage, node.entries_after(node.applied_index))
        if with_log and not lineage.since:
            log, after = node.entries_after(0), self._archivist_had
            own = self.retained.requests(log, after=after, upto=node.last_index), False
        yield from hand_in(self.position(), own)
        if not self.node.last_index:
            yield from self.retained.hand_in_past()

    def restart(self, node_id: NodeId) -> None:
        """Begin again after :meth:`end`, as a new node.

        A node that got no entry in its last epoch still retains the log of the epoch before. It may
        have the only copy, and no bridge has had the time to ask for it.
        """
        self._failed = False
        if self.node.last_index or not any(left.index for left in self.retained.positions):
            self.retained = self.retained.make_successor(self.epoch, self.node.entries_after(0))
        self.epoch = 0
        self.begin(Saved(epoch=0), node_id=node_id)

    def _fail(self) -> None:
        self._failed, self._unsaved = True, None
        self.runner.stop()

    @property
    def has_ended(self) -> bool:
        """Whether it has stopped, and does not merely wait until it can save."""
        return self.status.failed and self._unsaved is None

    def compacted_requests(self, after: int) -> list[Replayable]:
        """Return the requests after an index that are in the snapshot, but not the saved log."""
        log = self.node.entries_after(0)
        after = max(after, self._archivist_had)
        return self.retained.requests(log, after=after, upto=self._compacted)

    def overdue(self) -> int:
        """Call :meth:`ftweb.app.machine.lineage.Lineage.overdue` with this device's time."""
        return self.machine.lineage.overdue(self.clock.wall())

    def forget_log(self) -> None:
        """Replace all applied entries with a snapshot, in the next turn."""
        self._archived = self.node.applied_index
        self.wakeups.need_turn()

    def next_deadline(self) -> float:
        """When the next turn is due if no frame arrives, in monotonic milliseconds."""
        if self._failed:
            return math.inf if self._unsaved is None else self._save_again_at
        return min(self.node.next_deadline(), self.runner.next_deadline)

    # --- consensus ------------------------------------------------------------------------

    def turn(self) -> None:
        """Process queued frames and due timers. A replica that has stopped only tries to save."""
        if self._failed and self.clock.monotonic() < self.next_deadline():
            return
        try:
            if self._unsaved is not None:
                unsaved, self._unsaved, self._failed = self._unsaved, None, False
                unsaved()
                _log.info("The replica can be saved again, and goes on.")
            inbox, self._inbox = self._inbox, []
            for frame in inbox:
                self._handle_frame(frame)
            now = self.clock.monotonic()
            if now >= self.node.next_deadline():
                self.node.tick(now)
            self.runner.tick(now)
            self._drain()
            self._hand_over_to_presenter()
            if self.runner.is_copying:
                self.runner.review(self.node, self.machine, self.epoch)
            if self._propose_clock() | self._propose_bridges():
                self._drain()
        except FtwebError as error:
            self._stop_at(error)
        if self.node.transferring != self._transferring:
            self._transferring = self.node.transferring
            self.wakeups.need_serving()
        self._tell_status()

    def _hand_over_to_presenter(self) -> None:
        """Give way to a presenter's tab, however slow, if a request needs private data."""
        if (host := self.runner.idle_host) is None or not host.needs_presenter:
            return
        host.needs_presenter = False
        peers = self._neighbours.peers(self.machine.lineage)
        able = {one.node_id for one in peers if one.presenter and (one.visible or one.local)}
        for successor in self.node.configuration.successors:
            if successor in able and self.node.transfer_leadership(
                successor, self.clock.monotonic()
            ):
                self._drain()
                return

    def _stop_at(self, error: FtwebError) -> None:
        """Stop until the failed save can be repeated, or for good after any other error."""
        unsaved = self._unsaved
        self._fail()
        self._unsaved, self._save_again_at = unsaved, self.clock.monotonic() + SAVE_AGAIN_MS
        if unsaved is None or not self.status.failed:
            _log.error("This replica has stopped (%s): %s", error.code, error)

    def _save(self, write: Callable[[], None], *, again: Callable[[], None]) -> None:
        """Call ``write``. If the storage fails, have later turns begin with ``again``."""
        try:
            write()
        except StorageError:
            self._unsaved = again
            raise

    def _handle_frame(self, frame: frames.Frame) -> None:
        match frame:
            case frames.Raft():
                self._handle_message(frame)
            case frames.Forward() | frames.Forwards():
                requests = frame.requests if isinstance(frame, frames.Forwards) else (frame,)
                sessions, bridges = len(self.machine.sessions), self._neighbours.bridges
                self.runner.add(requests, sessions=sessions, bridges=bridges)
            case frames.Directory():
                self._neighbours.directory(frame, epoch=self.epoch)
                self._tell_peers()
            case frames.Enter():
                self.runner.give_up(frame.give_up)
                if 0 < self.epoch < frame.epoch:
                    self._enter_epoch(frame.epoch)
            case frames.Recall(entries=True):
                log = self.node.entries_after(0)
                for piece in self.retained.list_entries(
                    self.epoch, log, after=frame.index, lock=self.locker.lock_entries
                ):
                    self.listener.send(piece)
            case frames.Recall():
                for piece in self.retained.answer(frame):
                    self.listener.send(piece)
            case frames.Lost():
                self.node.report_lost(NodeId(frame.node_id), self.clock.monotonic())
            case _:
                _log.warning("A %s frame is not for a node; dropped.", type(frame).__name__)

    def _tell_peers(self) -> None:
        peers, machines = self._neighbours.peers(self.machine.lineage), self.machine.site_machines
        self.node.peers(peers, self.clock.monotonic(), site_machines=machines)

    def _propose_clock(self) -> bool:
        """Host only: correct the shared clock by the laptop's. True if it proposed an entry."""
        neighbours, host = self._neighbours, self.runner.idle_host
        if self.node.role is not Role.LEADER or self.checker is not None:
            neighbours.laptops_time = 0  # it would be out of date when this node leads
        if not neighbours.laptops_time or host is None:
            return False
        command, neighbours.laptops_time = host.correct_clock(neighbours.laptops_time), 0
        if command is not None:
            self.node.propose(command, self.clock.monotonic())
        return command is not None

    def _propose_bridges(self) -> bool:
        """Leader only: log which bridges are present. True if it proposed an entry."""
        node = self.node
        if node.role is not Role.LEADER:
            return False
        changes = self._neighbours.changes(self.machine.lineage, epoch=self.epoch, term=node.term)
        if changes is None or node.transferring or not has_applied_own_term(node):
            return False
        if (host := self.runner.idle_host) is not None:
            command = host.stamp(changes)
        elif self.runner.server is None:
            at = max(int(self.clock.wall()), self.machine.clock)
            command = msgspec.structs.replace(changes, at=at)
        else:
            return False
        self._neighbours.record_proposal(changes, epoch=self.epoch, term=node.term)
        node.propose(command, self.clock.monotonic())
        return True

    def _handle_message(self, frame: frames.Raft) -> None:
        if frame.epoch != self.epoch:
            if frame.epoch < self.epoch:
                return  # from a history that has been replaced
            self._enter_epoch(frame.epoch)
        if self.checker is not None and self.checker.ignores(frame):
            if frame.kind != OBJECTION:  # the first objection may not have reached a bridge
                self.listener.send(objection(frame, self.node_id))
            return
        try:
            message = self.locker.unlock_message(admission.read_message(frame))
            self.node.step(message, self.clock.monotonic())
        except DisputeError as error:
            if self.checker is not None and self.checker.dispute(frame.sender, error):
                self.listener.send(objection(frame, self.node_id))
                self.node.report_lost(NodeId(frame.sender), self.clock.monotonic())
        except FrameError as error:
            self.listener.on_refused(frame.sender, error)
        if self.checker is not None and frame.kind == "install_snapshot":
            self._drain()  # the next entries are checked against it

    def _check_entries(self, entries: Sequence[Entry]) -> None:
        assert self.checker is not None
        self.checker.check_entries(entries, self.node, self.machine)

    def _admit_snapshot(self, snapshot: Snapshot) -> Snapshot:
        if self.checker is not None:
            self.checker.check_snapshot()
        admission.check_snapshot(snapshot, after=self.node.last_index, epoch=self.epoch)
        return self.locker.unlock_snapshot(snapshot)

    def _enter_epoch(self, epoch: int) -> None:
        """Join a newer epoch with an empty log. The old entries are retained for recall."""
        write = partial(self._storage.save, Saved(epoch=epoch))
        self._save(write, again=partial(self._enter_epoch, epoch))
        self._leave_epoch(retain=True)
        self._reset(Saved(epoch=epoch))
        self._tell_restored()

    def _leave_epoch(self, *, retain: bool) -> None:
        self.runner.stop()
        if self.witness is not None:
            unapplied = self.node.entries_after(self.node.applied_index)
            self.witness.on_leaving(self.epoch, list(unapplied))
        self.retained.leave(self.position(), self.node, self.machine.lineage, retain=retain)

    def _tell_restored(self) -> None:
        if self.witness is not None:
            self.witness.on_restored()
        self.listener.on_restored()

    def position(self) -> frames.FinalPosition:
        """Return where this node's log would end if it left its epoch now."""
        node = self.node
        return frames.FinalPosition(
            node=self.node_id,
            epoch=self.epoch,
            term=node.last_term,
            index=node.last_index,
            voters=list(node.configuration.voters),
        )

    def _drain(self) -> None:
        """Carry out all that the core has ready."""
        while (ready := self.node.ready()) is not None:
            self._carry_out(ready)
        self._consider_compacting()

    def _carry_out(self, ready: Ready) -> None:
        """Save, then send, then apply."""
        state, snapshot, entries = ready.hard_state, ready.snapshot, ready.entries
        if state is not None or snapshot is not None or entries:
            new = Saved(epoch=self.epoch, hard_state=state, snapshot=snapshot, entries=entries)
            self._save(partial(self._storage.save, new), again=partial(self._carry_out, ready))
        for message in ready.messages:
            locked = self.locker.lock_message(self._count_own_answer(message))
            self.listener.send(codec.encode_message(locked, epoch=self.epoch))
        if snapshot is not None:
            self.runner.stop()
            self.machine.restore(snapshot.data)
            self._compacted = snapshot.last_index
            self._tell_peers()
            self._tell_restored()
        for entry in ready.committed:
            self._apply(entry)
        if ready.committed or snapshot is not None:
            self.time.record_log_time(self.machine.clock)
        self.runner.review(self.node, self.machine, self.epoch)

    def _count_own_answer(self, message: Message) -> Message:
        """Count this node's own acknowledgement, and add the resulting commit index to it."""
        if not self.counts_answers or type(message) is not AppendEntriesResponse:
            return message
        self.node.tally.count(message)
        return msgspec.structs.replace(message, commit_index=self.node.commit_index)

    def _apply(self, entry: Entry) -> None:
        if entry.kind is not EntryKind.COMMAND:
            return
        bridges = len(self.machine.lineage.bridges)
        command = commands.parse(entry.data)
        effects = self.machine.apply(entry.index, command, epoch=self.epoch, term=entry.term)
        if type(command) is commands.Archived and (effects or command.locked):
            self._archived, self._archivist_had = entry.index, command.saved.index
        is_locked = False
        for result in commands.results(command):
            is_locked |= bool(result.locked)
            if result.hides:
                self._archived = entry.index
        if len(self.machine.lineage.bridges) != bridges:
            self._tell_peers()
        self.runner.on_applied(entry)
        if type(command) is commands.Replace:
            self._tell_restored()  # no patch describes it
            return
        if self.witness is not None:
            self.witness.on_applied(entry)
        self.listener.on_applied(entry.index, effects)
        if is_locked:
            self._tell_restored()  # no patch describes it
        if self.runner.server is not None:
            self.runner.server.notify_changed()

    def _consider_compacting(self) -> None:
        # A newcomer must not get the entries that made what has been archived, or is private now.
        forgets = self._archived > self._compacted
        size, entries = self.machine.disk.size, self.node.applied_index - self._compacted
        is_long = entries >= self._compact_entries * (1 + size // COMPACT_BYTES)
        if not (forgets or is_long or self.machine.written - self._written > size + COMPACT_BYTES):
            return
        self._compacted, self._written = self.node.applied_index, self.machine.written
        before = self.node.entries_after(0)
        data = self.machine.snapshot()
        snapshot = self.node.compact(self._compacted, data, trailing=not forgets)
        remaining = len(self.node.entries_after(0))
        last, self._compacted_at = self._compacted_at, self.clock.monotonic()
        busy = self._compacted_at - last < BUSY_MS
        self.retained.add_compacted(before[: len(before) - remaining], busy=busy)
        self._save_snapshot(snapshot)
        if forgets:
            self.listener.on_forgotten()

    def _save_snapshot(self, snapshot: Snapshot) -> None:
        write = partial(self._storage.compact, snapshot)
        self._save(write, again=partial(self._save_snapshot, snapshot))

    # --- status ---------------------------------------------------------------------------

    def _current_status(self) -> NodeStatus:
        node = self.node
        return NodeStatus(
            node_id=self.node_id,
            role=node.role,
            epoch=self.epoch,
            term=node.term,
            leader_id=node.leader_id,
            voters=node.configuration.voters,
            successors=node.configuration.successors,
            hosting=self.runner.hosting,
            quorum=node.quorum_active and not self._failed,
            resting=node.resting,
            failed=self._failed,
        )

    def _tell_status(self) -> None:
        node = self.node
        view = (
            node.term,
            node.role,
            node.leader_id,
            node.configuration,
            node.quorum_active,
            node.resting,
            self.runner.hosting,
            self.epoch,
            self._failed,
        )
        if view == self._view:
            return  # the common case
        self._view = view
        if (status := self._current_status()) != self.status:
            self.status = status
            self.listener.status(status)
