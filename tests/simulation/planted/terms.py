"""Bugs that only a whole term shows."""

from __future__ import annotations

import math
from collections.abc import Callable
from pathlib import Path
from typing import Any

import msgspec

from ftweb.app import Server, commands
from ftweb.app.machine.door import DoorState
from ftweb.app.machine.lineage import Lineage, Replayable
from ftweb.bridge.archivist import Archivist
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.epochs import Position, Summary, common_ancestor
from ftweb.rejoin import life, replay, survivor
from ftweb.rejoin.life import EpochLife
from ftweb.rejoin.survivor import Stake, Verdict
from ftweb.simulation.term import laptop
from tests.simulation.planted.bugs import Patch


def rule_of_1_1(patch: Patch) -> None:
    """The longer log wins, nothing settles, and backups omit the archived part of the journal."""
    patch.setattr(survivor, "_by_work", _by_logs)
    patch.setattr(life, "is_behind", lambda mine, linked: False)
    patch.setattr(Lineage, "settle", lambda self, through: None)
    patch.setattr(Lineage, "overdue", lambda self, now: 0)
    patch.setattr(replay.Replay, "_is_late", lambda self, item: False)
    patch.setattr(Server, "accepted_at", Server.time)
    _put_journals_away(patch)


def _by_logs(mine: Summary, theirs: Summary) -> Verdict:
    ancestor = common_ancestor(mine, theirs)

    def rank(one: Summary) -> tuple[float, ...]:
        must_stay = not 0 < one.since <= ancestor
        if (fork := one.fork_from(ancestor)) is None:
            return must_stay, math.inf
        return must_stay, fork.term, fork.index, one.path[one.path.index(ancestor) + 1]

    if rank(mine) > rank(theirs):
        return Verdict.STAY
    return Verdict.ASIDE if rank(mine)[0] else Verdict.JOIN


def _put_journals_away(patch: Patch) -> None:
    real_save, real_apply, real_join = Archivist._save, Lineage.apply, EpochLife._start_join

    def put_away(folder: Path, lineage: Lineage) -> list[Replayable]:
        if not (path := folder / "journal.json").exists():
            return []
        since, items = msgspec.json.decode(path.read_bytes(), type=tuple[int, list[Replayable]])
        return items if since == lineage.since else []

    def save(self: Archivist, key: str, value: Any) -> Any:
        lineage = self._member.replica.machine.lineage
        folder = self._member.folder
        items = [*put_away(folder, lineage), *lineage.journal]
        (folder / "journal.json").write_bytes(msgspec.json.encode((lineage.since, items)))
        return real_save(self, key, value)

    def apply(self: Lineage, command: commands.Command, position: Position) -> None:
        real_apply(self, command, position)
        if type(command) is commands.Archived:
            self.journal = []

    def join(self: Any, *arguments: Any) -> Any:
        self.replay.backlog.add(put_away(self._records._data_dir, self._replica.machine.lineage))
        return real_join(self, *arguments)

    patch.setattr(Archivist, "_save", save)
    patch.setattr(Lineage, "apply", apply)
    patch.setattr(EpochLife, "_start_join", join)


def nothing_is_set_aside(patch: Patch) -> None:
    patch.setattr(FolderKeeper, "set_aside", lambda self, work, replayed: None)


def nobody_is_overdue(patch: Patch) -> None:
    patch.setattr(Lineage, "overdue", lambda self, now: 0)


def elections_count_as_work(patch: Patch) -> None:
    patch.setattr(survivor, "stake", lambda one, other: Stake.SETTLED)


def backups_lack_the_archive(patch: Patch) -> None:
    real = laptop.Laptop.move

    def move(self: laptop.Laptop) -> None:
        real(self)
        for chunk in list(self.folder.glob("files/chunks/*/*")):
            chunk.unlink()

    patch.setattr(laptop.Laptop, "move", move)


def snapshots_lack_the_door(patch: Patch) -> None:
    patch.setattr(DoorState, "to_json", lambda self: [])


TERM_BUGS: dict[Callable[[Patch], None], str] = {
    rule_of_1_1: "nobody was asked",
    nothing_is_set_aside: "no notice leads to it",
    nobody_is_overdue: "history settles",
    elections_count_as_work: "needless question",
    backups_lack_the_archive: "the file of a class is not",
    snapshots_lack_the_door: r"door .* is (gone|neither)",
}
"""Each with a pattern for the violation that must be found."""
