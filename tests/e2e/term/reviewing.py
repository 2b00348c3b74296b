"""An import is mended beside its source, and a lesson is replaced by its corrected file."""

import json

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter

PETS = """# Pets
Name your pet.

1. Which animal barks?
a) Cat
b) **Dog**
Explanation: cats miaow.

2. Which is alone?
a) This

3. Which animal moos?
a) Cow
b) Hen
Answer: Z
"""
TABLE = "Zzz,Yyy,Xxx\nCapital of Peru?,Lima,Quito\nCapital of Mali?,Bamako,Dakar\n"

chapter = Chapter()


def write_sums():
    """Return a file that becomes two lessons, with ten starred questions across them."""
    texts = ["What is our star?\nAnswer: Sun / Sol", "What is in the picture?\na) 1 *\nb) 0"]
    texts += [f"Why is {one} nice?" for one in range(41)]
    texts += [f"What is {one} + 1?\na) {one + 1} *\nb) 0" for one in range(9)]
    return "".join(f"{number}. {text}\n\n" for number, text in enumerate(texts, 1))


def write_bank(numbers):
    """Return a file of polls. Fifty of them do not fit into one message."""
    rest = f"- Yes\n- No\nExplanation: {'So it is. ' * 70}\n\n"
    return "# Bank\n\n" + "".join(f"## Is {one} nice?\n{rest}" for one in numbers)


@chapter.add_step
async def mend_the_lines(school):
    get = school.get
    await school.import_file("pets.md", PETS)
    await school.page.locator("#notice-close").click()
    await expect(get("doubts")).to_have_count(0)
    await school.press("last-import")
    await expect(get("doubts")).to_have_text("Please check (2) · Skipped (1) · Lines not used (1)")
    barks, moos, alone, loose = await get("block").all()
    await expect(barks.get_by_test_id("source")).to_contain_text("b) **Dog**")
    await expect(barks.get_by_test_id("result")).to_contain_text("cats miaow")
    await expect(barks.get_by_label("Dog")).to_be_checked()
    await school.check_access("review")
    await school.press("edit-lines", within=barks)
    await school.press_label("Cancel", barks)
    await expect(get("lines")).to_have_count(0)
    await school.press("edit-lines", within=moos)
    await get("lines").fill((await get("lines").input_value()).replace("Z", "b"))
    await school.press("read-again")
    await expect(get("lines")).to_be_hidden()
    await expect(moos.get_by_label("Hen")).to_be_checked()
    await moos.get_by_label("Cow").click()
    await expect(moos.get_by_label("Cow")).to_be_checked()

    await school.press("edit-lines", "read-again", within=alone)
    await expect(alone.get_by_role("alert")).to_contain_text("at least two options")
    await get("lines").fill("1. Which is alone?\n- This\n- [x] That")
    await school.press("read-again")
    await expect(alone.get_by_label("That")).to_be_checked()
    await school.press("make-question", within=loose)
    await expect(get("new-question")).to_have_value("Name your pet.")
    await expect(get("edit-poll")).to_contain_text(["Name your", "barks", "alone", "moos"])


@chapter.add_step
async def hold_back_flagged_questions(school):
    get = school.get
    await school.press("to-start", "today-flags")
    await expect(get("to-edit")).to_have_attribute("aria-current", "page")
    await school.confirm("to-present", "start-paced")
    await expect(get("to-edit")).to_have_attribute("aria-current", "page")
    assert not await school.read("c.state.run.paced")
    await school.press("to-present", "skip")
    await expect(get("poll-question")).to_have_text("Which is alone?")
    await school.press("previous")
    await school.wait_for("!Object.keys(c.state.polls).length")


@chapter.add_step
async def confirm_flags_on_another_device(school):
    get = school.get
    assert "is a guess" not in await school.read("JSON.stringify(c.state)")
    moos = await school.read("c.state.lessons[c.state.lesson]._order.at(-1)")
    remote = await school.open_presenter()
    there = remote.get_by_test_id
    await remote.evaluate('id => localStorage[\'voting-flags\'] = `{"${id}": "Of 1.1"}`', moos)
    await remote.reload()
    await remote.wait_for_function("() => !localStorage['voting-flags']")  # it is sent once
    await there("select-poll").first.click()
    await expect(there("notice")).to_contain_text("Check now")
    await there("review-flags").click()
    await expect(there("block")).to_contain_text(["Name your pet.", "is a guess", "Of 1.1"])
    await there("confirm-flag").last.click()
    await expect(there("doubts")).to_have_text("Please check (2)")
    await there("confirm-drawn").click()
    await expect(get("doubts")).to_have_text("Nothing is flagged")
    await remote.context.close()


