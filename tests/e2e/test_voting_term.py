"""Three weeks with two classes, by the pages alone. Each week the laptop starts anew."""

import asyncio
import contextlib
import csv
import dataclasses
import io
import time

import openpyxl
import pytest
from playwright.async_api import expect

from ftweb.app.api.loader import load_app
from ftweb.bridge import BridgeConfig
from tests.bridge.conftest import QUICK, Bridge
from tests.e2e.accessibility import check_page
from tests.e2e.classroom import VOTING
from tests.e2e.light_pages import DIST, WITHOUT_CLICK_COVERS, copy_runtime_without_python
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.test_voting_stage import LAPTOP, SHORT_PHONE, option, write

__all__ = ["shared_chromium"]

pytestmark = ON_SHARED_LOOP

LESSON = b"""# Forces

## Wich is the unit of force?
- [x] Joule
- Newton
- $kg^2$
"""
JOULE, NEWTON = "01"
LINK = "import('/ftweb/client.js').then(({ connect }) => connect()).then(one => one.joinUrl)"


def laptop(data_dir, audits=False, *, has_python=True):
    runtime = None if has_python else copy_runtime_without_python(data_dir.with_suffix(".runtime"))
    server = load_app(VOTING)
    return Bridge(
        BridgeConfig.create(
            name="classroom-vote", app_dir=VOTING, data_dir=data_dir, host="127.0.0.1", port=0,
            mdns=False, settings=QUICK, initial_state=server.initial_state, standbys=1,
            version=server.version, on_quorum_loss="continue", audits=audits, runtime_dir=runtime,
        )
    )  # fmt: skip


class Term:
    def __init__(self, browser, bridge):
        self.browser, self.bridge, self.weeks = browser, bridge, 0
        self.devices, self.errors = {}, []

    async def open(self, who, url, **options):
        if who not in self.devices:
            self.devices[who] = await self.browser.new_context(**options)
            await self.devices[who].add_init_script(WITHOUT_CLICK_COVERS)
        page = await self.devices[who].new_page()
        page.on("pageerror", lambda error: self.errors.append(error.stack))
        await page.goto(url)
        return page

    async def next_week(self):
        await self.bridge.stop()
        for page in [page for device in self.devices.values() for page in device.pages]:
            await page.close()
        self.weeks += 1
        await self.bridge.start()
        self.bridge.config = dataclasses.replace(self.bridge.config, port=self.bridge.port)
        self.host = await self.bridge.tab(load_app(VOTING), self.bridge.prover(presenter=True))
        await self.host.hosts()
        self.teacher = await self.open(
            "teacher", self.bridge.started.presenter_url, viewport=LAPTOP
        )
        self.get = self.teacher.get_by_test_id

    async def press(self, *handles):
        for handle in handles:
            await self.get(handle).click()

    async def start(self, name):
        await self.get("today-class").fill(name)
        await self.press("start-class")
        await expect(self.get("class-name")).to_be_visible()
        if await self.get("choose-anew").count():
            await self.press("choose-anew")
        await self.press("confirm-delete")
        await expect(self.get("run-name")).to_have_value(name)
        await expect(self.get("start-class")).to_be_enabled()

    async def scan(self, who, *, typing=None, **options):
        link = await self.teacher.evaluate(LINK)
        page = await self.open(who, link, viewport=SHORT_PHONE, **options)
        if typing:
            await expect(page.get_by_text("Your name or personal code")).to_be_visible()
            await write(page, "name", typing)
        return page

    async def step(self, label):
        await expect(self.get("next")).to_have_text(label)
        await self.press("next")

    async def save(self, handle):
        async with self.teacher.expect_download() as download:
            await self.press(handle)
        return await asyncio.to_thread((await (await download.value).path()).read_bytes)

    async def look(self, name):
        await check_page(self.teacher, f"term-{name}", LAPTOP)


async def answer(*ballots):
    for page, choice in ballots:
        await expect(page.get_by_test_id("my-vote")).to_have_count(0)
        await option(page, choice).click()
        await expect(page.get_by_test_id("my-vote")).to_be_visible()


async def is_called(page, name):
    await expect(page.get_by_test_id("my-name")).to_have_text(name)


@contextlib.asynccontextmanager
async def open_term(browser, folder, *, audits=False, kind=Term):
    """Yield a term whose laptop is still off. Its pages load no Python, and may raise no error."""
    term = kind(browser, laptop(folder, audits, has_python=False))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)
        try:
            yield term
        finally:
            await term.bridge.stop()
    assert term.errors == []


@contextlib.asynccontextmanager
async def serve_python(term):
    """Have the laptop serve the whole runtime, if it starts within the block."""
    bridge, light = term.bridge, term.bridge.config.runtime_dir
    bridge.config = dataclasses.replace(bridge.config, runtime_dir=DIST)
    # Both runtimes have the same addresses, which are cached for a year.
    session = await term.teacher.context.new_cdp_session(term.teacher)
    await session.send("Network.clearBrowserCache")
    yield
    bridge.config = dataclasses.replace(bridge.config, runtime_dir=light)


async def test_three_weeks_with_two_classes(shared_chromium, tmp_path, monkeypatch):
    async with open_term(shared_chromium, tmp_path / "data") as term:
        real = time.time
        monkeypatch.setattr(time, "time", lambda: real() + term.weeks * 7 * 24 * 3600)
        code = await first_week(term)
        async with serve_python(term):  # a page takes over
            await second_week(term)
        await third_week(term, code)
        await mark(term)
        await further_lessons(term)


