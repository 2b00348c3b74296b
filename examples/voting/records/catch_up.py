"""Starts a catch-up: a self-paced run in which absent students answer an archived run's questions.

1. Its roll has ``_catch_up``, the id of the *original* run. Pages add its ballots to that run's
   when they compute marks (``web/results/catch-up-marks.ts``).
2. Only a presenter's page can read the original. It sends the questions as ``reopen_part``
   messages, without ballots or explanations. They keep their ids.
3. Another student may catch up later, so nothing is revealed. A catch-up stays self-paced until it
   is archived (``asking/paced.py``), and its polls take no key (``scores.py``).
4. Only scripts start one. The pages go on with the lesson instead (``sittings.py``).
"""

from __future__ import annotations

from typing import Annotated, Final, NotRequired, TypedDict

import lessons
import msgspec
import runs
from asking import paced
from people.roll import get_roll
from rules.kinds import SOLVED, Kind
from serving import Tag, Title, server

from ftweb import Refusal

ALLOWED: Final = frozenset(lessons.WRITTEN_DOWN) - {*lessons.TIMING, "_explanation", "_flag"}
"""What a poll takes from the original."""


class SentQuestion(TypedDict):
    """The members of a question that starting a catch-up relies on."""

    kind: Kind
    question: str
    options: list[str]
    commitment: NotRequired[str]


class SentLesson(TypedDict):
    """What the parts of a catch-up add up to."""

    lesson_id: str
    title: Title
    order: Annotated[list[str], msgspec.Meta(min_length=1)]
    polls: dict[str, SentQuestion]


@server.on("start_catch_up", presenter=True)
def start_catch_up(run_id: str, parts: int, tag: Tag | None = None) -> None:
    """Archive the results so far, and start a catch-up with the questions that have come."""
    sent = read_parts(run_id, parts)
    if sorted(sent["order"]) != sorted(sent["polls"]):
        raise Refusal("bad_run", "The order does not list each of these questions once.")
    lesson_id = sent["lesson_id"]
    runs.finish(server)
    with server.change() as state:
        name = runs.about_archived(state, run_id)["name"]
        state["lessons"].setdefault(lesson_id, lessons.empty(sent["title"]))
    runs.resume(server, lesson_id, name, tag)
    server.move("/_reopening/run/polls", "/polls")
    with server.change() as state:
        del state["_reopening"]
        get_roll(state)["_catch_up"] = run_id
        for poll_id, question in sent["polls"].items():
            state["polls"][poll_id].update(_build_ballot_box(question))
        lessons.bring_back(state, {**sent, "polls": state["polls"].copy()})
        lessons.note_maths(state)
    paced.start_paced()


def read_parts(run_id: str, parts: int, allowed: frozenset[str] = ALLOWED) -> SentLesson:
    """Return the lesson whose parts have come, or refuse it."""
    with server.change() as state:
        if not runs.about_archived(state, run_id)["name"]:
            raise Refusal("bad_run", "That lesson belongs to no class. Give it one first.")
        coming = state.get("_reopening", {}).copy()
    if (coming.get("run_id"), coming.get("parts")) != (run_id, parts):
        raise Refusal("bad_run", "Some parts of that lesson are missing. Try again.")
    try:
        sent = msgspec.convert(coming["run"], SentLesson)
    except msgspec.ValidationError as error:
        raise Refusal("bad_run", f"These parts are not a lesson's questions: {error}.") from None
    if extra := {name for poll in coming["run"]["polls"].values() for name in poll} - allowed:
        raise Refusal("bad_run", f"A catch-up's questions cannot have {', '.join(sorted(extra))}.")
    return sent


def _build_ballot_box(question: SentQuestion) -> dict[str, object]:
    """Return the members that make a question a closed poll without ballots."""
    box: dict[str, object] = {"counts": {}, "voters": 0, "_of": {}}
    if "commitment" in question or question["kind"] in SOLVED:
        box["_counts"] = {}
    return box | {"named": True, "shown": False, "status": "closed", "_never_revealed": True}
