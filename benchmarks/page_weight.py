"""Page weight: the bytes that a phone needs before its first vote is possible.

A phone opens the voting page with an empty cache. Every request is recorded and repeated with
``Accept-Encoding: gzip`` (all that browsers accept on plain HTTP besides deflate) and the bodies'
bytes on the wire are counted. Pyodide and the node load in the background, after the page can vote,
and are counted separately. ``standby_bytes`` is all that this phone has loaded by the end.

A second phone finds all places taken. It loads the code for data channels and for a lesson without
the laptop, but no Python.

Baseline: those background bytes. The page is loaded from the LAN address.
"""

from __future__ import annotations

import argparse
import asyncio
import tempfile
from pathlib import Path
from typing import Any

from playwright.async_api import async_playwright
from shared.results import finish, machine

from tests.e2e.classroom import VOTING, Bridge, Tab, with_standbys
from tests.e2e.weight import AHEAD, STANDBY_LIMIT, fetch, watch
from tests.lan.browsers import LAPTOP, PHONE, Device
from tests.lan.lan import Lan

LIMIT = 60_000
"""Bytes that page, script and style may have together."""

CHANNELS = ("/standby.js", "/rtc.js")
BACKGROUND = (*CHANNELS, *AHEAD, "/pyodide/", "/ftweb/bundle/", "node-worker", "/awake.js")


async def weigh(phone: Device, bridge: Bridge, urls: list[str]) -> list[dict[str, Any]]:
    token = bridge.info["join_token"]
    files = [await asyncio.to_thread(fetch, phone.host, url, token) for url in urls]
    return [
        {**file, "background": any(word in file["path"] for word in BACKGROUND)} for file in files
    ]


async def uninvited(phone: Device, bridge: Bridge) -> list[dict[str, Any]]:
    """Everything an uninvited phone loads until its channels are open."""
    seen = watch(phone)
    tab = Tab(phone, await phone.open(bridge.join_url))
    await tab.until("s.state === 'connected' && s.channels === 2")
    return await weigh(phone, bridge, seen)


async def measure() -> tuple[dict[str, Any], bool]:
    before = machine()
    with Lan() as lan, tempfile.TemporaryDirectory() as folder:
        bridge = Bridge(lan.host("laptop"), with_standbys(VOTING, 2, Path(folder)))
        laptop = Device(lan.host("laptop"), "laptop", LAPTOP)
        phone = Device(lan.host("phone1"), "phone1", PHONE)
        second = Device(lan.host("phone2"), "phone2", PHONE)
        async with async_playwright() as playwright:
            await asyncio.gather(bridge.start(), laptop.start(playwright), phone.start(playwright))
            presenter = Tab(laptop, await laptop.open(bridge.presenter_url))
            await presenter.until("s.hosting", 60)
            seen = watch(phone)
            tab = Tab(phone, await phone.open(bridge.join_url))
            await tab.until("s.state === 'connected' && s.hostId")
            await tab.until("s.ready", 60)
            files = await weigh(phone, bridge, seen)
            await second.start(playwright)
            light = await uninvited(second, bridge)
            standby = sum(file["bytes"] for file in await weigh(phone, bridge, seen))
            problems = laptop.problems + phone.problems + second.problems
            await asyncio.gather(laptop.stop(), phone.stop(), second.stop())
            await bridge.stop()
    early = sum(file["bytes"] for file in files if not file["background"])
    late = sum(file["bytes"] for file in files if file["background"])
    fine = all(file["status"] == 200 for file in files)
    extra = [file for file in light if file["background"]]
    fine &= all(file["path"].endswith(CHANNELS + AHEAD) for file in extra)
    fine &= standby <= STANDBY_LIMIT
    result = {
        "benchmark": "page_weight",
        "before_pyodide_bytes": early,
        "limit_bytes": LIMIT,
        "baseline_background_bytes": late,
        "standby_bytes": standby,
        "standby_limit_bytes": STANDBY_LIMIT,
        "ratio": round(early / late, 4) if late else None,
        "uninvited_bytes": sum(file["bytes"] for file in light),
        "uninvited_background_bytes": sum(file["bytes"] for file in extra),
        "files": files,
        "page_problems": problems,
        "machine": before,
    }
    return result, early <= LIMIT and fine and late > 0 and not problems


if __name__ == "__main__":
    argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    ).parse_args()
    result, ok = asyncio.run(measure())
    finish(result, ok=ok)
