"""Presence as an author sees it, and the host's batches."""

from __future__ import annotations

import pytest

import ftweb
from ftweb.app import commands
from ftweb.app.machine import agenda
from ftweb.errors import RequestError
from ftweb.protocol.frames import EarlierReply, Presence, Source
from ftweb.testing import play
from tests.app.rig import Rig, forward


def make_server(**options):
    server = ftweb.init_server("presence", state={"log": []}, **options)

    def note(what, source):
        with server.change() as state:
            state["log"].append([what, source.device_id, source.presenter, server.present()])

    @server.on_join
    def join(source):
        note("join", source)
        server.send(source.client_id, "welcome")
        if source.presenter:
            raise ValueError("no presenters")

    server.on_leave(lambda source: note("leave", source))
    server.on("who")(lambda: server.present())
    return server


def turns(room):
    return [entry[0] for entry in room.state["log"]]


def test_a_device_joins_once_and_leaves_when_its_last_page_has_been_gone_for_a_while():
    with play(make_server()) as room:
        first, second, bob = room.join("ada"), room.join("ada"), room.join("bob")
        ada = first.device_id
        assert (first.messages, second.messages) == (["welcome"], [])
        first.leave()
        room.wait(100)
        second.leave()
        room.wait(29)
        room.change_host()
        assert bob.send({"type": "who"}) == [ada, bob.device_id]
        room.wait(1)
        room.join("ada")
        assert room.state["log"] == [
            ["join", ada, False, [ada]],
            ["join", bob.device_id, False, [ada, bob.device_id]],
            ["leave", ada, False, [bob.device_id]],
            ["join", ada, False, [bob.device_id, ada]],
        ]
        with pytest.raises(RequestError, match="This page has left"):
            first.send({"type": "who"})


def test_a_device_that_is_back_in_time_has_not_left():
    with play(make_server(leave_after=5)) as room:
        room.join("ada").leave()
        room.wait(4.9)
        page = room.join("ada")
        room.wait(100)
        assert turns(room) == ["join"]
        page.leave()
        room.wait(5)
        assert turns(room) == ["join", "leave"]


def test_a_device_whose_on_join_fails_is_present_all_the_same():
    with play(make_server()) as room:
        teacher = room.join("teacher", presenter=True)
        assert (room.state["log"], teacher.messages, len(room.failures)) == ([], [], 1)
        assert teacher.send({"type": "who"}) == [teacher.device_id]
        teacher.leave()
        room.wait(30)
        assert room.state["log"] == [["leave", teacher.device_id, True, []]]


def test_present_needs_presence_which_leave_after_alone_gives():
    def who(**options):
        server = ftweb.init_server("presence", **options)
        server.on("who")(server.present)
        with play(server) as room:
            assert options == {} or server.present() == []
            return room.join("ada").send({"type": "who"})

    assert len(who(leave_after=30)) == 1
    with pytest.raises(RequestError, match=r"Write init_server\(…, leave_after=30\)"):
        who()


@pytest.mark.parametrize(
    "mistake, said",
    [
        (lambda: make_server(leave_after=0), "leave_after is at least 1 s"),
        (lambda: make_server(leave_after="30"), "leave_after is a number of seconds"),
        (lambda: make_server().on_join(lambda source: 0), "on_join is on .*join already"),
        (lambda: ftweb.init_server("a").on_leave(lambda: 0), "calls it with the source"),
    ],
)
def test_mistakes_are_named(mistake, said):
    with pytest.raises((TypeError, ValueError), match=said):
        mistake()


async def run_due(rig):
    if rig.host.due is not None and rig.host.due <= rig.time:
        rig.waiting += await rig.host.run_due(int(rig.time), {})
    rig.commit()


async def arrive(rig, *names):
    arrived = [Source(client_id=name, device_id=f"device of {name}") for name in names]
    await rig.give(forward("relay", presence=Presence(arrived=arrived)))


async def test_a_hall_that_joins_one_by_one_is_logged_in_batches():
    server = ftweb.init_server("presence", leave_after=30)
    rig = Rig(server)
    await run_due(rig)
    for number in range(420):
        await arrive(rig, *map(str, range(max(0, number - 3), min(number + 1, 400))))
        await run_due(rig)
        rig.time += 25
    assert len(server.present()) == 400
    assert sum(type(data) is commands.Runs for data in rig.log.values()) <= 100
    rig.host.assert_in_step()


@pytest.mark.parametrize("replay", [None, EarlierReply()])
async def test_a_request_waits_for_its_devices_on_join(replay):
    rig = Rig(make_server())
    await run_due(rig)
    session = await rig.open("ann")
    request = forward("ann", session=session, serial=1, payload={"type": "who"}, replay=replay)
    assert [await rig.give(request), await rig.give(request), rig.host.release_held_requests()] == [
        None,
        None,
        [],
    ]
    await run_due(rig)
    assert rig.host.release_held_requests() == [request]
    assert (await rig.give(request))["reply"] == ["device of ann"]


async def test_a_device_for_which_there_is_no_place_can_still_ask(monkeypatch):
    monkeypatch.setattr(agenda, "PRESENT", 2)
    rig = Rig(make_server())
    await run_due(rig)
    await arrive(rig, "a", "b", "c")
    await run_due(rig)
    reply = await rig.ask("c", await rig.open("c"), 1, {"type": "who"})
    assert reply.payload == ["device of a", "device of b"]
