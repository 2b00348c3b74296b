"""What each device does in ``lesson.py``, and when. The seed alone decides.

A question is asked about once a minute. For each one:

1. Some of the phones that have left come back.
2. Most phones wake within a few seconds, vote, and lock 30 s later, so they lock close together.
3. A few vote every second instead, and lock after the rest: they show whether those locks stall
   the class. Then there is a lull, in which only the laptop votes.
4. Some phones roam while they are awake.
5. Often a group leaves while awake, by closing the tab or by going out of range.

The presenter's remote, if there is one, stays awake and taps once for each question.
"""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from typing import NamedTuple

LOCK_SECONDS = 30.0
BUSY_PHONES = 3
LARGEST_GROUP = 4

RETURNS = {"close": "open", "out of range": "in range"}
"""The ways to leave, and what undoes each."""


class Step(NamedTuple):
    at: float
    """Seconds since the lesson began."""
    action: str
    seconds: float = 0.0
    """How long a roam lasts."""


def write(
    phones: Sequence[str], seconds: float, seed: int, pace: float = 1.0
) -> dict[str, list[Step]]:
    """The steps of the laptop, the remote and each phone, in order. All devices begin awake.

    The lesson runs ``pace`` times as fast. Roams keep their length, and streams of taps their rate.
    """
    chooser = random.Random(seed)
    script: dict[str, list[Step]] = {name: [] for name in (*phones, "remote")}
    gone: dict[str, str] = {}
    asked = first = 2.0
    while asked < seconds:
        script["remote"].append(Step(asked, "tap"))
        back = {name: RETURNS[gone.pop(name)] for name in list(gone) if chooser.random() < 0.5}
        present = [name for name in phones if name not in gone]
        awake = [
            name for name in present if asked == first or name in back or chooser.random() < 0.9
        ]
        busy = chooser.sample(awake, min(BUSY_PHONES, len(awake)))
        # A third of the class always stays.
        most = min(LARGEST_GROUP, len(awake), len(present) - max(1, len(phones) // 3))
        size = chooser.randint(1, most) if most > 0 and chooser.random() < 0.7 else 0
        leaving = chooser.sample(awake, size)
        leave = Step(asked + chooser.uniform(10, 25), chooser.choice(list(RETURNS)))
        for name in awake:
            woken = asked + chooser.uniform(0.5, 4)
            if name in back:
                script[name].append(Step(woken, back[name]))
            if asked != first and back.get(name) != "open":
                script[name].append(Step(woken, "wake"))
            steps = _answer(chooser, woken, pace, busy=name in busy)
            if name in leaving:
                gone[name] = leave.action
                steps = _cut_short(steps, leave)
            script[name] += steps
        asked += chooser.uniform(55, 70)
    script["laptop"] = list(_taps(chooser, 0, seconds, pace))
    return {
        name: [step._replace(at=step.at / pace) for step in steps if step.at < seconds]
        for name, steps in script.items()
    }


def choose_loss(seconds: float, seed: int) -> float:
    """Return when the laptop is lost. A quarter of the lesson is still to come, or more."""
    return random.Random(f"loss {seed}").uniform(0.05, 0.75) * seconds


def _answer(chooser: random.Random, woken: float, pace: float, *, busy: bool) -> list[Step]:
    """A phone's steps from its first tap to its lock, which is over before the next question."""
    tapped = woken + chooser.uniform(0.3, 2)
    locked = tapped + LOCK_SECONDS + (chooser.uniform(5, 12) if busy else 0)
    steps = list(_taps(chooser, tapped, locked, pace)) if busy else [Step(tapped, "tap")]
    if chooser.random() < 0.3:
        steps.append(Step(chooser.uniform(woken, locked), "roam", chooser.uniform(0.3, 2)))
    locks = (
        [Step(locked, "hide and stop")],
        [Step(locked, "hide"), Step(locked + chooser.uniform(2, 5), "stop")],
        [Step(locked, "stop")],
    )
    return sorted(steps) + chooser.choices(locks, weights=(45, 40, 15))[0]


def _cut_short(steps: Sequence[Step], leave: Step) -> list[Step]:
    """A phone that is out of range still locks, but nobody taps it."""
    later = [step for step in steps if step.at >= leave.at and step.action not in ("tap", "roam")]
    before = [step for step in steps if step.at < leave.at]
    return [*before, leave, *([] if leave.action == "close" else later)]


def _taps(chooser: random.Random, at: float, end: float, pace: float) -> Iterator[Step]:
    while at < end:
        yield Step(at, "tap")
        at += chooser.uniform(0.7, 1.3) * pace
