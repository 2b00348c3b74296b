"""The teacher starts a class, settles who has come, and files the lesson."""

from playwright.async_api import expect

from tests.e2e.term.steps import Chapter
from tests.e2e.test_voting_stage import (
    KEY,
    PLANETS,
    send,
)
from tests.e2e.test_voting_term import answer, is_called

NAMES = "c.state.lessons[c.state.lesson].names"

chapter = Chapter()


async def expect_present(school, *names):
    await expect(school.page.locator("#names bdi")).to_have_text(names)


async def claim_names(school, *names):
    """Ask for each name from a new device, and return the ids of these."""
    clients = [await school.join() for _ in names]
    for client, name in zip(clients, names, strict=True):
        await send(client, {"type": "claim_name", "name": name})
    await expect(school.get("claim")).to_have_count(len(names))
    return [client.source.device_id for client in clients]


@chapter.add_step
async def start_with_a_new_code(school):
    get = school.get
    school.notes["lesson"] = await school.begin_lesson("Magnets")
    await school.create_class("7a", "Ida", "Jon", "Kim", "Lea", "Max")
    code = await school.read("c.joinCode")
    await school.press("to-start")
    await school.press_label("7a")
    await school.press("start-class")
    await school.dialog.get_by_label("New code, for a different class").check()
    await school.confirm()
    await expect(get("absent").locator("li")).to_have_count(5)
    assert await school.read("c.joinCode") != code


@chapter.add_step
async def approve_and_remove_names(school):
    get = school.get
    await school.do("settings", moderated=True)
    *_, troll = [await school.join(name) for name in ("Batman", "Superman", "Troll")]
    await school.unfold("unapproved")
    await school.press_label("Approve: Batman")
    await expect_present(school, "Batman")
    await school.press_label("Approve 2 waiting")
    await expect_present(school, "Batman", "Superman", "Troll")
    await school.do("settings", moderated=False)
    await school.press_label("Shut out: Troll")
    await school.confirm()
    await troll.wait_closed()
    await expect_present(school, "Batman", "Superman")
    await school.press_label("Delete: Batman")
    await school.confirm()
    await expect_present(school, "Superman")
    await school.press("go-on")
    await expect(get("arrivals")).to_be_in_viewport()
    await school.press_label("Superman", get("arrivals"))
    await school.confirm()
    await expect_present(school)


@chapter.add_step
async def decide_claims(school):
    get = school.get
    names = ("Ida", "Jon", "Kim")
    for name in names:
        await school.join(name)
    await school.press("to-start")
    for label, wanted in (("Refuse all", [None] * 3), ("Allow all", list(names))):
        devices = await claim_names(school, *names)
        await school.press_label(label)
        await expect(get("claim")).to_have_count(0)
        assert list(map((await school.read(f"{NAMES}._of")).get, devices)) == wanted
    devices = await claim_names(school, *names)
    for name, handle in zip(names, ("allow-claim", "allow-name", "refuse-claim"), strict=True):
        claim = get("claim").filter(has_text=name)
        await school.press(handle, within=claim)
        await expect(claim).to_have_count(0)
    assert list(map((await school.read(f"{NAMES}._of")).get, devices)) == ["Ida", "Jon", None]


@chapter.add_step
async def name_a_phone(school):
    get = school.get
    await school.ask("single", "Which has no field?", *PLANETS, key=KEY)
    phone = await school.open_phone()
    await answer((phone, "1"))
    await school.press_label("Have each phone show its number", get("nameless"))
    await expect(get("nameless")).to_contain_text(
        await phone.get_by_test_id("device-number").inner_text()
    )
    await school.press("pick-student", within=get("nameless"))
    await expect(get("nameless").get_by_label("This is Kim")).to_be_visible()
    await get("nameless").get_by_label("This is Lea").click()
    await expect(get("absent").locator("li")).to_have_text(["Max"])


@chapter.add_step
async def let_a_phone_stand_by(school):
    get = school.get
    await school.press("own-devices", "choose-phones")
    await school.dialog.get_by_label("Ida").click()
    await expect(get("choose-phones")).to_contain_text("let in: 1")
    await school.close_dialog()
    await school.press("own-devices")
    await expect(get("choose-phones")).to_have_count(0)


@chapter.add_step
async def settle_open_items(school):
    """Max's phone is recognised in the second lesson, but he does not answer."""
    get = school.get
    phone = await school.open_phone("Max")
    poll_id = await school.read("c.state.current")
    await school.end_class()
    await school.start_class("7a")
    await is_called(phone, "Max")
    await school.do("open_poll", poll_id=poll_id)
    await school.join("Ida", {poll_id: "1"})
    await school.press("end-class", "reveal-open")
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Venus")
    await expect(get("reveal-open")).to_have_count(0)
    await school.press_label("Count as absent: Max")
    await school.wait_for(f"Object.values({NAMES}._amendments?.marks ?? []).join() === 'absent'")
    await school.confirm()
    await expect(get("run-name")).to_have_value("")
    await school.press("to-students")
    await expect(school.find_student("Max")).to_be_in_viewport()


@chapter.add_step
async def file_a_lesson_without_a_class(school):
    """Its list is held back, since phones of the class before it may be inside."""
    get = school.get
    for name in ("7b", ""):
        await school.do("start_run", lesson_id=school.notes["lesson"], name=name)
        await school.ask("rating", "How was it?")
    await school.join("Ida")
    await school.press("to-start", "end-class")
    await school.press_label("File under “7a”")
    await expect(get("run-name")).to_have_value("7a")
    await school.close_dialog()
    assert "Kim" not in await school.read(f"JSON.stringify({NAMES})")
    await school.confirm("use-list")
    await expect(get("absent")).to_contain_text("Kim")
    await school.press("allow-claim")  # the list knows another phone as Ida's
    await expect_present(school, "Ida")


@chapter.add_step
async def go_on_despite_a_typed_class(school):
    get = school.get
    await get("today-class").fill("7c")
    await get("quick").last.click()
    await school.dialog.get_by_label("Go on with “7a”").check()
    await school.confirm()
    await expect(get("poll-question")).to_have_text("Quick poll")
    await expect(get("today-class")).to_have_value("7a")


@chapter.add_step
async def move_reopen_and_delete_results(school):
    get = school.get
    row = school.find_run(await school.end_class())
    await school.press("to-results", "archive")
    await school.press("move-run", within=row)
    await get("class-name").fill("7b")
    await school.confirm()
    await expect(row.locator("h3")).to_have_text("Magnets · 7b")
    await school.press("move-run", within=row)
    await get("class-name").fill("")
    await school.confirm()
    await expect(row.locator("h3")).to_have_text("Magnets")
    await school.confirm("go-on-with", within=row)  # without a class, it is reopened
    await expect(row).to_have_count(0)
    await expect_present(school, "Ida")
    run_id = await school.end_class()
    await school.press("to-results", "archive")
    await school.confirm("delete-run", within=school.find_run(run_id))
    await school.wait_for(f"!c.state._archive['{run_id}']")
