"""What a large class sees on the projector and on a phone.

The bridge and the crowd run in this process, which costs far less than a classroom.
"""

from __future__ import annotations

import asyncio
import contextlib
import hashlib
import re
import secrets
from collections.abc import AsyncIterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from playwright.async_api import Browser, Page, ViewportSize, expect

from ftweb.app.api.loader import load_app
from ftweb.bridge import BridgeConfig
from tests.bridge.conftest import QUICK, Bridge, Client
from tests.e2e.accessibility import PHONE, PROJECTOR, check_page
from tests.e2e.classroom import VOTING
from tests.e2e.light_pages import WITHOUT_CLICK_COVERS, copy_runtime_without_python
from tests.lan.diagnosis import chromium

KEY = "010:salt"
QUIZ = {"sealed": "", "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
PLANETS = ["Mercury", "Venus", "Mars"]
LAPTOP: ViewportSize = {"width": 1366, "height": 768}
SHORT_PHONE: ViewportSize = {"width": 375, "height": 667}


@dataclass
class Hall:
    bridge: Bridge
    teacher: Client
    browser: Browser
    errors: list[str]

    async def open(self, *, presenter: bool = False, locale: str = "en") -> Page:
        """A new device."""
        context = await self.browser.new_context(
            viewport=PROJECTOR if presenter else PHONE, locale=locale
        )
        await context.add_init_script(WITHOUT_CLICK_COVERS)
        page = await context.new_page()
        page.on("pageerror", lambda error: self.errors.append(str(error.stack)))
        identity = self.bridge.config.identity
        await page.goto(
            f"{self.bridge.origin}/presenter.html#presenter={identity.presenter_token}"
            if presenter
            else f"{self.bridge.origin}/#join={identity.join_token}"
        )
        await expect(page.get_by_test_id("status")).to_have_attribute("data-state", "connected")
        return page

    async def do(self, kind: str, /, **members: Any) -> Any:
        return await send(self.teacher, {"type": kind, **members})

    async def ask(self, kind: str, question: str, *options: str, **more: Any) -> str:
        made = await self.do("create_poll", kind=kind, question=question, options=options, **more)
        return made["poll_id"]

    async def crowd(self, students: list[list[dict[str, Any]]]) -> None:
        """Each student joins, sends some messages, and locks the phone."""

        async def visit(messages: list[dict[str, Any]]) -> None:
            client = await self.bridge.join(self.bridge.prover(device_key=secrets.token_hex(16)))
            for message in messages:
                await send(client, message)
            await client.close()

        for first in range(0, len(students), 10):
            await asyncio.gather(*map(visit, students[first : first + 10]))


async def send(client: Client, message: dict[str, Any]) -> Any:
    reply = await client.request(message)
    assert not reply.error, reply
    return reply.payload


def vote(poll_id: str, choice: Any) -> dict[str, Any]:
    return {"type": "vote", "poll_id": poll_id, "choice": choice}


def named(name: str) -> dict[str, Any]:
    return {"type": "set_name", "name": name}


async def close_profiles(browser: Browser) -> None:
    for context in browser.contexts:
        await context.close()


@contextlib.asynccontextmanager
async def open_hall(
    browser: Browser, folder: Path, app_dir: Path = VOTING, *, audits: bool = False
) -> AsyncIterator[Hall]:
    """Run the app on the data in ``folder``, if there is any. No page may raise an error."""
    server, runtime = load_app(app_dir), folder / "runtime"
    if not runtime.exists():
        copy_runtime_without_python(runtime)
    config = BridgeConfig.create(
        name="classroom-vote", app_dir=app_dir, data_dir=folder / "data", host="127.0.0.1",
        port=0, mdns=False, settings=QUICK, initial_state=server.initial_state, standbys=1,
        version=server.version, on_quorum_loss="continue", audits=audits, runtime_dir=runtime,
    )  # fmt: skip
    bridge = Bridge(config)
    await bridge.start()
    try:
        await (await bridge.tab(server, bridge.prover(presenter=True))).hosts()
        made = Hall(bridge, await bridge.join(bridge.prover(presenter=True)), browser, [])
        yield made
        await close_profiles(browser)  # before the bridge stops under their downloads
        assert made.errors == []
    finally:
        await bridge.stop()


@pytest.fixture
async def hall(tmp_path: Path, request: pytest.FixtureRequest) -> AsyncIterator[Hall]:
    has_windows = request.node.get_closest_marker("full_chromium") is not None
    async with chromium(has_windows=has_windows) as browser, open_hall(browser, tmp_path) as made:
        yield made


def option(page: Page, option_id: str) -> Any:
    return page.locator(f'[data-testid="option"][data-option-id="{option_id}"]')


async def write(page: Page, test_id: str, text: str) -> None:
    await page.get_by_test_id(test_id).fill(text)
    await page.get_by_test_id(test_id).press("Enter")


LOOK = """mark => {
    const style = getComputedStyle(mark);
    return [style.getPropertyValue("--hue"), style.clipPath];
}"""
STATUS = "import('/ftweb/client.js').then(({ connect }) => connect()).then(one => one.status())"
SEAL = "async key => (await (await import('/ftweb/client.js')).connect()).seal(key)"
RECEIPT = "getComputedStyle(document.querySelector('.receipt'), '::before').content"
OVERLAPS = """words => {
    const boxes = words.map(word => word.getBoundingClientRect());
    return boxes.flatMap((a, at) => boxes.slice(at + 1).filter(b =>
        a.left + 1 < b.right && b.left + 1 < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom
    )).length;
}"""
ENDS_ABOVE = """([upper, lower]) => {
    const boxes = all => [...document.querySelectorAll(all)].map(it => it.getBoundingClientRect());
    return boxes(upper).at(-1).bottom <= Math.min(...boxes(lower).map(box => box.top));
}"""

SOLUTION = "[data-right], [data-wrong], [data-marked], .solution, .explanation, .board"
CONTROLS = """controls => controls.filter(one => one.checkVisibility())
    .map(one => [one.ariaLabel ?? one.textContent, one.matches(".primary")])"""


async def check_buttons(stage: Page) -> None:
    """Fail unless Present has one main button, and no two controls with one name."""
    found = await stage.locator("#present :is(button, summary, label)").evaluate_all(CONTROLS)
    assert len([name for name, is_main in found if is_main]) == 1, found
    assert len(dict(found)) == len(found), found


async def silence_advice(stage: Page) -> None:
    """All phones are on this machine, so after a while the page would say that none reaches it."""
    await stage.route("**/ftweb/advice", lambda route: route.fulfill(json={"causes": []}))


@pytest.mark.full_chromium
async def test_a_large_class(hall: Hall) -> None:
    stage, phone = await hall.open(presenter=True), await hall.open()
    await silence_advice(stage)
    await stage.get_by_test_id("full-screen").click()
    await quiz(hall, stage, phone)
    phone = await another_browser(hall, phone)
    await next_class(hall, phone)
    await unsent_changes(hall, stage, phone)
    await long_lists(hall, stage, phone)
    await many_questions(hall, phone)
    await questions_beside_a_slide(hall, stage, phone)
    await small_screens(hall, stage, phone)
    await two_rounds(stage, phone)
    await typed_numbers(hall, stage)
    await awaiting_approval(hall, stage)
    await small_window(hall, stage)


async def quiz(hall: Hall, stage: Page, phone: Page) -> None:
    poll_id = await hall.ask("single", "Which spins backwards?", *PLANETS, key=QUIZ, open=False)
    await write(phone, "name", "Ada")
    await expect(stage.get_by_test_id("arrivals")).to_have_text("Ada")
    await hall.do("open_poll", poll_id=poll_id)
    await option(phone, "0").click()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Mercury")
    looks = [
        await page.locator(where).evaluate_all(f"marks => marks.map({LOOK})")
        for page, where in ((phone, ".option .shape"), (stage, "#stage .shape"))
    ]
    assert looks[0] == looks[1]
    assert [len(set(values)) for values in zip(*looks[0], strict=True)] == [3, 3]
    await hall.crowd([[named(f"Student {number}"), vote(poll_id, "1")] for number in range(12)])
    await hall.do("reveal", poll_id=poll_id, key=KEY)
    await expect(phone.get_by_test_id("verdict").locator("p")).to_have_text(
        ["Wrong", "+0", "Right answer: B · Venus", "In all: 0 points · Rank 13"]
    )
    assert await phone.evaluate(RECEIPT) == '"✗"'
    await expect(stage.get_by_test_id("board").locator("li")).to_contain_text(["12 students, tied"])
    await check_page(phone, "stage-wrong")

    poll_id = await hall.ask("single", "Which is hottest?", *PLANETS, key=QUIZ)
    await expect(phone.get_by_test_id("poll-question")).to_contain_text("hottest")
    await option(phone, "1").click()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Venus")
    await hall.do("reveal", poll_id=poll_id, key=KEY)
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Correct!+1,000")
    await hall.do("show_finale")
    await expect(phone.get_by_test_id("final-score")).to_contain_text("1,000 points · Rank 1")
    await expect(stage.get_by_test_id("podium").locator("li")).to_contain_text(["13 students"])
    await expect(stage.locator("#stage")).not_to_contain_text(re.compile(r"Ada|Student \d"))
    await check_buttons(stage)
    await check_page(stage, "stage-finale", PROJECTOR)
    await check_page(phone, "stage-final-score")
    await hall.do("settings", board=False)
    await expect(stage.get_by_test_id("finale")).to_have_text(re.compile(r"^That.s all!\D+$"))
    await expect(phone.get_by_test_id("final-score")).to_have_text(
        "1,000 pointsYour mark1 of 2Marks that your teacher gives by hand are not included."
    )


async def another_browser(hall: Hall, first: Page) -> Page:
    phone = await hall.open()
    news = phone.get_by_test_id("claim-state")
    for allow, words in ((False, "said no"), (True, "said yes")):
        await write(phone, "name", "ada")
        await phone.get_by_test_id("claim-name").click()
        await expect(news).to_contain_text("whether you are “Ada”")
        state = await phone.evaluate(STATUS)
        await hall.do("answer_claim", device_id=state["deviceId"], name="Ada", allow=allow)
        await expect(news).to_contain_text(words)
    await expect(phone.get_by_test_id("final-score")).to_contain_text("1,000 points")
    await first.close()
    return phone


async def next_class(hall: Hall, phone: Page) -> None:
    """The same question has the same id there, and a vote that waited must not count."""
    poll_id = await hall.ask("single", "Again?", "Yes", "No")
    await option(phone, "0").click()
    await expect(phone.get_by_test_id("my-vote")).to_be_visible()
    await phone.context.set_offline(True)
    await option(phone, "1").click()
    await expect(phone.get_by_test_id("sending")).to_be_visible()
    await hall.do("start_run", lesson_id="l0")
    await hall.do("open_poll", poll_id=poll_id)
    await phone.context.set_offline(False)
    await expect(phone.get_by_test_id("notice")).to_contain_text("Voting closed before")
    assert (await hall.do("tally", poll_id=poll_id))["voters"] == 0
    await phone.get_by_test_id("notice").get_by_role("button").click()
    await expect(phone.locator(".option :checked")).to_have_count(0)
    await option(phone, "1").click()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("No")


async def unsent_changes(hall: Hall, stage: Page, phone: Page) -> None:
    unsent, submit = phone.get_by_test_id("unsent"), phone.get_by_test_id("submit-vote")
    await hall.ask("multiple", "Which are rocky?", *PLANETS)
    await expect(phone.get_by_test_id("poll-question")).to_contain_text("rocky")
    await option(phone, "0").click()
    await submit.click()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Mercury")
    await option(phone, "2").click()
    await expect(unsent).to_be_visible()
    assert await phone.evaluate(RECEIPT) == '""'
    await check_page(phone, "stage-unsent")
    await submit.click()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("Mars")
    await expect(unsent).to_have_count(0)

    poll_id = await hall.ask("ranking", "Largest first", *PLANETS)
    await expect(phone.get_by_test_id("poll-question")).to_contain_text("Largest")
    await submit.click()
    await expect(phone.get_by_test_id("my-vote")).to_be_visible()
    await phone.get_by_role("button", name="Move up: Mars").press("Enter")
    await expect(unsent).to_be_visible()
    await hall.crowd([[vote(poll_id, ["1", "0", "2"])]])
    await hall.do("reveal", poll_id=poll_id)
    await expect(stage.locator("#stage .place")).to_have_text(["1", "1", "3"])
    await expect(phone.get_by_test_id("tally")).to_have_text(["Rank 1", "Rank 1", "Rank 3"])


async def long_lists(hall: Hall, stage: Page, phone: Page) -> None:
    poll_id = await hall.ask("text", "Why?")
    field = phone.get_by_test_id("text-answer")
    await field.focus()
    await phone.keyboard.insert_text("x" * 201)
    await expect(phone.get_by_role("alert")).to_have_text("Too long: 201 of 200 characters.")
    await field.fill("にほん")
    session = await phone.context.new_cdp_session(phone)
    enter = {"type": "keyDown", "key": "Enter", "text": "\r", "windowsVirtualKeyCode": 229}
    await session.send("Input.dispatchKeyEvent", enter)  # as Safari confirms a word
    await hall.crowd([[vote(poll_id, f"Answer {number}")] for number in range(35)])
    await hall.do("reveal", poll_id=poll_id)
    await expect(phone.get_by_test_id("tally")).to_have_count(30)
    await phone.get_by_test_id("more-answers").click()
    await expect(phone.get_by_test_id("tally")).to_have_count(35)
    await expect(stage.get_by_test_id("page-range")).to_have_text("1\u201318 of 35")
    await stage.get_by_test_id("next-page").click()
    await expect(stage.get_by_test_id("tally")).to_have_count(17)

    await stage.emulate_media(reduced_motion="reduce")
    poll_id = await hall.ask("cloud", "Space?")
    words = [["stars", f"moon {number % 3}", "w" * (number + 1)] for number in range(12)]
    await hall.crowd([[vote(poll_id, three)] for three in words])
    await expect(stage.get_by_test_id("tally")).to_have_count(16)
    assert await stage.get_by_test_id("tally").evaluate_all(OVERLAPS) == 0
    assert await stage.evaluate("document.getAnimations().length") == 0
    await stage.set_viewport_size(PHONE)  # the remote, whose page has no fixed height
    await expect(stage.get_by_test_id("tally").filter(has_text="stars")).to_be_visible()
    await stage.set_viewport_size(PROJECTOR)


async def many_questions(hall: Hall, phone: Page) -> None:
    poll_id = await hall.ask("questions", "What is unclear?")
    ballots = [[f"Why step {tens}{ones}?" for ones in range(10)] for tens in range(7)]
    for ballot in ballots:
        await hall.crowd([[vote(poll_id, ballot)]])
    more, upvotes = phone.get_by_test_id("more-answers"), phone.get_by_test_id("upvote")
    await expect(more).to_have_text("30 of 70 · Show more")
    await more.click()
    await expect(more).to_have_text("60 of 70 · Show more")
    await more.press("Enter")
    await expect(upvotes).to_have_count(70)
    await expect(more).to_be_hidden()
    await hall.do("moderate", poll_id=poll_id, answer="Why step 65?", show=False)
    await expect(phone.get_by_text("Why step 65?")).to_have_count(0)
    await expect(upvotes).to_have_count(69)
    await hall.crowd([[vote(poll_id, ballot)] for ballot in ballots[:3]])
    await upvotes.last.click()  # it stays outside the top
    await expect(upvotes.last).to_have_text("▲ 2")
    await phone.reload()
    await expect(phone.get_by_role("button", name="Why step 69?")).to_have_text("▲ 2")
    await expect(more).to_have_text("31 of 69 · Show more")
    await check_page(phone, "stage-many-questions-phone")


async def questions_beside_a_slide(hall: Hall, stage: Page, phone: Page) -> None:
    await hall.ask("questions", "Any questions?")
    await stage.get_by_test_id("keep-open").click()
    await expect(stage.get_by_test_id("keep-open")).to_be_checked()
    await hall.ask("slide", "A loop\n```\nfor x in xs:\n    print(x)\n```")
    for page in (stage, phone):
        question = page.get_by_test_id("poll-question")
        await expect(question.get_by_role("heading")).to_have_text("A loop")
        await expect(question.locator("pre")).to_contain_text("print(x)")
    await expect(phone.locator(".receipt")).to_have_count(0)
    await phone.get_by_test_id("to-questions").click()
    await write(phone, "text-answer", "What is xs?")
    await expect(stage.get_by_test_id("class-questions")).to_have_text("Open questions: 1")
    await stage.get_by_test_id("class-questions").click()
    await stage.get_by_test_id("mark-answered").click()
    await expect(phone.get_by_text("✓ Answered")).to_be_visible()
    await check_page(stage, "stage-questions", PROJECTOR)
    await check_page(phone, "stage-questions-phone")
    await phone.get_by_test_id("to-lesson").click()
    await expect(phone.get_by_test_id("poll-question")).to_contain_text("A loop")


async def small_screens(hall: Hall, stage: Page, phone: Page) -> None:
    await hall.do("start_run", **await hall.do("create_lesson"))
    await stage.set_viewport_size(LAPTOP)
    await phone.set_viewport_size(SHORT_PHONE)
    key = QUIZ | {"sealed": await stage.evaluate(SEAL, KEY)}
    question = "A lorry hits a small car. Which feels the larger force?"
    options = ("The car", "Both the same", "The lorry", "It depends on their speeds")
    poll_id = await hall.ask("single", question, *options, key=key, seconds=3600)
    await hall.crowd([[named("Ben"), vote(poll_id, "0")]])
    await expect(phone.get_by_test_id("name")).to_be_visible()
    await expect(phone.get_by_test_id("option")).to_have_count(4)
    await phone.evaluate("scrollTo(0, 0)")
    assert await phone.evaluate(ENDS_ABOVE, [".option", ".receipt"])
    await expect(stage.get_by_test_id("tally").nth(3)).to_be_in_viewport(ratio=1)
    assert await stage.evaluate(ENDS_ABOVE, ["#stage", ".controls, .steps, .stage-tools"])
    assert await stage.evaluate(ENDS_ABOVE, ["#bar", "#top"])


async def two_rounds(stage: Page, phone: Page) -> None:
    missing, compared = stage.get_by_test_id("not-answered"), stage.locator(".compared")
    await write(phone, "name", "Ada")
    await expect(missing).to_have_text("Not answered: 1")
    await missing.locator("summary").click()
    await expect(missing.locator("li")).to_have_text(["Ada"])
    await option(phone, "2").click()
    await expect(missing).to_have_text("Not answered: 0")

    await stage.get_by_test_id("ask-again").click()
    await expect(stage.get_by_test_id("turnout")).to_have_text(re.compile(r"^0 of"))
    await expect(phone.get_by_test_id("my-vote")).to_have_count(0)
    await option(phone, "1").click()
    await expect(missing.locator("li")).to_have_text(["Ben"])
    await expect(compared).to_have_count(0)
    await stage.get_by_test_id("cover").click()
    await expect(compared.nth(0).locator("b")).to_have_text(["50%", "0%"])
    await expect(compared.nth(1).locator("b")).to_have_text(["0%", "100%"])
    await check_buttons(stage)
    await check_page(stage, "stage-rounds", LAPTOP)


async def typed_numbers(hall: Hall, stage: Page) -> None:
    poll_id = await hall.ask("text", "How large is g?", weight=0)
    await hall.crowd([[vote(poll_id, "9.81")]] * 2)
    card = stage.get_by_test_id("tally")
    await expect(card).to_have_count(1)
    await expect(card).to_have_attribute("data-votes", "2")
    await expect(card.get_by_text("9.81")).to_be_hidden()
    await expect(stage.get_by_test_id("not-answered")).to_have_count(0)  # it is anonymous
    await stage.get_by_test_id("close-poll").click()
    await expect(card.get_by_text("9.81")).to_be_visible()
    await stage.get_by_test_id("cover").click()
    await expect(stage.locator("#stage")).to_contain_text("The answers stay hidden for now.")
    await check_page(stage, "stage-covered", PROJECTOR)
    await stage.get_by_test_id("cover").click()
    await expect(card.locator(".votes")).to_have_text("2 votes")
    again = await hall.do("ask_again", poll_id=poll_id)
    await hall.crowd([[vote(again["poll_id"], "10")]])
    await hall.do("reveal", **again)
    await expect(stage.locator("#stage .written")).to_contain_text(["9.81", "10"])
    await expect(card).to_have_count(1)
    await stage.locator("#stage").get_by_role("button", name="9.81").click()
    await expect(stage.locator("#stage")).not_to_contain_text("9.81")


async def awaiting_approval(hall: Hall, stage: Page) -> None:
    screen = stage.locator("#stage")
    await hall.do("settings", moderated=True, board=True)
    poll_id = await hall.ask("cloud", "One word?")
    await hall.crowd([[vote(poll_id, ["rude"])]])
    await expect(screen).to_contain_text("1 answer is waiting for approval.")
    poll_id = await hall.ask("single", "Which is hottest?", *PLANETS, key=QUIZ)
    await hall.crowd([[named("Rude"), vote(poll_id, "1")]])
    await hall.do("select_poll", poll_id=None)
    await expect(screen).to_contain_text("Names waiting for approval: 1")
    await expect(stage.get_by_test_id("arrivals").locator("li")).to_have_text(["Ada", "Ben"])
    await expect(stage.get_by_test_id("turnout")).to_have_text("3 students have joined")
    await hall.do("select_poll", poll_id=poll_id)
    await hall.do("reveal", poll_id=poll_id, key=KEY)
    await expect(screen.locator("[data-right]")).to_be_visible()
    await expect(screen).not_to_contain_text("Rude")

    await stage.get_by_test_id("next").click()
    await expect(stage.get_by_test_id("podium")).to_contain_text("2 students")  # never revealed
    await expect(screen).not_to_contain_text(re.compile("Rude|Ada|Ben"))  # Ben came last
    await stage.get_by_test_id("finale-results").click()
    await expect(stage).to_have_url(re.compile("place=results"))
    await stage.keyboard.press("PageUp")  # no clicker here
    await expect(stage).to_have_url(re.compile("place=results"))
    await stage.get_by_test_id("to-start").click()
    await stage.keyboard.press("PageUp")
    await expect(stage.get_by_test_id("poll-question")).to_be_in_viewport()


async def small_window(hall: Hall, stage: Page) -> None:
    async with stage.context.expect_page() as opening:
        await stage.get_by_test_id("small-window").click()
    small = await opening.value
    await expect(small.get_by_role("heading", name="Which is hottest?")).to_be_visible()
    await expect(small.get_by_role("img", name="QR code to join")).to_be_visible()
    await no_key_unasked(hall, stage, small)


async def no_key_unasked(hall: Hall, stage: Page, small: Page) -> None:
    async def expect_question(text: str, *pages: Page, revealed: bool = False) -> None:
        for page in pages:
            screen = page.locator("#stage, .floating")
            await expect(screen.get_by_role("heading")).to_have_text(text)
            assert bool(await screen.locator(SOLUTION).count()) == revealed

    key = QUIZ | {"sealed": await stage.evaluate(SEAL, KEY)}
    first = await hall.ask("single", "First?", *PLANETS, key=key)
    await hall.crowd([[vote(first, "1")]])
    await hall.do("close_poll", poll_id=first)
    await expect(stage.get_by_test_id("reopen-poll")).to_be_visible()
    await expect_question("First?", stage, small)
    await check_buttons(stage)
    await hall.ask("single", "Second?", *PLANETS, key=key)
    await expect_question("Second?", stage, small)
    await small.get_by_role("button", name="Back").click()
    await expect_question("First?", stage, small)
    await stage.reload()
    await expect_question("First?", stage)
    await stage.get_by_test_id("next").click()
    await expect(stage.get_by_test_id("next")).to_have_text("Next")
    await expect_question("First?", stage, revealed=True)
    await stage.get_by_test_id("cover").click()
    await expect(stage.locator("#stage").locator(SOLUTION)).to_have_count(0)

    skipped = await hall.ask("single", "Skipped?", *PLANETS, key=key)
    await hall.crowd([[vote(skipped, "1")]])
    await hall.do("show_finale", keys={skipped: KEY})
    await expect(stage.get_by_test_id("finale")).to_be_visible()
    await hall.do("select_poll", poll_id=skipped)
    await expect_question("Skipped?", stage)
    await stage.get_by_test_id("cover").click()
    await expect(stage.locator("#stage [data-right]")).to_be_visible()
