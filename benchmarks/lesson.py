"""A lesson with phones that lock, wake, roam and leave: how long do the awake ones wait?

The ledger app (``on_quorum_loss="continue"``) runs on a laptop that is wired to the access point.
Each phone is a Chromium on the busy Wi-Fi, led by ``shared/lesson_script.py``. ``--remote`` adds
one that is the presenter's, and stays awake.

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

With ``--losses N`` the class has N lessons in a row, with the seeds from ``--seed`` on. In each,
everything on the laptop gets SIGKILL at a seeded moment, and the lesson goes on to its end.

- Without the laptop a closed tab cannot reopen, so its steps are left out, as are the laptop's.
- In the end all phones wake. A vote that has no answer 30 s later has *waited for the laptop*.
  Then the laptop returns, and its ledger must have every acknowledged vote exactly once.
- The plain server would die with the laptop, so it does not run. The baseline is the wait for the
  votes that were answered before the loss.

With ``--losses`` or ``--pace``, a stopped phone is also cut off and its sockets are closed. So even
a short sleep kills its data channels.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import itertools
import shutil
import sqlite3
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from playwright.async_api import async_playwright
from shared.baselines import PlainServer
from shared.lesson_script import Step, choose_loss, write
from shared.lesson_seat import BOOT_SECONDS, PAGE, PLAIN_PORT, SAMPLE_SECONDS, Seat, Vote
from shared.losses import kill_laptop
from shared.programs.ledger_server import RECONNECTING_CLIENT
from shared.results import finish, machine, percentile, say, summary

from tests.e2e.classroom import APPS, PATIENCE, Classroom, until
from tests.e2e.ledger import compare
from tests.lan.browsers import PHONE, Device
from tests.lan.lan import Lan
from tests.lan.lock import only_class
from tests.lan.wifi import BUSY

ALLOWANCE_MS = 1000
FAULTS = ("lost", "doubled", "invented", "refused", "unanswered")

SETTLE_SECONDS = 5.0
"""The pause before the clock starts, and before the ledgers are read."""

CAUSE_SECONDS = 5.0
"""Events this long before a slow vote are listed with it."""

SAMPLE = """() => {
    const { survivesLaptop, state, epoch, provisional } = ftweb.status();
    return [!!survivesLaptop, `${state}, epoch ${epoch}${provisional ? ", provisional" : ""}`];
}"""


class Lesson:
    """Plays the script, and keeps what happened."""

    def __init__(self, made: Classroom, options: argparse.Namespace) -> None:
        self.made = made
        self.options = options
        self.systems = ("ftweb",) if options.losses else ("ftweb", "plain")
        self.plain = PlainServer(made.laptop.host, made.bridge.app, port=PLAIN_PORT)
        students = len(made.phones)
        if options.remote:
            made.phones.insert(0, Device(made.lan.host("remote"), "remote", PHONE))
        is_deep = bool(options.losses) or options.pace != 1
        self.seats = [Seat(made, device, self.systems, is_deep) for device in made.devices]
        self.students = self.seats[-students:]
        self.lost_at: float | None = None
        """When the laptop was lost, while it is away."""
        self.left_out: Counter[str] = Counter()
        self._needing_laptop: set[asyncio.Task[None]] = set()
        self.starts: list[float] = []
        """When each lesson began."""
        self.events: list[tuple[float, str]] = []
        self.covered: list[bool] = []
        self.lateness: list[float] = []
        """How far each step was behind the script, in ms. It shows an overloaded machine."""
        self.problems: list[str] = []

    @property
    def began(self) -> float:
        return self.starts[-1]

    async def boot(self) -> None:
        await self.made.bridge.start()
        if "plain" in self.systems:
            await self.plain.start()
        await self.seats[0].boot()
        for pair in itertools.batched(self.seats[1:], 2):  # more would starve on two cores
            await asyncio.gather(*(seat.boot() for seat in pair))
            say(f"{len(self.made.tabs)} tabs")
        for phone in self.made.phones:
            phone.host.wifi(**BUSY, seed=self.options.seed)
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

    async def play(self, seed: int) -> Counter[str]:
        """Play one lesson, and count its script's steps."""
        options, names = self.options, [seat.name for seat in self.students]
        script = write(names, options.seconds, seed, options.pace)
        seconds = options.seconds / options.pace
        self.starts.append(time.time())
        following = (self._follow(seat, script[seat.name]) for seat in self.seats)

        async def lead() -> None:
            await self._sample(
                self.began + (choose_loss(seconds, seed) if options.losses else seconds)
            )
            if options.losses:
                await self._lose_laptop()
                await asyncio.sleep(self.began + seconds - time.time())

        await asyncio.gather(lead(), *following)
        return Counter(step.action for seat in self.seats for step in script[seat.name])

    async def _lose_laptop(self) -> None:
        self.lost_at = time.time()
        await asyncio.gather(*self._needing_laptop)  # they would end with an error of Playwright's
        self.lost_at = await kill_laptop(self.made) / 1000
        self.seats[0].abandon_votes(self.lost_at)
        asleep = sum(bool(seat.away) or not seat.is_open for seat in self.students)
        self.note(f"THE LAPTOP IS LOST, while {asleep} phones are locked or gone")

    async def _follow(self, seat: Seat, steps: Sequence[Step]) -> None:
        for at, action, seconds in steps:
            await asyncio.sleep(self.began + at - time.time())
            needs_laptop = action == "open" or seat is self.seats[0]
            if (needs_laptop and self.lost_at) or not (seat.is_open or action == "open"):
                self.left_out[action] += seat is not self.seats[0]
                continue
            self.lateness.append(1000 * (time.time() - self.began - at))
            if action != "tap":
                self.note(f"{seat.name}: {action}" + (f" for {seconds:.1f} s" if seconds else ""))
            doing = asyncio.create_task(self._do(seat, action, seconds))
            if needs_laptop:
                self._needing_laptop.add(doing)
            await doing
            self._needing_laptop.discard(doing)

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

    async def end(self) -> int:
        """Bring back every phone that has a page. Return how many votes then get no answer."""

        async def back(seat: Seat) -> None:
            if "out of range" in seat.away:
                await self._do(seat, "in range")
            if "locked" in seat.away:
                await self._do(seat, "wake")

        self.note("the lesson ends, and all phones wake")
        await asyncio.gather(*(back(seat) for seat in self.seats))
        return await self._wait_for_answers()

    async def _wait_for_answers(self) -> int:
        async def answered() -> bool:
            return not any(seat.open_votes() for seat in self.seats)

        with contextlib.suppress(TimeoutError):
            await until(answered)
        return sum(len(seat.open_votes()) for seat in self.seats)

    async def bring_laptop_back(self) -> None:
        """Start the laptop, reopen the closed tabs, and wait until it hosts them all."""
        self.note("the laptop returns")
        await self.made.bridge.start(BOOT_SECONDS)
        self.lost_at = None
        for seat in self.seats:
            if not seat.is_open:
                await seat.boot()
        await self.made.presenter.until("s.hosting && s.state === 'connected'", BOOT_SECONDS)
        host = (await self.made.presenter.status())["nodeId"]
        is_back = "s.bridge && s.hostId === x && !s.provisional && s.standby !== 'loading'"
        for seat in self.seats:
            await seat.tab.until(is_back, BOOT_SECONDS, host)
        await self._wait_for_answers()

    async def settle(self) -> None:
        """End the waits of unanswered votes, and pause before the ledgers are read."""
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
            "wait_of_phones_ms": waits(self.students, system),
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
                "tapped_at_s": round(
                    vote.tapped - max(one for one in self.starts if one <= vote.tapped), 1
                ),
                "wait_ms": round(seat.wait(vote)),
                **{
                    f"{other}_wait_ms": round(seat.wait(seat.votes[other][vote.number - 1]))
                    for other in self.systems[1:]
                },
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
    return summarise([seat.wait(vote) for seat in seats for vote in seat.votes[system]])


