"""Moves the personal codes of ftweb 1.4 and earlier out of the students' entries and cards.

An archived run keeps them there, and is converted when it is reopened (``runs.take_part``).
"""

from __future__ import annotations

from typing import Any

from people import codes
from people.cards import list_newcomers
from people.roll import get_roll


def move_codes_apart(state: Any) -> None:
    """Convert each roll that is in progress, paused, or being reopened."""
    for roll in (get_roll(state), *(run["names"] for run in state["_paused"].values())):
        found = codes.extract_codes(roll)
        shown = [one for one in list_newcomers(roll) if roll["_seats"][one]["student"] in found]
        if shown:
            roll["code_status"] = {"_of": dict.fromkeys(shown, "shown")}
        codes.put_codes(roll, found)
    coming = state.get("_reopening", {}).get("run", {}).get("names")
    if found := codes.extract_codes(coming):
        coming["_codes"] = found
