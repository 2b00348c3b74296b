"""Tells each phone who it is taken for. All of that follows from the roll."""

from __future__ import annotations

from typing import Final

from people.code_notes import hide_codes
from people.roll import (
    Card,
    Roll,
    Seat,
    Students,
    copy_owners,
    copy_seats,
    copy_students,
    follow_merges,
)

CARDS_PER_CHANGE: Final = 300
"""More might not fit into one state change. The rest follows with the next reveal."""


def publish_names(roll: Roll) -> None:
    """Bring the phones' names and cards up to date."""
    students, owners = copy_students(roll), copy_owners(roll)
    seats = {device: seat for device, seat in copy_seats(roll).items() if "left" not in seat}
    owners = {device: key for device, key in owners.items() if key in students}
    names = _look_up_names(students, {one: seats[one]["student"] for one in seats} | owners)
    _update(roll["_of"], names, len(names))
    _withdraw_earlier_answers(roll)
    if "code_status" in roll:
        hide_codes(roll, set(list_newcomers(roll)))
    if "cards" not in roll:
        return
    hints = {
        device: key
        for key, student in students.items()
        for device in student.get("devices", ())
        if not roll.get("codes_required") and device not in seats and device not in owners
    }
    cards = {
        device: _make_card(roll, device, seat, names[device], students)
        for device, seat in reversed(seats.items())
        if device in names and device not in owners
    }
    for device, name in _look_up_names(students, hints).items():
        cards[device] = Card(id=hints[device], name=name, canDisown=True)
    _update(roll["cards"]["_of"], cards, CARDS_PER_CHANGE)


def publish_seat(roll: Roll, device_id: str, hinted: list[str]) -> None:
    """Publish one new seat, which is quicker in a lecture hall.

    ``hinted`` has the devices that were recognised as its student before it was taken.
    """
    students, seat = roll["_students"], roll["_seats"][device_id]
    name = roll["_of"][device_id] = students[follow_merges(students, seat["student"])]["name"]
    if "cards" in roll:
        cards = roll["cards"]["_of"]
        for other in hinted:
            if (
                other not in students[seat["student"]].get("devices", ())
                and other not in roll["_of"]
            ):
                cards.pop(other, None)
        cards[device_id] = _make_card(roll, device_id, seat, name, students)


def is_fresh(roll: Roll, seat: Seat) -> bool:
    """Return whether a seat was taken or used since the run was last reopened."""
    return seat.get("sitting", 0) == roll.get("_sitting", 0)


def can_disown(roll: Roll, device_id: str, seat: Seat) -> bool:
    """Return whether a device may still say that it is somebody else.

    A name that it has typed can be taken back only once, or a prankster could put one name after
    another on the projector.
    """
    if not is_fresh(roll, seat):
        return True
    has_retyped = roll.get("_disowned", {}).get(device_id) == roll.get("_sitting", 0)
    return not seat.get("answered") and (seat["by"] == "device" or not has_retyped)


def list_newcomers(roll: Roll) -> list[str]:
    """Return the devices on which a student has enrolled in this sitting, and is still seated."""
    owners, sitting = copy_owners(roll), roll.get("_sitting", 0)
    return [
        device
        for device, seat in copy_seats(roll).items()
        if seat["by"] == "new" and seat.get("sitting", 0) == sitting
        if "left" not in seat and device not in owners
    ]


def list_proven_students(roll: Roll) -> dict[str, str]:
    """Return by device the student whose earlier answers it may show. A typed name is no proof."""
    students, owners = copy_students(roll), copy_owners(roll)
    proven = {
        device: follow_merges(students, seat["student"])
        for device, seat in copy_seats(roll).items()
        if seat["by"] in ("code", "device") and "left" not in seat and device not in owners
    }
    return {device: key for device, key in proven.items() if not students[key].get("deleted")}


def _withdraw_earlier_answers(roll: Roll) -> None:
    """Take a student's earlier answers from each device that is no longer hers."""
    if "earlier" not in roll or "answers" not in roll["earlier"]:
        return
    answers, proven = roll["earlier"]["answers"], list_proven_students(roll)
    for device, student_id in answers["_students"].copy().items():
        if proven.get(device) != student_id:
            del answers["_of"][device], answers["_students"][device]


def _make_card(roll: Roll, device_id: str, seat: Seat, name: str, students: Students) -> Card:
    card, student = Card(id=seat["student"], name=name), students[seat["student"]]
    if seat["by"] == "new" and student.get("unlisted") and not student.get("into"):
        card["unlisted"] = True
    if "earlier" in roll and (
        work := roll["earlier"]["_work"].get(follow_merges(students, card["id"]))
    ):
        card["earlier"] = work.copy()
    if can_disown(roll, device_id, seat):
        card["canDisown"] = True
    return card


def _look_up_names(students: Students, ids: dict[str, str]) -> dict[str, str]:
    """Return the name under which each device counts. A deleted student's device has none."""
    counted = {device: students[follow_merges(students, key)] for device, key in ids.items()}
    return {device: one["name"] for device, one in counted.items() if not one.get("deleted")}


def _update[Value](published: dict[str, Value], wanted: dict[str, Value], most: int) -> None:
    """Write only what differs, since each write goes to every replica."""
    before = published.copy()
    for device in [one for one in before if one not in wanted][: max(most, CARDS_PER_CHANGE)]:
        del published[device]
    for device in [one for one in wanted if before.get(one) != wanted[one]][:most]:
        published[device] = wanted[device]
