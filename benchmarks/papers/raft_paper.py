"""Figures 3 to 7 of the Raft over WebRTC paper: propagation, start and recovery, by cluster size.

The measures are the paper's. A cluster has *started* when every tab knows a leader and the full
list of members. It has *recovered* when every tab knows a new leader and a list without the dead.
Lines have *propagated* when every tab holds them.

Tabs are lost in two ways. SIGKILL closes their sockets, which the bridge reports at once. SIGSTOP
is silent, so the others wait for the election timeout, as the paper's nodes do.

"Just under half" are the leader, a second voter, and every other one of the tabs that do not vote.
In "quorum lost" three of the five voters are among them.

Lines are sent by a voter that does not lead, as the paper's text says; its published script sends
from the leader. The paper polls its pages about every 0.1 s. Ours take their own times, but hear of
a new list of members only four times a second.

No option changes ftweb's election timeout, so the benchmark's app replaces it. The heartbeat is
then a fifth of it, as in the paper, and the waits between successors and before a silent member is
dropped shrink in proportion. The leader still raises the timeout to ten round trips.

Without options, the default timeout runs at every size, and the shorter ones at the small sizes.
Baseline: three tabs.
"""

from __future__ import annotations

import argparse
import asyncio
from collections.abc import Mapping
from signal import SIGKILL, SIGSTOP, Signals
from typing import Literal

from shared.cluster import DEFAULT_TIMEOUT, REST_SECONDS, Cluster, Plan, Scene, Setup, now, run
from shared.figures import Figure, Measurements

from ftweb.limits import CHANGES_PER_SECOND

type Published = Mapping[str, Mapping[str | int, float]]

# The means behind the paper's plots: research_class/data/*_average.dat in kanaka/raft.js.
ONE_LINE: Published = {"data channels": {3: 299, 9: 324, 21: 332, 41: 504}}
HUNDRED_LINES: Published = {"data channels": {3: 1142, 9: 1553, 21: 3751, 41: 12782}}
START: Published = {
    "timeout 1000 ms": {3: 1051, 9: 3342, 21: 6916, 35: 10920},
    "timeout 500 ms": {3: 638, 9: 1924, 21: 4062, 35: 6740},
    "timeout 250 ms": {3: 333, 9: 1094, 21: 2434, 35: 4369},
}
LEADER: Published = {
    "timeout 1000 ms": {3: 1454, 9: 1152, 21: 1143, 35: 1310},
    "timeout 500 ms": {3: 692, 9: 603, 21: 658, 35: 769},
    "timeout 250 ms": {3: 412, 9: 423, 21: 359, 35: 562},
}
HALF: Published = {
    "timeout 1000 ms": {3: 1483, 9: 1401, 21: 1637, 35: 1979},
    "timeout 500 ms": {3: 676, 9: 830, 21: 1081, 35: 1968},
    "timeout 250 ms": {3: 369, 9: 579, 21: 980, 35: 1540},
}


def by_size(title: str, paper: Published, plot: Literal["lines", "bars"] = "lines") -> Figure:
    return Figure(title, "ms", x="tabs", plot=plot, log=True, paper=paper)


FIGURES: dict[str, Figure] = {
    "lines_1": by_size("One line reaches every tab (figure 3)", ONE_LINE, "bars"),
    "lines_100": by_size("100 lines in a row reach every tab (figure 4)", HUNDRED_LINES, "bars"),
    "start": by_size("The cluster starts (figure 5)", START),
    "leader_killed": by_size("Recovery after the leader is killed (figure 6)", LEADER),
    "leader_silent": by_size("Recovery after the leader falls silent (figure 6)", LEADER),
    "half_killed": by_size("Recovery after just under half are killed (figure 7)", HALF),
    "half_silent": by_size("Recovery after just under half fall silent (figure 7)", HALF),
    "pause": Figure("From a loss until the next line is acknowledged", "ms", "tabs"),
}


async def start(cluster: Cluster, found: Measurements) -> None:
    setup = cluster.setup
    found.add("start", f"timeout {setup.timeout} ms", setup.tabs, cluster.start_ms)


async def propagate(cluster: Cluster, found: Measurements, way: str = "through the bridge") -> None:
    """A voter that does not lead sends lines, each when the one before is acknowledged."""
    _, (sender, *_), _ = await cluster.roles()
    for count, runs in ((100, 3), (1, 9)):
        times = []
        async with cluster.chatting(sender):
            for number in range(1, runs + 1):
                await cluster.expect(f"chat.holds({number * count})")
                await asyncio.sleep(1 / CHANGES_PER_SECOND)  # or the last change delays this one
                sent = await sender.evaluate(f"chat.sayInTurn({count}).finally(() => expected)")
                times.append(await cluster.reached() - sent)
        found.add(f"lines_{count}", way, cluster.setup.tabs, *times)


