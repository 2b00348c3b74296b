"""Live values under drawn faults, while devices change their groups."""

from __future__ import annotations

import pytest

from ftweb.relay.live.clients import LiveClients
from ftweb.simulation.schedule.plan import draw_apart, draw_plan
from ftweb.simulation.schedule.rough import draw_failover
from ftweb.simulation.schedule.run import run
from ftweb.simulation.schedule.sleep import draw_sleep
from tests.relay.live.tables import Tables

SEEDS = [range(1), pytest.param(range(1, 12), marks=pytest.mark.release(part="schedules"))]


@pytest.mark.parametrize("seeds", SEEDS)
@pytest.mark.parametrize("draw", [draw_plan, draw_apart, draw_failover, draw_sleep])
def test_every_page_ends_with_the_values_that_it_may_see(draw, seeds):
    results = {seed: run(draw(seed), app=Tables()) for seed in seeds}
    assert not {seed: str(one.violation) for seed, one in results.items() if one.violation}


def test_a_relay_that_ignores_changes_of_group_is_found(monkeypatch):
    monkeypatch.setattr(LiveClients, "on_applied", lambda self, effects: None)
    results = (run(draw_plan(seed), app=Tables()) for seed in range(5))
    assert any("live values" in str(result.violation) for result in results)
