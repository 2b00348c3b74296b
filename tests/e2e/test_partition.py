"""The LAN splits into two halves, each with a laptop and a phone, and then heals."""

from __future__ import annotations

import asyncio
from typing import Any

import pytest

from ftweb.epochs import generation_of
from tests.e2e.classroom import Classroom, FurtherBridge, Tab, until
from tests.e2e.scenes import LEDGER, WAIT, scene

pytestmark = pytest.mark.release(part="failover")


async def _vote_then_partition(made: Classroom, second: FurtherBridge) -> tuple[Tab, Tab]:
    """Let both phones vote, then split the LAN so that each side has a laptop and a phone.

    Return the phones' tabs once the far one has moved to the second bridge.
    """
    near, far = made.phone_tabs
    for tab, voter in ((near, "near"), (far, "far")):
        assert await tab.send({"type": "vote", "n": 1, "voter": voter}) == {"accepted": True}
    near_phone, far_phone = made.phones
    made.lan.partition([made.bridge.host, near_phone.host], [second.host, far_phone.host])
    there = f"http://{second.host.address}:{second.port}"
    await far.until("s.bridge === x", 60, there)
    return near, far


async def _merged_ledger(made: Classroom, second: FurtherBridge, tabs: list[Tab]) -> dict[str, Any]:
    """The ledger, once both bridges are in one epoch and every page sees the same."""

    async def together() -> bool:
        one, other = await made.bridge.healthz(), await second.healthz()
        return bool(one["epoch"] == other["epoch"] and one["host"] and one["host"] == other["host"])

    await until(together, 60)
    for tab in tabs:
        await tab.until("s.state === 'connected' && s.quorum && !s.provisional", 60)
    counted: dict[str, Any] = (await made.script())["state"]["counted"]
    return counted


@scene(LEDGER, phones=2, laptops=2, spoils=True)
async def test_votes_on_both_sides_count_once_after_the_heal(classroom: Classroom) -> None:
    (second,) = classroom.further
    before = (await classroom.presenter.status())["epoch"]
    near, far = await _vote_then_partition(classroom, second)
    vote = {"type": "vote", "n": 2}
    assert await near.send(vote | {"voter": "near"}) == {"accepted": True}
    async with asyncio.timeout(60):
        assert await far.send(vote | {"voter": "far"}) == {"accepted": True}
        assert await far.send(vote | {"voter": "far", "n": 3}) == {"accepted": True}
    apart = (await near.status())["epoch"], (await far.status())["epoch"]
    assert apart[0] != apart[1], "both have gone on"
    assert max(map(generation_of, apart)) > generation_of(before)
    assert (await far.status())["provisional"]
    classroom.lan.heal()
    counted = await _merged_ledger(classroom, second, [classroom.presenter, near, far])
    assert counted["near"] == {"1": 1, "2": 1}
    assert counted["far"] == {"1": 1, "2": 1, "3": 1}
    assert await far.send(vote | {"voter": "far", "n": 4}) == {"accepted": True}


@scene(LEDGER, code=WAIT, phones=2, laptops=2, spoils=True)
async def test_in_wait_mode_the_minority_holds_its_votes_until_the_heal(
    classroom: Classroom,
) -> None:
    (second,) = classroom.further
    epoch = (await classroom.presenter.status())["epoch"]
    near, far = await _vote_then_partition(classroom, second)
    vote = {"type": "vote", "n": 2}
    assert await near.send(vote | {"voter": "near"}) == {"accepted": True}
    await far.until("s.state === 'no-quorum' && !s.quorum", 60)
    kept = asyncio.create_task(far.send(vote | {"voter": "far"}))
    await far.until("s.pending === 1")
    classroom.lan.heal()
    async with asyncio.timeout(60):
        assert await kept == {"accepted": True}
    counted = await _merged_ledger(classroom, second, [classroom.presenter, near, far])
    assert counted["near"] == {"1": 1, "2": 1}
    assert counted["far"] == {"1": 1, "2": 1}
    assert (await far.status())["epoch"] == epoch, "nobody has gone on alone"
