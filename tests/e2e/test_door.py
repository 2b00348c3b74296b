"""A presenter works the door from the join panel, in an app that knows nothing of it."""

from __future__ import annotations

from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import ROOT, Classroom, Tab
from tests.e2e.scenes import scene

CONNECT = """async () => {
    globalThis.connection = await (await import("/ftweb/client.js")).connect();
}"""
IN_ARABIC = "Object.assign(document.documentElement, { lang: 'ar', dir: 'rtl' }).lang"


@scene(ROOT / "examples" / "hands-up", phones=2, fresh=True, spoils=True)
async def test_a_presenter_locks_the_door_removes_a_phone_and_ends_the_class(
    classroom: Classroom,
) -> None:
    teacher, (ada, bob) = classroom.presenter, classroom.phone_tabs
    await teacher.get("door").click()
    await teacher.get("door-lock").click()
    await ada.until("s.locked")
    private = await classroom.phones[0].browser.new_context()
    late = Tab(classroom.phones[0], await private.new_page())
    await late.page.goto(classroom.bridge.join_url)
    await expect(late.get("refused")).to_contain_text("The door is locked")
    await check_page(late.page, "door-locked")

    await teacher.get("door-code").click()
    await expect(teacher.get("door-done")).to_contain_text("The new code is")
    await expect(teacher.get("shown-code")).not_to_have_text(classroom.bridge.info["join_code"])
    await late.page.get_by_role("button", name="Try again").click()
    await expect(late.get("refused")).to_contain_text("This link does not work any more")
    await private.close()

    await bob.evaluate(CONNECT)
    await bob.evaluate(IN_ARABIC)
    await teacher.get("door-call").click()
    number = await bob.get("device-number").inner_text()
    await check_page(bob.page, "door-number")
    await teacher.page.get_by_role("button", name=f"Remove: {number}").click()
    await expect(bob.get("refused")).to_contain_text("تم إخراجك")
    assert await bob.evaluate("connection.state === undefined")
    await check_page(bob.page, "door-removed")
    await check_page(teacher.page, "door-dialog", PROJECTOR)
    await teacher.page.keyboard.press("Escape")
    await expect(teacher.get("door-locked")).to_be_visible()
    await check_page(teacher.page, "door-panel", PROJECTOR)

    await ada.page.reload()  # with the old link, at a locked door
    await ada.until("s.state === 'connected' && s.channels === 1")
    for tab in (ada, teacher):  # a page that returns starts a new Python, and downloads the app
        await tab.until("s.ready", 60)
        await (await tab.page.context.new_cdp_session(tab.page)).send("Network.clearBrowserCache")
        await tab.evaluate("dispatchEvent(new Event('pagehide'))")
        await tab.until("!s.ready")
        await tab.evaluate("dispatchEvent(new Event('pageshow'))")
        await tab.until("s.ready", 60)
    await teacher.get("door").click()
    await teacher.get("door-end").click()
    await teacher.get("door-end-sure").click()
    await expect(ada.get("refused")).to_contain_text("has ended")
    await check_page(ada.page, "door-ended")
    await teacher.evaluate(CONNECT)
    link = await teacher.evaluate("connection.joinUrl")
    async with ada.page.expect_event("load"):
        await ada.evaluate("hash => { location.hash = hash; }", link.partition("#")[2])
    await ada.page.get_by_label("Your name").fill("Ada")
    await ada.page.keyboard.press("Enter")
    await expect(teacher.page.locator("#hands")).to_contain_text("Ada")
    # The example does not catch a refused connect().
    assert [problem for problem in classroom.problems() if "ConnectError" not in problem] == []
