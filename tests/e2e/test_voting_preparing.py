"""Preparing and correcting questions beside a live one, and presenting."""

import zipfile
from types import SimpleNamespace as Browsers

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import Tab
from tests.e2e.test_voting import recorded
from tests.e2e.test_voting_lesson import toggle_full_screen
from tests.e2e.test_voting_stage import hall, write  # noqa: F401 - a fixture
from tests.e2e.uploads import make_upload
from tests.lan.browsers import LAUNCH_FLAGS, find_chromium

LAPTOP = {"width": 1366, "height": 768}
CODE = 'What does this print?\n```python\nfor i in range(2):\n    print("a")\n```'
ADDRESS = "https://school.example/a?b=1"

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

STORE_AS_1_1 = """() => new Promise(done => {
    const draft = { kind: "single", question: "Old", options: [{ text: "a", right: true }] };
    indexedDB.open("voting-drafts").onsuccess = ({ target }) => {
        const writing = target.result.transaction("drafts", "readwrite");
        writing.objectStore("drafts").put({ id: "old", lesson: "gone", at: 1, draft }, "old");
        writing.oncomplete = () => done();
    };
})"""
SHOWN_FILE = """async () => {
    const { polls, current } = (await (await import("/ftweb/client.js")).connect()).state;
    return [...await (await fetch(`/ftweb/files/${polls[current].picture.id}`)).bytes()];
}"""


class Desk:
    """The teacher's browser, which keeps its profile when it is closed, and a student's phone."""

    def __init__(self, made, profile):
        self.hall, self.profile = made, profile

    async def open(self):
        chromium = self.hall.browser.browser_type
        self.context = await chromium.launch_persistent_context(
            self.profile,
            executable_path=find_chromium(Browsers(chromium=chromium)),
            args=LAUNCH_FLAGS,
            viewport=LAPTOP,
        )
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


@pytest.mark.release(part="apps")
async def test_preparing_and_presenting(desk):
    await typing(desk)
    await drafts_beside_a_live_question(desk)
    await editing_the_live_question(desk)
    await correcting_a_key(desk)
    await moving_and_deleting(desk)
    await presenting(desk)
    await backup(desk)
    await adding_students(desk)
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
    made.live = await made.hall.ask("single", "Live?", "Yes", "No")
    await teacher.get("new-question").fill(CODE)
    for number, option in enumerate(("a a", "`a`", "$a^2$")):
        await teacher.get("new-option").nth(number).fill(option)
    await teacher.get("new-right").first.check()
    await expect(teacher.get("preview").locator("pre")).to_have_count(2)
    await expect(teacher.get("preview").locator("[data-testid]")).to_have_count(0)
    await teacher.get("new-question").press("PageDown")  # not the clicker
    await teacher.get("new-weight").fill("2.5")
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
    await teacher.evaluate(STORE_AS_1_1)

    await made.context.close()
    teacher = await made.open()
    await expect(teacher.get("new-question")).to_have_value("Next week")
    await expect(teacher.get("alt")).to_have_value("A blinking dot")
    await teacher.get("save-poll").click()
    await expect(teacher.get("edit-poll")).to_have_text(["Next week"])
    await teacher.get("draft").filter(has_text="Old").click()
    await expect(teacher.get("new-weight")).to_have_value("1")
    await teacher.get("discard-draft").click()
    await teacher.get("lessons").select_option(index=0)
    await expect(teacher.get("edit-poll")).to_have_text(["Live?"])
    await expect(teacher.get("new-question")).to_have_value(CODE)
    await expect(teacher.get("new-right").first).to_be_checked()
    await expect(teacher.get("new-weight")).to_have_value("2.5")
    await phone.option("0").click()  # it has been open all along
    await recorded(phone, "Yes")


async def editing_the_live_question(made):
    teacher = made.presenter
    await teacher.get("edit-poll").click()
    await expect(teacher.get("new-question")).to_have_value("Live?")
    await teacher.get("new-question").fill("Still live?")
    await kind(teacher, "ranking").click()
    await teacher.get("save-poll").click()
    await expect(teacher.page.get_by_role("dialog")).to_contain_text("deletes 1 vote")
    await teacher.page.keyboard.press("Escape")
    await expect(teacher.tally("0", 1)).to_be_visible()
    await teacher.get("draft").filter(has_text="print").click()
    await teacher.get("save-poll").click()
    await expect(teacher.get("draft")).to_have_text(["Still live?"])
    await teacher.get("delete-poll").first.click()
    await expect(teacher.page.get_by_role("dialog")).to_contain_text("sees this right now")
    await teacher.page.keyboard.press("Escape")


