"""The plan of one schedule: drawn from its seed, and small enough to read.

Swarm testing: each schedule draws its own mix (which kinds of fault may happen at all, how bad the
network is, how small the limits are), because some bugs need one kind of fault without another, and
a constant mix of all would never show them. A plan is data, so a failing one can be made smaller
(:mod:`ftweb.simulation.schedule.shrink`) and kept.

A. Groce et al., *Swarm testing*, ISSTA 2012.
"""

from __future__ import annotations

import random
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from ftweb.raft import Settings

HOST_POINTS: Final = ("handler begins", "handler has run")
PAGE_POINTS: Final = ("save", "saved", "send", "applied", "restored")
BRIDGE_POINTS: Final = ("save", "saved", "send", "applied", "released")
MEETING_POINTS: Final = ("leave", "left", "arrive", "arrived", "restored")
"""Crash points between append, quorum, apply and reply. Only a host runs handlers, and only a
bridge releases effects. A bridge restores when it starts or enters another epoch."""

IN_THE_MIDDLE: Final = (
    "host crashes in the middle",
    "page crashes in the middle",
    "page crashes restoring",
    "bridge crashes in the middle",
    "bridge crashes in the middle",
)

HOST_FAULTS: Final = ("host crashes", "host leaves", "hand-over", "host freezes", "host cut off")

KINDS: Final = (
    *HOST_FAULTS,
    "page crashes",
    "page vanishes",
    "host crashes in the middle",
    "page crashes in the middle",
    "page crashes restoring",
    "bridge crashes in the middle",
    "reload",
    "page leaves",
    "row leaves",
    "join",
    "duplicate tab",
    "freeze",
    "laptop sleeps",
    "bridge killed",
    "disk full",
    "disk damaged",
    "power cut",
    "partition",
    "one-way cut",
    "overlapping majorities",
    "link cut",
    "one-way link cut",
    "clogs",
    "slow link",
    "clock leap",
    "hidden",
    "network change",
    "wrong hint",
    "voters change",
    "deaf leader",
    "storm",
    "burst of joins",
)


ON_DISK: Final = ("disk damaged", "power cut")
"""Faults that need real storage."""

AIMED: Final = ("short reigns", "rival changes")
"""Faults that occur only in targeted schedules."""

APART: Final = ("bridges apart", "bridge cut off", "move")
"""Faults that occur only in schedules whose partitions continue separately."""

