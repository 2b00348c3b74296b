"""A class splits and merges again. Every vote acknowledged in any part counts once.

Either several bridges lose contact, or tabs continue over data channels without their only bridge.
The planted bugs for this are in ``tests/simulation/planted/apart.py``.
"""

from __future__ import annotations

import logging
from collections import Counter
from collections.abc import Callable, Iterator

import pytest

from ftweb.simulation.schedule.plan import Plan, draw_apart, draw_cut_off
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_each

CHUNK = 25

type Draw = Callable[[int], Plan]


@pytest.fixture(autouse=True)
def _quiet() -> Iterator[None]:
    logging.disable(logging.CRITICAL)
    yield
    logging.disable(logging.NOTSET)


def run_chunk(draw: Draw, first: int) -> Counter[str]:
    """Run a chunk of schedules and return their event counts."""
    counted: Counter[str] = Counter()
    for result, _ in run_each(lambda seed: run(draw(seed)), range(first, first + CHUNK)):
        assert result.violation is None, f"seed {result.seed}: {result.violation}"
        counted.update(result.counts)
    return counted


def test_split_schedules_cover_the_expected_events() -> None:
    counted = run_chunk(draw_apart, 0)
    for kind in ("bridges apart", "epochs begun", "epochs entered", "nodes replaced", "move"):
        assert counted[kind] >= CHUNK, kind
    assert counted["bridge killed"] + counted["bridge crashes in the middle"] >= CHUNK // 5


def test_cut_off_schedules_cover_the_expected_events() -> None:
    counted = run_chunk(draw_cut_off, 0)
    kinds = "bridge cut off", "tab stands in", "epochs begun", "epochs given up"
    for kind in kinds:
        assert counted[kind] >= CHUNK // 3, kind


@pytest.mark.parametrize("first", range(CHUNK, 300, CHUNK))
@pytest.mark.release(part="schedules")
def test_bridges_that_were_apart_lose_nothing(first: int) -> None:
    run_chunk(draw_apart, first)


@pytest.mark.parametrize("first", range(CHUNK, 100, CHUNK))
@pytest.mark.release(part="schedules")
def test_tabs_that_continued_without_their_bridge_lose_nothing(first: int) -> None:
    run_chunk(draw_cut_off, first)


@pytest.mark.parametrize("draw", [draw_apart, draw_cut_off])
def test_a_seed_always_gives_the_same_trace(draw: Draw) -> None:
    assert run(draw(3)).digest == run(draw(3)).digest


def test_waiting_refuses_and_loses_nothing() -> None:
    plans = [plan for plan in map(draw_apart, range(60)) if not plan.continues]
    assert len(plans) >= 3
    for plan in plans:
        assert run(plan).violation is None
