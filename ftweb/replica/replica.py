"""One replica: joins the consensus core, the state machine, storage and the app's handlers.

The four parts know nothing of one another: :class:`ftweb.raft.Node`, :class:`ftweb.app.Machine`,
:class:`ftweb.replica.storage.Storage` and, on a tab, :class:`ftweb.app.Host`. Frames go in through
:meth:`Replica.receive` and come out through :meth:`Listener.send`, over any transport. A replica
has no loop and no timer: :func:`ftweb.replica.driver.drive` gives it turns in real time, and a
simulator in virtual time.

The promises depend on the order within a turn:

1. The core gets all frames that have arrived, and then the time.
2. The core's changes are saved. If that fails, the replica stops for good and sends nothing more,
   so nobody relies on data that was not saved. Entries that it could not apply are rejected earlier
   (:mod:`ftweb.replica.admission`).
3. Only then are its messages sent.
4. Only then are committed entries applied, and the listener gets their effects: replies, messages,
   changes. Nothing is released before it is committed.

The app's handlers run while this node leads, once its whole log is applied. They take one request
at a time (:meth:`Replica.serve_one`). During a hand-over requests wait. With many bridges they
run in rounds, so that requests share their messages (ROUND_MS_PER_BRIDGE).
"""

from __future__ import annotations

import logging
import math
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

import msgspec

from ftweb.app import Effect, Host, Machine, Server, commands, trust
from ftweb.app.lineage import Replayable
from ftweb.errors import FrameError, FtwebError, NotLeaderError
from ftweb.limits import CONNECTIONS, FEW_BRIDGES, LEFT_EPOCHS, ROUND_MS_PER_BRIDGE
from ftweb.protocol import codec, frames
from ftweb.protocol.senders import Unverified
from ftweb.raft import Node, Settings
from ftweb.raft.messages import AppendEntries
from ftweb.raft.types import Entry, EntryKind, NodeId, Record, Role, Snapshot
from ftweb.replica import admission
from ftweb.replica.checker import OBJECTION, Checker, DisputeError
from ftweb.replica.neighbours import Neighbours
from ftweb.replica.retained_log import Branch, RetainedLog, branch, hand_in
from ftweb.replica.storage import Saved, Storage

_log = logging.getLogger(__name__)

COMPACT_ENTRIES = 1_000
"""Take a snapshot after this many applied entries. A late learner replays at most these; a snapshot
of a class of 500 (100 kB) takes about a millisecond."""

WAITING_REQUESTS = 4 * CONNECTIONS
"""Length of the request queue, or one per session if that is more. Further requests are dropped,
and their clients retry."""


class NodeStatus(Record, frozen=True, kw_only=True):
    """A node's view of itself and its cluster."""

    node_id: NodeId
    role: Role
    epoch: int
    term: int
    leader_id: NodeId | None
    voters: tuple[NodeId, ...]
    successors: tuple[NodeId, ...]
    hosting: bool
    """The app's handlers run here, now."""
    quorum: bool
    """A leader is known and, as far as this node can tell, heard by a quorum."""
    failed: bool = False
    """The replica could not be saved and has stopped."""

    @property
    def members(self) -> tuple[NodeId, ...]:
        """Voters, then successors. May contain duplicates."""
        return (*self.voters, *self.successors)


class Listener(Protocol):
    """Receives a replica's output. Called in order during its turns, and must not block."""

    def send(self, frame: frames.Frame) -> None:
        """Send a frame to another node. Must not raise."""

    def applied(self, index: int, effects: Sequence[Effect]) -> None:
        """Release the effects of an applied entry. Called exactly once per index."""

    def restored(self) -> None:
        """The state machine was replaced as a whole, by a snapshot or a new epoch."""

    def status(self, status: NodeStatus) -> None:
        """The node's view changed."""

    def refused(self, sender: str, error: FrameError) -> None:
        """A node sent something that no honest node would. A relay should disconnect it."""
        _log.warning("Refused a message of node %s: %s", sender, error)


