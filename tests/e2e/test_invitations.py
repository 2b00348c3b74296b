"""More phones than places: those that are not invited load no Python, and miss nothing."""

from __future__ import annotations

from pathlib import Path

from tests.e2e.classroom import APPS, Tab, classroom, with_standbys
from tests.e2e.rooms import Room, close


def has_python(tab: Tab) -> bool:
    return any("node-worker" in worker.url for worker in tab.page.workers)


async def test_an_uninvited_phone_votes_even_without_a_bridge_and_fills_a_free_place(
    tmp_path: Path,
) -> None:
    async with classroom(with_standbys(APPS / "ledger", 3, tmp_path), phones=2) as made:
        room = Room(made, "room")
        try:
            await room.start()
            light = await room.open()
            for tab in made.tabs.values():
                await tab.until("s.channels === 3 && s.standbys === 2")
            assert (await made.bridge.healthz())["standbys"] == 2
            assert await light.send({"type": "vote", "n": 1}) == {"accepted": True}
            assert (await light.status())["standby"] == "waiting"

            await made.can_lose(1)
            made.bridge.kill()
            await made.kill_browser(made.presenter)
            await light.until("s.state === 'no-bridge' && s.standby === 'unable'")
            assert await light.send({"type": "vote", "n": 2}) == {"accepted": True}
            for tab in made.phone_tabs:
                await tab.until("s.state === 'no-bridge' && s.standby === 'ready'")
            await light.until("s.standbys === 1")
            assert not has_python(light)

            await made.bridge.start()
            await light.until("s.standby === 'ready' && s.successors.includes(s.nodeId)", 60)
            assert has_python(light)
        finally:
            problems = await close([room])
        assert problems + made.problems() == []
