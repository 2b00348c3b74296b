"""The marked kinds that are no choice: written in the form, and answered by keyboard on a phone."""

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import VOTING
from tests.e2e.scenes import scene
from tests.e2e.shared_browser import ON_SHARED_LOOP, hall, shared_chromium
from tests.e2e.test_voting_stage import LAPTOP, vote, write

__all__ = ["hall", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

PLANETS = ["Mercury", "Venus", "Earth", "Mars"]
PAIRS = {"Peru": "Lima", "Kenya": "Nairobi", "Norway": "Oslo"}
FORMS = {
    "short": {"question": ["The capital of Colombia is ___."], "accepted": ["Bogotá", "Santa Fe"]},
    "number": {
        "question": ["How fast does a falling stone gain speed?"],
        "number": ["9,81"],
        "tolerance": ["1%"],
        "unit": ["m/s²"],
        "explanation": ["It is **the same** for a feather, if there is no air."],
    },
    "matching": {
        "question": ["Which capital?"],
        "option": PAIRS,
        "match": PAIRS.values(),
        "distractor": ["Quito"],
    },
    "ordering": {"question": ["From the sun outwards"], "option": PLANETS},
}
OTHERS = {
    "short": ["Bogotta", "Bogotta", "Santa Fe", "<b>Lima</b>"],
    "number": ["9.8", "9.81", "10", "10", "9.5", "9.7", "9.75", "1e9"],
}


async def compose(teacher, kind):
    await teacher.get_by_test_id("to-edit").click()
    await teacher.locator(f'[data-testid="kind"][data-kind="{kind}"]').click()
    await teacher.get_by_test_id("more").evaluate("fold => fold.open = true")
    for field, texts in FORMS[kind].items():
        for at, text in enumerate(texts):
            await teacher.get_by_test_id(f"new-{field}").nth(at).fill(text)


async def tab_to(phone, control):
    for _ in range(40):
        if await control.evaluate("one => one === document.activeElement"):
            return
        await phone.keyboard.press("Tab")
    pytest.fail(f"Tab does not reach {control}.")


async def solve(phone, kind):
    """With keys alone, up to the Send button."""
    ballot = phone.locator(f'.ballot[data-kind="{kind}"]')
    await expect(ballot).to_be_visible()
    if kind == "matching":
        for at, capital in enumerate(PAIRS.values()):
            await tab_to(phone, ballot.get_by_test_id("match").nth(at))
            await phone.keyboard.type(capital)
    elif kind == "ordering":
        for planet in reversed(PLANETS):
            await tab_to(phone, ballot.get_by_label(f"Move up: {planet}"))
            for _ in PLANETS[1:]:
                await phone.keyboard.press("Enter")
    else:
        await tab_to(phone, ballot.get_by_test_id("text-answer"))
        await phone.keyboard.type("bogota" if kind == "short" else "9,812\n")
    if kind == "number":
        await expect(phone.get_by_test_id("number-problem")).to_contain_text("9812 or 9.812")
        await phone.keyboard.press("Backspace")
    await tab_to(phone, ballot.get_by_test_id("submit-vote"))


async def reveal(teacher, phone):
    await expect(phone.get_by_test_id("my-vote")).to_be_visible(timeout=30_000)
    await expect(phone.get_by_test_id("explanation")).to_be_empty()
    await expect(teacher.get_by_test_id("next")).to_have_text("Reveal")
    await teacher.get_by_test_id("next").click()
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Correct")


async def test_each_kind_is_written_answered_and_shown(hall):
    teacher, phone = await hall.open(presenter=True), await hall.open()
    for kind in FORMS:
        await compose(teacher, kind)
        await teacher.get_by_test_id("create-poll").click()
        await solve(phone, kind)
        await phone.keyboard.press("Enter")
        poll_id = await phone.evaluate(
            "import('/ftweb/client.js').then(m => m.connect()).then(one => one.state.current)"
        )
        await hall.crowd([[vote(poll_id, one)] for one in OTHERS.get(kind, ())])
        await reveal(teacher, phone)
        stage = teacher.locator("#stage")
        if kind == "short":
            await expect(stage).to_contain_text("Right: 2 of 5")
            await stage.get_by_label("Accept: Bogotta").click()
            await expect(stage).to_contain_text("Right: 4 of 5")
            await expect(stage).to_contain_text("<b>Lima</b>")
        elif kind == "number":
            columns = stage.get_by_test_id("histogram").locator("li")
            await expect(columns).to_contain_text(["9.7: 1", "9.81: 2 ✓", "10: 2", "1000000000: 1"])
            for page in (stage, phone):
                await expect(page.get_by_test_id("explanation")).to_contain_text("is the same for")
        else:
            solution = PLANETS if kind == "ordering" else list(map(" = ".join, PAIRS.items()))
            await expect(stage.get_by_test_id("tally")).to_contain_text(solution)
        if kind in OTHERS:
            await check_page(teacher, f"kinds-{kind}-class-projector", PROJECTOR)
    await write(phone, "name", "Ada")
    await teacher.get_by_test_id("allow-claim").click()  # her answers are revealed
    await expect(phone.get_by_test_id("verdict")).to_contain_text("4,000 points")

    await hall.ask("multiple", "Which?", *"ABCDEFGHIJKL", shuffled=True)
    options = phone.locator('[data-kind="multiple"]').get_by_test_id("option")
    for letter in "KB":
        await options.filter(has=phone.locator("[dir]", has_text=letter)).click()
    assert "".join(await options.all_inner_texts()) != "ABCDEFGHIJKL"
    await phone.get_by_test_id("submit-vote").click()
    await expect(phone.get_by_test_id("my-vote")).to_have_text("Your vote: B, K")


@pytest.mark.release(part="apps")
@scene(VOTING, phones=2, fresh=True, spoils=True)
async def test_each_kind_is_answered_through_a_takeover(classroom):
    phone = classroom.phone_tabs[0].page
    for kind in FORMS:
        teacher = classroom.presenter.page
        await compose(teacher, kind)
        await check_page(teacher, f"kinds-{kind}-form", LAPTOP)
        await teacher.get_by_test_id("create-poll").click()
        await solve(phone, kind)
        await check_page(phone, f"kinds-{kind}-open-phone")
        await check_page(teacher, f"kinds-{kind}-open-projector", PROJECTOR)
        await classroom.laptop_hosts()
        await classroom.kill_browser(classroom.presenter)
        await phone.keyboard.press("Enter")
        await classroom.host_tab()
        await classroom.restore()
        await reveal(classroom.presenter.page, phone)
        await expect(classroom.presenter.page.locator("#stage")).to_contain_text("Right: 1 of 1")
        await check_page(phone, f"kinds-{kind}-revealed-phone")
        await check_page(classroom.presenter.page, f"kinds-{kind}-revealed-projector", PROJECTOR)
