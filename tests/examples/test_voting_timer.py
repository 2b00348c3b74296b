"""Questions with a time limit in the voting app."""

import pytest

from ftweb.errors import RequestError
from ftweb.testing import play
from tests.examples.conftest import EXAMPLES, ada, changes_host
from tests.examples.test_voting_app import PLANETS, create, refused_vote, tally, vote
from tests.examples.test_voting_lessons import KEY, committed, do, name, scores


def status(room):
    return room.state["polls"]["p1"]["status"]


def replay(room):
    return ada(room).send({"type": "vote", "poll_id": "p1", "choice": "1"}, replayed=True)


@changes_host
def test_it_closes_by_itself_after_a_second_of_grace(voting):
    create(voting, seconds=20)
    voting.pages[0].leave()
    voting.wait(10)
    voting.change_host()
    voting.wait(10.9)
    vote(voting, "p1", "1")
    voting.wait(0.2)
    assert status(voting) == "closed"
    assert refused_vote(voting, "p1", "0") == "poll_closed"


def test_the_time_begins_when_the_question_is_asked(voting):
    create(voting, seconds=20, open=False)
    voting.wait(100)
    do(voting, "open_poll", poll_id="p1")
    voting.wait(20)
    assert status(voting) == "open"


ENDINGS = {
    "closed": {"type": "close_poll", "poll_id": "p1"},
    "revealed": {"type": "reveal", "poll_id": "p1"},
    "next question": PLANETS,
    "join screen": {"type": "select_poll", "poll_id": None},
    "other lesson": {"type": "select_lesson", "lesson_id": "lotherone"},
    "used again": {"type": "start_run", "lesson_id": "l0"},
}


@pytest.mark.parametrize("ending", ENDINGS)
def test_an_earlier_timer_does_not_close_a_question_that_is_asked_again(voting, ending):
    create(voting, seconds=20)
    do(voting, "create_lesson", tag="otherone")
    voting.wait(10)
    voting.pages[0].send(ENDINGS[ending])
    do(voting, "open_poll", poll_id="p1")
    voting.wait(20)
    assert status(voting) == "open"
    voting.wait(2)
    assert (status(voting), voting.failures) == ("closed", [])


@pytest.mark.parametrize(
    "message",
    [
        {"type": "delete_poll", "poll_id": "p1"},
        {"type": "delete_lesson", "lesson_id": "l0"},
        {**PLANETS, "replaces": "p1"},
    ],
    ids=["deleted", "lesson deleted", "edited"],
)
def test_a_timer_goes_with_its_question(voting, message):
    create(voting, seconds=20)
    voting.pages[0].send(message)
    before = voting.state
    voting.wait(60)
    assert (voting.state, voting.failures) == (before, [])


def test_deleting_something_else_leaves_the_timer_running(voting):
    create(voting, seconds=20)
    do(voting, "delete_poll", poll_id=create(voting, open=False))
    do(voting, "delete_lesson", **do(voting, "create_lesson"))
    assert status(voting) == "open"
    voting.wait(22)
    assert status(voting) == "closed"


def test_a_vote_from_the_other_side_of_a_split_counts_after_the_time_is_up(voting):
    name(voting, "ada")
    create(voting, seconds=20, key=committed())
    voting.wait(60)
    create(voting)
    assert replay(voting) == {"accepted": True}
    do(voting, "reveal", poll_id="p1", key=KEY)
    assert tally(voting, "p1") == {"0": 0, "1": 1, "2": 0}
    assert scores(voting)["mine"]["points"] == 500


@pytest.mark.parametrize("later", [8, 600], ids=["still open", "long over"])
def test_a_replayed_question_keeps_its_deadline_its_points_and_its_date(voting, later):
    create(voting, seconds=20, key=committed(), open=False)
    asked, ballot = voting.time, {"type": "vote", "poll_id": "p1", "choice": "1"}
    voting.wait(later)
    voting.pages[0].send({"type": "open_poll", "poll_id": "p1"}, accepted_at=asked)
    name(voting, "ada")
    voting.wait(1)
    assert status(voting) == ("open" if later < 20 else "closed")
    ada(voting).send(ballot, accepted_at=asked + 4)
    voting.wait(14)
    assert status(voting) == "closed"
    with pytest.raises(RequestError, match="not open"):
        ada(voting).send(ballot, accepted_at=asked + 22)
    do(voting, "reveal", poll_id="p1", key=KEY)
    assert scores(voting)["mine"]["points"] == 900
    assert voting.state["run"]["_date"] == pytest.approx(asked, abs=0.01)


@pytest.mark.parametrize("steps", [["reveal"], ["reopen_poll", "close_poll"]])
def test_no_replay_gets_past_the_right_answer_or_the_teacher(voting, steps):
    create(voting, seconds=20, key=committed())
    voting.wait(60)
    for step in steps:
        do(voting, step, poll_id="p1", **({"key": KEY} if step == "reveal" else {}))
    with pytest.raises(RequestError, match="not open"):
        replay(voting)


def test_an_upgrade_closes_a_question_that_no_job_would_close(voting):
    create(voting, seconds=20)
    vote(voting, "p1", "1")
    with play(EXAMPLES / "voting", state=voting.state) as same:
        assert same.state == voting.state
    old = voting.state
    del old["polls"]["p1"]["_job"]
    with play(EXAMPLES / "voting", state=old) as later:
        assert (status(later), tally(later, "p1")["1"]) == ("closed", 1)
        do(later, "reopen_poll", poll_id="p1")
        vote(later, "p1", "0", "ben")
        later.wait(22)
        assert status(later) == "closed"


def test_scripts_can_ask_for_the_time(voting):
    assert ada(voting).send({"type": "clock"}) == pytest.approx(voting.time, abs=0.01)
