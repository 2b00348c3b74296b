"""Shares classrooms between tests, whichever files they are in.

A test says with :func:`scene` which class it needs, and gets it, settled, from the fixture
``classroom``. Tests that need the same one run in a row, in one *lesson*: the same bridges, data
and tabs. The next lesson has new ones, but keeps the LAN and the browsers. Nothing is kept after a
test that did not pass.
"""

import asyncio
import contextlib
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from playwright.async_api import async_playwright

from tests.e2e.classroom import APPS, Classroom, with_code
from tests.e2e.ledger import start_over
from tests.lan.browsers import Device
from tests.lan.diagnosis import diagnosed
from tests.lan.lan import Lan
from tests.lan.one_machine import make_lan

LEDGER = APPS / "ledger"
WAIT = "server.on_quorum_loss = 'wait'"
OTHER_ENGINES = ("firefox", "webkit")


@dataclass(frozen=True, kw_only=True)
class Scene:
    """Scenes that are equal can share a lesson."""

    app: Path
    code: str = ""
    """Added to a copy of the app."""
    phones: int = 3
    others: tuple[str, ...] = ()
    """Further phones, with these browsers."""
    laptops: int = 1
    lan: Callable[[], Lan] = make_lan
    """Makes the LAN. A test leaves its cables as it found them."""
    fresh: bool = field(default=False, compare=False)
    """The test needs a lesson in which nothing has happened yet."""
    spoils: bool = field(default=False, compare=False)
    """No test follows it in its lesson, as when most voters are killed. It runs last, so the mark
    also saves restoring the class after a lesson's only test that kills its host."""


def scene(app: Path, **details) -> pytest.MarkDecorator:
    """Marks a test, or all of a file. See :class:`Scene` for the details."""
    return pytest.mark.scene(Scene(app=app, **details))


def scene_of(item: pytest.Item | None) -> Scene | None:
    marker = item and item.get_closest_marker("scene")
    return marker.args[0] if marker else None


def in_order(items: Sequence[pytest.Item]) -> list[pytest.Item]:
    """Put scenes first, in the order that needs the fewest classrooms and lessons."""
    scenes = [found for item in items if (found := scene_of(item))]
    lans = [found.lan for found in scenes]

    def place(item: pytest.Item) -> tuple[int, ...]:
        if (found := scene_of(item)) is None:
            return (len(lans),)
        turn = 2 + found.fresh if found.spoils else 1 - found.fresh
        return lans.index(found.lan), scenes.index(found), turn

    return sorted(items, key=place)


class SharedClassroom:
    """The LAN, the browsers and the lesson that are open now."""

    def __init__(self) -> None:
        self.classrooms = 0
        self.lessons = 0
        self._stack = contextlib.AsyncExitStack()
        self._browsers: dict[str, Device] = {}
        self._scene: Scene | None = None
        self._class: Classroom | None = None

    async def set_up(self, wanted: Scene) -> Classroom:
        before = self._scene
        if before is None or before.lan is not wanted.lan:
            await self.close()
            await self._open(wanted)
        self._scene = wanted
        if before != wanted or before.spoils or wanted.fresh:
            await self._end_lesson()
            self._begin_lesson(wanted)
        await self._class.restore()
        if wanted.app == LEDGER:
            await start_over(self._class)
        await self._class.settled()
        return self._class

    async def close(self) -> None:
        async with self._stack:
            made, browsers = self._class, self._browsers
            self._scene, self._class, self._browsers = None, None, {}
            if made is not None:
                await made.close()
            await asyncio.gather(*(device.stop() for device in browsers.values()))

    async def _open(self, wanted: Scene) -> None:
        self._lan = self._stack.enter_context(wanted.lan())
        self._playwright = await self._stack.enter_async_context(async_playwright())
        await self._stack.enter_async_context(diagnosed(self.describe))
        self.classrooms += 1

    async def describe(self) -> str:
        return await self._class.describe() if self._class else ""

    def _begin_lesson(self, wanted: Scene) -> None:
        app = wanted.app
        if wanted.code:
            app = with_code(app, wanted.code, Path(tempfile.mkdtemp(dir=self._lan.directory)))
        self._class = made = Classroom(
            *(self._lan, self._playwright, app),
            phones=wanted.phones,
            others=wanted.others,
            laptops=wanted.laptops,
            # Another port is another origin, for which the browsers have stored nothing.
            port=8765 + self.lessons,
        )
        made.laptop, *made.phones = (
            self._browsers.setdefault(device.name, device) for device in (made.laptop, *made.phones)
        )
        self.lessons += 1

    async def _end_lesson(self) -> None:
        if (made := self._class) is None:
            return
        for bridge in made.bridges:
            bridge.kill()
        await asyncio.gather(
            *(
                _close_pages(device)
                if device.running and device in self._browsers.values()
                else device.stop()
                for device in made.devices
            )
        )
        for device in made.devices:
            device.problems.clear()
            device.log.clear()
        self._class = None


async def _close_pages(device: Device) -> None:
    """Leave one blank page, as in a browser that has just started."""
    own, *private = device.browser.contexts
    blank = next((page for page in own.pages if page.url == "about:blank"), None)
    blank = blank or await own.new_page()
    await asyncio.gather(*(each.close() for each in (*private, *own.pages) if each is not blank))
    await own.clear_cookies()  # they ignore ports
