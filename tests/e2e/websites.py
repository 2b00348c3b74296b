"""An app with a database: the laptop hosts, a phone is let in, and somebody visits."""

from __future__ import annotations

import contextlib
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from pathlib import Path

from playwright.async_api import Page, async_playwright

from tests.e2e.classroom import Classroom
from tests.lan.diagnosis import diagnosed
from tests.lan.lock import only_class
from tests.lan.one_machine import make_lan


class Website:
    """``page`` is the visitor's."""

    def __init__(self, room: Classroom, page: Page, nodes: dict[str, str]) -> None:
        self.room, self.page, self._nodes = room, page, nodes

    async def go(self, path: str) -> None:
        bridge = self.room.bridge
        response = await self.page.goto(f"http://{bridge.host.address}:{bridge.port}{path}")
        assert response.ok, await response.text()

    async def kill_host(self) -> None:
        await self.assert_no_host_was_lost()
        assert await self.room.host_tab() is self.room.presenter
        await self.room.kill_browser(self.room.presenter)
        await self.room.host_tab()

    def forget_tab(self, name: str) -> None:
        """Stop watching a tab whose Python was meant to end."""
        del self.room.tabs[name]

    async def assert_no_host_was_lost(self) -> None:
        for name, tab in self.room.tabs.items():
            assert (await tab.status())["nodeId"] == self._nodes[name]


@contextlib.asynccontextmanager
async def website(
    app: Path,
    before: Callable[[Path], object] = lambda data: None,
    *,
    target: Sequence[str] = (),
    env: Mapping[str, str] = {},
) -> AsyncIterator[Website]:
    """``before`` gets the data directory before the bridge starts."""
    with only_class(), make_lan() as lan:
        async with async_playwright() as playwright, contextlib.AsyncExitStack() as stack:
            room = Classroom(lan, playwright, app, phones=2)
            stack.push_async_callback(room.close)
            await stack.enter_async_context(diagnosed(room.describe))
            room.bridge.target, room.bridge.env = target, dict(env)
            before(room.bridge.data)
            await room.bridge.start()
            standby, visitor = room.phones
            await (await room.open(room.laptop)).until("s.hosting", 60)
            await (await room.open(standby)).get("offer").click()
            await room.presenter.page.get_by_role("button", name="Let in").click()
            await visitor.start(playwright)
            await room.laptop_hosts()
            nodes = {name: (await tab.status())["nodeId"] for name, tab in room.tabs.items()}
            yield (site := Website(room, await visitor.context.new_page(), nodes))
            await site.assert_no_host_was_lost()
