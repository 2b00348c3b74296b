"""The teacher's places: what each offers, and that its buttons stay where they are."""

import re

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import check_page
from tests.e2e.controls import check_controls
from tests.e2e.shared_browser import ON_SHARED_LOOP, hall, shared_chromium
from tests.e2e.test_voting_stage import LAPTOP, named, vote
from tests.examples.test_voting_pages import LANGUAGES

__all__ = ["hall", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

REMOTE = {"width": 390, "height": 844}
STUDENTS = [f"{first} {last}" for first in ("Ada", "Ben", "Chen", "Dara", "Emil")
            for last in ("Okoro", "Marsh", "Stone", "Vogel", "Lindqvist-Haddad")]  # fmt: skip
CONNECT = "async () => void (globalThis.c = await (await import('/ftweb/client.js')).connect())"

MOVED = """async () => {
    const handles = [...document.querySelectorAll(".places [data-testid]")]
        .filter(one => one.checkVisibility());
    const seen = handles.map(() => new Set());
    for (const place of ["start", "results", "present", "edit"]) {
        document.querySelector(`[data-testid=to-${place}]`).click();
        await 0;  // Preact draws in a microtask. No news can come between two places.
        if (!document.querySelector(`#${place}[data-current]`)) throw new Error("not drawn");
        handles.forEach((one, at) => seen[at].add(one.getBoundingClientRect().top));
    }
    return handles.filter((_, at) => seen[at].size > 1).map(one => one.dataset.testid);
}"""


def lesson(count):
    text = "".join(f"## Why {one}?\n\n" for one in range(count))
    return {"name": "why.md", "mimeType": "text/plain", "buffer": f"# {count}\n\n{text}".encode()}


async def test_neither_another_place_nor_the_end_of_an_import_moves_a_button(hall):
    """A click is lost if its button moves between the press and the release."""
    page = await hall.open(presenter=True)
    get = page.get_by_test_id
    await get("import").set_input_files(lesson(2))
    await expect(get("notice")).to_contain_text("2 questions")
    assert await page.evaluate(MOVED) == []

    await page.evaluate("""() => {
        const read = Blob.prototype.arrayBuffer, held = new Promise(done => window.goOn = done);
        Blob.prototype.arrayBuffer = function () { return held.then(() => read.call(this)); };
    }""")
    await get("import").set_input_files(lesson(3))
    await get("import").set_input_files(lesson(50))  # the header warns of a full lesson
    await get("to-present").click()
    await get("full-screen").hover()
    await page.mouse.down()
    await page.evaluate("goOn()")
    await expect(get("select-poll")).to_have_count(50)
    await expect(get("to-present")).to_have_attribute("aria-current", "page")
    await page.mouse.up()
    await expect(get("full-screen")).to_have_attribute("aria-pressed", "true")


RELEASE = pytest.mark.release(part="apps")


@pytest.mark.parametrize(
    "locale, has_axe",
    [("en", False), *(pytest.param(one, True, marks=RELEASE) for one in LANGUAGES)],
)
async def test_from_the_sample_lesson_to_the_term(hall, locale, has_axe):
    page = await hall.open(presenter=True, locale=locale)
    await page.set_viewport_size(LAPTOP)
    await page.evaluate(CONNECT)
    get = page.get_by_test_id

    async def look(name, main):
        await check_controls(page, main)
        for size in (REMOTE, LAPTOP) if has_axe else ():
            await check_page(page, f"places-{locale}-{name}-{size['width']}", size)

    for handle in ("today-lesson", "run-name"):
        await get(handle).wait_for(state="attached")
        await expect(get(handle)).to_be_hidden()
    await look("first", "start-now")
    offer = page.locator(".sample-offer")
    await offer.get_by_role("button").first.click()
    await expect(get("today-lesson")).to_be_focused()
    await expect(get("today-lesson").locator("option:not([hidden])")).to_have_count(1)
    await expect(offer).to_have_count(0)
    await expect(get("flag").filter(visible=True)).to_have_count(0)
    # ``c`` is a client of its own, which may hear of the questions after the page.
    await page.wait_for_function("() => Object.keys(c.state._questions).length >= 6")
    kinds = await page.evaluate("Object.values(c.state._questions).map(one => one.kind)")
    assert sorted(kinds) == ["cloud", "number", "ordering", "rating", "short", "single"]
    await get("to-edit").click()
    await look("edit", "save-poll")

    await teach(hall, page)
    await get("to-start").click()
    await look("class", "go-on")
    await get("end-class").click()
    await get("confirm-delete").click()
    await expect(get("results")).to_be_attached()
    await expect(page).to_have_url(re.compile("place=start"))
    await expect(get("results")).not_to_be_in_viewport()
    await expect(page.locator("#runs").get_by_role("status")).to_contain_text("✓")

    await get("to-results").click()
    await look("lesson", "export-xlsx")
    await get("view-term").click()
    rows = get("term-table").locator("tbody th")
    await expect(rows).to_have_count(len(STUDENTS))
    await look("term", "term-xlsx")
    for row in (rows.first, rows.last):
        await expect(row).to_be_in_viewport(ratio=1)
    await get("view-students").click()
    await expect(get("student")).to_have_count(len(STUDENTS))
    await look("students", "add-students")
    await get("archive").click()
    await look("archive", None)


async def teach(made, page):
    """Ask the first question, and leave it unrevealed."""
    await page.get_by_test_id("today-class").fill("9a")
    await page.get_by_test_id("start-class").click()
    await page.locator('[data-testid="code-choice"][value="same"]').check()  # the crowd's
    await page.get_by_test_id("confirm-delete").click()
    await page.wait_for_function("() => c.state.lessons[c.state.lesson].names._listed")
    await page.get_by_test_id("next").click()
    await page.wait_for_function("() => c.state.polls[c.state.current]?.status === 'open'")
    poll = await page.evaluate("c.state.current")
    await made.crowd([[named(name), vote(poll, str(at % 3))] for at, name in enumerate(STUDENTS)])
    await page.wait_for_function("() => c.state.polls[c.state.current].voters === 25")