@chapter.add_step
async def choose_columns(school):
    get = school.get
    await school.import_file("capitals.csv", TABLE)
    for at, role in enumerate(("question", "right", "wrong")):
        await get("column-role").nth(at).select_option(role)
    await get("first-row").select_option("2")
    await school.press("use-columns", "all-lines")
    await expect(get("edit-poll")).to_have_text(["Capital of Peru?", "Capital of Mali?"])
    await expect(get("result").get_by_label("Bamako")).to_be_checked()
    await get("open-block").first.click()
    await expect(get("new-question")).to_have_value("Capital of Peru?")
    await get("delete-block").last.click()
    await school.confirm()
    await expect(get("edit-poll")).to_have_text(["Capital of Peru?"])


@chapter.add_step
async def answer_questions_about_a_file(school):
    get = school.get
    others = await school.read("Object.keys(c.state._questions)")

    async def list_flagged():
        questions = json.loads(await school.read("JSON.stringify(c.state._questions)"))
        return [one for key, one in questions.items() if "_flag" in one and key not in others]

    await school.import_file("sums.txt", write_sums())
    await expect(get("doubts")).to_contain_text("About the whole file (2) · Please check (1)")
    await expect(get("block")).to_contain_text(["has no picture", "“Sun / Sol” was split"])
    await expect(get("flag").filter(visible=True)).to_have_count(1)
    await school.check_access("file-questions")
    await get("open-file-question").first.click()
    await expect(get("block")).to_have_count(10)
    await school.press("shuffle-drawn")
    await expect(get("file-question")).to_contain_text(["a star"])
    await expect(get("file-question")).to_have_count(1)
    await school.press("all-lines", "more-blocks")
    await expect(get("block").first).to_contain_text("Why is 18 nice?")

    lesson = await get("lessons").input_value()
    await school.reload()
    await get("lessons").select_option(lesson)
    await school.press("review-flags")
    await expect(get("doubts")).to_have_text("About the whole file (1) · Please check (1)")
    assert [one["shuffled"] for one in await list_flagged()] == [True] * 10
    await expect(get("confirm-file")).to_have_text("Yes, for all 10 questions")
    await school.press("confirm-file")
    await expect(get("doubts")).to_have_text("Please check (1)")
    assert [one["question"] for one in await list_flagged()] == ["What is in the picture?"]


@chapter.add_step
async def replace_a_lesson(school):
    get = school.get
    await school.import_file("bank.md", write_bank(range(52)))
    before = json.loads(await school.read("JSON.stringify(c.state)"))
    lesson = await get("lessons").input_value()
    asked = before["lessons"][lesson]["_order"][:3]
    for poll_id in asked:
        await school.do("open_poll", poll_id=poll_id)
        await school.join(ballots={poll_id: "0"})
    text = write_bank([2, 60, 0, 61, *range(3, 52)]).replace("- Yes\n- No", "- No\n- Yes", 1)
    await school.import_file("corrected.md", text.replace("0 nice?\n- Yes", "0 nice?\n- Yes!", 2))

    for agrees in (False, True):
        await school.press("replace-lesson")
        await expect(school.dialog).to_contain_text("New: 2. Deleted: 1.")
        await expect(school.dialog).to_contain_text("1 vote")
        await school.press("confirm-delete")
        await expect(school.dialog).to_contain_text("Delete votes and save")
        if agrees:
            await school.confirm()
        else:
            await school.close_dialog()
            await expect(get("notice")).to_contain_text("The imported copy is still there")
            assert set(await school.read("c.state.polls")) == set(asked)

    await expect(get("notice")).to_contain_text("It has replaced “Bank”.")
    order = [2, 60, 0, *range(3, 50)]
    await expect(get("edit-poll")).to_have_text([f"Is {one} nice?" for one in order])
    await expect(get("lessons").locator("option")).to_have_count(len(before["lessons"]))
    after = json.loads(await school.read("JSON.stringify(c.state)"))
    assert (after["lesson"], after["lessons"].keys()) == (lesson, before["lessons"].keys())
    assert len(after["_questions"]) == len(before["_questions"]) + 1
    first = after["polls"][asked[0]]
    assert (first["voters"], first["options"][0]) == (1, "Yes!")
