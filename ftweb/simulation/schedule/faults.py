"""The faults that can happen in a room.

A fault chooses its victim when its time comes. If nobody fits, it does not happen and is not
counted. Lasting faults end by an event of their own, or at the latest when the room is healed.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from ftweb.protocol import frames
from ftweb.raft import quorum
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.schedule import (
    finding,
    leader_faults,
    long_sleep,
    native,
    rough,
    sleep,
    whole_class,
)
from ftweb.simulation.schedule.plan import (
    BRIDGE_POINTS,
    HOST_POINTS,
    MEETING_POINTS,
    PAGE_POINTS,
    Fault,
    pick,
)
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.world.world import Process

HOUR: Final = 3_600_000.0

type Happens = Callable[[SimulatedRoom, Fault], bool]
"""Injects a fault. Returns False if there is no suitable victim."""


def happen(room: SimulatedRoom, fault: Fault) -> None:
    """Inject a fault, and count it if it happened."""
    rests = any(node.replica.status.resting for node in room.nodes())
    if KINDS[fault.kind](room, fault):
        if rests:
            room.world.counts["fault at rest"] += 1
        room.world.counts[fault.kind] += 1
        room.world.say(f"fault: {fault.kind}")


# --- helpers --------------------------------------------------------------------------------


def _host(room: SimulatedRoom) -> SimulatedPage | None:
    return next((page for page in room.pages if page.hosting), None)


def _may_go(room: SimulatedRoom, victims: Sequence[SimulatedPage]) -> bool:
    """Whether a majority of the voters is left, in every configuration that somebody holds."""
    if not room.plan.careful:
        return True
    gone = {page.node_id for page in victims}
    alive = {node.replica.node_id for node in room.nodes() if node.id not in gone}
    for node in room.nodes():
        configuration = node.replica.node.configuration
        if configuration.voters and not quorum.holds(configuration.voters, alive):
            return False
    return True


def _freeze(room: SimulatedRoom, process: Process, fault: Fault) -> bool:
    if process.frozen or not process.alive:
        return False
    process.freeze()
    slept = fault.lasts if fault.y < 0.3 else 0.0
    room.world.after(fault.lasts, lambda: process.thaw(slept=slept))
    return True


# --- pages ----------------------------------------------------------------------------------


def _of_page(
    what: Callable[[SimulatedRoom, Fault, SimulatedPage], object],
    *,
    host: float = 0.0,
    ends: bool = False,
) -> Happens:
    """Make a fault that hits one page.

    Args:
        what: injects it, and returns False if it could not.
        host: the probability of targeting the host. With 1, no other page is ever hit.
        ends: the fault kills the page, which a careful schedule allows only if a quorum remains.
    """

    def happens(room: SimulatedRoom, fault: Fault) -> bool:
        page = _host(room) if host else None
        if host < 1.0 and (page is None or fault.y >= host):
            page = pick(room.pages, fault.x)
        if page is None or (ends and not _may_go(room, [page])):
            return False
        return what(room, fault, page) is not False

    return happens


def _cut(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> bool:
    return room.cut_link(page.link, up=True, down=True, lasts=fault.lasts)


def _cut_one_way(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> bool:
    up = fault.y < 0.5
    return room.cut_link(page.link, up=up, down=not up, lasts=fault.lasts)


def _slow(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> None:
    for way in (page.link.up, page.link.down):
        way.slow = 2 + 10 * fault.y
        room.world.after(fault.lasts, setattr, way, "slow", 1.0)


def _freeze_page(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> bool:
    return _freeze(room, page.process, fault)


def _doom(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> None:
    page.process.doom(pick(HOST_POINTS, fault.x) or "", 1 + int(fault.y * 1_009) % 3)


def _reload(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> None:
    page.crash()
    room.join(device=page.device, local=page.local, replica=fault.y < 0.9, before=page)


def _duplicate(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> bool:
    if len(room.pages) > 9:
        return False
    room.join(device=page.device, local=page.local)
    return True


def _hide(room: SimulatedRoom, fault: Fault, page: SimulatedPage) -> None:
    page.process.do(page.show, not page.visible)
    room.world.after(fault.lasts, lambda: page.process.do(page.show, not page.visible))


def _row_leaves(room: SimulatedRoom, fault: Fault) -> bool:
    pages = list(room.pages)
    count = 2 + int(fault.y * 2)
    start = int(fault.x * len(pages))
    row = (pages[start:] + pages[:start])[:count]
    if len(pages) - len(row) < 1 or not _may_go(room, row):
        return False
    for page in row:
        page.crash()
    return True


def _page_in_the_middle(room: SimulatedRoom, fault: Fault) -> bool:
    pages = [page for page in room.pages if page.node is not None]
    host = _host(room)
    page = host if host is not None and fault.y < 0.6 else pick(pages, fault.x)
    if page is None or not _may_go(room, [page]):
        return False
    point = PAGE_POINTS[int(fault.x * 997) % len(PAGE_POINTS)]
    page.process.doom(point, 1 + int(fault.y * 1_009) % 5)
    return True


def _page_restoring(room: SimulatedRoom, fault: Fault) -> bool:
    """Crash a page while it restores a snapshot. The victim is a late joiner if joiners get
    snapshots, or else a page that enters the epoch of a restarted bridge."""
    plan = room.plan
    if fault.y < 0.7 and plan.compact_entries < 100 and plan.trailing_entries < 10:
        room.join().process.doom("restored", 1)
        return True
    pages = [page for page in room.pages if page.node is not None]
    page = pick(pages, fault.x)
    if page is None or not room.bridge.process.alive or not _may_go(room, [page]):
        return False
    page.process.doom("restored", 1)
    room.bridge.crash()
    room.world.after(min(fault.lasts, 500.0), room.restart_bridge)
    return True


def _join(room: SimulatedRoom, fault: Fault) -> bool:
    if len(room.pages) > 9:
        return False
    room.join(local=fault.x < 0.2, visible=fault.y < 0.8)
    return True


def _burst_of_joins(room: SimulatedRoom, fault: Fault) -> bool:
    if len(room.pages) > 7:
        return False
    for _ in range(3):
        room.join()
    return True


def _clock_leap(room: SimulatedRoom, fault: Fault) -> bool:
    host = _host(room)
    processes = [page.process for page in room.pages] + [room.bridge.process]
    process = host.process if host is not None and fault.y < 0.5 else pick(processes, fault.x)
    if process is None:
        return False
    process.wall_offset += HOUR if fault.x < 0.5 else -HOUR
    return True


# --- the laptop -----------------------------------------------------------------------------


def _laptop_sleeps(room: SimulatedRoom, fault: Fault) -> bool:
    if not room.bridge.process.alive:
        return False
    for page in list(room.pages):
        if page.local:
            _freeze(room, page.process, fault)
    return _freeze(room, room.bridge.process, fault)


def _bridge_killed(room: SimulatedRoom, fault: Fault) -> bool:
    bridge = pick(room.bridges, fault.x)
    if bridge is None or not bridge.process.alive:
        return False
    bridge.crash()
    room.world.after(min(fault.lasts, 1_000.0), room.restart_bridge)
    return True


def _bridge_in_the_middle(room: SimulatedRoom, fault: Fault) -> bool:
    bridge = pick(room.bridges, fault.x)
    if bridge is None or not bridge.process.alive:
        return False
    points = (*MEETING_POINTS, *BRIDGE_POINTS) if room.plan.apart else BRIDGE_POINTS
    point = points[int(fault.x * 997) % len(points)]
    count = 1 if point in MEETING_POINTS else 1 + int(fault.y * 1_009) % 3
    bridge.process.doom(point, count)
    room.world.after(max(1_000.0, fault.lasts), room.restart_bridge)
    return True


def _disk_full(room: SimulatedRoom, fault: Fault) -> bool:
    if not room.bridge.running:
        return False
    room.bridge.node.storage.full = True
    room.world.after(fault.lasts, room.restart_bridge, True)
    return True


def _disk_damaged(room: SimulatedRoom, fault: Fault) -> bool:
    if not room.bridge.running or not room.plan.sqlite:
        return False
    room.bridge.damage_next = True
    room.bridge.crash()
    room.world.after(min(fault.lasts, 1_000.0), room.restart_bridge)
    return True


def _power_cut(room: SimulatedRoom, fault: Fault) -> bool:
    if not room.bridge.running or not room.plan.sqlite:
        return False
    room.bridge.lose_power(1 + int(fault.x * 997) % 5)
    room.world.after(max(1_000.0, fault.lasts), room.restart_bridge)
    return True


# --- partitions that continue separately ------------------------------------------------------


def _bridges_apart(room: SimulatedRoom, fault: Fault) -> bool:
    """Partition the bridges, each with its pages."""
    sides = 1 + int(fault.x * (2 ** len(room.bridges) - 2))
    side = [bridge for place, bridge in enumerate(room.bridges) if sides >> place & 1]
    cut = [cable.way for cable in room.cables if (cable.ends[0] in side) != (cable.ends[1] in side)]
    for way in cut:
        way.up.cut = way.down.cut = True
        room.world.after(fault.lasts, way.repair)
    return bool(cut)


def _bridge_cut_off(room: SimulatedRoom, fault: Fault) -> bool:
    """Cut tabs off from the bridge's side: all, all but one or two, or a random set."""
    near = (0, 0b1, 0b11, int(fault.y * 256))[int(fault.x * 4)]
    room.divide({page for place, page in enumerate(room.pages) if near >> place & 1})
    room.world.after(fault.lasts, room.unite)
    return True


