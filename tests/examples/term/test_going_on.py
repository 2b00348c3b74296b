"""What a class that goes on with a lesson may still answer, and what its phones are shown."""

import json

import pytest

from ftweb import Server
from tests.examples.conftest import refused
from tests.examples.term.laptops import OPTIONS
from tests.examples.term.test_columns import RIGHT, WRONG, Waves


class Sittings(Waves):
    def hand_in_draft(self, name, poll_id, choice):
        self.do("open_poll", poll_id=poll_id)
        self.tap(self.desks[name], "vote", poll_id=poll_id, choice=str(choice), unfinished=True)

    def reveal(self):
        self.page("take", "next")
        assert "right" in self.room.state["polls"][self.room.state["current"]]
        self.page("sendEarlier")

    def come_back(self, earlier, name):
        """Go on with one student, whose phone is recognised."""
        phone = self.desks[name]
        run = self.hold({}, earlier, desks=[])
        self.desks = {name: phone}
        self.tap(phone, "attend")
        self.page("sendEarlier")
        return run

    def read_work(self, name):
        return self.sees(self.desks[name])["names"]["cards"]["mine"]["earlier"]

    def read_own(self, phone):
        return self.sees(phone)["names"]["earlier"].get("answers", {}).get("mine")

    def read_note(self, name, poll_id):
        """What a student's phone makes of a poll: its answer, its verdict and its status."""
        poll = self.page("addEarlier", self.phone(self.desks[name]).state, poll_id)
        return poll.get("mine"), poll.get("earlier", {}).get("verdict"), poll["status"]


@pytest.fixture
def waves(script):
    with Sittings(script) as made:
        yield made.set_up()


@pytest.mark.parametrize("phones_host", [False, True])
def test_phones_are_out_before_marked_work_comes_back(waves, phones_host):
    first = waves.hold({}, desks=["Ada"])
    waves.do("start_paced", phones_host=phones_host)
    waves.tap(waves.desks["Ada"], "vote", poll_id=waves.one, choice=str(RIGHT))
    waves.start("")
    hosting = {}
    waves.before_send = lambda sent: hosting.setdefault(
        sent["type"].removeprefix("automatic:"), waves.room.state.get("_ftweb_hosting")
    )
    waves.come_back(first, "Ada")
    wanted = None if phones_host else "trusted"
    assert (hosting["put_earlier"], hosting["put_earlier_answers"]) == (wanted, wanted)
    waves.do("start_paced", phones_host=True)
    waves.page("sendEarlier")
    assert "_ftweb_hosting" not in waves.room.state


def test_a_draft_is_finished_after_going_on(waves):
    first = waves.hold({}, desks=["Ada"])
    waves.hand_in_draft("Ada", waves.one, WRONG)
    waves.come_back(first, "Ada")
    waves.do("open_poll", poll_id=waves.one)
    assert waves.read_note("Ada", waves.one) == (str(WRONG), "stepUnfinished", "open")
    waves.ask(waves.one, {"Ada": RIGHT})
    waves.reveal()
    assert waves.sees(waves.desks["Ada"])["scores"]["mine"]["points"] == 1000
    assert waves.read_cells()["Ada"] == [1]
    header, *rows = waves.page("byQuestion", first)
    assert [row[header.index("Votes")] for row in rows[:3]] == [1, 0, 0]


def test_a_draft_counts_until_it_is_replaced_and_its_marks_wait_for_the_key(waves):
    first = waves.hold({}, desks=["Ada"])
    waves.hand_in_draft("Ada", waves.one, RIGHT)
    phone = waves.desks["Ada"]
    waves.hold({waves.one: {"Ben": WRONG}}, first)
    waves.reveal()  # which she has missed
    waves.desks = {"Ada": phone}
    waves.come_back(first, "Ada")
    waves.do("open_poll", poll_id=waves.one)
    assert waves.read_work("Ada") == {"answered": "2", "points": 0, "marks": 0}
    waves.reveal()
    assert waves.read_work("Ada") == {"answered": "2", "points": 1000, "marks": 1}
    assert waves.read_note("Ada", waves.one) == (str(RIGHT), "correct", "closed")
    assert waves.read_cells()["Ada"] == [1]


def test_the_latest_draft_counts_and_a_finished_answer_ends_them(waves):
    first = waves.hold({}, desks=["Ada"])
    waves.hand_in_draft("Ada", waves.one, WRONG)
    waves.hold({}, first, desks=["Ada"])
    waves.hand_in_draft("Ada", waves.one, RIGHT)
    assert waves.read_cells()["Ada"] == [1]
    waves.hold({waves.one: {"Ada": WRONG}}, first)
    assert waves.read_cells()["Ada"] == [0]
    waves.hold({waves.one: {}}, first, desks=["Ada"])
    again = {"type": "vote", "poll_id": waves.one, "choice": str(RIGHT)}
    assert refused(waves.phone(waves.desks["Ada"]), again) == "answered_earlier"


