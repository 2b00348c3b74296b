"""Marks are right without the teacher's vigilance: blank questions, rounding and marks by hand."""

import pytest

from tests.examples.term.laptops import Laptop
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_claims import RIGHT, WRONG
from tests.examples.test_voting_lessons import name
from tests.examples.test_voting_pages import run as run_module

OWN_MARKS = """
    import { hasUnmarkedQuestions, sumOwnMarks } from "./lib/own-marks.js";
    import "./lib/marks.js";
    const { marks, possible } = sumOwnMarks(given, {});
    console.log(JSON.stringify([marks, possible, hasUnmarkedQuestions(given, {})]));
"""


@pytest.fixture
def school(script):
    with Laptop(script) as made:
        made.page("add", "9a", ["Ada", "Ben"])
        yield made


def write_lesson(school, *weights):
    question = {"kind": "single", "question": "Why?", "options": [*"abc"], "open": False}
    return [
        create(school.room, **question, weight=one, key=school.page("makeKey", [0, True, 0])["key"])
        for one in weights
    ]


def teach(school, polls, group="9a", **answers):
    """Ask some questions in a new column. Each student answers the first few."""
    run = school.start(group)
    for who in answers:
        school.tap(f"{who} {run}", "set_name", name=who)
    for at, poll_id in enumerate(polls):
        school.do("open_poll", poll_id=poll_id)
        for who, choices in answers.items():
            for choice in choices[at : at + 1]:
                vote(school.room, poll_id, choice, f"{who} {run}")
    return run


def read_total(school, student="Ada"):
    row = school.table("term", "9a")[student]
    return row["Marks"], row["Possible marks"]


def set_marks(school, run, student, marks, form="typed"):
    """A stored mark is a plain number, as ftweb 1.4 saved it."""
    if form == "stored":
        school.page("amendRun", run, {"marks": {school.page("idOf", student): marks}})
    else:
        fields = {"choice": "marks", "marks": str(marks), "bonus": "on"}
        assert school.page("saveCell", run, student, fields) is None


def fill_form(*more, right=1):
    options = [("option", one) for one in "abc"]
    return [("question", "Why?"), *options, (f"right{right}", "on"), ("weight", "1"), *more]


LEFT_OUT = fill_form(("out", "on"))
each_form = pytest.mark.parametrize("form", ["typed", "stored"])


def test_a_question_that_all_leave_blank_counts(school, tmp_path):
    polls = write_lesson(school, 1, 1, 1, 1)
    run = teach(school, polls[:3], Ada=[RIGHT, RIGHT])
    assert school.table("term", "9a")["Ada"]["Percent"] == 67
    while "finale" not in school.room.state["run"]:
        school.page("take", "next")
    assert read_total(school) == (2, 4)
    shown = school.phone(f"Ada {run}").state["polls"]
    assert run_module(tmp_path, OWN_MARKS, shown) == [2, 4, False]
    school.start("")
    school.page("correct", run, polls[3], LEFT_OUT)
    assert read_total(school) == (2, 3)


def test_a_question_that_is_taken_back_or_practised_does_not_count(school):
    one, two = write_lesson(school, 1, 1)
    teach(school, [one], Ada=[RIGHT])
    school.page("take", "next")
    school.page("take", "again")
    assert read_total(school) == (1, 1)
    school.do("open_poll", poll_id=two)
    assert read_total(school) == (1, 2)
    school.page("take", "previous")
    assert read_total(school) == (1, 1)


def test_a_blank_open_question_counts_only_beside_marks(school):
    school.do("settings", names=True)
    text = create(school.room, kind="text", options=[], weight=2, open=False)
    run = teach(school, [text], Ada=[])
    assert read_total(school) == (0, 0)
    school.do("open_poll", poll_id=(keyed := write_lesson(school, 1)[0]))
    vote(school.room, keyed, RIGHT, f"Ada {run}")
    assert read_total(school) == (1, 3)
    assert school.table("byStudent", run)["Ada"]["Possible marks"] == 3


def test_a_stored_question_without_votes_stays_out(school):
    teach(school, write_lesson(school, 1, 1), Ada=[RIGHT])
    state = school.room.state
    for poll in state["polls"].values():
        del poll["given"]
    school.restart(state)
    assert read_total(school) == (1, 1)


@pytest.mark.parametrize("marks, possible, percent", [(4.6, 8, 58), (7.5, 12, 63), (2.3, 4, 58)])
def test_half_a_percent_is_rounded_up(school, marks, possible, percent):
    run = teach(school, write_lesson(school, possible / 2, possible / 2), Ada=[RIGHT])
    set_marks(school, run, "Ada", marks)
    row = school.table("term", "9a")["Ada"]
    assert (row["Percent"], row["Percent when present"]) == (percent, percent)


def test_the_share_of_an_option_is_rounded_alike(school):
    poll_id = create(school.room, options=["a", "b"])
    for number in range(40):
        vote(school.room, poll_id, str(int(number >= 23)), f"phone {number}")
    assert [row[7] for row in school.page("byQuestion", "r1")[1:]] == [58, 43]


def test_a_phone_knows_that_its_mark_lacks_an_open_question(school, tmp_path):
    one, two = write_lesson(school, 1, 1)
    run = teach(school, [one], Ada=[RIGHT])
    school.page("take", "next")
    phone = school.phone(f"Ada {run}")
    assert run_module(tmp_path, OWN_MARKS, phone.state["polls"]) == [1, 1, False]
    school.do("open_poll", poll_id=two)
    assert run_module(tmp_path, OWN_MARKS, phone.state["polls"]) == [1, 1, True]