def _move(room: SimulatedRoom, fault: Fault) -> bool:
    page, bridge = pick(room.pages, fault.x), pick(room.bridges, fault.y)
    if page is None or bridge is None:
        return False
    page.process.do(page.go_to, bridge)
    return True


# --- the network ----------------------------------------------------------------------------


def _partition(room: SimulatedRoom, fault: Fault) -> bool:
    names = room.names()
    bits = int(fault.x * 65_536)
    side = {name for place, name in enumerate(names) if bits >> place & 1}
    return room.sever(
        {(a, b) for a in names for b in names if a != b and (a in side) != (b in side)},
        fault.lasts,
    )


def _one_way(room: SimulatedRoom, fault: Fault) -> bool:
    names = room.names()
    one, other = pick(names, fault.x), pick(names, fault.y)
    if one is None or other is None or one == other:
        return False
    return room.sever({(one, other)}, fault.lasts)


def _split_with_overlap(room: SimulatedRoom, fault: Fault) -> bool:
    """Two groups that cannot hear one another, and some who hear both."""
    names = room.names()
    bits = int(fault.x * 65_536), int(fault.y * 65_536)
    left = {name for place, name in enumerate(names) if bits[0] >> place & 1}
    middle = {name for place, name in enumerate(names) if bits[1] >> place & 1}
    return room.sever(
        {
            (a, b)
            for a in names
            for b in names
            if a not in middle and b not in middle and (a in left) != (b in left)
        },
        fault.lasts,
    )


