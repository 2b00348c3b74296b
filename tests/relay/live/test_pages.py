"""Live values between simulated pages, which run the real net worker: at bridges and at a tab."""

from __future__ import annotations

import json

import pytest

from ftweb.errors import FrameError
from ftweb.limits import (
    LIVE_FRAME_BYTES,
    LIVE_FRAMES_PER_SECOND,
    LIVE_KEPT,
    LIVE_PER_SECOND,
    LIVE_WINDOW_BYTES,
)
from ftweb.protocol import codec
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom
from tests.relay.live.tables import Tables
from tests.relay.overhear import overhear


class Class(SimulatedRoom):
    """Ada and Bob sit at table a, and Eve at b. With two bridges Bob is at the other one."""

    def __init__(self, **plan):
        super().__init__(Plan(seed=1, channels=True, **plan), Tables())
        self.world.most_events *= 10
        for bridge in self.bridges:
            bridge.start()
        for cable in self.cables:
            cable.redial()
        self.tabs = [self.join() for _ in range(3)]
        self.ada, self.bob, self.eve = map(self.phone, ("ada", "bob", "eve"))
        self.pause(3_000)
        for page, table in ((self.ada, "a"), (self.bob, "a"), (self.eve, "b")):
            self.sit(page, table)

    def phone(self, name):
        return self.join(device=name, replica=False)

    def pause(self, milliseconds=100):
        self.world.run(self.world.now + milliseconds)

    def until(self, holds, within=15_000):
        assert self.world.run(self.world.now + within, enough=holds)

    def sit(self, page, table):
        page.ask({"type": "sit", "table": table})
        self.until(lambda: not page.pending)
        self.pause()


def pens(page):
    return {key[2]: value for key, value in page.live.heard.items() if key[0] == "pen"}


def live_frames(heard):
    return [text for text in heard if text.startswith(codec.LIVE)]


@pytest.fixture(params=["one bridge", "two bridges", "no bridge"])
def room(request):
    room = Class(bridges=1 + (request.param == "two bridges"))
    if request.param == "no bridge":
        room.bridge.crash()
        room.pause(5_000)
    return room


def test_values_follow_the_groups_and_stay_out_of_the_log(room):
    ada, bob, eve = room.ada, room.bob, room.eve
    heard, logged = overhear(eve), room.leader().replica.node.last_index
    ada.live.set("pen", "secret", "a")
    bob.live.set("pen", 0, "a")
    eve.live.set("pen", "intruder", "a")
    room.pause(2_500)
    assert (pens(ada), pens(bob), pens(eve)) == ({"bob": 0}, {"ada": "secret"}, {})
    assert room.leader().replica.node.last_index == logged
    assert "not_in_group" in "".join(heard)
    assert "secret" not in "".join(heard)
    room.sit(eve, "a")
    assert (pens(eve), pens(ada)) == ({"ada": "secret", "bob": 0}, {"bob": 0})
    room.sit(bob, "b")
    assert (pens(ada), pens(bob)) == ({}, {})
    room.sit(bob, "a")
    assert (pens(ada), pens(bob)) == ({}, {"ada": "secret"})
    ada.leave()
    room.until(lambda: not pens(bob))


def test_a_fast_sender_is_thinned_out_and_its_last_value_arrives(room):
    heard, own = overhear(room.bob), overhear(room.ada)
    for number in range(3_000):
        room.ada.live.set("pen", number, "a")
        room.pause(1)
    room.pause()
    assert pens(room.bob) == {"ada": 2_999}
    assert 2 * LIVE_PER_SECOND < "".join(heard).count('"pen"') < 3.2 * LIVE_PER_SECOND
    assert "welcome" not in "".join(own)


def test_a_busy_page_is_sent_one_window_and_then_the_last_value(room):
    bob, waiting = room.bob, []
    bob.live.take = waiting.append
    for number in range(100):
        room.ada.live.set("pen", [number, "x" * 1_000], "a")
        room.pause(20)
    assert len(json.dumps(waiting)) < LIVE_WINDOW_BYTES + 2_000
    room.sit(bob, "a")
    del bob.live.take
    for message in waiting:
        bob.live.take(message)
    room.pause()
    assert pens(bob)["ada"][0] == 99


