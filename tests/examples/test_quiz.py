"""The quiz without a browser: its server, and rules for its pages."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterator
from typing import Any

import pytest

from ftweb.testing import play
from ftweb.testing.room import Room
from tests.examples.conftest import EXAMPLES, ada, refused, teacher

QUIZ = EXAMPLES / "quiz"
FILES = sorted(path for path in (QUIZ / "pages").rglob("*") if path.is_file())
QUESTIONS = [
    {"question": "2 + 2?", "options": ["3", "4"]},
    {"question": "Capital of Peru?", "options": ["Lima", "Quito", "La Paz"]},
]
KEY = json.dumps({"salt": "5a" * 16, "right": [1, 0]})
COMMITMENT = hashlib.sha256(KEY.encode()).hexdigest()
START = {"type": "start", "questions": QUESTIONS, "commitment": COMMITMENT, "sealed": "c0de"}
ANSWER = {"type": "answer", "quiz": COMMITMENT, "question": 0, "option": 1}
REVEAL = {"type": "reveal", "quiz": COMMITMENT, "key": KEY}


@pytest.fixture
def quiz() -> Iterator[Room]:
    with play(QUIZ) as room:
        yield room


def test_a_quiz_from_start_to_reveal(quiz: Room) -> None:
    assert teacher(quiz).send(START) == {"quiz": COMMITMENT}
    for option in (0, 1):
        assert ada(quiz).send({**ANSWER, "option": option}) == {"accepted": True}
    ada(quiz).send({**ANSWER, "question": 1, "option": 2})
    assert quiz.state["quiz"] == {
        "questions": QUESTIONS,
        "commitment": COMMITMENT,
        "sealed": "c0de",
        "key": None,
        "_of": {ada(quiz).device_id: {"0": 1, "1": 2}},
    }
    assert refused(teacher(quiz), START) == "quiz_running"
    assert teacher(quiz).send(REVEAL) == {"revealed": True}
    assert quiz.state["quiz"]["key"] == KEY
    assert refused(ada(quiz), ANSWER) == "quiz_over"
    teacher(quiz).send({**START, "commitment": "0" * 64})
    assert refused(ada(quiz), ANSWER) == "another_quiz"


@pytest.mark.parametrize("key", [KEY.replace("[1, 0]", "[0, 1]"), KEY + " ", ""])
def test_only_the_key_that_was_committed_to_can_be_revealed(quiz: Room, key: Any) -> None:
    teacher(quiz).send(START)
    assert refused(teacher(quiz), {**REVEAL, "key": key}) == "another_key"


@pytest.mark.parametrize(
    "message, code",
    [
        (None, "no_handler"),
        ({"type": "shout"}, "no_handler"),
        (START, "presenters_only"),
        (REVEAL, "presenters_only"),
        ({**ANSWER, "quiz": "x"}, "another_quiz"),
        ({**ANSWER, "question": 2}, "bad_answer"),
        ({**ANSWER, "question": -1}, "bad_message"),
        ({**ANSWER, "option": 2}, "bad_answer"),
        ({**ANSWER, "option": "1"}, "bad_message"),
    ],
)
def test_what_players_cannot_do(quiz: Room, message: Any, code: str) -> None:
    teacher(quiz).send(START)
    assert refused(ada(quiz), message) == code


@pytest.mark.parametrize(
    "change",
    [
        {"questions": []},
        {"questions": QUESTIONS * 16},
        {"questions": [{"question": " ", "options": ["a", "b"]}]},
        {"questions": [{"question": "a", "options": ["a"]}]},
        {"questions": ["a"]},
        {"commitment": COMMITMENT[1:]},
        {"sealed": {}},
        {"sealed": "0" * 10_001},
    ],
)
def test_an_invalid_quiz_is_refused(quiz: Room, change: dict[str, Any]) -> None:
    assert refused(teacher(quiz), {**START, **change}) == "bad_message"


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.name)
def test_pages_have_no_inline_code_and_write_no_html(path: Any) -> None:
    text = path.read_text()
    assert not re.search(r"<style|\sstyle=|\son\w+=|javascript:|<script(?![^>]* src=)", text)
    assert not re.search(r"innerHTML|outerHTML|insertAdjacent|document\.write|eval\(", text)


def test_the_readme_lists_messages_refusals_and_test_ids() -> None:
    readme = (QUIZ / "README.md").read_text()
    app = (QUIZ / "app.py").read_text()
    pages = "".join(path.read_text() for path in FILES)
    named = set(re.findall(r'Refusal\(\s*"(\w+)"', app)) | {"start", "answer", "reveal"}
    named |= set(re.findall(r'data-testid"?[=:]\s?"([\w-]+)"', pages))
    assert len(named) > 20
    assert sorted(one for one in named if f"`{one}`" not in readme) == []
