"""What people do and what must hold, for ``ftweb simulate``."""

from random import Random
from typing import Any

from ftweb.simulation import Person, Request, invariant, requests


@requests
def choose_request(person: Person, draw: Random) -> dict[str, Any] | None:
    state = person.state
    if state is None:
        return None
    if not state["open"]:
        return {"type": "ask", "question": "Tea?", "lines": "Yes\nNo"} if person.presenter else None
    if person.presenter and draw.random() < 0.3:
        return {"type": "close", "number": state["number"]}
    return {"type": "vote", "number": state["number"], "choice": draw.choice(state["options"])}


@invariant
def check_ballots(state: dict[str, Any], history: list[Request]) -> None:
    sent = [request for request in history if request.payload["type"] == "vote"]
    votes = [vote for vote in sent if vote.payload["number"] == state["number"]]
    voters = set(state["_of"])
    assert voters >= {vote.device for vote in votes if vote.acknowledged}, "a vote is lost"
    assert voters <= {vote.device for vote in votes}, "a vote for another question counts"
