"""Draws schedules in which every bridge runs a native host (:mod:`ftweb.native`).

They are the usual ones, on one machine or several, with tabs as a reserve or without. Besides their
own faults, native hosts crash at any point of a request, hang, and hand over.
"""

from __future__ import annotations

import random
from dataclasses import replace
from typing import Final

from ftweb.native.supervisor import IDLE_SECONDS
from ftweb.simulation.schedule.plan import (
    HOST_POINTS,
    PAGE_POINTS,
    Fault,
    Plan,
    draw_apart,
    draw_cut_off,
    draw_plan,
    pick,
)
from ftweb.simulation.schedule.room import SimulatedRoom

KINDS: Final = (
    "native host crashes",
    "native host crashes in the middle",
    "native host hangs",
    "native host hands over",
)


def draw_native(seed: int) -> Plan:
    """Draw a seed's plan."""
    draw = random.Random(f"native {seed}")
    plan = draw.choice((draw_plan, draw_plan, draw_apart, draw_apart, draw_cut_off))(seed)
    if plan.bridges > 1 and draw.random() < 0.5:
        plan = replace(plan, tabs=0, clients=plan.tabs)
    faults = [
        Fault(
            at=round(draw.uniform(700.0, plan.duration), 1),
            kind=draw.choice(KINDS),
            lasts=draw.choice((300.0, 2_500.0, 2_000 * IDLE_SECONDS)),
            x=draw.random(),
            y=draw.random(),
        )
        for _ in range(draw.randint(1, 4))
    ]
    in_order = sorted((*plan.faults, *faults), key=lambda fault: fault.at)
    return replace(plan, native=True, faults=tuple(in_order))


def strike_native_host(room: SimulatedRoom, fault: Fault) -> bool:
    """Inject one of :data:`KINDS`, mostly at the one that hosts."""
    running = [host for host in room.native_hosts if host.node is not None]
    hosting = [host for host in running if host.node and host.node.replica.status.hosting]
    host = pick(hosting if hosting and fault.y < 0.7 else running, fault.x)
    if host is None or host.child is None or host.node is None:
        return False
    process = host.child.process
    match fault.kind:
        case "native host crashes":
            host.child.crash()
        case "native host crashes in the middle":
            point = pick((*HOST_POINTS, *PAGE_POINTS), fault.x * 997 % 1) or ""
            process.doom(point, 1 + int(fault.y * 1_009) % 3)
        case "native host hangs":
            process.freeze()
            room.world.after(fault.lasts, process.thaw)
        case _:
            process.do(host.node.replica.hand_over)
    return True
