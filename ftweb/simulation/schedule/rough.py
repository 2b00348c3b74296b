"""Schedules for the page's failover, with data channels and the product's own timings.

=================  =================================================================================
schedule           what must also hold
=================  =================================================================================
one tab is lost    *no needless epoch*, while the others answer within the election timeout
tabs are alone     *one class*: those that reach each other end in one epoch, without a bridge
the laptop is back *one class* within REUNITED of the last link's return. Until then a late *host
                   keeps its quorum*.
a laptop is found  *one class* soon after, at a new address or a new laptop (:mod:`.finding`)
anything           nothing more. It has every other fault, under both modes.
=================  =================================================================================
"""

from __future__ import annotations

import random
from dataclasses import replace
from typing import Any, Final

from ftweb.limits import SILENT_VOTER_SECONDS
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.schedule.plan import APART, KINDS, ON_DISK, Fault, Plan, pick
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.world.network import NetworkPath

READY: Final = 3_500.0
"""Milliseconds until the pages have their channels."""

REUNITED: Final = 3_000.0
TABS_REUNITED: Final = 10_000.0
LOOK: Final = 50.0

SLOWEST: Final = 6.0
"""The greatest slowness of a phone. These schedules' limits of time are not meant for more."""

ROUGH: Final = (
    "busy tabs",
    "slow dials",
    "slow channels",
    "channels stall",
    "access point restarts",
    "laptop away",
    "laptop dies",
)

FINDINGS: Final = ("laptop moves", "laptop is replaced", "all tabs close")

RETURNS: Final = (
    "suspended",
    "woken out of reach",
    "restarted",
    "restarted out of reach",
    "cut off",
    "late host",
    "access point",
)


def _plan(draw: random.Random, seed: int, faults: list[Fault], after: float, **more: Any) -> Plan:
    plan = Plan(
        seed=seed,
        tabs=draw.randint(12, 40) if draw.random() < 0.02 else draw.randint(4, 7),
        clients=draw.choice((0, 1)),
        requests=55,
        bursts=30,
        duration=max(fault.at + fault.lasts for fault in faults) + after,
        low=0.5,
        high=draw.choice((3.0, 10.0)),
        compact_entries=draw.choice((15, 1_000)),
        trailing_entries=draw.choice((10, 500)),
        careful=False,
        channels=True,
        continues=draw.random() < 0.7,
        standbys=draw.choice((0, 12)),
        faults=tuple(sorted(faults, key=lambda fault: fault.at)),
    )
    return replace(plan, **more)


def _fault(draw: random.Random, kind: str, at: float, lasts: float = 0.0) -> Fault:
    return Fault(
        at=round(at, 1), kind=kind, lasts=round(lasts, 1), x=draw.random(), y=draw.random()
    )


def draw_one_loss(seed: int) -> Plan:
    draw = random.Random(f"one loss {seed}")
    faults = [_fault(draw, "laptop dies", READY, 10_000.0)] if draw.random() < 0.3 else []
    at = READY * (1 + len(faults))
    faults.append(_fault(draw, "one tab is lost", at, 5_000.0))
    return _plan(draw, seed, faults, 0.0, continues=True, local=draw.choice((0, 1)))


def draw_alone(seed: int) -> Plan:
    draw = random.Random(f"tabs alone {seed}")
    dies, lasts = READY + 1_500.0, draw.uniform(3_000.0, 7_000.0)
    faults = [_fault(draw, "lull", READY, 2_000.0)] if draw.random() < 0.7 else []
    kinds = draw.sample(("channels stall", "busy tabs", "bridge cut off"), draw.randint(1, 2))
    faults += [_fault(draw, kind, dies, lasts) for kind in kinds]
    faults.append(_fault(draw, "tabs are alone", dies, lasts))
    return _plan(draw, seed, faults, 0.0, continues=True)


def draw_return(seed: int) -> Plan:
    draw = random.Random(f"return {seed}")
    # In the first seconds both sides change their plans, so that their news may cross.
    lasts = draw.uniform(1_000.0, draw.choice((4_000.0, 12_000.0)))
    fault = _fault(draw, "laptop is back", READY, lasts)
    return _plan(draw, seed, [fault], 0.0)


def draw_finding(seed: int) -> Plan:
    draw = random.Random(f"finding {seed}")
    fault = _fault(draw, draw.choice(FINDINGS), READY, draw.uniform(3_000.0, 12_000.0))
    return _plan(draw, seed, [fault], 0.0, local=draw.choice((0, 1)))


