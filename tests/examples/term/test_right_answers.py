"""A right answer counts, however it was typed, and a better rule leaves finished lessons alone."""

import copy
import itertools

import pytest

from tests.examples.conftest import refused, teacher
from tests.examples.term.laptops import Laptop
from tests.examples.term.test_kinds import MATCHING, NUMBER, SHORT, answer, ask, listed, points
from tests.examples.test_voting_spelling import CASES

SENTENCE = {"kind": "ordering", "options": listed("the", "cat", "saw", "the", "dog")}


def get_poll(school, poll_id):
    return school.room.state["polls"][poll_id]


def vote(school, poll_id, choices):
    for at, choice in enumerate(choices):
        school.tap(f"s{at:03}", "set_name", name=f"s{at:03}")
        school.tap(f"s{at:03}", "vote", poll_id=poll_id, choice=choice)


def test_the_host_marks_each_number_as_a_phone_sends_it(school):
    sent = school.page("typeNumbers", list(CASES["numbers"]), "m/s²")
    key = [school.page("readRange", [text])["range"] for text in ("1/3", "6.02×10²³", "-1,5", "42")]
    vote(school, ask(school, NUMBER | {"accepted": key}), sent)
    school.page("take", "next")
    right = (1 / 3, 6.02e23, -1.5, 42)
    assert points(school) == [1000 * (value in right) for value in CASES["numbers"].values()]


@pytest.mark.parametrize(
    "draft, answers, today, before",
    [
        (SHORT | {"accepted": ["H₂O"]}, ["H2O", "h₂o", "HO"], [1000, 1000, 0], [0, 1000, 0]),
        (
            {"kind": "ordering", "options": listed(*"12345"), "partial": True},
            ["51234", "54321", "12354"],
            [750, 0, 750],
            [0, 200, 600],
        ),
    ],
)
def test_a_poll_keeps_the_rules_by_which_it_was_asked(school, draft, answers, today, before):
    poll_id = ask(school, draft)
    state = copy.deepcopy(school.room.state)
    del state["polls"][poll_id]["rules"]  # as ftweb 1.2 made it
    school.restart(state)
    answer(school, poll_id, *answers)
    school.page("take", "next")
    assert points(school) == before
    school.start("next")
    assert points(school, phones=False) == before
    school.do("open_poll", poll_id=poll_id)
    answer(school, poll_id, *answers)
    school.page("take", "next")
    assert [school.sees(f"s{at}")["scores"]["mine"]["points"] for at in range(3)] == today
    school.page("reopen", "r1")
    assert points(school) == before


@pytest.mark.parametrize("partial", [True, False])
def test_equal_items_of_an_ordering_are_interchangeable(school, partial):
    draft = SENTENCE | {"question": "Well?"} | ({"partial": True} if partial else {})
    poll_id = ask(school, draft)
    assert school.page("toDraft", poll_id) == draft
    shown = get_poll(school, poll_id)["options"]
    orders = [list(order) for order in itertools.permutations("01234")]
    vote(school, poll_id, orders)
    school.page("take", "next")
    earned = {}
    for order, won in zip(orders, points(school), strict=True):
        earned.setdefault(" ".join(shown[int(at)] for at in order), set()).add(won)
    assert [text for text, won in earned.items() if 1000 in won] == ["the cat saw the dog"]
    assert {len(won) for won in earned.values()} == {1}
    assert earned["dog the cat saw the"] == {750 * partial}

    corrected = draft | {"options": listed("The", "cat", "saw", "the", "dog")}
    made = school.page("seal", corrected, poll_id)
    school.do("edit_poll", poll_id=poll_id, **made["members"], opened=made["opened"])
    assert school.page("toDraft", poll_id) == corrected
    assert points(school).count(1000) == 1


def test_a_lesson_file_keeps_equal_items_and_hidden_answers(school, script):
    drafts = [SENTENCE, SHORT | {"accepted": ["Lima", "~~ Lyma"]}]
    drafts += [NUMBER | {"accepted": [str(1 / 3), "~~ 0.33"]}]
    ids = [ask(school, draft) for draft in drafts]
    school.do("rename_lesson", lesson_id="l0", title="Mixed")
    with Laptop(script, key="other") as other:
        assert other.page("addFile", school.page("saveLessonFile", "l0")) == []
        *_, lesson = other.room.state["lessons"].values()
        arrived = [other.page("toDraft", one) for one in lesson["_order"]]
    assert arrived == [school.page("toDraft", one) for one in ids]


