"""Questions are imported and exported. static/test/questions tests the formats."""

from pathlib import Path

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter
from tests.e2e.uploads import make_upload

LESSONS = Path(__file__).parents[2] / "vectors" / "lessons"
MIXED = """# Pets
For Monday.

1. Which animal barks?
![A dog](Dog.PNG)
a) Cat
b) **Dog**
Explanation: cats miaow.

2. Which animal moos?
a) Cow
b) Hen
Answer: Z

3. Which is alone?
a) This
"""
DROP = """text => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], "Sums.txt"));
    const drop = new DragEvent("drop", { bubbles: true, cancelable: true, dataTransfer });
    document.getElementById("new-question").dispatchEvent(drop);
}"""
PICTURE = "Object.values(c.state._questions).find(one => one.question.includes('barks')).picture"
LOADED = "performance.getEntriesByType('resource').some(one => one.name.includes('questions'))"
LESSON_COUNT = "Object.keys(c.state.lessons).length"

chapter = Chapter()


@chapter.add_step
async def import_a_flawed_file(school):
    get = school.get
    notice = get("notice")
    await school.reload()  # the sample lesson has loaded the readers
    await school.press("to-edit")
    await school.unfold("manage")
    assert not await school.read(LOADED)
    await get("import").set_input_files(make_upload("quiz.md", b"SQLite format 3"))
    await expect(notice).to_contain_text("of the type SQLite")
    dog = make_upload("dog.png", (LESSONS / "dog.png").read_bytes())
    await get("import").set_input_files([dog, make_upload("pets.md", MIXED.encode())])
    await expect(notice).to_contain_text("pets.md (Markdown): 2 questions, 1 right answer")
    await expect(notice).to_contain_text("Line 13: The mark of the right answer was not understood")
    await expect(notice).to_contain_text("Line 15: Give at least two options.")
    await expect(get("flag").filter(visible=True)).to_have_count(2)
    await school.check_access("import", always=True)


@chapter.add_step
async def mend_it_in_the_form(school):
    get = school.get
    flags, picture = get("flag").filter(visible=True), await school.read(PICTURE)
    await get("mend").last.click()
    await expect(get("new-question")).to_have_value("Which animal moos?")
    await get("new-right").first.check()
    await get("new-left-out").check()
    await school.press("save-poll")
    await expect(flags).to_have_count(1)
    await expect(school.page.locator("#polls")).to_contain_text("not marked")
    await get("mend").first.click()
    await get("alt").fill("A dog, sitting")
    await get("new-weight").fill("2")
    await school.press("save-poll")
    await expect(flags).to_have_count(0)
    await expect(school.page.locator("#polls")).to_contain_text("\N{MULTIPLICATION SIGN}2")
    assert await school.read(PICTURE) == picture | {"alt": "A dog, sitting"}


@chapter.add_step
async def export_and_import_again(school):
    get = school.get
    before, files = await school.read(LESSON_COUNT), []
    for ending, handle in (("md", "lesson"), ("gift", "gift"), ("csv", "questions-csv")):
        async with school.page.expect_download() as download:
            files.append(make_upload(f"Pets.{ending}", await school.save(f"export-{handle}")))
        assert (await download.value).suggested_filename == f"Pets.{ending}"
    await get("import").set_input_files(files)
    for name in ("Markdown", "GIFT", "CSV"):
        await expect(get("notice")).to_contain_text(f"({name}): 2 questions, 2 right")
    await expect(get("lessons").locator("option")).to_have_count(before + 3)
    await expect(school.page.locator("#polls")).to_contain_text("not marked")
    await school.press("undo-import")
    await expect(get("lessons").locator("option")).to_have_count(before)


@chapter.add_step
async def cancel_an_import(school):
    get = school.get
    before = await school.read(LESSON_COUNT)
    async with school.hold_calls("Blob.prototype", "arrayBuffer", "this instanceof File"):
        await get("import").set_input_files(make_upload("why.md", b"## Why?\n"))
        await school.press("stop-import")
    await expect(get("notice")).to_contain_text("Questions not imported: 1.")
    assert await school.read(LESSON_COUNT) == before


@chapter.add_step
async def import_beside_an_open_question(school):
    get = school.get
    phone = await school.open_phone("Ada")
    await school.advance("Start voting")
    await expect(phone.get_by_alt_text("A dog")).to_be_visible()
    sums = "".join(f"{one} + 1?\nA. {one}\nB. {one + 1}\nANSWER: B\n" for one in range(220))
    await school.page.evaluate(DROP, sums)
    await expect(get("notice")).to_contain_text("220 right answers, in 5 lessons")
    await expect(get("edit-poll")).to_have_text([f"{one} + 1?" for one in range(50)])
    await get("warning").filter(has_text="50 of at most 50").get_by_role("button").click()
    await expect(get("warning").filter(has_text="50 of at most 50")).to_have_count(0)
    await get("import-text").fill("Why? {}")
    await school.press("import-pasted")
    await expect(get("notice")).to_contain_text("(GIFT): 1 question")
    await expect(phone.get_by_test_id("poll-question")).to_have_text("Which animal barks?")
    await expect(phone.get_by_test_id("option").first).to_be_enabled()
    assert not await phone.evaluate(LOADED)
