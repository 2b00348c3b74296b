"""Phones sleep and leave together. ``benchmarks/sleeping.py`` times the same scenes."""

from __future__ import annotations

import asyncio

import pytest

from tests.e2e import sleeping
from tests.e2e.classroom import Classroom, Tab
from tests.e2e.scenes import LEDGER, WAIT, scene
from tests.e2e.sleeping import awake

FINAL = {"connected", "taking-over"}
"""The states that a page may see if no reply was provisional, and no quorum missing for long."""


async def announced_departures_cost_no_final_reply(made: Classroom) -> None:
    await awake(made)
    assert (await sleeping.close_together(made)).states <= FINAL
    for last_frames in (4, 1):
        await awake(made)
        assert (await sleeping.lock_together(made, last_frames=last_frames)).states <= FINAL


@scene(LEDGER, phones=5)
async def test_four_of_five_phones_leave_an_app_that_continues(classroom: Classroom) -> None:
    await announced_departures_cost_no_final_reply(classroom)
    await awake(classroom)
    gone = await sleeping.leavers(classroom)
    (student,) = (tab for tab in classroom.phone_tabs if tab not in gone)
    async with sleeping.out_of_range(gone) as leave:
        waited = await sleeping.while_gone(classroom, gone, leave)
        assert waited.states - FINAL == {"provisional"}
        # The tab that catches up first hosts the new epoch for a while.
        await classroom.presenter.until("s.hosting && s.state === 'provisional'")
        await student.until("!s.hosting && s.state === 'provisional'")
        assert (await student.status())["text"] == "Connected."
        assert "out of reach" in (await classroom.presenter.status())["text"]
    await classroom.presenter.until("s.state === 'connected'", 60)


async def stalled_vote(made: Classroom, number: int) -> asyncio.Task[object]:
    await made.presenter.until("s.state === 'no-quorum'")
    vote = asyncio.create_task(made.presenter.send({"type": "vote", "n": number, "voter": "kept"}))
    await made.presenter.until("s.pending === 1")
    return vote


async def reload_out_of_range(made: Classroom, tab: Tab) -> None:
    """The page ends where nobody hears it, and the tab is loaded again in the room."""
    await tab.page.goto("about:blank")
    # Otherwise the kernel would deliver the old page's goodbye once the link is back.
    await asyncio.to_thread(tab.device.host.run, "ss", "--kill", "dport", str(made.bridge.port))
    tab.device.host.plug()
    await tab.page.goto(made.bridge.join_url)


@scene(LEDGER, code=WAIT, phones=5)
@pytest.mark.release(part="failover")
async def test_an_app_that_waits_goes_on_when_phones_resign_or_return(classroom: Classroom) -> None:
    presenter = classroom.presenter
    await announced_departures_cost_no_final_reply(classroom)

    await awake(classroom)
    await presenter.evaluate(sleeping.WATCH)
    gone = await sleeping.leavers(classroom)
    async with sleeping.out_of_range(gone) as leave:
        await leave()
        vote = await stalled_vote(classroom, 1)
        assert "out of range" in (await presenter.status())["text"]
    assert await vote == {"accepted": True}

    await awake(classroom)
    gone = await sleeping.leavers(classroom)
    async with sleeping.out_of_range(gone) as leave:
        await leave()
        vote = await stalled_vote(classroom, 2)
        await reload_out_of_range(classroom, gone[0])
        assert await asyncio.wait_for(vote, 30) == {"accepted": True}
    assert "provisional" not in await presenter.evaluate("[...seen]")


@scene(LEDGER, code=WAIT, phones=5)
async def test_four_of_five_phones_leave_an_app_that_waits(classroom: Classroom) -> None:
    presenter = classroom.presenter
    await awake(classroom)
    gone = await sleeping.leavers(classroom)
    (student,) = (tab for tab in classroom.phone_tabs if tab not in gone)
    async with sleeping.out_of_range(gone) as leave:
        await leave()
        vote = await stalled_vote(classroom, 3)
        await student.evaluate("connection.continueWithoutThem()")
        await student.until("s.state === 'no-quorum'")
        assert not vote.done()
        await presenter.evaluate("connection.continueWithoutThem()")
        assert await asyncio.wait_for(vote, 30) == {"accepted": True}
        await presenter.until("s.state === 'provisional'")
    await presenter.until("s.state === 'connected'", 60)


@scene(LEDGER)
@pytest.mark.parametrize("hidden", [pytest.param(2, marks=pytest.mark.release(part="failover")), 3])
async def test_the_laptop_dies_in_a_lull_and_restarts(classroom: Classroom, hidden: int) -> None:
    await awake(classroom)
    await sleeping.laptop_dies_in_a_lull(classroom, hidden=hidden)
    await awake(classroom)
    await sleeping.newcomer_after_a_restart(classroom)


@scene(LEDGER, code=WAIT, phones=2, spoils=True)
@pytest.mark.release(part="failover")
async def test_one_of_two_phones_is_put_away_and_then_the_host_is_lost(
    classroom: Classroom,
) -> None:
    assert (await sleeping.one_put_away_then_the_host_is_lost(classroom)).states <= FINAL
