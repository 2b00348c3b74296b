"""Active replication in real tabs: a host lies, and a handler is not repeatable."""

from __future__ import annotations

import asyncio

from tests.e2e.classroom import APPS, Classroom
from tests.e2e.scenes import scene


@scene(APPS / "liar", phones=2, fresh=True, spoils=True)
async def test_a_liar_is_deposed_and_the_class_continues(classroom: Classroom) -> None:
    async with asyncio.timeout(90):
        liar, (one, two) = classroom.presenter, classroom.phone_tabs
        await two.evaluate(
            "() => { globalThis.seen = []; connection.onState(state => seen.push(state.count)); }"
        )
        assert await liar.send({"type": "vote"}) == 1
        assert "Overruled" not in classroom.bridge.log.read_text()

        assert await one.send({"type": "vote", "tempting": True}) == 2
        await classroom.host_tab(besides=[liar])
        assert await liar.send({"type": "vote", "tempting": True}) == 3
        assert "(type 'vote'): its change is not" in classroom.bridge.log.read_text()

        assert (await one.send({"type": "careless"}))["error"] == "not_repeatable"
        assert await two.send({"type": "vote"}) == 4
        await two.until("seen.includes(4)")
        assert max(await two.evaluate("seen")) == 4
