"""The presenter's archive, results and alerts, with a lecture hall's data."""

from __future__ import annotations

import asyncio
import hashlib
import io
import random
import re
import shutil
from pathlib import Path
from typing import Any

import openpyxl
import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, PROJECTOR, check_page
from tests.e2e.classroom import VOTING, Classroom, Tab, until
from tests.e2e.scenes import scene
from tests.examples.test_voting_pages import run

OPEN = """async () => {
    globalThis.connection = await (await import("/ftweb/client.js")).connect();
    await new Promise(resolve => connection.onState(resolve));
}"""

SEED = """async text => {
    const parts = JSON.parse(text.replaceAll("SEALED", await connection.seal("0100:salt")));
    for (const [part, content] of parts.entries())
        await connection.send({ type: "reopen_part", run_id: "r1", part, ...content });
    await connection.send({ type: "reopen_run", run_id: "r1", parts: parts.length });
}"""
"""Puts a made-up run in the place of an archived one, which is quicker than 4,000 votes."""
SPLIT = """import { splitIntoParts } from "./web/classes/reopen-parts";
    console.log(JSON.stringify(JSON.stringify(splitIntoParts(given))));"""


def lecture() -> dict[str, Any]:
    """400 students, ten quiz questions that were never revealed, and 300 questions of theirs."""
    rng = random.Random(1)
    devices = [hashlib.sha256(bytes(number)).hexdigest()[:32] for number in range(400)]
    closed = {"status": "closed", "shown": False, "named": True, "options": []}
    polls: dict[str, Any] = {}
    for number in range(10):
        ballots = {device: str(rng.randrange(4)) for device in devices}
        polls[f"q{number}"] = closed | {
            "kind": "single",
            "question": f"What is ${number} + x$?",
            "options": ["-3", "1/2", "3-4", "007"],
            "commitment": hashlib.sha256(b"0100:salt").hexdigest(),
            "_sealed": "SEALED",
            "counts": {option: [*ballots.values()].count(option) for option in "0123"},
            "voters": 400,
            "_of": ballots,
            "_left": {device: round(rng.random(), 3) for device in devices},
        }
    asked = {device: [f"Why is number {at} so?"] for at, device in enumerate(devices[:300])}
    polls["asked"] = closed | {"kind": "questions", "question": "Ask me", "named": False}
    polls["asked"] |= {"moderated": True, "counts": {}, "voters": 300, "_of": asked}
    polls["asked"]["_bytes"] = 250_000
    names = {"_of": {device: f"Student {at}" for at, device in enumerate(devices)}}
    about = {"id": "r1", "lesson_id": "l0", "title": "", "name": "7a", "date": 1_790_000_000}
    return about | {"order": list(polls), "polls": polls, "names": names}


@pytest.mark.release(part="apps")
@scene(VOTING, phones=0, fresh=True, spoils=True)
async def test_a_lecture_is_reviewed_archived_marked_and_reopened(
    classroom: Classroom, tmp_path: Path
) -> None:
    teacher = classroom.presenter
    await teacher.evaluate(OPEN)
    await teacher.get("quick").first.click()
    await teacher.get("end-class").click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("archive")).to_have_text("Archive (1)")
    await teacher.evaluate(SEED, run(tmp_path / "node", SPLIT, lecture()))
    await lists_and_alerts(classroom)
    await second_class(teacher)
    await mark(classroom, tmp_path)
    await reopen(teacher)
    assert classroom.problems() == []
    await without_its_file(classroom)


async def lists_and_alerts(made: Classroom) -> None:
    teacher = made.presenter
    await expect(teacher.get("remove-name")).to_have_count(400)
    await teacher.page.get_by_label("Find a name").fill("student 399")
    await teacher.get("remove-name").click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.page.get_by_text("Names: 399")).to_be_visible()
    await teacher.page.get_by_label("Find a name").fill("student 12")

    await teacher.send({"type": "keep_open", "poll_id": "asked"})
    await expect(teacher.get("warning")).to_contain_text("fill 83%")
    await teacher.get("review").get_by_text("0 of 300 shown").click()
    await teacher.page.get_by_label("Find an answer").fill("number 29")
    await teacher.get("approve-all").click()
    await expect(teacher.get("review")).to_contain_text("13 of 300 shown")

    await made.script({"type": "claim_name", "name": "student 399"})
    await expect(teacher.get("claim")).to_contain_text(re.compile("Student 399.*you removed"))
    await check_page(teacher.page, "voting-alerts", PROJECTOR)
    await teacher.get("full-screen").click()
    await expect(teacher.get("claim")).to_be_hidden()  # the class may be looking
    await teacher.get("claims").locator("summary").click()
    await teacher.get("allow-claim").click()
    await expect(teacher.get("claims")).to_be_hidden()
    await teacher.get("full-screen").click()
    await expect(teacher.page.get_by_text("Names: 400")).to_be_visible()


