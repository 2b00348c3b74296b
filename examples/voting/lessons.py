"""Lessons, their questions, and which of those is on the screen."""

from __future__ import annotations

import re
from typing import Any, Final

import privacy
import scores
from asking import digest
from rules.kinds import BY_HAND, SOLVED
from rules.limits import ROUNDS
from rules.rounds import can_take_back, is_settled, prepare_opening
from rules.settings import list_settings

from ftweb import Refusal, Server

TIMING: Final = list_settings("timing")
WRITTEN_DOWN: Final = (
    *("kind", "question", "options", *TIMING, "picture", "targets"),
    *list_settings("meaning", "display"),
    *("commitment", "_sealed", *list_settings("marking"), "_explanation", "_flag"),
)
"""What a teacher gives a question."""
_ASKED: Final = (*WRITTEN_DOWN, "first", "round", "practice", "page")
"""The members that a poll has from its question."""

_PUBLISHED_BYTES: Final = 32 * 1024
"""The written answers that one change can make public. ``digest.py`` may copy them once more."""

_FORMULA_END: Final = re.compile(r"\S\$(?!\d)")


def empty(title: str) -> dict[str, Any]:
    """Return a lesson without questions."""
    return {"_title": title, "_order": []}


def new_id(state: Any, prefix: str, tag: str | None = None) -> str:
    """Return a new id, made of the sender's random tag or else of a counter.

    Pages send a tag. During a network split both parts would count to the same id, and the votes
    of one part would later land in the other's poll.
    """
    state["created"] += 1
    made = f"{prefix}{tag or state['created']}"
    if made in state["_questions"] or made in state["lessons"]:
        raise Refusal("bad_message", "That tag is in use.")
    return made


def find(state: Any, lesson_id: str) -> Any:
    """Return the lesson that a message is about."""
    if lesson_id not in state["lessons"]:
        raise Refusal("unknown_lesson", "There is no such lesson; it may have been deleted.")
    return state["lessons"][lesson_id]


def lesson_of(state: Any, poll_id: str) -> str:
    """Return the id of the lesson that holds a question."""
    if poll_id in state["_questions"]:
        for lesson_id in (state["lesson"], *state["lessons"]):  # the likeliest of hundreds first
            if poll_id in state["lessons"].get(lesson_id, {}).get("_order", ()):
                return str(lesson_id)
    raise Refusal("unknown_poll", "There is no such poll; it may have been deleted.")


def polls_of(state: Any, lesson_id: str) -> Any:
    """Return the polls of a lesson's run, in progress or paused."""
    if lesson_id == state["lesson"]:
        return state["polls"]
    return state["_paused"].get(lesson_id, {}).get("polls", {})


def find_poll(state: Any, poll_id: str, *, presenter: bool = True) -> Any:
    """Return the poll that a message is about. With ``presenter``, paused runs count too."""
    if poll_id in state["polls"]:
        return state["polls"][poll_id]
    is_known = poll_id in state["_questions"]  # a phone that hosts cannot look into other lessons
    polls = polls_of(state, lesson_of(state, poll_id)) if presenter or not is_known else {}
    if poll_id not in polls:
        raise Refusal("poll_closed", "This question has not been asked in this class.")
    return polls[poll_id]


def rounds(state: Any, poll_id: str) -> list[str]:
    """Return the ids of all rounds of a question, given any of them."""
    order, questions = state["lessons"][lesson_of(state, poll_id)]["_order"], state["_questions"]
    first = questions[poll_id].get("first", poll_id)
    return [first, *(one for one in order if questions[one].get("first") == first)]


def find_rounds(state: Any, poll_id: str) -> dict[str, Any]:
    """Return the polls of a question's rounds in the run in progress, by their ids."""
    return {one: state["polls"][one] for one in rounds(state, poll_id) if one in state["polls"]}


def is_named(state: Any, poll_id: str) -> bool:
    """Return whether a question that is asked now lists its answers by student."""
    has_key = "commitment" in state["_questions"][poll_id]
    return bool(state["settings"]["names"] or has_key or is_marked_by_hand(state, poll_id))


