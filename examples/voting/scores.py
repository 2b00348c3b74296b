"""Quizzes: right answers, points and the leaderboard.

1. The presenter's page writes the *key* of a question: a 1 for each right option and a 0 for each
   wrong one, then a colon and a random salt. For example ``010:9f3c…``.
2. The state holds the key sealed for presenters, and its SHA-256 as a commitment. The host
   cannot read it, and nobody can swap it after the votes are in.
3. Points are always computed from the ballots. So they stay correct when a question is deleted, or
   when two parts of a class rejoin.
"""

from __future__ import annotations

import hashlib
from typing import Any, Final

from ftweb import Refusal

POINTS: Final = 1000
"""Points for a right answer. With a timer they fall to half as the time runs out."""
LEADERS: Final = 5


def right_options(poll: Any, key: str) -> list[str]:
    """Return the options that a key marks, or refuse if it does not match the commitment."""
    if hashlib.sha256(key.encode()).hexdigest() != poll["commitment"]:
        raise Refusal("wrong_key", "That is not the key of this question.")
    return [str(at) for at, mark in enumerate(key.partition(":")[0]) if mark == "1"]


def points(poll: Any, device_id: str) -> int:
    """Return what a device scored in a poll whose answer has been revealed."""
    choice = poll["_of"].get(device_id)
    right = choice in poll["right"] if poll["kind"] == "single" else choice == poll["right"]
    left: float = poll.get("_left", {}).get(device_id, 1)
    return round(POINTS * (1 + left) / 2) if right else 0


def revealed(state: Any) -> list[Any]:
    """Return the polls that award points."""
    return [poll for poll in state["polls"].values() if "right" in poll]


def publish(state: Any) -> None:
    """Tell each named student their points and, if the leaderboard is on, their place."""
    lesson = state["lessons"][state["lesson"]]
    polls = [poll.copy() for poll in revealed(state)]
    names = lesson["names"]["_of"].copy() if polls else {}
    totals = {device: sum(points(poll, device) for poll in polls) for device in names}
    own = {device: {"points": total} for device, total in totals.items()}
    leaders: list[dict[str, Any]] = []
    if state["settings"]["board"]:
        places: dict[int, int] = {}
        ranking = sorted(names, key=lambda device: (-totals[device], names[device]))
        for place, device in enumerate(ranking, 1):
            own[device]["place"] = places.setdefault(totals[device], place)
            if place <= LEADERS and totals[device]:
                leaders.append({"name": names[device], **own[device]})
    lesson["scores"] = {"leaders": leaders, "_of": own}
    lesson.pop("gained", None)
    if "right" in state["polls"].get(state["current"] or "", ()):
        poll = state["polls"][state["current"]].copy()
        gained = {device: won for device in names if (won := points(poll, device))}
        lesson["gained"] = {"poll_id": state["current"], "_of": gained}