@pytest.mark.parametrize("others", [{"Ada": WRONG}, {}], ids=["one answered", "all blank"])
def test_an_answer_after_its_key_earns_nothing(waves, others):
    first = waves.hold({waves.one: others}, desks=["Ada", "Ben"])
    waves.reveal()
    waves.hold({waves.one: {}}, first, desks=["Ben", "Cem"])
    assert waves.read_note("Ben", waves.one) == (None, "stepTold", "open")
    waves.ask(waves.one, {"Ben": RIGHT, "Cem": RIGHT})
    waves.reveal()
    assert waves.read_note("Ben", waves.one) == (str(RIGHT), "notCounted", "closed")
    points = [waves.sees(waves.desks[one])["scores"]["mine"]["points"] for one in ("Ben", "Cem")]
    assert points == [0, 1000]
    assert waves.read_percents() == {"Ada": 0, "Ben": 0, "Cem": 100, "Dua": 0}
    assert waves.page("listForewarned", first) == [["Ben", False]]


def test_a_draft_stands_once_its_key_was_shown(waves):
    first = waves.hold({}, desks=["Ada"])
    waves.hand_in_draft("Ada", waves.one, WRONG)
    waves.reveal()
    waves.hold({waves.one: {"Ada": RIGHT}}, first)
    assert waves.read_cells()["Ada"] == [0]


def test_a_key_that_the_finale_has_only_marked_was_not_shown(waves):
    first = waves.hold({waves.one: {"Ada": RIGHT}}, desks=["Ada", "Ben"])
    key = waves.page("openKey", waves.one)
    waves.do("show_finale", keys={waves.one: key})
    waves.hold({waves.one: {"Ben": RIGHT}}, first)
    assert waves.read_cells()["Ben"] == [1]


@pytest.mark.parametrize("mark, cell", [("excused", "excused"), ("absent", 1)])
def test_the_keys_cost_no_excuse_and_were_not_seen_by_an_absent_student(waves, mark, cell):
    first = waves.hold({waves.one: {"Ada": RIGHT}}, desks=["Ada", "Ben"])
    waves.reveal()
    waves.page("setHandMark", first, "Ben", mark)
    waves.hold({waves.one: {"Ben": RIGHT}}, first)
    assert waves.read_cells()["Ben"] == [cell]


def test_a_stored_answer_after_its_key_keeps_its_mark(waves):
    first = waves.hold({waves.one: {"Ada": RIGHT}}, desks=["Ada", "Ben"])
    waves.reveal()
    waves.hold({waves.one: {"Ben": RIGHT}}, first)
    state = json.loads(json.dumps(waves.room.state))
    del state["polls"][waves.one]["_at"]  # as every release before 2.0 has it
    waves.restart(state)
    assert waves.read_cells()["Ben"] == [1]
    assert waves.page("listForewarned", first) == [["Ben", True]]


def test_only_her_code_or_the_phone_that_gave_them_shows_her_answers(waves):
    first = waves.hold({waves.one: {"Ada": WRONG, "Ben": RIGHT}})
    own = {waves.one: {"choice": str(WRONG)}}
    waves.come_back(first, "Ada")
    assert waves.read_own(waves.desks["Ada"]) == own
    earlier = waves.room.state["lessons"][waves.lesson]["names"]["earlier"]
    assert list(earlier["answers"]["_of"].values()) == [own], "Ben has not come"

    waves.tap("stranger", "set_name", name="Ada")
    assert waves.read_own(waves.desks["Ada"]) is None, "that phone is hers no longer"
    waves.page("sendEarlier")
    assert waves.read_own("stranger") is None

    waves.hold({}, first, desks=[])
    waves.tap("stranger", "attend")
    waves.page("sendEarlier")
    assert waves.sees("stranger")["names"]["mine"] == "Ada"
    assert waves.read_own("stranger") is None, "it is recognised, but did not give them"

    waves.page("renewCode", "9a", "Ada")
    waves.tap("borrowed", "enter_code", code=waves.code_of("9a", "Ada"))
    waves.page("sendEarlier")
    assert waves.read_own("borrowed") == own
    waves.end()
    assert "answers" not in json.dumps(
        [waves.read(one)["names"] for one in waves.room.state["_archive"]]
    )


def test_answers_that_were_on_their_way_do_not_reach_a_tablets_next_user(waves):
    first = waves.hold({waves.one: {"Ada": WRONG}})
    run = waves.come_back(first, "Ada")
    tablet = waves.desks["Ada"]
    student = waves.sees(tablet)["names"]["cards"]["mine"]["id"]
    answers = {waves.phone(tablet).device_id: {"student": student, "given": waves.read_own(tablet)}}
    waves.tap(tablet, "not_me")
    assert waves.read_own(tablet) is None
    waves.tap(tablet, "set_name", name="Ben")
    waves.do("put_earlier_answers", run=run, answers=answers)
    assert waves.read_own(tablet) is None


