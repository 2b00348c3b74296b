"""A native host: its rates, the cost of a large database, and the pause when it is lost.

``--part rate`` and ``--part size`` are those of ``database.py``, on one machine with no tab.
Baselines: gunicorn with one worker; the same database at 1 MiB.

``--part votes`` is the load of ``throughput.py``, likewise. Baseline: plain Starlette with SQLite.

``--part pause``: three machines run the same app. The hosting process is killed, or its machine is
unplugged. The clock stops when an insert at another machine is acknowledged. Baseline: the same
with a tab on each machine in place of the native hosts.

In the end each acknowledged row or vote must be there once.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import database
import throughput
from database import APP, Client
from http_from_tab import Chromium
from shared.results import finish, machine, say, summary

from ftweb.cli.checks.native_packages import prepare_for_native_host
from tests.e2e.classroom import APPS, Bridge, Classroom, FurtherBridge, until
from tests.lan.lan import Lan

NATIVE = ("--native",)


async def wait_for_host(bridge: Bridge, spare: int = 0) -> None:
    async def is_ready() -> bool:
        health = await bridge.healthz()
        return health["status"] == "ok" and health["spare"] >= spare

    await until(is_ready, 90)


async def measure_sizes(client: Client, runs: int) -> dict[str, Any]:
    result: dict[str, Any] = {}
    for mebibytes in (1, 16):
        while (await client.ask("POST /fill"))[0] < mebibytes << 20:
            pass
        result[f"{mebibytes} MiB"] = summary(
            [await client.write() for _ in range(200 * runs)][100:]
        )
    client.close()
    return result | {"ratio": round(result["16 MiB"]["median"] / result["1 MiB"]["median"], 2)}


async def measure_database(lan: Lan, part: str, runs: int) -> tuple[dict[str, Any], bool]:
    bridge, written = Bridge(lan.host("laptop"), APP, options=NATIVE), list[str]()
    await bridge.start()
    try:
        await wait_for_host(bridge)
        bridge.host.enter()  # the clients and gunicorn are on the laptop too
        if part == "rate":
            result = await database.rates(bridge, lan.directory, runs, written)
        else:
            result = await measure_sizes(Client(bridge.port, written), runs)
    finally:
        await bridge.stop()
    return result, database.saved(bridge.data, written)[1]


async def measure_votes(lan: Lan, runs: int) -> tuple[dict[str, Any], bool]:
    made = Classroom(lan, None, APPS / "ledger", phones=0, options=NATIVE)
    await made.bridge.start()
    try:
        await wait_for_host(made.bridge)
        load = throughput.Load(clients=50, depth=4, votes=160)
        return await throughput.compare(made, load, runs), True  # it checks the ledger
    finally:
        await made.bridge.stop()


class Machines:
    """Three machines, each with a bridge, and with a native host or else a tab."""

    def __init__(self, lan: Lan, *, native: bool) -> None:
        first = Bridge(lan.host("laptop"), APP, options=NATIVE * native)
        hosts = (lan.host("laptop2"), lan.host("laptop3"))
        self.bridges = [first, *(FurtherBridge(host, first) for host in hosts)]
        self.written: list[str] = []
        self._lan, self._native = lan, native
        self._browsers: dict[str, Chromium] = {}

    async def restore(self) -> None:
        for bridge in self.bridges:
            await bridge.keep_running()
            if not self._native and (name := bridge.host.name) not in self._browsers:
                profile = self._lan.directory / f"profile{time.monotonic_ns()}"
                self._browsers[name] = Chromium(bridge.host, name, bridge.presenter_url, profile)
        for bridge in self.bridges:
            await wait_for_host(bridge, spare=2)
        await asyncio.sleep(database.SETTLE_SECONDS)

    async def lose(self, mode: str) -> float:
        """Lose the host, and return the milliseconds until another machine has an insert."""
        with contextlib.closing(await self._visit(self.bridges[0])) as client:
            (where,) = await client.ask("GET /where")
        lost = next(one for one in self.bridges if where in (one.host.name, *one.host.pids()))
        other = next(one for one in self.bridges if one is not lost)
        with contextlib.closing(await self._visit(other)) as client:
            await client.write()
            began = time.perf_counter()
            if mode == "unplugged":
                lost.host.unplug()
            elif self._native:
                os.kill(where, signal.SIGKILL)
            else:
                self._browsers.pop(where).kill()
            await client.write(keyed=True)
        pause = 1000 * (time.perf_counter() - began)
        if mode == "unplugged":
            lost.host.plug()
        say(f"{mode}: {pause:.0f} ms")
        return pause

    async def _visit(self, bridge: Bridge) -> Client:
        opened = bridge.host.connect("127.0.0.1", bridge.port)
        return Client(bridge.port, self.written, await asyncio.open_connection(sock=opened))

    async def close(self) -> None:
        for browser in self._browsers.values():
            browser.kill()
        await asyncio.gather(*(bridge.stop() for bridge in self.bridges if bridge.running))


async def measure_pauses(lan: Lan, runs: int) -> tuple[dict[str, Any], bool]:
    result: dict[str, Any] = {}
    is_right = True
    for name in ("native", "tab"):
        machines, pauses = Machines(lan, native=name == "native"), {"killed": [], "unplugged": []}
        try:
            for mode in (*pauses,) * runs:
                await machines.restore()
                pauses[mode].append(await machines.lose(mode))
            await machines.restore()
        finally:
            await machines.close()
        result[name] = {mode: summary(times) for mode, times in pauses.items()}
        is_right &= all(database.saved(one.data, machines.written)[1] for one in machines.bridges)
    return result, is_right


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--part", choices=("rate", "size", "votes", "pause"), default="rate")
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    if options.part == "rate":
        database.install_gunicorn()
    prepare_for_native_host(APP)  # the LAN has no way to a package index
    with Lan() as lan, ThreadPoolExecutor() as pool:
        if options.part == "votes":
            work = measure_votes(lan, options.runs)
        elif options.part == "pause":
            work = measure_pauses(lan, options.runs)
        else:
            work = measure_database(lan, options.part, options.runs)
        result, ok = pool.submit(asyncio.run, work).result()
    finish({"machine": machine(), **result}, ok=ok)


if __name__ == "__main__":
    main()