def test_each_result_brings_its_rules_to_another_laptop(script):
    with Laptop(script, key="home") as home, Laptop(script, key="other") as other:
        poll_id = ask(home, SHORT | {"accepted": ["H₂O"]})
        for group in ("old", "new"):
            home.start(group, "l0")
            home.do("open_poll", poll_id=poll_id)
            if group == "old":
                state = copy.deepcopy(home.room.state)
                del state["polls"][poll_id]["rules"]  # as ftweb 1.2 made it
                home.restart(state)
            home.tap(group, "set_name", name="Ada")
            home.tap(group, "vote", poll_id=poll_id, choice="H2O")
        home.end()
        other.add(home)
        marks = [other.list_marks(group) for group in ("old", "new")]
        assert marks == [{"Ada": [0]}, {"Ada": [1]}]


def test_an_ordering_needs_two_different_items(voting):
    key = {"sealed": "", "commitment": "0" * 64}
    message = {"type": "create_poll", "kind": "ordering", "question": "?", "key": key}
    assert refused(teacher(voting), message | {"options": ["a", "a"]}) == "bad_options"


def test_a_matching_that_is_half_done_earns_its_share(school):
    poll_id = ask(school, MATCHING | {"partial": True})
    targets = get_poll(school, poll_id)["targets"]
    vote(school, poll_id, [[str(targets.index("x")), str(targets.index("y")), "-", "-"]])
    school.page("take", "next")
    assert points(school) == [500]


@pytest.mark.parametrize(
    "draft, answers, near, shown",
    [
        (
            SHORT | {"accepted": ["Marie Curie", "Skłodowska"]},
            ["Mary Curie", "Curie", "Curie", "Sklodovska", "marie curie", "Lise Meitner", "e"],
            ["Curie", "Mary Curie", "Sklodovska"],
            "Marie Curie / Skłodowska",
        ),
        (
            NUMBER | {"accepted": [str(1 / 3)], "unit": ""},
            ["0.333", "0.33", "0.33", "3", str(1 / 3), "0.5"],
            ["0.33", "0.333"],
            "\u20661/3\u2069",
        ),
    ],
)
def test_an_accepted_near_miss_counts_but_is_shown_to_no_class(school, draft, answers, near, shown):
    answer(school, poll_id := ask(school, draft), *answers)
    assert school.page("listNearMisses", get_poll(school, poll_id)) == []
    school.page("take", "next")
    school.page("accept", "r1", poll_id, near[:1], True)
    assert points(school) == [0, 1000, 1000, 0, 1000, 0, 0][: len(answers)]
    assert school.page("listNearMisses", get_poll(school, poll_id)) == near
    school.start("next")
    school.do("open_poll", poll_id=poll_id)
    answer(school, poll_id, near[0])
    school.page("take", "next")
    assert school.sees("s0")["scores"]["mine"]["points"] == 1000
    assert school.page("rightAnswer", school.phone("s0").state["polls"][poll_id]) == shown


def test_another_form_of_a_fraction_is_a_near_miss(school):
    answer(school, poll_id := ask(school, SHORT | {"accepted": ["¾"]}), "3/4", "0.75", "6/8", "4/5")
    school.page("take", "next")
    assert school.page("listNearMisses", get_poll(school, poll_id)) == ["0.75", "6/8"]


@pytest.mark.parametrize("draft", [SHORT, NUMBER])
def test_a_click_cannot_take_the_teachers_own_answer_out_of_the_key(school, draft):
    answer(school, poll_id := ask(school, draft | {"accepted": ["2", "3"]}), "3")
    school.page("take", "next")
    school.page("accept", "r1", poll_id, ["3"], False)
    assert points(school) == [1000]


@pytest.mark.parametrize("draft", [SHORT, NUMBER])
def test_a_year_that_is_one_off_is_no_near_miss(school, draft):
    answer(school, poll_id := ask(school, draft | {"accepted": ["1914"]}), "1915")
    school.page("take", "next")
    assert get_poll(school, poll_id)["right"] == ["1914"]
    assert school.page("listNearMisses", get_poll(school, poll_id)) == []


@pytest.mark.parametrize(
    "last",
    [
        "All of the above",
        "Both A and B",
        "Keine der genannten",
        "Neither",
        "Aucune de ces réponses",
        "Below 0 °C",
    ],
)
def test_options_that_refer_to_others_keep_their_places(school, last):
    texts = ["Oak", "Pine", "Birch", last]
    draft = {"kind": "single", "question": "?", "options": listed(*texts), "shuffled": True}
    made = [school.page("seal", draft)["members"] for _ in range(10)]
    is_fixed = all(one["options"] == texts and "shuffled" not in one for one in made)
    assert is_fixed == (last != "Below 0 °C")


def test_a_full_lesson_has_room_for_quick_polls(voting):
    send, one = teacher(voting).send, {"kind": "text", "question": "Why?"}
    send({"type": "add_polls", "lesson_id": "l0", "questions": [one] * 49})
    for _ in range(50):
        send({"type": "quick_poll", **one})
    send({"type": "create_poll", **one, "open": False})
    for type_ in ("quick_poll", "create_poll"):
        assert refused(teacher(voting), {"type": type_, **one}) == "too_many_polls"
