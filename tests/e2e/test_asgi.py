"""The notice board, an ordinary Starlette application, in a real tab, and its visitors."""

from __future__ import annotations

import asyncio
import json
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio
from playwright.async_api import Page, expect
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed
from websockets.typing import Subprotocol

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import PATIENCE, ROOT, Classroom
from tests.e2e.scenes import scene
from tests.lan.browsers import PHONE, Device
from tests.lan.playwright_browsers import other_browser

pytestmark = scene(ROOT / "examples" / "asgi", phones=1)

MS = PATIENCE * 1000


def address(classroom: Classroom) -> str:
    return f"{classroom.bridge.host.address}:{classroom.bridge.port}"


async def test_the_hosts_page_shows_the_laptops_other_network_too(classroom: Classroom) -> None:
    classroom.lan.demand_hosts()
    page, laptop = classroom.presenter.page, classroom.bridge.host
    laptop.run("ip", "addr", "add", "198.51.100.9/24", "dev", "eth0")
    try:
        await page.get_by_role("button", name="Try another address").click()
        await expect(page.locator("#address")).to_have_text(
            f"http://198.51.100.9:{classroom.bridge.port}/"
        )
        await check_page(page, "board-host")
    finally:
        laptop.run("ip", "addr", "del", "198.51.100.9/24", "dev", "eth0")


@pytest_asyncio.fixture(loop_scope="session")
async def board(classroom: Classroom) -> AsyncIterator[Page]:
    """The board in the browser of a visitor, who never hosts."""
    reader = Device(classroom.lan.host("reader"), "reader", PHONE)
    await reader.start(classroom.playwright)
    try:
        yield await reader.open(f"http://{address(classroom)}/")
        assert [one for one in reader.problems if "Failed to load resource" not in one] == []
    finally:
        await reader.stop()


async def test_notes_and_search_survive_the_hosting_tab(classroom: Classroom, board: Page) -> None:
    await check_page(board, "board-empty")
    await board.keyboard.type("الامتحان يوم الخميس!\n")
    notes = ["الامتحان يوم الخميس!"]
    await expect(board.locator("li")).to_have_text(notes, timeout=MS)
    host, port = classroom.bridge.host.address, classroom.bridge.port
    outsider = classroom.lan.host("outsider")

    async def pin(text: str) -> None:
        """Post a note, and check that the open board shows every note once."""
        url = f"http://{address(classroom)}/notes"
        await asyncio.to_thread(outsider.run, "curl", "-fsS", "-d", f"text={text}", url)
        notes.insert(0, text)
        await expect(board.locator("li")).to_have_text(notes, timeout=MS)

    await pin("héllo")

    async def search() -> ClientConnection:
        made = await asyncio.to_thread(outsider.connect, host, port)
        made.setblocking(False)
        url = f"ws://{address(classroom)}/find"
        offered = [Subprotocol("other"), Subprotocol("board")]
        return await connect(url, sock=made, subprotocols=offered, compression=None)

    async with await search() as socket:
        assert socket.subprotocol == "board"
        await socket.send("HÉL")
        assert json.loads(await socket.recv()) == ["héllo"]
        # The tab's browser is killed: another tab answers now, and the socket ends.
        await classroom.kill_browser(classroom.presenter)
        with pytest.raises(ConnectionClosed) as closed:
            await socket.recv()
        assert closed.value.rcvd is not None
        assert closed.value.rcvd.code == 1012
    async with await search() as socket:
        await socket.send("llo")
        assert json.loads(await socket.recv()) == ["héllo"]
    await pin("Study group at four, in the library")
    await check_page(board, "board-projector", PROJECTOR)
    await check_page(board, "board-phone")

    # Nobody hosts. The open board and a new visitor both wait, and both recover by themselves.
    await classroom.close_tab(classroom.phone_tabs[0])
    async with board.expect_response(lambda response: response.status == 503):
        await expect(board.get_by_role("status")).to_have_text("Reconnecting…", timeout=MS)
        await check_page(board, "board-reconnecting")
        late = await board.context.new_page()
        waiting = await late.goto(board.url)
        assert waiting is not None
        assert (waiting.status, waiting.headers["content-type"][:9]) == (503, "text/html")
    await classroom.restore()
    await pin("Found: a blue scarf")
    await expect(late.locator("li")).to_have_text(notes, timeout=MS)


async def test_firefox_pins_a_note_and_follows_the_board(classroom: Classroom) -> None:
    visitor = classroom.lan.host("visitor")
    firefox = other_browser(classroom.playwright, "firefox", visitor, PHONE)
    await firefox.start(classroom.playwright)
    try:
        page = await firefox.open(f"http://{address(classroom)}/")
        heard = await page.evaluate(
            """() => new Promise((resolve, reject) => {
                const heard = {};
                let posted;
                const events = new EventSource("/events");
                events.onmessage = ({ data }) => {
                    if (!data.includes("Firefox")) return; // others' notes are still there
                    heard.event = JSON.parse(data);
                    events.close();
                    const url = `ws://${location.host}/find`;
                    const socket = new WebSocket(url, ["other", "board"]);
                    socket.onopen = () => socket.send("firefox");
                    socket.onmessage = ({ data }) => {
                        heard.protocol = socket.protocol;
                        heard.found = JSON.parse(data);
                        socket.close(3001, "thanks");
                    };
                    socket.onclose = async ({ code }) =>
                        resolve({ ...heard, code, page: await (await posted).text() });
                    socket.onerror = reject;
                };
                events.onerror = () => { if (events.readyState === 2) reject("no events"); };
                events.onopen = () => {
                    const body = new URLSearchParams({ text: "<b>from Firefox</b>" });
                    posted = fetch("/notes", { method: "POST", body });
                };
            })"""
        )
        assert ">&lt;b&gt;from Firefox&lt;/b&gt;</li>" in heard["page"]
        assert heard["event"] == "<b>from Firefox</b>"
        assert (heard["protocol"], heard["found"]) == ("board", ["<b>from Firefox</b>"])
        assert heard["code"] == 3001
    finally:
        await firefox.stop()
