"""Runs an app's import and start-up against a disk, and returns the disk that they leave.

A bridge has a child process do that (:mod:`ftweb.bridge.maintenance.migrate`).
"""

from __future__ import annotations

import asyncio
from pathlib import Path
from typing import Any, Final

import msgspec

from ftweb.app import Server, load_app
from ftweb.app.api.folder import working_in
from ftweb.app.disk.image import DiskImage
from ftweb.errors import AppLoadError
from ftweb.flyweb.service import Lifespan
from ftweb.flyweb.wsgi import as_asgi

CLEAN_UP_SECONDS: Final = 1.0
"""How long cancelled tasks are awaited. One may ignore its cancellation for good."""


async def cancel_tasks(tasks: set[asyncio.Task[Any]]) -> None:
    """Cancel an app's tasks, and wait for their last steps."""
    for task in tasks:
        task.cancel()
    if tasks:
        await asyncio.wait(tasks, timeout=CLEAN_UP_SECONDS)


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
    earlier_tasks = asyncio.all_tasks()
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
        # Later, a relative path in these tasks would lead to the user's own files.
        with working_in(server.directory):
            await cancel_tasks(asyncio.all_tasks() - earlier_tasks)


class DeclarationsJob(msgspec.Struct, frozen=True):
    """Asks which databases and folders an app declares."""

    def run(self, app_dir: Path) -> tuple[list[str], list[str]]:
        server = load_app(app_dir, outlined=True)
        return server.databases, server.folders


class MigrateJob(msgspec.Struct, frozen=True):
    """Asks for the disk that an app leaves when it is started on this one. Both are JSON."""

    disk: Any

    def run(self, app_dir: Path) -> Any:
        saved = DiskImage.load(self.disk)
        preparing = prepare_disk(load_app(app_dir, saved=saved), saved)
        return asyncio.new_event_loop().run_until_complete(preparing).to_json()
