"""Peers: what Socket.IO, y-websocket, PySyncObj and ftweb do to votes when their server is killed.

Three voters each cast a numbered vote every 50 ms. The server, leader or host gets SIGKILL at a
random moment and is started again, several times. Then the ledger is compared with what was cast.
No app repeats a vote or filters duplicates: that is left to the libraries.

The systems run one after another, ftweb in real browsers. A vote that a peer loses is a result; one
that ftweb loses is an error.

- Socket.IO has its defaults, and its server syncs each vote to disk before it answers. "With
  retries" adds ``retries: 3, ackTimeout: 10000``, as in its guide. A retry doubles a vote only if
  the kill falls between saving and answering, so a short run may show none.
- y-websocket has its own server with LevelDB, and the votes are in a ``Y.Array``. Yjs has no
  acknowledgements, so a vote counts as acknowledged when another client sees it.
- PySyncObj has three servers with journals, and the voters are read-only nodes. It redials after
  0.2 s instead of 5 s.
- ftweb has a laptop and three phones, which pause while 40 votes are unanswered. The laptop is
  restarted after the takeover; the others' servers at once.

The *longest wait* is a voter's longest time without an acknowledgement between one kill and the
next, so it covers the return too. The figure is its median over voters and kills.

The first run installs the versions that ``shared/peers/`` pins into ``build/peers``.
"""

from __future__ import annotations

import argparse
import asyncio
import itertools
import json
import math
import os
import random
import shutil
import subprocess
import sys
import time
from asyncio.subprocess import PIPE, Process
from collections import Counter
from collections.abc import Sequence
from typing import Any

from shared import ROOT
from shared.experiment import Experiment
from shared.figures import Figure, Measurements
from shared.losses import FORGET, kill_laptop

from tests.e2e.classroom import APPS, Classroom, classroom, until
from tests.e2e.ledger import Acknowledged, Report, compare, report_of
from tests.lan.browsers import Device
from tests.lan.lan import Host, Lan

FIGURES = {
    "votes": Figure("What became of the votes", ""),
    "waits": Figure("How long a voter waits", "ms"),
    "restarts": Figure("A single server's restart", "ms"),
}

PEERS = {
    "socketio": "Socket.IO",
    "socketio-retries": "Socket.IO with retries",
    "y-websocket": "y-websocket",
    "pysyncobj": "PySyncObj",
}

SOURCE = ROOT / "benchmarks" / "shared" / "peers"
INSTALLED = ROOT / "build" / "peers"

VOTERS = 3
INTERVAL_MS = 50
PORT = 4000


