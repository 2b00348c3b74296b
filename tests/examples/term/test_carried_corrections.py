"""Corrections and edits of one lesson on two laptops. ``FTWEB_TERMS=1000`` plays more schedules."""

import copy
import os
import random
from dataclasses import dataclass, field

import pytest

from ftweb.errors import RequestError
from tests.examples.term.laptops import Laptop

LESSON, CHOSEN, TYPED = "lforcesxx", "pchosenxx", "ptypedxxx"
ANSWERS = {"Ada": (0, "force"), "Ben": (1, "Kraft"), "Cem": (2, "sila")}
AS_TAUGHT = {"Ada": [2], "Ben": [0], "Cem": [0]}
WITH_NEW_KEY = {"Ada": [1], "Ben": [1], "Cem": [0]}
ACCEPTED = ["force", "~~ Kraft"]


def prepare(laptop):
    laptop.prepare("Forces", LESSON[1:], ())
    laptop.add_question(LESSON, "Why?", tag=CHOSEN[1:])
    key = laptop.page("makeKey", ["force"])["key"]
    laptop.add_question(LESSON, "What?", kind="short", options=[], key=key, tag=TYPED[1:])


def teach(laptop, group):
    run = laptop.begin(group, LESSON, ANSWERS)
    for at, poll_id in enumerate((CHOSEN, TYPED)):
        laptop.ask(poll_id, {name: given[at] for name, given in ANSWERS.items()})
    laptop.end()
    return run


def let_time_pass(*laptops):
    now = max(one.do("clock") for one in laptops) + 3600
    for one in laptops:
        one.room.wait(now - one.do("clock"))


def edit(laptop, poll_id, **changes):
    """Change a question in the editor."""
    draft = laptop.page("toDraft", poll_id) | changes
    laptop.do("edit_poll", poll_id=poll_id, **laptop.page("seal", draft, poll_id)["members"])


def mark_option(right, texts="ABC"):
    return [{"text": text, "right": text == right} for text in texts]


def exchange(one, other):
    """Each adds the other's backup from before, and then neither has anything to offer."""
    earlier = one.back_up()
    assert (one.add(other), other.add(earlier)) == (None, None)
    assert one.list_lessons() == other.list_lessons()
    for laptop, source in ((one, other), (other, one), (other, earlier)):
        assert [offer for offer in laptop.list_offers(source) if offer[-1]] == []


def list_corrected(laptop, source):
    offers = laptop.page("offers", source.back_up())
    return [
        (one["className"], one["correction"]["number"], one["ticked"])
        for one in offers
        if one["kind"] == "correction"
    ]


@pytest.fixture
def both(script, stack):
    """The laptops at home and at school. Both have 9a, as run r2."""
    home, school = (stack.enter_context(Laptop(script, key=key)) for key in ("aa", "bb"))
    prepare(school)
    assert teach(school, "9a") == "r2"
    assert home.add(school) is None
    let_time_pass(home, school)
    return home, school


@pytest.mark.parametrize("is_home_first", [False, True])
@pytest.mark.parametrize(
    "poll_id, changes, marks",
    [
        (CHOSEN, {"right": ["1"]}, WITH_NEW_KEY),
        (CHOSEN, {"right": ["1"], "question": "Why not?", "options": [*"AbC"]}, WITH_NEW_KEY),
        (CHOSEN, {"weight": 3}, {"Ada": [4], "Ben": [0], "Cem": [0]}),
        (CHOSEN, {"weight": 0}, {"Ada": [1], "Ben": [0], "Cem": [0]}),
        (TYPED, {"right": ACCEPTED}, {"Ada": [2], "Ben": [1], "Cem": [0]}),
        (TYPED, {"right": ["Kraft"]}, WITH_NEW_KEY),
    ],
)
def test_a_correction_reaches_the_class_that_its_laptop_lacked(
    both, is_home_first, poll_id, changes, marks
):
    home, school = both
    teach(school, "9b")
    home.correct("r2", poll_id, ["lesson"], **changes)
    one, other = both if is_home_first else both[::-1]
    assert list_corrected(one, other) == [("9b", 1 + (poll_id == TYPED), True)]
    assert one.add(other) is None
    assert one.list_marks("9a") == one.list_marks("9b") == marks
    before = one.room.state
    assert one.add(other) is None
    assert one.room.state == before
    exchange(one, other)
    assert other.list_marks("9a") == other.list_marks("9b") == marks


def test_results_from_an_earlier_version_of_a_lesson_belong_to_todays(both):
    home, school = both
    run = teach(school, "9b")
    edit(home, TYPED, seconds=30)
    assert home.add(school) is None
    assert home.room.state["_archive"][run]["about"]["lesson_id"] == LESSON
    assert set(home.page("otherClasses", "r2", CHOSEN)) == {"lesson", run}


