"""Random terms: phone, podium, table and export agree with a model that knows who held each phone.

Lessons are cut short, or have half a class, and go on another day. Students enrol late. Keys are
corrected on either of two laptops.

``FTWEB_TERMS=1000`` plays more.
"""

import itertools
import json
import os
import random
from collections import Counter
from fractions import Fraction

import pytest

from tests.examples.term.laptops import Laptop
from tests.examples.term.model import OPTIONS, Column, HandMark, Key, Sitting
from tests.examples.term.pupils import Pupils

STEPS = {
    "vote": 12, "step": 10, "arrive": 8, "newcomer": 2, "new_phone": 2, "impostor": 1,
    "wake_tablet": 2, "careless": 2, "paste": 1, "rename": 1, "merge": 1.5, "delete": 0.7,
    "correct": 2, "mark_by_hand": 1.5, "choose_round": 1.5, "rename_class": 0.5, "quick_poll": 1,
    "restart": 0.3,
}  # fmt: skip


def fill_form(key):
    """Return what the dialog that corrects a question sends."""
    form = [("question", "Why?"), ("weight", float(key.weight))]
    form += [("option", one) for one in OPTIONS] + [("partial", "on")] * key.partial
    return form + [(f"right{one}", "on") for one in sorted(key.right)]


class Term(Pupils):
    def __init__(self, school, seed):
        super().__init__(school, random.Random(seed))
        self.lists, self.keys = {"9a": [], "9b": []}, {}
        self.days = itertools.count()
        for kind in ("single", "multiple", "single", "multiple"):
            key = self.new_key(kind)
            made = school.page("makeKey", [one in key.right for one in OPTIONS])
            reply = school.do(
                "create_poll", kind=kind, question="Why?", options=[*OPTIONS], key=made["key"],
                weight=float(key.weight), partial=key.partial, open=False,
            )  # fmt: skip
            self.keys[reply["poll_id"]] = key

    def new_key(self, kind):
        right = set(self.draw.sample(OPTIONS, self.draw.randint(1, 3 if kind == "multiple" else 1)))
        return Key(right, Fraction(self.draw.choice([0, 1, 2, 2, 4]), 2), self.draw.random() < 0.6)

    def pick_group(self):
        return self.draw.choice(list(self.lists))

    def is_over(self):
        return "finale" in self.school.room.state["run"]

    def teach(self):
        self.school.room.wait(7 * 24 * 3600)
        self.start_class()
        self.begin_sitting()
        self.newcomer()
        self.school.page("take", "next")
        if self.draw.random() < 0.3:  # the bell
            self.take_steps(STEPS, self.draw.randint(5, 30))
        else:
            self.take_steps(STEPS, 50)
            self.finish_lesson()
            self.school.tap(f"early {self.run}", "set_name", name=f"Early {self.run}")
            self.check_podium()
            if self.draw.random() < 0.4:
                self.reopen()
        self.check_privacy()
        for step in (self.erase, self.join_columns, self.separate_sitting):
            if self.draw.random() < 0.35:
                step()

    def teach_between_backups(self, home):
        """Teach at school while a backup is at home, and correct a key on either laptop."""
        held = self.list_sittings()
        # Where a class has another key than the lesson, only the teacher knows which is meant.
        asked = [
            (column, question)
            for column in self.columns
            for question in column.list_weights()
            if all(one.keys[question] == self.keys[question] for one in column.sittings)
        ]
        self.school.room.wait(24 * 3600)
        self.start_class()
        self.begin_sitting()
        self.newcomer()
        self.school.page("take", "next")
        self.take_steps(STEPS | {"correct": 0}, 30)
        self.school.start("")
        home.room.wait(max(0, self.school.room.time - home.room.time))
        for column, question in self.draw.sample(asked, min(1, len(asked))):
            laptop = self.draw.choice([home, home, self.school])
            key = self.keys[question] = self.new_key(
                home.room.state["_questions"][question]["kind"]
            )
            form = [*fill_form(key), ("also", "lesson")]
            laptop.page("correct", column.sittings[0].run, question, form)
            unseen = [one for one in self.list_sittings() if laptop is home and one not in held]
            for sitting in column.sittings + unseen:
                sitting.keys[question] = key
        for giver, taker in self.draw.sample([(home, self.school), (self.school, home)], 2):
            assert taker.page("addBackup", giver.back_up(), None) is None
        for class_id, entry in self.school.room.state["_classes"].items():
            at_home = home.room.state["_classes"][class_id][
                "name"
            ]  # swapped names stay as they are
            assert home.page("term", at_home) == self.school.page("term", entry["name"])

    def start_class(self):
        """Begin the lesson anew, or go on with a column. Only some of a class ever come."""
        if self.columns and self.draw.random() < 0.5:
            column = self.draw.choice(self.columns)
            group, self.run = column.group, self.school.page("goOn", column.sittings[0].run)
        else:
            self.columns.append(column := Column([]))
            self.run = self.school.start(group := self.pick_group())
        self.now = Sitting(group, dict(self.keys), next(self.days), self.run)
        column.sittings.append(self.now)

    def reopen(self):
        self.school.start("")
        for step in (self.merge, self.rename, self.mark_by_hand, self.choose_round, self.correct):
            step()
        self.refile()
        self.school.page("reopen", self.run)
        # As on a further day, a question that is yet to be asked has the lesson's key.
        asked = self.school.room.state["polls"]
        self.now.keys |= {one: key for one, key in self.keys.items() if one not in asked}
        self.school.page("sendList")
        self.school.page("sendEarlier")
        self.begin_sitting()
        self.take_steps({name: STEPS[name] for name in ("arrive", "vote", "step")}, 12)
        self.finish_lesson()
        self.check_podium()

    def begin_sitting(self):
        self.clear_desks()
        if self.draw.random() < 0.4:
            self.change_address()

    def take_steps(self, weights, count):
        for step in self.draw.choices(list(weights), list(weights.values()), k=count):
            getattr(self, step)()
            self.note_polls()
            self.tell_earlier()
            self.check_ballots()
        self.put_tablets_away()

    def note_polls(self):
        """Note what the projector has shown. A finale marks a skipped question unseen."""
        polls = self.school.room.state["polls"]
        quiz = [(one.get("first", key), one) for key, one in polls.items() if "commitment" in one]
        self.now.has_polls = bool(polls)
        self.now.given = {key for key, _ in quiz}
        self.now.shown = {key for key, one in quiz if "right" in one and "_skipped" not in one}

    def tell_earlier(self):
        """The page does this by itself, after each change."""
        if len(self.find_column(self.now).sittings) > 1:
            self.school.page("sendEarlier")

    def finish_lesson(self):
        for _ in range(50):
            if not self.is_over():
                self.school.page("take", "next")
        assert self.is_over()
        self.note_polls()

    # --- the teacher ---

    def step(self):
        self.school.page(
            "take", self.draw.choice([*["next"] * 5, "previous", "again", "again", "close"])
        )
        if self.is_over():
            self.check_podium()
            self.school.page("take", "previous")

    def quick_poll(self):
        self.school.do("quick_poll", kind="single", question="Anonymous", options=[*OPTIONS])

    def restart(self):
        self.draw.choice([self.school.restart, self.school.room.change_host])()

    def paste(self):
        group, names = self.pick_group(), [self.new_name() for _ in range(2)]
        self.school.page("add", group, names)
        self.lists[group] += [self.new_student(name, group) for name in names]

    def rename(self):
        for student in self.pick(group := self.pick_group(), lambda one: not one.into):
            self.school.page("rename", group, student.name, name := self.new_name())
            student.name = name

    def rename_class(self):
        """The new name may be one that the other class has had."""
        group = self.pick_group()
        name = self.draw.choice([one for one in ("9a", "9b", "10a") if one not in self.lists])
        self.school.do("rename_class", name=group, to=name)
        self.lists[name] = self.lists.pop(group)
        for lesson in self.list_sittings():
            lesson.group = name if lesson.group == group else lesson.group

    def refile(self):
        """File a lesson elsewhere by mistake, and back."""
        sittings = self.draw.choice(self.columns).sittings
        run = self.draw.choice(sittings).run
        before = self.school.table("byStudent", run)
        for name in (self.draw.choice(["", "Mistake"]), sittings[0].group):
            self.school.page("fileColumn", run, name)
            assert self.school.table("byStudent", run) == before
        self.school.do("delete_class", name="Mistake")

    def is_plain(self, student):
        """A merge of marks by hand is beyond the model."""
        has_marks = any(student in one.by_hand for one in self.list_sittings())
        return self.is_alone(student) and not has_marks

    def merge(self):
        group = self.pick_group()
        for student in self.pick(group, lambda one: one.into or self.is_plain(one)):
            others = [one for one in self.pick(group, self.is_plain) if one is not student]
            student.into = others[0] if others and not student.into else None
            self.school.page("merge", group, student.name, student.into and student.into.name)

    def delete(self):
        for student in self.pick(group := self.pick_group(), lambda one: not one.into):
            for student.deleted in self.draw.choice([[True], [True, False]]):
                self.school.page("setDeleted", group, student.name, student.deleted)

    def correct(self):
        column = self.draw.choice(self.columns)
        if asked := list(column.list_weights()):
            question, state = self.draw.choice(asked), self.school.room.state
            key = self.new_key(state["_questions"][question]["kind"])
            run = self.draw.choice(column.sittings).run
            self.school.page("correct", run, question, fill_form(key))
            for sitting in column.sittings:
                if sitting.run != state["run"]["id"]:
                    sitting.keys[question] = key
                elif question in state["polls"]:
                    sitting.keys[question] = self.keys[question] = key

    def mark_by_hand(self):
        first, *later = sittings = self.draw.choice(self.columns).sittings
        for student in self.pick(first.group, self.is_alone):
            mark = self.draw.choice([0, 1.5, "excused", "absent"])
            if first.by_hand and self.draw.random() < 0.3:
                student, mark = self.draw.choice(list(first.by_hand)), None
            if not student.deleted:
                self.school.page("typeMarks", first.run, student.name, mark)
                if isinstance(mark, int | float):
                    mark = HandMark(Fraction(mark), Column(sittings).list_weights())
                for sitting in sittings:
                    sitting.by_hand[student] = mark
                    if mark is None or (sitting in later and not isinstance(mark, str)):
                        del sitting.by_hand[student]

    def join_columns(self):
        column = self.draw.choice(self.columns)
        others = [one for one in self.columns if one.group == column.group and one is not column]
        for other in self.draw.sample(others, min(1, len(others))):
            self.school.page("joinMarkedColumns", column.sittings[0].run, other.sittings[-1].run)
            for own, theirs in ((column, other), (other, column)):
                for student in self.lists[column.group]:
                    if theirs.find_hand_mark(student) is None:
                        for mark in own.list_hand_marks(student):
                            mark.beside += theirs.sittings
            column.sittings = sorted(column.sittings + other.sittings, key=lambda one: one.number)
            self.columns.remove(other)

    def separate_sitting(self):
        column = self.draw.choice(self.columns)
        if len(column.sittings) > 1:
            column.sittings.remove(sitting := self.draw.choice(column.sittings))
            self.school.page("separateSitting", sitting.run)
            self.columns.append(Column([sitting]))

    def erase(self):
        self.school.start("")
        for student in self.pick(group := self.pick_group(), lambda one: not one.into):
            self.school.page("setDeleted", group, student.name, True)
            assert self.school.page("erase", group, student.name) == []
            student.deleted = True
            names = [one.name for one in self.lists[group] if student in (one, one.into)]
            assert self.school.find(*names) == []

    def choose_round(self):
        column = self.draw.choice(self.columns)
        asking = {question: column.find_asking(question) for question in column.list_weights()}
        for question in [key for key, one in asking.items() if one and len(one.answers[key]) > 1][
            :1
        ]:
            lesson = asking[question]
            if lesson.chosen.pop(question, None) is None:
                lesson.chosen[question] = self.draw.choice(list(lesson.answers[question]))
            self.school.page("countRound", lesson.run, question, lesson.chosen.get(question))

    # --- checks ---

    def check_ballots(self):
        """Each student counts once in each poll, and no phone shows another's answer."""
        found = {
            (poll.get("first", poll_id), poll.get("round", 1)): (poll_id, poll)
            for poll_id, poll in self.school.room.state["polls"].items()
            if poll["voters"] or poll["_of"]
        }
        answers = self.now.answers
        assert set(found) == {(one, number) for one in answers for number in answers[one]}
        for (question, number), (_, poll) in found.items():
            given = answers[question][number]
            assert poll["voters"] == len(given)
            assert Counter(map(str, poll["_of"].values())) == Counter(map(str, given.values()))
            for student in self.now.came:
                device = (
                    student in self.phones and self.school.phone(self.phones[student]).device_id
                )
                assert poll["_of"].get(device) in (None, given.get(student))

    def check_podium(self):
        self.note_polls()
        self.tell_earlier()
        now = self.now
        points = {one: self.find_column(now).score_podium(one) for one in now.attendees()}
        scores = {
            one: (own, 1 + sum(other > own for other in points.values()))
            for one, own in points.items()
        }
        for student in [one for one in now.came if one in self.phones]:
            lesson, kept = self.school.sees(self.phones[student]), student.into or student
            mine = lesson["scores"].get("mine", {"points": 0, "place": 1})
            assert (mine["points"], mine["place"]) == scores.get(kept, (0, 1))
            assert lesson["names"].get("mine") == (None if kept.deleted else kept.name)
        ties = self.school.page("podium")
        podium = {name: (tie["points"], tie["place"]) for tie in ties for name in tie["names"]}
        assert podium == {one.name: score for one, score in scores.items() if score[0]}

    def check_exports(self):
        for column in self.columns:
            table = self.school.table("byStudent", column.sittings[-1].run)
            listed = self.lists[column.group]
            by_hand = {one.name for one in listed if column.find_hand_mark(one) is not None}
            # Whoever has lost her only answers to a classmate has a row that says so.
            gone = {one.into or one for day in column.sittings for one in day.corrected}
            left_out = by_hand | {one.name for one in gone - column.attendees()}
            points = {name: row["Points"] for name, row in table.items() if name not in left_out}
            there = [one for one in column.attendees() if one.name not in by_hand]
            assert points == {one.name: column.points(one) for one in there}
            assert "Anonymous" not in str(table)

    def check_table(self, group):
        held = [one for one in self.columns if one.group == group and one.is_shown()]
        held.sort(key=lambda one: one.sittings[0].number)
        rows = {name: row for name, *row in self.school.page("term", group)[1:]}
        for student in [one for one in self.lists[group] if not one.into and not one.deleted]:
            selves = [one for one in self.lists[group] if student in (one, one.into)]
            cells = {one: one.cell(student, min(one.enrolled for one in selves)) for one in held}
            hers = [one for one in held if cells[one] != "not yet enrolled"]
            there = [one for one in hers if cells[one] not in ("absent", "excused")]
            marks = sum(cell for cell in cells.values() if not isinstance(cell, str))
            most = float(sum(one.possible() for one in hers if cells[one] != "excused"))
            points = sum(one.points(student) for one in there)
            expected = [len(there), len(hers), marks, most, points, *cells.values()]
            row = rows.pop(student.name)
            assert row[:4] + row[6 : 7 + len(held)] == pytest.approx(expected, abs=0.0051)
            for percent, whole in zip(
                row[4:6], (most, sum(map(Column.possible, there))), strict=True
            ):
                assert percent == (pytest.approx(100 * marks / whole, abs=0.501) if whole else "")
        assert rows == {}

    def check_privacy(self):
        """A phone that stands by has the whole state."""
        state = json.dumps(self.school.room.state, ensure_ascii=False)
        (other,) = set(self.lists) - {self.now.group}
        assert [one.name for one in self.lists[other] if one.name in state] == []
        assert state.count('"polls"') == 1


@pytest.mark.sample(2)
@pytest.mark.parametrize("seed", range(int(os.environ.get("FTWEB_TERMS", "8"))))
def test_a_random_term(school, script, seed):
    term = Term(school, seed)
    for lesson in range(6):
        if lesson == 1 + seed % 5:
            school.start("")
            with Laptop.restore(script, school) as home:
                term.teach_between_backups(home)
        else:
            term.teach()
        term.check_exports()
        for group in term.lists:
            term.check_table(group)
