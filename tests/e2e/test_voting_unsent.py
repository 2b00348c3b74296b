"""What a student has filled in counts however its question ends, or else she is told."""

import hashlib

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, PROJECTOR, check_page
from tests.e2e.shared_browser import ON_SHARED_LOOP, hall, shared_chromium
from tests.e2e.test_voting_stage import KEY, PLANETS, SEAL, option, vote, write

__all__ = ["hall", "shared_chromium"]

pytestmark = ON_SHARED_LOOP


async def seal(stage, key):
    commitment = hashlib.sha256(key.encode()).hexdigest()
    return {"sealed": await stage.evaluate(SEAL, key), "commitment": commitment}


STATE = "import('/ftweb/client.js').then(({ connect }) => connect()).then(one => one.state)"
IS_AWAITED = """async () => {
    const connection = await (await import("/ftweb/client.js")).connect();
    await new Promise(resolve => connection.onLive("unsent", value => value !== null && resolve()));
}"""
LOCK_AND_UNLOCK = """() => {
    Object.defineProperty(document, "hidden", { value: true, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
    delete document.hidden;
    document.dispatchEvent(new Event("visibilitychange"));
}"""


async def open_class(hall, *, has_axe=False):
    """Return the teacher's page, and Ada's phone."""
    await hall.do("settings", names=True)
    stage, phone = await hall.open(presenter=True), await hall.open()
    await expect(phone.get_by_role("heading", level=1)).to_have_text("Who are you?")
    if has_axe:
        await check_page(phone, "who-are-you", PHONE)
    await write(phone, "name", "Ada")
    await expect(phone.get_by_role("heading", level=1)).to_have_text("You\u2019re in.")
    return stage, phone


async def fill_in(stage, phone, question, text):
    """Type an answer without sending it, and wait until the teacher's page knows of that."""
    await expect(phone.get_by_test_id("poll-question")).to_have_text(question)
    await phone.get_by_test_id("text-answer").first.fill(text)
    await stage.evaluate(IS_AWAITED)


async def press(stage, *handles):
    for handle in handles:
        await stage.get_by_test_id(handle).first.press("Enter")


async def test_each_button_that_ends_a_question_collects_what_is_typed(hall):
    stage, phone = await open_class(hall)
    key = await seal(stage, '["Mars"]:salt')
    for handle in ("close-poll", "next", "previous", "quick"):
        poll_id = await hall.ask("short", f"Ended by {handle}?", key=key)
        await fill_in(stage, phone, f"Ended by {handle}?", "Mars")
        await expect(stage.locator("#stage")).to_contain_text(f"Ended by {handle}?")
        await stage.get_by_test_id(handle).first.click()
        await expect(phone.get_by_test_id("submit-vote")).to_be_hidden()
        poll = (await phone.evaluate(STATE))["polls"][poll_id]
        assert (poll["status"], poll.get("mine"), poll["voters"]) == ("closed", "Mars", 1), handle

    await hall.do("settings", names=False)
    await hall.do("select_lesson", **await hall.do("create_lesson"))
    await hall.ask("text", "How was it?")
    await fill_in(stage, phone, "How was it?", "Frankly, it")
    await expect(phone.locator(".task")).to_contain_text("· Anonymous")
    await stage.get_by_test_id("next").click()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Frankly")
    await expect(stage.get_by_test_id("review")).to_contain_text("0 of 1")
    await expect(stage.locator("#stage")).not_to_contain_text("Frankly")


async def test_a_phone_that_was_away_says_what_was_not_sent(hall):
    stage, phone = await open_class(hall, has_axe=True)
    key = await seal(stage, '["Mars"]:salt')
    poll_id = await hall.ask("short", "Red?", key=key)
    await fill_in(stage, phone, "Red?", "Mars")
    await phone.goto("about:blank")
    await stage.get_by_test_id("next").click()
    await expect(stage.get_by_test_id("right-answer")).to_be_visible()
    await phone.goto(hall.bridge.origin)
    await expect(phone.get_by_test_id("not-in-time")).to_be_visible()
    await check_page(phone, "not-in-time", PHONE)
    await expect(phone.get_by_test_id("verdict")).to_contain_text("No answer")
    assert (await hall.do("tally", poll_id=poll_id))["voters"] == 0
    await hall.do("start_run", lesson_id="l0")
    await expect(phone.get_by_test_id("final-score")).to_contain_text("not sent in time")
    await expect(phone.get_by_test_id("not-in-time")).to_be_empty()


