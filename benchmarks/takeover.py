"""Takeover: how long phones wait when the host is lost, and whether a vote is lost or doubled.

A laptop runs the bridge and the hosting tab. Three phones each cast a numbered vote every 100 ms
(``--interval``). ``--mode`` says what is lost:

- ``kill``, ``close``, ``hide``: the host's browser gets SIGKILL, its tab is closed, or a hosting
  phone's tab is hidden. The clock stops at the first vote acknowledged in the next host's term.
- ``kill-laptop``, ``unplug-laptop``: bridge and browser get SIGKILL, or the laptop's link goes down
  and frames silently vanish. The phones go on over data channels, or with ``--laptops 2`` at a
  second bridge. The clock stops at the first acknowledgement of a vote cast after the fault.

The time until every phone has such an acknowledgement is reported too. Then a newcomer reads the
ledger, or a phone if no bridge is left: every acknowledged vote must be there exactly once.

``shared/losses.py`` explains ``--append``, ``--timeline`` and the baseline.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Awaitable, Callable

from shared.losses import Run, kill_laptop, main, run_of, timeline, votes_while

from tests.e2e.classroom import APPS, Bridge, Classroom, classroom, two_laptops
from tests.lan.browsers import Device

TAB_MODES = ("kill", "close", "hide")
LAPTOP_MODES = ("kill-laptop", "unplug-laptop")


async def lose_tab(made: Classroom, mode: str, interval: int) -> Run:
    """Lose the hosting tab once. The bridge stays."""
    host = made.presenter
    if mode == "hide":
        in_front = await made.cover_phones()
        await made.close_tab(host)
        host = await made.host_tab()
    term, began = 0, 0.0

    async def lose() -> float:
        nonlocal term, began
        term = (await host.status())["term"]
        if mode == "hide":
            began = time.time() * 1000
            await in_front[host].bring_to_front()
            await made.host_tab(besides=[host])
        else:
            began = await (made.kill_browser(host) if mode == "kill" else made.close_tab(host))
        if mode == "kill":
            assert host.device.process is not None
            await asyncio.to_thread(host.device.process.wait)
        return time.time() * 1000  # the host is certainly gone by now

    outcome, certainly = await votes_while(made, lose, interval=interval)
    if mode == "hide":
        for page in in_front.values():
            await page.close()
    firsts = outcome.firsts(above_term=term)
    times = {
        "first_acknowledged_vote": min(firsts) - began,
        "every_phone_served": max(firsts) - began,
        "cast_after_and_acknowledged": min(outcome.firsts_sent_after(certainly)) - began,
    }
    run = run_of(outcome, began, times, made.problems())
    return {**run, "timeline": await timeline(made.phone_tabs, began)}


async def lose_laptop(made: Classroom, mode: str, interval: int, second: Bridge | None) -> Run:
    """Lose the hosting tab and its bridge at once."""
    phones, first = made.phone_tabs, made.bridge
    if second is None:
        await asyncio.gather(*(tab.until("s.channels === 3") for tab in made.tabs.values()))

    async def lose() -> float:
        if mode == "kill-laptop":
            gone = await kill_laptop(made)
        else:
            gone = time.time() * 1000
            first.host.link_down()
        made.bridge = second or first
        return gone

    reader = None if second else phones[0]  # nobody new can join without a bridge
    outcome, gone = await votes_while(made, lose, interval=interval, reader=reader)
    seen = await timeline(phones, gone)
    if mode == "unplug-laptop":
        first.kill()
        await made.kill_browser(made.presenter)
        first.host.link_up()
    firsts = [moment - gone for moment in outcome.firsts_sent_after(gone)]
    times = {"first_acknowledged_vote": min(firsts), "every_phone_served": max(firsts)}
    return {**run_of(outcome, gone, times, made.problems()), "timeline": seen}


@contextlib.asynccontextmanager
async def scene(options: argparse.Namespace) -> AsyncIterator[Callable[[], Awaitable[Run]]]:
    """One laptop's class is restored before each run. With two, each run has a new class."""

    async def lose(made: Classroom, second: Bridge | None = None) -> Run:
        if options.mode in TAB_MODES:
            return await lose_tab(made, options.mode, options.interval)
        return await lose_laptop(made, options.mode, options.interval, second)

    async def in_new_class() -> Run:
        async with two_laptops(APPS / "ledger") as (made, second):
            await asyncio.sleep(2)  # let the new browsers settle
            return await lose(made, second)

    async def in_restored_class(made: Classroom) -> Run:
        await made.restore()
        cleared = await made.script({"type": "clear"})
        assert cleared["replies"] == [{"cleared": True}]
        return await lose(made)

    if options.laptops > 1:
        yield in_new_class
    else:
        async with classroom(APPS / "ledger") as made:
            yield lambda: in_restored_class(made)


if __name__ == "__main__":
    Device.reports_network = False
    main("takeover", __doc__, scene, modes=(*TAB_MODES, *LAPTOP_MODES), interval=100, laptops=1)
