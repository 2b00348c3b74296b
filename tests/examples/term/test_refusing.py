"""A strict number asks for the form of its key, and a teacher can refuse what leniency took."""

import copy
import importlib
import itertools

import pytest

from ftweb.app import load_app
from tests.examples.term.laptops import Laptop
from tests.examples.term.packing import unpack
from tests.examples.term.page import VOTING
from tests.examples.term.test_kinds import answer, ask, points
from tests.examples.term.test_other_classes import points as points_in
from tests.examples.term.test_other_classes import prepare, teach
from tests.examples.term.test_right_answers import get_poll, vote

PLURAL = {"kind": "short", "options": [], "accepted": ["Mütter"]}
SUM = {"kind": "number", "options": [], "accepted": ["12"], "unit": ""}
NUMERALS = {
    "12": "12", "012,0 kg": "12", "١٢": "12", "84/7": "84/7", "٨٤ / ٧kg": "84/7", "¾": "3/4",
    "−1½": "-1 1/2", "0/5": "0/5", "2/6": "2/6", "1/3": str(1 / 3), ",375": "0.375", "-0": "0",
    "1 500": "1500", "0.00000012": "0.00000012", "1" + "0" * 22: "1" + "0" * 22,
    "4,5×10³ kg": "4.5e+3", "45E2": "45e+2", "10^-3": "1e-3", "0.5*10^0": "0.5e+0",
    "1" + "0" * 40: "1e+40",
}  # fmt: skip


def set_rules(school, poll_id, rules):
    """Make a poll one that ftweb 1.3 has asked (2), or ftweb 1.2 (None)."""
    state = copy.deepcopy(school.room.state)
    del state["polls"][poll_id]["rules"]
    state["polls"][poll_id] |= {"rules": rules} if rules else {}
    school.restart(state)


def test_a_ballot_and_a_key_keep_the_form_of_a_number(school):
    assert school.page("typeNumerals", list(NUMERALS), "kg") == list(NUMERALS.values())
    assert school.page("typeNumerals", ["15/20"], "/20") == ["15"]
    assert school.page("typeNumerals", ["5 x10^3"], "x10^3") == ["5"]
    poll_id = ask(school, SUM)
    for numeral in NUMERALS.values():
        school.tap("ada", "vote", poll_id=poll_id, choice=numeral)
        assert school.phone("ada").state["polls"][poll_id]["mine"] == numeral
        for entry in (numeral, f"{numeral}±0.5", f"~~ {numeral}", f"~~ ✗ {numeral}"):
            assert school.page("readRange", school.page("formatRange", entry))["range"] == entry


@pytest.mark.parametrize(
    "key, right, wrong",
    [
        (["12"], ["12", "12,0", "١٢ kg"], ["84/7", "12/1", "1.2e1"]),
        (["3/4"], ["3/4", "¾ kg"], ["6/8", "0.75"]),
        (["1/3"], ["1/3"], ["2/6"]),
        (["1/3", "0.01"], ["1/3", "33/100"], ["2/6", "0.33"]),
        (["1 1/2"], ["1½"], ["3/2", "1 2/4"]),
        (["0,375", "1%"], ["0.375", "0,376"], ["3/8", "375e-3"]),
        (["4.5×10³", "100"], ["4,5e3", "4.6*10^3"], ["4500", "4500e0", "45×10²", "46e2"]),
        (["45×10²"], ["45e2"], ["4.5e3"]),
        (["9.9×10³", "200"], ["10.1e3", "1.01e4"], ["0.99e4", "101e2"]),
        (["0.0000001"], ["0,0000001"], ["1e-7"]),
    ],
)
def test_a_strict_number_counts_only_in_the_form_of_its_key(school, key, right, wrong):
    accepted = [school.page("readRange", key)["range"]]
    poll_id = ask(school, SUM | {"accepted": accepted, "strict": True})
    sent = school.page("typeNumerals", right + wrong, "kg")
    vote(school, poll_id, sent)
    assert "right" not in school.phone("s000").state["polls"][poll_id]
    school.page("take", "next")
    assert points(school) == [1000] * len(right) + [0] * len(wrong)
    poll = school.phone("s000").state["polls"][poll_id]
    told = [one for one in [*sent, "77"] if school.page("hasWrongForm", poll, one)]
    assert told == sent[len(right) :]
    assert set(school.page("listNearMisses", get_poll(school, poll_id))) == set(told)
    school.page("accept", "r1", poll_id, told[:1], True)
    assert points(school)[len(right)] == 1000


