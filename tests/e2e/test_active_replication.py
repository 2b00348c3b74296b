"""Active replication in real tabs: a host lies, and a handler is not repeatable."""

from __future__ import annotations

import asyncio

from tests.e2e.classroom import APPS, classroom


async def test_a_liar_is_deposed_and_the_class_continues() -> None:
    async with classroom(APPS / "liar", phones=2) as made, asyncio.timeout(90):
        liar, (one, two) = made.presenter, made.phone_tabs
        await made.can_lose(1)
        await two.evaluate(
            "() => { globalThis.seen = []; connection.onState(state => seen.push(state.count)); }"
        )
        assert await liar.send({"type": "vote"}) == 1
        assert "Overruled" not in made.bridge.log.read_text()

        assert await one.send({"type": "vote", "tempting": True}) == 2
        await made.host_tab(besides=[liar])
        assert await liar.send({"type": "vote", "tempting": True}) == 3
        assert "(type 'vote'): its change is not" in made.bridge.log.read_text()

        assert (await one.send({"type": "careless"}))["error"] == "not_repeatable"
        assert await two.send({"type": "vote"}) == 4
        await two.until("seen.includes(4)")
        assert max(await two.evaluate("seen")) == 4
