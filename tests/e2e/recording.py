"""Records docs/images/voting.gif: votes come in, the hosting browser is killed, voting continues.

    python -m tests.e2e.recording

It also takes the pictures of docs/teach/first-lesson.md and docs/teach/in-class.md.

Each frame shows the real pages of a class on the namespace LAN after one step. Only the captions
are added. The pace is set for reading, so the picture says nothing about speed.
"""

from __future__ import annotations

import asyncio
import io
import re

from PIL import Image, ImageDraw, ImageFont
from playwright.async_api import Page, expect

from tests.e2e.classroom import ROOT, Classroom, classroom
from tests.e2e.rooms import Room, close
from tests.e2e.test_voting import create
from tests.e2e.test_voting_lesson import write

IMAGES = ROOT / "docs" / "images"
SIZE = (1280, 500)
BOXES = {
    "laptop": (16, 64, 656, 454),
    **{f"phone{at + 1}": (672 + 202 * at, 64, 860 + 202 * at, 454) for at in range(3)},
}
ZOOM = 2
"""Pages are laid out at twice the size at which they are shown."""


class Film:
    """The frames so far, and how many milliseconds each is shown."""

    def __init__(self, made: Classroom) -> None:
        self.made = made
        self.frames: list[Image.Image] = []
        self.durations: list[int] = []
        self.votes = [0, 0, 0]

    async def shoot(self, caption: str, milliseconds: int = 800) -> None:
        frame = Image.new("RGB", SIZE, "#15202b")
        draw = ImageDraw.Draw(frame)
        large, small = ImageFont.load_default(28), ImageFont.load_default(20)
        draw.text((16, 32), caption, "white", large, "lm")
        for name, (left, top, right, bottom) in BOXES.items():
            width, height, middle = right - left, bottom - top, (left + right) // 2
            if (tab := self.made.tabs.get(name)) is None:
                draw.rectangle(BOXES[name], "black")
                draw.text((middle, top + height // 2), "kill -9", "#ffb1a6", large, "mm")
                continue
            await tab.page.set_viewport_size({"width": ZOOM * width, "height": ZOOM * height})
            for option, votes in enumerate(self.votes):
                await expect(tab.tally(str(option), votes)).to_be_visible()
            await tab.until("!document.body.hasAttribute('data-awake')")
            shot = Image.open(io.BytesIO(await tab.page.screenshot(animations="disabled")))
            frame.paste(shot.resize((width, height), Image.Resampling.LANCZOS), (left, top))
            if (await tab.status())["hosting"]:
                draw.rectangle((left, bottom, right - 1, bottom + 32), "#ffce45")
                draw.text((middle, bottom + 16), "runs the server", "black", small, "mm")
        self.frames.append(frame.quantize(128, Image.Quantize.FASTOCTREE))
        self.durations.append(milliseconds)

    async def vote(self, caption: str, option: int, phone: str) -> None:
        await self.made.tabs[phone].option(str(option)).click()
        await self.made.tabs[phone].get("my-vote").wait_for()
        self.votes[option] += 1
        await self.shoot(caption)


async def save_still(page: Page, name: str) -> None:
    shot = Image.open(io.BytesIO(await page.screenshot(animations="disabled")))
    shot.quantize(128, Image.Quantize.FASTOCTREE).save(IMAGES / f"{name}.png")


async def take_phone_stills(made: Classroom) -> None:
    polls = {
        "voter-phone": ("en", "light", "ranking", "Where would you go first?", "Mars Titan Europa"),
        "voter-phone-dark": ("ar", "dark", "single", "أيها أكبر؟", "المريخ الأرض الزهرة عطارد"),
    }
    for name, (locale, scheme, kind, question, options) in polls.items():
        poll = {"kind": kind, "question": question, "options": options.split()}
        await made.script({"type": "create_poll", **poll}, presenter=True)
        async with await made.phones[0].browser.new_context(
            viewport={"width": 320, "height": 600}, locale=locale, color_scheme=scheme
        ) as context:
            page = await context.new_page()
            await page.goto(made.bridge.join_url)
            await expect(page.get_by_test_id("option")).to_have_text(
                [re.compile(text) for text in options.split()]
            )
            await save_still(page, name)


async def take_stills(made: Classroom) -> None:
    teacher = made.presenter

    async def take(name: str) -> None:
        await save_still(teacher.page, name)

    await teacher.page.set_viewport_size({"width": 1280, "height": 720})
    await teacher.get("import").set_input_files(ROOT / "examples" / "solar-system.md")
    await teacher.get("undo-import").wait_for()
    await teacher.page.locator("#notice-close").click()
    await teacher.get("edit-poll").first.click()
    await expect(teacher.page.locator("#preview-phone")).to_contain_text("Venus")
    await take("teaching-edit")
    await teacher.get("to-start").click()
    await teacher.get("start-class").click()
    await teacher.get("class-name").fill("9a")
    await teacher.page.locator('[data-testid="code-choice"][value="same"]').check()
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("run-name")).to_have_value("9a")
    for tab, name in zip(made.phone_tabs, ("Comet", "Nova", "Orbit"), strict=True):
        await write(tab, "name", name)
        await tab.get("my-name").wait_for()
    await take("teaching-start")
    await teacher.get("next").click()
    for tab, option in zip(made.phone_tabs, "100", strict=True):
        await tab.option(option).click()
        await tab.get("my-vote").wait_for()
    await teacher.get("next").click()
    await teacher.get("board").wait_for()
    await take("presenter")
    await take_phone_stills(made)


async def record() -> Film:
    async with classroom() as made:
        await take_stills(made)
    async with classroom() as made:
        film = Film(made)
        back = Room(made, "back")  # phones that are not in the picture
        await back.start()
        for _ in range(4):
            await back.open()
        await create(made, "Which planet spins most slowly?", ["Mercury", "Venus", "Mars"])
        await made.presenter.get("show-results").click()
        await made.presenter.get("full-screen").click()
        for option, phone in ((1, "phone1"), (0, "back 1"), (1, "back 2"), (2, "back 3")):
            await film.vote("Votes come in. The server runs in the teacher's tab.", option, phone)
        await made.can_lose(1)
        await made.kill_browser(made.presenter)
        await made.host_tab()
        await film.shoot("That browser is killed. A phone takes over.", 2200)
        for option, phone in ((0, "phone2"), (1, "back 4"), (1, "phone3")):
            await film.vote("Votes go on. Nobody reloads.", option, phone)
        await made.restore()
        await made.presenter.get("full-screen").click()
        await film.shoot("The teacher is back. No vote is lost, and none counts twice.", 3500)
        await close([back])
        return film


if __name__ == "__main__":
    done = asyncio.run(record())
    first, *rest = done.frames
    path = IMAGES / "voting.gif"
    first.save(path, save_all=True, append_images=rest, duration=done.durations, loop=0)
