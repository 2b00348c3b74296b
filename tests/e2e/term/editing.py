"""The teacher tries the sample lesson on a new laptop, and writes a lesson in the form."""

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_stage import (
    write,
)
from tests.e2e.uploads import make_upload
from tests.examples.term.packing import PNG

chapter = Chapter()


@chapter.add_step
async def try_the_sample(school):
    get = school.get
    await school.press_label("Write or import your own")
    await expect(get("to-edit")).to_have_attribute("aria-current", "page")
    await school.press("to-start")
    await school.press_label("Try the sample lesson")
    await expect(get("edit-poll")).to_have_count(6)
    await expect(get("today-lesson")).to_be_focused()


@chapter.add_step
async def write_a_question(school):
    get = school.get
    await school.press("to-edit")
    await school.unfold("manage")
    await school.press("new-lesson")
    await expect(get("lesson-title")).to_have_value("")
    await expect(get("new-lesson")).to_be_enabled()
    await write(school.page, "lesson-title", "Ice")
    await expect(get("lessons").locator(":checked")).to_have_text("Ice")
    await get("new-question").fill("Ice floats.")
    await school.press_label("True / False")
    await get("new-right").first.check()
    await get("picture").set_input_files(make_upload("ice.png", PNG))
    await school.press_label("Remove the picture")
    await school.press("save-poll")
    await expect(get("edit-poll")).to_have_text(["Ice floats."])
    assert b"## Ice floats.\n- [x] True\n- False" in await school.save("export-lesson")


@chapter.add_step
async def return_to_a_draft(school):
    get = school.get
    question = get("new-question")
    await question.fill("Is steam wet?")
    for away, back in (("discard-draft", "restore-draft"), ("add-question", "draft")):
        await school.press(away)
        await expect(question).to_have_value("")
        await school.press(back)
        await expect(question).to_have_value("Is steam wet?")
    await school.press_label("Yes / No", school.page.locator("#composer"))
    await school.press("create-poll")
    await expect(get("poll-question")).to_have_text("Is steam wet?")
    await school.join(ballots={await school.read("c.state.current"): "0"})
    await expect(get("tally").first).to_have_attribute("data-votes", "1")


@chapter.add_step
async def move_and_delete_questions(school):
    get = school.get
    listed = get("edit-poll")
    await school.press("to-edit")
    await get("down-poll").first.click()
    await expect(listed).to_have_text(["Ice floats.", "Is steam wet?"])
    await get("up-poll").last.click()
    await expect(listed).to_have_text(["Is steam wet?", "Ice floats."])
    await get("delete-poll").last.click()
    await school.confirm()
    await expect(listed).to_have_text(["Is steam wet?"])
    await school.press("undo-delete")
    await expect(listed).to_have_text(["Is steam wet?", "Ice floats."])


@chapter.add_step
async def duplicate_a_question(school):
    get = school.get
    listed = get("edit-poll")
    await get("up-poll").last.click()
    await expect(listed).to_have_text(["Ice floats.", "Is steam wet?"])
    await listed.first.click()
    await school.press_label("Duplicate")
    await expect(get("new-question")).to_be_focused()
    await get("new-question").fill("Wood floats.")
    await school.press("save-poll")
    await expect(listed).to_have_text(["Ice floats.", "Wood floats.", "Is steam wet?"])
    saved = await school.save("export-lesson")
    assert all(b"## %s floats.\n- [x] True" % one in saved for one in (b"Ice", b"Wood"))
    # With equal commitments, the first reveal would give the second key away.
    ice, wood, _ = await school.read(
        "c.state.lessons[c.state.lesson]._order.map(id => c.state._questions[id].commitment)"
    )
    assert ice != wood


@chapter.add_step
async def look_at_another_lesson(school):
    get = school.get
    await get("lessons").select_option(label="Sample: the solar system")
    await expect(get("edit-poll")).to_have_count(6)
    await school.press_label("Ice", school.page.locator("#elsewhere"))
    await expect(get("edit-poll")).to_have_count(3)


async def list_strictness(school, lesson, count):
    order = f"c.state.lessons.{lesson}._order"
    await school.wait_for(f"{order}.length === {count}")
    return await school.read(f"{order}.map(id => !!c.state._questions[id].strict)")


@chapter.add_step
async def write_questions_that_give_their_answers_away(school):
    get, lesson = school.get, await school.begin_lesson("Copying")
    question, strict, note = get("new-question"), get("new-strict"), get("giveaway")
    await school.press("to-edit")
    await school.page.locator('[data-testid="kind"][data-kind="short"]').check()
    await get("new-accepted").first.fill("Mütter")
    await question.fill("What is the plural of Mutter?")
    await expect(strict).to_be_checked()
    await expect(note).to_contain_text("from the question would count, so capitals and accents")
    await school.check_access("giveaway")
    # A draft stores her choice, and not the default.
    await school.reload()
    await question.fill("What are mothers in German?")
    await expect(strict).not_to_be_checked()
    await expect(note).to_be_empty()
    await question.fill("Give the plural of Mutter.")
    await strict.uncheck()
    await school.reload()
    await expect(note).to_contain_text("unless you tick this box")
    await school.press("save-poll")

    await get("edit-poll").click()
    await expect(question).to_have_value("Give the plural of Mutter.")
    await question.fill("And the plural of Mutter?")
    await expect(note).to_contain_text("unless you tick this box")
    await school.press("save-poll")
    await expect(get("edit-poll")).to_have_text(["And the plural of Mutter?"])
    await get("edit-poll").click()
    await school.press_label("Duplicate")
    await expect(strict).to_be_checked()
    await school.press("save-poll")
    await expect(get("edit-poll")).to_have_count(2)
    await get("edit-poll").last.click()
    await expect(strict).to_be_checked()
    await school.press_label("Duplicate")
    await question.fill("What are mothers in German?")
    await expect(strict).not_to_be_checked()
    await school.press("save-poll")

    await expect(question).to_have_value("")
    await school.page.locator('[data-testid="kind"][data-kind="number"]').check()
    await question.fill("What is 84 ÷ 7?")
    await get("new-number").fill("12")
    await expect(note).to_contain_text("84/7")
    await expect(get("preview").get_by_text("The form of the number counts")).to_be_visible()
    await school.check_access("giveaway-number")
    await school.press("save-poll")
    assert await list_strictness(school, lesson, 4) == [False, True, False, True]


@chapter.add_step
async def import_questions_that_give_their_answers_away(school):
    await school.unfold("manage")
    handles = {"md": "export-lesson", "gift": "export-gift", "csv": "export-questions-csv"}
    files = {f"own.{end}": (await school.save(one)).decode() for end, one in handles.items()}
    files["typed.txt"] = (
        "1. Is it Rome or Paris?\nAnswer: Paris\n\n2. Add the accent: cafe\nAnswer: café\n\n"
        "3. Which metal is in a tin can?\nAnswer: Tin\n\n"
        "4. Write 3/8 as a decimal.\nAnswer: 0.375\n"
    )
    for name, text in files.items():
        before = await school.get("lessons").input_value()
        await school.import_file(name, text)
        await expect(school.get("lessons")).not_to_have_value(before)
        lesson = await school.get("lessons").input_value()
        assert await list_strictness(school, lesson, 4) == [False, True, False, True], name
        await school.page.locator("#notice-close").click()
