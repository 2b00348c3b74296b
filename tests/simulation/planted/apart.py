"""Bugs of parts that go on apart and meet again, to be planted as :mod:`.bugs`."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ftweb.app.machine import lineage as lineages
from ftweb.app.machine import sessions
from ftweb.app.machine.lineage import Lineage, OpenEpoch
from ftweb.epochs import Summary
from ftweb.rejoin import life
from ftweb.rejoin.life import EpochLife
from ftweb.rejoin.recall import RequestRecovery
from ftweb.rejoin.survivor import Verdict
from ftweb.rejoin.survivor import judge as real_judge
from ftweb.replica.storage import SwitchableStorage
from ftweb.simulation.schedule.plan import Fault, Plan, draw_apart, draw_cut_off
from tests.simulation.planted.bugs import Patch, bug
from tests.simulation.planted.page_code import pages_keep_no_requests, rewrite

LOST = ("exactly once", "convergence", "state machine safety", "own requests stay")


def apart(plan: Plan) -> Plan:
    """Several bridges."""
    return draw_apart(plan.seed)


def killed_on_arrival(plan: Plan) -> Plan:
    """The first bridge and the last one are killed when they have come over to another epoch."""
    drawn = draw_apart(plan.seed)
    kills = [
        Fault(at=fault.at, kind="bridge crashes in the middle", lasts=fault.lasts + 3_000.0, x=x)
        for fault in drawn.faults
        if fault.kind == "bridges apart"
        for x in (3.5 / 997, 993.5 / 997)
    ]
    faults = sorted([*drawn.faults, *kills], key=lambda fault: fault.at)
    return _reloaded(replace(drawn, faults=tuple(faults)))


def reloaded_apart(plan: Plan) -> Plan:
    return _reloaded(draw_apart(plan.seed))


def _reloaded(drawn: Plan) -> Plan:
    """All pages are reloaded just before the bridges meet, so only those have what they ran."""
    reloads = [
        Fault(at=fault.at + fault.lasts - 10.0, kind="reload")
        for fault in drawn.faults
        if fault.kind == "bridges apart"
    ]
    faults = sorted([*drawn.faults, *reloads * drawn.tabs], key=lambda fault: fault.at)
    return replace(drawn, faults=tuple(faults))


def moving_apart(plan: Plan) -> Plan:
    """Pages keep moving between bridges that are apart, so each side has some of their requests."""
    drawn = draw_apart(plan.seed)
    moves = [
        Fault(at=fault.at + fault.lasts * step / 12, kind="move", x=step * 5 % 12 / 12, y=step / 12)
        for fault in drawn.faults
        if fault.kind == "bridges apart"
        for step in range(4, 12)
    ]
    faults = sorted([*drawn.faults, *moves], key=lambda fault: fault.at)
    return replace(drawn, continues=True, requests=120, faults=tuple(faults))


def cut_off(plan: Plan) -> Plan:
    """One bridge, and tabs that go on without it."""
    return draw_cut_off(plan.seed)


def host_cut_off_with_the_bridge(plan: Plan) -> Plan:
    """What it has run without a quorum is acknowledged in the bridge's next epoch, which loses."""
    away = Fault(at=2_000.0, kind="laptop away", lasts=3_000.0)
    return replace(cut_off(plan), local=1, continues=True, duration=5_000.0, faults=(away,))


@bug(*LOST, within=40, aim=host_cut_off_with_the_bridge)
def journal_left_out_of_the_snapshot(patch: Patch) -> None:
    original = Lineage.load

    def load(self: Lineage, data: Any) -> None:
        original(self, {**data, "journal": []})

    patch.setattr(Lineage, "load", load)


@bug(*LOST, aim=moving_apart)
def holes_forgotten(patch: Patch) -> None:
    patch.setattr(sessions, "_add_hole", lambda session, first, last: None)


@bug("election safety", within=20, aim=apart)
def node_id_kept_in_the_other_epoch(patch: Patch) -> None:
    original = EpochLife._start_join

    def leave(self: EpochLife, mine: Summary, goal: Summary, now: float) -> life.Joining:
        vars(self._records)["new_node_id"] = lambda: self._replica.node_id
        try:
            return original(self, mine, goal, now)
        finally:
            del vars(self._records)["new_node_id"]

    patch.setattr(EpochLife, "_start_join", leave)


@bug("convergence", within=10, aim=apart)
def both_sides_keep(patch: Patch) -> None:
    def judge(mine: Summary, theirs: Summary) -> Verdict:
        verdict = real_judge(mine, theirs)
        return Verdict.STAY if verdict is Verdict.JOIN and mine.epoch else verdict

    patch.setattr(life, "judge", judge)
    patch.setattr("ftweb.rejoin.survivor.judge", judge)


@bug(*LOST, within=150, aim=killed_on_arrival)
def pending_replay_not_durable(patch: Patch) -> None:
    original = SwitchableStorage.commit_switch
    patch.setattr(SwitchableStorage, "commit_switch", lambda self, replays: original(self, ()))


@bug(*LOST, within=20, aim=reloaded_apart)
def journal_dropped_on_leaving(patch: Patch) -> None:
    """It is written when the bridge leaves, and then forgotten when it goes back."""
    original = EpochLife._start_join

    def leave(self: EpochLife, mine: Summary, goal: Summary, now: float) -> life.Joining:
        self._history.journal().clear()
        return original(self, mine, goal, now)

    patch.setattr(EpochLife, "_start_join", leave)


@bug(*LOST, within=40, aim=host_cut_off_with_the_bridge)
def end_of_the_saved_log_not_journaled(patch: Patch) -> None:
    class Forgetful(list[Any]):
        def append(self, item: Any) -> None:
            pass

    def start(self: Lineage, epoch: int, earlier: Any = ()) -> None:
        self._tail = epoch, Forgetful()

    patch.setattr(lineages.Lineage, "start_journal", start)


@bug("exactly once", within=5, aim=cut_off)
def nobody_is_waited_for(patch: Patch) -> None:
    """The journal is given up too early, and then the bridge's data on a tab's word. Either one of
    them alone loses nothing."""
    patch.setattr("ftweb.rejoin.survivor._can_replay", lambda one, other: True)
    patch.setattr(OpenEpoch, "may_commit", property(lambda self: False))


@bug("exactly once", within=5, aim=cut_off)
def bridges_neither_come_over_nor_ask(patch: Patch) -> None:
    """Either one of them alone loses little."""
    pages_keep_no_requests(patch)
    patch.setattr(RequestRecovery, "ask", lambda self, connection, left: None)
    rewrite(patch, "{ epoch, term, ...history ? { history } : {} }", "{ epoch, term }")
