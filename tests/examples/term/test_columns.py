"""A class has one column for a lesson, however many sittings it takes."""

import json

import pytest

from tests.examples.conftest import refused
from tests.examples.term.laptops import OPTIONS, Laptop

RIGHT, WRONG = 0, 1
NAMES = ["Ada", "Ben", "Cem", "Dua"]


class Waves(Laptop):
    """A laptop with a class of four, and a lesson of three questions in which A is right."""

    def set_up(self):
        self.page("add", "9a", NAMES)
        self.lesson = self.prepare("Waves", questions=["One", "Two", "Three"])
        self.one, self.two, self.three = self.room.state["lessons"][self.lesson]["_order"]
        return self

    def hold(self, answers, earlier=None, desks=None):
        """Hold a sitting. By question, `answers` has each student's."""
        names = desks or sorted({name for given in answers.values() for name in given})
        self.room.wait(24 * 3600)
        if earlier:
            run = self.page("goOn", earlier)
            self.desks = {name: f"{name} {run}" for name in names}
            for name, phone in self.desks.items():
                self.tap(phone, "set_name", name=name)
        else:
            run = self.begin("9a", self.lesson, names)
        for poll_id, given in answers.items():
            self.ask(poll_id, given)
        return run

    def hold_all(self, earlier=None, **given):
        return self.hold(dict.fromkeys((self.one, self.two, self.three), given), earlier)

    def read_cells(self):
        header, *rows = self.page("term", "9a")
        return {row[0]: row[8 : len(header) - (header[-1] == "Note")] for row in rows}

    def read_names(self, group):
        return [one["name"] for one in self.page("list", group)]

    def read_percents(self):
        return {name: row["Percent"] for name, row in self.table("term", "9a").items()}

    def correct_key(self, run, poll_id, right):
        question = self.room.state["_questions"][poll_id]["question"]
        form = [("question", question), ("weight", 1), (f"right{right}", "on")]
        self.page("correct", run, poll_id, form + [("option", one) for one in OPTIONS])

    def edit(self, poll_id, options, right, **more):
        key = self.page("makeKey", [at == right for at in range(3)])["key"]
        question = self.room.state["_questions"][poll_id]["question"]
        members = {"kind": "single", "question": question, "options": options, "key": key}
        self.do("edit_poll", poll_id=poll_id, **members, **more)


@pytest.fixture
def waves(script):
    with Waves(script) as made:
        yield made.set_up()


def test_two_halves_of_a_class_share_a_column(waves):
    first = waves.hold_all(Ada=RIGHT, Ben=WRONG)
    assert waves.page("findEarlierColumn", "9A", waves.lesson) == first
    assert waves.page("findEarlierColumn", "9b", waves.lesson) is None
    second = waves.hold_all(first, Cem=RIGHT)
    assert waves.read_cells() == {"Ada": [3], "Ben": [0], "Cem": [3], "Dua": ["absent"]}
    assert waves.read_percents() == {"Ada": 100, "Ben": 0, "Cem": 100, "Dua": 0}
    waves.end()
    assert waves.page("byStudent", second) == waves.page("byStudent", first)
    assert [row[3:] for row in waves.page("hardest", "9a")[1:]] == [[67, 3]] * 3
    header, *rows = waves.page("byQuestion", first)
    assert [row[header.index("Votes")] for row in rows[:3]] == [2, 1, 0]


def test_a_test_that_was_cut_short_is_finished_on_other_phones(waves):
    first = waves.hold({waves.one: {"Ada": RIGHT, "Ben": WRONG}, waves.two: {"Ada": RIGHT}})
    waves.hold({waves.two: {"Ben": RIGHT}, waves.three: {"Ada": RIGHT, "Ben": RIGHT}}, first)
    assert waves.read_cells() == {"Ada": [3], "Ben": [2], "Cem": ["absent"], "Dua": ["absent"]}


def test_a_phone_learns_what_was_answered_but_not_how(waves):
    first = waves.hold({waves.one: {"Ada": RIGHT, "Ben": WRONG}, waves.two: {"Ada": WRONG}})
    waves.hold({waves.one: {}}, first, desks=["Ada", "Ben"])
    names = waves.sees(waves.desks["Ben"])["names"]
    assert names["earlier"] == {"questions": [waves.one, waves.two], "shown": {}}
    assert names["cards"]["mine"]["earlier"] == {"answered": "10", "points": 0, "marks": 0}
    again = {"type": "vote", "poll_id": waves.one, "choice": str(RIGHT)}
    assert refused(waves.phone(waves.desks["Ben"]), again) == "answered_earlier"
    # A standby has the whole state, and would learn a secret key from its own marks.
    work = waves.room.state["lessons"][waves.lesson]["names"]["earlier"]["_work"]
    assert {(one["marks"], one["points"]) for one in work.values()} == {(0, 0)}

    waves.ask(waves.two, {"Ben": RIGHT})
    waves.do("show_finale", keys={})
    waves.page("sendEarlier")
    assert waves.sees(waves.desks["Ada"])["scores"]["mine"] == {"points": 1000, "place": 1}
    waves.end()
    assert "_work" not in json.dumps([waves.read(one) for one in waves.room.state["_archive"]])


