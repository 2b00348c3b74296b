"""How soon a class is one again when the laptop comes back during a lesson, in real browsers.

A laptop and four phones each vote twice a second, and the app continues without a quorum. For
twelve seconds the laptop is suspended, has no bridge or is cut off, or the access point is down.
With a late host it is cut off, and the hosting phone reaches it four seconds after the others.

The time runs from the return of the last link, or the start of the bridge, until all pages are at
the bridge in one epoch, and each has had an answer. A page that sees a vote of its own vanish fails
the run.

Baseline: the same measure when nothing was away.
"""

from __future__ import annotations

import argparse
import asyncio
from typing import Any

from shared.results import finish, machine, say, summary

from tests.e2e.classroom import APPS, classroom
from tests.e2e.returning import SCENES, play
from tests.e2e.sleeping import awake
from tests.lan.browsers import Device


async def measure(scenes: list[str], runs: int, away: float) -> dict[str, Any]:
    Device.reports_network = False
    before, vanished = machine(), 0
    waits: dict[str, list[float]] = {scene: [] for scene in scenes}
    async with classroom(APPS / "ledger", phones=4) as made:
        for scene in scenes * runs:
            await awake(made)
            reunion = await play(made, scene, away=away)
            say(f"{scene}: {reunion.milliseconds:.0f} ms, {reunion.vanished} votes vanished")
            waits[scene].append(reunion.milliseconds)
            vanished += reunion.vanished
    figures = {scene: summary(each) for scene, each in waits.items()}
    return {"benchmark": "returning", "wait_ms": figures, "vanished": vanished, "machine": before}


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--scenes", nargs="+", choices=SCENES, default=list(SCENES))
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--away", type=float, default=12.0, metavar="SECONDS")
    options = parser.parse_args()
    result = asyncio.run(measure(options.scenes, options.runs, options.away))
    finish(result, ok=not result["vanished"])
