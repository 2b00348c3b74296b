"""Runs terms, from their seeds to their results."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from functools import partial

from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.schedule.run import Result
from ftweb.simulation.schedule.runner import Totals, run_each, sum_up
from ftweb.simulation.term.lessons import Lessons
from ftweb.simulation.term.school import School
from ftweb.simulation.term.surroundings import surroundings
from ftweb.simulation.term.timetable import draw_timetable
from ftweb.simulation.world.world import World


def run_term(seed: int, *, narrate: Callable[[str], None] | None = None) -> Result:
    """Run one term. ``narrate`` gets its transcript, in which ``==`` marks the story's lines."""
    timetable, world = draw_timetable(seed), World(seed, narrate=narrate)
    violation: Violation | None = None
    with surroundings(world, seed) as root:
        school = School(world, timetable, root)
        school.tell(f"on_quorum_loss is {'continue' if timetable.continues else 'wait'}")
        try:
            Lessons(school, root).give(timetable.lessons)
        except Violation as found:
            violation = found
        except Exception as error:
            violation = Violation("no exception", f"{type(error).__name__}: {error}")
            violation.__cause__ = error
        finally:
            for laptop in school.laptops:
                laptop.disk.close()
    if violation is not None:
        world.say(f"== VIOLATION {violation}")
    failures = [request.error for request in school.history.requests if request.error is not None]
    return Result(
        seed=seed,
        digest=world.digest(),
        violation=violation,
        votes=len(school.history.acknowledged),
        nodes=school.pages_opened + sum(laptop.starts > 0 for laptop in school.laptops),
        host_changes=max(0, len(school.laptops[0].hosts) - 1),
        events=world.events,
        seconds=school.ledger.now / 1000,
        counts=dict(sorted(world.counts.items())),
        errors=dict(Counter(failure.code for failure in failures)),
        examples={failure.code: failure.message for failure in reversed(failures)},
    )


def run_terms(
    seeds: range, *, jobs: int = 1, on_result: Callable[[Result], None] = lambda result: None
) -> Totals:
    """Like :func:`ftweb.simulation.schedule.runner.run_many`."""
    return sum_up(partial(run_each, run_term), seeds, jobs=jobs, on_result=on_result)


def story_of(seed: int) -> str:
    """What people and laptops did in a term."""
    lines: list[str] = []
    run_each(partial(run_term, narrate=lines.append), [seed])
    return "\n".join(line.partition("== ")[2] for line in lines if "== " in line)
