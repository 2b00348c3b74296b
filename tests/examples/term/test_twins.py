"""Each rule that exists in both languages gives the same for the same random inputs.

``examples/voting/rules/__init__.py`` lists the pairs. ``FTWEB_INPUTS=100000`` tries that many.
"""

import copy
import importlib
import random

import pytest

from ftweb import Refusal
from ftweb.app import load_app
from tests.examples.term.inputs import (
    INPUTS,
    NAMES,
    NUMBERS,
    SPELLINGS,
    draw_choice,
    draw_signs,
    draw_text,
)
from tests.examples.term.page import VOTING, School

DEVICES = ["a", "b", "c", "~a", "~~a"]
STUDENTS = ["s1", "s2", "s3", "s4"]


@pytest.fixture(scope="module")
def server():
    """Returns a member of the server's modules, such as ``people.roll.make_id``."""
    load_app(VOTING)  # an earlier test may have left a release's modules under the same names

    def find(path):
        module, _, name = path.rpartition(".")
        return getattr(importlib.import_module(module), name)

    return find


@pytest.fixture(scope="module")
def compare(script):
    """Checks that a twin in ``calls/twins.js`` returns what a function does, for drawn inputs."""

    def check(twin, function, draw_input):
        draw = random.Random(1)
        inputs = [draw_input(draw) for _ in range(INPUTS or 1000)]
        results = zip(inputs, school.page("callTwin", twin, inputs), strict=True)
        for given, found in results:
            assert found == function(*copy.deepcopy(given)), given

    with School(script) as school:
        yield check


@pytest.fixture(scope="module")
def check_choice(server):
    def check(poll, choice):
        items = choice if isinstance(choice, list) else []
        if type(choice) not in (str, int, list) or not all(type(one) is str for one in items):
            return None  # the message's type refuses it
        try:
            return server("ballots.check_choice")(poll, choice)
        except Refusal:
            return None

    return check


def pick_some(draw, members, share=0.4):
    return {name: value for name, value in members.items() if draw.random() < share}


def draw_poll(draw, kinds):
    """Return a poll with a key, as any release may have asked it."""
    kind = draw.choice(kinds)
    texts = [draw.choice(draw.choice(SPELLINGS[:7])) for _ in range(2)]
    ranges = draw.sample(["3/4", "0.75±0.3", "12", "1/3", "7.5e-1", "0.333333333333", "-3±1.5"], 2)
    right = {
        "single": ["1"],
        "multiple": draw.sample("012", draw.randint(1, 3)),
        "ordering": draw.sample("012", 3),
        "matching": draw.choices("012", k=3),
        "short": [texts[0], draw.choice(["", "~~ ", "~~ ✗ "]) + texts[1]],
        "number": [ranges[0], draw.choice(["", "~~ ", "~~ ✗ "]) + ranges[1]],
    }
    options = draw.choice([[*"abc"], [*"aba"]]) if kind == "ordering" else [*"abc"]
    poll = {"kind": kind, "options": options, "targets": [*"xyz"], "shown": True}
    if kind in ("short", "number", "text", "cloud", "questions", "rating", "slide"):
        poll["options"] = []
    if kind in right:
        poll |= {"right": right[kind], **pick_some(draw, {"partial": True, "weight": 2.5})}
    if kind in ("short", "number", "ordering"):
        poll |= draw.choice([{}, {"rules": 2}, {"rules": 3}, {"rules": 3}])
    return poll | pick_some(
        draw, {"strict" if kind in ("short", "number") else "keeps_commas": True}
    )


def draw_ballots(draw, poll, check_choice, count):
    ballots = []
    while len(ballots) < count:
        if (choice := check_choice(poll, draw_choice(draw, poll))) is not None:
            ballots.append(choice)
    return ballots


def test_texts_are_cleaned_alike(compare, server):
    def draw_input(draw):
        return draw.choice([draw_text, draw_signs])(draw), draw.choice([3, 30, 200])

    compare("cleanText", server("questions.clean"), draw_input)


