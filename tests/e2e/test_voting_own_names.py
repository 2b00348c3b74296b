"""Names that wait for the teacher, phones that she has removed, and those of an ended class."""

from playwright.async_api import expect

from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.term.school import PHONE, School, school
from tests.e2e.test_voting_stage import KEY, PLANETS, named, send, write
from tests.e2e.test_voting_term import answer, is_called

__all__ = ["school", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

NAMES = "c.state.lessons[c.state.lesson].names"
REMOVE = "id => import('/ftweb/door.js').then(door => door.remove(c, id))"


async def test_a_mark_is_its_students_own(school: School) -> None:
    poll_id = await begin_second_lesson(school, "Ada", "Ben", "Cem")
    await school.do("open_poll", poll_id=poll_id)
    await remove_phones(school, poll_id)
    await allow_names(school, poll_id)
    await end_class(school)
    await school.check_errors()


async def test_a_student_works_at_her_own_pace_while_her_name_waits(school: School) -> None:
    poll_id = await begin_second_lesson(school, "Ada")
    await school.do("start_paced")
    await write(phone := await school.open_phone(), "name", "Ada")
    await answer((phone, "1"))
    await school.check_access("name-waits-paced", PHONE, page=phone, always=True)
    await expect(school.page.get_by_text("Finished: 1 of 1").first).to_be_attached()
    await school.press("allow-claim")
    await is_called(phone, "Ada")
    assert await school.read(f"Object.values(c.state.polls['{poll_id}']._of)") == ["1"]
    await school.check_errors()


async def test_a_tablet_shows_no_mark_in_the_next_lesson(school: School) -> None:
    await school.begin_lesson("Planets")
    await school.create_class("9a", "Ada", "Ben")
    await school.start_class("9a")
    tablet = await school.open_phone("Ada")
    poll_id = await school.ask("single", "Which has no field?", *PLANETS, key=KEY)
    await school.end_class()
    await school.start_class("9a")
    await tablet.get_by_text("Not me").click()
    await write(tablet, "name", "Ben")
    await is_called(tablet, "Ben")
    await school.do("open_poll", poll_id=poll_id)
    await answer((tablet, "1"))
    await school.do("reveal", poll_id=poll_id, key=KEY)
    await school.end_class()
    await expect(tablet.get_by_test_id("my-mark")).to_have_text("1 of 1")
    await school.start_class("9a")
    await expect(tablet.get_by_test_id("name")).to_be_visible()
    await expect(tablet.get_by_test_id("my-mark")).to_have_count(0)
    await school.check_errors()


async def test_a_tablet_that_has_been_in_another_class_asks_who_has_it(school: School) -> None:
    await school.begin_lesson("Planets")
    for name in ("9a", "9b"):
        await school.create_class(name, "Ada", "Ben")
    tablet = await school.open_device(PHONE)
    # Ada is in both classes, so the tablet stays hers until Ben has had it.
    turns = [("9a", "Ada"), ("9b", "Ada"), ("9a", None), ("9b", None)]
    for name, typed in [*turns, ("9c", "Ben"), ("9a", "Ada")]:
        await tablet.goto("about:blank")
        await school.start_class(name)
        await tablet.goto(await school.read("c.joinUrl"))
        if typed:
            await write(tablet, "name", typed)
        await is_called(tablet, typed or "Ada")
        await school.ask("single", "Which has no field?", *PLANETS)
        await school.end_class()
    await school.check_errors()


async def begin_second_lesson(school: School, *students: str) -> str:
    """Ada's phone is known from the first. Returns the id of the lesson's question."""
    await school.begin_lesson("Planets")
    await school.create_class("9a", *students)
    await school.start_class("9a")
    await school.wait_for(f"{NAMES}._listed")
    await school.join("Ada")
    poll_id = await school.ask("single", "Which has no field?", *PLANETS, key=KEY)
    await school.end_class()
    await school.start_class("9a")
    await school.wait_for(f"{NAMES}._listed")
    return poll_id


async def remove_phones(school: School, poll_id: str) -> None:
    await school.join("Troll", {poll_id: "0"})
    friend = await school.join(None, {poll_id: "0"})
    await school.press("to-start")
    await expect(school.get("nameless").locator("li")).to_have_count(1)
    await school.press_label("Shut out: Troll")
    await school.confirm()
    await school.page.evaluate(REMOVE, friend.source.device_id)
    await school.wait_for(f"Object.keys({NAMES}._shut_out ?? []).length === 2")
    await expect(school.get("nameless")).to_have_count(0)


async def allow_names(school: School, poll_id: str) -> None:
    """Ada has borrowed a phone, and Ben gives his name late."""
    phone, ben = await school.open_phone(), await school.join(None, {poll_id: "1"})
    await write(phone, "name", "Ada")
    await expect(phone.get_by_test_id("claim-state")).to_contain_text("You can answer meanwhile.")
    await answer((phone, "1"))
    await school.check_access("name-waits", PHONE, page=phone)
    await school.do("reveal", poll_id=poll_id, key=KEY)
    await send(ben, named("Ben"))
    await school.press("end-class")
    claims = school.dialog.get_by_test_id("claim")
    await expect(claims).to_contain_text(["usually has another phone", "already revealed: 1"])
    await expect(school.dialog.get_by_test_id("nameless")).to_have_count(0)
    await school.check_access("names-wait")
    await school.press("allow-all", within=school.dialog)
    await is_called(phone, "Ada")
    await school.wait_for(f"Object.values({NAMES}._of).join() === 'Ada,Ben'")


async def end_class(school: School) -> None:
    await school.confirm()
    phone = school.phone
    await expect(phone.get_by_test_id("my-name")).to_have_count(0)
    await expect(phone.get_by_test_id("my-mark")).to_have_text("1 of 1")
    await expect(phone.get_by_test_id("name")).to_have_count(0)
    await school.check_access("class-over", PHONE, page=phone)
    await phone.reload()
    await write(phone, "name", "Ada")
    await expect(phone.get_by_text("Your class is over.")).to_be_visible()
