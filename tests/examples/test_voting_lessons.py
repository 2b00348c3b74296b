"""The voting app's handlers for quizzes, written answers and lessons."""

from __future__ import annotations

import hashlib
from typing import Any

import pytest

from ftweb.testing.room import Room
from tests.examples.conftest import ada, changes_host, refused, teacher
from tests.examples.test_voting_app import PLANETS, create, refused_vote, tally, vote

KEY = "010:salt"


def do(voting: Room, kind: str, /, **members: Any) -> Any:
    return teacher(voting).send({"type": kind, **members})


def committed(key: str = KEY) -> dict[str, str]:
    return {"sealed": "a sealed key", "commitment": hashlib.sha256(key.encode()).hexdigest()}


def name(voting: Room, *students: str) -> None:
    for who in students:
        voting.join(who).send({"type": "set_name", "name": who.title()})


def scores(voting: Room, who: str = "ada") -> Any:
    state = voting.join(who).state
    return state["lessons"][state["lesson"]]["scores"]


def leaders(voting: Room) -> Any:
    state = teacher(voting).state
    return state["lessons"][state["lesson"]]["scores"]["leaders"]


def order(voting: Room) -> Any:
    return voting.state["lessons"][voting.state["lesson"]]["_order"]


# --- quizzes --------------------------------------------------------------------------------


@changes_host
def test_points_come_at_the_reveal_and_only_once(voting: Room) -> None:
    name(voting, "ada", "ben", "cem")
    poll_id = create(voting, key=committed())
    for who, choice in (("ada", "1"), ("ben", "0"), ("cem", "1")):
        vote(voting, poll_id, choice, who)
    assert scores(voting) == {"leaders": []}
    assert ada(voting).state["polls"][poll_id]["counts"] == {}
    swapped = {"type": "reveal", "poll_id": poll_id, "key": "100:salt"}
    assert refused(teacher(voting), swapped) == "wrong_key"
    voting.change_host()
    for _ in range(2):
        do(voting, "reveal", poll_id=poll_id, key=KEY)
    assert tally(voting, poll_id) == {"0": 1, "1": 2, "2": 0}
    assert scores(voting, "ben") == {"leaders": [], "mine": {"points": 0, "place": 3}}
    assert leaders(voting) == [{"name": who, "points": 1000, "place": 1} for who in ("Ada", "Cem")]
    assert refused_vote(voting, poll_id, "0") == "poll_closed"
    assert refused(teacher(voting), {"type": "reopen_poll", "poll_id": poll_id}) == "revealed"

    do(voting, "settings", board=False)
    assert scores(voting) == {"leaders": [], "mine": {"points": 1000}}
    assert leaders(voting) == []
    do(voting, "delete_poll", poll_id=poll_id)
    assert scores(voting) == {"leaders": []}


@pytest.mark.parametrize("choice, points", [("20", 1000), ("0", 0), ("012", 0)])
def test_several_right_answers_are_all_needed(voting: Room, choice: str, points: int) -> None:
    poll_id = create(voting, kind="multiple", key=committed("101:salt"))
    vote(voting, poll_id, list(choice))
    do(voting, "reveal", poll_id=poll_id, key="101:salt")
    name(voting, "ada")  # a name set after the reveal scores once the teacher agrees
    assert "mine" not in scores(voting)
    do(voting, "answer_claim", device_id=ada(voting).device_id, name="Ada", allow=True)
    assert scores(voting)["mine"]["points"] == points


@changes_host
def test_a_timer_rewards_speed_and_outlives_the_host(voting: Room) -> None:
    name(voting, "ada", "ben", "cem")
    poll_id = create(voting, key=committed(), seconds=20)
    vote(voting, poll_id, "1", "ada")
    vote(voting, poll_id, "0", "ben")
    voting.wait(10)
    voting.change_host()
    do(voting, "open_poll", poll_id=poll_id)  # a second screen must not reset the timer
    vote(voting, poll_id, "1", "ben")
    voting.wait(12)
    assert refused_vote(voting, poll_id, "0") == "poll_closed"
    do(voting, "close_poll", poll_id=poll_id)
    do(voting, "reopen_poll", poll_id=poll_id)
    vote(voting, poll_id, "1", "cem")
    do(voting, "reveal", poll_id=poll_id, key=KEY)
    assert [leader["points"] for leader in leaders(voting)] == [1000, 750, 500]


def test_only_a_choice_has_right_answers(voting: Room) -> None:
    message = {**PLANETS, "kind": "ranking", "key": committed()}
    assert refused(teacher(voting), message) == "bad_question"


def test_a_name_is_unique_and_stays_until_the_teacher_removes_it(voting: Room) -> None:
    name(voting, "ada")
    for wanted, code in ((" ADA", "name_taken"), ("\u200b", "bad_name"), ("x" * 31, "bad_name")):
        assert refused(voting.join("ben"), {"type": "set_name", "name": wanted}) == code
    assert refused(ada(voting), {"type": "set_name", "name": "Rude"}) == "bad_name"
    do(voting, "remove_name", device_id=ada(voting).device_id)
    assert ada(voting).send({"type": "set_name", "name": "Ada"}) == {"waits": True}
    assert "mine" not in ada(voting).state["lessons"]["l0"]["names"]
    ada(voting).send({"type": "set_name", "name": "Lovelace"})


