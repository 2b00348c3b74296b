"""What the teacher decides about names: approving one, removing one, and who gets a disputed one.

A device can *claim* a name that another has. If the teacher agrees, it gets the name and the
ballots. But the name may have been taken by another student, who keeps their own ballots.

Wherever a name could be a theft, asking for it makes a claim too. The device can answer meanwhile.
"""

from __future__ import annotations

import runs
import scores
from rules.limits import NAMES
from serving import server

from ftweb import Refusal, Source
from people import departure, phones, seats
from people.cards import is_fresh
from people.code_notes import note_code_due, void_code
from people.matching import fold_name
from people.roll import (
    Proof,
    Roll,
    State,
    copy_seats,
    copy_students,
    find_student,
    get_roll,
    normalize_name,
)
from people.students import check_name, enrol_student


@server.on("approve_name", presenter=True)
def approve_name(device_id: str) -> None:
    """Let the class see a name that waits for approval."""
    with server.change() as state:
        roll = get_roll(state)
        seat = roll.get("_seats", {}).get(device_id)
        if seat and roll["_students"][seat["student"]].pop("unapproved", None):
            scores.publish(state)


@server.on("remove_name", presenter=True)
def remove_name(device_id: str, shut_out: bool = False) -> None:
    """Take a name away. The student is asked for another, and keeps the points.

    The answers of a device that is ``shut_out`` of the class go to no other.
    """
    with server.change() as state:
        roll = get_roll(state)
        roll.get("_amendments", {}).get("owners", {}).pop(device_id, None)
        seat = roll.get("_seats", {}).get(device_id)
        if seat and "left" not in seat:
            name = roll["_students"][seat["student"]]["name"]
            seats.withdraw_name(roll, device_id)
            roll.setdefault("_removed", []).append(name)
            roll.setdefault("_former", {})[device_id] = name
            roll.setdefault("_answered", {})[device_id] = seats.list_answered(state, device_id)
        if shut_out:
            roll.setdefault("_shut_out", {})[device_id] = True
            _get_claims(roll).pop(device_id, None)
        scores.publish(state)


@server.on("claim_name")
def claim_name(source: Source, name: str, run: str | None = None) -> None:
    """Ask the teacher for a name that another device has, or had."""
    with server.change() as state:
        runs.check_current(state, run)
        departure.check_admitted(state, source.device_id)
        roll = get_roll(state)
        spelled = _find_spelling(roll, check_name(name))
        if spelled is None or roll["_of"].get(source.device_id) == spelled:
            raise Refusal("bad_name", "No other device has that name.")
        add_claim(roll, source.device_id, spelled)


@server.on("answer_claim", presenter=True)
def answer_claim(device_id: str, name: str, allow: bool, ballots: bool = True) -> None:
    """Decide a claim. It is named, so that nobody can swap it just before the click."""
    with server.change() as state:
        if _get_claims(get_roll(state)).pop(device_id, None) != name:
            raise Refusal("bad_name", "That device is not asking for this name any more.")
        if allow:
            _grant_name(state, device_id, name, with_ballots=ballots)
            scores.publish(state)


def add_claim(roll: Roll, device_id: str, name: str) -> None:
    """Put a device's request for a name before the teacher."""
    claims = roll.setdefault("claims", {"_of": {}})["_of"]
    if len(claims) >= NAMES:
        raise Refusal("too_many_names", "Too many students are waiting for a name.")
    claims[device_id] = name
    roll.get("offers", {"_of": {}})["_of"].pop(device_id, None)


def has_revealed_answers(state: State, device_id: str) -> bool:
    """Return whether a device has answered a question whose solution has been shown since.

    With a name, a student could answer in four windows, and keep the one that was right.
    """
    return any(
        poll["named"] and device_id in poll["_of"] and not poll.get("practice")
        for poll in state["polls"].values()
        if "right" in poll or "_revealed_at" in poll or "explanation" in poll
    )


