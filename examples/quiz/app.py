"""A quiz whose answer key nobody can read before the reveal, or change afterwards.

1. The presenter's page writes the *key*: a text with the right options and a random salt.
2. The state has the key's SHA-256, the *commitment*, and the key *sealed* for presenters. So the
   key outlives every host and every restart, and only the presenter's page can open it.
3. To reveal the answers, that page opens the key and sends it. The key must match the commitment.
   The players' pages check this too, so they need not trust the host.
4. A device answers each question once; a later answer replaces the earlier one until the reveal.
   Answers are in ``_of``, so a player's page gets only its own.

================  ==================================================  =====================
message ``type``  other fields                                        reply
================  ==================================================  =====================
``start`` ★       ``questions``, ``commitment``, ``sealed``           ``quiz``: its commitment
``answer``        ``quiz``, ``question``, ``option``: both by index   ``accepted``: true
``reveal`` ★      ``quiz``, ``key``                                   ``revealed``: true
================  ==================================================  =====================

★ presenters only. A question is ``{"question": text, "options": [text, …]}``.
"""

from __future__ import annotations

import hashlib
from typing import Annotated, Any, Final, TypedDict

from msgspec import Meta

import ftweb
from ftweb import Refusal, Source

SEALED_CHARS: Final = 10_000
"""Enough for the key of the longest quiz, in hex digits."""

type Text = Annotated[str, Meta(pattern=r"\S", max_length=300)]
type Index = Annotated[int, Meta(ge=0)]

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server(
    "classroom-quiz", state={"quiz": None}, version=2, on_quorum_loss="continue", audit=True
)


class Question(TypedDict):
    """A text and the options to choose from, of which one is right."""

    question: Annotated[str, Meta(pattern=r"\S", max_length=2_000)]
    options: Annotated[list[Text], Meta(min_length=2, max_length=6)]


@server.on("start", presenter=True)
def start(
    questions: Annotated[list[Question], Meta(min_length=1, max_length=30)],
    commitment: Annotated[str, Meta(pattern="^[0-9a-f]{64}$")],
    sealed: Annotated[str, Meta(min_length=1, max_length=SEALED_CHARS)],
) -> dict[str, Any]:
    """Start a quiz. The previous one must be over."""
    with server.change() as state:
        if state["quiz"] is not None and state["quiz"]["key"] is None:
            raise Refusal("quiz_running", "Show the answers of this quiz first.")
        state["quiz"] = {
            "questions": questions,
            "commitment": commitment,
            "sealed": sealed,
            "key": None,
            "_of": {},
        }
    return {"quiz": commitment}


@server.on("answer")
def answer(source: Source, quiz: str, question: Index, option: Index) -> dict[str, Any]:
    """Record a device's answer to one question."""
    with server.change() as state:
        running = find(state, quiz)
        if running["key"] is not None:
            raise Refusal("quiz_over", "The answers have been shown already.")
        if question >= len(running["questions"]):
            raise Refusal("bad_answer", "There is no such question.")
        if option >= len(running["questions"][question]["options"]):
            raise Refusal("bad_answer", "That is not one of the options.")
        running["_of"].setdefault(source.device_id, {})[str(question)] = option
    return {"accepted": True}


@server.on("reveal", presenter=True)
def reveal(quiz: str, key: str) -> dict[str, Any]:
    """Publish the key if it matches the commitment."""
    with server.change() as state:
        running = find(state, quiz)
        if digest(key) != running["commitment"]:
            raise Refusal("another_key", "That is not the key with which this quiz began.")
        running["key"] = key
    return {"revealed": True}


@server.upgrade(2)
def hide_answers(state: Any) -> None:
    """Version 1 sent every page all answers."""
    if state["quiz"] is not None:
        state["quiz"]["_of"] = state["quiz"].pop("answers")


def digest(text: str) -> str:
    """Hash a text like ``sha256`` in ``/ftweb/client.js``."""
    return hashlib.sha256(text.encode()).hexdigest()


def find(state: Any, commitment: str) -> Any:
    """Return the current quiz, or refuse if the sender means a different one."""
    quiz = state["quiz"]
    if quiz is None or commitment != quiz["commitment"]:
        raise Refusal("another_quiz", "That quiz is over; another one has begun.")
    return quiz
