"""A class that sleeps. Its planted bugs are in ``tests/simulation/planted/sleeping.py``."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

import pytest

from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.replica.retained_log import NO_BRANCH, RetainedLog
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_many
from ftweb.simulation.schedule.sleep import LOCK_MS, LOCKS, draw_sleep


@pytest.mark.parametrize(
    "lessons", [300, pytest.param(500, marks=pytest.mark.release(part="schedules"))]
)
def test_lessons_lose_nothing_and_cover_the_expected_events(lessons: int) -> None:
    summary = run_many(range(lessons), jobs=2, sleeping=True)
    assert [f"seed {one.seed}: {one.violation}" for one in summary.violations] == []
    counted: Counter[str] = summary.counts
    expected = ["resignations", "group leaves", "laptop dies", "forgery", "epochs begun by tabs"]
    expected += ["fault at rest", "woken by a page"]
    for kind in (*expected, *(f"lock: {how}" for how in LOCKS)):
        assert counted[kind] >= 10, kind
    assert any(draw_sleep(seed).lock_after == LOCK_MS for seed in range(300))


def replace_every_node(patch):
    replace_nodes = BridgeRelay.replace_nodes
    patch.setattr(BridgeRelay, "replace_nodes", lambda self, **_: replace_nodes(self))


def retain_an_empty_log(patch):
    leave = RetainedLog.leave

    def forget_first(self, *given, retain):
        self._past = (0, (), NO_BRANCH)
        leave(self, *given, retain=retain)

    patch.setattr(RetainedLog, "leave", forget_first)


@pytest.mark.parametrize(
    "lesson, fault",
    [(303490, replace_every_node), (320609, replace_every_node), (311155, retain_an_empty_log)],
)
def test_tabs_keep_their_log_until_it_is_recalled(lesson, fault, monkeypatch):
    # One timing in about fifty shows the fault, and any change of the messages moves it.
    timings = (replace(draw_sleep(lesson), seed=seed) for seed in range(1000))
    with monkeypatch.context() as patch:
        fault(patch)
        plan = next(plan for plan in timings if run(plan).violation)
        assert run(plan).violation.invariant == "exactly once"
    assert run(plan).violation is None


def test_a_seed_always_gives_the_same_trace() -> None:
    assert run(draw_sleep(3)).digest == run(draw_sleep(3)).digest
