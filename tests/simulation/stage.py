"""Runs a script in a simulated room, for races that drawn faults hit once in thousands of seeds."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Fault, Plan
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.schedule.run import violation_in

READY = 2_000.0
"""Milliseconds until the tabs vote, and have their channels."""

STEP = 0.2
"""Less than any frame takes, so a script can act before the frame arrives."""

CLASS = Plan(
    seed=0,
    tabs=4,
    local=0,
    clients=0,
    requests=0,
    duration=READY,
    election_timeout=600.0,
    channels=True,
    continues=True,
    faults=(Fault(at=READY, kind="script"),),
)


class Stage(SimulatedRoom):
    """``options`` change :data:`CLASS`."""

    def __init__(self, narrate: Callable[[str], None] | None = None, **options: Any) -> None:
        super().__init__(replace(CLASS, **options), Votes(), narrate=narrate)

    def play(self, script: Callable[[Stage], None]) -> Violation | None:
        """Run the script, then heal and judge the room as after any other faults."""
        return violation_in(lambda: self.run(lambda room, fault: script(self)), self.bridges)

    def pause(self, milliseconds: float) -> None:
        self.world.run(self.world.now + milliseconds)

    def until(self, what: str, holds: Callable[[], object], within: float = 15_000.0) -> None:
        end = self.world.now + within
        while not holds():
            if self.world.now > end:
                raise Violation("convergence", f"waited in vain until {what}")
            self.pause(STEP)
        self.world.say(f"== {what}")

    def host(self, among: list[SimulatedPage] | None = None) -> SimulatedPage:
        pages = among or self.pages
        self.until("a tab hosts", lambda: any(page.hosting for page in pages))
        return next(page for page in pages if page.hosting)

    def send_vote(self, page: SimulatedPage) -> None:
        page.ask({"do": "vote", "id": f"s{len(self.history.requests)}", "choice": "yes"})

    def vote(self, page: SimulatedPage) -> None:
        self.send_vote(page)
        self.until("the vote is answered", lambda: not page.pending)
        self.pause(50.0)  # it reaches the other nodes too

    def propose_vote(self, page: SimulatedPage) -> None:
        """Returns while only the host has the vote's entry."""
        core = self.host().node.replica.node
        last = core.last_index
        self.send_vote(page)
        self.until("the host has run the vote", lambda: core.last_index > last)

    @property
    def epoch(self) -> int:
        return self.bridge.node.replica.epoch

    def cut_bridge_off(self, *near: SimulatedPage) -> list[SimulatedPage]:
        """Leave it only these pages until it begins an epoch. Returns the others."""
        before = self.epoch
        self.divide(set(near))
        self.until("the bridge begins an epoch", lambda: self.epoch != before)
        return [page for page in self.pages if page not in near]
