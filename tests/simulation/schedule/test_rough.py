"""The page's failover. Its planted bugs are in ``tests/simulation/planted/failover.py``."""

from dataclasses import replace

import pytest

from ftweb.simulation.schedule import rough
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_many
from tests.simulation.planted.failover import back, finds


@pytest.mark.parametrize(
    "schedules", [20, pytest.param(300, marks=pytest.mark.release(part="schedules"))]
)
def test_rough_lessons_break_no_promise(schedules):
    summary = run_many(range(schedules), failover=True)
    assert [f"seed {one.seed}: {one.violation}" for one in summary.violations] == []
    for kind in ("one tab is lost", "tabs are alone", "laptop is back", "epochs begun by tabs"):
        assert summary.counts[kind] > 0, kind


def test_parts_that_formed_while_channels_stalled_soon_find_each_other():
    summary = run_many([152], failover=True)
    assert [str(one.violation) for one in summary.violations] == []
    assert summary.counts["epochs begun by tabs"] > 1


@pytest.mark.parametrize("continues", [True, False])
@pytest.mark.parametrize("how", rough.RETURNS)
def test_the_laptop_comes_back(how, continues):
    result = run(replace(back(rough.draw_return(1), how), continues=continues))
    assert result.violation is None
    assert result.counts[f"laptop is back: {how}"] == 1
    assert "outcome: out of reach" not in result.counts


@pytest.mark.parametrize("continues, y", [(True, 0.9), (False, 0.1)])
@pytest.mark.parametrize("kind", rough.FINDINGS)
def test_the_class_finds_a_laptop(kind, continues, y):
    result = run(replace(finds(rough.draw_finding(1), kind, y=y), continues=continues))
    assert result.violation is None
    assert result.counts[kind] == 1


def test_forty_tabs_without_a_bridge_end_in_one_class():
    result = run(replace(rough.draw_alone(1), tabs=40, standbys=12))
    assert result.violation is None
    assert result.counts["tab stands in"] > 0
