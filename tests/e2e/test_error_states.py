"""The examples' pages stay accessible when they have not joined, are offline, or cannot save."""

from __future__ import annotations

import resource

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, PROJECTOR, check_page
from tests.e2e.classroom import ROOT, Tab, classroom


@pytest.mark.parametrize("app", ["files", "hands-up", "queue"])
async def test_pages_in_error_states_are_accessible(app: str) -> None:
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


async def test_the_pages_say_when_the_laptops_disk_is_full() -> None:
    async with classroom(phones=1) as made:
        resource.prlimit(made.bridge.process.pid, resource.RLIMIT_FSIZE, (0, 0))
        await made.presenter.page.get_by_role("button", name="Yes / No").first.click()
        for tab, size in ((made.presenter, PROJECTOR), (made.phone_tabs[0], PHONE)):
            await expect(tab.get("advice")).to_contain_text("disk full? Free some", timeout=30_000)
            await expect(tab.page.locator(".status")).to_have_text("The laptop cannot save")
            await check_page(tab.page, f"disk-full-{tab.holder.name}", size)
