"""Counts what each student is sent for one question of the voting app.

The app's handlers and the relay's stream run on a virtual clock, so the counts are repeatable.
"""

from __future__ import annotations

import hashlib
import random
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast
from unittest import mock

from ftweb.protocol import frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.stream import Stream
from ftweb.relay.wire import Prepared
from ftweb.testing import play
from ftweb.testing.room import Page, Room

SECONDS = 10
KEY = "0100:salt"
QUIZ = {"sealed": "", "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
IDS = [str(number) for number in range(20)]


def popular(draw: random.Random) -> int:
    """A few numbers come up often, and most are rare."""
    return int(1000 ** draw.random())


def sentence(number: int) -> str:
    return f"Why does step {number} follow from what was on the slide before?"


type Case = tuple[dict[str, Any], Callable[[random.Random], Any]]
CASES: dict[str, Case] = {
    "single": ({"options": IDS[:4]}, lambda draw: draw.choice(IDS[:4])),
    "rating": ({}, lambda draw: draw.randint(1, 5)),
    "multiple": ({"options": IDS}, lambda draw: draw.sample(IDS, 5)),
    "ranking": ({"options": IDS}, lambda draw: draw.sample(IDS, 20)),
    "quiz": (
        {"kind": "single", "options": IDS[:4], "key": QUIZ, "seconds": 20},
        lambda draw: draw.choice(IDS[:4]),
    ),
    "text": ({}, lambda draw: sentence(draw.randrange(10**6))),
    "long_text": ({"kind": "text"}, lambda draw: str(popular(draw)).ljust(200, "ع")),
    "cloud": ({}, lambda draw: [f"word {popular(draw)}" for _ in range(3)]),
    "questions": ({}, lambda draw: [sentence(popular(draw)) for _ in range(3)]),
}
"""The members of ``create_poll``, and how a student answers."""


class Meter:
    """A wire that counts."""

    closing, backlog, bytes = False, 0, 0

    def write(self, prepared: Prepared) -> None:
        self.bytes += len(prepared.text.encode())

    def close(self, code: int, reason: str = "") -> None:
        raise AssertionError(reason)


class Clock:
    """An event loop's timers, in a room's time."""

    def __init__(self, room: Room) -> None:
        self._room = room
        self._timers: dict[Callable[[], None], float] = {}

    def time(self) -> float:
        return self._room.time

    def call_later(self, wait: float, ring: Callable[[], None]) -> Any:
        self._timers[ring] = self.time() + wait
        return SimpleNamespace(cancel=lambda: self._timers.pop(ring, None))

    def wait(self, seconds: float) -> None:
        for _ in range(round(seconds / 0.01)):
            for ring in [ring for ring, due in self._timers.items() if due <= self.time()]:
                del self._timers[ring]
                ring()
            self._room.wait(0.01)


def connect(page: Page, registry: Registry, stream: Stream) -> Meter:
    meter = Meter()
    connection = RelayConnection(
        wire=meter, client_id=page.client_id, device_id=page.device_id, presenter=False,
        local=False, last_heard=0.0,
    )  # fmt: skip
    registry.add(connection)
    stream.join(connection, frames.Hello(version=frames.PROTOCOL_VERSION))
    return meter


def most_bytes(app: Path, case: str, students: int) -> int:
    """The most that any student gets of the state, from joining until the results."""
    with play(app) as room:
        teacher = room.join("teacher", presenter=True)
        pages = [room.join(f"student {number}") for number in range(students)]
        clock, registry, machine, apply = Clock(room), Registry(), room._machine, room._apply
        stream = Stream(registry=registry, loop=cast(Any, clock))
        stream.on_restored(1, machine)
        meters = [connect(page, registry, stream) for page in pages]

        def streamed(command: Any) -> Any:
            effects = apply(command)
            stream.on_applied(machine.applied_index, effects)
            return effects

        with mock.patch.object(room, "_apply", streamed):
            teach(teacher, pages, clock, case)
        assert not room.failures
        return max(meter.bytes for meter in meters)


def teach(teacher: Page, pages: list[Page], clock: Clock, case: str) -> None:
    """Phones show the results all along, but for a quiz. That has names and a podium."""
    (members, answer), draw = CASES[case], random.Random(1)
    question = {"kind": case, "question": "What do you think?", "tag": "abcdefgh", **members}
    poll = teacher.send({"type": "create_poll", **question})
    if case != "quiz":
        teacher.send({"type": "show_results", **poll})
    for number, page in enumerate(pages):
        if case == "quiz":
            page.send({"type": "set_name", "name": f"Student {number}"})
        page.send({"type": "vote", **poll, "choice": answer(draw)})
        clock.wait(SECONDS / len(pages))
    teacher.send({"type": "reveal", **poll, "key": KEY})
    clock.wait(1)
    teacher.send({"type": "show_finale"})
    clock.wait(1)
    assert teacher.state["polls"][poll["poll_id"]]["voters"] == len(pages)
