"""A bridge and equal tabs that chat: what ``raft_paper.py`` and ``raft_future.py`` share.

- Every tab is a phone with a process of its own. There is no laptop's tab, so the lead stays with
  whoever has won it, as in the paper.
- Each scene begins with a whole cluster at rest. After it, every tab must hold every line once and
  in order.
- A scene that fails is noted as a problem, and the next one gets a new cluster.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import shutil
import signal
import sys
import time
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from playwright.async_api import async_playwright

from ftweb.raft.settings import Settings
from shared.cpu import find_processes
from shared.figures import Measurements
from shared.results import finish, machine, say
from tests.e2e.classroom import Classroom, Tab, until
from tests.lan.browsers import Device
from tests.lan.lan import Lan

DEFAULT_TIMEOUT = int(Settings().election_timeout)

REST_SECONDS = 1.0
"""A browser keeps compiling for a moment after Python has started."""

FTWEB_WITH_APP = """
import runpy, sys, ftweb.app
ftweb.app.load_app(sys.argv[2])
runpy.run_module("ftweb", run_name="__main__")
"""
"""A bridge does not import the app by itself, but its node needs the same timeout as the tabs."""

CHANNEL_OPTIONS = """{
    const create = RTCPeerConnection.prototype.createDataChannel;
    RTCPeerConnection.prototype.createDataChannel = function (label, options) {
        return create.call(this, label, { ...options, %s });
    };
}"""


@dataclass(frozen=True, kw_only=True)
class Setup:
    tabs: int
    timeout: int = DEFAULT_TIMEOUT
    adaptive: bool = True
    apart: bool = False
    """Each tab has its own browser and host, so that Wi-Fi can be emulated between them."""
    channels: str = ""
    """Further options of ``createDataChannel``, in JavaScript."""

    @property
    def patience(self) -> float:
        """A scene's time limit in seconds."""
        return 45 + 1.5 * self.tabs


def now() -> float:
    """The pages' clock."""
    return time.time() * 1000


class Cluster:
    """The tabs that take part, and what scenes do to them."""

    def __init__(self, made: Classroom, setup: Setup) -> None:
        self.made = made
        self.setup = setup
        self.tabs: list[Tab] = []
        self.start_ms = 0.0
        """From the order to join until the cluster was up."""
        self._pids: dict[Tab, int] = {}
        self._away: dict[Tab, signal.Signals] = {}

    async def start(self) -> None:
        """Load all pages, then let them join at once."""
        made = self.made
        await asyncio.gather(made.bridge.start(), *(p.start(made.playwright) for p in made.phones))
        devices = made.phones if self.setup.apart else made.phones * self.setup.tabs
        self.tabs = [await self._open(device) for device in devices]
        started = now()
        up = await self.ask(f"chat.join().then(() => chat.up({self._members()}))")
        self.start_ms = max(up) - started

    async def _open(self, device: Device) -> Tab:
        if self.setup.apart:
            page = device.context.pages[0]
        else:
            page = await device.browser.new_page(no_viewport=True)  # in a context of its own
            device.watch(page)
        if self.setup.channels:
            await page.add_init_script(CHANNEL_OPTIONS % self.setup.channels)
        await page.goto(self.made.bridge.join_url)
        return Tab(device, page)

    async def restore(self) -> None:
        """Bring back the bridge and stopped tabs, replace killed tabs, and wait for rest."""
        bridge = self.made.bridge
        if bridge.process is not None and bridge.process.poll() is not None:
            await bridge.start()
        while self._away:
            tab, how = self._away.popitem()
            if how is signal.SIGSTOP:
                os.kill(self._pids[tab], signal.SIGCONT)
            else:
                await tab.page.close()
                tab = await self._open(tab.device)
                await tab.evaluate("chat.join()")
            self.tabs.append(tab)
        await until(self._is_whole, self.setup.patience, 0.25)

    async def _is_whole(self) -> bool:
        size, health = len(self.tabs), await self.made.bridge.healthz()
        if health["spare"] < (1 if size < 4 else 2):
            return False
        return all(
            status["bridge"]
            and status["hostId"] == health["host"] is not None
            and status["hosting"] == (status["nodeId"] == health["host"])
            and status["standby"] != "loading"
            and status["channels"] >= min(size - 1, Settings().max_tabs)
            and len(status["successors"]) == self._members()
            for status in await self.ask("ftweb.status()")
        )

    def _members(self) -> int:
        return min(len(self.tabs), Settings().max_tabs) + 1  # and the bridge

    async def ask(self, expression: str) -> list[Any]:
        """Evaluate the expression in every tab."""
        return await asyncio.gather(*(tab.evaluate(expression) for tab in self.tabs))

    async def expect(self, moment: str) -> None:
        """Have each tab watch for a moment. :meth:`reached` returns the latest."""
        await self.ask(f"void (globalThis.expected = {moment})")

    async def reached(self) -> float:
        return float(max(await self.ask("expected")))

    async def roles(self) -> tuple[Tab, list[Tab], list[Tab]]:
        """The leader, the other voters, and the rest with the standbys first."""
        status = dict(zip(self.tabs, await self.ask("ftweb.status()"), strict=True))
        leader = next((tab for tab in self.tabs if status[tab]["hosting"]), None)
        assert leader is not None, "no tab leads"
        voters = [tab for tab in self.tabs if status[tab]["role"] == "follower"]
        rest = [tab for tab in self.tabs if tab is not leader and tab not in voters]
        return leader, voters, sorted(rest, key=lambda tab: not status[tab]["ready"])

    @contextlib.asynccontextmanager
    async def chatting(self, sender: Tab) -> AsyncIterator[None]:
        """Begin with no lines. Afterwards every tab must hold exactly those of the sender."""
        await sender.evaluate("chat.clear()")
        await self.ask("chat.emptied()")
        yield
        count = len(await sender.evaluate("chat.stop()"))
        for lines in await self.ask(f"chat.holds({count}).then(chat.lines)"):
            assert lines == list(range(count)), f"{count} lines were sent, a tab holds {lines}"

    async def lose(
        self, victims: Sequence[Tab], how: signal.Signals, sender: Tab
    ) -> tuple[float, float] | None:
        """Signal the victims' processes while another tab sends ten lines a second.

        Returns:
            the ms until a line sent afterwards is acknowledged, and until the dead are evicted.
            None, with no signal sent, if the first victim has lost the lead in the meantime.
        """
        if not self._pids.keys() >= set(victims):
            device = victims[0].device
            self._pids |= await find_processes([tab for tab in self.tabs if tab.device is device])
        dead = [(await tab.status())["nodeId"] for tab in victims]
        async with self.chatting(sender):
            await self.expect(f"chat.evicted({json.dumps(dead)})")
            await sender.evaluate("chat.start(100)")
            await asyncio.sleep(REST_SECONDS / 2)
            if not (await victims[0].status())["hosting"]:
                return None
            gone = now()
            for tab in victims:
                os.kill(self._pids[tab], how)
                self._away[tab] = how
                self.tabs.remove(tab)
            _, served = await sender.evaluate("chat.say()")
            await sender.evaluate("expected")  # asking all tabs sooner would slow them down
            return served - gone, await self.reached() - gone

    def problems(self) -> list[str]:
        """Errors in pages. Killed ones count as crashed; any other crash fails its scene."""
        return [problem for problem in self.made.problems() if "the page crashed" not in problem]


