"""How a student gets in: by her name, by her personal code, or on a device that is recognised.

1. A listed name is given at once, unless another device has typed it or answered under it today.
2. The teacher is asked first (claims.py) if the device has answers that are revealed, if the name
   is typed although its student's own phone is known here, or if she has removed that name.
3. A recognised device is only a guess, and can say "Not me" until it answers.
4. No vote takes a student from another device.
"""

from __future__ import annotations

from typing import Final

import runs
import scores
from rules.limits import NAMES
from serving import Answer, Reply, server

from ftweb import Refusal, Source
from people import claims, classes, codes, departure, phones, seats
from people.cards import can_disown, is_fresh, publish_seat
from people.code_notes import note_code_due
from people.matching import fold_name, rate_likeness, split_name
from people.roll import (
    Code,
    Offer,
    Proof,
    Roll,
    State,
    Students,
    copy_owners,
    copy_seats,
    copy_students,
    find_student,
    follow_merges,
    get_roll,
    normalize_name,
)
from people.students import check_name, enrol_student

GUESSES: Final = 5
GUESSERS: Final = 200
"""Wrong codes of one device in a run, and such devices. After that the teacher must consent."""
OFFERED: Final = 4
OFFERS: Final = 10
"""The most names in one offer, and offers to one device. Each shows a part of the list."""


@server.on("set_name")
def set_name(
    source: Source, name: str, run: str | None = None, code: Code | None = None, ask: bool = False
) -> Reply | None:
    """Give a device a name for this run. With ``ask``, a near match is offered instead."""
    # A replayed name has been confirmed, so it stands. Its code is dropped, and she gets a new one.
    if code is not None and not source.replayed:
        raise Refusal(
            "bad_message",
            "Classmates' phones could read a code in set_name. Send it with set_code afterwards.",
        )
    with server.change() as state:
        runs.check_current(state, run)
        roll, typed, device_id = get_roll(state), check_name(name), source.device_id
        _check_nameless(state, device_id)
        if roll.get("codes_required"):
            raise Refusal("code_required", "Type your personal code. Your teacher has it.")
        if len(roll["_of"]) >= NAMES:
            raise Refusal("too_many_names", "This lesson has no room for more names.")
        view = _copy_for_matching(roll)
        student_id = _match_name(view, typed)
        if source.replayed and ask and student_id is None and _find_alike(view, typed):
            # Nobody is there to answer an offer. The presenter's page takes up what is refused.
            raise Refusal("name_taken", "That name is taken.")
        is_in_doubt = ask and (student_id is None or _may_mean_another(view, student_id))
        if is_in_doubt and _offer_names(roll, view, device_id, typed):
            return None
        late = classes.note_arrival(state, device_id, server.accepted_at())
        wanted = view["_students"][student_id]["name"] if student_id else typed
        removed = _find_removed(view, wanted)
        is_known = student_id and phones.has_other_phone(view, student_id, device_id)
        if removed or is_known or claims.has_revealed_answers(state, device_id):
            claims.add_claim(roll, device_id, wanted if student_id else removed or typed)
            return {"waits": True}
        by: Proof = "name" if student_id else "new"
        student_id = student_id or enrol_student(state, view, typed, server.accepted_at())
        claims.drop_claims(roll, roll["_students"][student_id]["name"])
        _replace_holder(state, device_id, student_id, by, late=late)
        if by == "new" and normalize_name(state["run"]["_name"]):
            note_code_due(roll, device_id)
    return None


@server.on("set_code", sealed=True)
def set_code(source: Source, code: Code, run: str | None = None) -> None:
    """Give the student who has just enrolled on this device the code that it has drawn."""
    with server.change() as state:
        runs.check_current(state, run)
        codes.accept_drawn_code(get_roll(state), source.device_id, code)


@server.on("attend")
def attend(source: Source, run: str | None = None, take_over: bool = False) -> Reply | None:
    """Give a recognised device its student's name. Two open pages must not take it in turns."""
    with server.change() as state:
        runs.check_current(state, run)
        roll, device_id = get_roll(state), source.device_id
        if student_id := _recognise(roll, device_id, take_over=take_over):
            late = classes.note_arrival(state, device_id, server.accepted_at())
            if claims.has_revealed_answers(state, device_id):
                claims.add_claim(roll, device_id, roll["_students"][student_id]["name"])
                return {"waits": True}
            _replace_holder(state, device_id, student_id, "device", late=late)
    return None


