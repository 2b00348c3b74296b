"""Reads what the current run's students have from its earlier sittings (records/sittings.py).

A student's work has a digit for each question. With a 0 she has no answer, and with a 2 only a
draft, which gives way to one of today. The other two are named below.
"""

from __future__ import annotations

from typing import Final

from people.roll import Earlier, EarlierWork, Roll, follow_merges

from ftweb import Refusal

STANDS: Final = "1"
"""Her finished answer counts, and she cannot give another."""
TOLD: Final = "3"
"""She has no finished answer, and was shown the right one. Today's earns nothing."""

NO_WORK: Final = EarlierWork(answered="", points=0, marks=0)


def copy_earlier(roll: Roll) -> Earlier:
    """Return a copy of the earlier work without answers, which is quicker to read than a draft."""
    if "earlier" not in roll:
        return Earlier(questions=[], shown={}, _work={})
    earlier = roll["earlier"]
    return Earlier(
        questions=list(earlier["questions"]),
        shown=earlier["shown"].copy(),
        _work=earlier["_work"].copy(),
    )


def has_answered(earlier: Earlier, student_id: str, question_id: str) -> bool:
    """Return whether a student's finished answer to a question stands from an earlier sitting."""
    return _find_standing(earlier, student_id, question_id) == STANDS


def is_settled(earlier: Earlier, student_id: str, question_id: str) -> bool:
    """Return whether nothing that a student answers to a question today would count."""
    return _find_standing(earlier, student_id, question_id) in (STANDS, TOLD)


def _find_standing(earlier: Earlier, student_id: str, question_id: str) -> str | None:
    work = earlier["_work"].get(student_id, NO_WORK)
    return dict(zip(earlier["questions"], work["answered"], strict=False)).get(question_id)


def check_unanswered(roll: Roll, device_id: str, question_id: str) -> None:
    """Refuse a vote that would not count, since the device's student has answered earlier."""
    if "earlier" not in roll or (seat := roll.get("_seats", {}).get(device_id)) is None:
        return
    owner = roll.get("_amendments", {}).get("owners", {}).get(device_id) or seat["student"]
    if owner in roll["_students"] and has_answered(
        roll["earlier"], follow_merges(roll["_students"], owner), question_id
    ):
        raise Refusal("answered_earlier", "You answered this earlier, and that answer stands.")
