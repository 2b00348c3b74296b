"""The laptop loses its bridge and hosting tab at once, and phones move to another bridge.

They move in the background: nobody reloads a page, and every vote counts once. The time bounds are
generous because the machine may be busy. The benchmarks measure the real figures.
"""

from __future__ import annotations

import pytest

from tests.e2e.classroom import APPS, Classroom, FurtherBridge, Tab, two_laptops
from tests.e2e.ledger import voting

pytestmark = pytest.mark.asyncio


async def _wait_for_votes_via_second(
    made: Classroom, phones: list[Tab], second: FurtherBridge, since: float
) -> None:
    """Wait until every phone is voting through the second bridge."""
    made.bridge = second  # so that the ledger's reader joins there
    here = f"http://{second.host.address}:{second.port}"
    for tab in phones:
        await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=since)
        await tab.until("s.bridge === x && s.state === 'connected'", argument=here)


async def test_the_first_laptop_is_killed() -> None:
    async with two_laptops(APPS / "ledger") as (made, second):
        phones = made.phone_tabs
        async with voting(made, phones) as outcome:
            killed = await made.kill_browser(made.presenter)
            made.bridge.kill()
            await _wait_for_votes_via_second(made, phones, second, killed)
        outcome.assert_exactly_once()
        assert max(outcome.firsts_sent_after(killed)) - killed < 4000
        assert made.problems() == []


@pytest.mark.rare
async def test_the_first_laptops_network_is_gone() -> None:
    """Nobody is notified: frames just vanish."""
    async with two_laptops(APPS / "ledger") as (made, second):
        phones = made.phone_tabs
        async with voting(made, phones, interval=100) as outcome:
            cut = await phones[0].page.evaluate("performance.timeOrigin + performance.now()")
            made.bridge.host.link_down()
            del made.tabs["laptop"]
            await _wait_for_votes_via_second(made, phones, second, cut)
        outcome.assert_exactly_once()
        assert max(outcome.firsts_sent_after(cut)) - cut < 6000
        assert made.problems() == []


@pytest.mark.rare
async def test_only_the_bridge_is_killed_and_the_tabs_that_it_served_stay() -> None:
    """The laptop's own tab moves too, and keeps its replica without rebooting."""
    async with two_laptops(APPS / "ledger") as (made, second):
        tabs = list(made.tabs.values())
        nodes = [(await tab.status())["nodeId"] for tab in tabs]
        async with voting(made, made.phone_tabs) as outcome:
            before = await made.presenter.page.evaluate(
                "performance.timeOrigin + performance.now()"
            )
            made.bridge.kill()
            await _wait_for_votes_via_second(made, made.phone_tabs, second, before)
            await made.presenter.until("s.state === 'connected' && s.hostId")
        outcome.assert_exactly_once()
        assert [(await tab.status())["nodeId"] for tab in tabs] == nodes
        assert made.problems() == []
