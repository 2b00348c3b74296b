"""A campus: 20 bridges over two NATS servers, 3,000 clients, and a host in Chromium.

Each bridge has a subnet of its own, with its share of the clients (``shared/light_client.py``). The
subnets reach the NATS servers, but not one another. Votes are cast on a fixed schedule, and a wait
counts from the scheduled moment. So it includes any delay of this script.

All scenes run at 100 votes a second:

1. Every client casts its first vote, which also opens its session. Some vote again.
2. One NATS server is killed and started again, several times in turn.
3. Votes change a total that is sent to every client.

Baseline: the same votes while both servers run. In the end every bridge's replica must hold
every vote once.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import gc
import itertools
import json
import os
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from playwright.async_api import async_playwright
from shared.cpu import Cpu
from shared.experiment import Experiment
from shared.figures import Figure
from shared.light_client import Voter
from shared.results import percentile, say

from ftweb.bridge.base.capacity import raise_client_capacity
from tests.e2e.classroom import APPS, Bridge, Classroom, FurtherBridge, until
from tests.lan.browsers import Device
from tests.lan.campus import SERVERS, Campus, NatsServer
from tests.lan.lan import Host
from tests.lan.lock import only_class

FIGURES = {
    "wait": Figure("From a vote to its acknowledgement", "ms"),
    "processor": Figure("Processor time of each part, for one vote", "ms", plot="bars"),
    "server_lost": Figure("Waits in three seconds at 100 votes a second", "ms"),
}

RATE = 100
VOTES_PER_KILL = 3 * RATE


async def start(bridge: Bridge) -> None:
    """Start one of many at once. On few cores it may give up before another one has answered."""
    try:
        await bridge.start(patience=120)
    except RuntimeError as error:
        say(f"{bridge.host.name} starts again: {error}")
        await bridge.start(patience=120)


def sockets_on(host: Host, count: int) -> list[socket.socket]:
    """Sockets in a host's network, for use in this process."""
    kind = socket.AF_INET, socket.SOCK_STREAM, socket.IPPROTO_TCP  # so asyncio sets TCP_NODELAY
    with ThreadPoolExecutor(1, initializer=host.enter) as thread:
        made = thread.submit(lambda: [socket.socket(*kind) for _ in range(count)]).result()
    for each in made:
        each.setblocking(False)
    return made


