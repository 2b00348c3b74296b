"""Traffic: the bytes that a class puts on the network, in normal use and when its host fails.

This is the evaluation that the FTCS paper proposes in section 4. A class grows to each size of
``--tabs``, the laptop's tab included, and votes. That is repeated for each strategy.

- The first ten devices each have a host and a browser. The others share one, with a context each.
- The switch counts each Ethernet frame once, at its sender's port, with all headers. WebRTC
  between tabs of one host passes no switch, so it is counted on the loopback.
- Each system has a port, so an origin, of its own: phones join with cold caches.
- A class is *stable* when every page has a host, a quorum and its data channels, and none has
  seen these, the successors or its own replica change for a second. Times end at the last change.
  Bytes include the quiet second.
- Every page must end up with every vote, exactly once. Only ``ack="leader"`` may lose some, and
  only with its host.

The laptop's tab talks to its bridge off the network, so that is not counted. On a Wi-Fi, a frame
between two wireless devices would cross the air twice. A return lasts from opening the page, or
starting the bridge, until the laptop hosts a stable class again. It includes starting Python and
the three seconds that a host waits before it hands over. Failures have one or two samples in a run;
``--hosts`` and ``--laptops`` take more.

Baseline: the same page at a plain Starlette server (``ledger_server.py``). Both servers accept
Chromium's offer to compress the WebSocket.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import itertools
import shutil
import socket
import subprocess
import time
from collections.abc import Awaitable, Sequence
from pathlib import Path
from typing import Any

from playwright.async_api import Page, async_playwright
from shared.baselines import PlainServer
from shared.experiment import Experiment
from shared.figures import Figure, Measurements
from shared.losses import kill_laptop

from tests.e2e.classroom import APPS, Bridge, Classroom, Tab, until
from tests.e2e.ledger import Outcome, compare, report_of
from tests.lan.browsers import Device
from tests.lan.lan import Host, Lan
from tests.lan.lock import only_class

FIGURES = {
    "joining": Figure("Traffic until the whole class has joined", "kB", "tabs", "bars", log=True),
    "voting": Figure("Traffic per vote, at ten votes a second", "kB", "tabs", "bars"),
    "idle": Figure("Traffic while nobody votes", "kB/s", "tabs"),
    "vote_time": Figure("Time until a vote is acknowledged", "ms", "tabs", "bars"),
    "failure_bytes": Figure("Traffic until the class is stable", "kB", "tabs", "bars", log=True),
    "failure_time": Figure("Time until the class is stable", "ms", "tabs", "bars"),
    "failure_vote": Figure("Time until the next vote is acknowledged", "ms", "tabs"),
    "early_losses": Figure('Votes that ack="leader" acknowledges and loses', ""),
}

SYSTEMS = {
    "plain": ("plain Starlette", ""),
    "passive": ("ftweb, passive", 'replication="passive"'),
    "active": ("ftweb, active", 'replication="active"'),
    "leader": ('ftweb, ack="leader"', 'ack="leader"'),
}
"""The label of each, and its argument to ``init_server``."""

OWN_HOSTS = 10
"""Forty browsers would be too much for two cores."""

ETHERNET_HEADER_BYTES = 14
VOTES = 30
VOTE_EVERY_MS = 100
LULL_SECONDS = 4.0
"""The group rests after three seconds."""

IDLE_SECONDS = 10.0
"""Two rounds of pings and heartbeats."""

WATCH = """async () => {
    while (!globalThis.votes) await new Promise(resolve => setTimeout(resolve, 50));
    let seen;
    globalThis.changed = Date.now();
    connection.onStatus?.(s => {
        const now = JSON.stringify([s.hostId, s.quorum, s.successors, s.channels, s.standby]);
        if (now !== seen) [seen, changed] = [now, Date.now()];
    });
}"""

STABLE = """async ([formerHost, state]) => {
    for (;;) {
        const s = connection.status();
        const served = s.quorum && s.hostId && s.hostId !== formerHost && s.state === state;
        const others = s.successors.filter(id => id !== s.nodeId && !s.bridges.includes(id));
        const wired = !s.bridge || s.channels >= others.length;
        const left = changed + 1000 - Date.now();
        if (served && wired && s.standby !== "loading" && left <= 0) return changed;
        await new Promise(resolve => setTimeout(resolve, left > 0 ? left : 500));
    }
}"""

CAST_AT = """moments => {
    const cast = at => new Promise(done => setTimeout(() => done(votes.cast()), at - Date.now()));
    globalThis.allCast = Promise.all(moments.map(cast));
}"""
CAST_NOW = "async () => { votes.cast(); await votes.settled(); return votes.acknowledged.at(-1); }"

LEAVE = "setTimeout(() => location.replace('about:blank'), 100)"
"""Replacing the page keeps it out of the back/forward cache."""


def now() -> float:
    """Milliseconds on the clock that the pages read too."""
    return time.time() * 1000


class Meter:
    """Counts the bytes of every Ethernet frame that the devices send."""

    def __init__(self, lan: Lan, shared: Host) -> None:
        for host in lan.hosts.values():
            # Otherwise TCP hands over 64 kB under a single header.
            host.run("ip", "link", "set", "eth0", "gso_max_segs", "1")
        # /proc shows the counters of a process's namespace. The LAN ends this one when it closes.
        command = lan.host("laptop").tie("ip", "netns", "exec", lan.switch, "sleep", "infinity")
        self._resident = subprocess.Popen(command)
        # The loopback's own counters include the debugger, so copy the UDP packets instead.
        self._looped = 0
        self._loopback = shared.new_socket(socket.SOCK_RAW, socket.IPPROTO_UDP)
        self._loopback.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2**24)
        self._loopback.setblocking(False)
        self._loopback.bind((shared.address, 0))
        self._loopback.connect((shared.address, 0))
        asyncio.get_running_loop().add_reader(self._loopback, self._count_packet)

    def _count_packet(self) -> None:
        with contextlib.suppress(OSError):  # the socket reports ICMP errors too
            self._looped += ETHERNET_HEADER_BYTES + len(self._loopback.recv(2**16))

    def kilobytes(self, devices: Sequence[Device]) -> float:
        """What these devices have sent so far."""
        lines = Path(f"/proc/{self._resident.pid}/net/dev").read_text().splitlines()[2:]
        received = {row[0]: int(row[1]) for row in map(str.split, lines)}
        return (self._looped + sum(received[f"{one.host.port}:"] for one in devices)) / 1000


def server_for(system: str, lan: Lan) -> Bridge:
    """The ledger app on one of SYSTEMS, not yet started. All other options are the defaults."""
    laptop, port = lan.host("laptop"), 8765 + list(SYSTEMS).index(system)
    if system == "plain":
        return PlainServer(laptop, APPS / "ledger", port=port)
    app = shutil.copytree(APPS / "ledger", lan.directory / system)
    before, after = (app / "app.py").read_text().split('on_quorum_loss="continue"')
    (app / "app.py").write_text(before + SYSTEMS[system][1] + after)
    return Bridge(laptop, app, port=port)


class Lesson:
    """One system in a growing class, and the scenes that are measured there."""

    def __init__(self, system: str, made: Classroom, meter: Meter, found: Measurements) -> None:
        self.made, self.meter, self.found = made, meter, found
        self.label = SYSTEMS[system][0]
        self.plain = system == "plain"
        self.size = 0
        self.joining = 0.0
        made.bridge = server_for(system, made.lan)

    def sent(self) -> float:
        return self.meter.kilobytes(self.devices)

    @property
    def devices(self) -> list[Device]:
        return [self.made.laptop, *self.made.phones][: self.size]

    @property
    def phones(self) -> list[Tab]:
        return [tab for name, tab in self.made.tabs.items() if name != "laptop"]

    async def everywhere(self, script: str, argument: Any = None) -> list[Any]:
        tabs = self.made.tabs.values()
        return await asyncio.gather(*(tab.evaluate(script, argument) for tab in tabs))

    async def stable(self, former_host: str = "", state: str = "connected") -> float:
        """Wait until the class has not changed for a second. Return the time of its last change."""
        return float(max(await self.everywhere(STABLE, [former_host, state])))

    async def start_browsers(self) -> None:
        missing = [device for device in self.devices if not device.running]
        for some in itertools.batched(missing, 3):
            await asyncio.gather(*(device.stop() for device in some))
            await asyncio.gather(*(device.start(self.made.playwright) for device in some))
        for device in missing:
            if not device.context.pages:
                await device.context.wait_for_event("page")
        shared = self.devices[-1]
        while len(self.seats()) < self.size:
            context = await shared.browser.new_context(no_viewport=True)
            shared.watch(await context.new_page())

    def seats(self) -> list[tuple[Device, Page]]:
        """The only page of each browser context, starting with the laptop's."""
        running = [device for device in self.devices if device.running]
        return [(one, context.pages[0]) for one in running for context in one.browser.contexts]

    async def open(self, seat: int) -> Tab:
        device, page = self.seats()[seat]
        await page.goto(self.made.url_for(device), wait_until="domcontentloaded")
        await page.evaluate(WATCH)
        self.made.tabs[f"phone{seat}" if seat else "laptop"] = tab = Tab(device, page)
        return tab

    async def open_laptop(self) -> None:
        """Start whatever is not running, and wait until the laptop's tab hosts."""
        made = self.made
        await self.start_browsers()
        if made.bridge.process is None or made.bridge.process.poll() is not None:
            await made.bridge.start()
        if "laptop" not in made.tabs:
            await self.open(0)
        if not self.plain:
            await made.presenter.until("s.hosting && s.quorum", 60)

    async def ledger(self) -> Outcome:
        """Stop voting, and check that all pages agree and that nothing is doubled or refused."""
        reports = await asyncio.gather(*(report_of(tab) for tab in self.made.tabs.values()))
        states: list[Any] = []

        async def agreed() -> bool:
            """Twice in a row, since the state may lag behind the replies."""
            earlier = states[:1]
            states[:] = await self.everywhere("connection.state")
            return all([state] == earlier for state in states)

        await until(agreed, pause=0.2)
        outcome = compare(reports, states[0])
        refused = [vote for report in reports for vote in report.refused]
        wrong = [*outcome.doubled, *outcome.invented, *refused]
        assert not wrong, f"doubled, invented or refused: {wrong}"
        return outcome

    async def join(self, size: int) -> None:
        """Phones join, two at a time. Each casts a first vote, which opens its session."""
        self.size = size
        await self.open_laptop()
        entrance, before = asyncio.Semaphore(2), self.sent()

        async def enter(seat: int) -> None:
            async with entrance:
                tab = await self.open(seat)
                await tab.evaluate(CAST_NOW)
                if not self.plain:
                    await tab.until("s.ready || (s.standby === 'waiting' && s.channels > 0)", 60)

        async with asyncio.TaskGroup() as group:
            for seat in range(len(self.made.tabs), size):
                group.create_task(enter(seat))
        if not self.plain:
            await self.stable()
        self.joining += self.sent() - before
        self.found.add("joining", self.label, size, self.joining)

    async def vote(self) -> None:
        """Phones vote in turn, so slowly that ftweb merges no changes."""
        phones, start = self.phones, now() + 500
        moments = [start + VOTE_EVERY_MS * number for number in range(VOTES)]
        await asyncio.gather(
            *(tab.evaluate(CAST_AT, moments[n :: len(phones)]) for n, tab in enumerate(phones))
        )
        await asyncio.sleep((start - 10 - now()) / 1000)
        before = self.sent()
        await asyncio.sleep(VOTES * VOTE_EVERY_MS / 1000)
        kilobytes = self.sent() - before
        await self.everywhere("globalThis.allCast")
        outcome = await self.ledger()
        votes = [vote for report in outcome.reports for vote in report.acknowledged]
        times = [vote.done - vote.sent for vote in votes if vote.sent > start - VOTE_EVERY_MS]
        assert (len(times), outcome.lost) == (VOTES, []), f"{len(times)} votes, {outcome.lost} lost"
        self.found.add("voting", self.label, self.size, kilobytes / VOTES)
        self.found.add("vote_time", self.label, self.size, *times)

    async def idle(self) -> None:
        await asyncio.sleep(LULL_SECONDS)
        before = self.sent()
        await asyncio.sleep(IDLE_SECONDS)
        self.found.add("idle", self.label, self.size, (self.sent() - before) / IDLE_SECONDS)

    async def lose_and_return(self, what: str) -> None:
        """Kill the "host" (the laptop's browser) or the whole "laptop", and bring it back."""
        made = self.made
        await self.open_laptop()
        await made.can_lose(2 if self.size > 3 else 1)
        has_python = "!connection.presenter && connection.status().ready"
        standbys = sum(await self.everywhere(has_python))
        host, before = (await made.presenter.status())["nodeId"], self.sent()

        async def record(event: str, began: float, stable: float) -> None:
            nonlocal standbys
            kilobytes = self.sent() - before
            earlier, standbys = standbys, sum(await self.everywhere(has_python))
            if standbys > earlier:
                event += ", another phone loads Python"
            self.found.add("failure_bytes", event, self.size, kilobytes)
            self.found.add("failure_time", event, self.size, stable - began)

        gone = await (made.kill_browser(made.presenter) if what == "host" else kill_laptop(made))
        _, _, acknowledged, _ = await self.phones[-1].evaluate(CAST_NOW)
        stable = await self.stable(host, "connected" if what == "host" else "no-bridge")
        await record(f"{what} lost", gone, stable)
        self.found.add("failure_vote", f"{what} lost", self.size, acknowledged - gone)

        await self.start_browsers()
        host = (await self.phones[0].status())["hostId"]
        back, before = now(), self.sent()
        await self.open_laptop()
        await record(f"{what} returns", back, await self.stable(host))
        lost = (await self.ledger()).lost
        assert not lost, f"lost: {lost}"

    async def lose_early_replies(self) -> None:
        """Hosts fail in three ways in a class of at most ten. Each tab casts ten votes a second."""
        made = self.made
        for shared in self.devices[OWN_HOSTS:]:
            shared.kill()
        made.tabs = {name: tab for name, tab in made.tabs.items() if tab.holder.running}
        self.size = len(made.tabs)
        await self.stable()
        assert "early" in await made.bridge.healthz(), "no reply was early"
        kills = max(1, self.size - 5)
        for fault, times in ("laptop unplugged", 1), ("laptop killed", 1), ("host killed", kills):
            await self.open_laptop()
            counts = [await self.early_loss(fault) for _ in range(times)]
            totals = times, *map(sum, zip(*counts, strict=True))
            for column, total in zip(("faults", "acknowledged", "lost"), totals, strict=True):
                self.found.add("early_losses", fault, column, total)

    async def early_loss(self, fault: str) -> tuple[int, int]:
        """How many votes the surviving pages had acknowledged around one fault, and lost."""
        made = self.made
        await made.can_lose(2 if len(made.tabs) > 3 else 1)
        host = await made.host_tab()
        term = (await host.status())["term"]
        await self.everywhere("votes.acknowledged = []; votes.start(100)")
        await asyncio.sleep(0.5)
        if fault == "laptop unplugged":
            made.laptop.host.unplug()
        else:
            await (kill_laptop(made) if fault == "laptop killed" else made.kill_browser(host))
        try:
            for tab in self.phones:
                await tab.until("votes.acknowledged.at(-1)?.[3] > x", argument=term)
        finally:
            made.laptop.host.plug()
        outcome = await self.ledger()
        return sum(len(report.acknowledged) for report in outcome.reports), len(outcome.lost)

    async def end(self) -> None:
        """Leave the pages and end the server. The browsers stay for the next system."""
        self.made.tabs.clear()
        pages = [page for _, page in self.seats()]
        await asyncio.gather(*(page.evaluate(LEAVE) for page in pages))
        await asyncio.gather(*(page.wait_for_url("about:blank") for page in pages))
        if self.made.bridge.process is not None:
            self.made.bridge.kill()


