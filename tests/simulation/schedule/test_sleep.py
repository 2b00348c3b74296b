"""A class that sleeps. Its planted bugs are in ``tests/simulation/planted/sleeping.py``."""

from __future__ import annotations

from collections import Counter

import pytest

from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_many
from ftweb.simulation.schedule.sleep import LOCK_MS, LOCKS, draw_sleep


@pytest.mark.parametrize(
    "lessons", [150, pytest.param(500, marks=pytest.mark.release(part="schedules"))]
)
def test_lessons_lose_nothing_and_cover_the_expected_events(lessons: int) -> None:
    summary = run_many(range(lessons), jobs=2, sleeping=True)
    assert [f"seed {one.seed}: {one.violation}" for one in summary.violations] == []
    counted: Counter[str] = summary.counts
    print(counted)
    expected = ["resignations", "group leaves", "laptop dies", "forgery", "epochs begun by tabs"]
    expected += ["fault at rest", "woken by a page"]
    for kind in (*expected, *(f"lock: {how}" for how in LOCKS)):
        assert counted[kind] >= 10, kind
    assert any(draw_sleep(seed).lock_after == LOCK_MS for seed in range(lessons))


def test_a_seed_always_gives_the_same_trace() -> None:
    assert run(draw_sleep(3)).digest == run(draw_sleep(3)).digest
