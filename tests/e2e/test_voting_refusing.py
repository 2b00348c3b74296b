"""A phone sends a number as it was typed, and says why a strict or refused answer earns nothing."""

from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.shared_browser import ON_SHARED_LOOP, hall, shared_chromium
from tests.e2e.test_voting_stage import vote

__all__ = ["hall", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

WHY = "It had to be written like the right answer."


async def ask_and_reveal(hall, teacher, phone, kind, fields, typed, others):
    await teacher.get_by_test_id("to-edit").click()
    await teacher.locator(f'[data-testid="kind"][data-kind="{kind}"]').click()
    for field, value in fields.items():
        control = teacher.get_by_test_id(f"new-{field}").first
        await (control.check() if value is True else control.fill(value))
    await teacher.get_by_test_id("create-poll").click()
    await expect(phone.get_by_test_id("poll-question")).to_have_text(fields["question"])
    await phone.get_by_test_id("text-answer").fill(typed)
    await phone.get_by_test_id("submit-vote").click()
    await expect(phone.get_by_test_id("my-vote")).to_contain_text(typed, timeout=30_000)
    await check_page(phone, f"refusing-{kind}-asked")
    poll_id = await phone.evaluate(
        "import('/ftweb/client.js').then(m => m.connect()).then(one => one.state.current)"
    )
    await hall.crowd([[vote(poll_id, one)] for one in others])
    await expect(teacher.get_by_test_id("next")).to_have_text("Reveal")
    await teacher.get_by_test_id("next").click()


async def test_a_copied_answer_loses_its_mark_and_the_phone_says_why(hall):
    teacher, phone = await hall.open(presenter=True), await hall.open()
    stage, verdict = teacher.locator("#stage"), phone.get_by_test_id("verdict")

    fields = {"question": "Reduce six eighths.", "number": "3/4", "strict": True}
    await ask_and_reveal(hall, teacher, phone, "number", fields, "6/8", ["3/4", "3/4", "0.5"])
    await expect(phone.get_by_test_id("form-hint")).to_be_visible()
    await expect(verdict).to_contain_text(WHY)
    columns = stage.get_by_test_id("histogram").locator("li")
    await expect(columns).to_have_text(["0.5: 1", "3/4: 2 ✓", "6/8: 1"])
    await check_page(phone, "refusing-number-wrong")
    await check_page(teacher, "refusing-number-projector", PROJECTOR)

    fields = {"question": "Mothers, in German?", "accepted": "Mütter"}
    others = ["Mütter", "mütter", "mütter", "Müter"]
    await ask_and_reveal(hall, teacher, phone, "short", fields, "Mutter", others)
    await expect(verdict).to_contain_text("Correct")
    offered = teacher.get_by_test_id("lenient-answers").locator("bdi")
    await expect(offered).to_have_text(["Mutter", "mütter"])
    await teacher.get_by_label("Refuse: Mutter").click()
    await expect(verdict).to_contain_text(WHY)
    await expect(stage).to_contain_text("Right: 3 of 5")
    await expect(stage.get_by_test_id("right-answer")).to_have_text("✓ Mütter")
    await check_page(teacher, "refusing-short-projector", PROJECTOR)
    await teacher.get_by_test_id("to-results").click()
    await check_page(teacher, "refusing-results", PROJECTOR)
    await teacher.get_by_test_id("results").get_by_label("Don’t refuse: Mutter").click()
    await expect(verdict).to_contain_text("Correct")

    await teacher.get_by_test_id("correct").last.click()
    await teacher.get_by_test_id("correct-strict").check()
    await check_page(teacher, "refusing-correction", PROJECTOR)
    await teacher.get_by_test_id("confirm-delete").click()
    await expect(verdict).to_contain_text(WHY)
    await teacher.get_by_test_id("correct").first.click()
    await expect(teacher.get_by_test_id("correct-strict")).to_be_checked()


async def test_the_lists_have_the_answers_of_an_earlier_round(hall):
    teacher = await hall.open(presenter=True)
    await teacher.get_by_test_id("to-edit").click()
    await teacher.locator('[data-testid="kind"][data-kind="short"]').click()
    await teacher.get_by_test_id("new-question").fill("Summer, in French?")
    await teacher.get_by_test_id("new-accepted").first.fill("été")
    await teacher.get_by_test_id("create-poll").click()
    await expect(teacher.locator("#stage")).to_contain_text("Summer")
    read_current = "import('/ftweb/client.js').then(m => m.connect()).then(c => c.state.current)"
    first = await teacher.evaluate(read_current)
    await hall.crowd([[vote(first, one)] for one in ("ete", "étée")])
    await expect(teacher.locator("#stage")).to_contain_text("étée")
    second = (await hall.do("ask_again", poll_id=first))["poll_id"]
    await expect(teacher.locator("#stage")).not_to_contain_text("étée")
    await hall.crowd([[vote(second, "été")]])
    await teacher.get_by_test_id("next").filter(has_text="Reveal").click()
    await expect(teacher.get_by_test_id("near-misses").locator("bdi")).to_have_text(["étée"])
    await teacher.get_by_label("Refuse: ete").click()
    await teacher.get_by_test_id("to-results").click()
    results = teacher.get_by_test_id("results")
    await expect(results.get_by_label("Don’t refuse: ete")).to_be_visible()
    await results.get_by_label("Accept: étée").click()
    await expect(results.get_by_label("Don’t accept: étée")).to_be_visible()
