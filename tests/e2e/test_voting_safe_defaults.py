"""Forms and dialogs in which the next press loses nothing and surprises nobody."""

from __future__ import annotations

from playwright.async_api import expect

from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.term.school import School, school
from tests.examples.term.gradebooks import Gradebook

__all__ = ["school", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

LESSON = "# {}\n\n## Which is a wave?\n- Sand\n- [x] Sound\n"
SOUND = "1"
ACCOUNTS = {name: {"email": f"{name.lower()}@s.example"} for name in ("Ada", "Ben")}


async def test_a_hasty_teacher_does_no_harm(school: School) -> None:
    school.has_axe = True
    await teach_two_lessons(school)
    await save_for_moodle(school)
    await delete_a_student(school)
    await start_with_the_dialog(school)
    await tick_two_answers(school)
    await edit_an_anonymous_question(school)
    await school.check_errors()


async def teach_two_lessons(school: School) -> None:
    """Ben misses the second."""
    await school.create_class("9a", *ACCOUNTS)
    await school.press("add-students")
    lines = [f"{name};{ids['email']}" for name, ids in ACCOUNTS.items()]
    await school.get("pasted-names").fill("\n".join(["Name;Email", *lines]))
    await school.confirm()
    for title, came in {"Waves": ["Ada", "Ben"], "Sound": ["Ada"]}.items():
        (poll_id,) = await school.import_lesson(LESSON.format(title))
        await school.start_class("9a")
        await school.do("open_poll", poll_id=poll_id)
        for name in came:
            await school.join(name, {poll_id: SOUND})
        await school.press("to-start", "end-class")
        await expect(school.dialog).to_contain_text("go on with the lesson")
        await school.close_dialog()
        await school.end_class()


async def save_for_moodle(school: School) -> None:
    await school.show_class("view-term", "9a")
    await school.press("term-moodle", "confirm-delete")
    await expect(school.get("gradebook-all")).to_have_js_property(
        "validationMessage", "Tick the lessons that go into the gradebook."
    )
    await school.press("gradebook-all")
    await expect(school.dialog).to_contain_text("2 files")
    await school.check_access("gradebook-choices")
    await school.confirm()
    book = Gradebook("moodle", ACCOUNTS)
    book.marks["Sound"] = {"Ben": 70}
    await expect(school.get("gradebook-file")).to_have_count(2)
    for row in await school.dialog.locator("li").all():
        book.import_files([(await school.save("gradebook-file", row)).decode()])
    await school.check_access("gradebook-files")
    await school.close_dialog()
    assert book.marks == {"Waves": {"Ada": 100, "Ben": 100}, "Sound": {"Ada": 100, "Ben": 70}}

    await school.press("term-moodle")
    await school.get("gradebook-lesson").first.check()
    await school.press("gradebook-other", "gradebook-erase")
    await school.get("gradebook-maximum").clear()
    await school.get("gradebook-maximum").press_sequentially("7,5")
    await expect(school.get("gradebook-maximum")).to_have_value("7.5")
    await school.get("gradebook-maximum").fill("15")
    book.import_files([(await school.save("confirm-delete")).decode()])
    assert book.marks == {"Waves": {"Ada": 100, "Ben": 100}, "Sound": {"Ada": 15}}


async def delete_a_student(school: School) -> None:
    await school.press("archive")
    waves = school.get("archived-run").filter(has_text="Waves")
    await expect(waves).to_contain_text("2 students")
    await school.press("view-students")
    await school.press("delete-student", within=school.find_student("Ben"))
    await expect(school.get("restore-student")).to_be_visible()
    await school.press("archive")
    await expect(waves).to_contain_text("1 student ")


async def start_with_the_dialog(school: School) -> None:
    await school.press("to-start")
    await school.get("today-class").fill("9a")
    await school.press("start-class")
    await expect(school.get("choose-go-on")).to_be_checked()
    await school.confirm()
    await expect(school.get("goes-on")).to_be_visible()


async def edit_question(school: School, text: str) -> None:
    await school.get("edit-poll").filter(has_text=text).click()
    await expect(school.get("new-question")).to_have_value(text)


async def tick_two_answers(school: School) -> None:
    get, saved = school.get, "Object.values(c.state._questions).some(q => q.question === 'Even?')"
    await school.press("to-edit", "add-question")
    await get("new-question").fill("Even?")
    for at, text in enumerate("24"):
        await get("new-option").nth(at).fill(text)
        await get("new-right").nth(at).check()
    await school.press("save-poll")
    await expect(school.page.locator("#problem")).to_contain_text("only one answer")
    await school.check_access("two-ticks")
    await school.press("new-either")

    await get("new-right").nth(2).check()  # beside an option without a text
    await school.press("save-poll")
    await expect(get("new-option").nth(2)).to_be_focused()
    assert not await school.read(saved)
    await get("new-right").nth(2).uncheck()
    await school.press("save-poll")
    await school.wait_for(saved)
    await expect(get("new-question")).to_have_value("")
    await edit_question(school, "Even?")
    await expect(get("new-either")).to_be_checked()
    await school.press("discard-draft")


async def edit_an_anonymous_question(school: School) -> None:
    poll_id = await school.ask("text", "What was unclear?", weight=0)
    await school.join(None, {poll_id: "Echoes"})
    await school.press("to-edit")
    await edit_question(school, "What was unclear?")
    await school.get("new-left-out").uncheck()
    form = school.page.locator("#composer")
    await expect(form).to_contain_text("its answers stay anonymous")
    await expect(form).not_to_contain_text("has its student's name")
    await school.check_access("stays-anonymous")
