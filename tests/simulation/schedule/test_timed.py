"""Schedules with jobs and presence. ``ftweb simulate --timed`` runs as many as you like."""

import pytest

from ftweb.simulation.schedule.runner import run_many


@pytest.mark.parametrize(
    "schedules", [40, pytest.param(100, marks=pytest.mark.release(part="schedules"))]
)
def test_jobs_run_once_and_presence_agrees_through_all_kinds_of_faults(schedules):
    summary = run_many(range(schedules), timed=True)
    assert [(result.seed, str(result.violation)) for result in summary.violations] == []
    expected = (
        "ring has run",
        "ring has run, and failed (fails)",
        "tick has run",
        "on_leave has run",
    )
    faults = ("bridges apart", "bridge cut off", "clock leap", "crash at handler has run")
    assert all(summary.counts[what] for what in (*expected, *faults)), summary.counts
