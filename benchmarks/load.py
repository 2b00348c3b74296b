"""Load: a lecture hall answers quiz questions of the voting app, each within one second.

The laptop hosts in its presenter's page, which shows the question, and checks each result. A phone
stands by. The students are light clients (``shared/light_client.py``) that compress as Chromium
does. They give their names, and answer each question at a random moment of the same second. A wait
counts from that moment, so it includes any delay of this script. Afterwards each question must have
exactly the ballots that were cast, and the lesson the verdict "checked".

A vote's processor time is what a part uses from the first vote until all are shown and checked,
divided by the votes. Each figure is the median over the questions. The bridge's memory is its peak.

With ``--tabs`` that many pages join too, a dozen with Pyodide. They show every change and vote in
the same second. All share this machine, whereas a real class has a processor for each.

Baseline: as many clients vote in the same way at a plain Starlette app, which saves each vote in
SQLite and sends everybody the counts.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import gc
import hashlib
import json
import os
import random
import socket
import statistics
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]  # it ships no types
from shared.baselines import serving
from shared.cpu import Cpu, seconds_of
from shared.light_client import Voter
from shared.results import count, finish, machine, say, summary
from shared.voting_year import CONNECT, send
from websockets.asyncio.client import ClientConnection, connect

from ftweb.bridge.base.capacity import raise_client_capacity
from ftweb.client.sealing import KeyPair, seal
from ftweb.limits import CONNECTIONS_PER_ADDRESS, PING_SECONDS
from tests.e2e.classroom import VOTING, Classroom, Tab, classroom, until
from tests.e2e.rooms import Room, close, fill
from tests.lan.browsers import Device

type Ask = Callable[[dict[str, Any]], Awaitable[Any]]
"""Sends a student's request, and returns the reply."""
type Figures = dict[str, float]

KEY = "0100:salt"
OPTIONS = ["Iron", "Tin", "Lead", "Zinc"]
LETTERS = "bdfgklmnprstvz", "aeiou"
WORKERS = "DedicatedWorker"
NAMES = 1_000
"""A lesson takes no more names. Further students vote without one."""

SHOWS_ALL = "connection.state.polls[x[0]].voters >= x[1]"
ASK_VERDICTS = """async () => {
    const { getVerdicts } = await import("/ftweb/verdicts.js");
    return Object.values(await getVerdicts(connection));
}"""


def open_socket(made: Classroom, number: int, port: int) -> socket.socket:
    """Connect a student. A bridge takes only so many from one address."""
    crowd = made.lan.host(f"crowd{number // CONNECTIONS_PER_ADDRESS or ''}")
    opened = crowd.connect(made.bridge.host.address, port)
    opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return opened


@contextlib.asynccontextmanager
async def join_students(made: Classroom, students: int) -> AsyncIterator[list[Ask]]:
    bridge, tasks, asks = made.bridge, [], []
    try:
        for number in range(students):
            voter, opened = Voter(bridge.info["join_token"]), open_socket(made, number, bridge.port)
            await voter.join(opened, f"{bridge.host.address}:{bridge.port}", compressed=True)
            pings = voter.ping(first=PING_SECONDS * number / students)  # phones join one by one
            tasks += map(asyncio.create_task, (voter.listen(), pings))
            asks.append(voter.ask)
        yield asks
    finally:
        await asyncio.sleep(0)  # a task that has not begun would leave its socket open
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


