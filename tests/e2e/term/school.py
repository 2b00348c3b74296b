"""The term's laptop, the teacher's page, one phone, and students without a browser."""

import asyncio
import contextlib
import csv
import dataclasses
import hashlib
import io

import openpyxl
import pytest
import pytest_asyncio
from playwright.async_api import Error, expect

from ftweb.app.api.loader import load_app
from ftweb.bridge.base.selection.content import recognise
from tests.e2e.accessibility import PHONE, check_page
from tests.e2e.classroom import PATIENCE, VOTING
from tests.e2e.light_pages import WITHOUT_CLICK_COVERS
from tests.e2e.test_voting_stage import LAPTOP, close_profiles, named, send, vote, write
from tests.e2e.test_voting_term import is_called, laptop
from tests.e2e.uploads import make_upload
from tests.lan.browsers import EXPECTED_CONSOLE
from tests.layout_guard import check_folder

CONNECT = "async () => void (globalThis.c = await (await import('/ftweb/client.js')).connect())"
CONNECTION = "Object.getPrototypeOf(c)"
WITHOUT_ADVICE = """{
    const original = fetch;
    globalThis.fetch = async (...given) =>
        given[0] === "/ftweb/advice" ? Response.json({ causes: [] }) : original(...given);
}"""
"""The page would soon say that no phone reaches this machine. A route would turn the cache off."""
CLEAR = """document.querySelectorAll("#notice-close, #elsewhere button, [data-testid=to-start]")
    .forEach(one => one.click())"""
"""Cheaper than a reload. A script's clicks do not count as presses."""
HOLD = """() => {
    const [owner, name] = [%s, "%s"], original = owner[name];
    const { promise, resolve } = Promise.withResolvers();
    globalThis.isHeld = false;
    globalThis.release = () => resolve(owner[name] = original);
    owner[name] = function (...given) {
        if (!(%s)) return original.apply(this, given);
        isHeld = true;
        return promise.then(() => original.apply(this, given));
    };
}"""


@contextlib.asynccontextmanager
async def open_school(browser, folder, *, has_axe, buttons=None):
    """Yield a school whose teacher has her page open. A ``ButtonLog`` records what she presses."""
    bridge = laptop(folder / "data", has_python=False)
    if buttons:
        app = await asyncio.to_thread(buttons.build_app, folder)
        bridge.config = dataclasses.replace(bridge.config, app_dir=app)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)
        school = School(browser, bridge, buttons, has_axe)
        try:
            await school.switch_on()
            yield school
        finally:
            await bridge.stop()
    check_folder(folder / "data")


@pytest_asyncio.fixture(loop_scope="session")
async def school(shared_chromium, tmp_path):
    """A school for one test outside the term."""
    async with open_school(shared_chromium, tmp_path, has_axe=False) as opened:
        yield opened


