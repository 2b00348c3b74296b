"""What a relay does for a crowd at once: requests in rounds, and changes that leave it time."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ftweb.limits import (
    CHANGES_IN_ALL_PER_SECOND,
    CHANGES_KEPT_BYTES,
    CHANGES_LATE_SECONDS,
    CHANGES_SHARE,
    CROWD,
    ROUND_SECONDS,
)
from ftweb.protocol import codec, frames
from ftweb.relay.rounds import Rounds
from ftweb.simulation.world.world import Process, World
from tests.relay.test_stream import Page, Room

# --- rounds ---------------------------------------------------------------------------------


def send_requests(clients, *, is_alone=False):
    """Send a request each millisecond for a second. Return the requests by when they went."""
    world, batches = World(1), {}
    reach = SimpleNamespace(send=lambda _, text: batches.setdefault(world.now, []).append(text))
    rounds = Rounds(reach, range(clients), Process(world, "bridge", lambda: None))
    for number in range(1_000):
        rounds.send("host", str(number), is_alone=is_alone)
        world.run(world.now + 1)
    world.run(world.now + 1_000)
    assert [text for batch in batches.values() for text in batch] == list(map(str, range(1_000)))
    return batches


def test_a_crowds_requests_go_in_rounds_and_none_waits_longer_than_one():
    batches = send_requests(CROWD + 1)
    assert len(batches) <= 1 / ROUND_SECONDS + 2
    first = min(batches)
    assert batches[first] == ["0"]
    waits = [at - first - int(batch[0]) for at, batch in batches.items()]
    assert max(waits) <= 1000 * ROUND_SECONDS + 1


@pytest.mark.parametrize("clients, is_alone", [(CROWD, False), (CROWD + 1, True)])
def test_a_class_and_a_lone_sender_never_wait(clients, is_alone):
    assert len(send_requests(clients, is_alone=is_alone)) == 1_000


# --- changes --------------------------------------------------------------------------------


def fill_hall(students):
    room = Room({"voters": 0, "_of": {}, "notes": ""})
    for number in range(students):
        room.pages.append(page := Page(f"{number:032}", presenter=False))
        room.join(page)
    for page in room.pages:
        page.written.clear()
    return room


def list_kinds(page):
    return [type(codec.decode(one.text)) for one in page.written]


def vote(room, number):
    room.change(
        {"op": "replace", "path": "/voters", "value": number + 1},
        {"op": "add", "path": f"/_of/{number:032}", "value": "a ballot " * 20},
    )


def test_a_hall_that_votes_at_once_gets_one_change_each():
    room = fill_hall(500)
    absent = Page("away", presenter=False)
    absent.held, absent.epoch, absent.index = {"voters": 0, "notes": ""}, 1, 1
    for number in range(500):
        vote(room, number)
    room.flush()
    room.check()
    assert all(list_kinds(page) == [frames.Change] for page in room.pages)
    room.join(absent)
    assert list_kinds(absent) == [frames.State], "the burst is not kept after it was sent"


def test_a_burst_that_everybody_sees_is_sent_as_the_smaller_state():
    room = fill_hall(500)
    for letter in "abcd":
        room.change(
            {"op": "replace", "path": "/notes", "value": letter * (CHANGES_KEPT_BYTES // 3)}
        )
    room.flush()
    room.check()
    assert list_kinds(room.pages[-1]) == [frames.State]


@pytest.mark.parametrize(
    "students, late, pause",
    [
        (195, 0.0, 200 / CHANGES_IN_ALL_PER_SECOND),
        (195, 0.02, 0.02 / CHANGES_SHARE),
        (195, 60.0, CHANGES_LATE_SECONDS),
        (25, 0.02, 0.05),
    ],
)
def test_a_busy_relay_sends_a_crowd_fewer_changes(students, late, pause):
    room = fill_hall(students)
    vote(room, 0)
    room.loop.now += room.loop.wait + late
    room.flush()
    vote(room, 1)
    assert room.loop.wait == pytest.approx(pause)
