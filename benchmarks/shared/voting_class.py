"""A laptop and many phones' pages of the voting app, which tap an answer at the same instant.

The pages share one browser and one host of the LAN, but each has its own process and storage.
"""

from __future__ import annotations

import asyncio
import contextlib
import tempfile
import time
from collections import Counter
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from playwright.async_api import async_playwright

from ftweb.limits import STANDBYS
from ftweb.raft import Settings
from shared.cpu import find_processes, seconds_of
from shared.voting_year import CONNECT, LOADER, PATIENCE, load_lessons, send
from tests.e2e.classroom import VOTING, Classroom, Tab, until, with_code
from tests.lan.browsers import PHONE
from tests.lan.lan import Lan

OPTIONS = ["Iron", "Tin", "Lead", "Zinc"]

COUNT_CASTS = """
def cast_and_count(poll, *ballot, cast=ballots.cast):
    poll["_casts"] = poll.get("_casts", 0) + 1
    cast(poll, *ballot)

ballots.cast = cast_and_count
"""
"""A device's ballot replaces its earlier one, so a doubled vote would not show in the tally."""

KEEP_CONNECTIONS = """{
    globalThis.peerConnections = [];
    const create = RTCPeerConnection.prototype.createDataChannel;
    RTCPeerConnection.prototype.createDataChannel = function (...given) {
        peerConnections.push(this);
        return create.apply(this, given);
    };
}"""
READ_BYTES = """async () => {
    globalThis.peerBytes ??= new Map();
    for (const one of peerConnections.filter(one => one.connectionState === "connected"))
        for (const { type, bytesSent, bytesReceived } of (await one.getStats()).values())
            if (type === "transport") peerBytes.set(one, bytesSent + bytesReceived);
    return [...peerBytes.values()].reduce((sum, bytes) => sum + bytes, 0);
}"""
WATCH_STATUS = """() => {
    globalThis.seen = [];
    connection.onStatus(({ state, bridge, role, hosting, hostId, epoch, term, channels }) =>
        seen.push([Date.now(), { state, bridge, role, hosting, hostId, epoch, term, channels }]));
}"""
TAP = """([at, option]) => {
    seen.length = 0;
    const ballot = document.querySelector(".ballot");
    globalThis.receipt = new Promise(done => setTimeout(() => {
        ballot.querySelector(`input[value="${option}"]`).click();
        const watcher = new MutationObserver(() => {
            if (!ballot.hasAttribute("data-recorded")) return;
            watcher.disconnect();
            done(Date.now());
        });
        watcher.observe(ballot, { attributes: true });
    }, at - Date.now()));
}"""
SHOWS = "document.querySelector('[data-testid=poll-question]')?.textContent.startsWith(x)"

type Fault = Callable[[], Awaitable[Any]]


@dataclass(frozen=True)
class Round:
    """What happened from a tap until the last receipt. Times are in milliseconds."""

    tapped_at: float
    wait: float
    processor: dict[Tab, float]
    channel_bytes: dict[Tab, int]


