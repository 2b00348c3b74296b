"""The teacher leads a lesson from the projector."""

import json

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_term import answer

POLL = "c.state.polls[c.state.current]"

chapter = Chapter()


@chapter.add_step
async def change_the_settings(school):
    get = school.get
    await school.begin_lesson("Space")
    await school.press("to-start")
    await expect(school.page.locator(".settings > p")).to_have_text(
        "Leaderboard · Points for right answers"
    )
    await school.press_label("Settings")
    wanted = {"names": True, "board": False, "moderated": True, "points": False, "at_end": True}
    for name, value in wanted.items():
        await school.page.locator(f"#settings [name={name}]").click()
        await school.wait_for(f"c.state.settings.{name} === {json.dumps(value)}")
    await school.do("settings", **{name: not value for name, value in wanted.items()})
    await school.press("remote", "confirm-delete")
    token = school.bridge.config.identity.presenter_token
    assert token in await get("remote-link").get_attribute("href")
    await school.close_dialog()


@chapter.add_step
async def run_a_quick_poll(school):
    get = school.get
    phone = await school.open_phone()
    await get("quick").first.click()
    await answer((phone, "0"))
    for handle, status, is_shown in (
        ("close-poll", "closed", False),
        ("reopen-poll", "open", False),
        ("show-results", "open", True),
        ("hide-results", "open", False),
        ("next", "closed", True),
        ("undo-reveal", "open", False),
    ):
        await school.press(handle)
        await school.wait_for(f"{POLL}.status === '{status}'")
        await expect(phone.get_by_test_id("tally").first).to_be_visible(visible=is_shown)
    votes = get("tally").first.locator(".votes")
    track = get("tally").first.locator(".track")
    for part in (votes, track):
        await expect(part).to_be_hidden()
    await school.press("cover")
    for part in (votes, track):
        await expect(part).to_be_visible()
    await school.press("ask-again")
    await expect(school.page.locator("#kicker")).to_contain_text("Round 2")
    await expect(phone.get_by_test_id("my-vote")).to_have_count(0)


@chapter.add_step
async def open_other_views(school):
    await school.press("show-join")
    await expect(school.dialog.get_by_role("img", name="QR code to join")).to_be_visible()
    await school.press_label("Close", school.dialog)
    async with school.page.context.expect_page() as opening:
        await school.press("small-window")
    small = await opening.value
    await expect(small.get_by_role("heading", name="Quick poll")).to_be_visible()
    await small.close()


@chapter.add_step
async def accept_typed_answers(school):
    poll_id = await school.ask("short", "Which is the largest?", key='["Jupiter"]:salt')
    for typed in ("jupiter", "Jupitter", "Zeus", "Mars"):
        await school.join(ballots={poll_id: typed})
    stage = school.page.locator("#stage")
    await school.advance("Reveal")
    await expect(stage).to_contain_text("Right: 1 of 4")
    await school.press("accept-near-miss")
    await expect(stage).to_contain_text("Right: 2 of 4")
    await school.press_label("Accept: Zeus", stage)
    await expect(stage).to_contain_text("Right: 3 of 4")
    for right in (2, 3):  # the second press takes the refusal back
        await school.press("refuse")
        await expect(stage).to_contain_text(f"Right: {right} of 4")


@chapter.add_step
async def moderate_questions(school):
    get = school.get
    await school.do("settings", moderated=True)
    await school.press("take-questions")
    await expect(get("take-questions")).to_be_checked()
    poll_id = await school.read("c.state.run.kept_open")
    await school.join(ballots={poll_id: [f"Why {number}?" for number in range(10)]})
    await school.unfold("review")
    inbox, review = get("class-questions"), get("review")
    await school.press_label("Show: Why 0?", review)
    await expect(inbox).to_have_text("Open questions: 1")
    await school.press_label("Hide: Why 1?", review)
    await school.press_label("Approve 12 waiting", review)  # with the four typed answers
    await expect(inbox).to_have_text("Open questions: 9")
    await school.press_label("Answered: Why 0?", review)
    await expect(inbox).to_have_text("Open questions: 8")
    await review.locator("summary").click()


@chapter.add_step
async def go_through_questions(school):
    get = school.get
    await school.press("class-questions", "next-page")
    await expect(get("page-range")).to_have_text("7\u20139 of 9")
    await school.press("previous-page")
    await expect(get("page-range")).to_have_text("1\u20136 of 9")
    await get("tally").first.get_by_role("button").click()
    await expect(get("page-range")).to_have_text("1\u20136 of 8")
    await get("mark-answered").first.click()
    await school.wait_for("c.state.polls[c.state.run.kept_open].answered.length === 2")
    await school.press("keep-open")
    await expect(get("take-questions")).not_to_be_checked()


@chapter.add_step
async def go_from_the_finale_to_the_results(school):
    get = school.get
    await school.do("show_finale")
    await school.press("finale-results")
    await expect(get("results").locator("[data-right] bdi")).to_have_count(3)
    await expect(get("results")).to_be_in_viewport()


@chapter.add_step
async def send_a_word_in_any_field_of_a_cloud(school):
    phone = school.phone
    await school.do("settings", moderated=False)
    await school.ask("cloud", "Which words come to mind?")
    await expect(phone.get_by_test_id("poll-question")).to_have_text("Which words come to mind?")
    fields = phone.get_by_test_id("text-answer")
    await expect(fields.first).to_have_js_property("required", True)
    await fields.nth(1).fill("echo")
    await school.press("submit-vote", within=phone)
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("echo")
