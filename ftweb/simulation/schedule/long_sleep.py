"""A lesson that loses its laptop, while its phones sleep for so long that their channels die.

The laptop goes before the first sleep, or during it. One device stays awake: the teacher's remote,
or else a member. The others may lose their sockets, as at a new address, and their Wi-Fi may come
back late. Some are unlocked for a moment in between. In some sleeps the remote is locked too, or
all phones are and keep their sockets.

Each page votes as it wakes, and must have its answer within ANSWERED.
"""

from __future__ import annotations

import random
from typing import Final

from ftweb.raft import Settings
from ftweb.simulation.actors.page import REMOTE, SimulatedPage
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.schedule.plan import Fault, Plan
from ftweb.simulation.schedule.room import SimulatedRoom

READY: Final = 9_000.0
"""Milliseconds until all pages have their ways back."""

ANSWERED: Final = 8_000.0
"""From the last phone's waking. This is no promise of speed."""

SETTLED: Final = 8_000.0
"""How much longer pages may need for their ways back to all members."""

WAKING: Final = 4_000.0
"""The time in which a class wakes, and its Wi-Fi comes back."""

REMOTE_STAYS: Final = "class sleeps"
MEMBER_STAYS: Final = "class sleeps but one"
NOBODY_STAYS: Final = "everybody sleeps"
SLEEPS: Final = (REMOTE_STAYS, MEMBER_STAYS, NOBODY_STAYS)


def draw_long_sleep(seed: int) -> Plan:
    """Draw a lesson."""
    draw = random.Random(f"long sleep {seed}")
    continues, has_remote = draw.random() < 0.8, draw.random() < 0.6
    faults = [Fault(at=100.0, kind="remote opens")] * has_remote
    faults.append(Fault(at=READY - 1_000.0, kind="all tap"))
    # With "wait", the phones must be a majority when the laptop goes.
    is_lost_first = not continues or draw.random() < 0.5
    lost_at = READY + draw.uniform(500.0, 3_000.0)
    faults.append(Fault(at=lost_at, kind="laptop is lost", x=draw.random()))
    at = lost_at + READY if is_lost_first else READY
    for number in range(draw.choice((1, 2, 2, 3))):
        kind = draw.choices(SLEEPS, (6 * has_remote, 2, 1))[0]
        at += SETTLED * (number > 0 and kind != REMOTE_STAYS)
        lasts = draw.choice((draw.uniform(3_000.0, 8_000.0), 20_000.0))
        faults.append(Fault(at=at, kind=kind, lasts=lasts, x=draw.random(), y=draw.random()))
        at += lasts + WAKING + ANSWERED + 100.0
    return Plan(
        seed=seed,
        tabs=draw.randint(5, 8),
        clients=draw.randint(0, 2),
        requests=0,
        duration=at,
        low=0.5,
        high=draw.choice((3.0, 10.0)),
        rest_after=Settings().rest_after,
        compact_entries=draw.choice((8, 1_000)),
        careful=False,
        channels=True,
        continues=continues,
        lesson="long sleep",
        faults=tuple(sorted(faults, key=lambda one: one.at)),
    )


def open_remote(room: SimulatedRoom, fault: Fault) -> bool:
    """Open a presenter's page on the teacher's phone."""
    room.join(device=REMOTE)
    return True


def lose_laptop(room: SimulatedRoom, fault: Fault) -> bool:
    """Kill or unplug the bridge with its tab, until the schedule heals."""
    laptop = [page for page in room.pages if page.local]
    if fault.x < 0.5:
        room.divide(set(laptop))
    room.bridge.crash()
    for page in laptop:
        page.crash()
    return True


def let_class_sleep(room: SimulatedRoom, fault: Fault) -> bool:
    """Lock all phones but one, and plan their waking."""
    world, draw = room.world, room.world.random
    phones = [page for page in room.pages if not page.local]
    awake = _choose_listener(room, phones, fault.kind)
    spread = (20.0, WAKING / 2)[fault.x < 0.5]
    for page in phones:
        if page is not awake:
            loses_sockets = awake is not None and draw.random() < fault.y
            world.after(20.0 * draw.random(), _lock, room, page, loses_sockets)
            world.after(fault.lasts + spread * draw.random(), _wake, room, page)
            if fault.kind == REMOTE_STAYS and draw.random() < 0.2:
                world.after(draw.uniform(500.0, fault.lasts - 2_000.0), _glance, room, page)
    if awake is not None:
        world.after(fault.lasts * draw.random(), room.ask, awake)
    world.after(fault.lasts + WAKING + ANSWERED, _check_answers, room)
    return True


def _choose_listener(
    room: SimulatedRoom, phones: list[SimulatedPage], kind: str
) -> SimulatedPage | None:
    """Return the page that stays awake, if any."""
    if kind == REMOTE_STAYS:
        return next((page for page in phones if page.device == REMOTE), None)
    leader = room.leader()
    if kind == NOBODY_STAYS or leader is None:
        return None
    members = [page for page in phones if page.node_id in leader.replica.status.members]
    return next((page for page in members if page.device != REMOTE), None)


def _lock(room: SimulatedRoom, page: SimulatedPage, loses_sockets: bool) -> None:
    how = room.world.random.choice(("hidden and stopped", "frozen", "stopped"))
    room.world.counts[f"lock: {how}"] += 1
    room.world.counts["sockets lost"] += loses_sockets
    room.world.say(f"{page.client_id} locks: {how}{', and loses its sockets' * loses_sockets}")
    page.lock(hidden=how != "stopped", frozen=how == "frozen", stops=True)
    # Its last frames get out first.
    room.world.after(30.0, page.leave_network, loses_sockets)


def _glance(room: SimulatedRoom, page: SimulatedPage) -> None:
    """Unlock a phone, and lock it again while it may be using a way back."""
    room.world.counts["glance"] += 1
    page.rejoin_network()
    page.wake()
    room.world.after(1_500.0 * room.world.random.random(), _lock, room, page, True)


def _wake(room: SimulatedRoom, page: SimulatedPage) -> None:
    draw = room.world.random
    room.world.say(f"{page.client_id} wakes")
    room.world.after(WAKING / 2 * draw.random() * (draw.random() < 0.3), page.rejoin_network)
    page.wake()
    room.ask(page)


def _check_answers(room: SimulatedRoom) -> None:
    if waiting := [page.client_id for page in room.pages if page.pending]:
        raise Violation("way back", f"{', '.join(waiting)} woke, and got no answer")
