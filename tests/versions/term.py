"""Teaches a class with a list in the voting app's pages, and reads its results back.

``record_release.py`` does both with a release. Tests read the recorded data with later releases.
"""

import asyncio
import csv
import io
from typing import Any, TypedDict

from playwright.async_api import Browser, Page, expect

CLASS = "9a"
LISTED = ["Ben Müller", "مريم", "Cleo"]
LESSON = b"""# Forces

## Wich is the unit of force?
- [x] Joule
- Newton
"""
JOULE, NEWTON = "0", "1"
CHOICES = {"Ben Müller": JOULE, "مريم": NEWTON, "Zoe": NEWTON}
TEACHER_SETTINGS: dict[str, Any] = {"locale": "en-US", "timezone_id": "UTC"}
"""The same browser settings in every run, since the exports have dates."""
JOIN_URL = "import('/ftweb/client.js').then(({ connect }) => connect()).then(one => one.joinUrl)"


class Results(TypedDict):
    codes: dict[str, str]
    """The personal codes, by student."""
    tables: dict[str, list[dict[str, str]]]
    """The rows of each CSV file, by the test id of the button that saves it."""


async def teach_class(browser: Browser, teacher: Page) -> None:
    """Leave an archived lesson with a correction, a later edit of the list, and a started class."""
    get = teacher.get_by_test_id
    file = {"name": "forces.md", "mimeType": "text/markdown", "buffer": LESSON}
    await get("import").set_input_files(file)
    await expect(get("select-poll")).to_have_count(1)
    await teacher.locator("#notice-close").click()
    await press(teacher, "view-students", "new-class")
    await enter(teacher, "class-name", CLASS)
    await press(teacher, "add-students")
    await get("pasted-names").fill("\n".join(LISTED))
    await press(teacher, "confirm-delete")
    await expect(get("student")).to_have_count(len(LISTED))

    await start_class(teacher)
    phones = {name: await browser.new_page() for name in CHOICES}
    for name, phone in phones.items():
        await join_class(teacher, phone, name)
        await expect(phone.get_by_test_id("my-name")).to_have_text(name)
    await press(teacher, "next")
    for name, phone in phones.items():
        await phone.locator(f'[data-testid="option"][data-option-id="{CHOICES[name]}"]').click()
        await expect(phone.get_by_test_id("my-vote")).to_be_visible()
    await expect(get("next")).to_have_text("Reveal")
    await press(teacher, "next", "end-class", "confirm-delete")
    await expect(get("archive")).to_have_text("Archive (1)")

    await press(teacher, "correct")
    await teacher.locator("dialog [name=question]").fill("Which is the unit of force?")
    await get("correct-right").first.uncheck()
    await get("correct-right").nth(1).check()
    await press(teacher, "confirm-delete")
    await expect(get("results").locator("[data-right]")).to_contain_text("Newton")
    await press(teacher, "view-students")
    await teacher.get_by_label("Rename: Zoe").click()
    await enter(teacher, "student-name", "Zoë Adams")
    await expect(get("student").filter(has_text="Zoë Adams")).to_be_visible()

    await start_class(teacher)
    await expect(phones["Zoe"].get_by_test_id("my-name")).to_have_text("Zoë Adams")
    for phone in phones.values():
        await phone.close()


async def read_results(teacher: Page) -> Results:
    """Return the class's list, and the tables of the archived lesson and of the term."""
    await press_by_key(teacher, "view-students", "show-codes")
    rows = teacher.get_by_test_id("student")
    await expect(rows.get_by_test_id("student-code")).to_have_count(len(LISTED) + 1)
    names = await rows.locator("b").all_inner_texts()
    codes = await rows.get_by_test_id("student-code").all_inner_texts()
    await press_by_key(teacher, "archive")
    tables = {name: await save_csv(teacher, name) for name in ("archive-csv", "archive-students")}
    await press_by_key(teacher, "view-term")
    tables["term-csv"] = await save_csv(teacher, "term-csv")
    return {"codes": dict(zip(names, codes, strict=True)), "tables": tables}


async def start_class(teacher: Page) -> None:
    await teacher.get_by_test_id("today-class").fill(CLASS)
    await press(teacher, "start-class", "confirm-delete")
    await expect(teacher.get_by_test_id("run-name")).to_have_value(CLASS)
    await expect(teacher.get_by_test_id("start-class")).to_be_enabled()


async def join_class(teacher: Page, phone: Page, name_or_code: str) -> None:
    await phone.goto(await teacher.evaluate(JOIN_URL))
    await expect(phone.get_by_text("Your name or personal code")).to_be_visible()
    await enter(phone, "name", name_or_code)


async def press(page: Page, *test_ids: str) -> None:
    for test_id in test_ids:
        await page.get_by_test_id(test_id).click()


async def press_by_key(page: Page, *test_ids: str) -> None:
    """Press controls that may be covered, as by the notice that the laptop has a new address."""
    for test_id in test_ids:
        await expect(page.get_by_test_id(test_id)).to_be_visible()
        await page.get_by_test_id(test_id).press("Space")


async def enter(page: Page, test_id: str, text: str) -> None:
    await page.get_by_test_id(test_id).fill(text)
    await page.get_by_test_id(test_id).press("Enter")


async def save_csv(teacher: Page, test_id: str) -> list[dict[str, str]]:
    async with teacher.expect_download() as download:
        await press_by_key(teacher, test_id)
    path = await (await download.value).path()
    text = await asyncio.to_thread(path.read_text, "utf-8-sig")
    return list(csv.DictReader(io.StringIO(text)))