def is_marked_by_hand(state: Any, poll_id: str) -> bool:
    """Return whether a question is an open one in a lesson with right answers.

    It is not if it is a quick poll, is left out of the marks, or was anonymous in its first round.
    """
    questions = state["_questions"]
    question = questions[poll_id]
    if question["kind"] not in BY_HAND or question.get("weight") == 0:
        return False
    first = question.get("first", poll_id)
    lesson_id = lesson_of(state, poll_id)
    polls = polls_of(state, lesson_id)
    if "quick" in questions[first] or (first in polls and not polls[first]["named"]):
        return False
    order = state["lessons"][lesson_id]["_order"]
    return any("commitment" in questions[one] for one in order)


def add_round(state: Any, poll_id: str, tag: str | None) -> str:
    """A round is a poll of its own, so a late vote for the earlier one cannot land in it."""
    poll = find_poll(state, poll_id, presenter=False).copy()
    if poll["kind"] == "slide":
        raise Refusal("bad_question", "A slide takes no votes.")
    earlier = rounds(state, poll_id)
    if len(earlier) >= ROUNDS:
        raise Refusal("too_many_rounds", f"A question has up to {ROUNDS} rounds.")
    made, last = new_id(state, "p", tag), state["_questions"][earlier[-1]].copy()
    again = {"quick": True, "first": earlier[0], "round": last.get("round", 1) + 1}
    again["practice"] = is_settled(find_rounds(state, poll_id).values())
    # In a reopened class, the poll and the lesson's question may have been corrected apart.
    asked = {name: poll[name] for name in WRITTEN_DOWN if name in poll and name not in TIMING}
    limit = {name: last[name] for name in TIMING if name in last}
    state["_questions"][made] = asked | limit | again
    order = state["lessons"][state["lesson"]]["_order"]
    order.insert(order.index(earlier[-1]) + 1, made)
    privacy.share_questions(state, state["lesson"], [made])
    return made


def gather_rounds(state: Any, lesson: Any) -> None:
    """Put further rounds behind their first again, after the order has changed."""
    order, questions = list(lesson["_order"]), state["_questions"]
    places = {one: at for at, one in enumerate(order)}
    lesson["_order"] = sorted(
        order,
        key=lambda one: (
            places[questions[one].get("first", one)],
            questions[one].get("round", 1),
        ),
    )


def numbers(state: Any, lesson: Any) -> dict[str, int]:
    """Return the number of each of a lesson's questions, without further rounds and pages."""
    questions = state["_questions"]
    firsts = [one for one in lesson["_order"] if not questions[one].keys() & {"first", "page"}]
    return {poll_id: number for number, poll_id in enumerate(firsts, 1)}


def present(server: Server, state: Any, poll_id: str | None) -> None:
    """Make a question of the current lesson the current one, and close the previous one."""
    if state["run"].pop("paced", None) is not None:
        for other, poll in state["polls"].items():
            if poll["status"] == "open" and other != state["run"].get("kept_open"):
                update(server, state, other, status="closed")
    before = state["current"]
    if before in state["polls"] and before not in (poll_id, state["run"].get("kept_open")):
        if state["polls"][before]["status"] == "open":
            update(server, state, before, status="closed", _interrupted=True)
        digest.renew(state["polls"][before])
    state["current"] = poll_id
    if poll_id is not None:
        privacy.share_lesson(state)
    if state["run"].pop("finale", None) and state["settings"].get("at_end"):
        scores.publish(state)


def announce(state: Any) -> None:
    """Tell phones what the current lesson needs. They ask for a name before any timer runs."""
    lesson = state["lessons"][state["lesson"]]
    if privacy.has_shared_handouts(state):
        privacy.share_handouts(state)
    if any("commitment" in state["_questions"][one] for one in lesson["_order"]):
        lesson["quiz"] = True
    note_maths(state)


def note_maths(state: Any, poll_ids: list[str] | None = None) -> None:
    """Tell phones to load the code for maths now, since the laptop may be gone when it is needed.

    This looks at some or all of the current lesson's questions. A false alarm costs one download.
    """
    lesson = state["lessons"][state["lesson"]]
    for poll_id in poll_ids or lesson["_order"]:
        question = state["_questions"][poll_id]
        texts = (question["question"], *question["options"], *question.get("targets", ()))
        if any(_FORMULA_END.search(text.partition("$")[2]) for text in texts):
            lesson["maths"] = True
            return