async def first_week(term):
    """9a gets a wrong key, which is corrected after the class. 9b is left open."""
    await term.next_week()
    file = {"name": "forces.md", "mimeType": "text/markdown", "buffer": LESSON}
    await term.get("import").set_input_files(file)
    await expect(term.get("select-poll")).to_have_count(1)
    await term.teacher.locator("#notice-close").click()
    await term.press("view-students", "new-class")
    await write(term.teacher, "class-name", "9a")
    await term.press("add-students")
    await term.get("pasted-names").fill("Ben\nمريم\nCleo")
    await term.press("confirm-delete")
    await expect(term.get("student")).to_have_count(3)

    await term.start("9a")
    zoe, ben = await term.scan("zoe", typing="Zoe"), await term.scan("ben", typing="ben")
    await is_called(ben, "Ben")
    await zoe.get_by_text("Your code", exact=True).click()
    code = await zoe.get_by_test_id("my-code").inner_text()
    await check_page(zoe, "term-code", SHORT_PHONE)
    await term.step("Start voting")
    await answer((zoe, NEWTON), (ben, JOULE))
    await term.step("Reveal")
    await term.press("end-class", "confirm-delete")
    await expect(term.get("archive")).to_have_text("Archive (1)")
    await term.press("correct")
    await term.teacher.locator("dialog [name=question]").fill("Which is the unit of force?")
    await term.get("correct-right").first.uncheck()
    await term.get("correct-right").nth(1).check()
    await term.look("correction")
    await term.press("confirm-delete")
    await expect(term.get("results").locator("[data-right]")).to_contain_text("Newton")
    assert b"Zoe,1000," in await term.save("export-students")

    await term.start("9b")
    await expect(zoe.get_by_test_id("refused")).to_be_visible()
    yusuf = await term.scan("yusuf", typing="Yusuf")
    await is_called(yusuf, "Yusuf")
    await term.step("Start voting")
    await answer((yusuf, NEWTON))
    return code


async def second_week(term):
    """The phones are recognised, and the host dies between two rounds."""
    await term.next_week()
    await expect(term.get("archive")).to_have_text("Archive (2)")
    await term.start("9a")
    zoe, ben = await term.scan("zoe"), await term.scan("ben")
    await is_called(zoe, "Zoe")
    await term.step("Start voting")
    await answer((zoe, JOULE), (ben, JOULE))
    await term.host.kill()
    await term.press("ask-again")
    await answer((zoe, NEWTON), (ben, NEWTON))
    await term.step("Reveal")
    await expect(ben.get_by_test_id("verdict")).to_contain_text("1,000 points")
    await term.press("view-results")
    await expect(term.get("results").locator("table")).to_have_count(2)
    await term.look("rounds")


async def third_week(term, code):
    """At a new address, Zoe wins her name back with her code, and Ben makes one up."""
    term.bridge.config = dataclasses.replace(term.bridge.config, port=0)
    await term.next_week()
    await expect(term.get("archive")).to_have_text("Archive (3)")
    await term.start("9a")
    await is_called(await term.scan("yusuf", typing="zoe"), "Zoe")
    zoe = await term.scan("zoe", typing="Zoe")
    await expect(zoe.get_by_test_id("claim-name")).to_be_visible()
    await check_page(zoe, "term-taken", SHORT_PHONE)
    await write(zoe, "name", code.lower())
    await is_called(zoe, "Zoe")
    ben = await term.scan("ben", typing="Benny")
    await ben.get_by_test_id("typed-name").click()
    await is_called(ben, "Benny")
    await term.step("Start voting")
    await answer((zoe, JOULE), (ben, NEWTON))
    await term.press("view-students", "show-codes")
    await expect(term.get("show-codes")).to_be_checked()
    await term.teacher.get_by_label("Merge: Benny").click()
    await term.get("merge-into").select_option(label="Ben")
    await term.press("confirm-delete")
    await is_called(ben, "Ben")
    await expect(term.get("undo-merge")).to_be_visible()
    await term.look("students")


async def mark(term):
    await term.press("view-term")
    await expect(term.get("hardest").locator("li").first).to_contain_text("50% right")
    await term.look("table")
    rows = list(csv.reader(io.StringIO((await term.save("term-csv")).decode("utf-8-sig"))))
    assert {row[0]: row[-4:] for row in rows[1:]} == {
        "Ben": ["2000", "0", "1", "1"],
        "Zoe": ["2000", "1", "1", "0"],
        **{name: ["0", *["absent"] * 3] for name in ("مريم", "Cleo")},
    }
    await term.get("classes").select_option("9b")
    await expect(term.get("term-table")).to_contain_text("Yusuf")
    table, *_ = openpyxl.load_workbook(io.BytesIO(await term.save("term-xlsx")))
    assert list(table.values)[1:] == [("Yusuf", 1, 1, 1, 1, 100, 100, 1000, 1)]


async def further_lessons(term):
    """Zoe lends her phone. Only from a class without a list does its name go on to the next."""
    (phone,) = term.devices["zoe"].pages
    await term.start("9a")
    await phone.get_by_test_id("not-me").click()
    await write(phone, "name", "Dan")
    await is_called(phone, "Dan")
    await term.start("")
    await term.step("Start voting")
    await expect(phone.get_by_test_id("name")).to_have_value("")
    await write(phone, "name", "Dan")
    await is_called(phone, "Dan")
    await term.start("")
    await term.step("Start voting")
    await expect(phone.get_by_test_id("name")).to_have_value("Dan")
    await answer((phone, NEWTON))
    await is_called(phone, "Dan")
