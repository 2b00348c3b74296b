"""Runs each handler of a log several times, as different devices would, and compares the results.

The runs and the comparison are those that check a class (:mod:`ftweb.app.host.rerun`).

- The app is imported twice. The *plain* copy is a host that has run everything so far. The *varied*
  one is another device (:mod:`.variation`). Both run each request.
- A handler's first calls get *thorough* trials. It runs a second time in the same copy, under
  each variation, and in a device that has just taken over.
- A handler that draws random numbers runs many times, since two draws are often alike.
- Each import has a fixed seed. If the app draws there, thorough trials use many more imports.
- Trials can miss a narrow window or a rare draw. So where a phone would be blamed, it is enough
  that the run has used the clock, random numbers, a hash, or a variable that the import has made
  from those. The order of a set is no such excuse, since varying it leaves nothing to luck.
- After a difference, one site is varied at a time, to find the line that is to blame.
"""

from __future__ import annotations

import inspect
import itertools
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterator
from pathlib import Path
from typing import Any, Final

import msgspec

from ftweb.app import Machine, Server, commands
from ftweb.app.api.hooks import Handler, name_of
from ftweb.app.host.rerun import Rerun
from ftweb.app.host.time_limit import TooLong
from ftweb.app.machine.agenda import GIVEN_UP
from ftweb.app.machine.sessions import RequestStatus
from ftweb.audit.repeating.app_copy import AppCopy, GlobalVariable
from ftweb.audit.repeating.entropy import TrialEntropy
from ftweb.audit.repeating.messages import (
    Cause,
    TrialRequest,
    UnrepeatableHandler,
    split_steps,
)
from ftweb.audit.repeating.seal import ProcessSeal
from ftweb.audit.repeating.variation import TURNS, SiteFilter, VariableSite, Variation
from ftweb.protocol.frames import Source
from ftweb.protocol.senders import split

THOROUGH_CALLS: Final = 3
"""How many calls of each handler get thorough trials, in one request for trials."""

ALL_CALLS: Final = 64
SAMPLE: Final = 10
"""After so many calls of a handler only every tenth is tried, so that a test of a hall is quick."""

DRAWS: Final = 40
"""Runs of a handler that draws random numbers. So many tosses of a coin are never all alike."""

IMPORTS: Final = 16
"""Imports of an app that draws random numbers in one, each with another seed."""

type _Step = commands.Request | commands.Runs
type _Result = commands.Request | commands.Run


class _GivenSenders:
    """Stands in for a verifier. The asking process has checked the signatures, if there are any."""

    def __init__(self, senders: dict[str, Source]) -> None:
        self._senders = senders

    def request(self, proof: str, *, session: int, serial: int, payload: Any) -> Source:
        return self._senders.get(proof) or split(proof).source


