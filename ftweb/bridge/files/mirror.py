"""Fetches files that the app names and this bridge lacks from the other bridges.

- The replicated state names the files, so no list is exchanged. If there are more than FILES_KEPT,
  the archive's count, and then the last ones.
- It checks every MIRROR_SECONDS, or less often if listing the files takes long. It fetches one file
  at a time with two streams, since people's downloads come first and all bridges do this at once.
- It first asks the others what they have of a file, so that a file that nobody has does not hold
  up the rest. After each failure it waits longer, up to RETRY_SECONDS_MOST, but tries again at
  once when a new bridge appears.
- A download is given up after STALL_SECONDS without a byte.
"""

from __future__ import annotations

import asyncio
import logging
import time
from collections import Counter
from collections.abc import AsyncIterator
from itertools import compress, islice

from ftweb.bridge.files.routes import Files
from ftweb.bridge.files.upkeep import Upkeep
from ftweb.client.fetch import fetch, get_chunks
from ftweb.errors import FileError
from ftweb.files import Holders, Manifest, Transfer
from ftweb.limits import FILES_KEPT
from ftweb.relay.bridge_relay import BridgeRelay

MIRROR_SECONDS = 2.0
LISTING_SHARE = 0.01
"""How much of its time a bridge may spend on listing the files. It relays nothing meanwhile."""
RETRY_SECONDS_MOST = 60.0
STALL_SECONDS = 5.0
STREAMS = 2

_log = logging.getLogger(__name__)


class Mirror:
    """Keeps one bridge's files complete."""

    def __init__(self, files: Files) -> None:
        self._files = files
        self._asked: set[str] = set()
        """The bridges that were there in the last round."""
        self._failures: Counter[str] = Counter()
        """How many times in a row each file could not be fetched."""
        self._later: dict[str, float] = {}
        """When each of these files is tried again."""
        self._refused: set[str] = set()
        """Why files were not mirrored in the last round."""
        self._listing_seconds = 0.0

    async def run(self, relay: BridgeRelay) -> None:
        """Fetch missing files, and run the upkeep of the others, until cancelled."""
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(Upkeep(self._files, relay).run(), name="upkeep of files")
            while True:
                await asyncio.sleep(max(MIRROR_SECONDS, self._listing_seconds / LISTING_SHARE))
                urls = {url for bridge in relay.others() for url in bridge.urls}
                await self.round({url for url in urls if url.startswith("http://")})

    async def round(self, origins: set[str]) -> None:
        """Look at each file of the state once. ``origins`` are those of the other bridges."""
        if origins - self._asked:
            self._failures.clear()
            self._later.clear()
        self._asked = origins
        if not origins:
            return
        refused: Counter[str] = Counter()
        await self._files.open_archive()
        began = time.thread_time()
        required = self._files.inventory.list_required(self._files.state)
        self._listing_seconds = time.thread_time() - began
        needed = {file.manifest.id: file.manifest for file in required}
        manifests = dict(islice(needed.items(), FILES_KEPT))
        for file_id, manifest in manifests.items():
            if self._later.get(file_id, 0.0) > time.monotonic():
                continue
            if not self._files.store.list_missing(manifest):
                self._failures.pop(file_id, None)
                self._later.pop(file_id, None)
                continue
            try:
                complete = await self._fetch(manifest)
            except FileError as error:
                refused[error.message] += 1
                complete = False
            if complete:
                continue
            self._failures[file_id] += 1
            wait = min(2 ** (self._failures[file_id] - 1) - 1, RETRY_SECONDS_MOST)
            self._later[file_id] = time.monotonic() + wait
        for file_id in self._failures.keys() - manifests.keys():
            del self._failures[file_id], self._later[file_id]
        for message in refused.keys() - self._refused:
            _log.warning("Files that are not mirrored: %d. %s", refused[message], message)
        self._refused = set(refused)

    async def _fetch(self, manifest: Manifest) -> bool:
        """Fetch what is missing. Returns whether all of it came."""
        store = self._files.store
        missing = set(store.list_missing(manifest))
        asked = list(self._asked)  # all at once: on a campus, many may be behind a firewall
        gives = await asyncio.gather(*(_has_missing(origin, manifest, missing) for origin in asked))
        holders = list(compress(asked, gives))
        if not holders:
            return False
        have = set(range(len(manifest.chunks))) - missing
        transfer = Transfer(manifest, Holders(holders), have=have, streams=STREAMS)
        store.add_manifest(manifest)
        loop = asyncio.get_running_loop()
        limit = asyncio.timeout(STALL_SECONDS)
        seen = transfer.received

        def on_progress(received: int) -> None:
            nonlocal seen
            if received > seen:
                seen = received
                limit.reschedule(loop.time() + STALL_SECONDS)

        async def save_chunk(index: int, data: bytes) -> None:
            if not store.has(manifest.chunks[index]):
                await self._files.write_chunk(manifest, index, _once(data))

        try:
            async with limit:
                await fetch(transfer, save_chunk, on_progress=on_progress)
        except TimeoutError:
            _log.debug("No other bridge has all of %s yet.", manifest.id[:8])
        return transfer.done


async def _has_missing(origin: str, manifest: Manifest, missing: set[int]) -> bool:
    """Whether another bridge has anything that is missing here."""
    try:
        return bool(missing & await get_chunks(origin, manifest))
    except OSError, FileError:
        return False


async def _once(data: bytes) -> AsyncIterator[bytes]:
    yield data