def test_a_class_that_was_left_out_or_corrected_otherwise_keeps_its_marks(both):
    home, school = both
    teach(school, "left out")
    assert home.add(school) is None
    otherwise, typed = teach(school, "otherwise"), teach(school, "typed")
    school.correct(otherwise, CHOSEN, right=["2"])
    school.correct(typed, TYPED, right=["sila"])
    let_time_pass(*both)
    home.correct("r2", CHOSEN, ["lesson"], right=["1"])
    home.correct("r2", TYPED, ["lesson"], right=["Kraft"])
    exchange(*both)
    for laptop in both:
        assert laptop.list_marks("left out") == AS_TAUGHT
        assert laptop.list_marks("otherwise") == {"Ada": [0], "Ben": [1], "Cem": [1]}
        assert laptop.list_marks("typed") == {"Ada": [0], "Ben": [1], "Cem": [1]}


def test_a_class_that_is_unticked_or_undone_is_not_corrected_by_the_next_backup(both):
    home, school = both
    teach(school, "unticked")
    undone, reverted = teach(school, "undone"), teach(school, "reverted")
    edit(home, CHOSEN, options=mark_option("B"))
    offers = school.page("offers", home.back_up())
    assert (
        school.add(home, [one["key"] for one in offers if one["className"] != "unticked"]) is None
    )
    let_time_pass(*both)
    school.page("undoCorrection", undone, CHOSEN)
    school.correct(reverted, CHOSEN, right=["0"])
    assert list_corrected(school, home) == [("undone", 1, False)]
    exchange(*both)
    for laptop in both:
        for group in ("9a", "unticked", "undone", "reverted"):
            assert laptop.list_marks(group) == AS_TAUGHT


def test_a_question_that_the_editor_has_made_another_is_not_ticked(both):
    home, school = both
    teach(school, "9b")
    edit(home, CHOSEN, question="Who?", options=mark_option("B"))
    assert list_corrected(school, home) == [("9b", 1, False)]
    assert school.add(home, [one["key"] for one in school.page("offers", home.back_up())]) is None
    assert school.list_marks("9b") == WITH_NEW_KEY


def test_a_class_with_other_options_is_not_offered_a_key(both):
    home, school = both
    edit(school, CHOSEN, options=mark_option("A", "ACB"))
    teach(school, "9b")
    let_time_pass(*both)
    edit(home, CHOSEN, options=mark_option("B"))
    assert list_corrected(school, home) == []
    exchange(*both)
    assert school.list_lessons() == [("Forces", ["Why?", "Why?", "What?"])]


def test_an_interruption_loses_no_correction_that_was_to_be_joined(both):
    home, school = both
    home.correct("r2", TYPED, weight=2)
    let_time_pass(*both)
    school.correct("r2", TYPED, right=ACCEPTED)

    def fail(message):
        if message["type"] == "put_correction":
            raise RequestError("Full.", code="no_room")

    home.before_send = fail
    assert home.add(school) == "no_room"
    home.before_send = lambda _: None
    assert home.add(school) is None
    assert home.list_marks("9a") == {"Ada": [3], "Ben": [2], "Cem": [0]}


def test_a_term_file_brings_corrections_and_is_joined(both):
    home, school = both
    teach(school, "9b")
    edit(school, TYPED, seconds=30)
    home.correct("r2", CHOSEN, ["lesson"], right=["1"])
    file = home.page("saveTermFile", [home.room.state["_archive"]["r2"]["about"]["class_id"]], True)
    assert school.page("addFile", file) == []
    assert school.list_marks("9a") == school.list_marks("9b") == WITH_NEW_KEY
    assert school.list_lessons() == home.list_lessons()
    assert school.page("fileOffers", file) == []


def test_a_lesson_file_brings_corrections_and_is_joined(both):
    home, school = both
    teach(school, "9b")
    edit(school, TYPED, seconds=30)
    edit(home, CHOSEN, options=mark_option("B"))
    file = home.page("saveLessonFile", LESSON)
    assert school.page("addFile", file) == []
    assert school.list_marks("9b") == WITH_NEW_KEY
    assert school.list_lessons() == home.list_lessons()
    assert school.page("fileOffers", file) == []


