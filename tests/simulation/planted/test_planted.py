"""The simulator catches each planted bug within that bug's budget of schedules."""

from __future__ import annotations

import logging
from collections.abc import Callable
from functools import cache

import pytest

from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.schedule.plan import Plan, draw_plan
from ftweb.simulation.schedule.run import run
from tests.simulation.planted.bugs import Bug, Patch
from tests.simulation.planted.every import BUGS


def run_schedule(
    aim: Callable[[Plan], Plan] | None, costs: Callable[[Patch], None] | None, seed: int
) -> Violation | None:
    plan = draw_plan(seed)
    with pytest.MonkeyPatch.context() as patch:
        if costs is not None:
            costs(patch)
        return run(plan if aim is None else aim(plan)).violation


def schedules_until_caught(bug: Bug) -> tuple[int, str]:
    """How many schedules it took, and which of the bug's invariants noticed.

    Another one may end a schedule first. That does not count.
    """
    for seed in range(bug.within):
        violation = run_schedule(bug.aim, bug.costs, seed)
        if violation is not None and violation.invariant in bug.caught_by:
            return seed + 1, violation.invariant
    pytest.fail(f"not caught within {bug.within} schedules")


@cache
def without_a_bug(
    aim: Callable[[Plan], Plan] | None, costs: Callable[[Patch], None] | None, seed: int
) -> Violation | None:
    """Many bugs are sought with the same schedules."""
    return run_schedule(aim, costs, seed)


@pytest.mark.parametrize("name", BUGS)
@pytest.mark.release(part="planted")
def test_planted_bug_is_caught(
    name: str, monkeypatch: pytest.MonkeyPatch, record_property: Callable[[str, object], None]
) -> None:
    logging.disable(logging.CRITICAL)
    try:
        BUGS[name].plant(monkeypatch)
        schedules, invariant = schedules_until_caught(BUGS[name])
        monkeypatch.undo()
        control = [
            without_a_bug(BUGS[name].aim, BUGS[name].costs, seed) for seed in range(schedules)
        ]
    finally:
        logging.disable(logging.NOTSET)
    assert control == [None] * schedules, "the same schedules must show nothing without the bug"
    record_property("schedules", schedules)
    record_property("invariant", invariant)
