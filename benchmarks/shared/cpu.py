"""Processor time of groups of processes, read from ``/proc``."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from tests.e2e.classroom import Tab


class Cpu:
    """The processor seconds that groups of processes use inside the block, by thread name."""

    def __init__(self, groups: dict[str, list[int]]) -> None:
        self._groups = groups
        self.used: dict[str, Any] = {}

    def _read(self) -> dict[str, dict[str, float]]:
        return {name: seconds_of(pids) for name, pids in self._groups.items()}

    def __enter__(self) -> Cpu:
        self._before, self._began = self._read(), time.perf_counter()
        return self

    def __exit__(self, *_: object) -> None:
        for name, after in self._read().items():
            before = self._before[name]
            used = {thread: now - before.get(thread, 0.0) for thread, now in after.items()}
            most = dict(sorted(used.items(), key=lambda one: -one[1])[:THREADS])
            most = {thread: round(seconds, 3) for thread, seconds in most.items()}
            self.used[name] = {"all": round(sum(used.values()), 3), **most}
        self.used["wall"] = round(time.perf_counter() - self._began, 2)


THREADS = 6
"""How many of each group's busiest threads are reported."""


def seconds_of(pids: list[int]) -> dict[str, float]:
    """Processor seconds by thread name. A tab's workers are called DedicatedWorker."""
    found: dict[str, float] = {}
    for pid in pids:
        for task in Path(f"/proc/{pid}/task").glob("*"):
            with contextlib.suppress(OSError):
                name = (task / "comm").read_text().strip()
                nanoseconds = int((task / "schedstat").read_text().split()[0])
                found[name] = found.get(name, 0.0) + nanoseconds / 1e9
    return found


async def find_processes(tabs: Sequence[Tab]) -> dict[Tab, int]:
    """Return the process id of each of one browser's tabs. Chromium names it only in traces."""
    browser, named = tabs[0].device.browser, {f"tab {n}": tab for n, tab in enumerate(tabs)}
    await browser.start_tracing(categories=["-*", "blink.user_timing"])
    for name, tab in named.items():
        await tab.evaluate("name => void performance.mark(name)", name)
    events = json.loads(await browser.stop_tracing())["traceEvents"]
    return {named[event["name"]]: event["pid"] for event in events if event["name"] in named}
