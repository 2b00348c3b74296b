"""What must hold of a term's results.

It goes by what pages were told, by the true time, and by what the laptops' files hold. It never
reads the work, stakes or journals by which bridges decide.

===================  ==============================================================================
invariant            meaning
===================  ==============================================================================
settled is kept      a settled result leaves a laptop only by a person's decision or as a remnant,
                     and is then in a folder that has a notice
settled is final     otherwise it never changes, and its request never runs again
nothing is lost      an acknowledged request is in the last state, or in a folder that has a notice
needless question    a person is asked only if each side has a result that the other lacks
===================  ==============================================================================

A result is *settled* if its class is finished, or it is more than an hour old. A wrong clock may
delay the latter, so age does not count for results from before all clocks were right again.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Final

from ftweb.app import Effect, Machine, commands
from ftweb.bridge.backups.set_aside import read_requests, read_set_aside_records
from ftweb.bridge.data.database import read_database
from ftweb.client.events import ReplyReceived
from ftweb.files import Manifest
from ftweb.simulation.checks.history import History
from ftweb.simulation.checks.invariants import CheckedNode, Checks, Violation
from ftweb.simulation.term.laptop import Laptop, read_class
from ftweb.simulation.term.quiz import Line, Results, includes, name_of, results_of
from ftweb.simulation.term.timetable import DAY, HOUR, MINUTE
from ftweb.simulation.world.world import EPOCH_MS, World

REMNANT: Final = 32
REMNANT_TIME: Final = 5 * MINUTE
"""As ``docs/internals/epochs.md`` promises them."""


@dataclass(frozen=True, slots=True)
class _Loss:
    """A settled result that a laptop should not have given up."""

    laptop: Laptop
    line: Line
    why: str


class TermChecks(Checks):
    """Adds a term's invariants to those of consensus.

    Attributes:
        dropped: the laptops whose results a person has just decided against.
        clocks_wrong_until: in true milliseconds.
    """

    def __init__(self, world: World, history: History, root: Path) -> None:
        super().__init__(history, apart=True)
        self.dropped: list[Laptop] = []
        self.clocks_wrong_until = 0.0
        self._world = world
        self._root = root
        self._acknowledged: dict[str, float] = {}
        self._first_run: dict[str, float] = {}
        """When each request was acknowledged, and when it first ran, in true milliseconds."""
        self._replies: dict[str, Any] = {}
        self._runs: set[tuple[str, int]] = set()
        self._applied: set[tuple[str, int]] = set()
        """Name and time of each run that was seen anywhere, and of those that were committed."""
        self._merging: dict[Laptop, set[str]] = {}
        """What each gave up before it was settled, and still lacks. A break may halt a merge."""
        self._held: dict[Laptop, Results] = {}
        self._on_disk: dict[Laptop, Results] = {}
        """The same without the classes whose files it has not fetched."""
        self._classes: dict[str, Any] = {}
        self._losses: list[_Loss] = []
        self._run_again: list[str] = []

    @property
    def now(self) -> float:
        """The true time, in milliseconds since the term began."""
        return self._world.now + self._world.skipped

    # --- watching -----------------------------------------------------------------------------

    def check_reply(self, client: str, reply: ReplyReceived) -> None:
        if reply.error is None:
            name = name_of(self.history.by_serial[client, reply.serial].payload)
            self._acknowledged[name], self._replies[name] = self.now, reply.payload

    def check_command(
        self,
        node: CheckedNode | None,
        machine: Machine,
        index: int,
        command: commands.Command,
        effects: list[Effect],
    ) -> None:
        super().check_command(node, machine, index, command, effects)
        if type(command) is commands.Request and command.change:
            name = name_of(command.request)
            self._applied.add((name, command.at))
            if self._is_new_run(name, command.at) and command.replay:
                self._world.counts["requests replayed"] += 1
                self._world.say(f"{name} runs again")
                is_merging = any(name in names for names in self._merging.values())
                if self._is_settled(name) and not is_merging:
                    self._run_again.append(name)

    def _is_new_run(self, name: str, at: int) -> bool:
        is_new = (name, at) not in self._runs
        self._runs.add((name, at))
        self._first_run.setdefault(name, self.now)
        return is_new

    def look(self, laptop: Laptop) -> None:
        """Compare what a laptop has saved with what it had at the last look."""
        machine = laptop.saved_machine()
        before, on_disk = self._held.get(laptop, {}), self._on_disk.get(laptop, {})
        after = self._held[laptop] = results_of(machine, self._read_anywhere)
        self._on_disk[laptop] = results_of(machine, partial(read_class, laptop.folder))
        for line in after.values():
            self._is_new_run(line.name, line.ran)
        gone = _only_in(before, after)
        settled = [line for line in gone if self._is_settled(line.name) and self._was_seen(line)]
        merging = self._merging.setdefault(laptop, set())
        if laptop not in self.dropped:
            merging.update(line.name for line in gone if line not in settled)
        merging -= {name for name, line in after.items() if (name, line.ran) in self._applied}
        if not settled:
            return
        if laptop in self.dropped or self._is_remnant(settled, before, gone):
            kept = [one for found in _set_aside(laptop.folder) for one in found.values()]
            settled = [one for one in settled if one not in kept and one.name in on_disk]
            why = "no notice leads to it"
        else:
            why = "nobody was asked"
        self._losses += [_Loss(laptop, line, why) for line in settled]

    def _is_settled(self, name: str) -> bool:
        if (at := self._acknowledged.get(name)) is None:
            return False
        return name.startswith("class") or self.clocks_wrong_until < at < self.now - HOUR

    def _was_seen(self, line: Line) -> bool:
        """A saved log may end with a run that was never committed, and that nobody has seen."""
        if (line.name, line.ran) in self._applied:
            return True
        return not line.accepted or self._replies[line.name][1] == line.accepted

    def _is_remnant(self, settled: list[Line], before: Results, gone: list[Line]) -> bool:
        if len(settled) > REMNANT or any(line.finishes for line in settled):
            return False
        shared = [self._first_run[name] for name, line in before.items() if line not in gone]
        last = max(self._acknowledged[line.name] for line in settled)
        return last - max(shared, default=0.0) <= REMNANT_TIME

    # --- files --------------------------------------------------------------------------------

    def _read_anywhere(self, manifest: Manifest) -> Any:
        """A laptop may have been switched off before it could fetch another's file."""
        if manifest.id not in self._classes:
            folders = sorted(self._root.glob("laptop-*/"))
            self._classes[manifest.id] = _read(folders, manifest)
        return self._classes[manifest.id]

    # --- judging ------------------------------------------------------------------------------

    def judge_settled(self) -> None:
        """Judge what was seen so far. After a merge has ended, this can say what became of it."""
        for loss in sorted(self._losses, key=lambda loss: not loss.line.finishes):
            old, where = loss.line, f"on {loss.laptop.name}, and {loss.why}"
            new = self._held[loss.laptop].get(old.name)
            if new is None or new == old:
                raise Violation("settled is kept", f"{old.name} is gone {where}")
            what = f"{old.name} has changed {where}: {_in_words(old)} became {_in_words(new)}"
            raise Violation("settled is final", what)
        if self._run_again:
            raise Violation("settled is final", f"{', '.join(self._run_again)} ran again")

    def judge_question(self, one: Laptop, other: Laptop) -> None:
        """A person is asked to choose between these two."""
        self.look(one)
        self.look(other)
        for mine, theirs in ((one, other), (other, one)):
            held, rival = self._held[mine], self._held[theirs]
            if all(rival.get(name) == line for name, line in held.items()):
                raise Violation("needless question", f"{theirs.name} has all that {mine.name} has")

    def judge_end(self, laptops: list[Laptop]) -> None:
        """Each laptop must have everything, from its own files."""
        folders = [folder for laptop in laptops for folder in laptop.folders]
        aside = [found for folder in folders for found in _set_aside(folder)]
        for folder in folders:
            self._world.counts.update(
                f"{c.kind} set aside" for c in read_set_aside_records(folder).values()
            )
        for laptop in laptops:
            results = results_of(laptop.saved_machine(), partial(_read, [laptop.folder]))
            for name in self._acknowledged:
                if not any(includes(found, name) for found in (results, *aside)):
                    what = f"{name} is neither on {laptop.name} nor set aside"
                    raise Violation("nothing is lost", what)
            orders = [name_of(order.request) for order in laptop.relay.door.requests]
            door = {name: Line(name) for name in orders}
            for name in results:
                if name.startswith("door") and not includes(door, name):
                    raise Violation("nothing is lost", f"{laptop.name} ignores {name}")


def _set_aside(data_dir: Path) -> list[Results]:
    """Open every folder that has a notice."""
    found = []
    for folder, case in read_set_aside_records(data_dir).items():
        if case.kind == "data":
            with read_database(folder) as database:
                read = partial(read_class, folder)
                found.append(results_of(database.machine or Machine(), read))
        else:
            left_out = (one for one in read_requests(folder) if one.reason != "changed")
            names = (name_of(one.request.request) for one in left_out)
            found.append({name: Line(name) for name in names})
    return found


def _only_in(one: Results, other: Results) -> list[Line]:
    return [
        line
        for name, line in one.items()
        if not includes(other, name) or other.get(name, line) != line
    ]


def _read(folders: Iterable[Path], manifest: Manifest) -> Any:
    for folder in folders:
        if (value := read_class(folder, manifest)) is not None:
            return value
    names = ", ".join(folder.name for folder in folders)
    raise Violation("nothing is lost", f"the file of a class is not in {names}")


def _in_words(line: Line) -> str:
    points, day = [one.points for one in line.finishes or (line,)], (line.ran - EPOCH_MS) // DAY
    return f"points {points} of day {day}"
