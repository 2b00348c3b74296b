"""Finds the entries that lead from a state which an auditor has seen to one that came whole.

The entries may come from any tab, and nobody vouches for them. They count only if they lead to that
very state, and the auditor then checks them like all others.

The new state need not descend from the auditor's last one: a bridge may have begun an epoch that it
then gives up. So the auditor remembers its last *stretches*, and goes back to where both parted.
After a restart it has only the later epoch's snapshot, and *rewinds* that instead.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from ftweb.app import Machine
from ftweb.audit.jobs import Logs
from ftweb.raft import Entry, EntryKind


@dataclass(kw_only=True, slots=True)
class Stretch:
    """A snapshot, and the committed entries of one epoch that have followed it."""

    epoch: int
    index: int = 0
    snapshot: str | None = None
    """None before a history's first entry."""
    entries: list[Entry] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True, slots=True)
class Departure:
    """The latest point of a stretch that is in another history too."""

    stretch: Stretch
    index: int

    @property
    def is_rewound(self) -> bool:
        """Whether the point lies before the stretch, whose snapshot then stands in for it."""
        return self.index < self.stretch.index

    def fill(self, machine: Machine) -> Machine:
        """Bring an empty state machine to that point, and return it."""
        if self.stretch.snapshot is not None:
            machine.restore(self.stretch.snapshot)
        if self.is_rewound:
            lineage = machine.lineage
            lineage.forks = [fork for fork in lineage.forks if fork.base <= self.index]
            machine.applied_index = self.index
            machine.sessions.clock = min(machine.clock, lineage.work.last.at)
        for entry in self.stretch.entries:
            if entry.index <= self.index:
                machine.apply(entry.index, entry.data)
        return machine


def find_departure(stretches: Sequence[Stretch], epoch: int, goal: Machine) -> Departure | None:
    """Return where the history of ``goal``, which is in ``epoch``, leaves that of the stretches."""
    ends = {fork.epoch: fork.index for fork in goal.lineage.forks} | {epoch: goal.applied_index}
    for stretch in reversed(stretches):
        if stretch.snapshot is None and not stretch.entries:
            return Departure(stretch=stretch, index=0)
        if stretch.index <= (end := ends.get(stretch.epoch, -math.inf)):
            shared = [entry.index for entry in stretch.entries if entry.index <= end]
            return Departure(stretch=stretch, index=shared[-1] if shared else stretch.index)
    if not stretches or (oldest := stretches[0]).epoch in ends:
        return None
    forks = Departure(stretch=oldest, index=oldest.index).fill(goal.empty()).lineage.forks
    shared = [min(fork.index, ends[fork.epoch]) for fork in forks if fork.epoch in ends]
    return Departure(stretch=oldest, index=shared[-1]) if shared else None


def list_route(after: int, epoch: int, goal: Machine, logs: Logs) -> Iterator[tuple[int, Entry]]:
    """Yield the commands of ``logs`` that are in the history of ``goal``, with their epochs."""
    ends = [(fork.epoch, fork.index) for fork in goal.lineage.forks]
    for one, end in (*ends, (epoch, goal.applied_index)):
        for entry in logs.get(one, ()):
            if after < entry.index <= end and entry.kind is EntryKind.COMMAND:
                after = entry.index
                yield one, entry


def enter_epoch(machine: Machine, epoch: int, goal: Machine) -> None:
    """Do what beginning an epoch has done to sessions and clock (:mod:`ftweb.rejoin.genesis`)."""
    for fork in goal.lineage.forks:
        if fork.epoch < epoch and machine.applied_index < fork.base:
            machine.lineage.forks.append(fork)
            machine.sessions.reissue(range(fork.index + 1), fork.base + 1)
            machine.correct_clock(fork.at)
            machine.applied_index = fork.base


def count_changes(machine: Machine) -> tuple[int, int]:
    """Return how often requests and jobs have changed a state.

    A route with a hole may end in the right state, if later entries overwrite what it lacks.
    """
    return machine.lineage.work.last.count, machine.lineage.work.runs


def combine_answers(*answers: Logs) -> Logs:
    """Join the logs of several tabs. Where they differ at an index, the later term counts."""
    joined: Logs = {}
    for logs in answers:
        for epoch, entries in logs.items():
            joined.setdefault(epoch, []).extend(entries)
    for entries in joined.values():
        entries.sort(key=lambda entry: entry.term)
    return merge_logs(joined)


def merge_logs(*sources: Logs) -> Logs:
    """Join logs. Where several have an index, the last one counts."""
    merged: dict[int, dict[int, Entry]] = {}
    for logs in sources:
        for epoch, entries in logs.items():
            merged.setdefault(epoch, {}).update((entry.index, entry) for entry in entries)
    return {epoch: [found[index] for index in sorted(found)] for epoch, found in merged.items()}
