"""A phone votes, chats and downloads without what the oldest supported browsers lack."""

from __future__ import annotations

import contextlib
import re
from collections.abc import AsyncIterator
from pathlib import Path

from playwright.async_api import Browser, Expect, Page, Route

from ftweb.app.api.loader import load_app
from ftweb.bridge import BridgeConfig
from tests.bridge.conftest import QUICK, Bridge
from tests.e2e.accessibility import PHONE
from tests.e2e.classroom import ROOT
from tests.lan.diagnosis import chromium

TAKE_AWAY = """
for (const [owner, names] of [
    [globalThis, "structuredClone BroadcastChannel MathMLElement CompressionStream reportError"],
    [Array.prototype, "at findLast findLastIndex toSorted toReversed toSpliced with"],
    [String.prototype, "at isWellFormed toWellFormed"],
    [Uint8Array.prototype, "toHex toBase64"],
    [Object, "hasOwn groupBy"],
    [Promise, "withResolvers try"],
    [AbortSignal, "timeout any"],
    [Crypto.prototype, "subtle randomUUID"],
    [Object.getPrototypeOf(navigator), "storage locks wakeLock"],
    [globalThis.HTMLDialogElement?.prototype, "showModal close"],
    [globalThis.HTMLFormElement?.prototype, "requestSubmit"],
]) for (const name of names.split(" ")) delete owner?.[name];
"""
NEWER_STYLES = re.compile(r"has\(|focus-visible|container|anywhere|light-dark|cq[wh]|dvh")
COMPILE = "WebAssembly.compile(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)).then(String, String)"
DOT = "option => getComputedStyle(option.lastChild, '::after').backgroundColor"

expect = Expect()
expect.set_options(timeout=60_000)


async def age(route: Route) -> None:
    """Make newer styles unknown, and forbid WebAssembly. Init scripts do not reach workers."""
    response = await route.fetch()
    body = await response.text()
    is_style = route.request.url.endswith(".css")
    body = NEWER_STYLES.sub(r"no-\g<0>", body) if is_style else TAKE_AWAY + body
    policy = response.headers.get("content-security-policy", "").replace("'wasm-unsafe-eval'", "")
    assert is_style or "script-src" in policy
    headers = {"content-type": response.headers["content-type"], "content-security-policy": policy}
    await route.fulfill(headers=headers, body=body)


@contextlib.asynccontextmanager
async def running(app: str, data: Path) -> AsyncIterator[Bridge]:
    folder = ROOT / "examples" / app
    server = load_app(folder)
    config = BridgeConfig.create(
        name=server.name, app_dir=folder, data_dir=data / app, host="127.0.0.1", port=0,
        mdns=False, settings=QUICK, initial_state=server.initial_state, standbys=0,
        version=server.version, on_quorum_loss="continue",
    )  # fmt: skip
    bridge = Bridge(config)
    await bridge.start()
    try:
        await (await bridge.tab(server, bridge.prover(presenter=True))).hosts()
        yield bridge
    finally:
        await bridge.stop()


@contextlib.asynccontextmanager
async def old_phone(browser: Browser, bridge: Bridge, remote: bool = False) -> AsyncIterator[Page]:
    errors: list[str] = []
    identity = bridge.config.identity
    async with await browser.new_context(viewport=PHONE) as context:
        # To Chromium, a worker that the test has served is not local.
        await context.grant_permissions(["local-network-access"])
        await context.add_init_script(TAKE_AWAY)
        await context.route(re.compile(r"(\.css|-worker\.js)$"), age)
        page = await context.new_page()
        page.on("pageerror", lambda error: errors.append(str(error.stack)))
        await page.goto(
            f"{bridge.origin}/presenter.html#presenter={identity.presenter_token}"
            if remote
            else f"{bridge.origin}/#join={identity.join_token}"
        )
        await expect(page.locator(".status")).to_have_attribute("data-state", "connected")
        await page.wait_for_function("() => HTMLDialogElement.prototype.showModal !== undefined")
        yield page
        await context.unroute_all(behavior="ignoreErrors")
    assert errors == []


async def vote(page: Page, bridge: Bridge) -> None:
    teacher = await bridge.join(bridge.prover(presenter=True))
    poll = {"kind": "single", "question": "$2^3$?", "options": ["8", "23"]}
    assert not (await teacher.request({"type": "create_poll", **poll})).error
    await expect(page.locator(".ballot h1")).to_have_text("2^3?")
    options = page.get_by_test_id("option")
    await options.first.click()
    await expect(page.locator("[data-recorded] .receipt")).to_contain_text("8")
    assert await options.first.evaluate(DOT) != await options.last.evaluate(DOT)


async def chat(page: Page, _: Bridge) -> None:
    for field, text in ("#name", "Ada"), ("#text", "Hello"):
        await page.fill(field, text)
        await page.press(field, "Enter")
    await expect(page.locator("#messages .state")).to_have_text("Sent")


async def download(page: Page, bridge: Bridge) -> None:
    notes = b"Read chapter 3.\n" * 20_000
    async with old_phone(page.context.browser, bridge, remote=True) as teacher:
        await teacher.set_input_files(
            "#choose", {"name": "notes.txt", "mimeType": "text/plain", "buffer": notes}
        )
        async with page.expect_download() as saving:
            await page.get_by_role("button", name=re.compile(r"^(Download|Save)")).click()
        assert (await (await saving.value).path()).read_bytes() == notes
    (worker,) = (one for one in page.workers if "files-worker" in one.url)
    assert "Content Security" in await worker.evaluate(COMPILE)
    await expect(page.locator(".acts")).to_have_css("grid-column", "1 / -1")  # below the name
    await page.get_by_test_id("preview").click()
    await expect(page.get_by_role("dialog")).to_contain_text("Read chapter 3.")
    await page.get_by_role("button", name="Close").click()
    await expect(page.locator("dialog")).to_have_count(0)


async def test_an_old_phone_votes_chats_and_downloads(tmp_path):
    async with chromium() as browser:
        for app, use in ("voting", vote), ("chat", chat), ("files", download):
            async with running(app, tmp_path) as bridge, old_phone(browser, bridge) as page:
                await use(page, bridge)
