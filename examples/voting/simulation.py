"""What a class does, and what must hold: for ``ftweb simulate --app examples/voting``.

The presenter asks questions, some with a time limit, hides answers and reveals quiz keys. Everybody
takes a name, votes, and votes again, from reloaded pages and duplicated tabs. Now and then the
lesson is self-paced.
"""

from __future__ import annotations

import hashlib
import math
import random
import string
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from rules.union import CLOCK_SECONDS

from ftweb.simulation import Person, Request, invariant, requests

type Ballot = tuple[str, str]
"""Poll and device."""

QUIZZES: dict[str, tuple[str, list[Any]]] = {
    "single": ("010:salt", ["1", "0", "2"]),
    "short": ('["sun"]:salt', ["sun", "moon"]),
    "number": ('["3±1"]:salt', ["2.5", "7"]),
    "matching": ('["1","0","1"]:salt', [list("101"), list("001")]),
    "ordering": ('["2","0","1"]:salt', [list("201"), list("012")]),
}
"""By kind, the key and some choices. The first of them is right."""
WORDS = ["sun", "moon", "rude"]


@requests
def ask(person: Person, draw: random.Random) -> dict[str, Any] | None:
    """Vote in the open poll. The presenter makes sure that there is one."""
    if person.state is None:
        return None  # the page has not loaded yet
    poll_id = person.state["current"]
    if paced := person.state["run"].get("paced"):
        poll_id = draw.choice(paced["order"])
        if person.presenter and "ended" not in paced:
            return {"type": "end_paced" if draw.random() < 0.3 else "fill_paced"}
    elif person.presenter and (chance := draw.random()) < 0.1:
        return {"type": "start_paced", "phones_host": chance < 0.07}
    poll = person.state["polls"].get(poll_id)
    if person.presenter and (poll is None or "right" in poll or draw.random() < 0.03):
        return new_poll(person, draw)
    if poll is None:
        return None
    named = "mine" in person.state["lessons"]["l0"]["names"]
    if not named and draw.random() < 0.4:
        return {"type": "set_name", "name": draw.choice(string.ascii_letters)}
    if poll["status"] == "closed" and not paced:  # pages with an older state still vote
        return {"type": "reopen_poll" if person.presenter else "tally", "poll_id": poll_id}
    if person.presenter and (paced or draw.random() < 0.4):
        if "commitment" in poll:
            return {"type": "reveal", "poll_id": poll_id, "key": QUIZZES[poll["kind"]][0]}
        if poll["kind"] in ("cloud", "questions"):
            show = draw.random() < 0.3
            return {"type": "moderate", "poll_id": poll_id, "answer": "rude", "show": show}
        kind = draw.choice(["close_poll", "show_results", "hide_results", "tally"])
        return {"type": kind, "poll_id": poll_id}
    return {"type": "vote", "poll_id": poll_id, "choice": choose(poll, person, draw)}


def new_poll(person: Person, draw: random.Random) -> dict[str, Any]:
    others = ["multiple", "rating", "ranking", "text", "cloud", "questions"]
    kind = draw.choice(list(QUIZZES) if draw.random() < 0.5 else others)
    key = None
    if kind in QUIZZES:  # the server never opens the seal, so any text will do for that
        key = {"sealed": "…", "commitment": hashlib.sha256(QUIZZES[kind][0].encode()).hexdigest()}
    has_options = kind in ("single", "multiple", "ranking", "matching", "ordering")
    return {
        "type": "create_poll",
        "kind": kind,
        "question": f"Question {person.number}",
        "options": ["red", "green", "blue"] if has_options else [],
        "targets": ["warm", "cold"] if kind == "matching" else None,
        "key": key,
        "seconds": 5 if person.number % 2 else None,
    }


def choose(poll: dict[str, Any], person: Person, draw: random.Random) -> Any:
    """Return a valid choice, except one time in fifty."""
    if draw.random() < 0.02:
        return "nonsense" * 100
    match poll["kind"]:
        case "text":
            return f"Answer {person.number}"
        case "rating":
            return draw.choice("12345")
        case "ranking":
            return draw.sample("012", 3)
        case "cloud" | "questions":
            return draw.sample(WORDS, 2)
        case kind if kind in QUIZZES:
            return draw.choice(QUIZZES[kind][1])
    return sorted(draw.sample("012", draw.randrange(1, 4)))


# --- after every change -----------------------------------------------------------------------


@invariant
def the_current_poll_is_one_of_the_polls(state: Any) -> None:
    assert state["current"] is None or state["current"] in state["polls"]


@invariant
def only_the_current_poll_is_open(state: Any) -> None:
    paced = state["run"].get("paced")
    allowed = paced["order"] if paced and "ended" not in paced else [state["current"]]
    for poll_id, poll in state["polls"].items():
        assert poll["status"] == "closed" or poll_id in allowed, poll_id


