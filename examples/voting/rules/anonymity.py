"""Unties an anonymous poll's ballots from devices. ``web/rules/anonymity.ts`` has the same rules.

1. While its run is in progress, a ballot belongs to a device, which shows it and can change it.
2. Each press comes with a *ticket*: a random id that only its phone has for this poll, and its
   *turn*, which counts the presses. ``_tickets`` has each key's latest one.
3. *Untying* makes that id the ballot's key, and the turn its time. So a late vote or another copy
   of the run still finds the ballot that it replaces, and nothing saved says whose that is.
4. A ballot without a ticket, such as a script's, is numbered by its content.
5. Real times and the order of arrival go too, since those of her named answers would match them.
   So does whatever the roll says about who has answered an anonymous poll.
"""

from __future__ import annotations

from typing import Annotated, Any, Final

import msgspec
from msgspec import Meta

from rules import union
from rules.union import Ballot

type Ticket = Annotated[str, Meta(pattern=r"^[a-z0-9]{8,16}\.[1-9][0-9]{0,5}\Z")]

TICKETED: Final = "?"
"""Begins the key of an untied ballot, before its ticket's id. No device's id has it."""
NUMBERED: Final = "#"
"""Begins the key of an untied ballot that had no ticket."""

_REMOVED: Final = ("_tickets", "_voted_at", "_left", "_upvoted")
_BY_KEY: Final = ("_of", "_at", "_history", "_held")
_COUNTS: Final = ("counts", "_counts", "_all")


def read_ticket(ticket: str) -> tuple[str, int]:
    """Return the key that a ticket's ballot has once it is untied, and the ticket's turn."""
    ticket_id, _, turn = ticket.partition(".")
    return TICKETED + ticket_id, int(turn)


def list_keys(poll: Any) -> list[str]:
    """Return the keys under which a poll has ballots, whether or not one stands."""
    return list(dict.fromkeys([*poll["_of"], *poll.get("_history", ())]))


def is_tied(poll: Any) -> bool:
    """Return whether a poll is anonymous, and has a device's ballot."""
    return not poll.get("named") and any(
        key[:1] not in (TICKETED, NUMBERED) for key in list_keys(poll)
    )


def untie_poll(poll: dict[str, Any]) -> dict[str, Any]:
    """Return the members of a plain anonymous poll that untying changes. None removes one."""
    ticketed: dict[str, tuple[str, list[Ballot]]] = {}
    others: list[tuple[str, list[Ballot]]] = []
    tickets = poll.get("_tickets", {})
    for key in sorted(list_keys(poll), key=lambda one: one[:1] != TICKETED):
        united = union.read_ballots(poll, key)
        if key[:1] == TICKETED:
            ticketed[key] = key, united
            continue
        untied, turn = read_ticket(tickets[key]) if key in tickets else (None, 1)
        if untied and untied not in ticketed:  # two students may have shared a tablet
            ticketed[untied] = key, _undate(poll, united, turn)
        elif any(ballot["choice"] is not None for ballot in united):
            others.append((key, _undate(poll, united, 1)))
    held = poll.get("_held", {})
    others.sort(key=lambda one: msgspec.json.encode([one[1], held.get(one[0])], order="sorted"))
    places = dict(sorted(ticketed.items()))
    places |= {f"{NUMBERED}{number}": one for number, one in enumerate(others)}
    box: dict[str, Any] = {member: {} for member in _BY_KEY}
    for untied, (key, united) in places.items():
        union.store_ballots(box, untied, united)
        for member in ("_of", "_held"):
            if key in poll.get(member, ()):
                box[member][untied] = poll[member][key]
    changed = {member: value or None for member, value in box.items()} | {"_of": box["_of"]}
    changed |= {member: dict(sorted(poll[member].items())) for member in _COUNTS if member in poll}
    if "_approved" in poll:
        changed["_approved"] = sorted(poll["_approved"])
    return changed | dict.fromkeys(_REMOVED)


def _undate(poll: Any, united: list[Ballot], turn: int) -> list[Ballot]:
    """Return a union with turns in place of its times, in which the same ballot stands."""
    found = []
    for ballot in united:
        kept: Any = {one: ballot.get(one) for one in ("unfinished", "version") if one in ballot}
        counts = union.may_count(ballot, poll.get("_revealed_at"))
        if "ruling" in ballot or not (counts or "version" in ballot):
            kept["ruling"] = {"at": 0, "counts": counts}
        at = turn if ballot["at"] == united[-1]["at"] else turn - 0.5
        found.append({"choice": ballot["choice"], "at": at} | kept)
    return found


def list_telling_seats(roll: Any, polls: dict[str, Any]) -> list[str]:
    """Return the keys whose seats say that they have answered, but have no named ballot."""
    if not any(not poll.get("named") and list_keys(poll) for poll in polls.values()):
        return []
    named = {key for poll in polls.values() if poll.get("named") for key in list_keys(poll)}
    seats = roll.get("_seats", {}).copy()
    return [key for key, seat in seats.items() if seat.get("answered") and key not in named]


def untie_roll(roll: Any, polls: dict[str, Any]) -> None:
    """Make a roll say of nobody that she has answered an anonymous poll."""
    cards = roll.get("cards", {}).get("_of", {})
    for key in list_telling_seats(roll, polls):
        del roll["_seats"][key]["answered"]
        if key in cards:
            cards[key]["canDisown"] = True
    for key, answered in roll.get("_answered", {}).copy().items():
        if (named := [one for one in answered if polls.get(one, {}).get("named")]) != answered:
            roll["_answered"][key] = named