@server.on("enter_code", sealed=True)
def enter_code(source: Source, code: Answer, run: str | None = None) -> Reply:
    """Come back as the student who has this personal code. A refusal could not count guesses."""
    with server.change() as state:
        runs.check_current(state, run)
        roll, device_id = get_roll(state), source.device_id
        _check_nameless(state, device_id)
        student_id = _match_code(roll, device_id, code)
        if student_id is None:
            return {"accepted": False}
        classes.note_activity(state, server.accepted_at())
        # An edit that the roll still lacks may have replaced this code.
        if claims.has_revealed_answers(state, device_id) or classes.is_list_outdated(state):
            claims.add_claim(roll, device_id, roll["_students"][student_id]["name"])
            return {"accepted": True, "waits": True}
        seats.fetch_parked(state, student_id, device_id)
        if holder := seats.find_holder(roll, student_id):
            _release_holder(state, holder, device_id)
        seats.take_seat(state, device_id, student_id, "code", late=False)
        scores.publish(state)
        codes.apply_notes(roll)
    return {"accepted": True}


@server.on("not_me")
def not_me(source: Source, run: str | None = None) -> None:
    """Say that this device was taken for another student."""
    with server.change() as state:
        runs.check_current(state, run)
        roll, device_id = get_roll(state), source.device_id
        seat, disowned = copy_seats(roll).get(device_id), roll.setdefault("_disowned", {})
        has_card = device_id in roll.get("cards", {"_of": {}})["_of"]
        if (
            not has_card
            or len(disowned) >= NAMES
            or (seat and not can_disown(roll, device_id, seat))
        ):
            raise Refusal("bad_name", "Only your teacher can change your name now.")
        if seat and not is_fresh(roll, seat):
            seats.leave_seat(state, device_id)
        elif seat and seat["by"] != "device":
            disowned[device_id] = roll.get("_sitting", 0)
        seats.withdraw_name(roll, device_id)
        roll.get("claims", {"_of": {}})["_of"].pop(device_id, None)
        scores.publish(state)


def note_vote(state: State, device_id: str, poll_id: str) -> None:
    """Confirm the seat of a device that is about to vote. Its ballot replaces a parked one."""
    roll = get_roll(state)
    student_id = _recognise(roll, device_id, take_over=False)
    if student_id and not claims.has_revealed_answers(state, device_id):
        _replace_holder(state, device_id, student_id, "device", late=False)
    seat = roll.get("_seats", {}).get(device_id)
    if seat is None:
        return
    if not (seat.get("answered") and is_fresh(roll, seat)):
        if not is_fresh(roll, seat):
            seat.update({"sitting": roll["_sitting"], "by": "device"})
        seat["answered"] = True
        if seat.pop("late", None):
            scores.publish(state)
        if card := roll.get("cards", {"_of": {}})["_of"].get(device_id):
            card.pop("canDisown", None)
    seats.fetch_parked_ballot(state, seat["student"], device_id, poll_id)


def _check_nameless(state: State, device_id: str) -> None:
    departure.check_admitted(state, device_id)
    if device_id in get_roll(state)["_of"]:
        raise Refusal("bad_name", "You have a name already.")


def _recognise(roll: Roll, device_id: str, *, take_over: bool) -> str | None:
    """Return the student as whom a nameless device can be seated."""
    card = roll.get("cards", {"_of": {}})["_of"].get(device_id)
    if card is None or device_id in roll["_of"] or roll.get("codes_required"):
        return None
    is_known = device_id in roll["_students"].get(card["id"], {}).get("devices", ())
    return (
        card["id"] if is_known and (take_over or not seats.find_holder(roll, card["id"])) else None
    )


def _copy_for_matching(roll: Roll) -> Roll:
    """Return a plain copy of what decides about a name. It is quicker to read than a draft."""
    view = Roll(_students=copy_students(roll), _seats=copy_seats(roll))
    view["_amendments"] = {"owners": {**copy_owners(roll)}}
    view["_removed"], view["_sitting"] = list(roll.get("_removed", ())), roll.get("_sitting", 0)
    if "_listed" in roll:
        view["_listed"] = roll["_listed"]
    if "_address" in roll:
        view["_address"] = roll["_address"]
    return view


def _match_name(roll: Roll, typed: str) -> str | None:
    """Return the listed student who is meant, if there is no doubt. Refuse a name that is taken."""
    students = copy_students(roll)
    exact = find_student(students, typed)
    if exact and not _is_free(roll, students, exact):
        raise Refusal("name_taken", "That name is taken.")
    if exact:
        return exact
    alike = _find_alike(roll, typed)
    return alike if alike and _is_free(roll, students, alike) else None


def _find_alike(roll: Roll, typed: str) -> str | None:
    """Return the one listed student whose name this is in another spelling, taken or not."""
    if "_listed" not in roll:
        return None
    students = roll["_students"]
    alike = [key for key, one in students.items() if fold_name(one["name"]) == fold_name(typed)]
    is_clear = len({follow_merges(students, key) for key in alike}) == 1
    return alike[0] if is_clear else None


