"""Data channels let the tabs continue with no bridge at all."""

from __future__ import annotations

import asyncio
import time

from ftweb.epochs import generation_of
from tests.e2e.classroom import Classroom, until
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene
from tests.lan.avahi import Avahi

pytestmark = scene(LEDGER)


async def test_every_tab_has_a_channel_to_every_member(classroom: Classroom) -> None:
    """Between hosts of the LAN, from insecure origins, with no server to help."""
    await asyncio.gather(*(tab.until("s.channels === 3") for tab in classroom.tabs.values()))


async def _lose_the_laptop(made: Classroom) -> float:
    """Kill the bridge and hosting tab. Return the time in ms since 1970."""
    for tab in made.phone_tabs:
        await tab.evaluate("votes.start(25)")
        await tab.until("votes.acknowledged.length >= 10")
    made.bridge.kill()
    return await made.kill_browser(made.presenter)


async def test_the_laptop_dies_and_the_phones_continue(classroom: Classroom) -> None:
    """The hosting tab and the only bridge are killed, and votes are still counted."""
    async with voting(classroom, classroom.phone_tabs, reader=classroom.phone_tabs[0]) as outcome:
        gone = await _lose_the_laptop(classroom)
        for tab in classroom.phone_tabs:
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=gone + 2000)
        host = await classroom.host_tab()
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'no-bridge' && s.quorum && s.participants === 3")
        text = (await host.status())["text"]
        assert f"http://{classroom.bridge.host.address}:{classroom.bridge.port}" in text
    outcome.assert_exactly_once()


@scene(LEDGER, spoils=True)
async def test_the_bridge_comes_back_and_nothing_is_lost(classroom: Classroom) -> None:
    """The group continues in the same epoch; a newcomer joins at the bridge and sees every vote."""
    async with voting(classroom, classroom.phone_tabs) as outcome:
        gone = await _lose_the_laptop(classroom)
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'no-bridge'")
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=gone + 1000)
        epoch = (await classroom.phone_tabs[0].status())["epoch"]
        await classroom.bridge.start()
        back = time.time() * 1000
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'connected' && s.bridge !== null && s.quorum")
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=back + 1000)
    outcome.assert_exactly_once()
    assert (await classroom.phone_tabs[0].status())["epoch"] == epoch
    # The host publishes through it.
    avahi = Avahi(classroom.lan.host("latecomer"))
    try:

        async def announced() -> bool:
            services = await asyncio.to_thread(avahi.browse, "_flyweb._tcp")
            hosts = [(await tab.status())["hostId"] for tab in classroom.phone_tabs]
            return any(
                (one.address, one.txt_record["node"]) == (classroom.bridge.host.address, hosts[0])
                for one in services
            )

        await until(announced)
    finally:
        avahi.close()
    # The bridge has saved what it missed: kill everybody, and ask it alone.
    counted = (await classroom.script())["state"]["counted"]
    for tab in classroom.phone_tabs:
        await classroom.kill_browser(tab)
    classroom.bridge.kill()
    await classroom.bridge.start()

    async def alone() -> bool:
        """Whether it has stopped looking for the others and started a new epoch."""
        return generation_of((await classroom.bridge.healthz())["epoch"]) > generation_of(epoch)

    await until(alone)
    assert (await classroom.script())["state"]["counted"] == counted
