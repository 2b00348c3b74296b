"""Runs a ``nats-server`` beside the bridge, and restarts it if it ends.

It admits only clients whose login token is derived from the presenter token. If the bridge is
killed, the server may outlive it. The next bridge then uses that server until it ends.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import logging
import os
import shutil
import sysconfig
from pathlib import Path
from subprocess import DEVNULL, PIPE
from typing import Final

from ftweb.bridge.base.private import write_private
from ftweb.errors import FtwebError

_log = logging.getLogger(__name__)

RESTART_SECONDS: Final = 1.0


def find_program() -> str:
    """The ``nats-server`` on PATH, or else where Debian or pip puts it.

    Raises:
        FtwebError: ``nats_missing``.
    """
    folders = [*os.get_exec_path(), "/usr/sbin", sysconfig.get_path("scripts")]
    found = shutil.which("nats-server", path=os.pathsep.join(folders))
    if found is None:
        raise FtwebError(
            "--nats embedded needs the program nats-server. Install it with `apt install"
            " nats-server` or `brew install nats-server`, or from https://nats.io/download.",
            code="nats_missing",
        )
    return found


async def run_server(*, host: str, port: int, login: str, data_dir: Path) -> None:
    """Keep a server running until cancelled."""
    program = find_program()
    path = data_dir / f"nats-{port}.conf"  # every account could read a command line
    settings = {"host": host, "port": port, "logtime": False, "authorization": {"token": login}}
    write_private(path, json.dumps(settings, indent=2).encode())
    reported = None
    while True:
        last_line = await _run_once(program, path)
        await asyncio.sleep(RESTART_SECONDS)  # first, since Ctrl-C may reach the server before us
        if last_line != reported:
            _log.warning("Restarting the embedded NATS server. Its last line: %a", last_line)
            reported = last_line


async def _run_once(program: str, settings: Path) -> str:
    """Run the server until it ends. Return the last line of its log, without the process id."""
    process = await asyncio.create_subprocess_exec(
        program, "--config", settings, stdin=DEVNULL, stdout=DEVNULL, stderr=PIPE
    )
    assert process.stderr is not None
    tail = b""
    try:
        while more := await process.stderr.read(4096):
            tail = (tail + more)[-500:]
    except asyncio.CancelledError:
        with contextlib.suppress(ProcessLookupError):
            process.kill()  # it stores nothing
        raise
    finally:
        await process.communicate()
    last_line = tail.decode(errors="replace").strip().rpartition("\n")[2]
    return last_line.removeprefix(f"[{process.pid}] ")
