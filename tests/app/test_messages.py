"""Functions that answer one type of message each."""

from __future__ import annotations

import datetime
from dataclasses import dataclass
from typing import Annotated, Any, Literal, TypedDict

import pytest
from msgspec import Meta

from ftweb import Refusal, Server, Source, init_server
from tests.app.rig import Rig, forward

ADA = Source(client_id="ada", device_id="phone")
BELL = Source(client_id="bell", device_id="laptop", presenter=True)


class Question(TypedDict):
    text: str
    options: list[str]


@dataclass
class Point:
    x: int


@pytest.fixture
def server() -> Server:
    made = init_server("class")

    @made.on("vote")
    def vote(source: Source, choice: Literal["A", "B"], stars: int = 3) -> Any:
        return [source.client_id, choice, stars]

    @made.on("ask", presenter=True)
    def ask(
        question: Annotated[str, Meta(min_length=1, max_length=5)],
        after: Question | None = None,
        minutes: Annotated[float, Meta(gt=0, le=60)] = 1,
        points: list[Point] | None = None,
    ) -> Any:
        return [question, after, minutes, points]

    return made


def refused(server: Server, message: Any, source: Source = BELL) -> tuple[str, str]:
    with pytest.raises(Refusal) as caught:
        server.call(message, source)
    return caught.value.code, caught.value.message


def test_members_become_arguments(server: Server) -> None:
    assert server.call({"type": "vote", "choice": "A"}, ADA) == ["ada", "A", 3]
    assert server.call({"type": "vote", "stars": 1, "choice": "B"}, ADA) == ["ada", "B", 1]
    question = {"text": "?", "options": ["a"]}
    assert server.call({"type": "ask", "question": "?", "after": question}, BELL) == [
        "?", question, 1, None,
    ]  # fmt: skip
    assert server.call({"type": "ask", "question": "?", "points": [{"x": 1}]}, BELL)[3] == [
        Point(1)
    ]


@pytest.mark.parametrize(
    "message, sentence",
    [
        ({"type": "vote"}, "`choice` is missing."),
        ({"type": "vote", "choice": "C"}, "`choice` must be `A` or `B`."),
        ({"type": "vote", "choice": None}, "`choice` must be `A` or `B`."),
        ({"type": "vote", "choice": "A", "stars": "3"}, "`stars` must be a whole number."),
        ({"type": "vote", "choice": "A", "stars": None}, "`stars` must be a whole number."),
        ({"type": "vote", "choice": "A", "source": {}}, "Unknown: `source`."),
        ({"type": "ask", "question": ""}, "`question` must be text of 1 to 5 characters."),
        ({"type": "ask", "question": "123456"}, "`question` must be text of 1 to 5 characters."),
        (
            {"type": "ask", "question": "?", "after": {"text": "?"}},
            "`after.options` is missing.",
        ),
        (
            {"type": "ask", "question": "?", "after": {"text": "?", "options": ["a", 1]}},
            "`after.options[1]` must be text.",
        ),
        (
            {"type": "ask", "question": "?", "after": 1},
            "`after` must be an object or null.",
        ),
        (
            {"type": "ask", "question": "?", "minutes": 61},
            "`minutes` must be a number, more than 0 and at most 60.",
        ),
        (
            {"type": "ask", "question": "?", "points": [{"x": 1}, {"x": True}]},
            "`points[1].x` must be a whole number.",
        ),
    ],
)
def test_an_invalid_message_is_refused_with_an_explanation(
    server: Server, message: Any, sentence: str
) -> None:
    assert refused(server, message) == ("bad_message", sentence)


def test_a_handler_for_presenters_refuses_others(server: Server) -> None:
    assert refused(server, {"type": "ask", "question": 1}, ADA)[0] == "presenters_only"


@pytest.mark.parametrize("message", [None, "vote", [], {}, {"type": 1}, {"type": "x"}])
async def test_a_message_without_a_handler_is_refused(server: Server, message: Any) -> None:
    rig = Rig(server)
    await rig.give(forward("ada"))
    rig.commit()
    await rig.give(forward("ada", session=2, serial=1, acknowledged=0, payload=message))
    (answer,) = rig.commit()
    assert answer.error.code == "no_handler"  # type: ignore[union-attr]
    assert answer.error.message.startswith("The app has no handler for")  # type: ignore[union-attr]


def test_other_messages_go_to_on_receive(server: Server) -> None:
    server.on_receive(lambda message: ["rest", message])
    assert server.call({"type": "vote", "choice": "A"}, ADA) == ["ada", "A", 3]
    assert server.call({"type": "x"}, ADA) == ["rest", {"type": "x"}]
    assert server.call("vote", ADA) == ["rest", "vote"]


def test_each_type_has_only_one_handler(server: Server) -> None:
    with pytest.raises(ValueError, match=r"'vote' are answered by .*vote already"):
        server.on("vote")
    with pytest.raises(TypeError, match=r"write @server.on\(\"vote\"\)"):
        server.on(lambda message: message)  # type: ignore[arg-type]


def test_unusable_signatures_are_refused_at_registration() -> None:
    def bare(choice) -> None: ...  # type: ignore[no-untyped-def]
    def positional(choice: str, /) -> None: ...
    def several(*choices: str) -> None: ...
    def named_type(type: str) -> None: ...  # noqa: A002
    def sender(who: Source) -> None: ...
    def no_json(choice: Server) -> None: ...

    for function, wrong in (
        (bare, "`choice` needs an annotation"),
        (positional, "cannot be given by name"),
        (several, "cannot be given by name"),
        (named_type, "give the parameter another name"),
        (sender, "`who` must be called `source`"),
        (no_json, "`choice` has a type that nothing in a message can have"),
    ):
        with pytest.raises(TypeError, match=wrong):
            init_server("class").on("x")(function)


def test_dates_are_understood() -> None:
    server = init_server("class")

    @server.on("meet")
    def meet(at: datetime.datetime) -> Any:
        return at.year

    assert server.call({"type": "meet", "at": "2026-12-21T10:00:00Z"}, ADA) == 2026
    assert refused(server, {"type": "meet", "at": "soon"}) == (
        "bad_message",
        "`at` must be a valid DateTime.",
    )
