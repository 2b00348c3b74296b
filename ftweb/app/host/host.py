"""The host: runs the app's handlers while this node leads.

A host begins when a new leader has applied its whole log, and ends when it stops leading. It keeps
a *head*: the state, the sessions and the agenda as they will be once all the commands it has
returned are applied.

- Requests run one at a time, in the order of the calls to :meth:`Host.handle`. A client's requests
  run in serial order: one that arrives early waits (:meth:`Host.next`). Replayed requests keep
  their original order across clients, since each names its predecessor.
- A handler changes the head state in place, and a request that fails is undone there. The state is
  copied only once, when the host begins.
- The head sessions take the same steps as the replicas' will, with the same time stamps, so both
  decide alike about a request. That is why the commands from :meth:`Host.handle` must be proposed
  at once, in order, and without others between them. If that fails, or the node stops leading, the
  host is thrown away.
- Every answer goes through the log, errors included. For a request whose reply is already in the
  log :meth:`Host.handle` returns None: applying that entry releases the reply, and a replica that
  has applied it can look it up (:meth:`ftweb.app.machine.machine.Machine.reply_for`).
- An HTTP route begins its request by itself, when it first uses the state (:meth:`Host.reserve`).
- Jobs and presence run between requests (:meth:`Host.run_due`), on the same head.
- A host without the presenter's keys cannot run a sealed request, or one that needs a private
  place. It refuses a student's. A presenter's or a replayed one gets no answer, so it is repeated
  until a presenter's tab hosts. If none does in time, it refuses a presenter's too.
- Once all commands are applied, the head equals the committed state (:meth:`Host.assert_in_step`).
"""

from __future__ import annotations

import asyncio
import operator
import random
from collections import deque
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, Final

import msgspec

from ftweb.app import commands
from ftweb.app.api.server import HTTP_CLIENT, Server
from ftweb.app.api.transaction import SEEDS, Transaction
from ftweb.app.commands import Command, Run
from ftweb.app.disk.head import DiskHead
from ftweb.app.host import results
from ftweb.app.host.arrivals import Arrivals
from ftweb.app.host.executor import Executor
from ftweb.app.host.postponed import Postponed
from ftweb.app.host.state_copy import GradualCopy
from ftweb.app.machine.agenda import Agenda
from ftweb.app.machine.machine import Machine
from ftweb.app.machine.sessions import ACKNOWLEDGED, EXPIRED, CachedReply, RequestStatus
from ftweb.app.machine.vault import PresenterKeys
from ftweb.app.state import payload
from ftweb.app.state.placeholder import PrivateDataNeeded
from ftweb.app.state.private import Places
from ftweb.errors import AppLoadError, FtwebError
from ftweb.limits import (
    EARLY_REQUESTS,
    HANDLER_SECONDS,
    PRESENTER_WAIT_SECONDS,
    SESSION_SECONDS,
)
from ftweb.protocol import frames
from ftweb.protocol.frames import Failure, Forward
from ftweb.protocol.sealed import is_sealed, open_message
from ftweb.raft.types import Index, Json

RUNS_AT_ONCE: Final = 256
RUNS_MILLISECONDS: Final = 50
"""Runs give way to consensus after so many, or after this long."""


