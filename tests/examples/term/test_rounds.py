"""Which round of a question counts, on the phones and in the tables alike."""

import pytest

from ftweb.errors import RequestError
from tests.examples.term.page import School
from tests.examples.test_voting_app import create

RIGHT, WRONG = "1", "0"
STUDENTS = ("Ana", "Ben", "Cleo")


class Question:
    """A quiz question that is being asked of three students."""

    def __init__(self, school):
        self.school, self.key = school, school.page("makeKey", [False, True])
        school.do("rename_run", name="9a")
        for name in STUDENTS:
            school.tap(name, "set_name", name=name)
        self.rounds = [create(school.room, question="Why?", options=[*"ab"], key=self.key["key"])]

    def answer(self, **choices):
        for name, choice in choices.items():
            self.school.tap(name, "vote", poll_id=self.rounds[-1], choice=choice)

    def ask_again(self, **choices):
        self.rounds.append(self.school.do("ask_again", poll_id=self.rounds[0])["poll_id"])
        self.answer(**choices)

    def reveal(self, at=-1):
        self.school.do("reveal", poll_id=self.rounds[at], key=self.key["opened"])

    def read_marks(self):
        """Return the students' marks, once the lesson's table and the term agree on them."""
        table, term = self.school.table("byStudent", "r1"), self.school.table("term", "9a")
        marks = [table[name]["Marks"] for name in STUDENTS]
        assert marks == [term[name]["Marks"] for name in STUDENTS]
        assert marks == [table[name]["Right"] for name in STUDENTS]
        assert {row["Possible marks"] for row in table.values()} == {1}
        for row in table.values():
            assert row["Right"] + row["Wrong"] + row["Not answered"] == 1
        return marks

    def check(self, *marks):
        assert self.read_marks() == list(marks)
        points = [self.school.sees(name)["scores"]["mine"]["points"] for name in STUDENTS]
        assert points == [1000 * mark for mark in marks]


@pytest.fixture
def question(school):
    return Question(school)


def test_each_students_last_answer_before_the_reveal_counts(school, question):
    question.answer(Ana=WRONG, Ben=RIGHT, Cleo=RIGHT)
    question.ask_again(Ana=RIGHT, Cleo=WRONG)
    assert "mine" not in school.sees("Ben")["scores"]
    question.reveal()
    question.check(1, 1, 0)
    assert school.sees("Ben")["gained"]["mine"] == 1000
    question.ask_again(Ben=WRONG, Cleo=RIGHT)
    question.check(1, 1, 0)
    question.reveal()
    question.check(1, 1, 0)
    assert "gained" not in school.sees("Cleo")
    school.start("9b")
    assert question.read_marks() == [1, 1, 0]
    assert [one[-2:] for one in school.page("hardest", "9a")[1:]] == [[67, 3]]
    school.page("reopen", "r1")
    question.check(1, 1, 0)


def test_a_reveal_before_the_first_answer_does_not_end_the_marking(school, question):
    question.reveal()
    question.ask_again(Ana=RIGHT, Ben=WRONG)
    assert "mine" not in school.sees("Ana")["scores"]
    question.ask_again(Ben=RIGHT)
    question.reveal()
    question.ask_again(Cleo=RIGHT)
    question.check(1, 1, 0)


def test_back_does_not_forget_that_the_answer_was_shown(school, question):
    question.answer(Ana=RIGHT, Ben=WRONG)
    question.ask_again()
    question.reveal()
    question.check(1, 0, 0)
    school.page("take", "previous")
    school.page("take", "close")  # Reopen voting is not offered
    state = school.room.state
    assert (state["current"], state["polls"]["p1"]["status"]) == ("p1", "closed")
    question.ask_again(Ben=RIGHT)
    question.check(1, 0, 0)


def test_a_round_with_votes_cannot_be_opened_after_the_reveal(school, question):
    question.answer(Ana=RIGHT, Ben=WRONG)
    question.ask_again(Ben=WRONG)
    question.reveal()
    with pytest.raises(RequestError, match="has seen the right answer"):
        school.do("open_poll", poll_id="p1")
    question.check(1, 0, 0)


