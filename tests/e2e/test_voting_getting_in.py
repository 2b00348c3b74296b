"""A class with a list gets in: on new phones, and on a shared tablet."""

import asyncio

from playwright.async_api import expect

from tests.e2e.accessibility import check_page
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.test_voting_stage import SHORT_PHONE, option, write
from tests.e2e.test_voting_term import answer, is_called, open_term

__all__ = ["shared_chromium"]

pytestmark = ON_SHARED_LOOP

LESSON = b"""# Forces

## What was hard today?
marking: weight=0

## Which is the unit of force?
- Joule
- [x] Newton
"""
JOULE, NEWTON = "01"
LISTED = ["José Álvarez", "Ben Müller", "Mia Chen", "Mia Novák", "مريم حسن"]
JOSE, BEN, CHEN, MIA, MARYAM = LISTED
ALL_TEXT = """() => [document.body.textContent, JSON.stringify(localStorage),
    ...[...document.querySelectorAll("input")].map(input => input.value)].join()"""


async def test_a_class_gets_in(shared_chromium, tmp_path):
    async with open_term(shared_chromium, tmp_path / "data") as term:
        await teach_first_week(term)
        await term.start("9a")
        tablet = await hand_over_tablet(term)
        await join_on_new_phones(term, tablet)
        await settle_doubts(term)
        await require_codes(term)


async def teach_first_week(term):
    await term.next_week()
    file = {"name": "forces.md", "mimeType": "text/markdown", "buffer": LESSON}
    await term.get("import").set_input_files(file)
    await expect(term.get("select-poll")).to_have_count(2)
    await term.teacher.locator("#notice-close").click()
    await term.press("view-students", "new-class")
    await write(term.teacher, "class-name", "9a")
    await term.press("add-students")
    await term.get("pasted-names").fill("\n".join(LISTED))
    await term.press("confirm-delete")
    await expect(term.get("student")).to_have_count(len(LISTED))
    await term.start("9a")
    await term.press("view-students", "show-codes")
    code = await term.get("student").filter(has_text=CHEN).locator("code").inner_text()
    for who, typed, name in (
        ("tablet", BEN, BEN),
        ("jose", JOSE, JOSE),
        ("chen", code, CHEN),
        ("chen's laptop", code, CHEN),
    ):
        phone = await term.scan(who, typing=typed)
        await is_called(phone, name)
        await phone.close()


async def hand_over_tablet(term):
    """Maryam gets the tablet that Ben had, while an anonymous question is open."""
    await term.step("Start voting")
    held = asyncio.Event()

    async def hold_back(route):
        await held.wait()
        await route.continue_()

    await term.devices["tablet"].route("**/lib/name.js*", hold_back)
    tablet = await term.scan("tablet")
    get = tablet.get_by_test_id
    await get("text-answer").fill("A draft of Ben's")
    early = "getComputedStyle(document.querySelector('#who'), '::before').content"
    assert await tablet.evaluate(early) == f'"{BEN}"'
    held.set()
    await is_called(tablet, BEN)
    await expect(get("anonymous")).to_be_visible()
    await check_page(tablet, "in-tablet", SHORT_PHONE)
    await get("not-me").click()
    await expect(get("text-answer")).to_have_value("")
    await expect(get("my-name")).to_have_count(0)
    assert "Ben" not in await tablet.evaluate(ALL_TEXT)
    await write(tablet, "text-answer", "Vectors")
    await expect(get("my-vote")).to_contain_text("Vectors")
    await expect(get("name")).to_have_value("")
    return tablet


