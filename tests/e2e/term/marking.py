"""The marks of 9a, from its first lesson to the gradebook, the term file and deleting for good."""

import io

import openpyxl
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR
from tests.e2e.pdf import make_pdf
from tests.e2e.term.school import CONNECTION
from tests.e2e.term.steps import Chapter
from tests.e2e.term.tally import LessonTally, TermTally
from tests.e2e.test_voting_stage import (
    send,
    vote,
)
from tests.e2e.uploads import make_upload
from tests.examples.term.gradebooks import import_into_canvas, import_into_moodle
from tests.examples.term.packing import encode, unpack

FORCES = """# Forces

## Wich is the unit of force?
- [x] Joule
- Newton

## Who found the law of the spring?
Answer: Hooke
"""
WAVES = """# Waves

## Which is a wave?
- Sand
- [x] Sound

## What is the unit of frequency?
Answer: Hertz

## Which question is never asked?
Answer: This
"""
JOULE, NEWTON = SAND, SOUND = "01"
ADA, BEN, CLEO, DAN, ZOE = "Ada", "Benedikt", "Cleopatra", "Dan", "muller zoe"
ACCOUNTS = {"Zoë Müller": {"sisId": "0017", "email": "zm@s.example"}}

OPEN_EVERYTHING = """async () => {
    const { download } = await import("/ftweb/files.js");
    const sealed = Object.values(c.state._classes).flatMap(({ edits }) => edits);
    for (const { file, about } of Object.values(c.state._archive)) {
        sealed.push(...about.amendments ?? [], ...Object.values(about.corrections ?? {}));
        if (file) sealed.push(await (await download(file).done).text());
    }
    return JSON.stringify([c.state, await Promise.all(sealed.map(one => c.open(one)))]);
}"""
"""Returns the state, with all lists, archived lessons and corrections unsealed."""

chapter = Chapter()


def build_filtered_list():
    book, saved = openpyxl.Workbook(), io.BytesIO()
    book.active.append(["First name", "Last name", "ID number", "Email address"])
    book.active.append(["Al", "Bo", "0027", "ab@s.example"])
    book.active.append(["Zoë", "Müller", "0017", "zm@s.example"])
    book.active.row_dimensions[2].hidden = True
    book.save(saved)
    return make_upload("9a.xlsx", saved.getvalue())


def find_cell(school, name, lesson):
    return school.get("term-table").locator("tbody tr", has_text=name).locator("td").nth(4 + lesson)


async def check_marks(school):
    """Compare the term's table and its CSV file with the tally, and return the file's rows."""
    tally = school.notes["tally"]
    totals = ["{}/{}".format(*tally.sum_marks(name)) for name in tally.students]
    await expect(school.get("term-table").locator("td:nth-of-type(2)")).to_have_text(totals)
    rows = await school.save_csv("term-csv")
    tally.check_table(rows)
    return rows


async def teach_lesson(school, polls, lesson):
    """Give 9a the lesson that is chosen, and return the id of its results."""
    school.notes["tally"].lessons.append(lesson)
    await school.start_class("9a")
    phones = {name: await school.join(name) for name in lesson.answers}
    await school.press("go-on")
    for at, poll_id in enumerate(polls):
        await school.advance("Next" if at else "Start voting")
        await school.wait_for(f"c.state.polls.{poll_id}?.status === 'open'")
        for name, choices in lesson.answers.items():
            if choices[at]:
                await send(phones[name], vote(poll_id, choices[at]))
        await school.advance("Reveal")
        await school.wait_for(f"c.state.polls.{poll_id}.right")
    return await school.end_class()


@chapter.add_step
async def teach_with_a_wrong_key(school):
    await school.create_class("9a", ADA, BEN, CLEO, DAN)
    school.notes["tally"] = TermTally(students=[ADA, BEN, CLEO, DAN, ZOE])
    answers = {
        ADA: [NEWTON, "Hooke"],
        BEN: [JOULE, "Quixote"],
        CLEO: [None, None],
        ZOE: [NEWTON, "Galileo"],
        None: [NEWTON, "Archimedes"],
    }
    lesson = LessonTally(key=[JOULE, "Hooke"], answers=answers)
    polls = await school.import_lesson(FORCES)
    school.notes["forces"] = await teach_lesson(school, polls, lesson)
    await school.show_class("view-term", "9a")
    await check_marks(school)


@chapter.add_step
async def enrol_a_newcomer(school):
    get = school.get
    await get("term-unlisted").get_by_role("button").click()
    await school.press("new-student", within=school.find_student(ZOE))
    await expect(get("unlisted")).to_have_count(0)
    await expect(get("student")).to_have_count(5)