async def test_a_test_ends_without_its_keys_and_the_class_with_a_mark(hall):
    stage, phone = await open_class(hall)
    get = phone.get_by_test_id
    await hall.ask("number", "Planets?", key=await seal(stage, '["8"]:salt'), open=False)
    await hall.ask("single", "Hottest?", *PLANETS, key=await seal(stage, KEY), open=False)
    await hall.ask("short", "Red?", key=await seal(stage, '["Mars"]:salt'), weight=2, open=False)
    await hall.do("start_paced")
    await get("text-answer").fill("eight")
    await get("paced-next").click()
    await option(phone, "0").click()
    await get("paced-next").click()
    await get("text-answer").fill("Mar")
    await phone.reload()
    await expect(get("text-answer")).to_have_value("Mar")
    await get("paced-overview").click()
    await expect(get("paced-step").locator("small")).to_have_text(["Not sent", *["Answered"] * 2])
    await get("paced-step").last.click()
    await fill_in(stage, phone, "Red?", "Mars")
    await stage.get_by_test_id("stop-paced").click()
    await press(stage, "confirm-delete")
    await expect(get("text-answer")).to_have_count(0)
    await hall.do("start_paced")
    await get("paced-overview").click()
    await get("paced-step").first.click()
    await expect(get("text-answer")).to_have_value("eight")
    await fill_in(stage, phone, "Planets?", "8")

    await stage.get_by_test_id("end-paced").click()
    await stage.get_by_test_id("paced-keys").uncheck()
    await check_page(stage, "end-without-keys", PROJECTOR)
    await press(stage, "confirm-delete")
    await expect(stage.get_by_test_id("show-keys")).to_be_visible()
    await expect(get("handed-in")).to_be_visible()
    await check_page(phone, "handed-in", PHONE)
    await check_page(stage, "keys-withheld", PROJECTOR)

    # The finale of a lesson that is led would send the keys of all that was skipped.
    last = await hall.ask("rating", "How was it?")
    await hall.crowd([[vote(last, "5")]])
    await hall.do("reveal", poll_id=last)
    await expect(stage.get_by_test_id("undo-reveal")).to_be_attached()
    await stage.get_by_test_id("next").click()
    await expect(get("handed-in")).to_be_visible()
    assert not any("right" in poll for poll in (await phone.evaluate(STATE))["polls"].values())

    await stage.get_by_test_id("show-keys").click()
    await press(stage, "confirm-delete")
    await expect(get("my-mark")).to_have_text("3 of 4")
    await expect(stage.get_by_test_id("show-keys")).to_have_count(0)
    await check_page(phone, "own-mark", PHONE)
    await hall.do("start_run", lesson_id="l0")
    await expect(phone.get_by_role("heading", level=1)).to_have_text("That\u2019s all!")
    await expect(get("my-mark")).to_have_text("3 of 4")
    await check_page(phone, "class-ended", PHONE)
    await expect(get("name")).to_have_count(0)  # it would go to the next class
    await hall.do("settings", names=True)
    await hall.ask("rating", "Ready?")
    await write(phone, "name", "Ben")
    await expect(get("my-mark")).to_have_count(0)


