"""The simulator catches each planted bug within that bug's budget of schedules."""

from __future__ import annotations

import logging
from collections.abc import Callable

import pytest

from ftweb.simulation.schedule.plan import draw_plan
from ftweb.simulation.schedule.run import run
from tests.simulation.planted.bugs import Bug
from tests.simulation.planted.every import BUGS


def schedules_until_caught(bug: Bug) -> tuple[int, str]:
    """How many schedules it took, and which of the bug's invariants noticed.

    Another one may end a schedule first. That does not count.
    """
    for seed in range(bug.within):
        plan = draw_plan(seed)
        violation = run(plan if bug.aim is None else bug.aim(plan)).violation
        if violation is not None and violation.invariant in bug.caught_by:
            return seed + 1, violation.invariant
    pytest.fail(f"not caught within {bug.within} schedules")


@pytest.mark.parametrize("name", BUGS)
def test_planted_bug_is_caught(
    name: str, monkeypatch: pytest.MonkeyPatch, record_property: Callable[[str, object], None]
) -> None:
    logging.disable(logging.CRITICAL)
    try:
        BUGS[name].plant(monkeypatch)
        schedules, invariant = schedules_until_caught(BUGS[name])
    finally:
        logging.disable(logging.NOTSET)
    record_property("schedules", schedules)
    record_property("invariant", invariant)


@pytest.mark.parametrize("name", [name for name, bug in BUGS.items() if bug.aim is not None])
def test_without_the_bug_the_same_schedules_show_nothing(name: str) -> None:
    """A control: the aimed schedule alone must not cause a violation."""
    aim = BUGS[name].aim
    assert aim is not None
    for seed in range(3):
        assert run(aim(draw_plan(seed))).violation is None


def test_at_least_thirty_bugs_are_planted() -> None:
    assert len(BUGS) >= 30
