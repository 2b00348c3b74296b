"""How many phones answer the next question after a deep sleep without the laptop, and how soon.

The voting app runs with a laptop, a presenter's remote that stays awake, and the students' pages.
In each sleep all students' pages are hidden, their browsers stopped and cut off, and their sockets
closed (``tests/e2e/sleep.py``). A third wake at a new address. Just before all wake together, the
remote asks a question. Each page taps an answer as soon as it shows that question.

- The time runs from waking until the page shows its receipt. A page that has none after 30 s has
  not come back. It stays in the class, and may do so after a later sleep.
- The class sleeps again when its browsers are at rest, or after 30 s, as a screen locks.
- The laptop's bridge and browser get SIGKILL. With ``--losses after`` the class answers a question
  without them before it sleeps. With ``during`` they are killed half-way through the first sleep.
- After the sleeps the laptop returns. It must have the ballot of every receipt, no ballot that
  was not tapped, and none twice. Its verdict on the lesson is reported.

It fails for a wrong ballot or a page's error. A phone that does not come back is only counted.

The pages share three browsers, each on a host of its own, but each has its own process and storage.
All share this machine's cores, so the waits are those of very slow phones.

Baseline: the same class with the laptop, before it is lost, after sleeps as long as the shortest.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import random
import statistics
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from playwright.async_api import TimeoutError as PlaywrightTimeout
from playwright.async_api import async_playwright
from shared.cpu import seconds_of
from shared.losses import kill_laptop
from shared.results import finish, machine, say, summary
from shared.verdicts import read_verdicts
from shared.voting_class import COUNT_CASTS, OPTIONS
from shared.voting_year import CONNECT, PATIENCE, send

from tests.e2e import rooms
from tests.e2e.classroom import VOTING, Classroom, Tab, until, with_code
from tests.e2e.sleep import SHORTEST_SECONDS, sleep_deeply
from tests.lan.browsers import Device
from tests.lan.lan import Lan

BROWSERS = 3
ANSWER_SECONDS = 30.0
LOCK_SECONDS = 30.0

ASKING_SECONDS = 1.0
"""How long before the phones wake the remote asks."""

ARM = """([question, option]) => {
    const answer = (globalThis.answer = { tapped: false, receipt: null });
    const look = () => {
        const shown = document.querySelector("[data-testid=poll-question]")?.textContent;
        const ballot = document.querySelector(".ballot");
        if (document.hidden || !ballot || !shown?.startsWith(question)) return;
        const input = ballot.querySelector(`input[value="${option}"]`);
        if (answer.tapped && ballot.hasAttribute("data-recorded")) answer.receipt ??= Date.now();
        if (answer.tapped || !input || input.matches(":disabled")) return;
        answer.tapped = true;
        input.click();
    };
    const watcher = new MutationObserver(look);
    watcher.observe(document.body, { subtree: true, childList: true, attributes: true });
    document.addEventListener("visibilitychange", look);
    globalThis.disarm = () => {
        watcher.disconnect();
        document.removeEventListener("visibilitychange", look);
        return answer;
    };
}"""
"""Makes a page tap this option once, when it is visible and shows this question."""

ASK = """message => void connection.send({ type: "create_poll", kind: "single", ...message })"""
"""It does not wait: a remote that is alone may get no reply until a phone wakes."""

READ_POLLS = """() => Object.fromEntries(Object.values(connection.state.polls).map(
    poll => [poll.question, { ballots: poll._of, casts: poll._casts ?? 0 }]))"""

DESCRIBE = """() => {
    const { state, searching, waysBack, channels, epoch, standby, pending } = ftweb.status();
    return JSON.stringify({ state, searching, waysBack, channels, epoch, standby, pending });
}"""


@dataclass
class Question:
    """The benchmark's own tally of one question, by device id."""

    text: str
    choices: dict[str, str]
    tapped: set[str] = field(default_factory=set)
    waits: dict[str, float] = field(default_factory=dict)
    """Milliseconds from waking, for each page that showed a receipt in time."""


