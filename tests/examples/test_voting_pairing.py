"""Which questions and lessons a corrected file takes the place of."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from tests.examples.test_voting_pages import run


def draft(question: str, options: str = "Ab", **more: Any) -> dict[str, Any]:
    """Each letter is an option, and capitals are right."""
    listed = [{"text": one.lower(), "right": one.isupper()} for one in options]
    return {"kind": "single", "question": question, "options": listed, **more}


def test_votes_stay_only_with_what_is_the_same_question(tmp_path: Path) -> None:
    script = """
        import { pairQuestions } from "./web/import/pairing";
        console.log(JSON.stringify(given.map(both => {
            const [old, fresh] = both.map(drafts => drafts.map((draft, id) => ({ id, draft })));
            return fresh.map(one => pairQuestions(old, fresh).get(one)?.id ?? null);
        })));
    """
    cases = [
        ([draft("Why?")], [draft("Why?", "aB")], [0]),
        ([draft("Whcih one?")], [draft("Which one?")], [0]),
        ([draft("Is 3 odd?")], [draft("Is 5 odd?")], [None]),
        ([draft("Do cats purr?")], [draft("Do dogs bark?")], [None]),
        ([draft("Which is true?")], [draft("Which is true?", "Cd")], [None]),
        ([draft("Why?")], [draft("Why?", "Ac"), draft("Why?"), draft("Why?")], [None, 0, None]),
        ([draft("Wy?", shuffled=True)], [draft("Why?", "bA", shuffled=True)], [0]),
    ]
    assert run(tmp_path, script, [one[:2] for one in cases]) == [one[2] for one in cases]


def test_parts_slides_and_full_lessons(tmp_path: Path) -> None:
    script = """
        import { groupLessonParts, reorderIds, distributeQuestions } from "./web/import/pairing";
        const pairs = new Map([["a", { lesson: "l1" }], ["b", { lesson: "l2" }]]);
        console.log(JSON.stringify([
            groupLessonParts(given.map((title, at) => [String(at), title]))
                .map(ids => ids.join("")),
            reorderIds([..."a1b2c"], [..."cab"]).join(""),
            distributeQuestions([..."axybz"], pairs, ["l1", "l2"], [1, 1])
                .map(part => part.join("")),
        ]));
    """
    titles = ["A 2/2", "A 1/2", "A", "A 1/2", "A 2/2", "B 2025/26", "B 2024/26"]
    assert run(tmp_path, script, titles) == [
        ["10", "2", "34", "5", "6"],
        "c1a2b",
        ["ax", "yb", "z"],
    ]