async def bridge_killed(cluster: Cluster, found: Measurements) -> None:
    """Signaling is gone, and all frames take data channels, as the paper's do."""
    _, (sender, *_), _ = await cluster.roles()
    async with cluster.chatting(sender):
        gone = now()
        cluster.made.bridge.kill()
        _, served = await sender.evaluate("chat.say()")
    found.add("pause", "bridge killed", cluster.setup.tabs, served - gone)
    await asyncio.sleep(REST_SECONDS)
    await propagate(cluster, found, "data channels")
    hosts = {(one["epoch"], one["hostId"]) for one in await cluster.ask("ftweb.status()")}
    assert len(hosts) == 1, f"the class is split: {hosts}"


async def recover(
    cluster: Cluster, found: Measurements, how: Signals, *, half: bool, quorum: bool = True
) -> None:
    """Lose the leader, or just under half of the tabs with it."""
    size, timeout = cluster.setup.tabs, cluster.setup.timeout
    spared = 2 if quorum else 1  # the bridge and two tabs are a majority of five voters
    before = await cluster.made.bridge.healthz()
    while True:
        leader, voters, rest = await cluster.roles()
        victims = [leader, *voters[spared:], *rest[1::2]][: (size - 1) // 2 if half else 1]
        if times := await cluster.lose(victims, how, voters[0]):
            break
        await cluster.restore()
    served, evicted = times
    kept = (await cluster.made.bridge.healthz())["epoch"] == before["epoch"]
    assert kept == quorum, "a new epoch must begin if and only if the quorum is lost"
    who, fate = "half" if half else "leader", "killed" if how is SIGKILL else "silent"
    series = f"timeout {timeout} ms" if quorum else "quorum lost"
    found.add(f"{who}_{fate}", series, size, evicted)
    if size < 5:  # the leader alone is just under half
        found.add(f"half_{fate}", series, size, evicted)
    if timeout == DEFAULT_TIMEOUT or not half:
        found.add("pause", f"{who} {fate}, {series}", size, served)


async def leader_killed(cluster: Cluster, found: Measurements) -> None:
    await recover(cluster, found, SIGKILL, half=False)


async def leader_silent(cluster: Cluster, found: Measurements) -> None:
    await recover(cluster, found, SIGSTOP, half=False)


async def half_killed(cluster: Cluster, found: Measurements) -> None:
    await recover(cluster, found, SIGKILL, half=True)


async def half_silent(cluster: Cluster, found: Measurements) -> None:
    await recover(cluster, found, SIGSTOP, half=True)


async def quorum_killed(cluster: Cluster, found: Measurements) -> None:
    await recover(cluster, found, SIGKILL, half=True, quorum=False)


def scenes(setup: Setup, runs: int) -> list[Scene]:
    """Kills come last, since killed tabs are costly to replace."""
    chosen: list[Scene] = [start]
    if setup.timeout == DEFAULT_TIMEOUT:
        # With this timeout a silent loss is nearly all timers, so one sample is enough.
        chosen += [propagate, bridge_killed, leader_silent, *[leader_killed] * runs]
    else:
        chosen += [*[leader_silent] * runs, leader_killed]
    if setup.tabs >= 5:
        chosen += [half_silent, half_killed]
    if setup.tabs == 9 and setup.timeout == DEFAULT_TIMEOUT:  # a fixed wait, so one size will do
        chosen.append(quorum_killed)
    return chosen


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--tabs", type=int, nargs="+", help="3 or more, with every timeout")
    parser.add_argument("--timeouts", type=int, nargs="+", default=[DEFAULT_TIMEOUT, 500, 250])
    parser.add_argument("--runs", type=int, default=3, help="leaders lost in each cluster")
    options = parser.parse_args()
    plan: Plan = []
    for timeout in options.timeouts:
        for tabs in options.tabs or ((3, 9, 41) if timeout == DEFAULT_TIMEOUT else (3, 9)):
            setup = Setup(tabs=tabs, timeout=timeout)
            plan.append((setup, scenes(setup, options.runs)))
    run("raft_paper", plan)


if __name__ == "__main__":
    main()