def test_a_stalled_uplink_holds_one_window():
    room = Class()
    sent = []
    room.ada._sockets()[-1].send = sent.append
    for number in range(100):
        room.ada.live.set("pen", [number, "x" * 1_000])
        room.pause(20)
    assert LIVE_WINDOW_BYTES / 2 < len("".join(live_frames(sent))) < LIVE_WINDOW_BYTES + 2_000


def test_a_value_outlasts_a_socket_the_host_and_the_bridge():
    room = Class()
    room.ada.live.set("pen", "kept", "a")
    room.eve.live.set("pen", "lost")
    room.pause()
    room.eve.vanish()
    for blow in (
        room.bridge.crash,
        room.bridge.start,
        room.ada.drop_socket,
        lambda: next(tab for tab in room.tabs if tab.hosting).crash(),
    ):
        blow()
        room.pause(10_000)
        assert pens(room.bob) == {"ada": "kept"}
    reloaded = room.phone("bob")
    room.until(lambda: pens(reloaded) == {"ada": "kept"})


def test_mistakes_are_reported_once():
    room = Class()
    ada = room.ada
    for _ in range(2):
        for topic in ("pencil", "laser", "", 7):
            ada.live.set(topic, 1)
        room.pause(2_500)
    assert ada.live.errors == ["bad_message", "bad_message", "unknown_topic", "presenters_only"]
    assert not room.bob.live.heard
    for number in range(10 * LIVE_KEPT):
        ada.live.set("pen", 1, f"table {number}")
    assert ada.live.errors[4:] == ["too_many_values"]


def test_a_lost_frame_between_bridges_is_made_up_for():
    room = Class(bridges=2)
    links = room.ada.bridge.relay.links
    for value in ("first", "second", None):
        links.send = lambda to, text, send=links.send: "link_live" in text or send(to, text)
        room.ada.live.set("pen", value)
        room.pause()
        assert pens(room.bob).get("ada") != value
        del links.send
        room.until(lambda value=value: pens(room.bob).get("ada") == value, 4_000)


def test_the_values_of_a_lost_bridge_are_withdrawn():
    room = Class(bridges=2)
    room.ada.live.set("pen", 1)
    room.until(lambda: pens(room.bob))
    room.ada.vanish()
    room.ada.bridge.crash()
    room.until(lambda: not pens(room.bob))


def test_a_crowd_shares_the_bridges_bytes_and_all_get_the_last_values():
    room = Class()
    crowd = [room.phone(f"p{number}") for number in range(20)]
    room.pause(500)
    heard = [overhear(page) for page in room.pages]
    for number in range(25):
        for page in crowd:
            page.live.set("pen", [number, "x" * 1_000])
        room.pause(20)
    sent = sum(len(text) for texts in heard for text in live_frames(texts))
    assert 0.3 < sent / (LIVE_FRAMES_PER_SECOND * LIVE_FRAME_BYTES) < 0.6
    assert min(value[0] for value in pens(room.bob).values()) > 5
    room.pause(500)
    assert [value[0] for value in pens(room.bob).values()] == [24] * 20


def test_no_other_frame_can_pass_for_a_live_one():
    with pytest.raises(FrameError):
        codec.decode(codec.LIVE + ',"type":"resync"}')


def test_a_bridge_that_lags_gives_a_newcomer_nothing_of_its_former_group():
    room = Class(bridges=2)
    lagging = next(
        one
        for one in room.bridges
        if one is not next(tab for tab in room.tabs if tab.hosting).bridge
    )
    room.ada.go_to(lagging)
    room.bob.go_to(next(one for one in room.bridges if one is not lagging))
    room.eve.live.set("pen", "new", "b")
    room.pause(6_000)
    room.network.deaf = lagging.node.id
    room.sit(room.bob, "b")
    heard = overhear(room.bob)
    room.ada.live.set("pen", "secret", "a")
    room.bob.go_to(lagging)
    room.until(lambda: '"welcome"' in "".join(heard))
    room.pause()
    assert lagging.node.replica.machine.agenda.groups.has("a", "bob")
    room.network.deaf = None
    room.pause(4_000)
    assert "secret" not in "".join(heard)
    assert pens(room.bob) == {"eve": "new"}
