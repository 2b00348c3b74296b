"""Bugs that only a liar shows, to be planted as :mod:`.bugs`."""

from __future__ import annotations

from dataclasses import replace

from ftweb.relay.trust import Trust
from ftweb.simulation.schedule.plan import Plan
from tests.simulation.planted.bugs import Patch, bug


def lied_to(plan: Plan) -> Plan:
    """Nothing fails, but one page lies that may not host."""
    return replace(plan, faults=(), duration=8_000.0, deaf=False, liar=True, trusted=True)


@bug("honest words count", "convergence", within=20, aim=lied_to)
def anybodys_node_takes_part(patch: Patch) -> None:
    patch.setattr(Trust, "admits", lambda self, connection: True)
