"""Runs ``website.py`` with ``--native`` on several machines, which are ports of this one.

``record_native.py`` does that with a release, and ``test_native_site.py`` with the work tree.
"""

import asyncio
import contextlib
import json
import sys

import httpx

SECONDS = 60
MACHINES = ("first", "second", "third")
RUN = ("run", "website:app", "--database", "site.db", "--folder", "uploads")
UPLOADS = {"Größe.txt": b"Read chapter 7.\n", "large.bin": bytes(range(251)) * 1200, "empty": b""}


def list_options(data, port):
    """Return the options of a machine that only this one can reach."""
    network = ("--host", "127.0.0.1", "--port", str(port), "--no-mdns")
    return ("--native", "--data", data, "--json", *network)


def make_visitor(port):
    return httpx.AsyncClient(
        base_url=f"http://127.0.0.1:{port}", verify=False, trust_env=False, timeout=SECONDS
    )


@contextlib.asynccontextmanager
async def run_machine(folder, name, port, *command):
    """Run ftweb in ``folder/site`` with the data ``folder/name``. Yield banner and visitor."""
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "ftweb", *command, *list_options(folder / name, port)),
        cwd=folder / "site",
        stdout=asyncio.subprocess.PIPE,
    )
    try:
        line = await asyncio.wait_for(process.stdout.readline(), SECONDS)
        assert line, f"ftweb ended at once on the {name} machine"
        async with make_visitor(port) as visitor:
            yield json.loads(line), visitor
    finally:
        with contextlib.suppress(ProcessLookupError):
            process.terminate()
        await process.communicate()


async def is_one_site(visitors):
    """Return whether all machines have the same native host, and the others stand by."""
    reports = [(await visitor.get("/healthz")).json() for visitor in visitors]
    return len({one["host"] for one in reports}) == 1 and all(
        one["native"] and one["quorum"] and one["standbys"] == len(visitors) - 1 for one in reports
    )


async def wait_for_site(visitors):
    async with asyncio.timeout(SECONDS):
        while not await is_one_site(visitors):  # noqa: ASYNC110 - over HTTP
            await asyncio.sleep(0.05)
