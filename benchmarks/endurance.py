"""Endurance: a thousand takeovers in one class, with every vote accounted for.

Four phones vote all the time. The current host is lost in a randomly chosen way. A takeover counts
once another tab hosts and has had a new vote acknowledged. The lost phone comes back while the next
host is already being lost. After every 25 takeovers a newcomer reads the ledger: each acknowledged
vote must be there once, including those of pages that are gone.
"""

from __future__ import annotations

import argparse
import asyncio
import os
import random
import signal
import time
import traceback
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager

from shared.figures import Figure, Measurements
from shared.losses import FORGET
from shared.results import finish, machine, say

from tests.e2e.classroom import APPS, Classroom, Tab, classroom, until
from tests.e2e.ledger import Report, compare, report_of
from tests.lan.browsers import Device

FIGURES = {
    "losses": Figure("Takeovers, by what happened to the host", ""),
    "ledger": Figure("What became of the votes", ""),
}

LOSSES = {
    "killed": 2,
    "killed with the bridge": 1,
    "closed": 2,
    "reloaded": 2,
    "frozen": 2,
    "hidden": 3,
    "paused": 4,
    "unplugged": 4,
}
"""Each kind of loss and its weight. Silent losses weigh most: their host comes back stale."""

BATCH = 25
VOTE = "votes.start(400)"
FAULTS = ("lost", "doubled", "invented", "refused")


class Batch:
    """The takeovers between two readings of the ledger."""

    def __init__(self, made: Classroom) -> None:
        self.made = made
        self.away: set[Tab] = set()
        self.reports: list[Report] = []

    async def run(self, losses: list[str]) -> Counter[str]:
        """Lose a host in each of these ways, and count what became of the votes."""
        made = self.made
        await made.phone_tabs[0].send({"type": "clear"})
        for tab in made.phone_tabs:
            await tab.evaluate(f"{FORGET}; {VOTE}")
        async with asyncio.TaskGroup() as returning:
            for loss in losses:
                back = returning.create_task((await self.take_over(loss)).aclose())
                if loss == "killed with the bridge":
                    await back
        self.reports += await asyncio.gather(*map(report_of, made.phone_tabs))
        outcome = compare(self.reports, (await made.script())["state"])
        return Counter(
            acknowledged=sum(len(report.acknowledged) for report in self.reports),
            lost=len(outcome.lost),
            doubled=len(outcome.doubled),
            invented=len(outcome.invented),
            refused=sum(len(report.refused) for report in self.reports),
        )

    async def take_over(self, loss: str) -> AsyncExitStack:
        """Lose the host and wait for the next. Closing the result brings the lost one back."""
        both = loss == "killed with the bridge"

        async def enough_are_back() -> bool:
            return len(self.away) <= (0 if both else 1)

        await until(enough_are_back, 120)
        await self.made.can_lose(2 if both else 1)
        if both:  # Without a bridge, a phone that was cut off could not renew its channels.
            for tab in self.made.phone_tabs:
                await tab.until("s.channels >= 3", 90)
        host = await self.host()
        term = (await host.status())["term"]
        say(f"{time.strftime('%X')} term {term}: {host.device.name} is {loss}")
        stack = AsyncExitStack()
        await stack.enter_async_context(self.without(host, loss))
        gone = time.time() * 1000
        successor = await self.host()
        await successor.until("votes.acknowledged.some(([, sent]) => sent > x)", 60, gone)
        return stack

    async def host(self) -> Tab:
        """Wait until a tab that is not away hosts."""
        async with asyncio.timeout(60):
            while True:
                for tab in list(self.made.tabs.values()):
                    if tab not in self.away and (await tab.status()).get("hosting"):
                        return tab
                await asyncio.sleep(0.15)

    @asynccontextmanager
    async def without(self, tab: Tab, loss: str) -> AsyncIterator[None]:
        """The tab is lost inside the block. Afterwards its phone stands by and votes again."""
        device = tab.device
        assert device.process is not None
        self.away.add(tab)
        match loss:
            case "paused":
                os.killpg(device.process.pid, signal.SIGSTOP)
                yield
                os.killpg(device.process.pid, signal.SIGCONT)
            case "unplugged":
                device.host.unplug()
                yield
                device.host.plug()
            case "hidden":
                await device.context.pages[0].bring_to_front()
                yield
                await tab.page.bring_to_front()
            case _:
                self.reports.append(await report_of(tab, settled=False))
                await self.end_page(tab, loss)
                yield
                await self.reopen(tab, loss)
        await tab.until("s.ready && window.votes", 120)
        await tab.evaluate(VOTE)
        await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", 60, time.time() * 1000)
        self.away.remove(tab)

    async def end_page(self, tab: Tab, loss: str) -> None:
        match loss:
            case "closed":
                await tab.page.close()
            case "reloaded":
                await tab.page.reload(wait_until="commit")
            case "frozen":
                await tab.device.set_lifecycle(tab.page, "frozen")
            case "killed":
                tab.device.kill()
            case "killed with the bridge":
                tab.device.kill()
                self.made.bridge.kill()

    async def reopen(self, tab: Tab, loss: str) -> None:
        if loss == "killed with the bridge":
            await self.made.bridge.start()
        if loss == "frozen":  # Chromium's freeze command leaves a page hidden for good.
            await tab.device.set_lifecycle(tab.page, "active")
            await tab.page.close()
        if loss != "reloaded":
            tab.handle = (await self.made.open(tab.device)).handle
            self.made.tabs[tab.device.name] = tab


async def measure(takeovers: int, seed: int) -> None:
    before = machine()
    waiting = random.Random(seed).choices(list(LOSSES), list(LOSSES.values()), k=takeovers)
    done: Counter[str] = Counter()
    votes: Counter[str] = Counter()
    problems: list[str] = []
    while waiting and len(problems) < 10:
        async with classroom(APPS / "ledger", phones=4) as made:
            await made.kill_browser(made.presenter)  # or it would take the lead back each time
            try:
                while losses := waiting[:BATCH]:
                    votes.update(await Batch(made).run(losses))
                    done.update(losses)
                    del waiting[:BATCH]
                    say(f"{done.total()} takeovers: {dict(votes)}")
            except Exception as error:  # The run has failed, but a new class may show more.
                problems.append(f"after {done.total()} takeovers: {error!r}")
                say(traceback.format_exc() + made.bridge.log.read_text()[-3000:])
                for device in made.phones:
                    say(f"{device.name}: {device.log[-20:]}")
            problems += made.problems()
    figures = Measurements()
    for loss in LOSSES:
        figures.add("losses", "takeovers", loss, done[loss])
    for fate, count in votes.items():
        figures.add("ledger", "votes", fate, count)
    finish(
        {"benchmark": "endurance", "figures": figures, "problems": problems, "machine": before},
        ok=not problems and not any(votes[fault] for fault in FAULTS),
    )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--takeovers", type=int, default=1000)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    Device.reports_network = False
    asyncio.run(measure(options.takeovers, options.seed))
