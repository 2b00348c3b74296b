"""Native hosts on the LAN: a class whose laptop has one, and a site on three machines."""

import asyncio
import contextlib
import shutil

import pytest
from playwright.async_api import async_playwright

from tests.e2e.classroom import APPS, ROOT, VOTING, Bridge, Classroom, FurtherBridge, until
from tests.e2e.test_voting import create, recorded
from tests.lan.avahi import Avahi
from tests.lan.browsers import LAPTOP, Device
from tests.lan.diagnosis import diagnosed, last_lines
from tests.lan.lock import only_class
from tests.lan.one_machine import make_lan

NAME_SECONDS = 120
"""Chromium keeps a name's address for a minute, whatever mDNS says."""

VISITOR = """() => {
    const post = (path, fields, key) => fetch(path, {
        method: "POST",
        body: new URLSearchParams(fields),
        headers: {
            "X-CSRFToken": /(?:^|; )csrftoken=(\\w+)/.exec(document.cookie)[1],
            ...(key && { "Idempotency-Key": key }),
        },
        signal: AbortSignal.timeout(key ? 4000 : 30000),
    });
    const pause = () => new Promise(done => setTimeout(done, 250));
    globalThis.visitor = {
        acknowledged: [], wrong: [], longest: 0, isWriting: true,
        signUp: async () => (await post("/sign_up", { username: "ada", password: "pw" })).json(),
        async add(title) {
            for (; ; await pause()) {
                const response = await post("/add", { title }, title).catch(() => null);
                if (response === null || response.status === 503) continue;
                const text = await response.text();
                if (text !== '{"user": "ada"}' || response.headers.has("ftweb-provisional")) {
                    this.wrong.push([title, response.status, text, ...response.headers]);
                }
                return;
            }
        },
        async write() {
            while (this.isWriting) {
                const [title, began] = [`picture ${this.acknowledged.length}`, Date.now()];
                await this.add(title);
                this.acknowledged.push(title);
                this.longest = Math.max(this.longest, Date.now() - began);
                await pause();
            }
        },
    };
}"""


async def test_the_phones_go_on_when_a_laptop_with_a_native_host_is_killed():
    with only_class(), make_lan() as lan:
        async with async_playwright() as playwright, contextlib.AsyncExitStack() as stack:
            room = Classroom(lan, playwright, VOTING, phones=3, options=["--native"])
            stack.push_async_callback(room.close)
            await stack.enter_async_context(diagnosed(room.describe))
            await room.bridge.start()
            await asyncio.gather(*map(room.open, room.devices))
            for tab in room.tabs.values():
                await tab.until("s.ready && s.channels === 3 && s.participants === 4", 90)
            await room.can_lose(2)
            health = await room.bridge.healthz()
            assert (health["native"], health["clients"]) == (True, 4)
            await create(room, "Who goes on?", ["Us", "They"])
            one, two, three = room.phone_tabs
            await one.option("0").click()
            await recorded(one, "Us")
            assert (await one.status())["hostId"] == health["host"]

            room.bridge.kill()
            await room.kill_browser(room.presenter)
            await two.option("1").click()
            await three.option("0").click()
            await recorded(two, "They")
            await recorded(three, "Us")
            assert await room.host_tab() in room.phone_tabs

            await room.bridge.start()
            back = await room.open(room.laptop)
            await back.tally("0", 2).wait_for()
            await back.tally("1", 1).wait_for()

            async def native_host_is_back():
                return (await room.bridge.healthz())["native"]

            await until(native_host_is_back)


@pytest.mark.release(part="http")
async def test_a_visitor_keeps_writing_while_each_of_three_machines_is_unplugged(tmp_path):
    project = shutil.copytree(APPS / "gallery", tmp_path / "gallery")
    with only_class(), make_lan() as lan:
        first = Bridge(lan.host("server1"), project, options=["--native"])
        first.target = ["."]
        bridges = [first, *(FurtherBridge(lan.host(f"server{n}"), first) for n in (2, 3))]

        async def describe():
            return "\n".join(last_lines(one.host.name, one.log) for one in bridges)

        async def all_take_part():
            reports = [await bridge.healthz() for bridge in bridges]
            return all(
                one["native"] and (one["spare"], one["standbys"]) == (1, 2) for one in reports
            )

        async with async_playwright() as playwright, contextlib.AsyncExitStack() as stack:
            await stack.enter_async_context(diagnosed(describe))
            for bridge in bridges:
                bridge.env = {"UV_CACHE_DIR": str(ROOT / "build" / "uv-cache"), "UV_NO_CACHE": "0"}
                await bridge.start(120)
                stack.callback(bridge.kill)
            await until(all_take_part, 60)
            epoch = (await first.healthz())["epoch"]
            browser = Device(lan.host("visitor"), "visitor", LAPTOP)
            browser.wrapper = stack.enter_context(contextlib.closing(Avahi(browser.host))).wrapper()
            await browser.start(playwright)
            stack.push_async_callback(browser.stop)
            page = await browser.open("http://gallery.local:8765/")
            await page.evaluate(VISITOR)
            assert await page.evaluate("visitor.signUp()") == {"hasher": "bcrypt_sha256"}
            await page.evaluate("() => { visitor.done = visitor.write(); }")

            async def write_more():
                count = await page.evaluate("visitor.acknowledged.length")
                more = f"() => visitor.acknowledged.length > {count + 5}"
                await page.wait_for_function(more, polling=100, timeout=NAME_SECONDS * 1000)

            for bridge in bridges:
                await write_more()
                bridge.host.unplug()
                await write_more()
                bridge.host.plug()
                await until(all_take_part, 60)
            await page.evaluate("visitor.isWriting = false; visitor.done")
            seen = await page.evaluate("async () => (await fetch('/pictures')).json()")
            acknowledged = await page.evaluate("visitor.acknowledged")
            print("The longest wait in milliseconds:", await page.evaluate("visitor.longest"))
            assert seen == {"pictures": [[title, 40] for title in acknowledged]}
            assert await page.evaluate("visitor.wrong") == []
            for bridge in bridges:
                health = await bridge.healthz()
                assert (health["epoch"], health["clients"]) == (epoch, 0)
