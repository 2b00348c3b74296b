"""Runs the requests of a log again, and compares the results with the logged ones.

- A handler gets what it got on the host: the state before the entry, the request, its sender as the
  proof names it, and the entry's time and seed. It must produce the same change, messages, reply
  and error. Another patch with the same effect is the same change.
- The entry is then applied as it was logged. So one wrong entry does not invalidate later ones.
- Some results cannot be checked, and are reported as such. A timeout depends on the machine. A
  replayed refusal was decided on another state. The log keeps only a part of an HTTP request.
- Jobs, ``on_join`` and ``on_leave`` are checked in the same way, and a job must have been the next
  one due. Who has come or gone is the host's word.
- A host may log a request whose handler never returns. So a run is ended after RERUN_SECONDS.
"""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from itertools import zip_longest
from typing import Final

from msgspec.structs import replace

from ftweb.app import commands
from ftweb.app.api.server import HTTP_CLIENT, Server
from ftweb.app.disk.diskless import DirectoryComparer
from ftweb.app.host import results
from ftweb.app.host.calls import FOR_PRESENTERS
from ftweb.app.host.host import Host
from ftweb.app.host.provenance import ProofVerifier, verified_sender
from ftweb.app.host.time_limit import TimeLimit, TooLong
from ftweb.app.machine import trust
from ftweb.app.machine.agenda import GIVEN_UP
from ftweb.app.machine.machine import Machine
from ftweb.app.machine.sessions import RequestStatus
from ftweb.app.state import patch, payload
from ftweb.app.state.view import MINE, OURS, PARTS, SHARES
from ftweb.errors import CODES, FrameError
from ftweb.limits import RERUN_SECONDS
from ftweb.protocol.frames import EarlierReply, Failure, Forward, Source
from ftweb.raft.types import Index, Json, Record

_EFFECTS: Final = ("change", "outbox", "scheduled", "cancelled")

_PLACES: Final = {
    "error": "the error that it ends with",
    "outbox": "the messages that it sends",
    "scheduled": "the jobs that it schedules",
    "cancelled": "the jobs that it cancels",
    "regrouped": "its changes to groups",
    "writes": "what it writes",
}

type _Result = commands.Request | commands.Run

_LOST_WRITE: Final = "not_replicated"

_HAS_DISK: Final = "apps with a database or a folder are not covered"

TOO_LONG: Final = f"its handler does not return within {RERUN_SECONDS:g} s"

_FULL: Final = Failure(code="too_many_helpers", message=CODES["too_many_helpers"])


class UnconfirmedResult(Record, frozen=True, kw_only=True):
    """A logged request or run whose result was not confirmed."""

    index: Index
    command: commands.Request | commands.Run | None
    """None if the entry as a whole is wrong."""
    wrong: bool
    """False: it could not be checked."""
    reason: str
    """Never quotes the state, which may be hidden."""
    own: commands.Request | commands.Run | None = None
    """What the app's code has given here, if the finding is that the logged result differs."""

    def __str__(self) -> str:
        if not isinstance(self.command, commands.Request):
            run = "" if self.command is None else f" ({self.command.kind})"
            return f"entry {self.index}{run}: {self.reason}"
        request = self.command.request
        kind = request.get("type") if isinstance(request, dict) else None
        named = f" (type {kind!a:.40})" if isinstance(kind, str) else ""
        return f"entry {self.index}{named}: {self.reason}"


type OnFinding = Callable[[Rerun, commands.Command, UnconfirmedResult], Awaitable[None]]


