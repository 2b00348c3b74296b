"""A slow host is replaced, once. Every message passes the bridge, and links keep their order."""

from __future__ import annotations

import random

import msgspec
import pytest

from ftweb.raft.messages import AppendEntriesResponse, TimeoutNow
from ftweb.raft.settings import Settings
from ftweb.raft.slow_hosts import HOLDS
from ftweb.raft.speed import WINDOW
from ftweb.raft.types import NodeKind
from tests.raft.conftest import Cluster, configuration_entry

SETTINGS = Settings()
SECOND, MINUTE = 1000.0, 60_000.0
KINDS = {"phone": {}, "presenter": {"presenter": True}, "laptop": {"local": True}}
PHONES = ("p1", "p2", "p3")


class Room(Cluster):
    """The bridge ``b``, the tab ``host``, and three phones."""

    def __init__(self, kind="phone", seed=0):
        super().__init__(SETTINGS, policy=self._delay)
        self.links = {}
        """The delay of a node's link, each way."""
        self.hosting = {}
        """How long a message waits for a node's processor while that node leads."""
        self.jitter_ms = 0.0
        self.stalled_until = {}
        self._on_laptop = ("b", "host") if kind == "laptop" else ("b",)
        self._random, self._last = random.Random(seed), {}
        self.add("b", [configuration_entry(["b"])])
        self.info("b", "laptop", kind=NodeKind.BRIDGE, local=True)
        for node in ("host", *PHONES):
            self.add(node)
            device = "laptop" if (node, kind) == ("host", "laptop") else node
            self.info(node, device, **KINDS[kind if node == "host" else "phone"])
            self.directory()
            self.advance(2 * SECOND)
        self.work(4 * SECOND)
        assert self.leader().id == "host"
        self._term = self.leader().node.term

    def _delay(self, message):
        ends = message.sender, message.to
        at = max(self.now, *(self.stalled_until.get(end, 0.0) for end in ends))
        for tab in ends:
            if tab not in self._on_laptop:
                at += 2 + self.links.get(tab, 0.0) + self.links.get("b", 0.0)
                at += self._random.uniform(0, self.jitter_ms)
        if self.node(message.to).leader_id == message.to:
            at += self.hosting.get(message.to, 0.0)
        at = self._last[ends] = max(at, self._last.get(ends, 0.0))
        return (at - self.now,)

    def work(self, duration, until=lambda: False):
        """Send four requests a second. Returns how long that went on."""
        began = self.now
        while self.now - began < duration and not until():
            leader = self.leader()
            if leader is not None and not leader.node.transferring:
                leader.node.propose("vote", self.now)
            self.advance(250.0)
        return self.now - began

    @property
    def host(self):
        leader = self.leader()
        return leader and leader.id

    @property
    def hosts(self):
        """Who has taken the lead since the start, in order."""
        return [node for term, node in sorted(self.leaders.items()) if term > self._term]


@pytest.mark.parametrize("kind", ["phone", "presenter"])
@pytest.mark.parametrize("delay, jitter", [(200, 0), (100, 0), (200, 30), (400, 0)])
def test_a_host_with_a_slow_link_is_replaced_once_within_five_seconds(kind, delay, jitter):
    room = Room(kind)
    room.links["host"], room.jitter_ms = delay, jitter
    took = room.work(MINUTE, until=lambda: room.hosts)
    assert WINDOW <= took <= 5 * SECOND
    room.work(HOLDS[0] + 10 * SECOND)
    assert room.hosts == ["p1"]


def test_the_successor_is_the_best_ranked_tab_that_is_quick_and_visible():
    room = Room()
    room.info("p1", "p1", visible=False)
    room.directory()
    room.links.update(host=200, p2=150)
    room.work(10 * SECOND)
    assert room.hosts == ["p3"]


def test_the_presenter_hosts_again_once_its_link_is_well():
    room = Room("presenter")
    room.links["host"] = 200
    room.work(10 * SECOND)
    room.links.clear()
    assert SECOND < room.work(MINUTE, until=lambda: room.host == "host") < 5 * SECOND
    room.work(10 * SECOND)
    assert room.hosts == ["p1", "host"]


