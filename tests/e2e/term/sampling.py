"""An import ends with samples. tests/examples/term/test_samples.py tests the corrections."""

from playwright.async_api import expect

from tests.e2e.accessibility import PHONE
from tests.e2e.term.importing import LESSONS
from tests.e2e.term.steps import Chapter
from tests.e2e.uploads import make_upload

SUMS = "".join(f"## What is {one} + 1?\n- [x] {one + 1}\n- [ ] 0\n- [ ] -1\n\n" for one in range(3))
SHAPES = f"""# Shapes

{SUMS}## Which animal is $x^2$?
![A dog](dog.png)
- [ ] Cat
- [x] Dog
Explanation: Cats miaow.
"""
JOINED = """1. Who lays eggs?
Think of the hive.
a) The queen
b) A drone

2. Who stings?
Think of the sting.
a) A drone
b) A worker

3. How many legs has a bee?
a) four
b) six
   or so
c) eight

Answers
1. A 2. B 3. B
"""
TOLD = "".join(f"{n}. {n} + 1?\nIt is {n + 1}.\nA) 2\nB) 3\nAnswer: {n + 1}\n\n" for n in (1, 2))
ORDER = "# Sky\n\nPage 2\n## Sort from the Sun:\nkind: ordering\n- Venus\n- Earth\n- Mars\n"
BRACKETS = "1. The word [bee] has three letters.\n2. The word [hive] has four letters.\n"
PLURALS = "1. What is the plural of Mutter?\nAnswer: Mütter\n\n2. Who stings?\nAnswer: bees\n"

chapter = Chapter()


@chapter.add_step
async def look_at_a_clean_file(school):
    get = school.get
    dog = make_upload("dog.png", (LESSONS / "dog.png").read_bytes())
    await get("import").set_input_files([dog, make_upload("shapes.md", SHAPES.encode())])
    await expect(get("shape-count")).to_have_text(
        ["The only one like this", "3 questions like this"]
    )
    await expect(get("notice")).to_contain_text("compare each sample")
    rare = get("sample").first
    await expect(rare.get_by_test_id("sample-source")).to_contain_text("- [x] Dog")
    await expect(rare.locator("math")).to_be_visible()
    await expect(rare.get_by_alt_text("A dog")).to_have_js_property("complete", True)
    await expect(rare.locator("[data-right]")).to_have_text("✓Dog")
    await expect(rare.get_by_test_id("sample-result")).to_contain_text("Cats miaow.")
    await expect(get("block")).to_have_count(0)
    await school.check_access("samples", always=True)
    await school.check_access("samples-phone", PHONE)


@chapter.add_step
async def see_all_of_a_shape(school):
    get = school.get
    await get("shape-show").last.click()
    await expect(get("block")).to_have_count(3)
    await expect(get("sample")).to_have_count(0)
    await get("block").first.get_by_label("-1").click()
    await school.press("all-lines")
    await expect(get("sample").locator("[data-right]")).to_have_text(["✓Dog", "✓-1"])


@chapter.add_step
async def leave_out_a_shape(school):
    get = school.get
    await get("shape-leave-out").first.click()
    await expect(get("shape-edit")).to_contain_text("Questions left out: 1.")
    await expect(get("edit-poll")).to_have_count(3)
    await school.press("shape-undo")
    await expect(get("sample").get_by_alt_text("A dog")).to_be_visible()

    poll_id = await school.read(f"c.state.lessons.{await get('lessons').input_value()}._order[1]")
    await school.do("open_poll", poll_id=poll_id)
    await school.join(ballots={poll_id: "0"})
    await expect(get("edit-poll")).to_have_count(4)
    await school.wait_for(f"c.state.polls.{poll_id}?.voters")
    await get("shape-leave-out").last.click()
    await expect(school.dialog).to_contain_text("This deletes 1 vote")
    await school.close_dialog()
    await expect(get("edit-poll")).to_have_count(4)
    await get("shape-leave-out").last.click()
    await school.confirm()
    await expect(get("edit-poll")).to_have_count(1)


