"""How many pages would go on without the laptop, and when the bridge says so."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby, pairwise
from typing import Any

import pytest

from ftweb.limits import HEAD_COUNT_SECONDS
from ftweb.protocol import codec, frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.survivors import OPENING_SECONDS, SurvivorCount
from ftweb.relay.ways_back import WaysBack
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.room import SimulatedRoom
from tests.rejoin.test_life import Class
from tests.relay.overhear import overhear
from tests.relay.test_directory import tab

SETTLED = int(OPENING_SECONDS + HEAD_COUNT_SECONDS) + 1


class Hall:
    """A laptop's tab and phones, of which the first three could host. None has a channel yet."""

    def __init__(self, phones: int) -> None:
        self.registry = Registry()
        self.ways = WaysBack(self.registry)
        self.survivors = SurvivorCount(self.registry, self.ways)
        self.now = 0.0
        tab(self.registry, "laptop", local=True)
        self.pages: list[RelayConnection] = []
        self.asleep: list[RelayConnection] = []
        self.hosts = [self.join() for _ in range(phones)][:3]
        self.connect([])

    def join(self) -> RelayConnection:
        page, _ = tab(self.registry, str(len(self.pages)), local=False)
        page.address = page.device_id
        self.pages.append(page)
        return page

    def connect(self, pages: Sequence[RelayConnection], *hosts: RelayConnection) -> None:
        """Let these hosts, or all, report channels to exactly these pages."""
        for host in hosts or self.hosts:
            host.node.channels = [page.client_id for page in pages if page is not host]

    def watch(self, seconds: int = SETTLED) -> list[tuple[int, int] | None]:
        """Return each count that is shown during this time."""
        shown = []
        for _ in range(seconds):
            self.now += 1
            for page in {*self.pages} - {*self.asleep}:
                page.last_heard = self.now
            self.ways.record_sleepers(host.node.node_id for host in self.hosts)
            self.survivors.count_by_channels(self.hosts, self.now)
            shown.append(self.shown)
        return [count for count, _ in groupby(shown)]

    @property
    def shown(self) -> tuple[int, int] | None:
        reported = self.survivors.reported
        return reported and (reported.count, reported.total)


def test_a_hall_has_more_pages_than_channels() -> None:
    hall = Hall(140)
    hall.connect(hall.pages[:96])
    assert hall.watch() == [None, (96, 140)]
    for page in hall.pages[96:]:
        hall.registry.remove(page)
    assert hall.watch()[-1] is None


def test_a_restarted_bridge_does_not_promise_all_while_it_waits_for_channels() -> None:
    hall = Hall(9)
    hall.connect(hall.pages[:6])
    for page in hall.pages:
        page.came_from = (1, 40)
    assert hall.watch() == [(6, 9)]


def test_the_host_with_the_fewest_channels_counts_whichever_pages_the_others_reach() -> None:
    hall = Hall(300)
    for host, pages in zip(
        hall.hosts, (slice(3, 93), slice(100, 193), slice(200, 293)), strict=True
    ):
        hall.connect([*hall.hosts, *hall.pages[pages]], host)
    assert hall.watch()[-1] == (93, 300)


def test_a_member_that_claims_all_pages_changes_nothing() -> None:
    hall = Hall(120)
    hall.connect(hall.pages[:96])
    hall.connect(hall.pages, hall.hosts[0])
    assert hall.watch()[-1] == (96, 120)


def test_made_up_clients_hide_no_page_that_is_cut_off() -> None:
    hall = Hall(30)
    hall.connect([*hall.pages[:29], *Hall(100).pages[30:]])
    assert hall.watch()[-1] == (29, 30)


def test_phones_that_join_and_new_members_raise_no_alarm() -> None:
    hall = Hall(3)
    for _ in range(27):
        hall.connect(hall.pages[:-5] or hall.pages)  # each takes ten seconds
        hall.join()
        assert hall.watch(2) == [None]
    hall.connect(hall.pages)
    for member in hall.pages[3:6]:
        assert hall.watch(1) == [None]
        hall.hosts = [*hall.hosts[1:], member]
        hall.connect([], member)
        assert hall.watch(10) == [None]
        hall.connect(hall.pages)


def test_newcomers_and_new_members_do_not_hide_a_shortfall() -> None:
    hall = Hall(140)
    hall.connect(hall.pages[:96])
    hall.watch()
    hall.join()
    hall.hosts[0] = hall.pages[3]
    hall.connect([], hall.pages[3])
    assert hall.watch(10) == [(96, 140)]
    hall.survivors.pause()
    hall.connect(hall.pages[:96])
    assert hall.watch() == [(96, 140), (96, 141)]


