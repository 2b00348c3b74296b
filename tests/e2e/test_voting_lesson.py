"""A whole lesson with the voting app. Each state of its pages is checked for accessibility."""

from __future__ import annotations

import asyncio
import re
from pathlib import Path

from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import VOTING, Classroom, Tab, until
from tests.e2e.scenes import scene
from tests.e2e.test_voting import create, recorded

STATE = "import('/ftweb/client.js').then(({ connect }) => connect()).then(({ state }) => state)"
HAS_PICTURE = "state => state.includes('A tick')"
FITS = """stage.scrollHeight <= stage.clientHeight && stage.scrollWidth <= stage.clientWidth
    && next.getBoundingClientRect().bottom <= innerHeight
    && parseFloat(getComputedStyle(stage).fontSize) >= x"""


@scene(VOTING, phones=2, fresh=True, spoils=True)
async def test_a_whole_lesson(classroom: Classroom, tmp_path: Path) -> None:
    await prepare(classroom, tmp_path)
    await quiz(classroom)
    await ranking_and_cloud(classroom)
    await questions(classroom)
    await results(classroom, tmp_path)
    await edit_and_reuse(classroom, tmp_path)
    await crowded_slides(classroom)
    await remote_in_arabic(classroom)
    assert classroom.problems() == []
    await offline(classroom)


async def check_pages(made: Classroom, name: str) -> None:
    """Check the projector and a phone."""
    await check_page(made.presenter.page, f"voting-{name}-projector", PROJECTOR)
    await check_page(made.phone_tabs[0].page, f"voting-{name}-phone")


async def step(made: Classroom, *labels: str, key: str = "PageDown") -> None:
    """Press the clicker once for each label, when the main button shows it."""
    for label in labels:
        await expect(made.presenter.get("next")).to_have_text(label)
        await expect(made.presenter.get("next")).to_be_enabled()
        await made.presenter.page.keyboard.press(key)


async def toggle_full_screen(tab: Tab) -> None:
    await tab.evaluate("onfull = false; addEventListener('fullscreenchange', () => onfull = true)")
    await tab.get("full-screen").click()
    await tab.until("onfull")


async def write(tab: Tab, test_id: str, *texts: str) -> None:
    """Fill fields, and press Enter."""
    for number, text in enumerate(texts):
        await tab.get(test_id).nth(number).fill(text)
    await tab.page.keyboard.press("Enter")


async def saved(made: Classroom, test_id: str, tmp_path: Path) -> Path:
    """Press a button, and return the file that the browser saves."""
    folder = tmp_path / test_id
    session = await made.laptop.browser.new_browser_cdp_session()
    where = {"behavior": "allow", "downloadPath": str(folder)}
    await session.send("Browser.setDownloadBehavior", where)
    await made.presenter.get(test_id).click()

    def done() -> list[Path]:
        whole = (".csv", ".md", ".zip")  # it has another suffix while it is being written
        return [path for path in folder.glob("*") if path.suffix in whole and path.read_bytes()]

    await until(lambda: asyncio.to_thread(done))
    return done()[0]


SPLITS = """element => {
    const { style } = element.closest("h1");
    const splits = Array.from({ length: 100 }, (_, step) => {
        style.width = `${10 * step}px`;
        return element.getClientRects().length > 1;
    });
    style.width = "";
    return splits.includes(true);
}"""
"""Whether a part of the heading is split over two lines, at any width."""


async def prepare(made: Classroom, tmp_path: Path) -> None:
    teacher = made.presenter
    await expect(teacher.get("turnout")).to_have_text("2 students have joined")
    await check_pages(made, "lobby")
    await teacher.get("manage").locator("summary").click()
    (tmp_path / "bad.md").write_text("## Fine\n\n## Too few\n- one\n")
    await teacher.get("import").set_input_files(tmp_path / "bad.md")
    await expect(teacher.get("notice")).to_contain_text("Line 3: Give at least two options.")
    await teacher.get("undo-import").click()  # of the question that was fine
    await expect(teacher.get("lessons").locator("option")).to_have_count(1)
    await check_page(teacher.page, "voting-notice", PROJECTOR)
    await teacher.get("notice").get_by_role("button").click()
    await teacher.get("import").set_input_files(VOTING.parent / "solar-system.md")
    await expect(teacher.get("select-poll")).to_have_count(6)
    assert "Venus" not in str(await made.phone_tabs[0].evaluate(STATE))
    await expect(made.phone_tabs[0].get("name")).to_be_visible()  # before the quiz's timer runs
    await toggle_full_screen(teacher)