def test_columns_are_joined_and_separated_without_loss(waves):
    first = waves.hold_all(Ada=RIGHT, Ben=WRONG)
    second = waves.hold_all(Ben=RIGHT, Cem=RIGHT)
    waves.page("setHandMark", first, "Cem", "excused")
    waves.page("setHandMark", second, "Ada", "excused")
    waves.page("setHandMark", second, "Dua", "excused")
    apart = waves.read_cells()
    assert apart["Ben"] == [0, 3]
    for _ in ("in progress", "archived"):
        waves.page("joinColumns", second, first)
        assert waves.read_cells() == {"Ada": [3], "Ben": [0], "Cem": [3], "Dua": ["excused"]}
        waves.page("separateSitting", first)
        assert waves.read_cells() == apart
        waves.end()


def test_later_sittings_stay_together_without_the_first(waves):
    first = waves.hold_all(Ada=RIGHT)
    second, third = waves.hold_all(first, Ben=RIGHT), waves.hold_all(first, Cem=RIGHT)
    waves.end()
    waves.do("delete_run", run_id=first)
    assert waves.page("listSittingIds", third) == [second, third]
    waves.hold_all(second, Dua=WRONG)
    assert waves.read_cells() == {"Ada": ["absent"], "Ben": [3], "Cem": [3], "Dua": [0]}


def test_runs_that_two_laptops_linked_to_each_other_are_one_column(waves):
    first, second = waves.hold_all(Ada=RIGHT), waves.hold_all(Ben=RIGHT)
    waves.do("join_run", run_id=first, column=second)
    waves.do("join_run", run_id=second, column=first)
    assert waves.page("listSittingIds", second) == [first, second]
    join = {"type": "join_run", "run_id": first, "column": first}
    assert refused(waves.teacher, join) == "bad_run"
    assert refused(waves.teacher, join | {"run_id": "rnone"}) == "unknown_run"


def test_a_correction_reaches_every_sitting(waves):
    first = waves.hold({waves.one: {"Ada": WRONG}})
    second = waves.hold_all(first, Ben=WRONG)
    waves.correct_key(first, waves.one, WRONG)
    assert waves.read_cells()["Ada"] == waves.read_cells()["Ben"] == [1]
    waves.end()
    waves.correct_key(second, waves.three, WRONG)
    assert (waves.read_cells()["Ada"], waves.read_cells()["Ben"]) == ([1], [2])


def test_an_answer_is_marked_as_it_was_asked(waves):
    first = waves.hold_all(Ada=RIGHT, Ben=WRONG)
    waves.end()
    waves.edit(waves.one, ["B", "A", "C"], right=1)
    waves.edit(waves.two, OPTIONS, right=2)
    answers = {waves.one: {"Cem": 1, "Dua": 0}, waves.two: {"Cem": 2, "Dua": 0}}
    waves.hold(answers, first)
    assert waves.read_cells() == {"Ada": [3], "Ben": [0], "Cem": [2], "Dua": [0]}
    assert waves.read_percents()["Ada"] == 100
    waves.page("countRound", first, waves.one, 1)
    assert waves.read_cells()["Cem"] == [2]


@pytest.mark.parametrize("deleted", ["question", "lesson"])
def test_what_was_deleted_since_is_asked_again(waves, deleted):
    waves.edit(waves.two, OPTIONS, right=0, seconds=30)
    first = waves.hold_all(Ada=RIGHT)
    waves.start("", "l0")
    if deleted == "lesson":
        waves.do("delete_lesson", lesson_id=waves.lesson)
    else:
        waves.do("delete_poll", poll_id=waves.two)
    waves.hold_all(first, Ben=RIGHT)
    order = [waves.one, waves.two, waves.three]
    assert waves.room.state["lessons"][waves.lesson]["_order"] == order
    assert waves.read_percents()["Ben"] == 100
    assert waves.room.state["polls"][waves.two]["seconds"] == 30
    waves.end()
    assert waves.two not in waves.room.state["_questions"]


def test_one_tablet_is_two_students_in_two_sittings(waves):
    runs = []
    for name, choice in (("Ada", RIGHT), (None, WRONG)):
        runs.append(waves.hold({}, runs[0] if runs else None))
        if name:
            waves.tap("tablet", "set_name", name=name)
        else:
            waves.tap("tablet", "not_me")
        waves.desks = {name: "tablet"}
        waves.ask(waves.one, {name: choice})
    key = f"{waves.phone('tablet').device_id}@{runs[1]}"
    waves.page("giveAnswers", runs[0], [key], "Ben")
    assert waves.read_cells() == {"Ada": [1], "Ben": [0], "Cem": ["absent"], "Dua": ["absent"]}


