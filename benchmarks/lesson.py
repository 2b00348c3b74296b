"""A lesson with phones that lock, wake, roam and leave: how long do the awake ones wait?

The ledger app (``on_quorum_loss="continue"``) runs on a laptop that is wired to the access point
and never fails. Each phone is a Chromium on the busy Wi-Fi, led by ``shared/lesson_script.py``.

- Each tap sends one vote to ftweb and one to the baseline, from the same page.
- A wait runs from the tap to the answer, or to the end of the page or of the run if none came.
  Only time in which the phone is awake and in range counts. A roam counts.
- Pages report each answer at once, so the record outlives them. In the end all phones wake, and
  every acknowledged vote must be in its server's ledger exactly once. A vote is *abandoned* if its
  tab was closed before the answer, and *unanswered* if its tab is still waiting.
- The presenter's page is asked twice a second whether the class would survive the laptop.

It fails if a ledger is wrong, a vote is refused or unanswered, a page reports an error, or ftweb's
longest wait exceeds the baseline's by more than a second.

Baseline: plain Starlette with SQLite and a client that reconnects (``ledger_server.py``).
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import itertools
import json
import math
import re
import shutil
import sqlite3
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from playwright.async_api import ConsoleMessage, async_playwright
from shared.baselines import PlainServer
from shared.lesson_script import Step, write
from shared.programs.ledger_server import RECONNECTING_CLIENT
from shared.results import finish, machine, percentile, say, summary

from tests.e2e import sleep
from tests.e2e.classroom import APPS, PATIENCE, Classroom, Tab, until
from tests.e2e.ledger import Acknowledged, Report, compare
from tests.lan.browsers import Device
from tests.lan.lan import Lan
from tests.lan.lock import only_class
from tests.lan.wifi import BUSY

SYSTEMS = ("ftweb", "plain")
PLAIN_PORT = 8766
ALLOWANCE_MS = 1000
BOOT_SECONDS = 120.0
SAMPLE_SECONDS = 0.5

SETTLE_SECONDS = 5.0
"""The pause before the clock starts, and before the ledgers are read."""

CAUSE_SECONDS = 5.0
"""Events this long before a slow vote are listed with it."""

PAGE = f"""
import {{ connect }} from "/ftweb/client.js";
import {{ connect as connectPlain }} from "/plain.js";

// Nothing is awaited here: a tap that has to wait for the connection is a wait like any other.
const ftweb = connect();
let plain;

globalThis.introduce = (voter) => {{
  plain = connectPlain(`${{location.hostname}}:{PLAIN_PORT}`, voter);
}};
globalThis.tap = (vote) => {{
  const tapped = Date.now();
  for (const [system, connection] of Object.entries({{ ftweb, plain }})) {{
    const report = (refusal) =>
      console.debug("answer " + JSON.stringify([system, vote.n, Date.now() / 1000, refusal]));
    Promise.resolve(connection)
      .then((connected) => connected.send(vote))
      .then(() => report(null), (error) => report(error.code ?? String(error)));
  }}
  return tapped / 1000;
}};
"""

SAMPLE = """() => {
    const { survivesLaptop, state, epoch, provisional } = ftweb.status();
    return [!!survivesLaptop, `${state}, epoch ${epoch}${provisional ? ", provisional" : ""}`];
}"""

PLAIN_SOCKET_FAILED = re.compile(rf"^WebSocket connection to 'ws://[^/']*:{PLAIN_PORT}/")


@dataclass
class Vote:
    """One tap's vote at one server. Times are in seconds since 1970."""

    number: int
    tapped: float
    ended: float = math.inf
    result: str = "unanswered"
    """Or "acknowledged", "abandoned", or the code of a refusal."""