class Host:
    """Runs the app on the leader.

    Args:
        server: the app, with a handler.
        machine: this node's state machine, with the whole log applied.
        clock: wall clock, milliseconds since 1970.
        chance: returns numbers in [0, 1), for the seeds of ``server.random``.
        on_begin: called before each handler run, so that a watchdog can end it.
        on_end: called after it.
        on_wait: called again and again while a handler only waits: the watchdog must not end it.
        on_hashed: gets a request that has waited for a password's hash, to be run again.
        seconds: the timeout for asynchronous handlers. Only a watchdog can end synchronous ones.
        state_bytes: the largest state, in place of the app's limit; tests pass a small one.
        copy: a whole copy of the machine's state, if one was made beforehand.
        keys: those of a presenter's tab.

    Attributes:
        needs_presenter: a request has been left for a presenter's tab. Its reader clears it.

    Raises:
        AppLoadError: the state is of another version than the app.
    """

    def __init__(
        self,
        server: Server,
        machine: Machine,
        *,
        clock: Callable[[], float],
        chance: Callable[[], float] = random.random,
        on_begin: Callable[[Forward], None] | None = None,
        on_end: Callable[[], None] | None = None,
        on_wait: Callable[[Forward], None] | None = None,
        on_hashed: Callable[[Forward], None] = lambda _: None,
        seconds: float = HANDLER_SECONDS,
        state_bytes: int | None = None,
        copy: GradualCopy | None = None,
        keys: PresenterKeys | None = None,
    ) -> None:
        if machine.version != server.version:
            raise AppLoadError(
                f"This tab has version {server.version} of the app, and the data has version "
                f"{machine.version}. Start every bridge again, with the newer app.",
                code="data_too_new" if machine.version > server.version else "upgrade_failed",
            )
        self._machine = machine
        self._clock = clock
        self._chance = chance
        self._executor = Executor(
            server,
            machine,
            on_begin=on_begin,
            on_end=on_end,
            on_wait=on_wait,
            seconds=seconds,
            state_bytes=state_bytes,
            at=max(machine.clock, int(clock())),
            copy=copy,
            keys=keys,
        )
        self._keys = keys
        self.needs_presenter = False
        self._waiting_since: dict[str, int] = {}
        """When this host first left a request unanswered, by the presenter's client id."""
        self._postponed = Postponed(self._executor, on_hashed)
        self._sessions = machine.sessions.copy()
        self._agenda = machine.agenda.copy()
        self._arrivals = Arrivals(self._agenda)
        self._pending: deque[Command] = deque()
        """Commands that were handed out and are not yet applied."""
        self._placeholder: Index = 0
        """A new session has a negative number until its log index is known."""
        self._opening: deque[Index] = deque()
        """These numbers, one for each pending ``open``."""
        self._early: dict[tuple[str, int], Forward] = {}
        """Early requests, keyed by the client id and serial that they wait for."""
        self._lock = asyncio.Lock()
        self._reserved: Transaction | None = None
        self._ahead = max(0, machine.clock - int(clock()))
        """How far the shared clock is ahead of ours. Added to every time stamp."""
        self._latest = machine.clock
        self.reload_app(server)

    def reload_app(self, server: Server) -> None:
        """Run this version of the app from the next request on."""
        self._executor.use(server)
        self._is_set_up = self._agenda.is_set_up(server.hooks.setup(0))
        server.follow(self._machine, self.now)

    @property
    def disk(self) -> DiskHead | None:
        """The head of the app's databases and files, if it has any."""
        return self._executor.disk

    @property
    def pending(self) -> int:
        """Commands handed out and not yet applied."""
        return len(self._pending)

    @property
    def busy(self) -> bool:
        """Whether a transaction is open."""
        return self._lock.locked() or self._reserved is not None

    def reserve(self, forward: Forward) -> Transaction:
        """Open a request's transaction ahead of :meth:`run`, which must get that request next."""
        assert not self.busy
        self._reserved = _begin_transaction(
            forward, self._executor.state, self._agenda, self.now(), self._chance
        )
        self._reserved.disk = self.disk  # its route is the user already
        return self._reserved

    async def handle(self, forward: Forward) -> dict[str, Any] | None:
        """Handle a request, or the opening of a session (``serial`` 0).

        Returns:
            The command to propose, at once; None if the log holds it already, or if it has to wait.
        """
        command = await self.run(forward)
        return None if command is None else commands.to_json(command)

    async def run(self, forward: Forward) -> Command | None:
        """The same as :meth:`handle`, without turning the command into JSON."""
        async with self._lock:
            if forward.presence is not None:
                self._arrivals.report(forward.presence)
                return None
            if forward.saved is not None:
                return self._make_archived_command(forward.saved)
            if forward.tokens is not None:
                return self._note_tokens(forward.tokens)
            if forward.serial == 0:
                return self._open_session(forward.source.client_id)
            try:
                return await self._handle_request(forward)
            finally:
                reserved, self._reserved = self._reserved, None
                if reserved is not None and reserved.running:  # its session has refused it
                    self._executor.undo(reserved)

    async def dry_run(
        self, forward: Forward, *, at: int, seed: int, opened: Json = None
    ) -> commands.Request:
        """Compute a request's result on the machine's state, then undo its changes.

        For :mod:`ftweb.app.host.rerun`. A host that does this has no head, and must not handle
        requests. ``opened`` is the message of a sealed request.
        """
        transaction = _begin_transaction(
            forward, self._machine.state, self._machine.agenda, at, seed
        )
        transaction.opened = opened
        try:
            return await self._executor.request(forward, at, transaction)
        finally:
            transaction.recorder.rollback()
            transaction.close()

    def next(self, handled: Forward) -> Forward | None:
        """Return the request that was waiting for this one, if any."""
        key = handled.source.client_id, handled.serial
        waiting = self._early.get(key)
        if waiting is not None and waiting.after is not None and self._find_predecessor(waiting):
            return None  # otherwise two requests that name each other would loop forever
        return self._early.pop(key, None)

    def applied(self, index: Index, data: Command | Json) -> list[Forward]:
        """Call this for each command, after ``Machine.apply``.

        Returns:
            The requests that were waiting for this entry to give their session its number.

        Raises:
            FtwebError: it is not the next command that this host produced. Somebody else has
                appended to the log, so the host must be discarded.
        """
        command = commands.parse(data)
        if type(command) is commands.Piece:
            return []
        expected = self._pending.popleft() if self._pending else None
        if expected is not command and (
            expected is None or results.identify(expected) != results.identify(command)
        ):
            raise FtwebError(
                f"Entry {index} ({command.__struct_config__.tag}) is not what this host handed out"
                " next.",
                code="not_leader",
            )
        if type(command) is not commands.Open:
            return []
        number = self._opening.popleft()
        if self._sessions.number_of(command.client_id) == number:
            self._sessions.renumber(command.client_id, index)
        waiting = sorted(key for key in self._early if key[0] == command.client_id)
        return [self._early.pop(key) for key in waiting]

    def assert_in_step(self) -> None:
        """With nothing pending, head and committed copy must be equal. For tests: it is slow.

        Raises:
            AssertionError: they are not.
        """
        assert not self._pending, f"{len(self._pending)} commands are pending"
        committed = payload.encode(self._machine.state)
        assert payload.encode(self._executor.state) == committed, "head state differs"
        assert self._sessions.to_json() == self._machine.sessions.to_json(), "sessions differ"
        assert self._agenda.to_json() == self._machine.agenda.to_json(), "agendas differ"
        assert not self.disk or self.disk.disk.files == self._machine.disk.files, "disks differ"
        assert self._executor.bytes >= len(committed), "the bound of the state's size is too low"

    def stamp(self, command: commands.Bridges) -> commands.Bridges:
        """Give a ``bridges`` command its time. The result must be proposed at once."""
        command = msgspec.structs.replace(command, at=self.now())
        self._sessions.advance(command.at)
        self._pending.append(command)
        return command

    def correct_clock(self, at: int) -> commands.SetClock | None:
        """Build a ``clock`` command to propose at once, if the shared clock is far ahead."""
        before = self._sessions.clock
        if not self._sessions.correct_clock(at):
            return None
        self._agenda.put_back(before - self._sessions.clock)
        self._arrivals.on_clock_put_back()
        self._ahead, self._latest = at - int(self._clock()), self._sessions.clock
        self._pending.append(command := commands.SetClock(at=at))
        return command

    def _make_archived_command(self, saved: frames.ArchiveFile) -> commands.Archived | None:
        if (command := self._executor.archive(saved, self.now())) is None:
            return None
        self._pending.append(command)
        self._sessions.advance(command.at)
        return command

    def _note_tokens(self, seen: dict[str, str]) -> commands.Tokens | None:
        if self.disk is None:
            return None
        self._pending.append(command := commands.Tokens(at=self.now(), seen=seen))
        self._sessions.advance(command.at)
        return command

    # --- sessions -----------------------------------------------------------------------------

    def _open_session(self, client_id: str) -> commands.Open | None:
        if client_id in self._sessions:
            return None
        command = commands.Open(client_id=client_id, at=self.now())
        self._placeholder -= 1
        self._sessions.advance(command.at)
        self._sessions.open(client_id, self._placeholder)
        self._opening.append(self._placeholder)
        self._pending.append(command)
        return command

    def clock_moved(self, by: int) -> None:
        """Allow for a correction of ``clock``. Time goes on evenly, unless that overtakes it."""
        self._ahead = max(min(0, self._ahead), self._ahead - by)

    def now(self) -> int:
        """The shared clock, in milliseconds since 1970."""
        now = int(self._clock()) + self._ahead
        if now < self._latest:  # our clock was put back; waiting for it would hold up all jobs
            self._ahead, now = self._ahead + self._latest - now, self._latest
        self._latest = now
        return min(now, payload.SAFE_INTEGER)  # a host that lied may have gone right up to it

    # --- requests -----------------------------------------------------------------------------

    async def _handle_request(self, forward: Forward) -> commands.Request | None:
        client_id, session, serial = forward.source.client_id, forward.session, forward.serial
        number = self._sessions.number_of(client_id)
        if number is not None and number < 0 and session > self._machine.applied_index:
            # Its bridge has counted the session as committed before this node has.
            self._hold(forward, (client_id, serial - 1))
            return None
        adopt = not self._sessions.knows(client_id, session) and self._machine.lineage.is_foreign(
            session, self._machine.applied_index
        )
        replay = forward.replay is not None
        status_now = self._sessions.classify(client_id, session, serial, adopt=adopt, replay=replay)
        if status_now is RequestStatus.REPLIED and not (adopt or self._reply_has_changed(forward)):
            return None
        at = self.now()
        status = self._sessions.classify(
            client_id, session, serial, at=at, adopt=adopt, replay=replay
        )
        if status is not RequestStatus.NEW:
            if (commands.Request, client_id, session, serial) in map(
                results.identify, self._pending
            ):
                return None  # its refusal is already pending
            error = EXPIRED if status is RequestStatus.EXPIRED else ACKNOWLEDGED
            command = results.refusal(forward, at, error)
            return self._record_pending(forward, command, adopt=adopt, status=status)
        if (awaited := self._find_predecessor(forward)) is not None:
            self._hold(forward, awaited)
            return None
        if self._is_forged(forward):
            return None
        if self._agenda.leave_after and self._waits_for_join(forward):
            return None
        transaction = self._reserved or _begin_transaction(
            forward, self._executor.state, self._agenda, at, self._chance
        )
        runs = self._executor if self._executor.server.hasher is None else self._postponed
        try:
            if is_sealed(forward.payload) and forward.refuse is None:
                transaction.opened = self._open_message(forward)
            done = await runs.request(forward, at, transaction)
        except PrivateDataNeeded:
            done = self._leave_to_presenter(forward, at)
        if done is None:
            return None
        self._agenda.schedule(done.scheduled, done.cancelled)
        if done.regrouped:
            self._agenda.groups.apply(done.regrouped)
        return self._record_pending(forward, done, adopt=adopt, status=status)

    def _is_forged(self, forward: Forward) -> bool:
        """Whether somebody poses as a presenter to get at private data, while no bridge checks."""
        if self._keys is None or not (forward.source.presenter and Places(self._executor.state)):
            return False
        return not self._keys.is_signed(forward, self._machine.guid)

    def _leave_to_presenter(self, forward: Forward, at: int) -> commands.Request | None:
        """Ask for a presenter's tab as host. Return a refusal if the request is not to wait."""
        self.needs_presenter = True
        if forward.replay is not None:
            return None  # it has been confirmed
        if forward.source.presenter:
            since = self._waiting_since.setdefault(forward.source.client_id, at)
            if at - since < 1000 * PRESENTER_WAIT_SECONDS:
                return None
        return results.refusal(forward, at, results.NEEDS_PRESENTER)

    def _open_message(self, forward: Forward) -> Json:
        if self._keys is None:
            raise PrivateDataNeeded
        return open_message(forward.payload, forward.source.client_id, self._keys.open_request)

    def _hold(self, forward: Forward, awaited: tuple[str, int]) -> None:
        self._early[awaited] = forward
        if len(self._early) > EARLY_REQUESTS:
            del self._early[next(iter(self._early))]  # its client will retry

    def _waits_for_join(self, forward: Forward) -> bool:
        is_device = not forward.source.client_id.startswith(HTTP_CLIENT)
        return is_device and self._arrivals.hold_until_joined(forward)

    def _find_predecessor(self, forward: Forward) -> tuple[str, int] | None:
        """Return the client id and serial of a request that has yet to run before this one."""
        client_id, serial, after = forward.source.client_id, forward.serial, forward.after
        if forward.replay is None:
            follows = self._sessions.follows(client_id, serial, forward.acknowledged)
            return None if follows else (client_id, serial - 1)
        if after is None:
            return None
        foreign = self._machine.lineage.is_foreign(after.session, self._machine.applied_index)
        status = self._sessions.classify(
            after.client_id, after.session, after.serial, adopt=foreign, replay=True
        )
        return (after.client_id, after.serial) if status is RequestStatus.NEW else None

    def _reply_has_changed(self, forward: Forward) -> bool:
        """Whether the cached reply differs from the one given in the other epoch."""
        cached = self._sessions.cached_reply(forward.source.client_id, forward.serial)
        return results.differs(forward, cached)

    def _record_pending(
        self, forward: Forward, command: commands.Request, *, adopt: bool, status: RequestStatus
    ) -> commands.Request:
        """Update the head's sessions as applying the command will, and mark it as pending."""
        replay = forward.replay is not None
        if adopt or replay:
            first = _first_accepted_at(forward, command.at)
            command = msgspec.structs.replace(command, adopt=adopt, replay=replay, accepted=first)
        answer = self._sessions.answer(
            client_id=command.client_id,
            session=command.session,
            serial=command.serial,
            acknowledged=command.acknowledged,
            at=command.at,
            cached=CachedReply(payload=command.reply, error=command.error),
            adopt=adopt,
            replay=replay,
        )
        if status is not RequestStatus.ACKNOWLEDGED and results.differs(forward, answer):
            command = msgspec.structs.replace(command, outcome=True)
        self._pending.append(command)
        return command

    # --- jobs and presence ----------------------------------------------------------------------

    @property
    def due(self) -> int | None:
        """When :meth:`run_due` has something to do, by the shared clock; None for never."""
        if not self._is_set_up:
            return 0
        job, batch = self._agenda.first, self._arrivals.due
        if job is None or batch is None:
            return batch if job is None else job.due
        return min(job.due, batch)

    async def run_due(self, until: int, give_up: Mapping[str, Failure]) -> list[Command]:
        """Run the first jobs, arrivals and departures that were due by the time ``until``.

        Args:
            give_up: by the run's id, the errors to log instead of calling the function.

        Returns:
            The commands to propose, at once and in order.
        """
        async with self._lock:
            at = self.now()
            new_commands: list[Command] = []
            if not self._is_set_up:
                self._agenda.set_up(setup := self._executor.server.hooks.setup(at))
                self._is_set_up = True
                new_commands.append(setup)
            runs: list[Run] = []
            while len(runs) < RUNS_AT_ONCE and self.now() - at < RUNS_MILLISECONDS:
                if (run := self._next_run(until, at)) is None:
                    break
                transaction = _begin_transaction(
                    run, self._executor.state, self._agenda, at, self._chance
                )
                runs.append(await self._executor.perform(run, transaction, give_up.get(run.id)))
            new_commands += results.entries(runs, at)
            if new_commands:
                self._sessions.advance(at)
                self._pending += new_commands
            return new_commands

    def release_held_requests(self) -> list[Forward]:
        """Remove and return the requests that were waiting for their device's ``on_join``."""
        return self._arrivals.release()

    async def dry_runs(self, logged: commands.Runs) -> list[Run]:
        """As :meth:`dry_run`, for runs. The result ends before the first that is not due."""
        state, agenda, at = self._machine.state, self._machine.agenda.copy(), logged.at
        runs: list[Run] = []
        transactions: list[Transaction] = []
        try:
            for run in logged.runs:
                if not agenda.allows(run, at):
                    break
                asked = Run(
                    kind=run.kind, key=run.key, client_id=run.client_id, presenter=run.presenter
                )
                transactions.append(_begin_transaction(asked, state, agenda, at, run.seed or 0))
                runs.append(await self._executor.perform(asked, transactions[-1], None))
                state = transactions[-1].recorder.root
        finally:
            for transaction in reversed(transactions):
                transaction.recorder.rollback()
                transaction.close()
        return runs

    def _next_run(self, until: int, at: int) -> Run | None:
        job, batch = self._agenda.first, self._arrivals.due
        if job is not None and job.due <= min(until, at):
            return Run(kind="job", key=job.id)
        return self._arrivals.take(at) if batch is not None and batch <= until else None


