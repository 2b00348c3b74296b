"""Votes that phones hand in too late count in their lesson, as if they had come in time."""

import json

import pytest

from ftweb.errors import RequestError
from tests.examples.term.test_catch_up import ask
from tests.examples.test_voting_app import create
from tests.examples.test_voting_claims import RIGHT, WRONG


class Outage:
    """9a is at its first question when the laptop dies. Ada has answered, and Ben has not."""

    def __init__(self, school):
        self.school, self.requests, self.sent = school, [], []
        school.page("add", "9a", ["Ada", "Ben", "Cem"])
        (self.one, self.key), (self.two, _) = ask(school, "One"), ask(school, "Two")
        self.run = school.start("9a")
        school.tap("ada", "set_name", name="Ada")
        school.tap("ben", "set_name", name="Ben")
        school.do("open_poll", poll_id=self.one)
        school.tap("ada", "vote", poll_id=self.one, choice=WRONG)

    def note(self, phone, type_, /, reply=None, **members):
        """Add a request that only the phones have."""
        self.school.room.wait(1)
        is_remote = phone == "remote"
        message = {"type": type_, **({} if is_remote else {"run": self.run}), **members}
        self.requests.append(
            {"reason": "late", "device_id": self.device(phone), "presenter": is_remote}
            | {"at": self.school.do("clock"), "message": message, "reply": reply}
        )

    def device(self, phone):
        return self.school.phone(phone).device_id

    def vote(self, poll_id, **choices):
        for phone, choice in choices.items():
            self.note(phone, "vote", poll_id=poll_id, choice=choice)

    def leave(self, how):
        self.school.room.wait(24 * 3600)
        if how == "ended":
            self.school.page("add", "9b", ["Zoe"])
            self.school.start("9b")
        elif how == "paused":
            self.school.do("create_lesson", tag="anothers")
            self.school.do("select_lesson", lesson_id="lanothers")

    def offer(self):
        phones = self.school.page("listLatePhones", {"list": self.requests})
        return [(one["name"], one["added"], one["changed"], one["isUnproven"]) for one in phones]

    def add(self, *unticked):
        self.school.before_send = self.sent.append
        self.school.page("addLateVotes", {"list": self.requests}, [*map(self.device, unticked)])

    def read_answers(self, run=None):
        """Return each student's answer to the first question, from the table by student."""
        table = self.school.table("byStudent", run or self.run)
        return {
            name: next(row[heading] or "-" for heading in row if heading.endswith("One"))[-1]
            for name, row in table.items()
        }


@pytest.fixture
def outage(school):
    return Outage(school)


everywhere = pytest.mark.parametrize("how", ["ended", "paused", "in progress"])


def test_one_that_was_taken_back_or_unfinished_is_not_shown(outage):
    text = create(outage.school.room, kind="text", options=[])
    outage.vote(outage.one, ben=RIGHT)
    outage.note("ben", "withdraw_vote", poll_id=outage.one)
    outage.note("ada", "vote", poll_id=text, choice="Half a", unfinished=True)
    assert outage.offer() == [("Ada", 1, 0, False)]
    outage.add()
    assert outage.school.do("tally", poll_id=text) == {"poll_id": text, "counts": {}, "voters": 1}


@everywhere
def test_they_go_to_the_right_students_once(outage, how):
    outage.vote(outage.one, ada=RIGHT, ben=RIGHT, cem=RIGHT, dua=WRONG)
    outage.vote(outage.one, ben=WRONG)
    outage.note("cem", "set_name", name="cem")
    outage.note("dua", "set_name", name="Dua", code="ABCDEF")
    outage.leave(how)
    assert outage.offer() == [
        ("Ada", 0, 1, False),
        ("Ben", 1, 0, False),
        ("Cem", 1, 0, True),
        ("Dua", 1, 0, True),
    ]
    outage.add()
    assert outage.read_answers() == {"Ada": "b", "Ben": "a", "Cem": "b", "Dua": "a"}
    assert outage.school.code_of("9a", "Dua") == "ABCDEF"
    assert outage.offer() == []
    assert outage.school.page("listLatePhones", {"again": outage.requests}) == []


def test_the_next_class_is_neither_disturbed_nor_told(outage, school):
    outage.note("dua", "set_name", name="Dua")
    outage.vote(outage.one, ben=RIGHT, dua=RIGHT)
    outage.leave("ended")
    school.do("open_poll", poll_id=outage.one)
    school.tap("zoe", "vote", poll_id=outage.one, choice=WRONG)
    before = school.phone("zoe").state
    outage.add()
    # Adding reserves ids, which no page shows.
    assert school.phone("zoe").state | {"created": 0} == before | {"created": 0}
    in_the_log = json.dumps([outage.sent, school.room.state])
    assert [one for one in ("Dua", "Ben", outage.device("ben")) if one in in_the_log] == []


@everywhere
def test_a_later_vote_and_the_teachers_mark_hold(outage, school, how):
    outage.vote(outage.one, ada="2", ben=RIGHT)
    school.room.wait(5)
    school.tap("ada", "vote", poll_id=outage.one, choice=RIGHT)
    school.page("setHandMark", outage.run, "Ben", "excused")
    outage.leave(how)
    marks = school.table("term", "9a")
    assert outage.offer() == [("Ben", 1, 0, False)]
    outage.add()
    assert outage.read_answers()["Ada"] == outage.read_answers()["Ben"] == "b"
    assert school.table("term", "9a")["Ben"] == marks["Ben"]


