"""Lets a class go on with a lesson: several runs, its *sittings*, share one column of the term.

1. A later sitting is an ordinary run that names an earlier one. Pages fold them into one whenever
   they compute marks (``web/results/column-fold.ts``), so joining and separating change no ballot.
2. ``rules/union.py`` says which of a student's answers to a question counts.
3. Only a presenter's page can read the earlier sittings. It tells the run in progress who has
   answered what, and their totals.
4. Standbys have the whole state. So a student's earlier answers enter it only while she is on a
   device that has proved to be hers, and they are never archived a second time.
"""

from __future__ import annotations

from typing import Annotated, Final, TypedDict

import hosting
import msgspec
import runs
import scores
from editing.versions import TICK
from msgspec import Meta
from people.cards import list_proven_students
from people.roll import ColumnLink, EarlierAnswer, EarlierWork, Id, ShortId, get_roll
from rules.limits import LESSON_QUESTIONS, RUNS_BYTES, SPARE_BYTES
from serving import server

from ftweb import Refusal

STUDENT_BYTES: Final = 400 * LESSON_QUESTIONS
"""The room that is left for each student's answers of today, before earlier ones are shown."""


class StudentAnswers(TypedDict):
    """A student's earlier answers, by question."""

    student: Id
    given: dict[ShortId, EarlierAnswer]


@server.on("join_run", presenter=True)
def join_run(run_id: str, column: ShortId | None) -> None:
    """Make a run a sitting of the run ``column``. None gives it a column of its own again."""
    if column == run_id:
        raise Refusal("bad_run", "A run cannot be joined to itself.")
    with server.change() as state:
        rolls = {run["id"]: run["names"] for run in state["_paused"].values()}
        rolls[state["run"]["id"]] = get_roll(state)
        if run_id in rolls:
            holder, member = rolls[run_id], "_column"
        else:
            holder, member = runs.about_archived(state, run_id), "column"
        before = holder.get(member, {"at": 0})["at"]
        holder[member] = ColumnLink(of=column, at=max(server.accepted_at(), before + TICK))


@server.on("keep_on_own_devices", presenter=True)
@server.on("automatic:keep_on_own_devices", presenter=True)
def keep_on_own_devices(run: str) -> None:
    """Stop students' phones from hosting, before earlier answers to marked work come back.

    It carries no answers itself, because standbys still receive this request (``hosting.py``).
    """
    with server.change() as state:
        runs.check_current(state, run)
        hosting.keep_on_own_devices(state)


@server.on("put_earlier", presenter=True)
@server.on("automatic:put_earlier", presenter=True)
def put_earlier(
    run: str,
    questions: list[ShortId],
    shown: dict[ShortId, Annotated[float, Meta(ge=0)]],
    work: dict[Id, EarlierWork | None],
) -> None:
    """Say what some students have from the earlier sittings. None is for one who has nothing."""
    runs.make_room(server)
    with server.change() as state:
        runs.check_current(state, run)
        earlier = get_roll(state).setdefault("earlier", {"questions": [], "shown": {}, "_work": {}})
        if earlier["questions"] != questions:
            earlier.update({"questions": questions, "_work": {}})
        earlier["shown"] = shown
        for student_id, own in work.items():
            if own is None:
                earlier["_work"].pop(student_id, None)
            else:
                earlier["_work"][student_id] = own
        scores.publish(state)


@server.on("put_earlier_answers", presenter=True)
@server.on("automatic:put_earlier_answers", presenter=True)
def put_earlier_answers(run: str, answers: dict[ShortId, StudentAnswers | None]) -> None:
    """Show some devices their students' earlier answers. None takes them away again.

    A device gets none if it has changed hands meanwhile, or if today's answers may need the room.
    """
    size = len(msgspec.json.encode(answers))
    with server.change() as state:
        runs.check_current(state, run)
        roll = get_roll(state)
        if "earlier" not in roll:
            raise Refusal("bad_run", "This run has no earlier sittings. Send put_earlier first.")
        needed = min(RUNS_BYTES, STUDENT_BYTES * len(roll.get("_students", ())))
        proven = list_proven_students(roll) if server.has_room(SPARE_BYTES + needed + size) else {}
        shown = roll["earlier"].setdefault("answers", {"_of": {}, "_students": {}})
        for device, own in answers.items():
            if own and proven.get(device) == own["student"]:
                shown["_of"][device], shown["_students"][device] = own["given"], own["student"]
            elif device in shown["_of"]:
                del shown["_of"][device], shown["_students"][device]
