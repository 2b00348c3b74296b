"""``ftweb dev``: live reload that keeps the state, with several devices side by side."""

from __future__ import annotations

import asyncio
import json
import re
import shutil
import subprocess
import sys
from collections.abc import AsyncIterator, Callable
from dataclasses import dataclass
from pathlib import Path

import httpx
import pytest
import pytest_asyncio
from playwright.async_api import FrameLocator, Page, expect

from tests.e2e.classroom import PATIENCE, ROOT
from tests.lan.diagnosis import chromium

pytestmark = pytest.mark.asyncio(loop_scope="module")

MS = PATIENCE * 1000


@dataclass(frozen=True, kw_only=True, slots=True)
class Playground:
    """The page, and the app that it shows."""

    page: Page
    app: Path
    url: str
    terminal: Path

    def device(self, name: str) -> FrameLocator:
        """The frame with this device's page."""
        return self.page.frame_locator(f'.device[data-name="{name}"] iframe')

    async def press(self, name: str, button: str) -> None:
        """Press one of the buttons below a device."""
        await self.page.locator(f'.device[data-name="{name}"] footer').get_by_text(button).click()

    async def host(self) -> str:
        """Wait until one device hosts and all others can take over. Return the host's name."""
        able = self.page.locator('.device:is([data-state="hosts"], [data-state="ready"])')
        await expect(able).to_have_count(4, timeout=60_000)  # they boot at the same time
        name = await self.page.locator('.device[data-state="hosts"]').get_attribute("data-name")
        assert name is not None
        return name

    async def save(self, name: str, change: Callable[[str], str]) -> None:
        """Change one of the app's files, as an editor does."""
        path = self.app / name
        text = await asyncio.to_thread(path.read_text, "utf-8")
        assert change(text) != text
        await asyncio.to_thread(path.write_text, change(text), "utf-8")


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def playground(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[Playground]:
    home = tmp_path_factory.mktemp("dev")
    app = Path(shutil.copytree(ROOT / "examples" / "hands-up", home / "app"))
    (app / "pages" / "style.css").write_text("")
    index = app / "pages" / "index.html"
    link = '<link rel="stylesheet" href="/style.css">\n</head>'
    index.write_text(index.read_text("utf-8").replace("</head>", link), "utf-8")
    command = [sys.executable, "-m", "ftweb", "dev", str(app), "--json", "--port", "0"]
    command += ["--data", str(home / "data")]
    terminal = home / "terminal.txt"
    with (
        terminal.open("wb") as said,
        subprocess.Popen(command, stdout=subprocess.PIPE, stderr=said, text=True) as process,  # noqa: ASYNC220
    ):
        assert process.stdout is not None
        try:
            url = json.loads(await asyncio.to_thread(process.stdout.readline))["playground"]
            async with chromium(terminal) as browser:
                page = await browser.new_page(viewport={"width": 1500, "height": 1400})
                errors: list[str] = []
                page.on("pageerror", lambda error: errors.append(str(error)))
                await page.goto(url)
                made = Playground(page=page, app=app, url=url, terminal=terminal)
                await made.host()
                yield made
                assert errors == []
                await made.press("phone1", "Cut off")  # must not block the shutdown
        finally:
            process.terminate()
            assert await asyncio.to_thread(process.wait, 10) == 0


async def raise_hand(playground: Playground, name: str, person: str) -> None:
    device = playground.device(name)
    await device.get_by_label("Your name").fill(person)
    await device.get_by_role("button", name="Raise your hand").click()


async def test_each_page_fills_its_frame(playground: Playground) -> None:
    for device in await playground.page.locator(".device").all():
        boxes = [await each.bounding_box() for each in (device, device.locator("iframe"))]
        outer, inner = (box["width"] * box["height"] for box in boxes if box is not None)
        assert inner > outer / 2


async def test_a_style_is_applied_without_a_reload(playground: Playground) -> None:
    device = playground.device("phone1")
    await playground.save("tests/test_app.py", lambda text: text + "\n")  # disturbs no page
    await device.get_by_label("Your name").fill("half a na")
    await playground.save(
        "pages/style.css", lambda text: text + ".page > main { padding-top: 77px }\n"
    )
    await expect(device.locator("main")).to_have_css("padding-top", "77px", timeout=MS)
    await expect(device.get_by_label("Your name")).to_have_value("half a na")
    await expect(playground.page.locator(".log li", has_text="taken up")).to_have_count(1)


async def test_a_new_version_keeps_the_state(playground: Playground) -> None:
    await raise_hand(playground, "phone1", "Ada")
    presenter = playground.device("presenter")
    await expect(presenter.locator("#hands li")).to_have_text(["Ada"], timeout=MS)
    await expect(playground.page.locator(".log")).to_contain_text('"name":"Ada"')
    await expect(playground.page.locator(".tree")).to_contain_text('name: "Ada"')
    await playground.save(
        "app.py", lambda text: text.replace('.pop(0)["_name"]', '.pop(0)["_name"].upper()')
    )
    taken_up = re.compile(r"(?<!test_)app\.py taken up")
    await playground.page.locator(".log li", has_text=taken_up).wait_for(timeout=MS)
    await presenter.get_by_role("button", name="Call the next one").click()
    await expect(presenter.locator("#called")).to_have_text("ADA, please!", timeout=MS)


async def test_an_error_is_shown_and_the_last_version_keeps_running(playground: Playground) -> None:
    await playground.save("app.py", lambda text: text + "oops\n")
    mistake = playground.page.get_by_role("alert").first
    await expect(mistake).to_contain_text(re.compile(r"app\.py:\d+: NameError"), timeout=MS)
    await raise_hand(playground, "phone2", "Bob")
    await expect(playground.device("presenter").locator("#hands li")).to_have_text(["Bob"])
    await playground.save("app.py", lambda text: text.replace("oops\n", ""))
    await expect(mistake).to_be_hidden(timeout=MS)


async def test_the_terminal_shows_what_the_host_prints(playground: Playground) -> None:
    handler = """
@server.on("noisy")
def noisy():
    import logging
    print("printed \\x1b[2J")
    logging.getLogger("mine").warning("logged")
    return 1 / 0
"""
    await playground.save("app.py", lambda text: text + handler)
    line = len(
        await asyncio.to_thread(lambda: (playground.app / "app.py").read_bytes().splitlines())
    )
    send = """async () => {
        const { connect } = await import("/ftweb/client.js");
        return (await connect()).send({ type: "noisy" }).catch(error => error.code);
    }"""
    page, said = playground.device("phone1").locator("body"), ""
    async with asyncio.timeout(PATIENCE):
        while await page.evaluate(send) != "handler_failed":  # noqa: ASYNC110
            await asyncio.sleep(0.1)
        while "ZeroDivisionError" not in said:
            await asyncio.sleep(0.1)
            said = await asyncio.to_thread(playground.terminal.read_text, "utf-8")
    assert said.count(f"{await playground.host()} | printed \\x1b[2J\n") == 1
    assert "| mine: logged\n" in said
    assert f'File "{playground.app / "app.py"}", line {line}, in noisy' in said


async def test_a_device_that_is_cut_off_catches_up(playground: Playground) -> None:
    await playground.press("phone3", "Cut off")
    await raise_hand(playground, "phone3", "Cem")
    hands = playground.device("presenter").locator("#hands li")
    await expect(hands).to_have_text(["Bob"])
    await playground.press("phone3", "Reconnect")
    await expect(hands).to_have_text(["Bob", "Cem"], timeout=MS)


async def test_the_host_is_killed_and_opened_again(playground: Playground) -> None:
    async def device_id(name: str) -> object:
        return await playground.device(name).locator("body").evaluate("ftweb.status().deviceId")

    assert await device_id("phone1") != await device_id("phone2")
    killed = await playground.host()
    before = await device_id(killed)
    await playground.page.get_by_role("button", name="Kill the host").click()
    await playground.page.locator('.device[data-state="hosts"]').wait_for(timeout=MS)
    await playground.press(killed, "Open")
    await playground.host()
    assert await device_id(killed) == before, "its frame keeps what it has stored"
    hands = playground.device("presenter").locator("#hands li")
    await expect(hands).to_have_text(["Bob", "Cem"])


async def test_the_state_can_be_rewound(playground: Playground) -> None:
    page = playground.page
    slider = page.get_by_role("slider")
    await slider.focus()
    await slider.press("ArrowLeft")
    await expect(page.locator(".tree")).not_to_contain_text("Cem")
    await page.get_by_role("button", name="Go back to this state").click()
    hands = playground.device("presenter").locator("#hands li")
    await expect(hands).to_have_text(["Bob"], timeout=MS)


async def test_scripts_have_source_maps(playground: Playground) -> None:
    async with httpx.AsyncClient(verify=False) as client:
        script = await client.get(f"{playground.url.removesuffix('/dev')}/client.js")
        sources = await client.get(str(script.url.join(script.headers["sourcemap"])))
    assert "../src/client/page.ts" in sources.json()["sources"]


async def test_pages_of_other_sites_cannot_use_it(playground: Playground) -> None:
    async with httpx.AsyncClient(verify=False) as client:
        for path in ("cut", "restart", "printed"):
            done = await client.post(
                f"{playground.url}/{path}", content="null", headers={"origin": "http://evil.test"}
            )
            assert done.status_code == 403
        done = await client.get(playground.url, headers={"host": "evil.test:8765"})
        assert done.status_code == 421
