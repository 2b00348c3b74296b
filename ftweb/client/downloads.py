"""Downloads for Python scripts: from any bridge, and resumed where the last run stopped.

1. Chunks are written to their places in ``NAME.part`` beside the target. The next run checks them
   by their hashes and fetches the rest, so a script may be killed at any time.
2. When every chunk is right, the whole file is checked once more and renamed atomically.
3. If ``NAME.part`` belongs to another file, its chunks do not match and are overwritten. So the
   download of a file that was replaced starts again, and the log says so.
"""

from __future__ import annotations

import asyncio
import hashlib
import logging
from collections.abc import Callable, Iterable
from pathlib import Path

from ftweb.client.fetch import fetch
from ftweb.errors import FileError
from ftweb.files import Holders, Manifest, Transfer

_LOG = logging.getLogger("ftweb.client")


async def download(
    manifest: Manifest,
    target: Path,
    *,
    origins: Iterable[str],
    on_progress: Callable[[int], object] | None = None,
) -> Path:
    """Download a file, switching to another bridge if one fails.

    It waits indefinitely for missing chunks; use :func:`asyncio.timeout` to give up.

    Args:
        manifest: what to fetch, as in the app's state (:func:`ftweb.files.parse_manifest`).
        target: the path to write, or a directory in which to save it under its own name.
        origins: bridges to ask, as ``http://192.0.2.7:8765``.
        on_progress: called with the number of bytes received so far.

    Raises:
        FileError: ``bad_chunk``: every chunk matches the manifest, but the whole file does not.
        OSError: the target cannot be written.
    """
    if await asyncio.to_thread(target.is_dir):
        target = target / manifest.name
    part = target.with_name(f"{target.name}.part")
    have = await asyncio.to_thread(_present, part, manifest)
    if have:
        _LOG.info("%d of %d chunks are here already.", len(have), len(manifest.chunks))
    transfer = Transfer(manifest, Holders(origins), have=have)

    async def write_chunk(index: int, data: bytes) -> None:
        await asyncio.to_thread(_write, part, index * manifest.chunk_bytes, data)

    await fetch(transfer, write_chunk, on_progress=on_progress)
    await asyncio.to_thread(_finish, part, target, manifest)
    return target


def _present(part: Path, manifest: Manifest) -> list[int]:
    """Resize the partial file, and return the indexes of the valid chunks that it already has."""
    with part.open("a+b") as file:
        before = file.tell()
        file.truncate(manifest.size)
        if not before:
            return []
        file.seek(0)
        have = [
            index
            for index, sha256 in enumerate(manifest.chunks)
            if hashlib.sha256(file.read(manifest.chunk_size(index))).hexdigest() == sha256
        ]
    if not have and manifest.chunks:
        _LOG.warning("%s held another file, which was replaced: starting over.", part.name)
    return have


def _write(part: Path, at: int, data: bytes) -> None:
    with part.open("r+b") as file:
        file.seek(at)
        file.write(data)


def _finish(part: Path, target: Path, manifest: Manifest) -> None:
    with part.open("rb") as file:
        digest = hashlib.file_digest(file, "sha256").hexdigest()
    if digest != manifest.sha256:
        part.unlink()
        raise FileError(
            f"{manifest.name}: every chunk is right, but not the whole: whoever shared it gave a"
            " wrong hash.",
            code="bad_chunk",
        )
    part.replace(target)
