"""The students of a random term, who do what their phones say. This knows who holds which."""

import itertools
import unicodedata

from tests.examples.conftest import refused
from tests.examples.term.model import OPTIONS, Student

TABLETS = 3
ALPHABETS = (("bcdfgklmnprstvzłñ", "aeiouéëö"), ("бвгдклмнпрст", "аеиоуё"), ("بتجدرسفقكلمن", "اوي"))


class Pupils:
    def __init__(self, school, draw):
        self.school, self.draw, self.numbers = school, draw, itertools.count(100)
        self.lists, self.columns, self.now, self.run = {}, [], None, None
        self.address, self.own_phones = 0, {}
        self.phones, self.given, self.idle = {}, set(), set()
        """Who holds which device today, who got it from the teacher, and the tablets lying open."""

    # --- choosing ---

    def new_name(self):
        consonants, vowels = self.draw.choice(ALPHABETS)
        words = (
            "".join(self.draw.choice(consonants) + self.draw.choice(vowels) for _ in range(5))
            for _ in range(2)
        )
        return " ".join(words).title()

    def new_student(self, name=None, group=None):
        """One who joins another class now has missed the last lesson of that."""
        is_here = group in (None, self.now.group)
        return Student(name or self.new_name(), self.now.number + (0 if is_here else 0.5))

    def find_column(self, sitting):
        return next(one for one in self.columns if sitting in one.sittings)

    @property
    def lessons(self):
        """The sittings by their runs' ids, as the recorder of every release's terms reads them."""
        return {sitting.run: sitting for sitting in self.list_sittings()}

    def list_sittings(self):
        return [sitting for column in self.columns for sitting in column.sittings]

    def misspell(self, name):
        first, last = name.split()
        bare = "".join(
            c for c in unicodedata.normalize("NFD", name) if not unicodedata.combining(c)
        )
        return self.draw.choice(
            [name, name.upper(), f"{last}, {first}", bare, first, f"{first[:-1]} {last}"]
        )

    def pick(self, group=None, only=lambda one: True):
        """Up to one student, for a ``for`` loop."""
        listed = self.lists[group or self.now.group]
        found = [one for one in listed if not (one.into or one).deleted and only(one)]
        return self.draw.sample(found, min(1, len(found)))

    def is_alone(self, student):
        return not student.into and all(
            one.into is not student for listed in self.lists.values() for one in listed
        )

    def is_missing(self, student):
        return student not in self.now.came and self.is_alone(student)

    def new_device(self):
        return f"phone {next(self.numbers)}"

    def list_free_tablets(self):
        tablets = [f"tablet {at} at {self.address}" for at in range(TABLETS)]
        return [one for one in tablets if one not in self.phones.values()]

    def change_address(self):
        """Every browser takes the laptop for another site, so all devices are new."""
        self.address, self.own_phones = self.address + 1, {}

    def clear_desks(self):
        self.phones, self.given, self.idle = {}, set(), set()

    # --- a device ---

    def tap(self, student, type_, **members):
        return self.school.tap(self.phones[student], type_, **members)

    def see(self, device):
        return self.school.sees(device)["names"]

    def get_card(self, device):
        return self.see(device).get("cards", {}).get("mine", {})

    def open_page(self, device):
        """Do what a page does by itself. It shows nobody a code before they have typed a name."""
        if self.get_card(device) and "mine" not in self.see(device):
            self.school.tap(device, "attend")
        assert self.school.read_own_code(device) is None

    def sit_down(self, student, device):
        self.phones[student] = device
        self.idle.discard(device)
        if student not in self.now.came:
            self.now.came.append(student)

    def get_in(self, student, device, *, is_new=False):
        """Get in without the teacher."""
        self.open_page(device)
        self.sit_down(student, device)
        if self.get_card(device).get("name") == (student.into or student).name:
            self.tap(student, "attend", take_over=True)
            return
        if self.get_card(device):
            self.tap(student, "not_me")
            assert not [
                poll for poll in self.school.phone(device).state["polls"].values() if "mine" in poll
            ]
        if not self.is_alone(student):
            self.enter_code(student)
            return
        typed = student.name if is_new else self.misspell(student.name)
        code = "".join(self.draw.choices("BCDFGHJK23456789", k=6))
        self.school.enrol(device, typed, code, ask=True)
        if offer := self.see(device).get("offers", {}).get("mine"):
            assert is_new or student.name in offer["names"]
            self.tap(student, "set_name", name=student.name)
        assert self.see(device)["mine"] == student.name

    def enter_code(self, student):
        code = self.school.code_of(self.now.group, student.name)
        assert self.tap(student, "enter_code", code=code.lower())["accepted"]

    def allow(self, student, **members):
        device = self.school.phone(self.phones[student]).device_id
        self.school.do("answer_claim", device_id=device, name=student.name, allow=True, **members)

    def answer(self, student):
        state = self.school.room.state
        poll = state["polls"].get(poll_id := state["current"])
        if not poll or poll["status"] != "open":
            return
        choice = self.draw_choice(poll)
        question, number = poll.get("first", poll_id), poll.get("round", 1)
        if not self.send_vote(student, poll_id, question, choice):
            return
        rounds = self.now.answers.setdefault(question, {})
        shown = [
            one.get("round", 1)
            for key, one in state["polls"].items()
            if one.get("first", key) == question and "right" in one
        ]
        if shown and any(at <= max(shown) and at != number for at in rounds):
            self.now.practice.add((question, number))
        rounds.setdefault(number, {})[student] = choice

    def send_vote(self, student, poll_id, question, choice):
        """Return whether the vote is taken. It is not if the phone's name has answered earlier."""
        name = self.see(self.phones[student]).get("mine")
        named = [one for one in self.lists[self.now.group] if one.name == name]
        column = self.find_column(self.now)
        vote = {"type": "vote", "poll_id": poll_id, "choice": choice}
        phone = self.school.phone(self.phones[student])
        is_seated = phone.device_id in self.school.room.state["lessons"]["l0"]["names"]["_seats"]
        if named and is_seated and question in column.find_earlier_marks(named[0]):
            assert refused(phone, vote) == "answered_earlier"
            return False
        phone.send(vote)
        return True

    def draw_choice(self, poll):
        several = sorted(self.draw.sample(OPTIONS, self.draw.randint(1, 4)))
        return several if poll["kind"] == "multiple" else self.draw.choice(OPTIONS)

    # --- steps ---

    def newcomer(self):
        self.lists[self.now.group].append(student := self.new_student())
        self.get_in(student, self.choose_device(student), is_new=True)

    def choose_device(self, student):
        tablets = self.list_free_tablets()
        if tablets and self.is_alone(student) and self.draw.random() < 0.5:
            return self.draw.choice(tablets)
        return self.own_phones.setdefault(student, self.new_device())

    def arrive(self):
        for student in self.pick(only=lambda one: one not in self.phones):
            if self.is_alone(student) or self.school.code_of(self.now.group, student.name):
                self.get_in(student, self.choose_device(student))

    def wake_tablet(self):
        """A tablet lies open, and is taken for whoever had it last."""
        for tablet in self.list_free_tablets()[:1]:
            self.open_page(tablet)
            self.idle.add(tablet)

    def put_tablets_away(self):
        for tablet in sorted(self.idle):
            if self.get_card(tablet):
                self.school.tap(tablet, "not_me")
        self.idle = set()

    def new_phone(self):
        """A battery is empty."""
        for student in self.pick(only=lambda one: one in self.phones and one not in self.given):
            self.phones[object()] = self.phones[student]  # nobody else can use it today
            self.sit_down(student, device := self.new_device())
            if self.school.code_of(self.now.group, student.name) and self.draw.random() < 0.6:
                self.enter_code(student)
            else:
                self.tap(student, "claim_name", name=student.name)
            if "mine" in self.see(device).get("claims", ()):
                self.allow(student)

    def impostor(self):
        """Somebody answers under a listed name, which its owner then gets."""
        for owner in self.pick(only=self.is_missing):
            self.lists[self.now.group].append(other := self.new_student())
            self.sit_down(other, self.new_device())
            self.sit_down(owner, self.new_device())
            self.tap(other, "set_name", name=owner.name)
            self.answer(other)
            if removed := self.draw.random() < 0.5:
                taken = self.school.phone(self.phones[other]).device_id
                self.school.do("remove_name", device_id=taken)
                self.tap(other, "set_name", name=other.name)
            self.tap(owner, "claim_name", name=owner.name)
            self.answer(owner)
            self.allow(owner, ballots=removed)
            if not removed:
                self.tap(other, "set_name", name=other.name)

    def careless(self):
        """Somebody answers without a name, or as a tablet's last user. The teacher mends that."""
        for student in self.pick(only=self.is_missing):
            device = self.draw.choice([self.new_device(), *self.list_free_tablets()])
            self.open_page(device)
            taken_for = self.see(device).get("mine")
            if taken_for == student.name or taken_for in [
                (one.into or one).name for one in self.now.came
            ]:
                self.idle.add(device)
                return
            self.sit_down(student, device)
            self.answer(student)
            key, sittings = self.school.phone(device).device_id, self.find_column(self.now).sittings
            key += f"@{self.run}" * (len(sittings) > 1)
            self.school.page("giveAnswers", self.run, [key], student.name)
            self.given.add(student)
            for sitting in sittings:
                sitting.by_hand.pop(student, None)
            self.now.corrected |= {
                one for one in self.lists[self.now.group] if one.name in (taken_for, student.name)
            }

    def vote(self):
        for _ in range(3):
            for student in self.pick(only=lambda one: one in self.phones):
                self.answer(student)
