"""Chaos: faults in random order for a while, then the ledger must be exact.

Four phones cast numbered votes all the time. Each round begins with everybody back, then one or
two faults strike, mostly the host: browsers killed, paused or cut off, tabs closed, reloaded,
hidden or frozen, the bridge killed, paused or stopped, a browser and the bridge killed at once. Or
two or three phones leave together: closed, killed, locked or cut off. Sometimes the second fault
strikes while the first is still being dealt with.

After each round the phones that are left must get votes through again, and then those that return.
A newcomer reads the ledger: each acknowledged vote once, none doubled, none that nobody cast.
That includes the votes of a page that is gone, unless it left in a group.

``--seed`` chooses the faults; their effect still depends on timing, so a failure may not recur. The
output lists its faults.

Baseline: the time to acknowledge a vote while all is well, against the longest wait of a round.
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
from typing import Any

from playwright.async_api import TimeoutError as PlaywrightTimeout
from shared.results import finish, machine, say, summary

from tests.e2e import sleep
from tests.e2e.classroom import APPS, Classroom, Tab, classroom
from tests.e2e.ledger import Report, compare, report_of, voting

PHONES = 4
"""With the laptop, the five tabs that can be members. Three are voters, and can leave together."""

STALLED_SECONDS = 60.0

SETTLED_SECONDS = 1.5
"""The pause before a round's first fault, long enough to have five voters again."""

END_PAGES = ("kill", "kill with bridge", "close", "reload")
OF_TABS = (*END_PAGES, "hide", "freeze", "unplug", "pause browser")
OF_BRIDGES = ("kill bridge", "stop bridge", "pause bridge")
OF_GROUPS = ("close group", "kill group", "lock group", "unplug group")


class Round:
    """One round's faults."""

    def __init__(self, made: Classroom, chooser: random.Random, first: str | None) -> None:
        self.made = made
        self.chooser = chooser
        self.first = first
        """The first fault, if it is not left to chance."""
        self.done: list[str] = []
        self.silenced: set[str] = set()
        """Phones whose page, and with it the record of its votes, is gone."""
        self.last_reports: list[Report] = []
        """Such records, read just before the fault."""
        self.locked: list[Tab] = []
        self.unplugged: list[Tab] = []

    def present(self) -> list[Tab]:
        """The open tabs, without those of a group that is away."""
        return [tab for tab in self.made.tabs.values() if tab not in self.locked + self.unplugged]

    def voters(self) -> list[Tab]:
        """The phones that are present and still cast votes."""
        return [tab for tab in self.present() if tab.device.name not in {"laptop", *self.silenced}]

    async def strike(self) -> None:
        """One fault, mostly to the host. One phone always stays, visible and voting."""
        made, chooser = self.made, self.chooser
        tabs = self.present()
        awake = [tab for tab in self.voters() if not await tab.is_hidden()]
        hosts = [tab for tab in tabs if (await tab.status()).get("hosting")]
        victim = hosts[0] if hosts and chooser.random() < 0.7 else chooser.choice(tabs)
        fault = chooser.choice(OF_TABS + OF_BRIDGES + (OF_GROUPS if len(awake) > 2 else ()))
        if self.first and not self.done:
            fault, victim = self.first, chooser.choice(awake)
        if fault in OF_GROUPS:
            await self.to_group(fault, chooser.sample(awake, chooser.randint(2, len(awake) - 1)))
            return
        if victim is made.tabs.get("laptop") and fault == "unplug":
            fault = "kill"  # the laptop's cable is the bridge's: that is "pause bridge"
        if fault == "hide" and await victim.is_hidden():
            fault = "pause browser"  # a page that was frozen cannot be shown again
        if fault in (*END_PAGES, "freeze") and awake == [victim]:
            fault = "stop bridge"
        name = victim.device.name if fault in OF_TABS else "laptop"
        self.done.append(f"{fault}: {name}" if fault in OF_TABS else fault)
        say(f"  {self.done[-1]}")
        if fault in END_PAGES and victim in self.voters():
            self.last_reports.append(await report_of(victim, settled=False))
        await (self.to_tab(fault, victim) if fault in OF_TABS else self.to_bridge(fault))
        if fault in END_PAGES:
            self.silenced.add(name)

    async def to_tab(self, fault: str, tab: Tab) -> None:
        device = tab.device
        match fault:
            case "kill":
                await self.made.kill_browser(tab)
            case "kill with bridge":
                await self.made.kill_browser(tab)
                await self.to_bridge("kill bridge")
            case "hide":
                await sleep.hide([tab])
                await asyncio.sleep(self.chooser.uniform(0.2, 7))
                await sleep.show([tab])
            case "close":
                await self.made.close_tab(tab)
            case "reload":
                await tab.page.reload(wait_until="domcontentloaded")
            case "freeze":
                await device.set_lifecycle(tab.page, "frozen")
                await asyncio.sleep(self.chooser.uniform(0.2, 7))
                await device.set_lifecycle(tab.page, "active")
            case "unplug":
                device.host.unplug()
                await asyncio.sleep(self.chooser.uniform(0.2, 8))
                device.host.plug()
            case "pause browser":
                assert device.process is not None
                await self.pause(device.process.pid)

    async def to_group(self, fault: str, tabs: list[Tab]) -> None:
        names = [tab.device.name for tab in tabs]
        self.done.append(f"{fault}: {', '.join(names)}")
        say(f"  {self.done[-1]}")
        match fault:
            case "close group" | "kill group":
                end = self.made.close_tab if fault == "close group" else self.made.kill_browser
                await asyncio.gather(*(end(tab) for tab in tabs))
                self.silenced.update(names)
                return
            case "lock group":
                self.locked += await sleep.hide_and_stop(tabs)
            case "unplug group":
                await asyncio.gather(*(asyncio.to_thread(tab.device.host.unplug) for tab in tabs))
                self.unplugged += tabs
        # Otherwise they stay away until the rest have shown that they can do without them.
        if self.chooser.random() < 0.5:
            await asyncio.sleep(self.chooser.uniform(0.2, 8))
            await self.bring_back()

    async def bring_back(self) -> None:
        for tab in self.unplugged:
            tab.device.host.plug()
        sleep.resume(self.locked)
        await sleep.show(self.locked)
        self.locked, self.unplugged = [], []

    async def votes_pass(self) -> bool:
        """Whether every phone that is present gets votes through again."""
        try:
            for tab in self.voters():
                # What tabs acknowledge among themselves reaches the ledger only with a bridge.
                await tab.until("s.bridge", STALLED_SECONDS)
                had = await tab.page.evaluate("votes.acknowledged.length")
                await tab.until("votes.acknowledged.length >= x", STALLED_SECONDS, had + 3)
        except PlaywrightTimeout:
            traceback.print_exc()
            return False
        return True

    async def to_bridge(self, fault: str) -> None:
        bridge = self.made.bridge
        assert bridge.process is not None
        if fault == "pause bridge":
            await self.pause(bridge.process.pid)
            return
        if fault == "kill bridge":
            bridge.kill()
        else:
            await bridge.stop()
        await asyncio.sleep(self.chooser.uniform(0, 2))
        await bridge.start()

    async def pause(self, group: int) -> None:
        os.killpg(group, signal.SIGSTOP)
        await asyncio.sleep(self.chooser.uniform(0.3, 8))
        os.killpg(group, signal.SIGCONT)


