"""Hosts that are killed, closed, reloaded, frozen: phones continue, every vote counts once.

Three phones at an insecure origin cast votes throughout, each numbered by its page. The ledger is
read at the end by a newcomer: what counts is what the group kept, not what one page remembers.
"""

from __future__ import annotations

import asyncio
import os
import signal

import pytest

from tests.e2e.classroom import Classroom, Tab, until
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene
from tests.lan.avahi import Avahi

pytestmark = scene(LEDGER)


async def _some_more_votes(tabs: list[Tab], count: int = 5) -> None:
    """Wait until each page has ``count`` more votes acknowledged."""
    for tab in tabs:
        had = await tab.page.evaluate("votes.acknowledged.length")
        await tab.until("votes.acknowledged.length >= x", argument=had + count)


async def test_phones_are_insecure_origins_and_the_laptop_hosts(classroom: Classroom) -> None:
    for tab in classroom.phone_tabs:
        assert await tab.page.evaluate("isSecureContext") is False
        assert (await tab.status())["hosting"] is False
    status = await classroom.presenter.status()
    assert status["hosting"]
    assert status["role"] == "leader"
    assert status["hostId"] == status["nodeId"]
    assert status["quorum"] is True


@pytest.mark.release(part="failover")
async def test_reloading_the_hosts_tab_makes_a_new_node_that_hosts_again(
    classroom: Classroom,
) -> None:
    phones, presenter = classroom.phone_tabs, classroom.presenter
    before = await presenter.status()
    async with voting(classroom, phones) as outcome:
        await presenter.page.reload(wait_until="domcontentloaded")
        await presenter.until("s.ready && s.nodeId !== x", argument=before["nodeId"])
        await classroom.laptop_hosts()  # failback: the laptop's tab is where a host belongs
        await _some_more_votes(phones)
    outcome.assert_in_order()
    after = await presenter.status()
    assert after["hosting"]
    assert after["term"] > before["term"]
    assert after["deviceId"] == before["deviceId"]
    assert after["clientId"] != before["clientId"]


async def test_a_frozen_host_is_replaced_and_acknowledges_nothing_when_it_thaws(
    classroom: Classroom,
) -> None:
    phones, presenter = classroom.phone_tabs, classroom.presenter
    before = await presenter.status()
    async with voting(classroom, phones, interval=100) as outcome:
        await classroom.laptop.set_lifecycle(presenter.page, "frozen")
        host = await classroom.host_tab(besides=[presenter])
        assert host in phones
        await _some_more_votes(phones)
        await classroom.laptop.set_lifecycle(presenter.page, "active")
        # It relearns who hosts; it never again hosts under the term that it slept through.
        await presenter.until("s.term > x && s.hostId", argument=before["term"])
        await _some_more_votes(phones)
        await classroom.laptop_hosts()
    outcome.assert_in_order()
    assert (await presenter.status())["term"] > before["term"] + 1  # a takeover and a failback


async def test_two_takeovers_in_a_row(classroom: Classroom) -> None:
    phones = classroom.phone_tabs
    async with voting(classroom, phones) as outcome:
        await classroom.kill_browser(classroom.presenter)
        second = await classroom.host_tab()
        left = [tab for tab in phones if tab is not second]
        await _some_more_votes(left)
        await classroom.kill_browser(second)
        third = await classroom.host_tab()
        assert third in left
        await _some_more_votes(left)
    outcome.assert_in_order()
    assert len(outcome.reports) == 2


@pytest.mark.release(part="failover")
async def test_failback_gives_the_lead_to_the_laptops_tab_without_losing_a_vote(
    classroom: Classroom,
) -> None:
    phones = classroom.phone_tabs
    async with voting(classroom, phones) as outcome:
        await classroom.kill_browser(classroom.presenter)
        host = await classroom.host_tab()
        back = await classroom.open(classroom.laptop)
        await back.until("s.hosting", 60)
        await host.until("!s.hosting && s.hostId === x", argument=(await back.status())["nodeId"])
        await _some_more_votes(phones)
    outcome.assert_in_order()


async def test_votes_sent_just_as_the_host_dies_count_once(classroom: Classroom) -> None:
    """A burst right before and right after the kill: some die with the host before their entry
    is replicated, some after it is committed but before the reply is out."""
    phones = classroom.phone_tabs
    term = (await phones[0].status())["term"]
    async with voting(classroom, phones, interval=4) as outcome:
        await classroom.kill_browser(classroom.presenter)
        host = await classroom.host_tab()
        await _some_more_votes(phones, 20)
    outcome.assert_in_order()
    assert host in phones
    assert (await host.status())["term"] > term