class CampusVote(Experiment):
    """The campus, and what was measured on it."""

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__("campus")
        self.options = options
        self.acknowledged = 0
        self.bridges: list[Bridge] = []
        self.voters: list[Voter] = []
        self.tasks: list[asyncio.Task[None]] = []

    async def run(self) -> None:
        async with self.scene("the whole", 480), contextlib.AsyncExitStack() as stack:
            async with asyncio.timeout(240):
                await self.build(stack)
                with contextlib.suppress(PermissionError):
                    os.nice(-10)  # all clients together need more than one bridge's share
                await self.fill()
            await self.measure("first vote", len(self.voters))
            await self.measure("later vote", self.options.sample)
            await self.lose_servers()
            await self.measure("with a live total", self.options.sample, public=True)
            async with self.scene("the count"):
                await self.check()
            self.problems += self.room.problems()

    # --- setting up ---------------------------------------------------------------------------

    async def build(self, stack: contextlib.AsyncExitStack) -> None:
        stack.enter_context(only_class())
        lan = self.lan = stack.enter_context(Campus())
        # Compile ftweb once, not in each of twenty bridges.
        os.environ.update(PYTHONDONTWRITEBYTECODE="", PYTHONPYCACHEPREFIX=f"{lan.directory}/pyc")
        self.servers = [
            await stack.enter_async_context(NatsServer(lan.host(name, SERVERS)))
            for name in ("nats1", "nats2")
        ]
        options = ("--nats", ",".join(server.url for server in self.servers))
        playwright = await stack.enter_async_context(async_playwright())
        room = self.room = Classroom(lan, playwright, APPS / "tally", phones=0, options=options)
        await stack.enter_async_context(room)
        stack.push_async_callback(self.close)
        others = [
            FurtherBridge(lan.host(f"laptop{number}", f"room{number}"), room.bridge)
            for number in range(2, self.options.bridges + 1)
        ]
        self.bridges = [room.bridge, *others]
        async with asyncio.TaskGroup() as tasks:
            for bridge in others:
                tasks.create_task(start(bridge))
        await room.presenter.until("s.hosting && s.successors.length > x", 60, len(self.bridges))
        say(f"{len(self.bridges)} bridges are members")

    async def fill(self) -> None:
        token, rooms = self.room.bridge.info["join_token"], len(self.bridges)
        self.voters = [Voter(token) for _ in range(self.options.clients)]
        self.turns = itertools.cycle(self.voters)
        joining = []

        async def join(
            voter: Voter, made: socket.socket, at: Bridge, door: asyncio.Semaphore
        ) -> None:
            async with door:
                await asyncio.get_running_loop().sock_connect(made, (at.host.address, at.port))
                await voter.join(made, f"{at.host.address}:{at.port}")
            self.tasks += map(asyncio.create_task, (voter.listen(), voter.ping()))
            if len(self.tasks) % 1_000 == 0:
                say(f"{len(self.tasks) // 2} clients, {time.process_time():.0f} s of processor")

        for number, bridge in enumerate(self.bridges, 1):
            voters, door = self.voters[number - 1 :: rooms], asyncio.Semaphore(1)
            sockets = sockets_on(self.lan.host(f"phones{number}", f"room{number}"), len(voters))
            joining += [join(*pair, bridge, door) for pair in zip(voters, sockets, strict=True)]
        async with asyncio.TaskGroup() as tasks:
            for one in joining:
                tasks.create_task(one)
        say(f"{len(self.voters)} clients have joined")
        await self.room.presenter.until("s.participants > x", 30, len(self.voters))

    async def close(self) -> None:
        if ended := [task for task in self.tasks if task.done()]:
            self.problems.append(f"clients lost their sockets: {ended[0].exception()!r}")
        for task in self.tasks:
            task.cancel()
        for bridge in self.bridges:
            if bridge.process is not None:
                bridge.kill()
                if "Traceback" in (log := bridge.log.read_text()):
                    self.problems.append(log[log.index("Traceback") :][:2_000])
        await asyncio.gather(*self.tasks, return_exceptions=True)

    # --- the scenes ---------------------------------------------------------------------------

    async def cast(self, votes: int, *, public: bool = False) -> list[float]:
        """Clients vote in turn. Returns their waits in milliseconds."""
        waits: list[float] = []

        async def vote(voter: Voter, due: float) -> None:
            await voter.vote({"public": public})
            waits.append((time.monotonic() - due) * 1000)
            self.acknowledged += 1

        started = time.monotonic()
        async with asyncio.TaskGroup() as tasks:
            for number in range(votes):
                due = started + number / RATE
                if due > time.monotonic():
                    await asyncio.sleep(due - time.monotonic())
                tasks.create_task(vote(next(self.turns), due))
        return waits

    def note(self, figure: str, series: str, waits: list[float]) -> None:
        for name, percent in (("median", 50), ("p95", 95), ("longest", 100)):
            self.figures.add(figure, series, name, percentile(waits, percent))

    async def measure(self, name: str, votes: int, *, public: bool = False) -> None:
        first, *others = (bridge.process.pid for bridge in self.bridges if bridge.process)
        parts = {
            "host's browser": [pid for pid in self.room.bridge.host.pids() if pid != first],
            "its bridge": [first],
            "all other bridges": others,
            "NATS servers": [server.process.pid for server in self.servers],
            "clients": [os.getpid()],
        }
        async with self.scene(name, votes / RATE + 30):
            with Cpu(parts) as cpu:
                waits = await self.cast(votes, public=public)
            self.note("wait", name, waits)
            for part in parts:
                self.figures.add("processor", name, part, cpu.used[part]["all"] * 1000 / votes)

    async def lose_servers(self) -> None:
        async def all_have_both() -> bool:
            return all([(await each.healthz())["nats_connected"] == 2 for each in self.bridges])

        for server in itertools.islice(itertools.cycle(self.servers), self.options.kills):
            async with self.scene("a server is killed", 30):
                await until(all_have_both, pause=0.5)
                self.note("server_lost", "both run", await self.cast(VOTES_PER_KILL))
                asyncio.get_running_loop().call_later(1, server.process.kill)
                waits = await self.cast(VOTES_PER_KILL)
                self.note("server_lost", "one is killed", waits)
            if server.process.poll() is not None:
                await server.start()

    async def check(self) -> None:
        cast = {voter.client_id: voter.votes for voter in self.voters}
        assert self.acknowledged == sum(cast.values()), "not all votes were acknowledged"
        token = self.room.bridge.info["presenter_token"]
        urls = [f"http://{b.host.address}:{b.port}/#presenter={token}" for b in self.bridges]
        auditor = self.lan.host("auditor", SERVERS)
        command = sys.executable, "-c", READ_COUNTS, *urls
        said = await asyncio.to_thread(auditor.run, *command, timeout=40.0)
        for bridge, counted in zip(self.bridges, said.splitlines(), strict=True):
            assert json.loads(counted) == cast, f"votes are lost or doubled at {bridge.host.name}"


READ_COUNTS = """
import asyncio, json, sys, ftweb

async def read(url):
    async with ftweb.connect(url) as connection:
        print(json.dumps((await connection.wait_for(bool, timeout=20))["_counts"]))

for url in sys.argv[1:]:
    asyncio.run(read(url))
"""


def main() -> None:
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--bridges", type=int, default=20)
    parser.add_argument("--clients", type=int, default=3_000)
    parser.add_argument("--sample", type=int, default=1_000, help="votes per later scene")
    parser.add_argument("--kills", type=int, default=5)
    experiment = CampusVote(parser.parse_args())
    raise_client_capacity()
    gc.disable()  # collecting among thousands of clients would be timed as their wait
    asyncio.run(experiment.run())
    experiment.finish(**vars(experiment.options), acknowledged=experiment.acknowledged)


if __name__ == "__main__":
    main()