BY_THE_WAY: Final = (
    *dict.fromkeys(f"crash at {at}" for at in (*HOST_POINTS, *PAGE_POINTS, *BRIDGE_POINTS)),
    "loss",
    "repeat",
    "reorder",
    "cut",
    "severed",
    "frame cut short",
    "bit flipped in a snapshot",
    "bit flipped in storage",
    "row cut short in storage",
    "save torn",
    "session evicted",
    "quorum lost",
    "lie",
)
"""Other counted failures: side effects of the faults above, the network and the small limits."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Fault:
    """One planned fault.

    Attributes:
        at: milliseconds after the beginning.
        kind: one of :data:`KINDS`.
        lasts: its duration in milliseconds, if it ends by itself.
        x, y: numbers in [0, 1) that select the victim and the severity when it happens.
    """

    at: float
    kind: str
    lasts: float = 0.0
    x: float = 0.0
    y: float = 0.0


def pick[T](items: Sequence[T], x: float) -> T | None:
    """Select an item by a number in [0, 1); None if there are no items."""
    return items[int(x * len(items))] if items else None


@dataclass(frozen=True, kw_only=True, slots=True)
class Plan:
    """One schedule.

    Attributes:
        seed: determines the plan and all random choices during the run.
        tabs: pages with a replica at the beginning; the first ``local`` are on the laptop.
        clients: pages without one.
        requests: how many are sent while faults happen.
        bursts: how many bursts those requests form.
        duration: milliseconds of faults; then all is healed.
        low, high: delays of the network, in milliseconds and per hop.
        loss, repeat, reorder, damage: probabilities, per frame and hop.
        heartbeat, election_timeout: consensus settings.
        rest_after: idle milliseconds after which the group rests; 0: it never does.
        trailing_entries, snapshot_chunk: consensus settings.
        one_by_one: entries are replicated one at a time, so any of them can be the last to arrive.
        deaf: after healing, the leader hears nobody, and the others must replace it.
        compact_entries: entries between two snapshots.
        sessions: how many are kept; fewer than there are pages means evictions.
        sqlite: the bridge keeps its replica in the real storage.
        careful: crashes spare a majority of the voters.
        bridges: how many are linked. The first begins the history, and the others join it.
        channels: tabs reach one another without a bridge, and continue when they have none.
        native: each bridge runs a native host.
        continues: the app continues without a quorum.
        liar: one more page sends arbitrary frames (:mod:`ftweb.simulation.actors.liar`).
        trusted: the presenter decides who may host, and has let in everybody but the liar.
        standbys: devices that a bridge invites; 0: every tab starts a node without asking.
        lesson: the sort of sleeping class, if it is one (:mod:`ftweb.simulation.schedule.sleep`).
        lock_after: milliseconds from a phone's last tap to its lock, in such a class.
        timed: the built-in app has jobs and presence (:mod:`ftweb.simulation.checks.timed`).
        slowness: how many times as long as a laptop the slowest phone may need for its work
            (:mod:`ftweb.simulation.world.processor`); 0: no work takes any time.
        slow_share: the share of slow phones. The others are as quick as a laptop.
        state_kilobytes: the size of the built-in app's first state.
    """

    seed: int
    tabs: int = 5
    local: int = 1
    clients: int = 1
    requests: int = 75
    bursts: int = 12
    duration: float = 4_000.0
    low: float = 1.0
    high: float = 5.0
    loss: float = 0.0
    repeat: float = 0.0
    reorder: float = 0.0
    damage: float = 0.0
    heartbeat: float = 150.0
    election_timeout: float = 1_500.0
    rest_after: float = 0.0
    trailing_entries: int = 500
    one_by_one: bool = False
    snapshot_chunk: int = 49_152
    compact_entries: int = 1_000
    sessions: int = 4_000
    sqlite: bool = False
    careful: bool = True
    deaf: bool = False
    bridges: int = 1
    channels: bool = False
    native: bool = False
    continues: bool = False
    liar: bool = False
    trusted: bool = False
    standbys: int = 0
    lesson: str = ""
    lock_after: float = 0.0
    timed: bool = False
    slowness: float = 0.0
    slow_share: float = 1.0
    state_kilobytes: int = 0
    faults: tuple[Fault, ...] = ()

    @property
    def apart(self) -> bool:
        """Whether partitions may continue in separate epochs, and merge later."""
        return self.bridges > 1 or self.channels

    def draw_slowness(self, device: str, *, local: bool) -> float:
        """Draw a device's slowness. A slow phone has at least half of the plan's."""
        if local or self.slowness <= 1.0:
            return min(1.0, self.slowness)
        draw = random.Random(f"slowness {self.seed} {device}")
        is_slow = draw.random() < self.slow_share
        return max(1.0, self.slowness * draw.uniform(0.5, 1.0)) if is_slow else 1.0


def draw_plan(seed: int) -> Plan:
    """Draw a seed's plan. One in a hundred is :func:`unrest`, and one is :func:`short_reigns`."""
    plan = _with_invitations(_with_liar(_draw_plan(seed)))
    if seed % 100 == 99:
        return unrest(plan)
    return short_reigns(plan) if seed % 100 == 49 else plan


def _with_liar(plan: Plan) -> Plan:
    """A tenth of all schedules have a liar; in half of these it may not host."""
    return replace(plan, liar=plan.seed % 10 == 5, trusted=plan.seed % 20 == 5)


def _with_invitations(plan: Plan) -> Plan:
    """In a tenth of all schedules, tabs wait for one of four (rarely two) invitations."""
    return replace(plan, standbys=2 if plan.seed % 200 == 8 else 4) if plan.seed % 10 == 8 else plan


def with_rest(plan: Plan) -> Plan:
    """Let the group rest. Schedules are short, so in a third of them it does so almost at once. If
    such a one is no lesson, it is slowed down, and its faults fall into the lulls between a few
    bursts."""
    if plan.seed % 3:
        return replace(plan, rest_after=Settings().rest_after)
    draw = random.Random(f"rest {plan.seed}")
    plan = replace(plan, rest_after=draw.choice([100.0, 300.0]))
    if plan.lesson or any(fault.kind in AIMED for fault in plan.faults):
        return plan
    slower = 1 if plan.apart else 3
    faults = tuple(replace(fault, at=slower * fault.at) for fault in plan.faults)
    return replace(plan, duration=slower * plan.duration, bursts=draw.randint(2, 5), faults=faults)


PERIODS: Final = 15
"""The number of periods in :func:`short_reigns`. Every third one has rival changes."""


