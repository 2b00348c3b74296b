"""Takeover: how long phones wait when the host is lost, and whether a vote is lost or doubled.

A laptop runs the bridge and the hosting tab. Three phones each cast a numbered vote every 100 ms
(``--interval``). In each run the host's browser gets SIGKILL, or its tab is closed, or a hosting
phone's tab is hidden. The clock stops at the first vote acknowledged in the next host's term.

Two more times are reported: until every phone has such an acknowledgement, and until a vote cast
after the old host was certainly gone is acknowledged. A newcomer then reads the ledger: every
acknowledged vote must be there exactly once. The laptop's tab hosts again before the next run.

``losses.py`` explains ``--append``, ``--timeline`` and the baseline.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Awaitable, Callable

from shared.losses import Run, main, run_of, timeline, votes_while

from tests.e2e.classroom import APPS, Classroom, classroom
from tests.lan.browsers import Device


async def one_run(made: Classroom, mode: str, interval: int) -> Run:
    """One takeover, and what it did to the votes."""
    await made.restore()
    cleared = await made.script({"type": "clear"})
    assert cleared["replies"] == [{"cleared": True}]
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


@contextlib.asynccontextmanager
async def scene(options: argparse.Namespace) -> AsyncIterator[Callable[[], Awaitable[Run]]]:
    """One class, restored before each run."""
    async with classroom(APPS / "ledger") as made:
        yield lambda: one_run(made, options.mode, options.interval)


if __name__ == "__main__":
    Device.reports_network = False
    main("takeover", __doc__, scene, modes=("kill", "close", "hide"), interval=100)
