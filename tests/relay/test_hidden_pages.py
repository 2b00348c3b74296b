"""What a bridge holds back from a page that nobody looks at."""

from __future__ import annotations

import pytest

from ftweb.app import Changed, Machine, Replied, Sent
from ftweb.limits import CHANGES_KEPT_BYTES, HIDDEN_SECONDS
from ftweb.protocol import frames
from ftweb.relay.connection import Registry
from ftweb.relay.stream import Stream
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.world.world import Process, World
from tests.relay.test_directory import tab


class Hidden:
    """A stream on virtual time, with one page that is hidden."""

    def __init__(self, *, local=False, presenter=False):
        self.world, registry, self.machine = World(1), Registry(), Machine()
        self.stream = Stream(registry=registry, loop=Process(self.world, "bridge", lambda: None))
        self.machine.state, self.machine.applied_index = {"n": 0}, 1
        self.stream.on_restored(1, self.machine)
        self.page, self.paper = tab(registry, "phone", local=local)
        self.page.local, self.page.presenter = local, presenter
        self.stream.join(self.page, frames.Hello(version=frames.PROTOCOL_VERSION))
        self.stream.set_visible(self.page, False)
        self.wait(2 * HIDDEN_SECONDS)
        self.got()

    def wait(self, seconds):
        self.world.run(self.world.now + 1000 * seconds)

    def count(self, *numbers):
        for number in numbers:
            index = self.machine.applied_index = self.machine.applied_index + 1
            patch = [{"op": "replace", "path": "/n", "value": number}]
            self.stream.on_applied(index, [Changed(index=index, patch=patch)])
            self.wait(0.1)

    def got(self):
        """The new frames: a change as its last value, others as their class."""
        new, self.paper.frames = self.paper.frames, []
        return [one.patch[-1]["value"] if type(one) is frames.Change else type(one) for one in new]


def test_it_gets_the_state_when_it_is_shown():
    hidden = Hidden()
    hidden.count(1, 2, 3)
    assert hidden.got() == []
    hidden.stream.set_visible(hidden.page, True)
    assert hidden.got() == [3]
    hidden.wait(2 * HIDDEN_SECONDS)
    hidden.count(4, 5)
    assert hidden.got() == [4, 5]


def test_a_program_that_waits_for_a_state_gets_it():
    hidden = Hidden()
    hidden.count(1, 2, 3)
    hidden.wait(HIDDEN_SECONDS)
    assert hidden.got() == [3]


@pytest.mark.parametrize("kind", ["reply", "message", "broadcast"])
def test_a_reply_or_a_message_finds_it_up_to_date(kind):
    hidden = Hidden()
    hidden.count(1, 2)
    client = hidden.page.client_id
    if kind == "reply":
        effect = Replied(client_id=client, session=1, serial=1, payload=None, error=None)
    else:
        effect = Sent(index=9, position=0, to=(client,) if kind == "message" else None, payload=1)
    hidden.stream.on_applied(9, [effect])
    hidden.count(3, 4)
    assert hidden.got() == [2, frames.Reply if kind == "reply" else frames.Message, 3, 4]
    hidden.wait(HIDDEN_SECONDS)
    hidden.count(5)
    assert hidden.got() == []


@pytest.mark.parametrize("who", ["local", "presenter"])
def test_nothing_is_held_back_from_the_teacher(who):
    hidden = Hidden(**{who: True})
    hidden.count(1, 2)
    assert hidden.got() == [1, 2]


def test_holding_back_does_not_cost_the_whole_state():
    hidden = Hidden()
    hidden.count(*["x" * (CHANGES_KEPT_BYTES // 10)] * 30)
    hidden.wait(HIDDEN_SECONDS)
    got = hidden.got()
    assert frames.State not in got
    assert 3 <= len(got) <= 7


def test_it_is_sent_the_state_of_which_it_asks_what_is_missing():
    hidden = Hidden()
    hidden.count(1, 2)
    missing = hidden.stream.find_missing(
        hidden.page, frames.OwnRequests(epoch=1, session=1, serials=[])
    )
    assert (hidden.got(), missing.index) == ([2], hidden.machine.applied_index)


def test_a_bridge_learns_from_a_volunteer_that_it_is_hidden():
    room = SimulatedRoom(Plan(seed=1, standbys=4), Votes())
    room.bridge.start()
    room.join(local=True)
    phone = room.join()
    for visible in (True, False, True):
        phone.show(visible)
        room.world.run(room.world.now + 1_000)
        assert room.bridge.registry.client(phone.client_id).hidden is not visible
