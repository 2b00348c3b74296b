"""The end of a schedule for an app with jobs or presence.

Schedules last seconds, and apps wait for minutes. So the clocks leap to the jobs that are left,
which must then run. Presence must come to agree with the pages that are open.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Final

from ftweb.app import Machine
from ftweb.app.commands import Job
from ftweb.simulation.actors.bridge import Bridge
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.history import LIAR
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.world.world import World

LEAPS: Final = 5
"""A job may schedule another without end."""

LEAVE_MS_MOST: Final = 60_000
"""No leap shortens a device's absence, so a longer one is not waited for."""

_NO_LEAVING: Final = frozenset({"hand-over", "host crashes", "host leaves", "reload", "join"})
"""Faults that keep no device away unless they end its page."""


def settle(
    world: World,
    bridges: Sequence[Bridge],
    pages: Sequence[SimulatedPage],
    is_well: Callable[[], bool],
    patience: float,
) -> None:
    """Let the jobs run and the missing devices leave. ``is_well``: all replicas are equal.

    Raises:
        Violation: ``job in time``, ``presence``.
    """

    def machine() -> Machine:
        return bridges[0].node.replica.machine

    def wait(condition: Callable[[], bool], extra: float = 0.0) -> bool:
        return world.run(world.now + patience + extra, enough=lambda: condition() and is_well())

    def have_run(jobs: list[Job]) -> bool:
        """A replay schedules a job again, under the same id and for a later time."""
        left = {(job.id, job.due) for job in machine().agenda.scheduled}
        return left.isdisjoint((job.id, job.due) for job in jobs)

    for _ in range(LEAPS):
        wait(lambda: True)
        if not (jobs := machine().agenda.scheduled):
            break
        leap = max(job.due for job in jobs) - min(one.process.wall() for one in bridges)
        for process in [*(one.process for one in bridges), *(one.process for one in pages)]:
            process.wall_offset += max(0, leap)
        if not wait(partial(have_run, jobs)):
            raise Violation("job in time", "jobs are overdue, and do not run")
    if leave_after := machine().agenda.leave_after:
        leaves = leave_after <= LEAVE_MS_MOST

        def here() -> set[str]:
            return {page.device for page in pages if page.process.alive}

        def agrees() -> bool:
            present = machine().agenda.present.keys() - {LIAR}
            return present == here() if leaves else present >= here()

        if not wait(agrees, leave_after if leaves else 0.0):
            listed = sorted(machine().agenda.present)
            raise Violation("presence", f"{listed} are present, and {sorted(here())} are here")


def judge_leaving(plan: Plan, left: set[str], pages: Sequence[SimulatedPage]) -> None:
    """A reload or a takeover is no leaving. ``left`` are the devices that have ever left.

    Raises:
        Violation: ``presence``.
    """
    calm = all(fault.kind in _NO_LEAVING for fault in plan.faults) and not plan.lesson
    if calm and (stayed := sorted(left.intersection(page.device for page in pages))):
        raise Violation("presence", f"{stayed} left although they had a page all the time")