@dataclass
class Seat:
    """One device, and the record of its votes over all its pages."""

    made: Classroom
    device: Device
    votes: dict[str, list[Vote]] = field(default_factory=lambda: {name: [] for name in SYSTEMS})
    away: set[str] = field(default_factory=set)
    """Why its waits do not count now: "locked", "out of range"."""
    spells: list[list[float]] = field(default_factory=lambda: [[0, math.inf]])
    """The periods in which they count."""

    @property
    def name(self) -> str:
        return self.device.name

    @property
    def tab(self) -> Tab:
        return self.made.tabs[self.name]

    async def boot(self) -> None:
        await self.device.start(self.made.playwright)
        self.device.expected = (*self.device.expected, PLAIN_SOCKET_FAILED)
        self.device.context.on("console", self._hear)
        await self.do("open")

        async def booted() -> bool:
            status = await self.tab.status()
            uninvited = status.get("standby") == "waiting" and status["channels"] > 0
            return bool((status.get("ready") or uninvited) and status["hostId"])

        await until(booted, BOOT_SECONDS, SAMPLE_SECONDS)

    async def do(self, action: str, seconds: float = 0.0) -> None:
        match action:
            case "tap":
                await self._tap()
            case "roam":
                self.device.host.stand_still(seconds)
            case "hide":
                self._leave("locked")
                await sleep.hide([self.tab])
            case "hide and stop":
                self._leave("locked")
                await sleep.hide_and_stop([self.tab])
            case "stop":
                self._leave("locked")
                sleep.stop([self.tab])
            case "wake":
                sleep.resume([self.tab])
                self._return("locked")
                await sleep.show([self.tab])
            case "out of range":
                self._leave("out of range")
                await asyncio.to_thread(self.device.host.unplug)
            case "in range":
                await asyncio.to_thread(self.device.host.plug)
                self._return("out of range")
            case "close":
                closed = await self.made.close_tab(self.tab) / 1000
                for vote in self.open_votes():
                    vote.ended, vote.result = closed, "abandoned"
            case "open":
                await self.made.open(self.device)
                await self.tab.evaluate("voter => introduce(voter)", self.name)

    async def _tap(self) -> None:
        number = len(self.votes["ftweb"]) + 1
        pair = [Vote(number, time.time()) for _ in SYSTEMS]
        for system, vote in zip(SYSTEMS, pair, strict=True):
            self.votes[system].append(vote)  # first, since an answer may overtake the call
        message = {"type": "vote", "voter": self.name, "n": number}
        tapped = await self.tab.evaluate("vote => tap(vote)", message)
        for vote in pair:
            vote.tapped = tapped

    def _hear(self, message: ConsoleMessage) -> None:
        if message.text.startswith("answer "):
            system, number, ended, refusal = json.loads(message.text.removeprefix("answer "))
            vote = self.votes[system][number - 1]
            vote.ended, vote.result = ended, refusal or "acknowledged"

    def _leave(self, reason: str) -> None:
        if not self.away:
            self.spells[-1][1] = time.time()
        self.away.add(reason)

    def _return(self, reason: str) -> None:
        if self.away == {reason}:
            self.spells.append([time.time(), math.inf])
        self.away.discard(reason)

    def open_votes(self) -> list[Vote]:
        return [vote for vote in itertools.chain(*self.votes.values()) if vote.ended == math.inf]

    def wait(self, vote: Vote) -> float:
        """The milliseconds of a vote's wait in which the phone was awake and in range."""
        parts = (min(end, vote.ended) - max(begin, vote.tapped) for begin, end in self.spells)
        return 1000 * sum(part for part in parts if part > 0)

    def report(self, system: str) -> Report:
        acknowledged = [
            Acknowledged(vote.number, vote.tapped * 1000, vote.ended * 1000, term=0)
            for vote in self.votes[system]
            if vote.result == "acknowledged"
        ]
        cast = len(self.votes[system])
        return Report(client_id=self.name, cast=cast, acknowledged=acknowledged, refused=[])


