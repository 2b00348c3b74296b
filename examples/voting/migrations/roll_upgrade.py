"""Converts the classes and rolls of ftweb 1.2 and earlier, which knew both by name.

``web/rules/roll-upgrade.ts`` does the same for archived runs.
"""

from __future__ import annotations

from typing import Any, Final

import msgspec
import scores
from editing import versions
from initial import server
from people import classes
from people.cards import publish_names
from people.roll import Proof, Seat, State, Student, Students, get_roll, make_id

SEATS_PER_CHANGE: Final = 300
"""More might not fit into one state change, so a job converts the rest."""
SEAT_BYTES: Final = 300
"""The most that converting adds for one name."""
MARK_BYTES: Final = 30
"""What a lesson's first mark adds."""
STATE_BYTES: Final = 4 * 1024 * 1024


def add_ids(state: State) -> None:
    """Register every class under its name's id, mark the lessons, and convert the current roll.

    Other rolls follow when their runs are resumed. So does this one if the state is full.
    """
    state.setdefault("_classes", {})
    archived = [item["about"] for item in state["_archive"].values()]
    for label in [*archived, *state["_paused"].values()]:
        label["class_id"] = classes.register_class(state, label["name"])
    state["run"]["_class"] = classes.register_class(state, state["run"]["_name"])
    names, room = len(get_roll(state)["_of"]), STATE_BYTES - len(msgspec.json.encode(state))
    if len(state["lessons"]) * MARK_BYTES < room:
        room -= len(state["lessons"]) * MARK_BYTES
        versions.add_first_marks(state)
    has_room = names * SEAT_BYTES < room
    if _add_seats(state, names if has_room else 0):
        publish_names(get_roll(state))


def convert_roll(state: State) -> None:
    """Convert the roll of a run that has just been resumed, if an earlier release has saved it."""
    if not _add_seats(state, SEATS_PER_CHANGE):
        server.after(0, continue_converting)


@server.job
def continue_converting() -> None:
    """Convert more of a large roll. The points get a change of their own."""
    with server.change() as state:
        if "_converting" in get_roll(state):
            _add_seats(state, SEATS_PER_CHANGE)
            server.after(0, continue_converting)
        else:
            scores.publish(state)


def _add_seats(state: State, most: int) -> bool:
    """Give up to ``most`` named devices a seat. Return whether all have one."""
    roll: Any = get_roll(state)
    if "_converting" not in roll and ("_seats" in roll or not (roll["_of"] or "cards" in roll)):
        return True
    students: Students = roll.setdefault("_students", {})
    seats: dict[str, Seat] = roll.setdefault("_seats", {})
    ids = {student["name"]: key for key, student in students.items()}
    cards = roll.get("cards", {}).get("_of", {})
    unseated = [(device, name) for device, name in roll["_of"].items() if device not in seats]
    for device, name in unseated[:most]:
        key = ids.get(name, make_id(name))
        by: Proof = "device" if device in cards else "name"
        if key not in students or "_new" in cards.get(device, ()):
            by = "new"
        seat, student = Seat(student=key, by=by), students.get(key, Student(name="")).copy()
        student["name"] = student["name"] or name
        if device in roll.get("_unapproved", ()):
            student["unapproved"] = True
        if any(device in poll["_of"] for poll in state["polls"].values()):
            seat["answered"] = True
        if device in roll.get("_late", ()):
            seat["late"] = True
        students[key], seats[device] = student, seat
    if len(unseated) > most:
        roll["_converting"] = True
        return False
    for member in ("_converting", "_late", "_unapproved", "shown", "disowned"):
        roll.pop(member, None)
    return True
