"""Remembers from one lesson to the next which device is whose.

1. A student's own ``devices`` are recognised. A browser is another device at each address of the
   laptop, so each is noted with the address at which she has named herself on it.
2. Only a presenter's page says what that address is. No phone is asked.
3. A device that two students have had is *shared*. It is recognised as nobody's, until one of them
   has been its only user for ``OWN_AFTER`` lessons: it may be a phone that was once lent.

``web/rules/phones.ts`` reads the same.
"""

from __future__ import annotations

from typing import Final

from rules.limits import DEVICES

from people.cards import CARDS_PER_CHANGE
from people.roll import Roll, Seat, Student, Students, copy_students, follow_merges

OWN_AFTER: Final = 4


def has_other_phone(roll: Roll, student_id: str, device_id: str) -> bool:
    """Return whether a student's own phone is known at today's address, and is not this device."""
    if "_address" not in roll:
        return False
    students = roll["_students"]
    entries = [students[key] for key in _list_aliases(students, student_id)]
    own = {
        device: one.get("addresses", {}).get(device)
        for one in entries
        for device in one.get("devices", ())
    }
    return device_id not in own and roll["_address"] in own.values()


def remember_device(roll: Roll, device_id: str, seat: Seat) -> None:
    """Note who has named herself on a device.

    Unless she has proved who she is, it replaces her others at this address, which may be tablets.
    """
    if "_listed" not in roll:
        return
    students, student = copy_students(roll), roll["_students"][seat["student"]]
    aliases = _list_aliases(students, seat["student"])
    users = [key for key, one in students.items() if _has_had(one, device_id)]
    turns = student.get("used", {}).get(device_id, 0) + 1
    is_shared = turns < OWN_AFTER and any(key not in aliases for key in users)
    for key in users:
        forget_device(roll, key, device_id)
        if is_shared:
            _note_use(roll["_students"][key], device_id, 0)
    if seat["by"] != "code":
        here, known = roll.get("_address"), student.get("addresses", {}).copy()
        for device in list(student.get("devices", ())):
            if here is None or known.get(device, here) == here:
                release_device(roll, seat["student"], device)
    devices = list(student.get("devices", ()))
    if is_shared:
        _note_use(student, device_id, turns)
    else:
        devices.append(device_id)
    _put_devices(student, devices[-DEVICES:])
    _note_address(roll, student, device_id)


def note_recognition(roll: Roll, student_id: str, device_id: str) -> None:
    """Give the devices that lack an address today's, if one of them has been recognised.

    A lesson without its list notes none. The laptop is then where it was in that lesson, so the
    phones of the absent students are known here too.
    """
    if "_address" not in roll or device_id in roll["_students"][student_id].get("addresses", ()):
        return
    unplaced = [
        (key, device)
        for key, one in copy_students(roll).items()
        for device in one.get("devices", ())
        if device not in one.get("addresses", ())
    ]
    for key, device in [(student_id, device_id), *unplaced[:CARDS_PER_CHANGE]]:
        _note_address(roll, roll["_students"][key], device)


def note_seated_devices(roll: Roll, seats: dict[str, Seat]) -> None:
    """Note the address or the change of hands of devices that were seated before the list came."""
    students = copy_students(roll).values()
    known = {
        device for one in students for device in (*one.get("devices", ()), *one.get("used", ()))
    }
    for device_id, seat in list(seats.items())[:CARDS_PER_CHANGE]:
        student = roll["_students"][seat["student"]]
        if device_id in student.get("devices", ()):
            _note_address(roll, student, device_id)
        elif device_id in known:
            remember_device(roll, device_id, seat)


def release_device(roll: Roll, student_id: str, device_id: str) -> None:
    """Stop recognising a device as a student's, but remember that she has had it."""
    forget_device(roll, student_id, device_id)
    _note_use(roll["_students"][student_id], device_id, 0)


def forget_device(roll: Roll, student_id: str, device_id: str) -> None:
    """Forget that a student has ever had a device."""
    student = roll["_students"][student_id]
    student.get("used", {}).pop(device_id, None)
    if device_id in student.get("devices", ()):
        _put_devices(student, [one for one in student["devices"] if one != device_id])


def _list_aliases(students: Students, student_id: str) -> list[str]:
    """Return the ids of all entries that count as the same student as this one."""
    counted = follow_merges(students, student_id)
    merged = [key for key, one in students.items() if one.get("into") and key != counted]
    return [counted, *(key for key in merged if follow_merges(students, key) == counted)]


def _has_had(student: Student, device_id: str) -> bool:
    return device_id in student.get("devices", ()) or device_id in student.get("used", ())


def _note_use(student: Student, device_id: str, turns: int) -> None:
    others = [one for one in student.get("used", {}).copy().items() if one[0] != device_id]
    student["used"] = dict([*others, (device_id, turns)][-DEVICES:])


def _put_devices(student: Student, devices: list[str]) -> None:
    student["devices"] = devices
    for device in [one for one in student.get("addresses", ()) if one not in devices]:
        del student["addresses"][device]


def _note_address(roll: Roll, student: Student, device_id: str) -> None:
    is_own = "_address" in roll and device_id in student.get("devices", ())
    if is_own and device_id not in student.get("addresses", ()):
        student.setdefault("addresses", {})[device_id] = roll["_address"]