@invariant
def a_timer_runs_while_its_poll_is_open(state: Any) -> None:
    for poll_id, poll in state["polls"].items():
        is_timed = "seconds" in poll and "paced" not in state["run"]
        assert ("_job" in poll) == (is_timed and poll["status"] == "open"), poll_id


@invariant
def names_are_unique(state: Any) -> None:
    names = state["lessons"]["l0"]["names"]["_of"].values()
    assert len({name.lower() for name in names}) == len(names)


@invariant
def points_follow_from_the_ballots(state: Any) -> None:
    lesson = state["lessons"]["l0"]
    revealed = [poll for poll in state["polls"].values() if "right" in poll]
    for device in lesson["names"]["_of"]:
        score = lesson["scores"].get("_of", {}).get(device, {"points": 0})
        right = [
            poll for poll in revealed if poll["_of"].get(device) == QUIZZES[poll["kind"]][1][0]
        ]
        shares = [poll.get("_left", {}).get(device, 1) for poll in right]
        assert score["points"] == sum(round(500 * (1 + share)) for share in shares)


@invariant
def every_poll_is_numbered_once(state: Any) -> None:
    numbers = [int(poll_id[1:]) for poll_id in state["polls"]]
    assert sorted(numbers) == numbers
    assert all(number <= state["created"] for number in numbers)


@invariant
def what_is_published_is_what_was_voted(state: Any) -> None:
    for poll_id, poll in state["polls"].items():
        ballots = poll["_of"].values()
        assert poll["voters"] == len(ballots), poll_id
        names = [name for one in ballots for name in (one if isinstance(one, list) else [one])]
        if poll["kind"] == "ranking":
            names = [name for one in ballots for name in one + one[:2] + one[:1]]
        elif poll["kind"] in ("matching", "ordering"):
            names = [f"{at}:{name}" for one in ballots for at, name in enumerate(one)]
        elif poll["kind"] in ("text", "cloud", "questions", "short", "number"):
            names = [
                f"={name}"
                for device, one in poll["_of"].items()
                for name in (one if isinstance(one, list) else [one])
                if name not in poll.get("_hidden", ())
                if device not in poll.get("_held", ()) or name in poll["_approved"]
            ]
        assert poll.get("_all", poll.get("_counts", poll["counts"])) == Counter(names), poll_id
        assert "_due" in poll or poll["counts"].items() <= Counter(names).items(), poll_id


# --- at the end -------------------------------------------------------------------------------


@invariant
def every_ballot_was_cast(state: Any, history: Sequence[Request]) -> None:
    votes = votes_of(history)
    for ballot, choice in ballots_in(state):
        asked = [vote.payload["choice"] for vote in votes[ballot] if not vote.refused]
        assert choice in asked, f"{ballot} holds {choice!r}, which nobody asked for"


@invariant
def no_acknowledged_ballot_is_lost(state: Any, history: Sequence[Request]) -> None:
    there = dict(ballots_in(state))
    for ballot, votes in votes_of(history).items():
        if any(vote.acknowledged for vote in votes):
            assert ballot in there, f"{ballot} was acknowledged and is not there"


@invariant
def the_last_ballot_counts(state: Any, history: Sequence[Request]) -> None:
    """Checked only if the order is certain: all others were answered before it was sent."""
    there = dict(ballots_in(state))
    for ballot, votes in votes_of(history).items():
        last = max(votes, key=lambda vote: vote.asked_at)
        if last.acknowledged and all(
            vote.answered_at <= last.asked_at for vote in votes if vote is not last
        ):
            assert there[ballot] == last.payload["choice"], f"{ballot} is not the last one"


@invariant
def every_poll_that_was_made_is_there_once(state: Any, history: Sequence[Request]) -> None:
    made = [request for request in history if request.payload["type"] == "create_poll"]
    told = [request.reply["poll_id"] for request in made if request.acknowledged]
    assert len(set(told)) == len(told), "two polls have one id"
    assert set(told) <= set(state["polls"])
    questions = [poll["question"] for poll in state["polls"].values()]
    assert len(set(questions)) == len(questions), "a poll was made twice"
    assert state["created"] <= len([request for request in made if not request.refused])


def votes_of(history: Sequence[Request]) -> defaultdict[Ballot, list[Request]]:
    votes: defaultdict[Ballot, list[Request]] = defaultdict(list)
    for request in history:
        if request.payload["type"] == "vote":
            votes[request.payload["poll_id"], request.device].append(request)
    return votes


def ballots_in(state: Any) -> Iterator[tuple[Ballot, Any]]:
    for poll_id, poll in state["polls"].items():
        # One from after a reveal in another part of the class is kept for the teacher to count.
        waiting = {
            device: united[-1]["choice"]
            for device, united in poll.get("_history", {}).items()
            if united[-1]["at"] > poll.get("_revealed_at", math.inf) + CLOCK_SECONDS
        }
        for device, choice in (poll["_of"] | waiting).items():
            yield (poll_id, device), choice
