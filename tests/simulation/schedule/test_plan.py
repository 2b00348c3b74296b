"""Plans are a function of their seed, and between them hold every kind of fault."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable

import pytest

from ftweb.simulation.schedule import faults
from ftweb.simulation.schedule.long_sleep import draw_long_sleep
from ftweb.simulation.schedule.native import draw_native
from ftweb.simulation.schedule.plan import (
    AIMED,
    APART,
    KINDS,
    Plan,
    draw_apart,
    draw_cut_off,
    draw_plan,
)
from ftweb.simulation.schedule.rough import draw_failover
from ftweb.simulation.schedule.sleep import draw_sleep
from ftweb.simulation.schedule.whole_class import draw_whole_class


def test_a_seed_gives_one_plan() -> None:
    assert draw_plan(5) == draw_plan(5)
    assert draw_plan(5) != draw_plan(6)


def test_every_kind_of_fault_is_drawn_and_known() -> None:
    sleeping = {fault.kind for seed in range(100) for fault in draw_sleep(seed).faults}
    sleeping |= {fault.kind for seed in range(20) for fault in draw_long_sleep(seed).faults}
    rough = {fault.kind for seed in range(100) for fault in draw_failover(seed).faults}
    whole = {fault.kind for seed in range(10) for fault in draw_whole_class(seed).faults}
    native = {fault.kind for seed in range(100) for fault in draw_native(seed).faults}
    assert set(faults.KINDS) == {*KINDS, *AIMED, *APART, *sleeping, *rough, *whole, *native}
    drawn = Counter(fault.kind for seed in range(1_000) for fault in draw_plan(seed).faults)
    assert set(drawn) == {*KINDS, *AIMED}
    assert min(drawn[kind] for kind in KINDS) >= 40


def test_split_schedules_have_their_own_kinds_of_fault() -> None:
    plans = [draw(seed) for draw in (draw_apart, draw_cut_off) for seed in range(20)]
    assert {fault.kind for plan in plans for fault in plan.faults} >= {*APART}
    assert all(plan.apart for plan in plans)
    assert not any(draw_plan(seed).apart for seed in range(100))


def test_faults_are_in_order_and_within_the_schedule() -> None:
    for seed in range(200):
        plan = draw_plan(seed)
        times = [fault.at for fault in plan.faults]
        assert times == sorted(times)
        assert all(0 < at <= plan.duration for at in times)


@pytest.mark.parametrize("draw", [draw_plan, draw_apart, draw_cut_off])
def test_a_tenth_of_all_schedules_has_a_liar(draw: Callable[[int], Plan]) -> None:
    plans = [draw(seed) for seed in range(100)]
    assert sum(plan.liar for plan in plans) == 10
    assert sum(plan.trusted for plan in plans if plan.liar) == 5