async def correcting_a_key(made):
    teacher, phone = made.presenter, made.phone
    await teacher.get("draft").click()
    await kind(teacher, "single").click()
    await teacher.get("new-question").fill(f"See {ADDRESS}, not javascript:alert(1)")
    await teacher.get("new-option").nth(1).fill(ADDRESS)
    await expect(teacher.page.locator("#caution")).to_contain_text("keeps its vote")
    await teacher.get("save-poll").click()
    for link in (phone.page.locator(".ballot a"), teacher.page.locator("#stage .slide a")):
        await expect(link).to_have_attribute("href", ADDRESS)  # the option is none
        await expect(link).to_have_attribute("target", "_blank")
    await recorded(phone, "Yes")

    await teacher.get("select-poll").last.click()
    await expect(teacher.page.locator("#stage")).to_be_focused()
    await expect(teacher.get("next")).to_have_text("Start voting")
    await teacher.get("next").click()
    await write(phone.page, "name", "Ada")
    await phone.option("2").click()
    await recorded(phone, "C")
    await expect(teacher.get("next")).to_have_text("Reveal")
    await teacher.get("next").click()
    await expect(phone.get("verdict")).to_contain_text("Wrong")
    await teacher.get("edit-poll").last.click()
    await expect(teacher.get("new-question")).to_have_value(CODE)
    await teacher.get("new-right").first.uncheck()
    await teacher.get("new-right").nth(2).check()
    await teacher.get("save-poll").click()
    await expect(teacher.get("mark-changes")).to_contain_text("Ada")
    await teacher.get("confirm-delete").click()
    await expect(phone.get("verdict")).to_contain_text("2,500")


async def moving_and_deleting(made):
    teacher = made.presenter
    listed = teacher.get("edit-poll")
    await made.hall.do("ask_again", poll_id=made.live)
    await made.hall.ask("text", "Spare", open=False)
    await expect(listed).to_contain_text(["See", "print", "Spare"])
    await teacher.get("down-poll").first.click()
    await expect(listed).to_contain_text(["print", "See", "Spare"])
    await expect(teacher.get("down-poll").nth(1)).to_be_focused()
    await teacher.get("up-poll").last.click()
    await expect(listed).to_contain_text(["print", "Spare", "See"])
    await teacher.get("delete-poll").nth(1).click()
    await teacher.get("confirm-delete").click()
    await expect(listed).to_have_count(2)
    await teacher.get("undo-delete").click()
    await expect(listed).to_contain_text(["print", "Spare", "See"])

    await listed.last.click()
    await expect(teacher.get("new-option").first).to_have_value("Yes")
    await kind(teacher, "text").click()
    await teacher.get("save-poll").click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.page.locator("#polls li").last).to_contain_text("3 · Text")

    await teacher.get("lessons").select_option(index=1)
    await teacher.get("manage").locator("summary").click()
    await teacher.page.locator("#delete-lesson").click()
    await teacher.get("confirm-delete").click()
    await expect(listed).to_have_count(3)
    await teacher.get("undo-delete").click()
    await expect(listed).to_have_text(["Next week"])


async def presenting(made):
    teacher, phone = made.presenter, made.phone
    await teacher.get("lessons").select_option(index=1)
    await teacher.get("select-poll").click()
    await teacher.get("confirm-delete").click()  # a new class
    await expect(teacher.get("poll-question")).to_have_text("Next week")
    await teacher.get("take-questions").click()
    await expect(teacher.get("take-questions")).to_be_checked()

    await toggle_full_screen(teacher)
    steps, tools = teacher.page.locator(".steps"), teacher.page.locator(".stage-tools .windows")
    await expect(teacher.get("new-question")).to_be_hidden()
    await step(made, "Show the slide")
    picture = phone.page.get_by_alt_text("A blinking dot")
    await expect(picture).to_have_js_property("naturalWidth", 1)
    assert bytes(await phone.evaluate(SHOWN_FILE)) == GIF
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


async def adding_students(made):
    teacher = made.presenter
    dialog, found = teacher.page.get_by_role("dialog"), teacher.get("found-name")
    await teacher.page.locator("#results").get_by_role("button", name="Students").click()
    await teacher.get("new-class").click()
    await dialog.locator("input").fill("9a")
    await teacher.get("confirm-delete").click()
    await teacher.get("add-students").click()
    await teacher.get("names-file").set_input_files(make_upload("9a.pdf", b"%PDF-1.7"))
    await expect(dialog).to_contain_text("Save it as xlsx or CSV")
    rows = "9a\nNr;Name;Vorname\n1;Öz;Jo\n2;Öz;Jo\n3;Leutheusser-Schnarrenberger;Sabine"
    await teacher.get("names-file").set_input_files(make_upload("9a.csv", rows.encode("cp1252")))
    await teacher.get("confirm-delete").click()
    await expect(dialog).to_contain_text("Jo Öz: Repeated")
    await check_page(teacher.page, "voting-adding-students", LAPTOP)
    await found.nth(1).fill("Jo B. Öz")
    await teacher.get("shorten-name").click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("student")).to_contain_text(["Jo B. Öz", "Jo Öz", "Sabine L."])

    await teacher.get("add-students").click()
    # Really pasted: fill() would fire an event for each line.
    await made.context.grant_permissions(["clipboard-read", "clipboard-write"])
    await teacher.get("pasted-names").focus()
    pupils = "\n".join(f"Pupil {one}" for one in range(1001))
    await teacher.page.evaluate("text => navigator.clipboard.writeText(text)", pupils)
    await teacher.page.keyboard.press("ControlOrMeta+V")
    await expect(dialog).to_contain_text("up to 1,000 students")
    await teacher.get("pasted-names").fill("öz\tjo\nRoth\tEva")
    await teacher.get("names-column").first.select_option(index=1)
    await expect(teacher.get("names-count")).to_have_text("New names: 1 · already known: 1")
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("student")).to_have_count(4)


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