@pytest.mark.parametrize(
    "draft, answers, listed, left",
    [
        (
            PLURAL,
            ["Mütter", "Mutter", "Mutter", "mutter", "mütter", "mütter", "mütter", "Vater"],
            [["Mutter", 2], ["mutter", 1], ["mütter", 3]],
            [1, 0, 0, 1, 1, 1, 1, 0],
        ),
        (
            SUM,
            ["12", "84/7", "84/7", "24/2", "12.0", "1.2e+1", "7/84"],
            [["84/7", 2], ["1.2e+1", 1], ["24/2", 1]],
            [1, 0, 0, 1, 1, 1, 0],
        ),
        (SUM | {"accepted": ["3/4±0.1"]}, ["3/4", "0.75", "7/10"], [["0.75", 1]], [1, 0, 1]),
        (SUM | {"accepted": ["4.5e3"]}, ["4.5e+3", "45e+2"], [["45e+2", 1]], [1, 0]),
    ],
)
@pytest.mark.parametrize("is_over", [False, True])
def test_a_refusal_hits_those_who_typed_just_that(school, draft, answers, listed, left, is_over):
    answer(school, poll_id := ask(school, draft), *answers)
    school.page("take", "next")
    before = points(school)
    if is_over:
        school.start("next")
    assert school.page("listLenient", "r1", poll_id) == listed
    school.page("refuse", "r1", poll_id, listed[0][:1], True)
    assert points(school, phones=not is_over) == [1000 * one for one in left]
    assert school.page("listLenient", "r1", poll_id) == listed
    kept = school.page("toDraft", poll_id)["accepted"]
    assert kept == draft["accepted"] + ([] if is_over else [f"~~ ✗ {listed[0][0]}"])
    school.page("refuse", "r1", poll_id, listed[0][:1], False)
    assert points(school, phones=not is_over) == before
    assert school.page("toDraft", poll_id)["accepted"] == draft["accepted"]


def test_the_class_sees_a_refused_spelling_apart_and_not_in_the_key(school):
    answer(school, poll_id := ask(school, PLURAL | {"accepted": ["été"]}), "ete", "ete", "été")
    school.page("take", "next")
    assert school.page("tallyMarked", get_poll(school, poll_id)) == [
        ["ete", 2, True],
        ["été", 1, True],
    ]
    school.page("refuse", "r1", poll_id, ["ete"], True)
    poll = get_poll(school, poll_id)
    assert school.page("tallyMarked", poll) == [["ete", 2, False], ["été", 1, True]]
    assert school.page("rightAnswer", poll) == "été"
    assert school.page("hasWrongForm", poll, "ete")
    school.page("accept", "r1", poll_id, ["ete"], True)
    assert get_poll(school, poll_id)["right"] == ["été"]


def test_a_wrong_form_has_its_own_column_and_scripts_get_decimals(school):
    answer(school, poll_id := ask(school, SUM), "12", "84/7", "24/2", "1/2")
    school.page("take", "next")
    columns = school.page("listColumns", get_poll(school, poll_id))
    assert columns == [["0.5", 1, False], ["12", 3, True]]
    school.page("refuse", "r1", poll_id, ["84/7"], True)
    columns = school.page("listColumns", get_poll(school, poll_id))
    assert columns[1:] == [["12", 2, True], ["84/7", 1, False]]
    assert school.do("tally", poll_id=poll_id)["counts"] == {"12": 3, "0.5": 1}


