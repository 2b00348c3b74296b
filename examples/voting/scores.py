"""Quizzes: right answers, points and the leaderboard.

1. The presenter's page writes the *key* of a question: a 1 for each right option and a 0 for each
   wrong one, then a colon and a random salt. For example ``010:9f3c…``. The kinds in ``SOLVED``
   have a JSON list before the salt: spellings, numbers such as ``9.81±0.05``, or the right ballot.
2. The state holds the key sealed for presenters, and its SHA-256 as a commitment. The host
   cannot read it, and nobody can swap it after the votes are in.
3. Points are always computed from the ballots. So they stay correct when a question is deleted or
   corrected, or when two parts of a class rejoin. ``pages/lib/marks.js`` has the same rule.
"""

from __future__ import annotations

import hashlib
import re
from typing import Any, Final

import msgspec
from people import seats
from people.cards import publish_names
from people.roll import Earlier, copy_students, get_roll, list_attendees
from rules import earlier, rounds
from rules.kinds import ARRANGED, SOLVED
from rules.marking import REFUSED, TOLERATED, compute_credit
from rules.numerals import FRACTION

from ftweb import Refusal

POINTS: Final = 1000
"""Points for a right answer. With a timer they fall to half as the time runs out."""
LEADERS: Final = 5
_DIGITS: Final = r"\d+(\.\d+)?(e[-+]?\d+)?"
_RANGE: Final = rf"({REFUSED}|{TOLERATED})?({FRACTION}|-?{_DIGITS})(±{_DIGITS})?"


def right_options(poll: Any, key: str) -> list[str]:
    """Return the options that a key marks, or refuse if it does not match the commitment."""
    if hashlib.sha256(key.encode()).hexdigest() != poll["commitment"]:
        raise Refusal("wrong_key", "That is not the key of this question.")
    if poll["kind"] in SOLVED:
        return _listed(poll, key.rpartition(":")[0])
    return [str(at) for at, mark in enumerate(key.partition(":")[0]) if mark == "1"]


def _listed(poll: Any, text: str) -> list[str]:
    try:
        right = msgspec.json.decode(text, type=list[str])
    except msgspec.DecodeError:
        right = []
    if (
        not right
        or (poll["kind"] in ARRANGED and len(right) != len(poll["options"]))
        or (poll["kind"] == "number" and not all(re.fullmatch(_RANGE, one) for one in right))
    ):
        raise Refusal("wrong_key", "The key does not fit this kind of question.")
    return right


def points(marked: list[Any], devices: list[str]) -> int:
    """Return what a student scored in a question, with the last of these rounds that has an answer.

    In a round, that is the answer of the first of the student's devices that has voted.
    """
    for poll in reversed(marked):
        device = next((one for one in devices if one in poll["_of"]), None)
        if device is not None:
            left: float = poll.get("_left", {}).get(device, 1)
            weight: float = poll.get("weight", 1)
            credit = compute_credit(poll, poll["_of"][device])
            return round(POINTS * (1 + left) / 2 * credit * weight)
    return 0


def _score_today(marked: list[Any], student_id: str, devices: list[str], before: Earlier) -> int:
    """Return a student's points in a question, unless an earlier sitting has settled them."""
    first = marked[0].get("first", marked[0]["id"])
    if earlier.is_settled(before, student_id, first):
        return 0
    # A question keeps the weight of its first sitting.
    weight = {"weight": before["shown"][first]} if first in before["shown"] else {}
    return points([poll | weight for poll in marked], devices)


def _get_chosen_rounds(state: Any) -> dict[str, str]:
    """Return the rounds that the teacher has chosen, by the id of each question's first."""
    amendments = get_roll(state).get("_amendments", {})
    return {first: one for first, one in amendments.get("rounds", {}).items() if one}


def _list_scoring(state: Any) -> list[tuple[list[str], list[str]]]:
    """Return each question that awards points, as the ids of its marked rounds and its key."""
    polls, chosen, found = state["polls"], _get_chosen_rounds(state), []
    for first, asked in rounds.group_rounds(polls).items():
        marked = rounds.list_marked(asked, chosen.get(first))
        if (right := rounds.find_shown_key(asked, marked)) is not None:
            # A round may have been anonymous, before the question got its key.
            found.append(([one for one in marked if "commitment" in polls[one]], list(right)))
    return found


def revealed(state: Any) -> list[Any]:
    """Return the polls that award points."""
    return [state["polls"][one] for marked, _ in _list_scoring(state) for one in marked]


def _copy_scoring(state: Any) -> list[list[Any]]:
    """Return the marked rounds of each question that awards points, each with the right answer."""
    return [
        [state["polls"][one].copy() | {"id": one, "right": right} for one in marked]
        for marked, right in _list_scoring(state)
        if marked
    ]


def put_leaders(scores: Any, leaders: list[dict[str, Any]]) -> None:
    """Give presenters the ``leaders``. Phones do not show them, so theirs stay empty."""
    if leaders:
        scores.update(leaders=[], _leaders=leaders, _ftweb_alias=["leaders", "_leaders"])


def publish(state: Any) -> None:
    """Tell each named student their points and, if the leaderboard is on, their place."""
    lesson, settings = state["lessons"][state["lesson"]], state["settings"]
    seats.free_deleted_seats(state)
    publish_names(lesson["names"])
    students, attendees = copy_students(lesson["names"]), list_attendees(lesson["names"])
    present = {students[key]["name"]: devices for key, devices in attendees.items()}
    waiting = {one["name"] for one in students.values() if one.get("unapproved")}
    is_due = state["run"].get("finale") or not settings.get("at_end")
    asked = _copy_scoring(state) if is_due and settings.get("points", True) else []
    before = earlier.copy_earlier(lesson["names"])
    has_earlier = is_due and settings.get("points", True) and before["shown"]
    totals = {
        students[key]["name"]: before["_work"].get(key, earlier.NO_WORK)["points"]
        + sum(_score_today(one, key, devices, before) for one in asked)
        for key, devices in attendees.items()
        if asked or has_earlier
    }
    own = {name: {"points": total} for name, total in totals.items()}
    leaders: list[dict[str, Any]] = []
    if settings["board"]:
        places: dict[int, int] = {}
        for place, name in enumerate(sorted(totals, key=lambda one: (-totals[one], one)), 1):
            own[name]["place"] = places.setdefault(totals[name], place)
            if place <= LEADERS and totals[name]:
                leaders.append({"name": "…" if name in waiting else name, **own[name]})
    by_device = {device: own[name] for name in own for device in present[name]}
    lesson["scores"] = {"leaders": [], "_of": by_device}
    put_leaders(lesson["scores"], leaders)
    if chosen := _get_chosen_rounds(state):
        lesson["scores"]["chosen"] = chosen
    lesson.pop("gained", None)
    if shown := [one for one in asked if any(poll["id"] == state["current"] for poll in one)]:
        won = {
            students[key]["name"]: _score_today(shown[0], key, devices, before)
            for key, devices in attendees.items()
        }
        gained = {device: won[name] for name in won if won[name] for device in present[name]}
        lesson["gained"] = {"poll_id": state["current"], "_of": gained}
