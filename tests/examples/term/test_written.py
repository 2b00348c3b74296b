"""Open answers in a quiz: who is named, and where the teacher's marks go."""

import json

import pytest

from ftweb.errors import RequestError
from tests.examples.term.catch_ups import open_sample
from tests.examples.term.gradebooks import import_into_canvas, import_into_moodle
from tests.examples.term.laptops import Laptop

TEXTS = {"Ana": "Air scatters blue", "Ben": "It mirrors the sea", "Cem": "Scattering"}
ACCOUNTS = {name: {"email": f"{name.lower()}@s.example"} for name in TEXTS}


@pytest.fixture
def laptop(script):
    with Laptop(script) as made:
        yield made


def add_open(laptop, lesson, **members):
    question = {"kind": "text", "question": "Explain why", **members}
    return laptop.do("add_polls", lesson_id=lesson, questions=[question])["poll_ids"][0]


def write(laptop, poll_id, texts):
    for name, text in texts.items():
        laptop.tap(laptop.desks[name], "vote", poll_id=poll_id, choice=text)


def teach(laptop, texts=TEXTS):
    """Everybody earns the first question's mark. The open one has a weight of 2."""
    lesson = laptop.prepare("Sky")
    add_open(laptop, lesson, weight=2)
    run = laptop.begin("9a", lesson, texts)
    choice, written = laptop.room.state["lessons"][lesson]["_order"]
    laptop.ask(choice, dict.fromkeys(texts, 0))
    laptop.ask(written, texts)
    return run, written


def mark(laptop, run, **shares):
    laptop.page("markWritten", run, {TEXTS[name]: share for name, share in shares.items()})


def read_term(laptop):
    rows = laptop.table("term", "9a").items()
    return {name: (row["Marks"], row["Possible marks"]) for name, row in rows}


@pytest.mark.parametrize(
    "keyed, members, is_named",
    [
        (["Which?"], {}, True),
        ([], {}, False),
        (["Which?"], {"weight": 0}, False),
        (["Which?"], {"kind": "cloud"}, False),
        (["Which?"], {"kind": "questions"}, False),
    ],
)
def test_an_open_question_is_named_in_a_quiz(laptop, keyed, members, is_named):
    lesson = laptop.prepare("Sky", questions=keyed)
    poll_id = add_open(laptop, lesson, **members)
    laptop.begin("9a", lesson, ["Ana"])
    laptop.do("open_poll", poll_id=poll_id)
    again = laptop.do("ask_again", poll_id=poll_id)["poll_id"]
    quick = laptop.do("quick_poll", kind="text", question="How was it?")["poll_id"]
    polls = laptop.phone(laptop.desks["Ana"]).state["polls"]
    assert [polls[one]["named"] for one in (poll_id, again, quick)] == [is_named, is_named, False]


@pytest.mark.parametrize("is_on", [False, True])
def test_a_switch_for_written_answers_is_refused(laptop, is_on):
    with pytest.raises(RequestError, match="weight: 0") as caught:
        laptop.do("settings", names=True, mark_written=is_on)
    assert (caught.value.code, laptop.room.state["settings"]["names"]) == ("bad_message", False)


def test_an_anonymous_answer_gets_no_name_when_its_lesson_becomes_a_quiz(laptop):
    lesson = laptop.prepare("Sky", questions=())
    poll_id = add_open(laptop, lesson)
    run = laptop.begin("9a", lesson, TEXTS)
    laptop.ask(poll_id, TEXTS)
    laptop.add_question(lesson, "Which?")
    laptop.do("edit_poll", poll_id=poll_id, kind="text", question="Explain", weight=2)
    laptop.do("open_poll", poll_id=poll_id)
    laptop.ask(laptop.do("ask_again", poll_id=poll_id)["poll_id"], TEXTS)
    assert laptop.page("listWritten", run) == []
    assert TEXTS["Ana"] not in json.dumps(laptop.page("byStudent", run))