def unrest(plan: Plan) -> Plan:
    """Target elections and membership changes, whose bugs need long sequences. No node dies, but
    false hints cause one election after another, each partition has its own leaders, and every
    leader changes the voters."""
    draw = random.Random(f"unrest {plan.seed}")
    faults = []
    cuts = ["partition", "overlapping majorities", "one-way cut", "deaf leader", "link cut"]

    def fault(at: float, kind: str, lasts: float = 0.0, y: float | None = None) -> None:
        y = draw.random() if y is None else y
        faults.append(Fault(at=at, kind=kind, lasts=lasts, x=draw.random(), y=y))

    for at in range(600, 3_600, 400):
        fault(at, draw.choice([*cuts, "host cut off", "host cut off"]), draw.choice([150.0, 300.0]))
        for number in range(draw.choice([0, 1, 2, 3])):
            fault(at + 5 + 10 * number, "voters change", y=draw.choice([0.0, 0.9, 0.9]))
        fault(at + 60, "wrong hint", y=draw.choice([0.0, 0.0, 0.9]))
        for number in range(draw.choice([0, 1, 2])):
            fault(at + 90 + 30 * number, "voters change", y=draw.choice([0.0, 0.9]))
        fault(at + 320, draw.choice(["hand-over", "wrong hint", "voters change"]), y=0.0)
    return replace(
        plan,
        tabs=draw.choice([4, 4, 5]),
        requests=60,
        bursts=60,
        duration=4_000.0,
        low=0.5,
        high=3.0,
        loss=draw.choice([0.0, 0.1]),
        repeat=0.0,
        reorder=0.0,
        heartbeat=150.0,
        one_by_one=draw.random() < 0.5,
        careful=False,
        trailing_entries=500,
        compact_entries=1_000,
        faults=tuple(sorted(faults, key=lambda fault: fault.at)),
    )


def short_reigns(plan: Plan) -> Plan:
    """Target what one leader leaves to the next: each leader falls silent after a few messages,
    another is elected at once, and entries are sent one at a time. Figure 3.7 of the dissertation
    is a sequence of five such reigns. The rarest of the bugs that need one shows in one of sixty
    periods, so there are many."""
    draw = random.Random(f"reigns {plan.seed}")
    faults = []
    for period in range(PERIODS):
        at = 700.0 + 1_100.0 * period
        kind = "rival changes" if period % 3 == 2 else "short reigns"
        faults.append(Fault(at=at, kind=kind, lasts=900.0, x=draw.random(), y=draw.random()))
        if kind == "rival changes":
            continue  # other faults would only disturb this sequence
        for after in range(50, 1_000, 150):
            kind = draw.choice(["voters change", "voters change", "wrong hint", "link cut"])
            x, y = draw.random(), draw.random()
            faults.append(Fault(at=at + after, kind=kind, lasts=100.0, x=x, y=y))
    return replace(
        unrest(plan),
        tabs=draw.choice([4, 4, 5]),
        duration=700.0 + 1_100.0 * PERIODS,
        heartbeat=50.0,
        election_timeout=500.0,
        loss=0.0,
        one_by_one=draw.random() < 0.9,
        faults=tuple(faults),
    )


def _draw_plan(seed: int) -> Plan:
    # A string seed keeps this independent of neighbouring seeds and of the run's own generator.
    draw = random.Random(f"plan {seed}")
    duration = draw.choice([1_500.0, 2_500.0])
    bad = draw.random() < 0.5
    one_by_one = draw.random() < 0.05  # needs a fast network to fit in fifty votes
    low, high = draw.choice([(0.5, 3.0), (1.0, 10.0), (5.0, 40.0), (12.5, 62.5)])
    if one_by_one:
        low, high = 0.5, 3.0
    faults = _draw_faults(draw, duration)
    return Plan(
        seed=seed,
        tabs=draw.choice([4, 4, 4, 5, 6]),
        local=draw.choice([0, 1, 1, 2]),
        clients=draw.choice([0, 0, 1, 2]),
        requests=draw.randrange(56, 66),
        bursts=draw.choice([3, 4, 6, 8, 30]),
        duration=duration,
        low=low,
        high=high,
        loss=draw.choice([0.01, 0.05, 0.16]) if bad and draw.random() < 0.6 else 0.0,
        repeat=draw.choice([0.02, 0.1, 0.5]) if bad and draw.random() < 0.5 else 0.0,
        reorder=draw.choice([0.02, 0.2]) if bad and draw.random() < 0.5 else 0.0,
        damage=0.3 if draw.random() < 0.1 else 0.0,
        heartbeat=draw.choice([150.0, 450.0, 600.0]),
        trailing_entries=draw.choice([0, 3, 20, 500]),
        one_by_one=one_by_one,
        snapshot_chunk=draw.choice([300, 2_000, 49_152]),
        compact_entries=draw.choice([8, 30, 1_000]),
        sessions=draw.choice([4, 5, 6]) if draw.random() < 0.05 else 4_000,
        sqlite=draw.random() < 0.15 or any(fault.kind in ON_DISK for fault in faults),
        careful=draw.random() < 0.75,
        deaf=draw.random() < 0.1,
        faults=faults,
    )