def draw_rough(seed: int) -> Plan:
    draw = random.Random(f"rough {seed}")
    kinds = draw.choices(ROUGH, k=draw.randint(1, 3))
    kinds += draw.choices((*KINDS, *APART, "presenter continues"), k=draw.randint(1, 5))
    faults = [
        _fault(draw, kind, READY + draw.uniform(-1_000.0, 4_000.0), draw.uniform(200.0, 5_000.0))
        for kind in kinds
    ]
    bridges = 2 if draw.random() < 0.1 or {"bridges apart", "move"}.intersection(kinds) else 1
    return _plan(draw, seed, faults, 0.0, bridges=bridges, sqlite=bool({*ON_DISK} & {*kinds}))


def draw_failover(seed: int) -> Plan:
    """One of the five kinds. In a quarter of them work takes time."""
    if random.Random(f"finds {seed}").random() < 0.2:
        return _with_slow_phones(draw_finding(seed))
    kinds = (draw_one_loss, draw_alone, draw_return, draw_rough)
    return _with_slow_phones(random.Random(f"failover {seed}").choice(kinds)(seed))


def _with_slow_phones(plan: Plan) -> Plan:
    draw = random.Random(f"slow phones {plan.seed}")
    if draw.random() >= 0.25:
        return plan
    slowness = round(draw.uniform(1.0, SLOWEST), 1)
    return replace(plan, slowness=slowness, slow_share=draw.choice((0.5, 1.0)))


# --- what happens -----------------------------------------------------------------------------


def _phones(room: SimulatedRoom) -> list[SimulatedPage]:
    return [page for page in room.pages if not page.local]


def _stalls(room: SimulatedRoom, fault: Fault, answers_within: float) -> list[tuple[float, float]]:
    """When one page's stalls begin, and how long they last."""
    draw, longest = room.world.random, answers_within - 4 * room.plan.high
    stalls, at = [], draw.uniform(0.0, 400.0)
    while at < fault.lasts:
        lasts = min(longest * draw.random() ** 0.5, fault.lasts - at)
        stalls.append((at, lasts))
        at += lasts + draw.uniform(50.0, 500.0)
    return stalls


def busy_tabs(room: SimulatedRoom, fault: Fault, answers_within: float = 0.0) -> bool:
    for page in _phones(room):
        for at, lasts in _stalls(room, fault, answers_within or room.plan.election_timeout):
            room.world.after(at, page.process.freeze)
            room.world.after(at + lasts, page.process.thaw)
    return True


def channels_stall(room: SimulatedRoom, fault: Fault) -> bool:
    world = room.world
    for page in room.pages:
        for at, lasts in _stalls(room, fault, room.plan.election_timeout):
            world.after(at, setattr, page.link, "channels_stall_until", world.now + at + lasts)
    return True


def slow_channels(room: SimulatedRoom, fault: Fault) -> bool:
    for page in room.pages:
        page.link.channel_delay = 200.0 * fault.x * room.world.random.random()
        room.world.after(fault.lasts, setattr, page.link, "channel_delay", 0.0)
    return True


def slow_dials(room: SimulatedRoom, fault: Fault) -> bool:
    for page in _phones(room):
        page.link.dials_from = room.world.now + fault.lasts * room.world.random.random()
        if room.world.random.random() < fault.x:
            page.drop_socket()
    return True


def _one_by_one(room: SimulatedRoom, fault: Fault) -> list[tuple[NetworkPath, float]]:
    """The phones' links, and when each returns."""
    spread, draw = fault.lasts * fault.y / 2, room.world.random.random
    return [(page.link, fault.lasts - spread * draw()) for page in _phones(room)]


def access_point_restarts(room: SimulatedRoom, fault: Fault) -> bool:
    for link, lasts in _one_by_one(room, fault):
        room.cut_link(link, up=True, down=True, lasts=lasts)
    return True


def laptop_away(room: SimulatedRoom, fault: Fault) -> bool:
    """The laptop is cut off with its own pages. The phones' dials get through one by one."""
    room.divide({page for page in room.pages if page.local})
    links = _one_by_one(room, fault)
    for link, lasts in links:
        link.dials_from = room.world.now + lasts
    room.world.after(min((lasts for _, lasts in links), default=0.0), room.unite)
    return True