def test_no_phone_learns_who_wrote_what_or_its_mark(laptop):
    run, poll_id = teach(laptop)
    laptop.do("show_results", poll_id=poll_id)
    phone = laptop.phone(laptop.desks["Ana"])
    before = json.dumps(phone.state)
    mark(laptop, run, Ben=1)
    assert json.dumps(phone.state) == before
    assert laptop.phone(laptop.desks["Ben"]).device_id not in before


@pytest.mark.parametrize("has_ended", [False, True])
def test_an_answer_is_neither_right_nor_wrong_until_it_is_marked(laptop, has_ended):
    run, _ = teach(laptop)
    if has_ended:
        laptop.end()
    before = [laptop.page("term", "9a"), laptop.page("byStudent", run)]
    assert read_term(laptop) == dict.fromkeys(TEXTS, (1, 1))
    assert laptop.page("listWaiting", run) == [{"answers": 3, "counts": False}]

    mark(laptop, run, Ana=1, Ben=0)
    assert laptop.page("listWaiting", run) == [{"answers": 1, "counts": True}]
    assert laptop.table("term", "9a")["Cem"]["Note"].endswith("not marked yet")
    rows = laptop.table("byStudent", run).values()
    assert [(row["Result 2: Explain why"], row["Wrong"], row["Not answered"]) for row in rows] == [
        ("right", 0, 0),
        ("wrong", 1, 0),
        ("not marked yet", 0, 0),
    ]

    mark(laptop, run, Cem=0.5)
    assert laptop.page("listWaiting", run) == []
    assert read_term(laptop) == {"Ana": (3, 3), "Ben": (1, 3), "Cem": (2, 3)}
    rows = laptop.table("byStudent", run).values()
    assert [(row["Marks"], row["Points"]) for row in rows] == [(3, 1000), (1, 1000), (2, 1000)]

    mark(laptop, run, Ana=None, Ben=None, Cem=None)
    assert [laptop.page("term", "9a"), laptop.page("byStudent", run)] == before


def test_a_gradebook_gets_no_incomplete_mark(laptop):
    run, _ = teach(laptop)
    lines = [f"{name};{ids['email']}" for name, ids in ACCOUNTS.items()]
    laptop.page("pasteList", "9a", "\n".join(["Name;Email", *lines]))

    def save():
        options = {"field": "email", "absentIsZero": True}
        moodle, canvas = (
            laptop.page("saveGradebook", "9a", one, options)["text"] for one in ("moodle", "canvas")
        )
        marks = import_into_moodle(moodle, ACCOUNTS)[1]
        assert import_into_canvas(canvas, ACCOUNTS)[1] == marks
        return marks

    mark(laptop, run, Ana=1, Ben=0)
    assert save() == {"Ana": [3], "Ben": [1], "Cem": [None]}
    laptop.page("saveCell", run, "Cem", {"choice": "marks", "marks": "2"})
    assert save()["Cem"] == [2]


def test_a_mark_is_for_the_text_that_was_read(laptop):
    run, poll_id = teach(laptop, TEXTS | {"Dua": TEXTS["Ana"]})
    names = [one["names"] for one in laptop.page("listWritten", run)]
    assert names == [["Ana", "Dua"], ["Ben"], ["Cem"]]
    mark(laptop, run, Ana=1, Ben=1, Cem=1)
    write(laptop, poll_id, {"Ben": "No idea"})
    laptop.ask(laptop.do("ask_again", poll_id=poll_id)["poll_id"], {"Cem": "Dust"})
    waiting = [one["text"] for one in laptop.page("listWritten", run) if "share" not in one]
    assert waiting == ["No idea", "Dust"]
    assert read_term(laptop) == {"Ana": (3, 3), "Ben": (1, 3), "Cem": (1, 3), "Dua": (3, 3)}


def test_marks_follow_the_corrections(laptop):
    run, poll_id = teach(laptop)
    mark(laptop, run, Ana=1, Ben=0, Cem=0.5)
    laptop.page("add", "9a", ["Dua"])
    laptop.end()
    laptop.page("giveAnswers", run, [laptop.phone(laptop.desks["Ana"]).device_id], "Dua")
    laptop.page("correct", run, poll_id, [["question", "Explain why"], ["weight", "4"]])
    expected = {"Ana": (0, 5), "Ben": (1, 5), "Cem": (3, 5), "Dua": (5, 5)}
    assert read_term(laptop) == expected
    laptop.page("reopen", run)
    assert read_term(laptop) == expected
    laptop.page("correct", run, poll_id, [["question", "Explain why"], ["out", "on"]])
    assert read_term(laptop)["Dua"] == (1, 1)


