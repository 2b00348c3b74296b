"""A term as a teacher would keep it on paper: people and their answers, without devices or ids."""

from dataclasses import dataclass, field
from fractions import Fraction

OPTIONS = "0123"


@dataclass(eq=False)
class Student:
    name: str
    enrolled: float
    """The number of the first sitting that she could have come to."""
    into: Student | None = None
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
class HandMark:
    marks: Fraction
    weights: dict
    """Of the questions that counted when it was given."""
    beside: list = field(default_factory=list)
    """The sittings that were joined since, without a mark by hand of their own."""

    def spread(self):
        counted = {key: one for key, one in self.weights.items() if one}
        return {key: self.marks / sum(counted.values()) for key in counted}


@dataclass(eq=False)
class Sitting:
    """A lesson as a class had it on one day."""

    group: str
    keys: dict
    number: int
    run: str = ""
    has_polls: bool = False
    given: set = field(default_factory=set)
    """The questions that were put to the class."""
    shown: set = field(default_factory=set)
    """Those whose right answer it has seen."""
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

    def attendees(self):
        return {one.into or one for one in self.came if not (one.into or one).deleted}

    def list_counted(self, question):
        """The rounds that count, the latest first."""
        rounds = self.answers[question]
        if question in self.chosen:
            return [rounds[self.chosen[question]]]
        return [rounds[at] for at in sorted(rounds)[::-1] if (question, at) not in self.practice]

    def list_selves(self, student):
        return [student, *(one for one in self.came if one.into is student)]

    def has_answered(self, student):
        """Whether she has answered a quiz question, even in a round that does not count."""
        rounds = [one for key in self.keys for one in self.answers.get(key, {}).values()]
        return any(one in answers for one in self.list_selves(student) for answers in rounds)

    def find_answers(self, student):
        """By question, a student's answer that counts."""
        found, selves = {}, self.list_selves(student)
        for question in self.answers.keys() & self.keys.keys():
            rounds = self.list_counted(question)
            given = [answers[one] for answers in rounds for one in selves if one in answers]
            if given:
                found[question] = given[0]
        return found


@dataclass(eq=False)
class Column:
    """The sittings of a lesson that count as one, the earliest first."""

    sittings: list

    @property
    def group(self):
        return self.sittings[0].group

    def attendees(self):
        return {student for one in self.sittings for student in one.attendees()}

    def is_shown(self):
        corrected = [student for one in self.sittings for student in [*one.by_hand, *one.corrected]]
        is_held = self.attendees() and any(one.has_polls for one in self.sittings)
        return bool(is_held or [one for one in corrected if not one.deleted])

    def find_asking(self, question):
        """The first sitting in which somebody answered a question."""
        return next((one for one in self.sittings if question in one.answers), None)

    def list_weights(self):
        """A question that all have left blank has the weight that it was last given with."""
        asking = {key: one for one in self.sittings for key in sorted(one.given)}
        return {key: (self.find_asking(key) or one).keys[key].weight for key, one in asking.items()}

    def find_allowed(self, sitting, student):
        """By question, her answers in a sitting whose right answer no earlier one had shown her."""
        seen = {
            question
            for one in self.sittings[: self.sittings.index(sitting)]
            if student in one.attendees() and one.by_hand.get(student) != "absent"
            for question in one.shown
        }
        return {key: one for key, one in sitting.find_answers(student).items() if key not in seen}

    def has_taken_part(self, sitting, student):
        """Whether she has answered, and not only what she had been shown."""
        if sitting.find_answers(student):
            return bool(self.find_allowed(sitting, student))
        return sitting.has_answered(student)

    def possible(self):
        return sum(self.list_weights().values())

    def find_hand_mark(self, student):
        given = [one.by_hand[student] for one in self.sittings if student in one.by_hand]
        if numbers := [one for one in given if not isinstance(one, str)]:
            return numbers[-1]
        if any(
            student not in one.by_hand and self.has_taken_part(one, student)
            for one in self.sittings
        ):
            return None
        return max(given, default=None)  # "excused" outweighs "absent"

    def marks(self, student):
        """By question, what a student has earned with her first answer."""
        found, weights = {}, self.list_weights()
        is_out = isinstance(self.find_hand_mark(student), str)
        for one in self.sittings:
            if is_out or not isinstance(one.by_hand.get(student), str):
                for question, choice in self.find_allowed(one, student).items():
                    found.setdefault(
                        question, one.keys[question].credit(choice) * weights[question]
                    )
        return found

    def list_hand_marks(self, student):
        given = [one.by_hand.get(student) for one in self.sittings]
        return [one for one in given if isinstance(one, HandMark)]

    def settle_hand_marks(self, student):
        """The best of her results. Her answers count where no mark by hand stands."""
        given, weights = self.list_hand_marks(student), self.list_weights()
        shares = self.list_shares(student)
        for one in given:
            shares |= one.spread()
        results = [shares | one.spread() for one in given]
        if joined := [day for day in self.sittings if any(day in one.beside for one in given)]:
            results.append(Column(joined).list_shares(student))
        best = max(sum(one.get(key, 0) * weights[key] for key in weights) for one in results)
        return float(best + sum(one.marks for one in given if not one.spread()))

    def list_shares(self, student):
        weights = self.list_weights()
        return {key: one / weights[key] for key, one in self.marks(student).items() if weights[key]}

    def cell(self, student, enrolled):
        """What the term shows for a student: her marks, or a word."""
        if (mark := self.find_hand_mark(student)) is not None:
            mark = mark if isinstance(mark, str) else self.settle_hand_marks(student)
            return mark or (0 if self.possible() else "present")
        if student not in self.attendees():
            return "not yet enrolled" if self.sittings[0].number < enrolled else "absent"
        return float(sum(self.marks(student).values())) if self.possible() else "present"

    def points(self, student):
        return sum(round(1000 * mark) for mark in self.marks(student).values())

    def find_earlier_marks(self, student):
        """What stands from before the last sitting. Whoever was excused begins again."""
        before = Column(self.sittings[:-1])
        if not before.sittings or isinstance(before.find_hand_mark(student), str):
            return {}
        return before.marks(student)

    def score_podium(self, student):
        """The points on a phone, which knows nothing of marks by hand."""
        today, before = self.sittings[-1], self.sittings[:-1]
        answered = {key for one in before for key in one.answers}
        weights = {
            key: one for key, one in Column(before).list_weights().items() if key in answered
        }
        marks = {
            question: today.keys[question].credit(choice)
            * (weights.get(question) or today.keys[question].weight)
            for question, choice in self.find_allowed(today, student).items()
        }
        return sum(round(1000 * one) for one in (marks | self.find_earlier_marks(student)).values())