def test_different_changes_give_one_lesson_with_all_of_them(both):
    home, school = both
    gone = home.add_question(LESSON, "Gone", tag="gonegone")
    home.do("add_handout", lesson_id=LESSON, tag="oldlinks", name="Old", url="https://a.example/")
    assert school.add(home) is None
    home.correct("r2", CHOSEN, ["lesson"], right=["1"])
    home.correct("r2", TYPED, ["lesson"], right=["force", "~~ sila"])
    home.add_question(LESSON, "At home", tag="homehome")
    home.do("rename_lesson", lesson_id=LESSON, title="Forces I")
    home.do("remove_handout", lesson_id=LESSON, tag="oldlinks")
    let_time_pass(*both)
    school.correct("r2", TYPED, ["lesson"], right=ACCEPTED)
    edit(school, CHOSEN, seconds=30, explanation="Because.")
    school.do("delete_poll", poll_id=gone)
    school.do("move_poll", poll_id=TYPED, to=0)
    school.do("add_handout", lesson_id=LESSON, tag="newlinks", name="New", url="https://b.example/")
    [offer] = [one for one in home.page("offers", school.back_up()) if one["kind"] == "lesson"]
    assert (offer["title"], offer["relation"], offer["clashes"]) == ("Forces I", "both", [])
    exchange(*both)
    assert (
        home.room.state["_questions"][TYPED]["commitment"]
        == (school.room.state["_questions"][TYPED]["commitment"])
    )
    for laptop in both:
        [(title, texts)] = laptop.list_lessons()
        assert (title, texts[0], sorted(texts)) == (
            "Forces I",
            "What?",
            ["At home", "What?", "Why?"],
        )
        chosen = laptop.page("toDraft", CHOSEN)
        assert (chosen["seconds"], chosen["explanation"]) == (30, "Because.")
        assert laptop.page("lessonMarking", CHOSEN)["right"] == ["1"]
        assert set(laptop.page("lessonMarking", TYPED)["right"]) == {*ACCEPTED, "~~ sila"}
        handouts = laptop.room.state["lessons"][LESSON]["_handouts"]
        assert [one["name"] for one in handouts] == ["New"]


@pytest.mark.parametrize("edits_before", [(), (40, 40)])
def test_a_clash_keeps_both_versions_of_the_question_and_is_named(both, edits_before):
    home, school = both
    for edits in edits_before:
        for _ in range(edits):
            school.do("rename_lesson", lesson_id=LESSON, title="Forces")
        assert home.add(school) is None
    let_time_pass(*both)
    edit(home, CHOSEN, options=mark_option("B"))
    edit(home, TYPED, weight=2)
    let_time_pass(*both)
    edit(school, CHOSEN, options=mark_option("C"))
    school.do("delete_poll", poll_id=TYPED)
    assert school.page("offers", home.back_up())[0]["clashes"] == [1, 3]
    exchange(*both)
    for laptop in both:
        order = laptop.room.state["lessons"][LESSON]["_order"]
        rights = [laptop.page("lessonMarking", one)["right"] for one in order]
        assert rights == [["2"], ["1"], ["force"]]
        assert ["_flag" in laptop.room.state["_questions"][one] for one in order] == [0, 1, 0]


def test_edits_of_an_earlier_release_still_give_two_lessons(both):
    home, school = both
    edit(home, CHOSEN, question="At home")
    edit(school, TYPED, question="At school")
    backup = copy.deepcopy(home.back_up())
    del backup["state"]["lessons"][LESSON]["_edits"]
    assert school.list_offers(backup) == [("lesson", "Forces (2)", "both", True)]


def test_a_sitting_and_an_enrolment_travel(both):
    home, school = both
    teach(home, "9b")  # It takes the id that the first sitting has at school.
    let_time_pass(*both)
    first, second = teach(school, "9c"), teach(school, "9c")
    school.do("join_run", run_id=second, column=first)
    school.teach("9a", school.prepare("Other"), {"Dina": 0})
    exchange(*both)
    for group in ("9a", "9c"):
        assert home.page("term", group) == school.page("term", group)
    assert home.list_marks("9c") == AS_TAUGHT
    let_time_pass(*both)
    school.do("join_run", run_id=second, column=None)
    exchange(*both)
    assert home.list_marks("9c")["Ada"] == school.list_marks("9c")["Ada"] == [2, 2]


PARTS = {
    (CHOSEN, "right"): [["0"], ["1"], ["2"]],
    (CHOSEN, "weight"): [0, 1, 2],
    (TYPED, "weight"): [0, 1, 2],
    (TYPED, "~~ Kraft"): [False, True],
    (TYPED, "~~ sila"): [False, True],
}


def read_part(marking, part):
    return marking[part[1]] if part[1] in marking else part[1] in marking["right"]


def change_part(marking, part, value):
    if part[1] in marking:
        return {part[1]: value}
    return {"right": [one for one in marking["right"] if one != part[1]] + [part[1]] * value}


@dataclass(eq=False)
class Change:
    part: tuple
    before: object
    after: object
    written: set
    """The classes that the teacher has corrected herself."""
    had: set = field(default_factory=set)
    """If it went into the lesson, the classes that its laptop had."""


