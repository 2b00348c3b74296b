"""Pages whose language only the app or only the runtime has, and translations with gaps."""

import json
import re

from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, check_page
from tests.e2e.classroom import VOTING
from tests.e2e.test_voting_stage import hall

__all__ = ["hall"]

# Yiddish runs from the right, and stands for a language that the runtime lacks.
YIDDISH = {"dir": "rtl", "title": "אָפּשטימונג", "votes": "{} שטימען", "close": "פֿאַרמאַכן"}
HAS_JOINED_SCRIPT = "() => globalThis.ftwebLoader"


async def open_translated(hall, locale, words, path):
    """Open a page of a voting app whose only translation is ``words``, by the locale."""
    context = await hall.browser.new_context(viewport=PHONE, locale=locale)
    source = (VOTING / "pages" / "lib" / "words.js").read_text("utf-8")
    listed = json.dumps(["en", *words])
    files = {"lib/words.js": re.sub(r"LANGUAGES = \[.*?\]", f"LANGUAGES = {listed}", source)}
    for language, texts in words.items():
        files[f"words/{language}.js"] = f"export default {json.dumps(texts)}"
        files |= {
            f"words/{part}/{language}.js": "export default {}" for part in ("quiz", "presenter")
        }

    async def serve(route):
        name = route.request.url.removeprefix(f"{hall.bridge.origin}/")
        await route.fulfill(body=files[name], content_type="text/javascript")

    for name in files:
        await context.route(f"{hall.bridge.origin}/{name}", serve)
    page = await context.new_page()
    page.on("pageerror", lambda error: hall.errors.append(str(error.stack)))
    await page.goto(f"{hall.bridge.origin}/{path}")
    return page


async def read_language(locator):
    return await locator.evaluate(
        "one => [one.closest('[lang]').lang, getComputedStyle(one).direction]"
    )


async def test_english_fills_the_gaps_of_an_app_in_a_language_that_the_runtime_lacks(hall):
    identity = hall.bridge.config.identity
    await hall.ask("text", "Why?")
    phone = await open_translated(hall, "yi", {"yi": YIDDISH}, f"#join={identity.join_token}")
    await expect(phone.get_by_test_id("submit-vote")).to_have_text("Send")
    await expect(phone.locator(".receipt")).to_contain_text("\u2066You haven’t voted yet.\u2069")
    assert await read_language(phone.locator(".brand")) == ["yi", "rtl"]
    count = "async () => (await import('/lib/words.js')).t('votes', 1)"
    assert await phone.evaluate(count) == "1 שטימען"

    link = f"presenter.html#presenter={identity.presenter_token}"
    teacher = await open_translated(hall, "yi", {"yi": YIDDISH}, link)
    await expect(teacher.get_by_test_id("to-results")).to_contain_text("Results")
    door = teacher.get_by_test_id("door").first
    await expect(door).to_have_text("Door")
    assert await read_language(door) == ["en", "ltr"]

    stranger = await open_translated(hall, "yi", {"yi": YIDDISH}, "")
    assert await read_language(stranger.get_by_test_id("refused")) == ["en", "ltr"]

    await phone.wait_for_function(HAS_JOINED_SCRIPT)
    await hall.bridge.stop()
    panel = phone.get_by_test_id("keep-page-open")
    await expect(panel).to_contain_text("Keep this page open.")
    assert await read_language(panel) == ["en", "ltr"]
    await panel.scroll_into_view_if_needed()
    await check_page(phone, "language-of-the-app-alone")


async def test_the_runtime_follows_the_page_and_needs_no_bridge_for_its_words(hall):
    link = f"#join={hall.bridge.config.identity.join_token}"
    arabic = await hall.open(locale="ar")
    english = await open_translated(hall, "ar", {}, link)
    for page in (arabic, english):
        await page.wait_for_function(HAS_JOINED_SCRIPT)
    await hall.bridge.stop()
    for page, text, language in (
        (arabic, "أبقِ هذه الصفحة مفتوحة.", ["ar", "rtl"]),
        (english, "Keep this page open.", ["en", "ltr"]),
    ):
        panel = page.get_by_test_id("keep-page-open")
        await expect(panel).to_contain_text(text)
        assert await read_language(panel) == language


async def test_a_name_in_a_menu_keeps_its_own_direction(hall):
    for title in ("4 March", "الأمواج"):
        await hall.do("create_lesson", title=title)
    page = await hall.open(presenter=True, locale="ar")
    menu = page.get_by_test_id("today-lesson")
    await expect(menu).to_have_css("direction", "rtl")
    await expect(menu.locator("option", has_text="4 March")).to_have_css("direction", "ltr")
    await expect(menu.locator("option", has_text="الأمواج")).to_have_css("direction", "rtl")
