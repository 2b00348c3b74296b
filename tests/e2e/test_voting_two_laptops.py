"""Two separate installations exchange files, by the pages alone."""

import asyncio
import io

import pytest
import pytest_asyncio
from PIL import Image
from playwright.async_api import expect

from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.source import FOLDER_PREFIX
from tests.e2e.accessibility import PHONE, PROJECTOR, check_page
from tests.e2e.classroom import PATIENCE, until
from tests.e2e.pdf import make_pdf
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.test_voting_term import Term, answer, is_called, laptop, open_term
from tests.e2e.uploads import make_upload

__all__ = ["shared_chromium"]

pytestmark = ON_SHARED_LOOP

FORCES = b"# Forces\n\n## Which is the unit of force?\n- Joule\n- [x] Newton\n"
OPTICS = b"# Optics\n\n## Which lens spreads light?\n- [x] Concave\n- Convex\n"
PICTURED = FORCES.replace(b"force?\n", b"force?\n![A red spring](spring.png)\n")
HANDOUT = b"Read chapter 3."

DROP = """(element, files) => {
    const dataTransfer = new DataTransfer();
    for (const [name, bytes] of files)
        dataTransfer.items.add(new File([Uint8Array.from(bytes)], name));
    const options = { bubbles: true, cancelable: true, dataTransfer };
    element.dispatchEvent(new DragEvent("drop", options));
}"""


class Laptop(Term):
    """An installation with its presenter's page."""

    async def switch_on(self):
        await self.next_week()
        self.dialog = self.get("add-dialog")

    async def drop(self, target, *files):
        await target.evaluate(DROP, [(name, list(content)) for name, content in files])

    async def import_lesson(self, *files):
        await self.get("import").set_input_files(files)
        await expect(self.get("undo-import")).to_be_visible()
        await self.teacher.locator("#notice-close").click()

    async def teach(self, name, archived=1, **choices):
        await self.start(name)
        phones = [await self.scan(who, typing=who) for who in choices]
        for phone, who in zip(phones, choices, strict=True):
            await is_called(phone, who)
        await self.step("Start voting")
        await answer(*zip(phones, choices.values(), strict=True))
        await self.step("Reveal")
        await self.press("end-class", "confirm-delete")
        await expect(self.get("archive")).to_have_text(f"Archive ({archived})")

    async def save_term(self, name):
        await self.press("to-results", "view-term")
        await self.get("classes").select_option(name)
        return await self.save("term-csv")

    async def reach(self, step, *said):
        await expect(self.dialog).to_have_attribute("data-step", step)
        for text in said:
            await expect(self.get("add-said")).to_contain_text(text)

    async def leave(self):
        await self.press("leave-adding")
        await expect(self.dialog).to_have_count(0)

    async def add(self, said):
        await self.press("add-ticked")
        await self.reach("added", said)
        await self.leave()


@pytest_asyncio.fixture(loop_scope="session")
async def laptops(shared_chromium, tmp_path):
    async with (
        open_term(shared_chromium, tmp_path / "home", audits=True, kind=Laptop) as home,
        open_term(shared_chromium, tmp_path / "school", audits=True, kind=Laptop) as school,
    ):
        await asyncio.gather(home.switch_on(), school.switch_on())
        yield home, school


def list_open_backups(one):
    return list(one.bridge.config.data_dir.glob(f"{FOLDER_PREFIX}*"))


async def prepare_whole_lesson(home):
    Image.new("RGB", (40, 30), "red").save(picture := io.BytesIO(), "PNG")
    await home.import_lesson(
        make_upload("forces.md", PICTURED), make_upload("spring.png", picture.getvalue())
    )
    await home.get("material").locator("summary").click()
    await home.get("add-slides").set_input_files(make_upload("Springs.pdf", make_pdf(2)))
    await expect(home.get("slides-ready")).to_contain_text("2 slides")
    await home.get("add-handout").set_input_files(make_upload("Homework.txt", HANDOUT))
    await expect(home.get("handout")).to_have_count(1)
    await home.get("manage").locator("summary").click()
    return await home.save("save-lesson-file")


