"""A catch-up that ftweb 1.4 has stored (``tests/examples/term/catch_ups.py``) is a sitting."""

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter
from tests.e2e.uploads import make_upload
from tests.examples.term.catch_ups import SAMPLES

TERM = (SAMPLES / "catch-up.ftweb-term").read_bytes()

chapter = Chapter()


@chapter.add_step
async def view_a_finished_catch_up(school):
    """Jon was absent. Ida was not, so her second try does not count."""
    get = school.get
    await get("add-files").set_input_files(make_upload("9k.ftweb-term", TERM))
    await school.press("add-ticked")
    await expect(get("add-dialog")).to_have_attribute("data-step", "added")
    await school.press("leave-adding")
    await school.press("to-results", "archive")
    await school.press("archive-view", within=get("archived-run").filter(has_text="9k"))
    await school.press("other-view", within=school.dialog)
    for name, marks in {"Ida": "2/2", "Jon": "1/2"}.items():
        await expect(school.dialog.get_by_role("row").filter(has_text=name)).to_contain_text(marks)


@chapter.add_step
async def see_whose_marks_a_correction_would_change(school):
    await school.press("other-view", within=school.dialog)
    await school.dialog.get_by_test_id("correct").first.click()
    changes = school.get("mark-changes")
    await expect(changes).to_contain_text("No student")
    await school.page.get_by_role("checkbox", name="Left out of the marks").check()
    await expect(changes.get_by_role("row")).to_contain_text(["Now", "Ida2/21/1", "Jon1/20/1"])
    await school.check_access("mark-changes")
    for left in (1, 0):
        await school.page.keyboard.press("Escape")
        await expect(school.page.locator("dialog[open]")).to_have_count(left)
