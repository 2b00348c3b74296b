"""Which rounds of a question are marked. ``pages/lib/marks.js`` has the same rules.

1. Each student's last answer counts, in whichever round it was given.
2. A round is for ``practice`` if it opens after the class has answered and then seen the right
   answer. It is not marked.
3. ftweb 1.2 made rounds without that member. Such a round replaces all before it as soon as it has
   a vote, so that a finished lesson keeps the marks that its students were told.
4. If the teacher has chosen a round, only that one is marked.
5. A marked round takes no vote once its key has been shown (``union.py``).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import NotRequired, TypedDict

from ftweb import Refusal
from rules.union import Ballot


class Round(TypedDict):
    """The members of a poll that decide whether it is marked."""

    voters: int
    status: NotRequired[str]
    first: NotRequired[str]
    round: NotRequired[int]
    practice: NotRequired[bool]
    right: NotRequired[list[str]]
    commitment: NotRequired[str]
    _revealed_at: NotRequired[float]
    _history: NotRequired[dict[str, list[Ballot]]]


type Rounds = Mapping[str, Round]
"""The rounds of one question by their ids, in the order in which they were asked."""


def group_rounds(polls: Mapping[str, Round]) -> dict[str, Rounds]:
    """Return the rounds of each question, by the id of its first."""
    questions: dict[str, dict[str, Round]] = {}
    for poll_id, poll in sorted(polls.items(), key=lambda one: one[1].get("round", 1)):
        questions.setdefault(poll.get("first", poll_id), {})[poll_id] = poll
    return dict(questions)


def list_marked(rounds: Rounds, chosen: str | None) -> list[str]:
    """Return the ids of the rounds whose answers count, the earliest first."""
    if chosen is not None and chosen in rounds:
        return [chosen]
    marked: list[str] = []
    for poll_id, poll in rounds.items():
        if "first" in poll and "practice" not in poll:
            marked = [poll_id] if poll["voters"] else marked
        elif not poll.get("practice"):
            marked.append(poll_id)
    return marked


def find_shown_key(rounds: Rounds, marked: list[str]) -> list[str] | None:
    """Return the right answer, if the class has seen it since the last vote that counts.

    Points that came sooner would tell a student whether to change an answer.
    """
    if not marked:
        return None
    ids = list(rounds)
    last = next((one for one in reversed(marked) if rounds[one]["voters"]), marked[0])
    since = [rounds[one] for one in ids[ids.index(last) :]]
    return next((poll["right"] for poll in since if "right" in poll), None)


def is_settled(rounds: Iterable[Round]) -> bool:
    """Return whether the class has answered, and then seen the right answer."""
    is_answered = False
    for poll in rounds:
        is_answered = is_answered or poll["voters"] > 0 or _has_waiting_ballots(poll)
        if is_answered and ("right" in poll or "_revealed_at" in poll):
            return True
    return False


def _has_waiting_ballots(poll: Round) -> bool:
    """Return whether students have answered another version of a round."""
    return any("version" in one for united in poll.get("_history", {}).values() for one in united)


def can_open(rounds: Rounds, poll_id: str) -> bool:
    """Return whether a round may take votes again.

    One with votes may not once the key has been shown, or its answers would lose their marks. Nor
    may one that a remote has revealed elsewhere, of which no round has the right answer.
    """
    poll = rounds[poll_id]
    if poll["voters"]:
        return "_revealed_at" not in poll and not _follows_key(rounds, poll)
    return "_revealed_at" not in poll or any("right" in one for one in rounds.values())


def _follows_key(rounds: Rounds, poll: Round) -> bool:
    """Return whether a marked round would take votes after the class has seen the right answer."""
    knows_practice = any("practice" in one for one in rounds.values())  # rule 3 otherwise
    return knows_practice and not poll.get("practice") and is_settled(rounds.values())


def prepare_opening(rounds: Rounds, poll_id: str) -> None:
    """Make a round one for practice if another has shown the right answer, or refuse it."""
    if not can_open(rounds, poll_id):
        raise Refusal("revealed", "The class has seen the right answer already.")
    poll = rounds[poll_id]
    if _follows_key(rounds, poll):
        poll["practice"] = True
    poll.pop("_revealed_at", None)


def can_take_back(earlier: list[Round], poll: Round) -> bool:
    """Return whether a round without voters may go, after the ``earlier`` ones of its question.

    It stays if answers wait in it for the teacher, or if only it has the key that the class saw.
    """
    if any(united[-1]["choice"] is not None for united in poll.get("_history", {}).values()):
        return False
    first = next((at for at, one in enumerate(earlier) if one["voters"]), None)
    return first is None or "right" not in poll or any("right" in one for one in earlier[first:])
