"""Slow phones lose their laptop. The planted bugs are in ``tests/simulation/planted``."""

from dataclasses import replace

import pytest

from ftweb.relay.changes import EarlierChanges
from ftweb.simulation.schedule.plan import Fault
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_many
from ftweb.simulation.schedule.whole_class import WASTE, draw_whole_class

WHOLE_STATES, CHANNELS, _ = WASTE


def run_small_class(*after_the_loss, narrate=None):
    """Eight pages lose a laptop that is killed. Other faults are timed from then."""
    plan = draw_whole_class(1)
    *before, loss = plan.faults
    later = (replace(fault, at=loss.at + fault.at) for fault in after_the_loss)
    faults = (*before, replace(loss, kind="laptop is killed"), *later)
    return run(replace(plan, tabs=8, state_kilobytes=10, faults=faults), narrate=narrate)


@pytest.mark.parametrize(
    "seeds", [[7, 27], pytest.param(range(1, 13), marks=pytest.mark.release(part="schedules"))]
)
def test_one_loss_costs_one_election(seeds):
    summary = run_many(seeds, whole_class=True)
    assert [f"seed {one.seed}: {one.violation}" for one in summary.violations] == []
    assert summary.counts["laptop is killed"] + summary.counts["laptop is unplugged"] == len(seeds)
    assert summary.counts[WHOLE_STATES] == summary.counts[CHANNELS] == 0


def test_a_winner_may_hand_over():
    lines = []
    result = run_small_class(Fault(at=2_500.0, kind="hand-over"), narrate=lines.append)
    assert result.violation is None
    assert result.counts["winner hands over"] >= 1
    assert sum("has won" in line for line in lines) >= 2


def test_a_winner_that_stalls_shows_as_a_second_election():
    result = run_small_class(Fault(at=1_300.0, kind="host freezes", lasts=4_000.0, y=0.9))
    assert result.violation.invariant == "one election"
    assert result.counts[CHANNELS] > 0


def test_whole_states_show_if_a_new_relay_knows_no_changes(monkeypatch):
    assert WHOLE_STATES not in run_small_class().counts
    monkeypatch.setattr(EarlierChanges, "on_applied", lambda self, effects: self.changes.clear())
    assert run_small_class().counts[WHOLE_STATES] > 0
