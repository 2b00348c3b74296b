"""A class on Wi-Fi: who loses the bridge or the lead, and how long votes take.

A class on the namespace LAN: laptop with bridge and hosting tab, four phones, and 20 light clients
(``ftweb.connect``) that vote every 2 s. Phones and clients are hosts of their own on the Wi-Fi. The
laptop is wired to the access point, or with ``--laptop wifi`` on the Wi-Fi as well. In turn:

1. *cable*: the baseline, how long a vote takes without Wi-Fi.
2. *good* (3 ± 3 ms, 0.1 % lost): phones stall for 1.2 s, one after the other, as when they roam. We
   count those that reconnect. Then the laptop's tab is killed and the hosting phone stalls; we
   count how often it is replaced.
3. *busy* (15 ± 25 ms, 1 %): SIGKILL of the host's browser → first acknowledged vote that was cast
   after it, ``--runs`` times.
4. *bad* (40 ± 60 ms, 3 %): how long a vote takes, with the laptop hosting and with a phone hosting,
   and the same kills.

Each part without kills takes ``--seconds``. In the end a newcomer reads the ledger: every
acknowledged vote must be in it exactly once, and none after a newer one of the same client.
"""

from __future__ import annotations

import argparse
import asyncio
import random
import threading
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from shared.results import finish, machine, say, summary

import ftweb
from ftweb.errors import FtwebError
from tests.e2e.classroom import APPS, PATIENCE, Classroom, Tab, classroom, until
from tests.e2e.ledger import Acknowledged, Report, compare
from tests.lan.lan import Host, check_possible
from tests.lan.wifi import BAD, BUSY, GOOD, Quality

PHONES = 4
VOTE_SECONDS = 2.0
STANDSTILL_SECONDS = 1.2

TURN_SECONDS = 5.0
"""The time between stalls, long enough for any reconnect or takeover to finish."""

BASELINE_SECONDS = 10.0


class Voter(threading.Thread):
    """A light client on a host of its own; only threads can be in different networks."""

    def __init__(self, host: Host, url: str, delay: float) -> None:
        super().__init__(name=host.name, daemon=True)
        self.host, self.url, self.delay = host, url, delay
        self.client_id = ""
        self.cast = 0
        self.acknowledged: list[Acknowledged] = []
        self.refused: list[tuple[int, str, str]] = []
        self.stopping = False

    def run(self) -> None:
        self.host.enter()
        asyncio.run(self._vote_on())

    async def _vote_on(self) -> None:
        async with ftweb.connect(self.url) as connection, asyncio.TaskGroup() as votes:
            await connection.wait_for_status(lambda status: status.host_id is not None, PATIENCE)
            self.client_id = connection.client_id
            await asyncio.sleep(self.delay)
            while not self.stopping:
                self.cast += 1
                votes.create_task(self._vote(connection, self.cast))
                await asyncio.sleep(VOTE_SECONDS)

    async def _vote(self, connection: ftweb.Connection, number: int) -> None:
        sent = time.time() * 1000
        try:
            await connection.send({"type": "vote", "n": number}, PATIENCE)
        except (FtwebError, TimeoutError) as error:
            self.refused.append((number, type(error).__name__, str(error)))
        else:
            done = time.time() * 1000
            self.acknowledged.append(Acknowledged(number, sent, done, connection.status.term))

    def has_heard(self, votes: int) -> bool:
        """Whether this many votes have been answered."""
        return len(self.acknowledged) + len(self.refused) >= votes

    def report(self) -> Report:
        return Report(
            client_id=self.client_id,
            cast=self.cast,
            acknowledged=self.acknowledged,
            refused=self.refused,
        )


class Scene:
    """The class and its voters."""

    def __init__(self, made: Classroom, voters: Sequence[Voter], options: argparse.Namespace):
        self.made = made
        self.voters = voters
        self.options = options
        self.chooser = random.Random(options.seed)

    def wifi(self, quality: Quality) -> None:
        hosts = set(self.made.lan.hosts.values())
        if self.options.laptop == "cable":
            hosts.remove(self.made.laptop.host)
        for host in hosts:
            host.wifi(**quality, seed=self.options.seed)

    def votes(self) -> list[Acknowledged]:
        return [vote for voter in self.voters for vote in tuple(voter.acknowledged)]

    async def quiet(self, seconds: float) -> list[float]:
        """The latencies of the votes cast during a period without faults."""
        began = time.time() * 1000
        await asyncio.sleep(seconds)
        end = time.time() * 1000
        cast = [voter.cast for voter in self.voters]

        async def answered() -> bool:
            return all(map(Voter.has_heard, self.voters, cast, strict=True))

        await until(answered)
        return [vote.done - vote.sent for vote in self.votes() if began <= vote.sent < end]

    async def kill_host(self) -> float:
        """Kill the host. Return the milliseconds until a later vote is acknowledged."""
        killed = await self.made.kill_browser(await self.made.host_tab())

        def later() -> list[float]:
            return [vote.done for vote in self.votes() if vote.sent > killed]

        async def heard() -> bool:
            return bool(later())

        await until(heard)
        return min(later()) - killed

    async def kills(self) -> list[float]:
        """The laptop's browser is killed ``--runs`` times; a phone hosts after the last."""
        times = []
        for number in range(self.options.runs):
            await self.made.restore()
            times.append(await self.kill_host())
            say(f"  kill {number + 1}: {times[-1]:.0f} ms")
        return times

    async def standstills(self) -> tuple[int, int]:
        """Stall phones while the laptop hosts. Return the numbers of stalls and reconnects."""
        count = changed = 0
        end = time.monotonic() + self.options.seconds
        while time.monotonic() < end:
            phone = self.made.phone_tabs[count % PHONES]
            before = sockets(phone, self.made.bridge.port)
            await self.stand_still(phone)
            changed += before.isdisjoint(sockets(phone, self.made.bridge.port))
            count += 1
        return count, changed

    async def hosting_standstills(self) -> tuple[int, int]:
        """Stall the hosting phone. Return the number of stalls, and how many cost it the lead."""
        count = replaced = 0
        end = time.monotonic() + self.options.seconds
        while time.monotonic() < end:
            host = await self.made.host_tab()
            term = (await host.status())["term"]
            await self.stand_still(host)
            after = await host.status()
            replaced += not (after["hosting"] and after["term"] == term)
            count += 1
        return count, replaced

    async def stand_still(self, phone: Tab) -> None:
        phone.device.host.stand_still(STANDSTILL_SECONDS)
        await asyncio.sleep(TURN_SECONDS)


