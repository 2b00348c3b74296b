"""A class that sleeps without its laptop. Its planted bugs are in ``planted/failover.py``."""

from __future__ import annotations

from collections import Counter

import pytest

from ftweb.simulation.schedule.long_sleep import SLEEPS, draw_long_sleep
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.runner import run_each


@pytest.mark.parametrize(
    "lessons", [6, pytest.param(60, marks=pytest.mark.release(part="schedules"))]
)
def test_every_phone_that_wakes_is_answered(lessons):
    counted = Counter()
    for result, _ in run_each(lambda seed: run(draw_long_sleep(seed)), range(lessons)):
        assert result.violation is None, f"seed {result.seed}"
        counted.update(result.counts)
    for kind in (*SLEEPS, "sockets lost", "lock: frozen", "glance", "epochs begun by tabs"):
        assert counted[kind] > 0, kind
    assert counted["ways back used"] > 5 * lessons
