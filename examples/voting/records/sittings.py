"""Lets a class go on with a lesson: several runs, its *sittings*, share one column of the term.

1. A later sitting is an ordinary run that names an earlier one. Pages fold them into one whenever
   they compute marks (``web/results/column-fold.ts``), so joining and separating change no ballot.
2. Of a student's answers to a question, that of the earliest sitting stands.
3. Only a presenter's page can read the earlier sittings. It tells the run in progress who has
   answered what, and their totals. The answers stay out of the state, which standbys have too.
"""

from __future__ import annotations

from typing import Annotated

import runs
import scores
from editing.versions import TICK
from msgspec import Meta
from people.roll import ColumnLink, EarlierWork, Id, ShortId, get_roll
from serving import server

from ftweb import Refusal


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
