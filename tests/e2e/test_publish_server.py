"""A page written for FlyWeb publishes a server; another host of the LAN is its client."""

from __future__ import annotations

import asyncio
import json
import re
import subprocess
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Any

import pytest
import pytest_asyncio
from playwright.async_api import Page, Playwright, async_playwright
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed, InvalidStatus
from websockets.typing import Subprotocol

from tests.e2e.classroom import APPS, PATIENCE, ROOT, Bridge, Classroom, until
from tests.lan.avahi import Avahi, Service
from tests.lan.browsers import PHONE, Device
from tests.lan.diagnosis import diagnosed
from tests.lan.lan import Host, Lan
from tests.lan.one_machine import make_lan
from tests.lan.playwright_browsers import other_browser

pytestmark = pytest.mark.asyncio(loop_scope="module")


@dataclass
class Setting:
    """A LAN, a bridge with the page, and a browser."""

    lan: Lan
    playwright: Playwright
    bridge: Bridge
    device: Device


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def setting() -> AsyncIterator[Setting]:
    with make_lan() as lan:
        async with async_playwright() as playwright:
            # It is never restored: each test opens its own pages.
            room = Classroom(lan, playwright, APPS / "board", phones=0)
            await asyncio.gather(room.bridge.start(), room.laptop.start(playwright))
            async with diagnosed(room.describe):
                yield Setting(lan, playwright, room.bridge, room.laptop)
            await room.close()


