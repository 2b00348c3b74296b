"""A majority of voters dies at once, for good. Covers both settings of ``on_quorum_loss``."""

from __future__ import annotations

import asyncio
import re
from pathlib import Path

from ftweb.epochs import generation_of
from tests.e2e.classroom import Classroom, classroom
from tests.e2e.sleeping import ledger_app


async def _lose_quorum(made: Classroom) -> asyncio.Task[object]:
    """Kill three of five voters, and return the vote that the laptop then casts."""
    presenter = made.presenter
    assert await presenter.send({"type": "vote", "n": 1, "voter": "early"}) == {"accepted": True}
    await made.can_lose(2)  # wait for five voters, so that the phones are a majority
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


async def test_continue_mode_starts_a_new_epoch(tmp_path: Path) -> None:
    async with classroom(ledger_app(tmp_path, "continue")) as made:
        epoch = (await made.presenter.status())["epoch"]
        await _check(made, await _lose_quorum(made), epoch)
        said = await asyncio.to_thread(made.bridge.log.read_text)
        found = re.search(
            r"in a new epoch\.\s+Of 5 voters (\w{8}, ){2}\w{8} cannot be reached; ", said
        )
        assert found, said


async def test_wait_mode_holds_votes_until_the_bridge_restarts(tmp_path: Path) -> None:
    async with classroom(ledger_app(tmp_path, "wait")) as made:
        epoch = (await made.presenter.status())["epoch"]
        kept = await _lose_quorum(made)
        assert await made.bridge.stop() == 0
        await made.bridge.start()
        await _check(made, kept, epoch)


async def test_the_class_recovers_from_the_bridges_disk_after_everything_is_killed(
    tmp_path: Path,
) -> None:
    """The bridge and all tabs die at once, as in a power cut. The bridge and one tab return."""
    async with classroom(ledger_app(tmp_path, "continue")) as made:
        epoch = (await made.presenter.status())["epoch"]
        for number, tab in enumerate(made.tabs.values()):
            vote = {"type": "vote", "n": number, "voter": tab.holder.name}
            assert await tab.send(vote) == {"accepted": True}
        made.bridge.kill()
        for tab in list(made.tabs.values()):
            await made.kill_browser(tab)
        await made.bridge.start()
        again = await made.open(made.laptop)
        await again.until("s.hosting && s.quorum", 60)
        now = (await again.status())["epoch"]
        assert generation_of(now) == generation_of(epoch) + 1
        counted = (await made.script())["state"]["counted"]
        names = [device.name for device in made.devices]
        assert {name: list(counted[name].values()) for name in names} == {
            name: [1] for name in names
        }
        assert await again.send({"type": "vote", "n": 9, "voter": "after"}) == {"accepted": True}
        assert made.problems() == []
