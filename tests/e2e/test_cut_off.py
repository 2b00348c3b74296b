"""The laptop is cut off from the phones. Both sides continue, and later merge."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence

import pytest

from ftweb.epochs import generation_of
from tests.e2e import returning
from tests.e2e.classroom import Classroom, Tab
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene

pytestmark = scene(LEDGER)


EACH = 400
"""Milliseconds between a page's votes. A page that is cut off queues at most 64 requests, which
covers the 25 s that a side may wait for its epoch."""


async def _begin(made: Classroom) -> int:
    """Mark every page to detect reloads. Return the epoch."""
    for tab in made.tabs.values():
        await tab.evaluate("globalThis.mark = 'the same page'")
    return int((await made.presenter.status())["epoch"])


async def _acknowledged_since(tabs: Sequence[Tab], moment: float) -> None:
    for tab in tabs:
        await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", 60, moment)


async def _assert_merged(made: Classroom, epoch: int) -> None:
    """All are in the phones' epoch, nothing is provisional, and everybody votes."""
    for tab in made.tabs.values():
        await tab.until(
            "s.state === 'connected' && s.bridge && s.quorum && !s.provisional && s.epoch === x",
            60,
            epoch,
        )
    await _acknowledged_since(list(made.tabs.values()), time.time() * 1000)
    for tab in made.tabs.values():
        assert await tab.evaluate("globalThis.mark") == "the same page"


async def test_the_laptop_merges_with_the_phones_after_its_link_was_down(
    classroom: Classroom,
) -> None:
    """Votes on both sides: the presenter's at the bridge, the phones' over data channels."""
    before = await _begin(classroom)
    everybody = list(classroom.tabs.values())
    async with voting(classroom, everybody, interval=EACH) as outcome:
        classroom.bridge.host.unplug()
        cut = time.time() * 1000
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'no-bridge' && s.quorum && s.epoch === x", 60, before)
        await classroom.presenter.until("s.state === 'provisional' && s.hosting", 60)
        own = (await classroom.presenter.status())["epoch"]
        assert generation_of(own) == generation_of(before) + 1
        await _acknowledged_since(everybody, cut + 8_000)
        classroom.bridge.host.plug()
        await _assert_merged(classroom, before)
    outcome.assert_exactly_once()


async def test_phones_stay_with_a_host_that_reaches_the_laptop_late(classroom: Classroom) -> None:
    before = await _begin(classroom)
    assert (await returning.play(classroom, "late host", away=0)).vanished == 0
    assert (await classroom.presenter.status())["epoch"] == before


@scene(LEDGER, spoils=True)
@pytest.mark.release(part="failover")
async def test_phones_that_also_lose_their_quorum_replay_their_votes(
    classroom: Classroom,
) -> None:
    """Three phones continue without the laptop, and then two of them are killed.

    The third has no leader, so the laptop's epoch wins. Votes that only the phones acknowledged
    must count in it.
    """
    await _begin(classroom)
    last, *others = classroom.phone_tabs
    everybody = list(classroom.tabs.values())
    async with voting(classroom, everybody, interval=EACH, reader=classroom.presenter) as outcome:
        classroom.bridge.host.unplug()
        cut = time.time() * 1000
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'no-bridge' && s.quorum", 60)
        await _acknowledged_since(classroom.phone_tabs, cut + 2_000)
        await asyncio.gather(*(classroom.kill_browser(tab) for tab in others))
        # A leader claims a quorum until it steps down, and the bridge would try to join it.
        await last.until("!s.quorum && s.role !== 'leader'", 60)
        await classroom.presenter.until("s.state === 'provisional' && s.hosting", 60)
        own = (await classroom.presenter.status())["epoch"]
        classroom.bridge.host.plug()
        for tab in (classroom.presenter, last):
            await tab.until("s.bridge && s.quorum && s.epoch === x", 60, own)
        await _acknowledged_since([classroom.presenter, last], time.time() * 1000)
    outcome.assert_exactly_once()
    assert await last.evaluate("globalThis.mark") == "the same page"