def _clogs(room: SimulatedRoom, fault: Fault) -> bool:
    """Stall several link directions, and release each at a different time."""
    ways = [way for page in room.pages for way in (page.link.up, page.link.down)]
    chosen = [way for way in ways if not way.cut and room.world.random.random() < 0.3]
    for way in chosen:
        way.clogged = True
        room.world.after(fault.lasts * room.world.random.random(), room.network.release, way)
    return bool(chosen)


def _wrong_hint(room: SimulatedRoom, fault: Fault) -> bool:
    leader = room.leader()
    about = leader.id if leader and fault.y < 0.5 else pick(room.names(), fault.x)
    if about is None:
        return False
    for node in room.nodes():
        if room.world.random.random() < 0.7:
            node.process.do(node.replica.receive, frames.Lost(node_id=about))
    return True


def _storm(room: SimulatedRoom, fault: Fault) -> bool:
    weather = room.network.weather
    if weather is room.storm:
        return False
    room.network.weather = room.storm
    room.world.after(fault.lasts, room.calm)
    return True


KINDS: Final[dict[str, Happens]] = {
    "host crashes": _of_page(lambda room, fault, page: page.crash(), host=1, ends=True),
    "host leaves": _of_page(lambda room, fault, page: page.leave(), host=1, ends=True),
    "hand-over": _of_page(lambda room, fault, page: page.hand_over(), host=1),
    "host freezes": _of_page(_freeze_page, host=1),
    "host cut off": _of_page(_cut, host=1),
    "page crashes": _of_page(lambda room, fault, page: page.crash(), ends=True),
    "page vanishes": _of_page(lambda room, fault, page: page.vanish(), ends=True),
    "host crashes in the middle": _of_page(_doom, host=1, ends=True),
    "page crashes in the middle": _page_in_the_middle,
    "page crashes restoring": _page_restoring,
    "bridge crashes in the middle": _bridge_in_the_middle,
    "reload": _of_page(_reload, ends=True),
    "page leaves": _of_page(lambda room, fault, page: page.leave(), ends=True),
    "row leaves": _row_leaves,
    "join": _join,
    "duplicate tab": _of_page(_duplicate),
    "freeze": _of_page(_freeze_page),
    "laptop sleeps": _laptop_sleeps,
    "bridge killed": _bridge_killed,
    "disk full": _disk_full,
    "disk damaged": _disk_damaged,
    "power cut": _power_cut,
    "bridges apart": _bridges_apart,
    "bridge cut off": _bridge_cut_off,
    "move": _move,
    "partition": _partition,
    "one-way cut": _one_way,
    "overlapping majorities": _split_with_overlap,
    "link cut": _of_page(_cut),
    "one-way link cut": _of_page(_cut_one_way),
    "clogs": _clogs,
    "slow link": _of_page(_slow),
    "clock leap": _clock_leap,
    "hidden": _of_page(_hide, host=0.5),
    "network change": _of_page(
        lambda room, fault, page: page.process.do(page.drop_socket), host=0.4
    ),
    "wrong hint": _wrong_hint,
    "voters change": leader_faults.voters_change,
    "deaf leader": leader_faults.deaf_leader,
    "short reigns": leader_faults.short_reigns,
    "rival changes": leader_faults.rival_changes,
    "question": sleep.question,
    "group leaves": sleep.group_leaves,
    "laptop dies": sleep.laptop_dies,
    "forgery": sleep.forgery,
    "presenter continues": sleep.presenter_continues,
    "busy tabs": rough.busy_tabs,
    "slow dials": rough.slow_dials,
    "slow channels": rough.slow_channels,
    "channels stall": rough.channels_stall,
    "access point restarts": rough.access_point_restarts,
    "laptop away": rough.laptop_away,
    "lull": rough.lull,
    "one tab is lost": rough.one_tab_is_lost,
    "tabs are alone": rough.tabs_are_alone,
    "laptop is back": rough.laptop_is_back,
    "laptop moves": finding.laptop_moves,
    "laptop is replaced": finding.laptop_is_replaced,
    "all tabs close": finding.all_tabs_close,
    "all tap": whole_class.tap_all,
    "laptop is killed": whole_class.lose_laptop,
    "laptop is unplugged": whole_class.lose_laptop,
    "remote opens": long_sleep.open_remote,
    "laptop is lost": long_sleep.lose_laptop,
    **dict.fromkeys(long_sleep.SLEEPS, long_sleep.let_class_sleep),
    **dict.fromkeys(native.KINDS, native.strike_native_host),
    "storm": _storm,
    "burst of joins": _burst_of_joins,
}
