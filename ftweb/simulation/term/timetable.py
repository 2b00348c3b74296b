"""A term as data. Laptops are numbers, and laptop 0 begins the history."""

from __future__ import annotations

import random
from dataclasses import dataclass
from typing import Final, Literal

MINUTE: Final = 60_000
HOUR: Final = 60 * MINUTE
DAY: Final = 24 * HOUR

type Chore = Literal["", "upgrade", "move", "copy", "old backup", "clock"]
type Event = Literal[
    "question", "door", "finish", "hour", "split", "rejoin", "return", "leave", "restart", "meet"
]
type Ending = Literal["pages first", "laptops first", "mid-vote", "last votes", "other finishes"]

_BREAKS: Final = (MINUTE, 20 * MINUTE, 2 * HOUR, DAY, 7 * DAY, 7 * DAY, 7 * DAY, 30 * DAY)
_CHORES: Final[tuple[Chore, ...]] = ("", "", "", "upgrade", "move", "move", "copy", "old backup")
_ENDINGS: Final[tuple[Ending, ...]] = (
    "pages first",
    "pages first",
    "laptops first",
    "mid-vote",
    "last votes",
    "other finishes",
)
_ANY_TIME: Final[tuple[Event, ...]] = ("question", "door", "hour", "restart", "return")
_WHILE_SPLIT: Final[tuple[Event, ...]] = ("question", "door", "hour", "finish", "leave")


@dataclass(frozen=True, kw_only=True, slots=True)
class Lesson:
    after: int
    """Milliseconds for which all laptops were off."""
    chore: Chore = ""
    """What is done to the first of the laptops beforehand."""
    laptops: tuple[int, ...]
    """Those that are there from the start. The teacher sits at the first."""
    phones: int = 2
    events: tuple[Event, ...]
    ending: Ending = "pages first"


@dataclass(frozen=True, kw_only=True, slots=True)
class Timetable:
    seed: int
    continues: bool
    """The app has ``on_quorum_loss="continue"``."""
    compact_entries: int
    lessons: tuple[Lesson, ...]


def draw_timetable(seed: int) -> Timetable:
    """All laptops share the first lesson, and meet again in the last."""
    draw = random.Random(f"term {seed}")
    count = 3 if draw.random() < 0.2 else 2
    wrong_clocks = draw.random() < 0.25
    lessons = [_lesson(draw, "", tuple(range(count)), meets=True)]
    between = draw.choice((1, 2, 2, 2, 3, 4))
    for number in range(between + 1):
        chore = "clock" if wrong_clocks and draw.random() < 0.5 else draw.choice(_CHORES)
        copies = chore in ("copy", "old backup")
        first = 0 if draw.random() < 0.7 else draw.randrange(count)
        if copies and count == 3:
            chore = ""
        elif copies:
            count = 3
        chance = 1.0 if number == between else 0.25
        others = [one for one in range(count) if one != first and draw.random() < chance]
        lessons.append(_lesson(draw, chore, (first, *others), meets=draw.random() < 0.6))
    return Timetable(
        seed=seed,
        continues=draw.random() < 0.5,
        compact_entries=draw.choice((20, 1_000, 1_000)),
        lessons=tuple(lessons),
    )


def _lesson(draw: random.Random, chore: Chore, laptops: tuple[int, ...], *, meets: bool) -> Lesson:
    events: list[Event] = ["meet"] if meets else []
    if draw.random() < 0.9:  # otherwise the laptops are only switched on
        events += ["question", *draw.sample(_ANY_TIME, draw.choice((0, 0, 1, 1, 2)))]
        if "return" in events:
            events.append("question")
        if len(laptops) > 1 and draw.random() < 0.35:
            events += ["split", "question", *draw.sample(_WHILE_SPLIT, draw.choice((0, 0, 1, 2)))]
            if draw.random() < 0.8:
                events.append("rejoin")
        if draw.random() < 0.75:
            events.append("meet")
        if draw.random() < 0.7:
            events.append("finish")
    return Lesson(
        after=draw.choice(_BREAKS),
        chore=chore,
        laptops=laptops,
        phones=draw.choice((1, 2, 2, 3)),
        events=tuple(events),
        ending=draw.choice(_ENDINGS),
    )
