"""The server-tree paper's demonstration (Le and Li), with six bridges and ``examples/chat``.

Each bridge is given its parent in the paper's figure 1. Servers 1 and 3 have a tab, and that of
server 1 hosts. All clients join at server 1, and are spread. Then a link breaks, the LAN is split
and healed, and servers 2, 1 and 5 are killed. After each step every client must have every
acknowledged post once, in one order. Baseline: the same posts without a fault.

The link that breaks is that of server 2, since it carries requests. In the partition, servers 2, 3
and 4 are cut off with half of the clients. Both sides post and register the same four names, and
after healing the earlier registration must hold each. A client that was away must find its account
and its private messages at another server. Each fault happens once; medians are over the clients.
"""

from __future__ import annotations

import argparse
import asyncio
import functools
import time
from collections.abc import Callable

from shared.chat import PATIENCE, Chat, Server, absentee, register, run
from shared.experiment import Experiment
from shared.figures import Figure, Measurements

from tests.e2e.classroom import until

LOSSES = {"inner server 2": 2, "root": 1, "inner server 5": 5}
NAMES = 4
"""Names that are registered on both sides of the partition."""

FIGURES = {
    "faults": Figure(
        "From a fault to the next acknowledged message",
        "ms",
        x="what is lost",
        plot="bars",
        log=True,
        paper={"two attempts 6 s apart": dict.fromkeys(("a link", *LOSSES), 12_000)},
    ),
    "spread": Figure("Clients at each bridge, the laptops' own tabs included", ""),
    "partition": Figure("A partition into three and three servers", "s"),
}


async def grow(chat: Chat) -> None:
    """The paper's tree, level by level."""
    one = chat.add(None)
    two = chat.add(one, may_host=False)
    three, four = chat.add(two), chat.add(two, may_host=False)
    five = chat.add(one, may_host=False)
    six = chat.add(five, may_host=False)
    for level in ([one], [two, five], [three, four, six]):
        await chat.start(*level)
    await chat.settled()


async def even_out(chat: Chat, figures: Measurements, series: str, since: float) -> None:
    """Wait until no two bridges differ by two clients, which is the paper's rule."""
    counts: list[int] = []
    everybody = len(chat.clients) + sum(server.tab is not None for server in chat.running)

    async def even() -> bool:
        counts[:] = [(await server.bridge.healthz())["clients"] for server in chat.running]
        return sum(counts) == everybody and max(counts) - min(counts) < 2

    try:
        await until(even, PATIENCE, pause=0.25)
        figures.add("spread", series, "seconds until even", time.perf_counter() - since)
    finally:
        figures.add("spread", series, "fewest", min(counts))
        figures.add("spread", series, "most", max(counts))


async def lose(
    chat: Chat, figures: Measurements, what: str, server: Server, *faults: Callable[[], None]
) -> None:
    """Time the posts of a server's clients, and those of all others."""
    its = [client.status.bridge == server.origin for client in chat.clients]
    waits = await chat.suffer(*faults)
    await chat.agreed()
    for series, wanted in (("that server's clients", True), ("other clients", False)):
        if chosen := [wait for wait, own in zip(waits, its, strict=True) if own == wanted]:
            figures.add("faults", series, what, *chosen)
    figures.add("faults", "the slowest client", what, max(waits))


async def break_link(chat: Chat, figures: Measurements) -> None:
    """The link between server 2 and its parent, which carries its clients' requests."""
    one, two = chat.servers[:2]
    try:
        cuts = (lambda: two.host.shun(one.host), lambda: one.host.shun(two.host))
        await lose(chat, figures, "a link", two, *cuts)
    finally:
        one.host.stop_shunning(two.host)
        two.host.stop_shunning(one.host)


async def partition(chat: Chat, figures: Measurements) -> None:
    """Server 2's subtree is cut off with half of the clients. Both sides register and post."""
    one, two, three, four, five, six = chat.servers
    near, far = chat.lan.host("near"), chat.lan.host("far")
    sides = ([near, one.host, five.host, six.host], [far, two.host, three.host, four.host])
    pairs = []
    try:
        since = time.perf_counter()
        chat.lan.partition(*sides)
        waits = await chat.all_post(since)
        epochs = [client.status.epoch for client in chat.clients]
        assert len(set(epochs)) == 2, f"each side should have an epoch of its own: {epochs}"
        for epoch, side in ((min(epochs), "with"), (max(epochs), "without")):
            seconds = [ms / 1000 for ms, own in zip(waits, epochs, strict=True) if own == epoch]
            figures.add("partition", "ftweb", f"longest wait {side} the majority", max(seconds))
        for number in range(NAMES):
            pair = [await chat.connect(near, six), await chat.connect(far, four)]
            pairs.append(pair[::-1] if number % 2 else pair)  # the sides take turns to be first
            for client in pairs[-1]:
                await register(client, f"Sam {number}")
        for _ in range(2):
            await chat.all_post()
    finally:
        chat.lan.heal()
    since = time.perf_counter()
    await chat.agreed()
    figures.add("partition", "ftweb", "from healing to one log", time.perf_counter() - since)
    for pair in pairs:
        for client in chat.clients:
            named = [client.state["people"][rival.device_id]["named"] for rival in pair]
            assert named == [True, False], "only the earlier registration should keep its name"
        await chat.leave(*pair)


async def play(clients: int, chat: Chat, experiment: Experiment) -> None:
    figures = experiment.figures
    await grow(chat)
    hosts = [chat.lan.host("near"), chat.lan.host("far")]
    async with experiment.scene("spreading"):
        since = time.perf_counter()
        await asyncio.gather(*(chat.join(hosts[n % 2], chat.servers[0]) for n in range(clients)))
        await even_out(chat, figures, "all join at the root", since)
    async with experiment.scene("no fault"):
        for _ in range(3):
            await lose(chat, figures, "nothing", chat.servers[1])
    async with experiment.scene("a link"):
        await break_link(chat, figures)
    async with experiment.scene("partition"), absentee(chat, hosts[0]):
        await chat.settled()
        await partition(chat, figures)
    for what, number in LOSSES.items():
        async with experiment.scene(what):
            await chat.settled()
            server, since = chat.servers[number - 1], time.perf_counter()
            await lose(chat, figures, what, server, server.kill)
    async with experiment.scene("spreading again"):
        await even_out(chat, figures, "after the third loss", since)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--clients", type=int, default=24)
    run("server_tree", functools.partial(play, parser.parse_args().clients))
