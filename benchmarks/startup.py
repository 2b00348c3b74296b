"""Starting: three tabs are opened one after another with cold caches, until all stand by.

Each run has a new bridge and three browsers with new profiles: the laptop's and two phones'. The
browsers are running and idle when the clock starts. A page is opened as soon as the one before it
has loaded. The first page votes as soon as it can.

- ``first_vote_ms``: until that vote is acknowledged.
- ``all_stand_by_ms``: until every tab is among the successors and knows the host.
- ``boot_ms``: from the start of each node worker until its node is up.

Baselines, in alternating runs: the same without the memory snapshot, and the same three tabs with a
page that has no script (``plain_pages_ms``).
"""

from __future__ import annotations

import argparse
import asyncio
import statistics
import time
from collections import defaultdict
from pathlib import Path
from typing import Any

from playwright.async_api import Playwright, async_playwright
from pyodide_boot import copy_tree, python_path, unexpected
from shared.results import finish, machine, say, summary

from tests.e2e.classroom import APPS, Classroom, Tab, until
from tests.lan.browsers import Device
from tests.lan.lan import Lan

VOTE = """async () => {
  while (!globalThis.connection) await new Promise((resolve) => setTimeout(resolve, 5));
  await connection.send({ type: "vote", n: 1 });
  return Date.now();
}"""
STANDS_BY = "s.ready && s.hostId && s.successors.includes(s.nodeId) && Date.now()"


async def calm(devices: list[Device]) -> None:
    """Wait until the browsers have finished their own start: they use under a tenth of a core."""
    groups = {str(device.process.pid) for device in devices if device.process}

    def ticks() -> int:
        total = 0
        for path in Path("/proc").glob("[0-9]*/stat"):
            try:
                fields = path.read_text().rpartition(")")[2].split()
            except OSError:
                continue
            if fields[2] in groups:
                total += int(fields[11]) + int(fields[12])
        return total

    async def idle() -> bool:
        before = ticks()
        await asyncio.sleep(0.3)
        return ticks() - before < 3

    await until(idle, pause=0)


async def run(made: Classroom) -> dict[str, float]:
    """The times of one class."""
    devices = [made.laptop, *made.phones]
    await asyncio.gather(made.bridge.start(), *(one.start(made.playwright) for one in devices))
    tabs = [Tab(device, device.context.pages[0]) for device in devices]
    await calm(devices)
    started = time.time() * 1000
    for tab in tabs:
        await tab.page.goto(f"http://{made.bridge.host.address}:{made.bridge.port}/favicon.ico")
    plain = time.time() * 1000 - started
    await calm(devices)

    started = time.time() * 1000
    await tabs[0].page.goto(made.bridge.presenter_url)
    vote = asyncio.create_task(tabs[0].evaluate(VOTE))
    for tab in tabs[1:]:
        await tab.page.goto(made.bridge.join_url)
    ready = await asyncio.gather(*(tab.until(STANDS_BY, 60) for tab in tabs))
    return {
        "first_vote_ms": await vote - started,
        "all_stand_by_ms": max(ready) - started,
        "boot_ms": statistics.median([(await tab.status())["bootMilliseconds"] for tab in tabs]),
        "plain_pages_ms": plain,
    }


async def checked_run(playwright: Playwright, snapshot: bool) -> tuple[dict[str, float], list[str]]:
    """One class on a LAN of its own: its times, and what went wrong."""
    with Lan() as lan:
        tree = lan.directory / "tree"
        copy_tree(tree, without="" if snapshot else "snapshot*")
        made = Classroom(lan, playwright, APPS / "ledger", phones=2, options=["--no-mdns"])
        try:
            with python_path(tree):
                times = await run(made)
            counted = (await made.script())["state"]["counted"]
        finally:
            await made.close()
    problems = [one for device in made.devices for one in unexpected(device, snapshot=snapshot)]
    if list(counted.values()) != [{"1": 1}]:
        problems.append(f"One vote was cast, and these were counted: {counted}")
    return times, problems


async def measure(runs: int) -> tuple[dict[str, Any], bool]:
    result: dict[str, Any] = {"benchmark": "startup", "machine": machine(), "problems": []}
    values: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    async with async_playwright() as playwright:
        for way in ("snapshot", "normal_boot") * runs:
            times, problems = await checked_run(playwright, way == "snapshot")
            say(f"{way}: { {name: round(value) for name, value in times.items()} }")
            result["problems"] += problems
            for name, value in times.items():
                values[name][way].append(value)
    for name, ways in values.items():
        ratio = statistics.median(ways["snapshot"]) / statistics.median(ways["normal_boot"])
        result[name] = {way: summary(each) for way, each in ways.items()} | {
            "ratio": round(ratio, 2)
        }
    return result, not result["problems"]


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=5)
    result, ok = asyncio.run(measure(parser.parse_args().runs))
    finish(result, ok=ok)
