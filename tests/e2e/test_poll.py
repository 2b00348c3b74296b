"""The poll's pages in each state. test_new_app.py runs its own test, which kills the host."""

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import ROOT
from tests.e2e.scenes import scene

pytestmark = pytest.mark.release(part="apps")

MARKUP = "<img src=x> & tea"


async def ask(page, question, *options):
    await page.get_by_label("Question").fill(question)
    await page.get_by_label("Options").fill("\n".join(options))
    await page.get_by_role("button", name="Ask").click()


@scene(ROOT / "examples" / "poll", phones=2, fresh=True, spoils=True)
async def test_two_questions_are_asked_and_texts_stay_text(classroom):
    teacher, (ada, bob) = classroom.presenter.page, (tab.page for tab in classroom.phone_tabs)
    await expect(ada.get_by_text("Wait for the first question.")).to_be_visible()
    await check_page(ada, "poll-waiting")
    await expect(classroom.presenter.get("join-qr").locator("svg")).to_be_visible()
    await ask(teacher, "What shall we drink?", "Tea")
    await expect(teacher.get_by_text("Give two to six different options")).to_be_visible()
    await check_page(teacher, "poll-refused", PROJECTOR)

    await ask(teacher, "What shall we <b>drink</b>?", MARKUP, "Coffee", "Water")
    await ada.get_by_role("button", name=MARKUP).click()
    await bob.get_by_role("button", name="Coffee").click()
    await expect(ada.get_by_text(f"Your vote is counted: {MARKUP}")).to_be_visible()
    rows = teacher.locator(".rows li")
    await expect(rows).to_have_text([f"{MARKUP} 1", "Coffee 1", "Water 0"])
    await expect(rows.first.locator(".track > div")).to_have_attribute("style", "width: 50%;")
    for page in (teacher, ada):
        await expect(page.get_by_text("What shall we <b>drink</b>?")).to_be_visible()
    await check_page(ada, "poll-voted")
    await check_page(teacher, "poll-bars", PROJECTOR)

    await teacher.get_by_role("button", name="Close voting").click()
    await expect(bob.get_by_text("Voting is closed.")).to_be_visible()
    await expect(bob.get_by_role("button", name="Water")).to_be_disabled()
    await check_page(bob, "poll-closed")
    await check_page(teacher, "poll-next", PROJECTOR)

    await ask(teacher, "And tomorrow?", "Coffee", "Water")
    await expect(rows).to_have_text(["Coffee 0", "Water 0"])
    await expect(rows.first.locator(".track > div")).to_have_attribute("style", "width: 0%;")
    await expect(bob.get_by_role("button", name="Coffee")).to_be_enabled()
    await expect(bob.get_by_text("Your vote is counted")).to_be_hidden()
