"""Stores chunks of files on a bridge's disk.

::

    files/manifests/<id>.json     what each file consists of
    files/chunks/ab/<sha256>      each chunk once, however many files have it
    files/incoming/               what is being written; emptied at the start
    files/damaged/                what failed its check; deleted with its file

- A chunk gets its name in one step, once it is complete and its hash is right. So there are no
  partial chunks, and two clients may send the same one.
- Chunks are not flushed to the disk. After each start a chunk is checked before its first byte is
  sent. If a power cut damaged it, it is moved away, and others send it again. A file of the
  archive has no other source, so :meth:`FileStore.save` and :meth:`FileStore.flush` do flush.
- Space is reserved before the first byte is written. :mod:`ftweb.limits` has the quota, the number
  of files, and the space that must stay free.
- A file that the app's state no longer names is deleted later, see :meth:`FileStore.sweep`.
- The tables are in memory and belong to the event loop. Only reading and writing chunks runs in
  threads.
"""

from __future__ import annotations

import errno
import hashlib
import json
import logging
import os
import secrets
import shutil
import threading
import time
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path
from typing import TypedDict

from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.durable import flush_file, flush_names
from ftweb.bridge.base.private import DIRECTORY_MODE, FILE_MODE, write_private
from ftweb.bridge.replica.chunks import DAMAGED, move_damaged
from ftweb.errors import FileError
from ftweb.files import Manifest, parse_manifest
from ftweb.limits import (
    FILES_ARCHIVED_SECONDS,
    FILES_CHUNKS_KEPT,
    FILES_DISK_BYTES,
    FILES_FREE_BYTES,
    FILES_KEPT,
    FILES_LOW,
    FILES_LOW_BYTES,
    FILES_UNNAMED_SECONDS,
)

_log = logging.getLogger(__name__)

READ_BYTES = 256 * 1024
"""How much is read at once in a thread."""


class LowRoom(TypedDict, total=False):
    """How many more files and bytes a bridge takes. Each is given only if it is nearly used up."""

    files: int
    bytes: int


