"""The presenter's two views: preparing beside a live question, and presenting."""

import zipfile
from types import SimpleNamespace as Browsers

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import Tab
from tests.e2e.test_voting import recorded
from tests.e2e.test_voting_lesson import toggle_full_screen
from tests.e2e.test_voting_stage import hall  # noqa: F401 - a fixture
from tests.lan.browsers import find_chromium

LAPTOP = {"width": 1366, "height": 768}
CODE = 'What does this print?\n```python\nfor i in range(2):\n    print("a")\n```'

FRAME = "21f904000a0000002c0000000001000100000202{}0100"
GIF = bytes.fromhex(
    f"47494638396101000100800000ff00000000ff{FRAME.format('44')}{FRAME.format('4c')}3b"
)
"""One pixel, first red and then blue."""
HEIC = b"\0\0\0\x1cftypheic\0\0\0\0mif1heicmiaf"

HAND_OVER = """(element, [type, text, file]) => {
    const data = new DataTransfer();
    if (text) data.setData("text/plain", text);
    if (file) data.items.add(new File([Uint8Array.from(file)], "picture", { type: "image/gif" }));
    const options = { bubbles: true, cancelable: true, clipboardData: data, dataTransfer: data };
    element.dispatchEvent(new (type === "drop" ? DragEvent : ClipboardEvent)(type, options));
}"""

STORED = """() => new Promise(done => {
    indexedDB.open("voting-drafts").onsuccess = ({ target }) => {
        const counting = target.result.transaction("drafts").objectStore("drafts").count();
        counting.onsuccess = () => done(counting.result);
    };
})"""
"""Counts the drafts, after all that is being written."""


class Desk:
    """The teacher's browser, which keeps its profile when it is closed, and a student's phone."""

    def __init__(self, made, profile):
        self.hall, self.profile = made, profile

    async def open(self):
        chromium = self.hall.browser.browser_type
        self.context = await chromium.launch_persistent_context(
            self.profile,
            executable_path=find_chromium(Browsers(chromium=chromium)),
            viewport=LAPTOP,
        )
        await self.context.add_init_script("delete globalThis.WebAssembly")  # it need not host
        bridge, (page,) = self.hall.bridge, self.context.pages
        page.on("pageerror", lambda error: self.hall.errors.append(str(error.stack)))
        token = bridge.config.identity.presenter_token
        await page.goto(f"{bridge.origin}/presenter.html#presenter={token}")
        self.presenter = Tab(None, page)
        return self.presenter


@pytest.fixture
async def desk(hall, tmp_path):  # noqa: F811
    made = Desk(hall, tmp_path / "profile")
    await made.open()
    made.phone = Tab(None, await hall.open())
    yield made
    await made.context.close()


async def test_preparing_and_presenting(desk):
    await typing(desk)
    await drafts_beside_a_live_question(desk)
    await editing_the_live_question(desk)
    await presenting(desk)
    await backup(desk)
    await trouble(desk)


async def step(made, label):
    await expect(made.presenter.get("next")).to_have_text(label)
    await expect(made.presenter.get("next")).to_be_enabled()
    await made.presenter.page.keyboard.press("PageDown")


def kind(tab, name):
    return tab.page.locator(f'[data-testid="kind"][data-kind="{name}"]')


async def typing(made):
    teacher = made.presenter
    question, problem = teacher.get("new-question"), teacher.page.locator("#problem")
    await question.focus()
    await teacher.page.keyboard.insert_text("x" * 2001)
    await expect(question).to_have_value("x" * 2001)
    await expect(problem).to_contain_text("2,001 characters")
    await question.fill("日本")
    for key in ({"isComposing": True}, {"keyCode": 229}):
        await question.dispatch_event("keydown", {"key": "Enter", **key})
        await expect(question).to_be_focused()
    await question.press("Shift+Enter")
    await question.press("Enter")
    await expect(question).to_have_value("日本\n")
    await expect(teacher.get("new-option").first).to_be_focused()

    lines = "\n".join(f"Line {number}" for number in range(23))
    await teacher.get("new-option").first.evaluate(HAND_OVER, ["paste", lines, None])
    await expect(teacher.get("new-option")).to_have_count(20)
    await expect(problem).to_contain_text("left out: 3")
    await question.evaluate(HAND_OVER, ["drop", "", list(HEIC)])
    await expect(problem).to_contain_text("HEIC")
    await question.fill(CODE)
    await question.scroll_into_view_if_needed()
    await expect(teacher.get("save-poll")).to_be_in_viewport(ratio=1)

    await teacher.get("discard-draft").click()
    await expect(question).to_have_value("")
    await teacher.get("restore-draft").click()
    await expect(question).to_have_value(CODE)
    await teacher.get("discard-draft").click()


