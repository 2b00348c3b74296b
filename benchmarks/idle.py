"""Idle: what a class costs while nobody does anything.

A laptop hosts, and the other tabs join. A dozen stand by. The last one is a separate phone that is
not a member and has five data channels. For ``--seconds`` nothing happens, and this is counted:

- the messages that this phone sends and receives, over its socket and over its channels;
- all packets of its network interface, since the browser itself keeps channels alive;
- the processor time of all browsers and the bridge.

Baseline: the processor time of the same browsers and the bridge once all pages are blank.
"""

from __future__ import annotations

import argparse
import asyncio
import random
from pathlib import Path
from typing import Any

from shared.cpu import Cpu
from shared.results import count, finish, machine, say

from tests.e2e.classroom import APPS, Tab, classroom
from tests.e2e.rooms import Room, close, fill
from tests.lan.browsers import Device

SETTLE_SECONDS = 10.0
"""Browsers collect garbage after a page has loaded, and check new connections more often."""

COUNT = """() => {
    const counted = (globalThis.counted = { WebSocket: 0, RTCDataChannel: 0 });
    for (const { name, prototype } of [WebSocket, RTCDataChannel]) {
        const { send } = prototype;
        prototype.send = function (data) {
            counted[name] += 1;
            send.call(this, data);
        };
    }
    const { get } = Object.getOwnPropertyDescriptor(MessageEvent.prototype, "data");
    const seen = new WeakSet();
    Object.defineProperty(MessageEvent.prototype, "data", {
        get() {
            const { name } = this.target.constructor;
            if (name in counted && !seen.has(this)) counted[name] += 1;
            seen.add(this);
            return get.call(this);
        },
    });
}"""
"""Counts in the net worker, which has the socket and the channels."""


def packets(phone: Tab) -> int:
    """The packets that the phone has sent and received so far."""
    lines = Path(f"/proc/{phone.device.host.pids()[0]}/net/dev").read_text().splitlines()[2:]
    rows = [line.split() for line in lines]
    return sum(int(row[2]) + int(row[10]) for row in rows if row[0] != "lo:")


async def cores(groups: dict[str, list[int]], seconds: float) -> dict[str, Any]:
    """Measure the processes' processor time over the next ``seconds``."""
    with Cpu(groups) as cpu:
        await asyncio.sleep(seconds)
    total = sum(cpu.used[name]["all"] for name in groups)
    return {"cores": round(total / cpu.used["wall"], 3), "seconds": cpu.used}


async def measure(tabs: int, seconds: float) -> dict[str, Any]:
    async with classroom(APPS / "ledger", phones=0) as made:
        rooms = left, right, single = [Room(made, name) for name in ("left", "right", "phone")]

        def groups() -> dict[str, list[int]]:
            others = [pid for room in rooms for pid in room.device.host.pids()]
            return {"bridge and host": made.bridge.host.pids(), "tabs": others}

        try:
            await asyncio.gather(*(room.start() for room in rooms))
            await fill((left, right), (tabs // 2 - 1, (tabs - 1) // 2), random.Random(1), count)
            phone = await single.open()
            await phone.until("s.channels === 5")
            await asyncio.sleep(SETTLE_SECONDS)
            (net,) = [worker for worker in phone.page.workers if "net-worker" in worker.url]
            pids, before = groups(), packets(phone)
            await net.evaluate(COUNT)
            idle = await cores(pids, seconds)
            counted = {**await net.evaluate("counted"), "packets": packets(phone) - before}
            say(f"{counted}, {idle}")
            statuses = [await tab.status() for tab in made.tabs.values()]
            voted = await phone.send({"type": "vote", "n": 1})
            problems = made.problems() + [one for room in rooms for one in room.device.problems]
            await asyncio.gather(*(tab.page.goto("about:blank") for tab in made.tabs.values()))
            await asyncio.sleep(SETTLE_SECONDS)
            blank = await cores(groups(), seconds / 2)
        finally:
            await close(rooms)
    a_minute = {name: round(number * 60 / seconds) for name, number in counted.items()}
    whole = all(one["state"] == "connected" and one["channels"] >= 5 for one in statuses)
    return {
        "tabs": len(statuses),
        "tabs_with_python": sum(one["ready"] for one in statuses),
        "phone_messages_a_minute": a_minute["WebSocket"] + a_minute["RTCDataChannel"],
        "phone_a_minute": a_minute,
        "idle": idle,
        "baseline_blank": blank,
        "cores_above_baseline": round(idle["cores"] - blank["cores"], 3),
        "still_works": whole and voted == {"accepted": True},
        "page_problems": problems,
    }


if __name__ == "__main__":
    Device.reports_network = False
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--tabs", type=int, default=41, help="six or more: five are members")
    parser.add_argument("--seconds", type=float, default=20, help="pings are 5 s apart")
    options = parser.parse_args()
    where = machine()
    found = asyncio.run(measure(options.tabs, options.seconds))
    fine = found["still_works"] and not found["page_problems"]
    finish({"benchmark": "idle", **found, "machine": where}, ok=fine)
