"""Phones that are locked: their pages are hidden, and then their browsers stop running.

A stopped browser keeps its sockets, and its kernel still acknowledges packets. It does not answer
Playwright, so call :func:`resume` before anything else that uses its page.
"""

from __future__ import annotations

import asyncio
import os
import signal
import time
from collections.abc import Iterable

from playwright.async_api import Page

from tests.e2e.classroom import PATIENCE, Tab

LAST_FRAME_SECONDS = 0.03
"""How long :func:`hide_and_stop` lets a hidden page run: enough for its worker to send a frame."""

EXPECT = """state => {
    globalThis.visibilityReached = new Promise(resolve => {
        if (document.visibilityState === state) resolve(Date.now());
        // The event reaches the window after the page's own listeners on the document.
        else addEventListener("visibilitychange", () => resolve(Date.now()), { once: true });
    });
}"""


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
        assert tab.device.process is not None
        os.killpg(tab.device.process.pid, number)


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
    async with asyncio.timeout(PATIENCE):
        seen, _ = await asyncio.gather(tab.evaluate("visibilityReached"), front.bring_to_front())
    return float(seen) / 1000
