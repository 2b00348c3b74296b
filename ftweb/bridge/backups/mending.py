"""Takes the files that this bridge's own state names, but lacks, from a backup that is open.

A rescue brings the state from the phones, but not the archive's files or the slides. A chunk's
name is its hash, so a backup cannot put anything in but what the state asks for.
"""

from __future__ import annotations

import logging
from collections.abc import AsyncIterator
from contextlib import suppress

from ftweb.bridge.backups.source import BackupSource
from ftweb.bridge.files.routes import Files
from ftweb.bridge.replica.inventory import RequiredFile, describe_files
from ftweb.errors import FileError
from ftweb.files import Manifest

_log = logging.getLogger(__name__)


async def mend_files(files: Files, source: BackupSource) -> int:
    """Put back what the backup has of the missing files. Return how many are whole again."""
    tried: set[str] = set()
    mended: list[RequiredFile] = []
    for _ in range(2):  # only an archived value that is back can name its pictures
        for file in await files.list_required():
            if file.manifest.id not in tried and files.store.list_missing(file.manifest):
                tried.add(file.manifest.id)
                with suppress(FileError):  # no room for it; the backup can be read all the same
                    await _copy_chunks(files, source, file.manifest)
                if not files.store.list_missing(file.manifest):
                    mended.append(file)
        if not mended:
            return 0
    _log.warning("Missing or damaged, and put back from a backup: %s.", describe_files(mended))
    return len(mended)


async def _copy_chunks(files: Files, source: BackupSource, manifest: Manifest) -> None:
    for index in files.store.list_missing(manifest):
        if (data := await source.find_chunk(manifest.chunks[index])) is None:
            return
        await files.write_chunk(manifest, index, _yield_once(data))


async def _yield_once(data: bytes) -> AsyncIterator[bytes]:
    yield data
