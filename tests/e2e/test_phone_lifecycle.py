"""Life on phones: hidden, frozen, locked, left and returned to, duplicated, out of memory.

Each is done for real, with other tabs in front, the browser's own lifecycle command, SIGSTOP for
the whole browser (a locked phone), the back/forward cache and a crashed renderer.
"""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Iterator

import pytest

from tests.e2e.classroom import Classroom, Tab
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene

pytestmark = scene(LEDGER)


HOURS_MS = 6 * 3600 * 1000


async def _phone_hosts(classroom: Classroom) -> Tab:
    """Close the laptop's tab. Return the phone that takes over, once it too can be lost."""
    await classroom.close_tab(classroom.presenter)
    phone = await classroom.host_tab()
    await classroom.can_lose(1)
    return phone


@contextlib.contextmanager
def _locked(tab: Tab) -> Iterator[None]:
    """Lock the phone: its browser stops, and nobody is notified."""
    pids = tab.device.host.pids()
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGCONT)


async def _assert_recovers(tab: Tab, counted: int) -> None:
    """Check that the page reconnects, catches up and can vote."""
    await tab.until(
        "s.state === 'connected' && s.hostId && s.quorum && connection.state.counted.marker"
        " && connection.state.counted.marker[x] === 1",
        argument=str(counted),
    )
    await _cast_marker_vote(tab, -counted)


async def _cast_marker_vote(tab: Tab, number: int) -> None:
    """Cast a marker vote that everybody must see later."""
    sent = await tab.send({"type": "vote", "voter": "marker", "n": number})
    assert sent == {"accepted": True}


async def test_a_phone_takes_over_from_a_closed_tab_and_hands_over_when_hidden(
    classroom: Classroom,
) -> None:
    """``tests/raft/test_leadership.py`` checks that it hands over at once."""
    in_front = await classroom.cover_phones()
    async with voting(classroom, classroom.phone_tabs) as outcome:
        hidden = await _phone_hosts(classroom)
        others = [tab for tab in classroom.phone_tabs if tab is not hidden]
        await in_front[hidden].bring_to_front()
        host = await classroom.host_tab(besides=[hidden])
        assert host in others
        await hidden.until("!s.hosting && s.hostId")
        # Its own votes continue while it is hidden: its workers are not throttled.
        had = await hidden.page.evaluate("votes.acknowledged.length")
        await hidden.until("votes.acknowledged.length > x", argument=had)
    outcome.assert_in_order()
    for page in in_front.values():
        await page.close()


async def test_a_frozen_phone_recovers_when_it_thaws(classroom: Classroom) -> None:
    frozen = await _phone_hosts(classroom)
    others = [tab for tab in classroom.phone_tabs if tab is not frozen]
    before = await frozen.status()
    await frozen.device.set_lifecycle(frozen.page, "frozen")
    assert await classroom.host_tab(besides=[frozen]) in others
    await _cast_marker_vote(others[0], 1)
    await frozen.device.set_lifecycle(frozen.page, "active")
    await _assert_recovers(frozen, 1)
    await frozen.until("s.ready && s.nodeId !== x", argument=before["nodeId"])
    assert (await frozen.status())["clientId"] == before["clientId"]


@pytest.mark.release(part="failover")
async def test_a_locked_phone_is_replaced_and_recovers_when_unlocked(
    classroom: Classroom,
) -> None:
    locked = await _phone_hosts(classroom)
    others = [tab for tab in classroom.phone_tabs if tab is not locked]
    everybody = (await others[0].status())["participants"]
    with _locked(locked):
        assert await classroom.host_tab(besides=[locked]) in others
        await _cast_marker_vote(others[0], 2)
        # Wait until the bridge times out the silent socket.
        await others[0].until("s.participants < x", argument=everybody)
    await _assert_recovers(locked, 2)


@pytest.mark.release(part="failover")
async def test_back_from_the_cache_after_hours_to_a_class_that_has_moved_on(
    classroom: Classroom,
) -> None:
    """The page left for the back/forward cache; hours pass by its clock, the bridge restarts."""
    phone, other = classroom.phone_tabs[:2]
    before = await phone.status()
    (net,) = [worker for worker in phone.page.workers if "net-worker" in worker.url]
    leap = """hours => {
        const real = Date.now.bind(Date), begin = real();
        Date.now = () => real() + (real() > begin + 500 ? hours : 0);
    }"""
    await net.evaluate(leap, HOURS_MS)
    await phone.page.evaluate(leap, HOURS_MS)
    await phone.page.evaluate("globalThis.here = 'still'")
    await phone.page.goto("about:blank")
    await classroom.presenter.until("!s.successors.includes(x)", argument=before["nodeId"])
    await classroom.bridge.stop()
    await classroom.bridge.start()
    await classroom.host_tab(timeout=60)
    await other.until("s.state === 'connected' && s.hostId")
    await _cast_marker_vote(other, 3)
    await phone.page.go_back(wait_until="commit")
    await _assert_recovers(phone, 3)
    assert await phone.page.evaluate("globalThis.here") == "still", "not from the cache"
    await phone.until("s.ready && s.nodeId !== x", argument=before["nodeId"])
    after = await phone.status()
    assert after["clientId"] == before["clientId"]
    await classroom.close_tab(phone)  # the next test gets a tab with the right time


