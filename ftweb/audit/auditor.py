"""Follows a bridge's log with a state machine of its own, checks each result, and keeps the ledger.

1. An entry is checked, and then applied as it was logged.
2. At the first wrong entry a second machine splits off. It gets what the app's code makes of each
   signed request instead, so it has the *signed results*. A part differs if the two machines
   disagree about it, whether the wrong entry has touched it or only something that it depends on.
3. When the replica gets a state whole, the entries that lead there are checked (:mod:`.route`). If
   nobody has them, each part that has changed is "missed".
4. A result may differ although nobody has lied: under another version of the app, on a laptop that
   is too slow, or if its handler is not repeatable (:mod:`.repeating`). What changes then is
   "failed", and nobody is blamed. Nothing that a student can type is such an excuse for a handler
   that uses only the state, the request, ``server.time()`` and ``server.random``.
5. The signed results are dropped when a presenter's request does not fit them. Taking them would
   undo that request, which may have erased somebody's data.
6. A part also differs if it builds on a source that does, however much later it begins.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Callable, Iterable
from typing import Final

from ftweb.app import Machine, Server, commands
from ftweb.app.api.describing import Part
from ftweb.app.api.phrases import encode_phrase
from ftweb.app.api.upgrade import upgrade_state
from ftweb.app.host.provenance import ProofVerifier, verified_sender
from ftweb.app.host.rerun import TOO_LONG, Rerun, has_effect
from ftweb.app.host.time_limit import TooLong
from ftweb.app.machine import archive
from ftweb.app.machine.lineage import is_automatic
from ftweb.app.machine.sessions import ACKNOWLEDGED, EXPIRED
from ftweb.app.state import patch, payload
from ftweb.audit.jobs import Applied, AuditRound, Jump, Report, Resume, Term
from ftweb.audit.ledger import (
    UNCHECKED,
    Difference,
    Ledger,
    PartVerdict,
    SignedResults,
    Verdict,
    choose_worst,
)
from ftweb.audit.parts import AppParts, has_source_in, make_digest, read_carried
from ftweb.audit.repeating.blame import RunTrials, find_apps_faults
from ftweb.audit.repeating.messages import UnrepeatableHandler
from ftweb.audit.route import (
    Departure,
    Stretch,
    count_changes,
    enter_epoch,
    find_departure,
    list_route,
    merge_logs,
)
from ftweb.errors import FtwebError
from ftweb.raft import Entry, EntryKind
from ftweb.raft.types import Json

STRETCHES: Final = 6
"""A bridge that is cut off may begin several epochs before it meets the others again."""

STRETCH_ENTRIES: Final = 1_000
"""A stretch ends after this many entries, so that older ones leave the memory."""

NAMED_TERMS: Final = 16
"""How many terms, and how many phones, one difference names."""


class Auditor:
    """Checks one bridge's log.

    Args:
        bundle: the hash of the tabs' bundle of this version of the app.
        describe_file: returns the manifest of the file in which a bridge archives a value.
        run_trials: tries a handler whose result differs; by default all count as repeatable.
        machine: an empty state machine; a simulator passes one with small limits.
    """

    def __init__(
        self,
        server: Server,
        ledger: Ledger,
        *,
        verifier: ProofVerifier,
        bundle: str,
        describe_file: Callable[[Json], Json],
        run_trials: RunTrials = lambda _: [],
        machine: Machine | None = None,
    ) -> None:
        self._server, self._verifier, self._bundle = server, verifier, bundle
        self._describe_file, self._run_trials = describe_file, run_trials
        self._unrepeatable: dict[str, UnrepeatableHandler] = {}
        self._parts = AppParts(server)
        self._ledger = ledger
        self._stretches: deque[Stretch] = deque(maxlen=STRETCHES)
        self._logged = self._make_rerun(machine or Machine())
        self._signed: Rerun | None = None
        self._doubt: Verdict | None = None
        """The verdict for what has changed since the last assessment, unless all was checked."""
        self._terms: list[Term] = []
        self._lacks_words = False

    async def run(self, job: AuditRound) -> Report:
        """Do one round of work."""
        self._terms, done, lacks_after = job.terms, 0, None
        for event in job.events:
            match event:
                case Resume():
                    self._resume(event)
                case Applied():
                    for entry in event.entries:
                        await self._take_applied(event.epoch, entry)
                case Jump():
                    lacks_after = await self._jump(event)
            if lacks_after is not None:
                break
            done += 1
        self._assess()
        if job.others or job.backed_up:
            self._ledger.adopt(self._select_backed_up(job.backed_up) | job.others)
            self._assess()  # a part may have come with a worse verdict
        self._name_hosts()
        self._close_difference(job.closes)
        if (difference := self._ledger.difference) is not None:
            difference.signed = None
            if self._signed is not None:
                state, agenda = self._signed.machine.state, self._signed.machine.agenda
                difference.signed = SignedResults(state=state, agenda=agenda.to_json())
        unrepeatable, self._unrepeatable = list(self._unrepeatable.values()), {}
        return Report(
            ledger=self._ledger, done=done, lacks_after=lacks_after or 0, unrepeatable=unrepeatable
        )

    def _make_rerun(self, machine: Machine) -> Rerun:
        return Rerun(self._server, machine, self._verifier)

    def _begin_stretch(self, epoch: int) -> None:
        machine = self._logged.machine
        snapshot = machine.snapshot() if machine.guid else None
        self._stretches.append(Stretch(epoch=epoch, index=machine.applied_index, snapshot=snapshot))

    def _make_signed_copy(self, state: Json, agenda: Json) -> Rerun:
        """Return a machine like the logged one, but with another state and agenda."""
        machine = self._logged.machine.copy()
        machine.state = payload.clone(state)
        machine.agenda.load(agenda)
        return self._make_rerun(machine)

    def _go_to(self, machine: Machine) -> None:
        """Go on from another machine. The signed results take over its sessions and its index."""
        self._logged = self._make_rerun(machine)
        if self._signed is not None:
            signed = self._signed.machine
            self._signed = self._make_signed_copy(signed.state, signed.agenda.to_json())

    # --- events -------------------------------------------------------------------------------

    def _resume(self, saved: Resume) -> None:
        """Go to the entry up to which the ledger has been kept, or as near to it as the log has."""
        ledger, machine = self._ledger, self._logged.machine
        if saved.snapshot is not None:
            machine.restore(saved.snapshot)
        self._begin_stretch(saved.epoch)
        for entry in saved.entries if saved.epoch == ledger.epoch else ():
            if entry.index <= ledger.index and entry.kind is EntryKind.COMMAND:
                machine.apply(entry.index, entry.data)
                self._stretches[-1].entries.append(entry)
        signed = ledger.difference.signed if ledger.difference else None
        if not machine.guid:
            return
        if make_digest(machine.state) == ledger.state:
            self._signed = self._make_signed_copy(signed.state, signed.agenda) if signed else None
        elif signed and make_digest(machine.state) == make_digest(signed.state):
            self._mark_mended()
        else:
            self._doubt = ledger.unknown
        self._assess()

    async def _take_applied(self, epoch: int, entry: Entry) -> None:
        if entry.index <= self._logged.machine.applied_index:
            return  # a replica that has restarted applies its log again
        await self._check(epoch, entry)
        self._stretches[-1].entries.append(entry)
        if len(self._stretches[-1].entries) >= STRETCH_ENTRIES:
            self._begin_stretch(epoch)

    async def _jump(self, jump: Jump) -> int | None:
        """Go to a state that came whole, or return the index after which entries are missing."""
        goal = self._logged.machine.empty()
        goal.restore(jump.snapshot)
        self._assess()
        if self._signed is not None and self._has_same_results(self._signed.machine, goal):
            if not self._has_same_results(self._logged.machine, goal):
                self._mark_mended()
        elif (departure := find_departure(self._stretches, jump.epoch, goal)) is None:
            self._note_gap(goal)
        else:
            logs = merge_logs(jump.own, jump.fetched)
            route = list(list_route(departure.index, jump.epoch, goal, logs))
            if self._leads_to(departure, route, goal) and await self._fits(departure, route, goal):
                await self._check_route(departure, route, goal)
            elif departure.index and not (jump.is_final or self._is_unchanged(goal)):
                return departure.index
            else:
                self._note_gap(goal)
        if goal.version != self._logged.machine.version:
            self._signed = None
        self._go_to(goal)
        self._begin_stretch(jump.epoch)
        self._assess()
        return None

    def _leads_to(
        self, departure: Departure, route: Iterable[tuple[int, Entry]], goal: Machine
    ) -> bool:
        try:
            machine = departure.fill(goal.empty())
            for epoch, entry in route:
                enter_epoch(machine, epoch, goal)
                machine.apply(entry.index, entry.data)
            if machine.version < goal.version == self._server.version:
                machine.state = upgrade_state(self._server, machine.state, machine.version)
        except FtwebError:
            return False
        is_whole = count_changes(machine) == count_changes(goal)
        return is_whole and self._has_same_results(machine, goal)

    async def _fits(
        self, departure: Departure, route: Iterable[tuple[int, Entry]], goal: Machine
    ) -> bool:
        """Whether a route can be judged. A rewound state is too inexact to blame anybody."""
        if not departure.is_rewound:
            return True
        trial = self._make_rerun(departure.fill(goal.empty()))
        for epoch, entry in route:
            enter_epoch(trial.machine, epoch, goal)
            command = commands.parse(entry.data)
            if (finding := await trial.check(entry.index, command)) and finding.wrong:
                return False
            trial.machine.apply(entry.index, command)
        return True

    async def _check_route(
        self, departure: Departure, route: Iterable[tuple[int, Entry]], goal: Machine
    ) -> None:
        machine = departure.fill(self._logged.machine.empty())
        if not self._is_unchanged(machine):
            self._signed = None  # it has run requests that will come again
        self._go_to(machine)
        for epoch, entry in route:
            for one in filter(None, (self._logged, self._signed)):
                enter_epoch(one.machine, epoch, goal)
            await self._check(epoch, entry)

    def _note_gap(self, goal: Machine) -> None:
        if not self._is_unchanged(goal):
            self._doubt, self._signed = "missed", None

    def _is_unchanged(self, machine: Machine) -> bool:
        return self._has_same_results(self._logged.machine, machine)

    @staticmethod
    def _has_same_results(one: Machine, other: Machine) -> bool:
        """Compare states and jobs. A new epoch may move the jobs' times, and renumbers sessions."""
        jobs = [
            sorted((job.id, job.name, make_digest(job.arguments)) for job in machine.agenda.jobs)
            for machine in (one, other)
        ]
        return jobs[0] == jobs[1] and payload.same(one.state, other.state)

    # --- entries ------------------------------------------------------------------------------

    async def _check(self, epoch: int, entry: Entry) -> None:
        """Check an entry, and apply it to both machines."""
        command, machine = commands.parse(entry.data), self._logged.machine
        fault = ""
        if type(command) is commands.Genesis:
            is_own = payload.same(command.state, self._server.initial_state)
            self._doubt = None if is_own else self._ledger.unknown
        elif type(command) is commands.Replace:
            self._begin_doubt("missed")
            self._signed = None
        elif machine.version != self._server.version:
            if any(map(has_effect, commands.results(command))):
                self._begin_doubt("earlier" if machine.version < self._server.version else "failed")
            self._signed = None
        else:
            fault = await self._find_fault(entry.index, command)
        if fault:
            self._note_fault(epoch, entry, fault)
        if self._signed is not None:
            await self._apply_signed(self._signed, entry.index, command, is_wrong=bool(fault))
        before = self._parts.count_sources(machine.state) if fault else Counter()
        machine.apply(entry.index, command)
        if fault:
            self._note_false_sources(before)
            self._assess(is_wrong=True)
        elif type(command) is commands.Request and self._is_from_presenter(command):
            self._note_inherited_verdicts()

    async def _find_fault(self, index: int, command: commands.Command) -> str:
        """Return what is wrong with a command. One that cannot be checked begins a doubt."""
        if type(command) is commands.Archived:
            value = archive.list_waiting_values(self._logged.machine.state).get(command.saved.key)
            is_right = value is None or self._describe_file(value) == command.saved.manifest
            return "" if is_right else f"entry {index}: its file does not hold what was archived"
        finding = await self._logged.check(index, command)
        if finding is None:
            return ""
        results = commands.results(command)
        if not finding.wrong:
            if any(map(has_effect, results)):
                self._begin_doubt("failed")
            return ""
        if finding.reason == TOO_LONG or self._logged.machine.bundle != self._bundle:
            self._begin_doubt("failed")
            return ""
        if type(command) is commands.Request and command.error and not has_effect(command):
            if command.error in (EXPIRED, ACKNOWLEDGED):
                return ""  # a route may lack entries that touch only sessions
            own = await self._logged.recompute(command)
            if type(own) is commands.Request and own.error is not None:
                return ""  # the words of an error vary with the versions of libraries
        if handlers := await find_apps_faults(self._logged, command, finding, self._run_trials):
            self._unrepeatable |= {handler.key: handler for handler in handlers}
            self._begin_doubt("failed")
            return ""
        return str(finding)

    def _begin_doubt(self, verdict: Verdict) -> None:
        if self._doubt is None:
            self._assess()
        self._doubt = choose_worst(self._doubt or verdict, verdict)

    def _note_fault(self, epoch: int, entry: Entry, fault: str) -> None:
        """Add a wrong entry to the difference. The first one splits off the signed results."""
        self._assess()
        difference, machine = self._ledger.difference, self._logged.machine
        if difference is None:
            name = make_digest([epoch, entry.index])[:16]
            difference = self._ledger.difference = Difference(id=name, first=fault)
            self._signed = self._make_signed_copy(machine.state, machine.agenda.to_json())
        difference.count += 1
        if (epoch, entry.term) not in difference.terms:
            difference.terms = [*difference.terms, (epoch, entry.term)][-NAMED_TERMS:]
        self._lacks_words = True

    async def _apply_signed(
        self, signed: Rerun, index: int, command: commands.Command, *, is_wrong: bool
    ) -> None:
        if type(command) is commands.Archived:
            if not is_wrong and archive.is_current(signed.machine.state, command.saved):
                signed.machine.apply(index, command)
            return
        try:
            own = await signed.recompute(command)
        except TooLong:
            self._signed = None
            return
        if type(own) is commands.Request and type(command) is commands.Request:
            is_by_hand = self._is_from_presenter(command) and not is_automatic(own.request)
            if is_by_hand and not is_wrong and self._is_at_odds(own, command, signed.machine):
                self._assess()
                self._signed = None
        if own is not None:
            signed.machine.apply(index, own)

    def _is_at_odds(self, own: commands.Request, logged: commands.Request, signed: Machine) -> bool:
        """Return whether a presenter's request builds on wrong results.

        It does if the signed ones refuse it. So does one that replaces an archived value which only
        they have, since a page has made it from the wrong file.
        """
        if own.error is not None:
            return logged.error is None
        only_signed = signed.to_archive().keys() - self._logged.machine.to_archive().keys()
        if not (only_signed and archive.is_touched(own.change)):
            return False
        after = patch.apply(payload.clone(signed.state), own.change)
        return not only_signed <= archive.list_waiting_values(after).keys()

    def _is_from_presenter(self, command: commands.Request) -> bool:
        sender = verified_sender(command, self._verifier)
        return sender is not None and sender.presenter

    # --- verdicts -----------------------------------------------------------------------------

    def _assess(self, *, is_wrong: bool = False) -> None:
        """Bring the ledger up to the present entry. ``is_wrong``: that entry is."""
        ledger, machine = self._ledger, self._logged.machine
        if not machine.guid or machine.version > self._server.version:
            return
        parts = self._parts.list_parts(upgraded := self._upgrade(machine))
        digests = {key: make_digest(part.version) for key, part in parts.items()}
        differing = {key for key, part in parts.items() if is_wrong and part.current}
        if self._signed is not None and upgraded is machine.state:
            others = self._parts.list_parts(self._signed.machine.state)
            signed = {key: make_digest(part.version) for key, part in others.items()}
            differing |= {key for key in digests | signed if digests.get(key) != signed.get(key)}
            self._note_false_sources(Counter())
        doubted = ledger.difference.sources if ledger.difference else []
        differing |= {key for key, part in parts.items() if has_source_in(part, doubted)}
        records: dict[str, PartVerdict] = {}
        for key in digests.keys() | differing:
            part, digest, before = parts.get(key), digests.get(key, ""), ledger.records.get(key)
            verdict = before.verdict if before else "checked"
            has_changed = before is None or before.digest != digest
            if part is not None:
                verdict = choose_worst(verdict, self._find_inherited(part))
                if self._doubt and (has_changed or part.current) and not part.blank:
                    verdict = choose_worst(verdict, self._doubt)
            if ledger.difference and (key in differing or (is_wrong and has_changed)):
                ledger.difference.before.setdefault(key, verdict)
                verdict = "differing"
            records[key] = PartVerdict(digest, verdict)
        ledger.records, ledger.unknown, self._doubt = dict(sorted(records.items())), "missed", None
        ledger.epoch, ledger.index = self._stretches[-1].epoch, machine.applied_index
        ledger.state = make_digest(machine.state)
        if is_wrong:
            self._name_hosts()

    def _select_backed_up(self, records: dict[str, PartVerdict]) -> dict[str, PartVerdict]:
        """Return a backup's verdicts on the finished parts that could not be checked here.

        A backup knows nothing of what came after it. So it cannot end a difference, or vouch for
        the current part, whose later questions a host may have changed.
        """
        if not records:
            return {}
        parts = self._parts.list_parts(self._upgrade(self._logged.machine))
        verdicts = self._ledger.list_verdicts()
        return {
            key: record
            for key, record in records.items()
            if verdicts.get(key) in UNCHECKED and key in parts and not parts[key].current
        }

    def _upgrade(self, machine: Machine) -> Json:
        """Return a machine's state in the shape that the app's functions expect, if possible."""
        try:
            is_old = machine.version < self._server.version
            state = machine.state
            return upgrade_state(self._server, state, machine.version) if is_old else state
        except FtwebError:
            return machine.state

    def _note_false_sources(self, before: Counter[str]) -> None:
        """Note the sources that the signed results lack. Without those, ``before`` has to do."""
        if (difference := self._ledger.difference) is None:
            return
        present = self._parts.count_sources(self._logged.machine.state)
        right = self._parts.count_sources(self._signed.machine.state) if self._signed else before
        still = present.keys() & difference.sources
        difference.sources = sorted(still | (present - right).keys())

    def _find_inherited(self, part: Part) -> Verdict:
        """Return the verdict that a part has from another laptop, or from its sources."""
        is_false = has_source_in(part, self._ledger.false_sources)
        return "differing" if is_false else read_carried(part)

    def _note_inherited_verdicts(self) -> None:
        """Record what parts have inherited, before the app can drop the cause again."""
        records, difference = self._ledger.records, self._ledger.difference
        for key, part in self._parts.list_parts(self._logged.machine.state).items():
            before = records.get(key, PartVerdict("", "checked"))
            verdict = choose_worst(before.verdict, self._find_inherited(part))
            if difference and has_source_in(part, difference.sources):
                difference.before.setdefault(key, verdict)
                verdict = "differing"
            if verdict != before.verdict:
                records[key] = PartVerdict(before.digest, verdict)

    def _mark_mended(self) -> None:
        """Note that the signed results have replaced the logged ones."""
        ledger = self._ledger
        for key, before in ledger.difference.before.items() if ledger.difference else ():
            ledger.records[key] = PartVerdict("", choose_worst(before, "mended"))
        ledger.difference = self._signed = None

    def _close_difference(self, answered: str) -> None:
        """Forget the difference if a presenter has decided, here or at another bridge."""
        if (difference := self._ledger.difference) is None:
            return
        verdicts = self._ledger.list_verdicts()
        is_mended = {verdicts.get(key) for key in difference.before} == {"mended"}
        if difference.id == answered and self._signed and self._is_unchanged(self._signed.machine):
            self._mark_mended()  # later requests have overwritten all that was wrong
            self._assess()
        elif difference.id == answered or is_mended:
            if not is_mended:
                self._ledger.false_sources = sorted(
                    {*self._ledger.false_sources, *difference.sources}
                )
            self._ledger.difference = self._signed = None

    def _name_hosts(self) -> None:
        """Bar the phones that have logged wrong entries, and get the app's words for those."""
        if (difference := self._ledger.difference) is None:
            return
        for host in self._terms:
            if (host.epoch, host.term) not in difference.terms:
                continue
            difference.by_presenter |= host.presenter
            if not host.presenter and host.device_id not in difference.devices:
                difference.devices = [*difference.devices, host.device_id][-NAMED_TERMS:]
                self._ledger.bar(host.device_id)
                self._lacks_words = True
        if self._lacks_words and self._signed is not None:
            states = self._logged.machine.state, self._signed.machine.state
            if words := self._parts.describe_difference(*states, difference.devices):
                difference.words, difference.phrase = str(words), encode_phrase(words)
            self._lacks_words = False
