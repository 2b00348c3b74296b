"""Stored catch-ups become sittings of the missed lesson, and give the marks that they gave."""

import base64

import pytest

from tests.examples.term.catch_ups import SAMPLES, open_sample
from tests.examples.term.laptops import Laptop
from tests.examples.term.test_upgraded_terms import check_tables
from tests.examples.test_voting_app import vote
from tests.examples.test_voting_claims import RIGHT, WRONG
from tests.examples.test_voting_lessons import name


class Lesson:
    """The lesson that Cem and Dua have missed. ``catch_up`` is the sample's run in progress."""

    def __init__(self, school):
        self.school, notes = school, school.notes
        self.id, self.one, self.two, self.key = notes.missed, notes.one, notes.two, notes.key
        self.catch_up = school.room.state["run"]["id"]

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
        self.school.page("amendSitting", run_id, {"marks": by_id})

    def list_steps(self):
        state = self.school.phone("cem").state
        return [state["polls"][one]["question"] for one in state["run"]["paced"]["order"]]


def with_sample(sample):
    return pytest.mark.parametrize("school", [sample], indirect=True)


@pytest.fixture
def school(script, request, monkeypatch):
    monkeypatch.setenv("TZ", "UTC")  # the headings have dates
    with open_sample(script, getattr(request, "param", "begun")) as opened:
        yield opened


@pytest.fixture
def missed(school):
    return Lesson(school)


@with_sample("edited lesson")
def test_a_catch_up_has_the_questions_as_the_class_was_asked_them(school, missed):
    assert missed.list_steps() == ["One", "Two", "Solutions"]
    assert school.room.state["run"]["_name"] == "9a"
    school.start("")
    assert school.room.state["lessons"]["l0"]["_order"] == school.notes.order


@with_sample("deleted lesson")
def test_a_catch_up_on_a_deleted_lesson_counts(missed):
    assert missed.list_steps() == ["One", "Two"]
    missed.answer("cem", "Cem", RIGHT, RIGHT)
    assert missed.read_marks() == BEFORE | {"Cem": 3}


@with_sample("paused")
def test_a_paused_catch_up_counts_and_goes_on(school, missed):
    assert missed.read_marks() == BEFORE | {"Cem": 1}
    school.do("select_lesson", lesson_id="l0")
    school.do("start_paced")
    vote(school.room, missed.two, RIGHT, "cem")
    school.do("end_paced")
    assert missed.read_marks() == BEFORE | {"Cem": 3}


@with_sample("large")
def test_a_lesson_that_is_larger_than_one_change_opens_whole(school):
    while school.do("fill_paced")["left"]:
        pass
    assert [poll["status"] for poll in school.room.state["polls"].values()] == ["open"] * 50


def test_a_catch_up_in_progress_ends_as_any_self_paced_work(school, missed):
    missed.answer("cem", "Cem", RIGHT)
    school.do("stop_paced")
    school.do("start_paced")
    vote(school.room, missed.two, RIGHT, "cem")
    school.do("end_paced")
    school.do("reveal", poll_id=missed.one, key=missed.key)
    assert school.phone("cem").state["polls"][missed.one]["right"] == [RIGHT]
    assert missed.read_marks() == BEFORE | {"Cem": 3}
    assert school.table("term", "9a")["Ada"]["Percent"] == 100  # the class had no third question


def test_a_catch_up_can_be_separated_and_joined(school, missed):
    missed.answer("cem", "Cem", RIGHT)
    school.start("")
    school.page("separateMarkedSitting", missed.catch_up)
    assert school.list_marks("9a")["Cem"] == ["absent", 1]
    school.page("joinMarkedColumns", missed.id, missed.catch_up)
    assert missed.read_marks() == BEFORE | {"Cem": 1}


BEFORE = {"Ada": 3, "Ben": 2, "Cem": "absent", "Dua": "absent"}


def test_her_marks_go_into_the_lessons_column_and_nobody_elses_change(school, missed):
    catch_up = missed.catch_up
    missed.answer("cem", "Cem", RIGHT, WRONG)
    missed.answer("ben", None, RIGHT, RIGHT)
    missed.answer("dua", "Dua")
    assert missed.read_marks() == BEFORE | {"Cem": 1}
    school.room.wait(4 * 3600)
    school.do("end_idle_run")
    assert school.room.state["_archive"][catch_up]["about"]["column"]["of"] == missed.id
    school.do("rename_class", name="9a", to="10a")
    assert missed.read_marks("10a") == BEFORE | {"Cem": 1}
    assert school.page("listSittingIds", catch_up) == [missed.id, catch_up]
    assert school.table("byStudent", missed.id)["Cem"]["Marks"] == 1


