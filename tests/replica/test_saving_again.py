"""Simulated schedules in which the bridge's disk gets room again, and nobody restarts it."""

import logging
from dataclasses import replace

import pytest

from ftweb.replica.replica import SAVE_AGAIN_MS
from ftweb.simulation.schedule import faults
from ftweb.simulation.schedule.plan import Fault, draw_plan
from ftweb.simulation.schedule.run import run

RESTARTS = (
    "bridge killed",
    "bridge crashes in the middle",
    "disk damaged",
    "power cut",
    "storm",
    "page crashes restoring",
)


def fill_disk_for_a_while(room, fault):
    if not room.bridge.running:
        return False
    storage = room.bridge.node.storage
    storage.full = True
    room.world.after(fault.lasts, setattr, storage, "full", False)
    return True


@pytest.mark.parametrize("seed", range(40))
@pytest.mark.sample(3)
def test_the_guarantees_hold_when_a_replica_saves_again(seed, monkeypatch, caplog):
    """The drawn faults begin while the disk is full, except those that would restart the bridge."""
    caplog.set_level(logging.INFO, "ftweb.replica")
    monkeypatch.setitem(faults.KINDS, "disk full", fill_disk_for_a_while)
    plan = draw_plan(seed)
    full = Fault(at=plan.duration / 4, kind="disk full", lasts=SAVE_AGAIN_MS * (1.5 + seed % 2))
    others = [one for one in plan.faults if one.at > full.at and one.kind not in RESTARTS]
    duration = max(plan.duration, full.at + full.lasts + 2 * SAVE_AGAIN_MS)
    assert run(replace(plan, duration=duration, faults=(full, *others))).violation is None
    assert "can be saved again" in caplog.text
