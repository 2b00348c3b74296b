"""The migrating-downloads paper's tests: servers are killed while a client downloads.

Three bridges and two plain uvicorn servers (the baseline) have the same files, each on a host of a
LAN. The parts:

- ``sizes``: the paper's table, without a failure and with a SIGKILL half-way. A file of one chunk
  has no half-way, so its server is killed before the request.
- ``deaths``: all three bridges die during one download, and the first comes back.
- ``load``: other downloads keep one bridge's link busy. Baseline: the bridges are asked in turn.
- ``video``: 1.75 GB from two bridges, of which one is killed. It needs 6 GB of disk.

Every download's SHA-256 is compared. Times with a restart are single downloads. They move in steps,
because the client doubles its pause between attempts.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import hashlib
import http.client
import os
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Sequence
from pathlib import Path

from shared import PROGRAMS, ROOT
from shared.experiment import Experiment
from shared.figures import Figure, Measurements
from shared.files import make, put, right

from ftweb.client.downloads import download
from ftweb.client.fetch import PIECE_BYTES, fetch
from ftweb.files import Holders, Manifest, Transfer
from tests.e2e.classroom import Bridge
from tests.lan.lan import Lan

SIZES = {"223 MB": 223_000_000, "12 MB": 12_000_000, "49 kB": 49_000, "6.6 kB": 6_600}
VIDEO_BYTES = 1_750_000_000
LOAD_BYTES = 48_000_000
LINK_KILOBITS = 200_000
RIVALS = 8
"""Downloads that keep a bridge busy."""

FIGURES = {
    "sizes": Figure(
        "A download without a failure",
        "ms",
        x="file",
        plot="bars",
        log=True,
        paper={"": dict(zip(SIZES, (1228.8, 69.051, 1.767, 1.291), strict=True))},
    ),
    "failure": Figure(
        "A download whose server is killed",
        "ms",
        x="file",
        plot="bars",
        log=True,
        paper={"": dict(zip(SIZES, (144.3, 124.53, 4.940, 2.117), strict=True))},
    ),
    "deaths": Figure("Three bridges die in turn, and the first is restarted", "s", x="file"),
    "load": Figure("48 MB from three bridges with 200 Mbit/s each", ""),
    "video": Figure("1.75 GB from two bridges", "s"),
}

type Progress = Callable[[int], None]
type Client = Callable[[Sequence[Bridge], Manifest, Path, Progress], Awaitable[object]]


class Plain(Bridge):
    """The baseline: uvicorn serves the folder ``app``, and is started and killed like a bridge."""

    async def start(self, patience: float = 30) -> None:
        command = (PROGRAMS / "static_server.py", self.app, self.host.address, str(self.port))
        self.process = self.host.popen(sys.executable, *command, stdout=subprocess.PIPE)
        assert self.process.stdout is not None
        with self.process.stdout as said:
            await asyncio.wait_for(asyncio.to_thread(said.readline), patience)


def origin(server: Bridge) -> str:
    return f"http://{server.host.address}:{server.port}"


async def by_get(servers: Sequence[Bridge], file: Manifest, target: Path, moved: Progress) -> None:
    """Like the paper's client: one unchecked stream, resumed from the next server if it breaks."""
    with target.open("wb") as out:
        for server in servers:
            path = f"/{file.name}" if isinstance(server, Plain) else f"/ftweb/files/{file.id}"
            headers = {"Range": f"bytes={out.tell()}-"} if out.tell() else {}
            connection = http.client.HTTPConnection(server.host.address, server.port, timeout=10)
            with contextlib.closing(connection), contextlib.suppress(ConnectionError):
                connection.request("GET", path, headers=headers)
                answer = connection.getresponse()
                while piece := answer.read1(PIECE_BYTES):
                    out.write(piece)
                    moved(out.tell())
            if out.tell() == file.size:
                return


async def by_chunks(
    servers: Sequence[Bridge], file: Manifest, target: Path, moved: Progress
) -> None:
    await download(file, target, origins=map(origin, servers), on_progress=moved)


