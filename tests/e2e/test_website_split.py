"""The Flask template on two laptops, while the LAN splits and heals."""

import asyncio
import contextlib
import random

import pytest
from playwright.async_api import async_playwright, expect

from tests.disk.sides import list_told_files, select
from tests.e2e.accessibility import PHONE, PROJECTOR, check_page
from tests.e2e.classroom import ROOT, Classroom, until, with_mode
from tests.lan.diagnosis import diagnosed
from tests.lan.lock import only_class
from tests.lan.one_machine import make_lan

pytestmark = pytest.mark.release(part="http")

PHOTO = random.Random(1).randbytes(400_000)


@contextlib.asynccontextmanager
async def two_sites(app):
    """The first laptop's tab hosts, and the first phone stands by. The other two phones visit."""
    with only_class(), make_lan() as lan:
        async with async_playwright() as playwright, contextlib.AsyncExitStack() as stack:
            room = Classroom(lan, playwright, app, phones=3, laptops=2)
            stack.push_async_callback(room.close)
            await stack.enter_async_context(diagnosed(room.describe))
            for bridge in room.bridges:
                await bridge.start()
            await (await room.open(room.laptop)).until("s.hosting", 60)
            await (await room.open(room.phones[0])).get("offer").click()
            await room.presenter.page.get_by_role("button", name="Let in").click()
            for visitor in room.phones[1:]:
                await visitor.start(playwright)
            yield room, [await visitor.context.new_page() for visitor in room.phones[1:]]


async def split(room):
    standby, near, far = room.phones
    await room.laptop_hosts()
    for tab in room.tabs.values():
        await tab.until("s.bridges.length === 2 && !s.provisional", 60)
    first, second = room.bridges
    room.lan.partition([first.host, near.host], [second.host, standby.host, far.host])
    for tab in room.tabs.values():
        await tab.until("s.hosting && s.quorum", 60)


async def heal(room):
    async def have_one_host():
        one, other = await asyncio.gather(*(bridge.healthz() for bridge in room.bridges))
        return one["host"] and (one["epoch"], one["host"]) == (other["epoch"], other["host"])

    room.lan.heal()
    await until(have_one_host, 60)


async def register_and_pin(page, bridge, name):
    await page.goto(f"http://{bridge.host.address}:{bridge.port}/")
    if await page.get_by_role("button", name="Log out").count():
        await page.get_by_role("button", name="Log out").click()
    await page.get_by_label("Name").fill(name)
    await page.get_by_label("Password").fill("a long password")
    await page.get_by_role("button", name="Register").click()
    await page.get_by_label("Note").fill(f"From {bridge.host.address}")
    file = {"name": "photo.jpg", "mimeType": "image/jpeg", "buffer": PHOTO}
    await page.get_by_label("Attachment").set_input_files(file)
    await page.get_by_role("button", name="Pin it").click()
    await expect(page.locator("li p").first).to_have_text(f"From {bridge.host.address}")


async def test_two_people_with_one_name_do_not_share_an_account(tmp_path):
    async with two_sites(with_mode(ROOT / "examples" / "flask", "continue", tmp_path)) as made:
        room, pages = made
        await split(room)
        for page, bridge in zip(pages, room.bridges, strict=True):
            await register_and_pin(page, bridge, "Sam")
        await heal(room)

        presenter = room.presenter.page
        notice = presenter.locator("ftweb-notices details")
        await expect(notice).to_contain_text("2 changes from the side of", timeout=60_000)
        (loser,) = (bridge for bridge in room.bridges if list_told_files(bridge.data))
        database, _ = list_told_files(loser.data)
        await expect(notice).to_contain_text(str(database))
        await check_page(presenter, "database-set-aside", PROJECTOR)
        await check_page(presenter, "database-set-aside-phone", PHONE)
        lost = [("Sam", f"From {loser.host.address}")]
        assert select(database.read_bytes(), "SELECT author, text FROM note") == lost

        page = pages[room.bridges.index(loser)]
        await page.reload()
        await expect(page.get_by_role("button", name="Register")).to_be_visible()
        await expect(page.locator("li p")).to_have_count(1)


@pytest.mark.parametrize("side", [0, 1])
async def test_an_account_and_an_upload_of_one_side_survive(tmp_path, side):
    async with two_sites(with_mode(ROOT / "examples" / "flask", "continue", tmp_path)) as made:
        room, pages = made
        await split(room)
        await register_and_pin(page := pages[side], room.bridges[side], "Ada")
        await heal(room)
        await room.presenter.until("s.state === 'connected' && !s.provisional", 60)
        await page.reload()
        size = "fetch('/notes/1/file').then((got) => got.blob()).then((blob) => blob.size)"
        assert await page.evaluate(size) == len(PHOTO)
        assert [list_told_files(bridge.data) for bridge in room.bridges] == [[], []]
