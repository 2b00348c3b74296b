"""Absent students catch up on a lesson, and their marks go into its column."""

import hashlib
import json

import pytest

from ftweb.testing import play
from tests.examples.conftest import refused
from tests.examples.term.page import School
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz
from tests.examples.test_voting_lessons import do, name
from tests.versions.releases import unpack_app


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

    def answer(self, phone, typed, *choices):
        if typed:
            self.school.tap(phone, "set_name", name=typed)
        for poll_id, choice in zip((self.one, self.two), choices, strict=False):
            vote(self.school.room, poll_id, choice, phone)

    def read_marks(self, group="9a"):
        """Return the lesson's column, which must be the term's only one."""
        table = self.school.table("term", group)
        assert {row["Lessons"] for row in table.values()} == {1}
        [heading] = [one for one in next(iter(table.values())) if one.endswith(")") and ":" in one]
        return {one: row[heading] for one, row in table.items()}

    def amend(self, run_id, **marks):
        by_id = {self.school.page("idOf", one): mark for one, mark in marks.items()}
        self.school.page("amendRun", run_id, {"marks": by_id})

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


def test_a_catch_up_stands_for_its_original(school, missed):
    school.page("catchUp", missed.catch_up())
    assert school.room.state["lessons"]["l0"]["names"]["_catch_up"] == missed.id


def test_a_lesson_that_is_larger_than_one_change_arrives_whole(school):
    run_id, key = school.start("9a"), school.page("makeKey", [False, True])["key"]
    for number in range(50):
        long = {"question": f"{number} {'é' * 1900}", "options": ["a" * 300, "b" * 300]}
        vote(school.room, create(school.room, key=key, **long), RIGHT)
    school.page("catchUp", run_id)
    while school.do("fill_paced")["left"]:
        pass
    assert [poll["status"] for poll in school.room.state["polls"].values()] == ["open"] * 50


def test_no_message_shows_a_key_or_the_classs_answers(school, missed):
    missed.catch_up()
    missed.answer("cem", "Cem", RIGHT)
    missed.answer("dua", "Dua")
    assert school.phone("dua").state["polls"][missed.one]["counts"] == {}
    assert [len(poll["_of"]) for poll in school.room.state["polls"].values()] == [1, 0]
    assert refused(school.teacher, {"type": "stop_paced"}) == "bad_run"
    key = {"sealed": "", "commitment": hashlib.sha256(missed.key.encode()).hexdigest()}
    edited = {"kind": "single", "question": "One, edited", "options": [*"abc"], "key": key}
    school.do("edit_poll", poll_id=missed.one, **edited)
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


BEFORE = {"Ada": 3, "Ben": 2, "Cem": "absent", "Dua": "absent"}


def test_her_marks_go_into_the_lessons_column_and_nobody_elses_change(school, missed):
    bars = school.page("byQuestion", missed.id)
    catch_up = missed.catch_up()
    missed.answer("cem", "Cem", RIGHT, WRONG)
    missed.answer("ben", None, RIGHT, RIGHT)
    missed.answer("dua", "Dua")
    assert missed.read_marks() == BEFORE | {"Cem": 1}
    school.room.wait(4 * 3600)
    school.do("end_idle_run")
    assert school.room.state["_archive"][catch_up]["about"]["catch_up"] == missed.id
    school.do("rename_class", name="9a", to="10a")
    assert missed.read_marks("10a") == BEFORE | {"Cem": 1}
    assert school.page("catchUpNotes", catch_up) == [missed.id, "Ben present"]
    assert school.page("byQuestion", missed.id) == bars
    assert school.table("byStudent", missed.id)["Cem"]["Marks"] == 1


def test_a_typed_answer_is_marked_but_is_not_among_the_classs(school, missed):
    made = school.page("makeKey", ["Mars"])
    typed = create(school.room, kind="short", options=[], key=made["key"])
    vote(school.room, typed, "Venus", "ada")
    school.do("close_poll", poll_id=typed)
    bars = school.page("byQuestion", missed.id)
    missed.catch_up()
    missed.answer("cem", "Cem")
    vote(school.room, typed, "mars", "cem")
    assert missed.read_marks()["Cem"] == 1
    assert school.page("byQuestion", missed.id) == bars


def test_a_shared_tablet_keeps_both_students_answers(school, missed):
    missed.catch_up()
    school.tap("ada", "not_me")
    missed.answer("ada", "Cem", WRONG, RIGHT)
    assert missed.read_marks() == BEFORE | {"Cem": 2}