class SleepingClass:
    """The remote and the students' pages, and what they have been asked."""

    def __init__(self, made: Classroom, remote: Tab, pages: dict[str, Tab]) -> None:
        self.made = made
        self.remote = remote
        self.pages = pages
        self.questions: list[Question] = []

    async def rest(self) -> None:
        """Stay awake until the browsers use less than half a core for two seconds."""
        hosts = {tab.device.host for tab in self.made.tabs.values()}
        pids = [pid for host in hosts for pid in host.pids()]

        async def is_idle() -> bool:
            before = sum(seconds_of(pids).values())
            await asyncio.sleep(2)
            return sum(seconds_of(pids).values()) - before < 1

        with contextlib.suppress(TimeoutError):
            await until(is_idle, LOCK_SECONDS, 0)

    async def answer_awake(self, name: str) -> Question:
        question = await self._arm()
        asked = time.time() * 1000
        await self._ask(question)
        return await self._collect(question, asked, name)

    async def answer_after_sleep(
        self, name: str, seconds: float, *, loses_laptop: bool = False
    ) -> Question:
        question, tabs = await self._arm(), list(self.pages.values())
        moving = [tabs[len(self.questions) % len(tabs)]]  # with all pages of its browser
        say(f"{name}: asleep for {seconds:.0f} s")
        async with sleep_deeply(tabs, moving=moving) as sleep:
            await asyncio.sleep(seconds / 2)
            if loses_laptop:
                await kill_laptop(self.made)
            await asyncio.sleep(seconds / 2 - ASKING_SECONDS)
            await self._ask(question)
            await asyncio.sleep(ASKING_SECONDS)
        return await self._collect(question, sleep.woken, name)

    async def _arm(self) -> Question:
        await self.rest()
        number = len(self.questions) + 1
        choices = {name: str((n + number) % len(OPTIONS)) for n, name in enumerate(self.pages)}
        question = Question(f"Question {number}: which metal melts first?", choices)
        self.questions.append(question)
        for name, tab in self.pages.items():
            await tab.evaluate(ARM, [question.text, choices[name]])
        return question

    async def _ask(self, question: Question) -> None:
        await self.remote.evaluate(ASK, {"question": question.text, "options": OPTIONS})

    async def _collect(self, question: Question, began: float, name: str) -> Question:
        async def collect(device_id: str, tab: Tab) -> None:
            async def has_receipt() -> bool:
                return bool(await tab.evaluate("answer.receipt"))

            with contextlib.suppress(TimeoutError):
                await until(has_receipt, began / 1000 + ANSWER_SECONDS - time.time(), 1.0)
            answer = await tab.evaluate("disarm()")
            if answer["tapped"]:
                question.tapped.add(device_id)
            if answer["receipt"]:
                question.waits[device_id] = answer["receipt"] - began
            else:
                say(f"  no receipt in {tab.device.name}: {await tab.evaluate(DESCRIBE)}")

        await asyncio.gather(*(collect(*page) for page in self.pages.items()))
        waits = summary(list(question.waits.values()) or [0])
        say(
            f"{name}: {len(question.waits)} of {len(self.pages)} answered, median "
            f"{waits['median']:.0f} ms, last {waits['max']:.0f} ms; "
            f"remote {await self.remote.evaluate(DESCRIBE)}"
        )
        return question

    async def bring_laptop_back(self) -> list[str]:
        """Start the laptop, and wait until it hosts all pages. Describe those that it does not."""
        made, problems = self.made, []
        await made.bridge.start(PATIENCE)
        await made.open(made.laptop)
        await made.presenter.until("s.hosting && s.state === 'connected'", PATIENCE)
        await made.presenter.evaluate(CONNECT)
        host = (await made.presenter.status())["nodeId"]

        async def rejoin(tab: Tab) -> None:
            is_back = "s.bridge && s.hostId === x && !s.provisional && s.pending === 0"
            try:
                await tab.until(is_back, PATIENCE, host)
            except PlaywrightTimeout:
                problems.append(f"not back at the laptop: {await tab.evaluate(DESCRIBE)}")

        await asyncio.gather(*map(rejoin, [self.remote, *self.pages.values()]))
        await self.rest()
        return problems

    async def compare_ballots(self) -> dict[str, int]:
        """Count the receipts so far, and the differences from the laptop's ballots."""
        polls = await self.made.presenter.evaluate(READ_POLLS)
        found = dict.fromkeys(("receipts", "lost", "doubled", "invented"), 0)
        for question in self.questions:
            poll = polls.get(question.text, {"ballots": {}, "casts": 0})
            ballots, choices = poll["ballots"], question.choices
            found["receipts"] += len(question.waits)
            found["lost"] += sum(ballots.get(one) != choices[one] for one in question.waits)
            found["doubled"] += poll["casts"] - len(ballots)
            found["invented"] += sum(
                one not in question.tapped or ballots[one] != choices[one] for one in ballots
            )
        return found

    async def wait_for_verdicts(self) -> list[str]:
        verdicts = {"pending"}
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(PATIENCE):
                while "pending" in verdicts:
                    verdicts = await read_verdicts(self.made.bridge)
        return sorted(verdicts)