@chapter.add_step
async def correct_shapes(school):
    get = school.get
    await school.import_file("joined.txt", JOINED)
    await expect(get("shape-count")).to_have_text(
        ["The only one like this", "2 questions like this"]
    )
    await expect(get("notice").get_by_text("1. A 2. B 3. B")).to_have_count(2)
    await school.press("shape-cut-options")
    await expect(get("shape-edit")).to_contain_text("Moved to the explanation: or so")
    await school.press("shape-last-line")
    await expect(get("shape-result")).to_have_text(
        ["Think of the hive.Taken out: Who lays eggs?", "Think of the sting.Taken out: Who stings?"]
    )
    await school.check_access("shape-edit")
    await school.press("shape-undo", "shape-first-line")
    await expect(get("edit-poll")).to_have_text(
        ["Who lays eggs?", "Who stings?", "How many legs has a bee?"]
    )
    await get("shape-written").last.click()
    await expect(get("sample-result").last).to_contain_text("Who lays eggs? a) The queen b) A")
    await expect(get("sample-result").last).to_contain_text("Explanation: a) The queen")


@chapter.add_step
async def undo_a_cut_during_its_vote(school):
    get = school.get
    await school.import_file("live.txt", TOLD.replace("+ 1?", "plus 1?"))
    await school.press("shape-first-line")
    await expect(get("shape-result")).to_have_count(2)
    poll_id = await school.read(f"c.state.lessons.{await get('lessons').input_value()}._order[0]")
    await school.do("open_poll", poll_id=poll_id)
    await school.wait_for(f"c.state.current === '{poll_id}'")
    await school.press("shape-undo")
    await expect(school.dialog).to_contain_text("The class sees this right now.")
    await school.close_dialog()
    await expect(get("shape-result")).to_have_count(2)
    await school.press("shape-undo")
    await school.confirm()
    await expect(get("edit-poll").first).to_have_text("1 plus 1? …")


@chapter.add_step
async def edit_lines_after_a_cut(school):
    get = school.get
    await school.import_file("sums.txt", TOLD)
    await school.press("shape-first-line")
    await expect(get("shape-result")).to_have_count(2)
    await school.press("shape-show")
    for _ in range(2):
        await get("edit-lines").first.click()
        await school.press("read-again")
        await expect(get("lines")).to_have_count(0)
        await expect(get("block").first).to_contain_text("without your earlier correction")
        await expect(get("doubts")).to_contain_text("1")
        await school.press("confirm-flag")
        await expect(get("doubts")).to_have_text("Nothing is flagged")


@chapter.add_step
async def see_what_a_sample_has_lost_or_shows(school):
    get = school.get
    await school.import_file("order.txt", ORDER)
    await expect(get("sample-source").locator("p").first).to_have_text("Page 2Not used")
    await expect(get("unused-line")).to_have_count(1)
    await school.check_access("sample-unused")
    await school.press("shape-written")
    await expect(get("block").first).to_contain_text("may show the class its answer")
    await school.press("shape-undo")
    await expect(get("confirm-flag")).to_have_count(0)


@chapter.add_step
async def find_samples_and_flags_together(school):
    get = school.get
    rows = school.page.locator(".source-block")
    doubtful = "Who is {0}?\na) I\nb) You\nAnswer: Z\n\n"
    await school.import_file("one.txt", "1. " + doubtful.format(1))
    await expect(get("block").get_by_test_id("shape-count")).to_have_text("The only one like this")
    await expect(rows).to_have_count(1)

    texts = [*map(doubtful.format, range(5)), *["Why?\na) So\nb) No\nAnswer: B\n\n"] * 6]
    await school.import_file("five.txt", "".join(f"{at}. {one}" for at, one in enumerate(texts, 1)))
    await expect(get("block")).to_have_count(5)
    await expect(rows.first).to_have_attribute("data-testid", "sample")
    await school.press("review-flags")
    await expect(rows.first).to_have_attribute("data-testid", "block")
    await expect(get("shape-count")).to_have_text(
        ["5 questions like this", "6 questions like this"]
    )