async def test_an_answer_is_taken_back_and_a_draft_stays_with_its_student(hall):
    stage, phone = await open_class(hall)
    get = phone.get_by_test_id
    poll_id = await hall.ask("single", "Hottest?", *PLANETS)
    await option(phone, "1").click()
    await expect(get("my-vote")).to_be_visible()
    await check_page(phone, "take-back-choice", PHONE)
    await get("take-back").click()
    await expect(phone.get_by_text("You haven\u2019t voted yet.")).to_be_visible()
    await expect(phone.locator(".option :checked")).to_have_count(0)
    assert (await hall.do("tally", poll_id=poll_id))["voters"] == 0

    poll_id = await hall.ask("text", "Why?")
    await write(phone, "text-answer", "Because")
    await expect(get("my-vote")).to_be_visible()
    await check_page(phone, "take-back-text", {"width": 320, "height": 568})
    await get("take-back").click()
    await expect(phone.get_by_text("You haven\u2019t voted yet.")).to_be_visible()
    await stage.get_by_test_id("close-poll").click()
    await expect(get("submit-vote")).to_be_hidden()
    assert (await hall.do("tally", poll_id=poll_id))["voters"] == 0

    await hall.ask("text", "And you?")
    await fill_in(stage, phone, "And you?", "Ada's own")
    (device_id,) = (await stage.evaluate(STATE))["lessons"]["l0"]["names"]["_of"]
    await hall.do("remove_name", device_id=device_id)
    await expect(get("text-answer")).to_have_value("")
    await phone.reload()
    await expect(get("name")).to_be_visible()
    await expect(get("text-answer")).to_have_value("")

    pairs = {"targets": [r"$\frac{x^2}{a+b}$", r"$\sqrt{2}$"], "key": await seal(stage, '["0"]:s')}
    await hall.ask("matching", "Which?", r"$\alpha$", "*Two*", **pairs)
    await expect(get("match").first.locator("option")).to_have_text(["…", "(x^2)/(a+b)", "√2"])
    await expect(get("match").first).to_have_attribute("aria-label", "\u03b1")


@pytest.mark.release(part="apps")
async def test_an_answer_is_sent_when_the_time_ends_and_near_misses_are_offered(hall):
    stage, phone = await hall.open(presenter=True), await hall.open()
    key = await seal(stage, '["São Paulo"]:salt')
    # Loading the phone's page must not use up the time.
    await hall.ask("number", "Ready?")
    await write(phone, "text-answer", "1")
    await expect(phone.get_by_test_id("my-vote")).to_be_visible()
    asked = await hall.ask("short", "Brazil's largest city?", key=key, seconds=10)
    await phone.locator('[data-kind="short"]').get_by_test_id("text-answer").fill("sao paulo")
    await hall.crowd([[vote(asked, one)] for one in ("Sao Paolo", "Sao Paolo", "Paulo", "Rio")])
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("sao paulo", timeout=30_000)

    await expect(stage.get_by_test_id("next")).to_have_text("Reveal")
    await stage.get_by_test_id("next").click()
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Correct")
    near = stage.get_by_test_id("near-misses")
    await expect(near.locator("bdi")).to_have_text(["Sao Paolo", "Paulo"])
    await near.get_by_label("Accept: Sao Paolo").click()
    await expect(stage.locator("#stage")).to_contain_text("Right: 3 of 5")
    await expect(stage.get_by_test_id("right-answer")).to_have_text("✓ São Paulo")
    await check_page(stage, "voting-near-misses", PROJECTOR)


async def test_a_draft_that_she_deletes_or_that_follows_a_sent_answer_does_not_count(hall):
    stage, phone = await open_class(hall)
    field, receipt = phone.get_by_test_id("text-answer"), phone.get_by_test_id("my-vote")
    await hall.ask("short", "Red?", key=await seal(stage, '["Mars"]:salt'), seconds=600)
    await fill_in(stage, phone, "Red?", "Ven")
    await phone.evaluate(LOCK_AND_UNLOCK)
    await expect(receipt).to_contain_text("Ven")
    await field.clear()
    await field.press_sequentially("Mars")
    await expect(receipt).to_be_hidden()
    await expect(field).to_have_value("Mars")

    await field.press("Enter")
    await expect(receipt).to_contain_text("Mars")
    await field.clear()
    await field.fill("Mer")
    await phone.evaluate(LOCK_AND_UNLOCK)
    await expect(phone.get_by_text("not your unsent change")).to_be_visible()
    await expect(receipt).to_contain_text("Mars")
    await check_page(phone, "sent-answer-stands", PHONE)
