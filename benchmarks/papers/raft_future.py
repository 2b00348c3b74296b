"""The future work of the Raft over WebRTC paper, measured with a bridge and three phones.

- ``timeouts``: a short election timeout, fixed or adaptive, on a network that gets slower.
- ``channels``: ordered, unordered and unreliable data channels on a lossy Wi-Fi, with no bridge.
- ``slow``: a leader that is hidden or has a slow link; a bridge that is slow or does not answer.

In ``timeouts`` a phone sends ten lines a second; a higher rate means that a backlog was cleared. In
``channels`` each link delays frames by 10 ms and loses 1 %. The leader's own page sends 20 lines a
second, so a line waits for Raft's frames only. On unreliable channels a page that misses a change,
and then the whole state too, stays behind, so only the leader's page is checked there.

Baselines: no delay, the ordered channels that ftweb uses, and a cluster where nothing is slow.
"""

from __future__ import annotations

import argparse
import asyncio
import math
import statistics

from shared.cluster import REST_SECONDS, Cluster, Plan, Setup, now, run
from shared.figures import Figure, Measurements
from shared.results import percentile

from tests.lan.lan import Host

FIGURES: dict[str, Figure] = {
    "timeouts": Figure(
        "Lines acknowledged with an election timeout of 250 ms",
        "lines a second",
        x="ms of delay each way",
    ),
    "channels": Figure("The leader commits a line on a lossy Wi-Fi", "ms", plot="bars"),
    "slow": Figure("A slow leader, and slow signaling", ""),
}

CHANNELS = {
    "": "ordered, reliable",
    "ordered: false": "unordered, reliable",
    "ordered: false, maxRetransmits: 0": "unordered, unreliable",
}

DELAYS = (25, 75, 150)
"""In ms. With the last one a round trip to the bridge takes longer than the timeout."""

WINDOW_SECONDS = 3.0
LOSSY_SECONDS = 10.0
SLOW_SECONDS = 0.2
STRETCH_SECONDS = 15.0


def set_wifi(cluster: Cluster, delay: float = 0.0, loss: float = 0.0) -> None:
    for phone in cluster.made.phones:
        phone.host.wifi(delay=delay, loss=loss)


async def growing_delay(cluster: Cluster, found: Measurements) -> None:
    """Send ten lines a second and count the acknowledgements, after a warm-up for each delay."""
    _, (sender, *_), _ = await cluster.roles()
    windows = {}
    async with cluster.chatting(sender):
        await sender.evaluate("chat.start(100)")
        for delay in DELAYS:
            set_wifi(cluster, delay / 1000)
            await asyncio.sleep(10 * delay / 1000)
            windows[delay] = now()
            await asyncio.sleep(WINDOW_SECONDS)
        set_wifi(cluster)
        lines = await sender.evaluate("chat.stop()")
    series = "adaptive" if cluster.setup.adaptive else "fixed"
    for delay, since in windows.items():
        count = sum(0 <= done - since < WINDOW_SECONDS * 1000 for _, done in lines)
        found.add("timeouts", series, delay, count / WINDOW_SECONDS)


async def lossy_channels(cluster: Cluster, found: Measurements) -> None:
    """The leader's own page sends, so that a line waits for Raft's frames only."""
    cluster.made.bridge.kill()
    for tab in cluster.tabs:
        await tab.until("s.state === 'no-bridge' && s.quorum && s.successors.length === 3")
    await asyncio.sleep(REST_SECONDS)
    leader, _, _ = await cluster.roles()
    async with cluster.chatting(leader):
        set_wifi(cluster, delay=0.01, loss=0.01)
        await leader.evaluate("chat.start(50)")
        await asyncio.sleep(LOSSY_SECONDS)
        times = [done - sent for sent, done in await leader.evaluate("chat.stop()")]
        set_wifi(cluster)
        await leader.evaluate("chat.say()")  # a page notices a lost change only by the next one
        if "maxRetransmits" in cluster.setup.channels:
            # It then asks for the whole state, but only once. If that is lost too, it stays behind.
            cluster.tabs = [leader]
    series = CHANNELS[cluster.setup.channels]
    found.add("channels", series, "median", statistics.median(times))
    found.add("channels", series, "mean", statistics.mean(times))
    found.add("channels", series, "p95", percentile(times, 95))


