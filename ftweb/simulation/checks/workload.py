"""The app that is simulated by default: a vote, and registers.

Each vote has an id from its voter, so that lost and doubled votes show. The history of the
registers must be linearizable.
"""

from __future__ import annotations

import math
import random
from collections import defaultdict
from typing import Any, Protocol

from ftweb.app import Server, init_server
from ftweb.app.disk.image import DiskImage
from ftweb.errors import Refusal
from ftweb.simulation.checks.authors_app import Person
from ftweb.simulation.checks.history import History, Request
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.checks.linearizability import Operation, is_linearizable

REGISTERS = 2


class App(Protocol):
    """What a schedule runs."""

    name: str

    def server(self) -> Server:
        """Create a fresh server, since each tab has its own."""

    def initial_state(self) -> Any:
        """The app's initial state."""

    def initial_disk(self) -> DiskImage:
        """A copy of the first content of its databases and folders."""
        return DiskImage()

    def request(self, person: Person, draw: random.Random) -> Any:
        """What a person asks for next; None for nothing."""

    def probe(self, person: Person, draw: random.Random) -> Any:
        """A request to send at the end, to check that the server still answers."""

    def watch(self, state: Any) -> None:
        """Check the state after a change.

        Raises:
            Violation: the state is invalid.
        """

    def judge(self, state: Any, history: History) -> None:
        """Check the final state.

        Raises:
            Violation: it contradicts the answers that clients received.
        """

    def is_vote(self, payload: Any) -> bool:
        """Whether an acknowledged request counts as a vote in the summary."""

    def shows(self, state: Any, payload: Any) -> bool:
        """Whether a page's state shows a request that no later one can undo."""
        return False


class Workload(App):
    """Votes and registers, beside so many ``kilobytes`` of state that never change."""

    name = "simulated"
    _kilobytes = 0

    def __init__(self, kilobytes: int = 0) -> None:
        self._kilobytes = kilobytes

    def server(self) -> Server:
        server = init_server("simulated", state=self.initial_state())

        @server.on_receive
        def receive(message: Any) -> Any:
            with server.change() as state:
                match message["do"]:
                    case "vote":
                        vote = message["id"]
                        state["votes"][vote] = state["votes"].get(vote, 0) + 1
                        state["total"] += 1
                        if message.get("say"):
                            server.broadcast(vote)
                        if message["choice"] == "none":
                            raise Refusal("bad_choice", "That is not one of the options.")
                        return state["total"]
                    case "read":
                        return state["registers"].get(message["key"])
                    case "write":
                        state["registers"][message["key"]] = message["value"]
                        return None
                    case "swap":
                        key, (expected, new) = message["key"], message["value"]
                        if state["registers"].get(key) != expected:
                            return False
                        state["registers"][key] = new
                        return True
            raise Refusal("unknown", "There is no such request.")

        return server

    def initial_state(self) -> Any:
        past = {"past": ["x" * 1_000] * self._kilobytes} if self._kilobytes else {}
        return {"votes": {}, "total": 0, "registers": {}, **past}

    def request(self, person: Person, draw: random.Random) -> Any:
        number = person.number
        kind = draw.random()
        if kind < 0.85:
            choice = "none" if kind < 0.02 else "yes" if kind < 0.4 else "no"
            vote: dict[str, Any] = {"do": "vote", "id": f"v{number}", "choice": choice}
            if kind > 0.8:
                vote["say"] = True
            return vote
        key = f"r{int(draw.random() * REGISTERS)}"
        if kind < 0.91:
            return {"do": "read", "key": key}
        if kind < 0.97:
            return {"do": "write", "key": key, "value": number}
        return {"do": "swap", "key": key, "value": [int(draw.random() * number), number]}

    def probe(self, person: Person, draw: random.Random) -> Any:
        return {"do": "vote", "id": f"v{person.number}", "choice": "yes"}

    def watch(self, state: Any) -> None:
        pass  # the built-in invariants are enough

    def is_vote(self, payload: Any) -> bool:
        return bool(payload["do"] == "vote")

    def shows(self, state: Any, payload: Any) -> bool:
        return payload.get("id") in state.get("votes", ())

    def judge(self, state: Any, history: History) -> None:
        votes: dict[str, int] = state["votes"]
        asked = {
            request.payload["id"]: request
            for request in history.requests
            if request.payload["do"] == "vote"
        }
        for vote, count in votes.items():
            if count != 1:
                raise Violation("exactly once", f"vote {vote} was counted {count} times")
            if vote not in asked:
                raise Violation("from nothing", f"vote {vote} was never sent")
            if asked[vote].refused:
                raise Violation("exactly once", f"vote {vote} was refused, and counted")
        for vote, request in asked.items():
            if request.acknowledged and vote not in votes:
                raise Violation(
                    "exactly once", f"vote {vote} of {request.client} was acknowledged and is lost"
                )
        if state["total"] != len(votes):
            raise Violation("exactly once", f"{len(votes)} votes, but a total of {state['total']}")
        _judge_registers(history)


def _judge_registers(history: History) -> None:
    by_key: defaultdict[str, list[Operation]] = defaultdict(list)
    for request in history.requests:
        if request.payload["do"] != "vote" and not request.refused:
            by_key[request.payload["key"]].append(_operation(request))
    for key, operations in by_key.items():
        if not is_linearizable(operations):
            raise Violation("linearizability", f"the history of register {key} is not linearizable")


def _operation(request: Request) -> Operation:
    known = request.acknowledged
    argument = request.payload.get("value")
    return Operation(
        name=request.payload["do"],
        argument=tuple(argument) if isinstance(argument, list) else argument,
        result=request.reply if known else None,
        called=request.asked_at,
        returned=request.answered_at if known else math.inf,
    )


class Votes(Workload):
    """Votes only: a register's history is not linearizable over two epochs, nor is it promised."""

    def request(self, person: Person, draw: random.Random) -> Any:
        choice = "none" if draw.random() < 0.05 else "yes"
        return {"do": "vote", "id": f"v{person.number}", "choice": choice}
