"""The examples' pages stay accessible when they have not joined, and when they are offline."""

from __future__ import annotations

import pytest

from tests.e2e.accessibility import check_page
from tests.e2e.classroom import ROOT, Tab, classroom


@pytest.mark.parametrize("app", ["files", "hands-up", "queue"])
async def test_pages_in_trouble_are_accessible(app: str) -> None:
    async with classroom(ROOT / "examples" / app, phones=0) as made:
        address = made.bridge.join_url.partition("#")[0]
        student = Tab(made.laptop, await made.laptop.open(address))
        await student.get("join-code").fill(made.bridge.info["join_code"])
        await check_page(student.page, f"{app}-not-joined")
        async with student.page.expect_event("load"):
            await student.page.keyboard.press("Enter")
        await student.until("s.state === 'connected'")
        made.bridge.kill()
        for name, tab in (("student", student), ("presenter", made.presenter)):
            await tab.page.bring_to_front()
            await tab.until("s.state !== 'connected'")
            await check_page(tab.page, f"{app}-offline-{name}")
