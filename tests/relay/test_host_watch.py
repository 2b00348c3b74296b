"""A bridge notices a frozen host, and watches for tabs that rest. All on virtual time."""

from __future__ import annotations

import pytest

from ftweb.protocol import frames
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom

BUSY, AT_REST = 0.0, 3_000.0


def room_of(rest_after, *, local=True, bridges=1):
    """Five tabs, of which the first hosts, and a page that only votes."""
    plan = Plan(seed=1, rest_after=rest_after, channels=True, continues=True, bridges=bridges)
    room = SimulatedRoom(plan, Votes())
    for bridge in room.bridges:
        bridge.start()
    for cable in room.cables:
        cable.redial()
    room.join(local=local)
    wait(room, 1_000)
    for _ in range(4):
        room.join()
    vote(room, room.join(replica=False))
    wait(room, 6_000)
    assert room.pages[0].hosting
    assert room.pages[1].node.replica.status.resting is bool(rest_after)
    return room


def wait(room, milliseconds):
    room.world.run(room.world.now + milliseconds)


def vote(room, page=None):
    """How long a vote takes."""
    page, began = page or room.pages[-1], room.world.now
    room.ask(page)
    request = room.history.requests[-1]
    assert room.world.run(began + 10_000, enough=lambda: not page.pending)
    assert request.error is None or request.error.refusal
    return request.answered_at - began


def reign(room):
    return room.bridge.hosts[-1]


@pytest.mark.parametrize("bridges", [1, 2])
@pytest.mark.parametrize("rest_after", [BUSY, AT_REST])
def test_a_frozen_host_is_replaced_soon_and_returns_once(rest_after, bridges):
    room = room_of(rest_after, bridges=bridges)
    host, (epoch, term, node) = room.pages[0], reign(room)
    for round_ in 1, 2, 3:
        host.process.freeze()
        assert vote(room) < 650
        wait(room, 2_000)
        host.process.thaw()
        wait(room, 12_000)
        assert reign(room) == (epoch, term + 2 * round_, node)


def test_no_request_is_blamed_for_a_frozen_host(monkeypatch):
    room = room_of(BUSY)
    died = []
    monkeypatch.setattr(type(room.bridge.relay.inflight), "on_host_died", died.append)
    room.pages[0].process.freeze()
    vote(room)
    assert died == []


def test_a_host_whose_python_is_busy_still_answers_pings(monkeypatch):
    room = room_of(BUSY)
    host, before = room.pages[0], reign(room)
    say = host.socket.to_bridge
    with monkeypatch.context() as patch:
        patch.setattr(host.socket, "to_bridge", lambda text: '"pong"' in text and say(text))
        wait(room, 1_000)
    vote(room)
    assert reign(room) == before


def test_a_host_that_was_only_slow_gets_longer_the_next_time():
    room = room_of(BUSY)
    host, first, terms = room.pages[0], reign(room)[1], []
    for _ in range(3):
        host.process.freeze()
        wait(room, 650)
        host.process.thaw()
        wait(room, 6_000)
        terms.append(reign(room)[1])
    assert host.hosting
    assert terms == [first + 2] * 3


@pytest.mark.parametrize("rest_after", [BUSY, AT_REST])
@pytest.mark.parametrize("with_host", [False, True])
def test_a_bridge_that_stalls_blames_nobody(rest_after, with_host):
    room = room_of(rest_after)
    before = reign(room)
    stalled = [room.bridge.process, *([room.pages[0].process] * with_host)]
    for process in stalled:
        process.freeze()
    wait(room, 1_000)
    for process in stalled:
        process.thaw()
        wait(room, 100)
    wait(room, 2_000)
    assert vote(room) < 50
    assert reign(room) == before


def test_a_laptop_that_slept_through_a_lull_stays_in_its_epoch():
    room = room_of(AT_REST)
    epoch, laptop = reign(room)[0], [room.bridge.process, room.pages[0].process]
    for process in laptop:
        process.freeze()
    wait(room, 2_000)
    for process in laptop:
        process.thaw()
    assert vote(room) < 2_000
    wait(room, 3_000)
    assert reign(room)[0] == epoch


def test_a_long_lull_changes_nothing():
    room = room_of(AT_REST)
    before, reach = reign(room), room.bridge.relay.reach
    for _ in range(200):
        wait(room, 100)
        assert not reach.silence.quiet
    assert vote(room) < 50
    assert reign(room) == before


def test_a_duplicated_tab_cannot_resign_for_a_node_that_rests():
    room = room_of(AT_REST)
    phone = room.pages[1]
    copy = room.join(device=phone.device, replica=False)
    wait(room, 4_000)
    for _ in range(10):
        wait(room, 500)
        copy.say(frames.NodeDown(node_id=phone.node_id, reason="leaving"))
        wait(room, 20)
        assert room.bridge.registry.with_node(phone.node_id) is not None


@pytest.mark.parametrize("rest_after", [BUSY, AT_REST])
def test_a_hosting_phone_may_roam(rest_after):
    room = room_of(rest_after, local=False)
    before = reign(room)
    room.pages[0].process.freeze()
    wait(room, 1_200)
    room.pages[0].process.thaw()
    wait(room, 2_000)
    assert reign(room) == before


@pytest.mark.parametrize("rest_after", [BUSY, AT_REST])
def test_a_hosting_phone_that_vanishes_is_replaced_after_the_election_timeout(rest_after):
    room = room_of(rest_after, local=False)
    epoch = reign(room)[0]
    room.pages[0].vanish()
    assert vote(room) < 1_750
    assert reign(room)[0] == epoch


@pytest.mark.parametrize("rest_after", [BUSY, AT_REST])
def test_a_vote_finds_out_that_the_laptop_has_silently_gone(rest_after):
    room = room_of(rest_after)
    room.divide({room.pages[0]})
    began = room.world.now
    room.ask(room.pages[-1])
    assert room.world.run(began + 1_700, enough=lambda: any(p.hosting for p in room.pages[1:]))
