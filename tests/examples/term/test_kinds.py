"""Short answers, numbers, matching and ordering, from the teacher's draft to the marks."""

import json
from collections import Counter

import pytest

from tests.examples.conftest import refused, teacher
from tests.examples.test_voting_app import create, refused_vote
from tests.examples.test_voting_lessons import do
from tests.examples.test_voting_pages import run


def listed(*texts):
    return [{"text": text, "right": False} for text in texts]


SHORT = {"kind": "short", "options": [], "accepted": ["Bogotá", "Santa Fe: l'ancienne"]}
NUMBER = {"kind": "number", "options": [], "accepted": ["9.81±0.05"], "unit": "m/s²"}
ORDERING = {"kind": "ordering", "options": listed(*"abcd")}
MATCHING = {
    "kind": "matching",
    "options": [one | {"match": match} for one, match in zip(listed(*"abcd"), "xyzx", strict=True)],
    "distractors": ["w"],
}


def ask(school, draft):
    members = school.page("seal", {"question": "Well?", **draft})["members"]
    return school.do("create_poll", **members)["poll_id"]


def answer(school, poll_id, *answers):
    poll = school.room.state["polls"][poll_id]
    texts = poll.get("targets", poll["options"])
    for at, given in enumerate(answers):
        school.tap(f"s{at}", "set_name", name=f"s{at}")
        choice = [str(texts.index(one)) for one in given] if texts else given
        school.tap(f"s{at}", "vote", poll_id=poll_id, choice=choice)


def points(school, *, phones=True):
    table = school.table("byStudent", "r1")
    for name, row in table.items() if phones else ():
        assert school.sees(name)["scores"]["mine"]["points"] == row["Points"]
    return [row["Points"] for row in table.values()]


@pytest.mark.parametrize(
    "draft, earned",
    [
        (SHORT, {" bogota. ": 1000, "santa  fe: l\u2019ancienne": 1000, "Bogot": 0}),
        (SHORT | {"strict": True}, {"Bogota\u0301": 1000, "bogotá": 0, "Bogota": 0}),
        (NUMBER, {"9,86": 1000, "9.76": 1000, "981e-2": 1000, "9.8601": 0, "-9.81": 0}),
        (NUMBER | {"accepted": ["0", "6e+23"]}, {"-0.0": 1000, "1e-30": 0, "60e22": 1000}),
        (NUMBER | {"accepted": ["123456789012"]}, {"123456789012": 1000, "123456789013": 0}),
        (ORDERING, {"abcd": 1000, "abdc": 0}),
        (ORDERING | {"partial": True}, {"abcd": 1000, "abdc": 667, "dabc": 667, "dcba": 0}),
        (MATCHING, {"xyzx": 1000, "xyzw": 0}),
        (MATCHING | {"partial": True, "weight": 2}, {"xyzx": 2000, "xyzw": 1500}),
    ],
)
def test_phone_and_table_have_the_same_marks(school, draft, earned):
    draft = draft | {"question": "Well?", "explanation": "Because."}
    poll_id = ask(school, draft)
    assert school.page("toDraft", poll_id) == draft
    hosted = json.dumps(school.room.state, ensure_ascii=False)
    assert not [text for text in ("Because", "Bogotá", "9.81±", '"right"') if text in hosted]
    answer(school, poll_id, *earned)
    assert school.tap("s0", "tally", poll_id=poll_id)["counts"] == {}
    assert school.phone("s0").state["polls"][poll_id]["counts"] == {}
    school.restart()
    school.page("take", "next")
    assert points(school) == list(earned.values())
    assert school.phone("s0").state["polls"][poll_id]["explanation"] == "Because."
    assert school.do("tally", poll_id=poll_id)["counts"]
    school.start("next")
    school.do("delete_poll", poll_id=poll_id)
    school.page("reopen", "r1")
    assert points(school) == list(earned.values())
    assert school.page("toDraft", poll_id) == draft


def test_a_sealed_key_does_not_tell_how_long_the_answer_is(school):
    keys = [school.page("makeKey", [text])["key"] for text in ("7", "光合作用", "x" * 70)]
    assert len({len(key["sealed"]) for key in keys}) == 1


def test_further_answers_are_accepted_in_class_and_afterwards(school):
    answer(school, poll_id := ask(school, SHORT), "Bogotta", "Bogata", "Lima")
    school.page("accept", "r1", poll_id, ["Lima"], True)
    assert "right" not in school.room.state["polls"][poll_id]
    school.page("take", "next")
    school.page("accept", "r1", poll_id, ["Bogotta", "Bogata"], True)
    assert points(school) == [1000, 1000, 1000]
    school.page("accept", "r1", poll_id, ["lima"], False)
    assert points(school) == [1000, 1000, 0]
    school.start("next")
    school.page("accept", "r1", poll_id, ["Bogata"], False)
    assert points(school, phones=False) == [1000, 0, 0]
    assert school.page("toDraft", poll_id)["accepted"][2:] == ["~~ Bogotta", "~~ Bogata"]