@dataclass(frozen=True, kw_only=True, slots=True)
class Clock:
    """Time and randomness, injected so that a simulator can replace them.

    Attributes:
        monotonic: milliseconds that never go back.
        wall: milliseconds since 1970.
        jitter: uniformly distributed in [0, 1).
    """

    monotonic: Callable[[], float]
    wall: Callable[[], float]
    jitter: Callable[[], float]


class Replica:
    """Set :attr:`listener` before the first turn.

    Args:
        node_id: minted for this replica, never used before.
        storage: the replica resumes from it. If it is empty, the replica joins the first epoch that
            contacts it.
        clock: see :class:`Clock`.
        server: the app, where its handlers may run; None on a bridge.
        checker: for active replication on a bridge. A tab gets one from its ``server``.
        settings: the core's timing and sizes.
        new_machine: makes an empty state machine; a simulator passes one with small limits.
        compact_entries: take a snapshot after this many applied entries.
    """

    listener: Listener

    def __init__(
        self,
        *,
        node_id: NodeId,
        storage: Storage,
        clock: Clock,
        server: Server | None = None,
        checker: Checker | None = None,
        settings: Settings | None = None,
        new_machine: Callable[[], Machine] = Machine,
        compact_entries: int = COMPACT_ENTRIES,
    ) -> None:
        self.node_id = node_id
        self._new_machine = new_machine
        self._compact_entries = compact_entries
        self.machine = new_machine()
        self._storage = storage
        self.clock = clock
        self._server = server
        if checker is None and server is not None and server.replication == "active":
            checker = Checker(server, Unverified())
        self.checker = checker
        self._settings = settings or Settings()
        self._inbox: list[frames.Frame] = []
        self._requests: deque[frames.Forward] = deque()
        self._round_at = -math.inf
        self._round_due = math.inf
        self.wake: Callable[[], None] = lambda: None
        """Called when :meth:`turn` is needed."""
        self.work: Callable[[], None] = lambda: None
        """Called when :meth:`serve_one` may have something to do."""
        self.on_begin: Callable[[frames.Forward], None] | None = None
        self.on_end: Callable[[], None] | None = None
        """Called around each handler run, so that a watchdog can end it."""
        self._host: Host | None = None
        self._computed: dict[str, Any] | None = None
        """The command of a request whose handler has run, while a hand-over holds it up."""
        self._failed = self._paused = False
        self._compacted = 0
        self._neighbours = Neighbours()
        self._laptops_time = 0
        """From the last directory; 0 once the host has compared it."""
        self.left: list[frames.FinalPosition] = []
        """Where this node left its earlier epochs, oldest first."""
        self._retained = RetainedLog()
        self._reset(storage.load() or Saved(epoch=0))
        self._view: tuple[object, ...] = ()
        self._status = self._current_status()

    def _reset(self, saved: Saved) -> None:
        """Reset the node and the state machine to the saved data."""
        self.epoch = saved.epoch
        self.machine = self._new_machine()
        self._neighbours.begin_epoch()
        self._compacted = 0
        self.node = Node(
            node_id=self.node_id,
            settings=self._settings,
            jitter=self.clock.jitter,
            now=self.clock.monotonic(),
            hard_state=saved.hard_state,
            snapshot=saved.snapshot,
            entries=saved.entries,
            check_snapshot=self._check_snapshot,
            check_entries=None if self.checker is None else self._check_entries,
        )
        if self.checker is not None:
            self.checker.begin_epoch()
        if saved.snapshot:
            self.machine.restore(saved.snapshot.data)
            self._compacted = saved.snapshot.last_index

    def take_up(self, server: Server) -> None:
        """Run another version of the app from the next request on."""
        self._server = server
        if self._host is not None:
            self._host.take_up(server)

    @property
    def status(self) -> NodeStatus:
        """The node's view as last told to the listener."""
        return self._status

    @property
    def helpers(self) -> trust.Helpers:
        """The helpers as of the end of the log, including entries not yet applied."""
        helpers = self.machine.helpers
        for entry in self.node.entries_after(self.node.applied_index):
            if entry.kind is EntryKind.COMMAND and trust.read(entry.data.get("request")):
                command = commands.parse(entry.data)
                assert isinstance(command, commands.Request)
                helpers = trust.after(helpers, command)
        return helpers

    # --- input ----------------------------------------------------------------------------

    def receive(self, frame: frames.Frame) -> None:
        """Queue a frame for the next turn. Never blocks."""
        self._inbox.append(frame)
        self.wake()

    def hand_over(self) -> None:
        """Start handing over to the next successor, if this node leads. Requests wait."""
        now = self.clock.monotonic()
        for successor in self.node.configuration.successors:
            if successor != self.node_id and self.node.transfer_leadership(successor, now):
                break
        self.wake()

    def rename(self, node_id: NodeId) -> None:
        """Carry on as a new node with the same log, since the old one has resigned."""
        self._stop_hosting()
        self._inbox.clear()
        self.node_id = node_id
        self.node.rename(node_id, self.clock.monotonic())
        self._view = ()
        self._tell_status()
        self.wake()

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
        self._stop_hosting()
        self._note_left()
        self._retained.left(self.epoch if retain else 0, self.node.entries_after(0), self._branch())
        self._inbox.clear()  # leftover frames could pull us back into the old epoch
        self.node_id = node_id or self.node_id
        self._reset(beginning)
        self._status = self._current_status()
        self.listener.restored()
        self.listener.status(self._status)
        self.wake()

    def stop(self) -> None:
        """Stop for good after a local failure."""
        self._fail()
        self._tell_status()

    def end(self) -> Iterator[frames.Recalled]:
        """Stop for good because the epoch was replaced. Yields the requests to hand in."""
        self._fail()
        yield from hand_in(self.position(), self._branch())

    def _fail(self) -> None:
        self._failed = True
        self._stop_hosting()

    def compacted_requests(self, after: int) -> list[Replayable]:
        """The requests after an index that are in the snapshot, and so not in the saved log."""
        log = self.node.entries_after(0)
        return self._retained.requests(log, after=after, upto=self._compacted)

    def _branch(self) -> Branch:
        return branch(self.machine.lineage, self.node.entries_after(self.node.applied_index))

    def next_deadline(self) -> float:
        """When the next turn is due if no frame arrives, in monotonic milliseconds."""
        return math.inf if self._failed else min(self.node.next_deadline(), self._round_due)

    # --- consensus ------------------------------------------------------------------------

    def turn(self) -> None:
        """Process queued frames and due timers. Does nothing once the replica has stopped."""
        if self._failed:
            return
        inbox, self._inbox = self._inbox, []
        try:
            for frame in inbox:
                self._take(frame)
            now = self.clock.monotonic()
            if now >= self.node.next_deadline():
                self.node.tick(now)
            if now >= self._round_due:
                self._round_at, self._round_due = now, math.inf
                self.work()
            self._drain()
            if self._consider_clock() | self._consider_bridges():
                self._drain()
        except FtwebError as error:
            self._fail()
            _log.error("This replica has stopped (%s): %s", error.code, error)
        if self.node.transferring != self._paused:
            self._paused = self.node.transferring
            self.work()
        self._tell_status()

    def _take(self, frame: frames.Frame) -> None:
        match frame:
            case frames.Raft():
                self._take_message(frame)
            case frames.Forward():
                self._take_request(frame)
            case frames.Directory():
                self._neighbours.directory(frame, epoch=self.epoch)
                self._laptops_time = frame.clock or self._laptops_time
                self._tell_peers()
            case frames.Enter():
                if 0 < self.epoch < frame.epoch:
                    self._enter_epoch(frame.epoch)
            case frames.Recall():
                for piece in self._retained.answer(frame):
                    self.listener.send(piece)
            case frames.Lost():
                self.node.lost(NodeId(frame.node_id), self.clock.monotonic())
            case _:
                _log.warning("A %s frame is not for a node; dropped.", type(frame).__name__)

    def _take_request(self, forward: frames.Forward) -> None:
        if len(self._requests) >= max(WAITING_REQUESTS, len(self.machine.sessions)):
            return
        self._requests.append(forward)
        if (bridges := self._neighbours.bridges) > FEW_BRIDGES:
            self._round_due = self._round_at + bridges * ROUND_MS_PER_BRIDGE
        else:
            self.work()

    def _tell_peers(self) -> None:
        self.node.peers(self._neighbours.peers(self.machine.lineage), self.clock.monotonic())

    def _consider_clock(self) -> bool:
        """Host only: correct the shared clock by the laptop's. True if it proposed an entry."""
        if self.node.role is not Role.LEADER or self.checker is not None:
            self._laptops_time = 0  # it would be out of date when this node leads
        busy = self._computed is not None or self.node.transferring
        if not self._laptops_time or self._host is None or busy:
            return False
        command, self._laptops_time = self._host.correct_clock(self._laptops_time), 0
        if command is not None:
            self.node.propose(command, self.clock.monotonic())
        return command is not None

    def _consider_bridges(self) -> bool:
        """Leader only: log which bridges are present. True if it proposed an entry."""
        node = self.node
        if node.role is not Role.LEADER:
            return False
        news = self._neighbours.news(self.machine.lineage, epoch=self.epoch, term=node.term)
        if news is None or node.transferring or not self._has_applied_own_term():
            return False
        joined, heard, left = news.joined, news.heard, news.left
        if self._host is not None and self._computed is None:
            command = self._host.bridges(joined=joined, heard=heard, left=left)
        elif self._server is None:
            at = max(int(self.clock.wall()), self.machine.clock)
            command = commands.bridges(joined=joined, heard=heard, left=left, at=at)
        else:
            return False
        self._neighbours.proposed(news, epoch=self.epoch, term=node.term)
        node.propose(command, self.clock.monotonic())
        return True

    def _take_message(self, frame: frames.Raft) -> None:
        if frame.epoch != self.epoch:
            if frame.epoch < self.epoch:
                return  # from a history that has been replaced
            self._enter_epoch(frame.epoch)
        if self.checker is not None and self._is_ignored(frame, self.checker):
            return
        try:
            message = codec.decode_message(frame)
            if type(message) is AppendEntries:
                admission.check_entries(message.entries)
            self.node.step(message, self.clock.monotonic())
        except DisputeError as error:
            self._dispute(frame.sender, error)
        except FrameError as error:
            self.listener.refused(frame.sender, error)
        if self.checker is not None and frame.kind == "install_snapshot":
            self._drain()  # the next entries are checked against it

    def _check_snapshot(self, snapshot: Snapshot) -> None:
        if self.checker is not None:
            self.checker.check_snapshot()
        admission.check_snapshot(snapshot, after=self.node.last_index, epoch=self.epoch)

    def _enter_epoch(self, epoch: int) -> None:
        """Join a newer epoch with an empty log. The old entries are retained for recall."""
        self._stop_hosting()
        self._note_left()
        self._retained.left(self.epoch, self.node.entries_after(0), self._branch())
        self._storage.save(Saved(epoch=epoch))
        self._reset(Saved(epoch=epoch))
        self.listener.restored()

    def _note_left(self) -> None:
        """Record where this node leaves its epoch for good."""
        if self.epoch:
            self.left = [*self.left, self.position()][-LEFT_EPOCHS:]

    def position(self) -> frames.FinalPosition:
        """Where this node would leave its epoch now."""
        node = self.node
        return frames.FinalPosition(
            node=self.node_id,
            epoch=self.epoch,
            term=node.last_term,
            index=node.last_index,
            voters=list(node.configuration.voters),
        )

    def _drain(self) -> None:
        while (ready := self.node.ready()) is not None:
            state, snapshot, entries = ready.hard_state, ready.snapshot, ready.entries
            if state is not None or snapshot is not None or entries:
                self._storage.save(
                    Saved(epoch=self.epoch, hard_state=state, snapshot=snapshot, entries=entries)
                )
            for message in ready.messages:
                self.listener.send(codec.encode_message(message, epoch=self.epoch))
            if snapshot is not None:
                self._stop_hosting()
                self.machine.restore(snapshot.data)
                self._compacted = snapshot.last_index
                self._tell_peers()
                self.listener.restored()
            for entry in ready.committed:
                self._apply(entry)
            self._consider_hosting()
        self._consider_compacting()

    def _apply(self, entry: Entry) -> None:
        if entry.kind is not EntryKind.COMMAND:
            return
        bridges = len(self.machine.lineage.bridges)
        effects = self.machine.apply(entry.index, entry.data)
        if len(self.machine.lineage.bridges) != bridges:
            self._tell_peers()
        if self._host is not None:
            self._host.applied(entry.index, entry.data)
        self.listener.applied(entry.index, effects)
        if self._server is not None:
            self._server.applied()

    def _consider_compacting(self) -> None:
        if self.node.applied_index - self._compacted < self._compact_entries:
            return
        self._compacted = self.node.applied_index
        before = self.node.entries_after(0)
        self._storage.compact(self.node.compact(self._compacted, self.machine.snapshot()))
        kept = len(self.node.entries_after(0))
        self._retained.compacted(before[: len(before) - kept])

    # --- active replication ---------------------------------------------------------------

    def _check_entries(self, entries: Sequence[Entry]) -> None:
        assert self.checker is not None
        self.checker.check_entries(entries, self.node, self.machine)

    def _dispute(self, sender: str, error: DisputeError) -> None:
        assert self.checker is not None
        if self.checker.arbiter is not None:
            self.checker.arbiter.dispute(sender, error)
            return
        _log.warning("Node %s lies, or a handler is not repeatable: %s.", sender, error)
        self.checker.refused.add(sender)
        self._object(sender)
        self.node.lost(NodeId(sender), self.clock.monotonic())

    def _is_ignored(self, frame: frames.Raft, checker: Checker) -> bool:
        """A refused node may still follow and vote."""
        if frame.kind == OBJECTION:
            return True
        if frame.sender not in checker.refused or frame.kind.endswith("_response"):
            return False
        self._object(frame.sender)  # the first objection may not have reached a bridge
        return True

    def _object(self, to: str) -> None:
        body = msgspec.Raw(b"{}")
        self.listener.send(
            frames.Raft(epoch=self.epoch, sender=self.node_id, to=to, kind=OBJECTION, body=body)
        )

    # --- hosting --------------------------------------------------------------------------

    def _consider_hosting(self) -> None:
        """Start hosting once an entry of our own term is applied, so nothing older is pending."""
        if self._server is None:
            return
        if self.node.role is not Role.LEADER:
            self._stop_hosting()
        elif self._host is None and self._has_applied_own_term():
            self._host = Host(
                self._server,
                self.machine,
                clock=self.clock.wall,
                chance=self.clock.jitter,
                on_begin=self.on_begin,
                on_end=self.on_end,
            )
            self.work()

    def _has_applied_own_term(self) -> bool:
        start = self.node.term_start
        return start is not None and self.node.applied_index >= start

    def _stop_hosting(self) -> None:
        self._host = None
        self._computed = None
        self._requests.clear()
        self.work()

    @property
    def can_serve(self) -> bool:
        """Whether :meth:`serve_one` would find something to do."""
        if self._host is None or self.node.transferring:
            return False
        return self._computed is not None or bool(self._requests)

    async def serve_one(self) -> bool:
        """Handle the next queued request. Calls must not overlap.

        Suspends only where an asynchronous handler does.

        Returns:
            False if there is nothing to serve now: ``work`` is called when that may change.
        """
        host = self._host
        if host is None or not self.can_serve:
            return False
        if self._computed is None:
            forward = self._requests.popleft()
            if (forward.epoch, forward.term) != (self.epoch, self.node.term):
                return True  # meant for another host; its client will retry
            command = await host.handle(forward)
            if self._host is not host:
                return True  # no longer the host, so discard the result
            if (waited := host.next(forward)) is not None:
                self._requests.appendleft(waited)
            self._computed = command
            if command is None or self.node.transferring:
                return True
        command, self._computed = self._computed, None
        try:
            self.node.propose(command, self.clock.monotonic())
        except NotLeaderError:
            self._stop_hosting()
        self.wake()
        return True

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
            hosting=self._host is not None,
            quorum=node.quorum_active and not self._failed,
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
            self._host is None,
            self.epoch,
            self._failed,
        )
        if view == self._view:
            return  # the common case
        self._view = view
        if (status := self._current_status()) != self._status:
            self._status = status
            self.listener.status(status)