async def drafts_beside_a_live_question(made):
    teacher, phone = made.presenter, made.phone
    await made.hall.ask("single", "Live?", "Yes", "No")
    await teacher.get("new-question").fill(CODE)
    for number, option in enumerate(("a a", "`a`", "$a^2$")):
        await teacher.get("new-option").nth(number).fill(option)
    await teacher.get("new-right").first.check()
    await expect(teacher.get("preview").locator("pre")).to_have_count(2)
    await expect(teacher.get("preview").locator("[data-testid]")).to_have_count(0)
    await teacher.get("new-question").press("PageDown")  # not the clicker
    await check_page(teacher.page, "voting-preparing", LAPTOP)

    await teacher.get("manage").locator("summary").click()
    await teacher.get("new-lesson").click()
    await expect(teacher.get("select-poll")).to_have_count(0)
    await kind(teacher, "slide").click()
    await teacher.get("new-question").fill("Next week")
    await teacher.get("new-question").evaluate(HAND_OVER, ["paste", "", list(GIF)])
    await teacher.get("alt").fill("A blinking dot")
    await check_page(teacher.page, "voting-preparing-slide", LAPTOP)
    assert await teacher.evaluate(STORED) == 2

    await made.context.close()
    teacher = await made.open()
    await expect(teacher.get("new-question")).to_have_value("Next week")
    await expect(teacher.get("alt")).to_have_value("A blinking dot")
    await teacher.get("save-poll").click()
    await expect(teacher.get("edit-poll")).to_have_text(["Next week"])
    await teacher.get("lessons").select_option(index=0)
    await expect(teacher.get("edit-poll")).to_have_text(["Live?"])
    await expect(teacher.get("new-question")).to_have_value(CODE)
    await expect(teacher.get("new-right").first).to_be_checked()
    await phone.option("0").click()  # it has been open all along
    await recorded(phone, "Yes")


async def editing_the_live_question(made):
    teacher = made.presenter
    await teacher.get("edit-poll").click()
    await expect(teacher.get("new-question")).to_have_value("Live?")
    await teacher.get("new-question").fill("Still live?")
    await teacher.get("save-poll").click()
    await expect(teacher.page.get_by_role("dialog")).to_contain_text("sees this question right now")
    await teacher.page.keyboard.press("Escape")
    await expect(teacher.tally("0", 1)).to_be_visible()
    await teacher.get("draft").filter(has_text="print").click()
    await teacher.get("save-poll").click()
    await expect(teacher.get("draft")).to_have_text(["Still live?"])
    await teacher.get("delete-poll").first.click()
    await expect(teacher.page.get_by_role("dialog")).to_contain_text("sees this right now")
    await teacher.page.keyboard.press("Escape")


async def presenting(made):
    teacher, phone = made.presenter, made.phone
    await teacher.get("lessons").select_option(index=1)
    await teacher.get("select-poll").click()
    await teacher.get("confirm-delete").click()  # a new class
    await expect(teacher.get("poll-question")).to_have_text("Next week")
    await teacher.get("take-questions").click()
    await expect(teacher.get("take-questions")).to_be_checked()

    await toggle_full_screen(teacher)
    steps, tools = teacher.page.locator(".steps"), teacher.page.locator("#tools")
    await expect(teacher.get("new-question")).to_be_hidden()
    await step(made, "Show the slide")
    picture = phone.page.get_by_alt_text("A blinking dot")
    await expect(picture).to_have_js_property("naturalWidth", 1)
    content = "async ({ src }) => [...await (await fetch(src)).bytes()]"
    assert bytes(await picture.evaluate(content)) == GIF
    for part in (steps, tools, teacher.get("status"), teacher.get("hosting")):
        await expect(part).to_have_css("opacity", "0")
    await check_page(teacher.page, "voting-presenting", PROJECTOR)
    await teacher.page.mouse.move(300, 300, steps=3)
    await expect(tools).to_have_css("opacity", "1")
    await check_page(teacher.page, "voting-presenting-controls", LAPTOP)

    await step(made, "Next")
    await expect(teacher.get("poll-question")).to_contain_text("like to ask")
    await step(made, "Next")
    await expect(teacher.get("next")).to_be_disabled()
    await teacher.page.reload()
    await teacher.get("previous").click()
    await expect(teacher.get("poll-question")).to_contain_text("like to ask")
    await expect(teacher.get("new-question")).to_be_hidden()  # still presenting
    await teacher.page.keyboard.press("Escape")
    await expect(teacher.get("take-questions")).to_be_checked()


async def backup(made):
    async with made.presenter.page.expect_download() as saving:
        await made.presenter.get("backup").click()
    token = made.hall.bridge.config.identity.presenter_token
    with zipfile.ZipFile(await (await saving.value).path()) as file:
        assert token.encode() in file.read("identity.json")
        assert GIF in [file.read(name) for name in file.namelist()]


async def trouble(made):
    teacher = made.presenter
    await check_page(teacher.page, "voting-remote")
    await teacher.page.set_viewport_size(LAPTOP)
    await toggle_full_screen(teacher)
    await made.hall.bridge.stop()
    await teacher.until("['no-bridge', 'offline', 'no-quorum'].includes(s.state)")
    await expect(teacher.page.locator(".steps")).to_have_css("opacity", "0")
    await expect(teacher.get("status")).to_have_css("opacity", "1")
    await check_page(teacher.page, "voting-presenting-trouble", LAPTOP)