def lull(room: SimulatedRoom, fault: Fault) -> bool:
    """All phones are put away for a while, and keep running."""
    for page in _phones(room):
        page.show(False)
        room.world.after(fault.lasts, page.show, True)
    return True


# --- faults that come with a promise ------------------------------------------------------------


def one_tab_is_lost(room: SimulatedRoom, fault: Fault) -> bool:
    leader, counts = room.leader(), room.world.counts
    voters = leader.replica.status.voters if leader else ()
    pages = [page for page in room.pages if page.node_id in voters]
    page = pick([one for one in pages if one.hosting] if fault.y < 0.7 else pages, fault.x)
    if page is None or len(voters) < 3 or not set(room.names()).issuperset(voters):
        return False
    is_silent = room.world.random.random() < 0.5
    # To a bridge, silent voters under a live host are a class that sleeps, which must not wait.
    seems_asleep = is_silent and not page.hosting and room.bridge.running
    sooner = 1000 * SILENT_VOTER_SECONDS - 2 * room.plan.heartbeat
    (page.vanish if is_silent else page.crash)()
    busy_tabs(room, replace(fault, lasts=fault.lasts * 0.6), sooner if seems_asleep else 0.0)

    def judge(before: int) -> None:
        if counts["epochs begun"] + counts["epochs begun by tabs"] > before:
            raise Violation("no needless epoch", f"one began when {page.client_id} was lost")

    room.world.after(fault.lasts, judge, counts["epochs begun"] + counts["epochs begun by tabs"])
    return True


def tabs_are_alone(room: SimulatedRoom, fault: Fault) -> bool:
    """The laptop dies, and stays away until the tabs are one class."""
    room.bridge.crash()
    for page in list(room.pages):
        if page.local:
            page.crash()
    room.expect(fault.lasts, TABS_REUNITED, "one class", lambda: what_splits(room, "no-bridge"))
    return True


def laptop_is_back(room: SimulatedRoom, fault: Fault) -> bool:
    """It was suspended, restarted or cut off, or the access point was."""
    world, lasts = room.world, fault.lasts
    how = pick(RETURNS, fault.x)
    world.counts[f"laptop is back: {how}"] += 1
    world.say(f"the laptop will be back: {how}")
    if how == "restarted":
        room.bridge.crash()
        world.after(lasts, room.restart_bridge)
    elif how == "access point":
        access_point_restarts(room, fault)
    else:
        laptop_away(room, fault if how == "cut off" else replace(fault, y=0.0))
    if how == "restarted out of reach":
        room.bridge.crash()
        world.after(lasts * fault.y, room.restart_bridge)
    if how in ("suspended", "woken out of reach"):
        for process in (room.bridge.process, *(one.process for one in room.pages if one.local)):
            process.freeze()
            world.after(lasts if how == "suspended" else lasts * fault.y, process.thaw)
    if how == "late host":
        world.after(lasts - 1.0, _delay_host, room, 4_000.0)
        lasts += 4_000.0
    room.expect(lasts, REUNITED, "one class", lambda: what_splits(room, "connected", "provisional"))
    return True


def _delay_host(room: SimulatedRoom, lasts: float) -> None:
    """Its guests have to dial just then, and the bridge answers before it does."""
    world = room.world
    hosts = (page for page in _phones(room) if page.hosting and page.condition == "no-bridge")
    if (host := next(hosts, None)) is None or any(page.connected for page in _phones(room)):
        return
    host.link.dials_from = world.now + lasts
    world.after(3.0, setattr, host.link, "channels_stall_until", world.now + 500.0)
    world.after(2.0, host.drop_guests)

    def judge() -> None:
        if not any(page.hosting and page.epoch == epoch for page in room.pages):
            raise Violation("host keeps its quorum", f"{host.client_id} was late, and lost it")

    epoch = host.epoch
    world.after(lasts - LOOK, judge)


def what_splits(room: SimulatedRoom, *well: str) -> str:
    """Why the pages are not one class; empty if they are."""
    if apart := [
        f"{p.client_id} says {p.condition}" for p in room.pages if p.condition not in well
    ]:
        return ", ".join(apart)
    epochs = {page.net.look("status")["epoch"] for page in room.pages}
    epochs |= {node.replica.epoch for node in room.nodes()} - {0}
    if len(epochs) > 1:
        return f"there are {len(epochs)} epochs"
    return "" if any(page.hosting for page in room.pages) else "nobody hosts"