def test_marks_by_hand_hold_for_the_column(waves):
    first = waves.hold({waves.one: {"Ada": RIGHT, "Ben": WRONG}})
    waves.page("setHandMark", first, "Ben", "excused")
    waves.hold_all(first, Ben=RIGHT)
    assert waves.read_cells()["Ben"] == [3], "whoever was excused begins again"
    for mark, cell in (("excused", "excused"), (2.5, 2.5), ("absent", "absent"), (None, 2)):
        waves.page("setHandMark", first, "Ben", mark)
        assert waves.read_cells()["Ben"] == [cell]


def test_lessons_from_before_a_student_enrolled_do_not_count(waves):
    first = waves.hold_all(Ada=RIGHT)
    waves.do("show_finale")
    waves.room.wait(60)
    waves.page("add", "9a", ["Eli"])
    waves.hold_all(Eli=RIGHT, Fay=RIGHT)
    waves.room.wait(60)
    waves.page("add", "9a", ["Gus"])  # during the lesson, which he has missed
    cells = waves.read_cells()
    assert cells["Eli"] == cells["Fay"] == ["not yet enrolled", 3]
    assert (cells["Gus"], cells["Ben"]) == (["not yet enrolled", "absent"], ["absent"] * 2)
    row = waves.table("term", "9a")["Fay"]
    assert (row["Lessons"], row["Possible marks"], row["Percent"]) == (1, 3, 100)

    waves.page("setHandMark", first, "Eli", "absent")
    waves.page("merge", "9a", "Fay", "Dua")
    assert waves.read_percents()["Eli"] == waves.read_percents()["Dua"] == 50


def test_a_newcomers_mark_travels_into_a_lesson_from_which_somebody_was_deleted(waves, script):
    first = waves.hold_all(Ada=RIGHT, Ben=RIGHT)
    waves.end()
    waves.page("setDeleted", "9a", "Ben", True)
    assert waves.page("erase", "9a", "Ben") == []
    with Waves.restore(script, waves) as home:
        waves.room.wait(60)
        waves.page("add", "9a", ["Eli"])
        waves.page("setHandMark", first, "Eli", 2)
        assert home.add(waves) is None
        assert home.read_cells()["Eli"] == [2]


@pytest.mark.parametrize(
    "revealed, today, first", [(0, "Ada", 0), (2, "Ada", 2), (2, "Ben", 0), (3, "Ada", 0)]
)
def test_next_goes_on_after_the_last_key_that_was_shown(waves, revealed, today, first):
    written = waves.add_question(waves.lesson, "Why?", kind="text", options=[], key=None)
    order = [waves.one, waves.two, written, waves.three]
    waves.do("move_poll", poll_id=written, to=2)
    earlier = waves.hold({}, desks=["Ada"])
    for at, poll_id in enumerate((waves.one, waves.two, waves.three)):
        waves.ask(poll_id, {"Ada": RIGHT})
        if at < revealed:
            waves.page("take", "next")
    waves.ask(written, {"Ada": "Because"})
    waves.hold({}, earlier, desks=[today])
    waves.page("take", "next")
    assert waves.room.state["current"] == order[first]


def test_classes_that_have_all_moved_up_a_year_do_so_on_the_other_laptop(waves, script):
    waves.page("add", "10a", ["Eli"])
    with Waves.restore(script, waves) as home:
        waves.room.wait(60)
        waves.do("rename_class", name="10a", to="11a")
        waves.do("rename_class", name="9a", to="10a")
        assert home.add(waves) is None
        assert sorted(home.read_names("10a")) == NAMES
        assert home.read_names("11a") == ["Eli"]


def test_the_teacher_learns_who_had_seen_a_key_and_who_is_still_to_come(waves):
    first = waves.hold({waves.one: {"Ada": RIGHT}}, desks=["Ada", "Ben"])
    waves.page("take", "next")
    waves.hold({waves.one: {"Ben": RIGHT, "Cem": RIGHT}}, first)
    assert waves.page("listForewarned", first) == [["Ben", False]]
    assert waves.page("listAbsent") == ["Dua"]


QUESTION = {"kind": "single", "question": "One", "options": ["a", "b"]}


@pytest.mark.parametrize(
    "change, parts",
    [
        ({}, 2),
        ({"order": ["p", "q"]}, 1),
        ({"order": [], "polls": {}}, 1),
        ({"polls": {"p": {"kind": "single"}}}, 1),
        ({"polls": {"p": QUESTION | {"right": ["1"]}}}, 1),
    ],
)
def test_wrong_parts_restore_no_question(script, change, parts):
    with Laptop(script) as laptop:
        lesson_id = laptop.prepare("Waves")
        run_id = laptop.teach("9a", lesson_id, {"Ada": RIGHT})
        sent = {"lesson_id": lesson_id, "title": "", "order": ["p"], "polls": {"p": QUESTION}}
        laptop.do("reopen_part", run_id=run_id, part=0, path=[], value=sent | change)
        restore = {"type": "restore_questions", "run_id": run_id, "parts": parts}
        assert refused(laptop.teacher, restore) == "bad_run"
        assert "p" not in laptop.room.state["_questions"]