class Lesson:
    """Plays the script, and keeps what happened."""

    def __init__(self, made: Classroom) -> None:
        self.made = made
        self.plain = PlainServer(made.laptop.host, made.bridge.app, port=PLAIN_PORT)
        self.seats = [Seat(made, device) for device in (made.laptop, *made.phones)]
        self.began = 0.0
        self.events: list[tuple[float, str]] = []
        self.covered: list[bool] = []
        self.lateness: list[float] = []
        """How far each step was behind the script, in ms. It shows an overloaded machine."""
        self.problems: list[str] = []

    async def boot(self, seed: int) -> None:
        await asyncio.gather(self.made.bridge.start(), self.plain.start())
        await self.seats[0].boot()
        for pair in itertools.batched(self.seats[1:], 2):  # more would starve on two cores
            await asyncio.gather(*(seat.boot() for seat in pair))
            say(f"{len(self.made.tabs)} tabs")
        for phone in self.made.phones:
            phone.host.wifi(**BUSY, seed=seed)
        await asyncio.sleep(SETTLE_SECONDS)
        for seat in self.seats:  # one may have been invited since
            await seat.tab.until("s.standby !== 'loading' && s.quorum", BOOT_SECONDS)

    @contextlib.contextmanager
    def noting(self, what: str) -> Iterator[None]:
        """An error in the block fails the run, but does not end it."""
        try:
            yield
        except Exception as error:
            self.problems.append(f"{what}: {error!r}")
            say(self.problems[-1])

    def note(self, text: str) -> None:
        self.events.append((time.time(), text))
        say(f"{time.time() - self.began:6.1f} s  {text}")

    async def play(self, script: dict[str, list[Step]], seconds: float) -> None:
        self.began = time.time()
        following = (self._follow(seat, script[seat.name]) for seat in self.seats)
        await asyncio.gather(self._sample(self.began + seconds), *following)

    async def _follow(self, seat: Seat, steps: Sequence[Step]) -> None:
        for at, action, seconds in steps:
            await asyncio.sleep(self.began + at - time.time())
            self.lateness.append(1000 * (time.time() - self.began - at))
            if action != "tap":
                self.note(f"{seat.name}: {action}" + (f" for {seconds:.1f} s" if seconds else ""))
            await self._do(seat, action, seconds)

    async def _do(self, seat: Seat, action: str, seconds: float = 0.0) -> None:
        with self.noting(f"{seat.name}: {action}"):
            await asyncio.wait_for(seat.do(action, seconds), PATIENCE)

    async def _sample(self, end: float) -> None:
        before = ""
        while time.time() < end:
            with self.noting("the presenter's status"):
                asking = self.made.presenter.evaluate(SAMPLE)
                covered, status = await asyncio.wait_for(asking, PATIENCE)
                self.covered.append(covered)
                if status != before:
                    self.note(f"presenter's status: {status}")
                before = status
            await asyncio.sleep(SAMPLE_SECONDS)

    async def end(self) -> None:
        """Bring back every phone that has a page, and wait for the last answers."""

        async def back(seat: Seat) -> None:
            if "out of range" in seat.away:
                await self._do(seat, "in range")
            if "locked" in seat.away:
                await self._do(seat, "wake")

        async def answered() -> bool:
            return not any(seat.open_votes() for seat in self.seats)

        self.note("the lesson ends, and all phones wake")
        await asyncio.gather(*(back(seat) for seat in self.seats))
        with contextlib.suppress(TimeoutError):
            await until(answered)
        for seat in self.seats:
            for vote in seat.open_votes():
                vote.ended = time.time()
        await asyncio.sleep(SETTLE_SECONDS)

    async def ledger(self, system: str) -> dict[str, Any]:
        if system == "ftweb":
            state: dict[str, Any] = (await self.made.script())["state"]
            return state
        counted: dict[str, Counter[str]] = {}
        with contextlib.closing(sqlite3.connect(self.plain.data)) as database:
            for voter, number in database.execute("SELECT voter, n FROM votes"):
                counted.setdefault(voter, Counter())[str(number)] += 1
        return {"counted": counted, "overtaken": []}

    async def judge(self, system: str) -> dict[str, Any]:
        """One server's waits and faults. The ledger's counts are None if it cannot be read."""
        results = Counter(vote.result for seat in self.seats for vote in seat.votes[system])
        found: dict[str, Any] = {
            "wait_of_phones_ms": waits(self.seats[1:], system),
            "wait_of_laptop_ms": waits(self.seats[:1], system),
            "votes": results.total(),
            **{key: results.pop(key, 0) for key in ("acknowledged", "abandoned", "unanswered")},
            "refused": results,
            **dict.fromkeys(("lost", "doubled", "invented")),
        }
        with self.noting(f"reading the ledger of {system}"):
            reports = [seat.report(system) for seat in self.seats]
            outcome = compare(reports, await self.ledger(system))
            for key in "lost", "doubled", "invented":
                found[key] = len(wrong := getattr(outcome, key))
                if wrong:
                    say(f"{system}, {key}: {wrong}")
        return found

    def longest(self, count: int = 5) -> list[dict[str, Any]]:
        """ftweb's longest waits and the events around them. One stall is listed only once."""
        votes = [(seat, vote) for seat in self.seats for vote in seat.votes["ftweb"]]
        chosen: list[tuple[Seat, Vote]] = []
        for seat, vote in sorted(votes, key=lambda pair: -Seat.wait(*pair)):
            apart = all(vote.ended < one.tapped or one.ended < vote.tapped for _, one in chosen)
            if apart and len(chosen) < count:
                chosen.append((seat, vote))
        return [
            {
                "device": seat.name,
                "tapped_at_s": round(vote.tapped - self.began, 1),
                "wait_ms": round(seat.wait(vote)),
                "plain_wait_ms": round(seat.wait(seat.votes["plain"][vote.number - 1])),
                "result": vote.result,
                "events": [
                    f"{at - vote.tapped:+.1f} s {text}"
                    for at, text in self.events
                    if vote.tapped - CAUSE_SECONDS <= at <= vote.ended + SAMPLE_SECONDS
                ],
            }
            for seat, vote in chosen
        ]