class Rerun:
    """Checks and applies log entries in order.

    Args:
        server: the app.
        machine: the state before the first entry. Entries are applied to it.
        verifier: identifies each request's sender.
        is_timed: False is faster, for requests that are known to end.
    """

    def __init__(
        self, server: Server, machine: Machine, verifier: ProofVerifier, *, is_timed: bool = True
    ) -> None:
        self._is_timed = is_timed
        self._server = server
        self.machine = machine
        self._verifier = verifier
        self._host: Host | None = None

    def with_machine(self, machine: Machine) -> Rerun:
        """Return a checker of the same app for another machine."""
        return Rerun(self._server, machine, self._verifier)

    async def apply(
        self, index: Index, data: Json, on_finding: OnFinding | None = None
    ) -> UnconfirmedResult | None:
        """Check a command, then apply it. Suspends only where an asynchronous handler does.

        Args:
            on_finding: awaited between the two, if there is a finding.

        Raises:
            FrameError: the command is invalid or out of place.
        """
        command = commands.parse(data)
        if type(command) is commands.SetClock and self._server.replication == "active":
            raise FrameError(f"Entry {index} puts the clock back, which only the bridge may do.")
        finding = await self.check(index, command)
        if finding is not None and on_finding is not None:
            await on_finding(self, command, finding)
        self.machine.apply(index, command)
        return finding

    async def check(self, index: Index, command: commands.Command) -> UnconfirmedResult | None:
        """Check the command that is to be applied next."""
        finding = None
        if type(command) is commands.Request:
            with self._watch_files(command):
                finding = await self._check_request(index, command)
        elif type(command) is commands.Runs:
            with self._watch_files(command):
                finding = await self._check_runs(index, command)
        elif type(command) is commands.Setup and not self._is_apps_setup(command):
            reason = "its timers or its leave_after are not the app's"
            finding = UnconfirmedResult(index=index, command=None, wrong=True, reason=reason)
        elif type(command) is commands.Replace:
            reason = "it replaces the data, as a migration or an edit does"
            finding = UnconfirmedResult(index=index, command=None, wrong=False, reason=reason)
        if finding is not None:
            self._host = None  # its estimate of the state's size is now stale
        return finding

    async def recompute(self, logged: commands.Command) -> commands.Command | None:
        """Return a command as the app's code gives it on this machine; None if it is forged.

        The time and the seed are the log's, and so is the word that a request was given up.

        Raises:
            TooLong: a handler does not return.
        """
        at = max(logged.at, self.machine.clock)
        match logged:
            case commands.Setup():
                return self._server.hooks.setup(at)
            case commands.Runs() if not self._server.has_disk:
                with self._watch_files(logged):
                    return await self._recompute_runs(logged, at)
            case commands.Request() if not self._server.has_disk:
                with self._watch_files(logged):
                    return await self._recompute_request(logged, at)
        return logged

    @contextmanager
    def _watch_files(self, logged: commands.Command) -> Iterator[None]:
        """Have a write to a file fail here too, if the log says that one has failed on the host."""
        server, guard = self._server, self._server.guard
        codes = (one.error.code for one in commands.results(logged) if one.error is not None)
        if guard is None and server.directory is not None and _LOST_WRITE in codes:
            server.guard = DirectoryComparer(server.directory)
        try:
            yield
        finally:
            server.guard = guard

    async def _recompute_request(
        self, logged: commands.Request, at: int
    ) -> commands.Request | None:
        machine, error = self.machine, logged.error
        source = verified_sender(logged, self._verifier)
        is_foreign = machine.lineage.is_foreign(logged.session, machine.applied_index)
        if source is None or (logged.adopt and not is_foreign):
            return None
        is_new = machine.status_of(logged) is RequestStatus.NEW
        if not is_new or logged.client_id.startswith(HTTP_CLIENT):
            return logged
        forward = _to_forward(logged, source)
        if error is not None and (logged.replay or error.ftweb_code in GIVEN_UP):
            own = results.refusal(forward, at, error)
        else:
            seed, opened = logged.seed or 0, logged.opened
            own = await self._dry_host().dry_run(forward, at=at, seed=seed, opened=opened)
        return replace(own, adopt=logged.adopt, replay=logged.replay, accepted=logged.accepted)

    async def _recompute_runs(self, logged: commands.Runs, at: int) -> commands.Runs:
        """This machine may lack some of the logged jobs, and may have others that come first."""
        agenda, asked = self.machine.agenda, list[commands.Run]()
        waiting = [job.id for job in agenda.jobs]
        for run in logged.runs:
            if run.error is not None and run.error.ftweb_code in GIVEN_UP:
                bare = commands.Run(kind=run.kind, key=run.key, client_id=run.client_id)
                return commands.Runs(at=at, runs=[replace(bare, error=run.error)])
            if run.kind != "job":
                asked += [run] * agenda.allows(run, at)
            elif run.key in waiting:
                place = waiting.index(run.key)
                asked += [*(commands.Run(kind="job", key=key) for key in waiting[:place]), run]
                del waiting[: place + 1]
        own = await self._dry_host().dry_runs(commands.Runs(at=at, runs=asked))
        return commands.Runs(at=at, runs=own)

    def _is_apps_setup(self, setup: commands.Setup) -> bool:
        return setup == self._server.hooks.setup(max(setup.at, self.machine.clock))

    async def _check_request(
        self, index: Index, command: commands.Request
    ) -> UnconfirmedResult | None:
        def report(
            reason: str, *, wrong: bool = True, own: commands.Request | None = None
        ) -> UnconfirmedResult:
            return UnconfirmedResult(
                index=index, command=command, wrong=wrong, reason=reason, own=own
            )

        machine, error = self.machine, command.error
        source = verified_sender(command, self._verifier)
        if source is None:
            return report("its sender never signed this request")
        if command.at < machine.clock:
            return report("its time goes back")
        if command.adopt and not machine.lineage.is_foreign(command.session, machine.applied_index):
            return report("it reopens a session")
        if machine.status_of(command) is not RequestStatus.NEW:
            return None  # replicas ignore its result
        if error is not None and (has_effect(command) or command.reply is not None):
            return report("it failed, and yet has an effect")
        if error == results.NEEDS_PRESENTER:
            return None  # its host could as well have ignored it, and any phone can cause this
        if error is not None and error.ftweb_code in GIVEN_UP:
            return report(f"the host gave it up ({error.code})", wrong=False)
        if error == _FULL and trust.read(command.request) is not None:
            return None  # it depends on how much the host had committed by then
        if command.client_id.startswith(HTTP_CLIENT) and self._server.web is not None:
            return report("it came over HTTP", wrong=False)
        if self._server.has_disk:
            return report(_HAS_DISK, wrong=False)
        reason, own = await self._compare(command, source)
        if reason is None:
            return None
        if command.replay and error is not None:
            return report("it was refused in another epoch", wrong=False)
        return report(reason, own=None if reason == TOO_LONG else own)

    async def _check_runs(self, index: Index, logged: commands.Runs) -> UnconfirmedResult | None:
        def report(
            run: commands.Run | None, reason: str, *, wrong: bool = True
        ) -> UnconfirmedResult:
            return UnconfirmedResult(index=index, command=run, wrong=wrong, reason=reason)

        if logged.at < self.machine.clock:
            return report(None, "its time goes back")
        for run in logged.runs:
            if run.error is not None and run.error.ftweb_code in GIVEN_UP:
                due = self.machine.agenda.allows(run, logged.at)
                if len(logged.runs) > 1 or has_effect(run) or not due:
                    return report(run, "it was given up, and yet its entry has an effect")
                return report(run, f"the host gave it up ({run.error.code})", wrong=False)
        if self._server.has_disk:
            return report(None, _HAS_DISK, wrong=False)
        try:
            own = await self._dry_host().dry_runs(logged)
        except TooLong:
            return report(logged.runs[0], TOO_LONG)
        earlier: patch.Patch = []
        for mine, run in zip_longest(own, logged.runs):
            if (
                reason := "it was not due"
                if mine is None
                else self._describe_difference(mine, run, earlier)
            ):
                return replace(report(run, reason), own=None if reason == TOO_LONG else mine)
            earlier += run.change
        return None

    def _dry_host(self) -> Host:
        if self._host is None:
            machine, limit = self.machine, TimeLimit(RERUN_SECONDS if self._is_timed else math.inf)
            self._host = Host(
                self._server,
                machine,
                clock=lambda: machine.clock,
                on_begin=limit.begin,
                on_end=limit.end,
            )
        return self._host

    async def _compare(
        self, logged: commands.Request, source: Source
    ) -> tuple[str | None, commands.Request | None]:
        """Return how the logged result differs, and the app's own."""
        forward = _to_forward(logged, source)
        try:
            own = await self._dry_host().dry_run(
                forward, at=logged.at, seed=logged.seed or 0, opened=logged.opened
            )
        except TooLong:
            return TOO_LONG, None
        return self._describe_difference(own, logged, []), own

    def _describe_difference(
        self, own: _Result, logged: _Result, earlier: patch.Patch
    ) -> str | None:
        """Return how a result differs from the logged one; None if it does not.

        ``earlier`` has the changes of the runs before it in the same entry.
        """
        if own.error is not None and own.error.ftweb_code in GIVEN_UP:
            return TOO_LONG
        if (part := self._find_differing_part(own, logged, earlier)) is None:
            return None
        what = f"{part} jobs are" if part in _EFFECTS[2:] else f"{part} is"
        return f"its {what} not what the app's code gives"

    def locate_difference(self, one: _Result, other: _Result) -> str:
        """Return where two results of the next call differ, as in ``reply[0]``; empty if nowhere.

        It may quote keys of the state.
        """
        if one.error == other.error == _FULL:
            return ""
        match self._find_differing_part(one, other, []):
            case None:
                return ""
            case "change":
                states = (patch.outcome(self.machine.state, it.change) for it in (one, other))
                return "state" + _find_path(*(payload.decode(text or b"0") for text in states))
            case "reply":
                return "reply" + _find_path(getattr(one, "reply", 0), getattr(other, "reply", 0))
            case part:
                return _PLACES[part]

    def _find_differing_part(
        self, own: _Result, logged: _Result, earlier: patch.Patch
    ) -> str | None:
        if self._comparable_error(
            None if own.error == _FULL else own.error
        ) != self._comparable_error(logged.error):
            return "error"
        for part in (*_EFFECTS, "regrouped", "writes", "reply"):
            mine, theirs = getattr(own, part, None), getattr(logged, part, None)
            if payload.encode(mine) != payload.encode(theirs):
                if part == "change" and self._has_same_effect(own.change, logged.change, earlier):
                    continue
                return part
        return None

    def _has_same_effect(self, own: patch.Patch, logged: patch.Patch, earlier: patch.Patch) -> bool:
        names = [(MINE, PARTS), (OURS, SHARES)][: 2 if self.machine.agenda.groups else 1]
        doubtful = (one for one in logged for pair in names if _may_mislead_pages(one, *pair))
        if any(operation not in own for operation in doubtful):
            return False
        state = self.machine.state
        return patch.outcome(state, earlier + own) == patch.outcome(state, earlier + logged)

    def _comparable_error(self, error: Failure | None) -> tuple[str, ...]:
        """Return the part of an error that must match: its code, and mostly its message."""
        if error is None:
            return ()
        # Python's messages vary between versions, but active hosts log only generic ones.
        varies = error.ftweb_code in FOR_PRESENTERS and self._server.replication != "active"
        return (error.code,) if varies or error.code == _LOST_WRITE else (error.code, error.message)


