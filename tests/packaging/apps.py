"""Uses an installed ftweb as a teacher or an author would, away from the work tree."""

import asyncio
import shutil
import subprocess

from playwright.async_api import expect

from tests.lan.diagnosis import chromium
from tests.versions.lessons import QUESTION, SECONDS, give_lesson, running
from tests.versions.releases import ROOT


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


async def pin_a_note(scripts, home, *, native):
    """Make an app from the Flask template, and run it until its page shows a saved note."""
    alone = {"cwd": home, "env": {"PATH": str(scripts), "HOME": str(home)}}
    new = [scripts / "ftweb", "new", "flask", "--template", "flask"]
    await asyncio.to_thread(subprocess.run, new, check=True, **alone)
    app = home / "flask"
    shutil.copytree(ROOT / "examples" / "flask" / ".ftweb", app / ".ftweb")  # without a registry
    async with (
        running(app, home / "data", [scripts / "ftweb"], ["--native"] * native, **alone) as bridge,
        chromium() as browser,
    ):
        host, phone = await browser.new_page(), await browser.new_page()
        if not native:
            await host.goto(bridge.banner["presenter_url"])
        await give_lesson(bridge)
        await phone.goto(bridge.origin)
        await expect(phone.get_by_text(QUESTION)).to_be_visible()
