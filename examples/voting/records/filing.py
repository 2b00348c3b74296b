"""The teacher's messages about classes, their lists, and the runs that are filed under them."""

from __future__ import annotations

from typing import Any, cast

import runs
import scores
from editing import versions
from people import claims, classes, departure, students
from people.roll import Amendments, Id, Roll, ShortId, State, Student, get_roll, normalize_name
from questions import Sealed
from serving import Title, server

from ftweb import Refusal


@server.on("put_students", presenter=True, sealed=True)
@server.on("automatic:put_students", presenter=True, sealed=True)
def put_students(
    run: str, changes: dict[Id, Student], sealed: Sealed | None = None, edits: int | None = None
) -> None:
    """Change the list of the class in progress. The last part of a whole list has ``edits``."""
    runs.make_room(server)
    with server.change() as state:
        runs.check_current(state, run)
        students.put_students(get_roll(state), changes)
        if sealed is not None:
            classes.add_edit(state, state["run"]["_name"], sealed, applied=True)
        if edits is not None:
            is_first = "_listed" not in get_roll(state)
            classes.finish_list(state, edits, server.accepted_at())
            if is_first:
                claims.check_early_arrivals(state)
                departure.admit_all(state)
        scores.publish(state)


@server.on("set_address", presenter=True)
@server.on("automatic:set_address", presenter=True)
def set_address(run: str, address: ShortId) -> None:
    """Say at which address phones join the class in progress."""
    with server.change() as state:
        runs.check_current(state, run)
        get_roll(state)["_address"] = address


@server.on("edit_class", presenter=True, sealed=True)
def edit_class(name: Title, sealed: Sealed) -> None:
    """Store a sealed change to the list of a class that is not in progress."""
    runs.check_room(server)
    with server.change() as state:
        classes.add_edit(state, name, sealed, applied=False)


@server.on("rename_class", presenter=True, sealed=True)
def rename_class(name: Title, to: Title) -> None:
    """Give a class another name. Its students, lessons and marks stay as they are."""
    with server.change() as state:
        classes.drop_empty_classes(state)
        entry, class_id = classes.open_class(state, name), classes.find_class(state, name)
        if not normalize_name(to):
            raise Refusal("bad_name", "Give the class a name.")
        classes.rename(state, str(class_id), to)
        versions.stamp(entry, "changed_at", server.accepted_at())


@server.on("require_codes", presenter=True, sealed=True)
def require_codes(name: Title, on: bool) -> None:
    """Say whether a class's students get in only with their personal codes."""
    with server.change() as state:
        entry = classes.open_class(state, name)
        entry["codes_required"] = on
        versions.stamp(entry, "changed_at", server.accepted_at())
        classes.apply_class(state)
        scores.publish(state)


@server.on("delete_class", presenter=True, sealed=True)
def delete_class(name: Title) -> None:
    """Delete a class that is not in progress, with its list and all its results."""
    with server.change() as state:
        class_id = classes.find_class(state, name)
        if state["run"]["_class"] == class_id:
            raise Refusal("bad_run", "This class is in progress: end it first.")
        if class_id is not None:
            for run_id in classes.list_runs(state, class_id):
                runs.delete(state, run_id)
            state["_classes"].pop(class_id, None)
            versions.note_deletion(state, class_id)


@server.on("rename_run", presenter=True, sealed=True)
def rename_run(name: Title, run_id: str | None = None, sealed: Sealed | None = None) -> None:
    """File a run under a class. ``sealed`` says who an archived run's students are there."""
    with server.change() as state:
        if run_id in (None, state["run"]["id"]):
            state["run"]["_name"] = name
            if state["polls"]:
                _stamp_filing(get_roll(state))
            classes.apply_class(state)
            scores.publish(state)
            return
        label = _find_paused(state, run_id) or runs.about_archived(state, str(run_id))
        class_id = classes.register_class(state, name)
        if class_id != label["class_id"]:
            label["refiled"] = True  # so its name does not say whose phones were let in
            if "names" in label:
                _stamp_filing(label["names"])
        label.update(name=name, class_id=class_id)
        if sealed is not None:
            runs.about_archived(state, str(run_id)).setdefault("amendments", []).append(sealed)
        classes.drop_empty_classes(state)


@server.on("amend_run", presenter=True, sealed=True)
def amend_run(
    run_id: str, amendments: Amendments | None = None, sealed: Sealed | None = None
) -> None:
    """Store the teacher's corrections: in a run's roll, or sealed beside it once it is archived."""
    runs.check_room(server)
    with server.change() as state:
        paused = _find_paused(state, run_id)
        if run_id != state["run"]["id"] and paused is None:
            about = runs.about_archived(state, run_id)
            if sealed is None:
                raise Refusal("bad_run", "This class has ended meanwhile. Try again.")
            about.setdefault("amendments", []).append(sealed)
        elif amendments is None:
            raise Refusal("bad_run", "This class has been reopened meanwhile. Try again.")
        else:
            _apply_amendments(paused["names"] if paused else get_roll(state), amendments)
            scores.publish(state)


@server.on("correct_run", presenter=True)
def correct_run(run_id: str, poll_id: Title, sealed: Sealed) -> None:
    """Keep a correction beside an archived run. It is sealed, since it has a right answer."""
    runs.check_room(server)
    with server.change() as state:
        about = runs.about_archived(state, run_id)
        about.setdefault("corrections", {})[poll_id] = sealed
        versions.stamp(about.setdefault("corrected_at", {}), poll_id, server.accepted_at())


def _stamp_filing(roll: Roll) -> None:
    versions.stamp(roll.setdefault("_changed", {}), "class", server.accepted_at())


def _find_paused(state: State, run_id: str | None) -> Any:
    return next((run for run in state["_paused"].values() if run["id"] == run_id), None)


def _apply_amendments(roll: Roll, amendments: Amendments) -> None:
    stored, times = roll.setdefault("_amendments", {}), roll.setdefault("_changed", {})
    for kind, changes in cast("dict[str, dict[str, object]]", amendments).items():
        for key in changes:
            versions.stamp(times, f"{kind} {key}", server.accepted_at())
    if "owners" in amendments:
        _merge(stored.setdefault("owners", {}), amendments["owners"])
    if "marks" in amendments:
        _merge(stored.setdefault("marks", {}), amendments["marks"])
    if "rounds" in amendments:
        _merge(stored.setdefault("rounds", {}), amendments["rounds"])
    if "answers" in amendments:
        _merge(stored.setdefault("answers", {}), amendments["answers"])


def _merge[Value](stored: dict[str, Value], changes: dict[str, Value]) -> None:
    for key, value in changes.items():
        if value is None:
            stored.pop(key, None)
        else:
            stored[key] = value
