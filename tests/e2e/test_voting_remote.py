"""The laptop dies before the first question, and the teacher's phone gives the whole lesson."""

from __future__ import annotations

import asyncio
import io
from urllib.parse import urlsplit

from PIL import Image
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import VOTING, Bridge, Classroom, Tab
from tests.e2e.scenes import scene
from tests.e2e.test_voting import recorded
from tests.e2e.test_voting_lesson import write
from tests.e2e.uploads import make_upload
from tests.e2e.weight import AHEAD

CONNECT = "import('/ftweb/client.js').then(async m => { connection = await m.connect() })"
CATCH_DOWNLOAD = """() => {
    HTMLAnchorElement.prototype.click = function () { globalThis.saved = this.download; };
}"""
LOADED = """x.every(end =>
    performance.getEntriesByType('resource').some(({ name }) => name.endsWith(end)))"""
HAS_FONT = "[...document.fonts].some(f => f.family.includes('ftweb math') && f.status === 'loaded')"
HAS_COPY = """connection.state.run.locked?.length === 1 && performance.getEntriesByType('resource')
    .some(({ name }) => name.endsWith(connection.state.run.locked[0]))"""
IS_COPY_READABLE = """async () => {
    const response = await fetch(`/ftweb/files/${connection.state.run.locked[0]}`);
    return createImageBitmap(await response.blob()).then(() => true, () => false);
}"""
PICTURE_ID = "Object.values(connection.state._questions).find(one => one.picture).picture.id"
ARCHIVED_VOTERS = """async () => {
    const { download } = await import("/ftweb/files.js");
    const [{ file }] = Object.values(connection.state._archive);
    const { order, polls } = await connection.open(await (await download(file).done).text());
    return order.map(id => polls[id].voters);
}"""


@scene(VOTING, fresh=True, spoils=True)
async def test_a_lesson_without_the_laptop(classroom: Classroom) -> None:
    remote, ada, bob = classroom.phone_tabs
    await classroom.presenter.evaluate(CONNECT)
    await vote_before_the_rest_has_loaded(classroom, bob)
    token = classroom.bridge.presenter_url.partition("#")[2].partition("&")[0]
    origin = classroom.bridge.join_url.partition("#")[0]
    await expect(classroom.presenter.get("remote-hint")).to_have_count(1)
    await remote.page.goto(f"{origin}presenter.html#{token}")
    await expect(classroom.presenter.get("remote-hint")).to_have_count(0)
    await ada.until(LOADED, argument=AHEAD)
    assert not await ada.evaluate(f"x => {LOADED}", ["/math.js"])
    await add_picture_and_explanation(classroom.presenter)
    await save_quiz_question(classroom.presenter, "What is the root of 9?")
    for tab in classroom.phone_tabs:
        await tab.until(HAS_FONT)
        await tab.evaluate(CONNECT)
        await tab.until(HAS_COPY)
    assert not await ada.evaluate(IS_COPY_READABLE)
    assert await remote.evaluate(PICTURE_ID) not in str(await ada.evaluate("connection.state"))
    for kind, options in (("ranking", ["Io", "Mars"]), ("questions", [])):
        text = rf"**{kind}** $\sqrt{{9}}$"
        question = {"kind": kind, "question": text, "options": options, "open": False}
        await classroom.presenter.send({"type": "create_poll", **question})
    await classroom.settled()

    classroom.bridge.kill()
    await check_projector(classroom.presenter)
    await classroom.kill_browser(classroom.presenter)
    for tab in classroom.phone_tabs:
        await expect(tab.get("keep-page-open")).to_be_visible()
    await give_lesson(remote, ada, bob)

    await expect(ada.get("rescue")).to_have_count(0)
    await remote.get("rescue").click()
    await expect(remote.get("rescue-command")).to_have_count(0)
    await remote.get("show-rescue").click()
    await expect(remote.get("rescue-command")).to_have_text(
        f'ftweb rescue voting "{origin}#{token}"'
    )
    await check_page(remote.page, "voting-no-bridge-remote")
    await remote.get("rescue").click()
    await expect(remote.get("rescue-command")).to_have_count(0)

    await type_wrong_addresses(classroom, ada)
    await classroom.bridge.start()
    for tab in classroom.phone_tabs:
        await expect(tab.get("no-bridge")).to_have_count(0)
    await remote.until("Object.values(connection.state._archive)[0].file")
    assert await remote.evaluate(ARCHIVED_VOTERS) == [2, 1, 2]
    await remote.get("archive").click()
    await expect(remote.get("archived-run").get_by_test_id("check")).to_have_attribute(
        "data-verdict", "checked"
    )


