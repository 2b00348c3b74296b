"""Takes a device's press, and keeps a poll's box in step with the union (``rules/union.py``)."""

from __future__ import annotations

import math
from collections import Counter
from typing import Any, NotRequired, TypedDict

import ballots
import lessons
import runs
import scores
from people import attending, classes
from people.roll import ShortId, get_roll
from rules import union
from rules.earlier import check_unanswered
from rules.kinds import WRITTEN
from rules.union import Ballot, Version
from serving import GRACE_SECONDS, server, tell_soon

from asking import tickets
from ftweb import Refusal, Source


class Voter(TypedDict):
    """Whom a phone was taken for when it voted."""

    name: ShortId
    id: NotRequired[ShortId]


def take_press(
    state: Any,
    source: Source,
    poll_id: str,
    ballot: Ballot,
    *,
    run: str | None,
    version: Version | None = None,
    student: Voter | None = None,
    ticket: str | None = None,
) -> None:
    """Add a vote or a withdrawal to the device's ballots, or refuse it.

    A replay that is refused is set aside, and the presenter's page offers it (``web/late/``).
    """
    runs.check_current(state, run)
    poll, device_id = lessons.find_poll(state, poll_id, presenter=False), source.device_id
    if poll["status"] != "open" and not (source.replayed and _takes_replay(poll)):
        raise Refusal("poll_closed", "This poll is not open for votes.")
    if ticket and not poll["named"]:
        if tickets.is_overtaken(poll, ticket):
            return
        tickets.reclaim_ballot(poll, device_id, ticket, ballot, is_new=not source.replayed)
    own = union.read_ballots(poll, device_id) if source.replayed else None
    classes.note_activity(state, server.accepted_at())
    attending.note_vote(state, device_id, poll_id)
    check_unanswered(get_roll(state), device_id, poll.get("first", poll_id))
    known = union.read_ballots(poll, device_id)
    ballot["at"] = _date_press(known, ballot["at"], is_replayed=source.replayed)
    if source.replayed and (
        (student and not _is_seated(state, device_id, student))
        # This device would be shown the later answer that she has given on another.
        or (own != known and ballot["at"] < known[-1]["at"])
    ):
        raise Refusal("name_taken", "This answer's student is on another phone now.")
    if ballot["choice"] is not None:
        _fit_ballot(poll, ballot, version)
    voters, united = poll["voters"], union.unite([*known, ballot], poll)
    if (
        "unfinished" in ballot
        and not source.replayed
        and united[-1:] != [union.find_standing(united, None)]
    ):
        raise Refusal("answer_stands", "The answer that you sent counts, not your unsent change.")
    put_ballots(poll, device_id, united)
    if ticket and not poll["named"]:
        tickets.note_ticket(poll, device_id, ticket)
    tell_soon(poll_id, poll)
    if "first" in poll and bool(voters) != bool(poll["voters"]):
        scores.publish(state)  # the question's points wait for this round's reveal


def _takes_replay(poll: Any) -> bool:
    """Return whether a closed poll takes a vote that the other part of a split class has confirmed.

    A replay can be forged. So where answers have names, one that would get past the teacher's
    closing, the timer or the key waits for her consent.
    """
    if not poll["named"]:
        return bool(poll["kind"] != "slide")
    if "_timed_out" not in poll or "right" in poll or "_revealed_at" in poll:
        return False
    is_dated = server.accepted_at() < server.time()
    return not is_dated or bool(server.accepted_at() <= poll["ends"] + GRACE_SECONDS)


def _date_press(known: list[Ballot], at: float, *, is_replayed: bool) -> float:
    """Return a press's time. It follows the device's last one, whatever the hosts' clocks said."""
    last = known[-1]["at"] if known else 0
    is_earlier = is_replayed and at < last - union.CLOCK_SECONDS
    return round(at if is_earlier else max(at, last + 0.001), 3)


def _is_seated(state: Any, device_id: str, student: Voter) -> bool:
    """Return whether a device is still taken for this student, who may have been renamed.

    One that waits for her name will do: its answers count once the teacher agrees.
    """
    roll = get_roll(state)
    if roll.get("claims", {"_of": {}})["_of"].get(device_id) == student["name"]:
        return True
    seated = roll.get("_seats", {}).get(device_id, {"student": None})["student"]
    return roll["_of"].get(device_id) == student["name"] or seated == student.get("id", "")


def _fit_ballot(poll: Any, ballot: Ballot, version: Version | None) -> None:
    """Give a ballot the choice that it means in this poll, and its speed."""
    choice = ballot["choice"]
    if choice is not None and version is not None:
        choice = union.carry_over(choice, version, poll)
    if choice is None:
        raise Refusal("question_changed", "The question has changed. Answer it again.")
    ballot["choice"] = ballots.check_choice(poll, choice)
    if "ends" in poll and "commitment" in poll:
        share = max(0, 1 - max(0, ballot["at"] - poll["_asked"]) / poll["seconds"])
        ballot["left"] = round(share, 3)


def put_ballots(poll: Any, key: str, united: list[Ballot]) -> None:
    """Store a union under a key, and count the ballot that stands."""
    standing = union.store_ballots(poll, key, united)
    if standing is None:
        if key in poll["_of"]:
            _withdraw_choice(poll, key)
        return
    choice: Any = standing["choice"]
    ballots.cast(poll, key, choice, "unfinished" in standing)
    if "left" in standing and "ends" in poll:
        poll.setdefault("_left", {})[key] = standing["left"]
    elif "_left" in poll:
        poll["_left"].pop(key, None)


def read_key(source: Source, poll: Any, key: str) -> list[str] | None:
    """Return the right answer. None if a replayed key is that of the question before an edit.

    Students have seen it all the same, so its reveal is not refused.
    """
    try:
        return scores.right_options(poll, key)
    except Refusal:
        if source.replayed:
            return None
        raise


def note_reveal(state: Any, poll_id: str) -> None:
    """Note in all rounds of a question that its key is shown by this request."""
    polls = lessons.polls_of(state, lessons.lesson_of(state, poll_id))
    for round_id in lessons.rounds(state, poll_id):
        if round_id in polls:
            date_reveal(polls[round_id], server.accepted_at())


def date_reveal(poll: Any, at: float) -> None:
    """Note when a round's key was first shown, and stop counting the ballots from after that."""
    at = round(at, 3)
    if poll.get("practice") or poll.get("_revealed_at", math.inf) <= at:
        return
    poll["_revealed_at"] = at
    times = poll.get("_at", {}).copy()
    times |= {key: united[-1]["at"] for key, united in poll.get("_history", {}).copy().items()}
    for key in [key for key, last in times.items() if last > at + union.CLOCK_SECONDS]:
        put_ballots(poll, key, union.read_ballots(poll, key))


def _withdraw_choice(poll: Any, key: str) -> None:
    """Take a choice out of the box."""
    earlier = ballots.listed(poll["_of"][key])
    change = Counter[str]()
    change.subtract(ballots.weigh(poll, key, earlier))
    ballots.add(poll[ballots.counted_in(poll)], change)
    poll["voters"] -= 1
    if poll["kind"] in WRITTEN:
        poll["_bytes"] = poll.get("_bytes", 0) - ballots.size(earlier)
    for member in ("_of", "_left", "_upvoted"):
        poll.get(member, {}).pop(key, None)
