"""Decides whether a device may still change its ballot, and takes a ballot back."""

from __future__ import annotations

from collections import Counter
from typing import Any

import runs
from ballots import add, counted_in, listed, size, weigh
from lessons import find_poll
from people import attending, classes
from people.roll import get_roll
from rules.earlier import check_unanswered
from rules.kinds import WRITTEN
from serving import GRACE_SECONDS, server

from ftweb import Refusal, Source


def begin_vote(state: Any, source: Source, poll_id: str, run: str | None) -> Any:
    """Return the poll in which a device changes its ballot, or refuse if it is too late."""
    runs.check_current(state, run)
    poll = find_poll(state, poll_id, presenter=False)
    if poll["status"] != "open" and not (source.replayed and was_in_time(poll)):
        raise Refusal("poll_closed", "This poll is not open for votes.")
    check_unanswered(get_roll(state), source.device_id, poll.get("first", poll_id))
    classes.note_activity(state, server.accepted_at())
    attending.note_vote(state, source.device_id, poll_id)
    return poll


def was_in_time(poll: Any) -> bool:
    """Return whether the other part of a split class took this vote before the time was up.

    A replay can be forged, so none counts once the right answer is known.
    """
    if "_timed_out" not in poll or "right" in poll:
        return False
    is_dated = server.accepted_at() < server.time()
    return not is_dated or bool(server.accepted_at() <= poll["ends"] + GRACE_SECONDS)


def withdraw_ballot(poll: Any, device_id: str) -> None:
    """Take a device's ballot out of the box."""
    earlier = listed(poll["_of"][device_id])
    change = Counter[str]()
    change.subtract(weigh(poll, device_id, earlier))
    add(poll[counted_in(poll)], change)
    poll["voters"] -= 1
    if poll["kind"] in WRITTEN:
        poll["_bytes"] = poll.get("_bytes", 0) - size(earlier)
    for member in ("_of", "_left", "_upvoted"):
        poll.get(member, {}).pop(device_id, None)
