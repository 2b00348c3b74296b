"""Phones whose data channels died in their sleep find each other again, with no bridge.

``test_waking.py`` has the two main scenes. These are their variants.
"""

from __future__ import annotations

import asyncio

import pytest

from tests.e2e import sleep
from tests.e2e.classroom import Classroom
from tests.e2e.scenes import LEDGER, WAIT, scene
from tests.e2e.sleep import sleep_deeply
from tests.e2e.test_no_mdns import DESCRIBE, without_multicast
from tests.e2e.waking import gather_class

pytestmark = pytest.mark.release(part="failover")

THREE_PLACES = "server.standbys = 3"

HEAD_START = 20.0
"""How much sooner the first phone wakes. Chromium gives up on a new connection after 15 s."""

CHATTER = """() => {
    const channel = byHand.createDataChannel("chatter", { negotiated: true, id: 9 });
    channel.onmessage = ({ data }) => (globalThis.newest = Number(data));
    setInterval(() => channel.readyState === "open" && channel.send(Date.now()), 100);
}"""


@scene(LEDGER, phones=2, spoils=True)
@pytest.mark.parametrize("moves", [False, True])
async def test_no_channel_outlasts_the_shortest_sleep(classroom: Classroom, moves: bool) -> None:
    """Otherwise a scene could pass without a way back."""
    sleeper, listener = tabs = classroom.phone_tabs
    answer = await listener.evaluate(DESCRIBE, await sleeper.evaluate(DESCRIBE, None))
    await sleeper.evaluate("answer => byHand.setRemoteDescription(answer)", answer)
    for tab in tabs:
        await tab.evaluate(CHATTER)
    for tab in tabs:
        await tab.until("globalThis.newest")
    async with sleep_deeply([sleeper], moving=[sleeper] * moves) as slept:
        pass
    for tab in tabs:
        await tab.until("byHand.connectionState === 'failed' || newest > x", 60, slept.woken)
        assert await tab.evaluate("newest") < slept.woken


@scene(LEDGER, lan=without_multicast, spoils=True)
async def test_the_laptop_dies_while_all_phones_sleep(classroom: Classroom) -> None:
    """They keep their sockets and wake at different times, and no ``.local`` name resolves."""
    class_ = await gather_class(classroom, remote=False, guests=0)
    first, *others = class_.members
    async with class_.keep_voting():
        async with sleep.cut_off(others, keeps_sockets=True) as slept:
            async with sleep.cut_off([first], keeps_sockets=True):
                await class_.lose_laptop()
            await asyncio.gather(first.until("s.searching"), asyncio.sleep(HEAD_START))
        await class_.wait_for_votes(slept.woken)
        await class_.wait_for_ways_back()  # for the next sleep


@scene(LEDGER, code=THREE_PLACES, phones=1, lan=without_multicast, spoils=True)
async def test_phones_at_new_addresses_need_no_multicast(classroom: Classroom) -> None:
    """The second sleep needs ways back for which no bridge has filled in an address."""
    for name in ("remote", "guest1", "guest2"):
        classroom.lan.host(name).block_multicast()
    class_ = await gather_class(classroom)
    async with class_.keep_voting():
        await class_.wait_for_votes(await class_.lose_laptop())
        for moving in (class_.students[:2], class_.students[1:]):
            await class_.wait_for_ways_back()
            async with sleep_deeply(class_.students, moving=moving) as slept:
                pass
            await class_.wait_for_votes(slept.woken)


@scene(LEDGER, code=THREE_PLACES, phones=2, spoils=True)
async def test_one_student_who_stays_awake_is_enough(classroom: Classroom) -> None:
    class_ = await gather_class(classroom, remote=False)
    _, *sleepers = class_.students
    async with class_.keep_voting():
        async with sleep_deeply(sleepers, moving=sleepers[:2]) as slept:
            await classroom.presenter.until("s.quorum && s.awakeStandbys === 1")
            await class_.lose_laptop()
        await class_.wait_for_votes(slept.woken)
        await class_.wait_for_ways_back()
        async with sleep_deeply(sleepers, moving=sleepers[1:]) as slept:
            pass
        await class_.wait_for_votes(slept.woken)


@scene(LEDGER, code="server.hosting = 'trusted'", phones=0, spoils=True)
async def test_phones_that_may_not_host_find_the_remote(classroom: Classroom) -> None:
    class_ = await gather_class(classroom)
    async with class_.keep_voting():
        async with sleep_deeply(class_.guests, moving=class_.guests[:1]) as slept:
            await class_.lose_laptop()
        await class_.wait_for_votes(slept.woken)
        await class_.wait_for_ways_back()
        async with sleep_deeply(class_.guests, moving=class_.guests[1:]) as slept:
            pass
        await class_.wait_for_votes(slept.woken)
    for tab in class_.guests:
        assert (await tab.status())["bootMilliseconds"] is None, "Python has run there"


@scene(LEDGER, code="server.hosting = 'trusted'", phones=0, spoils=True)
async def test_a_remote_that_has_slept_finds_phones_that_may_not_host(classroom: Classroom) -> None:
    class_ = await gather_class(classroom)
    async with class_.keep_voting():
        await class_.remotes[0].until("s.waysBack === x", argument=len(class_.guests))
        await class_.wait_for_votes(await class_.lose_laptop())
        async with sleep_deeply(class_.remotes, moving=class_.remotes) as slept:
            pass
        await class_.wait_for_votes(slept.woken)


@scene(LEDGER, code=f"{WAIT}\nserver.standbys = 4", phones=2, spoils=True)
async def test_an_app_that_waits_regains_its_quorum_when_phones_wake(classroom: Classroom) -> None:
    """The remote and two phones are three of five voters. Nothing is ever provisional."""
    class_ = await gather_class(classroom, guests=1)
    await classroom.can_lose(2)
    epoch = (await classroom.presenter.status())["epoch"]
    async with class_.keep_voting():
        for tab in class_.tabs:
            await tab.evaluate(
                "void connection.onStatus(s => globalThis.wasProvisional ||= s.provisional)"
            )
        await class_.wait_for_votes(await class_.lose_laptop())
        for moving in (class_.students[:1], class_.students[1:]):
            await class_.wait_for_ways_back()
            async with sleep_deeply(class_.students, moving=moving) as slept:
                pass
            await class_.wait_for_votes(slept.woken)
        for tab in class_.tabs:
            assert (await tab.status())["epoch"] == epoch
            assert await tab.evaluate("wasProvisional") is False


@scene(LEDGER, code=THREE_PLACES, phones=1, spoils=True)
async def test_frozen_pages_keep_their_python_and_their_ways_back(classroom: Classroom) -> None:
    class_ = await gather_class(classroom, guests=1)
    students, (member,) = class_.students, class_.members
    async with class_.keep_voting():
        await class_.wait_for_votes(await class_.lose_laptop())
        for moving in students:
            await class_.wait_for_ways_back()
            await sleep.hide(students)
            for tab in students:
                await tab.evaluate("document.onfreeze = () => (globalThis.wasFrozen = true), 0")
                await tab.device.set_lifecycle(tab.page, "frozen")
            async with sleep.cut_off(students, moving=[moving]) as slept:
                pass
            for tab in students:
                await tab.device.set_lifecycle(tab.page, "active")
                await tab.until("globalThis.wasFrozen")
            await sleep.show(students)
            await class_.wait_for_votes(slept.woken)
            await member.until("s.ready && s.successors.includes(s.nodeId)")
