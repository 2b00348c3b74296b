"""One lesson for two classes, with a killed host in between and a restart before the marking."""

from __future__ import annotations

import csv
import io
import re
from pathlib import Path

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import ROOT, VOTING, Classroom, Tab
from tests.e2e.scenes import scene
from tests.e2e.test_voting_lesson import saved, write
from tests.examples.test_voting_pages import LANGUAGES
from tests.lan.browsers import Device

pytestmark = pytest.mark.release(part="apps")

LAPTOP = {"width": 1366, "height": 768}
LESSON = """# Deserts

## Which desert is the largest?
- Gobi
- [x] Antarctica

## Name a city in a desert
"""
LANGUAGE = "Object.defineProperty(navigator, 'languages', { value: [%r], configurable: true })"
LISTENING = """globalThis.received = [];
globalThis.WebSocket = class extends WebSocket {
    constructor(...given) {
        super(...given);
        this.addEventListener("message", ({ data }) => globalThis.received.push(String(data)));
    }
};
"""
CONNECTION = "import('/ftweb/client.js').then(({ connect }) => connect())"


@scene(VOTING, phones=2, fresh=True, spoils=True)
async def test_two_classes_have_one_lesson(classroom: Classroom, tmp_path: Path) -> None:
    (tmp_path / "deserts.md").write_text(LESSON)
    await classroom.presenter.get("import").set_input_files(tmp_path / "deserts.md")
    await expect(classroom.presenter.get("select-poll")).to_have_count(2)
    await check_page(classroom.presenter.page, "week-imported", LAPTOP)
    await classroom.presenter.page.locator("#notice-close").click()
    first_link = await start_class(classroom, "7a", "keep")
    first = classroom.phone_tabs
    for tab, language in zip(first, ("de", "ar"), strict=True):
        await speak(tab, language)
    await teach(classroom, "7a", {"Lovelace": ("1", "Timbuktu"), "مريم": ("0", "Riyadh")}, first)

    await classroom.can_lose(1)
    await classroom.kill_browser(classroom.presenter)
    await classroom.host_tab()
    await classroom.restore()

    second_link = await start_class(classroom, "7b", "shut")
    for tab in first:
        await expect(tab.get("refused")).to_be_visible()
        await classroom.close_tab(tab)
    late = await visit(classroom.phones[0], first_link, "en")
    await expect(late.get("refused")).to_contain_text("This link does not work any more")
    await late.page.context.close()
    await second_class(classroom, second_link)
    assert classroom.problems() == []

    await classroom.kill_browser(classroom.presenter)
    classroom.bridge.kill()
    await classroom.bridge.start()
    await classroom.open(classroom.laptop)
    await mark(classroom, tmp_path)


async def speak(tab: Tab, language: str) -> None:
    await tab.page.add_init_script(LANGUAGE % language)
    await tab.page.reload()
    await expect(tab.page.locator("html")).to_have_attribute("lang", language)
    await tab.until("s.state === 'connected'")


async def visit(phone: Device, link: str, language: str) -> Tab:
    """Open a link as another device, whose worker keeps what its sockets receive."""
    page = await (await phone.browser.new_context(locale=language)).new_page()
    phone.watch(page)
    script = LISTENING + (ROOT / "static" / "dist" / "net-worker.js").read_text("utf-8")
    await page.route(
        "**/net-worker.js*",
        lambda route: route.fulfill(body=script, content_type="text/javascript"),
    )
    await page.goto(link)
    return Tab(phone, page)


async def start_class(made: Classroom, name: str, code: str) -> str:
    """Returns the class's link."""
    teacher, link = made.presenter, f"{CONNECTION}.then(({{ joinUrl }}) => joinUrl)"
    before = await teacher.evaluate(link)
    await teacher.get("start-class").click()
    await teacher.get("class-name").fill(name)
    await expect(teacher.page.locator('[data-testid="code-choice"]:checked')).to_have_value(code)
    await check_page(teacher.page, f"week-{name}-start", LAPTOP)
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("run-name")).to_have_value(name)
    await expect(teacher.get("start-class")).not_to_have_attribute("aria-busy", "true")
    after = await teacher.evaluate(link)
    assert after != before
    return after


