"""When the voting app keeps the students' phones from standing by."""

import pytest

from tests.examples.conftest import ada
from tests.examples.test_voting_pacing import KEY, QUIZ, add, do, vote
from tests.examples.test_voting_runs import reopen


def is_restricted(room):
    return room.state.get("_ftweb_hosting") == "trusted"


@pytest.mark.parametrize(
    "question, names, is_marked",
    [
        (QUIZ, False, True),
        ({"kind": "text"}, True, True),
        ({"kind": "text"}, False, False),
        ({"kind": "text", "weight": 0}, True, False),
        ({"kind": "rating"}, True, False),
    ],
)
def test_only_marked_work_takes_the_phones_out(voting, question, names, is_marked):
    do(voting, "settings", names=names)
    do(voting, "open_poll", poll_id=add(voting, **question))
    assert not is_restricted(voting)
    do(voting, "start_paced")
    assert is_restricted(voting) is is_marked


def test_it_lasts_while_the_answers_are_in_the_run_in_progress(voting):
    poll_id = add(voting, **QUIZ)
    do(voting, "start_paced")
    ada(voting).send(vote(poll_id))
    for step in ("stop_paced", "start_paced", "end_paced"):
        do(voting, step)
        assert is_restricted(voting)
    do(voting, "show_finale", keys={poll_id: KEY})
    assert is_restricted(voting)

    other = do(voting, "create_lesson", title="Led")["lesson_id"]
    do(voting, "select_lesson", lesson_id=other)
    assert not is_restricted(voting)
    do(voting, "select_lesson", lesson_id="l0")
    assert is_restricted(voting)
    do(voting, "start_run", lesson_id="l0", name="9b")
    assert not is_restricted(voting)


def test_going_on_takes_the_phones_out_before_the_answers_come_back(voting):
    poll_id = add(voting, **QUIZ)
    do(voting, "start_paced")
    ada(voting).send(vote(poll_id))
    do(voting, "start_run", lesson_id="l0", name="9b")
    do(voting, "reopen_part", run_id="r1", part=0, path=[], value={"names": {"_own_devices": True}})
    assert is_restricted(voting)
    reopen(voting, "r1")
    assert is_restricted(voting)
    assert voting.state["polls"][poll_id]["voters"] == 1


def test_the_teacher_can_let_the_phones_stay(voting):
    add(voting, **QUIZ)
    do(voting, "start_paced", phones_host=True)
    add(voting, **QUIZ)
    do(voting, "fill_paced")
    assert not is_restricted(voting)
    do(voting, "stop_paced")
    do(voting, "start_paced")
    assert is_restricted(voting)
    do(voting, "stop_paced")
    do(voting, "start_paced", phones_host=True)
    assert not is_restricted(voting)


def test_a_key_that_is_added_during_the_work_takes_the_phones_out(voting):
    poll_id = add(voting, kind="single", options=QUIZ["options"])
    do(voting, "start_paced")
    assert not is_restricted(voting)
    do(voting, "edit_poll", poll_id=poll_id, question="Why?", **QUIZ)
    assert is_restricted(voting)
