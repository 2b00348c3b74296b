"""End-to-end tests, in real browsers on a LAN. ``classroom.py`` is their harness."""

from __future__ import annotations

from collections.abc import AsyncIterator, Generator

import pytest
import pytest_asyncio
from playwright.async_api import expect

from tests.e2e.classroom import PATIENCE, Classroom
from tests.e2e.scenes import SharedClassroom, in_order, scene_of

WITHOUT_BROWSERS = {"ledger", "settling", "stopping"}

SHARED = SharedClassroom()
PASSED = pytest.StashKey[bool]()
NEXT = pytest.StashKey[pytest.Item | None]()

expect.set_options(timeout=PATIENCE * 1000)


def pytest_itemcollected(item: pytest.Item) -> None:
    """Mark this folder's tests, so that ``-m "not browser"`` leaves them out."""
    name = item.path.stem.removeprefix("test_")
    if name not in WITHOUT_BROWSERS:
        item.add_marker(pytest.mark.browser)
    item.add_marker(pytest.mark.lan)
    if scene_of(item):
        item.add_marker(pytest.mark.asyncio(loop_scope="session"), append=False)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items[:] = in_order(items)


@pytest_asyncio.fixture(loop_scope="session")
async def classroom(request: pytest.FixtureRequest) -> AsyncIterator[Classroom]:
    """The class that the test's ``scene`` asks for, settled. Its pages must report no errors."""
    test = request.node
    try:
        made = await SHARED.set_up(scene_of(test))
        yield made
        if passed := test.stash.get(PASSED, False):
            for tab in made.tabs.values():
                if tab.holder in made.others:
                    await tab.evaluate("0")  # WebKit reports errors only when polled
            assert made.problems() == []
    except BaseException as error:
        error.add_note(await SHARED.describe())
        await SHARED.close()
        raise
    if not (passed and scene_of(test.stash.get(NEXT, None))):
        await SHARED.close()


@pytest_asyncio.fixture(loop_scope="session")
async def no_files(classroom: Classroom) -> None:
    """Delete what earlier tests have shared in the files app, as the presenter does."""
    rows = classroom.presenter.get("file")
    for key in await rows.evaluate_all("rows => rows.map(row => row.dataset.key)"):
        row = classroom.presenter.page.locator(f'[data-key="{key}"]')
        await row.get_by_test_id("remove").press("Enter")
        await row.get_by_test_id("delete").press("Enter")
        await row.wait_for(state="detached")
    await classroom.settled()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None]:
    yield
    item.stash[PASSED] = True


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item, nextitem: pytest.Item | None) -> None:
    item.stash[NEXT] = nextitem


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    if SHARED.classrooms:
        terminalreporter.line(f"Shared classrooms: {SHARED.classrooms}, lessons: {SHARED.lessons}")