async def quiz(made: Classroom) -> None:
    ada, ben = made.phone_tabs
    await step(made, "Start voting")
    await ada.option("1").click()
    await ben.option("0").click()
    await write(ben, "name", "نور")
    await expect(ben.get("my-name")).to_have_text("نور")
    await write(ada, "name", "نور")
    await expect(ada.page.get_by_role("alert")).to_have_text("That name is taken.")
    await expect(ada.get("timer")).to_have_text(re.compile(r"\d+ s"))
    await expect(made.presenter.get("turnout")).to_have_text("2 of 2 voted")
    await expect(made.presenter.tally("1", 1).get_by_text("Venus")).to_be_visible()
    await expect(made.presenter.tally("1").locator(".votes")).to_be_hidden()
    await check_pages(made, "quiz")
    everything = str(await made.presenter.evaluate(STATE))  # all that a host holds
    assert "0100:" not in everything
    assert "right" not in everything

    await made.can_lose(1)
    await made.kill_browser(made.presenter)
    await write(ada, "name", "Ada")
    await expect(ada.get("my-name")).to_have_text("Ada")
    teacher = await made.open(made.laptop)
    await toggle_full_screen(teacher)
    await step(made, "Reveal", key="ArrowRight")
    await expect(ada.get("verdict")).to_have_text(re.compile(r"Correct!.* points · Rank 1"))
    await expect(ben.get("verdict")).to_contain_text("Right answer: B · Venus")

    await step(made, "Next")
    for tab in (ada, ben):
        await expect(tab.option("1").locator("math msqrt")).to_be_visible()
        await tab.option("1").click()
        await recorded(tab, "B")
    formula = teacher.page.locator("h1 .formula", has_text=".")
    await formula.locator("math").wait_for()
    assert not await formula.evaluate(SPLITS)
    await step(made, "Reveal")
    await expect(teacher.get("board").locator("li")).to_have_count(1)
    await expect(teacher.get("board")).not_to_contain_text(re.compile("Ada|نور"))  # one came last
    await check_pages(made, "reveal")
    await teacher.page.keyboard.press("PageUp")
    await expect(teacher.get("poll-question")).to_contain_text("spins")
    await step(made, "Next")
    await expect(teacher.get("poll-question")).to_contain_text("orbits")


async def ranking_and_cloud(made: Classroom) -> None:
    ada, ben = made.phone_tabs
    await step(made, "Next")
    await ada.page.get_by_role("button", name="Move up: Neptune").press("Enter")
    await ada.page.keyboard.press("Enter")  # the focus has moved along
    await ada.get("submit-vote").press("Enter")
    await recorded(ada, "Neptune, Europa, Titan")
    await made.presenter.get("cover").click()
    await expect(made.presenter.get("tally")).to_contain_text(["Neptune", "Europa", "Titan"])
    await check_pages(made, "ranking")

    await step(made, "Reveal", "Next")
    await write(ada, "text-answer", "stars", "silence", "فضاء")
    await write(ben, "text-answer", "stars", "rockets", "rude")
    await expect(made.presenter.tally("stars", 2)).to_be_visible()
    await made.presenter.tally("rude").get_by_role("button").click()
    await expect(made.presenter.get("tally")).to_have_count(4)
    await step(made, "Reveal")
    await expect(ada.get("tally")).to_have_count(4)
    await check_pages(made, "cloud")


async def questions(made: Classroom) -> None:
    teacher, (ada, ben) = made.presenter, made.phone_tabs
    await step(made, "Next")
    await toggle_full_screen(teacher)
    await teacher.page.locator("[data-testid=setting][name=moderated]").click()
    await expect(teacher.page.locator("[data-testid=setting][name=moderated]")).to_be_checked()
    await expect(ben.get("poll-question")).to_contain_text("like to ask")
    await write(ben, "text-answer", "Why is Pluto not a planet?")
    await teacher.get("review").get_by_text("0 of 1 shown").click()
    await expect(ada.get("upvote")).to_have_count(0)
    await teacher.get("review").get_by_role("button", name="Show").click()
    await ada.get("upvote").click()
    await expect(ben.get("upvote")).to_have_text("▲ 2")
    await check_pages(made, "questions")
    await ada.get("upvote").click()
    await expect(ben.get("upvote")).to_have_text("▲ 1")


async def results(made: Classroom, tmp_path: Path) -> None:
    await step(made, "Reveal", "Next")
    await made.phone_tabs[0].option("5").click()
    await recorded(made.phone_tabs[0], "certain")
    await step(made, "Reveal")
    await expect(made.presenter.get("turnout")).to_have_text("1 vote · average 5")
    await check_pages(made, "rating")
    await step(made, "Next")
    await expect(made.presenter.get("podium")).to_be_visible()
    await made.presenter.page.get_by_label("Leaderboard").click()
    await expect(made.presenter.get("podium")).to_be_hidden()
    table = (await saved(made, "export-students", tmp_path)).read_text("utf-8-sig")
    answers = r"نور,1000,A · Mercury,B · $\sqrt{r^3}$"  # the quiz, no more
    assert table.splitlines()[2] == f"{answers},1,1,0,wrong,0,right,1000,"


