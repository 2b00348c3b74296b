"""A class that sleeps: phones lock without a tap, wake for a question, and leave in groups.

Phones lock after 30 s. An idle group only repeats its heartbeats, so most schedules shorten that
time, and one in a hundred keeps it. There are three sorts of lesson:

1. *Polite*: every phone that locks or leaves gets its last frame out. In both modes each request is
   answered within RESIGNED_MS, and no reply is provisional.
2. *Silent*: phones also stop or go out of range without a word. Under ``"continue"`` each request
   is answered within SILENT_MS.
3. *Rough*: the laptop also dies, is cut off or restarted, and hosts forge requests.

Waits are judged only for pages that stay awake and in the room until they have their answer.
"""

from __future__ import annotations

import math
import random
from typing import Final

from ftweb.protocol import frames
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.history import LIAR
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.schedule.plan import Fault, Plan, pick
from ftweb.simulation.schedule.room import SimulatedRoom

LOCK_MS: Final = 30_000.0
RESIGNED_MS: Final = 500.0
SILENT_MS: Final = 2_500.0

BOOTED_MS: Final = 2_000.0
"""The first question comes when the pages have booted, and have their channels."""

POLITE: Final = ("hidden", "hidden and stopped", "frozen")
LOCKS: Final = (*POLITE, "stopped")


def draw_sleep(seed: int) -> Plan:
    """Draw a lesson."""
    draw = random.Random(f"sleep {seed}")
    sort = draw.choice(("polite", "silent", "silent", "rough", "rough"))
    lock_after = LOCK_MS if seed % 100 == 7 else draw.uniform(300.0, 1_000.0)
    lull = draw.uniform(300.0, 2_500.0 if sort == "polite" else 4_000.0)
    second = BOOTED_MS + lock_after + lull
    duration = second + draw.uniform(300.0, 1_500.0)

    def fault(kind: str, earliest: float = BOOTED_MS, latest: float = duration) -> Fault:
        at, lasts = draw.uniform(earliest, latest), draw.uniform(500.0, 6_000.0)
        return Fault(at=at, kind=kind, lasts=lasts, x=draw.random(), y=draw.random())

    faults = [fault("question", at, at) for at in (BOOTED_MS, second)]
    faults += [fault("group leaves") for _ in range(draw.choice((0, 1, 1)))]
    if sort == "rough":
        kind = draw.choice(("laptop dies", "laptop dies", "bridge cut off", "bridge killed"))
        faults.append(fault(kind, latest=second))
        trouble = faults[-1]
        duration = max(duration, trouble.at + min(trouble.lasts, 4_000.0))
        faults += [fault("forgery", trouble.at, duration) for _ in range(draw.random() < 0.3)]
    if sort != "polite" and draw.random() < 0.3:
        faults.append(fault("presenter continues"))
    forges = any(one.kind == "forgery" for one in faults)
    return Plan(
        seed=seed,
        tabs=draw.choice((3, 4, 4, 5, 6)),
        clients=0,
        requests=8,
        bursts=8,
        duration=duration,
        low=0.5,
        high=draw.choice((3.0, 10.0)),
        # The state in a snapshot is the host's word, so a forgery must stay in the log.
        compact_entries=draw.choice((8, 1_000)) if not forges else 1_000,
        careful=False,
        channels=True,
        continues=draw.random() < (0.5 if sort == "polite" else 0.75),
        lesson=sort,
        lock_after=lock_after,
        faults=tuple(sorted(faults, key=lambda one: one.at)),
    )


# --- what happens -----------------------------------------------------------------------------


def question(room: SimulatedRoom, fault: Fault) -> bool:
    """Every phone wakes, answers, and locks again. Many do so at almost the same moment."""
    draw = room.world.random
    spread = (20.0, 300.0)[fault.x < 0.5]
    for page in room.pages:
        if not page.local:
            room.world.after(spread * draw.random(), _tap, room, page)
    return True