@pytest.mark.parametrize("rules", [2, None])
def test_a_spelling_can_be_refused_in_a_lesson_of_an_earlier_release(school, rules):
    set_rules(school, poll_id := ask(school, PLURAL | {"accepted": ["été"]}), rules)
    answer(school, poll_id, "été", "ete", "Été")
    school.page("take", "next")
    school.start("next")
    assert school.page("listLenient", "r1", poll_id) == [["ete", 1], ["Été", 1]]
    school.page("refuse", "r1", poll_id, ["ete"], True)
    assert points(school, phones=False) == [1000, 0, 1000]
    school.page("reopen", "r1")
    assert points(school) == [1000, 0, 1000]


@pytest.mark.parametrize("rules", [2, None])
def test_a_ballot_that_has_only_its_value_is_never_wrong_for_its_form(school, rules):
    poll_id = ask(school, SUM | {"accepted": ["3/4", "~~ ✗ 0.75"], "strict": True})
    set_rules(school, poll_id, rules)
    answer(school, poll_id, "0.75")
    school.page("take", "next")
    assert points(school) == [1000]
    assert school.page("listLenient", "r1", poll_id) == []


def test_a_refusal_reaches_other_classes_and_later_ones(school):
    poll_id = prepare(school, PLURAL)
    a, b, c = (teach(school, group, poll_id, "Mutter", "Mütter") for group in "abc")
    school.start("")
    school.page("repeatKey", a, poll_id, ["Mütter", "~~ ✗ Mutter"], [b, "lesson"])
    later = teach(school, "d", poll_id, "Mutter", "Mütter")
    assert [points_in(school, run)[0] for run in (b, c, later)] == [0, 1000, 0]


@pytest.mark.parametrize("strict", [False, True])
@pytest.mark.parametrize("draft, copied", [(PLURAL, "Mutter"), (SUM, "84/7")])
def test_a_correction_changes_strictness_after_the_class(school, draft, copied, strict):
    poll_id, key = prepare(school, draft | {"strict": not strict}), draft["accepted"][0]
    a, b, c = (teach(school, group, poll_id, copied, key) for group in "abc")
    school.start("")
    question = school.page("toDraft", poll_id)["question"]
    fields = [("question", question), ("accepted", key), ("weight", "1")]
    fields += [("also", b), ("also", "lesson")] + [("strict", "on")] * strict
    school.page("correct", a, poll_id, fields)
    later = teach(school, "d", poll_id, copied, key)
    now, was = (0, 1000) if strict else (1000, 0)
    assert [points_in(school, run)[0] for run in (a, b, c, later)] == [now, now, was, now]
    school.page("reopen", a)
    assert school.room.state["polls"][poll_id].get("strict", False) == strict


def test_refusals_on_two_laptops_are_joined(script):
    with Laptop(script, key="home") as home, Laptop(script, key="other") as other:
        poll_id = prepare(home, SUM)
        run = teach(home, "a", poll_id, "12", "84/7", "24/2", "36/3")
        home.end()
        other.add(home)
        home.page("refuse", run, poll_id, ["84/7"], True)
        [there] = other.room.state["_archive"]
        other.page("refuse", there, poll_id, ["24/2"], True)
        home.add(other)
        assert home.list_marks("a") == {"s0": [1], "s1": [0], "s2": [0], "s3": [1]}


NEW_KEYS = [
    PLURAL | {"accepted": ["Mütter", "~~ Muetter", "~~ ✗ Mutter"]},
    SUM | {"accepted": ["12", "~~ ✗ 84/7"]},
    SUM | {"accepted": ["-1 1/2±0.1"], "strict": True},
    SUM | {"accepted": ["3/4"]},
    SUM | {"strict": True},
]