class Schedule:
    """Each class must end as on one laptop, where it is corrected unless she has seen to it."""

    def __init__(self, laptops, seed):
        self.draw, self.laptops, self.backups = random.Random(seed), laptops, []
        self.changes, self.contested = [], set()
        self.known = {one: set() for one in laptops}
        self.taught = {"9a": (self.read_lesson(laptops[0]), set())}

    def read_lesson(self, laptop):
        markings = {one: laptop.page("lessonMarking", one) for one in (CHOSEN, TYPED)}
        return {part: read_part(markings[part[0]], part) for part in PARTS}

    def find_runs(self, laptop):
        archive = laptop.room.state["_archive"].items()
        return {one["about"]["name"]: run for run, one in archive if one["about"]["questions"]}

    def teach(self, laptop):
        group = f"class {len(self.taught)}"
        self.taught[group] = (self.read_lesson(laptop), set(self.known[laptop]))
        teach(laptop, group)

    def correct(self, laptop):
        runs, part = self.find_runs(laptop), self.draw.choice(list(PARTS))
        shown = {group: laptop.page("classMarking", run, part[0]) for group, run in runs.items()}
        group = self.draw.choice(sorted(runs))
        before = read_part(shown[group], part)
        after = self.draw.choice([one for one in PARTS[part] if one != before])
        ticked = [one for one in sorted(runs) if one != group and self.draw.random() < 0.6]
        written = {one for one in (group, *ticked) if read_part(shown[one], part) != after}
        change = Change(part, self.read_lesson(laptop)[part], after, written)
        also = [runs[one] for one in ticked]
        if change.before != after and self.draw.random() < 0.7:
            rivals = {one for one in self.changes if one.had and one.part == part}
            if not rivals <= self.known[laptop]:
                self.contested.add(part)
            change.had = set(runs)
            self.known[laptop].add(change)
            also.append("lesson")
        self.changes.append(change)
        laptop.correct(runs[group], part[0], also, **change_part(shown[group], part, after))

    def back_up(self, laptop):
        self.backups.append((laptop.back_up(), set(self.known[laptop])))

    def add(self, laptop):
        """She adds the other's backup or an old one, and is sometimes interrupted."""
        self.back_up(next(one for one in self.laptops if one is not laptop))
        backup, known = self.draw.choice([self.backups[-1], self.draw.choice(self.backups)])
        left = iter(range(self.draw.randrange(20)))

        def fail_later(_):
            if next(left, None) is None:
                raise RequestError("Full.", code="no_room")

        laptop.before_send = fail_later
        problem = laptop.add(backup)
        laptop.before_send = lambda _: None
        assert problem is None or (problem, laptop.add(backup)) == ("no_room", None)
        self.known[laptop] |= known

    def compute_part(self, group, part):
        values, known = self.taught[group]
        value, last_own = values[part], -1
        changes = [one for one in self.changes if one.part == part]
        for at, change in enumerate(changes):
            if group in change.written:
                value, last_own = change.after, at
        for change in changes[last_own + 1 :]:
            is_unseen = change.had and group not in change.had and change not in known
            if is_unseen and value == change.before:
                value = change.after
        return value

    def check(self):
        ends = []
        for laptop in self.laptops:
            assert [title for title, _ in laptop.list_lessons()] == ["Forces"]
            lesson, found = self.read_lesson(laptop), {}
            for change in reversed(self.changes):
                if change.had and change.part in lesson.keys() - self.contested:
                    assert lesson.pop(change.part) == change.after
            for group, run in self.find_runs(laptop).items():
                shown = {one: laptop.page("classMarking", run, one) for one in (CHOSEN, TYPED)}
                found |= {(group, part): read_part(shown[part[0]], part) for part in PARTS}
            ends.append((found, self.read_lesson(laptop)))
        assert ends[0] == ends[1]
        sure = [(group, part) for group in self.taught for part in PARTS.keys() - self.contested]
        assert {one: ends[0][0][one] for one in sure} == {
            one: self.compute_part(*one) for one in sure
        }


@pytest.mark.sample(2)
@pytest.mark.parametrize("seed", range(int(os.environ.get("FTWEB_TERMS", "12"))))
def test_every_class_ends_with_the_corrections_that_concern_it(both, seed):
    schedule = Schedule(both, seed)
    steps = [schedule.teach, schedule.correct, schedule.back_up, schedule.add]
    for step in schedule.draw.choices(steps, [3, 6, 1, 3], k=12):
        let_time_pass(*both)
        step(schedule.draw.choice(both))
    exchange(*schedule.draw.sample(both, 2))
    schedule.check()
