"""The longest log wins an election, so the next host need not be the first successor."""

from __future__ import annotations

import asyncio

import pytest

from tests.e2e.classroom import APPS, classroom
from tests.e2e.ledger import voting


@pytest.mark.asyncio
async def test_a_phone_that_is_no_member_votes_on_when_a_late_successor_takes_over() -> None:
    """The first two phones miss the laptop's last vote, as they may on any Wi-Fi."""
    async with classroom(APPS / "ledger", phones=5) as made:
        await asyncio.gather(*(tab.until("s.channels === 5") for tab in made.tabs.values()))
        await made.can_lose(2)
        await made.presenter.until("s.successors.length === 6")
        successors = (await made.presenter.status())["successors"]
        phones = {(await tab.status())["nodeId"]: tab for tab in made.phone_tabs}
        first, second, *late = (phones.pop(node) for node in successors if node in phones)
        (outsider,) = phones.values()

        async with voting(made, [outsider], interval=50, reader=late[0]) as outcome:
            term = (await outsider.status())["term"]
            for tab in first, second:
                tab.device.host.unplug()
            count = await outsider.evaluate("votes.acknowledged.length")
            await outsider.until("votes.acknowledged.length >= x + 2", argument=count)
            made.bridge.host.unplug()
            for tab in first, second:
                tab.device.host.plug()
            assert await made.host_tab(besides=[made.presenter]) in late
            await outsider.until("votes.acknowledged.at(-1)[3] > x", argument=term)
            await outsider.until("s.state === 'no-bridge'")
        outcome.assert_exactly_once()
