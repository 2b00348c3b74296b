"""Adds votes that phones have handed in too late to a run that is in progress or paused.

The presenter's page reads them from the bridge, and works out what the run lacks
(``web/late/late-votes.ts``). It rewrites the file of an archived run by itself.
"""

from __future__ import annotations

from typing import Annotated, Any, Final

import ballots
import lessons
import privacy
import runs
import scores
from asking import digest
from asking.casting import date_reveal, put_ballots
from asking.tickets import note_ticket
from msgspec import Meta
from people.cards import publish_names
from people.code_notes import note_code_due
from people.roll import Id, Seat, ShortId, Student, copy_students, get_roll
from people.students import put_students
from rules import union
from rules.anonymity import Ticket
from rules.union import Ballot
from serving import apply_moderation, make_poll, server

from ftweb import Refusal

REMEMBERED_LISTS: Final = 200
_OF_POLL: Final = ("_asked", "ends", "_hidden", "_approved", "_revealed_at")
"""What a late question brings along for its poll only."""


@server.on("add_late_seats", presenter=True, sealed=True)
def add_late_seats(run_id: str, seats: dict[ShortId, Seat], students: dict[Id, Student]) -> None:
    """Seat devices that gave their names while the laptop was away. A seat that is taken stays."""
    runs.check_room(server)
    with server.change() as state:
        roll = _find_run(state, run_id)["names"]
        known = copy_students(roll)
        put_students(roll, {key: one for key, one in students.items() if key not in known})
        for device_id, seat in seats.items():
            if seat["student"] not in roll["_students"]:
                raise Refusal("bad_name", "This class has no such student.")
            if device_id not in roll.setdefault("_seats", {}):
                roll["_seats"][device_id] = seat
                if "_listed" in roll and seat["student"] not in known:
                    note_code_due(roll, device_id)  # it stays only if she has enrolled there
        publish_names(roll)
        scores.publish(state)


@server.on("add_late_poll", presenter=True, sealed=True)
def add_late_poll(run_id: str, poll_id: ShortId, question: dict[str, Any]) -> None:
    """Add a closed poll for a question that a remote asked while the laptop was away.

    One that the run has only learns what the remote has revealed.
    """
    runs.check_room(server)
    with server.change() as state:
        run = _find_run(state, run_id)
        if poll := run["polls"].get(poll_id):
            if question.get("practice") is True and not poll["voters"]:
                poll["practice"] = True  # the remote has opened it after the reveal
                poll.pop("_revealed_at", None)
            elif isinstance(at := question.get("_revealed_at"), int | float):
                _add_reveal(state, run_id, poll_id, at)
            return
        order = state["lessons"][run["lesson_id"]]["_order"]
        is_prepared = poll_id in order and "quick" not in question
        if not is_prepared and (poll_id in state["_questions"] or "quick" not in question):
            raise Refusal("bad_question", "This question belongs to another lesson.")
        if not is_prepared:
            state["_questions"][poll_id] = {
                key: question[key] for key in question if key not in _OF_POLL
            }
            order.append(poll_id)
            privacy.share_questions(state, run["lesson_id"], [poll_id])
            lessons.gather_rounds(state, state["lessons"][run["lesson_id"]])
        own = {key: question[key] for key in (*_OF_POLL, "practice") if key in question}
        run["polls"][poll_id] = make_poll(state, poll_id) | own | {"status": "closed"}
        if question.get("given") is False:  # its answers were left out, so only its reveal matters
            del run["polls"][poll_id]["given"]
        apply_moderation(state, run["polls"][poll_id])


@server.on("add_late_ballots", presenter=True, sealed=True)
def add_late_ballots(
    run_id: str,
    poll_id: str,
    cast: dict[ShortId, Ballot | list[Ballot]],
    moved: dict[ShortId, list[ShortId]] | None = None,
    tickets: dict[ShortId, Ticket] | None = None,
) -> None:
    """Unite ballots with those of a poll, open or not.

    ``moved`` has by key the student's other keys, whose ballots go into the same union.
    ``tickets`` has by key that of its last press in an anonymous poll.
    """
    with server.change() as state:
        run = _find_run(state, run_id)
        poll = run["polls"].get(poll_id)
        if poll is None:
            raise Refusal("unknown_poll", "This class was not asked that question.")
        for device_id, late in cast.items():
            earlier = (moved or {}).get(device_id, [])
            _unite_late(poll, device_id, late if isinstance(late, list) else [late], earlier)
            if tickets and device_id in tickets and not poll["named"]:
                note_ticket(poll, device_id, tickets[device_id])
            if seat := run["names"].get("_seats", {}).get(device_id):
                seat["answered"] = True
                seat.pop("late", None)
        publish_names(run["names"])
        digest.note_change(poll, server.time())
        digest.renew(poll)
        scores.publish(state)


@server.on("settle_late_requests", presenter=True)
def settle_late_requests(list_id: ShortId, count: Annotated[int, Meta(ge=0)]) -> None:
    """Note that the teacher has decided about the first requests in a set-aside list."""
    with server.change() as state:
        seen = state.setdefault("_late_seen", {})
        seen[list_id] = max(count, seen.get(list_id, 0))
        for oldest in list(seen)[:-REMEMBERED_LISTS]:
            del seen[oldest]


def _add_reveal(state: Any, run_id: str, poll_id: str, at: float) -> None:
    """Date a poll's reveal. It closes, or it would confirm votes that do not count."""
    poll = _find_run(state, run_id)["polls"][poll_id]
    date_reveal(poll, at)
    if run_id == state["run"]["id"]:
        lessons.update(server, state, poll_id, status="closed")
    else:
        poll["status"] = "closed"
        poll.pop("_interrupted", None)
        digest.renew(poll)
    scores.publish(state)


def _unite_late(poll: Any, key: str, late: list[Ballot], moved: list[str]) -> None:
    for ballot in late:
        if ballot["choice"] is not None and "version" not in ballot:
            ballot["choice"] = ballots.check_choice(poll, ballot["choice"])
        if not ballot.get("unfinished"):
            ballot.pop("unfinished", None)
    known = [ballot for one in (key, *moved) for ballot in union.read_ballots(poll, one)]
    for earlier in moved:
        ballots.hand_over(poll, earlier, key)
    if united := union.unite([*known, *late], poll):
        put_ballots(poll, key, united)


def _find_run(state: Any, run_id: str) -> Any:
    """Return the ``lesson_id``, ``polls`` and ``names`` of a run that is not finished."""
    if run_id == state["run"]["id"]:
        return {"lesson_id": state["lesson"], "polls": state["polls"], "names": get_roll(state)}
    for run in state["_paused"].values():
        if run["id"] == run_id:
            return run
    raise Refusal("unknown_run", "That class has just ended. Try again.")