def check_early_arrivals(state: State) -> None:
    """Make a claim of each name that was typed before the list came, and would now need one."""
    roll = get_roll(state)
    if "_address" not in roll:
        return
    students = copy_students(roll)
    view = Roll(_students=students, _address=roll["_address"])  # quicker to read than a draft
    typed = {
        device_id: seat
        for device_id, seat in copy_seats(roll).items()
        if seat["by"] in ("name", "new") and "left" not in seat and is_fresh(roll, seat)
    }
    for device_id, seat in list(typed.items()):
        if phones.has_other_phone(view, seat["student"], device_id):
            del roll["_seats"][device_id], typed[device_id]
            add_claim(roll, device_id, students[seat["student"]]["name"])
    phones.note_seated_devices(roll, typed)


def drop_claims(roll: Roll, name: str) -> None:
    """Drop the claims to a name that a newcomer has taken. They meant an earlier holder."""
    claims = _get_claims(roll)
    for claimant, claimed in claims.copy().items():
        if normalize_name(claimed) == normalize_name(name):
            del claims[claimant]


def _find_spelling(roll: Roll, typed: str) -> str | None:
    """Return the known name that is meant. One on a list matches in any order, too."""
    known = [*(one["name"] for one in copy_students(roll).values()), *roll.get("_removed", ())]
    exact = next((one for one in known if normalize_name(one) == normalize_name(typed)), None)
    if exact or "_listed" not in roll:
        return exact
    alike = {one for one in known if one and fold_name(one) == fold_name(typed)}
    return alike.pop() if len(alike) == 1 else None


def _grant_name(state: State, device_id: str, name: str, *, with_ballots: bool) -> None:
    roll = get_roll(state)
    own = roll.get("_seats", {}).get(device_id)
    if own and not is_fresh(roll, own):
        seats.leave_seat(state, device_id)
    student_id = find_student(copy_students(roll), name)
    holder = student_id and seats.find_holder(roll, student_id)
    former = [
        device
        for device, held in roll.get("_former", {}).items()
        if held == name and device not in roll.get("_shut_out", ())
    ]
    earlier_devices = [*([holder] if holder and holder != device_id else []), *former]
    same = [one for one in earlier_devices if with_ballots and _is_same(state, one, device_id)]
    if student_id and with_ballots:
        seats.fetch_parked(state, student_id, device_id)
    for earlier in earlier_devices:
        if earlier in same:
            seats.move_ballots(state, earlier, device_id)
        seat = roll.get("_seats", {}).pop(earlier, None)
        if seat and seat["by"] == "new" and earlier not in same:
            void_code(roll, seat["student"])
        if seat:
            seats.drop_hints(roll, earlier)
        if seat and earlier not in same:
            phones.forget_device(roll, seat["student"], earlier)
        seats.forget_removal(roll, earlier)
    if holder != device_id:
        seats.withdraw_name(roll, device_id)
    roll.get("_amendments", {}).get("owners", {}).pop(device_id, None)
    by: Proof = "code" if student_id else "new"
    student_id = student_id or enrol_student(state, roll, name, server.accepted_at())
    student = roll["_students"][student_id]
    student.update({"deleted": False, "unapproved": False})
    if not with_ballots:  # whoever had typed her name may have done so in an earlier lesson
        for other in list(student.get("devices", ())):
            phones.forget_device(roll, student_id, other)
    seats.take_seat(state, device_id, student_id, by, late=False)
    if by == "new" and normalize_name(state["run"]["_name"]):
        note_code_due(roll, device_id)


def _is_same(state: State, earlier: str, device_id: str) -> bool:
    """Return whether a claimant may be the one who has used the name on the earlier device."""
    roll, answered = get_roll(state), seats.list_answered(state, earlier)
    polls = [state["polls"][poll_id] for poll_id in answered]
    both = sum(
        poll["named"] and poll["kind"] != "questions" and device_id in poll["_of"] for poll in polls
    )
    if earlier in roll.get("_seats", {}):
        # Somebody who changes browser may answer the open question twice, but no second one.
        return earlier not in roll.get("_former", {}) and both <= 1
    # The presenter has removed the name, so any sign that its device is still in use decides.
    since = set(answered) - set(roll.get("_answered", {}).get(earlier, answered))
    return not (both or since or earlier in _get_claims(roll))


def _get_claims(roll: Roll) -> dict[str, str]:
    return roll.get("claims", {"_of": {}})["_of"]