class School:
    """Scripts in the teacher's page have its connection as ``c``."""

    def __init__(self, browser, bridge, buttons, has_axe):
        self.browser, self.bridge, self.buttons, self.has_axe = browser, bridge, buttons, has_axe
        self.errors, self._students = [], []
        self.notes = {}
        """What a step leaves for later ones in its chapter."""

    # The laptop and the pages

    async def switch_on(self):
        bridge = self.bridge
        await bridge.start()
        await (await bridge.tab(load_app(VOTING), bridge.prover(presenter=True))).hosts()
        self.remote = await bridge.join(bridge.prover(presenter=True))
        await self.open_teachers_page()

    async def switch_off(self):
        await self.close_pages()
        await self.bridge.stop()

    async def close_pages(self):
        await close_profiles(self.browser)

    async def replace_pages(self):
        self.errors.clear()
        await self.close_pages()
        await self.open_teachers_page()

    async def open_device(self, viewport):
        context = await self.browser.new_context(viewport=viewport, reduced_motion="reduce")
        await context.add_init_script(WITHOUT_CLICK_COVERS)
        context.set_default_timeout(PATIENCE * 1000)
        context.on("weberror", lambda event: self.errors.append(event.error.stack))
        context.on("console", self._on_console)
        return await context.new_page()

    def _on_console(self, message):
        if message.type == "error" and not any(one.match(message.text) for one in EXPECTED_CONSOLE):
            self.errors.append(f"{message.text} ({message.location['url']})")

    async def open_presenter(self):
        page = await self.open_device(LAPTOP)
        if self.buttons:
            await self.buttons.watch(page.context)
        await page.add_init_script(WITHOUT_ADVICE)
        await page.goto(self.bridge.started.presenter_url)
        await page.get_by_test_id("to-start").wait_for()
        return page

    async def open_teachers_page(self):
        self.page, self.phone = await self.open_presenter(), None
        self.dialog = self.page.locator("dialog[open]")
        await self.page.evaluate(CONNECT)

    async def reload(self):
        await self.page.reload()
        await self.get("to-start").wait_for(state="attached")
        await self.page.evaluate(CONNECT)

    async def clear_desk(self):
        """End the class, and show the empty first lesson with the usual settings."""
        self.notes.clear()
        while self._students:
            await self._students.pop().close()
        await self.close_phone()
        await self.do("start_run", lesson_id="l0")
        await self.do("settings", names=False, board=True, moderated=False)
        await self.do("settings", points=True, at_end=False)
        await self.wait_for("c.state.lesson === 'l0'")
        await self.page.evaluate(CLEAR)
        await expect(self.get("lessons")).to_have_value("l0")

    async def check_errors(self):
        await self.page.evaluate("0")  # what the page has reported arrives before the answer
        assert not self.errors, f"The pages have reported errors: {self.errors}"

    async def describe(self):
        said = []
        with contextlib.suppress(Error, TimeoutError):
            async with asyncio.timeout(3):
                said = await self.page.locator("dialog[open], #notice-text").all_inner_texts()
        return f"Notice and dialogs: {said}. Errors of the pages: {self.errors}."

    async def check_access(self, name, size=LAPTOP, *, page=None, always=False):
        """Have axe check a page, in the term of a release or ``always``."""
        if always or self.has_axe:
            page = page or self.page
            before = page.viewport_size
            await check_page(page, f"term-{name}", size)
            await page.set_viewport_size(before)
            await page.emulate_media(reduced_motion="reduce")

    async def read(self, expression):
        return await self.page.evaluate(expression)

    async def wait_for(self, condition):
        await self.page.wait_for_function(f"() => {condition}")

    @contextlib.asynccontextmanager
    async def hold_calls(self, owner, method, condition="true"):
        """Delay a method in the page, so that a passing state lasts on a machine of any speed."""
        await self.page.evaluate(HOLD % (owner, method, condition))
        yield
        await self.page.evaluate("globalThis.release?.()")

    # The teacher

    def get(self, handle):
        return self.page.get_by_test_id(handle)

    async def press(self, *handles, within=None):
        for handle in handles:
            await (within or self.page).get_by_test_id(handle).click()

    async def press_label(self, label, within=None):
        await (within or self.page).get_by_role("button", name=label, exact=True).click()

    async def confirm(self, *handles, within=None):
        """Press some buttons, then the main one of the dialog, and wait until that has closed."""
        await self.press(*handles, within=within)
        await self.press("confirm-delete")
        await expect(self.get("confirm-delete")).to_have_count(0)

    async def close_dialog(self):
        await self.dialog.locator("form > .row > .plain").click()
        await expect(self.page.locator("dialog.panel")).to_have_count(0)

    async def unfold(self, handle):
        if await self.get(handle).get_attribute("open") is None:
            await self.get(handle).locator("summary").first.click()

    async def advance(self, *labels):
        for label in labels:
            await self.get("next").get_by_text(label, exact=True).click()

    async def save(self, handle, within=None):
        async with self.page.expect_download() as download:
            await self.press(handle, within=within)
        saved = await asyncio.to_thread((await (await download.value).path()).read_bytes)
        # The term presses every button, so a new kind of export cannot pass this unseen.
        assert recognise(io.BytesIO(saved)), f"A line with * would send what {handle} saves."
        return saved

    async def save_csv(self, handle, within=None):
        return list(csv.reader(io.StringIO((await self.save(handle, within)).decode("utf-8-sig"))))

    async def save_sheets(self, handle, within=None):
        book = openpyxl.load_workbook(io.BytesIO(await self.save(handle, within)))
        return [list(sheet.values) for sheet in book]

    async def import_file(self, name, text):
        await self.get("import").set_input_files(make_upload(name, text.encode()))
        await expect(self.get("notice")).to_contain_text(name)

    async def import_lesson(self, text):
        """Import a lesson, close the report, and return the ids of the questions."""
        await self.import_file("lesson.md", text)
        await self.page.locator("#notice-close").click()
        return await self.read(f"c.state.lessons.{await self.get('lessons').input_value()}._order")

    async def start_class(self, name):
        await self.press("to-start")
        await self.get("today-class").fill(name)
        await self.press("start-now")
        await expect(self.get("run-name")).to_have_value(name)
        await self.wait_for("c.state.lessons[c.state.lesson].names._listed")

    async def end_class(self):
        run_id = await self.read("c.state.run.id")
        await self.confirm("to-start", "end-class")
        await self.wait_for(f"c.state._archive['{run_id}']?.file")
        return run_id

    async def create_class(self, name, *students):
        await self.press("to-results", "view-students", "new-class")
        await self.get("class-name").fill(name)
        await self.confirm()
        await expect(self.get("classes")).to_have_value(name)
        await self.press("add-students")
        await self.get("pasted-names").fill("\n".join(students))
        await self.confirm()
        await expect(self.get("student").locator("b")).to_have_text(sorted(students))

    async def show_class(self, tab, name):
        await self.press("to-results", tab)
        await self.get("classes").select_option(name)

    def find_student(self, name):
        return self.get("student").filter(has=self.page.locator("b").get_by_text(name, exact=True))

    def find_run(self, run_id):
        return self.page.locator(f'[data-run-id="{run_id}"]')

    # Her remote, which sets up what a step is not about

    async def do(self, kind, /, **members):
        return await send(self.remote, {"type": kind, **members})

    async def begin_lesson(self, title, name=""):
        made = await self.do("create_lesson", title=title)
        await self.do("start_run", **made, name=name)
        await expect(self.get("lessons")).to_have_value(made["lesson_id"])
        return made["lesson_id"]

    async def ask(self, kind, question, *options, key="", **more):
        if key:
            commitment = hashlib.sha256(key.encode()).hexdigest()
            more["key"] = {"sealed": await self.seal(key), "commitment": commitment}
        made = await self.do("create_poll", kind=kind, question=question, options=options, **more)
        await self.wait_for(f"c.state._questions.{made['poll_id']}")
        return made["poll_id"]

    async def seal(self, text):
        return await self.page.evaluate("text => c.seal(text)", text)

    # The students

    async def open_phone(self, name=None):
        """Scan the join code with a new phone, which replaces the last one."""
        await self.close_phone()
        self.phone = await self.open_device(PHONE)
        await self.phone.goto(await self.read("c.joinUrl"))
        await expect(self.phone.get_by_test_id("status")).to_have_attribute(
            "data-state", "connected"
        )
        if name:
            await write(self.phone, "name", name)
            await is_called(self.phone, name)
        return self.phone

    async def forget_phones(self):
        """Tell the class that the laptop has a new address, at which no phone is known."""
        await self.wait_for("c.state.lessons[c.state.lesson].names._listed")
        await self.do("set_address", run=await self.read("c.state.run.id"), address="http://new")

    async def close_phone(self):
        if self.phone:
            await self.phone.context.close()
            self.phone = None

    async def join(self, name=None, ballots=None):
        """Return a new device without a browser, which has given a name and votes by poll."""
        client = await self.bridge.join(token=(await self.read("c.joinUrl")).partition("join=")[2])
        self._students.append(client)
        if name and await send(client, named(name)):  # her phone of an earlier lesson is known
            device_id = client.source.device_id
            await self.do("answer_claim", device_id=device_id, name=name, allow=True)
        for poll_id, choice in (ballots or {}).items():
            await send(client, vote(poll_id, choice))
        return client