@pytest.mark.release(part="failover")
async def test_a_late_joiner_after_a_takeover_sees_everything_and_can_vote(
    classroom: Classroom,
) -> None:
    phones = classroom.phone_tabs
    async with voting(classroom, phones) as outcome:
        await classroom.kill_browser(classroom.presenter)
        await classroom.host_tab()
        await _some_more_votes(phones)
        context = await classroom.phones[0].browser.new_context()  # a private window: new device
        page = await context.new_page()
        classroom.phones[0].watch(page)
        await page.goto(classroom.bridge.join_url)
        late = Tab(classroom.phones[0], page)
        await late.until("s.hostId && connection.state")
        known = await late.page.evaluate("connection.state.counted")
        assert len(known) >= len(phones)
        assert await late.send({"type": "vote", "n": 1}) == {"accepted": True}
        client_id = (await late.status())["clientId"]
        await context.close()
    outcome.assert_in_order()
    counted = (await classroom.script())["state"]["counted"]
    assert counted[client_id] == {"1": 1}


@pytest.mark.release(part="failover")
async def test_a_killed_bridge_is_reported_and_comes_back_with_everything(
    classroom: Classroom,
) -> None:
    phones = classroom.phone_tabs
    async with voting(classroom, phones, interval=100) as outcome:
        classroom.bridge.kill()
        for tab in phones:
            await tab.until("s.bridge === null || s.state === 'offline'")
        await classroom.bridge.start()
        await classroom.host_tab(timeout=60)
        await _some_more_votes(phones)
    outcome.assert_in_order()


async def test_a_hosting_phone_that_loses_its_network_is_replaced_and_comes_back(
    classroom: Classroom,
) -> None:
    phones = classroom.phone_tabs
    async with voting(classroom, phones, interval=100) as outcome:
        await classroom.kill_browser(classroom.presenter)
        cut = await classroom.host_tab()
        cut.device.host.unplug()  # nobody is told: no socket closes, frames just vanish
        try:
            await classroom.host_tab(besides=[cut])
            await _some_more_votes([tab for tab in phones if tab is not cut])
            await cut.until("s.state === 'offline' && s.bridge === null")
        finally:
            cut.device.host.plug()
        await cut.until("s.state === 'connected'")
        await _some_more_votes(phones)
    outcome.assert_in_order()


@pytest.mark.release(part="failover")
async def test_a_laptop_that_sleeps_and_wakes(classroom: Classroom) -> None:
    """The bridge and hosting tab are suspended together, so their clocks jump on waking."""
    phones = classroom.phone_tabs
    async with voting(classroom, phones, interval=250) as outcome:
        pids = classroom.bridge.host.pids()
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        try:
            for tab in phones:  # they continue alone if their channels are already open
                await tab.until("s.state === 'offline' || s.state === 'no-bridge'", 30)
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)
        for tab in phones:
            await tab.until("s.state === 'connected'")
        await _some_more_votes(phones)
        await classroom.laptop_hosts()
    outcome.assert_in_order()


async def test_avahi_finds_the_service_and_its_term_follows_a_takeover(
    classroom: Classroom,
) -> None:
    avahi = Avahi(classroom.lan.host("latecomer"))
    name = classroom.bridge.info["name"]
    before = await classroom.presenter.status()

    async def announced(host: dict) -> bool:
        services = await asyncio.to_thread(avahi.browse, "_flyweb._tcp")
        records = [one.txt_record for one in services if one.instance == name]
        return [(one.get("node"), one["term"]) for one in records] == [
            (host["nodeId"], str(host["term"]))
        ]

    try:
        await until(lambda: announced(before))
        for service_type in ("_flyweb._tcp", "_http._tcp"):
            services = await asyncio.to_thread(avahi.browse, service_type)
            (service,) = [one for one in services if one.instance == name]
            assert service.address == classroom.bridge.host.address
            assert service.port == classroom.bridge.port
            assert service.txt_record["guid"] == classroom.bridge.info["guid"]
            assert service.txt_record["epoch"] == str(before["epoch"])
            assert service.txt_record["term"] == str(before["term"])
            assert service.txt_record["node"] == before["nodeId"]
            assert service.txt_record["path"].startswith("/")
        assert await asyncio.to_thread(avahi.resolve, service.host_name) == service.address

        await classroom.kill_browser(classroom.presenter)

        async def follows() -> bool:
            # Asked each time: of two that campaigned, the second may have won later.
            return await announced(await (await classroom.host_tab()).status())

        await until(follows)
        assert (await (await classroom.host_tab()).status())["term"] > before["term"]
    finally:
        avahi.close()
