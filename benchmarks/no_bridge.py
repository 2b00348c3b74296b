"""No bridge left: how long phones wait when the laptop fails with its bridge and hosting tab.

Three phones each cast a numbered vote every 100 ms (``--interval``). There is no second bridge. In
each run the laptop's bridge and browser get SIGKILL (``--mode kill``), or its link silently goes
down (``--mode cut``). The phones elect a host over data channels. The clock stops at the first
acknowledgement of a vote cast after the fault. Nobody new can join, so a phone reads the ledger:
every acknowledged vote must be there exactly once. The laptop restarts for the next run.

``losses.py`` explains ``--append``, ``--timeline`` and the baseline.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Awaitable, Callable

from shared.losses import Run, kill_laptop, main, run_of, timeline, votes_while

from tests.e2e.classroom import APPS, Classroom, classroom


async def one_run(made: Classroom, mode: str, interval: int) -> Run:
    """Lose the laptop once and record what happens to the votes."""
    await made.restore()
    await asyncio.gather(*(tab.until("s.channels === 3") for tab in made.tabs.values()))
    await made.script({"type": "clear"})
    phones = made.phone_tabs

    async def lose() -> float:
        if mode == "kill":
            return await kill_laptop(made)
        gone = time.time() * 1000
        made.laptop.host.link_down()
        return gone

    outcome, gone = await votes_while(made, lose, interval=interval, reader=phones[0])
    seen = await timeline(phones, gone)
    if mode == "cut":
        made.bridge.kill()
        await made.kill_browser(made.presenter)
        made.laptop.host.link_up()
    firsts = [first - gone for first in outcome.firsts_sent_after(gone)]
    times = {"first_acknowledged_vote": min(firsts), "every_phone_served": max(firsts)}
    return {**run_of(outcome, gone, times, made.problems()), "timeline": seen}


@contextlib.asynccontextmanager
async def scene(options: argparse.Namespace) -> AsyncIterator[Callable[[], Awaitable[Run]]]:
    """One class, restored before each run."""
    async with classroom(APPS / "ledger") as made:
        yield lambda: one_run(made, options.mode, options.interval)


if __name__ == "__main__":
    main("no_bridge", __doc__, scene, modes=("kill", "cut"), interval=100)