async def test_a_duplicated_tab_is_another_client_of_the_same_device(
    classroom: Classroom,
) -> None:
    phone = classroom.phone_tabs[0]
    first = await phone.status()
    # As "duplicate tab" does, this copies sessionStorage.
    await phone.page.evaluate("sessionStorage.setItem('copied', 'yes')")
    async with phone.page.expect_popup() as opening:
        await phone.page.evaluate("void window.open(location.href)")
    page = await opening.value
    twin = Tab(phone.device, page)
    await twin.until("s.ready && s.state === 'connected'")
    assert await page.evaluate("sessionStorage.getItem('copied')") == "yes"
    second = await twin.status()
    assert second["nodeId"] != first["nodeId"]
    assert second["clientId"] != first["clientId"]
    assert second["deviceId"] == first["deviceId"]
    assert second["participants"] == first["participants"], "one person"
    # The marker copied from the live tab must not count as a crash.
    assert await page.evaluate("localStorage.getItem('ftweb.crashes')") is None

    assert await phone.send({"type": "ballot", "choice": "A"}) == {"accepted": True}
    assert await twin.send({"type": "ballot", "choice": "B"}) == {"accepted": True}
    ballots = (await classroom.script())["state"]["ballots"]
    assert ballots == {first["deviceId"]: "B"}, "one voter, one ballot"

    await page.close()
    await phone.until("document.visibilityState === 'visible'")
    after = await phone.status()
    assert (after["nodeId"], after["clientId"]) == (first["nodeId"], first["clientId"])
    assert await phone.send({"type": "ballot", "choice": "C"}) == {"accepted": True}


@pytest.mark.release(part="failover")
async def test_two_tabs_of_one_device_host_for_one_another(classroom: Classroom) -> None:
    """The address is opened twice. The tabs share a ballot, and either can be closed."""
    first = await _phone_hosts(classroom)
    before = await first.status()
    second = Tab(first.device, await first.device.open(classroom.bridge.join_url))
    await second.until("s.ready && s.state === 'connected'")
    twin = await second.status()
    assert twin["deviceId"] == before["deviceId"]
    assert twin["participants"] == before["participants"], "one person"
    assert twin["clientId"] != before["clientId"]
    # The hosting one went to the background, and a phone's tab there may be frozen any moment.
    host = await classroom.host_tab(besides=[first])
    assert host is not first
    earlier = (await classroom.script())["state"]["ballots"]
    assert await first.send({"type": "ballot", "choice": "A"}) == {"accepted": True}
    await classroom.close_tab(first)
    assert await second.send({"type": "ballot", "choice": "B"}) == {"accepted": True}
    ballots = (await classroom.script())["state"]["ballots"]
    assert ballots == earlier | {before["deviceId"]: "B"}
    await second.page.close()


@pytest.mark.release(part="failover")
async def test_a_phone_reloaded_during_a_takeover(classroom: Classroom) -> None:
    phones = classroom.phone_tabs
    reloaded = phones[0]
    before = await reloaded.status()
    await classroom.can_lose(2)  # the laptop's tab and the reloaded one, at the same time
    async with voting(classroom, phones, interval=10) as outcome:
        # Record the page's acknowledged and pending votes before it reloads.
        await classroom.kill_browser(classroom.presenter)
        told = await reloaded.page.evaluate("votes.report()")
        await reloaded.page.reload(wait_until="domcontentloaded")
        await classroom.host_tab()
        await reloaded.until("s.state === 'connected' && s.hostId && globalThis.votes")
        await reloaded.page.evaluate("votes.start(10)")
        for tab in phones:
            await tab.until("votes.acknowledged.length > 20")
    outcome.assert_exactly_once()
    counted = (await classroom.script())["state"]["counted"]
    mine = counted[told["clientId"]]
    assert all(mine.get(str(number)) == 1 for number, *_ in told["acknowledged"])
    assert set(mine.values()) == {1}
    after = await reloaded.status()
    assert after["clientId"] != before["clientId"]
    assert after["deviceId"] == before["deviceId"]


async def test_a_vote_that_did_not_get_out_is_sent_by_the_next_page(
    classroom: Classroom,
) -> None:
    phone = classroom.phone_tabs[1]
    before = await phone.status()
    (net,) = [worker for worker in phone.page.workers if "net-worker" in worker.url]
    await net.evaluate("() => { WebSocket.prototype.send = () => undefined; }")
    await phone.evaluate("void connection.send({ type: 'ballot', choice: 'kept' }).catch(() => 0)")
    await phone.until("sessionStorage.getItem('ftweb.unanswered')")
    await phone.page.reload()
    await phone.until("globalThis.connection?.state?.ballots[s.deviceId] === 'kept'")
    assert (await phone.status())["clientId"] != before["clientId"]
    await phone.until("!sessionStorage.getItem('ftweb.unanswered')")


async def test_a_phone_that_crashes_twice_keeps_voting_without_a_replica(
    classroom: Classroom,
) -> None:
    phone = classroom.phone_tabs[0]
    for crashes in (1, 2):
        await phone.until("s.ready")
        phone.handle = await phone.device.crash(phone.page)
        await phone.until("s.state === 'connected' && s.hostId")
        assert await phone.send({"type": "vote", "n": crashes}) == {"accepted": True}
    await phone.until("s.error?.code === 'node_failed'")
    await phone.page.reload()
    await phone.until("s.state === 'connected' && s.error?.code === 'node_failed'")
    status = await phone.status()
    assert status["ready"] is False
    assert status["nodeId"] is None
    assert await phone.send({"type": "vote", "n": 3}) == {"accepted": True}
    # Once the crash record is gone, as after an hour, the tab tries again.
    await phone.page.evaluate("localStorage.removeItem('ftweb.crashes')")
    await phone.page.reload()
    await phone.until("s.ready")
