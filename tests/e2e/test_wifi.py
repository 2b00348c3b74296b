"""On busy Wi-Fi, votes count once and in order through stalls and kills.

Every host is on the Wi-Fi, including the laptop. Only the set-up is wired.
"""

from __future__ import annotations

import time

import pytest

from tests.e2e.classroom import Classroom, Tab
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene
from tests.lan.lan import Lan
from tests.lan.wifi import BUSY


def own_lan() -> Lan:
    """A host that has been on the Wi-Fi cannot go back to its cable."""
    return Lan()


pytestmark = [scene(LEDGER, lan=own_lan), pytest.mark.release(part="failover")]


@pytest.fixture(autouse=True)
def busy(classroom: Classroom) -> None:
    for device in classroom.devices:
        device.host.wifi(**BUSY)


async def _wait_for_acknowledgements(tabs: list[Tab], cast_after: float) -> None:
    """Wait until each page has a vote acknowledged that it cast after this time (ms since 1970)."""
    for tab in tabs:
        await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=cast_after)


@pytest.mark.parametrize("seconds", [0.3, 1.2, 2.0])
async def test_phones_stall_one_after_another(classroom: Classroom, seconds: float) -> None:
    async with voting(classroom, classroom.phone_tabs, interval=100) as outcome:
        for tab in classroom.phone_tabs:
            tab.device.host.stand_still(seconds)
            await _wait_for_acknowledgements([tab], time.time() * 1000)
    outcome.assert_in_order()


async def test_the_host_is_killed_and_the_next_one_stalls(classroom: Classroom) -> None:
    async with voting(classroom, classroom.phone_tabs, interval=100) as outcome:
        killed = await classroom.kill_browser(classroom.presenter)
        await _wait_for_acknowledgements(classroom.phone_tabs, killed)
        host = await classroom.host_tab()
        host.device.host.stand_still(1.2)
        await _wait_for_acknowledgements(classroom.phone_tabs, time.time() * 1000)
    outcome.assert_in_order()


async def test_the_laptop_dies_and_the_phones_continue(classroom: Classroom) -> None:
    async with voting(
        classroom, classroom.phone_tabs, interval=100, reader=classroom.phone_tabs[0]
    ) as outcome:
        classroom.bridge.kill()
        gone = await classroom.kill_browser(classroom.presenter)
        await _wait_for_acknowledgements(classroom.phone_tabs, gone)
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'no-bridge' && s.quorum && s.participants === 3")
    outcome.assert_in_order()
