"""A lesson says whether the laptop has checked it, wherever it goes, by the pages alone."""

import io

import openpyxl
import pytest
from playwright.async_api import expect

from tests.bridge.test_auditing import teach
from tests.e2e.accessibility import PHONE, check_page
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.test_voting_term import open_term
from tests.e2e.test_voting_two_laptops import FORCES, laptops
from tests.e2e.uploads import make_upload
from tests.examples.liars import change_a_ballot
from tests.examples.term.packing import encode, pack, unpack

__all__ = ["laptops", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

CHECKED = "Checked by this laptop"
AWAY = "Not checked yet: the laptop is away"


async def read_verdicts(one, handle):
    """Save an Excel file, and return what its last sheet says of each lesson."""
    book = openpyxl.load_workbook(io.BytesIO(await one.save(handle)))
    assert book.sheetnames[2:] == ["Check"]
    return [verdict for _, verdict in list(book["Check"].values)[1:]]


async def expect_verdict(one, text):
    await one.press("view-results")
    await expect(one.get("check")).to_contain_text(text)
    (saved,) = await read_verdicts(one, "export-xlsx")
    assert text in saved


async def add_instead(one, name, content):
    """Add a file in place of the archive's only lesson, if it has one."""
    await one.press("archive")
    if await one.get("archived-run").count():
        await one.press("delete-run", "confirm-delete")
        await expect(one.get("archived-run")).to_have_count(0)
    await one.get("add-files").set_input_files(make_upload(name, content))
    await one.add("Results: 1")


@pytest.mark.release(part="apps")
async def test_a_checked_lesson_stays_so_on_another_laptop(laptops):
    home, school = laptops
    await school.import_lesson(make_upload("forces.md", FORCES))
    await school.teach("9a", Zoe="1", Ben="0")
    await expect_verdict(school, CHECKED)
    backup = await school.save("backup")
    await school.press("archive", "save-term", "term-class")
    term = await school.save("save-term-file")
    await school.teacher.keyboard.press("Escape")

    for name, content in (("school.zip", backup), ("9a.ftweb-term", term)):
        await add_instead(home, name, content)
        await expect(home.get("archived-run").get_by_test_id("check")).to_have_text(CHECKED)
        await expect_verdict(home, CHECKED)

    members = unpack(encode(term))
    del members["ftweb-verdicts.json"]
    await add_instead(home, "earlier.ftweb-term", pack(members))
    await expect_verdict(home, "Not checked: it is from before")
    await home.press("view-term")
    await home.get("classes").select_option("9a")
    await expect(home.get("term-check")).to_have_attribute("data-verdict", "earlier")
    await check_page(home.teacher, "term-not-checked", PHONE)
    (saved,) = await read_verdicts(home, "term-xlsx")
    assert saved.startswith("Not checked")

    await expect_verdict(school, CHECKED)
    await school.bridge.stop()
    await expect_verdict(school, AWAY)


async def test_the_teacher_takes_the_results_of_the_signed_answers(shared_chromium, tmp_path):
    async with open_term(shared_chromium, tmp_path / "data", audits=True) as term:
        await term.bridge.start()
        await teach(term.bridge, change_a_ballot)
        await term.next_week()
        await expect_verdict(term, "Differs from the signed answers")
        votes = term.get("results").locator("tbody td:first-of-type")
        await expect(votes).to_have_text(["2", "0"])
        notice = term.teacher.locator("ftweb-notices")
        await expect(notice.get_by_text("Results differ from the signed")).to_be_visible()
        await expect(notice.get_by_text("the phone of Ada")).to_be_hidden()
        await notice.locator("summary").click()
        await expect(notice.get_by_text("the phone of Ada")).to_be_visible()
        await check_page(term.teacher, "difference", PHONE)
        for label in ("Take these results", "Yes, take these"):
            await notice.get_by_role("button", name=label).click()
        await expect(term.get("check")).to_contain_text("counted again")
        await expect(votes).to_have_text(["1", "1"])