async def teach(
    lesson: Lesson, system: str, options: argparse.Namespace, experiment: Experiment
) -> None:
    """Play all scenes of one system."""

    async def play(name: str, scene: Awaitable[None], seconds: float = 60) -> bool:
        before = len(experiment.problems)
        async with experiment.scene(f"{lesson.label}, {name}", seconds):
            await scene
        return len(experiment.problems) == before

    for size in sorted(options.tabs):
        if not await play(f"{size} join", lesson.join(size), 60 + 3 * size):
            break
        await play(f"{size} vote", lesson.vote())
        if system == "passive":
            await play(f"{size} idle", lesson.idle())
            for what in ["host"] * options.hosts + ["laptop"] * options.laptops:
                if not await play(f"{size} lose the {what}", lesson.lose_and_return(what)):
                    break
    if system == "leader":
        await play("losses", lesson.lose_early_replies(), 120)
    await play("end", lesson.end())
    experiment.problems += lesson.made.problems()


async def measure(options: argparse.Namespace, experiment: Experiment) -> None:
    with only_class(), Lan() as lan:
        async with async_playwright() as playwright:
            made = Classroom(lan, playwright, phones=OWN_HOSTS)
            meter = Meter(lan, made.phones[-1].host)
            try:
                for system in options.systems:
                    lesson = Lesson(system, made, meter, experiment.figures)
                    await teach(lesson, system, options, experiment)
            finally:
                await made.close()


def main() -> None:
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--tabs", type=int, nargs="+", default=[3, 10, 40], help="3 or more")
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    parser.add_argument("--hosts", type=int, default=2, help="hosts lost at each size")
    parser.add_argument("--laptops", type=int, default=1, help="laptops lost at each size")
    options = parser.parse_args()
    experiment = Experiment("traffic")
    asyncio.run(measure(options, experiment))
    experiment.finish()


if __name__ == "__main__":
    main()
