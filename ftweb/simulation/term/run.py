"""Runs terms, from their seeds to their results."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from ftweb.simulation.schedule.run import Result, result_of, violation_in
from ftweb.simulation.schedule.runner import Totals, run_each, sum_up
from ftweb.simulation.term.lessons import Lessons
from ftweb.simulation.term.school import School
from ftweb.simulation.term.surroundings import surroundings
from ftweb.simulation.term.timetable import draw_timetable
from ftweb.simulation.world.world import World


def run_term(seed: int, *, narrate: Callable[[str], None] | None = None) -> Result:
    """Run one term. ``narrate`` gets its transcript, in which ``==`` marks the story's lines."""
    timetable, world = draw_timetable(seed), World(seed, narrate=narrate)
    with surroundings(world, seed) as root:
        school = School(world, timetable, root)
        school.tell(f"on_quorum_loss is {'continue' if timetable.continues else 'wait'}")
        lessons = Lessons(school, root)
        violation = violation_in(lambda: lessons.give(timetable.lessons), school.laptops)
    if violation is not None:
        world.say(f"== VIOLATION {violation}")
    votes = len(school.history.acknowledged)
    nodes = school.pages_opened + sum(laptop.starts > 0 for laptop in school.laptops)
    return result_of(seed, violation, school.laptops[0], school.history, votes=votes, nodes=nodes)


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
