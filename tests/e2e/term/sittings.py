"""9s has one lesson on several days, and its columns are joined and separated."""

from __future__ import annotations

from playwright.async_api import expect

from tests.e2e.accessibility import PHONE
from tests.e2e.term.marking import find_cell
from tests.e2e.term.school import School
from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_stage import option
from tests.e2e.test_voting_term import answer

TIDES = """# Tides

## What causes the tides?
- [x] The moon
- The wind

## How many are there in a day?
- [x] Two
- Five
"""
RIGHT, WRONG = "01"

chapter = Chapter()


async def expect_marks(school: School, **marks: list[str]) -> None:
    """Open the term, and compare each student's cells."""
    await school.show_class("view-term", "9s")
    for name, cells in marks.items():
        row = school.get("term-table").locator("tbody tr", has_text=name)
        await expect(row.locator("td:nth-of-type(n + 5)")).to_have_text(cells)


async def ask_next(school: School, label: str, at: int) -> str:
    """Press the main button, and return the id of the question that it opens."""
    poll_id: str = school.notes["polls"][at]
    await school.advance(label)
    await school.wait_for(f"c.state.polls.{poll_id}?.status === 'open'")
    return poll_id


async def reveal_and_end(school: School) -> str:
    await school.advance("Reveal")
    await school.wait_for("c.state.polls[c.state.current].right")
    run_id: str = await school.end_class()
    await school.close_phone()
    return run_id


@chapter.add_step
async def stop_in_the_middle_of_a_question(school: School) -> None:
    await school.create_class("9s", "Ada", "Ben", "Cleo")
    school.notes["polls"] = await school.import_lesson(TIDES)
    await school.start_class("9s")
    await school.press("go-on")
    ada = await school.join("Ada", {await ask_next(school, "Start voting", 0): RIGHT})
    school.notes["first"] = await school.end_class()
    await ada.close()  # or the next sitting would wait for a page without a name


@chapter.add_step
async def go_on_from_start(school: School) -> None:
    get = school.get
    await get("today-class").fill("9s")
    await expect(get("has-had")).to_contain_text("Go on with it, or begin anew?")
    await school.check_access("has-had")
    await school.press("start-go-on")
    await expect(get("goes-on")).to_be_visible()
    await school.check_access("goes-on")
    await school.forget_phones()
    phone = await school.open_phone("Ada")
    await school.press("go-on")
    poll_id = await ask_next(school, "Start voting", 0)
    await expect(
        phone.get_by_text("That answer stands, but this phone does not show it.")
    ).to_be_visible()
    await expect(option(phone, WRONG)).to_be_disabled()
    await school.check_access("answered-earlier", PHONE, page=phone)
    await school.join("Ben", {poll_id: WRONG})
    await expect(get("not-answered")).to_have_text("Not answered: 0")
    await expect(get("turnout")).to_have_text("1 of 1 voted")
    await school.advance("Reveal")
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Answered earlier")
    await school.check_access("answered-earlier-revealed", PHONE, page=phone)
    await ask_next(school, "Next", 1)
    await answer((phone, RIGHT))
    await reveal_and_end(school)
    await expect_marks(school, Ada=["2/2"], Ben=["0/2"], Cleo=["absent"])


@chapter.add_step
async def go_on_for_an_absent_student(school: School) -> None:
    await find_cell(school, "Cleo", 0).click()
    await school.check_access("absent-cell")
    await school.press("go-on-with", within=school.dialog)
    await school.check_access("go-on-from-cell")
    await school.press_label("Go on", school.dialog.last)
    await expect(school.dialog).to_have_count(0)
    await expect(school.get("goes-on")).to_be_visible()
    await school.press("go-on")
    await school.join("Cleo", {await ask_next(school, "Start voting", 0): RIGHT})
    await reveal_and_end(school)
    await expect_marks(school, Ada=["2/2"], Ben=["0/2"], Cleo=["1/2"])


@chapter.add_step
async def begin_anew_without_starting(school: School) -> None:
    """She types the class, and asks a question at once."""
    await school.press("to-start")
    await school.get("today-class").fill("9s")
    await school.press("to-present")
    await school.advance("Start voting")
    await school.press("choose-anew")
    await school.check_access("has-had-unstarted")
    await school.confirm()
    poll_id = school.notes["polls"][0]
    await school.wait_for(
        f"c.state.polls.{poll_id} && c.state.lessons[c.state.lesson].names._listed"
    )
    await school.join("Ben", {poll_id: RIGHT})
    await reveal_and_end(school)
    await expect_marks(school, Ada=["2/2", "absent"], Ben=["0/2", "1/1"])


@chapter.add_step
async def join_and_separate_columns(school: School) -> None:
    heading = school.get("term-table").locator("thead button").first
    await heading.click()
    await expect(school.get("column-notes")).to_contain_text("another column")
    await school.check_access("column-notes")
    await school.press("join-runs", within=school.dialog)
    await expect(school.dialog.last).to_contain_text("Join this column")
    await expect(school.dialog.last).to_contain_text("Ben")
    await school.check_access("joining")
    await school.confirm()
    await expect(school.get("join-runs")).to_have_count(0)
    await school.close_dialog()
    await expect_marks(school, Ada=["2/2"], Ben=["0/2"])
    await heading.click()
    await school.press("separate-runs", within=school.dialog)
    await school.check_access("separating")
    await school.confirm()
    await school.close_dialog()
    await expect_marks(school, Ada=["2/2", "absent"], Ben=["0/2", "1/1"])


@chapter.add_step
async def enrol_a_student_later(school: School) -> None:
    await school.press("view-students", "add-students")
    await school.get("pasted-names").fill("Dan")
    await school.confirm()
    await expect_marks(school, Dan=["not yet enrolled"] * 2)
    await school.check_access("not-enrolled")
    await find_cell(school, "Dan", 0).click()
    await expect(school.get("cell-computed")).to_contain_text("not yet enrolled")
    await school.check_access("not-enrolled-cell")
    await school.confirm("choose-absent")
    await expect_marks(school, Dan=["absent ✎", "not yet enrolled"])


@chapter.add_step
async def go_on_from_the_archive(school: School) -> None:
    row = school.find_run(school.notes["first"])
    await school.press("archive")
    await row.scroll_into_view_if_needed()
    await school.check_access("archive-rows")
    for place, handle in (
        (row, "delete-run"),
        (school.page.locator(".results-files"), "export-csv"),
    ):
        await expect(place.get_by_test_id(handle)).not_to_be_in_viewport()
        more = place.get_by_test_id("more-buttons")
        before = await more.bounding_box()
        await more.click()
        assert await more.bounding_box() == before
        await expect(place.get_by_test_id(handle)).to_be_in_viewport(ratio=1)
    await school.check_access("archive-more")
    await school.press("go-on-with", within=row)
    await school.check_access("go-on-from-archive")
    await school.confirm()
    await expect(school.get("run-name")).to_have_value("9s")
    await expect(school.get("goes-on")).to_be_visible()
    await expect(school.page.locator("#results")).not_to_contain_text("no date")
