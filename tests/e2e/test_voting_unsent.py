"""What a student has filled in counts when the time ends."""

import hashlib

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.test_voting_stage import SEAL, hall, vote, write

__all__ = ["hall"]


async def seal(stage, key):
    commitment = hashlib.sha256(key.encode()).hexdigest()
    return {"sealed": await stage.evaluate(SEAL, key), "commitment": commitment}


@pytest.mark.release(part="apps")
async def test_an_answer_is_sent_when_the_time_ends_and_near_misses_are_offered(hall):
    stage, phone = await hall.open(presenter=True), await hall.open()
    key = await seal(stage, '["São Paulo"]:salt')
    # Loading the phone's page must not use up the time.
    await hall.ask("number", "Ready?")
    await write(phone, "text-answer", "1")
    await expect(phone.get_by_test_id("my-vote")).to_be_visible()
    asked = await hall.ask("short", "Brazil's largest city?", key=key, seconds=10)
    await phone.locator('[data-kind="short"]').get_by_test_id("text-answer").fill("sao paulo")
    await hall.crowd([[vote(asked, one)] for one in ("Sao Paolo", "Sao Paolo", "Paulo", "Rio")])
    await expect(phone.get_by_test_id("my-vote")).to_contain_text("sao paulo", timeout=30_000)

    await expect(stage.get_by_test_id("next")).to_have_text("Reveal")
    await stage.get_by_test_id("next").click()
    await expect(phone.get_by_test_id("verdict")).to_contain_text("Correct")
    near = stage.get_by_test_id("near-misses")
    await expect(near.locator("bdi")).to_have_text(["Sao Paolo", "Paulo"])
    await near.get_by_label("Accept: Sao Paolo").click()
    await expect(stage.locator("#stage")).to_contain_text("Right: 3 of 5")
    await expect(stage.get_by_test_id("right-answer")).to_have_text("✓ São Paulo")
    await check_page(stage, "voting-near-misses", PROJECTOR)
