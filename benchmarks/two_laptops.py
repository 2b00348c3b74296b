"""How long it takes to add 200 lessons with their results from another laptop's backup.

``tests/examples/year.py`` makes the lessons: each has ten quiz questions, twenty slides, five
files, and the results of two classes of thirty. An empty installation with other keys gets the
backup in Chromium. The time runs from choosing the file until all is added, and so includes
reading, comparing, sealing anew and uploading. Then the backup is chosen again, and must offer
nothing.

Baseline: a backup with 20 such lessons.
"""

from __future__ import annotations

import argparse
import asyncio
import re
import statistics
import tempfile
import time
from pathlib import Path
from typing import Any

from playwright.async_api import Browser, expect
from shared.results import finish, machine, say

from ftweb.app import Machine, load_app
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.replica.bootstrap import make_app_identity
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.rejoin.genesis import build_epoch
from tests.e2e.test_voting_term import Term, laptop
from tests.examples.year import CLASSES, QUESTIONS, VOTING, Teacher
from tests.lan.diagnosis import chromium

LESSONS = {"few": 20, "many": 200}
MOST_GROWTH = 12
PATIENCE_MS = 1_800_000

COUNT = """async () => {
    const connection = await (await import("/ftweb/client.js")).connect();
    const state = await new Promise(resolve => connection.onState(resolve));
    return [state.lessons, state._archive].map(all => Object.keys(all).length);
}"""


async def make_backup(folder: Path, lessons: int) -> Path:
    bridge = laptop(folder / "home")
    await bridge.start()
    await (await bridge.tab(load_app(VOTING), bridge.prover(presenter=True))).hosts()
    await bridge.stop()
    return await asyncio.to_thread(fill_and_back_up, bridge.config, lessons, folder / "home.zip")


def fill_and_back_up(config: Any, lessons: int, target: Path) -> Path:
    teacher = Teacher(config.identity.presenter_token)
    state = teacher.build_state(lessons)
    teacher.write_files(config.data_dir / "files")

    def fill(replica: Machine) -> None:
        replica.state = state

    with SqliteStorage(config.data_dir / DATABASE_FILE) as storage:
        saved, identity = storage.load(), make_app_identity(config, "")
        assert saved is not None
        place = {"epoch": saved.epoch + 1, "node_id": "a" * 32, "at": None, "upgrade": fill}
        storage.save(build_epoch(saved, identity, **place))  # type: ignore[arg-type]
        storage.copy_to(copy := target.with_suffix(".sqlite3"))
        saves = storage.saves
    return write_backup(target, config.data_dir, database=copy, saves=saves, shared=True).path


async def measure(browser: Browser, backup: Path, lessons: int, data: Path) -> dict[str, float]:
    school = Term(browser, laptop(data))
    await school.next_week()

    async def reach(step: str) -> float:
        dialog = school.get("add-dialog")
        ends = re.compile(f"{step}|stopped|refused")
        await expect(dialog).to_have_attribute("data-step", ends, timeout=PATIENCE_MS)
        assert await dialog.get_attribute("data-step") == step, await dialog.inner_text()
        return time.perf_counter()

    try:
        await school.press("to-results")
        began = time.perf_counter()
        await school.get("add-files").first.set_input_files(backup)
        compared = await reach("choosing")
        await school.press("add-ticked")
        added = await reach("added")
        await expect(school.get("add-problems")).to_have_count(0)
        await school.press("leave-adding")
        await school.get("add-files").first.set_input_files(backup)
        await expect(school.get("add-said")).to_contain_text("nothing new", timeout=PATIENCE_MS)
        repeated = time.perf_counter()
        await school.press("leave-adding", "view-term")
        await school.get("classes").select_option(CLASSES[0])
        say(f"{lessons} lessons: added in {added - began:.1f} s")
        row = school.teacher.locator(".term tbody tr", has_text="Student 5")
        await expect(row).to_be_visible(timeout=PATIENCE_MS)
        await expect(row).to_contain_text(f"{lessons * QUESTIONS:,}/{lessons * QUESTIONS:,}")
        assert await school.teacher.evaluate(COUNT) == [lessons + 1, lessons * len(CLASSES)]
        assert school.errors == []
    finally:
        await school.teacher.context.close()
        await school.bridge.stop()
    spans = {"compare": compared - began, "all": added - began, "again": repeated - added}
    say(f"{lessons} lessons: {spans}")
    return spans


async def run(runs: int, folder: Path) -> dict[str, Any]:
    before = machine()
    backups = {name: await make_backup(folder / name, count) for name, count in LESSONS.items()}
    got: dict[str, list[dict[str, float]]] = {name: [] for name in LESSONS}
    async with chromium() as browser:
        for number, name in enumerate([*LESSONS] * runs):
            data = folder / f"school-{number}"
            got[name].append(await measure(browser, backups[name], LESSONS[name], data))
    seconds = {
        name: {span: round(statistics.median(one[span] for one in all_), 1) for span in all_[0]}
        for name, all_ in got.items()
    }
    growth = round(seconds["many"]["all"] / seconds["few"]["all"], 1)
    return {"machine": before, "runs": runs, "median_seconds": seconds, "growth": growth}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=1)
    with tempfile.TemporaryDirectory() as folder:
        result = asyncio.run(run(parser.parse_args().runs, Path(folder)))
    finish(result, ok=result["growth"] <= MOST_GROWTH)


if __name__ == "__main__":
    main()