def summarise(values: Sequence[float]) -> dict[str, float]:
    if not values:
        return {"n": 0}
    return {**summary(values), "p99": round(percentile(values, 99), 1)}


def make_app(folder: Path) -> Path:
    """The ledger app, with a page that votes at both servers."""
    app = shutil.copytree(APPS / "ledger", folder / "ledger")
    (app / "pages" / "main.js").write_text(PAGE)
    (app / "pages" / "plain.js").write_text(RECONNECTING_CLIENT)
    return app


async def compare_with_plain(lesson: Lesson) -> tuple[dict[str, Any], bool]:
    """Play one lesson with the laptop. Return the figures, and whether they pass."""
    steps = await lesson.play(lesson.options.seed)
    await lesson.end()
    await lesson.settle()
    found = {system: await lesson.judge(system) for system in lesson.systems}
    ours, plain = (
        max(one[key]["max"] for key in ("wait_of_phones_ms", "wait_of_laptop_ms"))
        for one in found.values()
    )
    result = {
        "steps": steps,
        **found,
        "longest_wait_beyond_plain_ms": round(ours - plain),
        "ratio": round(ours / plain, 1),
    }
    exact = not any(one[key] for one in found.values() for key in FAULTS)
    return result, exact and ours <= plain + ALLOWANCE_MS


