"""A teacher chooses between two laptops on her page, and opens what was set aside."""

import asyncio
import json
import shlex
import sys

import pytest
from playwright.async_api import expect

from ftweb.bridge import BridgeConfig
from ftweb.bridge.group.join import Presenter, ask, join
from tests.bridge.conftest import PATIENCE, QUICK
from tests.bridge.laptops import Laptops
from tests.bridge.notices.test_notices import teach_apart
from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.controls import check_controls, check_uncovered
from tests.lan.diagnosis import chromium

CALLS = ("connect('Physics', {words})", "connect({words})", "connect(); connect({words})")


@pytest.fixture
async def laptops(tmp_path, monkeypatch):
    """Two laptops that have taught apart, and have met again."""
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)
    config = BridgeConfig.create(
        name="Physics",
        app_dir=None,
        data_dir=tmp_path / "data",
        initial_state=None,
        host="127.0.0.1",
        port=0,
        mdns=False,
        settings=QUICK,
    )
    made = Laptops(config, monkeypatch)
    try:
        await teach_apart(made)
        yield made
    finally:
        await made.stop()


async def test_a_teacher_chooses_and_opens_the_other_results(laptops, subtests):
    token = laptops.first.config.identity.presenter_token
    presenter = Presenter(origin=laptops.first.origin, token=token)
    await join(presenter, await ask(presenter), laptops.second.config.data_dir)
    async with chromium() as browser:
        await read_in_german(browser, laptops.first.started.presenter_url)
        for calls in CALLS:
            with subtests.test("an app's words reach the panel", calls=calls):
                await show_own_words(browser, laptops, calls)
        page = await browser.new_page()
        await page.goto(laptops.first.started.presenter_url)
        await look_at(page, await choose(page))


async def test_setting_results_aside_shows_one_notice(laptops):
    async with chromium() as browser:
        page = await browser.new_page()
        await page.goto(laptops.first.started.presenter_url)
        panel, offer = (
            page.locator("ftweb-notices details"),
            page.get_by_test_id("set-aside-notice"),
        )
        await expect(panel).to_contain_text("2 students")
        await panel.get_by_role("button", name="Keep these results").last.click()
        await panel.get_by_role("button", name="Yes, keep these").click()
        await expect(offer).to_be_visible()
        # Where the page makes no offer, the kit's notice shows. So it has arrived.
        await page.get_by_test_id("to-present").click()
        await expect(panel.locator("summary")).to_have_text("Results were set aside")
        await page.get_by_test_id("to-start").click()
        await expect(offer).to_be_in_viewport()
        await expect(panel).to_be_hidden()


async def open_reader(browser, **options):
    """Open a page that never loads Python, which it does not need to show a notice."""
    page = await browser.new_page(**options)
    await page.context.route("**/standby.js", lambda _: None)
    return page


async def show_own_words(browser, laptops, calls):
    html = f"""<!doctype html><html lang="de"><body><script type="module">
        import {{ connect }} from "/ftweb/client.js";
        const words = {{ "Choose which results to keep": "Welche bleiben?" }};
        {calls};
    </script>"""
    url = laptops.first.started.presenter_url
    async with await open_reader(browser) as page:
        own = f"{laptops.first.origin}/own.html"
        await page.route(own, lambda route: route.fulfill(body=html, content_type="text/html"))
        await page.goto(f"{own}#{url.partition('#')[2]}")
        await expect(page.locator("ftweb-notices summary")).to_have_text(
            "Welche bleiben?", timeout=30_000
        )


async def choose(page):
    panel = page.locator("ftweb-notices details")
    await expect(panel).to_contain_text("2 students", timeout=30_000)
    await cover_nothing(page)
    await check_controls(page, "start-now")
    await panel.locator("summary").click()
    await page.get_by_test_id("quick").first.click()
    await expect(page.get_by_test_id("poll-question")).to_have_text("Quick poll")
    await cover_nothing(page)
    await check_page(page, "notice-folded", PROJECTOR)
    await panel.locator("summary").click()
    await cover_nothing(page)
    await panel.get_by_role("button", name="Keep these results").first.click()
    await check_page(page, "notice-conflict")
    await panel.get_by_role("button", name="Yes, keep these").press("Space")
    await expect(panel.locator("summary")).to_have_text("Results were set aside", timeout=30_000)
    await check_page(page, "notice-aside", PROJECTOR)
    command = await panel.locator("code").inner_text()
    await panel.get_by_role("button", name="Dismiss").click()
    await expect(panel).to_be_hidden()
    return command


async def read_in_german(browser, url):
    page = await open_reader(browser, locale="de")
    await page.goto(url)
    panel = page.locator("ftweb-notices details")
    await expect(panel).to_contain_text("2 Teilnehmende", timeout=30_000)
    await expect(panel.locator("bdi").first).to_contain_text("127.0.0.1")  # it came as a phrase
    await expect(panel.locator("summary")).to_have_text("Wähle, welche Ergebnisse bleiben")
    await expect(panel.get_by_role("button", name="Diese Ergebnisse behalten")).to_have_count(2)
    await page.close()


async def cover_nothing(page):
    for width, height in ((390, 844), (1280, 720)):
        await page.set_viewport_size({"width": width, "height": height})
        await check_uncovered(page)


async def look_at(page, command):
    opened = await asyncio.create_subprocess_exec(
        sys.executable, "-m", *shlex.split(command), "--json", stdout=asyncio.subprocess.PIPE
    )
    try:
        line = await asyncio.wait_for(opened.stdout.readline(), 3 * PATIENCE)
        await page.goto(json.loads(line)["presenter_url"])
        await page.wait_for_function("() => globalThis.ftweb?.status().hosting")
        await page.get_by_test_id("archive").click()
        async with page.expect_download() as export:
            await page.get_by_test_id("archive-students").click()
        assert "Ada" in (await (await export.value).path()).read_text("utf-8-sig")
    finally:
        opened.terminate()
        await opened.communicate()