def keep_open(server: Server, state: Any, poll_id: str | None) -> None:
    """Let this poll stay open beside the others, in place of the one that did."""
    before = state["run"].pop("kept_open", None)
    if before not in (None, poll_id, state["current"]):
        update(server, state, before, status="closed")
    if poll_id is not None:
        state["run"]["kept_open"] = poll_id


def update(server: Server, state: Any, poll_id: str, **changes: Any) -> dict[str, Any]:
    """Change a poll, and return its standing. Closing it stops its timer."""
    poll = find_poll(state, poll_id)
    if changes.get("status") == "open" and "commitment" in poll:
        prepare_opening(find_rounds(state, poll_id), poll_id)
    if "status" in changes:
        poll.pop("_interrupted", None)
    poll.update(changes)
    digest.renew(poll)
    if poll["status"] == "closed":
        server.cancel(poll.pop("_job", None))
        if state["run"].get("kept_open") == poll_id:
            del state["run"]["kept_open"]
    if poll["shown"] and "_counts" in poll and _can_publish(poll):
        poll["counts"] = poll.pop("_counts")
    return {"poll_id": poll_id, "status": poll["status"], "shown": poll["shown"]}


def _can_publish(poll: Any) -> bool:
    """Return whether phones may get a poll's secret counts. A hall's essays fit into no change."""
    return poll["kind"] not in SOLVED and poll.get("_bytes", 0) <= _PUBLISHED_BYTES


def remove(server: Server, state: Any, poll_id: str) -> None:
    """Remove a question from its lesson, with its ballots and points. Archived runs keep theirs."""
    lesson_id = lesson_of(state, poll_id)
    first, *further = rounds(state, poll_id)
    for round_id in further if poll_id == first else ():
        remove(server, state, round_id)
    polls = polls_of(state, lesson_id)
    if poll_id in polls:
        update(server, state, poll_id, status="closed")
    if state["current"] == poll_id:
        present(server, state, None)
    state["lessons"][lesson_id]["_order"].remove(poll_id)
    del state["_questions"][poll_id]
    if "right" in polls.pop(poll_id, ()) or further:
        scores.publish(state)


def take_back(server: Server, state: Any, poll_id: str) -> None:
    """Make a question unasked again, unless somebody has voted. A quick poll or a round goes."""
    poll = state["polls"].get(poll_id)
    if not poll or poll["voters"] or rounds(state, poll_id)[-1] != poll_id:
        return
    *earlier, _ = find_rounds(state, poll_id).values()
    if not can_take_back(earlier, poll):
        return
    if "quick" in state["_questions"][poll_id]:
        remove(server, state, poll_id)
    else:
        update(server, state, poll_id, status="closed")
        if "_revealed_at" in poll:  # a backup's copy of this reveal must void no later vote
            times = state["lessons"][state["lesson"]]["names"].setdefault("_changed", {})
            times[f"unasked {poll_id}"] = server.accepted_at()
        del state["polls"][poll_id]
        scores.publish(state)


def drop_passing(state: Any, lesson_id: str) -> None:
    """Remove the questions that belonged to one run only."""
    order = state["lessons"][lesson_id]["_order"]
    for poll_id in [one for one in order if "quick" in state["_questions"][one]]:
        order.remove(poll_id)
        del state["_questions"][poll_id]


def bring_back(state: Any, run: Any) -> None:
    """Give a reopened run its lesson and its questions, if they have been deleted since."""
    title, asked = run.pop("title", ""), run.pop("order")
    order = state["lessons"].setdefault(run["lesson_id"], empty(title))["_order"]
    run.pop("numbers", None)
    place = 0
    for poll_id in asked:
        if poll_id not in state["_questions"]:
            poll = run["polls"][poll_id]
            question = {name: poll[name] for name in _ASKED if name in poll}
            state["_questions"][poll_id] = question | {"quick": True}
            order.insert(place, poll_id)
            privacy.share_questions(state, run["lesson_id"], [poll_id])
        place = order.index(poll_id) + 1