def _draw_faults(draw: random.Random, duration: float) -> tuple[Fault, ...]:
    possible = draw.sample(KINDS, draw.randrange(2, 9))
    kinds = [draw.choice(possible) for _ in range(draw.choice([1, 2, 3, 4, 6, 8]))]
    if draw.random() < 0.6:
        kinds.append(draw.choice(HOST_FAULTS))
    if draw.random() < 0.35:  # so that any thousand schedules hit every crash point
        kinds.append(draw.choice(IN_THE_MIDDLE))
    faults = [
        Fault(
            at=round(draw.uniform(400.0, duration), 1),
            kind=kind,
            lasts=round(draw.choice([100.0, 400.0, 800.0, 2_000.0]) * draw.uniform(0.5, 1.5), 1),
            x=draw.randrange(10_000) / 10_000,
            y=draw.randrange(10_000) / 10_000,
        )
        for kind in kinds
    ]
    return tuple(sorted(faults, key=lambda fault: fault.at))


def draw_apart(seed: int) -> Plan:
    """Several bridges are partitioned and merge again, with crashes at each step of the merge
    (:mod:`ftweb.rejoin.life`). Tabs move between bridges."""
    draw = random.Random(f"apart {seed}")
    bridges = 2 if draw.random() < 0.6 else 3
    duration = draw.uniform(8_000.0, 14_000.0)
    faults = _partings(draw, "bridges apart", duration, from_=2_000.0, most=3)
    faults += _some(draw, "bridge killed", (0, 0, 0, 1), duration)
    faults += _some(draw, "bridge crashes in the middle", (0, 1, 1, 2), duration)
    faults += _some(draw, "move", range(7), duration)
    faults += _some(draw, "page crashes", range(4), duration)
    return _apart(draw, seed, faults, duration, bridges=bridges, tabs=draw.randint(3, 7))


def draw_cut_off(seed: int) -> Plan:
    """The only bridge is cut off with some of the tabs, or killed, while the others continue over
    data channels; people vote on both sides."""
    draw = random.Random(f"alone {seed}")
    duration = draw.uniform(10_000.0, 16_000.0)
    faults = _partings(draw, "bridge cut off", duration, from_=4_000.0, most=2)
    faults += _some(draw, "bridge killed", (0, 0, 0, 1), duration)
    faults += _some(draw, "bridge crashes in the middle", (0, 0, 0, 1), duration)
    faults += _some(draw, "page crashes", (0, 1, 1), duration)
    return _apart(draw, seed, faults, duration, channels=True, tabs=draw.randint(4, 7))


def _apart(
    draw: random.Random, seed: int, faults: list[Fault], duration: float, **options: Any
) -> Plan:
    plan = Plan(
        seed=seed,
        local=0,
        clients=0,
        requests=draw.randint(30, 80),
        bursts=40,
        duration=duration,
        low=0.5,
        high=4.0,
        heartbeat=100.0,
        election_timeout=600.0,
        trailing_entries=draw.choice((0, 10, 100)),
        compact_entries=draw.choice((15, 40, 1_000)),
        sqlite=draw.random() < 0.2,
        careful=False,
        continues=draw.random() < 0.85,
        faults=tuple(sorted(faults, key=lambda fault: fault.at)),
        **options,
    )
    return _with_invitations(_with_liar(plan))


def _partings(
    draw: random.Random, kind: str, duration: float, *, from_: float, most: int
) -> list[Fault]:
    faults: list[Fault] = []
    at = from_
    while at < duration and len(faults) < most:
        lasts = draw.uniform(2_500.0, 7_000.0)
        faults.append(Fault(at=at, kind=kind, lasts=lasts, x=draw.random(), y=draw.random()))
        at += lasts + draw.uniform(2_000.0, 4_000.0)
    return faults


def _some(draw: random.Random, kind: str, counts: Sequence[int], duration: float) -> list[Fault]:
    return [
        Fault(
            at=draw.uniform(1_000.0, duration),
            kind=kind,
            lasts=1_500.0,
            x=draw.random(),
            y=draw.random(),
        )
        for _ in range(draw.choice(counts))
    ]
