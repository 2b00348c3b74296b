"""The presenter's page on a laptop that has the state but not its files, as after a rescue."""

import io
import json
import shutil

import pytest
from PIL import Image
from playwright.async_api import expect

from ftweb.app.api.loader import load_app
from tests.e2e.classroom import VOTING
from tests.e2e.pdf import make_pdf
from tests.e2e.test_voting_stage import hall, named  # noqa: F401 - a fixture
from tests.e2e.uploads import make_upload

WEEKS = 12
"""Waiting for each file to stall would take longer than any expectation does."""
SAVED = """async count => {
    const connection = await (await import("/ftweb/client.js")).connect();
    await new Promise(resolve => connection.onState(({ _archive }) => {
        if (Object.values(_archive).filter(item => item.file).length === count) resolve();
    }));
}"""


async def prepare_term(hall):  # noqa: F811
    """A lesson with a slide, a picture and a handout, and some weeks of 9a in the archive."""
    page = await hall.open(presenter=True)
    get = page.get_by_test_id
    await get("import").set_input_files(make_upload("Optics.pdf", make_pdf(1)))
    await expect(get("slides-ready")).to_be_visible()
    Image.new("RGB", (80, 60), "red").save(picture := io.BytesIO(), "PNG")
    await get("new-question").fill("Which colour?")
    for at, option in enumerate(["Red", "Blue"]):
        await get("new-option").nth(at).fill(option)
    await get("picture").set_input_files(make_upload("red.png", picture.getvalue()))
    await get("save-poll").press("Enter")
    await expect(get("select-poll")).to_have_count(2)
    await get("add-handout").set_input_files(make_upload("Lenses.txt", b"Lenses"))
    await expect(get("handout")).to_have_count(1)
    lesson = await page.evaluate(
        "async () => (await (await import('/ftweb/client.js')).connect()).state.lesson"
    )
    for _ in range(WEEKS):
        await hall.do("start_run", lesson_id=lesson, name="9a")
        await hall.crowd([[named("TAVRIN Zoé")]])
    await hall.do("start_run", lesson_id=lesson, name="")
    await hall.do("require_codes", name="9a", on=True)
    await page.evaluate(SAVED, WEEKS)
    await page.context.close()


async def restart_without_files(hall, folder):  # noqa: F811
    await hall.bridge.stop()
    (hall.bridge.config.data_dir / "files").rename(folder)
    shutil.rmtree(hall.bridge.config.data_dir / "copies")  # they would bring the archive back
    await hall.bridge.start()
    await (await hall.bridge.tab(load_app(VOTING), hall.bridge.prover(presenter=True))).hosts()


async def upload_files(hall, page, folder):  # noqa: F811
    """Give the bridge its files, as any holder may."""
    headers = {"Authorization": f"Bearer {hall.bridge.config.identity.join_token}"}
    for path in (folder / "manifests").iterdir():
        address, text = f"{hall.bridge.origin}/ftweb/files/{path.stem}", path.read_text()
        assert (await page.request.put(address, data=text, headers=headers)).ok
        for at, chunk in enumerate(json.loads(text)["chunks"]):
            data = next(folder.rglob(chunk)).read_bytes()
            assert (await page.request.put(f"{address}/chunks/{at}", data=data, headers=headers)).ok


@pytest.mark.release(part="apps")
async def test_the_page_says_what_is_missing_and_recovers_by_itself(hall, tmp_path):  # noqa: F811
    await prepare_term(hall)
    await restart_without_files(hall, tmp_path / "lost")
    page = await hall.open(presenter=True)
    get = page.get_by_test_id
    await get("to-start").click()
    lacking = page.locator("#runs").get_by_test_id("missing-material")
    await expect(lacking.locator("li")).to_contain_text(["Optics", "Lenses.txt", "Picture"])
    await page.get_by_role("button", name="9a", exact=True).click()
    await get("start-now").click()
    await expect(get("admit-by-name")).to_be_visible()
    await get("admit-by-name").click()
    await expect(get("list-awaited")).to_contain_text("Students type their names")
    await hall.crowd([[named("Zoe Tavrin")]])

    await get("to-results").click()
    await expect(get("notice")).to_contain_text("missing or damaged")
    for tab in ("view-term", "view-students"):
        await get(tab).click()
        await expect(get("missing-lessons").locator("li")).to_have_count(WEEKS)
        await expect(get("term-table").or_(get("add-students"))).to_have_count(0)

    await get("to-edit").click()
    await get("select-poll").last.press("Enter")
    await expect(page.locator("#stage").get_by_test_id("missing-picture")).to_be_visible()
    await get("previous").press("Enter")
    await expect(get("slide-page")).to_contain_text("missing or damaged")
    async with page.context.expect_page() as opening:
        await get("small-window").click()
    small = (await opening.value).locator(".pdf-page")
    await expect(small).to_contain_text("missing or damaged")

    await upload_files(hall, page, tmp_path / "lost")
    for slide in (get("slide-page"), small):
        await expect(slide).to_have_attribute("data-drawn", "1")
    await expect(get("notice")).to_be_hidden()
    await expect(get("missing-material").or_(get("missing-picture"))).to_have_count(0)
    await expect(page.locator("#names")).to_contain_text("TAVRIN Zoé")
    await expect(get("use-list")).to_have_count(0)
