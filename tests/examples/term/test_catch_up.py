"""Absent students catch up on a lesson, and their marks go into its column."""

import json

import pytest

from tests.examples.conftest import refused
from tests.examples.test_voting_app import create, vote

RIGHT, WRONG = "1", "0"


def ask(school, question, right=(False, True, False), **more):
    """Add a quiz question to the lesson. Return its id, and its key."""
    made = school.page("makeKey", list(right))
    members = {"options": [*"abc"], "key": made["key"], "open": False} | more
    return create(school.room, question=question, **members), made["opened"]


class Lesson:
    """Ada and Ben were asked two of three questions. Cem and Dua were absent."""

    def __init__(self, school):
        self.school = school
        school.page("add", "9a", ["Ada", "Ben", "Cem", "Dua"])
        self.one, self.key = ask(school, "One", explanation="sealed reason", seconds=30)
        self.skipped, _ = ask(school, "Skipped")
        self.two, self.second_key = ask(school, "Two", weight=2)
        self.id = school.start("9a")
        self.answer("ada", "Ada")
        self.answer("ben", "Ben")
        self.hold(self.one, self.key, ada=RIGHT, ben=WRONG)
        school.do("open_poll", poll_id=self.skipped)
        self.hold(self.two, self.second_key, ada=RIGHT, ben=RIGHT)

    def hold(self, poll_id, key, **choices):
        self.school.do("open_poll", poll_id=poll_id)
        for phone, choice in choices.items():
            vote(self.school.room, poll_id, choice, phone)
        self.school.do("reveal", poll_id=poll_id, key=key, explanation="Because")

    def catch_up(self, *options):
        self.school.room.wait(60)
        assert self.school.page("catchUp", self.id, *options) is None
        return self.school.room.state["run"]["id"]

    def answer(self, phone, name, *choices):
        if name:
            self.school.tap(phone, "set_name", name=name)
        for poll_id, choice in zip((self.one, self.two), choices, strict=False):
            vote(self.school.room, poll_id, choice, phone)

    def list_steps(self):
        state = self.school.phone("cem").state
        return [state["polls"][one]["question"] for one in state["run"]["paced"]["order"]]


@pytest.fixture
def missed(school):
    return Lesson(school)


def test_a_catch_up_has_the_questions_as_the_class_was_asked_them(school, missed):
    again = school.do("ask_again", poll_id=missed.two)["poll_id"]
    vote(school.room, again, WRONG, "ben")
    vote(school.room, create(school.room, question="Anonymous"), "0", "ben")
    create(school.room, kind="slide", question="Solutions", options=[])
    school.start("9b")
    school.do("edit_poll", poll_id=missed.one, kind="text", question="Rewritten", flag="sealed")
    school.do("delete_poll", poll_id=missed.two)
    lesson = school.room.state["lessons"]["l0"]["_order"]
    missed.catch_up()
    assert missed.list_steps() == ["One", "Two"]
    assert school.room.state["run"]["_name"] == "9a"
    missed.catch_up(True)
    assert missed.list_steps() == ["One", "Two", "Solutions"]
    school.do("end_paced")
    assert school.room.state["lessons"]["l0"]["_order"] == lesson


def test_a_lesson_that_was_deleted_can_be_caught_up_on(school, missed):
    school.start("9a")
    school.do("delete_lesson", lesson_id="l0")
    missed.catch_up()
    assert missed.list_steps() == ["One", "Two"]


def test_no_message_shows_a_key_or_the_classs_answers(school, missed):
    missed.catch_up()
    missed.answer("cem", "Cem", RIGHT)
    missed.answer("dua", "Dua")
    assert school.phone("dua").state["polls"][missed.one]["counts"] == {}
    assert [len(poll["_of"]) for poll in school.room.state["polls"].values()] == [1, 0]
    assert refused(school.teacher, {"type": "stop_paced"}) == "bad_run"
    for message in (
        {"type": "reveal", "poll_id": missed.one, "key": missed.key},
        {"type": "show_finale", "keys": {missed.one: missed.key}},
    ):
        assert refused(school.teacher, message) == "wrong_key"
    seen = json.dumps(school.room.state["polls"])
    assert not [word for word in ('"right"', "xplanation", '"seconds"') if word in seen]
    school.do("end_paced")
    assert school.phone("cem").state["polls"] == {}
    assert school.sees("cem")["scores"] == {"leaders": []}


def test_a_lesson_without_a_class_or_without_answers_is_not_offered(school):
    vote(school.room, ask(school, "One", open=True)[0], RIGHT)
    assert school.page("catchUp", "r1") == "catchUpNeedsClass"
    empty = school.start("9a")
    ask(school, "Two", open=True)
    assert school.page("catchUp", empty) == "catchUpNothing"
    assert school.room.state["run"]["id"] == empty


QUESTION = {"kind": "single", "question": "One", "options": ["a", "b"]}


@pytest.mark.parametrize(
    "change, parts",
    [
        ({}, 2),
        ({"order": ["p", "p"]}, 1),
        ({"order": [], "polls": {}}, 1),
        ({"polls": {"p": {"kind": "single"}}}, 1),
        ({"polls": {"p": QUESTION | {"right": ["1"]}}}, 1),
    ],
)
def test_wrong_parts_end_no_class(school, missed, change, parts):
    running = school.start("9b")
    sent = {"lesson_id": "l0", "title": "", "order": ["p"], "polls": {"p": QUESTION}} | change
    school.do("reopen_part", run_id=missed.id, part=0, path=[], value=sent)
    start = {"type": "start_catch_up", "run_id": missed.id, "parts": parts}
    assert refused(school.teacher, start) == "bad_run"
    assert school.room.state["run"]["id"] == running