@chapter.add_step
async def correct_the_key(school):
    get = school.get
    await school.press("view-results")
    await get("correct").first.click()
    await school.dialog.locator("[name=question]").fill("Which is the unit of force?")
    await get("correct-right").first.uncheck()
    await get("correct-right").last.check()
    await school.confirm()
    school.notes["tally"].lessons[0].key[0] = NEWTON
    await expect(get("results").locator("[data-right]").first).to_contain_text("Newton")
    await school.press("view-term")
    await check_marks(school)


@chapter.add_step
async def export_the_lesson(school):
    (lesson,) = school.notes["tally"].lessons
    points = {(name, 1000 * lesson.count_marks(name)) for name in lesson.answers if name}
    await school.press("archive")
    for place, row in (("export", None), ("archive", school.find_run(school.notes["forces"]))):
        sheets = await school.save_sheets(f"{place}-xlsx", row)
        files = [await school.save_csv(f"{place}-{kind}", row) for kind in ("csv", "students")]
        for questions, students in (sheets[:2], files):
            assert "Which is the unit of force?" in questions[1]
            assert [(one[5], int(one[6])) for one in questions[1:3]] == [
                ("Joule", 1),
                ("Newton", 3),
            ]
            assert {(one[0], int(one[1])) for one in students[1:]} >= points


@chapter.add_step
async def set_marks_by_keyboard(school):
    get = school.get
    (lesson,) = school.notes["tally"].lessons
    keys, ben = school.page.keyboard, find_cell(school, BEN, 0)
    await school.press("view-term")
    await get("term-table").locator("thead button").focus()
    for key in ("Tab", "ArrowDown", "Enter"):
        await keys.press(key)
    await expect(get("hand-marks")).to_be_focused()
    await keys.type("2,5\n")
    await expect(school.dialog).to_contain_text("2.5 is more than the possible 2")
    await school.confirm("bonus")
    lesson.by_hand[BEN] = 2.5
    await expect(ben).to_have_text("2.5/2 ✎")
    await expect(ben).to_be_focused()
    await check_marks(school)
    await ben.press("Space")
    await expect(get("cell-computed")).to_contain_text("0/2")
    await school.press("choose-phone")
    await expect(get("giving-warning")).to_contain_text("has answers already")
    await school.check_access("cell")
    await school.press("undo-correction")
    del lesson.by_hand[BEN]
    await expect(ben).to_have_text("0/2")


@chapter.add_step
async def give_answers_to_students(school):
    """The nameless phone is first taken for Dan's."""
    get = school.get
    (lesson,) = school.notes["tally"].lessons
    await get("term-nameless").get_by_role("button").click()
    await school.press("give-to")
    await get("give-student").select_option(label=DAN)
    await school.confirm()
    await expect(school.dialog).to_contain_text("All answers of this lesson belong")
    await school.close_dialog()
    await expect(find_cell(school, DAN, 0)).to_have_text("1/2 ✎")
    await expect(get("term-nameless")).to_have_count(0)
    await find_cell(school, DAN, 0).click()
    await school.press("give-away")
    await get("give-student").select_option(label=CLEO)
    await expect(get("cell-dialog")).to_have_count(0)
    await school.confirm()
    lesson.answers[CLEO] = lesson.answers.pop(None)
    await check_marks(school)


@chapter.add_step
async def excuse_students(school):
    get = school.get
    (lesson,) = school.notes["tally"].lessons
    await get("term-table").locator("thead button").click()
    await school.press_label("By student")
    await school.unfold("absent-students")
    for name, label in ((DAN, DAN), (BEN, f"Change…: {BEN}")):
        await school.press_label(label, school.dialog)
        await school.confirm("choose-excused")
        lesson.by_hand[name] = "excused"
        await expect(get("results").locator("tr", has_text=name)).to_contain_text("✎ excused")
    await school.close_dialog()
    await expect(find_cell(school, BEN, 0)).to_have_text("excused ✎")
    await school.check_access("corrected")
    notes = [row[-1].split(": ")[-1] for row in (await check_marks(school))[1:]]
    assert notes == ["", "excused", "given a phone's answers", "excused", ""]


@chapter.add_step
async def teach_a_second_lesson(school):
    answers = {ADA: [SAND, "Hertz"], BEN: [SOUND, "Furlong"], ZOE: [SOUND, "Hertz"]}
    polls = school.notes["polls"] = (await school.import_lesson(WAVES))[:2]
    lesson = LessonTally(key=[SOUND, "Hertz"], answers=answers)
    school.notes["waves"] = await teach_lesson(school, polls, lesson)
    await school.show_class("view-term", "9a")
    await check_marks(school)


