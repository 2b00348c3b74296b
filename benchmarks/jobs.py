"""Jobs and presence: how late a job runs, and how many log entries a lecture hall's arrival makes.

A laptop hosts, and three phones stand by.

- *Hall*: ``--devices`` light clients join at even intervals within 10 s. The log entries with their
  ``on_join`` are counted in the bridge's database. Baseline: the entries that open their sessions.
- *Idle*: a phone schedules jobs one by one. Lateness is ``server.time()`` in the job minus its due
  time; "seen" is when the phone had its change. Baseline: the round trip of a request.
- *Killed*: the host's browser gets SIGKILL 10 ms before a job is due. Baseline: the takeover, from
  the same kill until a request that was sent after it is acknowledged.

Every job must have run exactly once, and every device have joined once.
"""

from __future__ import annotations

import argparse
import asyncio
import random
import time
from typing import Any

from shared.light_client import Voter
from shared.results import finish, machine, say, summary

from ftweb.app import commands
from ftweb.bridge.data.database import read_database
from ftweb.raft import EntryKind
from tests.e2e.classroom import APPS, Classroom, Tab, classroom
from tests.lan.browsers import Device

HALL_SECONDS = 10.0
BEFORE_SECONDS = 0.01

ASK = "async () => { await connection.send({ type: 'nothing' }); return Date.now(); }"


def entries(made: Classroom) -> tuple[int, int]:
    """How many entries open a session, and how many hold arrivals."""
    with read_database(made.bridge.data) as database:
        assert database.saved is not None
        assert database.saved.snapshot is None, "the log was compacted; use fewer devices"
        log = [one.data for one in database.saved.entries if one.kind is EntryKind.COMMAND]
    kinds = [type(commands.parse(data)) for data in log]
    return kinds.count(commands.Open), kinds.count(commands.Runs)


async def hall(made: Classroom, devices: int) -> dict[str, Any]:
    bridge, crowd, phone = made.bridge, made.lan.host("crowd"), made.phone_tabs[0]
    before, started = entries(made), time.monotonic()
    listening = []
    for number in range(devices):
        await asyncio.sleep(started + HALL_SECONDS * number / devices - time.monotonic())
        voter = Voter(bridge.info["join_token"])
        address = bridge.host.address
        await voter.join(crowd.connect(address, bridge.port), f"{address}:{bridge.port}")
        listening += [asyncio.create_task(voter.listen()), asyncio.create_task(voter.ping())]
    await phone.until("Object.keys(connection.state.turns).length === x", argument=devices + 4)
    seconds, after = time.monotonic() - started, entries(made)
    turns = set(await phone.evaluate("Object.values(connection.state.turns)"))
    for task in listening:
        task.cancel()
    await asyncio.gather(*listening, return_exceptions=True)
    await phone.until("Object.values(connection.state.turns).filter(t => t === '+').length === 4")
    return {
        "devices": devices,
        "seconds": round(seconds, 1),
        "presence_entries": after[1] - before[1],
        "baseline_session_entries": after[0] - before[0],
        "each_joined_once": turns == {"+"},
    }


async def lateness(phone: Tab, name: str, due: float) -> tuple[float, float]:
    """How many ms late a job ran, and how late the phone saw that."""
    await phone.until("x in seenAt", argument=name)
    seen, times = await phone.evaluate("x => [seenAt[x], connection.state.ran[x]]", name)
    return 1000 * (times[0] - due), seen - 1000 * due


async def idle(phone: Tab, runs: int) -> dict[str, Any]:
    draw, measured, trips = random.Random(1), [], []
    for number in range(runs):
        name, sent = f"idle {number}", time.time() * 1000
        trips.append(await phone.evaluate(ASK) - sent)
        due = await phone.send({"type": "set", "name": name, "seconds": draw.uniform(0.1, 0.5)})
        await asyncio.sleep(due + 0.05 - time.time())  # polling would disturb it
        measured.append(await lateness(phone, name, due))
    late, seen = zip(*measured, strict=True)
    return {
        "late_ms": summary(late),
        "seen_ms": summary(seen),
        "baseline_request_ms": summary(trips),
    }


async def killed(made: Classroom, runs: int) -> dict[str, Any]:
    late, takeovers = [], []
    for number in range(runs):
        await made.restore()
        await made.can_lose(1)
        phone, name = made.phone_tabs[0], f"killed {number}"
        due = await phone.send({"type": "set", "name": name, "seconds": 2.0})
        await asyncio.sleep(due - BEFORE_SECONDS - time.time())
        kill = await made.kill_browser(made.presenter)
        takeovers.append(await phone.evaluate(ASK) - kill)
        late.append((await lateness(phone, name, due))[0])
        say(f"{late[-1]:.0f} ms late, takeover {takeovers[-1]:.0f} ms")
    return {
        "late_ms": summary(late),
        "baseline_takeover_ms": summary(takeovers),
        "later_than_the_takeover": sum(a > b for a, b in zip(late, takeovers, strict=True)),
    }


async def measure(options: argparse.Namespace) -> None:
    result: dict[str, Any] = {"benchmark": "jobs", "machine": machine()}
    async with classroom(APPS / "timers") as made:
        result["hall"] = await hall(made, options.devices)
        result["idle"] = await idle(made.phone_tabs[0], options.jobs)
        result["killed"] = await killed(made, options.kills)
        ran = await made.phone_tabs[0].evaluate("Object.values(connection.state.ran)")
        result["page_problems"] = made.problems()
    once = [len(times) for times in ran] == [1] * (options.jobs + options.kills)
    finish(result, ok=once and result["hall"]["each_joined_once"] and not result["page_problems"])


if __name__ == "__main__":
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--devices", type=int, default=400)
    parser.add_argument("--jobs", type=int, default=50)
    parser.add_argument("--kills", type=int, default=10)
    asyncio.run(measure(parser.parse_args()))
