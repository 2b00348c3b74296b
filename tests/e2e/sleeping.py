"""Scenes in which phones sleep or leave together. Tests check them, and a benchmark times them.

Each takes a class that runs the ledger app, checks that every vote has counted once, and returns
how long the class had to wait.
"""

from __future__ import annotations

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from pathlib import Path
from typing import NamedTuple

from tests.e2e import sleep
from tests.e2e.classroom import APPS, Classroom, Tab, until, with_mode
from tests.e2e.ledger import start_over, voting

WATCH = """() => {
    globalThis.seen = new Set();
    globalThis.unwatch?.();
    globalThis.unwatch = connection.onStatus(status => seen.add(status.state));
}"""


class Waited(NamedTuple):
    milliseconds: float
    """The longest wait for a vote."""
    states: set[str]
    """What the status of the pages that stayed has said meanwhile."""


def ledger_app(folder: Path, on_quorum_loss: str) -> Path:
    """A copy of the ledger app with this setting."""
    return with_mode(APPS / "ledger", on_quorum_loss, folder)


def now() -> float:
    return time.time() * 1000


async def awake(made: Classroom) -> None:
    """Wait until all pages are in view and final again, and the group has all its voters."""
    await made.restore()
    await start_over(made)
    await made.settled()
    await made.presenter.until("s.survivesLaptop")


async def leavers(made: Classroom) -> list[Tab]:
    """All phones but one, voters first. Every voting phone is among them."""
    roles = {tab: (await tab.status())["role"] for tab in made.phone_tabs}
    return sorted(roles, key=lambda tab: roles[tab] != "follower")[:-1]


async def while_gone(
    made: Classroom, gone: Sequence[Tab], leave: Callable[[], Awaitable[object]]
) -> Waited:
    """The others vote while these phones leave."""
    staying = [tab for tab in made.tabs.values() if tab not in gone]
    for tab in staying:
        await tab.evaluate(WATCH)
    async with voting(made, staying, interval=50, reader=made.presenter) as outcome:
        before = now()
        await leave()
        after = now()
        for tab in staying:
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=after + 700)
    outcome.assert_exactly_once()
    votes = [vote for report in outcome.reports for vote in report.acknowledged]
    states = {state for tab in staying for state in await tab.evaluate("[...seen]")}
    return Waited(max(vote.done - vote.sent for vote in votes if vote.done > before), states)


async def close_together(made: Classroom) -> Waited:
    gone = await leavers(made)
    return await while_gone(made, gone, lambda: asyncio.gather(*map(made.close_tab, gone)))


async def lock_together(made: Classroom, *, last_frames: int = 4) -> Waited:
    """The phones are locked and stop at once. Only so many get a last frame out."""
    gone = await leavers(made)

    async def lock() -> None:
        sleep.stop(gone[last_frames:])
        await sleep.hide_and_stop(gone[:last_frames])

    try:
        return await while_gone(made, gone, lock)
    finally:
        sleep.resume(gone)
        await sleep.show(gone)


@contextlib.asynccontextmanager
async def out_of_range(tabs: Sequence[Tab]) -> AsyncIterator[Callable[[], Awaitable[None]]]:
    """Yield the function that takes the phones out of range. They are back after the block."""

    async def leave() -> None:
        for tab in tabs:
            tab.device.host.unplug()

    try:
        yield leave
    finally:
        for tab in tabs:
            tab.device.host.plug()


async def fall_silent(made: Classroom) -> Waited:
    gone = await leavers(made)
    async with out_of_range(gone) as leave:
        return await while_gone(made, gone, leave)


async def laptop_dies_in_a_lull(made: Classroom, *, hidden: int) -> float:
    """Return the time from looking at the phones until each has a vote counted. Then the laptop
    returns, and all is merged."""
    phones = made.phone_tabs
    asleep = await sleep.hide(phones[:hidden])
    await made.presenter.until(
        "s.awakeStandbys === x && (x > 0 || !s.survivesLaptop)", argument=len(phones) - hidden
    )
    for tab in phones:
        await tab.until("s.successors.includes(s.nodeId) && s.channels === x", 30, len(phones))
    await until(lambda: _voters_are(made, 1 if hidden == len(phones) else 3))
    early = {"type": "vote", "n": 1, "voter": "before"}
    assert await made.presenter.send(early) == {"accepted": True}
    made.bridge.kill()
    await made.kill_browser(made.presenter)
    await sleep.show(asleep)
    shown = now()
    async with voting(made, phones, interval=50) as outcome:
        for tab in phones:
            await tab.until("s.state === 'no-bridge' && s.provisional")
        await made.bridge.start()
        for tab in phones:
            await tab.until("s.bridge !== null && s.hostId !== null", 60)
        await made.open(made.laptop)
        await made.presenter.until("s.state === 'connected' && s.hosting", 60)
    outcome.assert_exactly_once()
    assert (await made.script())["state"]["counted"]["before"] == {"1": 1}
    return max(report.acknowledged[0].done for report in outcome.reports) - shown


async def _voters_are(made: Classroom, voters: int) -> bool:
    return bool((await made.bridge.healthz())["spare"] == voters // 2)


async def newcomer_after_a_restart(made: Classroom) -> float:
    """The bridge is killed and restarted while phones vote on. A newcomer's first state must have
    every vote that was acknowledged before it came. Return how long it waited for that."""
    phones = made.phone_tabs
    async with voting(made, phones, interval=25) as outcome:
        made.bridge.kill()
        killed = now()
        for tab in phones:
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", 30, killed + 300)
        reports = [await tab.evaluate("votes.report()") for tab in phones]
        # Keep the phones from finding the bridge before the newcomer does.
        sleep.stop(made.tabs.values())
        try:
            await made.bridge.start()
            started = now()
            newcomer = asyncio.create_task(made.script())

            async def has_joined() -> bool:
                return newcomer.done() or (await made.bridge.healthz())["clients"] > 0

            await until(has_joined, pause=0.02)
        finally:
            sleep.resume(made.tabs.values())
        counted = (await newcomer)["state"]["counted"]
        waited = now() - started
    outcome.assert_exactly_once()
    for report in reports:
        acknowledged = {str(vote[0]) for vote in report["acknowledged"]}
        assert acknowledged <= counted.get(report["clientId"], {}).keys()
    return waited


async def one_put_away_then_the_host_is_lost(made: Classroom) -> Waited:
    """With no tab on the laptop, the voters are the bridge and two phones. The host is killed a
    moment after the other phone is hidden, and that one must take over."""
    await made.close_tab(made.presenter)
    host = await made.host_tab()
    await until(lambda: _voters_are(made, 3))
    (other,) = (tab for tab in made.phone_tabs if tab is not host)
    await other.evaluate(WATCH)
    await sleep.hide([other])
    killed = await made.kill_browser(host)
    async with asyncio.timeout(30):
        assert await other.send({"type": "vote", "n": 1, "voter": "last"}) == {"accepted": True}
    waited = now() - killed
    assert (await made.script())["state"]["counted"]["last"] == {"1": 1}
    return Waited(waited, set(await other.evaluate("[...seen]")))
