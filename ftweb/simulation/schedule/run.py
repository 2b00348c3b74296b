"""Runs one schedule, from its plan to its result."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from ftweb.simulation.actors.bridge import Bridge
from ftweb.simulation.browser import engine
from ftweb.simulation.checks.history import History
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.checks.timed import Timed
from ftweb.simulation.checks.workload import App, Votes, Workload
from ftweb.simulation.schedule import faults, sleep
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom


@dataclass(frozen=True, kw_only=True, slots=True)
class Result:
    """The result of one schedule.

    Attributes:
        seed: the plan's seed.
        digest: a hash of the trace. A seed has the same digest on any machine.
        violation: what did not hold; None if everything did.
        votes: how many were acknowledged.
        nodes: replicas that took part.
        host_changes: how often the host or its term changed.
        counts: how often each kind of fault, and each thing worth counting, happened.
        events: how many were processed.
        seconds: the virtual time that passed.
        errors: how often each error code answered a request.
        examples: the first message for each of these codes.
    """

    seed: int
    digest: str
    violation: Violation | None
    votes: int
    nodes: int
    host_changes: int
    events: int
    seconds: float
    counts: dict[str, int] = field(default_factory=dict)
    errors: dict[str, int] = field(default_factory=dict)
    examples: dict[str, str] = field(default_factory=dict)


def run(
    plan: Plan, *, app: App | None = None, narrate: Callable[[str], None] | None = None
) -> Result:
    """Run one schedule.

    Args:
        plan: see :func:`ftweb.simulation.schedule.plan.draw_plan`.
        app: by default votes and registers. If partitions continue separately, only votes: ftweb
            does not promise linearizability across two histories.
        narrate: receives the lines of a transcript.
    """
    if app is None or type(app) is Workload:
        app = (Votes if plan.apart else Workload)(plan.state_kilobytes)
        if plan.timed:
            app = Timed(leaps=any(fault.kind == "clock leap" for fault in plan.faults))
    room = SimulatedRoom(plan, app, narrate=narrate)

    def play() -> None:
        room.run(faults.happen)
        sleep.judge_waits(room)

    if (violation := violation_in(play, room.bridges)) is not None:
        room.world.say(f"VIOLATION {violation}")
    votes = sum(app.is_vote(request.payload) for request in room.history.acknowledged)
    return result_of(
        plan.seed, violation, room.bridge, room.history, votes=votes, nodes=room.nodes_made
    )


def violation_in(play: Callable[[], None], bridges: Sequence[Bridge]) -> Violation | None:
    """Play a simulation, and close its disks. An exception is a violation: nothing may raise.

    Raises:
        FtwebError: pages cannot be run here.
    """
    engine.load()
    try:
        play()
    except Violation as found:
        return found
    except Exception as error:
        violation = Violation("no exception", f"{type(error).__name__}: {error}")
        violation.__cause__ = error
        return violation
    finally:
        for bridge in bridges:
            bridge.disk.close()
    return None


def result_of(
    seed: int,
    violation: Violation | None,
    first: Bridge,
    history: History,
    *,
    votes: int,
    nodes: int,
) -> Result:
    """Sum up a simulation. Host changes are those that the ``first`` bridge has seen."""
    world = first.world
    counts = dict(sorted((+world.counts).items()))
    failures = [request.error for request in history.requests if request.error is not None]
    errors = Counter(failure.code for failure in failures)
    if errors["session_expired"]:
        counts["session evicted"] = errors["session_expired"]
    return Result(
        seed=seed,
        digest=world.digest(),
        violation=violation,
        votes=votes,
        nodes=nodes,
        host_changes=max(0, len(first.hosts) - 1),
        events=world.events,
        seconds=(world.now + world.skipped) / 1000,
        counts=counts,
        errors=dict(errors),
        examples={failure.code: failure.message for failure in reversed(failures)},
    )
