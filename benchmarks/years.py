"""What years of lessons cost: 400 lessons with slides, pictures and two classes' results each.

``tests/examples/year.py`` makes the data, and a further handler loads it into a real bridge. Then a
phone joins and stands by, the presenter opens her page anew, and a class is taught. At the end the
laptop makes a backup, two more phones join, and the laptop dies.
The times are:

- ``page_ms``: from opening the presenter's page until it shows the lessons.
- ``standby_ms``: from opening a phone's page until it may take over.
- ``start_ms``: from starting a new class until it is ready. ``term.py`` times reading old lessons.
- ``ask_ms``, ``vote_ms``: from a request until its reply.
- ``page_ms_per_vote``: how long the presenter's page runs scripts for each vote.
- ``takeover_ms``: from killing the laptop's bridge and browser until a phone's vote is confirmed.
- ``backup_ms``: ``ftweb backup``.

Baseline: the same with 4 lessons.
"""

from __future__ import annotations

import argparse
import asyncio
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Awaitable
from pathlib import Path
from typing import Any

from shared.results import finish, machine, say
from shared.voting_year import CONNECT, LOADER, PATIENCE, load_lessons, send

from tests.e2e.classroom import Classroom, Tab, classroom, with_code
from tests.examples.year import VOTING

FEW = 4
VOTES = 60
MOST_GROWTH_PER_VOTE = 2


async def measure_ms(work: Awaitable[Any]) -> int:
    began = time.perf_counter()
    await work
    return round(1000 * (time.perf_counter() - began))


async def open_pages(made: Classroom) -> dict[str, int]:
    async def stand_by() -> None:
        tab = await made.open(made.phones[0])
        await tab.until("s.successors.includes(s.nodeId)", PATIENCE)

    async def present() -> None:
        await (await made.open(made.laptop)).get("today-lesson").wait_for(timeout=PATIENCE * 1000)

    await made.phones[0].start(made.playwright)
    times = {"standby_ms": await measure_ms(stand_by())}
    await made.close_tab(made.presenter)
    await made.host_tab(timeout=PATIENCE)
    times["page_ms"] = await measure_ms(present())
    await made.laptop_hosts(PATIENCE)
    return times


async def teach(made: Classroom) -> dict[str, float]:
    teacher, phone = made.presenter, made.tabs[made.phones[0].name]
    for tab in (teacher, phone):
        await tab.evaluate(CONNECT)

    async def start() -> None:
        await teacher.get("confirm-delete").click()
        await teacher.until("connection.state.lessons.laaabaaaa.names?._listed", PATIENCE)

    async def read_script_seconds() -> float:
        metrics = (await debugger.send("Performance.getMetrics"))["metrics"]
        return next(one["value"] for one in metrics if one["name"] == "ScriptDuration")

    await teacher.get("today-lesson").select_option("laaabaaaa")
    await teacher.get("start-class").click()
    await teacher.get("class-name").fill("9c")
    await teacher.page.locator('[data-testid="code-choice"][value="same"]').check()
    times: dict[str, float] = {"start_ms": await measure_ms(start())}
    await send(phone, "set_name", name="Student 0")
    times["ask_ms"] = await measure_ms(send(teacher, "open_poll", poll_id="paaabaaah"))
    debugger = await teacher.page.context.new_cdp_session(teacher.page)
    await debugger.send("Performance.enable", {"timeDomain": "threadTicks"})
    before, votes = await read_script_seconds(), []
    for number in range(VOTES):
        votes.append(await measure_ms(vote(phone, number)))
        await asyncio.sleep(0.06)  # or the page would get several votes as one change
    seconds = await read_script_seconds() - before
    times["page_ms_per_vote"] = round(1000 * seconds / VOTES, 1)
    return times | {"vote_ms": statistics.median(votes)}


async def vote(phone: Tab, number: int) -> None:
    await send(phone, "vote", poll_id="paaabaaah", choice=str(number % 4))


async def measure(app: Path, lessons: int) -> dict[str, Any]:
    async with classroom(app, phones=3) as made:
        got: dict[str, Any] = {}
        for tab in made.phone_tabs:
            await made.close_tab(tab)
            await tab.holder.stop()
        await made.close_tab(made.presenter)
        for step in (lambda made: load_lessons(made, lessons), open_pages, teach):
            got |= await step(made)
            say(f"{lessons} lessons: {got}")
        target, data = made.bridge.directory / "backup.zip", made.bridge.data
        backup = (sys.executable, "-m", "ftweb", "backup", target, "--data", data)
        got["backup_ms"] = await measure_ms(asyncio.to_thread(made.bridge.host.run, *backup))
        await made.restore()  # the class outlives the laptop only with further phones
        await made.settled(PATIENCE)
        await made.can_lose(2)
        phone = made.phone_tabs[0]
        await made.kill_browser(made.presenter)
        lost = asyncio.gather(made.bridge.stop(signal.SIGKILL), vote(phone, 1))
        return got | {"takeover_ms": await measure_ms(asyncio.wait_for(lost, PATIENCE))}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--lessons", type=int, default=400)
    result: dict[str, Any] = {"lessons": parser.parse_args().lessons, "machine": machine()}
    with tempfile.TemporaryDirectory() as folder:
        app = with_code(VOTING, LOADER, Path(folder))
        for name, lessons in (("many", result["lessons"]), ("few", FEW)):
            result[name] = asyncio.run(measure(app, lessons))
    many, few = (result[name]["page_ms_per_vote"] for name in ("many", "few"))
    finish(result, ok=many <= MOST_GROWTH_PER_VOTE * few)


if __name__ == "__main__":
    main()
