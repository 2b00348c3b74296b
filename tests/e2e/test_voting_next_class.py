"""The next class is typed in on the laptop, and the teacher picks up the remote."""

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PHONE, check_page
from tests.e2e.test_voting_stage import hall  # noqa: F401 - a fixture
from tests.e2e.test_voting_start import CONNECT


@pytest.mark.parametrize("goes_on", [False, True])
async def test_the_remote_asks_about_a_class_that_is_typed_on_the_laptop(hall, goes_on):  # noqa: F811
    await hall.do("start_run", lesson_id="l0", name="9a")
    await hall.ask("rating", "How was it?")
    laptop = await hall.open(presenter=True)
    await laptop.get_by_test_id("today-class").fill("9b")
    remote = await hall.open(presenter=True)
    await remote.evaluate(CONNECT)
    await remote.evaluate("void c.onLive('typed_class', tag => { globalThis.typed = tag; })")
    await remote.wait_for_function("() => globalThis.typed")
    get = remote.get_by_test_id
    await get("quick").first.click()
    await expect(get("typed-elsewhere")).to_be_focused()
    await check_page(remote, "voting-typed-elsewhere", PHONE)
    assert await remote.evaluate("Object.keys(c.state.polls).length") == 1
    if goes_on:
        await remote.get_by_role("button", name="Go on with “9a”").click()
        await remote.wait_for_function("() => Object.keys(c.state.polls).length === 2")
        await expect(laptop.get_by_test_id("today-class")).to_have_value("9a")
    else:
        await laptop.get_by_test_id("start-now").click()
        await laptop.get_by_test_id("confirm-delete").click()
        await expect(get("run-name")).to_have_value("9b")
        await expect(get("typed-elsewhere")).to_have_count(0)
        await remote.wait_for_function("() => typed === null")
    await get("quick").first.click()
    await remote.wait_for_function(f"() => Object.keys(c.state.polls).length === {1 + 2 * goes_on}")


async def test_going_on_without_a_class_does_not_file_the_lesson_or_answer_for_later(hall):  # noqa: F811
    await hall.do("start_run", lesson_id="l0", name="9a")
    await hall.ask("rating", "How was it?")
    laptop, remote = await hall.open(presenter=True), await hall.open(presenter=True)
    await remote.evaluate(CONNECT)
    await remote.evaluate("void c.onLive('typed_class', tag => { globalThis.typed = tag; })")
    for archived in (1, 2):
        await hall.do("start_run", lesson_id="l0")
        await expect(laptop.get_by_test_id("archive")).to_have_text(f"Archive ({archived})")
        await laptop.get_by_test_id("today-class").fill("9b")
        await remote.wait_for_function("() => globalThis.typed")
        await remote.get_by_test_id("quick").first.click()
        await remote.get_by_role("button", name="Go on without a class").click()
        await remote.wait_for_function("() => Object.keys(c.state.polls).length === 1")
        await expect(laptop.get_by_test_id("today-class")).to_have_value("")
        assert await remote.evaluate("c.state.run._name") == ""
