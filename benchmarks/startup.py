"""Starting: how long tabs with cold caches take until they can vote, and until they can host.

``--part class``: a new bridge and three idle browsers with new profiles, the laptop's and two
phones'. A page is opened as soon as the one before it has loaded, and the first votes at once.

- ``first_vote_ms``: until that vote is acknowledged.
- ``all_stand_by_ms``: until every tab is among the successors and knows the host.

Baselines, in alternating runs: the same without the memory snapshot, and the same three tabs with a
page that has no script (``plain_pages_ms``).

``--part replica``: one phone with a new profile opens the page while nothing else runs.

- ``boot_ms``: from the start of the node worker until Pyodide is loaded and the app is imported.
- ``ready_ms``: from the start of the navigation until ``ftweb.status().ready``.

Baseline, in alternating runs: a bridge with stock Pyodide, whose standard library and wheels are
source, as npm and PyPI have them.
"""

from __future__ import annotations

import argparse
import asyncio
import os
import shutil
import statistics
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from playwright.async_api import Playwright, async_playwright
from shared import ROOT
from shared.results import finish, machine, say, summary

from scripts import build_pyodide
from tests.e2e.classroom import APPS, VOTING, Bridge, Classroom, Tab, until
from tests.lan.browsers import PHONE, Device
from tests.lan.device import AnyDevice
from tests.lan.lan import Lan

VOTE = """async () => {
  while (!globalThis.connection) await new Promise((resolve) => setTimeout(resolve, 5));
  await connection.send({ type: "vote", n: 1 });
  return Date.now();
}"""
STANDS_BY = "s.ready && s.hostId && s.successors.includes(s.nodeId) && Date.now()"
READY = """() => new Promise((resolve) => {
  const look = () => {
    const s = globalThis.ftweb?.status?.();
    if (s?.ready && s.bootMilliseconds !== null) {
      resolve({ ready: performance.now(), boot: s.bootMilliseconds, secure: isSecureContext });
    } else setTimeout(look, 4);
  };
  look();
})"""


def copy_tree(folder: Path, *, without: str) -> Path:
    """Copy the package and ``static/dist``, except for a pattern. Return the new ``dist``."""
    shutil.copytree(ROOT / "ftweb", folder / "ftweb")
    dist = folder / "static" / "dist"
    shutil.copytree(ROOT / "static" / "dist", dist, ignore=shutil.ignore_patterns(without))
    return dist


def unexpected(device: AnyDevice, *, snapshot: bool) -> list[str]:
    """The pages' errors. A snapshot must be used if there is one; otherwise a 404 is expected."""
    if snapshot:
        return device.problems + [line for line in device.log if "Python does not start" in line]
    return [problem for problem in device.problems if "status of 404" not in problem]


def stock_tree(folder: Path) -> None:
    """Copy the package and ``static/dist``, but with stock Pyodide."""
    dist = copy_tree(folder, without="pyodide")
    build_pyodide.build_stock(dist / "pyodide")
    for name in ("modules.txt", "more_modules.txt"):
        shutil.copy(ROOT / "static" / "dist" / "pyodide" / name, dist / "pyodide")


@contextmanager
def python_path(folder: Path | None) -> Iterator[None]:
    """Programs started meanwhile import from that folder first."""
    if folder is not None:
        os.environ["PYTHONPATH"] = str(folder)
    try:
        yield
    finally:
        os.environ.pop("PYTHONPATH", None)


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


async def measure_class(runs: int) -> tuple[dict[str, Any], bool]:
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


async def boot(
    lan: Lan, playwright: Playwright, bridge: Bridge, *, snapshot: bool
) -> tuple[dict[str, Any], str]:
    """One newcomer: its times, and what went wrong in its page."""
    device = Device(lan.host("phone"), "phone", PHONE)
    await device.start(playwright)
    try:
        tab = Tab(device, await device.open(bridge.join_url))
        times: dict[str, Any] = await tab.page.evaluate(READY)
        return times, "; ".join(unexpected(device, snapshot=snapshot))
    finally:
        await device.stop()
        shutil.rmtree(device.profile, ignore_errors=True)


async def measure_replica(runs: int) -> tuple[dict[str, Any], bool]:
    before = machine()
    problems = []
    times: dict[str, list[dict[str, Any]]] = {"stock": [], "ftweb": []}
    with Lan() as lan:
        stock = lan.directory / "stock"
        stock_tree(stock)
        bridges = {}
        for name, folder in (("stock", stock), ("ftweb", None)):
            bridges[name] = Bridge(lan.host(f"laptop-{name}"), VOTING, options=["--no-mdns"])
            with python_path(folder):
                await bridges[name].start()
        async with async_playwright() as playwright:
            for number in range(runs + 1):
                for name, bridge in bridges.items():
                    got, problem = await boot(lan, playwright, bridge, snapshot=name == "ftweb")
                    if problem:
                        problems.append(problem)
                    if got["secure"]:
                        problems.append("The origin counts as secure: phones' origins do not.")
                    say(f"{number}/{runs} {name}: {got['boot']} ms")
                    if number > 0:  # the first fills the machine's file cache
                        times[name].append(got)
        for bridge in bridges.values():
            await bridge.stop()

    def figures(key: str) -> dict[str, Any]:
        values = {name: [got[key] for got in each] for name, each in times.items()}
        medians = {name: summary(each)["median"] for name, each in values.items()}
        return {
            **{name: summary(each) for name, each in values.items()},
            "ratio": round(medians["ftweb"] / medians["stock"], 3),
        }

    result = {
        "benchmark": "startup",
        "runs": runs,
        "boot_ms": figures("boot"),
        "ready_ms": figures("ready"),
        "page_problems": problems,
        "machine": before,
    }
    return result, not problems


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--part", choices=("class", "replica"), default="class")
    options = parser.parse_args()
    measure = measure_class if options.part == "class" else measure_replica
    result, ok = asyncio.run(measure(options.runs))
    finish(result, ok=ok)