async def join_on_new_phones(term, tablet):
    """On new phones nobody types a name as the list has it. Mia Chen has two known devices."""
    await term.step("Reveal")
    await term.step("Next")
    await expect(tablet.get_by_test_id("name")).to_be_visible()
    place = await option(tablet, NEWTON).bounding_box()
    await answer((tablet, NEWTON))
    await expect(tablet.get_by_test_id("no-name")).to_be_visible()
    assert await option(tablet, NEWTON).bounding_box() == place
    await expect(tablet.get_by_test_id("name")).to_have_value("")
    await check_page(tablet, "in-nameless", SHORT_PHONE)
    await write(tablet, "name", "حسن مريم")
    await is_called(tablet, MARYAM)
    await expect(tablet.get_by_test_id("anonymous")).to_be_hidden()

    jose = await term.scan("new jose", typing="alvarez jose")
    await term.press("allow-claim")
    await is_called(jose, JOSE)
    ben = await term.scan("new ben", typing="Ben Muller")
    await is_called(ben, BEN)
    mia = await term.scan("new mia", typing="Mia")
    await expect(mia.get_by_test_id("offered-name")).to_have_count(2)
    await check_page(mia, "in-offers", SHORT_PHONE)
    await mia.get_by_test_id("offered-name").filter(has_text=MIA).click()
    await is_called(mia, MIA)
    guest = await term.scan("guest", typing="Mhmd23")
    await guest.get_by_test_id("not-a-code").click()
    await is_called(guest, "Mhmd23")
    await expect(guest.get_by_test_id("not-listed")).to_be_visible()
    await check_page(guest, "in-not-listed", SHORT_PHONE)
    await answer((jose, NEWTON), (ben, JOULE), (mia, NEWTON))

    await is_called(await term.scan("chen's laptop"), CHEN)
    old = await term.scan("chen")
    await expect(old.get_by_test_id("elsewhere")).to_be_visible()
    await expect(old.get_by_test_id("taken-for")).to_have_text(CHEN)
    await expect(old.get_by_test_id("not-me")).to_be_visible()
    await check_page(old, "in-elsewhere", SHORT_PHONE)
    await old.get_by_test_id("continue-here").click()
    await is_called(old, CHEN)

    await term.step("Reveal")
    await expect(term.get("claim")).to_have_count(0)
    await term.press("view-results")
    table = (await term.save("export-students")).decode("utf-8-sig")
    for name, points in ((JOSE, 1000), (BEN, 0), (MIA, 1000), (MARYAM, 1000)):
        assert table.count(f"{name},") == table.count(f"{name},{points},") == 1


async def settle_doubts(term):
    """Ben goes on with his code. Mia Chen's phone was recognised, and has answered nothing."""
    await term.press("view-students", "show-codes")
    code = await term.get("student").filter(has_text=BEN).locator("code").inner_text()
    await is_called(borrowed := await term.scan("borrowed", typing=code), BEN)
    await expect(borrowed.get_by_test_id("my-vote")).to_be_hidden()
    await term.press("end-class")
    dialog = term.teacher.locator("dialog[open]")
    await expect(dialog.get_by_test_id("doubted")).to_contain_text(BEN)
    await expect(dialog.get_by_test_id("silent")).to_contain_text(CHEN)
    await term.look("end-doubts")
    await dialog.get_by_test_id("doubted").get_by_test_id("this-is").click()
    await expect(dialog.get_by_test_id("doubted")).to_have_count(0)
    await dialog.get_by_test_id("count-absent").click()
    await expect(dialog.get_by_test_id("silent")).to_have_count(0)
    await term.teacher.keyboard.press("Escape")


async def require_codes(term):
    """The renamed class gets slips. Ben has his, and Mia asks the teacher."""
    await term.press("view-students", "rename-class")
    await write(term.teacher, "class-name", "10a")
    await expect(term.get("classes").locator("option")).to_have_text(["10a"])
    await expect(term.get("student")).to_have_count(len(LISTED) + 1)
    await expect(term.get("student").first.get_by_test_id("unlisted")).to_be_visible()
    await term.press("require-codes")
    await expect(term.get("require-codes")).to_be_checked()
    await term.look("codes-required")
    await term.teacher.evaluate("() => { print = () => {}; }")
    await term.press("print-slips")
    slips = term.get("slip")
    await expect(slips).to_have_count(len(LISTED) + 1)
    await expect(slips.first).to_be_hidden()
    await term.teacher.emulate_media(media="print")
    await expect(slips.first).to_be_visible()
    await expect(term.get("student").first).to_be_hidden()
    code = await slips.filter(has_text=BEN).locator("code").inner_text()
    await term.teacher.emulate_media(media="screen")

    for page in [page for device in term.devices.values() for page in device.pages]:
        if page is not term.teacher:
            await page.close()
    await term.start("10a")
    ben, mia = await term.scan("new ben"), await term.scan("new mia")
    await expect(ben.get_by_text("Your personal code", exact=True)).to_be_visible()
    await write(ben, "name", BEN)
    await expect(ben.get_by_text("This class needs your personal code")).to_be_visible()
    await check_page(ben, "in-code-required", SHORT_PHONE)
    await write(ben, "name", code)
    await is_called(ben, BEN)
    await mia.get_by_test_id("no-code").click()
    await write(mia, "name", MIA.lower())
    await term.press("allow-claim")
    await is_called(mia, MIA)