async def chat_with_slow(cluster: Cluster, found: Measurements, series: str, *slow: Host) -> None:
    """Send lines while these hosts' frames are late, for long enough to see hosts swap."""
    _, (sender, *_), _ = await cluster.roles()
    async with cluster.chatting(sender):
        began = now()
        for host in slow:
            host.wifi(delay=SLOW_SECONDS)
        await sender.evaluate("chat.start(100)")
        await asyncio.sleep(STRETCH_SECONDS if slow else WINDOW_SECONDS)
        lines = await sender.evaluate("chat.stop()")
        for host in slow:
            host.wifi()
    changes = await sender.evaluate("since => chat.handOvers(since)", began)
    first = min(changes, default=math.inf)
    found.add("slow", series, "a line, ms", *(done - sent for sent, done in lines if done < first))
    found.add("slow", series, "leaders replaced", len(changes))
    if changes:
        later = (done - sent for sent, done in lines if sent > first)
        found.add("slow", series, "switching over, ms", first - began)
        found.add("slow", series, "a line afterwards, ms", *later)


async def slow_leader(cluster: Cluster, found: Measurements) -> None:
    leader, _, _ = await cluster.roles()
    await chat_with_slow(cluster, found, "nothing is slow")
    await chat_with_slow(cluster, found, "the leader's link is slow", leader.device.host)


async def slow_bridge(cluster: Cluster, found: Measurements) -> None:
    await chat_with_slow(cluster, found, "the bridge's link is slow", cluster.made.bridge.host)


async def hidden_leader(cluster: Cluster, found: Measurements) -> None:
    """Another tab comes to the front, so the browser may throttle the leader."""
    leader, (sender, *_), _ = await cluster.roles()
    async with cluster.chatting(sender):
        await cluster.expect("chat.replaced(ftweb.status().hostId)")
        await leader.evaluate("void (document.onvisibilitychange = () => (self.at = Date.now()))")
        cover = await leader.device.context.new_page()
        took = await cluster.reached() - await leader.evaluate("at")
        sent, done = await sender.evaluate("chat.say()")
    series = "the leader's tab is hidden"
    found.add("slow", series, "a line, ms", done - sent)
    found.add("slow", series, "leaders replaced", not (await leader.status())["hosting"])
    found.add("slow", series, "switching over, ms", took)
    await cover.close()
    await leader.page.bring_to_front()


async def silent_bridge(cluster: Cluster, found: Measurements) -> None:
    """The bridge's cable is pulled, so no socket closes."""
    _, (sender, *_), _ = await cluster.roles()
    series = "the bridge does not answer"
    async with cluster.chatting(sender):
        cluster.made.bridge.host.unplug()
        sent, done = await sender.evaluate("chat.say()")
    await chat_with_slow(cluster, found, series)
    found.add("slow", series, "switching over, ms", done - sent)


PARTS: dict[str, Plan] = {
    "timeouts": [
        (Setup(tabs=3, apart=True, timeout=250, adaptive=adaptive), [growing_delay])
        for adaptive in (True, False)
    ],
    "channels": [(Setup(tabs=3, apart=True, channels=one), [lossy_channels]) for one in CHANNELS],
    "slow": [
        (Setup(tabs=3, apart=True), [*[hidden_leader] * 5, slow_leader, slow_bridge, silent_bridge])
    ],
}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS))
    run("raft_future", [step for part in parser.parse_args().parts for step in PARTS[part]])


if __name__ == "__main__":
    main()