class VotingClass:
    """The pages, and the votes that they have had confirmed in the present question."""

    def __init__(self, made: Classroom, pages: list[Tab], pids: dict[Tab, int]) -> None:
        self.made = made
        self.pages = pages
        self._pids = pids
        self._questions = self._rounds = 0
        self._poll_id = ""
        self._choices: list[str] = []

    async def evaluate(self, expression: str, argument: Any = None) -> list[Any]:
        """Evaluate an expression in every page."""
        return await asyncio.gather(*(page.evaluate(expression, argument) for page in self.pages))

    async def restore(self) -> None:
        """Start the laptop if it is down, and wait until it hosts a class that is at rest."""
        made = self.made
        if "laptop" not in made.tabs:
            # One thing at a time, since a real laptop would not take the phones' processors.
            linked = f"s.channels >= {Settings().max_tabs}"
            await asyncio.gather(*(page.until(linked, PATIENCE) for page in self.pages))
            await made.bridge.start(PATIENCE)
            await asyncio.gather(*(page.until("s.bridge", PATIENCE) for page in self.pages))
            await until(self._is_idle, PATIENCE, 0)
            await made.open(made.laptop)
        await made.presenter.until("s.hosting && s.ready", PATIENCE)
        await made.presenter.evaluate(CONNECT)
        await until(self._is_whole, PATIENCE, 0.5)
        await until(self._is_idle, PATIENCE, 0)

    async def _is_whole(self) -> bool:
        health, members = await self.made.bridge.healthz(), Settings().max_tabs
        host = (await self.made.presenter.status())["nodeId"]
        statuses = await self.evaluate("ftweb.status()")
        standbys = sum(status["ready"] for status in statuses)
        if health["spare"] < 2 or standbys < min(len(statuses), STANDBYS - 1):
            return False
        return all(
            status["state"] == "connected"
            and status["hostId"] == health["host"] == host
            and status["standby"] != "loading"
            and status["channels"] >= members
            and len(status["successors"]) == members + 1
            for status in statuses
        )

    async def _is_idle(self) -> bool:
        """Whether the pages use less than half a core. Browsers compile long after a start."""
        before = self._read_processor()
        await asyncio.sleep(1)
        return sum(self._read_processor().values()) - sum(before.values()) < 500

    def _read_processor(self) -> dict[Tab, float]:
        return {page: 1000 * sum(seconds_of([pid]).values()) for page, pid in self._pids.items()}

    async def ask(self) -> None:
        """Ask a new question, and wait until every page shows it."""
        self._questions, self._rounds = self._questions + 1, 0
        question = f"{self._questions}. Which metal melts first?"
        members = {"kind": "single", "question": question, "options": OPTIONS}
        self._poll_id = (await send(self.made.presenter, "create_poll", **members))["poll_id"]
        await asyncio.gather(*(page.until(SHOWS, argument=question) for page in self.pages))

    async def tap(self, fault: Fault | None = None) -> Round:
        """Have every page tap another answer than its last one, just after the fault."""
        self._rounds += 1
        self._choices = [str((n + self._rounds) % len(OPTIONS)) for n in range(len(self.pages))]
        bytes_before = await self.evaluate(READ_BYTES)
        at = time.time() + 1
        for page, choice in zip(self.pages, self._choices, strict=True):
            await page.evaluate(TAP, [at * 1000, choice])
        receipts = asyncio.ensure_future(self.evaluate("receipt"))
        await asyncio.sleep(at - time.time() - 0.1)
        before = self._read_processor()
        await asyncio.sleep(at - time.time() - 0.02)
        if fault is not None:
            await fault()
        wait = max(await asyncio.wait_for(receipts, PATIENCE)) - at * 1000
        used = {page: now - before[page] for page, now in self._read_processor().items()}
        moved = zip(self.pages, bytes_before, await self.evaluate(READ_BYTES), strict=True)
        return Round(at * 1000, wait, used, {page: now - then for page, then, now in moved})

    async def check_votes(self) -> list[str]:
        """Compare the question's ballots with the taps, and describe each difference."""
        poll = await self.made.presenter.evaluate("id => connection.state.polls[id]", self._poll_id)
        counts = (await send(self.made.presenter, "tally", poll_id=self._poll_id))["counts"]
        shown = await self.evaluate("id => connection.state.polls[id].mine", self._poll_id)
        found = {
            "votes": (poll["_casts"], self._rounds * len(self.pages)),
            "the tally": (Counter(counts), Counter(self._choices)),
            "the pages' answers": (shown, self._choices),
        }
        return [f"{name}: {got}, not {due}" for name, (got, due) in found.items() if got != due]


@contextlib.asynccontextmanager
async def start_class(pages: int, lessons: int) -> AsyncIterator[VotingClass]:
    """Start a class on a LAN of its own, with so many earlier lessons in its state."""
    with Lan() as lan, tempfile.TemporaryDirectory() as folder:
        app = with_code(VOTING, LOADER + COUNT_CASTS, Path(folder))
        async with async_playwright() as playwright:
            made = Classroom(lan, playwright, app, phones=1)
            try:
                await asyncio.gather(made.bridge.start(), made.phones[0].start(playwright))
                if lessons:
                    await load_lessons(made, lessons)
                else:
                    await (await made.open(made.laptop)).until("s.hosting && s.ready", PATIENCE)
                tabs = [await _open_page(made) for _ in range(pages)]
                yield VotingClass(made, tabs, await find_processes(tabs))
            finally:
                made.bridge.kill()
                await made.close()


async def _open_page(made: Classroom) -> Tab:
    device, (width, height) = made.phones[0], PHONE
    page = await device.browser.new_page(viewport={"width": width, "height": height})
    device.watch(page)
    await page.add_init_script(KEEP_CONNECTIONS)
    await page.goto(made.bridge.join_url)
    tab = Tab(device, page)
    await tab.until("s.hostId", PATIENCE)
    await tab.evaluate(CONNECT)
    await tab.evaluate(WATCH_STATUS)
    return tab
