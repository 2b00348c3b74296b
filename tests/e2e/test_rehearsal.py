"""``ftweb doctor --phones`` on three kinds of network, as a teacher goes through it."""

import asyncio
import contextlib
import itertools
import json
import re
import subprocess

import pytest
from playwright.async_api import async_playwright, expect

from tests.e2e import sleep
from tests.e2e.accessibility import check_page
from tests.e2e.classroom import Classroom
from tests.lan.avahi import Avahi
from tests.lan.diagnosis import diagnosed
from tests.lan.lan import Lan
from tests.lan.lock import only_class

pytestmark = pytest.mark.release(part="networks")

SCREEN = {"width": 1280, "height": 800}
OF_A_CLASS = {"ftweb.join": "j" * 22, "ftweb.ticket": "ticket", "ftweb.device": "d" * 32}
NOT_LOCKED = {"lock": "not tried", "sleep": "not tried"}
STORED = "Object.entries(localStorage).filter(([key]) => !key.startsWith('rehearsal.'))"


@contextlib.asynccontextmanager
async def room(phones):
    """Phones that resolve ``.local`` names, as real ones do. Nothing runs yet."""
    with only_class(), Lan() as lan:
        async with async_playwright() as playwright, contextlib.AsyncExitStack() as stack:
            made = Classroom(lan, playwright, phones=phones)
            for phone in made.phones:
                phone.wrapper = stack.enter_context(contextlib.closing(Avahi(phone.host))).wrapper()
            stack.push_async_callback(made.close)
            async with diagnosed(made.describe):
                yield made


@contextlib.asynccontextmanager
async def doctor(made):
    bridge, command = made.bridge, (*made.lan.ftweb, "doctor", "--phones", "--json")
    with bridge.log.open("w") as log:
        bridge.process = bridge.host.popen(
            *command, stdout=subprocess.PIPE, stderr=log.fileno(), env={"BROWSER": "none"}
        )

    async def next_line():
        return json.loads(await asyncio.to_thread(bridge.process.stdout.readline))

    with bridge.process.stdout:
        try:
            bridge.info = await next_line()
            yield next_line
        finally:
            await bridge.stop()


async def step(made, name):
    body = made.presenter.page.locator("body")
    await expect(body).to_have_attribute("data-step", name, timeout=180_000)


async def sleep_without_the_laptop(made):
    """Lock the phones that say so, and unlock them when the laptop's page does."""
    page, sleepers = made.presenter.page, []
    for tab in made.phone_tabs:
        await expect(tab.page.locator("#text")).to_contain_text(re.compile("this phone"))
        if "Lock this phone" in await tab.page.locator("#text").inner_text():
            sleepers.append(tab)
    assert len(sleepers) == len(made.phones) - 1
    await check_page(page, "rehearsal-lock-others", SCREEN)
    await check_page(sleepers[0].page, "rehearsal-sleeper")
    await sleep.hide(sleepers)
    await step(made, "asleep")
    async with sleep.cut_off(sleepers[:1]), sleep.cut_off(sleepers[1:], keeps_sockets=True):
        await check_page(page, "rehearsal-asleep", SCREEN)
        await step(made, "waking")
    await sleep.show(sleepers)
    for tab in sleepers:
        await expect(tab.page.locator("#text")).to_contain_text("Back in the class", timeout=30_000)


async def rehearse(made, name, *, lock=False, apart=False):
    """Return the statuses other than "ok", and all that the command has found."""
    async with doctor(made) as next_line:
        await asyncio.gather(*(device.start(made.playwright) for device in made.devices))
        earlier = await made.phones[0].open(f"{made.bridge.info['urls'][0]}healthz")
        await earlier.evaluate("kept => void Object.assign(localStorage, kept)", OF_A_CLASS)
        await asyncio.gather(*map(made.open, made.devices))
        page, first = made.presenter.page, made.phone_tabs[:1]
        await step(made, "join")
        await expect(page.locator("#rows li")).to_have_count(len(made.phones))
        if lock:
            await check_page(page, "rehearsal-join", SCREEN)
            await check_page(first[0].page, "rehearsal-phone")
        await page.click("#start")
        await step(made, "please-lock")
        if lock:
            await sleep.hide_and_stop(first)
            try:
                await step(made, "unlock")
            finally:
                sleep.resume(first)
            await sleep.show(first)
            await step(made, "lock-others")
            await sleep_without_the_laptop(made)
        else:
            await page.click("#skip")
            if not apart:
                await step(made, "lock-others")
                await page.click("#skip")
        await step(made, "done")
        found = await next_line()
        assert await asyncio.to_thread(made.bridge.process.wait) == (0 if found["ok"] else 1)
    await check_page(page, f"rehearsal-{name}", SCREEN)
    await expect(page.locator("#notes")).to_contain_text(found["summary"][-1])
    for tab in made.phone_tabs:
        await expect(tab.page.locator("#text")).to_contain_text("Done.")
    assert dict(await earlier.evaluate(STORED)) == OF_A_CLASS
    assert made.problems() == []
    statuses = {trial: one["status"] for trial, one in found.items() if isinstance(one, dict)}
    return {trial: one for trial, one in statuses.items() if one != "ok"}, found


async def test_all_is_well():
    async with room(phones=3) as made:
        amiss, found = await rehearse(made, "well", lock=True)
        assert amiss == {}
        assert "A class here would survive losing the laptop." in found["summary"]
        assert found["sleep"]["text"].startswith("Came back: Chrome on ")
        for sockets in ("open", "closed"):
            assert f"sleep ok, sockets {sockets} after sleep" in found["report"]


async def test_phones_cannot_reach_each_other():
    async with room(phones=2) as made:
        for one, other in itertools.permutations(made.phones):
            one.host.shun(other.host)
        amiss, found = await rehearse(made, "apart", apart=True)
        assert amiss == {"channels": "problem", "laptop": "problem", **NOT_LOCKED}
        assert "A class here would be interrupted by losing the laptop." in found["summary"]


async def test_multicast_is_dropped():
    async with room(phones=2) as made:
        for device in made.devices:
            device.host.block_multicast()
        amiss, found = await rehearse(made, "no-multicast")
        assert amiss == {"name": "problem", **NOT_LOCKED}
        assert "A class here would survive losing the laptop." in found["summary"]
