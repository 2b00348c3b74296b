"""The next class is typed in on the laptop, and the teacher picks up the remote."""

from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, check_page
from tests.e2e.shared_browser import ON_SHARED_LOOP, hall, shared_chromium
from tests.e2e.test_voting_start import CONNECT

__all__ = ["hall", "shared_chromium"]

pytestmark = ON_SHARED_LOOP


async def test_the_remote_asks_about_a_class_that_is_typed_on_the_laptop(hall):
    await hall.do("start_run", lesson_id="l0", name="9a")
    await hall.ask("rating", "How was it?")
    laptop = await hall.open(presenter=True)
    await laptop.get_by_test_id("today-class").fill("9b")
    remote = await hall.open(presenter=True)
    await remote.evaluate(CONNECT)
    await remote.evaluate("void c.onLive('typed_class', tag => { globalThis.typed = tag; })")
    await start_the_typed_class(laptop, remote)
    await go_on_with_the_class(laptop, remote)
    await go_on_without_a_class(hall, laptop, remote)


async def ask_on_the_remote(remote):
    await remote.wait_for_function("() => globalThis.typed")
    await remote.get_by_test_id("quick").first.click()
    await expect(remote.get_by_test_id("typed-elsewhere")).to_be_focused()


async def wait_for_polls(remote, count):
    await remote.wait_for_function(f"() => Object.keys(c.state.polls).length === {count}")


async def start_the_typed_class(laptop, remote):
    get = remote.get_by_test_id
    await ask_on_the_remote(remote)
    await check_page(remote, "voting-typed-elsewhere", PHONE)
    assert await remote.evaluate("Object.keys(c.state.polls).length") == 1
    await laptop.get_by_test_id("start-now").click()
    await laptop.get_by_test_id("confirm-delete").click()
    await expect(get("run-name")).to_have_value("9b")
    await expect(get("typed-elsewhere")).to_have_count(0)
    await remote.wait_for_function("() => typed === null")
    await wait_for_polls(remote, 0)
    await get("quick").first.click()
    await wait_for_polls(remote, 1)


async def go_on_with_the_class(laptop, remote):
    await laptop.get_by_test_id("today-class").fill("9c")
    await ask_on_the_remote(remote)
    assert await remote.evaluate("Object.keys(c.state.polls).length") == 1
    await remote.get_by_role("button", name="Go on with “9b”").click()
    await wait_for_polls(remote, 2)
    await expect(laptop.get_by_test_id("today-class")).to_have_value("9b")
    await remote.get_by_test_id("quick").first.click()
    await wait_for_polls(remote, 3)


async def go_on_without_a_class(hall, laptop, remote):
    """That does not file the lesson, and is no answer for the next one."""
    for archived in (2, 3):
        await hall.do("start_run", lesson_id="l0")
        await expect(laptop.get_by_test_id("archive")).to_have_text(f"Archive ({archived})")
        await laptop.get_by_test_id("today-class").fill("9c")
        await ask_on_the_remote(remote)
        await remote.get_by_role("button", name="Go on without a class").click()
        await wait_for_polls(remote, 1)
        await expect(laptop.get_by_test_id("today-class")).to_have_value("")
        assert await remote.evaluate("c.state.run._name") == ""
