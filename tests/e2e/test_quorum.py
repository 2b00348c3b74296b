"""A majority of voters dies at once, for good. Covers both settings of ``on_quorum_loss``."""

from __future__ import annotations

import asyncio
import re

import pytest

from ftweb.epochs import generation_of
from tests.e2e.classroom import Classroom
from tests.e2e.scenes import LEDGER, WAIT, scene

pytestmark = pytest.mark.release(part="failover")


async def _lose_quorum(made: Classroom) -> asyncio.Task[object]:
    """Kill three of five voters, and return the vote that the laptop then casts."""
    presenter = made.presenter
    assert await presenter.send({"type": "vote", "n": 1, "voter": "early"}) == {"accepted": True}
    for phone in made.phone_tabs:
        await made.kill_browser(phone)
    await presenter.until("!s.quorum || s.provisional")
    kept = asyncio.create_task(presenter.send({"type": "vote", "n": 2, "voter": "kept"}))
    await presenter.until("s.pending === 1 || s.provisional")
    return kept


async def _check(made: Classroom, kept: asyncio.Task[object], epoch: int) -> None:
    async with asyncio.timeout(30):
        assert await kept == {"accepted": True}
    # Three of five vanished silently, so they might be continuing elsewhere.
    await made.presenter.until("s.hosting && s.quorum && s.state === 'provisional'")
    now = (await made.presenter.status())["epoch"]
    assert generation_of(now) == generation_of(epoch) + 1
    counted = (await made.script())["state"]["counted"]
    assert counted["early"] == {"1": 1}
    assert counted["kept"] == {"2": 1}
    assert made.problems() == []


@scene(LEDGER, fresh=True, spoils=True)
async def test_continue_mode_starts_a_new_epoch(classroom: Classroom) -> None:
    epoch = (await classroom.presenter.status())["epoch"]
    await _check(classroom, await _lose_quorum(classroom), epoch)
    said = await asyncio.to_thread(classroom.bridge.log.read_text)
    found = re.search(r"in a new epoch\.\s+Of 5 voters (\w{8}, ){2}\w{8} cannot be reached; ", said)
    assert found, said


@scene(LEDGER, code=WAIT, spoils=True)
async def test_wait_mode_holds_votes_until_the_bridge_restarts(classroom: Classroom) -> None:
    epoch = (await classroom.presenter.status())["epoch"]
    kept = await _lose_quorum(classroom)
    assert await classroom.bridge.stop() == 0
    await classroom.bridge.start()
    await _check(classroom, kept, epoch)


@scene(LEDGER, spoils=True)
async def test_the_class_recovers_from_the_bridges_disk_after_everything_is_killed(
    classroom: Classroom,
) -> None:
    """The bridge and all tabs die at once, as in a power cut. The bridge and one tab return."""
    epoch = (await classroom.presenter.status())["epoch"]
    for number, tab in enumerate(classroom.tabs.values()):
        vote = {"type": "vote", "n": number, "voter": tab.holder.name}
        assert await tab.send(vote) == {"accepted": True}
    classroom.bridge.kill()
    for tab in list(classroom.tabs.values()):
        await classroom.kill_browser(tab)
    await classroom.bridge.start()
    again = await classroom.open(classroom.laptop)
    await again.until("s.hosting && s.quorum", 60)
    now = (await again.status())["epoch"]
    assert generation_of(now) == generation_of(epoch) + 1
    counted = (await classroom.script())["state"]["counted"]
    names = [device.name for device in classroom.devices]
    assert {name: list(counted[name].values()) for name in names} == {name: [1] for name in names}
    assert await again.send({"type": "vote", "n": 9, "voter": "after"}) == {"accepted": True}
