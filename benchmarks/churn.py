"""Churn: a page comes or goes every ten seconds for an hour. Does memory grow?

The laptop's tab and a phone stay, and vote every second. Each visitor is a new device that loads
Python, becomes a member, votes and leaves. Memory is the anonymous resident memory of the bridge,
and of the largest renderer in each browser that stays. No garbage collection is forced.

The hour begins after a warm-up with the same churn, in which the log fills and Chromium compiles
the hot code. Growth compares the medians of the last five minutes of the warm-up and of the hour.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import statistics
import time

import psutil  # type: ignore[import-untyped]  # it ships no types
from shared.figures import Figure, Measurements
from shared.results import finish, machine

from tests.e2e.classroom import APPS, Classroom, classroom
from tests.e2e.rooms import Room
from tests.lan.browsers import Device

FIGURES = {
    "memory": Figure("Memory while pages come and go", "MB", x="minutes", plot="lines"),
    "growth": Figure("Growth of memory in the hour after the warm-up", "%"),
}

STEP_SECONDS = 10
WINDOW_MINUTES = 5
VOTE = "setInterval(() => connection.send({type: 'ballot', choice: Date.now()}), 1000)"


def megabytes(process: psutil.Process) -> float:
    info = process.memory_info()
    return float(info.rss - info.shared) / 1e6


def memory(made: Classroom) -> dict[str, float]:
    """The current memory use of the bridge and the two tabs, in MB."""
    assert made.bridge.process is not None
    found = {"bridge": megabytes(psutil.Process(made.bridge.process.pid))}
    for name, device in (("hosting tab", made.laptop), ("standby tab", made.phones[0])):
        assert device.process is not None
        for child in psutil.Process(device.process.pid).children(recursive=True):
            with contextlib.suppress(psutil.NoSuchProcess):
                if "--type=renderer" in " ".join(child.cmdline()):
                    found[name] = max(found.get(name, 0.0), megabytes(child))
    return found


async def measure(warm_up: int, minutes: int) -> None:
    before, figures = machine(), Measurements()
    async with classroom(APPS / "ledger", phones=1) as made:
        for tab in made.tabs.values():
            await tab.evaluate(VOTE)
        room = Room(made, "visitors")
        await room.start()
        began, visitors = time.monotonic(), 0
        for second in range(0, (warm_up + minutes) * 60, STEP_SECONDS):
            await asyncio.sleep(began + second - time.monotonic())
            window_ends = (second // 60 // WINDOW_MINUTES + 1) * WINDOW_MINUTES
            for name, held in memory(made).items():
                figures.add("memory", name, window_ends, round(held, 1))
            if room.tabs:
                await room.tabs.pop().page.context.close()
            else:
                visitor = await room.open()
                await visitor.until("window.connection")
                await visitor.send({"type": "ballot", "choice": "A"})
                visitors += 1
        ballots = len((await made.script())["state"]["ballots"])
        problems = made.problems() + room.device.problems
        if ballots != visitors + 2:
            problems.append(f"{visitors + 2} devices voted, but {ballots} ballots were counted")
        await room.device.stop()
    for name, held_by in figures["memory"].items():
        first, last = (statistics.median(held_by[str(end)]) for end in (warm_up, warm_up + minutes))
        figures.add("growth", "ftweb", name, 100 * (last / first - 1))
    finish(
        {"benchmark": "churn", "figures": figures, "problems": problems, "machine": before},
        ok=not problems,
    )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    windows = range(WINDOW_MINUTES, 24 * 60, WINDOW_MINUTES)
    parser.add_argument("--warm-up", type=int, default=20, choices=windows, metavar="MINUTES")
    parser.add_argument("--minutes", type=int, default=60, choices=windows, metavar="MINUTES")
    options = parser.parse_args()
    Device.reports_network = False
    asyncio.run(measure(options.warm_up, options.minutes))
