"""Only the teacher's remote has a copy, and it is locked when the laptop returns."""

import pytest
from playwright.async_api import expect

from tests.e2e.classroom import VOTING, Classroom, Tab
from tests.e2e.scenes import scene
from tests.e2e.sleep import sleep_deeply
from tests.e2e.test_voting import recorded
from tests.e2e.test_voting_lesson import write
from tests.e2e.test_voting_remote import ARCHIVED_VOTERS, CONNECT, save_quiz_question, step

pytestmark = [
    pytest.mark.release(part="failover"),
    scene(VOTING, phones=2, fresh=True, spoils=True),
]

ARCHIVED_FILE = "Object.values(connection.state._archive)[0]?.file?.sha256"


async def reveal_without_laptop(classroom: Classroom) -> None:
    """The laptop dies at the first of two questions, which Bob then answers wrongly."""
    teacher, (remote, bob) = classroom.presenter, classroom.phone_tabs
    await remote.page.goto(classroom.bridge.remote_url)
    await teacher.get("to-start").click()
    await teacher.get("own-devices").click()
    await teacher.get("to-edit").click()
    await save_quiz_question(teacher, "What is the root of 9?")
    await save_quiz_question(teacher, "And 1 + 2?")
    await bob.until("!s.ready && s.waysBack > 0")
    await remote.until("s.ready && s.successors.includes(s.nodeId)", 60)
    await remote.get("to-present").click()
    await write(bob, "name", "Bob")
    await remote.get("next").click()
    await expect(bob.option("1")).to_be_enabled()
    # Bob's way back may still be the one to the page that the remote has replaced.
    await teacher.until("s.survivesLaptop")
    classroom.bridge.kill()
    await classroom.kill_browser(teacher)
    await bob.option("1").click()
    await expect(bob.get("my-vote")).to_contain_text("Your vote: B · four", timeout=60_000)
    await step(remote, "Reveal")
    await expect(bob.get("verdict")).to_contain_text("Wrong")


async def bring_laptop_back(classroom: Classroom, bob: Tab) -> Tab:
    await classroom.bridge.start()
    await classroom.open(classroom.laptop)
    await bob.until("s.state !== 'offline' && s.bridge !== null", 60)
    return classroom.presenter


async def test_a_page_that_has_shown_the_key_takes_no_new_answer(classroom: Classroom) -> None:
    remote, bob = classroom.phone_tabs
    await reveal_without_laptop(classroom)
    async with sleep_deeply([remote]):
        await bring_laptop_back(classroom, bob)
        for _ in range(2):
            await expect(bob.get("verdict")).to_be_empty(timeout=30_000)
            await expect(bob.option("0")).to_be_disabled()
            await expect(bob.page.get_by_text("you have seen the right answer")).to_be_visible()
            await bob.page.reload()
    await expect(bob.get("verdict")).to_contain_text("Wrong", timeout=60_000)


async def test_the_remotes_presses_stay_out_of_the_next_class(classroom: Classroom) -> None:
    remote, bob = classroom.phone_tabs
    await reveal_without_laptop(classroom)
    await step(remote, "Next")
    await expect(bob.get("poll-question")).to_contain_text("And 1 + 2?")
    await bob.option("0").click()
    await recorded(bob, "three")
    async with sleep_deeply([remote]):
        teacher = await bring_laptop_back(classroom, bob)
        await teacher.evaluate(CONNECT)
        await teacher.until("connection.state?.current")
        first = await teacher.evaluate("connection.state.current")
        await teacher.send({"type": "start_run", "lesson_id": "l0", "tag": "nextrunx"})
        await teacher.send({"type": "open_poll", "poll_id": first})
        await teacher.until(ARCHIVED_FILE)
        before = await teacher.evaluate(ARCHIVED_FILE)
        await teacher.get("to-start").click()
    await teacher.get("add-late-votes").click(timeout=60_000)
    await expect(teacher.get("add-late-votes")).to_have_count(0)
    await teacher.until(f"({ARCHIVED_FILE} ?? x) !== x", argument=before)
    assert await teacher.evaluate(ARCHIVED_VOTERS) == [1, 1]
    polls = await teacher.evaluate("connection.state.polls")
    assert {key: poll["status"] for key, poll in polls.items()} == {first: "open"}
