"""Stores the personal codes of a run apart from all that a hosting phone needs.

1. Only two members of the roll have codes: ``_codes`` by student, and ``codes`` for the new student
   who is shown hers. Only the functions here touch them.
2. A phone that hosts has neither member. So a handler that it must be able to run only notes what
   is to happen (``people/code_notes.py``). :func:`apply_notes` does it later.
3. Messages, lists and term files have a student's code in her entry. ``web/rules/codes.ts`` puts it
   there when the page reads a run.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping
from typing import Any

from people.roll import Roll, copy_seats, copy_students


def copy_codes(roll: Roll) -> dict[str, str]:
    """Return the codes that work, by student."""
    void = roll.get("_void_codes", {}).copy()
    return {key: code for key, code in roll.get("_codes", {}).copy().items() if key not in void}


def put_codes(roll: Roll, codes: Mapping[str, str]) -> None:
    """Give students of the roll these codes, in place of their earlier ones."""
    _drop_void_codes(roll)
    if codes:
        roll.setdefault("_codes", {}).update(codes)
    apply_notes(roll)


def apply_notes(roll: Roll) -> None:
    """Delete the codes that are void, and give each device the code that it is to show."""
    _drop_void_codes(roll)
    codes, seats = copy_codes(roll), copy_seats(roll)
    wanted = {
        device: codes[seats[device]["student"]]
        for device, status in roll.get("code_status", {"_of": {}})["_of"].copy().items()
        if status == "shown" and device in seats and seats[device]["student"] in codes
    }
    before = roll.get("codes", {"_of": {}})["_of"].copy()
    for device in [one for one in before if one not in wanted]:
        del roll["codes"]["_of"][device]
    if changed := {device: code for device, code in wanted.items() if before.get(device) != code}:
        roll.setdefault("codes", {"_of": {}})["_of"].update(changed)


def accept_drawn_code(roll: Roll, device_id: str, code: str) -> None:
    """Give a new student the code that her phone has drawn, if one is due, and show her hers.

    She gets none if a classmate has that one. A second try would be a guess that nobody counts.
    """
    statuses, added = roll.get("code_status", {"_of": {}})["_of"], {}
    if statuses.get(device_id) == "due":
        codes, student_id = copy_codes(roll), roll["_seats"][device_id]["student"]
        if student_id not in codes and code not in codes.values():
            added[student_id] = code
        if added or student_id in codes:
            statuses[device_id] = "shown"
        else:
            del statuses[device_id]
    put_codes(roll, added)


def find_owner(roll: Roll, typed: str) -> str | None:
    """Return the id of the student whose code has been typed, in any case and script of digits."""
    signs = re.sub(r"[\W_]", "", unicodedata.normalize("NFKC", typed)).upper()
    wanted = "".join(str(unicodedata.digit(one, one)) for one in signs)
    students = copy_students(roll)
    owners = (key for key, code in copy_codes(roll).items() if code == wanted and key in students)
    return next((key for key in owners if not students[key].get("deleted")), None)


def move_codes(roll: Roll, ids: Mapping[str, str]) -> None:
    """Let the codes follow their students to other ids."""
    _drop_void_codes(roll)
    if codes := copy_codes(roll):
        roll["_codes"] = {ids.get(key, key): code for key, code in codes.items()}


def drop_codes(roll: Roll) -> None:
    """Delete all codes of a roll."""
    roll.pop("_codes", None)
    roll.pop("_void_codes", None)
    stop_showing(roll)


def stop_showing(roll: Roll) -> None:
    """Take the codes off all devices. On any later day, another pupil may hold them."""
    roll.pop("codes", None)
    roll.pop("code_status", None)


def extract_codes(roll: Any) -> dict[str, str]:
    """Take the codes out of the entries and cards of a plain roll. Return them by student.

    The roll may be a part of one, as a message has it, and of any form.
    """
    for card in _list_entries(roll, "cards", "_of").values():
        card.pop("code", None)
    students = _list_entries(roll, "_students")
    return {key: one.pop("code") for key, one in students.items() if "code" in one}


def _list_entries(value: Any, *path: str) -> dict[str, dict[str, Any]]:
    for step in path:
        value = value.get(step) if isinstance(value, dict) else None
    entries = value if isinstance(value, dict) else {}
    return {key: one for key, one in entries.items() if isinstance(one, dict)}


def _drop_void_codes(roll: Roll) -> None:
    for student_id in roll.pop("_void_codes", {}):
        roll.get("_codes", {}).pop(student_id, None)
