"""Converts the classes and rolls of ftweb 1.2 and earlier, which knew both by name.

``web/rules/roll-upgrade.ts`` does the same for archived runs.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from editing import versions
from people import classes
from people.cards import publish_names
from people.roll import Proof, Seat, State, Student, Students, get_roll, make_id


def add_ids(state: State) -> None:
    """Register every class under its name's id, mark the lessons, and convert the current roll."""
    state.setdefault("_classes", {})
    archived = [item["about"] for item in state["_archive"].values()]
    for label in [*archived, *state["_paused"].values()]:
        label["class_id"] = classes.register_class(state, label["name"])
    state["run"]["_class"] = classes.register_class(state, state["run"]["_name"])
    _add_first_marks(state)
    convert_roll(get_roll(state), state["polls"])


def _add_first_marks(state: Any) -> None:
    """Mark the lessons by their content, so that equal copies on two laptops agree."""
    for lesson in state["lessons"].values():
        questions = [state["_questions"][one] for one in lesson["_order"]]
        prepared = [question for question in questions if "quick" not in question]
        material = [lesson.get(member) for member in ("_title", "_decks", "_handouts")]
        if prepared or any(material):
            lesson.setdefault("_versions", versions.make_mark([prepared, material]))


def convert_roll(roll: Any, polls: Mapping[str, Any]) -> None:
    """Convert a whole roll at once, which only an upgrade may. One of today stays as it is."""
    if needs_seats(roll):
        add_seats(roll, polls, len(roll["_of"]))
        publish_names(roll)


def needs_seats(roll: Any) -> bool:
    """Return whether a roll is yet to be converted. One with ``_converting`` is half done."""
    return "_converting" in roll or ("_seats" not in roll and bool(roll["_of"] or "cards" in roll))


def add_seats(roll: Any, polls: Mapping[str, Any], most: int) -> bool:
    """Give up to ``most`` named devices a seat. Return whether all have one."""
    if not needs_seats(roll):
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
        if any(device in poll["_of"] for poll in polls.values()):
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
