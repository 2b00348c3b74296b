"""On busy Wi-Fi, votes count once and in order through stalls and kills.

Every host is on the Wi-Fi, including the laptop. Only the set-up is wired.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from tests.e2e.classroom import APPS, Classroom, Tab, classroom
from tests.e2e.ledger import voting
from tests.lan.wifi import BUSY

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def shared() -> AsyncIterator[Classroom]:
    async with classroom(APPS / "ledger") as made:
        for host in made.lan.hosts.values():
            host.wifi(**BUSY)
        yield made


@pytest_asyncio.fixture(loop_scope="module")
async def made(shared: Classroom) -> AsyncIterator[Classroom]:
    """Restore the class before the test, and check for page errors afterwards."""
    await shared.restore()
    yield shared
    assert shared.problems() == []


async def _wait_for_acknowledgements(tabs: list[Tab], cast_after: float) -> None:
    """Wait until each page has a vote acknowledged that it cast after this time (ms since 1970)."""
    for tab in tabs:
        await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=cast_after)


@pytest.mark.parametrize("seconds", [0.3, 1.2, 2.0])
async def test_phones_stall_one_after_another(made: Classroom, seconds: float) -> None:
    async with voting(made, made.phone_tabs, interval=100) as outcome:
        for tab in made.phone_tabs:
            tab.device.host.stand_still(seconds)
            await _wait_for_acknowledgements([tab], time.time() * 1000)
    outcome.assert_in_order()


async def test_the_host_is_killed_and_the_next_one_stalls(made: Classroom) -> None:
    async with voting(made, made.phone_tabs, interval=100) as outcome:
        killed = await made.kill_browser(made.presenter)
        await _wait_for_acknowledgements(made.phone_tabs, killed)
        host = await made.host_tab()
        host.device.host.stand_still(1.2)
        await _wait_for_acknowledgements(made.phone_tabs, time.time() * 1000)
    outcome.assert_in_order()


async def test_the_laptop_dies_and_the_phones_continue(made: Classroom) -> None:
    await asyncio.gather(*(tab.until("s.channels === 3") for tab in made.tabs.values()))
    async with voting(made, made.phone_tabs, interval=100, reader=made.phone_tabs[0]) as outcome:
        made.bridge.kill()
        gone = await made.kill_browser(made.presenter)
        await _wait_for_acknowledgements(made.phone_tabs, gone)
        for tab in made.phone_tabs:
            await tab.until("s.state === 'no-bridge' && s.quorum && s.participants === 3")
    outcome.assert_in_order()
