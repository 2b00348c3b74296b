"""The bell cuts a self-paced test short, and the class goes on with it on other phones."""

from __future__ import annotations

from pathlib import Path

from playwright.async_api import Page, expect

from tests.e2e.accessibility import PHONE
from tests.e2e.term.school import School, open_school
from tests.e2e.term.standings import expect_in_grid, expect_listed
from tests.e2e.test_voting_stage import option, write
from tests.e2e.test_voting_term import answer

WAVES = """# Waves

## Which is a wave?
- Sand
- [x] Sound

## What is the unit of frequency?
Answer: Hertz

## Which is faster?
- [x] Light
- Sound
"""
SAND, SOUND = LIGHT, _ = "01"
EARLIER = "Answered earlier"
ALL_TEXT = """() => [document.body.textContent,
    ...[...document.querySelectorAll("input, textarea")].map(field => field.value)].join()"""


async def test_a_class_goes_on_with_a_test_that_was_cut_short(tmp_path: Path) -> None:
    async with open_school(tmp_path, has_axe=False) as school:
        await work_until_the_bell(school)
        await go_on(school)
        await finish_as_ben(school)
        await check_last_screen(school, await finish_as_ada(school))
        await check_term(school)
        await school.check_errors()


async def work_until_the_bell(school: School) -> None:
    """Ben gets one question wrong. Ada gets it right, and types a second answer without sending."""
    await school.create_class("9a", "Ada", "Ben")
    await school.import_lesson(WAVES)
    await school.start_class("9a")
    await school.confirm("today-paced")
    await answer((await school.open_phone("Ben"), SAND))
    phone = await school.open_phone("Ada")
    await answer((phone, SOUND))
    await school.press("paced-next", within=phone)
    await phone.get_by_test_id("text-answer").fill("Hertz")
    await school.end_class()
    await school.close_phone()


async def go_on(school: School) -> None:
    await school.get("today-class").fill("9a")
    await school.press("start-go-on")
    await expect(school.get("goes-on")).to_be_visible()
    await school.press("today-paced")
    await expect(school.dialog).to_contain_text("Let students work through")
    await school.confirm()
    await expect(school.get("paced-grid")).to_be_visible()


async def finish_as_ben(school: School) -> None:
    phone = await school.open_phone("Ben")
    await expect(phone.get_by_test_id("text-answer")).to_be_enabled()  # where he had got to
    await school.press("paced-back", within=phone)
    await expect(phone.get_by_text(EARLIER).filter(visible=True)).to_be_visible()
    await expect(option(phone, SOUND)).to_be_disabled()
    await expect(phone.locator("[data-recorded=quiz]")).to_be_visible()  # neither right nor wrong
    await expect(phone.get_by_test_id("my-vote")).to_have_count(0)
    await school.check_access("answered-earlier-paced", PHONE, page=phone, always=True)
    await expect_in_grid(school, "Ben", "answered", "none", "none")
    await school.press("paced-next", within=phone)
    await write(phone, "text-answer", "Hertz")
    await expect_in_grid(school, "Ben", "answered", "answered", "none")


async def finish_as_ada(school: School) -> Page:
    phone = await school.open_phone("Ada")
    await expect(phone.get_by_test_id("poll-question")).to_have_text("Which is faster?")
    await school.press("paced-back", within=phone)
    await expect(phone.get_by_test_id("text-answer")).to_be_disabled()
    assert "Hertz" not in await phone.evaluate(ALL_TEXT)
    await school.press("paced-overview", within=phone)
    await expect_listed(phone, EARLIER, EARLIER, "No answer")
    await school.check_access("answered-earlier-overview", PHONE, page=phone)
    await expect_in_grid(school, "Ada", "answered", "answered", "none")
    await phone.get_by_test_id("paced-step").last.click()
    await answer((phone, LIGHT))
    await expect_in_grid(school, "Ada", "answered", "answered", "answered")
    await expect(school.get("paced-grid").locator("thead td")).to_have_text(["2", "2", "1"])
    await expect(school.get("turnout")).to_have_text("Finished: 1 of 2")
    await school.check_access("going-on-grid")
    return phone


async def check_last_screen(school: School, phone: Page) -> None:
    await school.confirm("end-paced")
    await expect(phone.get_by_test_id("my-mark")).to_have_text("3 of 3")
    await expect(phone.get_by_test_id("final-score")).to_contain_text("3,000 points")
    await school.check_access("mark-of-all-sittings", PHONE, page=phone)
    await school.end_class()
    await expect(phone.get_by_test_id("my-mark")).to_have_text("3 of 3")
    await school.start_class("9b")  # which shuts the phone out
    await expect(phone.get_by_test_id("final-score")).to_be_hidden()


async def check_term(school: School) -> None:
    await school.show_class("view-term", "9a")
    table = school.get("term-table")
    await expect(table.locator("thead button")).to_have_count(1)
    await expect(table.locator("td:nth-of-type(1)")).to_have_text(["1/1", "1/1"])
    await expect(table.locator("td:nth-of-type(5)")).to_have_text(["3/3", "1/3"])
