"""Tabs that carry a class through the bridge's restart do not keep a wrong clock with it."""

import itertools
import time

import pytest

from tests.e2e.classroom import APPS, until
from tests.e2e.scenes import scene

pytestmark = pytest.mark.release(part="failover")

CLOCK = """
@server.on("time")
def tell_time(go_wrong: bool):
    if go_wrong:
        host = server._clock.__self__
        host.clock_moved(-365 * 24 * 3600 * 1000)
    with server.change() as state:
        state["total"] += 1
        return {"time": server.time(), "asked": state["total"]}
"""
"""Tells the shared time. A request can make the host put it a year ahead."""


@scene(APPS / "tally", code=CLOCK, phones=2, fresh=True, spoils=True)
async def test_a_restart_corrects_the_clock_while_the_phones_go_on(classroom):
    phone = classroom.phone_tabs[0]
    asked = itertools.count(1)

    async def ahead(*, go_wrong=False):
        reply = await phone.send({"type": "time", "go_wrong": go_wrong})
        assert reply["asked"] == next(asked)
        return reply["time"] - time.time()

    async def is_wrong():
        await ahead(go_wrong=True)
        return await ahead() > 300 * 24 * 3600

    async def is_right():
        return abs(await ahead()) < 60

    await until(is_wrong)
    classroom.bridge.kill()
    await phone.until("s.state === 'no-bridge'")
    # The first bridge was in its first minute too, so it may have corrected the clock.
    await until(is_wrong)
    epoch = (await phone.status())["epoch"]
    await classroom.bridge.start()
    await phone.until("s.state === 'connected' && s.successors.includes(s.bridges[0])")
    await until(is_right)
    assert (await phone.status())["epoch"] == epoch