async def gather_class(
    made: Classroom, browsers: Sequence[rooms.Room], pages: int
) -> SleepingClass:
    (phone,) = made.phones
    starting = (made.bridge.start(), phone.start(made.playwright))
    await asyncio.gather(*starting, *(room.start() for room in browsers))
    await (await made.open(made.laptop)).until("s.hosting && s.ready", PATIENCE)
    await made.presenter.evaluate(CONNECT)
    await send(made.presenter, "start_run", lesson_id="l0")
    made.tabs[phone.name] = remote = Tab(phone, await phone.open(made.bridge.remote_url))
    await remote.until("s.presenter && s.successors.includes(s.nodeId)", PATIENCE)
    await remote.evaluate(CONNECT)
    wanted = [len(range(number, pages, BROWSERS)) for number in range(len(browsers))]
    await rooms.fill(browsers, wanted, random.Random(1), lambda count: say(f"{count} pages"))
    # In turns, so that each sleep moves another browser.
    tabs = [browsers[number % BROWSERS].tabs[number // BROWSERS] for number in range(pages)]
    return SleepingClass(made, remote, {(await tab.status())["deviceId"]: tab for tab in tabs})


def summarise(questions: Sequence[Question], baseline: Sequence[Question] = ()) -> dict[str, Any]:
    """Return how many answered each question, and their waits. One that did not counts as 30 s."""

    def list_waits(question: Question) -> list[float]:
        return [question.waits.get(one, ANSWER_SECONDS * 1000) for one in question.choices]

    found: dict[str, Any] = {
        "answered": [len(question.waits) for question in questions],
        "receipt_ms": summary([wait for question in questions for wait in list_waits(question)]),
        "medians_ms": [round(statistics.median(list_waits(question))) for question in questions],
    }
    if baseline:
        usual = summarise(baseline)["receipt_ms"]
        found["ratio"] = round(found["receipt_ms"]["median"] / usual["median"], 2)
    return found


async def teach(class_: SleepingClass, options: argparse.Namespace, result: dict[str, Any]) -> None:
    """Fill in the result step by step, so that an error keeps what has been measured."""
    for _ in range(2):  # pages open their sessions, and browsers optimise Python
        await class_.answer_awake("warming up")
    baseline = [
        await class_.answer_after_sleep("with the laptop", min(options.sleeps))
        for _ in range(options.baselines)
    ]
    result["baseline"] = summarise(baseline)
    for loss in options.losses:
        if loss == "after":
            await class_.rest()
            await kill_laptop(class_.made)
            await class_.answer_awake("awake, as the laptop is lost")
        questions = [
            await class_.answer_after_sleep(
                f"{loss} the loss, sleep {number}",
                seconds,
                loses_laptop=loss == "during" and number == 1,
            )
            for number, seconds in enumerate(options.sleeps, 1)
        ]
        result[loss] = summarise(questions, baseline)
        say("the laptop returns")
        result["problems"] += await class_.bring_laptop_back()
        result["votes"] = await class_.compare_ballots()
        result["verdicts"] = await class_.wait_for_verdicts()
        result["lessons_checked"] = int(result["verdicts"] == ["checked"])
        say(f"{result['votes']}; the lesson is {result['verdicts']}")


async def measure(options: argparse.Namespace) -> dict[str, Any]:
    result: dict[str, Any] = {"problems": []}
    with Lan() as lan:
        async with async_playwright() as playwright:
            app = with_code(VOTING, COUNT_CASTS, lan.directory)
            made = Classroom(lan, playwright, app, phones=1)
            count = min(BROWSERS, options.phones)
            browsers = [rooms.LockableRoom(made, f"room{number}") for number in range(count)]
            try:
                await teach(await gather_class(made, browsers, options.phones), options, result)
            except Exception as error:
                result["problems"].append(f"{error!r} {getattr(error, '__notes__', '')}")
                say(await made.describe())
            finally:
                result["problems"] += made.problems() + await rooms.close(browsers)
                made.bridge.kill()
                await made.close()
    return result


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    moments = ["after", "during"]
    parser.add_argument("--phones", type=int, default=12)
    parser.add_argument("--sleeps", type=float, nargs="+", default=[40], metavar="SECONDS")
    parser.add_argument("--losses", choices=moments, nargs="+", default=moments)
    parser.add_argument("--baselines", type=int, default=1, help="sleeps with the laptop")
    options = parser.parse_args()
    if min(options.sleeps) < SHORTEST_SECONDS or min(options.phones, options.baselines) < 1:
        parser.error(f"it needs a phone, a baseline, and sleeps of at least {SHORTEST_SECONDS} s")
    Device.reports_network = False
    where = machine()
    result = asyncio.run(measure(options))
    is_exact = not result["problems"] and not any(
        result["votes"][key] for key in ("lost", "doubled", "invented")
    )
    finish({"benchmark": "waking", **vars(options), **result, "machine": where}, ok=is_exact)


if __name__ == "__main__":
    main()
