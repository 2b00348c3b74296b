"""What a failing browser test prints: each page's status, and each bridge's last lines.

Whatever opens browsers says how to describe them. If it belongs to a fixture, it is still open when
the failure is reported, and ``tests/conftest.py`` asks it then. If the test itself opened it, the
description becomes a note of the exception. A bridge without a log file writes to stderr, which
pytest prints anyway.
"""

import asyncio
import contextlib
import json
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Iterator
from pathlib import Path

from playwright import sync_api
from playwright.async_api import Browser, async_playwright

from tests.lan.browsers import IS_TEST, LAUNCH_FLAGS, find_chromium, find_headless_shell
from tests.lan.device import AnyPage

STATUS = "globalThis.ftweb?.status?.() ?? null"
ANSWER_SECONDS = 3
"""A page that is frozen, or whose browser is stopped, never answers."""

_open: list[Callable[[], str]] = []


def describe_open() -> str:
    return "\n".join(describe() for describe in _open)


@contextlib.contextmanager
def _listed(describe: Callable[[], str]) -> Iterator[None]:
    _open.append(describe)
    try:
        yield
    finally:
        _open.remove(describe)


@contextlib.asynccontextmanager
async def diagnosed(describe: Callable[[], Awaitable[str]]) -> AsyncIterator[None]:
    loop = asyncio.get_running_loop()
    with _listed(lambda: loop.run_until_complete(describe())):
        try:
            yield
        except BaseException as error:
            error.add_note(await describe())
            raise


def frames_of(browser):
    """Frames, since the playground shows each device in one."""
    pages = [page for context in browser.contexts for page in context.pages]
    return [frame for page in pages for frame in page.frames if frame.url != "about:blank"]


async def statuses(pages: Iterable[tuple[str, AnyPage]]) -> list[str]:
    async def line(name: str, page: AnyPage) -> str:
        try:
            async with asyncio.timeout(ANSWER_SECONDS):
                return f"status of {name}: {json.dumps(await page.evaluate(STATUS))}"
        except Exception as error:
            return f"status of {name}: no answer ({error!r})"

    return await asyncio.gather(*(line(name, page) for name, page in pages))


def last_lines(name: str, log: Path) -> str:
    lines = log.read_text(errors="replace").splitlines() if log.exists() else []
    return "\n  ".join([f"last lines of the bridge on {name}:", *lines[-40:]])


@contextlib.asynccontextmanager
async def chromium(*logs: Path, has_windows: bool = False) -> AsyncIterator[Browser]:
    """One browser on this machine, for tests that need no LAN.

    It needs windows to resize a page that is in full screen.
    """

    async def describe() -> str:
        pages = await statuses((frame.url, frame) for frame in frames_of(browser))
        return "\n".join([*pages, *(last_lines("this machine", log) for log in logs)])

    async with async_playwright() as playwright:
        find = find_headless_shell if IS_TEST and not has_windows else find_chromium
        options = {"executable_path": find(playwright), "args": LAUNCH_FLAGS}
        async with await playwright.chromium.launch(**options) as browser, diagnosed(describe):
            yield browser


@contextlib.contextmanager
def sync_chromium() -> Iterator[sync_api.Browser]:
    """The same for ``ftweb.testing``, which uses Playwright's synchronous API."""

    def line(frame: sync_api.Frame) -> str:
        try:
            found = frame.wait_for_function(f"() => [{STATUS}]", timeout=ANSWER_SECONDS * 1000)
            return f"status of {frame.url}: {json.dumps(found.json_value()[0])}"
        except sync_api.Error as error:
            return f"status of {frame.url}: no answer ({error!r})"

    def describe() -> str:
        return "\n".join(map(line, frames_of(browser)))

    with sync_api.sync_playwright() as playwright, _listed(describe):
        options = {"executable_path": find_headless_shell(playwright), "args": LAUNCH_FLAGS}
        browser = playwright.chromium.launch(**options)
        try:
            yield browser
        except BaseException as error:
            error.add_note(describe())
            raise
