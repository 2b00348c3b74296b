"""Converts the classes and rolls of ftweb 1.2 and earlier, which knew both by name.

``web/model/roll-upgrade.ts`` does the same for archived runs.
"""

from __future__ import annotations

from typing import Any

import classes
from cards import publish_names
from roll import Proof, Seat, State, Student, Students, make_id


def add_ids(state: State) -> None:
    """Register every class under the id that its name gave it, and convert the rolls."""
    state.setdefault("_classes", {})
    archived = [item["about"] for item in state["_archive"].values()]
    for label in [*archived, *state["_paused"].values()]:
        label.setdefault("class_id", classes.register_class(state, label["name"]))
    state["run"].setdefault("_class", classes.register_class(state, state["run"]["_name"]))
    convert_roll(state["lessons"][state["lesson"]]["names"], state["polls"])
    for run in state["_paused"].values():
        convert_roll(run["names"], run["polls"])


def convert_roll(roll: Any, polls: dict[str, Any]) -> None:
    """Give each named device a seat. A roll that has seats stays as it is."""
    if "_seats" in roll or not (roll["_of"] or "cards" in roll):
        return
    students: Students = roll.get("_students", {}).copy()
    ids = {student["name"]: key for key, student in students.items()}
    cards = roll.get("cards", {}).get("_of", {}).copy()
    late, waiting = roll.pop("_late", {}), roll.pop("_unapproved", {})
    voters = {device for poll in polls.values() for device in poll["_of"]}
    seats: dict[str, Seat] = {}
    for device, name in roll["_of"].copy().items():
        key = ids.get(name, make_id(name))
        by: Proof = "device" if device in cards else "name"
        if key not in students or "_new" in cards.get(device, ()):
            by = "new"
        student = students.setdefault(key, Student(name=name))
        student["name"] = student["name"] or name
        if device in waiting:
            student["unapproved"] = True
        seats[device] = Seat(student=key, by=by)
        if device in voters:
            seats[device]["answered"] = True
        if device in late:
            seats[device]["late"] = True
    for member in ("shown", "disowned"):
        roll.pop(member, None)
    roll.update(_students=students, _seats=seats)
    publish_names(roll)
