"""Watches the free space on the data directory's disk, and saves the last of it for readers.

A replica that cannot save stops until there is room (:mod:`ftweb.replica.replica`). If it is the
only voter, not even a GET is answered meanwhile. So a request that may write gets 507 before it
begins, if it might not fit and no other machine hosts.
"""

from __future__ import annotations

import asyncio
import logging
from pathlib import Path
from typing import Final

from starlette.responses import PlainTextResponse

from ftweb.bridge.access.security import App, Receive, Scope, Send
from ftweb.bridge.member import Member
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.limits import DISK_CHANGE_BYTES

_log = logging.getLogger(__name__)

LOOK_SECONDS: Final = 1.0

COPIES: Final = 4
"""How many times its size an upload takes: in a native host's files, and as base64 in both the
replica's database and its write-ahead log."""


class FreeSpace:
    """Knows whether the disk is full, and tells the terminal when that changes."""

    def __init__(self, storage: SqliteStorage, member: Member, data_dir: Path) -> None:
        self._storage, self._member, self._data_dir = storage, member, data_dir
        self._is_short = False

    @property
    def is_full(self) -> bool:
        """Whether the disk is nearly full, or the last save has failed."""
        return self._storage.failed or not self._storage.has_room()

    async def run(self) -> None:
        """Look at the disk again and again, until cancelled."""
        while True:
            self._look()
            await asyncio.sleep(LOOK_SECONDS)

    def _look(self) -> None:
        was_short, self._is_short = self._is_short, not self._storage.has_room()
        if self._is_short and not was_short:
            _log.error(
                "The disk of %s is full. Make room on it, and ftweb goes on by itself.",
                self._data_dir,
            )
        elif was_short and not self._is_short:
            _log.info("The disk has room again.")
        if self._storage.failed and not self._member.replica.status.failed:
            self._storage.try_saving()  # without visitors no other save might ever come
        self._member.relay.set_disk_full(self.is_full)

    def guard(self, app: App) -> App:
        """Wrap the app's routes, so that they refuse a write that might not fit."""

        async def answer(scope: Scope, receive: Receive, send: Send) -> None:
            if self._may_begin(scope):
                await app(scope, receive, send)
                return
            text = "no_room: The server's disk has no room for this. Nothing was changed.\n"
            await PlainTextResponse(text, 507, {"cache-control": "no-store"})(scope, receive, send)

        return answer

    def _may_begin(self, scope: Scope) -> bool:
        if scope["type"] != "http" or scope["method"] in ("GET", "HEAD", "OPTIONS"):
            return True
        size = min(int(dict(scope["headers"]).get(b"content-length", 0)), DISK_CHANGE_BYTES)
        if self._storage.has_room(COPIES * size):
            return True
        reach = self._member.relay.reach
        return reach.find_bridge_of(reach.host()) is not None
