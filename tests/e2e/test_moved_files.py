"""A page's own origin falls silent. All that it loads from then on comes from its new bridge."""

from __future__ import annotations

import asyncio
import contextlib

import pytest

from tests.e2e.classroom import APPS, Classroom, Tab
from tests.e2e.scenes import OTHER_ENGINES, scene

MOVING = APPS / "moving"
CHROMIUM = scene(MOVING, phones=1, laptops=2, spoils=True)
OTHERS = scene(MOVING, phones=0, others=OTHER_ENGINES, laptops=2, spoils=True)


async def loads_everything(tab: Tab, origin: str) -> None:
    await tab.evaluate("void loadTheRest()")  # it begins before the page has moved
    with contextlib.suppress(TimeoutError):  # the comparison shows what is missing
        await tab.until("found.runs", 30)
    assert await tab.evaluate("found") == {
        "qr": "svg",
        "sealing": "string",
        "picture": 7,
        "style": True,
        "maths": True,
        "questions": 1,
        "file": [9, True, origin],
        "circle": True,
        "runs": ["main", "first", "late"],
    }
    # A page that comes back starts a new Python.
    await tab.evaluate("dispatchEvent(new Event('pagehide'))")
    await tab.until("!s.ready")
    await tab.evaluate("dispatchEvent(new Event('pageshow'))")
    await tab.until("s.ready && s.bridge === x", 60, origin)


@pytest.mark.parametrize(
    "engines",
    [
        pytest.param(1, id="chromium", marks=CHROMIUM),
        pytest.param(2, id="others", marks=[OTHERS, pytest.mark.release(part="engines")]),
    ],
)
async def test_files_come_from_the_new_bridge(classroom: Classroom, engines: int) -> None:
    first, second = classroom.bridges
    phones = [tab for tab in classroom.tabs.values() if tab is not classroom.presenter]
    assert len(phones) == engines
    for tab in phones:
        await tab.handle.reload()  # modules from the cache must be recognised too
        await tab.until("s.ready && s.bridges.length === 2 && 'ftwebLoader' in self", 60)
    for tab in classroom.phone_tabs:
        session = await tab.page.context.new_cdp_session(tab.page)
        await session.send("Network.clearBrowserCache")  # as if it had never loaded Python
    await classroom.close_tab(classroom.presenter)
    first.host.unplug()
    try:
        origin = f"http://{second.host.address}:{second.port}"
        await asyncio.gather(*(loads_everything(tab, origin) for tab in phones))
    finally:
        first.host.plug()
