"""Reads what the current run's students have from its earlier sittings (records/sittings.py)."""

from __future__ import annotations

from typing import Final

from people.roll import Earlier, EarlierWork, Roll, follow_merges

from ftweb import Refusal

NO_WORK: Final = EarlierWork(answered="", points=0, marks=0)


def copy_earlier(roll: Roll) -> Earlier:
    """Return a copy of the earlier work, which is quicker to read than a draft."""
    return (
        roll["earlier"].copy() if "earlier" in roll else Earlier(questions=[], shown={}, _work={})
    )


def has_answered(earlier: Earlier, student_id: str, question_id: str) -> bool:
    """Return whether a student's answer to a question stands from an earlier sitting."""
    work = earlier["_work"].get(student_id, NO_WORK)
    return (question_id, "1") in zip(earlier["questions"], work["answered"], strict=False)


def check_unanswered(roll: Roll, device_id: str, question_id: str) -> None:
    """Refuse a vote that would not count, since the device's student has answered earlier."""
    if "earlier" not in roll or (seat := roll.get("_seats", {}).get(device_id)) is None:
        return
    owner = roll.get("_amendments", {}).get("owners", {}).get(device_id) or seat["student"]
    if owner in roll["_students"] and has_answered(
        roll["earlier"], follow_merges(roll["_students"], owner), question_id
    ):
        raise Refusal("answered_earlier", "You answered this earlier, and that answer stands.")
