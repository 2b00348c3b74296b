"""Jobs, presence and an upgrade in real browsers, whose hosts are killed."""

from __future__ import annotations

import asyncio
import shutil
import time

import pytest

from tests.e2e.classroom import APPS, until
from tests.e2e.scenes import scene

pytestmark = scene(APPS / "timers", phones=2)

SECOND_VERSION = """
@server.upgrade(2)
def count_runs(state):
    state["ran"] = {name.upper(): times for name, times in state["ran"].items()}
    state["upgrades"] = state.get("upgrades", 0) + 1
"""


def alarm(name, seconds):
    return {"type": "set", "name": name, "seconds": seconds}


async def runs_of(tab, name):
    """A job that is scheduled now runs after all that are overdue."""
    await tab.send(alarm(f"after {name}", 0))
    await tab.until("x in connection.state.ran", argument=f"after {name}")
    return await tab.evaluate("name => connection.state.ran[name] ?? []", name)


async def turns_of(tab):
    return await tab.evaluate("connection.state.turns[connection.deviceId]")


@pytest.mark.parametrize("offset", [-0.03, 0.003])
async def test_the_host_is_killed_just_before_or_after_a_job_is_due(classroom, offset):
    phone, name = classroom.phone_tabs[0], f"killed at {offset}"
    due = await phone.send(alarm(name, 1.5))
    await asyncio.sleep(due + offset - time.time())
    await classroom.kill_browser(classroom.presenter)
    await phone.until("x in connection.state.ran", argument=name)
    (ran,) = await runs_of(phone, name)
    assert ran >= due - 0.001
    assert await phone.evaluate("connection.time()") >= ran - 1
    assert await turns_of(phone) == "+"


@pytest.mark.release(part="failover")
async def test_a_reload_is_no_leaving_but_a_closed_tab_is(classroom):
    stays, goes = classroom.phone_tabs[:2]
    device = await goes.evaluate("connection.deviceId")
    await stays.page.reload()
    await stays.until("globalThis.connection?.state")
    await classroom.close_tab(goes)
    await stays.until("connection.state.turns[x] === '+-'", argument=device)
    assert await turns_of(stays) == "+"
    await classroom.restore()
    await stays.until("connection.state.turns[x] === '+-+'", argument=device)


async def test_a_job_that_hangs_is_given_up_and_named(classroom):
    phone = classroom.phone_tabs[0]
    await phone.send(alarm("hangs", 0))
    assert await runs_of(phone, "hangs") == []

    async def named():
        log = await asyncio.to_thread(classroom.bridge.log.read_text)
        return "ring failed (handler_timeout)" in log

    await until(named)


@scene(APPS / "timers", phones=2, spoils=True)
async def test_a_job_outlives_a_restart_with_an_upgrade(classroom, tmp_path):
    classroom.bridge.app = shutil.copytree(classroom.bridge.app, tmp_path / "timers")
    phone, code = classroom.phone_tabs[0], classroom.bridge.app / "app.py"
    await phone.send(alarm("before", 0))
    await runs_of(phone, "before")
    await phone.send(alarm("across", 6))
    await classroom.bridge.stop()
    second = code.read_text().replace("leave_after=8", "leave_after=8, version=2")
    code.write_text(second + SECOND_VERSION)
    await classroom.restore()
    await phone.until("connection.state.upgrades === 1 && 'BEFORE' in connection.state.ran")
    await phone.until("'across' in connection.state.ran || 'ACROSS' in connection.state.ran")
    assert len(await runs_of(phone, "across") + await runs_of(phone, "ACROSS")) == 1
    assert "Upgraded the data from version 1 to 2" in classroom.bridge.log.read_text()