async def test_a_lesson_from_home_is_taught_at_school(laptops):
    home, school = laptops
    forces = ("Forces.ftweb-lesson", await prepare_whole_lesson(home))
    page = school.teacher.locator("#start")

    await school.drop(page, ("Forces.ftweb-lesson", forces[1][:-40]))
    await school.reach("refused", "Nothing was added")
    await school.drop(school.dialog, forces)
    await expect(school.get("select-poll")).to_have_count(3)
    await expect(school.dialog).to_have_count(0)
    await expect(school.get("to-edit")).to_have_attribute("aria-current", "page")
    await expect(school.get("lesson-title")).to_have_value("Forces")

    await school.start("9a")
    zoe = await school.scan("zoe", typing="Zoe")
    await is_called(zoe, "Zoe")
    await school.step("Start voting")
    await expect(zoe.get_by_alt_text("A red spring")).to_have_js_property("naturalWidth", 40)
    await answer((zoe, "1"))
    await school.step("Reveal")
    await expect(zoe.get_by_test_id("verdict")).to_contain_text("1,000 points")
    await school.step("Next")
    await expect(school.get("slide-page").get_by_role("img")).to_have_accessible_name("Topic 1")
    await zoe.get_by_test_id("handouts").locator("summary").click()
    async with zoe.expect_download() as coming:
        await zoe.get_by_test_id("handout").click()
    assert await asyncio.to_thread((await (await coming.value).path()).read_bytes) == HANDOUT

    # Several files, on the handouts: a lesson's right answers must not go to the class.
    await home.import_lesson(make_upload("optics.md", OPTICS))
    optics = await home.save("save-lesson-file")
    copies = [("Optics.ftweb-lesson", optics), ("Optics (1).ftweb-lesson", optics)]
    await school.drop(school.get("add-handout"), forces, *copies)
    await school.reach("choosing", "1 item is here already")
    await school.add("Added. Lessons: 1")
    await expect(school.get("lessons").locator("option", has_text="Optics")).to_have_count(1)
    await school.drop(school.get("add-handout"), ("Map.txt", b"North"))
    await expect(school.get("handout")).to_contain_text(["Homework.txt", "Map.txt"])
    await expect(school.get("handout")).to_have_count(2)


@pytest.mark.release(part="apps")
async def test_work_from_home_and_from_school_is_joined(laptops, tmp_path):
    home, school = laptops
    await school.import_lesson(make_upload("forces.md", FORCES))
    await school.teach("9a", Zoe="1", Ben="0")
    await home.import_lesson(make_upload("optics.md", OPTICS))
    await home.teach("9b", Yusuf="0")

    await add_backup(home, school)
    backup = await add_changed_list(home, school)

    async def has_closed_backups():
        return not list_open_backups(home)

    await until(has_closed_backups)
    await add_after_restore(home, backup, tmp_path / "school.zip")


@pytest.mark.release(part="apps")
async def test_a_key_from_home_reaches_the_class_that_came_after_the_backup(laptops):
    home, school = laptops
    await school.import_lesson(make_upload("forces.md", FORCES))
    await school.teach("9a", Zoe="0")
    await home.drop(home.teacher.locator("#start"), ("school.zip", await school.save("backup")))
    await home.add("Added. Lessons: 1 · Classes: 1 · Results: 1")
    await school.press("to-start")
    await school.teach("9b", archived=2, Yusuf="0")
    await school.press("to-edit")
    await school.get("manage").locator("summary").click()
    await school.get("lesson-title").fill("Forces I")
    await school.get("lesson-title").press("Enter")

    await home.press("to-results", "archive")
    await home.press("archive-view", "correct")
    await home.get("correct-right").nth(0).check()
    await home.get("correct-right").nth(1).uncheck()
    await expect(home.get("correct-also")).to_be_checked()
    await home.press("confirm-delete")
    await expect(home.get("correct-also")).to_have_count(0)
    await home.teacher.keyboard.press("Escape")

    await school.drop(school.teacher.locator("body"), ("home.zip", await home.save("backup")))
    await school.reach("choosing")
    rows = ["Its changes join yours", "Changed there", "Question 1 · This class is marked again"]
    await expect(school.get("offer")).to_contain_text(rows)
    await check_page(school.teacher, "adding-correction-phone", PHONE)
    await check_page(school.teacher, "adding-correction", PROJECTOR)
    await school.add("Added. Lessons: 1 · Results: 1 · Corrections: 1")
    assert b"Yusuf,1,1,1,1,100" in await school.save_term("9b")
    await expect(school.get("lessons").locator("option", has_text="Forces")).to_have_count(1)