@with_sample("typed")
def test_a_typed_answer_is_marked(school, missed):
    missed.answer("cem", "Cem")
    vote(school.room, school.notes.typed, "mars", "cem")
    assert missed.read_marks()["Cem"] == 1


def test_a_shared_tablet_keeps_both_students_answers(school, missed):
    school.tap("ada", "not_me")
    missed.answer("ada", "Cem", WRONG, RIGHT)
    assert missed.read_marks() == BEFORE | {"Cem": 2}


@with_sample("second")
def test_the_first_catch_up_counts_and_can_be_reopened(school, missed):
    first = school.notes.first
    missed.answer("cem", None, WRONG, WRONG)
    missed.answer("dua", "Dua", RIGHT, RIGHT)
    assert missed.read_marks() == BEFORE | {"Cem": 1, "Dua": 3}
    school.page("reopen", first)
    school.do("start_paced")
    vote(school.room, missed.two, RIGHT, "cem")
    assert missed.read_marks() == BEFORE | {"Cem": 3, "Dua": 3}


@with_sample("two rounds")
def test_a_correction_of_the_lesson_marks_her_again_in_any_round(school, missed):
    again, catch_up = school.notes.again, missed.catch_up
    missed.answer("cem", "Cem", WRONG, RIGHT)
    school.start("")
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
    catch_up = missed.catch_up
    missed.answer("ada", None, RIGHT)
    missed.answer("cem", "Cem", WRONG, RIGHT)
    missed.answer("dua", "Dua", RIGHT, RIGHT)
    assert missed.read_marks()["Ada"] == "excused"  # she has seen the right answer
    state = school.room.state
    for poll in state["polls"].values():
        poll.pop("_at", None)  # as if she had answered before the upgrade
    school.restart(state)
    assert missed.read_marks() == {"Ada": 1, "Ben": 2, "Cem": 2, "Dua": 0.5}
    missed.amend(missed.id, Dua=None)
    missed.amend(catch_up, Ada="absent", Cem=2.5)
    assert missed.read_marks() == {"Ada": "excused", "Ben": 2, "Cem": 2.5, "Dua": 3}


def test_a_question_whose_options_have_moved_is_not_marked(school, missed):
    key = school.page("makeKey", [True, False, False])["key"]
    moved = {"kind": "single", "question": "One", "options": [*"bac"], "key": key}
    school.do("edit_poll", poll_id=missed.one, **moved)
    missed.answer("cem", "Cem", RIGHT, RIGHT)
    assert missed.read_marks()["Cem"] == 2


def test_a_lesson_changes_class_with_its_catch_ups(school, missed):
    catch_up = missed.catch_up
    missed.answer("cem", "Cem", RIGHT)
    school.start("")
    for one, group in ((missed.id, "9b"), (catch_up, "9c")):
        school.page("fileColumn", one, group)
        assert missed.read_marks(group) == {"Ada": 3, "Ben": 2, "Cem": 1}
    school.do("delete_run", run_id=missed.id)
    assert school.table("byStudent", catch_up)["Cem"]["Right"] == 1
    assert {row["Lessons"] for row in school.table("term", "9c").values()} == {0}


@with_sample("lesson of 1.1")
def test_a_catch_up_on_a_lesson_of_an_earlier_release_counts(school):
    name(school.room, "cem")
    vote(school.room, school.notes.one, RIGHT, "cem")
    marks = {one: row["Marks"] for one, row in school.table("term", "9a").items()}
    assert marks == {"Ada": 0, "Cem": 1}


@pytest.mark.parametrize("school", ["term 0", "term 1", "term 2"], indirect=True)
def test_a_term_with_catch_ups_keeps_its_tables(school):
    archive = school.room.state["_archive"]
    assert any(one["about"].get("column", {}).get("at") == 0 for one in archive.values())
    assert not any("catch_up" in one["about"] for one in archive.values())
    check_tables(school, school.notes.tables, {})


def test_a_catch_up_in_a_term_file_counts(script):
    file = base64.b64encode((SAMPLES / "catch-up.ftweb-term").read_bytes()).decode()
    with Laptop(script) as laptop:
        assert laptop.page("addFile", file) == []
        assert laptop.list_marks("9k") == {"Ida": [2], "Jon": [1], "Kim": ["absent"]}