def _find_removed(roll: Roll, name: str) -> str | None:
    """Return a name as it was spelt when the teacher removed it, if she has."""
    wanted = normalize_name(name)
    return next((one for one in roll.get("_removed", ()) if normalize_name(one) == wanted), None)


def _may_mean_another(roll: Roll, student_id: str) -> bool:
    """Return whether a listed name is part of another's who may yet come: "Max", "Max Keller"."""
    students = roll["_students"]
    words, counted = (
        set(split_name(students[student_id]["name"])),
        follow_merges(students, student_id),
    )
    longer = [key for key, one in students.items() if words < set(split_name(one["name"]))]
    return any(
        follow_merges(students, key) != counted and _is_free(roll, students, key) for key in longer
    )


def _is_free(roll: Roll, students: Students, student_id: str) -> bool:
    counted = follow_merges(students, student_id)
    return not students[counted].get("deleted") and counted not in _list_confirmed(roll, students)


def _list_confirmed(roll: Roll, students: Students) -> set[str]:
    """Return the students who are certain to be on a device."""
    owners = copy_owners(roll)
    held = [
        seat["student"]
        for device, seat in copy_seats(roll).items()
        if "left" not in seat and device not in owners
        if seats.is_confirmed(roll, seat)
    ]
    return {follow_merges(students, key) for key in [*held, *owners.values()] if key in students}


def _offer_names(roll: Roll, view: Roll, device_id: str, typed: str) -> bool:
    """Offer a device the listed names that are close to what it typed. Return if there are any."""
    offers = roll.get("offers", {"_of": {}})["_of"]
    tries = offers[device_id]["tries"] if device_id in offers else 0
    if "_listed" not in roll or tries >= OFFERS or len(offers) >= NAMES:
        return False
    students = view["_students"]
    today = [seat for seat in view["_seats"].values() if is_fresh(roll, seat)]
    new = {seat["student"] for seat in today if seat["by"] == "new"}
    confirmed = _list_confirmed(view, students)
    ranked: list[tuple[bool, float, str]] = []
    for key, student in students.items():
        counted = students[counted_id := follow_merges(students, key)]
        # While a class types its list for the first time, "Anna K" is no misspelt "Anna".
        is_unlikely = key in new and fold_name(student["name"]) != fold_name(typed)
        if is_unlikely or counted.get("deleted") or counted.get("unapproved"):
            continue
        if rating := rate_likeness(typed, student["name"]):
            ranked.append((counted_id in confirmed, -rating, counted["name"]))
    names = list(dict.fromkeys(name for *_, name in sorted(ranked)))[:OFFERED]
    if names:
        offer = Offer(typed=typed, names=names, tries=tries + 1)
        roll.setdefault("offers", {"_of": {}})["_of"][device_id] = offer
    return bool(names)


def _replace_holder(
    state: State, device_id: str, student_id: str, by: Proof, *, late: bool
) -> None:
    """Seat a device without moving any answer to it."""
    roll = get_roll(state)
    if holder := by != "new" and seats.find_holder(roll, student_id):
        late = late and roll["_seats"][holder].get("late", False)
        seats.leave_seat(state, holder)
    was_seated = device_id in roll.get("_seats", {})
    hinted = list(roll["_students"][student_id].get("devices", ()))
    seats.take_seat(state, device_id, student_id, by, late=late)
    if holder and seats.list_answered(
        state, device_id
    ):  # she has chosen this one, with its answers
        roll["_seats"][device_id]["answered"] = True
    revealed = scores.revealed(state)
    has_points = by != "new" or any(device_id in poll["_of"] for poll in revealed)
    if holder or was_seated or (revealed and has_points):
        scores.publish(state)
    else:
        publish_seat(roll, device_id, hinted)


def _match_code(roll: Roll, device_id: str, code: str) -> str | None:
    """Return the student who has this code, or count a wrong guess."""
    guesses = roll.get("_guesses", {})
    if guesses.get(device_id, 0) >= GUESSES or len(guesses) >= GUESSERS:
        raise Refusal("too_many_guesses", "Too many wrong codes. Type your name instead.")
    if student_id := codes.find_owner(roll, code):
        return student_id
    roll.setdefault("_guesses", {})[device_id] = guesses.get(device_id, 0) + 1
    return None


def _release_holder(state: State, holder: str, device_id: str) -> None:
    """Free a student's device for the one that has her code. It gets only answers that are hers."""
    roll = get_roll(state)
    seat = roll["_seats"][holder].copy()
    if seats.is_proven(seat) and seat.get("answered"):
        del roll["_seats"][holder]
        seats.move_ballots(state, holder, device_id)
    else:
        seats.leave_seat(state, holder)
    if seat["by"] == "name":
        seats.drop_hints(roll, holder)