def test_answers_are_folded_alike(compare, server):
    def draw_input(draw):
        text = draw.choice([draw_text(draw), draw_signs(draw), str(draw.choice(NUMBERS))])
        return server("questions.clean")(text, 200) or "x", draw_poll(draw, ["short", "text"])

    compare("fold", lambda text, poll: server("rules.folds.choose_fold")(poll)(text), draw_input)


def test_names_are_compared_alike(compare, server):
    make_id, split_name = server("people.roll.make_id"), server("people.matching.split_name")

    def draw_name(draw):
        name = draw.choice([draw.choice(draw.choice(NAMES)), draw_signs(draw)])
        return [server("questions.clean")(name, 30) or "x"]

    def draw_list(draw):
        [name] = draw_name(draw)
        return pick_some(draw, {make_id(name): {}, make_id(name) + "x": {}}), name

    def fold_name(name):
        """Each language compares only its own folds, so each may sort in its own way."""
        return " ".join(sorted(split_name(name), key=lambda one: one.encode("utf-16-be")))

    compare("normalizeName", server("people.roll.normalize_name"), draw_name)
    compare("findFreeId", lambda taken, name: make_id(name, taken), draw_list)
    compare("foldName", fold_name, draw_name)


def test_the_same_choices_are_taken(compare, server, check_choice):
    def draw_input(draw):
        kinds = list(server("rules.kinds.KINDS"))
        poll = draw_poll(draw, kinds)
        return poll, draw_choice(draw, poll if draw.random() < 0.8 else draw_poll(draw, kinds))

    compare("checkChoice", check_choice, draw_input)


def test_the_same_settings_are_stored(compare, server):
    values = {bool: [True, False], int: [5, 60], float: [0, 1, 2.5], str: ["", " m\t/ s "]}

    def draw_input(draw):
        settings = server("rules.settings.SETTINGS").items()
        sent = {name: draw.choice([None, *values[one.type]]) for name, one in settings}
        return [{"kind": draw.choice(list(server("rules.kinds.KINDS"))), **pick_some(draw, sent)}]

    def check_settings(message):
        return server("questions._check_settings")(
            server("questions.Draft")(question="", **message)
        )

    compare("storeSettings", check_settings, draw_input)


def test_ballots_are_counted_alike(compare, server, check_choice):
    def draw_input(draw):
        poll = draw_poll(draw, ["single", "multiple", "ranking", "rating", "text", "cloud"])
        ballots = draw_ballots(draw, poll, check_choice, 6)
        server("ballots.adopt")(poll, dict(zip("abcdef", ballots, strict=True)))
        return [poll]

    compare("rows", lambda poll: [*map(list, server("ballots.count")(poll).items())], draw_input)


def test_ballots_are_marked_alike(compare, server, check_choice):
    find_row = server("rules.marking.find_row")

    def draw_marked(draw):
        poll = draw_poll(draw, ["single", "multiple", "ordering", "matching", "short", "number"])
        return poll, *draw_ballots(draw, poll, check_choice, 1)

    def draw_box(draw):
        poll, ballot = draw_marked(draw)
        left = pick_some(draw, {"a": draw.randrange(1001) / 1000}, 0.8)
        return poll | {"_of": {"a": ballot}, "_left": left}, draw.sample(DEVICES, 4)

    def draw_pair(draw):
        poll = draw_poll(draw, ["short", "number"])
        return poll, *draw_ballots(draw, poll, check_choice, 2)

    compare("credit", server("rules.marking.compute_credit"), draw_marked)
    compare("points", lambda poll, devices: server("scores.points")([poll], devices), draw_box)
    compare("isOneRow", lambda poll, a, b: find_row(poll, a) == find_row(poll, b), draw_pair)


def test_the_same_rounds_are_marked(compare, server):
    def draw_input(draw):
        polls = {"p1": {"voters": draw.randrange(2)}}
        for at in draw.sample(range(2, 6), draw.randrange(4)):
            polls[f"p{at}"] = {"first": "p1", "round": at, "voters": draw.randrange(2)}
            polls[f"p{at}"] |= pick_some(draw, {"practice": draw.random() < 0.5}, 0.7)
        return polls, "p1", pick_some(draw, {"p1": f"p{draw.randrange(6)}"})

    def list_marked(polls, first, chosen):
        rounds = server("rules.rounds.group_rounds")(polls)[first]
        return server("rules.rounds.list_marked")(rounds, chosen.get(first))

    compare("listMarkedRounds", list_marked, draw_input)


