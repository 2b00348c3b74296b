"""Which imported questions count as alike."""

from __future__ import annotations

from pathlib import Path

from tests.examples.test_voting_pages import run
from tests.examples.test_voting_pairing import draft

GROUP = """
    import { groupByShape } from "./web/import/shapes";
    const groups = groupByShape(given.map((draft, at) => ({ draft, at })));
    console.log(JSON.stringify(groups.map(({ items }) => items.map(({ at }) => at))));
"""


def test_each_part_of_a_shape_sets_a_question_apart(tmp_path: Path) -> None:
    pair = {"text": "a", "right": False, "match": "b"}
    drafts = [
        draft("Why?", "Abc"),
        draft("Why?", "Abc", kind="multiple"),
        draft("Why?", "abc"),
        draft("Why?", "Ab"),
        draft("Bees\nWhy?", "Abc"),
        draft("Why?") | {"options": [{"text": one, "right": True} for one in ("a", "b", "c\nd")]},
        draft("Why?", "", kind="number"),
        draft("Why?", "", kind="number", accepted=["3"]),
        draft("Why?", "", kind="number", accepted=["3"], strict=True),
        draft("Why?", kind="matching") | {"options": [pair, pair]},
        draft("Why?", kind="matching") | {"options": [pair, pair | {"match": "b\nc"}]},
    ]
    assert run(tmp_path, GROUP, drafts) == [[at] for at in range(len(drafts))]


def test_the_rarest_shape_comes_first(tmp_path: Path) -> None:
    drafts = [
        draft("Why?", "Abc"),
        draft("Who?", "Ab"),
        draft("How?\n", "abcDe", seconds=20),
        draft("When?", "aB"),
        draft("Where?", "aBcd", explanation="So\nit is."),
        draft("What?", "", kind="text"),
    ]
    assert run(tmp_path, GROUP, drafts) == [[5], [1, 3], [0, 2, 4]]


def test_the_best_sample_differs_most_from_the_others(tmp_path: Path) -> None:
    script = """
        import { rankSamples } from "./web/import/shapes";
        const pick = (drafts) => rankSamples(drafts.map((draft, at) => ({ draft, at })))[0].at;
        console.log(JSON.stringify(given.map(pick)));
    """
    usual = draft("Which is the capital of Peru?", "Abc")
    typed = draft("Capital of Peru?", "", kind="short", accepted=["Lima"])
    long_option = [*usual["options"][:2], {"text": "c d) Cusco e) Puno", "right": False}]
    shapes = [
        [typed, typed, typed | {"accepted": ["It is less dense than water"]}, typed],
        [usual, usual | {"explanation": "Section B"}],
        [usual, usual, usual | {"question": "82"}],
        [usual, usual | {"options": long_option}, usual],
        [usual, usual, draft(usual["question"], "Abcdefg")],
        [usual, usual, usual],
    ]
    assert run(tmp_path, script, shapes) == [2, 1, 2, 1, 2, 0]