def test_the_first_catch_up_counts_and_can_be_reopened(school, missed):
    first = missed.catch_up()
    missed.answer("cem", "Cem", RIGHT)
    second = missed.catch_up()
    missed.answer("cem", None, WRONG, WRONG)
    missed.answer("dua", "Dua", RIGHT, RIGHT)
    assert missed.read_marks() == BEFORE | {"Cem": 1, "Dua": 3}
    assert school.page("catchUpNotes", second) == [missed.id, "Cem repeated"]
    school.page("reopen", first)
    school.do("start_paced")
    assert missed.list_steps() == ["One", "Two"]
    vote(school.room, missed.two, RIGHT, "cem")
    assert missed.read_marks() == BEFORE | {"Cem": 3, "Dua": 3}


def test_a_correction_of_the_lesson_marks_her_again_in_any_round(school, missed):
    again = school.do("ask_again", poll_id=missed.two)["poll_id"]
    missed.hold(again, missed.second_key, ada=RIGHT, ben=RIGHT)
    catch_up = missed.catch_up()
    missed.answer("cem", "Cem", WRONG, RIGHT)
    school.do("end_paced")
    fields = [("question", "One"), *(("option", one) for one in "abc"), ("right0", "on")]
    school.page("correct", missed.id, missed.one, [*fields, ("weight", "5")])
    for chosen in (missed.two, again):
        school.page("amendRun", missed.id, {"rounds": {missed.two: chosen}})
        assert missed.read_marks() == BEFORE | {"Ada": 2, "Ben": 7, "Cem": 7}
    assert school.table("byStudent", catch_up)["Cem"]["Marks"] == 7
    school.page("reopen", missed.id)
    school.page("sendList")
    assert school.table("byStudent", missed.id)["Cem"]["Marks"] == 7
    assert school.room.state["polls"][missed.one]["voters"] == 2


def test_a_catch_up_replaces_an_excuse_but_no_other_correction(school, missed):
    missed.amend(missed.id, Ada="excused", Cem="excused", Dua=0.5)
    catch_up = missed.catch_up()
    missed.answer("ada", None, RIGHT)
    missed.answer("cem", "Cem", WRONG, RIGHT)
    missed.answer("dua", "Dua", RIGHT, RIGHT)
    assert school.page("catchUpNotes", catch_up) == [missed.id, "Dua overruled"]
    assert missed.read_marks() == {"Ada": 1, "Ben": 2, "Cem": 2, "Dua": 0.5}
    missed.amend(missed.id, Dua=None)
    missed.amend(catch_up, Ada="absent", Cem=2.5)
    assert missed.read_marks() == {"Ada": "excused", "Ben": 2, "Cem": 2.5, "Dua": 3}


def test_a_question_whose_options_have_moved_is_not_marked(school, missed):
    catch_up = missed.catch_up()
    key = school.page("makeKey", [True, False, False])["key"]
    moved = {"kind": "single", "question": "One", "options": [*"bac"], "key": key}
    school.do("edit_poll", poll_id=missed.one, **moved)
    missed.answer("cem", "Cem", RIGHT, RIGHT)
    assert missed.read_marks()["Cem"] == 2
    assert school.page("catchUpNotes", catch_up) == [missed.id, "One"]


def test_a_lesson_changes_class_with_its_catch_ups(school, missed):
    catch_up = missed.catch_up()
    missed.answer("cem", "Cem", RIGHT)
    school.do("end_paced")
    for one, group in ((missed.id, "9b"), (catch_up, "9c")):
        school.page("fileWithCatchUps", one, group)
        assert missed.read_marks(group) == {"Ada": 3, "Ben": 2, "Cem": 1}
    school.do("delete_run", run_id=missed.id)
    assert school.page("catchUpNotes", catch_up) == [None]
    assert school.table("byStudent", catch_up)["Cem"]["Right"] == 1
    assert {row["Lessons"] for row in school.table("term", "9c").values()} == {0}


def test_a_lesson_of_an_earlier_release_can_be_caught_up_on(script):
    with play(unpack_app("1.1-final", "voting")) as room:
        do(room, "start_run", lesson_id="l0", name="9a")
        name(room, "ada")
        quiz(room, ada=WRONG)
        [poll_id] = room.state["polls"]
        do(room, "start_run", lesson_id="l0", name="9b")
        state, files = room.state, dict(room.archived)
    with School(script, state, version=3) as school:
        school.files |= files
        assert school.page("catchUp", *files) is None
        name(school.room, "cem")
        vote(school.room, poll_id, RIGHT, "cem")
        marks = {one: row["Marks"] for one, row in school.table("term", "9a").items()}
        assert marks == {"Ada": 0, "Cem": 1}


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
