"""Takeover: how long phones wait when the host is lost, and whether a vote is lost or doubled.

A laptop runs the bridge and the hosting tab. Three phones each cast a numbered vote every 100 ms
(``--interval``). ``--mode`` says what is lost:

- ``kill``, ``close``, ``hide``: the host's browser gets SIGKILL, its tab is closed, or a hosting
  phone's tab is hidden. The clock stops at the first vote acknowledged in the next host's term.
- ``freeze``: the host's browser gets SIGSTOP, and the clock stops likewise. Two seconds later it
  gets SIGCONT, and must host again as the same node, after exactly one more election.
- ``busy``: nothing is lost. Four busy loops for each core run for ``--seconds`` while phones vote,
  and as long while they do not. Any election fails the run. The time is the slowest vote's.
- ``kill-laptop``, ``unplug-laptop``: bridge and browser get SIGKILL, or the laptop's link goes down
  and frames silently vanish. The phones go on over data channels, or with ``--laptops 2`` at a
  second bridge. The clock stops at the first acknowledgement of a vote cast after the fault.

With ``--lull SECONDS`` nobody votes for that long before the fault, so that the group rests, and
the phones begin again at the moment of the fault.

The time until every phone has such an acknowledgement is reported too. Then a newcomer reads the
ledger, or a phone if no bridge is left: every acknowledged vote must be there exactly once.

``shared/losses.py`` explains ``--append``, ``--timeline`` and the baseline.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import os
import sys
import time
from collections.abc import AsyncIterator, Awaitable, Callable

from shared.losses import Run, kill_laptop, main, run_of, timeline, votes_while

from tests.e2e import sleep
from tests.e2e.classroom import APPS, Bridge, Classroom, classroom, two_laptops
from tests.lan.browsers import Device

TAB_MODES = ("kill", "close", "hide", "freeze")
LAPTOP_MODES = ("kill-laptop", "unplug-laptop")

PAUSE = """([end, interval]) => {
    votes.stop();
    setTimeout(() => { votes.cast(); votes.start(interval); }, end - Date.now());
}"""

PAUSE_MARGIN_MS = 50
"""The fault must come before the first vote, or that would end the lull."""


async def pause(made: Classroom, seconds: int, interval: int) -> None:
    """Have the phones stop voting, and return at the moment when they begin again."""
    if seconds:
        end = time.time() + seconds
        for tab in made.phone_tabs:
            await tab.evaluate(PAUSE, [end * 1000 + PAUSE_MARGIN_MS, interval])
        await asyncio.sleep(end - time.time())


async def thaw(made: Classroom, node: str, term: int) -> None:
    """Let the laptop's browser run again, and check that it gets the lead back once."""
    await asyncio.sleep(2)
    sleep.resume([made.presenter])
    await made.presenter.until("s.hosting && s.term > x", argument=term)
    await made.laptop_hosts()
    status = await made.presenter.status()
    assert (status["nodeId"], status["term"]) == (node, term + 2), f"after term {term}: {status}"


async def lose_nothing(made: Classroom, interval: int, seconds: int) -> Run:
    """Load every core, and check that the laptop's tab stays host."""
    before, began = await made.presenter.status(), 0.0

    async def load() -> float:
        nonlocal began
        began = time.time() * 1000
        command = [sys.executable, "-c", "while True: pass"]
        # A session each, since Linux may share the processor among sessions first.
        count = 4 * (os.cpu_count() or 1)
        start = asyncio.create_subprocess_exec
        loops = [await start(*command, start_new_session=True) for _ in range(count)]
        try:
            await asyncio.sleep(seconds)
            await pause(made, seconds, interval)
            await asyncio.sleep(1)
        finally:
            for loop in loops:
                loop.kill()
                await loop.wait()
        return time.time() * 1000

    outcome, _ = await votes_while(made, load, interval=interval)
    after = await made.presenter.status()
    elections = after["term"] - before["term"]
    assert (after["epoch"], elections) == (before["epoch"], 0), f"{elections} elections: {after}"
    votes = [vote for report in outcome.reports for vote in report.acknowledged]
    slowest = max(vote.done - vote.sent for vote in votes)
    return run_of(outcome, began, {"slowest_vote": slowest}, made.problems())


async def lose_tab(made: Classroom, mode: str, interval: int, lull: int) -> Run:
    """Lose the hosting tab once. The bridge stays."""
    host = made.presenter
    if mode == "hide":
        in_front = await made.cover_phones()
        await made.close_tab(host)
        host = await made.host_tab()
    term, began, node = 0, 0.0, (await host.status())["nodeId"]

    async def lose() -> float:
        nonlocal term, began
        term = (await host.status())["term"]
        await pause(made, lull, interval)
        if mode == "hide":
            began = time.time() * 1000
            await in_front[host].bring_to_front()
            await made.host_tab(besides=[host])
        elif mode == "freeze":
            sleep.stop([host])
            began = time.time() * 1000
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
    if mode == "freeze":
        await thaw(made, node, term)
    firsts = outcome.firsts(above_term=term)
    times = {
        "first_acknowledged_vote": min(firsts) - began,
        "every_phone_served": max(firsts) - began,
        "cast_after_and_acknowledged": min(outcome.firsts_sent_after(certainly)) - began,
    }
    run = run_of(outcome, began, times, made.problems())
    return {**run, "timeline": await timeline(made.phone_tabs, began)}


async def lose_laptop(
    made: Classroom, mode: str, interval: int, lull: int, second: Bridge | None
) -> Run:
    """Lose the hosting tab and its bridge at once."""
    phones, first = made.phone_tabs, made.bridge
    if second is None:
        await asyncio.gather(*(tab.until("s.channels === 3") for tab in made.tabs.values()))

    async def lose() -> float:
        await pause(made, lull, interval)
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
        if options.mode == "busy":
            return await lose_nothing(made, options.interval, options.seconds)
        if options.mode in TAB_MODES:
            return await lose_tab(made, options.mode, options.interval, options.lull)
        return await lose_laptop(made, options.mode, options.interval, options.lull, second)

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
    modes = (*TAB_MODES, "busy", *LAPTOP_MODES)
    main("takeover", __doc__, scene, modes=modes, interval=100, laptops=1, lull=0, seconds=20)