def test_next_passes_an_interrupted_round_whose_answer_was_shown(school, question):
    question.answer(Ana=RIGHT)
    question.ask_again(Ben=WRONG)
    school.do("select_poll", poll_id="p1")
    question.reveal(0)
    school.do("create_poll", kind="rating", question="Clear?")
    school.page("take", "previous")
    state = school.room.state
    assert (state["current"], state["polls"]["p2"]["status"]) == ("p2", "closed")


def test_back_takes_an_empty_round_back_after_the_reveal(school, question):
    question.answer(Ana=RIGHT, Ben=WRONG)
    question.ask_again()
    school.page("take", "next")
    question.ask_again()
    school.page("take", "previous")
    assert question.rounds.pop() not in school.room.state["polls"]
    question.check(1, 0, 0)


@pytest.mark.parametrize("is_revealed, marks", [(False, (1, 1, 0)), (True, (1, 0, 0))])
def test_a_self_paced_round_follows_the_same_rule(school, question, is_revealed, marks):
    question.answer(Ana=RIGHT, Ben=WRONG)
    question.ask_again()
    if is_revealed:
        school.do("select_poll", poll_id=question.rounds[0])
        question.reveal(0)
    school.do("start_paced")
    question.answer(Ben=RIGHT)
    school.do("end_paced")
    question.reveal()
    question.check(*marks)


def test_rounds_of_an_earlier_release_keep_their_marks(school, question, script):
    question.answer(Ana=RIGHT, Ben=RIGHT)
    question.reveal()
    question.ask_again(Cleo=RIGHT)
    question.reveal()
    state = school.room.state
    for part in ("polls", "_questions"):
        del state[part][question.rounds[1]]["practice"]
    with School(script, state) as question.school:
        question.school.do("settings", board=True)
        question.check(0, 0, 1)
        question.ask_again(Ana=RIGHT)
        question.check(0, 0, 1)
        question.school.page("chooseRound", "r1", "p1", "p1")
        question.check(1, 1, 0)


def test_the_teacher_chooses_a_round_and_undoes_that(school, question):
    question.answer(Ana=RIGHT, Ben=WRONG)
    question.ask_again(Ben=RIGHT)
    question.reveal()
    question.ask_again(Cleo=RIGHT)
    question.reveal()
    choices = [*zip(question.rounds, ([1, 0, 0], [0, 1, 0], [0, 0, 1]), strict=True)]
    for chosen, marks in [*choices, ("", [1, 1, 0]), choices[0]]:
        school.page("chooseRound", "r1", "p1", chosen)
        question.check(*marks)
    school.start("9b")
    assert question.read_marks() == [1, 0, 0]
    for chosen, marks in [("", [1, 1, 0]), *choices]:
        school.page("chooseRound", "r1", "p1", chosen)
        assert question.read_marks() == marks
    school.page("reopen", "r1")
    question.check(0, 0, 1)
    school.do("delete_poll", poll_id=question.rounds[2])
    question.check(1, 1, 0)


def test_pages_that_were_not_shown_take_no_number(school):
    page = {"kind": "slide", "question": "Page", "open": False}
    for number in (1, 2):
        school.do("create_poll", **page, page={"deck": "abcdefgh", "number": number})
    Question(school).answer(Ana=RIGHT)
    school.do("move_poll", poll_id="p3", to=2)
    for _ in ("in progress", "archived"):
        assert {row[0] for row in school.page("byQuestion", "r1")[1:]} == {1}
        assert school.table("byStudent", "r1")["Ana"]["Result 1: Why?"] == "right"
        school.start("9b")


@pytest.mark.parametrize("is_change", [False, True])
def test_a_vote_from_after_a_reveal_elsewhere_stops_counting(school, question, is_change):
    school.room.wait(5)
    question.answer(Ana=RIGHT, **({"Ben": WRONG} if is_change else {}))
    school.room.wait(5)
    revealed_at = school.do("clock")
    school.room.wait(5)
    question.answer(Ben=RIGHT)
    reveal = {"type": "reveal", "poll_id": "p1", "key": question.key["opened"]}
    school.teacher.send(reveal, replayed=True, accepted_at=revealed_at)
    assert school.sees("Ben")["scores"]["mine"]["points"] == 0
    table = school.table("byStudent", "r1")
    assert [(table[name]["Right"], table[name]["Wrong"]) for name in ("Ana", "Ben")] == [
        (1, 0),
        (0, is_change),
    ]
