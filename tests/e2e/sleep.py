"""Phones that are locked: their pages are hidden, and then their browsers stop running.

A stopped browser keeps its sockets, and its kernel still acknowledges packets. It does not answer
Playwright, so call :func:`resume` before anything else that uses its page.

In a *deep* sleep the phone is also cut off, and no socket or data channel outlasts it. Closing its
sockets achieves that at once. If it keeps them, the sleep lasts until the browsers have given up.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import signal
import time
from collections.abc import AsyncIterator, Iterable, Sequence
from dataclasses import dataclass

from playwright.async_api import Page

from tests.e2e.classroom import PATIENCE, Tab
from tests.e2e.rooms import WindowTab

LAST_FRAME_SECONDS = 0.03
"""How long :func:`hide_and_stop` lets a hidden page run: enough for its worker to send a frame."""

SHORTEST_SECONDS = 4.0
"""The shortest deep sleep. A page takes a gap of 3 s in its clock for one."""

TIMEOUT_SECONDS = 35.0
"""The shortest one that keeps the sockets. Chromium's connections fail within 30 s."""

EXPECT = """state => {
    globalThis.visibilityReached = new Promise(resolve => {
        if (document.visibilityState === state) resolve(Date.now());
        // The event reaches the window after the page's own listeners on the document.
        else addEventListener("visibilitychange", () => resolve(Date.now()), { once: true });
    });
}"""


@dataclass
class Sleep:
    woken: float = 0.0
    """When the browsers ran again, in ms since 1970. It is set at the end of the block."""


@contextlib.asynccontextmanager
async def sleep_deeply(
    tabs: Sequence[Tab], *, moving: Sequence[Tab] = (), keeps_sockets: bool = False
) -> AsyncIterator[Sleep]:
    """Hide the pages and :func:`cut_off` their phones during the block. Then show them again."""
    await hide(tabs)
    await asyncio.sleep(LAST_FRAME_SECONDS)
    async with cut_off(tabs, moving=moving, keeps_sockets=keeps_sockets) as sleep:
        yield sleep
    await show(tabs)


@contextlib.asynccontextmanager
async def cut_off(
    tabs: Sequence[Tab], *, moving: Sequence[Tab] = (), keeps_sockets: bool = False
) -> AsyncIterator[Sleep]:
    """Stop and unplug the phones during the block, and at least until their connections are dead.

    Args:
        moving: those that wake at a new address.
        keeps_sockets: their systems close no socket.
    """
    hosts, sleep = {tab.holder.host for tab in tabs}, Sleep()
    stop(tabs)
    try:
        for host in hosts:
            host.unplug()
            if not keeps_sockets:
                host.close_sockets()
        end = time.monotonic() + (TIMEOUT_SECONDS if keeps_sockets else SHORTEST_SECONDS)
        for host in {tab.holder.host for tab in moving}:
            host.take_new_address()
        yield sleep
        await asyncio.sleep(end - time.monotonic())
    finally:
        try:
            for host in hosts:
                host.plug()
        finally:
            sleep.woken = time.time() * 1000
            resume(tabs)


async def hide(tabs: Iterable[Tab]) -> list[Tab]:
    """Hide the pages together; they keep running. Return the tabs, for :func:`show`."""
    covers = await _prepare(tabs)
    await asyncio.gather(*(_switch(tab, cover) for tab, cover in covers.items()))
    return list(covers)


async def hide_and_stop(tabs: Iterable[Tab]) -> list[Tab]:
    """Hide the pages together, and stop each browser just after its page has seen that.

    Return the tabs, for :func:`resume` and then :func:`show`.
    """

    async def lock(tab: Tab, cover: Page) -> None:
        hidden = await _switch(tab, cover)
        await asyncio.sleep(hidden + LAST_FRAME_SECONDS - time.time())
        stop([tab])

    covers = await _prepare(tabs)
    await asyncio.gather(*(lock(tab, cover) for tab, cover in covers.items()))
    return list(covers)


async def show(tabs: Iterable[Tab]) -> None:
    """Make the pages visible again."""

    async def one(tab: Tab) -> None:
        await tab.evaluate(EXPECT, "visible")
        await _switch(tab, tab.page)

    await asyncio.gather(*(one(tab) for tab in tabs))


def stop(tabs: Iterable[Tab]) -> None:
    """Stop the tabs' browsers. The pages get no event."""
    _signal(tabs, signal.SIGSTOP)


def resume(tabs: Iterable[Tab]) -> None:
    """Let stopped browsers run again. A hidden page stays hidden."""
    _signal(tabs, signal.SIGCONT)


def _signal(tabs: Iterable[Tab], number: signal.Signals) -> None:
    for tab in tabs:
        assert tab.holder.process is not None
        os.killpg(tab.holder.process.pid, number)


async def _prepare(tabs: Iterable[Tab]) -> dict[Tab, Page]:
    """Find a page to put in front of each tab, so that hiding takes only one command."""

    async def cover(tab: Tab) -> tuple[Tab, Page]:
        await tab.evaluate(EXPECT, "hidden")
        # A browser starts with a blank page. Opening another would hide this tab before the others.
        blank = [page for page in tab.page.context.pages if page.url == "about:blank"]
        return tab, blank[0] if blank else await tab.page.context.new_page()

    return dict(await asyncio.gather(*(cover(tab) for tab in tabs)))


async def _switch(tab: Tab, front: Page) -> float:
    """Bring a page to the front. Return when the tab saw the change, in seconds since 1970."""
    if isinstance(tab, WindowTab):  # it is alone in its window
        switching = tab.set_minimized(front is not tab.page)
    else:
        switching = front.bring_to_front()
    async with asyncio.timeout(PATIENCE):
        seen, _ = await asyncio.gather(tab.evaluate("visibilityReached"), switching)
    return float(seen) / 1000
