"""Bridges balance a class's pages evenly, and no user notices."""

from __future__ import annotations

import asyncio
from collections import Counter

import pytest

from tests.e2e.classroom import Classroom, FurtherBridge, until
from tests.e2e.ledger import voting
from tests.e2e.rooms import Room, close
from tests.e2e.scenes import LEDGER, scene

pytestmark = pytest.mark.release(part="failover")

TABS = 9
"""Ten with the laptop's tab. Five are members and stay; the others may move."""


@scene(LEDGER, phones=0, spoils=True)
async def test_a_second_laptop_takes_over_half_of_the_class(classroom: Classroom) -> None:
    first = classroom.bridge
    second = FurtherBridge(classroom.lan.host("laptop2"), first)
    classroom.further.append(second)
    room = Room(classroom, "room")
    try:
        await room.start()
        for _ in range(TABS):
            await room.open()
        nodes = [(await tab.status())["nodeId"] for tab in room.tabs]
        # The last tabs are not members, so some of them move.
        async with voting(classroom, room.tabs[-5:], interval=100) as outcome:
            await second.start()
            one, other = (1 + TABS) // 2, (2 + TABS) // 2

            async def even() -> bool:
                there = [(await bridge.healthz())["clients"] for bridge in (first, second)]
                return sorted(there) == [one, other]

            await until(even)
        outcome.assert_exactly_once()
        statuses = await asyncio.gather(*(tab.status() for tab in room.tabs))
        at = Counter(status["bridge"] for status in statuses)
        origins = [f"http://{bridge.host.address}:{bridge.port}" for bridge in (first, second)]
        assert sorted(at) == sorted(origins)
        assert at[origins[1]] in (one, other)
        assert [status["nodeId"] for status in statuses] == nodes, "no page was loaded anew"
        assert all(status["state"] == "connected" for status in statuses)
        assert classroom.problems() == []
    finally:
        problems = await close([room])
    assert problems == []
