"""The bell cuts a self-paced test short, and the class goes on with it."""

from __future__ import annotations

from playwright.async_api import Page, expect

from tests.e2e.accessibility import PHONE
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.term.school import School, school
from tests.e2e.term.standings import expect_in_grid, expect_listed
from tests.e2e.test_voting_stage import option, write
from tests.e2e.test_voting_term import answer, is_called

__all__ = ["school", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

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
PLANETS = """# Planets

## Sort from the Sun outwards:
kind: ordering
- Venus
- Earth
- Mars

## Match the moons:
- Titan -> Saturn
- Io -> Jupiter

## How many moons has Mars?
Answer: 2

## Which have rings?
- [x] Saturn
- Mars
- [x] Uranus

## Which is the largest planet?
Answer: Jupiter

## Which is red?
- [x] Mars
- Venus
"""
SAND, SOUND = LIGHT, _ = "01"
EARLIER = "Answered earlier"
ALL_TEXT = """() => [document.body.textContent,
    ...[...document.querySelectorAll("input, textarea")].map(field => field.value)].join()"""


async def test_a_class_goes_on_with_a_test_that_was_cut_short(school: School) -> None:
    await work_until_the_bell(school)
    await go_on(school)
    await school.forget_phones()
    await finish_as_ben(school)
    await check_last_screen(school, await finish_as_ada(school))
    await check_term(school)
    await school.check_errors()


async def work_until_the_bell(school: School) -> None:
    """Ben gets one question wrong. Ada gets it right, and the second one too."""
    await school.create_class("9a", "Ada", "Ben")
    await school.import_lesson(WAVES)
    await school.start_class("9a")
    await school.confirm("today-paced")
    await answer((await school.open_phone("Ben"), SAND))
    phone = await school.open_phone("Ada")
    await answer((phone, SOUND))
    await school.press("paced-next", within=phone)
    await write(phone, "text-answer", "Hertz")
    await expect(phone.get_by_test_id("my-vote")).to_be_visible()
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
    await expect(phone.get_by_test_id("text-answer")).to_be_hidden()
    await expect(phone.get_by_text("this phone does not show it")).to_be_visible()
    await school.check_access("answered-earlier-unseen", PHONE, page=phone)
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


async def test_her_own_phone_shows_what_she_gave_and_what_it_is_worth(school: School) -> None:
    await school.create_class("9a", "Ada")
    await school.import_lesson(PLANETS)
    await school.start_class("9a")
    await school.confirm("today-paced")
    phone = await school.open_phone("Ada")
    order = await answer_every_kind(school, phone)
    await come_back(school, phone)
    await finish_the_draft(school, phone)
    await look_at_earlier_answers(school, phone, order)
    await school.confirm("end-paced")
    await expect(phone.get_by_test_id("my-mark")).to_have_text("3 of 6")
    verdicts = ("Wrong", "Correct!", "Wrong", "Correct!", "Correct!", "No answer")
    await expect_listed(phone, *verdicts)
    await school.check_access("earlier-verdicts", PHONE, page=phone)
    await come_back(school, phone)
    await answer_what_was_shown(school, phone)
    await school.check_errors()


async def send_and_go_on(school: School, phone: Page) -> None:
    await school.press("submit-vote", within=phone)
    await expect(phone.get_by_test_id("my-vote")).to_be_visible()
    await school.press("paced-next", within=phone)


async def answer_every_kind(school: School, phone: Page) -> list[str]:
    """The bell rings while she types the fifth answer. Return her order, which is wrong."""
    items, order = phone.get_by_test_id("option"), ["Mars", "Earth", "Venus"]
    await expect(items).to_have_count(3)
    for name in reversed(order):
        item = items.filter(has_text=name)
        await item.click()
        for _ in order[1:]:
            await item.get_by_role("button").first.press("Enter")
    await send_and_go_on(school, phone)
    for moon, planet in (("Titan", "Saturn"), ("Io", "Jupiter")):
        await phone.get_by_label(moon, exact=True).select_option(label=planet)
    await send_and_go_on(school, phone)
    await phone.get_by_test_id("text-answer").fill("2.5")
    await send_and_go_on(school, phone)
    for place in "02":
        await option(phone, place).click()
    await send_and_go_on(school, phone)
    await phone.get_by_test_id("text-answer").fill("Jup")
    await expect(phone.get_by_test_id("poll-question")).to_contain_text("largest")
    return order


async def come_back(school: School, phone: Page) -> None:
    await school.end_class()
    await phone.goto("about:blank")
    await go_on(school)
    await phone.goto(await school.read("c.joinUrl"))
    await is_called(phone, "Ada")


async def finish_the_draft(school: School, phone: Page) -> None:
    await expect(phone.get_by_test_id("text-answer")).to_have_value("Jup")
    await expect(phone.get_by_text("Your unfinished answer counts")).to_be_visible()
    await expect_in_grid(school, "Ada", *["answered"] * 4, "draft", "none")
    await school.check_access("earlier-draft", PHONE, page=phone, always=True)
    await school.check_access("earlier-draft-grid")
    await write(phone, "text-answer", "Jupiter")
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Jupiter")
    await expect_in_grid(school, "Ada", *["answered"] * 5)


async def look_at_earlier_answers(school: School, phone: Page, order: list[str]) -> None:
    await school.press("paced-back", within=phone)
    await expect(phone.locator(".option:has(:checked)")).to_contain_text(["Saturn", "Uranus"])
    await school.press("paced-back", within=phone)
    await expect(phone.get_by_test_id("text-answer")).to_have_value("2.5")
    await school.check_access("earlier-number", PHONE, page=phone)
    await school.press("paced-back", within=phone)
    await expect(phone.locator(".matched")).to_have_text(["Saturn", "Jupiter"])
    await school.check_access("earlier-pairs", PHONE, page=phone)
    await school.press("paced-back", within=phone)
    await expect(phone.get_by_test_id("option")).to_contain_text(order)
    await expect(phone.get_by_text("That answer stands.")).to_be_visible()
    await expect(phone.locator("[data-recorded=quiz]")).to_be_visible()  # neither right nor wrong
    await school.check_access("earlier-order", PHONE, page=phone)


async def answer_what_was_shown(school: School, phone: Page) -> None:
    await expect(school.get("turnout")).to_have_text("Finished: 1 of 1")
    await expect_in_grid(school, "Ada", *["answered"] * 5, "told")
    await expect_listed(phone, *[EARLIER] * 5, "Right answer seen")
    await phone.get_by_test_id("paced-step").last.click()
    await expect(phone.get_by_text("A new one does not count")).to_be_visible()
    await answer((phone, "0"))
    await school.check_access("earlier-told", PHONE, page=phone)
    await school.check_access("earlier-told-grid")
    await school.confirm("end-paced")
    await expect_listed(
        phone, "Wrong", "Correct!", "Wrong", "Correct!", "Correct!", "Does not count"
    )
    await expect(phone.get_by_test_id("my-mark")).to_have_text("3 of 6")
    await school.end_class()
    await school.show_class("view-term", "9a")
    await expect(school.get("term-table").locator("td:nth-of-type(5)")).to_have_text("3/6")


async def test_pairs_that_she_left_open_at_next_are_finished_another_day(school: School) -> None:
    await school.create_class("9a", "Ada")
    await school.import_lesson(PLANETS)
    await school.start_class("9a")
    await school.confirm("today-paced")
    phone = await school.open_phone("Ada")
    await school.press("paced-next", within=phone)
    await phone.get_by_label("Titan", exact=True).select_option(label="Saturn")
    await school.press("paced-next", within=phone)
    await expect(phone.get_by_test_id("poll-question")).to_contain_text("How many moons")
    await come_back(school, phone)
    await expect_in_grid(school, "Ada", "none", "draft", *["none"] * 4)
