"""A whole class on one machine: a few browsers with many tabs, each tab a separate device.

A *room* is one Chromium on one host of the LAN. Each tab has its own browser context, and so its
own storage and device id: ftweb sees it as a phone. Each has its own renderer too, and all of them
die with the room.

- Rooms open tabs in parallel, each room one at a time. On two cores this is as fast as booting 40
  at once, and no tab waits so long that it gives up.
- A tab has booted when it knows the host, and either its replica is up or it is not invited. A tab
  that takes longer than BOOT_SECONDS is reloaded once. For more replicas see ``with_standbys``.
"""

from __future__ import annotations

import asyncio
import random
from collections.abc import Callable, Sequence

import psutil  # type: ignore[import-untyped]  # it ships no type hints
from playwright.async_api import CDPSession, Page

from tests.e2e.classroom import Classroom, Tab, until
from tests.lan.browsers import PHONE, Device

BOOT_SECONDS = 45.0

ASK_SECONDS = 0.25
"""How often a booting tab is polled. Faster polling slows 40 tabs down."""


class Room:
    """One Chromium full of tabs."""

    def __init__(self, made: Classroom, name: str) -> None:
        self.made = made
        self.device = Device(made.lan.host(name), name, PHONE)
        self.tabs: list[Tab] = []

    async def start(self) -> None:
        await self.device.start(self.made.playwright)

    async def _create_tab(self) -> Tab:
        context = await self.device.browser.new_context(no_viewport=True)
        context.on("page", self.device.watch)
        return Tab(self.device, await context.new_page())

    async def open(self) -> Tab:
        """Open another tab, and wait until it has booted."""
        tab = await self._create_tab()
        page = tab.page
        await page.goto(self.made.bridge.join_url, wait_until="domcontentloaded")

        async def there() -> bool:
            status = await tab.status()
            # It volunteers long before it calls other tabs, over the same socket.
            uninvited = status.get("standby") == "waiting" and status["channels"] > 0
            return bool((status.get("ready") or uninvited) and status["hostId"])

        try:
            await until(there, BOOT_SECONDS, ASK_SECONDS)
        except TimeoutError:
            await page.reload(wait_until="domcontentloaded")
            await until(there, BOOT_SECONDS, ASK_SECONDS)
        self.tabs.append(tab)
        self.made.tabs[f"{self.device.name} {len(self.tabs)}"] = tab
        return tab


class WindowTab(Tab):
    """A tab in a window of its own, which hides it when minimized."""

    def __init__(self, device: Device, page: Page, session: CDPSession, window: int) -> None:
        super().__init__(device, page)
        self._session = session
        self._window = window

    async def set_minimized(self, is_minimized: bool) -> None:
        bounds = {"windowState": "minimized" if is_minimized else "normal"}
        window = {"windowId": self._window, "bounds": bounds}
        await self._session.send("Browser.setWindowBounds", window)


class LockableRoom(Room):
    """A room whose tabs ``sleep.py`` can hide. Playwright keeps its own contexts' pages visible."""

    async def _create_tab(self) -> Tab:
        session = await self.device.browser.new_browser_cdp_session()
        context = await session.send("Target.createBrowserContext")
        async with self.device.context.expect_page() as opened:
            target = await session.send("Target.createTarget", {"url": "about:blank", **context})
        window = await session.send("Browser.getWindowForTarget", target)
        return WindowTab(self.device, await opened.value, session, window["windowId"])


async def fill(
    rooms: Sequence[Room],
    wanted: Sequence[int],
    chooser: random.Random,
    tell: Callable[[int], None] = lambda count: None,
) -> None:
    """Open tabs in random order until each room has as many as wanted.

    The first tabs become members, so members are spread over the rooms at random.

    Args:
        rooms: rooms that have been started.
        wanted: the number of tabs for each room.
        chooser: shuffles the order.
        tell: called with the total number of tabs after each one opens.
    """
    order = [
        number
        for number, (room, count) in enumerate(zip(rooms, wanted, strict=True))
        for _ in range(count - len(room.tabs))
    ]
    chooser.shuffle(order)
    # Two at a time, for two cores; a room opens one at a time.
    locks = [asyncio.Lock() for _ in rooms]
    entrance = asyncio.Semaphore(2)

    async def one(number: int) -> None:
        async with entrance, locks[number]:
            await rooms[number].open()
        tell(sum(len(room.tabs) for room in rooms))

    await asyncio.gather(*(one(number) for number in order))


async def close(rooms: Sequence[Room]) -> list[str]:
    """Stop the rooms, and return the errors that their pages reported."""
    problems = [problem for room in rooms for problem in room.device.problems]
    await asyncio.gather(*(room.device.stop() for room in rooms))
    return problems


def memory(rooms: Sequence[Room]) -> float:
    """The memory that the rooms' processes use, in MB. Shared pages count once."""
    total = 0.0
    for room in rooms:
        for pid in room.device.host.pids():
            try:
                total += psutil.Process(pid).memory_full_info().pss / 1e6
            except psutil.Error:
                continue
    return round(total)
