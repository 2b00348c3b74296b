"""Runs that are held without their class's list, because files of the archive are missing.

Students type their names, and get the ids that these names give. The run's id is in ``_awaiting``
until a presenter's page can read the whole class again. That page then says who they are in the
list (``web/classes/awaited-list.ts``), once, so that no later edit makes them somebody else.
"""

from __future__ import annotations

import runs
import scores
from people import classes, codes, departure
from people.roll import Id, Roll, ShortId, copy_students, get_roll
from questions import Sealed
from serving import server

from ftweb import Refusal


@server.on("await_list", presenter=True)
@server.on("automatic:await_list", presenter=True)
def await_list(run: str, by_name: bool = False) -> None:
    """Note that the run in progress cannot get its list. ``by_name`` waives its personal codes."""
    with server.change() as state:
        runs.check_current(state, run)
        roll = get_roll(state)
        if "_listed" in roll:
            return
        known = {*state["_archive"], *(one["id"] for one in state["_paused"].values())} - {run}
        state["_awaiting"] = [*(one for one in state.get("_awaiting", ()) if one in known), run]
        departure.admit_all(state)
        if by_name:
            roll.pop("codes_required", None)


@server.on("match_students", presenter=True, sealed=True)
@server.on("automatic:match_students", presenter=True, sealed=True)
def match_students(
    run_id: ShortId, ids: dict[Id, Id] | None = None, sealed: Sealed | None = None
) -> None:
    """Give an awaiting run's students their ids in the list: ``sealed`` once it is archived."""
    with server.change() as state:
        if run_id not in state.get("_awaiting", ()):
            return  # another page was quicker
        state["_awaiting"].remove(run_id)
        rolls = {one["id"]: one["names"] for one in state["_paused"].values()}
        rolls[state["run"]["id"]] = get_roll(state)
        if run_id in rolls and ids is not None:
            _replace_ids(rolls[run_id], ids)
            if run_id == state["run"]["id"]:
                classes.apply_class(state)  # codes are required again
                scores.publish(state)
        elif run_id not in rolls and sealed is not None:
            runs.about_archived(state, run_id).setdefault("amendments", []).append(sealed)
        else:
            raise Refusal("bad_run", "This class has been ended or reopened meanwhile. Try again.")


def _replace_ids(roll: Roll, ids: dict[str, str]) -> None:
    """Change some students' ids wherever a roll without a list has them."""
    if not ids:
        return
    before = copy_students(roll)
    students = {ids.get(key, key): student for key, student in before.items()}
    if len(students) < len(before):
        raise Refusal("bad_run", "A student has typed a name meanwhile. Try again.")
    roll["_students"] = students
    codes.move_codes(roll, ids)
    for seat in roll.get("_seats", {}).values():
        seat["student"] = ids.get(seat["student"], seat["student"])
    times = roll.get("_changed", {})
    moved = {new: times.pop(f"marks {old}") for old, new in ids.items() if f"marks {old}" in times}
    times.update({f"marks {key}": time for key, time in moved.items()})
    amendments = roll.get("_amendments", {})
    if owners := amendments.get("owners"):
        amendments["owners"] = {device: key and ids.get(key, key) for device, key in owners.items()}
    if marks := amendments.get("marks"):
        amendments["marks"] = {ids.get(key, key): mark for key, mark in marks.items()}
