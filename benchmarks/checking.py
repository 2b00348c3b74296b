"""Checking: what it costs a class that the laptop runs every request again.

Two laptops on LANs of their own run the voting app, one with ``audit=True`` and one without. At
each the laptop's tab hosts, and a phone stands by. They take turns under the same load: 50 clients
that each keep four votes in flight, then one client that votes alone. Each ratio is the median over
the pairs of runs. After each run the checking laptop must call the lesson checked, and the time
until it does is reported too.

Baseline: the laptop without checking.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import dataclasses
import shutil
import statistics
import tempfile
import time
from pathlib import Path
from typing import Any

import throughput
from playwright.async_api import async_playwright
from shared.results import finish, machine
from shared.verdicts import read_verdicts
from throughput import Figures, Load

from tests.e2e.classroom import VOTING, Classroom
from tests.lan.browsers import Device
from tests.lan.lock import only_class
from tests.lan.one_machine import make_lan

LOADS = {"loaded": Load(clients=50, depth=4, votes=60), "alone": throughput.ALONE}
QUESTION = {"type": "create_poll", "kind": "single", "question": "?", "options": ["a", "b"]}

SETTLE_SECONDS = 1.5
"""Longer than the pause between two rounds of the auditor."""


def copy_without_checking(folder: Path) -> Path:
    """Return a copy of the voting app that does not ask for it."""
    ignored = shutil.ignore_patterns("web", "__pycache__")
    app = Path(shutil.copytree(VOTING, folder / "voting", ignore=ignored))
    text = (initial := app / "initial.py").read_text(encoding="utf-8")
    assert "audit=True" in text
    initial.write_text(text.replace("audit=True", "audit=False"), encoding="utf-8")
    return app


async def vote(made: Classroom, load: Load) -> Figures:
    """Ask a question in a new class, and let the clients vote."""
    start = {"type": "start_run", "lesson_id": "l0"}
    asked = (await made.script(start, QUESTION, presenter=True))["replies"][-1]
    await asyncio.sleep(SETTLE_SECONDS)
    bridge, load = made.bridge, dataclasses.replace(load, poll_id=asked["poll_id"])
    address, token = f"{bridge.host.address}:{bridge.port}", bridge.info["join_token"]
    return await throughput.run(made, load, {}, address=address, token=token)


async def await_verdicts(made: Classroom) -> float:
    """Return the seconds until the laptop has checked the last vote, and found nothing wrong."""
    began, verdicts = time.perf_counter(), {"pending"}
    while "pending" in verdicts:
        verdicts = await read_verdicts(made.bridge)
    assert verdicts == {"checked"}, verdicts
    return time.perf_counter() - began


async def compare(checking: Classroom, plain: Classroom, load: Load, runs: int) -> dict[str, Any]:
    ours, theirs = [], []
    for number in range(runs):
        for made in (checking, plain) if number % 2 else (plain, checking):
            figures = await vote(made, load)
            if made is checking:
                ours.append(figures | {"lag_seconds": await await_verdicts(made)})
            else:
                theirs.append(figures)
    pairs = list(zip(ours, theirs, strict=True))
    ratios = {
        name: round(statistics.median(one[name] / other[name] for one, other in pairs), 3)
        for name in ("votes_a_second", "vote_ms")
    }
    return {**throughput.medians(ours), "baseline": throughput.medians(theirs), "ratio": ratios}


async def measure(runs: int) -> dict[str, Any]:
    result: dict[str, Any] = {"benchmark": "checking", "machine": machine(), "runs": runs}
    async with contextlib.AsyncExitStack() as stack:
        stack.enter_context(only_class())
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        playwright, classes = await stack.enter_async_context(async_playwright()), []
        for app in (VOTING, copy_without_checking(folder)):
            made = Classroom(stack.enter_context(make_lan()), playwright, app, phones=1)
            classes.append(await stack.enter_async_context(made))
            await made.can_lose(1)
        checking, plain = classes
        for name, load in LOADS.items():
            result[name] = await compare(checking, plain, load, runs)
        return {**result, "page_problems": checking.problems() + plain.problems()}


if __name__ == "__main__":
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=15, help="pairs of runs for each load")
    found = asyncio.run(measure(parser.parse_args().runs))
    finish(found, ok=not found["page_problems"])
