"""Files: how much memory they take. ``downloads.py`` measures their speed.

``--part bridge``: a bridge receives a file of each ``--mb`` size, then sends it four times at once.

``--part tab``: one Chromium shares the file with ``examples/files``, and another fetches and saves
it. The only bridge is killed a third of the way through and restarted.

Memory is the rise in a process's peak resident size (VmHWM). It must stay within the bound for
every size, and the largest file may need at most a quarter of the bound more than the smallest.
Every download's SHA-256 is checked. Both parts run by default; each takes under four minutes.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from shared.files import Bridge, get, make, put, right
from shared.results import finish, machine, say

from tests.e2e.classroom import Tab, classroom
from tests.e2e.files import FILES, past, saved, saving_to, share, shared
from tests.lan import memory

BRIDGE_BOUND_MB = 160
"""What files may add to a bridge's memory, whatever their size: 256 downloads and 32 uploads at
half a MiB each, and slack."""
TAB_BOUND_MB = 300
"""The memory that sharing or fetching may add to a tab: FILE_STREAMS chunks of 4 MiB, their copies
on the way to disk, and garbage not yet collected at hundreds of MB a second."""


async def bridge_memory(bridge: Bridge, folder: Path, mb: int) -> tuple[dict[str, Any], bool]:
    """Upload one file, then download it four times at once."""
    path, manifest = await asyncio.to_thread(make, folder, mb * 1_000_000)
    before = bridge.count_memory()
    await asyncio.to_thread(put, bridge.origin, bridge.info["join_token"], manifest, path)
    taken = bridge.peak() - before
    route = f"/ftweb/files/{manifest.id}"
    targets = [folder / f"got{number}" for number in range(4)]
    gets = (asyncio.to_thread(get, bridge.port, route, target) for target in targets)
    await asyncio.gather(*gets)
    good = all([await asyncio.to_thread(right, target, manifest) for target in targets])
    for one in (*targets, path):
        one.unlink()
    found = {"mb": mb, "taking_adds_mb": round(taken, 1)}
    return {**found, "sending_adds_mb": round(bridge.peak() - before, 1)}, good


async def tab_memory(folder: Path, mb: int) -> tuple[dict[str, Any], bool]:
    """One file is shared in one browser, fetched and saved in another."""
    path, manifest = await asyncio.to_thread(make, folder, mb * 1_000_000)
    found: dict[str, Any] = {"mb": mb}

    @contextlib.contextmanager
    def noting(what: str, tab: Tab) -> Iterator[None]:
        assert tab.device.process is not None
        grown, begin = memory.growing(tab.device.process.pid), time.perf_counter()
        yield
        added = {kind: round(peak, 1) for kind, peak in grown().items()}
        found[what] = {
            "seconds": round(time.perf_counter() - begin, 1),
            "added_mb": added.pop("renderer"),
            "added_elsewhere_in_the_browser_mb": added,
        }

    async with classroom(FILES, phones=2) as made:
        one, two = made.phone_tabs
        downloads = await saving_to(two, folder / "downloads")
        with noting("sharing", one):
            await share(one, path)
            await shared(two, path.name)
        with noting("fetching", two):
            await two.get("get").click()
            await past(two, 1 / 3)
            made.bridge.kill()
            await made.bridge.start()
            got = await saved(downloads, path.name, manifest.size)
    good = await asyncio.to_thread(right, got, manifest)
    for file in (path, got):
        file.unlink()
    return found, good


def within(added: Sequence[float], bound: float) -> bool:
    """Whether memory stays within the bound and, apart from noise, does not grow with size."""
    return max(added) <= bound and added[-1] - added[0] <= bound / 4


async def measure(parts: Sequence[str], port: int, mb: Sequence[int]) -> bool:
    result: dict[str, Any] = {"benchmark": "files", "parts": list(parts), "machine": machine()}
    ok = True
    with (
        tempfile.TemporaryDirectory(prefix="ftweb-files-") as name,
        contextlib.ExitStack() as stack,
    ):
        folder = Path(name)
        bridge = Bridge(folder / "data", port)
        bridge.start()
        stack.callback(bridge.stop)
        if "bridge" in parts:
            result["bridge_memory"] = {"bound_mb": BRIDGE_BOUND_MB, "files": []}
            for number in mb:
                found, right_ones = await bridge_memory(bridge, folder, number)
                say(f"bridge: {found}")
                result["bridge_memory"]["files"].append(found)
                ok = ok and right_ones
            added = [one["sending_adds_mb"] for one in result["bridge_memory"]["files"]]
            ok = ok and within(added, BRIDGE_BOUND_MB)
        if "tab" in parts:
            result["tab_memory"] = {"bound_mb": TAB_BOUND_MB, "files": []}
            for number in mb:
                found, right_ones = await tab_memory(folder, number)
                say(f"tab: {found}")
                result["tab_memory"]["files"].append(found)
                ok = ok and right_ones
            for what in ("sharing", "fetching"):
                added = [one[what]["added_mb"] for one in result["tab_memory"]["files"]]
                ok = ok and within(added, TAB_BOUND_MB)
    finish(result, ok=ok)
    return ok


PARTS = ("bridge", "tab")

if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--part", action="append", choices=PARTS, help="only this (repeatable)")
    parser.add_argument("--port", type=int, default=8940)
    parser.add_argument(
        "--mb", type=int, nargs="+", default=[100, 300, 900], help="sizes, the smallest first"
    )
    arguments = parser.parse_args()
    asyncio.run(measure(arguments.part or PARTS, arguments.port, sorted(arguments.mb)))
