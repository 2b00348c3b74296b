"""One class, three engines: the laptop in Chromium, phones in Firefox and in WebKitGTK.

The phones load their pages by LAN address and cast votes throughout; the ledger must count each
exactly once. Each engine also takes a turn as host.
"""

from __future__ import annotations

import pytest

from tests.e2e.classroom import Classroom, Tab, until
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene
from tests.e2e.sleep import cut_off
from tests.e2e.test_starting import THREE_ENGINES
from tests.e2e.waking import WakingClass
from tests.lan.firefox import FirefoxPage
from tests.lan.lan import MissingError
from tests.lan.webkit import WebKitPage

pytestmark = scene(LEDGER, **THREE_ENGINES)


def _phones(classroom: Classroom) -> list[Tab]:
    return [classroom.tabs[device.name] for device in classroom.others]


async def _some_more_votes(tabs: list[Tab], count: int = 5) -> None:
    """Wait until each page has ``count`` more votes acknowledged."""
    for tab in tabs:
        had = await tab.evaluate("votes.acknowledged.length")
        await tab.until("votes.acknowledged.length >= x", argument=had + count)


async def test_every_engine_joins_and_stands_by(classroom: Classroom) -> None:
    status = await classroom.presenter.status()
    assert status["hosting"]
    engines = []
    for tab in _phones(classroom):
        assert await tab.evaluate("isSecureContext") is False
        assert (await tab.status())["nodeId"] in status["successors"]
        engines.append(await tab.evaluate("navigator.userAgent"))
    firefox, webkit = engines
    assert "Firefox/" in firefox
    assert "AppleWebKit/" in webkit
    assert "Chrome" not in webkit


async def test_engines_with_webrtc_open_channels_to_each_other(classroom: Classroom) -> None:
    """WebKitGTK has no WebRTC and uses the relay."""
    able = [
        tab
        for tab in classroom.tabs.values()
        if await tab.evaluate("typeof RTCPeerConnection === 'function'")
    ]
    assert len(able) >= 2
    for tab in classroom.tabs.values():
        await tab.until("s.channels === x", argument=len(able) - 1 if tab in able else 0)


@scene(LEDGER, **THREE_ENGINES, spoils=True)
async def test_each_engine_takes_over_in_turn(classroom: Classroom) -> None:
    phones = _phones(classroom)
    before = await classroom.presenter.status()
    async with voting(classroom, phones) as outcome:
        await classroom.kill_browser(classroom.presenter)
        second = await classroom.host_tab()
        assert second in phones
        await _some_more_votes(phones)
        await classroom.can_lose(1)
        await classroom.kill_browser(second)
        (last,) = (tab for tab in phones if tab is not second)
        assert await classroom.host_tab() is last
        await _some_more_votes([last])
    outcome.assert_exactly_once()
    assert (await last.status())["epoch"] == before["epoch"]


@pytest.mark.release(part="engines")
async def test_reloading_a_page_keeps_the_device_and_its_votes(classroom: Classroom) -> None:
    for tab in _phones(classroom):
        before = await tab.status()
        vote = {"type": "vote", "n": 1, "voter": before["deviceId"]}
        assert await tab.send(vote) == {"accepted": True}
        await classroom.can_lose(1)
        await tab.handle.reload()
        await tab.until("s.ready && s.hostId && s.nodeId !== x", argument=before["nodeId"])
        after = await tab.status()
        assert (after["deviceId"], after["epoch"]) == (before["deviceId"], before["epoch"])
        assert after["clientId"] != before["clientId"]
        counted = await tab.evaluate("connection.state.counted")
        assert counted[before["deviceId"]] == {"1": 1}


async def _hand_over(classroom: Classroom, hosting: Tab) -> Tab:
    """Hide the hosting page until another tab hosts, and return that tab.

    The page stays hidden until it has lost its vote. Otherwise ``can_lose`` could count that vote
    just before the new host removes it.
    """

    async def lost_its_vote() -> bool:
        return int((await classroom.bridge.healthz())["spare"]) == 0

    page = hosting.handle
    if not isinstance(page, FirefoxPage | WebKitPage):
        raise MissingError("It hides a page, which Playwright's own browsers cannot.")
    await page.hide()
    host = await classroom.host_tab(besides=[hosting])
    await until(lost_its_vote)
    await page.show()
    return host


