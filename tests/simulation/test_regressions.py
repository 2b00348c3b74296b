"""Shrunk schedules that once showed a violation."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ftweb.raft.progress import Progress
from ftweb.raft.state import RaftState
from ftweb.rejoin.life import EpochLife
from ftweb.rejoin.recall import RequestRecovery
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.replica import retained_log
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.simulation.schedule import shrink
from ftweb.simulation.schedule.plan import Plan, draw_plan
from ftweb.simulation.schedule.run import run

KEPT = sorted((Path(__file__).parent / "regressions").glob("*.json"))


def plan_in(path: Path) -> Plan:
    return shrink.from_json(path.read_text(encoding="utf-8"))


@pytest.mark.parametrize("path", KEPT, ids=lambda path: path.stem)
def test_the_violation_is_fixed(path: Path) -> None:
    assert run(plan_in(path)).violation is None


def frames_are_left_over(patch: pytest.MonkeyPatch) -> None:
    begin = Replica.begin

    def begin_with_them(self: Replica, beginning: Saved, **more: Any) -> None:
        inbox = list(self._inbox)
        begin(self, beginning, **more)
        self._inbox = inbox

    patch.setattr(Replica, "begin", begin_with_them)


def nobody_asks(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(RequestRecovery, "ask", lambda self, connection, left: None)


def terms_do_not_count(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(retained_log, "_is_beyond", lambda entry, asked: entry.index > asked.index)


def nothing_is_handed_in(patch: pytest.MonkeyPatch) -> None:
    patch.setattr("ftweb.replica.replica.hand_in", lambda position, own: iter(()))


def the_last_epoch_is_not_handed_in(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(retained_log.RetainedLog, "hand_in_past", lambda self: iter(()))


def the_socket_of_a_moved_node_stays(patch: pytest.MonkeyPatch) -> None:
    patch.delattr(BridgeRelay, "moved")


def current_before_it_is_a_member(patch: pytest.MonkeyPatch) -> None:
    def is_current(self: RaftState) -> bool:
        known = self.commit_index if self.leader_id == self.node_id else self.leader_commit
        own_term = self.log.term(self.applied_index) == self.term
        return own_term and known is not None and self.applied_index >= known

    patch.setattr(RaftState, "is_current", is_current)


def replies_before_it_has_saved(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(EpochLife, "saves", True)


def early_reports_stay_behind(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(BridgeRelay, "_pass_on_departures", lambda self: None)


UNDONE: dict[str, Callable[[pytest.MonkeyPatch], None]] = {
    "frames_left_over_led_back_into_the_old_epoch": frames_are_left_over,
    "tabs_without_a_quorum_followed_the_bridge_and_forgot": nobody_asks,
    "entries_of_a_later_term_taken_for_the_bridges_own": terms_do_not_count,
    "tabs_of_a_killed_bridge_handed_in_nothing": nothing_is_handed_in,
    "leader_passed_through_the_bridges_epoch_and_ended": the_last_epoch_is_not_handed_in,
    "old_claim_to_a_node_came_after_the_new_one": the_socket_of_a_moved_node_stays,
    "restarted_bridge_behind_what_it_had_counted": current_before_it_is_a_member,
    "bridge_answered_from_an_epoch_that_it_failed_to_join": replies_before_it_has_saved,
    "last_voter_had_reported_before_it_was_known_to_vote": early_reports_stay_behind,
}
"""For each schedule, a patch that undoes its fix."""


@pytest.mark.parametrize("name", UNDONE)
def test_the_violation_returns_without_its_fix(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    (path,) = [path for path in KEPT if path.stem == name]
    UNDONE[name](monkeypatch)
    violation = run(plan_in(path)).violation
    assert violation is not None
    if UNDONE[name] is replies_before_it_has_saved:
        assert violation.invariant == "final reply"
    else:
        assert violation.invariant in ("exactly once", "convergence", "current state")


@pytest.mark.parametrize("seed", [1214, 1471])
def test_a_leader_that_stays_deaf_after_the_laptop_slept(
    monkeypatch: pytest.MonkeyPatch, seed: int
) -> None:
    """The leader had measured one round trip, during which the laptop slept.

    When the first sample was taken as the estimate, the election timeout grew sixfold and nothing
    ever corrected it.
    """
    plan = replace(draw_plan(3721), seed=seed)
    assert run(plan).violation is None

    def heard(self: Progress, sent_at: float, now: float) -> None:
        first = self.rtt == 0.0 and sent_at > self.answered_at
        told(self, sent_at, now)
        if first:
            self.rtt, self.rtt_variation = now - sent_at, (now - sent_at) / 2

    told = Progress.heard
    monkeypatch.setattr(Progress, "heard", heard)
    violation = run(plan).violation
    assert violation is not None
    assert violation.invariant == "convergence"
