"""Correcting a question that may have ballots. They stay as they are, and are marked again."""

from __future__ import annotations

from itertools import zip_longest
from typing import Any, Final

import lessons
import scores
from questions import ARRANGED

from ftweb import Refusal

_SHOWN: Final = ("question", "options", "picture", "targets", "unit", "shuffled", "_explanation")
_MARKING: Final = ("commitment", "_sealed", "weight", "partial", "strict")


def fits(poll: Any, question: dict[str, Any]) -> bool:
    """Whether a poll's ballots mean the same for the corrected question."""
    if poll["kind"] != question["kind"]:
        return False
    if not poll["voters"] or poll["kind"] == "rating":
        return True
    old, new = list(poll["options"]), question["options"]
    if poll["kind"] in ("ranking", *ARRANGED) and len(new) != len(old):
        return False
    return _stay(old, new) and _stay(list(poll.get("targets", ())), question.get("targets", []))


def _stay(old: list[str], new: list[str]) -> bool:
    """Whether no text has left one place and come to another. An ordering may repeat a text."""
    changed = [(was, now) for was, now in zip_longest(old, new) if was != now]
    is_moved = any(was == now for was, _ in changed for _, now in changed)
    return not is_moved and len(new) >= len(old)


def correct(state: Any, poll_id: str, question: dict[str, Any], opened: str) -> None:
    """Correct all rounds of a question. A new time limit holds from the next round on."""
    polls = lessons.polls_of(state, lessons.lesson_of(state, poll_id))
    for round_id in lessons.rounds(state, poll_id):
        _copy(question, state["_questions"][round_id], lessons.WRITTEN_DOWN)
        if round_id in polls:
            _correct_poll(polls[round_id], question, opened)
    scores.publish(state)


def _correct_poll(poll: Any, question: dict[str, Any], opened: str) -> None:
    if not fits(poll, question):
        raise Refusal("ballots_differ", "The votes do not fit another kind, or these options.")
    if poll.get("_explanation") != question.get("_explanation"):
        poll.pop("explanation", None)  # until it is revealed again
    _copy(question, poll, _SHOWN)
    if "commitment" in question and not poll["voters"]:
        poll["named"] = True
    if not poll.get("named"):
        return  # marks would tell who chose what in an anonymous poll
    _copy(question, poll, _MARKING)
    if "commitment" not in poll:
        poll.pop("right", None)
    elif "right" in poll:
        poll["right"] = scores.right_options(poll, opened)
    elif not poll["shown"] and not poll.keys() & {"_counts", "_all"}:
        poll.update(_counts=poll["counts"].copy(), counts={})


def _copy(source: dict[str, Any], target: Any, members: tuple[str, ...]) -> None:
    for member in members:
        if member in source:
            target[member] = source[member]
        else:
            target.pop(member, None)
