"""A term as a teacher would keep it on paper: people and their answers, without devices or ids."""

from dataclasses import dataclass, field
from fractions import Fraction

OPTIONS = "0123"


@dataclass(eq=False)
class Student:
    name: str
    into: "Student | None" = None
    deleted: bool = False


@dataclass
class Key:
    right: set
    weight: Fraction = Fraction(1)
    partial: bool = False

    def credit(self, choice):
        if isinstance(choice, str):
            return int(choice in self.right)
        if not self.partial:
            return int(set(choice) == self.right)
        wrong = set(OPTIONS) - self.right
        worth = (
            Fraction(1, len(self.right)) if one in self.right else Fraction(-1, len(wrong))
            for one in choice
        )
        return max(0, sum(worth))


@dataclass
class Lesson:
    group: str
    keys: dict
    came: list = field(default_factory=list)
    answers: dict = field(default_factory=dict)
    """By question, round and student."""
    practice: set = field(default_factory=set)
    """The questions and rounds that were answered when the right answer was known."""
    chosen: dict = field(default_factory=dict)
    """By question, the round that the teacher has chosen."""
    by_hand: dict = field(default_factory=dict)
    """By student: marks, "excused" or "absent"."""
    corrected: set = field(default_factory=set)
    """The students who were given a phone's answers, or lost them."""
    caught_up: dict = field(default_factory=dict)
    """By student and question."""

    def attendees(self):
        came = [*self.came, *self.caught_up]
        return {one.into or one for one in came if not (one.into or one).deleted}

    def is_column(self):
        corrected = [one for one in [*self.by_hand, *self.corrected] if not one.deleted]
        return bool(self.attendees() or corrected)

    def list_counted(self, question):
        """The rounds that count, the latest first."""
        rounds = self.answers[question]
        if question in self.chosen:
            return [rounds[self.chosen[question]]]
        return [rounds[at] for at in sorted(rounds)[::-1] if (question, at) not in self.practice]

    def possible(self):
        return sum(key.weight for question, key in self.keys.items() if question in self.answers)

    def marks(self, student):
        """What a student has earned in each question."""
        selves = [student, *(one for one in [*self.came, *self.caught_up] if one.into is student)]
        for question in self.answers.keys() & self.keys.keys():
            rounds = self.list_counted(question)
            given = [answers[one] for answers in rounds for one in selves if one in answers]
            if question in self.caught_up.get(student, ()):
                given.append(self.caught_up[student][question])
            if given:
                yield self.keys[question].credit(given[0]) * self.keys[question].weight

    def cell(self, student):
        """What the term shows for a student: her marks, "present", "absent" or "excused"."""
        if student in self.by_hand:
            return self.by_hand[student] or (0 if self.possible() else "present")
        if student not in self.attendees():
            return "absent"
        return float(sum(self.marks(student))) if self.possible() else "present"

    def points(self, student):
        return sum(round(1000 * mark) for mark in self.marks(student))

    def place(self, student):
        return 1 + sum(self.points(one) > self.points(student) for one in self.attendees())
