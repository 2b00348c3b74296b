"""Verifies the files that the state needs, mends them from copies, and deletes the others.

- Each chunk is verified once after the start, the archive's first.
- Nothing is judged by a state that may lack something: one that is empty, catching up, joining
  another history, or has requests left to replay.
- While an archived value cannot be read, any file from before the start may be one of its
  pictures, and stays.
- The terminal is warned once when room runs low.
"""

from __future__ import annotations

import asyncio
import logging
from contextlib import suppress
from typing import Final

from ftweb.bridge.files.routes import Files
from ftweb.bridge.files.store import LowRoom
from ftweb.bridge.replica.chunks import Chunks, how_to_mend
from ftweb.bridge.replica.inventory import SEALED_NAME, RequiredFile, describe_files
from ftweb.errors import FileError
from ftweb.files import Manifest
from ftweb.rejoin.life import Running
from ftweb.relay.bridge_relay import BridgeRelay

SWEEP_SECONDS = 60.0
WAIT_SECONDS: Final = 0.25

_log = logging.getLogger(__name__)


class Upkeep:
    """Looks after one bridge's files."""

    def __init__(self, files: Files, relay: BridgeRelay) -> None:
        self._files = files
        self._store = files.store
        self._relay = relay
        self._earlier = {one for one in files.store.manifests() if one.name != SEALED_NAME}
        self._missing: set[RequiredFile] | None = None
        """The files that were missing in the last round."""
        self._reported: set[RequiredFile] = set()
        self._low = LowRoom()
        """The room that was low in the last round."""

    async def run(self) -> None:
        """Check the files every SWEEP_SECONDS, until cancelled."""
        while True:
            if not self._has_complete_state():
                await asyncio.sleep(WAIT_SECONDS)
                continue
            try:
                await self.round()
            except OSError as error:
                _log.warning("The shared files could not be checked: %s", error)
            await asyncio.sleep(SWEEP_SECONDS)

    async def round(self) -> None:
        """Look at every file once."""
        chunks = Chunks(self._files.data_dir)
        for manifest in self._files.inventory.list_unopened(self._files.state):
            await self._verify(manifest, chunks)
        required = await self._files.list_required()
        for file in required:
            await self._verify(file.manifest, chunks)
        whole = (file for file in required if not self._store.list_missing(file.manifest))
        if mended := [one for one in whole if chunks.borrowed.intersection(one.manifest.chunks)]:
            _log.warning(
                "Missing or damaged, and put back from a copy: %s.", describe_files(mended)
            )
        self._report([file for file in required if self._store.list_missing(file.manifest)])
        if self._has_complete_state():
            self._sweep()
        self._warn_of_low_room()

    def _warn_of_low_room(self) -> None:
        before, low = self._low, self._store.find_low_room()
        if "files" in low and "files" not in before:
            _log.warning(
                "This laptop has room for only %d more shared files. Delete old ones in the app.",
                low["files"],
            )
        if "bytes" in low and "bytes" not in before:
            _log.warning(
                "This laptop has room for only %d MB more of shared files. Free some space on its "
                "disk, or delete old ones in the app.",
                low["bytes"] // 10**6,
            )
        self._low = low

    def _has_complete_state(self) -> bool:
        """Return whether the replica's state is complete enough to judge files by."""
        replica, life = self._files.replica, self._relay.life
        is_running = type(life.phase) is Running and not life.replaying
        return bool(is_running and replica.machine.guid and replica.node.is_current)

    async def _verify(self, manifest: Manifest, chunks: Chunks) -> None:
        store = self._store
        with suppress(FileError):  # no room: the file is reported as missing
            if store.get(manifest.id) is None and any(map(store.has, manifest.chunks)):
                store.add_manifest(manifest)
        for sha256 in filter(store.has, manifest.chunks):
            await self._files.is_intact(sha256)
        for sha256 in (one for one in manifest.chunks if not store.has(one)):
            data = await asyncio.to_thread(chunks.read, sha256)
            if data is None:
                return  # most likely an upload in progress
            with suppress(FileError):
                store.put_back(manifest, sha256, data)

    def _report(self, missing: list[RequiredFile]) -> None:
        """Warn once of each missing file.

        Uploads and other bridges get one round to bring a file, except when a bridge starts alone.
        """
        before, self._missing = self._missing, set(missing)
        if before is not None or self._relay.others():
            missing = [file for file in missing if file in (before or ())]
            missing = [file for file in missing if file.item or file.manifest in self._earlier]
        if new := [file for file in missing if file not in self._reported]:
            advice = how_to_mend(self._files.data_dir)
            _log.warning("Missing or damaged: %s. %s", describe_files(new), advice)
        self._reported = self._missing & self._reported.union(new)

    def _sweep(self) -> None:
        inventory, state = self._files.inventory, self._files.state
        required, unopened = inventory.list_required(state), inventory.list_unopened(state)
        for file in required:
            if file.item:
                self._store.spare(file.manifest.id)
        if not {one.id for one in unopened} <= {file.manifest.id for file in self._reported}:
            return  # just archived, or on its way from another bridge
        self._store.sweep(
            {file.manifest for file in required}.union(self._earlier if unopened else ())
        )