def test_who_answers_later_is_marked_with_the_class(script, stack):
    laptop = stack.enter_context(open_sample(script, "written"))
    run, poll_id = laptop.notes.missed, laptop.notes.written
    laptop.tap("later", "set_name", name="Cem")
    laptop.tap("later", "vote", poll_id=poll_id, choice=TEXTS["Cem"])
    assert laptop.page("listWaiting", run) == [{"answers": 1, "counts": True}]
    mark(laptop, run, Cem=0.5)
    assert read_term(laptop) == {"Ana": (3, 3), "Cem": (1, 3)}


@pytest.mark.parametrize("has_own_lesson", [False, True])
def test_two_laptops_join_their_marks(script, stack, laptop, has_own_lesson):
    run, _ = teach(laptop)
    mark(laptop, run, Ana=1)
    laptop.end()
    home = stack.enter_context(Laptop(script, key="ab"))
    if has_own_lesson:  # so that its questions have other ids there
        home.prepare("Other", questions=("One?", "Two?", "Three?"))
        add_open(home, home.prepare("Sky"), weight=2)
    home.add(laptop)
    assert read_term(home)["Ana"] == (3, 3)
    (there,) = [key for key, one in home.room.state["_archive"].items() if one["about"]["students"]]
    home.room.wait(600)
    mark(home, there, Ana=0.5, Ben=0)
    mark(laptop, run, Cem=1)
    laptop.add(home)
    home.add(laptop)
    assert read_term(laptop) == read_term(home) == {"Ana": (2, 3), "Ben": (1, 3), "Cem": (3, 3)}


def test_a_share_is_between_nothing_and_all(laptop):
    run, _ = teach(laptop)
    for share in (-0.5, 1.5, "1"):
        with pytest.raises(RequestError):
            laptop.do("amend_run", run_id=run, amendments={"answers": {"p1 a": share}})


def test_each_mark_has_a_key(laptop):
    assert [laptop.page("listMarkSteps", one) for one in (1, 2.5)] == [
        [0, 0.5, 1],
        [0, 1, 1.25, 2, 2.5],
    ]
    keys = {"0": "Numpad0", "é": "Digit2", "+": "Digit1", ",": "Comma", "4": "Digit4", "a": "KeyA"}
    given = [laptop.page("readMarkKey", {"key": key, "code": keys[key]}, 3) for key in keys]
    assert given == [0, 2, 3, 1.5, None, None]


def test_no_phone_gets_a_classmates_answer_before_it_is_shown(laptop):
    lesson = laptop.prepare("Sky")
    why = add_open(laptop, lesson)
    laptop.begin("9a", lesson, TEXTS)
    laptop.do("start_paced")
    write(laptop, why, {"Ana": TEXTS["Ana"]})
    ben = laptop.phone(laptop.desks["Ben"])
    assert TEXTS["Ana"] not in json.dumps([ben.state, ben.send({"type": "tally", "poll_id": why})])
    assert laptop.do("tally", poll_id=why)["counts"] == {TEXTS["Ana"]: 1}
    laptop.do("show_results", poll_id=why)
    assert TEXTS["Ana"] in json.dumps(ben.state)


def test_an_open_question_keeps_the_weight_of_its_first_sitting(laptop):
    run, written = teach(laptop, {"Ana": TEXTS["Ana"]})
    laptop.end()
    laptop.do("edit_poll", poll_id=written, kind="text", question="Explain why", weight=5)
    laptop.room.wait(60)
    laptop.page("goOn", run)
    laptop.desks = {"Ben": "ben"}
    laptop.tap("ben", "set_name", name="Ben")
    laptop.ask(written, {"Ben": TEXTS["Ben"]})
    mark(laptop, run, Ana=1, Ben=1)
    assert read_term(laptop) == {"Ana": (3, 3), "Ben": (2, 3)}