@contextlib.asynccontextmanager
async def running(setup: Setup, problems: list[str]) -> AsyncIterator[Cluster]:
    """A cluster at rest on a LAN of its own. Errors in its pages are added to the problems."""
    with Lan() as lan:
        lan.ftweb = (sys.executable, "-c", FTWEB_WITH_APP)
        app = shutil.copytree(Path(__file__).with_name("lines_app"), lan.directory / "lines")
        with (app / "app.py").open("a", encoding="utf-8") as code:
            code.write(f"\nuse_timeout({setup.timeout}, adaptive={setup.adaptive})\n")
        async with async_playwright() as playwright:
            phones = setup.tabs if setup.apart else 1
            made = Classroom(lan, playwright, app, phones=phones, options=["--no-mdns"])
            cluster = Cluster(made, setup)
            try:
                async with asyncio.timeout(2 * setup.patience):
                    await cluster.start()
                    await cluster.restore()
                await asyncio.sleep(REST_SECONDS)
                yield cluster
            except Exception:
                with contextlib.suppress(Exception):
                    for status in await asyncio.wait_for(cluster.ask("ftweb.status()"), 3):
                        say(json.dumps(status))
                raise
            finally:
                problems += [f"{setup}: {problem}" for problem in cluster.problems()]
                if made.bridge.process is not None:
                    made.bridge.kill()
                await made.close()


type Scene = Callable[[Cluster, Measurements], Awaitable[None]]
type Plan = list[tuple[Setup, list[Scene]]]


async def play(setup: Setup, scenes: list[Scene], found: Measurements) -> list[str]:
    """Run scenes in one cluster, or in a second one after a failure. Return the problems."""
    problems: list[str] = []
    waiting, started = deque(scenes), time.monotonic()
    for _ in range(2):
        name = "setting up"
        try:
            async with running(setup, problems) as cluster:
                while waiting:
                    scene = waiting.popleft()
                    name = scene.__name__
                    say(f"{setup.tabs} tabs, after {time.monotonic() - started:.0f} s: {name}")
                    async with asyncio.timeout(setup.patience):
                        await cluster.restore()
                        await scene(cluster, found)
        except Exception as error:
            problems.append(f"{setup}, {name}: {error!r}")
            say(problems[-1])
        if not waiting:
            return problems
    return [*problems, f"{setup}: {len(waiting)} scenes were not run"]


def run(benchmark: str, plan: Plan) -> None:
    """Run a plan, print the result and exit."""
    Device.reports_network = False
    where, found, problems = machine(), Measurements(), []
    for setup, scenes in plan:
        problems += asyncio.run(play(setup, scenes, found))
    result = {"benchmark": benchmark, "figures": found, "problems": problems, "machine": where}
    finish(result, ok=not problems)