async def second_class(teacher: Tab) -> None:
    await teacher.get("start-class").click()
    chosen = teacher.get("code-choice").and_(teacher.page.locator(":checked"))
    for name, choice in (("", "same"), ("7A", "keep"), ("7b", "shut")):
        await teacher.get("class-name").fill(name)
        await expect(chosen).to_have_attribute("value", choice)
    await check_page(teacher.page, "voting-start-class", PROJECTOR)
    watch = """() => void (globalThis.atNewCode = new Promise(resolve => {
        const before = connection.joinCode;
        connection.onStatus(() => connection.joinCode !== before && resolve(connection.state));
    }))"""
    await teacher.evaluate(watch)
    await teacher.get("class-name").press("Enter")
    assert await teacher.evaluate("atNewCode.then(state => 'file' in state._archive.r1)")
    await expect(teacher.get("run-name")).to_have_value("7b")


async def mark(made: Classroom, tmp_path: Path) -> None:
    teacher = made.presenter
    await teacher.get("archive").click()
    await expect(teacher.get("archived-run")).to_contain_text("400 students · 11 questions")
    await check_page(teacher.page, "voting-archive", PROJECTOR)
    await teacher.get("archive-view").click()
    await expect(teacher.get("results").locator("[data-right]").first).to_contain_text("B · 1/2")
    await check_page(teacher.page, "voting-by-question", PHONE)
    await teacher.page.get_by_role("button", name="By student", exact=True).click()
    await expect(teacher.get("results").locator("tbody tr")).to_have_count(400)
    await teacher.page.keyboard.press("Escape")
    await teacher.page.set_viewport_size(PROJECTOR)

    session = await made.laptop.browser.new_browser_cdp_session()
    where = {"behavior": "allow", "downloadPath": str(tmp_path)}
    await session.send("Browser.setDownloadBehavior", where)
    await teacher.get("archive-xlsx").click()

    def saved() -> list[bytes]:
        files = tmp_path.glob("Untitled, 7a, 2026-09-2*.xlsx")
        return [content for path in files if (content := path.read_bytes())]

    await until(lambda: asyncio.to_thread(saved))
    questions, students, _ = openpyxl.load_workbook(io.BytesIO(saved()[0]))
    options = [(line[5], line[9]) for line in questions.values][1:5]
    assert options == [("-3", None), ("1/2", "yes"), ("3-4", None), ("007", None)]
    assert students.max_row == 401


async def reopen(teacher: Tab) -> None:
    """Only a run without a class is reopened. Any other gets a further sitting."""
    await teacher.send({"type": "rename_run", "run_id": "r1", "name": ""})
    await expect(teacher.get("archived-run").locator("h3")).not_to_contain_text("7a")
    await teacher.get("go-on-with").click()
    await teacher.get("confirm-delete").click()
    await teacher.until("connection.state.run.id === 'r1'")
    await expect(teacher.page.get_by_text("Names: 400")).to_be_visible()
    await expect(teacher.get("archive")).to_have_text("Archive (0)")


async def without_its_file(made: Classroom) -> None:
    teacher = made.presenter
    # Unchanged, the class would get the same file again, which this page has downloaded.
    await teacher.get("run-name").fill("7a, continued")
    await teacher.get("run-name").blur()
    await teacher.until("JSON.stringify(connection.state).includes('7a, continued')")
    # The button "End class" would show the results, and so download the new file too.
    await teacher.send({"type": "start_run", "lesson_id": "l0", "name": ""})
    await teacher.until("connection.state._archive.r1?.file")
    await asyncio.to_thread(shutil.rmtree, made.bridge.data / "files" / "chunks")
    await teacher.get("archive").click()
    await teacher.get("archive-csv").click()
    await expect(teacher.get("notice")).to_contain_text("missing or damaged")
    await teacher.get("delete-run").click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("archived-run")).to_have_count(0)
    await teacher.page.keyboard.press("Escape")