class HandlerTrials:
    """Tries the handlers of one version of an app.

    Args:
        load: imports the app in a folder.
        on_progress: called before each entry, for a watchdog.
    """

    def __init__(
        self,
        folder: Path,
        load: Callable[[Path], Server],
        on_progress: Callable[[], None],
        seal: ProcessSeal,
        entropy: TrialEntropy,
    ) -> None:
        self._folder, self._load, self._on_progress = folder, load, on_progress
        self._variation, self._seal, self._entropy = Variation(), seal, entropy
        self._redrawn: dict[int, AppCopy] = {}
        self._unsteady: list[GlobalVariable] | None = None
        self._reruns: dict[AppCopy, Rerun] = {}
        self._plain, self._varied = self._import(0), self._import_varied()
        self._is_used = False
        self._has_differed = False

    def _import(self, turn: int, only: SiteFilter | None = None, seed: int = 0) -> AppCopy:
        self._on_progress()
        with self._entropy.seed_block(seed):
            return AppCopy(self._folder, self._load, self._variation, turn, only)

    def _import_varied(self) -> AppCopy:
        return self._import(TURNS[0], seed=1)

    async def run(self, asked: TrialRequest) -> list[UnrepeatableHandler]:
        """Return the handlers that are not repeatable, each once."""
        is_stale = self._has_differed or asked.own or self._plain.list_changed_variables()
        if self._is_used and is_stale:
            self._plain, self._varied = self._import(0), self._import_varied()
            self._redrawn.clear()
        self._senders, self._is_used = _GivenSenders(asked.senders), True
        self._is_timed = asked.own is not None  # the others have ended in time before
        self._reruns.clear()
        machine = Machine()
        if asked.snapshot:
            machine.restore(asked.snapshot)
        found: dict[str, UnrepeatableHandler] = {}
        calls = Counter[str]()
        for index, data in asked.entries:
            self._on_progress()
            command = commands.parse(data)
            is_tried = index >= asked.first and machine.version == self._plain.server.version
            for before, step in split_steps(machine, command) if is_tried else ():
                if (handler := self._find_handler(before, step)) is None:
                    continue
                key = " ".join(map(str, self._locate(handler)))
                # One function may answer all types of messages.
                calls[kind := f"{key} {_read_type(step)}"] += 1
                if key not in found and (calls[kind] <= ALL_CALLS or calls[kind] % SAMPLE == 0):
                    is_thorough = calls[kind] <= THOROUGH_CALLS
                    if one := await self._try(before, step, handler, asked.own, is_thorough):
                        found[key] = one
            machine.apply(index, command)
        self._has_differed = bool(found)
        return list(found.values())

    def _find_handler(self, machine: Machine, step: _Step) -> Handler | None:
        server = self._plain.server
        if isinstance(step, commands.Request):
            is_new = machine.status_of(step) is RequestStatus.NEW
            return server.handler_for(step.client_id, step.request) if is_new else None
        run, job = step.runs[0], machine.agenda.first
        if not machine.agenda.allows(run, step.at):
            return None
        if run.kind == "job":
            return server.hooks.jobs.get(job.name) if job else None
        return server.hooks.presence.get(run.kind)

    def _locate(self, handler: Handler) -> tuple[str, str, int]:
        code = getattr(inspect.unwrap(handler), "__code__", None)
        file, line = (code.co_filename, code.co_firstlineno) if code else ("app.py", 1)
        return name_of(handler), self._plain.shorten_path(file), line

    # --- one call -----------------------------------------------------------------------------

    async def _try(
        self,
        machine: Machine,
        step: _Step,
        handler: Handler,
        own: _Step | None,
        is_thorough: bool,
    ) -> UnrepeatableHandler | None:
        (logged,) = commands.results(step)
        if isinstance(step, commands.Request) and step.error is not None:
            is_disputed = step.error.ftweb_code == "not_repeatable"
            step = msgspec.structs.replace(step, error=None) if is_disputed else step
        self._seal.act = ""
        if (first := await self._run(self._plain, machine, step)) is None:
            return None
        act, sites, rerun = self._seal.act, list(self._variation.sites), self._reruns[self._plain]
        # The words of a refusal explain no other difference, and `audit=True` ignores a request's.
        is_strict = self._plain.server.replication == "active" or type(step) is commands.Runs
        reads_errors = logged.error is not None and (own is not None or is_strict)

        def compare(other: _Result | None) -> str:
            if other is None or (first.error and other.error and not reads_errors):
                return ""
            return rerun.locate_difference(first, other)

        def report(cause: Cause, culprit: str, place: str = "") -> UnrepeatableHandler:
            name, file, line = self._locate(handler)
            return UnrepeatableHandler(
                name=name, file=file, line=line, place=place, cause=cause, culprit=culprit
            )

        unsealed = commands.results(own)[0] if own else logged
        if act and first.error and first.error.code != (unsealed.error and unsealed.error.code):
            return report("outside", act)
        async for other in self._run_again(machine, step, sites, is_thorough):
            if place := compare(other):
                return report(*await self._find_cause(machine, step, sites, compare), place)
        if own is None:  # otherwise it is enough that the run has used such a variable
            for copy in self._import_with_other_seeds() if is_thorough else ():
                if place := compare(await self._run(copy, machine, step)):
                    return report(*await self._find_cause(machine, step, sites, compare), place)
            return None
        place = compare(unsealed)
        if source := await self._find_source(machine, step, sites):
            return report(*source, place)
        if place:
            return report("outside", act) if act else report("unknown", "", place)
        return None

    async def _run_again(
        self, machine: Machine, step: _Step, sites: list[VariableSite], is_thorough: bool
    ) -> AsyncIterator[_Result | None]:
        if is_thorough and self._varied.list_changed_variables():
            self._varied = self._import_varied()
        self._varied.clear_caches()
        yield await self._run(self._varied, machine, step, TURNS[0])
        if is_thorough:
            yield await self._run(self._plain, machine, step, TURNS[1])
        # The varied copy's import was shifted too, so no time has passed for it.
        if any(site.cause == "clock" for site in sites):
            yield await self._run(self._plain, machine, step, TURNS[0])
        for _ in range(DRAWS if any(site.cause == "chance" for site in sites) else 0):
            yield await self._run(self._plain, machine, step)

    def _import_with_other_seeds(self) -> Iterator[AppCopy]:
        """Yield more copies if the import draws random numbers, since two are often alike."""
        if any(site.cause == "chance" for site in self._plain.import_sites):
            for seed in range(1, IMPORTS + 1):
                if seed not in self._redrawn:
                    self._redrawn[seed] = self._import(0, seed=seed)
                self._redrawn[seed].clear_caches()
                yield self._redrawn[seed]

    async def _run(
        self,
        copy: AppCopy,
        machine: Machine,
        step: _Step,
        turn: int = 0,
        only: SiteFilter | None = None,
    ) -> _Result | None:
        """Return a call's result; None if it has none, or takes too long."""
        if copy not in self._reruns or self._reruns[copy].machine is not machine:
            self._reruns[copy] = Rerun(copy.server, machine, self._senders, is_timed=self._is_timed)
        self._variation.begin(turn, only, step.at / 1000)
        try:
            with copy.activate():
                command = await self._reruns[copy].recompute(step)
        except TooLong:
            return None
        result = next(iter(commands.results(command)), None) if command else None
        return None if result and result.error and result.error.ftweb_code in GIVEN_UP else result

    # --- causes -------------------------------------------------------------------------------

    async def _find_cause(
        self,
        machine: Machine,
        step: _Step,
        sites: list[VariableSite],
        compare: Callable[[_Result | None], str],
    ) -> tuple[Cause, str]:
        """Return why two trials differ."""
        plain = self._plain
        draws = [site for site in sites if site.cause == "chance"]
        again = [await self._run(plain, machine, step) for _ in range(DRAWS if draws else 1)]
        if not any(map(compare, again)):
            for site, turn in itertools.product(sites, TURNS):
                if compare(await self._run(plain, machine, step, turn, site.__eq__)):
                    return self._blame(site)
        elif draws:
            return self._blame(draws[0])
        names = await self._list_names(machine, step)
        suspects: list[tuple[Cause, list[GlobalVariable]]] = [
            ("import", plain.list_differing_variables(self._varied)),
            ("global", plain.list_changed_variables() + plain.list_filled_caches()),
        ]
        for cause, variables in suspects:
            if variable := next((one for one in variables if one.name in names), None):
                return cause, str(variable)
        return await self._find_source(machine, step, sites) or ("unknown", "")

    async def _find_source(
        self, machine: Machine, step: _Step, sites: list[VariableSite]
    ) -> tuple[Cause, str] | None:
        """Return something that a run has used, and whose values no trials can exhaust."""
        if site := next((site for site in sites if site.cause != "order"), None):
            return self._blame(site)
        unsteady = self._list_unsteady_variables()
        names = await self._list_names(machine, step) if unsteady else set()
        return next((("import", str(one)) for one in unsteady if one.name in names), None)

    async def _list_names(self, machine: Machine, step: _Step) -> set[str]:
        with self._plain.note_names() as names:
            await self._run(self._plain, machine, step)
        return names

    def _list_unsteady_variables(self) -> list[GlobalVariable]:
        """Return those that an import makes from the clock, random numbers or a hash."""
        if self._unsteady is None:
            causes = {site.cause for site in self._plain.import_sites} - {"order"}
            count = IMPORTS if "chance" in causes else len(TURNS) if causes else 0
            turns = itertools.islice(itertools.cycle(TURNS), count)
            copies = (
                self._import(turn, lambda site: site.cause != "order", seed)
                for seed, turn in enumerate(turns, 1)
            )
            self._unsteady = sorted(
                {one for copy in copies for one in self._plain.list_differing_variables(copy)}
            )
        return self._unsteady

    def _blame(self, site: VariableSite) -> tuple[Cause, str]:
        return site.cause, f"{site.what} at {self._plain.shorten_path(site.file)}:{site.line}"


def _read_type(step: _Step) -> str:
    message = getattr(step, "request", None)
    return str(message.get("type")) if isinstance(message, dict) else ""