async def one_round(here: Round) -> dict[str, Any]:
    made, chooser = here.made, here.chooser
    await made.restore()
    await made.script({"type": "clear"})
    for tab in made.phone_tabs:
        await tab.until("globalThis.votes !== undefined")  # only once the page has its state
        await tab.page.evaluate("Object.assign(votes, {next: 1, acknowledged: [], refused: []})")
    phones = made.phone_tabs
    async with voting(made, phones, interval=chooser.choice((10, 25, 60))) as outcome:
        await asyncio.sleep(SETTLED_SECONDS)
        quiet_until = time.time() * 1000
        for _ in range(chooser.randint(1, 2)):
            await here.strike()
            await asyncio.sleep(chooser.choice((0, 0.1, 0.3, 1, 2)))
        for phone in phones:
            if phone.device.name in here.silenced:
                made.tabs.pop(phone.device.name, None)
        passed = await here.votes_pass()
        if here.locked or here.unplugged:
            await here.bring_back()
            passed &= await here.votes_pass()
    gone = compare(here.last_reports, (await made.script())["state"])
    votes = [vote for report in outcome.reports + gone.reports for vote in report.acknowledged]
    for phone in phones:  # close reloaded pages too: the next round opens new ones
        if phone.device.name in here.silenced and phone.device.running:
            await phone.page.close()
    return {
        "faults": here.done,
        "quiet": [vote.done - vote.sent for vote in votes if vote.done < quiet_until],
        "longest": max(vote.done - vote.sent for vote in votes),
        "votes": len(votes),
        "stalled": int(not passed),
        "lost": len(outcome.lost + gone.lost),
        "doubled": len(outcome.doubled),
        "invented": len(outcome.invented + gone.invented),
        "refused": sum(len(report.refused) for report in outcome.reports + gone.reports),
        "unanswered": sum(r.cast - len(r.acknowledged) - len(r.refused) for r in outcome.reports),
    }


BAD = ("lost", "doubled", "invented", "refused", "unanswered", "stalled")


async def measure(seconds: float, seed: int, firsts: list[str]) -> tuple[dict[str, Any], bool]:
    before, chooser = machine(), random.Random(seed)
    done: list[dict[str, Any]] = []
    end = time.monotonic() + seconds
    broken = None
    async with classroom(APPS / "ledger", phones=PHONES) as made:
        while firsts or time.monotonic() < end:
            say(f"round {len(done) + 1}")
            here = Round(made, chooser, firsts.pop(0) if firsts else None)
            try:
                done.append(await one_round(here))
            except Exception as error:  # the class is in an unknown state, so the run ends
                traceback.print_exc()
                broken = {"faults": here.done, "error": repr(error)}
                break
        problems = made.problems()
    bad = {key: sum(one[key] for one in done) for key in BAD}
    quiet = summary([value for one in done for value in one["quiet"]]) if done else None
    longest = summary([one["longest"] for one in done]) if done else None
    result = {
        "benchmark": "chaos",
        "seed": seed,
        "rounds": len(done),
        "faults": Counter(fault.partition(":")[0] for one in done for fault in one["faults"]),
        "votes": sum(one["votes"] for one in done),
        **bad,
        "bad_rounds": [one["faults"] for one in done if any(one[key] for key in BAD)],
        "broken_round": broken,
        "longest_wait_of_a_round_ms": longest,
        "baseline_vote_ms": quiet,
        "ratio": round(longest["median"] / quiet["median"], 1) if longest and quiet else None,
        "page_problems": problems,
        "machine": before,
    }
    return result, not any(bad.values()) and not problems and not broken


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--seconds", type=float, default=120.0)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(10**6))
    parser.add_argument(
        "--first",
        nargs="+",
        default=[],
        choices=OF_TABS + OF_BRIDGES + OF_GROUPS,
        help="begin one round with each of these faults, to a phone or the bridge",
    )
    arguments = parser.parse_args()
    result, ok = asyncio.run(measure(arguments.seconds, arguments.seed, arguments.first))
    finish(result, ok=ok)
