"""Correcting a question that may have ballots. They stay as they are, and are marked again."""

from __future__ import annotations

from itertools import zip_longest
from typing import Any, Final

import hosting
import lessons
import scores
from rules import union
from rules.kinds import ARRANGED, ORDERED
from rules.settings import list_settings

from editing import versions
from ftweb import Refusal

KEPT_VERSIONS: Final = 8
"""Of a poll. A late vote for an older one is shown to the teacher."""

_SHOWN: Final = (
    *("question", "options", "picture", "targets"),
    *(*list_settings("meaning", "display"), "_explanation"),
)
_MARKING: Final = ("commitment", "_sealed", *list_settings("marking"))
_BALLOT: Final = ("kind", "options", "targets", *list_settings("meaning"))
_COMPARED: Final = (*_BALLOT, "question", "_sealed", *list_settings("marking"))


def fits(poll: Any, question: dict[str, Any]) -> bool:
    """Whether a poll's ballots mean the same for the corrected question."""
    if poll["kind"] != question["kind"]:
        return False
    if not poll["voters"] or poll["kind"] == "rating":
        return True
    old, new = list(poll["options"]), question["options"]
    if poll["kind"] in (*ORDERED, *ARRANGED) and len(new) != len(old):
        return False
    return _stay(old, new) and _stay(list(poll.get("targets", ())), question.get("targets", []))


def _stay(old: list[str], new: list[str]) -> bool:
    """Whether no text has left one place and come to another. An ordering may repeat a text."""
    changed = [(was, now) for was, now in zip_longest(old, new) if was != now]
    is_moved = any(was == now for was, _ in changed for _, now in changed)
    return not is_moved and len(new) >= len(old)


def check_unanswered(state: Any, poll_id: str, question: dict[str, Any]) -> None:
    """Refuse an edit from the other part of a split class that would reword answered rounds.

    Its teacher could not see these votes, so she may have made another question of it.
    """
    polls = lessons.polls_of(state, lessons.lesson_of(state, poll_id))
    for poll in (polls[one] for one in lessons.rounds(state, poll_id) if one in polls):
        if poll["voters"] and union.read_version(poll) != union.read_version(question):
            raise Refusal("ballots_differ", "Students have answered this question meanwhile.")


def note_change(
    state: Any, poll_id: str, question: dict[str, Any], now: float, *, is_correction: bool
) -> None:
    """Note how a lesson's question is about to change, unless it belongs to one run only."""
    first = lessons.rounds(state, poll_id)[0]
    old, stem = state["_questions"][first].copy(), versions.get_stem(first)
    if "quick" in old:
        return
    lesson_id = lessons.lesson_of(state, first)
    changed = [one for one in lessons.WRITTEN_DOWN if old.get(one) != question.get(one)]
    correction: versions.Correction | None = None
    if not is_correction and set(changed).isdisjoint(_BALLOT):
        # The editor may make another question of it. So classes are compared with its new wording.
        _copy(question, old, ("question", "picture"))
        is_correction = True
    before, after = _describe_version(old), _describe_version(question)
    if is_correction and before != after:
        runs = _list_run_keys(state, lesson_id)
        correction = {"id": stem, "before": before, "after": after, "runs": runs}
    parts = [f"{stem} {one}" for one in changed if one != "_sealed"]
    versions.note_edit(state, lesson_id, now, parts, correction)


def _describe_version(question: dict[str, Any]) -> Any:
    version: dict[str, Any] = {one: question[one] for one in _COMPARED if one in question}
    if "picture" in question:
        version["image"] = question["picture"]["_manifest"]["sha256"]
    return version


def _list_run_keys(state: Any, lesson_id: str) -> list[str]:
    """List the runs of a lesson that this laptop has, with those of its other versions."""
    stem = versions.get_stem(lesson_id)
    dates = {
        run_id: item["about"]["date"]
        for run_id, item in state["_archive"].items()
        if versions.get_stem(item["about"]["lesson_id"]) == stem and "unused" not in item["about"]
    }
    if lesson_id == state["lesson"]:
        dates[state["run"]["id"]] = state["run"]["_date"]
    elif paused := state["_paused"].get(lesson_id):
        dates[paused["id"]] = paused["date"]
    return sorted(versions.format_run_key(*one) for one in dates.items())


def correct(state: Any, poll_id: str, question: dict[str, Any], opened: str) -> None:
    """Correct all rounds of a question. A new time limit holds from the next round on."""
    polls = lessons.polls_of(state, lessons.lesson_of(state, poll_id))
    for round_id in lessons.rounds(state, poll_id):
        _copy(question, state["_questions"][round_id], lessons.WRITTEN_DOWN)
        if round_id in polls:
            _correct_poll(polls[round_id], question, opened)
    hosting.protect_paced_work(state)
    scores.publish(state)


def _correct_poll(poll: Any, question: dict[str, Any], opened: str) -> None:
    if not fits(poll, question):
        raise Refusal("ballots_differ", "The votes do not fit another kind, or these options.")
    if poll.get("_explanation") != question.get("_explanation"):
        poll.pop("explanation", None)  # until it is revealed again
    _note_version(poll, question)
    _copy(question, poll, _SHOWN)
    if "commitment" in question and not poll["voters"]:
        poll["named"] = True
    if not poll["named"]:
        return  # marks would tell who chose what in an anonymous poll
    _copy(question, poll, _MARKING)
    if "commitment" not in poll:
        poll.pop("right", None)
    elif "right" in poll:
        poll["right"] = scores.right_options(poll, opened)


def _note_version(poll: Any, question: dict[str, Any]) -> None:
    """Note what becomes of the ballots to a poll's version, also of those that are yet to come.

    Only where there are votes has the teacher said that the options still mean the same.
    """
    old = union.read_version(poll)
    if old == union.read_version(question):
        return
    if poll["voters"]:
        known = [one for one in poll.get("_versions", []).copy() if one != old]
        poll["_versions"] = [*known, old][-KEPT_VERSIONS:]
        return
    poll.pop("_versions", None)
    for key in list(poll.get("_history", ())):
        united = union.read_ballots(poll, key)
        for ballot in united:
            if ballot["choice"] is None or "version" in ballot:
                continue
            moved = union.carry_over(ballot["choice"], old, question)
            ballot.update({"version": old} if moved is None else {"choice": moved})
        union.store_ballots(poll, key, union.unite(united, poll))


def _copy(source: dict[str, Any], target: Any, members: tuple[str, ...]) -> None:
    for member in members:
        if member in source:
            target[member] = source[member]
        else:
            target.pop(member, None)