def is_rerun_in_class(audit: bool, replication: str, *, has_disk: bool) -> bool:
    """Return whether ``ftweb run`` runs an app's handlers again, so they must be repeatable."""
    return (audit or replication == "active") and not has_disk


def _find_path(one: Json, other: Json) -> str:
    """Return the subscripts that lead to the first place where two values differ."""
    members: list[tuple[object, Json, Json]] = []
    if isinstance(one, dict) and isinstance(other, dict) and list(one) == list(other):
        members = [(key, one[key], other[key]) for key in one]
    elif isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        members = list(zip(range(len(one)), one, other, strict=True))
    for key, mine, theirs in members:
        if not payload.same(mine, theirs):
            return f"[{key!r:.60}]{_find_path(mine, theirs)}"
    return ""


def _to_forward(logged: commands.Request, source: Source) -> Forward:
    return Forward(
        epoch=0,
        term=0,
        source=source,
        session=logged.session,
        serial=logged.serial,
        acknowledged=logged.acknowledged,
        payload=logged.request,
        proof=logged.proof,
        replay=EarlierReply(at=logged.accepted) if logged.replay else None,
    )


def _may_mislead_pages(operation: dict[str, Json], own: str, parts: str) -> bool:
    """Return whether an operation could leave the right state, but a wrong ``mine`` or ``ours`` on
    pages (:mod:`ftweb.app.state.view`)."""
    steps = operation["path"].split("/")
    return own in steps or (operation["op"] == "add" and steps[-1] == parts)


def has_effect(result: commands.Request | commands.Run) -> bool:
    """Return whether a result changes or sends anything."""
    return any(getattr(result, part) for part in (*_EFFECTS, "regrouped", "writes"))
