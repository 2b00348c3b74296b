"""A remote may hand in its presses when the laptop has gone on to the next class."""

import pytest

from tests.examples.conftest import refused, teacher
from tests.examples.test_voting_app import create
from tests.examples.test_voting_lessons import KEY, committed, do

ABOUT_A_POLL = "open_poll reopen_poll select_poll close_poll show_results hide_results ask_again"
PRESSES = [
    *({"type": one, "poll_id": "p1"} for one in (*ABOUT_A_POLL.split(), "take_back", "keep_open")),
    {"type": "reveal", "poll_id": "p1", "key": KEY},
    {"type": "moderate", "poll_id": "p1", "answer": "a", "show": True},
    {"type": "mark_answered", "poll_id": "p1", "answer": "a"},
    {"type": "quick_poll", "kind": "text", "question": "Why?"},
    {"type": "show_finale"},
    {"type": "start_run", "lesson_id": "l0"},
]


@pytest.fixture
def next_class(voting):
    assert create(voting, key=committed()) == "p1"
    do(voting, "start_run", lesson_id="l0", tag="nextrunx", run="r1")
    return voting


@pytest.mark.parametrize("press", PRESSES, ids=lambda press: press["type"])
def test_a_press_for_an_earlier_class_changes_nothing(next_class, press):
    do(next_class, "open_poll", poll_id="p1", run="rnextrunx")
    before = str(next_class.state)
    assert refused(teacher(next_class), press | {"run": "r1"}) == "poll_closed"
    assert str(next_class.state) == before


def test_the_remotes_own_next_class_replaces_one_that_was_asked_nothing(next_class):
    do(next_class, "start_run", lesson_id="l0", tag="remotesx", run="r1")
    assert next_class.state["run"]["id"] == "rremotesx"