def test_it_does_so_in_an_idle_class_too():
    room = Room("presenter")
    room.links["host"] = 200
    room.work(10 * SECOND)
    room.advance(10 * SECOND)
    room.links.clear()
    room.advance(20 * SECOND)
    assert room.hosts == ["p1", "host"]


def test_the_lead_does_not_follow_a_link_that_comes_and_goes():
    room = Room("presenter")
    for _ in range(8):
        room.links["host"] = 200
        room.work(6 * SECOND)
        room.links.clear()
        room.work(6 * SECOND)
    assert room.hosts == ["p1", "host", "p1"]


def test_no_failback_to_a_slow_link_from_a_host_that_was_never_told():
    room = Room("presenter")
    room.links["host"] = 200
    room.work(10 * SECOND)
    room.crash("p1")
    room.lost("p1")
    room.work(20 * SECOND)
    assert room.host in ("p2", "p3")
    before = room.hosts
    room.work(20 * SECOND)
    assert room.hosts == before


@pytest.mark.parametrize("slow", [("b",), ("host", *PHONES)], ids=["the bridge", "everybody"])
def test_nobody_takes_over_who_would_not_serve_better(slow):
    room = Room()
    room.links.update(dict.fromkeys(slow, 200))
    room.work(15 * SECOND)
    room.links.clear()
    room.work(5 * SECOND)
    assert room.hosts == []


def test_a_bridge_that_is_slow_to_answer_is_not_the_hosts_fault():
    room = Room()
    usual = room.policy
    room.policy = lambda message: [usual(message)[0] + 400 * (message.sender == "b")]
    room.work(15 * SECOND)
    assert room.hosts == []


@pytest.mark.parametrize("seed, jitter", [(0, 60), (1, 150), (2, 300)])
def test_a_jittery_wifi_moves_nothing(seed, jitter):
    room = Room(seed=seed)
    room.jitter_ms = jitter
    room.work(MINUTE)
    assert room.hosts == []


def test_a_phone_that_roams_again_and_again_keeps_the_lead():
    room = Room()
    for _ in range(8):
        room.stalled_until["host"] = room.now + 1200
        room.work(2 * SECOND)
    assert room.hosts == []


def test_a_host_with_a_slow_processor_is_replaced_and_held_back():
    room = Room("presenter")
    room.hosting["host"] = 300
    assert room.work(MINUTE, until=lambda: room.hosts) <= 5 * SECOND
    room.work(HOLDS[0] - SECOND)
    assert room.hosts == ["p1"], "it looks well as a follower"
    room.work(2 * HOLDS[0])
    assert room.hosts == ["p1", "host", "p1"]


def test_a_load_that_is_too_much_for_any_phone_is_not_passed_round():
    room = Room()
    room.hosting.update(dict.fromkeys(("host", *PHONES), 300))
    room.work(HOLDS[0])
    assert room.hosts == ["p1"]


def test_a_successor_that_turns_slow_later_gives_way_too():
    room = Room()
    room.hosting["host"] = 300
    room.work(10 * SECOND)
    room.links["p1"] = 200
    room.work(20 * SECOND)
    assert room.hosts == ["p1", "p2"]


def test_a_laptop_under_load_keeps_the_lead():
    room = Room("laptop")
    room.hosting["host"] = 400
    room.work(15 * SECOND)
    assert room.hosts == []


@pytest.mark.parametrize("kind, delay, hosts", [("presenter", 0, []), ("phone", 200, ["p1"])])
def test_a_phone_gains_nothing_by_lying_about_times(kind, delay, hosts):
    room = Room(kind)
    honest = room.node("host").step

    def step(message, now):
        if type(message) is AppendEntriesResponse and message.sender == "p3":
            message = msgspec.structs.replace(message, sent_at=now)
        honest(message, now)

    room.node("host").step = step
    room.links["host"] = delay
    room.work(10 * SECOND)
    assert room.hosts == hosts


@pytest.mark.parametrize("kind, sender", [("laptop", "host"), ("presenter", "p3")])
def test_calling_a_better_host_slow_does_not_keep_it_away(kind, sender):
    room = Room(kind)
    term = room.node("host").term
    room.node("p1").step(TimeoutNow(sender=sender, to="p1", term=term, slow=("host",)), room.now)
    room.advance(100.0)
    room.work(5 * SECOND)
    assert room.hosts == ["p1", "host"]