async def edit_and_reuse(made: Classroom, tmp_path: Path) -> None:
    teacher, ada = made.presenter, made.phone_tabs[0]
    await teacher.get("manage").locator("summary").click()
    await teacher.get("start-class").click()
    await check_page(teacher.page, "voting-dialog", PROJECTOR)
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("next")).to_have_text("Start voting")
    await teacher.get("down-poll").first.click()
    await expect(teacher.get("edit-poll").first).to_contain_text("orbits")
    await teacher.get("delete-poll").first.click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("select-poll")).to_have_count(5)
    await expect(teacher.get("lessons")).to_be_focused()

    await teacher.get("edit-poll").first.click()
    await expect(teacher.get("new-right").nth(1)).to_be_checked()
    await teacher.get("seconds").fill("5")
    await teacher.get("picture").set_input_files(VOTING / "pages" / "icon.svg")
    await teacher.get("alt").fill("A tick")
    await check_page(teacher.page, "voting-edit", PROJECTOR)
    await teacher.page.keyboard.press("Control+Enter")
    await expect(teacher.page.get_by_label("New question")).to_be_focused()
    await until(lambda: teacher.evaluate(f"{STATE}.then(JSON.stringify).then({HAS_PICTURE})"))

    lesson = await saved(made, "export-lesson", tmp_path)
    assert "time: 5\n![A tick][picture 1]\n- Mercury\n- [x] Venus" in lesson.read_text("utf-8")
    await teacher.get("import").set_input_files(lesson)
    await expect(teacher.get("lessons")).to_have_js_property("selectedIndex", 2)
    await expect(teacher.get("select-poll")).to_have_count(5)
    await step(made, "Start voting")
    await expect(ada.page.get_by_alt_text("A tick")).to_have_js_property("naturalWidth", 1280)
    await expect(teacher.get("reopen-poll")).to_be_visible()  # the timer has closed it
    await check_pages(made, "picture")


async def crowded_slides(made: Classroom) -> None:
    teacher = made.presenter
    for question, options, pixels in (("Which?", 7, 40), ("A very long question. " * 13, 20, 24)):
        await create(made, question, [f"Option number {number}" for number in range(options)])
        await toggle_full_screen(teacher)
        await teacher.until(FITS, argument=pixels)
        await check_page(teacher.page, f"voting-{options}-options", PROJECTOR)
        await toggle_full_screen(teacher)


async def remote_in_arabic(made: Classroom) -> None:
    teacher = made.presenter
    await teacher.get("show-join").click()
    await check_page(teacher.page, "voting-join-code", PROJECTOR)
    await teacher.page.keyboard.press("Escape")
    await teacher.get("remote").click()
    await teacher.get("confirm-delete").click()
    url = await teacher.get("remote-link").get_attribute("href") or ""
    await check_page(teacher.page, "voting-remote-code", PROJECTOR)
    await teacher.page.keyboard.press("Escape")

    phone = made.phones[1]
    context = await phone.browser.new_context(locale="ar")
    context.on("page", phone.watch)
    remote = Tab(phone, await context.new_page())
    await remote.page.goto(url.partition("presenter")[0])
    await expect(remote.page.get_by_label("الرمز", exact=True)).to_be_visible()
    await check_page(remote.page, "voting-code-arabic")
    await remote.page.goto(url)
    await teacher.until("s.presenters === 2")
    await remote.get("quick").first.click()  # one tap, and nothing typed
    await expect(made.phone_tabs[0].option("0")).to_contain_text("نعم")
    await made.phone_tabs[0].option("0").click()
    await expect(teacher.get("turnout")).to_have_text("1 of 2 voted")
    await remote.get("next").click()
    await expect(teacher.tally("0", 1).locator(".votes")).to_be_visible()
    await check_page(remote.page, "voting-remote-arabic")
    await remote.page.goto(made.bridge.join_url)
    await expect(remote.tally("0", 1)).to_be_visible()
    await expect(remote.page.locator("html")).to_have_attribute("dir", "rtl")
    await check_page(remote.page, "voting-phone-arabic")
    await context.close()


async def offline(made: Classroom) -> None:
    teacher = made.presenter
    for kind, options in (("text", []), ("multiple", ["Io", "Ceres"])):
        await create(made, f"Moons? ({kind})", options, kind)
        await check_pages(made, kind)
    for tab in made.phone_tabs:
        await made.kill_browser(tab)
    made.bridge.kill()
    await teacher.until("s.state !== 'connected'")
    await teacher.get("close-poll").click()
    await expect(teacher.get("close-poll")).to_have_attribute("aria-busy", "true")
    await check_page(teacher.page, "voting-offline", PROJECTOR)