@contextlib.asynccontextmanager
async def join_pages(made: Classroom, tabs: int) -> AsyncIterator[list[Tab]]:
    rooms = [Room(made, f"room{number}") for number in range(2)] if tabs else []
    try:
        await asyncio.gather(*(room.start() for room in rooms))
        if rooms:
            await fill(rooms, (tabs // 2, tabs - tabs // 2), random.Random(1), count)
        pages = [tab for room in rooms for tab in room.tabs]
        for page in pages:
            await page.evaluate(CONNECT)
        yield pages
        assert not (problems := [one for room in rooms for one in room.device.problems]), problems
    finally:
        await close(rooms)


def invent_name(chooser: random.Random) -> str:
    words = ("".join(chooser.choice(LETTERS[at % 2]) for at in range(size)) for size in (6, 8))
    return " ".join(words).title()


async def cast_votes(
    asks: Sequence[Ask], poll_id: str, chooser: random.Random, **members: Any
) -> list[float]:
    """Have everybody vote within a second. Return the waits in milliseconds."""

    async def vote(number: int, due: float) -> float:
        choice = str(number % len(OPTIONS))
        reply = await asks[number](
            {"type": "vote", "poll_id": poll_id, "choice": choice, **members}
        )
        assert reply == {"accepted": True}, reply
        return (time.monotonic() - due) * 1000

    started, votes = time.monotonic(), []
    for moment, number in sorted((chooser.random(), number) for number in range(len(asks))):
        if (pause := started + moment - time.monotonic()) > 0:
            await asyncio.sleep(pause)
        votes.append(asyncio.create_task(vote(number, started + moment)))
    return await asyncio.gather(*votes)


def describe_round(waits: list[float], seconds: dict[str, float]) -> Figures:
    used = {f"{part}_cpu_ms": 1000 * all_ / len(waits) for part, all_ in seconds.items()}
    wait = summary(waits)
    figures = {"vote_ms": wait["median"], "vote_p95_ms": wait["p95"], **used}
    say(", ".join(f"{name} {value:.3g}" for name, value in figures.items()))
    return figures


def take_medians(rounds: list[Figures]) -> Figures:
    return {name: round(statistics.median(one[name] for one in rounds), 3) for name in rounds[0]}


# --- ftweb ----------------------------------------------------------------------------------


def list_parts(made: Classroom) -> dict[str, list[int]]:
    assert made.bridge.process is not None
    bridge = psutil.Process(made.bridge.process.pid)
    children = [child.pid for child in bridge.children(recursive=True)]
    browser = [pid for pid in made.bridge.host.pids() if pid not in (bridge.pid, *children)]
    parts = {"bridge": [bridge.pid], "auditor": children, "browser": browser}
    return parts | {"standby": made.phones[0].host.pids(), "clients": [os.getpid()]}


async def wait_for_rest(made: Classroom) -> None:
    """Wait until the laptop uses less than a fifth of a core. Browsers compile after a start."""

    async def is_resting() -> bool:
        pids = made.bridge.host.pids()
        before = sum(seconds_of(pids).values())
        await asyncio.sleep(0.5)
        return sum(seconds_of(pids).values()) - before < 0.1

    await until(is_resting, 120, 0)


async def run_question(made: Classroom, asks: Sequence[Ask], number: int) -> Figures:
    teacher, keys = made.presenter, KeyPair("presenter", made.bridge.info["presenter_token"])
    key = {"sealed": seal(json.dumps(KEY).encode(), keys.public)}
    key["commitment"] = hashlib.sha256(KEY.encode()).hexdigest()
    question = {"kind": "single", "question": f"{number}. Which melts first?", "options": OPTIONS}
    poll_id = (await send(teacher, "create_poll", **question, key=key))["poll_id"]
    await teacher.evaluate(ASK_VERDICTS)
    await wait_for_rest(made)
    await teacher.until("x in connection.state.polls", argument=poll_id)
    # A phone says what it showed, and whose it is. Only a replay's name is compared with its seat.
    members = {"version": question, "student": {"name": "Bodila Fanurezo", "id": "s" + "0" * 16}}
    if not await teacher.evaluate("id => connection.state.polls[id].given", poll_id):
        members = {}  # the app of a release before 2.0
    with Cpu(list_parts(made)) as cpu:
        waits = await cast_votes(asks, poll_id, random.Random(number), **members)
        await teacher.until(SHOWS_ALL, argument=[poll_id, len(asks)])
        verdicts = await teacher.evaluate(ASK_VERDICTS)
    assert verdicts == ["checked"], verdicts
    ballots = await teacher.evaluate("id => connection.state.polls[id]._of", poll_id)
    cast = sorted(str(at % len(OPTIONS)) for at in range(len(asks)))
    assert sorted(ballots.values()) == cast, "votes are lost or doubled"
    await send(teacher, "reveal", poll_id=poll_id, key=KEY)
    used = {part: cpu.used[part]["all"] for part in cpu.used if part != "wall"}
    laptop = used["bridge"] + used["auditor"] + used["browser"]
    host = cpu.used["browser"].get(WORKERS, 0.0)
    used |= {"laptop": laptop, "host": host, "page": used.pop("browser") - host}
    return describe_round(waits, used)


def read_peak_memory(made: Classroom) -> float:
    """Return the bridge's largest resident size so far, in MB."""
    assert made.bridge.process is not None
    status = Path(f"/proc/{made.bridge.process.pid}/status").read_text()
    return round(int(status.partition("VmHWM:")[2].split()[0]) * 1024 / 1e6, 1)


async def run_lesson(made: Classroom, options: argparse.Namespace) -> Figures:
    await made.can_lose(1)
    await made.presenter.evaluate(CONNECT)
    await send(made.presenter, "settings", names=True)
    idle = read_peak_memory(made)
    async with (
        join_pages(made, options.tabs) as pages,
        join_students(made, options.clients) as students,
    ):
        asks, chooser = [*students, *(page.send for page in pages)], random.Random(1)
        for ask in asks[:NAMES]:
            await ask({"type": "set_name", "name": invent_name(chooser)})
        say(f"{len(asks)} students have joined")
        rounds = [await run_question(made, asks, at) for at in range(1, options.questions + 1)]
    return take_medians(rounds) | {"bridge_idle_mb": idle, "bridge_mb": read_peak_memory(made)}


# --- the baseline ---------------------------------------------------------------------------


class PlainClient:
    """A student of the plain server. It reads the counts, and ignores them."""

    def __init__(self, opened: ClientConnection) -> None:
        self._socket = opened
        self._replies: asyncio.Queue[Any] = asyncio.Queue()
        self.reader = asyncio.create_task(self._read())

    async def _read(self) -> None:
        try:
            while data := await self._socket.recv(decode=False):
                if data.startswith(b'{"type":"reply"'):
                    self._replies.put_nowait(json.loads(data)["payload"])
        finally:
            self._socket.transport.abort()

    async def ask(self, message: dict[str, Any]) -> Any:
        await self._socket.send(json.dumps(message))
        return await self._replies.get()


async def run_baseline(made: Classroom, options: argparse.Namespace) -> Figures:
    database, rounds = made.bridge.directory / "plain.sqlite3", []
    async with serving(made, "counting_server.py", str(database)) as (pid, address):
        port, clients = int(address.rpartition(":")[2]), []
        for number in range(options.clients):
            opened = open_socket(made, number, port)
            joined = await connect(f"ws://{address}/", sock=opened, ping_interval=None)
            clients.append(PlainClient(joined))
        for number in range(1, options.questions + 1):
            with Cpu({"server": [pid]}) as cpu:
                asks = [client.ask for client in clients]
                waits = await cast_votes(asks, f"p{number}", random.Random(number))
                await asyncio.sleep(0.5)  # for the last counts
            rounds.append(describe_round(waits, {"server": cpu.used["server"]["all"]}))
        for client in clients:
            client.reader.cancel()
        await asyncio.gather(*(client.reader for client in clients), return_exceptions=True)
    return take_medians(rounds)


async def measure(options: argparse.Namespace) -> dict[str, Any]:
    result = {"benchmark": "load", "clients": options.clients, "tabs": options.tabs}
    result["machine"] = machine()
    # With one phone, a vote is committed by three voters, one of them over the LAN.
    async with classroom(options.app.resolve(), phones=1) as made:
        result["ftweb"] = await run_lesson(made, options)
        result["host_unchanged"] = (await made.presenter.status())["hosting"]
        await wait_for_rest(made)
        result["baseline"] = await run_baseline(made, options)
        return result | {"page_problems": made.problems()}


if __name__ == "__main__":
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--clients", type=int, default=500)
    parser.add_argument("--tabs", type=int, default=0, help="pages that vote as well")
    parser.add_argument("--questions", type=int, default=5)
    parser.add_argument("--one-core", action="store_true", help="imitate a slow laptop")
    parser.add_argument("--app", type=Path, default=VOTING, help="another release's voting app")
    asked = parser.parse_args()
    if asked.one_core:
        os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])  # children inherit it
    raise_client_capacity()
    gc.disable()  # collecting among thousands of clients would be timed as their wait
    found = asyncio.run(measure(asked))
    finish(found, ok=not found["page_problems"])
