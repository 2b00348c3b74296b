"""Gives a lesson back the questions that a class was asked, and that were deleted since.

A class that goes on with the lesson needs them (``sittings.py``). Only a presenter's page can read
the archived run, so it sends them as ``reopen_part`` messages, without ballots or explanations.
They keep their ids.
"""

from __future__ import annotations

from typing import Annotated, Final, NotRequired, TypedDict

import lessons
import msgspec
import runs
from rules.kinds import Kind
from serving import Title, server

from ftweb import Refusal

ALLOWED: Final = frozenset(lessons.WRITTEN_DOWN) - {"_explanation", "_flag"}
"""What a question takes from the archived run."""


class SentQuestion(TypedDict):
    """The members of a question that the server relies on."""

    kind: Kind
    question: str
    options: list[str]
    commitment: NotRequired[str]


class SentLesson(TypedDict):
    """What the parts add up to."""

    lesson_id: str
    title: Title
    order: Annotated[list[str], msgspec.Meta(min_length=1)]
    polls: dict[str, SentQuestion]


@server.on("restore_questions", presenter=True)
def restore_questions(run_id: str, parts: int) -> None:
    """Give a lesson back, for one run, the questions of an archived run that it has lost."""
    sent = _read_parts(run_id, parts)
    with server.change() as state:
        lesson = state["lessons"].get(sent["lesson_id"], {"_order": []})
        lost = sent["polls"].keys() - state["_questions"].keys()
        if not set(sent["order"]) <= {*lost, *lesson["_order"]}:
            raise Refusal("bad_run", "The order lists a question that the lesson does not have.")
        coming = state["_reopening"]["run"].copy()
        del state["_reopening"]
        lessons.bring_back(state, coming)
        lessons.note_maths(state)


def _read_parts(run_id: str, parts: int) -> SentLesson:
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
    if extra := {name for poll in coming["run"]["polls"].values() for name in poll} - ALLOWED:
        raise Refusal("bad_run", f"A restored question cannot have {', '.join(sorted(extra))}.")
    return sent
