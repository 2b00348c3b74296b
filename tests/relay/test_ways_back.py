"""What the cover makes of the ways back that members name."""

from __future__ import annotations

from collections.abc import Sequence
from types import SimpleNamespace
from typing import Any, cast

import pytest

from ftweb.relay import ways_back
from ftweb.relay.connection import RelayConnection
from ftweb.relay.reach import Reach
from ftweb.relay.redundancy import find_fallback
from tests.rejoin.test_life import Class
from tests.relay.overhear import overhear
from tests.relay.test_survivors import Hall, list_statuses


def name_ways(member: RelayConnection, pages: Sequence[RelayConnection]) -> None:
    member.node.ways = [page.client_id for page in pages]


def lock(hall: Hall, pages: Sequence[RelayConnection]) -> None:
    """Close the sockets of these pages. Their channels die."""
    gone = {page.client_id for page in pages}
    for page in pages:
        hall.registry.remove(page)
    for host in hall.hosts:
        host.node.channels = [client for client in host.node.channels if client not in gone]


def make_class(phones: int, *, members: int = 1) -> Hall:
    """Return a class in which every page has a channel and a way back to every member."""
    hall = Hall(phones)
    hall.hosts = hall.pages[:members]
    hall.connect(hall.pages)
    for host in hall.hosts:
        name_ways(host, [page for page in hall.pages if page is not host])
    hall.watch(1)
    return hall


def is_covered(hall: Hall, *, continues: bool = True, voters: Sequence[str] = ("bridge",)) -> bool:
    members = ("bridge", "laptop", *(host.node.node_id for host in hall.hosts))
    status = cast(Any, SimpleNamespace(members=members, voters=voters, failed=False))
    replica = cast(Any, SimpleNamespace(node_id="bridge", epoch=1, status=status))
    reach = Reach(replica=replica, registry=hall.registry, links=None)
    return find_fallback(status, reach, hall.registry, hall.ways, continues=continues) is not None


def test_one_awake_member_is_enough_while_a_sleeper_has_a_way_back_to_it() -> None:
    hall = make_class(4)
    lock(hall, hall.pages[1:])
    assert is_covered(hall)
    assert not is_covered(hall, continues=False)
    name_ways(hall.hosts[0], [])
    assert not is_covered(hall)


def test_a_hidden_member_is_not_enough() -> None:
    hall = make_class(4)
    hall.hosts[0].node.visible = False
    assert not is_covered(hall)


def test_a_channel_is_enough() -> None:
    hall = make_class(2)
    hall.hosts[0].node.ways = []
    assert is_covered(hall)


def test_the_cover_lasts_while_the_bridge_has_no_quorum() -> None:
    hall = make_class(4)
    lock(hall, hall.pages[1:])
    assert is_covered(hall, voters=("bridge", "0", "1", "2", "3"))


def test_the_laptop_and_the_members_own_device_are_no_partners() -> None:
    hall = Hall(2)
    member, second_tab = hall.pages
    second_tab.device_id = member.device_id
    hall.hosts = [member]
    hall.connect(list(hall.registry))
    name_ways(member, list(hall.registry))
    hall.watch(1)
    assert not is_covered(hall)


def test_a_member_can_neither_invent_a_partner_nor_name_one_that_denies_it() -> None:
    hall = Hall(2)
    liar = hall.hosts[0]
    claimed = [hall.hosts[1], *Hall(9).pages[2:]]
    hall.connect(claimed, liar)
    name_ways(liar, claimed)
    hall.watch(1)
    assert not is_covered(hall)


def test_a_sleeper_counts_on_both_sides_if_it_has_a_way_back() -> None:
    hall = make_class(10)
    hall.join()  # it opens no channel
    assert hall.watch()[-1] == (10, 11)
    lock(hall, hall.pages[1:10])
    assert hall.watch() == [(10, 11)]
    name_ways(hall.hosts[0], hall.pages[1:4])
    assert hall.watch()[-1] == (4, 5)


def test_a_phone_that_has_reloaded_counts_once() -> None:
    hall = make_class(3)
    lock(hall, hall.pages[2:])
    hall.registry.remove(again := hall.join())
    again.device_id = hall.pages[2].device_id
    hall.registry.add(again)
    assert hall.watch()[-1] == (2, 3)


def test_sleepers_need_a_channel_each_when_they_wake() -> None:
    hall = make_class(90)
    lock(hall, hall.pages[1:])
    hall.connect([hall.join() for _ in range(30)])
    assert hall.watch()[-1] == (97, 120)


@pytest.mark.parametrize(
    "listeners, is_remote, shown", [(2, False, None), (1, True, None), (1, False, (4, 5))]
)
def test_a_page_without_channels_needs_a_way_to_each_host_or_to_a_remote(
    listeners: int, is_remote: bool, shown: tuple[int, int] | None
) -> None:
    hall = make_class(5, members=2)
    hall.hosts[0].presenter = is_remote
    hall.connect(hall.pages[:4])
    for host in hall.hosts[listeners:]:
        name_ways(host, [])
    assert hall.watch() == [None, shown][: 2 if shown else 1]


def test_what_was_named_longest_ago_is_forgotten(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ways_back, "REMEMBERED_CLIENTS", 3)
    hall = make_class(3)
    member, sleeper, left = hall.pages
    lock(hall, [sleeper, left])
    name_ways(member, [sleeper, hall.join(), hall.join()])
    hall.watch(1)
    name_ways(member, [sleeper, left])
    assert list(hall.ways.list_ways(member)) == [sleeper.client_id]


def test_the_cover_of_a_simulated_class_lasts_while_it_sleeps_and_comes_true() -> None:
    lesson = Class(phones=6, continues=True)
    lesson.wait(5)
    awake = lesson.voting_phones[0]
    sleepers = [phone for phone in lesson.phones if phone is not awake]
    heard = overhear(lesson.laptop)
    lesson.stop(sleepers, hidden=True)
    lesson.wait(1)
    for phone in sleepers:
        phone.drop_socket()
    lesson.wait(1)
    for phone in sleepers:
        phone.leave_network(loses_sockets=True)
    lesson.wait(45)
    assert lesson.status.participants == 2, "the sleepers' sockets have closed"
    assert {(one.covered, one.survivors) for one in list_statuses(heard)} == {(True, None)}

    lesson.bridge.crash()
    lesson.laptop.crash()
    lesson.wait(5)
    for phone in sleepers:
        phone.rejoin_network()
        phone.wake()
    votes = [lesson.vote(phone, seconds=0) for phone in sleepers]
    lesson.wait(10)
    assert all(vote.acknowledged for vote in votes)
