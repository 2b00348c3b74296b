"""A random class, whose server takes random requests. Those after some time are noted too."""

import hashlib
import random
from collections import Counter

from ftweb.errors import RequestError
from tests.examples.term.inputs import (
    NAMES,
    UNFIT,
    draw_choice,
    draw_question,
    draw_text,
    find_spellings,
)
from tests.examples.term.page import join_codes

PHONES = [f"phone{at}" for at in range(8)]
STEPS = {
    "vote": 30, "withdraw": 3, "type_name": 6, "type_code": 2.5, "attend": 2, "not_me": 1.5,
    "claim": 1.5, "remove_name": 0.7, "open_poll": 3, "ask_again": 1, "reveal": 0.8,
    "quick_poll": 0.5, "moderate": 1.5,
}  # fmt: skip
VERSIONED = ("kind", "question", "options", "targets", "unit")
OTHER_DIGITS = str.maketrans("23456789", "٢٣٤٥٦٧٨٩")


class RandomClass:
    """The class 9a, with or without a list, an earlier lesson, personal codes and moderation.

    Attributes:
        requests: those since :meth:`lose_laptop`, as a bridge sets them aside, each with the code
            of its ``refusal``, and the phones' ``names`` before and after it.
        allows: says whether a device may take the name with some spellings. If that ``disowns``,
            a phone loses its name and is left with its ballots.
    """

    def __init__(self, school, seed, kinds):
        self.school, self.draw = school, random.Random(seed)
        self.requests, self._keys, self._turns = [], {}, Counter()
        self.allows = lambda *_, **__: True
        draw = self.draw
        for at, kind in enumerate(
            draw.sample(kinds, 3) + draw.sample(["cloud", "questions", "text"], 1)
        ):
            sealed = school.page("seal", draw_question(draw, kind) | {"question": f"Q{at}"})
            school.do("create_poll", open=False, **sealed["members"])
            self._keys[f"Q{at}"] = sealed.get("opened")
        odds = {"names": 0.5, "moderated": 0.3}
        school.do("settings", **{name: draw.random() < odds[name] for name in odds})
        self._start()

    def _start(self):
        school, draw = self.school, self.draw
        if draw.random() < 0.2:
            school.do("start_run", lesson_id="l0", name="9a")
        else:
            self._start_with_list()
        if draw.random() < 0.3:
            school.do("start_paced")
        else:
            self.open_poll()

    def _start_with_list(self):
        school, draw = self.school, self.draw
        if draw.random() < 0.8:
            school.page("add", "9a", [spellings[0] for spellings in NAMES[:5]])
            if draw.random() < 0.2:
                school.page("merge", "9a", NAMES[3][0], NAMES[4][0])
        earlier = school.start("9a")
        if draw.random() < 0.4:
            return
        for phone, spellings in zip(draw.sample(PHONES, 5), draw.sample(NAMES, 5), strict=True):
            code = self._draw_code()
            self._send(phone, "set_name", name=spellings[0])
            self._send_code(phone, code)
        self.open_poll()
        for _ in range(8):
            self.vote()
        if draw.random() < 0.2:
            school.do("require_codes", name="9a", on=True)
        school.room.wait(3600)
        if draw.random() < 0.5:
            school.page("goOn", earlier)
        else:
            school.start("9a")

    def lose_laptop(self):
        """Return the state that the laptop is left with."""
        self.requests = []
        return self.school.room.state

    def play(self, steps, without=()):
        odds = {name: STEPS[name] for name in STEPS if name not in without}
        for name in self.draw.choices(list(odds), odds.values(), k=steps):
            getattr(self, name)()

    def read_roll(self):
        return self.school.room.state["lessons"]["l0"]["names"]

    def _send(self, phone, type_, /, **members):
        self.school.room.wait(self.draw.choice([0.25, 1, 1.3]))
        return self._send_at_once(phone, type_, **members)

    def _send_code(self, phone, code):
        """Send a new student's code, as her page does as soon as one is due."""
        if self.school.sees(phone)["names"].get("code_status", {}).get("mine") == "due":
            self._send_at_once(phone, "set_code", code=code)

    def _send_at_once(self, phone, type_, /, **members):
        school = self.school
        page = school.phone(phone) if phone else school.teacher
        run = {"run": school.room.state["run"]["id"]} if phone else {}
        request = {"reason": "late", "device_id": page.device_id, "presenter": not phone}
        request |= {"at": school.do("clock"), "message": {"type": type_, **run, **members}}
        before = self.read_roll()["_of"]
        try:
            request |= {"reply": page.send(request["message"]), "refusal": None}
        except RequestError as error:
            request |= {"reply": None, "refusal": error.code}
        request["names"] = before, self.read_roll()["_of"]
        self.requests.append(request)
        return request

    def _draw_phone(self, *, is_named=None):
        """Mostly one that has a name, or none."""
        named = self.read_roll()["_of"]
        fitting = [one for one in PHONES if (self._get_device(one) in named) == is_named]
        return self.draw.choice(fitting if fitting and self.draw.random() < 0.85 else PHONES)

    def _get_device(self, phone):
        return self.school.phone(phone).device_id

    def _draw_code(self):
        return "".join(self.draw.choices("BCD234", k=6))

    def _draw_poll(self):
        """Mostly an open one."""
        polls = self.school.room.state["polls"]
        ids = [one for one in polls if polls[one]["status"] == "open" or self.draw.random() < 0.05]
        poll_id = self.draw.choice(ids or list(polls))
        return poll_id, polls[poll_id]

    def _act_as(self, phone, name, type_, /, *, disowns=False, **members):
        """Send a request that may seat a phone as the student who has a name."""
        if self.allows(self._get_device(phone), find_spellings(name), disowns=disowns):
            return self._send(phone, type_, **members)
        return None

    def _send_ballot(self, phone, type_, /, **members):
        roll, device = self.read_roll(), self._get_device(phone)
        card = roll.get("cards", {"_of": {}})["_of"].get(device)
        if type_ != "attend" and not self._is_named(members["poll_id"]):
            members["ticket"] = self._take_ticket(phone, members["poll_id"])
        if card and device not in roll["_of"]:
            self._act_as(phone, card["name"], type_, **members)
            return
        if type_ != "attend" and card and self._is_named(members["poll_id"]):
            members["student"] = {"name": roll["_of"][device], "id": card["id"]}
        self._send(phone, type_, **members)

    def _take_ticket(self, phone, poll_id):
        place = f"{phone} {self.school.room.state['run']['id']} {poll_id}"
        self._turns[place] += 1
        return f"{hashlib.sha256(place.encode()).hexdigest()[:10]}.{self._turns[place]}"

    def _is_named(self, poll_id):
        return self.school.room.state["polls"].get(poll_id, {}).get("named")

    def vote(self):
        poll_id, poll = self._draw_poll()
        members = {"poll_id": poll_id if self.draw.random() < 0.98 else "pnowhere"}
        if self.draw.random() < 0.25:
            members["unfinished"] = True
        members["version"] = {one: poll[one] for one in VERSIONED if one in poll}
        choice = draw_choice(self.draw, poll)
        self._send_ballot(self._draw_phone(), "vote", choice=choice, **members)

    def withdraw(self):
        self._send_ballot(self._draw_phone(), "withdraw_vote", poll_id=self._draw_poll()[0])

    def type_name(self):
        draw = self.draw
        name = draw.choice(draw.choice(NAMES) if draw.random() < 0.9 else [*UNFIT, "x" * 31])
        code = draw.choice([*[self._draw_code()] * 6, "BBBBBB", "BBBBBB", None, "no code"])
        members = {"name": name, "ask": draw.random() < 0.3}
        phone = self._draw_phone(is_named=False)
        self._act_as(phone, name, "set_name", **members)
        self._send_code(phone, code)

    def type_code(self):
        students = [one for one in join_codes(self.read_roll()).values() if "code" in one]
        student = self.draw.choice([*students, {"name": "", "code": "ZZZZZZ"}])
        code = student["code"]
        typed = self.draw.choice(
            [code, f"{code[:3].lower()}-{code[3:]} ", code.translate(OTHER_DIGITS)]
        )
        self._act_as(self._draw_phone(is_named=False), student["name"], "enter_code", code=typed)

    def attend(self):
        phone = self._draw_phone(is_named=False)
        self._send_ballot(phone, "attend", take_over=self.draw.random() < 0.5)

    def not_me(self):
        self._act_as(self._draw_phone(is_named=True), "", "not_me", disowns=True)

    def claim(self):
        phone, name = self._draw_phone(is_named=False), self.draw.choice(self.draw.choice(NAMES))
        answer = {member: self.draw.random() < 0.8 for member in ("allow", "ballots")}
        disowns = not answer["ballots"] or self._get_device(phone) in self.read_roll()["_of"]
        request = self._act_as(phone, name, "claim_name", name=name, disowns=disowns)
        if request and not request["refusal"]:
            device = self._get_device(phone)
            claimed = self.read_roll()["claims"]["_of"][device]
            self._send(None, "answer_claim", device_id=device, name=claimed, **answer)

    def remove_name(self):
        device = self._get_device(self._draw_phone(is_named=True))
        if self.allows(device, [], disowns=True):
            self._send(None, "remove_name", device_id=device)

    def open_poll(self):
        state = self.school.room.state
        order = state["lessons"]["l0"]["_order"]
        self._send(None, "open_poll", poll_id=self.draw.choice(order))

    def _draw_tag(self):
        return "".join(self.draw.choices("abcdefgh", k=8))

    def ask_again(self):
        poll_id = self.draw.choice(list(self.school.room.state["polls"]))
        self._send(None, "ask_again", poll_id=poll_id, tag=self._draw_tag())

    def reveal(self):
        poll_id, poll = self._draw_poll()
        self._send(None, "reveal", poll_id=poll_id, key=self._keys.get(poll["question"]) or "")
        self.draw.choice([self.open_poll, self.ask_again])()

    def quick_poll(self):
        kind, tag = self.draw.choice(["rating", "text", "cloud", "number"]), self._draw_tag()
        self._send(None, "quick_poll", kind=kind, question=tag, tag=tag)

    def moderate(self):
        answer, show = draw_text(self.draw)[:200], self.draw.random() < 0.5
        self._send(None, "moderate", poll_id=self._draw_poll()[0], answer=answer, show=show)
