"""Carries out a timetable."""

from __future__ import annotations

import math
from pathlib import Path
from typing import Final

from ftweb.bridge.base.config import new_identity, save_identity
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.term.laptop import Laptop
from ftweb.simulation.term.school import GLANCE, School
from ftweb.simulation.term.timetable import DAY, HOUR, MINUTE, Chore, Ending, Event, Lesson
from ftweb.simulation.world.world import EPOCH_MS

THINKING: Final = 300.0
"""Milliseconds within which all phones answer."""

_CLOCK_ERRORS: Final = (10 * MINUTE, HOUR, 9 * HOUR, 7 * DAY, 365 * DAY)
_MERGE_STEPS: Final = ("leave", "left", "arrive", "arrived")


class Lessons:
    """What the timetable leaves open, such as who stops first, is drawn on the way."""

    def __init__(self, school: School, root: Path) -> None:
        self._school = school
        self._draw = school.draw
        self._old_backup = root / "first-lesson.zip"
        self._owned: list[Laptop] = []
        self._asked = 0

    def give(self, lessons: tuple[Lesson, ...]) -> None:
        """Give all lessons, and judge the term.

        Raises:
            Violation: an invariant does not hold.
        """
        school, identity = self._school, new_identity()
        self._owned = [school.laptops[number] for number in lessons[0].laptops]
        for laptop in self._owned:
            save_identity(laptop.folder, identity)
        for lesson, following in zip(lessons, (*lessons[1:], None), strict=True):
            self._begin(lesson)
            for event in lesson.events:
                self._happen(event)
            if following is not None:
                self._end(lesson.ending)
                school.ledger.judge_settled()
                if not self._old_backup.exists():
                    school.laptops[0].back_up(self._old_backup)
                school.world.skipped += following.after
        self._end_term()

    def _begin(self, lesson: Lesson) -> None:
        school, draw = self._school, self._draw
        laptops = [school.laptops[number] for number in lesson.laptops]
        self._do_chore(lesson.chore, laptops[0])
        school.tell("a lesson begins")
        for laptop in draw.sample(laptops, len(laptops)):
            self._bring(laptop)
            school.pause(draw.choice((0.0, 1_000.0, 7_000.0)))
        school.on.sort(key=laptops.index)
        school.presenter()
        for number in range(lesson.phones):
            school.open(draw.choice(laptops), f"phone-{number}")

    def _bring(self, laptop: Laptop) -> None:
        self._school.switch_on(laptop)
        if self._draw.random() < 0.1:
            laptop.process.doom(self._draw.choice(_MERGE_STEPS), 1)

    def _do_chore(self, chore: Chore, laptop: Laptop) -> None:
        school = self._school
        if chore == "upgrade":
            school.tell("gets a new version of the app", laptop)
            laptop.has_app, laptop.version = True, max(one.version for one in self._owned) + 1
        elif chore == "move":
            school.tell("is replaced, by backup and restore", laptop)
            laptop.move()
        elif chore == "clock":
            self._set_clock(laptop)
        elif chore:
            new, backup = school.laptops[2], None if chore == "copy" else self._old_backup
            school.tell("gets an old backup" if backup else "gets a copied folder", new)
            new.copy(laptop, backup)
            self._owned.append(new)

    def _set_clock(self, laptop: Laptop) -> None:
        process, ledger = laptop.process, self._school.ledger
        error = self._draw.choice((-1, 1)) * self._draw.choice(_CLOCK_ERRORS)
        process.wall_offset = 0 if process.wall_offset else error
        self._school.tell(f"has a {'wrong' if process.wall_offset else 'right'} clock", laptop)
        self._school.world.say(f"it is {process.wall_offset / HOUR:+.1f} hours off")
        wrong = any(one.process.wall_offset for one in self._owned)
        ledger.clocks_wrong_until = math.inf if wrong else ledger.now

    def _happen(self, event: Event) -> None:
        school, draw = self._school, self._draw
        away = [laptop for laptop in self._owned if laptop not in school.on]
        match event:
            case "question":
                self._send(school.presenter(), "question")
                school.await_answers()
                self._vote()
            case "door":
                self._order(draw.choice(("lock", "unlock", "code", "end")))
            case "finish":
                school.tell("finishes a class", school.on[0])
                self._send(school.presenter(), "class")
                school.await_answers()
                school.pause(draw.choice((0.0, 500.0, 500.0)))
            case "hour":
                school.run_on()
            case "split":
                school.split(draw.choice(school.on))
                school.tell("is cut off", school.cut_off)
            case "rejoin":
                school.tell("is linked again", school.cut_off)
                school.split(None)
                self._vote()
            case "return" if away:
                school.tell("a return in mid-lesson")
                self._bring(draw.choice(away))
            case "leave" if len(school.on) > 1:
                school.switch_off(draw.choice(school.on))
            case "restart":
                self._vote(waits=False)
                school.tell("is killed and restarted", laptop := draw.choice(school.on))
                laptop.crash()
                school.pause(GLANCE)
            case "meet":
                school.meet(decides=draw.random() < 0.6)

    def _send(self, page: SimulatedPage, kind: str, within: float = 0.0) -> None:
        self._asked += 1
        self._school.ask(page, {"do": kind, "name": f"{kind} {self._asked}"}, within=within)

    def _vote(self, *, waits: bool = True) -> None:
        school = self._school
        many = self._draw.random() < 0.02  # more than a remnant
        for page in [page for page in school.pages if not page.local] * (18 if many else 1):
            self._send(page, "answer", THINKING)
        school.pause(THINKING * (1 if waits else self._draw.random()))
        if waits:
            school.await_answers()

    def _order(self, order: str) -> None:
        school = self._school
        school.tell("an order for the door")
        at = int(EPOCH_MS + school.ledger.now)
        school.ask(school.presenter(), {"ftweb": "door", "order": order, "at": at})
        school.await_answers()

    def _end(self, ending: Ending) -> None:
        school, draw = self._school, self._draw
        school.tell(f"a lesson ends: {ending}")
        if ending == "pages first":
            for page in list(school.pages):
                school.close(page)
            school.pause(draw.choice((0.0, 1_000.0)))
        elif ending == "mid-vote":
            self._vote(waits=False)
        school.switch_off(draw.choice(school.on))
        if school.on and ending in ("last votes", "other finishes"):
            self._vote()
            if ending == "other finishes":
                self._happen("finish")
        while school.on:
            school.pause(draw.choice((0.0, 500.0, 6_000.0)))
            school.switch_off(draw.choice(school.on))
        school.split(None)

    def _end_term(self) -> None:
        school = self._school
        school.tell("the term ends")
        school.split(None)
        for laptop in self._owned:
            if laptop not in school.on:
                school.switch_on(laptop)
        school.meet(decides=True)
        school.run_on()
        school.await_answers()
        for laptop in school.on:
            self._send(school.open(laptop, f"phone-at-{laptop.name}"), "answer")
        school.await_answers()
        school.meet(decides=True)
        for request in school.history.requests[-len(school.on) :]:
            if not request.acknowledged:
                raise Violation("convergence", f"{request.device} was answered {request.error}")
        for laptop in school.on:
            for other in school.on:
                laptop.mirror(other)
            school.ledger.look(laptop)
        school.ledger.judge_settled()
        school.ledger.judge_end(school.on)
