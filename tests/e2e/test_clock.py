"""Tabs that carry a class through the bridge's restart do not keep a wrong clock with it."""

import shutil
import time

from tests.e2e.classroom import APPS, classroom


async def test_a_restart_corrects_the_clock_while_the_phones_go_on(tmp_path):
    app = shutil.copytree(APPS / "tally", tmp_path / "clock")  # for its pages
    shutil.copy(APPS / "clock" / "app.py", app)
    async with classroom(app, phones=2) as made:
        phone = made.phone_tabs[0]
        for tab in made.tabs.values():
            await tab.until("s.channels === 2")
        for message in ("go wrong", "go right"):
            await phone.send(message)
        made.bridge.kill()
        await phone.until("s.state === 'no-bridge'")
        assert (await phone.send("ask"))["time"] > time.time() + 300 * 24 * 3600
        epoch = (await phone.status())["epoch"]
        await made.bridge.start()
        await phone.until("s.state === 'connected' && s.successors.includes(s.bridges[0])")
        reply = await phone.send("ask")
        assert abs(reply["time"] - time.time()) < 60
        assert (reply["asked"], (await phone.status())["epoch"]) == (4, epoch)
