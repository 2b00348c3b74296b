"""A class's list is made, corrected, printed and deleted."""

import re

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter
from tests.e2e.uploads import make_upload

LONG = [
    "Sabine Leutheusser-Schnarrenberger",
    "Tom Featherstonehaugh-Cholmondeley",
    "Uma Wolfeschlegelsteinhausenberger",
]

chapter = Chapter()


async def expect_students(school, *names):
    await expect(school.get("student").locator("b")).to_have_text(names)


@chapter.add_step
async def shorten_long_names(school):
    get = school.get
    await school.create_class("6a", "Eva Roth")
    await school.press("add-students")
    await get("pasted-names").fill("No;Name;;No;Name\n1;Al Bo;;3;Ed Fox\n2;Cy Do;;4;Gil Ho")
    await expect(get("found-name")).to_have_count(4)
    await get("found-name").nth(2).fill("Edda Fox")
    await expect(get("found-name").first).to_have_value("Al Bo")
    await get("names-blocks").uncheck()
    await expect(get("found-name")).to_have_count(2)
    await get("pasted-names").fill("\n".join(["Name", *LONG]))
    await expect(get("found-name")).to_have_count(3)
    await school.press_label("List these rows too")
    await school.dialog.get_by_label("Add: Name").uncheck()
    await get("shorten-name").first.click()
    await expect(get("found-name").nth(1)).to_have_value("Sabine L.")
    await school.press_label("Shorten all long names")
    await school.confirm()
    await expect_students(school, "Eva Roth", "Sabine L.", "Tom F.", "Uma W.")


@chapter.add_step
async def change_an_address(school):
    get = school.get
    for address in ("eva@s.example", "roth@s.example"):
        await school.press("add-students")
        await get("pasted-names").fill(f"Name\tEmail address\nEva Roth\t{address}")
        if address.startswith("roth"):
            await school.press("same-student")
        await expect(get("names-count")).to_have_text(
            "New names: 0 · already known: 1 · getting IDs: 1"
        )
        await school.confirm()
        # The list does not show addresses, so only loading it anew tells that it has this one.
        await school.press("archive", "view-students")
    await expect(get("student")).to_have_count(4)


@chapter.add_step
async def rename_merge_and_delete_students(school):
    get = school.get
    await school.press("rename-student", within=school.find_student("Tom F."))
    await get("student-name").fill("Tom")
    await school.confirm()
    await school.press("merge-student", within=school.find_student("Tom"))
    await get("merge-into").select_option(label="Uma W.")
    await school.confirm()
    await expect_students(school, "Eva Roth", "Sabine L.", "Uma W.")
    await school.press("undo-merge")
    await school.press("delete-student", within=school.find_student("Tom"))
    await expect(get("student").locator("s")).to_have_text(["Tom"])
    await school.press("restore-student")
    await expect_students(school, "Eva Roth", "Sabine L.", "Tom", "Uma W.")


@chapter.add_step
async def hand_out_codes(school):
    get = school.get
    codes = get("student-code")
    await school.press("require-codes")
    await expect(get("require-codes")).to_be_checked()
    await school.press("show-codes")
    await expect(codes).to_have_text([re.compile(r"\w{4}")] * 4)
    before = await codes.all_inner_texts()
    await school.confirm("renew-code", within=school.find_student("Eva Roth"))
    await expect(codes.first).not_to_have_text(before[0])
    before = [await codes.first.inner_text(), *before[1:]]
    await expect(codes).to_have_text(before)
    await school.confirm("renew-codes")
    await expect(codes.last).not_to_have_text(before[-1])
    after = await codes.all_inner_texts()
    assert not set(before) & set(after)
    (sheet,) = await school.save_sheets("export-codes")
    assert sheet[1:] == list(zip(["Eva Roth", "Sabine L.", "Tom", "Uma W."], after, strict=True))
    await school.page.evaluate("() => { print = () => { globalThis.hasPrinted = true; }; }")
    await school.press("print-slips")
    await school.wait_for("globalThis.hasPrinted")
    await expect(get("slip").locator("code")).to_have_text(after)


@chapter.add_step
async def sort_by_last_name(school):
    register = ["Sabine L.", "Eva Roth", "Tom", "Uma W."]
    switch = school.page.get_by_label("Sort by last name")
    await switch.click()
    await expect_students(school, *register)
    await school.reload()
    await school.show_class("view-students", "6a")
    await expect_students(school, *register)
    (sheet,) = await school.save_sheets("export-codes")
    assert [name for name, _ in sheet[1:]] == register
    await switch.click()
    await expect_students(school, *sorted(register))


@chapter.add_step
async def show_a_long_list(school):
    get = school.get
    pupils = "\n".join(f"Pupil {number}" for number in range(47))
    await school.press("add-students")
    await get("names-file").set_input_files(make_upload("6a.csv", pupils.encode()))
    await expect(get("names-count")).to_have_text("New names: 47")
    await school.confirm()
    await expect(get("student")).to_have_count(50)
    await school.page.get_by_text("Show more").click()
    await expect(get("student")).to_have_count(51)


@chapter.add_step
async def rename_and_delete_the_class(school):
    get = school.get
    await school.press("rename-class")
    await get("class-name").fill("6b")
    await school.confirm()
    await expect(get("classes")).to_have_value("6b")
    await expect(school.find_student("Eva Roth")).to_be_visible()
    await school.confirm("delete-class")
    await school.wait_for("!Object.values(c.state._classes).some(({ name }) => /^6/.test(name))")
