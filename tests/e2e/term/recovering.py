"""The teacher recovers from faults. These steps restart the laptop, so they come last."""

import asyncio
import dataclasses
import io
import re
import shutil
import time
import zipfile

from playwright.async_api import expect

from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.rejoin.set_aside import OwnWork
from tests.e2e.term.school import CONNECTION
from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_stage import (
    KEY,
    PLANETS,
    vote,
)

MISSING_FILE = re.compile(r"status of 404 .*/ftweb/files/")
OWE_A_CODE = """sessionStorage["voting.code"] =
    JSON.stringify({ keep: true, after: c.state.run.id, since: 0 })"""
"""What the page stores while a new code waits for a class that does not reach the archive."""

chapter = Chapter()


async def teach_class(school):
    """Have Nia answer, and Olaf and Pia only come. Return the votes that these two might sign."""
    poll_id = school.notes["poll"]
    await school.start_class("5a")
    await school.do("open_poll", poll_id=poll_id)
    await school.join("Nia", {poll_id: "1"})
    message = vote(poll_id, "1") | {"run": await school.read("c.state.run.id")}
    in_time, pia = sign_request(await school.join("Olaf"), message), await school.join("Pia")
    shown = {"kind": "single", "question": "Which is the Morning Star?", "options": PLANETS}
    reworded = sign_request(pia, message | {"version": shown})
    await school.do("reveal", poll_id=poll_id, key=KEY)
    school.notes["late run"] = await school.end_class()
    after_reveal = sign_request(pia, message, 2)
    return {"Olaf": in_time, "Pia": after_reveal, "reworded": reworded}


def sign_request(client, message, count=1):
    serial = client.serial + count
    return Replayable(
        client_id=client.source.client_id,
        session=client.session,
        serial=serial,
        request=message,
        proof=client.signed(serial, message).proof,
        reply={"choice": message["choice"]},
        at=int(time.time() * 1000),
    )


async def hand_in_late(school, which, line):
    """Restart with a student's vote set aside. test_late_votes.py has real phones bring some."""
    await school.switch_off()
    data_dir = school.bridge.config.data_dir
    with SqliteStorage(data_dir / DATABASE_FILE) as storage:
        FolderKeeper(storage, data_dir).set_aside_requests("changed", [school.notes["late"][which]])
    await school.switch_on()
    await expect(school.get("late-phone")).to_have_text([line])


def save_merged_class(data_dir):
    """Set data aside that a merge has brought in since, so the page must not offer it."""
    with SqliteStorage(data_dir / DATABASE_FILE) as storage:
        keeper = FolderKeeper(storage, data_dir)
        keeper.set_aside(OwnWork(changes=1, after=0, last=0), replayed=False)
        (folder,) = (folder for folder, one in keeper.records.items() if one.kind == "data")
        keeper.mark_merged(folder)


async def expect_marks(school, *marks):
    await school.show_class("view-term", "5a")
    await expect(school.get("term-table").locator("td:nth-of-type(2)")).to_have_text(marks)


@chapter.add_step
async def change_an_overdue_code(school):
    get = school.get
    code = await school.read("c.joinCode")
    await school.page.evaluate(OWE_A_CODE)
    await school.reload()
    assert await school.read("c.joinCode") == code
    await school.press_label("Change it now")
    await school.wait_for(f"c.joinCode !== '{code}'")
    await expect(get("warning").filter(has_text="join code")).to_have_count(0)


@chapter.add_step
async def download_a_backup(school):
    await school.begin_lesson("Heat")
    school.notes["poll"] = await school.ask(
        "single", "Which is hottest?", *PLANETS, key=KEY, open=False
    )
    await school.press("to-results")
    school.notes["backup"] = await school.save("backup")
    with zipfile.ZipFile(io.BytesIO(school.notes["backup"])) as backup:
        assert school.bridge.config.identity.presenter_token.encode() in backup.read(
            "identity.json"
        )


@chapter.add_step
async def count_a_late_vote(school):
    get = school.get
    school.notes["late"] = await teach_class(school)
    await hand_in_late(school, "Olaf", "Olaf 1 answer")
    await school.press("add-late-votes")
    await expect(get("late-votes")).to_have_count(0)
    await expect_marks(school, "1/1", "1/1", "0/1")


