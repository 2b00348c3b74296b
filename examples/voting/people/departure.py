"""Keeps the phones of a class that has ended out of the run that follows it.

They stay connected until the next class has its join code. Meanwhile that class's students may
already type their names, so the run knows the earlier devices, and gives those none. That ends
when it gets its list, by when the teacher has chosen who stays, or when she asks a question.

It has only marks of these devices, since their ids would outlast a student's deletion.
"""

from __future__ import annotations

import hashlib
from typing import Final

from rules.limits import NAMES

from ftweb import Refusal
from people.roll import PARKED, State, copy_seats, get_roll

MARK_CHARS: Final = 8


def note_departure(state: State) -> None:
    """Note the devices of the run that is ending, if its class had a list."""
    roll = get_roll(state)
    if "_listed" not in roll:
        if state["polls"]:
            admit_all(state)
        return
    devices = [
        *copy_seats(roll),
        *roll.get("claims", {"_of": {}})["_of"],
        *roll.get("cards", {"_of": {}})["_of"],
        *(key for poll in state["polls"].values() if poll["named"] for key in poll["_of"]),
    ]
    present = [one for one in dict.fromkeys(devices) if not one.startswith(PARKED)]
    state["run"]["_departed"] = sorted(map(_mark_device, present[: 2 * NAMES]))


def copy_departed(state: State) -> dict[str, list[str]]:
    """Return the member that a new run takes over from the one before it, if there is any."""
    departed = state["run"].get("_departed")
    return {"_departed": list(departed)} if departed else {}


def admit_all(state: State) -> None:
    """Let the earlier class's devices take part in the run in progress."""
    state["run"].pop("_departed", None)


def check_admitted(state: State, device_id: str) -> None:
    """Refuse a device of the class that has ended, until the next one has begun."""
    departed = state["run"].get("_departed")
    if departed and not state["polls"] and _mark_device(device_id) in departed:
        raise Refusal("class_over", "Your class is over. Wait until your teacher starts the next.")


def _mark_device(device_id: str) -> str:
    return hashlib.sha256(device_id.encode()).hexdigest()[:MARK_CHARS]
