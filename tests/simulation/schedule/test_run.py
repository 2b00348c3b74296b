"""Thousands of schedules without a violation, each the same every time."""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest

from ftweb.simulation.schedule.plan import AIMED, BY_THE_WAY, KINDS, Plan, draw_plan
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_many, run_seeds

FIRST = int(os.environ.get("FTWEB_SIMULATE_SEED", "1"))
SCHEDULES = int(os.environ.get("FTWEB_SIMULATE", "2000"))
"""Some minutes on two idle cores. ``FTWEB_SIMULATE=100000 pytest tests/simulation`` runs more."""


@pytest.mark.parametrize(
    "schedules", [200, pytest.param(SCHEDULES, marks=pytest.mark.release(part="schedules"))]
)
def test_no_schedule_shows_a_violation(schedules: int) -> None:
    summary = run_many(range(FIRST, FIRST + schedules), jobs=os.cpu_count() or 1)
    print(json.dumps(summary.to_json()))
    assert [str(found.violation) for found in summary.violations] == []
    # The schedules must be eventful, or the check above proves little.
    assert summary.with_votes >= 0.95 * schedules
    assert summary.with_five_nodes >= 0.99 * schedules
    assert summary.with_host_change >= 0.5 * schedules
    rare = {
        kind for kind in (*KINDS, *AIMED, *BY_THE_WAY) if summary.counts[kind] < 0.01 * schedules
    }
    assert rare == set(), "each is to happen 1,000 times in 100,000 schedules"


def test_no_schedule_shows_a_violation_if_every_class_counts_as_a_crowd(monkeypatch) -> None:
    monkeypatch.setattr("ftweb.relay.rounds.CROWD", 0)
    monkeypatch.setattr("ftweb.relay.stream.CROWD", 0)
    summary = run_many(range(301, 321))
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.with_host_change > 0


def test_requests_are_linearizable_while_hosts_change() -> None:
    """A sample for ``make test``. Each schedule ends with a check of its history."""
    summary = run_many(range(201, 205))
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.with_host_change > 0


def test_a_seed_gives_the_same_trace_in_another_process() -> None:
    """Even with a different hash seed."""
    seeds = range(1, 6)
    here = [(result.digest, result.counts) for result, _ in run_seeds(seeds)]
    again = [(result.digest, result.counts) for result, _ in run_seeds(seeds)]
    assert here == again
    script = (
        "import json; from ftweb.simulation.schedule.runner import run_seeds;"
        f"print(json.dumps([[r.digest, r.counts] for r, _ in run_seeds(range({seeds.start},"
        f" {seeds.stop}))]))"
    )
    for hash_seed in ("1", "77"):
        done = subprocess.run(
            [sys.executable, "-c", script],
            env={**os.environ, "PYTHONHASHSEED": hash_seed},
            capture_output=True,
            text=True,
            check=True,
        )
        assert [(digest, counts) for digest, counts in json.loads(done.stdout)] == here


def test_a_transcript_changes_nothing() -> None:
    lines: list[str] = []
    told = run(draw_plan(7), narrate=lines.append)
    assert told == run(draw_plan(7))
    assert any("hosts, epoch 1" in line for line in lines)


def test_a_quiet_class_answers_everything() -> None:
    result = run(Plan(seed=5, requests=60))
    assert result.violation is None
    assert result.votes >= 50
    assert result.counts == {}


def test_an_exception_in_the_code_is_a_violation(monkeypatch: pytest.MonkeyPatch) -> None:
    from ftweb.raft.node import Node

    def step(self: Node, message: object, now: float) -> None:
        raise ZeroDivisionError("planted")

    monkeypatch.setattr(Node, "step", step)
    violation = run(Plan(seed=5)).violation
    assert violation is not None
    assert violation.invariant == "no exception"
    assert "planted" in violation.what
