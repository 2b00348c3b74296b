"""Members that reach no other phone give their places to standbys that do."""

from __future__ import annotations

import dataclasses

import pytest

from ftweb.protocol import frames
from ftweb.relay.isolation import mark_isolated_nodes
from ftweb.relay.survivors import OPENING_SECONDS
from tests.rejoin.test_life import Class
from tests.relay.overhear import overhear
from tests.relay.test_survivors import Hall, list_statuses


def watch(hall: Hall, seconds: float = OPENING_SECONDS + 1) -> list[int]:
    """Let time pass, and return the numbers of the isolated phones."""
    for _ in range(int(seconds)):
        hall.now += 1
        for page in {*hall.pages} - {*hall.asleep}:
            page.last_heard = hall.now
        mark_isolated_nodes(hall.registry, hall.now)
    return [number for number, page in enumerate(hall.pages) if page.node.isolated]


def test_only_members_are_judged_and_only_after_their_time_to_open_channels() -> None:
    hall = Hall(6)
    assert watch(hall, OPENING_SECONDS) == []
    assert watch(hall, 1) == [0, 1, 2]


def test_a_channel_to_the_laptop_does_not_count() -> None:
    hall = Hall(6)
    hall.connect([page for page in hall.registry if page.local])
    assert watch(hall) == [0, 1, 2]


def test_a_sleeping_member_is_not_judged() -> None:
    hall = Hall(6)
    hall.asleep = hall.pages[:1]
    assert watch(hall) == [1, 2]


def test_a_former_member_stays_isolated_until_a_member_reaches_it() -> None:
    hall = Hall(6)
    watch(hall)
    hall.pages[0].node.channels = None
    assert watch(hall) == [0, 1, 2]
    hall.connect(hall.pages[:1], hall.pages[1])
    assert watch(hall, 1) == [2]


def test_a_member_cannot_deny_a_channel_that_another_names() -> None:
    hall = Hall(3)
    hall.connect(hall.pages, hall.pages[0])
    assert watch(hall) == []


def test_a_phone_that_was_alone_is_not_cut_off_while_it_has_yet_to_name_its_first_channel() -> None:
    hall = Hall(2)
    assert watch(hall) == [0, 1]
    assert hall.watch(2) == [None]


def join_without_webrtc(lesson: Class, count: int) -> None:
    room = lesson.room
    usual = room.setting
    room.setting = dataclasses.replace(usual, channels=False)
    lesson.phones += [room.join() for _ in range(count)]
    lesson.wait(2)
    room.setting = usual


@pytest.mark.parametrize("continues", [True, False])
def test_phones_that_came_last_carry_the_class_if_the_first_have_no_channels(
    continues: bool,
) -> None:
    lesson = Class(phones=0, continues=continues)
    join_without_webrtc(lesson, 4)
    last = [lesson.room.join() for _ in range(3)]
    lesson.wait(5)
    assert not lesson.status.covered
    heard = overhear(lesson.laptop)
    lesson.wait(OPENING_SECONDS + 10)
    assert lesson.status.covered
    counts = [status.survivors for status in list_statuses(heard) if status.covered]
    assert counts[-1] == frames.Survivors(count=3, total=7)
    assert all(one and one.count == one.total - 4 for one in counts), counts

    lesson.bridge.crash()
    lesson.laptop.crash()
    assert lesson.vote(last[-1], seconds=5).acknowledged


def test_the_members_come_to_rest_if_no_phone_has_a_channel() -> None:
    lesson = Class(phones=0)
    join_without_webrtc(lesson, 10)
    lesson.wait(4 * OPENING_SECONDS)
    status = lesson.bridge.node.replica.status
    assert len(status.voters) == 5
    lesson.wait(3 * OPENING_SECONDS)
    assert lesson.bridge.node.replica.status.successors == status.successors
    assert lesson.vote().acknowledged