def test_an_anonymous_poll_stays_anonymous(voting: Room) -> None:
    before = create(voting)
    do(voting, "settings", names=True)
    create(voting)
    do(voting, "reopen_poll", poll_id=before)
    assert [poll["named"] for poll in voting.state["polls"].values()] == [False, True]


# --- more kinds -----------------------------------------------------------------------------


def test_ranking(voting: Room) -> None:
    poll_id = create(voting, kind="ranking")
    for who, choice in (("ada", "012"), ("ben", "210"), ("ada", "201")):
        vote(voting, poll_id, list(choice), who)
    assert tally(voting, poll_id) == {"0": 3, "1": 3, "2": 6}
    for bad in ("012", ["0", "1"], ["0", "0", "1"], ["0", "1", "3"]):
        assert refused_vote(voting, poll_id, bad) == "bad_choice"


def test_a_word_counts_once_for_each_device(voting: Room) -> None:
    poll_id = create(voting, kind="cloud", options=[])
    vote(voting, poll_id, ["SUN", "sun", "moon"])
    vote(voting, poll_id, ["sun"], "ben")
    assert tally(voting, poll_id) == {"sun": 2, "moon": 1}
    assert refused_vote(voting, poll_id, list("abcd")) == "too_many_answers"
    assert refused_vote(voting, poll_id, ["x" * 31]) == "bad_choice"


def test_a_hidden_answer_reaches_no_other_phone(voting: Room) -> None:
    poll_id = create(voting, kind="questions", options=[])
    vote(voting, poll_id, ["Rude?", "Why?"], "ben")
    do(voting, "moderate", poll_id=poll_id, answer="Rude?", show=False)
    vote(voting, poll_id, ["RUDE?", "Why?"], "cem")
    vote(voting, poll_id, ["Rude?!", "Why?"], "ben")
    assert "rude" not in str(ada(voting).state).lower()
    vote(voting, poll_id, [], "cem")
    assert tally(voting, poll_id) == {"Why?": 1}


def test_answers_can_wait_for_approval(voting: Room) -> None:
    poll_id = create(voting, kind="questions", options=[])
    vote(voting, poll_id, ["Rude?"], "ben")
    do(voting, "settings", moderated=True)
    vote(voting, poll_id, ["How?"], "cem")
    assert tally(voting, poll_id) == {}
    do(voting, "moderate", poll_id=poll_id, answer="How?", show=True)
    vote(voting, poll_id, ["How?"])
    do(voting, "settings", moderated=False)
    assert tally(voting, poll_id) == {"How?": 2}


def test_a_flood_of_answers_is_bounded_and_can_be_hidden(voting: Room) -> None:
    poll_id = create(voting, kind="questions", options=[])
    floods = [[f"{who:02}{at}" + "😀" * 197 for at in range(10)] for who in range(38)]
    for who, flood in enumerate(floods[1:]):
        vote(voting, poll_id, flood, f"device {who}")
    assert refused_vote(voting, poll_id, floods[0]) == "poll_full"
    do(voting, "settings", moderated=True)
    assert tally(voting, poll_id) == {}


# --- lessons --------------------------------------------------------------------------------


def test_questions_keep_their_order(voting: Room) -> None:
    a, b, c = (create(voting, open=False) for _ in range(3))
    assert voting.state["current"] is None
    do(voting, "move_poll", poll_id=c, to=0)
    first = create(voting)
    do(voting, "open_poll", poll_id=c)
    sudden = create(voting)
    edited = create(voting, replaces=c, open=False)
    assert order(voting) == [first, edited, sudden, a, b]
    assert refused_vote(voting, c, "0") == "unknown_poll"


def test_a_lesson_is_kept_and_can_be_used_again(voting: Room) -> None:
    name(voting, "ada")
    poll_id = create(voting, key=committed())
    vote(voting, poll_id, "1")
    other = do(voting, "create_lesson", title="Next week")
    do(voting, "select_lesson", **other)
    assert (order(voting), refused_vote(voting, poll_id, "0")) == ([], "poll_closed")
    do(voting, "delete_lesson", **other)
    do(voting, "reveal", poll_id=poll_id, key=KEY)
    assert scores(voting)["mine"]["points"] == 1000

    do(voting, "quick_poll", kind="rating", question="Quick poll")
    do(voting, "start_run", lesson_id="l0")
    assert order(voting) == [poll_id]
    do(voting, "open_poll", poll_id=poll_id)
    assert "right" not in voting.state["polls"][poll_id]
    assert ada(voting).device_id not in str(voting.state)

    do(voting, "delete_lesson", lesson_id="l0")
    assert (order(voting), voting.state["polls"], voting.state["_questions"]) == ([], {}, {})
    assert refused(teacher(voting), {"type": "select_lesson", **other}) == "unknown_lesson"
