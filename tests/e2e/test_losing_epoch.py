"""A laptop is killed while cut off, and returns to phones that continued without it."""

from __future__ import annotations

import asyncio
import time

import pytest

from tests.e2e.classroom import Classroom
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene
from tests.lan.browsers import PHONE, Device

pytestmark = pytest.mark.release(part="failover")


@scene(LEDGER, spoils=True)
async def test_votes_acknowledged_in_a_losing_epoch_are_replayed(classroom: Classroom) -> None:
    """Three phones continue over data channels, cut off from the laptop and two other phones.

    The laptop's side starts a new epoch. Its bridge is killed, and the two phones continue. The
    restarted bridge meets the three first, so it is in their epoch when the two find it.
    """
    classroom.phones += [
        Device(classroom.lan.host(name), name, PHONE) for name in ("near1", "near2")
    ]
    near = [await classroom.open(device) for device in classroom.phones[3:]]
    far = classroom.phone_tabs[:3]
    await classroom.kill_browser(classroom.presenter)
    everybody = [*far, *near]
    for tab in everybody:
        await tab.until("s.ready && s.hostId && s.channels >= 3", 60)
        await tab.evaluate("globalThis.mark = 'the same page'")
    laptop, lan = classroom.bridge.host, classroom.lan
    before = (await far[0].status())["epoch"]
    async with voting(classroom, everybody, interval=500, reader=far[0]) as outcome:
        lan.partition([laptop, *(tab.device.host for tab in near)],
                      [tab.device.host for tab in far])  # fmt: skip
        for tab in far:
            await tab.until("s.state === 'no-bridge' && s.quorum && s.epoch === x", 60, before)
        for tab in near:
            await tab.until("s.bridge && s.quorum && s.epoch !== x", 60, before)
        own = (await near[0].status())["epoch"]
        await classroom.can_lose(1)
        for tab in near:
            await tab.until("s.channels >= 1", 60)
        classroom.bridge.kill()
        alone = time.time() * 1000
        for tab in near:
            await tab.until("s.state === 'no-bridge' && s.quorum && s.epoch === x", 60, own)
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", 60, alone)
        lan.partition([laptop, *(tab.device.host for tab in far)],
                      [tab.device.host for tab in near])  # fmt: skip
        await classroom.bridge.start()
        for tab in far:
            await tab.until("s.bridge && s.quorum && s.epoch === x", 60, before)
        lan.heal()
        met = time.time() * 1000
        for tab in everybody:
            await tab.until("s.bridge && s.quorum && s.epoch === x", 60, before)
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", 60, met)
    outcome.assert_exactly_once()
    for tab in everybody:
        assert await tab.evaluate("globalThis.mark") == "the same page"
    await asyncio.gather(*(tab.until("s.ready", 60) for tab in near))
