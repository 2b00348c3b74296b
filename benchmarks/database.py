"""A Flask app with SQLite: requests a second, bytes in the log, and the cost of a large database.

``--part rate``: eight clients insert a row of 90 bytes with an index, or read ten rows, for two
seconds a run. Baseline: the same app under gunicorn with one worker and ``synchronous=FULL``,
alternating with the tab. gunicorn is installed into ``build/gunicorn``.

``--part size``: one client inserts rows, and the hosting browser is killed; the clock stops at the
next acknowledged insert. Baseline: the database at 1 MiB, before it is filled to 16 MiB.

In the end the laptop's copy must be intact, and have each acknowledged row once.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import json
import re
import secrets
import socket
import sqlite3
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from http_from_tab import DIRECT_PORT, Browsers
from shared import ROOT
from shared.results import finish, machine, say, summary

from ftweb.app import Machine
from ftweb.app.state import payload
from ftweb.bridge.replica.sqlite import DATABASE_FILE, SqliteStorage
from ftweb.cli.checks.packages import prepare
from ftweb.rejoin.genesis import apply_log
from tests.e2e.classroom import Bridge
from tests.lan.lan import Lan

APP = ROOT / "benchmarks" / "shared" / "notes_app"
GUNICORN = ROOT / "build" / "gunicorn"
CLIENTS = 8
SETTLE_SECONDS = 8
"""A new tab on the laptop gets the data, and then the lead."""


class Client:
    """Keeps its connection if the server does. ``written`` gets each acknowledged row's text."""

    def __init__(self, port: int, written: list[str], streams: Any = None) -> None:
        self._port, self._written, self._streams = port, written, streams

    async def ask(self, line: str, body: str = "", header: str = "") -> Any:
        self._streams = self._streams or await asyncio.open_connection("127.0.0.1", self._port)
        reader, writer = self._streams
        writer.write(
            f"{line} HTTP/1.1\r\nHost: localhost:{self._port}\r\nContent-Length: {len(body)}\r\n"
            f"Content-Type: application/x-www-form-urlencoded\r\n{header}\r\n{body}".encode()
        )
        head = (await reader.readuntil(b"\r\n\r\n")).decode().lower()
        assert head.startswith("http/1.1 200"), head
        answer = await reader.readexactly(int(re.findall(r"content-length: (\d+)", head)[0]))
        if "connection: close" in head:
            self.close()
        return json.loads(answer)

    async def write(self, *, keyed: bool = False) -> float:
        text, began = secrets.token_hex(45), time.perf_counter()
        await self.ask("POST /notes", f"text={text}", f"Idempotency-Key: {text}\r\n" * keyed)
        self._written.append(text)
        return 1000 * (time.perf_counter() - began)

    async def read(self) -> None:
        assert len(await self.ask("GET /notes")) == 10

    def close(self) -> None:
        if self._streams is not None:
            self._streams[1].close()
        self._streams = None


async def rate(port: int, kind: str, written: list[str]) -> float:
    began, count = time.perf_counter(), 0

    async def work() -> None:
        nonlocal count
        with contextlib.closing(Client(port, written)) as client:
            while time.perf_counter() < began + 2:
                await getattr(client, kind)()
                count += 1

    await asyncio.gather(*(work() for _ in range(CLIENTS)))
    return count / (time.perf_counter() - began)


