"""The longest log wins an election, so the next host need not be the first successor."""

from __future__ import annotations

from tests.e2e.classroom import Classroom
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene


@scene(LEDGER, phones=5, spoils=True)
async def test_a_phone_that_is_no_member_votes_on_when_a_late_successor_takes_over(
    classroom: Classroom,
) -> None:
    """The first two phones miss the laptop's last vote, as they may on any Wi-Fi."""
    successors = (await classroom.presenter.status())["successors"]
    phones = {(await tab.status())["nodeId"]: tab for tab in classroom.phone_tabs}
    first, second, *late = (phones.pop(node) for node in successors if node in phones)
    (outsider,) = phones.values()

    async with voting(classroom, [outsider], interval=50, reader=late[0]) as outcome:
        term = (await outsider.status())["term"]
        for tab in first, second:
            tab.device.host.unplug()
        count = await outsider.evaluate("votes.acknowledged.length")
        await outsider.until("votes.acknowledged.length >= x + 2", argument=count)
        classroom.bridge.host.unplug()
        for tab in first, second:
            tab.device.host.plug()
        assert await classroom.host_tab(besides=[classroom.presenter]) in late
        await outsider.until("votes.acknowledged.at(-1)[3] > x", argument=term)
        await outsider.until("s.state === 'no-bridge'")
    outcome.assert_exactly_once()
    classroom.bridge.kill()
    classroom.bridge.host.plug()