async def lose_laptops(lesson: Lesson) -> tuple[dict[str, Any], bool]:
    """Play lessons that each lose the laptop. Return the figures, and whether they pass."""
    options, lessons, found = lesson.options, [], {}
    before: list[float] = []
    without: list[float] = []
    with lesson.noting("the lessons ended early"):
        for seed in range(options.seed, options.seed + options.losses):
            await lesson.play(seed)
            waited, lost_at = await lesson.end(), lesson.lost_at
            await lesson.bring_laptop_back()
            await lesson.settle()
            votes = [(seat, vote) for seat in lesson.students for vote in seat.votes["ftweb"]]
            votes = [(seat, vote) for seat, vote in votes if vote.tapped >= lesson.began]
            before += [seat.wait(vote) for seat, vote in votes if vote.ended < lost_at]
            later = [seat.wait(vote) for seat, vote in votes if vote.ended >= lost_at]
            without += later
            found = await lesson.judge("ftweb")  # of all lessons so far
            lessons.append(
                {
                    "seed": seed,
                    "lost_at_s": round(lost_at - lesson.began, 1),
                    "wait_without_laptop_ms": summarise(later),
                    "waited_for_laptop": waited,
                    "is_exact": all(found[key] in (0, {}) for key in FAULTS),
                }
            )
            say(f"LESSON {len(lessons)} of {options.losses}: {lessons[-1]}")
    result = {
        "lessons": lessons,
        "ftweb": found,
        "wait_with_laptop_ms": summarise(before),
        "wait_without_laptop_ms": summarise(without),
        "waited_for_laptop": sum(one["waited_for_laptop"] for one in lessons),
        "steps_left_out": +lesson.left_out,
    }
    return result, all(one["is_exact"] for one in lessons)


async def measure(options: argparse.Namespace) -> tuple[dict[str, Any], bool]:
    with only_class(), Lan() as lan:
        async with async_playwright() as playwright:
            made = Classroom(lan, playwright, make_app(lan.directory), phones=options.phones)
            lesson = Lesson(made, options)
            try:
                await lesson.boot()
                result, ok = await (lose_laptops if options.losses else compare_with_plain)(lesson)
                problems = lesson.problems + made.problems()
            finally:
                await made.close()
    result |= {
        "steps_late_ms": summary(lesson.lateness),
        "longest_waits": lesson.longest(),
        "share_of_time_laptop_could_be_lost": round(sum(lesson.covered) / len(lesson.covered), 3),
        "page_problems": problems,
    }
    return result, ok and not problems


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--seconds", type=float, default=600.0, help="of a lesson, at pace 1")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--phones", type=int, default=12)
    parser.add_argument("--remote", action="store_true", help="add the presenter's phone")
    parser.add_argument("--losses", type=int, default=0, help="lessons that lose the laptop")
    parser.add_argument("--pace", type=float, default=1.0, help="play so many times as fast")
    arguments = parser.parse_args()
    if arguments.seconds < 10 or arguments.phones < 1:
        parser.error("a lesson needs at least 10 seconds and one phone")
    if arguments.losses < 0 or not 1 <= arguments.pace <= 3:
        parser.error("the losses are 0 or more, and the pace is from 1 to 3")
    Device.reports_network = False
    before = machine()
    result, ok = asyncio.run(measure(arguments))
    finish({"benchmark": "lesson", **vars(arguments), **result, "machine": before}, ok=ok)
