"""A semester of the voting app: does the last class run as well as the first?

A laptop hosts, and two phones stand by. Each run of the lesson has a new crowd of light clients,
who give a name and answer every quiz question. The runs follow one another at once, so no session
expires between them, as it would in a real semester.

At the end of the first and the last run, with the crowd still there and the last question open:

- *Load*: newcomers connect one by one, until each has the state.
- *Vote*: students vote again, one at a time.
- *Takeover*: the host's browser gets SIGKILL, until a vote sent after that is acknowledged.

No request may be refused. At the end every run is read from the archive, and must hold each name
and ballot.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import hashlib
import json
import time
from collections.abc import AsyncIterator
from typing import Any

from shared.light_client import Voter
from shared.results import finish, machine, say, summary

from ftweb.client.sealing import KeyPair, open_sealed, seal
from ftweb.files import parse_manifest
from ftweb.limits import NEW_SESSIONS
from tests.e2e.classroom import Classroom, classroom, until
from tests.lan.browsers import Device
from tests.lan.lan import Host

KEY = "0100:salt"
LOADS, VOTES = 100, 400


@contextlib.asynccontextmanager
async def joined(
    made: Classroom, host: Host, count: int, presenter_token: str = ""
) -> AsyncIterator[list[Voter]]:
    bridge, voters, tasks = made.bridge, [], []
    address = bridge.host.address
    try:
        for _ in range(count):
            voters.append(voter := Voter(bridge.info["join_token"], presenter_token))
            await voter.join(host.connect(address, bridge.port), f"{address}:{bridge.port}")
            tasks += [asyncio.create_task(voter.listen()), asyncio.create_task(voter.ping())]
        yield voters
    finally:
        await asyncio.sleep(0)  # a task that has not begun would leave its socket open
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


async def ask(voter: Voter, message_type: str, **members: Any) -> Any:
    async with asyncio.timeout(120):
        replied = await voter.request({"type": message_type, **members})
    assert replied.error is None, replied
    return replied.payload


def since(started: float) -> float:
    return (time.perf_counter() - started) * 1000


async def probe(made: Classroom, crowd: list[Voter], poll_id: str, kills: int) -> dict[str, Any]:
    loads, votes, takeovers, size = [], [], [], 0
    await asyncio.sleep(2)  # the crowd's head counts and changes have been sent by then
    for _ in range(LOADS):
        started = time.perf_counter()
        async with joined(made, made.lan.host("newcomers"), 1) as (newcomer,):
            await newcomer.has_state.wait()
            size = newcomer.state_bytes
            loads.append(since(started))
    for number in range(VOTES):
        started = time.perf_counter()
        await ask(crowd[number % len(crowd)], "vote", poll_id=poll_id, choice=str(number % 3 + 1))
        votes.append(since(started))
    for _ in range(kills):
        await made.can_lose(1)
        await asyncio.sleep(2)  # a browser keeps compiling after Python has started
        started = time.perf_counter()
        await made.kill_browser(made.presenter)
        await ask(crowd[0], "vote", poll_id=poll_id, choice="1")
        takeovers.append(since(started))
        await made.restore()
    return {
        "state_bytes": size,
        "load_ms": summary(loads),
        "vote_ms": summary(votes),
        "takeover_ms": summary(takeovers),
    }


async def run_lesson(
    made: Classroom, teacher: Voter, polls: list[str], number: int, options: argparse.Namespace
) -> dict[str, Any] | None:
    """One class. Returns the figures of the first and the last."""
    figures = None
    # A bridge rations the new pages of each address.
    host = made.lan.host(f"crowd{number * options.students // (NEW_SESSIONS // 2)}")
    await ask(teacher, "start_run", lesson_id="l0", name=f"Class {number}")
    async with joined(made, host, options.students) as crowd:
        await asyncio.gather(*(ask(v, "set_name", name=f"No. {at}") for at, v in enumerate(crowd)))
        for poll_id in polls:
            await ask(teacher, "open_poll", poll_id=poll_id)
            choices = [(voter, str(at % 4)) for at, voter in enumerate(crowd)]
            await asyncio.gather(*(ask(v, "vote", poll_id=poll_id, choice=c) for v, c in choices))
            if poll_id == polls[-1] and number in (0, options.runs - 1):
                figures = await probe(made, crowd, poll_id, options.kills)
            await ask(teacher, "reveal", poll_id=poll_id, key=KEY)
    return figures


async def read_archive(made: Classroom, keys: KeyPair, runs: int) -> dict[str, Any]:
    state: dict[str, Any] = {}

    async def all_saved() -> bool:
        state.update((await made.script(presenter=True))["state"])
        return sum("file" in item for item in state["_archive"].values()) == runs

    await until(all_saved)
    names = ballots = size = 0
    for item in state["_archive"].values():
        file, chunks = parse_manifest(item["file"]), made.bridge.data / "files" / "chunks"
        sealed = "".join((chunks / one[:2] / one).read_text() for one in file.chunks)
        run, size = open_sealed(sealed, [keys]), size + file.size
        names += len(run["names"]["_of"])
        ballots += sum(len(poll["_of"]) for poll in run["polls"].values())
    return {
        "names": names,
        "ballots": ballots,
        "bytes": size,
        "state_bytes": len(json.dumps(state)),
    }


async def measure(options: argparse.Namespace) -> None:
    result: dict[str, Any] = {"benchmark": "semester", **vars(options), "machine": machine()}
    async with classroom(phones=2) as made:
        token, started, probes = made.bridge.info["presenter_token"], time.perf_counter(), []
        keys = KeyPair("presenter", token)
        key = {"sealed": seal(json.dumps(KEY).encode(), keys.public)}
        key["commitment"] = hashlib.sha256(KEY.encode()).hexdigest()
        quiz = {"kind": "single", "options": list("abcd"), "key": key, "open": False}
        async with joined(made, made.bridge.host, 1, token) as (teacher,):
            polls = [
                (await ask(teacher, "create_poll", question=f"Question {at}", **quiz))["poll_id"]
                for at in range(options.questions)
            ]
            for number in range(options.runs):
                probes.append(await run_lesson(made, teacher, polls, number, options))
                say(f"class {number + 1}, after {since(started) / 1000:.0f} s: {probes[-1] or ''}")
            await ask(teacher, "start_run", lesson_id="l0")
        result["archive"] = await read_archive(made, keys, options.runs)
        result["page_problems"] = made.problems()
    first, last = probes[0], probes[-1]
    assert first is not None
    assert last is not None
    times = ("load_ms", "vote_ms", "takeover_ms")
    ratios = {name: round(last[name]["median"] / first[name]["median"], 2) for name in times}
    ratios["state_bytes"] = round(last["state_bytes"] / first["state_bytes"], 2)
    students = options.runs * options.students
    counted = result["archive"]["names"], result["archive"]["ballots"]
    whole = counted == (students, students * options.questions)
    result |= {"baseline_first": first, "last": last, "ratios": ratios}
    finish(result, ok=whole and not result["page_problems"])


if __name__ == "__main__":
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=60)
    parser.add_argument("--students", type=int, default=400)
    parser.add_argument("--questions", type=int, default=10)
    parser.add_argument("--kills", type=int, default=15)
    asyncio.run(measure(parser.parse_args()))