def install() -> None:
    """Copy the peers' programs, and install their packages if the pins have changed."""
    shutil.copytree(SOURCE, INSTALLED, dirs_exist_ok=True)
    pins = (SOURCE / "package-lock.json").read_text() + (SOURCE / "requirements.txt").read_text()
    stamp = INSTALLED / "installed"
    if stamp.exists() and stamp.read_text() == pins:
        return
    pip = [sys.executable, "-m", "pip", "install", "--upgrade", "--target=.", "-rrequirements.txt"]
    for command in (["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], pip):
        subprocess.run(command, cwd=INSTALLED, stdout=sys.stderr, check=True, timeout=120)
    stamp.write_text(pins)


async def random_moment() -> None:
    """Let votes flow undisturbed, and keep the kill out of step with them."""
    await asyncio.sleep(random.uniform(0.6, 0.7))


def record(
    found: Measurements,
    label: str,
    kills: Sequence[float],
    reports: Sequence[Report],
    ledger: Counter[tuple[str, int]],
) -> None:
    """Judge every system in the same way. Each voter gives one sample of a wait for each kill."""
    cast = {(one.client_id, n) for one in reports for n in range(1, one.cast + 1)}
    acknowledged = {(one.client_id, vote.number) for one in reports for vote in one.acknowledged}
    assert ledger.keys() <= cast, "the ledger has votes that nobody cast"
    counts = {
        "kills": len(kills),
        "cast": len(cast),
        "lost, not acknowledged": len(cast - acknowledged - ledger.keys()),
        "lost, but acknowledged": len(acknowledged - ledger.keys()),
        "counted, not acknowledged": len(ledger.keys() - acknowledged),
        "doubled": sum(times > 1 for times in ledger.values()),
    }
    for column, count in counts.items():
        found.add("votes", label, column, count)
    usual, first, longest = [], [], []
    for report in reports:
        votes = report.acknowledged
        gaps = list(itertools.pairwise(sorted(vote.done for vote in votes)))
        for kill, following in itertools.pairwise([*kills, math.inf]):
            usual += [vote.done - vote.sent for vote in votes if vote.done < kill][-5:]
            first.append(min(vote.done for vote in votes if vote.sent > kill) - kill)
            longest.append(max(end - start for start, end in gaps if kill < end < following))
    found.add("waits", label, "usual vote", *usual)
    found.add("waits", label, "first vote after a kill", *first)
    found.add("waits", label, "longest wait", *longest)


async def line_of(process: Process) -> bytes:
    assert process.stdout is not None
    line = await process.stdout.readline()
    assert line, "a peer's program has ended"
    return line


class Peer:
    """The servers and voters of one peer.

    A server prints "running" when it is up. The voters print ``[voter, number, sent, done]`` for
    each acknowledgement. When their input ends, they stop, wait for their answers and print
    ``{"cast": [count, …], "ledger": [[voter, number], …]}``.
    """

    def __init__(self, name: str, lan: Lan) -> None:
        self.name = name
        self.replicated = name == "pysyncobj"
        self.hosts = [lan.host(f"{name}{n}") for n in range(3 if self.replicated else 1)]
        self.audience = lan.host(f"{name}-voters")
        self.addresses = ",".join(f"{host.address}:{PORT}" for host in self.hosts)
        self.data = lan.directory / name
        self.data.mkdir()
        self.processes: dict[Host, Process] = {}
        self.acknowledged: list[list[Acknowledged]] = [[] for _ in range(VOTERS)]

    async def spawn(self, host: Host, program: str, *arguments: object) -> Process:
        runtime = sys.executable if program.endswith(".py") else "node"
        command = host.argv(runtime, INSTALLED / program, *map(str, arguments))
        env = {**os.environ, "HOST": host.address, "PORT": str(PORT), "YPERSISTENCE": "leveldb"}
        self.processes[host] = await asyncio.create_subprocess_exec(
            *command, stdin=PIPE, stdout=PIPE, cwd=self.data, env=env, limit=2**24
        )
        return self.processes[host]

    async def serve(self, host: Host) -> None:
        if self.replicated:
            await self.spawn(host, "syncobj.py", "server", self.addresses, self.hosts.index(host))
        elif self.name == "y-websocket":
            await self.spawn(host, "node_modules/@y/websocket-server/src/server.js")
        else:
            await self.spawn(host, "socketio-server.js")
        while b"running" not in await line_of(self.processes[host]):
            pass

    async def leader(self) -> Host:
        while self.replicated:
            for host in self.hosts:
                server = self.processes[host]
                assert server.stdin is not None
                server.stdin.write(b"\n")
                if json.loads(await line_of(server)):
                    return host
            await asyncio.sleep(0.1)
        return self.hosts[0]

    async def listen(self, voters: Process) -> Any:
        """Collect acknowledgements, and return the voters' last line."""
        while isinstance(said := json.loads(await line_of(voters)), list):
            voter, number, sent, done = said
            self.acknowledged[voter].append(Acknowledged(number, sent, done, term=0))
        return said

    async def served(self) -> None:
        """Wait until every voter has an answer to a vote that is yet to be cast."""
        since = time.time() * 1000

        async def answered() -> bool:
            return all(votes and votes[-1].sent > since for votes in self.acknowledged)

        await until(answered, pause=0.03)

    async def kill_and_restart(self, found: Measurements) -> float:
        """Return the time of the kill, once all voters are served again."""
        await random_moment()
        host = await self.leader()
        self.processes[host].kill()
        gone = time.time() * 1000
        await self.processes[host].wait()
        await self.serve(host)
        if not self.replicated:
            found.add("restarts", PEERS[self.name], "until it listens", time.time() * 1000 - gone)
        await self.served()
        return gone

    async def run(self, kills: int, found: Measurements) -> None:
        try:
            await asyncio.gather(*(self.serve(host) for host in self.hosts))
            program = ("syncobj.py", "voters") if self.replicated else ("voters.js", self.name)
            voters = await self.spawn(self.audience, *program, self.addresses, VOTERS, INTERVAL_MS)
            async with asyncio.TaskGroup() as group:
                listening = group.create_task(self.listen(voters))
                await self.served()
                moments = [await self.kill_and_restart(found) for _ in range(kills)]
                assert voters.stdin is not None
                voters.stdin.close()
        finally:
            for process in self.processes.values():
                if process.returncode is None:
                    process.kill()
                await process.communicate()
        last = listening.result()
        reports = [
            Report(client_id=str(voter), cast=last["cast"][voter], acknowledged=votes, refused=[])
            for voter, votes in enumerate(self.acknowledged)
        ]
        ledger = Counter((str(voter), number) for voter, number in last["ledger"])
        record(found, PEERS[self.name], moments, reports, ledger)


async def ftweb_loses(what: str, made: Classroom, kills: int, found: Measurements) -> None:
    """Kill the "host" (the laptop's browser) or the whole "laptop", with its bridge."""
    await made.restore()
    phones, moments = made.phone_tabs, []
    await asyncio.gather(*(report_of(tab) for tab in phones))  # stops a failed scene's votes
    await made.presenter.send({"type": "clear"})
    for tab in phones:
        await tab.evaluate(f"{FORGET}.start({INTERVAL_MS})")
    for _ in range(kills):
        await made.can_lose(2)
        await asyncio.gather(*(tab.until(f"s.channels >= {VOTERS}") for tab in made.tabs.values()))
        await random_moment()
        gone = await (made.kill_browser(made.presenter) if what == "host" else kill_laptop(made))
        moments.append(gone)
        for tab in phones:
            await tab.until("votes.acknowledged.at(-1)[1] > x", argument=gone)
        if what == "laptop":
            made.bridge.kill()  # waits for it to exit
        await made.restore()
    reports = await asyncio.gather(*(report_of(tab) for tab in phones))
    state = (await made.script())["state"]
    counted = state["counted"].items()
    ledger = Counter({(voter, int(n)): mine[n] for voter, mine in counted for n in mine})
    record(found, f"ftweb, {what} killed", moments, reports, ledger)
    compare(reports, state).assert_exactly_once()


async def measure(options: argparse.Namespace, experiment: Experiment) -> None:
    if names := [name for name in options.systems if name in PEERS]:
        async with experiment.scene("installing", 240):
            await asyncio.to_thread(install)
        with Lan() as lan:
            for name in () if experiment.problems else names:
                async with experiment.scene(name, 30 + 10 * options.kills):
                    await Peer(name, lan).run(options.kills, experiment.figures)
    if "ftweb" in options.systems:
        limit = 30 + 20 * options.ftweb_kills
        async with (
            experiment.scene("ftweb", 60 + 2 * limit),
            classroom(APPS / "ledger", phones=VOTERS) as made,
        ):
            for what in ("host", "laptop"):
                async with experiment.scene(f"ftweb, {what} killed", limit):
                    await ftweb_loses(what, made, options.ftweb_kills, experiment.figures)
            experiment.problems += made.problems()


def main() -> None:
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    systems = [*PEERS, "ftweb"]
    parser.add_argument("--systems", nargs="+", choices=systems, default=systems)
    parser.add_argument("--kills", type=int, default=6, help="kills per peer")
    parser.add_argument("--ftweb-kills", type=int, default=3, help="host and laptop kills, each")
    options = parser.parse_args()
    experiment = Experiment("peers")
    asyncio.run(measure(options, experiment))
    experiment.finish()


if __name__ == "__main__":
    main()
