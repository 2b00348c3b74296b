"""Uses an installed ftweb as a teacher would, away from the work tree."""

from playwright.async_api import expect

from tests.lan.diagnosis import chromium
from tests.versions.lessons import QUESTION, SECONDS, running


async def count_a_vote(scripts, home):
    """Run the voting app until a tab hosts, and has counted a phone's vote."""
    alone = {"cwd": home, "env": {"PATH": str(scripts), "HOME": str(home)}}
    async with (
        running("voting", home / "data", [scripts / "ftweb"], **alone) as bridge,
        chromium() as browser,
        bridge.teacher() as teacher,
    ):
        presenter, phone = await browser.new_page(), await browser.new_page()
        await presenter.goto(bridge.banner["presenter_url"])
        question = {"kind": "single", "question": QUESTION, "options": ["6", "8"]}
        poll = await teacher.send({"type": "create_poll", **question}, SECONDS)
        await phone.goto(bridge.banner["join_url"])
        await phone.locator('[data-testid="option"][data-option-id="1"]').click()
        counted = '[data-testid="tally"][data-option-id="1"][data-votes="1"]'
        await expect(presenter.locator(counted)).to_be_attached(timeout=SECONDS * 1000)
        assert (await teacher.send({"type": "tally", **poll}))["counts"] == {"0": 0, "1": 1}
