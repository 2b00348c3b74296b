"""A class that sleeps. Its planted bugs are in ``tests/simulation/planted/sleeping.py``."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

import pytest

from ftweb.simulation.schedule.plan import Fault, Plan, with_rest
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_each
from ftweb.simulation.schedule.sleep import LOCK_MS, LOCKS, draw_sleep
from ftweb.tab.node import TabNode


def rare_lessons(seed: int) -> list[Plan]:
    """Few drawn lessons lose the laptop while all phones are put away, or while the group rests."""
    plan = Plan(
        seed=seed, tabs=4, clients=0, requests=0, duration=6_500.0, channels=True, continues=True
    )
    plan = replace(plan, lesson="rough", lock_after=LOCK_MS, rest_after=100.0)
    lull = Fault(at=2_000.0, kind="lull", lasts=1_500.0)
    dies = Fault(at=3_000.0, kind="laptop dies", lasts=3_000.0)
    asked, forged = Fault(at=3_100.0, kind="question"), Fault(at=5_500.0, kind="forgery")
    away = replace(dies, kind="laptop away")
    return [replace(plan, faults=faults) for faults in ((lull, dies, asked), (away, asked, forged))]


@pytest.mark.parametrize(
    "lessons", [120, pytest.param(500, marks=pytest.mark.release(part="schedules"))]
)
def test_lessons_lose_nothing_and_cover_the_expected_events(
    lessons: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    counted: Counter[str] = Counter()
    receive = TabNode.receive

    def count_wakings(self: TabNode, text: str) -> None:
        counted["woken by a page"] += text == '{"kind":"wake"}'
        receive(self, text)

    monkeypatch.setattr(TabNode, "receive", count_wakings)
    plans = [with_rest(draw_sleep(seed)) for seed in range(lessons)]
    plans += [plan for seed in range(10) for plan in rare_lessons(seed)]
    for result, _ in run_each(lambda place: run(plans[place]), range(len(plans))):
        assert result.violation is None, f"seed {result.seed}"
        counted.update(result.counts)
    expected = ["resignations", "group leaves", "laptop dies", "forgery", "epochs begun by tabs"]
    expected += ["fault at rest", "woken by a page"]
    for kind in (*expected, *(f"lock: {how}" for how in LOCKS)):
        assert counted[kind] >= 10, kind
    assert any(draw_sleep(seed).lock_after == LOCK_MS for seed in range(lessons))


def test_a_seed_always_gives_the_same_trace() -> None:
    assert run(draw_sleep(3)).digest == run(draw_sleep(3)).digest
