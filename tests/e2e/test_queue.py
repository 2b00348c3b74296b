"""Office hours from start to end. The assistant leaves and returns with a laptop, then a phone."""

from __future__ import annotations

import re

import pytest
from playwright.async_api import Page, expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import PATIENCE, ROOT, Bridge, Classroom, Tab
from tests.e2e.scenes import scene
from tests.lan.browsers import PHONE, Device

pytestmark = pytest.mark.release(part="apps")

WAIT = 1000 * PATIENCE
ADA, LAYLA = "Ada: Recursion in exercise 3", "ليلى: سؤال عن الواجب"
CONNECTION = "(await (await import('/ftweb/client.js')).connect())"

LISTEN = """() => {
    const start = OscillatorNode.prototype.start;
    globalThis.tones = 0;
    OscillatorNode.prototype.start = function () {
        this.onended = () => tones++;
        start.call(this);
    };
}"""
"""Counts the tones that were played to their end."""


@scene(ROOT / "examples" / "queue", phones=1, laptops=2, fresh=True, spoils=True)
async def test_office_hours(classroom: Classroom) -> None:
    (second,) = classroom.further
    (ada,) = classroom.phone_tabs
    colleague = await arrive(classroom, "laptop2", second.presenter_url)
    await ada_joins(ada, classroom.presenter)
    layla = await the_laptop_leaves_and_returns(classroom, second, colleague)
    await classroom.close_tab(colleague)
    assistant = await the_phone_leaves_and_returns(classroom, ada, layla)
    await the_queue_is_served(assistant, ada, layla)
    await a_prankster_copies_a_seal(assistant, ada, layla)


async def ada_joins(ada: Tab, assistant: Tab) -> None:
    await check_page(assistant.page, "queue-assistant-empty", PROJECTOR)
    await check_page(ada.page, "queue-form")
    await ada.evaluate(LISTEN)
    await join(ada.page, ADA)
    await shows(ada, "#place", "You are next.")
    await shows(assistant, "#queue button", ADA)
    await expect(assistant.page.locator("#queue .soft")).to_have_text(re.compile(r"^\d+ min$"))


async def the_laptop_leaves_and_returns(made: Classroom, second: Bridge, colleague: Tab) -> Tab:
    """It takes its bridge with it. Return the student who joined meanwhile."""
    await made.laptop_hosts()
    made.bridge.host.link_down()
    await colleague.until("s.hosting")
    layla = await arrive(made, "layla", second.join_url)
    await join(layla.page, LAYLA)
    await shows(layla, "#place", "1 ahead of you")
    assert "Ada" not in await layla.evaluate(f"async () => JSON.stringify({CONNECTION}.state)")
    await check_page(layla.page, "queue-waiting")
    await made.presenter.until("s.state === 'provisional'")
    await check_page(made.presenter.page, "queue-assistant-apart", PROJECTOR)
    made.bridge.host.link_up()
    await shows(made.presenter, "#queue button", ADA, LAYLA)
    await made.presenter.until("s.hosting && s.state === 'connected'")
    await check_page(made.presenter.page, "queue-assistant", PROJECTOR)
    return layla


async def the_phone_leaves_and_returns(made: Classroom, ada: Tab, layla: Tab) -> Tab:
    """The assistant moves to a phone, whose browser is killed. Return its new tab."""
    await press(made.presenter.page, "Use your phone")
    await expect(made.presenter.page.locator("#key svg")).to_be_visible(timeout=WAIT)
    await check_page(made.presenter.page, "queue-assistant-key", PROJECTOR)
    url = await made.presenter.evaluate(f"async () => {CONNECTION}.presenterUrl")
    await made.close_tab(made.presenter)
    phone = await arrive(made, "assistant", url)
    await phone.until("s.hosting", 60)
    await made.kill_browser(phone)
    await press(ada.page, "Let others go first")
    await shows(layla, "#place", "You are next.")
    await phone.device.stop()
    await phone.device.start(made.playwright)
    phone = Tab(phone.device, await phone.device.open(url))
    await check_page(ada.page, "queue-stepped-back")
    await phone.until("s.hosting", 60)
    return phone


async def the_queue_is_served(assistant: Tab, ada: Tab, layla: Tab) -> None:
    await press(assistant.page, "Call the next student")
    await shows(layla, "#place", "It’s your turn!")
    await shows(assistant, "#called", f"Now: {LAYLA}")
    await shows(assistant, "#next", "End this turn")  # only Ada waits, and she has stepped back
    await check_page(assistant.page, "queue-assistant-phone")
    await press(ada.page, "I’m back")
    await shows(ada, "#place", "You are next.")
    await expect(assistant.page.locator("#queue")).not_to_contain_text("stepped", timeout=WAIT)
    assert await ada.evaluate("tones") == 0
    await press(assistant.page, ADA)
    await ada.until("tones === 1 && document.title === '● Your turn'")
    await check_page(ada.page, "queue-turn")


async def a_prankster_copies_a_seal(assistant: Tab, ada: Tab, layla: Tab) -> None:
    await shows(layla, "#place", "Nobody is waiting.")
    await layla.evaluate(f"async () => {{ globalThis.connection = {CONNECTION}; }}")
    copied = {"type": "join", "who": await layla.evaluate("connection.state.called.who")}
    await layla.send(copied)
    await press(layla.page, "Leave the queue")
    await shows(layla, "#place", "Nobody is waiting.")
    await layla.send(copied)
    await shows(assistant, "#queue button", "(unreadable)")
    await press(assistant.page, "Close the queue")
    await shows(assistant, "#open", "Open the queue")
    await check_page(assistant.page, "queue-assistant-closed")
    assistant.page.once("dialog", lambda dialog: dialog.accept())
    await press(assistant.page, "Remove everybody")
    for student in (ada, layla):
        await shows(student, "#place", "The queue is closed.")
    await check_page(ada.page, "queue-closed")


async def arrive(made: Classroom, name: str, url: str) -> Tab:
    """Another device opens a page."""
    device = Device(made.lan.host(name), name, PHONE)
    made.phones.append(device)
    await device.start(made.playwright)
    made.tabs[name] = tab = Tab(device, await device.open(url))
    await tab.until("s.ready", 60)
    return tab


async def shows(tab: Tab, selector: str, *texts: str) -> None:
    await expect(tab.page.locator(selector)).to_have_text(texts, timeout=WAIT)


async def join(page: Page, who: str) -> None:
    """Fill in the form, by keyboard."""
    await expect(page.get_by_label("Your name")).to_be_visible(timeout=WAIT)
    for text in who.split(": "):
        await page.keyboard.press("Tab")
        await page.keyboard.insert_text(text)
    await page.keyboard.press("Enter")


async def press(page: Page, text: str) -> None:
    """Tab to a control, forwards or backwards, and press Enter."""
    control = page.locator("button, summary", has_text=text)
    way = """it => {
        const from = document.activeElement;
        const follows = from.compareDocumentPosition(it) & Node.DOCUMENT_POSITION_FOLLOWING;
        return it === from ? "Enter" : follows ? "Tab" : "Shift+Tab";
    }"""
    await expect(control).to_be_visible(timeout=WAIT)
    for _ in range(20):
        await page.keyboard.press(key := await control.evaluate(way))
        if key == "Enter":
            return
    raise AssertionError(f"The keyboard does not reach {text!r}.")