def test_a_phone_that_falls_asleep_is_not_missed_until_it_wakes_without_channels() -> None:
    hall = Hall(30)
    hall.connect(hall.pages)
    hall.watch(1)
    hall.asleep = hall.pages[29:]
    hall.connect(hall.pages[:29])
    assert hall.watch() == [None]
    hall.asleep = []
    assert hall.watch() == [(29, 30)]


def test_time_without_a_host_to_call_is_not_held_against_a_page() -> None:
    hall = Hall(30)
    hall.watch(10)
    hall.survivors.pause()
    assert hall.watch(10) == [None]


def test_a_crowd_that_keeps_coming_changes_the_count_rarely() -> None:
    hall = Hall(100)
    hall.connect(hall.pages[:96])
    hall.watch()
    changes = []
    for _ in range(60):
        before = hall.shown
        hall.join()
        if hall.watch(1) != [before]:
            changes.append(hall.now)
    assert {later - earlier for earlier, later in pairwise(changes)} == {HEAD_COUNT_SECONDS}


def bridge(**more: Any) -> frames.LinkState:
    known = {"bridge": "b", "start": 0, "seq": 0, "node_id": "n", "epoch": 1, "now": 0.0}
    return frames.LinkState(**known, neighbours=[], nodes=[], **{"urls": ["http://b"], **more})


@pytest.mark.parametrize(
    "bridges, each_page, shown",
    [
        ([bridge(clients=500)], {}, None),
        ([], {}, (0, 500)),
        ([bridge(clients=700)], {}, (300, 500)),
        ([bridge(clients=700, places=2000)], {}, None),
        ([bridge(clients=700), bridge(clients=700)], {}, None),
        ([bridge(clients=500)], {"address": "one router"}, (100, 500)),
        ([bridge()], {"stays": True}, (0, 500)),
        ([bridge(urls=["https://b"])], {"stays": True}, None),
    ],
)
def test_pages_go_on_at_other_bridges_that_they_reach_and_that_have_room(
    bridges: list[frames.LinkState], each_page: dict[str, Any], shown: tuple[int, int] | None
) -> None:
    hall = Hall(500)
    for page in hall.pages:
        for name, value in each_page.items():
            setattr(page, name, value)
    hall.survivors.count_by_bridges(bridges, 0.0)
    assert hall.shown == shown


def list_statuses(heard: list[str]) -> list[frames.Status]:
    return [codec.decode(text) for text in heard if text.startswith('{"type":"status"')]


def test_the_count_of_a_simulated_hall_comes_true() -> None:
    """The pages run the real runtime, so the members refuse calls once they are full."""
    lesson = Class(phones=3)
    pages = [*lesson.phones, *(lesson.room.join(replica=False) for _ in range(102))]
    lesson.wait(30)
    survivors = lesson.status.survivors
    assert lesson.status.covered
    assert survivors.total == len(pages)
    assert 96 <= survivors.count < len(pages)

    heard = overhear(pages[-1])
    lesson.wait(HEAD_COUNT_SECONDS + 1)
    assert not list_statuses(heard)

    lesson.bridge.crash()
    lesson.laptop.crash()
    lesson.wait(5)
    votes = [lesson.vote(page, seconds=0) for page in pages]
    lesson.wait(3)
    assert survivors.count <= sum(vote.acknowledged for vote in votes) < len(pages)


def test_an_ordinary_class_is_sent_no_count() -> None:
    lesson = Class(phones=3)
    heard = overhear(lesson.laptop)
    for _ in range(8):
        lesson.room.join(replica=False)
        lesson.wait(1)
    lesson.phones[0].leave()
    lesson.room.join()
    lesson.wait(30)
    statuses = list_statuses(heard)
    assert statuses[-1].covered
    assert {status.survivors for status in statuses} == {None}


def test_one_phone_cannot_claim_channels_that_the_others_deny() -> None:
    lesson = Class(phones=3)
    nodes = [phone.node_id for phone in lesson.phones]
    for phone, reaches in zip(lesson.phones, (nodes, [], []), strict=True):
        said = {"node_id": phone.node_id, "visible": True, "epoch": phone.epoch}
        phone.say(frames.NodeUpdate(**said, reaches=reaches))
    lesson.wait(0.5)
    assert not lesson.status.covered


def test_on_a_campus_only_a_bridge_in_the_same_subnet_counts() -> None:
    room = SimulatedRoom(Plan(seed=1, bridges=2), Votes())
    for one in room.bridges:
        one.start()
    for cable in room.cables:
        cable.redial()
    pages = [room.join() for _ in range(6)]
    here = [page for page in pages if page.bridge is room.bridge]
    heard = overhear(here[0])
    room.world.run(room.world.now + 10_000)
    status = list_statuses(heard)[-1]
    assert (status.covered, status.survivors) == (True, None)
    room.bridge.relay.is_nearby = lambda bridge: False
    room.world.run(room.world.now + 2_000)
    assert list_statuses(heard)[-1].survivors == frames.Survivors(count=0, total=len(here))
