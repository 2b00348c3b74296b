"""A question is asked in rounds, and its corrected key reaches another class."""

from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, PROJECTOR
from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_stage import (
    write,
)

BOGOTA = '["Bogotá"]:salt'

chapter = Chapter()


@chapter.add_step
async def ask_three_rounds(school):
    """Ben answers only the first round. The third comes after the reveal."""
    lesson_id = await school.begin_lesson("Capitals", "8a")
    poll_id = await school.ask("short", "What is the capital of Colombia?", key=BOGOTA)
    await school.join("Ana", {poll_id: "Bogotta"})
    school.notes["8a"] = await school.read("c.state.run.id")
    await school.do("start_run", lesson_id=lesson_id, name="8b")
    await school.do("open_poll", poll_id=poll_id)
    phone = await school.open_phone("Ben")
    note = phone.get_by_test_id("round-note")
    await write(phone, "text-answer", "Bogotá")
    await expect(phone.get_by_test_id("my-vote")).to_be_visible()
    second = await school.do("ask_again", poll_id=poll_id)
    await expect(note).to_have_text("Your answer from round 1 counts, unless you answer again.")
    await school.join("Carl", {second["poll_id"]: "Bogotta"})
    await school.do("reveal", **second, key=BOGOTA)
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Correct!+1,000")
    await school.check_access("earlier-answer", PHONE, page=phone)
    await school.do("ask_again", poll_id=poll_id)
    await expect(note).to_contain_text("does not count")
    await school.check_access("practice", PHONE, page=phone)


@chapter.add_step
async def accept_an_answer_in_both_classes(school):
    get = school.get
    await school.press("to-results", "view-results")
    await get("counting-round").select_option(label="Only round 1")
    await expect(get("round-chosen")).to_be_visible()
    await get("accept-result").first.click()
    await expect(get("accept-elsewhere")).to_have_count(1)
    await school.check_access("chosen-round", PROJECTOR)
    await school.press("accept-elsewhere")
    await expect(school.dialog.get_by_role("checkbox", name="8a")).to_be_checked()
    await school.check_access("other-classes", PROJECTOR)
    await school.confirm()
    await expect(get("accept-elsewhere")).to_have_count(0)


@chapter.add_step
async def change_the_weight_in_both_classes(school):
    get = school.get
    await school.press("to-edit", "edit-poll")
    await get("new-weight").fill("2")
    await school.press("save-poll")
    await expect(get("mark-changes")).to_contain_text("Ben")
    await school.press("confirm-delete")
    await expect(school.dialog.get_by_role("checkbox", name="8a")).to_be_checked()
    await school.confirm()
    await school.press("to-results", "archive")
    await school.press("archive-view", within=school.find_run(school.notes["8a"]))
    await expect(get("results")).to_contain_text("Weight 2")
    await expect(get("results").locator("[data-right]")).to_contain_text("Bogotta")
    await school.check_access("archived-correction", PROJECTOR)


@chapter.add_step
async def undo_the_correction(school):
    get = school.get
    await school.confirm("undo-correction")
    await expect(get("results").locator("[data-right]")).to_contain_text("Bogotá")
    await expect(get("results")).not_to_contain_text("Weight 2")
    await school.close_dialog()
