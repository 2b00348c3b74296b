"""A lesson goes on in two places, which then meet. The results must be those of a model that knows
only what each student saw and pressed. ``FTWEB_TERMS=1000`` plays more lessons.
"""

import itertools
import os
import random

import pytest

from ftweb.errors import RequestError
from tests.examples.term.laptops import Laptop

STUDENTS = ["Ada", "Ben", "Cem", "Dua"]
QUESTIONS = ["One", "Two", "Three"]
STEPS = {"vote": 12, "withdraw": 1.5, "ask": 3, "close": 0.7, "reveal": 1, "edit": 3, "move": 0.7}
MEETINGS = ["split", "closed pages", "restore", "two laptops"]


class Model:
    """Of her answers before the key was shown anywhere, the last counts that is still offered."""

    def __init__(self):
        self.presses, self.revealed = [], set()

    def press(self, student, question, text):
        if question not in self.revealed:
            self.presses.append((student, question, text))

    def list_answers(self, options):
        last = {
            (student, question): text
            for student, question, text in self.presses
            if text is None or text in options.get(question, ())
        }
        return {key: text for key, text in last.items() if text}


class Side:
    """One place where the lesson runs. It notes its requests as a bridge would set them aside."""

    def __init__(self, laptop):
        self.laptop, self.requests = laptop, []

    def send(self, phone, message):
        laptop = self.laptop
        page = laptop.phone(phone) if phone else laptop.teacher
        at = laptop.do("clock")
        try:
            reply = page.send(message)
        except RequestError:
            return False
        request = {"reason": "late", "device_id": page.device_id, "presenter": not phone}
        self.requests.append((phone, request | {"at": at, "message": message, "reply": reply}))
        return True


class Lesson:
    def __init__(self, laptop, seed):
        self.draw, self.model, self.sides = random.Random(seed), Model(), [Side(laptop)]
        self.texts = (f"new{number}" for number in itertools.count())
        laptop.page("add", "9a", STUDENTS)
        self.key = laptop.page("makeKey", [True, False, False])
        self.lesson_id = laptop.prepare("Colours", questions=[])
        members = {"options": ["Red", "Blue", "Green"], "key": self.key["key"]}
        self.polls = {one: laptop.add_question(self.lesson_id, one, **members) for one in QUESTIONS}
        self.run = laptop.start("9a", self.lesson_id)
        self.codes = {student: laptop.code_of("9a", student) for student in STUDENTS}
        self.phones = {student: student for student in STUDENTS}
        self.ask(self.sides[0])

    def play(self, steps, sides):
        for name in self.draw.choices(list(STEPS), STEPS.values(), k=steps):
            self.pass_time(self.draw.choice([0.5, 1, 20]))
            getattr(self, name)(self.draw.choice(sides))

    def pass_time(self, seconds):
        clocks = [side.laptop.do("clock") for side in self.sides]
        for side, clock in zip(self.sides, clocks, strict=True):
            side.laptop.room.wait(max(clocks) + seconds - clock)

    def _look(self, side, student):
        """Return what her phone shows, once it has her name: the lesson, and the open poll."""
        phone = self.phones[student]
        if "mine" not in side.laptop.sees(phone)["names"]:
            side.send(phone, {"type": "enter_code", "code": self.codes[student], "run": self.run})
            self.pass_time(0.5)
        state = side.laptop.phone(phone).state
        names, poll = side.laptop.sees(phone)["names"], state["polls"].get(state["current"])
        if not (poll and poll["status"] == "open" and "mine" in names):
            return None, None
        voter = {"name": names["mine"], "id": names["cards"]["mine"]["id"]}
        return {"poll_id": state["current"], "run": self.run, "student": voter}, poll

    def vote(self, side):
        student, place = self.draw.choice(STUDENTS), self.draw.randrange(3)
        members, poll = self._look(side, student)
        if poll:
            version = {name: poll[name] for name in ("kind", "question", "options")}
            message = {"type": "vote", "choice": str(place), "version": version, **members}
            assert side.send(self.phones[student], message)
            self.model.press(student, poll["question"], poll["options"][place])

    def withdraw(self, side):
        student = self.draw.choice(STUDENTS)
        members, poll = self._look(side, student)
        if poll and "mine" in poll:
            assert side.send(self.phones[student], {"type": "withdraw_vote", **members})
            self.model.press(student, poll["question"], None)

    def move(self, _):
        self.phones[self.draw.choice(STUDENTS)] += "'"

    def _press(self, side, type_, poll_id, **members):
        return side.send(None, {"type": type_, "poll_id": poll_id, "run": self.run, **members})

    def ask(self, side):
        self._press(side, "open_poll", self.polls[self.draw.choice(QUESTIONS)])

    def close(self, side):
        self._press(side, "close_poll", side.laptop.room.state["current"])

    def reveal(self, side):
        state = side.laptop.room.state
        if self._press(side, "reveal", state["current"], key=self.key["opened"]):
            self.model.revealed.add(state["polls"][state["current"]]["question"])

    def edit(self, side):
        """Shuffle or replace options of a question that has no votes on the teacher's screen."""
        state, question = side.laptop.room.state, self.draw.choice(QUESTIONS)
        poll_id = self.polls[question]
        if state["polls"].get(poll_id, {}).get("voters"):
            return
        options = self.draw.sample(state["_questions"][poll_id]["options"], 3)
        if self.draw.random() < 0.3:
            options[0] = next(self.texts)
        members = {"kind": "single", "question": question, "options": options}
        members |= {"key": self.key["key"], "opened": self.key["opened"]}
        side.send(None, {"type": "edit_poll", "poll_id": poll_id, **members})

    def check(self, laptop):
        polls = laptop.read(self.run)["polls"].values()
        found = {
            (student, heading): cell.partition(" · ")[2]
            for student, row in laptop.table("byStudent", self.run).items()
            for heading, cell in row.items()
            if heading in QUESTIONS and cell
        }
        assert found == self.model.list_answers({one["question"]: one["options"] for one in polls})
        asked = {question for _, question, text in self.model.presses if text}
        assert asked <= {one["question"] for one in polls}


