"""More phones than places: those that are not invited load no Python, and miss nothing."""

from __future__ import annotations

from tests.e2e.classroom import Classroom, Tab
from tests.e2e.rooms import Room, close
from tests.e2e.scenes import LEDGER, scene


def has_python(tab: Tab) -> bool:
    return any("node-worker" in worker.url for worker in tab.page.workers)


@scene(LEDGER, code="server.standbys = 3", phones=2, spoils=True)
async def test_an_uninvited_phone_votes_even_without_a_bridge_and_fills_a_free_place(
    classroom: Classroom,
) -> None:
    room = Room(classroom, "room")
    try:
        await room.start()
        light = await room.open()
        for tab in classroom.tabs.values():
            await tab.until("s.channels === 3 && s.standbys === 2")
        assert (await classroom.bridge.healthz())["standbys"] == 2
        assert await light.send({"type": "vote", "n": 1}) == {"accepted": True}
        assert (await light.status())["standby"] == "waiting"

        await classroom.can_lose(1)
        classroom.bridge.kill()
        await classroom.kill_browser(classroom.presenter)
        await light.until("s.state === 'no-bridge' && s.standby === 'unable'")
        assert await light.send({"type": "vote", "n": 2}) == {"accepted": True}
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'no-bridge' && s.standby === 'ready'")
        await light.until("s.standbys === 1")
        assert not has_python(light)

        await classroom.bridge.start()
        await light.until("s.standby === 'ready' && s.successors.includes(s.nodeId)", 60)
        assert has_python(light)
    finally:
        problems = await close([room])
    assert problems + classroom.problems() == []
