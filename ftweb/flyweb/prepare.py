"""Runs an app's import and start-up against a disk, and returns the disk that they leave.

A bridge runs this module in a process of its own (:mod:`ftweb.bridge.data.migrate`).
"""

from __future__ import annotations

import asyncio
import os
import sys
from pathlib import Path
from typing import Any

from ftweb.app import Server, load_app
from ftweb.app.api.folder import working_in
from ftweb.app.api.loader import follows_gunicorn
from ftweb.app.disk.image import DiskImage
from ftweb.app.state import payload
from ftweb.errors import AppLoadError, FtwebError
from ftweb.flyweb.service import Lifespan
from ftweb.flyweb.timers import ignore_timers
from ftweb.flyweb.wsgi import as_asgi


async def prepare_disk(server: Server, saved: DiskImage | None = None) -> DiskImage:
    """Start an app that was just loaded, with these ``saved`` files, and return its disk.

    Raises:
        AppLoadError: its start-up has failed, or tabs could not open a database.
        LimitError: the files are too large.
    """
    from ftweb.app.disk import setup  # late: it imports sqlite3

    if (workspace := server.workspace) is None:
        return DiskImage()
    workspace.importing, lifespan = True, Lifespan()
    try:
        if server.web is not None:
            with working_in(server.directory):
                await lifespan.start(as_asgi(server.web, server.web_kind))
        if lifespan.failed:
            lines = lifespan.cause.strip().splitlines()
            last = max((n for n, line in enumerate(lines) if line.startswith("  ")), default=-1)
            raise AppLoadError(f"The app's start-up has failed: {' '.join(lines[last + 1 :])}")
        setup.commit_open_transactions(workspace)
        return setup.capture_disk(workspace, saved or DiskImage())
    finally:
        workspace.importing = False
        lifespan.abandon()


def main(app_dir: str, exchange: str) -> None:
    """Prepare the disk in the file ``exchange``, and replace the file's content with the result.

    If the file holds null, only find out which databases and folders the app declares.
    """
    given, result = payload.decode(Path(exchange).read_bytes()), dict[str, Any]()
    from ftweb.app.disk.held_threads import hold_new_threads  # late: it imports sqlite3

    hold_new_threads()
    try:
        if follows_gunicorn(Path(app_dir)):
            ignore_timers()
        saved = None if given is None else DiskImage.load(given)
        server = load_app(app_dir, saved=saved, outlined=saved is None)
        result = {"databases": server.databases, "folders": server.folders}
        if saved is not None:
            disk = asyncio.new_event_loop().run_until_complete(prepare_disk(server, saved))
            result["disk"] = disk.to_json()
    except FtwebError as error:
        result = {"error": error.message}
    Path(exchange).write_bytes(payload.encode({"result": result}))
    os._exit(0)  # without waiting for the app's threads


if __name__ == "__main__":
    main(*sys.argv[1:])