def sockets(tab: Tab, port: int) -> set[str]:
    """The browser's own ends of its open connections to a bridge."""
    assert tab.device.process is not None
    table = Path(f"/proc/{tab.device.process.pid}/net/tcp").read_text().splitlines()[1:]
    rows = [line.split() for line in table]
    return {row[1] for row in rows if row[2].endswith(f":{port:04X}") and row[3] == "01"}


async def good(scene: Scene) -> dict[str, Any]:
    scene.wifi(GOOD)
    count, changed = await scene.standstills()
    say(f"  {changed} of {count} phones changed sockets")
    await scene.made.kill_browser(scene.made.presenter)
    hosting, replaced = await scene.hosting_standstills()
    say(f"  {replaced} of {hosting} hosting phones were replaced")
    return {
        "standstills": count,
        "phones_that_changed_sockets": changed,
        "standstills_of_hosts": hosting,
        "hosts_replaced": replaced,
    }


async def busy(scene: Scene) -> dict[str, Any]:
    scene.wifi(BUSY)
    return {"next_vote_after_kill_ms": summary(await scene.kills())}


async def bad(scene: Scene) -> dict[str, Any]:
    await scene.made.restore()
    scene.wifi(BAD)
    laptop = await scene.quiet(scene.options.seconds)
    kills = await scene.kills()
    phone = await scene.quiet(scene.options.seconds)
    return {
        "vote_ms": summary(laptop),
        "vote_with_a_phone_hosting_ms": summary(phone),
        "next_vote_after_kill_ms": summary(kills),
    }


async def judge(scene: Scene) -> dict[str, Any]:
    """Stop the votes, wait for the last answers, and read the ledger."""
    for voter in scene.voters:
        voter.stopping = True
    for voter in scene.voters:
        await asyncio.to_thread(voter.join)
    reports = [voter.report() for voter in scene.voters]
    outcome = compare(reports, (await scene.made.script())["state"])
    return {
        "votes": sum(report.cast for report in reports),
        "lost": len(outcome.lost),
        "doubled": len(outcome.doubled),
        "invented": len(outcome.invented),
        "out_of_order": len(outcome.overtaken),
        "unanswered": sum(report.cast - len(report.acknowledged) for report in reports),
        "page_problems": scene.made.problems(),
    }


PARTS = {"good": good, "busy": busy, "bad": bad}


async def measure(options: argparse.Namespace) -> dict[str, Any]:
    async with classroom(APPS / "ledger", phones=PHONES) as made:
        chooser = random.Random(options.seed)
        voters = [
            Voter(
                made.lan.host(f"light{number}"),
                made.bridge.join_url,
                chooser.uniform(0, VOTE_SECONDS),
            )
            for number in range(options.clients)
        ]
        for voter in voters:
            voter.start()
        scene = Scene(made, voters, options)

        async def all_there() -> bool:
            return all(voter.has_heard(1) for voter in voters)

        await until(all_there)
        baseline = summary(await scene.quiet(BASELINE_SECONDS))
        result: dict[str, Any] = {"baseline_vote_ms": baseline}
        for name in options.parts:
            say(name)
            result[name] = await PARTS[name](scene)
        if "bad" in result:
            result["ratio"] = round(result["bad"]["vote_ms"]["median"] / baseline["median"], 1)
        return {**result, **await judge(scene)}


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--seconds", type=float, default=60.0)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--clients", type=int, default=20)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--laptop", choices=("cable", "wifi"), default="cable")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS))
    arguments = parser.parse_args()
    check_possible()
    before = machine()
    found = asyncio.run(measure(arguments))
    wrong = ("lost", "doubled", "invented", "out_of_order", "unanswered", "page_problems")
    finish(
        {"benchmark": "wifi", **vars(arguments), **found, "machine": before},
        ok=not any(found[key] for key in wrong),
    )