@each_form
@pytest.mark.parametrize("is_archived", [False, True])
def test_a_mark_by_hand_shrinks_with_a_question_that_is_left_out(school, form, is_archived):
    polls = write_lesson(school, 3, 5)
    run = teach(school, polls, Ada=[RIGHT, WRONG])
    set_marks(school, run, "Ben", 6, form)
    if is_archived:
        school.start("")
    announced = school.page("previewCorrection", run, polls[0], LEFT_OUT)
    assert announced == [["Ben", "6/8", "3.75/5"], ["Ada", "3/8", "0/5"]]
    assert read_total(school, "Ben") == (6, 8)
    school.page("correct", run, polls[0], LEFT_OUT)
    assert read_total(school, "Ben") == (3.75, 5)
    if is_archived:
        assert school.page("previewUndo", run, polls[0])[0] == ["Ben", "3.75/5", "6/8"]
        school.page("undoCorrection", run, polls[0])
        assert read_total(school, "Ben") == (6, 8)


@each_form
@pytest.mark.parametrize("is_hand_first", [False, True])
@pytest.mark.parametrize(
    "answers, joined", [([RIGHT, RIGHT, WRONG, WRONG], 2), ([WRONG, WRONG, RIGHT, RIGHT], 3)]
)
def test_joining_lowers_no_mark(school, form, is_hand_first, answers, joined):
    polls = write_lesson(school, 1, 1, 1, 1)
    lessons = [(polls, {"Ada": answers}), (polls[:2], {"Ben": [RIGHT, RIGHT]})]
    step = -1 if is_hand_first else 1
    whole, short = [teach(school, asked, **given) for asked, given in lessons[::step]][::step]
    school.start("")
    set_marks(school, short, "Ada", 1, form)
    apart = " + ".join(["2/4", "1/2"][::step])
    announced = school.page("previewJoin", whole, short)
    missed = " + ".join(["–", "2/2"][::step])
    assert announced == [["Ada", apart, f"{joined}/4"], ["Ben", missed, "2/4"]]
    school.page("joinMarkedColumns", whole, short)
    assert read_total(school) == (joined, 4)
    assert school.page("previewSeparation", short)[0] == ["Ada", f"{joined}/4", apart]
    school.page("separateMarkedSitting", short)
    assert read_total(school) == (3, 6)


def test_marks_by_hand_in_two_columns_add_up_and_a_new_one_is_the_last_word(school):
    polls = write_lesson(school, 1, 1, 1, 1)
    runs = [teach(school, part, Ada=[RIGHT, RIGHT]) for part in (polls[:2], polls[2:])]
    for run, marks in zip(runs, (1, 0.5), strict=True):
        set_marks(school, run, "Ada", marks)
    school.page("joinMarkedColumns", *runs)
    assert read_total(school) == (1.5, 4)
    set_marks(school, runs[0], "Ada", 1)
    assert read_total(school) == (1, 4)


def test_going_on_adds_only_the_questions_that_a_mark_by_hand_lacks(school):
    one, two = write_lesson(school, 2, 1)
    run = teach(school, [one], Ada=[RIGHT])
    set_marks(school, run, "Ben", 0.5)
    school.page("goOn", run)
    name(school.room, "ben")
    for poll_id in (one, two):
        school.do("open_poll", poll_id=poll_id)
        vote(school.room, poll_id, RIGHT, "ben")
    assert read_total(school, "Ben") == (1.5, 3)


def test_a_mark_by_hand_keeps_its_questions_on_another_laptop(school, script):
    polls = write_lesson(school, 3, 5)
    run = teach(school, polls, Ada=[RIGHT, WRONG])
    school.start("")
    set_marks(school, run, "Ben", 6)
    school.page("correct", run, polls[0], LEFT_OUT)
    with Laptop(script) as home:
        write_lesson(home, 1, 1, 1)  # these take the questions' ids
        assert home.add(school) is None
        assert read_total(home, "Ben") == (3.75, 5)


def test_a_new_key_names_those_whose_marks_change_in_each_ticked_class(school):
    [poll_id] = write_lesson(school, 1)
    other = teach(school, [poll_id], "9b", Cem=["0"])
    run = teach(school, [poll_id], Ada=[RIGHT], Ben=["2"])
    school.start("")
    assert school.page("previewCorrection", run, poll_id, fill_form()) == []
    announced = school.page("previewCorrection", run, poll_id, fill_form(("also", other), right=0))
    assert announced == [["Ada", "1/1", "0/1"], ["Cem", "0/1", "1/1"]]


def test_a_round_an_edit_and_a_deletion_are_announced(school):
    one, two = write_lesson(school, 1, 1)
    run = teach(school, [one, two], Ada=[RIGHT, WRONG], Ben=[RIGHT, RIGHT])
    vote(school.room, school.do("ask_again", poll_id=two)["poll_id"], RIGHT, f"Ada {run}")
    assert school.page("previewRound", run, two, two) == [["Ada", "2/2", "1/2"]]
    assert school.page("previewEdit", one, {"question": "Why not?"}) == []
    assert school.page("previewEdit", one, {"weight": 2})[0] == ["Ada", "2/2", "3/3"]
    assert school.page("previewDeletion", two)[0] == ["Ada", "2/2", "1/1"]


def test_joining_counts_no_answer_to_a_key_that_she_was_shown(school):
    polls = write_lesson(school, 1, 1, 1, 1)
    first = teach(school, polls, Ada=[WRONG])
    for poll_id in polls:
        school.do("reveal", poll_id=poll_id, key=school.page("openKey", poll_id))
    second = teach(school, polls, Ada=[RIGHT] * 4)
    school.start("")
    set_marks(school, first, "Ada", 0.5)
    school.page("joinMarkedColumns", first, second)
    assert read_total(school) == (0.5, 4)
    assert school.page("listGainingAfterKey", second) == ["Ada"]