def waits(seats: Sequence[Seat], system: str) -> dict[str, float]:
    values = [seat.wait(vote) for seat in seats for vote in seat.votes[system]]
    return {**summary(values), "p99": round(percentile(values, 99), 1)}


def make_app(folder: Path) -> Path:
    """The ledger app, with a page that votes at both servers."""
    app = shutil.copytree(APPS / "ledger", folder / "ledger")
    (app / "pages" / "main.js").write_text(PAGE)
    (app / "pages" / "plain.js").write_text(RECONNECTING_CLIENT)
    return app


async def measure(options: argparse.Namespace) -> tuple[dict[str, Any], bool]:
    with only_class(), Lan() as lan:
        async with async_playwright() as playwright:
            made = Classroom(lan, playwright, make_app(lan.directory), phones=options.phones)
            script = write([phone.name for phone in made.phones], options.seconds, options.seed)
            lesson = Lesson(made)
            try:
                await lesson.boot(options.seed)
                await lesson.play(script, options.seconds)
                await lesson.end()
                found = {system: await lesson.judge(system) for system in SYSTEMS}
                problems = lesson.problems + made.problems()
            finally:
                await made.close()
    ours, plain = (
        max(found[system][key]["max"] for key in ("wait_of_phones_ms", "wait_of_laptop_ms"))
        for system in SYSTEMS
    )
    result = {
        "steps": Counter(step.action for steps in script.values() for step in steps),
        "steps_late_ms": summary(lesson.lateness),
        **found,
        "longest_wait_beyond_plain_ms": round(ours - plain),
        "ratio": round(ours / plain, 1),
        "longest_waits": lesson.longest(),
        "share_of_time_laptop_could_be_lost": round(sum(lesson.covered) / len(lesson.covered), 3),
        "page_problems": problems,
    }
    faults = ("lost", "doubled", "invented", "refused", "unanswered")
    exact = not any(found[system][key] for system in SYSTEMS for key in faults)
    return result, exact and not problems and ours <= plain + ALLOWANCE_MS


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--seconds", type=float, default=600.0)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--phones", type=int, default=12)
    arguments = parser.parse_args()
    if arguments.seconds < 10 or arguments.phones < 1:
        parser.error("a lesson needs at least 10 seconds and one phone")
    Device.reports_network = False
    before = machine()
    result, ok = asyncio.run(measure(arguments))
    finish({"benchmark": "lesson", **vars(arguments), **result, "machine": before}, ok=ok)
