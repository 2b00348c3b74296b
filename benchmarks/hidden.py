"""Hidden members: the bridge's cost of sending each page only what it may see.

A class votes, and the relay's stream turns the log's changes into frames for all pages. It is
timed in processor time, without sockets:

- ``one``: one vote, sent to everybody.
- ``fifth``: one in five has voted since the last change was sent.
- ``back``: everybody comes back after a restart, and gets the whole state.

Baseline: the same votes in a state that hides nothing.
"""

from __future__ import annotations

import argparse
import asyncio
import time
from collections.abc import Callable
from operator import itemgetter
from typing import Any

from shared.results import finish, machine

from ftweb.app import Changed, Machine, patch
from ftweb.protocol import frames
from ftweb.relay.connection import Connection, Registry
from ftweb.relay.stream import Stream
from ftweb.relay.wire import Prepared

POLLS = 10
HELLO = frames.Hello(version=frames.PROTOCOL_VERSION)


class Wire:
    """Accepts everything at once and counts the bytes. A broadcast frame is encoded once."""

    backlog = 0
    closing = False
    sent = 0

    def write(self, prepared: Prepared) -> None:
        if prepared.framed is None:
            prepared.framed = prepared.text.encode()
        self.sent += len(prepared.framed)

    def close(self, code: int, reason: str = "") -> None:
        raise AssertionError(reason)


class Class:
    """Pages on one stream, the first a presenter's. Ballots are stored under the key ``box``."""

    def __init__(self, clients: int, box: str) -> None:
        self.registry = Registry()
        self.stream = Stream(registry=self.registry, loop=asyncio.get_running_loop())
        self.machine = Machine()
        self.box = box
        self.devices = [f"{number:032x}" for number in range(clients)]
        ballots = dict.fromkeys(self.devices, "B")
        polls = {f"p{number}": {"voters": clients, box: ballots} for number in range(POLLS)}
        polls["now"] = {"voters": 0, box: {}}
        self.machine.state, self.machine.applied_index = {"polls": polls}, 1
        self.stream.restored(1, self.machine)
        self.wires = [Wire() for _ in self.devices]

    def join(self) -> None:
        """Connect every page, with no earlier state."""
        for device_id, wire in zip(self.devices, self.wires, strict=True):
            connection = Connection(
                wire=wire,
                client_id=device_id,
                device_id=device_id,
                presenter=device_id == self.devices[0],
                local=False,
                last_heard=0.0,
            )
            self.registry.add(connection)
            self.stream.join(connection, HELLO)

    def vote(self, number: int) -> None:
        """Cast or change one vote."""
        poll: Any = self.machine.state["polls"]["now"]
        device_id = self.devices[number]
        op = "replace" if device_id in poll[self.box] else "add"
        operations: list[dict[str, Any]] = [
            {"op": op, "path": f"/polls/now/{self.box}/{device_id}", "value": "A"},
            {"op": "replace", "path": "/polls/now/voters", "value": number + 1},
        ]
        self.machine.applied_index += 1
        self.machine.state = patch.apply(self.machine.state, operations)
        changed = Changed(index=self.machine.applied_index, patch=operations)
        self.stream.applied(changed.index, [changed])

    def vote_fifth(self) -> None:
        for number in range(0, len(self.devices), 5):
            self.vote(number)
        self.stream._flush()

    def vote_one(self) -> None:
        self.vote(1)
        self.stream._flush()


def timed(work: Callable[[], None], wires: list[Wire]) -> dict[str, float]:
    """Milliseconds of processor time, and what was sent."""
    sent = sum(wire.sent for wire in wires)
    began = time.process_time()
    work()
    took = time.process_time() - began
    return {
        "ms": round(1000 * took, 1),
        "kB": round((sum(wire.sent for wire in wires) - sent) / 1000, 1),
    }


async def measure(clients: int, runs: int) -> dict[str, Any]:
    """The median run of each case."""
    found: dict[str, list[dict[str, float]]] = {}
    for _ in range(runs):
        for kind, box in (("hidden", "_of"), ("public", "ballots")):
            room = Class(clients, box)
            took = {"back": timed(room.join, room.wires)}
            took["fifth"] = timed(room.vote_fifth, room.wires)
            took["one"] = timed(room.vote_one, room.wires)
            room.stream.close()
            for what, one in took.items():
                found.setdefault(f"{what}, {kind}", []).append(one)
    return {case: sorted(each, key=itemgetter("ms"))[runs // 2] for case, each in found.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--clients", type=int, default=500)
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    result = asyncio.run(measure(options.clients, options.runs))
    hides = 0 < result["back, hidden"]["kB"] < result["back, public"]["kB"]
    finish({"benchmark": "hidden", **vars(options), **result, **machine()}, ok=hides)


if __name__ == "__main__":
    main()
