"""One Chromium for consecutive tests that need no LAN, each with a bridge and profiles of its own.

A file imports ``shared_chromium``, and says ``pytestmark = ON_SHARED_LOOP``.
"""

import contextlib
from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio
from playwright.async_api import Browser

from tests.e2e.conftest import NEXT
from tests.e2e.test_voting_stage import Hall, close_profiles, open_hall
from tests.lan.diagnosis import chromium

ON_SHARED_LOOP = pytest.mark.asyncio(loop_scope="session")
"""A browser belongs to the event loop that has started it."""


class SharedBrowser:
    def __init__(self) -> None:
        self._stack = contextlib.AsyncExitStack()
        self._browser: Browser | None = None

    async def open(self) -> Browser:
        """Return the browser, which is started unless it runs."""
        if not (self._browser and self._browser.is_connected()):
            await self.close()
            self._browser = await self._stack.enter_async_context(chromium())
        return self._browser

    async def close(self) -> None:
        self._browser = None
        await self._stack.aclose()


SHARED = SharedBrowser()


@pytest_asyncio.fixture(loop_scope="session")
async def shared_chromium(request: pytest.FixtureRequest) -> AsyncIterator[Browser]:
    """A browser without any profile. It stays open only if the next test asks for it too."""
    browser = await SHARED.open()
    yield browser
    if "shared_chromium" in getattr(request.node.stash.get(NEXT, None), "fixturenames", ()):
        await close_profiles(browser)
    else:
        await SHARED.close()


@pytest_asyncio.fixture(loop_scope="session")
async def hall(shared_chromium: Browser, tmp_path: Path) -> AsyncIterator[Hall]:
    """Like the fixture of ``test_voting_stage.py``, which starts a browser for each test."""
    async with open_hall(shared_chromium, tmp_path) as made:
        yield made
