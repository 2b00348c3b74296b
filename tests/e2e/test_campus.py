"""Takeovers and partitions over NATS: two rooms that reach two NATS servers, but not each other.

The presenter is in the first room, and the phones are in the second.
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio
from playwright.async_api import Playwright, async_playwright

from tests.e2e import test_takeover as takeover
from tests.e2e.classroom import APPS, Classroom, FurtherBridge
from tests.e2e.ledger import voting
from tests.e2e.sleeping import ledger_app
from tests.e2e.test_partition import _merged_ledger
from tests.lan.campus import SERVERS, Campus, NatsServer
from tests.lan.device import AnyDevice
from tests.lan.test_campus import connected

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.release(part="networks")]


class Rooms(Classroom):
    def __init__(self, campus: Campus, playwright: Playwright, app: Path) -> None:
        self.servers = [NatsServer(campus.host(name, SERVERS)) for name in ("nats1", "nats2")]
        for name in ("phone1", "phone2"):
            campus.host(name, "room2")
        options = ("--nats", ",".join(server.url for server in self.servers))
        super().__init__(campus, playwright, app, phones=2, options=options)
        self.second = FurtherBridge(campus.host("laptop2", "room2"), self.bridge)
        self.further = [self.second]

    def url_for(self, device: AnyDevice) -> str:
        return self.bridge.presenter_url if device is self.laptop else self.second.join_url

    async def restore(self) -> None:
        for bridge in self.bridges:
            await bridge.keep_running()
        await super().restore()
        for bridge in self.bridges:
            await connected(bridge, 2)
        await self.settled()  # five voters, three of them in the second room


@contextlib.asynccontextmanager
async def two_rooms(app: Path) -> AsyncIterator[Rooms]:
    with Campus() as campus:
        async with async_playwright() as playwright:
            made = Rooms(campus, playwright, app)
            async with made.servers[0], made.servers[1], made:
                yield made


async def test_in_wait_mode_the_minority_holds_its_votes_until_the_heal(tmp_path: Path) -> None:
    async with two_rooms(ledger_app(tmp_path, "wait")) as rooms:
        near, far = rooms.presenter, rooms.phone_tabs[0]
        epoch = (await near.status())["epoch"]
        assert await near.send({"type": "vote", "n": 1, "voter": "near"}) == {"accepted": True}
        rooms.lan.host("nats1").unplug()
        rooms.lan.host("nats2").unplug()
        await near.until("s.state === 'no-quorum' && !s.quorum", 60)
        kept = asyncio.create_task(near.send({"type": "vote", "n": 2, "voter": "near"}))
        await near.until("s.pending === 1")
        async with asyncio.timeout(60):
            assert await far.send({"type": "vote", "n": 1, "voter": "far"}) == {"accepted": True}
            rooms.lan.heal()
            assert await kept == {"accepted": True}
        counted = await _merged_ledger(rooms, rooms.second, [near, far])
        assert counted == {"near": {"1": 1, "2": 1}, "far": {"1": 1}}
        assert (await near.status())["epoch"] == epoch, "nobody has gone on alone"
        assert rooms.problems() == []


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def shared() -> AsyncIterator[Rooms]:
    """Only one class can exist at a time, so tests with their own come before this."""
    async with two_rooms(APPS / "ledger") as made:
        yield made


@pytest_asyncio.fixture(loop_scope="module")
async def rooms(shared: Rooms) -> AsyncIterator[Rooms]:
    await shared.restore()
    yield shared
    assert shared.problems() == []


@pytest.mark.parametrize("end", [Classroom.close_tab, Classroom.kill_browser])
async def test_a_phone_in_the_other_room_takes_over(rooms: Rooms, end) -> None:
    phones = rooms.phone_tabs
    term = (await phones[0].status())["term"]
    async with voting(rooms, phones) as outcome:
        await end(rooms, rooms.presenter)
        host = await rooms.host_tab()
        await takeover._some_more_votes(phones)
    outcome.assert_in_order()
    assert host in phones
    assert (await host.status())["term"] > term


async def test_one_server_is_cut_off_and_later_slow(rooms: Rooms) -> None:
    phones, server = rooms.phone_tabs, rooms.lan.host("nats1")
    epoch = (await rooms.presenter.status())["epoch"]
    async with voting(rooms, phones, interval=100) as outcome:
        server.unplug()
        try:
            await connected(rooms.second, 1)
            await takeover._some_more_votes(phones)
        finally:
            server.plug()
        for bridge in (rooms.bridge, rooms.second):
            await connected(bridge, 2)
        server.slow_down(64)
        try:
            await takeover._some_more_votes(phones, 20)
        finally:
            server.slow_down(0)
    outcome.assert_in_order()
    assert (await rooms.presenter.status())["epoch"] == epoch


async def test_votes_in_both_rooms_count_once_when_a_server_is_back(rooms: Rooms) -> None:
    tabs = {"near": rooms.presenter, "far": rooms.phone_tabs[0]}

    async def vote(n: int) -> None:
        async with asyncio.timeout(60):
            for voter, tab in tabs.items():
                assert await tab.send({"type": "vote", "n": n, "voter": voter}) == {
                    "accepted": True
                }

    await vote(1)
    for server in rooms.servers:
        server.kill()
    await vote(2)
    near, far = [await tab.status() for tab in tabs.values()]
    assert near["epoch"] != far["epoch"], "both have gone on"
    assert near["provisional"] or far["provisional"]
    await rooms.servers[1].start()
    counted = await _merged_ledger(rooms, rooms.second, list(tabs.values()))
    assert counted["near"] == counted["far"] == {"1": 1, "2": 1}
    await vote(3)
    await rooms.servers[0].start()
