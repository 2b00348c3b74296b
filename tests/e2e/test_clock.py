"""Tabs that carry a class through the bridge's restart do not keep a wrong clock with it."""

import itertools
import shutil
import time

from tests.e2e.classroom import APPS, classroom, until


async def test_a_restart_corrects_the_clock_while_the_phones_go_on(tmp_path):
    app = shutil.copytree(APPS / "tally", tmp_path / "clock")  # for its pages
    shutil.copy(APPS / "clock" / "app.py", app)
    async with classroom(app, phones=2) as made:
        phone = made.phone_tabs[0]
        for tab in made.tabs.values():
            await tab.until("s.channels === 2")
        asked = itertools.count(1)

        async def ahead(message="ask"):
            reply = await phone.send(message)
            assert reply["asked"] == next(asked)
            return reply["time"] - time.time()

        async def is_wrong():
            await ahead("go wrong")
            return await ahead() > 300 * 24 * 3600

        async def is_right():
            return abs(await ahead()) < 60

        await until(is_wrong)
        made.bridge.kill()
        await phone.until("s.state === 'no-bridge'")
        # The first bridge was in its first minute too, so it may have corrected the clock.
        await until(is_wrong)
        epoch = (await phone.status())["epoch"]
        await made.bridge.start()
        await phone.until("s.state === 'connected' && s.successors.includes(s.bridges[0])")
        await until(is_right)
        assert (await phone.status())["epoch"] == epoch