@pytest.mark.parametrize("engine", ["firefox", "webkit"])
@pytest.mark.release(part="engines")
async def test_a_hosting_phone_is_hidden_and_reloaded(classroom: Classroom, engine: str) -> None:
    """A hidden host hands over, which lets the test choose the engine that hosts.

    On a reload the page says goodbye or its socket closes, depending on the engine. Voting
    continues either way.
    """
    reloaded = classroom.tabs[engine]
    (voter,) = (tab for tab in _phones(classroom) if tab is not reloaded)
    async with voting(classroom, [voter]) as outcome:
        await classroom.close_tab(classroom.presenter)
        host = await classroom.host_tab()
        while True:  # at least once, and until the chosen engine hosts
            await classroom.can_lose(1)
            host = await _hand_over(classroom, host)
            if host is reloaded:
                break
        await classroom.can_lose(1)
        before = await reloaded.status()
        await reloaded.handle.reload()
        assert await classroom.host_tab(besides=[reloaded]) is voter
        await _some_more_votes([voter])
        await reloaded.until("s.ready && s.hostId && s.nodeId !== x", argument=before["nodeId"])
        after = await reloaded.status()
        # A goodbye from one of three voters begins a new epoch, which has to be firm.
        assert after["deviceId"] == before["deviceId"]
        await reloaded.until("!s.provisional")
        vote = {"type": "vote", "n": 1, "voter": f"{engine} after its reload"}
        assert await reloaded.send(vote) == {"accepted": True}
    outcome.assert_exactly_once()


@pytest.mark.parametrize("engine", ["firefox", "webkit"])
@pytest.mark.release(part="engines")
async def test_navigating_away_and_back_keeps_the_device(classroom: Classroom, engine: str) -> None:
    """WebKit restores the page from the back/forward cache, and Firefox reloads it."""
    tab = classroom.tabs[engine]
    page = tab.handle
    before = await tab.status()
    await page.evaluate("globalThis.here = 'still'")
    await page.goto("about:blank")
    await classroom.presenter.until("!s.successors.includes(x)", argument=before["nodeId"])
    await page.go_back()
    await tab.until("s.ready && s.state === 'connected' && s.nodeId !== x", 30, before["nodeId"])
    after = await tab.status()
    cached = await tab.evaluate("globalThis.here === 'still'")
    assert (after["clientId"] == before["clientId"]) is cached
    assert after["deviceId"] == before["deviceId"]
    vote = {"type": "vote", "n": 1, "voter": f"{engine} after its return"}
    assert await tab.send(vote) == {"accepted": True}


# The killed voter never reports back, so the class stays provisional.
@pytest.mark.parametrize("engine", ["firefox", "webkit"])
@scene(LEDGER, **THREE_ENGINES, spoils=True)
@pytest.mark.release(part="engines")
async def test_a_page_reloaded_during_a_takeover(classroom: Classroom, engine: str) -> None:
    """Its acknowledged votes survive, and it rejoins under the new host.

    Two of three voters are lost at once, so the group usually starts a new epoch.
    """
    reloaded = classroom.tabs[engine]
    before = await reloaded.status()
    await classroom.can_lose(1)
    async with voting(classroom, _phones(classroom)) as outcome:
        await _some_more_votes(_phones(classroom))
        await classroom.kill_browser(classroom.presenter)
        told = await reloaded.evaluate("votes.report()")
        await reloaded.handle.reload()
        await reloaded.until("s.ready && s.hostId && s.nodeId !== x", argument=before["nodeId"])
        await reloaded.evaluate("votes.start(25)")
        await _some_more_votes(_phones(classroom))
    outcome.assert_exactly_once()
    counted = (await classroom.script())["state"]["counted"][told["clientId"]]
    assert all(counted.get(str(number)) == 1 for number, *_ in told["acknowledged"])
    assert set(counted.values()) == {1}
    assert (await reloaded.status())["deviceId"] == before["deviceId"]


@scene(LEDGER, phones=1, others=("firefox",), spoils=True)
@pytest.mark.release(part="engines")
async def test_firefox_wakes_without_the_laptop(classroom: Classroom) -> None:
    """It has a way back to Chromium, and does not listen. Its second is made without a bridge."""
    (listener,), firefox = classroom.phone_tabs, classroom.tabs["firefox"]
    if not isinstance(page := firefox.handle, FirefoxPage):
        raise MissingError("It hides a page, which Playwright's own browsers cannot.")
    class_ = WakingClass(made=classroom, remotes=[], members=[listener], guests=[firefox])
    async with class_.keep_voting():
        for is_first in (True, False):
            await class_.wait_for_ways_back()
            await page.hide()
            async with cut_off([firefox], moving=[firefox]) as sleep:
                if is_first:
                    await class_.lose_laptop()
            await page.show()
            await class_.wait_for_votes(sleep.woken)
        assert (await listener.status())["waysBack"] == 0
