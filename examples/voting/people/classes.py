"""The register of classes, and whether the one in progress is still there.

A run has its class's id, and beside it the name, which follows a renaming. No two classes have the
same name, so messages can use names.
"""

from __future__ import annotations

from typing import Any, Final

from rules.limits import IDLE_SECONDS

from ftweb import Refusal
from people import students
from people.roll import SchoolClass, State, get_roll, make_id, normalize_name

NO_CLASS: Final = make_id("")
"""The class of a run that has no name."""
NOTED_SECONDS: Final = 600.0
"""Activity is noted this rarely, so that a vote stays a small change."""


def find_class(state: State, name: str) -> str | None:
    """Return the id of the class that has this name."""
    wanted = normalize_name(name)
    if not wanted:
        return NO_CLASS
    names = {key: normalize_name(one["name"]) for key, one in state["_classes"].items()}
    return next((key for key in names if names[key] == wanted), None)


def register_class(state: State, name: str) -> str:
    """Return the id of the class that has this name, and add it if it is new."""
    class_id = find_class(state, name)
    if class_id is None:
        class_id = make_id(name, {*state["_classes"], NO_CLASS})
        state["_classes"][class_id] = SchoolClass(name=name, edits=[])
    return class_id


def open_class(state: State, name: str) -> SchoolClass:
    """Return a class's entry, which is added if it is new. Refuse a blank name."""
    if not normalize_name(name):
        raise Refusal("bad_name", "Give the class a name.")
    return state["_classes"][register_class(state, name)]


def rename(state: State, class_id: str, name: str) -> None:
    """Give a class and its runs another name, or refuse one that is taken."""
    if find_class(state, name) not in (None, class_id):
        raise Refusal("name_taken", "Another class has that name.")
    state["_classes"][class_id]["name"] = name
    if state["run"]["_class"] == class_id:
        state["run"]["_name"] = name
    archived = [item["about"] for item in state["_archive"].values()]
    for label in [*archived, *state["_paused"].values()]:
        if label["class_id"] == class_id:
            label["name"] = name


def list_runs(state: State, class_id: str) -> dict[str, Any]:
    """Return what labels each paused or archived run of a class, by the run's id."""
    labels = {run_id: item["about"] for run_id, item in state["_archive"].items()}
    labels |= {run["id"]: run for run in state["_paused"].values()}
    return {run_id: one for run_id, one in labels.items() if one["class_id"] == class_id}


def drop_empty_classes(state: State) -> None:
    """Drop the classes that have nothing but a name, such as a mistyped one."""
    used = {state["run"]["_class"], *(run["class_id"] for run in state["_paused"].values())}
    used |= {item["about"]["class_id"] for item in state["_archive"].values()}
    for class_id, entry in list(state["_classes"].items()):
        if class_id not in used and not entry["edits"] and not entry.get("codes_required"):
            del state["_classes"][class_id]


def add_edit(state: State, name: str, sealed: str, *, applied: bool) -> None:
    """Store a sealed edit of a class's list. ``applied`` says that the run in progress has it."""
    edits, listed = open_class(state, name)["edits"], get_roll(state).get("_listed")
    if applied and listed and listed["class"] == find_class(state, name):
        listed["edits"] += listed["edits"] == len(edits)
    edits.append(sealed)


def finish_list(state: State, edits: int, now: float) -> None:
    """Note that the run in progress has its class's whole list, with that many edits."""
    roll = get_roll(state)
    roll.setdefault("cards", {"_of": {}})
    roll["_listed"] = {"class": state["run"]["_class"], "edits": edits, "at": now}


def is_list_outdated(state: State) -> bool:
    """Return whether the class's list has edits that the run in progress has yet to get."""
    listed = get_roll(state).get("_listed")
    entry = listed and state["_classes"].get(listed["class"])
    return bool(listed and entry and listed["edits"] < len(entry["edits"]))


def apply_class(state: State) -> None:
    """File the run in progress under the class that it names, and drop the list of any other."""
    roll, run = get_roll(state), state["run"]
    run["_class"] = register_class(state, run["_name"])
    if "_listed" in roll and roll["_listed"]["class"] != run["_class"]:
        students.drop_list(roll)
    entry = state["_classes"].get(run["_class"])
    if entry and entry.get("codes_required"):
        roll["codes_required"] = True
    else:
        roll.pop("codes_required", None)
    drop_empty_classes(state)


def note_activity(state: State, now: float) -> None:
    """Note that the class is there. A run's date is that of its first name or question."""
    run = state["run"]
    if run["_date"] is None:
        run["_date"] = now
    if now - run.get("_active", run["_date"]) > NOTED_SECONDS:
        run["_active"] = now


def is_idle(state: State, now: float) -> bool:
    """Return whether the class has been quiet for so long that its students have left."""
    run = state["run"]
    last = run.get("_active", run["_date"])
    return bool(state["polls"] and last is not None and now - last > IDLE_SECONDS)


def note_arrival(state: State, device_id: str, now: float) -> bool:
    """Return whether a device comes when the lesson is over, perhaps early for the next class."""
    if state["run"].get("finale") or is_idle(state, now):
        return not any(device_id in poll["_of"] for poll in state["polls"].values())
    note_activity(state, now)
    return False