class FileStore:
    """A bridge's manifests and chunks.

    Args:
        folder: made if it is missing.
        quota: bytes that chunks may take.
        free: bytes that must stay free on the disk.

    Raises:
        StorageError: the folder cannot be used.
    """

    def __init__(
        self, folder: Path, *, quota: int = FILES_DISK_BYTES, free: int = FILES_FREE_BYTES
    ) -> None:
        self._folder = folder
        self._quota = quota
        self._free = free
        self._manifests: dict[str, Manifest] = {}
        self._listed = 0
        """How many chunks the manifests list together."""
        self._touched: dict[str, float] = {}
        self._chunks: dict[str, int] = {}
        self._checked: set[str] = set()
        self._used = 0
        try:
            for name in ("", "manifests", "chunks", "incoming"):
                (folder / name).mkdir(DIRECTORY_MODE, parents=True, exist_ok=True)
            self._load()
        except OSError as error:
            raise make_storage_error(folder, error) from error

    def _load(self) -> None:
        for path in (self._folder / "incoming").iterdir():
            path.unlink()
        for path in (self._folder / "chunks").glob("??/*"):
            self._chunks[path.name] = path.stat().st_size
        self._used = sum(self._chunks.values())
        for path in (self._folder / "manifests").glob("*.json"):
            try:
                manifest = parse_manifest(json.loads(path.read_bytes()))
            except ValueError, FileError:
                manifest = None
            if manifest is None or f"{manifest.id}.json" != path.name:
                _log.warning("%s is damaged, and is kept in %s.", path, self._folder / DAMAGED)
                move_damaged(path, self._folder)
                continue
            latest = time.time() + FILES_ARCHIVED_SECONDS
            self._register(manifest, touched=min(path.stat().st_mtime, latest))
        # Only the state can tell whether a chunk without a manifest is needed, so it stays for now.
        sizes = {
            (sha256, manifest.chunk_size(index))
            for manifest in self._manifests.values()
            for index, sha256 in enumerate(manifest.chunks)
        }
        for sha256, size in sizes:
            if self._chunks.get(sha256, size) != size and not self.is_checked(sha256):
                self.record_check(sha256, right=self.check(sha256))

    # --- manifests --------------------------------------------------------------------------

    @property
    def used(self) -> int:
        """Bytes of all chunks, those that are being written included."""
        return self._used

    def find_low_room(self) -> LowRoom:
        """Return the room that is left, as far as it is low."""
        low, files, size = LowRoom(), FILES_KEPT - len(self._manifests), self._quota - self._used
        with suppress(OSError):  # the next upload reports that
            size = min(size, shutil.disk_usage(self._folder).free - self._free)
        if files < FILES_LOW:
            low["files"] = max(0, files)
        if size < FILES_LOW_BYTES:
            low["bytes"] = max(0, size)
        return low

    def manifests(self) -> list[Manifest]:
        return list(self._manifests.values())

    def get(self, file_id: str) -> Manifest | None:
        """The manifest of a file, if this bridge knows it."""
        return self._manifests.get(file_id)

    def add_manifest(self, manifest: Manifest) -> bool:
        """Save a manifest. Returns whether it is new here.

        Raises:
            FileError: ``files_full``.
        """
        if manifest.id in self._manifests:
            self._touched[manifest.id] = max(self._touched[manifest.id], time.time())
            return False
        if len(self._manifests) >= FILES_KEPT:
            raise FileError(
                f"This bridge keeps {FILES_KEPT} files; remove some first.", code="files_full"
            )
        if self._listed + len(manifest.chunks) > FILES_CHUNKS_KEPT:
            raise FileError(
                "This bridge knows of too many large files; remove some first.", code="files_full"
            )
        path = self._folder / "manifests" / f"{manifest.id}.json"
        temporary = self._new_path()
        try:
            temporary.touch(FILE_MODE)
            temporary.write_text(json.dumps(manifest.to_dict()), encoding="utf-8")
            temporary.replace(path)
        except OSError as error:
            raise _full(error) from error
        self._register(manifest, touched=time.time())
        return True

    def _register(self, manifest: Manifest, *, touched: float) -> None:
        if manifest.id not in self._manifests:
            self._listed += len(manifest.chunks)
        self._manifests[manifest.id], self._touched[manifest.id] = manifest, touched

    def save(self, manifest: Manifest, data: bytes) -> None:
        """Save a file of the bridge's own, so that it survives a power cut. No quota applies, since
        anybody who has joined can use those up.

        Raises:
            FileError: ``files_full``.
        """
        size = manifest.chunk_bytes
        parts = {one: data[at * size : (at + 1) * size] for at, one in enumerate(manifest.chunks)}
        self._save(manifest, parts)

    def put_back(self, manifest: Manifest, sha256: str, data: bytes) -> None:
        """Save a verified chunk from a copy, as :meth:`save` does."""
        self._save(manifest, {sha256: data})

    def _save(self, manifest: Manifest, parts: dict[str, bytes]) -> None:
        files = {self.path(sha256): part for sha256, part in parts.items()}
        listed = self._folder / "manifests" / f"{manifest.id}.json"
        files[listed] = json.dumps(manifest.to_dict()).encode()
        try:
            for path, content in files.items():
                path.parent.mkdir(DIRECTORY_MODE, exist_ok=True)
                write_private(path, content)
            for folder in {self._folder / "chunks", *(path.parent for path in files)}:
                flush_names(folder)
        except OSError as error:
            raise _full(error) from error
        for sha256, part in parts.items():
            self._used += len(part) - self._chunks.get(sha256, 0)
            self._chunks[sha256] = len(part)
        self._register(manifest, touched=time.time())

    def flush(self, manifest: Manifest, index: int) -> None:
        """Make a received chunk and its manifest survive a power cut. This may run in a thread.

        Raises:
            FileError: ``files_full``.
        """
        paths = (
            self.path(manifest.chunks[index]),
            self._folder / "manifests" / f"{manifest.id}.json",
        )
        try:
            for path in paths:
                with path.open("r+b") as file:  # Windows flushes only what is open for writing
                    flush_file(file)
        except OSError as error:
            raise _full(error) from error
        for folder in (self._folder / "chunks", *(path.parent for path in paths)):
            flush_names(folder)

    def spare(self, file_id: str) -> None:
        """Protect a file from :meth:`sweep` for FILES_ARCHIVED_SECONDS.

        The end of that time is saved as the modification time of its manifest.
        """
        until = time.time() + FILES_ARCHIVED_SECONDS
        if self._touched.get(file_id, until) < until - FILES_UNNAMED_SECONDS:
            self._touched[file_id] = until
            with suppress(OSError):
                os.utime(self._folder / "manifests" / f"{file_id}.json", (until, until))

    def list_missing(self, manifest: Manifest) -> list[int]:
        """Return the indexes of a file's chunks that are not here."""
        return [at for at, sha256 in enumerate(manifest.chunks) if sha256 not in self._chunks]

    def sweep(self, named: Collection[Manifest]) -> None:
        """Delete the files that are not named. Spares those written to in the last
        FILES_UNNAMED_SECONDS, which may not have been announced yet."""
        now = time.time()
        for file_id in self._manifests.keys() - {manifest.id for manifest in named}:
            if now - self._touched[file_id] >= FILES_UNNAMED_SECONDS:
                self._listed -= len(self._manifests.pop(file_id).chunks)
                del self._touched[file_id]
                (self._folder / "manifests" / f"{file_id}.json").unlink(missing_ok=True)
        staying = [*self._manifests.values(), *named]
        wanted = {name for manifest in staying for name in (manifest.id, *manifest.chunks)}
        for sha256 in self._chunks.keys() - wanted:
            self._forget(sha256)
        for path in (*self._folder.glob("chunks/??/*"), *self._folder.glob(f"{DAMAGED}/*")):
            if path.stem not in wanted:
                with suppress(OSError):  # on Windows, while it is open; the next sweep retries
                    path.unlink()

    # --- chunks -----------------------------------------------------------------------------

    def has(self, sha256: str) -> bool:
        return sha256 in self._chunks

    def path(self, sha256: str) -> Path:
        return self._folder / "chunks" / sha256[:2] / sha256

    def is_checked(self, sha256: str) -> bool:
        """Whether a chunk has been verified since the start."""
        return sha256 in self._checked

    def check(self, sha256: str) -> bool:
        """Verify a chunk's hash. Run this in a thread; pass the result to :meth:`record_check`."""
        try:
            with self.path(sha256).open("rb") as file:
                return hashlib.file_digest(file, "sha256").hexdigest() == sha256
        except OSError:
            return False

    def record_check(self, sha256: str, *, right: bool) -> None:
        """Record the result of :meth:`check`, and move a damaged chunk away."""
        if right:
            self._checked.add(sha256)
        elif sha256 in self._chunks:
            self._forget(sha256)
            if self.path(sha256).exists():
                kept = self._folder / DAMAGED
                _log.warning(
                    "The chunk %s was damaged on the disk; it is kept in %s.", sha256, kept
                )
                with suppress(OSError):
                    move_damaged(self.path(sha256), self._folder)

    def mark_unchecked(self, sha256: str) -> None:
        """Have a chunk verified again."""
        self._checked.discard(sha256)

    def receive(self, sha256: str, size: int) -> Incoming:
        """Begin to write a chunk.

        Raises:
            FileError: ``files_full``.
        """
        if self._used + size > self._quota:
            raise FileError(
                f"This bridge's room for files ({self._quota >> 20} MiB) is full; remove some.",
                code="files_full",
            )
        try:
            free = shutil.disk_usage(self._folder).free
            if free - size < self._free:
                raise FileError(
                    "The bridge's disk is nearly full; free some space on it.", code="files_full"
                )
            incoming = Incoming(self, sha256, size, self._new_path())
        except OSError as error:
            raise _full(error) from error
        self._used += size
        return incoming

    def _commit_chunk(self, sha256: str, size: int, temporary: Path) -> None:
        """Move a complete and verified chunk into its place."""
        path = self.path(sha256)
        path.parent.mkdir(DIRECTORY_MODE, exist_ok=True)
        temporary.replace(path)
        if sha256 in self._chunks:
            self._used -= size  # somebody else was faster
        self._chunks[sha256] = size
        self._checked.add(sha256)

    def _discard_chunk(self, size: int, temporary: Path) -> None:
        """Delete an unfinished chunk, and free the space that was reserved for it."""
        self._used -= size
        temporary.unlink(missing_ok=True)

    def _forget(self, sha256: str) -> None:
        self._used -= self._chunks.pop(sha256, 0)
        self._checked.discard(sha256)

    def _new_path(self) -> Path:
        return self._folder / "incoming" / secrets.token_hex(8)