class Counted(Holders):
    """ftweb's choice of holder, counting the chunks that each one served."""

    def __init__(self, servers: Sequence[Bridge]) -> None:
        super().__init__(map(origin, servers))
        self.chunks: Counter[str] = Counter()

    def served(self, name: str) -> None:
        super().served(name)
        self.chunks[name] += 1


class InTurn(Counted):
    """The baseline ignores how many requests a holder has open."""

    def _rank(self, name: str) -> tuple[int, int]:
        return 0, super()._rank(name)[1]


class Downloads:
    """The servers and the scenes."""

    def __init__(self, lan: Lan, figures: Measurements, runs: int) -> None:
        self.lan, self.figures, self.runs = lan, figures, runs
        self.folder = lan.directory / "files"
        self.folder.mkdir()
        app = ROOT / "examples" / "files"
        self.bridges = [
            Bridge(lan.host(f"bridge{n}"), app, options=["--no-mdns"]) for n in range(3)
        ]
        self.plain = [Plain(lan.host(f"plain{n}"), self.folder) for n in range(2)]
        self._files: dict[int, Manifest] = {}

    async def revive(self) -> None:
        """Start any servers that are not running."""
        servers = (*self.bridges, *self.plain)
        dead = [one for one in servers if one.process is None or one.process.poll() is not None]
        await asyncio.gather(*(server.start() for server in dead))

    async def share(self, size: int, bridges: int = 3) -> Manifest:
        """Put a file on the plain servers and on this many bridges."""
        await self.revive()
        if size not in self._files:
            path, file = await asyncio.to_thread(make, self.folder, size)
            uploads = (
                asyncio.to_thread(put, origin(bridge), bridge.info["join_token"], file, path)
                for bridge in self.bridges[:bridges]
            )
            await asyncio.gather(*uploads)
            self._files[size] = file
        return self._files[size]

    async def timed(
        self, client: Client, servers: Sequence[Bridge], file: Manifest, *kills: float
    ) -> float:
        """Milliseconds for one download.

        The servers are killed in order, once these fractions of the file have arrived. When none is
        left, the first is started again.
        """
        target = self.folder / "got"
        target.with_suffix(".part").unlink(missing_ok=True)
        doomed = list(zip(kills, servers, strict=False))

        async def restart() -> None:
            await servers[0].stop(signal.SIGKILL)
            await servers[0].start()

        def moved(received: int) -> None:
            while doomed and doomed[0][0] * file.size <= received < file.size:
                _, server = doomed.pop(0)
                assert server.process is not None
                server.process.kill()
                if server is servers[-1]:
                    tasks.create_task(restart())

        async with asyncio.TaskGroup() as tasks:
            begin = time.perf_counter()
            moved(0)
            await client(servers, file, target, moved)
            took = (time.perf_counter() - begin) * 1000
        for server in servers[len(kills) == len(servers) : len(kills)]:
            await server.stop(signal.SIGKILL)  # waits for it to exit
        assert not doomed, "the download ended before the kill"
        assert right(target, file), "the file is damaged"
        target.unlink()
        return took

    async def size(self, name: str) -> None:
        """One column of the paper's table."""
        file = await self.share(SIZES[name])
        ways: dict[str, tuple[Client, Sequence[Bridge]]] = {
            "direct": (by_get, self.plain),
            "one bridge, plain GET": (by_get, self.bridges[:1]),
            "one bridge": (by_chunks, self.bridges[:1]),
            "three bridges": (by_chunks, self.bridges),
        }
        small = len(file.chunks) == 1
        runs = self.runs * (20 if small else 1 if name == "223 MB" else 3)
        for series, way in ways.items():
            self.figures.add(
                "sizes", series, name, *[await self.timed(*way, file) for _ in range(runs)]
            )
        for series in ("direct", "three bridges"):
            client, servers = ways[series]
            if small:
                servers[0].kill()
                times = [await self.timed(client, servers, file) for _ in range(runs)]
            else:
                times = []
                for _ in range(self.runs):
                    await self.revive()
                    await self.timed(by_get, servers, file)  # a restarted bridge checks its chunks
                    times.append(await self.timed(client, servers, file, 0.5))
            self.figures.add("failure", series, name, *times)
        took = await self.timed(by_chunks, self.bridges[2:], file, 0 if small else 0.5)
        self.figures.add("failure", "one bridge, restarted", name, took)

    async def deaths(self) -> None:
        file = await self.share(SIZES["223 MB"])
        took = await self.timed(by_chunks, self.bridges, file, 0.2, 0.4, 0.6)
        self.figures.add("deaths", "ftweb", "223 MB", took / 1000)

    async def load(self) -> None:
        file = await self.share(LOAD_BYTES)
        with contextlib.ExitStack() as stack:
            for bridge in self.bridges:
                bridge.host.slow_down(LINK_KILOBITS)
                stack.callback(bridge.host.slow_down, 0)
            await self._choose("none is busy", Counted, file)
            urls = [f"{origin(self.bridges[0])}/ftweb/files/{file.id}"] * 100
            command = ("curl", "--silent", "--fail", "--noproxy", "*", *urls)
            host = self.lan.host("rivals")
            rivals = [host.popen(*command, stdout=subprocess.DEVNULL) for _ in range(RIVALS)]
            for rival in rivals:
                stack.callback(rival.kill)
            await self._choose("the first is busy; asked in turn", InTurn, file)
            await self._choose("the first is busy; ftweb's choice", Counted, file)
            assert all(rival.poll() is None for rival in rivals), "the load did not last"

    async def _choose(self, series: str, choice: type[Counted], file: Manifest) -> None:
        chunks: dict[int, bytes] = {}

        async def keep(index: int, data: bytes) -> None:
            chunks[index] = data

        for _ in range(self.runs):
            holders, begin = choice(self.bridges), time.perf_counter()
            await fetch(Transfer(file, holders), keep)
            took = time.perf_counter() - begin
            whole = b"".join(chunks.pop(index) for index in sorted(chunks))
            assert hashlib.sha256(whole).hexdigest() == file.sha256, "the file is damaged"
            share = holders.chunks[holders.names[0]] / len(file.chunks)
            self.figures.add("load", series, "seconds", took)
            self.figures.add("load", series, "% from the first bridge", 100 * share)

    async def video(self) -> None:
        file = await self.share(VIDEO_BYTES, bridges=2)
        (self.folder / file.name).unlink()
        for what, kills in (("no failure", ()), ("one is killed half-way", (0.5,))):
            took = await self.timed(by_chunks, self.bridges[:2], file, *kills)
            self.figures.add("video", "ftweb", what, took / 1000)


async def play(lan: Lan, experiment: Experiment, parts: Sequence[str], runs: int) -> None:
    downloads = Downloads(lan, experiment.figures, runs)
    for name in SIZES if "sizes" in parts else ():
        async with experiment.scene(name, 30 * (runs + 4)):
            await downloads.size(name)
    for scene in (downloads.deaths, downloads.load, downloads.video):
        if scene.__name__ in parts:
            async with experiment.scene(scene.__name__, 180):
                await scene()


def main() -> None:
    parts = ("sizes", "deaths", "load", "video")
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--part", action="append", choices=parts, help="only this (repeatable)")
    parser.add_argument("--runs", type=int, default=3, help="smaller files get more runs")
    options = parser.parse_args()
    experiment = Experiment("downloads")
    with Lan() as lan, Path("/proc/self/ns/net").open("rb") as home:
        lan.host("client").enter()
        try:
            asyncio.run(play(lan, experiment, options.part or parts, options.runs))
        finally:
            os.setns(home.fileno(), os.CLONE_NEWNET)  # closing a LAN kills everything on it
    experiment.finish()


if __name__ == "__main__":
    main()
