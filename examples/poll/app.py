"""A poll: the presenter asks a question, and each phone has one vote."""

from typing import Annotated, TypedDict

from msgspec import Meta

import ftweb

type Text = Annotated[str, Meta(max_length=300)]


class State(TypedDict):
    number: int  # of the question, from 1
    question: str
    options: list[str]
    open: bool
    _of: dict[str, str]  # ballots by device: presenters get all, a phone only its own, as `mine`


server = ftweb.init_server(
    "poll",
    state=State(number=0, question="", options=[], open=False, _of={}),
    # "continue": phones that sleep or leave never stall the class, but a reply may be revised.
    on_quorum_loss="continue",
    audit=True,  # the laptop runs each request again, to check the tab that hosts
).typed_as(State)


@server.on("ask", presenter=True)
def ask(question: Text, lines: Text) -> None:
    options = [line.strip() for line in lines.splitlines() if line.strip()]
    if not question.strip():
        raise ftweb.Refusal("no_question", "Type a question.")
    if not 2 <= len(options) <= 6 or len(set(options)) < len(options):
        raise ftweb.Refusal("bad_options", "Give two to six different options, one on each line.")
    with server.change() as state:
        state["number"] += 1
        state["question"] = question
        state["options"] = options
        state["open"] = True
        state["_of"] = {}


@server.on("vote")
def vote(source: ftweb.Source, number: int, choice: Text) -> None:
    with server.change() as state:
        check_open(state, number)
        if choice not in state["options"]:
            raise ftweb.Refusal("bad_choice", "That is not one of the options.")
        state["_of"][source.device_id] = choice


@server.on("close", presenter=True)
def close(number: int) -> None:
    with server.change() as state:
        check_open(state, number)
        state["open"] = False


def check_open(state: State, number: int) -> None:
    """Refuse a message for another question: bad Wi-Fi can hold one up until the next is open."""
    if number != state["number"] or not state["open"]:
        raise ftweb.Refusal("too_late", "That question is closed.")
