"""The frame of the presenter's page, and its start place."""

import re
from types import SimpleNamespace

from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, check_page
from tests.e2e.shared_browser import ON_SHARED_LOOP, hall, shared_chromium
from tests.e2e.test_voting_remote import add_picture_and_explanation, save_quiz_question
from tests.e2e.test_voting_stage import named, vote

__all__ = ["hall", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

LAPTOP = {"width": 1366, "height": 768}
CONNECT = "async () => void (globalThis.c = await (await import('/ftweb/client.js')).connect())"
LISTED = "c.state?.lessons[c.state.lesson].names._listed"
PRESS = "all => all.forEach(one => document.querySelector(one).click())"
HOLD_THE_DOOR = """() => {
    const all = Object.getPrototypeOf(c), { send } = all;
    all.send = function (message) {
        if (message.type?.endsWith("put_students")) globalThis.listed = true;
        if (message.ftweb !== "door") return send.call(this, message);
        return new Promise(() => (globalThis.held = true));
    };
}"""


async def test_a_teacher_finds_her_way_from_one_class_to_the_next(hall):
    page = await hall.open(presenter=True)
    await page.set_viewport_size(LAPTOP)
    await expect(page.get_by_test_id("hosting")).to_have_text("The class needs the laptop")
    await expect(page.get_by_test_id("laptop-cover")).to_have_attribute("data-covered", "false")
    await addresses(page)
    await first_class(hall, page)
    await finished_class(hall, page)
    await next_class(page)
    await stale_class(hall, page)
    await reopened_class(page)
    await addresses(await hall.open(presenter=True, locale="ar"))


async def test_a_typed_class_stays_until_a_class_starts(hall):
    other = (await hall.do("create_lesson", title="Waves"))["lesson_id"]
    await hall.do("start_run", lesson_id="l0", name="9b")
    await hall.ask("rating", "How was it?")
    page = await hall.open(presenter=True)
    get = page.get_by_test_id
    await get("today-class").fill("9c")
    await hall.do("start_run", lesson_id="l0")  # what End class sends, here or on the remote
    await expect(get("run-name")).to_have_value("")
    await expect(get("today-class")).to_have_value("9c")

    await get("today-class").fill("9a")
    await get("today-lesson").select_option(other)
    await expect(get("run-date")).to_contain_text("Waves")
    await get("start-class").click()
    await expect(get("class-name")).to_have_value("9a")
    await get("class-name").fill("")
    await get("confirm-delete").click()
    await expect(get("today-class")).to_have_value("")

    await get("today-class").fill("9a")
    await hall.do("start_run", lesson_id="l0", name="10a")
    await expect(get("today-class")).to_have_value("10a")


async def test_a_page_that_opens_during_a_question_shows_it(hall):
    await hall.ask("rating", "How was it?")
    page = await hall.open(presenter=True)
    await is_in(page, "present")
    await page.get_by_test_id("to-start").click()
    await page.reload()
    await is_in(page, "start")
    await hall.do("show_finale")
    await page.goto(hall.bridge.origin + "/presenter.html")
    await expect(page.get_by_test_id("to-start")).to_have_attribute("aria-current", "page")


async def test_start_holds_back_a_code_that_it_may_replace(hall):
    page = await hall.open(presenter=True)
    get = page.get_by_test_id

    async def expect_code(*, is_shown):
        for part in (get("join-qr").locator("svg"), get("shown-code")):
            await expect(part).to_have_css("opacity", str(int(is_shown)))

    await expect_code(is_shown=True)
    await get("today-class").fill("9a")
    await expect_code(is_shown=False)
    await check_page(page, "voting-code-held-back", LAPTOP)
    before = await get("shown-code").inner_text()
    await get("start-now").click()
    await expect_code(is_shown=True)
    assert await get("shown-code").inner_text() != before
    for name in ("9b", "9a"):
        await get("today-class").fill(name)
        await expect_code(is_shown=name == "9a")
    await hall.ask("rating", "How was it?")
    await hall.do("start_run", lesson_id="l0")
    await expect_code(is_shown=False)


async def test_the_folded_settings_open_for_a_script_and_for_tab(hall):
    page = await hall.open(presenter=True)
    fold = page.get_by_role("button", name="Settings", exact=True)
    await expect(fold).to_have_attribute("aria-expanded", "false")
    switches = [*await page.get_by_test_id("setting").all(), page.get_by_test_id("own-devices")]
    assert len(switches) == 6
    for switch in switches:
        await expect(switch).not_to_be_in_viewport(ratio=0.5)
        was_on = await switch.is_checked()
        await switch.click()
        await expect(switch).to_be_checked(checked=not was_on)
        await fold.click()
    await page.keyboard.press("Tab")
    await expect(switches[0]).to_be_in_viewport(ratio=0.99)


async def test_a_class_that_starts_while_the_sample_is_added_gets_it(hall):
    page = await hall.open(presenter=True)
    await page.get_by_test_id("today-class").fill("9a")
    await page.evaluate(PRESS, [".sample-offer button", "[data-testid=start-now]"])
    await expect(page.get_by_test_id("go-on")).to_be_visible()
    await page.evaluate(CONNECT)
    lesson = "[c.state.run._name, c.state.lessons[c.state.lesson]._order.length]"
    assert await page.evaluate(lesson) == ["9a", 6]


async def test_phones_load_pictures_ahead_only_once_the_class_has_started(hall):
    page = await hall.open(presenter=True)
    await page.evaluate(CONNECT)
    teacher = SimpleNamespace(get=page.get_by_test_id)
    await add_picture_and_explanation(teacher)
    await save_quiz_question(teacher, "What is the root of 9?")
    await page.wait_for_function("() => c.state.lessons.l0.maths")  # it comes with the pictures
    assert not await page.evaluate("c.state.run.locked?.length")
    await hall.do("start_run", lesson_id="l0")
    await page.wait_for_function("() => c.state.run.locked?.length === 1")


async def test_the_chosen_lesson_stays_when_the_class_before_is_ended(hall):
    other = (await hall.do("create_lesson", title="Waves"))["lesson_id"]
    await hall.do("start_run", lesson_id="l0", name="9b")
    await hall.ask("rating", "How was it?")
    page = await hall.open(presenter=True)
    get = page.get_by_test_id
    await get("today-class").fill("9c")
    await get("today-lesson").select_option(other)
    await get("end-class").filter(visible=True).click()
    await get("confirm-delete").click()
    await expect(get("run-name")).to_have_value("")
    await expect(get("to-start")).to_have_attribute("aria-current", "page")
    await expect(get("today-class")).to_have_value("9c")
    await expect(get("today-lesson")).to_have_value(other)


async def test_a_class_that_is_only_typed_gets_its_lesson_and_ends_settled(hall):
    await hall.do("settings", names=True)
    page = await hall.open(presenter=True)
    await page.evaluate(CONNECT)
    await only_typed(hall, page)
    await open_items(hall, page)
    await after_another_class(hall, page)


async def only_typed(made, page):
    get = page.get_by_test_id
    await get("today-class").fill("9a")
    await made.crowd([[named(name)] for name in ("Samuel Roth", "Mia", "Omar")])
    await expect(get("start-status")).to_have_text("“9a” has not started yet.")
    await expect(page.locator("#class-heading")).to_have_text("No class started")
    await get("quick").first.click()
    await page.wait_for_function(f"() => {LISTED}")
    await expect(get("run-name")).to_have_value("9a")
    await expect(get("remove-name")).to_have_count(3)

    await get("today-class").fill("9b")
    await get("quick").first.click()
    await page.get_by_role("radio", name="Go on with “9a”").check()
    await get("confirm-delete").click()
    await page.wait_for_function("() => Object.keys(c.state.polls).length === 2")
    await expect(get("today-class")).to_have_value("9a")


async def open_items(made, page):
    get, inside = page.get_by_test_id, page.locator("dialog").get_by_test_id
    await made.do("start_run", lesson_id="l0")
    await page.get_by_role("group", name="Recent classes").get_by_text("9a").click()
    await get("start-now").click()
    await page.wait_for_function(f"() => {LISTED}")
    poll = await made.ask("rating", "How was it?")
    await made.crowd([[named("Sammy")], [named("Zoe")], [vote(poll, 3)]])
    await get("end-class").click()
    await expect(inside("absent").locator("li")).to_have_text(["Mia", "Omar", "Samuel Roth"])
    await check_page(page, "voting-open-items", LAPTOP)
    for answer in ("Sammy: This is Samuel Roth", "Zoe: New student"):
        await inside("unlisted").get_by_label(answer).click()
    await inside("nameless").get_by_label("This is Omar").click()
    await inside("reveal-open").click()
    await expect(inside("open-items")).to_have_count(0)
    await expect(inside("absent").locator("li")).to_have_text(["Mia"])
    await get("confirm-delete").click()


async def after_another_class(made, page):
    """The lesson is filed, but its list waits, since phones of the other class may be inside."""
    get = page.get_by_test_id
    await expect(get("run-name")).to_have_value("")
    await made.do("start_run", lesson_id="l0", name="9b")
    await made.ask("rating", "How was it?")
    await made.do("start_run", lesson_id="l0")
    await expect(get("archive")).to_have_text("Archive (3)")
    await get("today-class").fill("9a")
    await get("quick").first.click()
    await expect(page.get_by_role("radio", name="Start “9a”")).to_be_checked()
    await page.keyboard.press("Escape")
    assert await page.evaluate("c.state.polls") == {}
    await made.ask("rating", "Asked on the remote")
    await expect(get("notice")).to_contain_text("filed under “9a”")
    await expect(get("use-list")).to_be_visible()
    assert "Omar" not in await page.evaluate("JSON.stringify(c.state.lessons)")


async def is_in(page, place):
    await expect(page).to_have_url(re.compile(f"place={place}"))
    await expect(page.get_by_test_id(f"to-{place}")).to_have_attribute("aria-current", "page")
    await expect(page.locator(f"main > #{place}")).to_be_in_viewport(ratio=0.995)


async def addresses(page):
    get = page.get_by_test_id
    for place in ("edit", "start", "present", "results"):
        await get(f"to-{place}").click()
        await is_in(page, place)
    await page.keyboard.press("Shift+Tab")  # not into the place before
    await expect(get("to-results")).to_be_focused()
    await page.go_back()
    await is_in(page, "present")
    await page.reload()
    for size in (PHONE, LAPTOP):
        await is_in(page, "present")
        await page.set_viewport_size(size)
    await get("new-question").focus()
    await is_in(page, "edit")
    await get("join-qr").hover()
    await is_in(page, "start")
    await expect(get("new-question")).not_to_be_focused()


async def confirm(page, code):
    await expect(page.locator('[data-testid="code-choice"]:checked')).to_have_value(code)
    await page.get_by_test_id("confirm-delete").click()


async def first_class(made, page):
    get = page.get_by_test_id
    await made.do("settings", moderated=True)
    await made.do("rename_run", name="9a")
    await get("use-list").click()
    await confirm(page, "same")
    await made.crowd([[named("Anna")]])
    anna = page.locator("#start").get_by_text("Anna")
    await expect(get("unapproved")).to_be_visible()
    await expect(anna).to_be_hidden()
    await get("unapproved").locator("summary").click()
    await check_page(page, "voting-start", LAPTOP)
    await get("approve-name").click()
    await expect(page.locator("#names")).to_contain_text("Anna")
    await get("quick").first.click()
    await is_in(page, "present")
    await expect(get("poll-question")).to_have_text("Quick poll")


async def finished_class(made, page):
    get, main = page.get_by_test_id, page.locator("#start .primary")
    await expect(main).to_have_text("Go to the lesson")
    await made.do("show_finale")
    await page.goto(made.bridge.origin + "/presenter.html")
    await expect(main).to_have_text("Start the next class")
    for part in (main, get("join-qr").locator("svg")):
        await expect(part).to_be_in_viewport(ratio=0.99)
    await page.evaluate(CONNECT)
    code = await page.evaluate("c.joinCode")
    await main.click()
    await expect(main).to_have_text("Go to the lesson")
    await expect(get("run-name")).to_have_value("9a")
    assert await page.evaluate("c.joinCode") == code
    await page.wait_for_function(f"() => {LISTED}")


async def next_class(page):
    """Its list waits until the earlier class is shut out, also across a reload."""
    get = page.get_by_test_id
    code = await get("shown-code").inner_text()
    await page.evaluate(HOLD_THE_DOOR)
    await get("today-class").fill("9b")
    await get("today-class").press("Enter")
    await page.wait_for_function("() => globalThis.held")
    assert not await page.evaluate("c.send({ type: 'clock' }).then(() => globalThis.listed)")
    await page.reload()
    await page.evaluate(CONNECT)
    await page.wait_for_function(f"() => {LISTED}")
    assert await page.evaluate("c.joinCode") != code


async def stale_class(made, page):
    await made.ask("rating", "Left open")
    main = page.locator("#start .primary")
    await expect(main).to_have_text("Go to the lesson")
    await page.evaluate("() => { Object.getPrototypeOf(c).time = () => Date.now() / 1e3 + 86400 }")
    await expect(main).to_have_text("Go on with it")


async def reopened_class(page):
    """It stays in the archive for as long as the class before it is not shut out."""
    get = page.get_by_test_id
    await page.evaluate(HOLD_THE_DOOR)
    await page.evaluate("""() => {
        const later = setTimeout;
        globalThis.setTimeout = (work, ms) => later(work, ms === 20_000 ? 0 : ms);
    }""")
    await get("archive").click()
    row = get("archived-run").last
    # Only a run without a class is reopened. Any other gets a further sitting.
    unfile = "run_id => c.send({ type: 'rename_run', run_id, name: '' })"
    await page.evaluate(unfile, await row.get_attribute("data-run-id"))
    await expect(row.locator("h3")).not_to_contain_text("9a")
    await row.get_by_test_id("go-on-with").click()
    await page.locator('[data-testid="code-choice"][value="shut"]').check()
    await confirm(page, "shut")
    await expect(get("notice")).to_contain_text("not shut out yet")
    assert "Anna" not in await page.evaluate("JSON.stringify(c.state)")