def test_she_learns_what_her_answers_earned_as_they_were_asked(waves):
    first = waves.hold_all(Ada=RIGHT)
    waves.end()
    waves.edit(waves.two, ["B", "A", "C"], right=1)
    waves.edit(waves.three, OPTIONS, right=2)
    waves.come_back(first, "Ada")
    assert waves.read_own(waves.desks["Ada"]) == {
        waves.one: {"choice": "0"},
        waves.two: {"text": "A", "credit": None},
        waves.three: {"choice": "0", "credit": None},
    }
    for poll_id, shown in ((waves.one, "0"), (waves.two, None), (waves.three, "0")):
        waves.do("open_poll", poll_id=poll_id)
        assert waves.read_note("Ada", poll_id) == (shown, "answeredEarlier", "closed")
        waves.reveal()
        assert waves.read_note("Ada", poll_id) == (shown, "correct", "closed")


def test_the_projector_waits_only_for_answers_that_would_count(waves):
    first = waves.hold({waves.one: {"Ada": RIGHT}}, desks=["Ada", "Ben"])
    waves.reveal()
    waves.hold({}, first, desks=["Cem"])
    waves.hand_in_draft("Cem", waves.one, WRONG)
    waves.hold({waves.one: {"Dua": RIGHT}}, first, desks=["Ada", "Ben", "Cem", "Dua"])
    assert waves.page("countAwaited", 4) == {"expected": 2, "missing": ["Cem"]}
    waves.ask(waves.one, {"Cem": RIGHT})
    assert waves.page("countAwaited", 4) == {"expected": 2, "missing": []}
    assert waves.page("countAwaited", 5) == {"expected": 3, "missing": []}, "one has no name"


@pytest.mark.parametrize("left", ["blank", "unfinished"])
def test_a_survey_goes_on_with_the_question_that_the_bell_cut_short(waves, left):
    waves.do("settings", names=True)
    waves.lesson = waves.prepare("Survey", questions=[])
    text = {"kind": "text", "options": [], "key": None}
    one, two, _ = (waves.add_question(waves.lesson, "Why?", **text) for _ in range(3))
    first = waves.hold({one: {"Ada": "Because"}, two: {}})
    if left == "unfinished":
        waves.hand_in_draft("Ada", two, "Bec")
    waves.come_back(first, "Ada")
    waves.page("take", "next")
    assert waves.room.state["current"] == two


def test_a_hall_gets_as_many_earlier_answers_as_fit(waves):
    names = [f"Student {number}" for number in range(500)]
    texts = ["x" * 200] * 20 + ["No"] * 29
    lesson = waves.prepare("Essays", questions=[])
    *polls, last = [
        waves.add_question(lesson, "Why?", kind="text", options=[], key=None) for _ in range(50)
    ]
    waves.do("settings", names=True)
    first = waves.begin("9c", lesson, names)
    for poll_id in polls:
        waves.do("open_poll", poll_id=poll_id)
    waves.hand_in_draft(names[0], last, "y" * 200)
    # One vote after another would take minutes.
    state = json.loads(json.dumps(waves.room.state))
    for poll_id, text in zip(polls, texts, strict=True):
        box = dict.fromkeys(state["lessons"][lesson]["names"]["_seats"], text)
        state["polls"][poll_id] |= {"_of": box, "voters": len(box)}
    waves.restart(state)
    waves.page("goOn", first)
    for phone in waves.desks.values():
        waves.tap(phone, "attend")
    waves.page("sendEarlier")

    shown = waves.room.state["lessons"][lesson]["names"]["earlier"]["answers"]["_of"]
    assert len(shown) == 500
    assert 1_000_000 < len(json.dumps(shown, separators=",:")) < 1_600_000
    own = waves.read_own(waves.desks[names[0]])
    assert {last, *polls[20:]} < set(own) < {last, *polls}
    assert waves.read_work(names[0])["answered"] == "1" * 49 + "2"
    waves.ask(last, {names[0]: "Done"})


def test_earlier_answers_leave_the_room_that_today_needs(waves, monkeypatch):
    first = waves.hold({waves.one: {"Ada": WRONG}})
    monkeypatch.setattr(Server, "has_room", lambda _, size: size < 550_000)
    waves.come_back(first, "Ada")
    assert waves.read_own(waves.desks["Ada"]) is None
    assert waves.read_work("Ada")["answered"] == "1"
    waves.ask(waves.two, {"Ada": RIGHT})