def _begin_transaction(
    cause: Forward | Run, state: Json, agenda: Agenda, at: int, chance: Callable[[], float] | int
) -> Transaction:
    """Return a transaction for a request or a run. ``chance`` may be a logged seed."""
    draw = partial(operator.truediv, chance, SEEDS) if isinstance(chance, int) else chance
    origin: tuple[object, ...]
    if isinstance(cause, Forward):
        request, origin = cause.payload, (cause.source.client_id, cause.session, cause.serial)
    else:  # timers, arrivals and departures recur, so they need their time
        once = cause.kind == "job" and agenda.is_scheduled(cause.key)
        request, origin = None, (cause.id, 0 if once else at)
    transaction = Transaction(state, request, at=at, chance=draw, agenda=agenda, origin=origin)
    if isinstance(cause, Forward):
        transaction.accepted = _first_accepted_at(cause, at) or at
    return transaction


def _first_accepted_at(forward: Forward, at: int) -> int:
    """Return when a replayed request was first accepted; 0 for any other request.

    The other side's clock may have been ahead. Cutting that off would spoil the time between two
    requests, so a time in the future is allowed. But a phone may name any time, so it is bounded.
    """
    return 0 if forward.replay is None else min(forward.replay.at, at + 1000 * SESSION_SECONDS)
