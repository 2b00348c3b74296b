"""For ``pytest``; docs/apps/testing.md says what to install first."""

from pathlib import Path

from playwright.sync_api import expect

from ftweb.testing import play


def test_stepping_back_keeps_the_place():
    with play(Path(__file__).parents[1]) as room:
        for name in ("ada", "bob"):
            room.join(name).send({"type": "join", "who": name})
        room.change_host()
        room.join("ada").send({"type": "step_back", "away": True})
        assert [one["away"] for one in room.state["queue"]] == [True, False]


def test_the_assistant_leaves_and_returns(classroom):
    classroom.present()
    ada = classroom.join().page
    classroom.kill_host()
    ada.get_by_label("Your name").fill("Ada")
    ada.get_by_role("button", name="Join the queue").click()
    classroom.present().page.get_by_role("button", name="Ada").click()
    expect(ada.locator("#place")).to_have_text("It’s your turn!", timeout=30_000)
