"""Bridge lost: the laptop fails with its bridge and hosting tab, and a second bridge remains.

Three phones, all connected to the first laptop, cast a numbered vote every 100 ms. Each run starts
a new class. Then the bridge and browser get SIGKILL (``--mode kill``), or the laptop's link goes
down and frames silently vanish (``--mode down``). The clock runs until each phone has an
acknowledgement for a vote cast after the fault. That includes finding the other bridge and electing
a host. A newcomer then reads the ledger at the second bridge.

``losses.py`` explains ``--append``, ``--timeline`` and the baseline.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import statistics
import time
from collections.abc import AsyncIterator, Awaitable, Callable

from shared.losses import Run, kill_laptop, main, run_of, timeline, votes_while

from tests.e2e.classroom import APPS, two_laptops


async def one_run(mode: str, interval: int) -> Run:
    """One loss, and what it did to the votes."""
    async with two_laptops(APPS / "ledger") as (made, second):
        await asyncio.sleep(2)  # let the new browsers settle
        phones = made.phone_tabs

        async def lose() -> float:
            if mode == "kill":
                gone = await kill_laptop(made)
            else:
                gone = time.time() * 1000
                made.bridge.host.link_down()
                del made.tabs["laptop"]
            made.bridge = second
            return gone

        outcome, gone = await votes_while(made, lose, interval=interval)
        firsts = [first - gone for first in outcome.firsts_sent_after(gone)]
        times = {
            "first_acknowledged_vote": min(firsts),
            "a_phones_first": statistics.median(firsts),
            "every_phone_served": max(firsts),
        }
        run = run_of(outcome, gone, times, made.problems())
        return {**run, "timeline": await timeline(phones, gone)}


@contextlib.asynccontextmanager
async def scene(options: argparse.Namespace) -> AsyncIterator[Callable[[], Awaitable[Run]]]:
    """The laptop never returns, so each run starts a new class."""
    yield lambda: one_run(options.mode, options.interval)


if __name__ == "__main__":
    main("bridge_lost", __doc__, scene, modes=("kill", "down"), interval=100)