def replay(laptop, requests):
    """Merge a split as a bridge does. Return the requests that it sets aside."""
    refused = []
    for phone, request in requests:
        page = laptop.phone(phone) if phone else laptop.teacher
        try:
            page.send(request["message"], accepted_at=request["at"])
        except RequestError:
            refused.append(request | {"reason": "changed"})
    return refused


@pytest.mark.parametrize("seed", range(int(os.environ.get("FTWEB_TERMS", "12"))))
def test_each_student_has_the_answer_that_the_model_gives_her(script, stack, seed):
    laptop, meeting = stack.enter_context(Laptop(script)), MEETINGS[seed % len(MEETINGS)]
    lesson = Lesson(laptop, seed)
    lesson.play(lesson.draw.randrange(10), lesson.sides)
    other = Side(stack.enter_context(Laptop.restore(script, laptop)))
    lesson.sides.append(other)
    if meeting == "restore":  # what was lost by restoring a backup is added afterwards
        lesson.play(20, [other])
        lesson.play(20, lesson.sides[:1])
    else:
        lesson.play(40, lesson.sides)
    lesson.pass_time(30)

    if meeting in ("split", "closed pages"):
        late = [request for _, request in other.requests]
        late = replay(laptop, other.requests) if meeting == "split" else late
        if lesson.draw.random() < 0.5:
            laptop.end()
        laptop.page("addLateVotesAsOffered", {"list": late})
        laptop.end()
    else:
        for side in lesson.sides:
            side.laptop.end()
        before = laptop.back_up()
        assert laptop.add(other.laptop) is None
        if meeting == "two laptops":
            assert other.laptop.add(before) is None
            lesson.check(other.laptop)
    lesson.check(laptop)
