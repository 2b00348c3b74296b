"""Shrunk schedules that once showed a violation, as earlier releases have saved them.

Any change of the frames moves their timing. ``test_races.py`` has scripts that do not depend on it.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from ftweb.simulation.schedule import shrink
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.run import run

KEPT = sorted((Path(__file__).parent / "regressions").glob("*.json"))


def plan_in(path: Path) -> Plan:
    return shrink.from_json(path.read_text(encoding="utf-8"))


@pytest.mark.parametrize("path", KEPT, ids=lambda path: path.stem)
def test_the_violation_is_fixed(path: Path) -> None:
    assert run(plan_in(path)).violation is None