@chapter.add_step
async def add_ids_from_a_filtered_list(school):
    get = school.get
    await school.press("view-students", "add-students")
    await get("names-file").set_input_files(build_filtered_list())
    await expect(get("names-count")).to_have_text(
        "New names: 0 · already known: 1 · getting IDs: 1"
    )
    await school.press("names-hidden")
    await expect(get("names-count")).to_contain_text("New names: 1")
    await school.check_access("gradebook-list")
    await school.confirm("names-hidden")


@chapter.add_step
async def save_for_gradebooks(school):
    get = school.get
    tally = school.notes["tally"]
    await school.press("view-term", "term-moodle")
    await expect(get("gradebook-missing").locator("li")).to_have_text([ADA, BEN, CLEO, DAN])
    await school.press("gradebook-all")
    await school.check_access("gradebook-moodle")
    _, marks = import_into_moodle((await school.save("confirm-delete")).decode(), ACCOUNTS)
    assert marks == {"Zoë Müller": [50 * one for one in tally.list_marks(ZOE)]}
    await expect(get("confirm-delete")).to_have_count(0)
    await school.press("term-canvas", "gradebook-all", "gradebook-zero")
    _, marks = import_into_canvas((await school.save("confirm-delete")).decode(), ACCOUNTS)
    words = {"absent": 0, "excused": "EX"}
    assert marks == {
        "Zoë Müller" if name == ZOE else f"?{name}": [
            words.get(one, one) for one in tally.list_marks(name)
        ]
        for name in tally.students
    }
    await expect(get("confirm-delete")).to_have_count(0)
    await school.confirm("term-canvas", "gradebook-all")  # each lesson lacks other students
    await school.save("gradebook-file", school.dialog.locator("li").first)
    await school.close_dialog()
    tally.check_table((await school.save_sheets("term-xlsx"))[0])


async def erase_student(school, name, *answers):
    """Press Delete for good, and check that only this student's name and answers have gone."""
    traces = [one.lower() for one in (name, *answers)]
    before = (await school.read(OPEN_EVERYTHING)).lower()
    assert [one for one in traces if one in before] == traces
    await school.press_label(f"Delete for good: {name}")
    await school.confirm()
    after = (await school.read(OPEN_EVERYTHING)).lower()
    assert [one for one in (*traces, "galileo", ZOE) if one in after] == ["galileo", ZOE]
    await expect(school.page.locator("#results")).not_to_contain_text(name)
    school.notes["tally"].students.remove(name)
    await school.press("view-term")
    await check_marks(school)


@chapter.add_step
async def delete_for_good(school):
    await school.press("view-students")
    await school.press("delete-student", "erase-student", within=school.find_student(BEN))
    await expect(school.dialog).to_contain_text(BEN)
    await school.check_access("erasing")
    await school.close_dialog()  # which must delete nothing
    await erase_student(school, BEN, "Quixote", "Furlong")


@chapter.add_step
async def delete_for_good_a_lesson_later(school):
    get = school.get
    await school.press("view-students")
    await school.press("delete-student", within=school.find_student(CLEO))
    await expect(get("restore-student")).to_be_visible()
    lesson = LessonTally(key=[SOUND], answers={ADA: [SOUND]})
    await teach_lesson(school, school.notes["polls"][:1], lesson)
    await school.show_class("view-students", "9a")
    await school.unfold("former-students")
    await erase_student(school, CLEO, "Archimedes")


@chapter.add_step
async def refuse_to_save_a_class_in_progress(school):
    get = school.get
    school.notes["rows"] = await check_marks(school)
    await get("add-slides").set_input_files(make_upload("Springs.pdf", make_pdf(1)))
    await expect(get("slides-ready")).to_be_visible()
    await school.start_class("9a")
    await school.press("to-results", "archive", "save-term")
    await expect(school.dialog.get_by_label("9a").and_(get("term-class"))).to_be_disabled()
    await school.do("start_run", lesson_id="l0")


@chapter.add_step
async def save_the_term_file(school):
    get = school.get
    await school.dialog.get_by_label("9a").and_(get("term-class")).check()
    await school.press("term-lessons")
    await expect(get("term-dialog")).to_contain_text("Keep it private")
    await school.check_access("file-choosing", PROJECTOR)
    saved = school.notes["file"] = await school.save("save-term-file")
    members = unpack(encode(saved))
    assert make_pdf(1) in members.values()
    texts = (ZOE, "Galileo", BEN, "Quixote", CLEO, "Archimedes")
    assert [one for one in texts if one in str(members)] == [ZOE, "Galileo"]