async def add_backup(home, school):
    backup = ("school.zip", await school.save("backup"))
    await home.press("to-present")
    await home.drop(home.teacher.locator("#present"), backup)
    await home.reach("choosing")
    await expect(home.get("offer")).to_contain_text(["Forces", "its list", "2 students"])
    assert list_open_backups(home)
    await check_page(home.teacher, "adding-phone", PHONE)
    await check_page(home.teacher, "adding", PROJECTOR)
    lessons, results = (home.get("tick-group").nth(at) for at in range(2))
    await lessons.uncheck()
    await results.uncheck()
    await expect(home.get("add-ticked")).to_be_disabled()
    await results.press("Space")
    await home.add("Added. Classes: 1 · Results: 1")
    term = await school.save_term("9a")
    assert b"Zoe" in term
    assert await home.save_term("9a") == term
    await expect(home.get("lessons").locator("option", has_text="Forces")).to_have_count(0)

    async with home.teacher.expect_file_chooser() as choosing:
        await home.press("add-from-laptop")
    await (await choosing.value).set_files(make_upload(*backup))
    await home.reach("choosing", "2 items are here already")
    await cancel_adding(home)
    await home.drop(home.dialog, backup)
    await home.add("Added. Lessons: 1")

    await home.drop(home.teacher.locator("#results"), backup)
    await home.reach("choosing", "nothing new", "3 items are here already")
    await home.drop(home.dialog, ("ftweb backup.zip", backup[1][:-100]))
    await home.reach("refused", "damaged")
    await home.teacher.keyboard.press("Escape")
    await expect(home.dialog).to_have_count(0)


async def cancel_adding(home):
    """Press Cancel while the page waits for the laptop to open a right answer."""
    held = asyncio.Queue()
    await home.teacher.route("**/backups/unseal?*", lambda one: held.put_nowait(one), times=1)
    await home.press("add-ticked")
    route = await asyncio.wait_for(held.get(), PATIENCE)
    await home.reach("adding")
    await home.press("leave-adding")
    await home.reach("stopped", "Drop the file on the page again")
    await route.abort()


async def add_changed_list(home, school):
    await school.press("view-students", "add-students")
    await school.get("pasted-names").fill("Cleo")
    await school.press("confirm-delete")
    await expect(school.get("student")).to_have_count(3)
    backup = await school.save("backup")
    await home.get("import").set_input_files(make_upload("school.zip", backup))
    await expect(home.get("list-changes")).to_contain_text("New students: 1")
    assert "Cleo" not in await home.teacher.content()
    await home.press("list-changes")
    await expect(home.dialog).to_contain_text("New students: \u2068Cleo")
    await home.add("Added. Classes: 1")
    return backup


async def add_after_restore(home, backup, path):
    """The school's backup replaces the data at home, whose own class is then added again."""
    term = await home.save_term("9b")
    await home.bridge.stop()
    await asyncio.to_thread(path.write_bytes, backup)
    config = home.bridge.config
    await asyncio.to_thread(restore, path, config.data_dir)
    home.bridge = laptop(config.data_dir)
    await home.switch_on()
    await expect(home.get("archive")).to_have_text("Archive (1)")

    notice = home.get("set-aside-notice")
    await expect(notice).to_contain_text("Work was set aside")
    await check_page(home.teacher, "set-aside", PROJECTOR)
    await home.press("to-present")
    await expect(notice).to_have_count(0)
    await home.press("to-start", "see-set-aside")
    await home.add("Added. Lessons: 1 · Classes: 1 · Results: 1")
    assert await home.save_term("9b") == term
    await home.teacher.reload()
    await expect(home.get("set-aside")).to_be_visible()
    await check_page(home.teacher, "set-aside-listed", {"width": 1280, "height": 720})
    await home.press("set-aside")
    await home.reach("choosing", "nothing new")
    await expect(notice).to_have_count(0)
