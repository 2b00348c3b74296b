"""How long a whole class waits when every student taps an answer just as the laptop is lost.

The voting app runs with a laptop and so many phones' pages. The laptop's bridge and browser get
SIGKILL, or its link goes down. The time runs from the tap until the last page shows its receipt.
Then all tap another answer, and the laptop returns for the next run. Its count must have each tap
exactly once.

Until the last receipt it also measures the processor time of the new host's page and of the median
other page, and the bytes on their data channels. ``elections`` counts the terms and epochs that
began, and ``channels_lost`` how often a page gave up a channel to another phone.

All pages share this machine's cores, so the waits are those of very slow phones. A class's first
loss takes longest, since browsers then optimise the host's Python on those same cores.

Baseline: the same round with the laptop, just before each loss.
"""

from __future__ import annotations

import argparse
import asyncio
import statistics
from itertools import pairwise, product
from typing import Any

from shared.losses import kill_laptop
from shared.results import finish, machine, say, summary
from shared.voting_class import Round, VotingClass, start_class

from tests.lan.browsers import Device

YEAR = 200
"""Lessons in a year, each taught to two classes."""

EARLIER_QUESTIONS = 4
"""Asked before the first run. Pages open their sessions, and browsers optimise Python meanwhile."""

type Run = dict[str, float]
type Statuses = list[tuple[float, dict[str, Any]]]


async def lose_laptop(class_: VotingClass, fault: str, *, timeline: bool) -> Run:
    """Time a round with the laptop, one as it is lost, and one without it."""
    made = class_.made

    async def strike() -> None:
        if fault == "kill":
            await kill_laptop(made)
        else:
            made.bridge.host.link_down()

    await class_.ask()
    usual = await class_.tap()
    await class_.ask()
    await class_.restore()
    before = await class_.evaluate("ftweb.status()")
    lost = await class_.tap(strike)
    await asyncio.sleep(2)  # an election that follows the last receipt counts too
    seen: list[Statuses] = await class_.evaluate("seen")
    if timeline:
        say_timeline(seen, lost.tapped_at)
    if fault == "unplug":
        await kill_laptop(made)
        made.bridge.host.link_up()
    afterwards = await class_.tap()
    waits = {"usual_ms": usual.wait, "lost_ms": lost.wait, "afterwards_ms": afterwards.wait}
    return waits | count_changes(before, seen) | await describe_work(class_, lost)


def count_changes(before: list[dict[str, Any]], seen: list[Statuses]) -> Run:
    """Count the elections, and the channels that were lost besides those to the laptop."""
    terms = {(status["epoch"], status["term"]) for page in seen for _, status in page}
    terms -= {(status["epoch"], status["term"]) for status in before}
    lost = 0
    for first, page in zip(before, seen, strict=True):
        channels = [first["channels"], *(status["channels"] for _, status in page)]
        lost += max(0, sum(max(0, then - now) for then, now in pairwise(channels)) - 1)
    return {"elections": len(terms), "channels_lost": lost}


async def describe_work(class_: VotingClass, lost: Round) -> Run:
    """Return the processor time and the bytes of the new host, and of the median guest."""
    hosting = await class_.evaluate("ftweb.status().hosting")
    host = class_.pages[hosting.index(True)]
    work: Run = {}
    for name, values in (("processor_ms", lost.processor), ("bytes", lost.channel_bytes)):
        work[f"host_{name}"] = values[host]
        work[f"guest_{name}"] = statistics.median(values[one] for one in values if one is not host)
    return work


def say_timeline(seen: list[Statuses], tapped_at: float) -> None:
    """Print each change of each page's status."""
    lines = []
    for number, page in enumerate(seen):
        for (_, before), (moment, status) in pairwise([(0, {}), *page]):
            changed = [
                f"{key} {now!s:.12}" for key, now in status.items() if before.get(key) != now
            ]
            if changed:
                lines.append((moment - tapped_at, f"page {number}: {', '.join(changed)}"))
    for moment, text in sorted(lines):
        say(f"{moment:7.0f} ms  {text}")


async def measure(pages: int, lessons: int, options: argparse.Namespace) -> dict[str, Any]:
    """Lose one class's laptop again and again. Return the figures by fault, and the problems."""
    faults = ["kill"] * options.kills + ["unplug"] * options.unplugs
    runs: dict[str, list[Run]] = {fault: [] for fault in faults}
    problems: list[str] = []
    async with start_class(pages, lessons) as class_:
        await class_.restore()
        for _ in range(EARLIER_QUESTIONS):
            await class_.ask()
            await class_.tap()
        for fault in faults:
            run = await lose_laptop(class_, fault, timeline=options.timeline)
            say(f"{pages} pages, {lessons} lessons, {fault}: { {k: round(run[k]) for k in run} }")
            runs[fault].append(run)
            await class_.restore()
            problems += await class_.check_votes() + class_.made.problems()
    return {**{fault: summarise(each) for fault, each in runs.items()}, "problems": problems}


def summarise(runs: list[Run]) -> dict[str, Any]:
    figures: dict[str, Any] = {name: summary([run[name] for run in runs]) for name in runs[0]}
    return figures | {
        "ratio": round(figures["lost_ms"]["median"] / figures["usual_ms"]["median"], 1),
        "runs_with_one_election": sum(run["elections"] == 1 for run in runs),
    }


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--pages", type=int, nargs="+", default=[8, 16, 30], help="5 or more")
    parser.add_argument("--lessons", type=int, nargs="+", default=[0, YEAR])
    parser.add_argument("--kills", type=int, default=3, help="in each class")
    parser.add_argument("--unplugs", type=int, default=1, help="in each class")
    parser.add_argument("--timeline", action="store_true", help="print the pages' status changes")
    options = parser.parse_args()
    Device.reports_network = False
    where = machine()
    classes = {
        f"pages_{pages}_lessons_{lessons}": asyncio.run(measure(pages, lessons, options))
        for pages, lessons in product(options.pages, options.lessons)
    }
    result = {"benchmark": "whole_class", **classes, "machine": where}
    finish(result, ok=not any(one["problems"] for one in classes.values()))


if __name__ == "__main__":
    main()