@pytest.mark.parametrize("draft", [PLURAL, SUM, *NEW_KEYS])
def test_a_lesson_file_keeps_refusals_and_forms(school, script, draft):
    poll_id = ask(school, draft)
    school.do("rename_lesson", lesson_id="l0", title="Mixed")
    file = school.page("saveLessonFile", "l0")
    assert unpack(file)["ftweb-lesson.json"]["version"] == 2
    with Laptop(script, key="other") as other:
        assert other.page("addFile", file) == []
        *_, lesson = other.room.state["lessons"].values()
        assert other.page("toDraft", lesson["_order"][0]) == school.page("toDraft", poll_id)


@pytest.mark.parametrize("rules, refused", [(2, []), (2, ["Mutter"]), (3, [])])
def test_a_term_file_keeps_a_refusal(school, script, rules, refused):
    poll_id = prepare(school, PLURAL)
    run = teach(school, "a", poll_id, "Mutter", "Mütter")
    set_rules(school, poll_id, rules)
    school.start("")
    school.page("refuse", run, poll_id, refused, True)
    file = school.page("saveTermFile", list(school.room.state["_classes"]), True)
    assert unpack(file)["ftweb-term.json"]["version"] == 2
    with Laptop(script, key="other") as other:
        assert other.page("addFile", file) == []
        assert other.list_marks("a") == {"s0": [0 if refused else 1], "s1": [1]}


@pytest.mark.parametrize("format_", ["md", "csv"])
def test_an_export_keeps_refusals_and_forms(school, format_):
    drafts = [one | {"question": f"Question {at}?"} for at, one in enumerate(NEW_KEYS)]
    notes, read = school.page("exportAndRead", format_, drafts)
    assert [(one["accepted"], one.get("strict")) for one in read] == [
        (one["accepted"], one.get("strict")) for one in drafts
    ]
    assert notes == []


def test_gift_says_what_it_cannot_hold_and_accepts_nothing_that_is_refused(school):
    drafts = [one | {"question": f"Question {at}?"} for at, one in enumerate(NEW_KEYS)]
    notes, read = school.page("exportAndRead", "gift", drafts)
    assert notes == ["giftLoses"] * 3 + ["moodleDiffers"]
    assert [(one["accepted"], one.get("strict")) for one in read] == [
        (["Mütter", "~~ Muetter"], None),
        (["12"], None),
        (["-1.5±0.1"], None),
        (["0.75"], None),
        (["12"], True),
    ]


def test_python_and_javascript_mark_alike(school):
    load_app(VOTING)
    compute_credit = importlib.import_module("rules.marking").compute_credit
    cases = []
    for kind, texts in [
        ("number", [*set(NUMERALS.values()), "12.0", "0.75", "6/8", "-3/2", "4500", "-0 1/2"]),
        ("short", ["Mütter", "Mutter", "mütter", "été", "ete", "ete.", "l’eau", "l'eau"]),
    ]:
        markings = itertools.product([{}, {"rules": 2}, {"rules": 3}], [False, True], texts, texts)
        for rules, strict, key, typed in markings:
            poll = {"kind": kind, "options": [], "strict": strict, **rules}
            wide = f"{key}±1" if kind == "number" else key
            cases += [(poll | {"right": one}, typed) for one in ([key], [wide, f"~~ ✗ {typed}"])]
    assert school.page("creditEach", cases) == [compute_credit(*one) for one in cases]


@pytest.mark.parametrize(
    "key, kind, entry",
    [
        ("4500 ± 5", "number", "4500±5"),
        ("4.5 × 10³", "number", "4.5e3"),
        ("101₂", "short", "101₂"),
        ("2ⁿ", "short", "2ⁿ"),
    ],
)
def test_an_imported_key_keeps_its_form(school, key, kind, entry):
    [draft] = school.page("importText", f"1. How much is it?\nAnswer: {key}\n")
    assert (draft["kind"], draft["accepted"]) == (kind, [entry])