def _tap(room: SimulatedRoom, page: SimulatedPage) -> None:
    page.wake()
    room.ask(page)
    page.tapped_at = room.world.now
    room.world.after(room.plan.lock_after, _lock, room, page, page.tapped_at)


def _lock(room: SimulatedRoom, page: SimulatedPage, tapped_at: float) -> None:
    if page.tapped_at != tapped_at or room.healed or not page.process.alive:
        return
    how = room.world.random.choice(POLITE if room.plan.lesson == "polite" else LOCKS)
    if room.plan.lesson == "rough" and how == "frozen":
        how = "hidden"  # phones that run on can take over
    room.world.counts[f"lock: {how}"] += 1
    room.world.say(f"{page.client_id} locks: {how}")
    page.lock(hidden=how != "stopped", frozen=how == "frozen", stops=how != "hidden")


def _tabs_may_hold_votes(room: SimulatedRoom) -> bool:
    """What only tabs have is lost if they end, so none does once the laptop is in trouble."""
    began = (one.at for one in room.plan.faults if one.kind not in ("question", "group leaves"))
    return room.plan.lesson == "rough" and min(began, default=math.inf) <= room.world.now


def group_leaves(room: SimulatedRoom, fault: Fault) -> bool:
    """Most phones close their tabs, or go out of range."""
    phones = [page for page in room.pages if not (page.local or page.process.frozen)]
    if _tabs_may_hold_votes(room) or not phones:
        return False
    start = int(fault.x * len(phones))
    silently = room.plan.lesson != "polite" and fault.y < 0.5
    for page in (phones[start:] + phones[:start])[: max(2, len(phones) - 1)]:
        room.world.after(20 * room.world.random.random(), _go, page, silently)
    return True


def _go(page: SimulatedPage, silently: bool) -> None:
    if silently:
        page.vanish()
    elif not page.process.frozen:
        page.leave()


def laptop_dies(room: SimulatedRoom, fault: Fault) -> bool:
    """The bridge and its tab end together. Later the teacher starts both again."""
    room.bridge.crash()
    for page in list(room.pages):
        if page.local:
            page.crash()

    def back() -> None:
        room.restart_bridge()
        room.join(local=True)

    room.world.after(fault.lasts, back)
    return True


def forgery(room: SimulatedRoom, fault: Fault) -> bool:
    """A host runs a request that nobody has signed."""
    host = pick([page for page in room.pages if page.hosting], fault.x)
    if host is None or host.node is None:
        return False
    replica = host.node.replica
    forged = frames.Forward(
        epoch=replica.epoch,
        term=replica.node.term,
        source=frames.Source(client_id=LIAR, device_id=LIAR),
        session=2**52,
        serial=1,
        payload={"do": "vote", "id": "forged", "choice": "yes"},
    )
    host.process.do(replica.receive, forged)
    return True


def presenter_continues(room: SimulatedRoom, fault: Fault) -> bool:
    """The presenter presses the button, whether or not there is a reason."""
    presenter = pick([page for page in room.pages if page.local], fault.x)
    if presenter is not None:
        presenter.net.post(kind="continue")
    return presenter is not None


# --- what must hold ---------------------------------------------------------------------------


def judge_waits(room: SimulatedRoom) -> None:
    """Check the waits and replies of the first two sorts of lesson.

    Raises:
        Violation: ``answered in time``, ``final reply``.
    """
    plan = room.plan
    polite = plan.lesson == "polite"
    if not (polite or (plan.lesson == "silent" and plan.continues)):
        return
    bound = RESIGNED_MS if polite else SILENT_MS
    for request in room.history.requests:
        if polite and request.provisional:
            what = f"request {request.serial} of {request.client} was answered provisionally"
            raise Violation("final reply", what)
        waited = request.watched_until - request.asked_at
        if request.asked_at >= BOOTED_MS and waited > bound:
            what = f"request {request.serial} of {request.client} waited {waited:.0f} ms"
            raise Violation("answered in time", f"{what}, from {request.asked_at:.0f} ms")