@chapter.add_step
async def refuse_guessed_blanks(school):
    get = school.get
    await school.import_file("brackets.txt", BRACKETS)
    await school.press("refuse-blanks")
    await expect(get("edit-poll")).to_contain_text(["[bee]", "[hive]"])
    await expect(get("doubts")).to_have_text("Nothing is flagged")


@chapter.add_step
async def see_that_a_question_is_strict(school):
    get = school.get
    await school.import_file("plurals.txt", PLURALS)
    await expect(get("sample-result")).to_contain_text(
        ["It is marked strictly. “Mutter” from", "Who stings?"]
    )
    lesson = await get("lessons").input_value()
    await get("shape-show").first.click()
    await get("open-block").first.click()
    await get("new-strict").uncheck()
    await school.press("save-poll")
    is_strict = f"c.state._questions[c.state.lessons.{lesson}._order[0]].strict"
    await school.wait_for(f"!{is_strict}")
    # The empty form keeps the last kind, and later steps expect the usual one.
    await expect(get("new-question")).to_have_value("")
    await school.page.locator('[data-testid="kind"][data-kind="single"]').check()

    await school.import_file("plurals.txt", PLURALS.replace("Mütter", "Mütter\nExplanation: So."))
    await school.confirm("replace-lesson")
    await expect(get("notice")).to_contain_text("It has replaced")
    await expect(get("shape-count")).to_have_text(["2 questions like this"])
    await school.press("shape-show")
    await expect(get("result").first).to_contain_text("Explanation: So.")
    await expect(get("result").first).not_to_contain_text("strictly")


@chapter.add_step
async def start_a_class_during_an_import(school):
    get = school.get
    await school.clear_desk()
    async with school.hold_calls("Blob.prototype", "arrayBuffer", "this instanceof File"):
        await get("import").set_input_files(make_upload("late.md", b"# Late\n\n## Why?\n"))
        await school.press("to-start")
        await get("today-class").fill("7s")
        await school.press("start-now")
    await expect(get("run-name")).to_have_value("7s")
    await expect(get("notice")).to_contain_text("late.md")
    await school.wait_for("c.state.run._name === '7s'")
    assert await school.read("c.state.lessons[c.state.lesson]._title") == "Late"
    await expect(get("go-on")).to_be_visible()


@chapter.add_step
async def start_another_lesson_during_an_import(school):
    get = school.get
    await school.clear_desk()
    await get("today-lesson").select_option(label="Shapes")
    async with school.hold_calls("Blob.prototype", "arrayBuffer", "this instanceof File"):
        await get("import").set_input_files(make_upload("next.md", b"# Next\n\n## Why?\n"))
        await get("stop-import").wait_for()
        await school.press("to-start")
        await get("today-class").fill("7t")
        await school.press("start-now")
        await school.wait_for("c.state.run._name === '7t'")
    await expect(get("notice")).to_contain_text("next.md")
    assert await school.read("c.state.lessons[c.state.lesson]._title") == "Shapes"
    await expect(get("go-on")).to_be_visible()


@chapter.add_step
async def keep_the_lesson_that_was_chosen_during_an_import(school):
    get = school.get
    await school.clear_desk()
    async with school.hold_calls("Blob.prototype", "arrayBuffer", "this instanceof File"):
        await get("import").set_input_files(make_upload("last.md", b"# Last\n\n## Why?\n"))
        await school.press("to-start")
        chosen = await get("today-lesson").select_option(label="Shapes")
    await expect(get("notice")).to_contain_text("last.md")
    assert [await get("today-lesson").input_value()] == chosen
    await get("today-class").fill("7u")
    await school.press("start-now")
    await school.wait_for("c.state.run._name === '7u'")
    assert await school.read("c.state.lessons[c.state.lesson]._title") == "Shapes"
