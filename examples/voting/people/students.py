"""Changes to the list of the class in progress."""

from __future__ import annotations

from questions import clean
from rules.limits import NAME_CHARS, NAMES

from ftweb import Refusal
from people import codes
from people.cards import list_newcomers
from people.code_notes import hide_codes, void_code
from people.roll import (
    Roll,
    State,
    Student,
    Students,
    copy_seats,
    copy_students,
    find_student,
    follow_merges,
    get_roll,
    make_id,
    normalize_name,
)


def check_name(name: str) -> str:
    """Return a name as it is stored, or refuse it."""
    wanted = clean(name, NAME_CHARS)
    if wanted is None:
        raise Refusal("bad_name", f"Write a name of up to {NAME_CHARS} characters.")
    return wanted


def add_student(roll: Roll, student: Student) -> str:
    """Add a student whom the list lacks, and return her id."""
    students = copy_students(roll)
    student_id = make_id(student["name"], students)
    _check_size(students | {student_id: student})
    roll.setdefault("_students", {})[student_id] = student
    return student_id


def enrol_student(state: State, view: Roll, name: str, now: float) -> str:
    """Add a student who has typed a name that the list lacks. Return her id.

    ``view`` is the roll, or a copy that is quicker to read.
    """
    student = Student(name=name)
    if state["settings"]["moderated"]:
        student["unapproved"] = True
    if "_listed" in view and _has_listed_students(view):
        student["unlisted"] = True
    if "_listed" in view:  # until then she may be one of the class whom the list is yet to bring
        student["enrolled"] = state["run"]["_date"] or now
    return add_student(get_roll(state), student)


def _has_listed_students(roll: Roll) -> bool:
    new = {seat["student"] for seat in copy_seats(roll).values() if seat["by"] == "new"}
    return any(
        key not in new and not one.get("deleted") for key, one in copy_students(roll).items()
    )


def put_students(roll: Roll, changes: Students) -> None:
    """Add students to the list, or change some of their members."""
    before, students = copy_students(roll), roll.setdefault("_students", {})
    for key, change in changes.items():
        student = before.get(key, Student(name="")) | change
        student.pop("code", None)
        name = change.get("name") or before.get(key, {}).get("name", "")
        student["name"] = check_name(name) if name or not student.get("deleted") else ""
        students[key] = student
        if "devices" in change:
            roll.setdefault("cards", {"_of": {}})
    _reseat_early_arrivals(roll, before, changes)
    hide_codes(roll, set(list_newcomers(roll)))
    codes.put_codes(roll, {key: one["code"] for key, one in changes.items() if "code" in one})
    after = copy_students(roll)
    renamed = {one["name"]: after[key]["name"] for key, one in before.items() if key in after}
    claims = roll.get("claims", {"_of": {}})["_of"]
    claims.update({device: renamed.get(name, name) for device, name in claims.copy().items()})
    _check_size(after)
    _check_unique([one["name"] for one in after.values() if one["name"]])
    for key in changes.keys() & after.keys():
        follow_merges(after, key)


def _reseat_early_arrivals(roll: Roll, before: Students, changes: Students) -> None:
    """Give whoever typed a listed name before the list came that entry, but not its code."""
    added = {key: one for key, one in changes.items() if key not in before and "name" in one}
    known = codes.copy_codes(roll)
    for device, seat in copy_seats(roll).items():
        own, change = before[seat["student"]], changes.get(seat["student"], {})
        if "_listed" not in roll and not change and (listed := find_student(added, own["name"])):
            roll["_students"].pop(seat["student"], None)
            void_code(roll, seat["student"])
            roll["_seats"][device].update({"student": listed, "by": "name"})
        elif seat["by"] == "new" and change.get("code") not in (None, known.get(seat["student"])):
            roll["_seats"][device]["by"] = "name"


def drop_list(roll: Roll) -> None:
    """Keep only the names of those who came, since the run turns out to be another class's."""
    students, seats = copy_students(roll), copy_seats(roll)
    amendments = roll.get("_amendments", {})
    owners, marks = amendments.get("owners", {}).copy(), amendments.get("marks", {}).copy()
    needed = [*(seat["student"] for seat in seats.values()), *owners.values(), *marks]
    left: Students = {}
    ids: dict[str, str] = {}
    for key in filter(None, needed):
        if key in students:
            student = students[follow_merges(students, key)]
            ids[key] = make_id(student["name"])
            left[ids[key]] = Student(name=student["name"])
            if student.get("deleted"):
                left[ids[key]]["deleted"] = True
            if student.get("unapproved"):
                left[ids[key]]["unapproved"] = True
    roll["_students"] = left
    for device, seat in seats.items():
        roll["_seats"][device]["student"] = ids[seat["student"]]
    if owners:
        amendments["owners"] = {device: ids[key] for device, key in owners.items() if key in ids}
    if marks:
        amendments["marks"] = {ids[key]: mark for key, mark in marks.items() if key in ids}
    times = roll.get("_changed", {})
    for key in [one for one in times if one.startswith("marks ")]:
        time = times.pop(key)
        if student_id := ids.get(key.removeprefix("marks ")):
            times[f"marks {student_id}"] = time
    codes.drop_codes(roll)
    roll.pop("_listed", None)
    roll.pop("cards", None)
    roll.pop("offers", None)


def _check_size(students: Students) -> None:
    if sum(not one.get("deleted") for one in students.values()) > NAMES:
        raise Refusal("too_many_names", f"A class has up to {NAMES} students.")


def _check_unique(names: list[str]) -> None:
    # The message has no name, since replies outlast the class on phones that stand by.
    if len(set(map(normalize_name, names))) < len(names):
        raise Refusal("name_taken", "Two students would have the same name.")