async def teach(
    made: Classroom, name: str, answers: dict[str, tuple[str, str]], phones: list[Tab]
) -> None:
    teacher, students = made.presenter, list(zip(phones, answers.items(), strict=True))

    async def look(scene: str) -> None:
        await check_page(teacher.page, f"week-{name}-{scene}-projector", PROJECTOR)
        await check_page(phones[-1].page, f"week-{name}-{scene}-phone")

    async def step(label: str) -> None:
        await expect(teacher.get("next")).to_have_text(label)
        await expect(teacher.get("next")).to_be_enabled()
        await teacher.page.keyboard.press("PageDown")

    await teacher.get("full-screen").click()
    for tab, (student, _) in students:
        await write(tab, "name", student)
        await expect(teacher.page.locator("#stage")).to_contain_text(student)
    await look("lobby")
    await step("Start voting")
    for tab, (_, (option, _)) in students:
        await tab.option(option).click()
        await expect(tab.get("my-vote")).to_be_visible()
    await step("Reveal")
    await expect(phones[-1].get("verdict")).to_be_visible()
    await look("revealed")
    await step("Next")
    for tab, (_, (_, city)) in students:
        await write(tab, "text-answer", city)
        await expect(teacher.page.locator("#stage")).to_contain_text(city)
    await step("Reveal")
    await step("Next")
    await expect(teacher.get("podium")).to_contain_text("1,000 points")
    if len(answers) == 2:  # to name the first would tell who came last
        await expect(teacher.get("podium")).not_to_contain_text(next(iter(answers)))
    else:
        await expect(teacher.get("podium")).to_contain_text(next(iter(answers)))
    await look("finale")
    await teacher.get("full-screen").dispatch_event("click")


async def second_class(made: Classroom, link: str) -> None:
    """Its one student stands by, and later changes browser."""
    student = await visit(made.phones[0], link, "es")
    await student.until("s.ready && s.successors.includes(s.nodeId)", 60)
    await teach(made, "7b", {"Núñez": ("1", "Lima")}, [student])
    (worker,) = [one for one in student.page.workers if "net-worker" in one.url]
    everything = "".join(await worker.evaluate("received"))
    assert '"raft"' in everything
    assert "Lima" in everything
    assert not [word for word in ("Lovelace", "مريم", "Timbuktu", "Riyadh") if word in everything]
    await student.page.context.close()

    again = await visit(made.phones[1], link, "fr")
    await made.presenter.get("previous").click()
    await made.presenter.get("previous").click()
    await write(again, "name", "Núñez")
    await again.get("claim-name").click()
    await expect(made.presenter.get("claim")).to_contain_text("Núñez")
    await check_page(made.presenter.page, "week-claim-laptop", LAPTOP)
    await check_page(again.page, "week-claim-phone")
    await made.presenter.get("allow-claim").click()
    await expect(again.get("my-name")).to_contain_text("Núñez")
    await expect(again.get("verdict")).to_contain_text("points · Rang 1")
    await again.page.context.close()


async def mark(made: Classroom, tmp_path: Path) -> None:
    teacher = made.presenter
    await expect(teacher.get("run-name")).to_have_value("7b")
    second = await saved(made, "export-students", tmp_path)
    await teacher.get("archive").click()
    first = await saved(made, "archive-students", tmp_path)
    for path, name, expected in (
        (first, "7a", {"Lovelace": ("1000", "right"), "مريم": ("0", "wrong")}),
        (second, "7b", {"Núñez": ("1000", "right")}),
    ):
        assert re.match(rf"Deserts, {name}, \d{{4}}-\d\d-\d\d ", path.name)
        rows = csv.DictReader(io.StringIO(path.read_text("utf-8-sig")))
        result = "Result 1: Which desert is the largest?"
        assert {row["Name"]: (row["Points"], row[result]) for row in rows} == expected

    await teacher.get("go-on-with").click()
    await teacher.get("confirm-delete").click()
    await expect(teacher.get("run-name")).to_have_value("7a")
    await expect(teacher.get("goes-on")).to_be_visible()
    for language in sorted(set(LANGUAGES) - {"en"}):
        await speak(teacher, language)
        await check_page(teacher.page, f"week-preparing-{language}", LAPTOP)
        await teacher.get("archive").click()
        await teacher.get("archive-view").first.click()
        await expect(teacher.page.locator("dialog").last).to_contain_text("Lima")
        await check_page(teacher.page, f"week-results-{language}", LAPTOP)