class Incoming:
    """A chunk being written. Always :meth:`close` it."""

    def __init__(self, store: FileStore, sha256: str, size: int, path: Path) -> None:
        self._store = store
        self._sha256 = sha256
        self._size = size
        self._path = path
        self._digest = hashlib.sha256()
        self._written = 0
        self._open = True
        self._lock = threading.Lock()
        """Closing waits for a writing thread, since a closed descriptor may be reused at once, even
        for the database."""
        # Windows would write a carriage return before each line feed.
        binary = getattr(os, "O_BINARY", 0)
        self._file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | binary, FILE_MODE)

    def write(self, data: bytes) -> None:
        """Append bytes. Run this in a thread, one call at a time.

        Raises:
            FileError: ``files_full``; ``bad_chunk``: too many bytes, or already closed.
        """
        with self._lock:
            self._write(data)

    def _write(self, data: bytes) -> None:
        if not self._open:
            raise FileError("Nobody waits for this chunk any more.", code="bad_chunk")
        self._written += len(data)
        if self._written > self._size:
            raise FileError(f"This chunk has {self._size} bytes, not more.", code="bad_chunk")
        self._digest.update(data)
        view = memoryview(data)
        try:
            while view:
                view = view[os.write(self._file, view) :]
        except OSError as error:
            raise _full(error) from error

    def finish(self) -> None:
        """Verify the chunk and move it into place.

        Raises:
            FileError: ``bad_chunk``; ``files_full``.
        """
        if self._written != self._size or self._digest.hexdigest() != self._sha256:
            raise FileError(
                "These bytes are not the chunk that the manifest names; send it again.",
                code="bad_chunk",
            )
        with self._lock:
            self._open = False
            os.close(self._file)
        try:
            self._store._commit_chunk(self._sha256, self._size, self._path)
        except OSError as error:
            self._store._discard_chunk(self._size, self._path)
            raise _full(error) from error

    def close(self) -> None:
        """Throw away what was written, unless it is finished."""
        with self._lock:
            if not self._open:
                return
            self._open = False
            os.close(self._file)
        self._store._discard_chunk(self._size, self._path)


def _full(error: OSError) -> FileError:
    if error.errno in (errno.ENOSPC, errno.EDQUOT):
        text = "The bridge's disk is full; free some space on it."
    else:
        text = f"The bridge cannot write to its disk: {error.strerror or error}."
    return FileError(text, code="files_full")
