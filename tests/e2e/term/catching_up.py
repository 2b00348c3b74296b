"""A catch-up that ftweb 1.4 has stored (``tests/examples/term/catch_ups.py``) shows, and ends."""

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_term import answer
from tests.e2e.uploads import make_upload
from tests.examples.term.catch_ups import SAMPLES

TERM = (SAMPLES / "catch-up.ftweb-term").read_bytes()
REOPEN = """async run_id => {
    const { download } = await import("/ftweb/files.js");
    const { file, about } = c.state._archive[run_id];
    const saved = await c.open(await (await download(file).done).text());
    const value = { ...saved, name: about.name };
    await c.send({ type: "reopen_part", run_id, part: 0, path: [], value });
    await c.send({ type: "reopen_run", run_id, parts: 1 });
}"""

chapter = Chapter()


def find_catch_up(school):
    return school.get("archived-run").filter(has=school.get("catch-up-label"))


@chapter.add_step
async def view_a_finished_catch_up(school):
    """Jon was absent. Ida was not, so her second try does not count."""
    get = school.get
    await get("add-files").set_input_files(make_upload("9k.ftweb-term", TERM))
    await school.press("add-ticked")
    await expect(get("add-dialog")).to_have_attribute("data-step", "added")
    await school.press("leave-adding")
    await school.press("to-results", "archive")
    await expect(find_catch_up(school).get_by_test_id("go-on-with")).to_have_count(0)
    await school.press("archive-view", within=find_catch_up(school))
    await expect(school.dialog.get_by_test_id("catch-up-notes")).to_contain_text("Ida")
    await expect(school.dialog.get_by_role("row").filter(has_text="Jon")).to_contain_text("1/2")
    await school.close_dialog()


@chapter.add_step
async def end_a_catch_up_in_progress(school):
    """No button resumes one, so messages put it in progress, as it may be at an upgrade."""
    get = school.get
    run_id = await find_catch_up(school).get_attribute("data-run-id")
    await school.wait_for(f"c.state._archive['{run_id}'].file")
    await school.page.evaluate(REOPEN, run_id)
    await school.wait_for("c.state.run.paced")
    await school.press("to-present")
    phone = await school.open_phone("Kim")
    await answer((phone, "0"))
    await school.press("paced-overview", within=phone)
    await expect(phone.get_by_test_id("paced-step").locator("small")).to_have_text(
        ["Answered", "No answer"]
    )
    # Whatever else reaches the screen, the page makes the catch-up self-paced again.
    await school.do("select_poll", poll_id=await school.read("c.state.run.paced.order[0]"))
    await school.read("c.send({ type: 'clock' })")  # its reply comes after that change
    await expect(get("paced-student")).to_have_count(3)
    await expect(get("paced-grid")).to_be_visible()
    await school.confirm("end-catch-up")
    await expect(get("catch-up-notes")).to_contain_text("Ida")
    await expect(get("results").get_by_role("row").filter(has_text="Kim")).to_contain_text("1/2")
    await school.check_access("catch-up")
    await expect(phone.get_by_test_id("paced-step")).to_have_count(0)
    await expect(phone.get_by_test_id("verdict")).to_be_empty()
    await school.show_class("view-term", "9k")
    await expect(get("term-table").get_by_role("row").filter(has_text="Kim")).to_contain_text("1/2")
