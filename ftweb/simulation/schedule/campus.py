"""One large schedule: many bridges, thousands of clients, and a host that is killed in mid-vote.

Every pair of bridges has a link, as over NATS; the NATS servers themselves are not simulated.
Computing takes no virtual time. So this shows that the protocol and its limits hold at that size,
not how fast a machine is.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from ftweb.app import Server, init_server
from ftweb.limits import SESSIONS, STANDBYS
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.history import History
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom

SPREAD: Final = 2_000.0
"""Milliseconds within which all clients join, and within which all vote."""


class Ballots(Votes):
    """Every page sees the total, but not thousands of ballots."""

    def server(self) -> Server:
        server = init_server(self.name, state=self.initial_state())

        @server.on_receive
        def receive(message: Any) -> Any:
            with server.change() as state:
                state["_votes"][message["id"]] = state["_votes"].get(message["id"], 0) + 1
                state["total"] += 1
                return state["total"]

        return server

    def initial_state(self) -> Any:
        return {"_votes": {}, "total": 0}

    def judge(self, state: Any, history: History) -> None:
        super().judge({"votes": state["_votes"], "total": state["total"]}, history)


class Campus(SimulatedRoom):
    """See the module. The clients are spread evenly over the bridges, as are a dozen standbys."""

    def __init__(self, *, bridges: int, clients: int, seed: int = 1) -> None:
        plan = Plan(seed=seed, bridges=bridges, clients=clients, tabs=STANDBYS, sessions=SESSIONS)
        super().__init__(plan, Ballots())
        self.world.most_events += 200 * (clients + bridges**2)
        self.checks.digest_every = max(self.checks.digest_every, clients)

    def report(self, progress: Callable[[str], None] = lambda line: None) -> dict[str, Any]:
        """Run the schedule, and say what came of it."""
        violation = None
        try:
            for done, step in (
                ("all bridges are members", self.link),
                ("all clients have joined", self.fill),
                ("all votes are counted", self.vote),
            ):
                step()
                progress(f"{self.world.now / 1000:5.1f} s, {self.world.events} events: {done}")
        except Violation as found:
            violation = str(found)
        waits = sorted(vote.answered_at - vote.asked_at for vote in self.history.acknowledged)
        return {
            "bridges": self.plan.bridges,
            "clients": self.plan.clients,
            "votes_acknowledged": len(waits),
            "host_changes": max(0, len(self.bridge.hosts) - 1),
            "median_wait_ms": round(waits[len(waits) // 2]) if waits else None,
            "longest_wait_ms": round(waits[-1]) if waits else None,
            "events": self.world.events,
            "violation": violation,
        }

    def link(self) -> None:
        """Start all bridges at once, and the standbys."""
        for bridge in self.bridges:
            bridge.start()
        for cable in self.cables:
            cable.redial()
        for _ in range(self.plan.tabs):
            self.join()
        self.until(
            "every bridge has a host and five voters",
            lambda: all(b.relay.hosting.host and b.relay.reach.spare() == 2 for b in self.bridges),
        )

    def fill(self) -> None:
        """The clients join."""
        world = self.world
        for _ in range(self.plan.clients):
            world.after(SPREAD * world.random.random(), lambda: self.join(replica=False))
        world.run(world.now + SPREAD)
        self.until("all are connected", self._is_well)

    def vote(self) -> None:
        """Every client votes once. Half-way through, the host is killed."""
        world, voters = self.world, self.plan.clients
        for page in self.pages:
            if not page.has_replica:
                ballot = {"do": "vote", "id": page.client_id}
                world.after(SPREAD * world.random.random(), page.ask, ballot)
        world.run(world.now + SPREAD / 2)
        self.host().crash()
        world.run(world.now + SPREAD / 2)
        self.until("every vote is acknowledged", lambda: len(self.history.acknowledged) == voters)
        self.until("all replicas are equal", self._is_well)
        self.app.judge(self.bridge.state(), self.history)
        self.until(
            "every page shows the total",
            lambda: all(page.state == {"total": voters} for page in self.pages),
        )
        self._compare()

    def host(self) -> SimulatedPage:
        """The page that hosts."""
        self.until("a tab hosts", lambda: any(page.hosting for page in self.pages))
        return next(page for page in self.pages if page.hosting)

    def until(self, what: str, condition: Callable[[], bool]) -> None:
        """Run until a condition holds.

        Raises:
            Violation: ``convergence``: that takes too long.
        """
        if not self._wait(condition):
            raise Violation("convergence", f"waited in vain until {what}")
