"""A phone's page under a finger: answers that fill the screen, dragging, pairs and the verdict."""

import hashlib
import itertools

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import check_page
from tests.e2e.shared_browser import ON_SHARED_LOOP, hall, shared_chromium
from tests.e2e.test_voting_stage import KEY, PLANETS, QUIZ, option, write

__all__ = ["hall", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

SMALL = {"width": 320, "height": 568}
LARGE = {"width": 390, "height": 844}
FRAME = "tile => getComputedStyle(tile.querySelector('input')).borderTopStyle"
FORMULA_FITS = """() => {
    const [math, tile] = [".option math", ".option"].map(one => document.querySelector(one));
    return math?.getBoundingClientRect().right < tile.getBoundingClientRect().right;
}"""
OVERSCROLL = """[document.documentElement, document.body].map(
    one => getComputedStyle(one).overscrollBehaviorY)"""
MOVING = "verdict => verdict.getAnimations({ subtree: true }).length"


async def open_phone(hall, locale="en"):
    """A phone with a touch screen and a name."""
    context = await hall.browser.new_context(
        viewport=LARGE, has_touch=True, is_mobile=True, locale=locale
    )
    phone = await context.new_page()
    phone.on("pageerror", lambda error: hall.errors.append(str(error.stack)))
    await hall.do("settings", names=True)
    await phone.goto(f"{hall.bridge.origin}/#join={hall.bridge.config.identity.join_token}")
    await write(phone, "name", "Ada")
    await expect(phone.get_by_test_id("my-name")).to_be_visible()
    return phone


async def ask(hall, phone, kind, question, *options, **more):
    poll_id = await hall.ask(kind, question, *options, **more)
    await expect(phone.get_by_test_id("poll-question")).to_have_text(question)
    return poll_id


async def find_centre(locator):
    box = await locator.bounding_box()
    return {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}


class Finger:
    """Real touch input, which the browser may take for scrolling."""

    def __init__(self, session):
        self.session = session
        self.at = None

    async def press(self, point):
        self.at = point
        await self._send("touchStart", [point])

    async def slide(self, y):
        start = self.at["y"]
        for step in range(1, 7):
            self.at = self.at | {"y": start + (y - start) * step / 6}
            await self._send("touchMove", [self.at])

    async def lift(self):
        await self._send("touchEnd", [])

    async def _send(self, kind, points):
        await self.session.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": points})


async def test_answers_fill_the_screen_and_are_counted_only_when_they_are(hall):
    phone = await open_phone(hall)
    labels = [["Yes", "No"], [*PLANETS, "Earth"], ["A heavy stone falls faster", *PLANETS]]
    for number, (size, options) in enumerate(itertools.product((SMALL, LARGE), labels)):
        await phone.set_viewport_size(size)
        await ask(hall, phone, "single", f"Which is it, {number}?", *options, seconds=600)
        tiles = [await one.bounding_box() for one in await phone.get_by_test_id("option").all()]
        receipt = await phone.locator(".receipt").bounding_box()
        assert receipt["y"] + receipt["height"] == pytest.approx(size["height"], abs=1)
        assert 0 < receipt["y"] - tiles[-1]["y"] - tiles[-1]["height"] < 16
        area = sum(tile["width"] * tile["height"] for tile in tiles)
        assert area > 0.4 * size["width"] * size["height"], (size, options)

    poll_id = await ask(hall, phone, "single", "Hottest?", *PLANETS, key=QUIZ)
    solid, venus = phone.locator(".option[data-solid]"), option(phone, "1")
    await expect(solid).to_have_count(3)
    before = await venus.bounding_box()
    await phone.context.set_offline(True)
    await venus.tap()
    await expect(solid).to_have_text(["BVenus"])
    await expect(phone.get_by_test_id("sending")).to_be_visible()
    assert await venus.evaluate(FRAME) == "dashed"
    await phone.context.set_offline(False)
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Venus", timeout=30_000)
    assert await venus.evaluate(FRAME) == "solid"
    assert await venus.bounding_box() == before

    verdict = phone.get_by_test_id("verdict")
    await verdict.evaluate("one => one.onanimationstart = () => one.dataset.moved = 'yes'")
    await hall.do("reveal", poll_id=poll_id, key=KEY)
    await expect(verdict).to_contain_text("Correct!")
    await expect(verdict).to_have_attribute("data-moved", "yes")
    await expect(verdict).to_be_in_viewport(ratio=1)
    assert (await verdict.bounding_box())["height"] > LARGE["height"] / 2

    await phone.emulate_media(reduced_motion="reduce")
    poll_id = await ask(hall, phone, "single", "Coldest?", *PLANETS, key=QUIZ)
    await verdict.evaluate("one => delete one.dataset.moved")
    await hall.do("reveal", poll_id=poll_id, key=KEY)
    await expect(verdict).to_contain_text("No answer")
    assert await verdict.evaluate(MOVING) == 0
    assert await verdict.get_attribute("data-moved") is None


async def test_nothing_is_cut_off_and_no_tap_goes_astray(hall):
    phone = await open_phone(hall)
    await phone.set_viewport_size(SMALL)
    formula = r"$C_6H_{12}O_6 + 6O_2 \rightarrow 6CO_2 + 12H_2O$"
    await ask(hall, phone, "single", "Balanced?", formula, "None", shuffled=True)
    await phone.wait_for_function(FORMULA_FITS)
    await option(phone, "1").tap()
    await expect(phone.get_by_test_id("my-vote")).to_have_text("Your vote: None")
    before = await option(phone, "1").bounding_box()
    assert await phone.evaluate(OVERSCROLL) == ["auto", "auto"]
    await hall.bridge.stop()
    await expect(phone.get_by_test_id("no-bridge")).to_be_visible()
    assert await option(phone, "1").bounding_box() == pytest.approx(before, abs=16)

    assert await phone.evaluate(OVERSCROLL) == ["none", "none"]
    async with phone.expect_event("dialog") as asked:
        await phone.evaluate("void setTimeout(() => location.reload())")
    assert (await asked.value).type == "beforeunload"
    await (await asked.value).dismiss()
    await expect(phone.get_by_test_id("my-vote")).to_have_text("Your vote: None")


async def test_a_remote_keeps_its_screen_on_without_wake_lock(hall):
    context = await hall.browser.new_context(viewport=LARGE, has_touch=True, is_mobile=True)
    await context.add_init_script("delete Navigator.prototype.wakeLock")
    remote = await context.new_page()
    remote.on("pageerror", lambda error: hall.errors.append(str(error.stack)))
    token = hall.bridge.config.identity.presenter_token
    await remote.goto(f"{hall.bridge.origin}/presenter.html#presenter={token}")
    note, video = remote.get_by_test_id("screen-note"), remote.locator("video")
    await expect(note).to_contain_text("Tap here")
    await check_page(remote, "remote-screen-tap")
    await remote.get_by_test_id("to-present").tap()
    await expect(video).not_to_have_js_property("currentTime", 0)
    await expect(note).to_have_count(0)

    await video.evaluate("video => video.pause()")  # as a phone does when music starts
    await expect(note).to_contain_text("Tap here")
    await remote.evaluate("void (HTMLMediaElement.prototype.play = () => Promise.reject())")
    await note.get_by_role("status").tap()
    await expect(note).to_contain_text("may lock itself")
    await check_page(remote, "remote-screen-refused")

    await remote.get_by_test_id("screen-off").tap()
    await remote.get_by_test_id("to-start").tap()
    await expect(remote.get_by_test_id("start-now")).to_be_in_viewport()
    await expect(note).to_have_count(0)


async def test_what_is_not_sent_outlasts_a_quick_poll_and_a_reload(hall):
    phone = await open_phone(hall)
    get = phone.get_by_test_id

    async def interrupt_and_send(poll_id, receipt):
        await ask(hall, phone, "single", "Too hard?", "Yes", "No")
        await hall.do("open_poll", poll_id=poll_id)
        await expect(get("submit-vote")).to_be_visible()
        await phone.reload()
        await expect(get("my-name")).to_be_visible()
        await expect(get("my-vote")).to_have_count(0)
        await get("submit-vote").tap()
        await expect(get("my-vote")).to_have_text(f"Your vote: {receipt}")

    poll_id = await ask(hall, phone, "multiple", "Rocky?", *PLANETS, shuffled=True)
    await option(phone, "2").tap()
    await interrupt_and_send(poll_id, "Mars")
    poll_id = await ask(hall, phone, "ranking", "Largest first", *PLANETS)
    await option(phone, "1").tap()
    await phone.get_by_role("button", name="Move up: Venus").tap()
    await interrupt_and_send(poll_id, "Venus, Mercury, Mars")
    poll_id = await ask(hall, phone, "text", "Why?")
    await get("text-answer").fill("The clouds")
    await interrupt_and_send(poll_id, "The clouds")

    # A page that is left hands a timed draft in, but may be gone before that is sent.
    await ask(hall, phone, "text", "Quickly?", seconds=600)
    await get("text-answer").fill("In a hurry")
    await phone.reload()
    await expect(get("text-answer")).to_have_value("In a hurry")

    await hall.do("start_paced")
    await get("paced-overview").tap()
    await get("paced-step").filter(has_text="Why?").tap()
    await get("text-answer").fill("The air")
    await hall.do("stop_paced")
    await expect(get("text-answer")).to_have_count(0)
    await hall.do("start_paced")
    await expect(get("text-answer")).to_have_value("The air")
    await hall.do("stop_paced")

    await ask(hall, phone, "text", "And now?")
    await get("text-answer").fill("Not for the next question")
    await phone.goto("about:blank")
    await hall.ask("text", "And why not?")
    await phone.goto(hall.bridge.origin)
    await expect(get("my-name")).to_be_visible()
    await expect(get("text-answer")).to_have_value("")


async def test_options_are_ordered_by_dragging(hall):
    phone = await open_phone(hall)
    finger = Finger(await phone.context.new_cdp_session(phone))
    names, submit = phone.locator(".ranking [dir]"), phone.get_by_test_id("submit-vote")
    poll_id = await ask(hall, phone, "ranking", "Largest first", *PLANETS)
    await finger.press(await find_centre(option(phone, "0")))
    await finger.slide((await find_centre(option(phone, "2")))["y"])
    await hall.crowd([[{"type": "vote", "poll_id": poll_id, "choice": ["0", "1", "2"]}]])
    await finger.lift()
    await expect(names).to_have_text(["Venus", "Mars", "Mercury"])
    await option(phone, "2").tap()  # for those who cannot drag
    await phone.get_by_role("button", name="Move up: Mars").tap()
    await submit.tap()
    await expect(phone.get_by_test_id("my-vote")).to_have_text("Your vote: Mars, Venus, Mercury")
    await check_page(phone, "phone-ranking", SMALL)

    await finger.press(await find_centre(option(phone, "2")))
    await finger.slide((await find_centre(option(phone, "0")))["y"])
    await hall.do("close_poll", poll_id=poll_id)
    await expect(submit).to_be_hidden()
    await finger.lift()
    await hall.do("reopen_poll", poll_id=poll_id)
    await expect(submit).to_be_visible()
    await expect(names).to_have_text(["Mars", "Venus", "Mercury"])

    # A list that is longer than the screen scrolls under a finger, and is dragged by its grips.
    letters = list("abcdefghijkl")
    await ask(hall, phone, "ranking", "Many", *letters)
    await expect(phone.locator(".more-below")).to_be_visible()
    await finger.press(await find_centre(option(phone, "0").locator(".grip")))
    await finger.slide(SMALL["height"] - 70)
    await expect(phone.locator(".more-below")).to_be_hidden()
    await finger.lift()
    await expect(names).to_have_text([*letters[1:], "a"])
    scrolled = await phone.evaluate("scrollY")
    await finger.press(await find_centre(option(phone, "6")))
    await finger.slide(finger.at["y"] + 150)
    await finger.lift()
    await phone.wait_for_function("before => scrollY < before", arg=scrolled)
    await expect(names).to_have_text([*letters[1:], "a"])

    await phone.set_viewport_size({"width": 568, "height": 320})
    await ask(hall, phone, "multiple", "Sideways", *letters, seconds=600)
    await expect(submit).to_be_in_viewport()
    await phone.locator(".more-below").tap()
    await phone.wait_for_function("scrollY > 50")
    await expect(phone.get_by_test_id("timer")).to_be_in_viewport(ratio=1)
    await expect(phone.locator(".option :checked")).to_have_count(0)


async def test_pairs_are_matched_by_tapping_in_either_order(hall):
    phone = await open_phone(hall, "ar")
    key = '["0","1","0"]:salt'
    quiz = {"sealed": "", "commitment": hashlib.sha256(key.encode()).hexdigest()}
    animals, groups = ["حوت", "نسر", "خفاش"], ["ثدييات", "طيور", "أسماك"]
    poll_id = await ask(hall, phone, "matching", "صنّف", *animals, targets=groups, key=quiz)
    options, targets = phone.get_by_test_id("match-option"), phone.get_by_test_id("match-target")
    whale, eagle, bat = await options.all()
    mammals, birds, fish = await targets.all()
    await whale.tap()
    await fish.tap()
    await phone.get_by_test_id("submit-vote").tap()  # one pair is an answer too
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("حوت = أسماك")
    # The whale is corrected, the eagle is let go again, and two share a match.
    for tapped in (birds, eagle, eagle, eagle, bat, mammals, mammals, whale):
        await tapped.tap()
    await expect(phone.locator(".matched")).to_have_text(["ثدييات", "طيور", "ثدييات"])
    await expect(targets.locator(".shapes")).to_have_text(["AC", "B", ""])
    await check_page(phone, "phone-matching", SMALL)
    await phone.get_by_test_id("submit-vote").tap()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("حوت = ثدييات")
    await hall.do("reveal", poll_id=poll_id, key=key)
    await expect(phone.get_by_test_id("verdict")).to_have_attribute("data-verdict", "correct")
    await check_page(phone, "phone-matched", SMALL)