def test_the_same_students_have_come(compare, server):
    def draw_input(draw):
        students = {
            key: {"name": key} | pick_some(draw, {"deleted": True, "into": f"s{at}"}, 0.25)
            for at, key in enumerate(STUDENTS)
        }
        seats = {
            device: {"student": draw.choice(STUDENTS), "by": "name"}
            | pick_some(draw, {"left": 1, "late": True}, 0.25)
            for device in draw.sample(DEVICES, 4)
        }
        owners = pick_some(draw, {one: draw.choice([*STUDENTS, None]) for one in DEVICES}, 0.2)
        return [{"_students": students, "_seats": seats, "_amendments": {"owners": owners}}]

    compare("attendees", server("people.roll.list_attendees"), draw_input)


def test_the_same_answers_stand_from_an_earlier_sitting(compare, server):
    def draw_input(draw):
        work = {
            one: {"answered": "".join(draw.choices("0123", k=draw.randrange(4)))} for one in "ab"
        }
        earlier = {"questions": draw.sample(["p1", "p2", "p3"], draw.randrange(4)), "_work": work}
        return {"earlier": earlier}, draw.choice("abc"), draw.choice(["p1", "p2"])

    def has_answered(roll, *asked):
        return server("rules.earlier.has_answered")(roll["earlier"], *asked)

    def is_awaited(roll, *asked):
        return not server("rules.earlier.is_settled")(roll["earlier"], *asked)

    compare("hasAnsweredEarlier", has_answered, draw_input)
    compare("isAwaited", is_awaited, draw_input)


def test_the_same_corrections_move_an_option(compare, server):
    def draw_input(draw):
        old = draw.choices("abcde", k=draw.randrange(5))
        return old, [draw.choice([one, one, draw.choice("abcdef")]) for one in old] + [
            *draw.choice(["", "a"])
        ]

    compare(
        "isAnyMoved", lambda *texts: not server("editing.corrections._stay")(*texts), draw_input
    )


def test_a_self_paced_lesson_has_the_same_steps(compare, server):
    def draw_input(draw):
        members = {"_flag": "x", "quick": True, "commitment": "x", "page": {"number": 1}}
        questions = {f"p{at}": pick_some(draw, members, 0.3) for at in range(4)}
        questions |= {
            f"r{at}": {"first": f"p{draw.randrange(4)}", "quick": True} for at in range(2)
        }
        lesson = {"_order": list(questions), "names": pick_some(draw, {"_catch_up": "r1"}, 0.1)}
        lesson |= pick_some(draw, {"_on_phones": True})
        polls = pick_some(draw, {one: {"voters": 0} for one in questions})
        return [
            {"_questions": questions, "lesson": "l0", "lessons": {"l0": lesson}, "polls": polls}
        ]

    compare("listPacedSteps", server("asking.paced._steps"), draw_input)


def test_a_roll_of_1_2_gets_the_same_seats(compare, server):
    def draw_input(draw):
        names = [spellings[0] for spellings in draw.sample(NAMES, 3)]
        roll = {"_of": dict(zip("abc", names, strict=True))}
        for member in ("_late", "_unapproved"):
            roll[member] = pick_some(draw, dict.fromkeys("abc", True), 0.2)
        roll["_students"] = pick_some(draw, {f"s{at}": {"name": names[at]} for at in range(3)})
        cards = {one: pick_some(draw, {"_new": True}) for one in draw.sample("abc", 2)}
        roll |= pick_some(draw, {"cards": {"_of": cards}})
        return roll, {"p1": {"_of": pick_some(draw, dict.fromkeys("abc", "0"))}}

    def add_seats(roll, polls):
        server("migrations.roll_upgrade.add_seats")(roll, polls, 3)
        return roll | ({"cards": {"_of": {}}} if "cards" in roll else {})  # the server deals these

    compare("upgradeRoll", add_seats, draw_input)