async def rates(bridge: Bridge, folder: Any, runs: int, written: list[str]) -> dict[str, Any]:
    result = {}
    with socket.create_server(("127.0.0.1", DIRECT_PORT)) as listener:
        command = [sys.executable, "-m", "gunicorn", "--bind", f"fd://{listener.fileno()}"]
        gunicorn = await asyncio.create_subprocess_exec(
            *(*command, "--workers", "1", "--log-level", "error", "website:app"),
            env={"PYTHONPATH": f"{GUNICORN}:{APP}", "HOME": str(folder)},
            pass_fds=[listener.fileno()],
            cwd=folder,
        )
    try:
        for kind in ("write", "read"):
            pairs = [
                (await rate(bridge.port, kind, written), await rate(DIRECT_PORT, kind, []))
                for _ in range(runs + 1)
            ]
            say(f"{kind}: {[tuple(map(round, pair)) for pair in pairs]}")
            ours, theirs = map(statistics.median, zip(*pairs[1:], strict=True))  # after a warm-up
            share = round(ours / theirs, 2)
            result[kind] = {"ftweb": round(ours), "gunicorn": round(theirs), "share": share}
    finally:
        gunicorn.terminate()
        await gunicorn.wait()
    return result


async def sizes(client: Client, browsers: Browsers, runs: int) -> dict[str, Any]:
    result = {}
    for mebibytes in (1, 16):
        while (await client.ask("POST /fill"))[0] < mebibytes << 20:
            pass
        inserts, takeovers = [await client.write() for _ in range(400)][100:], []
        for _ in range(runs):
            (hosting,) = await client.ask("GET /where")
            began = time.perf_counter()
            browsers.kill(hosting)
            await client.write(keyed=True)
            takeovers.append(1000 * (time.perf_counter() - began))
            client.close()
            await browsers.restore()
            await asyncio.sleep(SETTLE_SECONDS)
        result[f"{mebibytes} MiB"] = {"insert": summary(inserts), "takeover": summary(takeovers)}
        say(str(result))
    return result


def saved(folder: Any, written: list[str]) -> tuple[dict[str, Any], bool]:
    """The sizes of the last log entries, and whether the rows are right."""
    (path,) = folder.rglob(DATABASE_FILE)
    with SqliteStorage(path) as storage, contextlib.closing(sqlite3.connect(":memory:")) as db:
        replica = storage.load()
        db.deserialize(apply_log(replica, Machine()).disk.read("notes.db"))
        rows = [text for (text,) in db.execute("SELECT text FROM notes WHERE length(text) = 90")]
        intact = db.execute("PRAGMA integrity_check").fetchone() == ("ok",)
    logged = [payload.size(entry) for entry in replica.entries if "writes" in (entry.data or ())]
    return summary(logged or [0]), intact and sorted(rows) == sorted(written)


async def measure(lan: Lan, part: str, phones: int, runs: int) -> tuple[dict[str, Any], bool]:
    result, written = {"machine": machine(), "phones": phones}, []
    bridge = Bridge(lan.host("laptop"), APP)
    await bridge.start()
    browsers = Browsers(lan, bridge, phones)
    try:
        await browsers.restore()
        await asyncio.sleep(SETTLE_SECONDS)
        bridge.host.enter()  # the clients and gunicorn are on the laptop too
        if part == "rate":
            result |= await rates(bridge, lan.directory, runs, written)
        else:
            result |= await sizes(Client(bridge.port, written), browsers, runs)
    finally:
        browsers.close()
        await bridge.stop()
    logged, ok = saved(lan.directory, written)
    return result | ({"entry_bytes": logged} if part == "rate" else {}), ok


def install_gunicorn() -> None:
    if not GUNICORN.exists():
        install = [sys.executable, "-m", "pip", "install", "--quiet", "--target", GUNICORN]
        subprocess.run([*install, "gunicorn", "-r", APP / "requirements.txt"], check=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--part", choices=("rate", "size"), default="rate")
    parser.add_argument("--phones", type=int, default=2, help="standbys besides the laptop's tab")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    if options.part == "rate":
        install_gunicorn()
    prepare(APP)  # the LAN has no way to a package index
    # Only a thread enters the laptop's namespace, since the LAN ends every process in there.
    with Lan() as lan, ThreadPoolExecutor() as pool:
        work = measure(lan, options.part, options.phones, options.runs)
        result, ok = pool.submit(asyncio.run, work).result()
    finish(result, ok=ok)


if __name__ == "__main__":
    main()
