"""One replica in virtual time, as :func:`ftweb.replica.driver.drive` runs it in real time.

The real :class:`~ftweb.replica.replica.Replica`, with a storage, a clock and small limits that
belong to the simulation. It can crash wherever the replica has an effect outside: before and after
saving, between two messages, and before and after releasing the effects of an entry.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ftweb.app import Effect, Machine, Server, commands
from ftweb.app.machine.sessions import Sessions
from ftweb.app.machine.vault import PresenterKeys
from ftweb.errors import FrameError
from ftweb.protocol import frames
from ftweb.raft import NodeId, Settings
from ftweb.raft.types import Json
from ftweb.rejoin.genesis import AppIdentity, build_epoch
from ftweb.replica.checker import Checker
from ftweb.replica.driver import REQUESTS_PER_TURN
from ftweb.replica.interface import Clock, Listener, NodeStatus, Wakeups
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved, Storage
from ftweb.simulation.actors.proofs import ChecksumVerifier
from ftweb.simulation.actors.storage import FaultyStorage
from ftweb.simulation.checks.history import History
from ftweb.simulation.checks.invariants import Checks, Violation
from ftweb.simulation.checks.workload import App
from ftweb.simulation.world.network import Network
from ftweb.simulation.world.processor import (
    CONSENSUS,
    ENTRY,
    KILOBYTE,
    REQUEST,
    ROUNDING,
    Processor,
)
from ftweb.simulation.world.world import Process, World


@dataclass(frozen=True, kw_only=True, slots=True)
class Environment:
    """The context that all actors of a schedule share.

    Attributes:
        settings: the consensus settings.
        sessions: how many a replica keeps.
        compact_entries: how many applied entries trigger a snapshot.
        continues: the app continues without a quorum.
        channels: tabs reach one another without a bridge.
        trusted: the presenter decides who may host, and has let in everybody but the liar.
        standbys: devices that a bridge invites; 0: all.
        liar: a malicious page takes part (:mod:`.liar`).
    """

    world: World
    network: Network
    history: History
    checks: Checks
    app: App
    settings: Settings
    sessions: int
    compact_entries: int
    continues: bool
    channels: bool
    trusted: bool
    liar: bool
    standbys: int


class CheckedMachine(Machine):
    """The real state machine, reporting to the checks. ``node`` is None while a bridge replays its
    saved log."""

    def __init__(self, setting: Environment, node: SimulatedNode | None = None) -> None:
        super().__init__(sessions=Sessions(most=setting.sessions))
        self._setting = setting
        self._checks = setting.checks
        self._node = node

    def empty(self) -> Machine:
        return CheckedMachine(self._setting, self._node)

    def apply(self, index: int, data: Json, *, epoch: int = 0, term: int = 0) -> list[Effect]:
        command = commands.parse(data)
        effects = super().apply(index, command, epoch=epoch, term=term)
        if type(command) is commands.Genesis:  # a real bridge puts it into its first snapshot
            self.disk = self._setting.app.initial_disk()
        self._checks.check_command(self._node, self, index, command, effects)
        return effects

    def snapshot(self) -> str:
        text = super().snapshot()
        if self._node is not None:
            self._node.processor.charge(KILOBYTE * len(text) / 1000)
            self._checks.digest(self._node, self, text)
        return text

    def restore(self, text: str) -> None:
        super().restore(text)
        if self._node is not None and self._node.started:
            self._node.processor.charge(KILOBYTE * len(text) / 1000)
            self._checks.check_restore(self._node, self)


def build_checked_epoch(
    setting: Environment, saved: Saved | None, genesis: AppIdentity, *, epoch: int, **more: Any
) -> Saved:
    """:func:`ftweb.rejoin.genesis.build_epoch`, reporting to the checks."""
    snapshot = saved.snapshot if saved is not None else None
    setting.checks.epoch_begins(epoch, snapshot.last_index if snapshot else 0)
    return build_epoch(saved, genesis, epoch=epoch, machine=CheckedMachine(setting), **more)


class _Replica(Replica):
    """A replica that tells its node when it enters an epoch, and under which id."""

    listener: SimulatedNode

    def begin(
        self, beginning: Saved, *, node_id: NodeId | None = None, retain: bool = False
    ) -> None:
        resumes = beginning == self.listener.storage.load()
        self.listener.begins(beginning.epoch, node_id or self.node_id, resumes=resumes)
        super().begin(beginning, node_id=node_id, retain=retain)

    def restart(self, node_id: NodeId) -> None:
        self.listener.process.world.counts["nodes replaced"] += 1
        self.listener.process.world.say(f"{self.node_id} hands in")
        super().restart(node_id)

    def rename(self, node_id: NodeId) -> None:
        self.listener.rename(node_id)
        super().rename(node_id)


class SimulatedNode(Listener, Wakeups):
    """One replica, running in ``process``. Its work takes time if it is given a ``processor``.
    The other keyword arguments are passed to the replica."""

    def __init__(
        self,
        setting: Environment,
        process: Process,
        *,
        node_id: NodeId,
        storage: Storage,
        clock: Clock,
        listener: Listener,
        server: Server | None = None,
        checks: Server | None = None,
        processor: Processor | None = None,
        keys: PresenterKeys | None = None,
    ) -> None:
        self.id: str = node_id
        self._listener = listener
        self.started = False
        self.process = process
        self.processor = processor or Processor(process)
        self._checks = setting.checks
        self._stopped = self._turn_planned = self._serve_planned = False
        self._alarm = math.inf
        self.led = (0, 0)
        self.storage = FaultyStorage(node_id, storage, process, setting.checks)
        if server is not None and server.replication == "active":
            checks = server
        self.replica: Replica = _Replica(
            node_id=node_id,
            storage=self.storage,
            clock=clock,
            listener=self,
            wakeups=self,
            server=server,
            checker=None
            if checks is None
            else Checker(checks, ChecksumVerifier(lies=setting.liar)),
            settings=setting.settings,
            machine=CheckedMachine(setting, self),
            compact_entries=setting.compact_entries,
            keys=keys,
        )
        self.applied_upto = self.replica.node.applied_index
        self.seen_epoch = self.replica.epoch
        self._been: set[tuple[str, int]] = set()
        self.started = True

    def stop(self) -> None:
        """End the replica, although its process lives on."""
        self._stopped = True

    def rename(self, node_id: str) -> None:
        """The replica is about to carry on under this id, with the same log."""
        self.process.world.counts["resignations"] += 1
        self.process.world.say(f"{self.id} resigns, and is {node_id} from now on")
        self._checks.record_rename(self.id, node_id, self.replica.epoch)
        self.id = self.storage.node = node_id

    def begins(self, epoch: int, node_id: NodeId, *, resumes: bool = False) -> None:
        if (node_id, epoch) in self._been and not resumes:
            raise Violation(
                "election safety",
                f"{node_id} comes back to epoch {epoch} without what it had promised there",
            )
        self._been |= {(self.id, self.replica.epoch), (node_id, epoch)}
        self.id = self.storage.node = node_id
        if node_id.startswith("bridge"):
            self._checks.bridge_enters(epoch)
        self.process.world.say(f"{node_id} goes to epoch {epoch}")
        self.process.world.counts["epochs entered"] += 1

    # --- what the replica touches -----------------------------------------------------------

    def send(self, frame: frames.Frame) -> None:
        self.process.reach("send")
        mute = self.process.world.mute
        if mute is None or not mute(self):
            self._listener.send(frame)

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        self.processor.charge(ENTRY)
        self.process.reach("applied")
        self._listener.on_applied(index, effects)
        self.process.reach("released")

    def on_restored(self) -> None:
        self.process.reach("restored")
        self._listener.on_restored()

    def status(self, status: NodeStatus) -> None:
        self._listener.status(status)

    def on_refused(self, sender: str, error: FrameError) -> None:
        raise Violation("honest words count", f"{self.id} refused what {sender} sent: {error}")

    def handler_begins(self, forward: frames.Forward) -> None:
        self._listener.handler_begins(forward)
        self.processor.charge(REQUEST)

    def handler_ended(self) -> None:
        self._listener.handler_ended()

    # --- turns ------------------------------------------------------------------------------

    def need_turn(self) -> None:
        """Schedule a turn, unless one is pending."""
        if not self._turn_planned:
            self._turn_planned = True
            self.processor.wake_task(self._turn)

    def _turn(self) -> None:
        self._turn_planned = False
        if self._stopped:
            return
        self.processor.charge(CONSENSUS)
        try:
            self.replica.turn()
        finally:
            self._checks.after_turn(self)
        self._set_alarm()

    def _set_alarm(self) -> None:
        """Schedule a turn for the replica's next deadline."""
        due = self.replica.next_deadline() + self.process.lag + ROUNDING
        if due < self._alarm:
            self._alarm = due
            self.process.world.at(due, self.processor.add_callback, self._ring, due)

    def _ring(self, due: float) -> None:
        if due != self._alarm:
            return  # an earlier one was set since
        self._alarm = math.inf
        if self.replica.next_deadline() > self.processor.monotonic():
            self._set_alarm()
        elif self.processor.slowness:
            self.need_turn()  # the driver's timer only wakes its task
        elif not self._turn_planned:
            self._turn()

    def need_serving(self) -> None:
        if not self._serve_planned:
            self._serve_planned = True
            self.processor.wake_task(self._serve)

    def _serve(self) -> None:
        self._serve_planned = False
        for _ in range(REQUESTS_PER_TURN):
            if self._stopped or not self._serve_one():
                return
        self.need_serving()

    def _serve_one(self) -> bool:
        call = self.replica.runner.serve_one()
        try:
            call.send(None)
        except StopIteration as done:
            return bool(done.value)
        call.close()
        raise NotImplementedError(
            "The app's handler waits for something. The simulator has no time that passes while a "
            "handler runs; it takes only handlers that return at once."
        )


def clock_of(process: Process) -> Clock:
    """The process's clocks and randomness, as a replica's :class:`Clock`."""
    return Clock(monotonic=process.monotonic, wall=process.wall, jitter=process.world.random.random)
