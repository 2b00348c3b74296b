"""Corrections, rounds and points, one case at a time."""

import pytest

from tests.examples.conftest import refused, teacher
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz
from tests.examples.test_voting_lessons import KEY, committed, do, name, scores
from tests.examples.test_voting_pages import run

QUESTION = {"kind": "single", "question": "Why?", "options": ["a", "b", "c"]}


@pytest.mark.parametrize(
    "change", [{"kind": "multiple"}, {"options": ["a", "b"]}, {"options": ["b", "a", "c"]}]
)
def test_an_edit_never_gives_a_ballot_another_meaning(voting, change):
    vote(voting, poll_id := create(voting, **QUESTION), "0")
    edit = {"type": "edit_poll", "poll_id": poll_id, **QUESTION}
    assert refused(teacher(voting), edit | change) == "ballots_differ"
    teacher(voting).send(edit | {"options": ["A", "b", "c", "d"]})
    assert do(voting, "tally", poll_id=poll_id)["counts"] == {"0": 1, "1": 0, "2": 0, "3": 0}


def test_a_key_that_comes_later_marks_no_anonymous_poll(school):
    name(school.room, "ada")
    vote(school.room, poll_id := create(school.room, **QUESTION), RIGHT)
    school.do("edit_poll", poll_id=poll_id, **QUESTION, key=committed())
    school.do("reveal", poll_id=poll_id, key=KEY)
    assert school.page("byStudent", "r1")[1] == ["Ada", 0, 0, 0, 0, ""]


def test_points_can_be_off_or_come_at_the_end(voting):
    name(voting, "ada")
    do(voting, "settings", at_end=True)
    quiz(voting, ada=RIGHT)
    assert "gained" not in voting.state["lessons"]["l0"]
    assert scores(voting, "ada") == {"leaders": []}
    do(voting, "show_finale")
    assert scores(voting, "ada")["mine"] == {"points": 1000, "place": 1}
    do(voting, "select_poll", poll_id=None)
    assert scores(voting, "ada") == {"leaders": []}
    do(voting, "settings", points=False)
    do(voting, "show_finale")
    assert scores(voting, "ada") == {"leaders": []}


def test_time_weight_and_partial_credit_are_rounded_alike(school):
    made = school.page("makeKey", [True, True, True, False])
    marking = {"key": made["key"], "seconds": 100, "weight": 1.5, "partial": True}
    poll_id = create(school.room, kind="multiple", options=[*"abcd"], **marking)
    for number in range(30):
        school.room.wait(0.7)
        name(school.room, f"S{number}")
        vote(school.room, poll_id, [*"012"][: 1 + number % 3], f"S{number}")
    school.page("take", "next")
    table = {one: row["Points"] for one, row in school.table("byStudent", "r1").items()}
    assert table == {one: scores(school.room, one)["mine"]["points"] for one in table}
    assert len(set(table.values())) == 30


def test_both_rounds_are_exported_under_the_number_that_the_class_saw(school):
    create(school.room, open=False)
    first = create(
        school.room, **QUESTION, key=school.page("makeKey", [0, True, 0])["key"], open=False
    )
    school.do("rename_run", name="9a")
    school.do("open_poll", poll_id=first)
    name(school.room, "ada")
    vote(school.room, first, WRONG)
    second = school.do("ask_again", poll_id=first)["poll_id"]
    late = {"type": "vote", "poll_id": first, "choice": RIGHT}
    assert refused(school.phone("ada"), late) == "poll_closed"
    vote(school.room, second, RIGHT)
    for _ in ("in progress", "archived"):
        row = school.table("byStudent", "r1")["Ada"]
        assert [row[f"Result 2 (Round {at}): Why?"] for at in (1, 2)] == ["wrong", "right"]
        assert (row["Points"], row["Right"], row["Wrong"]) == (1000, 1, 0)
        votes = [
            (one[0], one[4], *one[-2:]) for one in school.page("byQuestion", "r1") if one[6] == 1
        ]
        assert votes == [(2, "A", 1, 0), (2, "B", 2, 1)]
        assert [one[1:] for one in school.page("hardest", "9a")[1:]] == [[2, "Why?", 100, 1]]
        school.start("")
    assert second not in school.room.state["_questions"]


