"""A class of the ledger app that sleeps deeply, and has to find itself again without the laptop."""

from __future__ import annotations

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass

from tests.e2e.classroom import Classroom, Tab
from tests.e2e.ledger import voting
from tests.lan.browsers import PHONE, Device

VOTE_MS = 500


@dataclass(frozen=True, kw_only=True)
class WakingClass:
    """The pages besides the laptop's."""

    made: Classroom
    remotes: Sequence[Tab]
    members: Sequence[Tab]
    """The students' phones that run Python."""
    guests: Sequence[Tab]
    """Those that do not."""

    @property
    def students(self) -> list[Tab]:
        return [*self.members, *self.guests]

    @property
    def tabs(self) -> list[Tab]:
        return [*self.remotes, *self.students]

    async def wait_for_ways_back(self) -> None:
        """Wait until every page has a way back to every other one that runs Python."""
        listeners = {*self.remotes, *self.members}
        for tab in self.tabs:
            await tab.until("s.waysBack >= x && !s.searching", argument=len(listeners - {tab}))

    async def lose_laptop(self) -> float:
        """Kill the bridge and its tab. Return the time in ms since 1970."""
        self.made.bridge.kill()
        await self.made.kill_browser(self.made.presenter)
        return time.time() * 1000

    async def wait_for_votes(self, moment: float, tabs: Sequence[Tab] = ()) -> None:
        """Wait until each page has cast a vote after that time, and a tab has acknowledged it."""
        for tab in tabs or self.tabs:
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=moment)
            await tab.until("s.state === 'no-bridge' && !s.searching")

    @contextlib.asynccontextmanager
    async def keep_voting(self) -> AsyncIterator[None]:
        """Let all vote during the block. Then the laptop returns, and must have each vote once."""
        made = self.made
        await self.wait_for_ways_back()
        async with voting(made, self.tabs, interval=VOTE_MS) as outcome:
            yield
            await made.bridge.start()
            await made.open(made.laptop)
            await made.presenter.until("s.state === 'connected' && s.hosting", 60)
            host = (await made.presenter.status())["nodeId"]
            for tab in self.tabs:
                await tab.until("s.bridge !== null && s.hostId === x && !s.provisional", 60, host)
        outcome.assert_exactly_once()


async def gather_class(made: Classroom, *, remote: bool = True, guests: int = 2) -> WakingClass:
    """Add a remote and guests to the scene's phones. The app must leave no place for a guest."""
    members = made.phone_tabs
    names = ["remote"] * remote + [f"guest{number + 1}" for number in range(guests)]
    devices = [Device(made.lan.host(name), name, PHONE) for name in names]
    made.phones += devices
    await asyncio.gather(*(device.start(made.playwright) for device in devices))
    remotes = []
    if remote:
        device = devices.pop(0)
        made.tabs[device.name] = tab = Tab(device, await device.open(made.bridge.remote_url))
        await tab.until("s.presenter && s.successors.includes(s.nodeId)", 60)
        remotes.append(tab)
    tabs = await asyncio.gather(*map(made.open, devices))
    for tab in tabs:
        # It volunteers long before it calls other tabs.
        await tab.until("globalThis.votes && s.channels > 0")
        assert (await tab.status())["standby"] != "loading"
        assert not (await tab.status())["ready"]
    return WakingClass(made=made, remotes=remotes, members=members, guests=tabs)
