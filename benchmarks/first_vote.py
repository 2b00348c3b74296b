"""From the teacher's idea to the first vote, in a class that has joined.

The teacher presses one button for a quick poll, or types a question at five keys a second and
picks ready-made options. A phone votes as soon as it can. The clock stops when the teacher's page
has counted that vote. Time for thinking and pointing is not included.

Baseline: a vote in a poll that is open already.
"""

from __future__ import annotations

import argparse
import asyncio
import time
from typing import Any

from shared.results import finish, machine, summary

from tests.e2e.classroom import classroom

QUESTION = "Is Pluto a planet?"
KEY_MS = 200


async def measure(runs: int) -> tuple[dict[str, Any], bool]:
    before = machine()
    times: dict[str, list[float]] = {"quick_ms": [], "typed_ms": [], "baseline_vote_ms": []}
    async with classroom(phones=1) as made:
        teacher, phone = made.presenter, made.phone_tabs[0]
        for way in list(times) * runs:
            started = time.perf_counter()
            if way == "quick_ms":
                await teacher.get("quick").first.click()
            elif way == "typed_ms":
                await teacher.get("new-question").press_sequentially(QUESTION, delay=KEY_MS)
                await teacher.page.locator("#ready-made button").first.click()
                await teacher.get("create-poll").click()
            for tab in (phone, teacher):
                asked = "Quick poll" if way == "quick_ms" else QUESTION
                await tab.get("poll-question").get_by_text(asked).wait_for()
            option = "1" if way == "baseline_vote_ms" else "0"
            await phone.option(option).click()
            await teacher.tally(option, 1).wait_for()
            times[way].append(1000 * (time.perf_counter() - started))
        problems = made.problems()
    figures = {way: summary(values) for way, values in times.items()}
    return {"benchmark": "first_vote", **figures, "machine": before}, not problems


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    result, ok = asyncio.run(measure(parser.parse_args().runs))
    finish(result, ok=ok)
