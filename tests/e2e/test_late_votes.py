"""Votes that only phones have count on the next day, though the page has ended their class."""

import asyncio
import csv
import io

from playwright.async_api import expect

from tests.e2e.accessibility import check_page
from tests.e2e.classroom import VOTING, Classroom
from tests.e2e.returning import phones_go_on
from tests.e2e.scenes import scene
from tests.e2e.test_finding import nothing_is_kept
from tests.e2e.test_voting import recorded
from tests.e2e.test_voting_lesson import saved, write
from tests.e2e.test_voting_stage import LAPTOP

A_DAY_LATER = """
import runpy, sys, time
real = time.time
time.time = lambda: real() + 24 * 3600
del sys.argv[0]
if sys.argv[0] == "-m":
    runpy.run_module(sys.argv.pop(1), run_name="__main__")
else:
    runpy.run_path(sys.argv[0], run_name="__main__")
"""
MERCURY, VENUS = "01"


async def lose_laptop_during_a_question(classroom: Classroom) -> None:
    """Ada changes her answer without the laptop, Ben gives his, and Cleo also her name."""
    teacher, (ada, ben, cleo) = classroom.presenter, classroom.phone_tabs
    await teacher.get("manage").locator("summary").click()
    await teacher.get("import").set_input_files(VOTING.parent / "solar-system.md")
    await expect(teacher.get("select-poll")).to_have_count(6)
    await teacher.get("to-start").click()
    await teacher.get("today-class").fill("9a")
    await teacher.get("start-class").click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("run-name")).to_have_value("9a")
    for tab, name in ((ada, "Ada"), (ben, "Ben")):
        await write(tab, "name", name)
        await expect(tab.get("my-name")).to_have_text(name)
    await teacher.get("next").click()
    await ada.option(MERCURY).click()
    await recorded(ada, "A")
    await classroom.settled()

    classroom.bridge.kill()
    await classroom.close_tab(teacher)
    await phones_go_on(classroom)
    await write(cleo, "name", "Cleo")
    await expect(cleo.get("my-name")).to_have_text("Cleo")
    for tab, choice, letter in ((ada, VENUS, "B"), (ben, MERCURY, "A"), (cleo, VENUS, "B")):
        await tab.option(choice).click()
        await recorded(tab, letter)
    await asyncio.gather(*map(classroom.close_tab, (ada, ben, cleo)))


@scene(VOTING, phones=3, fresh=True, spoils=True)
async def test_yesterdays_votes_count_by_one_click(classroom: Classroom, monkeypatch, tmp_path):
    await lose_laptop_during_a_question(classroom)
    python, *ftweb = classroom.lan.ftweb
    monkeypatch.setattr(classroom.lan, "ftweb", (python, "-c", A_DAY_LATER, *ftweb))
    await classroom.bridge.start()
    teacher = await classroom.open(classroom.laptop)
    await teacher.until("s.hosting", 60)
    await expect(teacher.get("run-name")).to_have_value("")  # the page has ended the idle class

    tabs = [await classroom.open(phone) for phone in classroom.phones]
    for tab in tabs:
        await tab.until("s.hostId")
    await nothing_is_kept(tabs)
    phones = teacher.get("late-phone")
    await expect(phones).to_have_text(
        ["Ada changes 1 answer", "Ben 1 answer", "Cleo 1 answer · name typed on a new phone"]
    )
    await check_page(teacher.page, "late-votes", LAPTOP)
    await teacher.get("add-late-votes").click()
    await expect(phones).to_have_count(0)
    await expect(teacher.page.get_by_text("Some answers need a look")).to_be_hidden()

    await teacher.get("to-results").click()
    text = (await saved(classroom, "export-students", tmp_path)).read_text("utf-8-sig")
    rows = {row[0]: " ".join(row) for row in csv.reader(io.StringIO(text))}
    for name, planet in (("Ada", "Venus"), ("Ben", "Mercury"), ("Cleo", "Venus")):
        assert planet in rows[name]
