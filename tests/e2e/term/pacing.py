"""Students work through lessons at their own speed."""

from playwright.async_api import expect

from tests.e2e.accessibility import PHONE
from tests.e2e.term.school import CONNECTION
from tests.e2e.term.standings import expect_in_grid, expect_listed
from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_stage import (
    KEY,
    PLANETS,
    check_buttons,
    option,
    write,
)

chapter = Chapter()


async def press_enter(page, *handles):
    for handle in handles:
        await expect(page.get_by_test_id(handle)).to_be_visible()
        await page.get_by_test_id(handle).press("Enter")


@chapter.add_step
async def start_self_paced(school):
    get = school.get
    await school.begin_lesson("Planets")
    why = await school.seal("Its air traps the heat.")
    first = await school.ask(
        "single", "Which is hottest?", *PLANETS, key=KEY, explanation=why, open=False
    )
    await school.ask("short", "The red planet is ___.", key='["Mars"]:salt', open=False)
    await school.ask("number", "How many planets are there?", key='["8"]:salt', open=False)
    last = await school.ask("rating", "How was it?", open=False)
    await press_enter(school.page, "today-paced")
    for wanted in ("true", "false"):
        await school.press("paced-names")
        await school.wait_for(f"c.state.settings.names === {wanted}")
    await school.press("paced-phones")
    await press_enter(school.page, "confirm-delete")
    await expect(get("paced-grid")).to_be_visible()
    await school.wait_for("c.state.run.paced._phones_host && !c.state._ftweb_hosting")
    await school.join("Bob", {first: "1", last: "5"})


@chapter.add_step
async def work_on_a_phone(school):
    phone = await school.open_phone("Ada")
    field = phone.get_by_test_id("text-answer")
    await option(phone, "0").click()
    await press_enter(phone, "paced-next")
    await field.fill("mars")
    await press_enter(phone, "paced-next")
    await field.fill("eight")
    await press_enter(phone, "paced-overview")
    await expect_listed(phone, "Answered", "Answered", "Not sent", "No answer")
    await school.check_access("paced-overview", PHONE, page=phone, always=True)
    await phone.get_by_test_id("paced-step").nth(2).press("Enter")
    await expect(field).to_have_value("eight")
    await write(phone, "text-answer", "8")
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("8")
    await press_enter(phone, "paced-back")
    await phone.reload()
    await expect(field).to_have_value("mars")
    await press_enter(phone, "paced-overview")


@chapter.add_step
async def send_further_slides(school):
    """The page sends the first by itself. The button is for when that does not get through."""
    standings = ("Answered", "Answered", "Answered", "No answer", "")
    await school.ask("slide", "One more thing", open=False)
    await expect_listed(school.phone, *standings)
    async with school.hold_calls(CONNECTION, "send", "given[0].type === 'automatic:fill_paced'"):
        await school.ask("slide", "And another", open=False)
        await school.press_label("Send the rest of the lesson to the phones")
        await expect_listed(school.phone, *standings, "")


@chapter.add_step
async def watch_the_grid(school):
    get = school.get
    await expect_in_grid(school, "Bob", "answered", "none", "none", "anonymous")
    await get("paced-marks").press("Space")
    await expect_in_grid(school, "Ada", "wrong", "right", "right", "anonymous")
    await check_buttons(school.page)
    await school.check_access("paced-grid", always=True)
    await press_enter(school.page, "full-screen")
    await expect(get("paced-grid")).to_have_count(0)
    await expect(get("join-qr")).to_be_visible()
    await get("quick").first.press("Enter")
    await school.dialog.get_by_role("button", name="Cancel").press("Enter")
    await expect(get("confirm-delete")).to_have_count(0)
    await expect(get("turnout")).to_have_text("Finished: 0 of 2")
    await school.reload()
    await expect(get("join-qr")).to_be_visible()
    await expect(get("paced-grid")).to_have_count(0)
    await school.page.keyboard.press("Escape")
    await expect_in_grid(school, "Ada", "answered", "answered", "answered", "anonymous")


@chapter.add_step
async def interrupt_and_continue(school):
    await school.confirm("stop-paced")
    await expect(school.phone.get_by_test_id("paced-step")).to_have_count(0)
    await school.advance("Continue self-paced")
    await expect_in_grid(school, "Ada", "answered", "answered", "answered", "anonymous")


@chapter.add_step
async def end_and_mark(school):
    get = school.get
    phone = school.phone
    await press_enter(school.page, "end-paced", "confirm-delete")
    await expect(get("podium")).to_contain_text("2,000 points")
    await expect(get("podium")).not_to_contain_text("Ada")  # Bob would be last
    await expect(phone.get_by_test_id("final-score")).to_contain_text("2,000 points")
    await expect_listed(phone, "Wrong", "Correct!", "Correct!", "No answer", "", "")
    await phone.get_by_test_id("paced-step").first.press("Enter")
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Venus")
    await expect(phone.get_by_text("Its air traps the heat.")).to_be_visible()


@chapter.add_step
async def count_what_is_only_filled_in(school):
    await school.begin_lesson("Mixed")
    pairs = {"targets": ["Lima", "Oslo"], "key": '["0","1"]:salt'}
    await school.ask("matching", "Capitals?", "Peru", "Norway", **pairs, partial=True, open=False)
    await school.ask("number", "2 ÷ 6?", key=f'["{1 / 3}"]:salt', open=False)
    await school.confirm("start-paced")
    phone = await school.open_phone("Ada")
    await phone.get_by_test_id("match").first.select_option(label="Lima")
    await press_enter(phone, "paced-next")
    await phone.get_by_test_id("text-answer").fill("2/6")

    await press_enter(school.page, "end-paced")
    await school.get("paced-keys").uncheck()
    await school.check_access("end-paced", always=True)
    await press_enter(school.page, "confirm-delete")
    await expect(phone.get_by_test_id("handed-in")).to_be_visible()
    await expect_listed(phone, "Answered", "Answered")
    await check_buttons(school.page)

    await school.confirm("show-keys")
    await expect(phone.get_by_test_id("my-mark")).to_have_text("1.5 of 2")
    await expect(phone.get_by_test_id("final-score")).to_contain_text("1,500 points")
    await phone.get_by_test_id("paced-step").first.press("Enter")
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Peru = Lima, Norway = -")
    await school.check_access("half-matched", PHONE, page=phone, always=True)
    await press_enter(phone, "paced-next")
    await expect(phone.get_by_test_id("my-vote")).to_have_text("Your vote: 2/6")
