"""A whole class with slow phones loses its laptop, just as everybody taps.

Nothing else goes wrong, and the phones have a quorum. So *one loss costs one election*: the term
rises by one, the phones begin no epoch, and the winner does not step down. A deliberate hand-over
is no election. The promise covers phones up to SLOWEST times as slow as a laptop. There is also
*no false alarm*: once a page says that the class goes on without its laptop, it keeps saying so.

All pages are up to date when the laptop goes. Until two rounds of requests are answered, this
counts what their channels carry in vain: WASTE.
"""

from __future__ import annotations

import random
from typing import Final

from ftweb.raft import Role, Settings, quorum
from ftweb.simulation.actors.node import SimulatedNode
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.schedule.plan import Fault, Plan
from ftweb.simulation.schedule.room import SimulatedRoom

SLOWEST: Final = 20.0

READY: Final = 5_000.0
"""Milliseconds until slow pages have their channels."""

ANSWERED: Final = 30_000.0
"""How long a round of requests may take. This is no promise of speed."""

WATCHED: Final = 3_000.0
"""How long the winner must stay after the first round: two election timeouts."""

WASTE: Final = {
    "whole states to guests that were up to date": ('d{"type":"state"', 'D{"type":"state"'),
    "channels given up": ("q", "x1006"),
    "hosts left by a guest": ("x1000",),
}
"""How the messages on a channel begin that show it (``static/src/peers/peer.ts``)."""


def draw_whole_class(seed: int) -> Plan:
    """Draw a class. It votes once with its laptop, and may be at rest when it loses that."""
    draw = random.Random(f"whole class {seed}")
    lost_at = round(READY + draw.uniform(1_500.0, 5_000.0), 1)
    return Plan(
        seed=seed,
        tabs=draw.randint(8, 30),
        clients=0,
        requests=0,
        duration=lost_at,
        low=0.5,
        high=draw.choice((3.0, 10.0)),
        rest_after=Settings().rest_after,
        careful=False,
        channels=True,
        continues=draw.random() < 0.7,
        standbys=12,
        slowness=round(draw.uniform(2.0, SLOWEST), 1),
        slow_share=draw.choice((0.3, 0.7, 1.0, 1.0)),
        state_kilobytes=draw.choice((10, 50, 120)),
        faults=(
            Fault(at=READY, kind="all tap"),
            Fault(at=lost_at, kind=draw.choice(("laptop is killed", "laptop is unplugged"))),
        ),
    )


def tap_all(room: SimulatedRoom, fault: Fault) -> bool:
    """Let every page send a request. A refused one follows, so that the log's last entry is not
    the state's last change."""
    for page in room.pages:
        room.ask(page)
    last, refused = room.pages[-1], {"do": "vote", "id": "refused", "choice": "none"}
    room.world.after(1_000.0, last.process.do, last.ask, refused)
    return True


def lose_laptop(room: SimulatedRoom, fault: Fault) -> bool:
    """Kill or unplug the bridge with its hosting tab, if all is calm and the phones can go on."""
    laptop, leader = [page for page in room.pages if page.local], room.leader()
    if leader is None or leader not in [page.node for page in laptop]:
        return False
    phones = [page.node_id for page in room.pages if not page.local]
    if not quorum.holds(leader.replica.status.voters, phones):
        return False
    if any(page.pending for page in room.pages):
        return False
    takeover = _Takeover(room, leader)
    if fault.kind == "laptop is unplugged":
        room.divide(set(laptop))
    else:
        room.bridge.crash()
        for page in laptop:
            page.crash()
    # Each of these begins with a request from every page.
    room.expect(0.0, ANSWERED, "one class", takeover.check_first_round)
    room.expect(0.0, ANSWERED, "one class", takeover.check_second_round)
    return True


class _Takeover:
    """Watches the phones from the moment at which they lose ``leader``."""

    def __init__(self, room: SimulatedRoom, leader: SimulatedNode) -> None:
        self._world = world = room.world
        self._phones = [page for page in room.pages if not page.local]
        self._epoch = leader.replica.epoch
        self._term = leader.replica.node.term + 1
        self._winner: SimulatedNode | None = None
        self._served: set[str] = set()
        self._lost_at = self._answered_at = world.now
        self._first_frame = self._terms_first_frame = len(world.said)

    def check_first_round(self) -> str:
        """Return what the requests at the loss still wait for; empty if nothing."""
        self._answered_at = self._world.now
        if not (unanswered := self._check_round()):
            self._world.say(f"all are answered after {self._world.now - self._lost_at:.0f} ms")
        return unanswered

    def check_second_round(self) -> str:
        """The same for the requests after those, and for the time that the winner must stay."""
        if unanswered := self._check_round():
            return unanswered
        if self._world.now < self._answered_at + WATCHED:
            return "the winner is still being watched"
        self._count_waste()
        return ""

    def _check_round(self) -> str:
        if (second := self._find_second_election()) and not self._accept_hand_over():
            self._count_waste()
            after = self._world.now - self._lost_at
            raise Violation("one election", f"{second}, {after:.0f} ms after the loss")
        if not self._world.counts["winner hands over"]:
            self._check_conditions()
        waiting = sum(page.pending > 0 for page in self._phones)
        return f"{waiting} pages wait for an answer" if waiting else ""

    def _check_conditions(self) -> None:
        for page in self._phones:
            if page.condition == "no-bridge":
                self._served.add(page.client_id)
            elif page.client_id in self._served:
                told = f"{page.client_id} was served, and says {page.condition}"
                raise Violation("no false alarm", told)

    def _find_second_election(self) -> str:
        if self._winner is not None and self._winner.replica.node.role is not Role.LEADER:
            return f"the winner {self._winner.id} steps down"
        for page in self._phones:
            if (node := page.node) is None or not node.replica.epoch:
                continue
            if node.replica.epoch != self._epoch:
                return f"{node.id} is in a new epoch"
            core = node.replica.node
            if core.term > self._term:
                return f"{node.id} needs a second term"
            if core.role is Role.LEADER and core.term == self._term and self._winner is None:
                self._winner = node
                self._world.say(f"{node.id} has won, at slowness {page.slowness:.1f}")
        return ""

    def _accept_hand_over(self) -> bool:
        """Allow one more term if the winner has asked another node to take over."""
        if self._winner is None:
            return False
        # An unplugged laptop holds a hand-over of its own.
        said, marks = self._world.said, ('"kind":"timeout_now"', f'"sender":"{self._winner.id}"')
        if not any(all(one in text for one in marks) for text in said[self._terms_first_frame :]):
            return False
        self._world.counts["winner hands over"] += 1
        self._term, self._winner, self._terms_first_frame = self._term + 1, None, len(said)
        return True

    def _count_waste(self) -> None:
        said = self._world.said[self._first_frame :]
        for what, beginnings in WASTE.items():
            self._world.counts[what] = sum(text.startswith(beginnings) for text in said)
