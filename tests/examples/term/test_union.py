"""The union of ballots, on the server and on the page. ``FTWEB_TERMS=1000`` tries more seeds."""

import copy
import os
import random

import pytest

from tests.examples.term.page import School
from tests.examples.term.test_twins import server  # noqa: F401

SEEDS = range(int(os.environ.get("FTWEB_TERMS", "200")))
POLLS = [{"commitment": "c"}, {"commitment": "c", "_revealed_at": 3}, {}]
TEXTS = ["Red", "Blue", "Grün", "😀", "\uff21"]


@pytest.fixture(scope="module")
def twin(script):
    with School(script) as school:
        yield lambda name, inputs: school.page("callUnion", name, inputs)


@pytest.fixture(scope="module")
def union(server):  # noqa: F811
    return server("rules.union.unite").__globals__


@pytest.fixture(params=["server", "page"])
def unite_all(request, union, twin):
    """Returns the unions of several lists of ballots."""
    if request.param == "page":
        return lambda lists, poll: twin("uniteBallots", [[one, poll] for one in lists])
    return lambda lists, poll: [union["unite"](one, poll) for one in copy.deepcopy(lists)]


def draw_ballot(draw):
    """Few instants and values, so that copies which differ meet."""
    extras = {
        "unfinished": True,
        "undated": True,
        "left": draw.choice([0, 0.5]),
        "version": {"kind": "single", "question": "Why?", "options": draw.sample(TEXTS, 2)},
        "ruling": {"at": draw.randrange(3), "counts": draw.random() < 0.5},
    }
    ballot = {"choice": draw.choice([None, *TEXTS, ["0", "1"], ["0"]]), "at": draw.randrange(14)}
    return ballot | {name: value for name, value in extras.items() if draw.random() < 0.25}


def draw_lists(count):
    draws = [random.Random(f"{count} {seed}") for seed in SEEDS]
    return [[draw_ballot(draw) for _ in range(draw.randrange(16))] for draw in draws]


@pytest.mark.parametrize("poll", POLLS)
def test_the_union_is_commutative_associative_and_idempotent(unite_all, poll):
    def join(left, right):
        return unite_all([one + other for one, other in zip(left, right, strict=True)], poll)

    first, second, third = (unite_all(draw_lists(count), poll) for count in range(3))
    assert join(first, second) == join(second, first)
    assert join(join(first, second), third) == join(first, join(second, third))
    assert join(first, first) == first
    assert join(join(first, second), second) == join(first, second) != first


@pytest.mark.parametrize("poll", POLLS)
def test_both_languages_unite_alike_and_find_the_same_ballot(union, twin, poll):
    lists = draw_lists(0)
    united = [union["unite"](one, poll) for one in lists]
    assert twin("uniteBallots", [[one, poll] for one in lists]) == united
    inputs = [[one, revealed_at] for one in united for revealed_at in (None, 3.95, 8)]
    assert twin("findStanding", inputs) == [union["find_standing"](*given) for given in inputs]


def draw_edit(draw):
    """Return a choice, the version that it was given to, and the poll after an edit."""
    kind = draw.choice(["single", "multiple", "ranking", "ordering", "matching"])
    shown = {"kind": kind, "question": "Why?", "options": draw.sample(TEXTS, 3)}
    poll = shown | {"options": draw.sample(TEXTS, draw.choice([2, 3, 3, 4]))}
    if draw.random() < 0.6:
        poll["options"] = draw.sample(shown["options"], 3)
    if kind == "matching":
        shown["targets"], poll["targets"] = draw.sample("xyz", 2), draw.sample("xyz", 3)[:2]
    if draw.random() < 0.1:
        poll |= draw.choice([{"question": "How?"}, {"unit": "m"}, {"kind": "text"}])
    places = {"multiple": draw.sample("012", 2), "matching": draw.choices("01-", k=3)}
    choice = draw.choice("012") if kind == "single" else places.get(kind, draw.sample("012", 3))
    return choice, shown, poll


def describe(choice, question):
    """Return what a student would say that she has answered."""
    options, asked = (
        question["options"],
        [question.get(one) for one in ("kind", "question", "unit")],
    )
    if question["kind"] == "matching":
        matches = [None if one == "-" else question["targets"][int(one)] for one in choice]
        return asked, dict(zip(options, matches, strict=True))
    return asked, [options[int(one)] for one in choice]


def test_a_ballot_is_carried_over_only_to_the_same_answer(union, twin):
    edits = [draw_edit(random.Random(seed)) for seed in SEEDS]
    moved = [union["carry_over"](*edit) for edit in edits]
    assert twin("carryOver", edits) == moved
    for (choice, shown, poll), found in zip(edits, moved, strict=True):
        is_shuffle = all(sorted(shown.get(one, "")) == sorted(poll.get(one, "")) for one in poll)
        assert found is not None or not is_shuffle
        assert found is None or describe(found, poll) == describe(choice, shown)
    assert 0.2 < moved.count(None) / len(moved) < 0.8


def test_a_text_that_stands_twice_is_not_carried_over(union, twin):
    shown = {"kind": "single", "question": "Why?", "options": ["a", "b"]}
    edit = ["0", shown, shown | {"options": ["b", "a", "a"]}]
    assert [union["carry_over"](*edit)] == twin("carryOver", [edit]) == [None]


@pytest.mark.parametrize(
    "sittings, counted",
    [
        (["", ""], 0),
        (["unfinished", "", ""], 1),
        (["unfinished", "unfinished"], 1),
        (["unfinished", "told"], 0),
        (["told"], None),
        (["told ruled"], 0),
        (["told undated"], 0),
    ],
)
def test_across_sittings_the_earliest_finished_answer_counts(twin, sittings, counted):
    flags = {"unfinished": True, "undated": True, "ruling": {"at": 9, "counts": True}}
    answers = [
        {
            "isTold": "told" in traits,
            "ballot": {"choice": "0", "at": at}
            | {name: value for name, value in flags.items() if name[:3] in traits},
        }
        for at, traits in enumerate(sittings)
    ]
    expected = None if counted is None else answers[counted]
    assert twin("chooseAcrossSittings", [[answers]]) == [expected]
