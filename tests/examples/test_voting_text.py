"""Text as people type it, in the voting app: lines, names, and the spellings of an answer."""

from __future__ import annotations

import random
from pathlib import Path
from typing import Any

import pytest

from ftweb.testing import play
from ftweb.testing.room import Room
from tests.examples.conftest import ada, refused, teacher
from tests.examples.test_voting_pages import PAGES, run

SAME = [
    ("don't", "don\u2019t"),
    ("Paris", "Paris."),
    ("Straße", "STRASSE"),
    ("İzmir", "izmir"),
    ("cafe", "café"),
    ("naïve", "Naive!"),
    ("¿Por qué?", "por que"),
    ("Pourquoi ?", "pourquoi"),
    ("ΟΔΟΣ", "οδός"),
    ("\uff24\uff2e\uff21", "dna"),
    ("ｶﾞｽ", "ガス。"),
    ("كِتاب", "كتاب؟"),
    ("42", "42."),
    ("❤", "❤\ufe0f"),
]
DIFFERENT = (
    "C C++ C# -1 1 1.5 15 .5 5 5! n n! x² x2 = ≠ año ano schön schon мой мои か が ? ! ... . 👍 👎"
)


def ask(room: Room, kind: str) -> str:
    return teacher(room).send({"type": "create_poll", "kind": kind, "question": "Why?"})["poll_id"]


def tally(room: Room, poll_id: str, answers: list[Any]) -> dict[str, int]:
    for number, answer in enumerate(answers):
        room.join(f"device {number}").send({"type": "vote", "poll_id": poll_id, "choice": answer})
    teacher(room).send({"type": "show_results", "poll_id": poll_id})
    return ada(room).send({"type": "tally", "poll_id": poll_id})["counts"]


def test_questions_and_options_keep_their_lines_and_indentation(voting: Room) -> None:
    code = 'What does this print?\nfor i in range(2):\n    print("a")\n\n\tprint("b")'
    options = ["  *\n***", "`a  b`", "`a b`", "x" * 300]
    typed = "\r\n" + code.replace("\n", " \r\n") + "\u202e\n"
    message = {"type": "create_poll", "kind": "single", "question": typed, "options": options}
    poll_id = teacher(voting).send(message)["poll_id"]
    poll = ada(voting).state["polls"][poll_id]
    assert (poll["question"], poll["options"]) == (code, options)
    teacher(voting).send({"type": "create_poll", "kind": "text", "question": "😀" * 2_000})


def test_spellings_count_together_and_different_answers_apart(voting: Room) -> None:
    answers = [*(one for pair in SAME for one in pair), *DIFFERENT.split()]
    counts = tally(voting, ask(voting, "text"), answers)
    assert counts == {min(pair): 2 for pair in SAME} | dict.fromkeys(DIFFERENT.split(), 1)
    assert list(tally(voting, ask(voting, "cloud"), [["Paris", "paris."]]).values()) == [1]


def test_pages_fold_as_the_server_does(voting: Room, tmp_path: Path) -> None:
    draw = random.Random(1)
    signs = sorted(set("".join(map("".join, SAME)) + DIFFERENT + "ẞıǰ…\u200d´"))
    answers = [one for pair in SAME for one in pair]
    answers += ["i" + "".join(draw.choices(signs, k=draw.randrange(4))) for _ in range(150)]
    poll_id = ask(voting, "text")
    counts = tally(voting, poll_id, answers)
    for answer in answers:
        teacher(voting).send({"type": "mark_answered", "poll_id": poll_id, "answer": answer})
    script = """
        import { fold, rows } from "./lib/polls.js";
        const all = rows(given);
        const open = all.filter(row => !given.answered.includes(fold(row.id)));
        console.log(JSON.stringify([all.map(row => [row.id, row.votes]), open]));
    """
    got = run(tmp_path, script, teacher(voting).state["polls"][poll_id])
    assert got == [[list(row) for row in counts.items()], []]


def test_hiding_an_answer_hides_its_other_spellings(voting: Room) -> None:
    poll_id = ask(voting, "text")
    tally(voting, poll_id, ["Rude", "rudé!", "kind"])
    teacher(voting).send({"type": "moderate", "poll_id": poll_id, "answer": "RUDE", "show": False})
    assert tally(voting, poll_id, ["rude."]) == {"kind": 1}


@pytest.mark.parametrize("kind", ["text", "cloud", "questions"])
def test_trailing_zeros_make_another_answer(voting: Room, kind: str) -> None:
    poll_id, answers = ask(voting, kind), ["3.10", "3.1", "3.1", "2.0", "2"]
    ballots = answers if kind == "text" else [[answer] for answer in answers]
    assert tally(voting, poll_id, ballots) == {"3.10": 1, "3.1": 2, "2.0": 1, "2": 1}
    teacher(voting).send({"type": "moderate", "poll_id": poll_id, "answer": "3.10", "show": False})
    assert tally(voting, poll_id, []) == {"3.1": 2, "2.0": 1, "2": 1}


def test_an_answer_that_release_1_0_has_hidden_stays_hidden() -> None:
    question = {"kind": "text", "question": "Why?", "options": []}
    box = {"counts": {}, "voters": 1, "_of": {"a": "Café!"}, "_bytes": 6}
    verdicts = {"_hidden": ["café!"], "_approved": []}
    lesson = {"_title": "", "_order": ["p1"], "names": {"_of": {}}, "scores": {"leaders": []}}
    saved = {
        "created": 1,
        "current": "p1",
        "polls": {"p1": question | box | verdicts | {"status": "open", "shown": True}},
        "_questions": {"p1": question},
        "lesson": "l0",
        "lessons": {"l0": lesson},
        "settings": {"names": False, "board": True, "moderated": False},
    }
    with play(PAGES.parent, state=saved, version=1) as room:
        assert tally(room, "p1", ["Café!", "tea"]) == {"tea": 1}


@pytest.mark.parametrize(
    "name", ["ジョン・スミス", "Gal·la", "ශ්\u200dරී", "Doe, Sam", "Sam (Group 2)", "Zoë 🙂"]
)
def test_a_name_stays_as_typed_and_cannot_be_copied_invisibly(voting: Room, name: str) -> None:
    ada(voting).send({"type": "set_name", "name": name})
    assert ada(voting).state["lessons"]["l0"]["names"]["mine"] == name
    for copy, code in ((name + "\u200b", "name_taken"), ("\u3164", "bad_name")):
        assert refused(voting.join("ben"), {"type": "set_name", "name": copy}) == code


@pytest.mark.parametrize(
    "text, maths",
    [("$x$", True), ("H$_2$O", True), ("$$\n1\n$$", True), ("$5 or $6", False), ("5$", False)],
)
def test_phones_hear_of_maths_before_it_is_asked(voting: Room, text: str, maths: bool) -> None:
    def noted() -> list[str]:
        return [name for name, lesson in ada(voting).state["lessons"].items() if "maths" in lesson]

    send = teacher(voting).send
    other = send({"type": "create_lesson"})["lesson_id"]
    saved = {"type": "create_poll", "kind": "single", "open": False}
    send({**saved, "question": text, "options": ["A", "B"], "lesson_id": other})
    assert noted() == []
    send({**saved, "question": "Which?", "options": ["A", text]})
    assert noted() == ["l0"] * maths
    send({"type": "select_lesson", "lesson_id": other})
    assert noted() == [other] * maths
