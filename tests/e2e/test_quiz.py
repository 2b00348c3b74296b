"""A quiz with a sealed key. No phone sees the key before the reveal, even while it hosts."""

from __future__ import annotations

import asyncio
import contextlib
from typing import Any

from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import ROOT, Classroom, Tab
from tests.e2e.scenes import scene
from tests.lan import memory
from tests.lan.traffic import Traffic

QUESTIONS = (("2 + 2?", ("3", "4"), 1), ("Capital of Peru?", ("Lima", "Quito", "لاباز"), 0))
KEY = """async () => {
    const { connect } = await import("/ftweb/client.js");
    const connection = await connect();
    const { sealed } = connection.state.quiz;
    return { sealed, salt: JSON.parse(await connection.open(sealed)).salt };
}"""

LOADED = "name => performance.getEntriesByType('resource').some(one => one.name.endsWith(name))"


async def write_quiz(presenter: Tab) -> None:
    """Write the questions into the presenter's form, reload while editing one, and start."""
    for question, options, right in QUESTIONS:
        await presenter.get("new-question").fill(question)
        for number, option in enumerate(options):
            await presenter.get("new-option").nth(number).fill(option)
        await presenter.get("new-right").nth(right).check()
        await presenter.get("add").click()
    drafts = presenter.get("drafts").get_by_role("listitem")
    await drafts.first.get_by_role("button", name="Edit").click()
    await presenter.page.reload()
    await expect(drafts).to_have_count(len(QUESTIONS))
    await presenter.until("s.hosting", 60)
    await expect(presenter.get("laptop-cover")).to_contain_text("the laptop")
    await drafts.first.get_by_role("button", name="Edit").click()
    await check_page(presenter.page, "quiz-writing")
    await presenter.page.get_by_role("button", name="Save question").click()
    await expect(drafts).to_contain_text([question for question, _, _ in QUESTIONS])
    await expect(drafts).to_have_count(len(QUESTIONS))
    await presenter.get("start").click()


async def choose(tab: Tab, question: int, option: int) -> None:
    """Answer as a person does, and wait until it is recorded."""
    place = f'[data-testid="option"][data-question="{question}"][data-option="{option}"]'
    await tab.page.locator(place).click()
    await expect(tab.page.locator(place)).to_contain_text("Recorded")


@scene(ROOT / "examples" / "quiz", phones=2, fresh=True, spoils=True)
async def test_no_phone_has_the_key_before_the_reveal(classroom: Classroom) -> None:
    async with contextlib.AsyncExitStack() as stack:
        classroom.lan.demand_hosts()
        heard = [stack.enter_context(Traffic(phone.host)) for phone in classroom.phones]

        async def has(text: str) -> list[tuple[bool, bool]]:
            """For each phone: whether the text is in its memory, and whether it was sent there."""

            def look() -> list[tuple[bool, bool]]:
                pids = [phone.process.pid for phone in classroom.phones if phone.process]
                pairs = zip(pids, heard, strict=True)
                return [(memory.holds(pid, text), traffic.had(text)) for pid, traffic in pairs]

            return await asyncio.to_thread(look)

        one, two = classroom.phone_tabs
        await check_page(one.page, "quiz-waiting")
        await write_quiz(classroom.presenter)
        await choose(one, 0, 1)
        await choose(two, 0, 0)
        await check_page(one.page, "quiz-answering")
        await check_page(classroom.presenter.page, "quiz-running", PROJECTOR)
        key: dict[str, Any] = await classroom.presenter.evaluate(KEY)

        await classroom.can_lose(1)
        await classroom.kill_browser(classroom.presenter)
        assert await classroom.host_tab() in (one, two)
        await choose(one, 1, 2)
        classroom.bridge.kill()
        await classroom.bridge.start()
        await choose(two, 1, 0)
        assert await classroom.host_tab() in (one, two)
        assert await has(key["sealed"]) == [(True, True)] * 2  # control: the search works
        assert await has(key["salt"]) == [(False, False)] * 2

        presenter = await classroom.open(classroom.laptop)
        await presenter.get("reveal").click()
        for tab in (one, two):
            await expect(tab.get("score")).to_have_text("1 of 2 correct")
            await expect(tab.get("checked")).to_have_attribute("data-honest", "yes")
            assert await tab.evaluate(LOADED, "digest.js")
            assert not await tab.evaluate(LOADED, "sealing.js")  # only needed for sealing
        assert await has(key["salt"]) == [(True, True)] * 2
        await check_page(one.page, "quiz-score")
        await check_page(presenter.page, "quiz-revealed", PROJECTOR)
