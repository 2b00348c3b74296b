"""Notes the tickets of anonymous presses, and finds an untied ballot by one (``anonymity.py``)."""

from __future__ import annotations

from typing import Any

import ballots
from rules import anonymity, union
from rules.limits import SUPPORTED_QUESTIONS
from rules.union import Ballot


def is_overtaken(poll: Any, ticket: str) -> bool:
    """Return whether a poll has this press, or a later one with its ticket, untied already."""
    key, turn = anonymity.read_ticket(ticket)
    return any(ballot["at"] >= turn for ballot in union.read_ballots(poll, key))


def reclaim_ballot(poll: Any, device_id: str, ticket: str, press: Ballot, *, is_new: bool) -> None:
    """Give a device the ballot that it cast before its run was paused, for a press to replace.

    Its phone has not been shown that ballot since. So a new press adds to her earlier questions.
    """
    key, _ = anonymity.read_ticket(ticket)
    if not union.read_ballots(poll, key):
        return
    earlier, choice = poll["_of"].get(key), press["choice"]
    if is_new and poll["kind"] == "questions" and earlier and isinstance(choice, list):
        press["choice"] = list(dict.fromkeys([*earlier, *choice]))[-SUPPORTED_QUESTIONS:]
    ballots.hand_over(poll, key, device_id)


def note_ticket(poll: Any, key: str, ticket: str) -> None:
    """Note the ticket of a key's press, unless a later press with the same id has come first."""
    tickets = poll.setdefault("_tickets", {})
    (known, last), (given, turn) = map(anonymity.read_ticket, (tickets.get(key, ticket), ticket))
    if given != known or turn >= last:
        tickets[key] = ticket