class Board:
    """The page, and its server as others see it."""

    def __init__(self, setting: Setting, page: Page) -> None:
        self.lan = setting.lan
        self.bridge = setting.bridge
        self.page = page
        self.port = 0

    @property
    def outsider(self) -> Host:
        return self.lan.host("outsider")

    @property
    def address(self) -> str:
        return self.bridge.host.address

    async def state(self) -> str:
        return await self.page.inner_text("#state")

    async def answer(self, button: str) -> None:
        """Click *Publish*, then answer the question."""
        await self.page.click("#publish")
        await self.page.get_by_test_id(button).click()

    async def publish(self) -> None:
        await self.answer("allow")
        await until(self._published)

    async def _published(self) -> bool:
        if not (await self.state()).startswith("published"):
            return False  # the page may still have an earlier server
        self.port = int(
            await self.page.evaluate(
                "typeof server === 'object' && server ? Number(new URL(server.origin).port) : 0"
            )
            or 0
        )
        return self.port > 0

    async def curl(self, *words: str) -> tuple[int, str]:
        base = f"http://{self.address}:{self.port}"
        command = ["curl", "-sS", *(word.replace("URL", base) for word in words)]
        process = self.outsider.popen(*command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        said, _ = await asyncio.to_thread(process.communicate, timeout=20)
        return process.returncode, said

    async def socket(self, path: str) -> ClientConnection:
        made = await asyncio.to_thread(self.outsider.connect, self.address, self.port)
        made.setblocking(False)
        url = f"ws://{self.address}:{self.port}{path}"
        offered = [Subprotocol("other"), Subprotocol("board")]
        return await connect(url, sock=made, subprotocols=offered, compression=None)


@pytest_asyncio.fixture(loop_scope="module")
async def board(setting: Setting) -> AsyncIterator[Board]:
    page = await setting.device.open(setting.bridge.presenter_url)
    yield Board(setting, page)
    await page.close()


async def test_a_person_is_asked_and_may_refuse(board: Board) -> None:
    await board.answer("refuse")
    await until(lambda: _shows(board, "failed: NotAllowedError"))


async def _shows(board: Board, text: str) -> bool:
    return await board.state() == text


async def test_a_server_answers_until_it_is_closed_or_its_page_ends(board: Board) -> None:
    """The steps share a server, since each announcement of its name takes two seconds."""
    await board.publish()
    assert await board.state() == "published Message board at /board"
    again = "navigator.publishServer('Message board').then(() => 'yes', error => error.name)"
    assert await board.page.evaluate(again) == "InvalidStateError", "a name is published once"
    await check_pages_and_messages(board)
    await check_a_websocket_both_ways(board)

    await board.page.evaluate("server.close()")
    await until(lambda: _shows(board, "closed"))
    await board.publish()
    assert await board.curl("URL/later") == (0, "after a while")
    await board.page.goto("about:blank")

    async def gone() -> bool:
        return (await board.curl("-m", "2", "URL/"))[0] == 7

    await until(gone)


async def check_pages_and_messages(board: Board) -> None:
    said = await board.curl("-i", "-d", "hello <b>", "URL/messages")
    assert said[1].startswith("HTTP/1.1 201")
    assert re.search("(?mi)^x-board: 1\r?$", said[1])
    assert re.search("(?mi)^content-length: 1\r?$", said[1])
    assert "<li>hello &#60;b>" in (await board.curl("URL/"))[1]
    assert await board.page.inner_text("#messages") == "hello <b>"
    headers: list[Any] = json.loads((await board.curl("-H", "Cookie: a=b", "URL/headers"))[1])
    assert "cookie" not in [name for name, _ in headers], "those are the app's"
    assert (await board.curl("URL/slow"))[1] == "0\n1\n2\n3\n4\n"
    assert (await board.curl("URL/large"))[1] == "x" * 5_000_000
    assert (await board.curl("URL/later"))[1] == "after a while"
    assert (await board.curl("URL/listener"))[1] == "from a listener"
    for path, status in (("/broken", "500"), ("/nothing", "404")):
        wanted = ["-o", "/dev/null", "-w", "%{http_code}", f"URL{path}"]
        assert (await board.curl(*wanted))[1] == status
    assert (await board.curl("-I", "URL/"))[1].startswith("HTTP/1.1 404")  # its own answer to HEAD


async def check_a_websocket_both_ways(board: Board) -> None:
    earlier = await board.page.locator("#messages li").count()
    socket = await board.socket("/live")
    assert socket.subprotocol == "board"
    assert json.loads(await socket.recv()) == {"welcome": earlier}
    await socket.send("héllo")
    assert json.loads(await socket.recv()) == {"text": "héllo", "count": earlier + 1}
    await socket.send("leave")
    with pytest.raises(ConnectionClosed) as closed:
        await socket.recv()
    assert closed.value.rcvd is not None
    assert (closed.value.rcvd.code, closed.value.rcvd.reason) == (3001, "you asked")
    with pytest.raises(InvalidStatus) as refused:
        await board.socket("/elsewhere")
    assert refused.value.response.status_code == 404
    with pytest.raises(InvalidStatus):
        await board.socket("/wrong")
    assert await board.state() == "refused: InvalidAccessError"


@pytest.mark.release(part="http")
async def test_the_server_is_announced_until_its_page_closes(board: Board) -> None:
    """Read back by Avahi on another host."""
    await board.publish()
    avahi = Avahi(board.lan.host("listener"))
    try:

        async def found() -> list[Service]:
            every = await asyncio.to_thread(avahi.browse, "_flyweb._tcp")
            return [each for each in every if each.instance == "Message board"]

        async def announced() -> bool:
            return bool(await found())

        await until(announced)
        (service,) = await found()
        assert (service.address, service.port) == (board.address, board.port)
        assert service.txt_record["path"] == "/board"
        await board.page.goto("about:blank")

        async def gone() -> bool:
            return not await found()

        await until(gone)
    finally:
        avahi.close()


@pytest.mark.parametrize("how", ["killed", "frozen", "unplugged"])
@pytest.mark.release(part="http")
async def test_the_server_is_withdrawn_when_its_page_is_lost_silently(
    setting: Setting, how: str
) -> None:
    """A phone publishes the server and disappears. Avahi watches from another host."""
    host = setting.lan.host(f"{how}-phone")
    device = Device(host, "phone", PHONE)
    avahi = Avahi(setting.lan.host("listener"))
    async with async_playwright() as playwright:
        await device.start(playwright)
        try:
            page = await device.open(setting.bridge.join_url)
            board = Board(setting, page)
            await board.publish()

            there = avahi.watch("_flyweb._tcp", "Message board")
            assert await asyncio.to_thread(next, there, None) is True
            if how == "killed":
                device.kill()
            elif how == "frozen":
                await device.set_lifecycle(page, "frozen")
            else:
                host.unplug()

            async with asyncio.timeout(PATIENCE):
                assert await asyncio.to_thread(next, there, None) is False
            with pytest.raises((ConnectionRefusedError, TimeoutError)):
                await asyncio.to_thread(board.outsider.connect, board.address, board.port)
        finally:
            avahi.close()
            await device.stop()


async def test_a_phones_page_takes_over_with_the_state(setting: Setting, board: Board) -> None:
    """With the code that the documentation shows."""
    text = (ROOT / "docs" / "reference/http.md").read_text("utf-8")
    shown = re.findall(r"^```js\n(.*?)^```", text, re.MULTILINE | re.DOTALL)
    (code,) = [each for each in shown if '"Notes"' in each]
    script = f"""async () => {{
        const send = WebSocket.prototype.send;
        WebSocket.prototype.send = function (said) {{
          globalThis.said = String(said);
          send.call(this, said);
        }};
        {code}
        globalThis.port = Number(new URL(server.origin).port);
    }}"""

    async def publish(page: Page) -> None:
        await page.evaluate(f"void ({script})()")
        await page.get_by_test_id("allow").click()

    phone = Device(setting.lan.host("phone"), "phone", PHONE)
    await phone.start(setting.playwright)
    try:
        await publish(board.page)
        await until(lambda: board.page.evaluate("globalThis.port"))
        board.port = await board.page.evaluate("port")
        assert (await board.curl("-d", "from the laptop", "URL/"))[1] == '["from the laptop"]'
        page = await phone.open(setting.bridge.join_url)
        await publish(page)
        await until(lambda: page.evaluate("globalThis.said?.includes('pong')"))  # it stands by
        assert await page.evaluate("globalThis.port") is None
        await board.page.close()
        notes = (await board.curl("-d", "from the phone", "URL/"))[1]
        assert notes == '["from the laptop","from the phone"]'
    finally:
        await phone.stop()


@pytest.mark.release(part="http")
async def test_firefox_on_another_host_uses_it(setting: Setting, board: Board) -> None:
    await board.publish()
    playwright = setting.playwright
    firefox = other_browser(playwright, "firefox", board.lan.host("visitor"), PHONE)
    await firefox.start(playwright)
    try:
        page = await firefox.open(f"http://{board.address}:{board.port}/")
        posted = """() => fetch("/messages", { method: "POST", body: "from Firefox" })
            .then(async (r) => [r.status, r.headers.get("x-board"), await r.text()])"""
        status, header, count = await page.evaluate(posted)
        assert (status, header) == (201, "1")
        await page.reload()
        items = await page.evaluate("[...document.querySelectorAll('li')].map(i => i.textContent)")
        assert items[-1].strip() == "from Firefox"
        heard = await page.evaluate(
            """() => new Promise((resolve, reject) => {
                const heard = [];
                const socket = new WebSocket(`ws://${location.host}/live`, ["other", "board"]);
                socket.onopen = () => heard.push(socket.protocol);
                socket.onmessage = ({ data }) => {
                    heard.push(JSON.parse(data));
                    if (heard.length === 2) socket.send("héllo");
                    if (heard.length === 3) socket.send("leave");
                };
                socket.onclose = ({ code, reason }) => resolve([...heard, code, reason]);
                socket.onerror = reject;
            })"""
        )
        welcome = {"welcome": int(count)}
        said = {"text": "héllo", "count": int(count) + 1}
        assert heard == ["board", welcome, said, 3001, "you asked"]
    finally:
        await firefox.stop()
