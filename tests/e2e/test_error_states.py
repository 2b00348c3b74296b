"""The examples' pages stay accessible when they have not joined, are offline, or cannot save."""

from __future__ import annotations

import resource

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, PROJECTOR, check_page
from tests.e2e.classroom import ROOT, VOTING, Classroom, Tab
from tests.e2e.scenes import scene

pytestmark = pytest.mark.release(part="apps")


@pytest.mark.parametrize(
    "app",
    [
        pytest.param(app, marks=scene(ROOT / "examples" / app, phones=0, spoils=True))
        for app in ("files", "hands-up", "queue")
    ],
)
async def test_pages_in_error_states_are_accessible(classroom: Classroom, app: str) -> None:
    address = classroom.bridge.join_url.partition("#")[0]
    student = Tab(classroom.laptop, await classroom.laptop.open(address))
    await student.get("join-code").fill(classroom.bridge.info["join_code"])
    await check_page(student.page, f"{app}-not-joined")
    async with student.page.expect_event("load"):
        await student.page.keyboard.press("Enter")
    await student.until("s.state === 'connected'")
    classroom.bridge.kill()
    for name, tab in (("student", student), ("presenter", classroom.presenter)):
        await tab.page.bring_to_front()
        await tab.until("s.state !== 'connected'")
        await check_page(tab.page, f"{app}-offline-{name}")
    # The queue does not catch a refused connect().
    assert [problem for problem in classroom.problems() if "join token" not in problem] == []


@scene(VOTING, phones=1, fresh=True, spoils=True)
async def test_the_pages_say_when_the_laptops_disk_is_full(classroom: Classroom) -> None:
    resource.prlimit(classroom.bridge.process.pid, resource.RLIMIT_FSIZE, (0, 0))
    await classroom.presenter.page.get_by_role("button", name="Yes / No").first.click()
    for tab, size in ((classroom.presenter, PROJECTOR), (classroom.phone_tabs[0], PHONE)):
        await expect(tab.get("advice")).to_contain_text("disk full? Free some", timeout=30_000)
        await expect(tab.page.locator(".status")).to_have_text("The laptop cannot save")
        await check_page(tab.page, f"disk-full-{tab.holder.name}", size)