@chapter.add_step
async def take_the_term_out(school):
    get = school.get
    saved, chooser = school.notes["file"], get("saved-term-file")
    async with school.hold_calls("Blob.prototype", "arrayBuffer"):
        await chooser.set_input_files(make_upload("9a.ftweb-term", saved))
        await school.press("stop-term")
    await chooser.set_input_files(make_upload("9a.ftweb-term", saved[:-1]))
    await expect(get("term-problem")).to_contain_text("Nothing was taken out")
    await school.check_access("file-saved", PROJECTOR)
    await chooser.set_input_files(make_upload("9a.ftweb-term", saved))
    await expect(get("term-dialog")).to_contain_text("Results: 3. Lessons: 2.")
    await school.press("take-out-term")
    await expect(get("term-dialog")).to_have_attribute("data-step", "out")
    await school.close_dialog()
    await expect(get("archived-run").filter(has_text="9a")).to_have_count(0)
    await expect(get("lessons")).not_to_contain_text("Forces")
    assert ZOE not in await school.read(OPEN_EVERYTHING)


@chapter.add_step
async def interrupt_adding_it(school):
    get = school.get
    await get("add-files").set_input_files(make_upload("9a.ftweb-term", school.notes["file"]))
    await expect(get("add-ticked")).to_be_enabled()
    async with school.hold_calls(CONNECTION, "send"):
        await school.press("add-ticked")
        await school.wait_for("isHeld")
        await school.reload()
    await expect(get("add-interrupted")).to_contain_text("9a.ftweb-term")
    await get("add-interrupted").get_by_role("button").click()
    await expect(get("add-interrupted")).to_have_count(0)


@chapter.add_step
async def add_the_term_again(school):
    get = school.get
    async with school.page.expect_file_chooser() as choosing:
        await school.press("add-from-laptop")
    await (await choosing.value).set_files(make_upload("9a.ftweb-term", school.notes["file"]))
    await school.press("add-ticked")
    await expect(get("add-said")).to_have_text("Added. Lessons: 2 · Classes: 1 · Results: 3")
    await school.press("leave-adding")
    await school.show_class("view-term", "9a")
    assert await check_marks(school) == school.notes["rows"]
    await expect(get("lessons")).to_contain_text("Forces")


@chapter.add_step
async def mark_open_answers(school):
    get, keys = school.get, school.page.keyboard
    await school.begin_lesson("Sky", "9w")
    choice = await school.ask("single", "Is it blue?", "Yes", "No", key="10:salt")
    texts = {ADA: "Air scatters <b>blue</b> light", BEN: "It mirrors the sea", DAN: "Scattering"}
    phones = {name: await school.join(name, {choice: "0"}) for name in texts}
    await school.press("to-edit")
    await get("new-question").fill("Explain why")
    await get("kind").and_(school.page.locator("[data-kind=text]")).click()
    await get("new-weight").fill("2")
    await school.check_access("open-question")
    await school.press("create-poll")
    await school.wait_for("c.state.polls[c.state.current]?.kind === 'text'")
    for name, text in texts.items():
        await send(phones[name], vote(await school.read("c.state.current"), text))
    await school.end_class()
    await school.show_class("view-students", "9w")
    await school.press("add-students")
    await get("pasted-names").fill(f"Name;Email\n{CLEO};cleo@s.example")
    await school.confirm()
    await school.press("view-term")
    await expect(get("written-waiting")).to_contain_text("wait to be marked: 3")
    await school.press("term-moodle")
    await expect(school.dialog).to_contain_text("wait to be marked: 3")
    await school.check_access("gradebook-waiting")
    await school.close_dialog()
    await school.press("view-results", "mark-written")
    await expect(get("written-text")).to_have_text(texts[ADA])
    await keys.type("20.")
    await expect(get("written-status")).to_have_text("All answers are marked.")
    await school.press("written-undo", "written-previous")
    await expect(get("written-name")).to_have_text(BEN)
    await school.check_access("open-answers")
    await school.press("written-next")
    await expect(get("written-waiting")).to_contain_text("wait to be marked: 1")
    await get("written-mark").get_by_text("1").click()
    await school.close_dialog()
    await expect(get("written-waiting")).to_have_count(0)
    await school.press("other-view")
    await expect(get("results").locator("td:nth-of-type(3)")).to_have_text(["3/3", "1/3", "2/3"])


@chapter.add_step
async def take_back_a_question_at_the_bell(school):
    first, second = await school.import_lesson(FORCES)
    await school.start_class("9x")
    await school.do("open_poll", poll_id=first)
    await school.join(ADA, {first: JOULE})
    await school.do("open_poll", poll_id=second)
    await school.press("to-start", "end-class", "take-back-open")
    await school.wait_for(f"!c.state.polls.{second}")
    await school.confirm()
    await school.show_class("view-term", "9x")
    await expect(school.get("term-table").locator("tbody td").last).to_have_text("1/1")