@chapter.add_step
async def leave_out_a_late_vote(school):
    get = school.get
    await hand_in_late(school, "Pia", "Pia 1 answer · given after the reveal")
    await expect(school.get("late-phone").locator("input")).not_to_be_checked()
    await school.press_label("Leave them out")
    await school.confirm()
    await expect(get("late-votes")).to_have_count(0)
    await expect_marks(school, "1/1", "1/1", "0/1")


@chapter.add_step
async def count_an_answer_to_another_version(school):
    await hand_in_late(school, "reworded", "Pia 1 answer to check")
    await school.press("add-late-votes")
    await expect(school.get("late-votes")).to_have_count(0)
    await school.press("to-results", "archive")
    await school.press("archive-view", within=school.find_run(school.notes["late run"]))
    line = school.get("uncounted-answer")
    await expect(line).to_contain_text("given to another version of the question")
    await school.check_access("uncounted")
    await school.press("count-answer")
    await school.check_access("uncounted-pick")
    await expect(school.page.get_by_role("radio", name=PLANETS[1])).to_be_checked()
    await school.confirm()
    await expect(line).to_contain_text(f"Counts now: B · {PLANETS[1]}")
    await school.press("uncount-answer")
    await expect(school.get("count-answer")).to_be_visible()
    await school.close_dialog()
    await expect_marks(school, "1/1", "1/1", "0/1")


@chapter.add_step
async def add_what_a_restore_set_aside(school):
    """From here on the laptop checks lessons, so that 5a has both kinds."""
    get = school.get
    await school.switch_off()
    config = school.bridge.config = dataclasses.replace(school.bridge.config, audits=True)
    path = config.data_dir.with_name("backup.zip")
    path.write_bytes(school.notes["backup"])
    await asyncio.to_thread(restore, path, config.data_dir)
    save_merged_class(config.data_dir)
    await school.switch_on()
    await school.press("see-set-aside", "add-ticked")
    await expect(get("add-said")).to_contain_text("Classes: 1 · Results: 1")
    await school.press("leave-adding")
    await expect_marks(school, "1/1", "1/1", "0/1")
    await expect(get("set-aside")).to_have_count(1)
    await school.press("set-aside")
    await expect(get("add-said")).to_contain_text("nothing new")
    await school.press("leave-adding")


@chapter.add_step
async def open_an_unchecked_lesson(school):
    get = school.get
    await teach_class(school)
    await expect_marks(school, "2/2", "1/2", "0/2")
    await expect(get("term-check").last).to_have_attribute("data-verdict", "checked")
    await get("term-check").get_by_role("button").click()
    await expect(school.dialog.get_by_test_id("check")).to_contain_text("Not checked")
    await expect(school.dialog.locator("[data-right] td").first).to_have_text("2")


@chapter.add_step
async def dismiss_the_notice_in_another_browser(school):
    get = school.get
    await school.replace_pages()
    await get("set-aside-notice").get_by_role("button", name="Dismiss").click()
    await expect(get("set-aside-notice")).to_have_count(0)


@chapter.add_step
async def load_results_again(school):
    get = school.get
    await school.page.evaluate(f"""() => {{
        const all = {CONNECTION}, {{ open }} = all;
        all.open = () => Promise.reject(new Error("Out of memory"));
        // Not before the press, since the page also tries again whenever there is news.
        addEventListener("click", ({{ target }}) => {{
            if (target.textContent === "Try again") all.open = open;
        }}, true);
    }}""")
    await school.press("to-results")
    # The button may still move. Playwright would then scroll, far enough to leave Results.
    await school.page.get_by_role("button", name="Try again", exact=True).press("Enter")
    await expect(get("results")).to_contain_text("Which is hottest?")


@chapter.add_step
async def admit_by_name_without_the_files(school):
    get = school.get
    await school.do("require_codes", name="5a", on=True)
    await school.switch_off()
    for name in ("files", "copies"):
        shutil.rmtree(school.bridge.config.data_dir / name)
    await school.switch_on()
    await get("today-class").fill("5a")
    await school.press("start-now", "admit-by-name")
    await expect(get("list-awaited")).to_contain_text("Students type their names")
    await school.join("Nia")
    await expect(school.page.locator("#names")).to_contain_text("Nia")
    await school.page.goto("about:blank")  # it would go on asking for the files
    school.errors[:] = [one for one in school.errors if not MISSING_FILE.search(one)]