async def vote_before_the_rest_has_loaded(made: Classroom, tab: Tab) -> None:
    voted = asyncio.Event()

    async def hold(route) -> None:
        await voted.wait()
        await route.continue_()

    await tab.page.route(lambda url: url.endswith(AHEAD), hold)
    await tab.page.reload(wait_until="commit")
    question = {"kind": "single", "question": "Ready?", "options": ["Yes", "No"]}
    poll = await made.presenter.send({"type": "create_poll", **question})
    await tab.option("0").click()
    await recorded(tab, "Yes")
    voted.set()
    await made.presenter.send({"type": "delete_poll", **poll})


async def add_picture_and_explanation(teacher: Tab) -> None:
    """The explanation is sealed, so the server cannot see the lesson's first formula."""
    Image.new("RGB", (80, 60), "red").save(picture := io.BytesIO(), "PNG")
    await teacher.get("picture").set_input_files(make_upload("red.png", picture.getvalue()))
    await teacher.get("alt").fill("A red field")
    await teacher.get("new-explanation").fill(r"Since $\sqrt{9} = 3$.")


async def save_quiz_question(teacher: Tab, question: str) -> None:
    await teacher.get("new-question").fill(question)
    for number, option in enumerate(("three", "four")):
        await teacher.get("new-option").nth(number).fill(option)
    await teacher.get("new-right").first.click()
    await teacher.get("save-poll").click()
    await expect(teacher.get("new-question")).to_have_value("")


async def check_projector(teacher: Tab) -> None:
    await teacher.get("full-screen").click()
    await teacher.get("new-address").click()
    await expect(teacher.get("rescue-command")).to_have_count(0)
    await check_page(teacher.page, "voting-no-bridge-projector", PROJECTOR)


async def type_wrong_addresses(made: Classroom, tab: Tab) -> None:
    other = Bridge(made.bridge.host, VOTING, port=8767)
    await other.start()
    address = urlsplit(other.join_url).netloc
    try:
        await write(tab, "bridge-address", address)
        await expect(tab.get("find-result")).to_contain_text("not this class")
    finally:
        await other.stop()
    tab.device.problems[:] = [one for one in tab.device.problems if "status of 403" not in one]
    await write(tab, "bridge-address", address)
    await expect(tab.get("find-result")).to_contain_text("Nothing answers")


async def step(remote: Tab, *labels: str) -> None:
    for label in labels:
        await expect(remote.get("next")).to_have_text(label)
        await expect(remote.get("next")).to_be_enabled()
        await remote.get("next").click()


async def give_lesson(remote: Tab, ada: Tab, bob: Tab) -> None:
    await write(ada, "name", "Ada")
    await remote.get("next").click()
    for place in (remote.page.locator("#stage"), ada.page, bob.page):
        await expect(place.get_by_alt_text("A red field")).to_have_js_property("naturalWidth", 80)
    await ada.option("0").click()
    await bob.option("1").click()
    await recorded(ada, "three")
    await recorded(bob, "four")

    await ada.get("new-address").click()
    await ada.get("bridge-address").press_sequentially("2 ! 2\n")  # elsewhere, 2 is a vote
    await expect(ada.get("find-result")).to_contain_text("not an address")
    await check_page(ada.page, "voting-no-bridge-phone")

    await step(remote, "Reveal")
    await expect(ada.get("verdict")).to_contain_text("Correct")
    await expect(bob.get("verdict")).to_contain_text("Wrong")
    await expect(bob.get("explanation").locator("msqrt")).to_be_visible()
    await step(remote, "Next")
    await expect(bob.get("poll-question").locator("strong")).to_have_text("ranking")
    for tab in (remote, ada):
        await expect(tab.get("poll-question").locator("msqrt")).to_be_visible()
    await bob.get("submit-vote").click()
    await recorded(bob, "Io")
    await step(remote, "Reveal", "Next")
    await write(bob, "text-answer", "Why?")
    await recorded(bob, "Why?")
    for number in range(4):  # more than a phone is sent unasked
        await write(ada, "text-answer", f"{number}{'問' * 199}")
        await expect(ada.get("text-answer")).to_have_value("")
    await bob.get("more-answers").click()
    await expect(bob.get("upvote")).to_have_count(5)
    await step(remote, "Reveal", "Next")
    await expect(ada.get("final-score")).to_contain_text("1,000 points")

    await save_quiz_question(remote, "And 1 + 2?")
    await remote.evaluate(CATCH_DOWNLOAD)
    await remote.get("export-xlsx").click()
    await remote.until("globalThis.saved?.endsWith('.xlsx')")
    await remote.get("end-class").click()
    await remote.get("confirm-delete").click()
    await expect(remote.get("archive")).to_have_text("Archive (1)")