@pytest.mark.parametrize(
    "draft, answers, options",
    [
        (ORDERING, ["abcd", "abdc"], listed(*"ABdc")),
        (MATCHING, ["xyzx", "xyzy"], [*MATCHING["options"][:3], {"text": "D", "match": "y"}]),
    ],
)
def test_a_correction_keeps_what_the_ballots_mean(school, draft, answers, options):
    answer(school, poll_id := ask(school, draft), *answers)
    school.page("take", "next")
    assert points(school) == [1000, 0]
    made = school.page("seal", draft | {"question": "So?", "options": options}, poll_id)
    school.do("edit_poll", poll_id=poll_id, **made["members"], opened=made["opened"])
    assert points(school) == [0, 1000]

    poll = school.room.state["polls"][poll_id]
    school.start("next")
    first = next(iter(poll["_of"].values()))
    partners = first if "targets" in poll else [str(first.index(one)) for one in "0123"]
    form = [("question", "So?"), ("weight", "1"), *(("partner", one) for one in partners)]
    school.page("correct", "r1", poll_id, form + [("option", one) for one in poll["options"]])
    assert points(school, phones=False) == [1000, 0]


def test_a_correction_leaves_an_ordering_solved_only_to_keep_its_votes(school):
    poll_id = ask(school, ORDERING)
    shown = school.room.state["polls"][poll_id]["options"]
    draft = ORDERING | {"question": "Well?", "options": listed(*shown)}
    assert school.page("seal", draft, poll_id)["members"]["options"] != shown
    answer(school, poll_id, "abcd")
    assert school.page("seal", draft, poll_id)["members"]["options"] == shown


def test_the_order_shown_gives_nothing_away(tmp_path):
    script = """
        import { splitOffKey } from "./web/model/draft-key";
        let seed = 1;
        Math.random = () => (seed = (seed * 48271) % 2147483647) / 2147483647;
        const keys = (draft) => Array.from({ length: 3000 }, () => splitOffKey(draft).right.join());
        console.log(JSON.stringify(given.map(keys)));
    """
    drafts = [
        {"kind": "ordering", "options": listed(*"ab")},
        {"kind": "ordering", "options": listed(*"abc")},
        {"kind": "matching", "options": MATCHING["options"][:3]},
        {"kind": "single", "shuffled": True, "options": [{"right": True}, *listed(*"bcd")]},
    ]
    for keys, ways in zip(map(Counter, run(tmp_path, script, drafts)), (2, 5, 5, 4), strict=True):
        assert "0,1,2" not in keys
        assert list(keys.values()) == pytest.approx([3000 / ways] * ways, rel=0.12)


def test_a_tolerance_may_be_in_percent(school):
    assert school.page("readRange", ["-9,8", "5 %"], "m")["range"] == "-9.8±0.49"
    assert school.page("readRange", ["21", "1%"], "%")["range"] == "21±1"
    assert school.page("readRange", ["1,500"]) == {"range": "", "problem": "twoReadings"}


def test_a_ballot_that_does_not_fit_is_refused(school):
    for draft, choices in (
        (NUMBER, ["1,500", "nan", "1e999", "1_0", "1\n", "9" * 400, "", ["1"]]),
        (SHORT, [" ", "x" * 201, ["x"]]),
        (ORDERING, [list("012"), list("0122"), "0"]),
        (MATCHING, [list("012"), list("0124"), list("01230"), "0123"]),
    ):
        poll_id = ask(school, draft)
        assert {refused_vote(school.room, poll_id, one) for one in choices} == {"bad_choice"}


def test_a_flagged_question_waits_for_the_teacher(voting):
    first, second = (create(voting, flag="sealed", open=False) for _ in range(2))
    for type_ in ("select_poll", "open_poll"):
        assert refused(teacher(voting), {"type": type_, "poll_id": first}) == "flagged"
    do(voting, "clear_flags", poll_ids=[first, "gone"])
    teacher(voting).send({"type": "edit_poll", "poll_id": second, "kind": "text", "question": "?"})
    assert [do(voting, "open_poll", poll_id=one)["status"] for one in (first, second)] == [
        "open"
    ] * 2


def test_questions_are_added_together_or_not_at_all(voting):
    one = {"kind": "text", "question": "Why?"}
    add = {"type": "add_polls", "lesson_id": "l0"}
    made = teacher(voting).send(add | {"questions": [one] * 49})["poll_ids"]
    assert refused(teacher(voting), add | {"questions": [one] * 2}) == "too_many_polls"
    assert (
        refused(teacher(voting), add | {"questions": [one | {"kind": "short"}]}) == "bad_question"
    )
    page = one | {"kind": "slide", "page": {"deck": "d", "number": 1}}
    made[1:1] = teacher(voting).send(add | {"questions": [one, page], "at": 1})["poll_ids"]
    assert voting.state["lessons"]["l0"]["_order"] == made
