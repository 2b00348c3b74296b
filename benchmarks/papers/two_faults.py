"""The two-fault chat (Hiremath and Palacci), with ``examples/chat``.

A server is a laptop with a bridge and a tab. Servers are added one by one, to see what each costs.
Then two of three are killed, in turn and at once, and always the one that hosts. Finally the third
is killed too, and all start again: accounts, posts and queued private messages must be there.
Baselines: one server, and the same posts without a fault.
"""

from __future__ import annotations

import argparse
import asyncio
import functools
import time
from pathlib import Path

import psutil  # type: ignore[import-untyped]  # it ships no types
from shared.chat import Chat, Server, absentee, run
from shared.experiment import Experiment
from shared.figures import Figure, Measurements

CLIENTS = 8
POSTS = 8
"""Posts per client, for each number of servers. The chat refuses more than 64 in a burst."""
IDLE_SECONDS = 1.5

FIGURES = {
    "faults": Figure(
        "From the loss of servers to the next acknowledged message",
        "ms",
        x="lost of three",
        plot="bars",
        log=True,
    ),
    "costs": Figure("What each further server costs", ""),
}


def bridge_pids(chat: Chat) -> list[int]:
    return [server.bridge.process.pid for server in chat.running if server.bridge.process]


def sent(chat: Chat) -> float:
    """Kilobytes that all servers have put on the LAN so far."""
    tables = [Path(f"/proc/{pid}/net/dev").read_text() for pid in bridge_pids(chat)]
    return sum(int(table.partition("eth0:")[2].split()[8]) for table in tables) / 1000


async def costs(chat: Chat, figures: Measurements) -> None:
    """The clients are on the first laptop, so the LAN carries only what servers tell each other."""
    count = len(chat.running)
    add = functools.partial(figures.add, "costs", f"{count} server{'s' * (count > 1)}")
    await chat.all_post()  # a new replica warms up
    await chat.agreed()
    before, begin = sent(chat), time.perf_counter()
    waits = [await chat.post(client) for client in chat.clients * POSTS]
    await chat.agreed()
    after, end = sent(chat), time.perf_counter()
    await asyncio.sleep(IDLE_SECONDS)
    idle = (sent(chat) - after) / (time.perf_counter() - end)
    add("ms for a message", *waits)
    if count > 1:
        add(
            "kB between servers for a message", (after - before - idle * (end - begin)) / len(waits)
        )
        add("kB/s between idle servers", idle)
    add(
        "MB of all bridges",
        sum(psutil.Process(pid).memory_info().rss for pid in bridge_pids(chat)) / 1e6,
    )


async def host(chat: Chat) -> Server:
    """The server whose tab hosts, once the group has settled."""
    await chat.settled()
    (found,) = [one for one in chat.running if one.tab and (await one.tab.status())["hosting"]]
    return found


async def lose(chat: Chat, figures: Measurements, what: str, *servers: Server) -> None:
    waits = await chat.suffer(*(server.kill for server in servers))
    await chat.agreed(majority_away=len(chat.running) == 1)
    figures.add("faults", "ftweb", what, *waits)


async def restart(chat: Chat, figures: Measurements) -> None:
    """Only the last server has the latest posts, an account, and the messages that wait for it."""
    async with absentee(chat, chat.lan.host("clients")):
        await chat.clients[0].wait_for(lambda state: state["mine"])
        people = chat.clients[0].state["people"]
        since = time.perf_counter()
        for server in chat.running:
            server.kill()
        waits, _ = await asyncio.gather(chat.all_post(since), chat.start(*chat.servers[:3]))
        await chat.agreed()
    assert all(client.state["people"] == people for client in chat.clients), "accounts differ"
    figures.add("faults", "ftweb", "all, and restarted", *waits)


async def play(servers: int, chat: Chat, experiment: Experiment) -> None:
    figures = experiment.figures
    first = chat.add(None)
    three = [first, *(chat.add(first) for _ in range(max(3, servers) - 1))][:3]
    async with experiment.scene("costs", 120):
        await chat.start(first)
        for _ in range(CLIENTS):
            await chat.join(first.host, first)
        for client in chat.clients * POSTS:  # the host warms up
            await chat.post(client)
        for server in chat.servers[:servers]:
            await chat.start(server)
            await chat.settled()
            await costs(chat, figures)
    await chat.leave(*chat.clients)
    for server in chat.servers[3:]:
        server.kill()
        await chat.settled()
    await chat.start(*three)
    for number in range(CLIENTS):
        await chat.join(chat.lan.host("clients"), three[number % 3])
    async with experiment.scene("in turn"):
        await chat.settled()
        for _ in range(5):
            await lose(chat, figures, "none")
        await lose(chat, figures, "one", await host(chat))
        await lose(chat, figures, "then a second", await host(chat))
    async with experiment.scene("at once"):
        await chat.start(*three)
        hosting = await host(chat)
        await chat.agreed()
        other = next(server for server in three if server is not hosting)
        await lose(chat, figures, "two at once", hosting, other)
    async with experiment.scene("restart"):
        await restart(chat, figures)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--servers", type=int, default=4, help="the most servers to measure")
    run("two_faults", functools.partial(play, parser.parse_args().servers))
