"""Phones whose data channels died in their sleep find each other again, with no bridge."""

from __future__ import annotations

import asyncio
import os
import signal
import time

import pytest

from tests.e2e.classroom import Classroom, Tab, until
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene
from tests.e2e.test_no_mdns import without_multicast

pytestmark = pytest.mark.release(part="failover")

SLEEP = 60.0
"""Seconds until the last phones wake. Chromium's connections fail within 30."""

HEAD_START = 20.0
"""How much sooner the first phone wakes. Chromium gives up on a new connection after 15 s."""

COUNT_SPARES = """function () {
    return this.filter(
        one => one.remoteDescription && one.localDescription && one.connectionState === "new"
    ).length;
}"""


async def _has_spares(tab: Tab, count: int) -> None:
    """Wait until the page holds this many connections that are negotiated, but not yet tried."""
    session = await tab.device.context.new_cdp_session(tab.page)
    prototype = await session.send(
        "Runtime.evaluate", {"expression": "RTCPeerConnection.prototype"}
    )

    async def enough() -> bool:
        found = await session.send(
            "Runtime.queryObjects", {"prototypeObjectId": prototype["result"]["objectId"]}
        )
        counted = await session.send(
            "Runtime.callFunctionOn",
            {"objectId": found["objects"]["objectId"], "functionDeclaration": COUNT_SPARES},
        )
        return bool(counted["result"]["value"] == count)

    await until(enough)
    await session.detach()


def _signal(tab: Tab, number: int) -> None:
    assert tab.device.process is not None
    os.killpg(tab.device.process.pid, number)


@scene(LEDGER, lan=without_multicast, spoils=True)
async def test_the_laptop_dies_while_all_phones_sleep(classroom: Classroom) -> None:
    """They wake at different times, on a network where no ``.local`` name resolves."""
    phones = classroom.phone_tabs
    first, *others = phones
    for tab in phones:
        await _has_spares(tab, 3)
    async with voting(classroom, phones, interval=250, reader=first) as outcome:
        for tab in phones:
            _signal(tab, signal.SIGSTOP)
        classroom.bridge.kill()
        await classroom.kill_browser(classroom.presenter)
        # Otherwise the first phone's packets would wait for them in their sockets.
        for tab in others:
            tab.device.host.link_down()
        await asyncio.sleep(SLEEP - HEAD_START)
        _signal(first, signal.SIGCONT)
        await asyncio.gather(first.until("s.channels === 0"), asyncio.sleep(HEAD_START))
        woken = time.time() * 1000
        for tab in others:
            tab.device.host.link_up()
            _signal(tab, signal.SIGCONT)
        for tab in phones:
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=woken)
            await tab.until("s.state === 'no-bridge' && s.quorum && s.channels === 2")
    outcome.assert_exactly_once()
    for tab in phones:
        await _has_spares(tab, 2)  # for the next sleep; the one to the laptop has been tried
