"""Hand-overs from slow hosts amid the other faults. Usual schedules are too short for one."""

import logging
import os
from dataclasses import replace

import pytest

from ftweb.raft.leadership import Leadership
from ftweb.simulation.schedule.plan import Fault, draw_plan
from ftweb.simulation.schedule.run import run

SCHEDULES = int(os.environ.get("FTWEB_SIMULATE", "2000")) // 50


def with_slow_phones(plan):
    """No tab is on the laptop, and every other page's link is slow until the other faults end."""
    start, pages = 4_000.0, plan.tabs + plan.clients
    slow = [
        Fault(
            at=1_000.0,
            kind="slow link",
            lasts=start + plan.duration - 1_000,
            x=(n + 0.5) / pages,
            y=0.99,
        )
        for n in range(0, pages, 2)
    ]
    later = [replace(fault, at=fault.at + start) for fault in plan.faults]
    duration = start + plan.duration
    return replace(plan, local=0, low=10.0, high=20.0, duration=duration, faults=(*slow, *later))


@pytest.mark.parametrize(
    "schedules", [15, pytest.param(SCHEDULES, marks=pytest.mark.release(part="schedules"))]
)
def test_slow_hosts_give_way_without_a_violation(schedules, monkeypatch, caplog):
    caplog.set_level(logging.CRITICAL)
    gave_way, begin = set(), Leadership.begin_transfer

    def counted(self, to, *, slow=False):
        if slow:
            gave_way.add(seed)
        return begin(self, to, slow=slow)

    monkeypatch.setattr(Leadership, "begin_transfer", counted)
    for seed in range(schedules):
        assert run(with_slow_phones(draw_plan(seed))).violation is None, seed
    print(f"in {len(gave_way)} of {schedules} schedules")
    assert len(gave_way) >= schedules / 10
