"""How long the table for a term takes to open: 30 lessons of 400 students, with ten questions each.

The voting app's handlers make one lesson, which a bridge on loopback archives 33 times, for two
classes. In each run a new Chromium profile opens the presenter's page and picks a class. The time
runs until the table is drawn, and includes downloading and unsealing the files. A timer in the page
notes its longest pause meanwhile.

Baseline: a class with 3 such lessons.
"""

from __future__ import annotations

import argparse
import asyncio
import hashlib
import statistics
import tempfile
from pathlib import Path
from typing import Any

from playwright.async_api import Browser, expect
from shared.results import finish, machine, say

import ftweb
from ftweb.app.api.loader import load_app
from ftweb.testing import play
from tests.bridge.conftest import Bridge
from tests.e2e.classroom import VOTING
from tests.e2e.test_voting_term import laptop
from tests.examples.test_voting_pages import run as under_node
from tests.lan.diagnosis import chromium

LESSONS = {"few": 3, "many": 30}
STUDENTS, QUESTIONS = 400, 10
MOST_GROWTH = 12
KEY = "0100:salt"

SPLIT = """import { splitIntoParts } from "./web/classes/reopen-parts";
    console.log(JSON.stringify(splitIntoParts(given)));"""
OPEN = """async name => {
    const find = handle => document.querySelector(`[data-testid="${handle}"]`);
    const [start, steps] = [performance.now(), new Set()];
    let [pause, tick] = [0, start];
    const timer = setInterval(() => {
        pause = Math.max(pause, performance.now() - tick);
        tick = performance.now();
        if (find("loading")) steps.add(find("loading").value);
    }, 10);
    find("classes").value = name;
    find("classes").dispatchEvent(new Event("change"));
    while (!find("term-table")) await new Promise(requestAnimationFrame);
    await new Promise(requestAnimationFrame);
    const ms = performance.now() - start;
    await new Promise(resolve => setTimeout(resolve, 30));
    clearInterval(timer);
    return { ms, pause, steps: steps.size };
}"""


def one_lesson() -> Any:
    """Student 0 has every answer right."""
    key = {"sealed": "", "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
    question = {"kind": "single", "question": "Why?", "options": [*"abcd"], "seconds": 3600}
    with play(VOTING) as room:
        teacher = room.join("teacher", presenter=True)
        teacher.send({"type": "put_students", "run": "r1", "changes": {}, "edits": 0})
        phones = [room.join(str(number)) for number in range(STUDENTS)]
        for number, phone in enumerate(phones):
            phone.send({"type": "set_name", "name": f"Student {number}"})
        for _ in range(QUESTIONS):
            poll = teacher.send({"type": "create_poll", **question, "key": key})
            for number, phone in enumerate(phones):
                phone.send({"type": "vote", **poll, "choice": str((number + 1) % 4)})
            teacher.send({"type": "reveal", **poll, "key": KEY})
        teacher.send({"type": "start_run", "lesson_id": "l0"})
        return room.archived["r1"]


async def archive(bridge: Bridge, lesson: Any, folder: Path) -> None:
    """Reopens a copy of the lesson in the place of each of many short runs."""
    del lesson["names"]["_listed"]
    parts = under_node(folder, SPLIT, lesson)
    token = bridge.config.identity.presenter_token
    async with ftweb.connect(bridge.origin, presenter_token=token) as teacher:

        async def do(type_: str, **members: Any) -> None:
            await teacher.send({"type": type_, **members})

        for day, name in enumerate(one for one, count in LESSONS.items() for _ in range(count)):
            tag = "".join(chr(97 + int(digit)) for digit in f"{day:08}")
            await do("start_run", lesson_id="l0", tag=tag)
            await do("quick_poll", kind="rating", question="?")
            await do("start_run", lesson_id="l0")
            own = {"id": f"r{tag}", "name": name, "date": lesson["date"] - day * 86_400}
            for number, part in enumerate([*parts, {"path": [], "value": own}]):
                await do("reopen_part", run_id=own["id"], part=number, **part)
            await do("reopen_run", run_id=own["id"], parts=len(parts) + 1)
            await do("put_students", run=own["id"], changes={}, edits=0)
            await do("start_run", lesson_id="l0", name="another")
            await teacher.wait_for(
                lambda state: all("file" in item for item in state["_archive"].values()), 60
            )


async def measure(browser: Browser, url: str, name: str) -> Any:
    page = await browser.new_page()
    await page.goto(url)
    await page.wait_for_function("() => globalThis.ftweb?.status().ready")
    await page.get_by_test_id("view-term").click()
    await expect(page.get_by_test_id("classes")).to_be_visible()
    got = await page.evaluate(OPEN, name)
    most = QUESTIONS * LESSONS[name]
    await expect(page.locator(".term tbody tr").first).to_contain_text(f"{most}/{most}")
    await page.close()
    say(f"{LESSONS[name]} lessons: {got}")
    return got


async def run(lesson: Any, runs: int, folder: Path) -> dict[str, Any]:
    before, bridge = machine(), laptop(folder / "data")
    got: dict[str, list[Any]] = {name: [] for name in LESSONS}
    await bridge.start()
    try:
        assert bridge.started is not None
        await (await bridge.tab(load_app(VOTING), bridge.prover(presenter=True))).hosts()
        await archive(bridge, lesson, folder / "node")
        async with chromium() as browser:
            for name in [*LESSONS] * runs:
                got[name].append(await measure(browser, bridge.started.presenter_url, name))
    finally:
        await bridge.stop()
    times = {name: round(statistics.median(one["ms"] for one in got[name])) for name in got}
    return {
        "machine": before,
        "runs": runs,
        "median_ms": times,
        "growth": round(times["many"] / times["few"], 1),
        "longest_pause_ms": round(max(one["pause"] for one in got["many"])),
        "progress_steps": min(one["steps"] for one in got["many"]),
    }


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=5)
    runs = parser.parse_args().runs
    with tempfile.TemporaryDirectory() as folder:
        result = asyncio.run(run(one_lesson(), runs, Path(folder)))
    finish(result, ok=result["growth"] <= MOST_GROWTH and result["progress_steps"] > 1)


if __name__ == "__main__":
    main()
