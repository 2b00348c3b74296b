"""Seats a device as a student, and moves or parks her answers when she goes on with another.

A student has one device at a time. Her answers move to the next one, which then shows them, only if
the teacher consents or both devices have proved to be hers. Otherwise they are *parked*: they stay
hers, under a key that no device has.
"""

from __future__ import annotations

import ballots
from asking import digest

from people import phones
from people.cards import is_fresh
from people.code_notes import void_code
from people.roll import (
    PARKED,
    Proof,
    Roll,
    Seat,
    State,
    copy_owners,
    copy_seats,
    copy_students,
    follow_merges,
    get_roll,
)


def find_holder(roll: Roll, student_id: str) -> str | None:
    """Return the device that a student is on, unless the teacher has given it to another."""
    owners = copy_owners(roll)
    for device, seat in copy_seats(roll).items():
        if seat["student"] == student_id and "left" not in seat and device not in owners:
            return device
    return None


def is_confirmed(roll: Roll, seat: Seat) -> bool:
    """Return whether somebody has typed this name today, or answered under it."""
    return is_fresh(roll, seat) and (seat["by"] != "device" or seat.get("answered", False))


def is_proven(seat: Seat) -> bool:
    """Return whether a device is certain to have been its student's."""
    return seat["by"] in ("new", "code")


def list_answered(state: State, device_id: str) -> list[str]:
    """Return the ids of the polls that have a ballot of this device."""
    return [poll_id for poll_id, poll in state["polls"].items() if device_id in poll["_of"]]


def take_seat(state: State, device_id: str, student_id: str, by: Proof, *, late: bool) -> None:
    """Seat a device as a student who has no other."""
    roll, seat = get_roll(state), Seat(student=student_id, by=by)
    if "_sitting" in roll:
        seat["sitting"] = roll["_sitting"]
    if by != "device" and list_answered(state, device_id):
        seat["answered"] = True
    if late:
        seat["late"] = True
    roll.setdefault("_seats", {})[device_id] = seat
    student = roll["_students"][student_id]
    if not state["settings"]["moderated"]:
        student.pop("unapproved", None)
    if student["name"] in roll.get("_removed", ()):
        roll["_removed"].remove(student["name"])
    forget_removal(roll, device_id)
    roll.get("claims", {"_of": {}})["_of"].pop(device_id, None)
    roll.get("offers", {"_of": {}})["_of"].pop(device_id, None)
    if by == "device":
        phones.note_recognition(roll, student_id, device_id)
    elif not late:
        phones.remember_device(roll, device_id, seat)


def leave_seat(state: State, device_id: str) -> None:
    """Free a device. What was answered on it, and having been there, stays with its student."""
    roll = get_roll(state)
    seat = roll["_seats"].pop(device_id)
    if seat.get("answered") or not (is_fresh(roll, seat) or seat.get("late")):
        parked = Seat(student=seat["student"], by=seat["by"], left=1)
        if is_fresh(roll, seat) and not is_proven(seat):
            parked["doubted"] = True
        # What counted still does, or she could choose between two answers by changing phones.
        for key, other in copy_seats(roll).items():
            if other["student"] == seat["student"] and "left" in other:
                roll["_seats"][key]["left"] = other["left"] + 1
        roll["_seats"][_park_ballots(state, device_id)] = parked


def withdraw_name(roll: Roll, device_id: str) -> None:
    """Take a device's name, but leave it its ballots. A name that it made up leaves the list."""
    seat = roll.get("_seats", {}).pop(device_id, None)
    drop_hints(roll, device_id)
    if seat and seat["by"] != "device" and is_fresh(roll, seat):  # she has not had it after all
        phones.forget_device(roll, seat["student"], device_id)
    if seat is None or seat["by"] != "new":
        return
    student_id = seat["student"]
    in_use = [
        *(one.get("into") for one in copy_students(roll).values()),
        *(one["student"] for one in copy_seats(roll).values()),
        *copy_owners(roll, parked=True).values(),
    ]
    void_code(roll, student_id)
    if student_id not in in_use:
        del roll["_students"][student_id]


def begin_sitting(state: State) -> None:
    """Make all devices of a reopened run free to change hands. The teacher's corrections hold."""
    roll = get_roll(state)
    if not ((roll["_of"] or roll.get("_seats")) and state["run"]["_name"]):
        return
    roll["_sitting"] = roll.get("_sitting", 0) + 1
    for device_id in copy_owners(roll):
        key, owners = _park_ballots(state, device_id), roll["_amendments"]["owners"]
        owners[key] = owners.pop(device_id)
        if seat := roll.get("_seats", {}).pop(device_id, None):
            roll["_seats"][key] = Seat(student=seat["student"], by=seat["by"], left=1)
    free_deleted_seats(state)


def free_deleted_seats(state: State) -> None:
    """Free the devices that deleted students had before the run was reopened.

    Such a device shows no name, so its next user could not say "Not me".
    """
    roll = get_roll(state)
    if "_sitting" not in roll:
        return
    students = copy_students(roll)
    for device_id, seat in copy_seats(roll).items():
        is_earlier = "left" not in seat and not is_fresh(roll, seat)
        if is_earlier and students[follow_merges(students, seat["student"])].get("deleted"):
            leave_seat(state, device_id)


def fetch_parked_ballot(state: State, student_id: str, device_id: str, poll_id: str) -> None:
    """Move a student's parked ballot in one poll to the device that is about to replace it."""
    poll = state["polls"][poll_id]
    if PARKED not in "".join(poll["_of"]):  # every vote comes here, and a loop would slow a hall
        return
    roll = get_roll(state)
    for key in [one for one in poll["_of"] if one[0] == PARKED]:
        owners, seat = copy_owners(roll, parked=True), roll["_seats"].get(key)
        if owners.get(key, seat and seat["student"]) == owners.get(device_id, student_id):
            ballots.hand_over(poll, key, device_id)


def fetch_parked(state: State, student_id: str, device_id: str) -> None:
    """Move a student's parked answers to a device that has proved to be hers, unless in doubt."""
    roll = get_roll(state)
    owners = copy_owners(roll, parked=True)
    for key, seat in copy_seats(roll).items():
        is_hers = seat["student"] == student_id and key not in owners and "doubted" not in seat
        if is_hers and "left" in seat:
            del roll["_seats"][key]
            move_ballots(state, key, device_id)


def move_ballots(state: State, earlier: str, device_id: str) -> None:
    """Move all ballots of one device to another."""
    for poll in state["polls"].values():
        ballots.hand_over(poll, earlier, device_id)
        digest.renew(poll)


def drop_hints(roll: Roll, device_id: str) -> None:
    """Stop recognising a device."""
    for key, student in copy_students(roll).items():
        if device_id in student.get("devices", ()):
            phones.release_device(roll, key, device_id)


def forget_removal(roll: Roll, device_id: str) -> None:
    """Forget that the teacher has removed a device's name."""
    roll.get("_former", {}).pop(device_id, None)
    roll.get("_answered", {}).pop(device_id, None)
    roll.get("_shut_out", {}).pop(device_id, None)


def _park_ballots(state: State, device_id: str) -> str:
    """Move a device's ballots to a new key, and return that."""
    roll, key = get_roll(state), PARKED + device_id
    while key in roll.get("_seats", {}) or key in copy_owners(roll, parked=True):
        key = PARKED + key
    move_ballots(state, device_id, key)
    return key
