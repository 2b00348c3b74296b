"""A row of short answers holds only those that are marked alike, and that its button changes."""

import random
from collections import Counter

import pytest

from tests.examples.term.test_kinds import answer, ask, points
from tests.examples.term.test_refusing import PLURAL, set_rules
from tests.examples.term.test_right_answers import get_poll

SPELLINGS = [
    ["mā", "ma", "má", "mà", "mǎ", "Ma", "Má", "má.", "MÀ"],
    ["Reykjavík", "reykjavik", "Reykjavik", "Reykjavìk", "reykjavîk", "Reikjavik", "Reikjavík"],
    ["côte", "cote", "Cote", "coté", "côté", "Côté!", "cotè", "côtes"],
    ["1.500", "1.5", "1,5", "1.50", "1,500", "1.500.", "1500"],
]


def reveal(school, key, answers, rules=3):
    set_rules(school, poll_id := ask(school, PLURAL | {"accepted": key}), rules)
    answer(school, poll_id, *answers)
    school.page("take", "next")
    return poll_id


def list_rows(school, poll_id):
    """Return the votes by row, which the server, the projector and the tables agree on."""
    poll = get_poll(school, poll_id)
    cards = dict(school.page("listCards", poll))
    assert school.do("tally", poll_id=poll_id)["counts"] == cards
    assert {name: votes for name, votes, _ in school.page("tallyMarked", poll) if votes} == cards
    _, *lines = school.page("byQuestion", "r1")
    assert {line[5]: line[6] for line in lines if line[6]} == cards
    assert sum(cards.values()) == poll["voters"]
    return cards


def test_each_accent_has_its_own_row_and_button(school):
    poll_id = reveal(school, ["mā"], ["má", "Má", "má", "mà", "mǎ"])
    assert list_rows(school, poll_id) == {"má": 3, "mà": 1, "mǎ": 1}
    near = school.page("listNearRows", get_poll(school, poll_id))
    assert near == [["má", 3], ["mà", 1], ["mǎ", 1]]
    school.page("accept", "r1", poll_id, ["má"], True)
    assert points(school) == [1000, 1000, 1000, 0, 0]


@pytest.mark.parametrize(
    "key, refused, wrong", [("mǎ", "ma", "má"), ("Reykjavík", "reykjavik", "Reykjavìk")]
)
def test_a_refused_answer_joins_no_wrong_one(school, key, refused, wrong):
    poll_id = reveal(school, [key], [refused, wrong])
    school.page("refuse", "r1", poll_id, [refused], True)
    assert list_rows(school, poll_id) == {refused: 1, wrong: 1}
    assert school.page("listNearRows", get_poll(school, poll_id)) == [[wrong, 1]]
    assert school.page("listLenient", "r1", poll_id) == [[refused, 1]]


@pytest.mark.parametrize("seed, rules", [*((seed, 3) for seed in range(8)), (2, 2), (3, None)])
def test_a_button_changes_all_answers_of_its_row(school, seed, rules):
    draw, spellings = random.Random(seed), SPELLINGS[seed % len(SPELLINGS)]
    answers = [*spellings, *draw.sample(spellings, k=10 - len(spellings))]
    poll_id = reveal(school, spellings[:1], answers, rules)
    for name, votes in draw.sample(lenient := school.page("listLenient", "r1", poll_id), k=1):
        before = sum(points(school))
        school.page("refuse", "r1", poll_id, [name], True)
        assert before - sum(points(school)) == 1000 * votes
    school.page("refuse", "r1", poll_id, [name for name, _ in lenient if draw.random() < 0.6], True)
    for _ in range(4):
        rows, poll = list_rows(school, poll_id), get_poll(school, poll_id)
        before = dict(zip(answers, points(school), strict=True))
        held = Counter(school.page("findRow", poll, one) for one in answers)
        assert {name: held[school.page("findRow", poll, name)] for name in rows} == rows
        assert sum(rows[name] * before[name] for name in rows) == sum(points(school))
        if not (wrong := [name for name in rows if not before[name]]):
            break
        name = draw.choice(wrong)
        row = school.page("findRow", poll, name)
        school.page("accept", "r1", poll_id, [name], True)
        after = dict(zip(answers, points(school), strict=True))
        members = [one for one in answers if school.page("findRow", poll, one) == row]
        assert {(before[one], after[one]) for one in members} == {(0, 1000)}