def test_back_spares_a_round_whose_first_vote_has_just_come(voting):
    second = do(voting, "ask_again", poll_id=create(voting))
    vote(voting, second["poll_id"], RIGHT)
    do(voting, "take_back", **second)
    assert do(voting, "tally", **second)["voters"] == 1


def test_a_hidden_answer_stays_hidden_in_the_next_round(voting):
    vote(voting, first := create(voting, kind="text", options=[]), "rude")
    do(voting, "moderate", poll_id=first, answer="rude", show=False)
    second = do(voting, "ask_again", poll_id=first)
    vote(voting, second["poll_id"], "Rude!")
    assert do(voting, "tally", **second)["counts"] == {}


def test_an_upvoter_is_not_exported_as_the_author(school):
    school.do("settings", names=True)
    name(school.room, "ada", "ben")
    poll_id = create(school.room, kind="questions", question="Ask", options=[])
    for who, texts in (("ada", ["Why?"]), ("ben", ["Why?", "How?"]), ("ada", ["How?", "Why?"])):
        vote(school.room, poll_id, texts, who)
    cells = [row["Ask"] for row in school.table("byStudent", "r1").values()]
    assert cells == ["How? (upvoted), Why?", "Why? (upvoted), How?"]


@pytest.mark.parametrize(
    "kind, groups",
    [
        ("short", "9,81 9.81 9.810 | 10 10,0 10.00 | -0,500 -0.5"),
        ("text", "9,81 9.81 | 9.810 | 10 | 10,0 10.0 | -0,500 -0.500 | -0.5"),
    ],
)
def test_which_spellings_of_a_number_are_one_answer(voting, tmp_path, kind, groups):
    poll_id = create(voting, kind=kind, options=[], key=committed() if kind == "short" else None)
    do(voting, "show_results", poll_id=poll_id)
    same = [group.split() for group in groups.split("|")]
    same += [[one] for one in ("1", "1,000", "1.000", "1,500", "1.5", "100", "1.2.0", "1.2")]
    for text in (text for spellings in same for text in spellings):
        vote(voting, poll_id, text, text)
    expected = {spellings[0]: len(spellings) for spellings in same}
    assert do(voting, "tally", poll_id=poll_id)["counts"] == expected
    script = """import { rows } from "./lib/polls.js";
        console.log(JSON.stringify(rows(given).map(row => [row.id, row.votes])));"""
    assert dict(run(tmp_path, script, voting.state["polls"][poll_id])) == expected


def test_the_export_by_student_has_the_marks_that_were_set_by_hand(school):
    run = school.start("9a")
    school.page("add", "9a", ["Ana", "Ben", "Cleo", "Dan", "Eve"])
    poll_id = create(school.room, **QUESTION, key=school.page("makeKey", [0, True, 0])["key"])
    for who in ("Ana", "Cleo", "Dan"):
        school.tap(who, "set_name", name=who)
        vote(school.room, poll_id, RIGHT, who)
    assert "Marks" not in school.table("byStudent", run)["Ana"]
    listed = school.room.state["lessons"]["l0"]["names"]["_students"]
    ids = {one["name"]: key for key, one in listed.items()}
    hand = {"Ana": 0.5, "Ben": 1, "Cleo": "absent", "Eve": "excused"}
    school.page("amendRun", run, {"marks": {ids[who]: mark for who, mark in hand.items()}})
    for _ in ("in progress", "archived"):
        rows = school.table("byStudent", run).values()
        assert [(row["Name"], row["Points"], row["Marks"], row["Note"]) for row in rows] == [
            ("Ana", 1000, 0.5, "marks set by hand"),
            ("Ben", 0, 1, "marks set by hand"),
            ("Cleo", 0, "absent", "counted as absent"),
            ("Dan", 1000, 1, ""),
            ("Eve", 0, "excused", "excused"),
        ]
        school.start("")