@everywhere
def test_the_questions_that_a_remote_asked_come_too(outage, school, how):
    outage.vote(outage.two, ben=RIGHT)  # nobody has asked it yet
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ada=RIGHT)
    quick = {"kind": "single", "question": "Quick", "options": ["y", "n"], "tag": "quickone"}
    outage.note("remote", "quick_poll", {"poll_id": "pquickone"}, **quick)
    outage.vote("pquickone", ben="1")
    outage.note("remote", "ask_again", {"poll_id": "pagainone"}, poll_id=outage.one)
    outage.vote("pagainone", ada=RIGHT)
    outage.leave(how)
    assert outage.offer() == [("Ada", 2, 0, False), ("Ben", 1, 0, False)]
    outage.add()
    school.start("9c")
    polls = school.read(outage.run)["polls"]
    assert {key: poll["voters"] for key, poll in polls.items()} == dict.fromkeys(
        [outage.one, outage.two, "pquickone", "pagainone"], 1
    )
    assert school.table("byStudent", outage.run)["Ada"]["Marks"] == 2
    school.page("reopen", outage.run)
    assert school.do("tally", poll_id="pquickone")["counts"] == {"0": 0, "1": 1}


def test_a_round_after_the_reveal_earns_no_marks(outage, school):
    outage.note("remote", "reveal", poll_id=outage.one, key=outage.key)
    outage.note("remote", "ask_again", {"poll_id": "pagainone"}, poll_id=outage.one)
    outage.vote("pagainone", ada=RIGHT)
    outage.leave("ended")
    outage.add()
    assert school.table("byStudent", outage.run)["Ada"]["Marks"] == 0


def test_a_class_that_a_remote_started_becomes_a_lesson_of_its_own(outage, school):
    first, outage.run = outage.run, "rnewclass"
    outage.note("remote", "start_run", lesson_id="l0", name="9c", tag="newclass")
    outage.note("remote", "open_poll", poll_id=outage.one)
    outage.note("eve", "set_name", name="Eve")
    outage.vote(outage.one, eve=RIGHT)
    outage.leave("ended")
    outage.add()
    assert outage.read_answers() == {"Eve": "b"}
    assert list(school.table("term", "9c")) == ["Eve"]
    assert "Eve" not in outage.read_answers(first)


@everywhere
def test_a_forger_is_shown_and_overrules_nobody(outage, how):
    outage.vote(outage.one, ben=RIGHT)
    outage.note("prank", "open_poll", poll_id=outage.two)
    for phone, name in (("prank", "Ada"), ("other", "Cem")):
        outage.note(phone, "set_name", name=name)
        outage.vote(outage.one, **{phone: RIGHT})
        outage.vote(outage.two, **{phone: RIGHT})
    for choice in ("9", ["0"], {"a": 1}, None):
        outage.note("ada", "vote", poll_id=outage.one, choice=choice)
    outage.note("ada", "vote", poll_id="__proto__", choice="0")
    outage.note("other", "set_name", name="Nobody", run="rinvented")
    outage.leave(how)
    assert outage.offer() == [("Ben", 1, 0, False), ("Cem", 1, 0, True)]
    outage.add("other")
    assert outage.read_answers() == {"Ada": "a", "Ben": "b"}
    assert outage.offer() == []


def test_a_tablet_that_changed_hands_counts_for_its_new_student(outage, school):
    outage.run = school.start("9a")
    school.tap("ben", "attend")
    school.do("open_poll", poll_id=outage.one)
    outage.note("ben", "not_me")
    outage.note("ben", "enter_code", {"accepted": True}, code=school.code_of("9a", "Cem").lower())
    outage.vote(outage.one, ben=RIGHT, ada=WRONG)
    outage.leave("ended")
    assert outage.offer() == [("Ada", 1, 0, False), ("Cem", 1, 0, False)]
    outage.add()
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", "Cem": "b"}


def test_a_deleted_student_does_not_come_back(outage, school):
    outage.note("cem", "set_name", name="Cem")
    outage.vote(outage.one, ben=RIGHT, cem=RIGHT)
    outage.leave("ended")
    for name in ("Ben", "Cem"):
        school.page("setDeleted", "9a", name, True)
    assert outage.offer() == []


CHOICES = [
    *("0", "3", 1, 1.5, "5", " a \u202e b ", "", "x" * 201, "1,5", "1,500", "1e999", None),
    *("84/7", "-1 1/2", "1/0", "1/2/3", "٣/٤"),
    *([], ["1", "0"], ["0", "0"], ["2", "0", "1"], ["a", "A"], [*"abcd"], [1]),
]


@pytest.mark.parametrize(
    "kind", ["single", "multiple", "ranking", "rating", "text", "cloud", "questions", "number"]
)
def test_the_page_takes_the_same_choices_as_the_server(school, kind):
    options = [*"abc"] if kind in ("single", "multiple", "ranking") else []
    poll_id = create(school.room, kind=kind, options=options)
    for choice in CHOICES:
        try:
            school.tap("ada", "vote", poll_id=poll_id, choice=choice)
            stored = school.phone("ada").state["polls"][poll_id]["mine"]
        except RequestError:
            stored = None
        question = school.room.state["_questions"][poll_id]
        assert school.page("checkLateChoice", question, choice) == stored, choice
