"""Holds one backup, or one folder of set-aside data, while a page reads it.

- Its temporary files are in a private folder within the data directory. That is on a disk, where
  the system's may be in memory, and the next start deletes what a crash has left.
- Its keys stay in this process.
- Files are used only in threads, one at a time. So closing waits for the last of them, as it must
  on Windows, where an open file cannot be deleted.
"""

from __future__ import annotations

import asyncio
import hashlib
import secrets
import shutil
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

import msgspec

from ftweb.bridge.backups import loading
from ftweb.bridge.backups.backup import DATABASE_BYTES
from ftweb.bridge.backups.earlier import EarlierData
from ftweb.bridge.backups.loading import LoadedData, LoadJob, make_disk_error
from ftweb.bridge.backups.zipped import BackupZip, make_damage_error
from ftweb.bridge.base.app_process import JobProcess, UnfinishedJobError
from ftweb.bridge.base.private import DIRECTORY_MODE
from ftweb.bridge.replica.chunks import Chunks, chunk_name
from ftweb.client.sealing import KeyPair, derive_presenter_pairs, open_sealed
from ftweb.errors import AppLoadError, FileError, RequestError, StorageError
from ftweb.files import Manifest
from ftweb.limits import FILE_CHUNK_BYTES_MOST, FILES_DISK_BYTES, FILES_FREE_BYTES

BACKUP_BYTES: Final = FILES_DISK_BYTES + 2 * DATABASE_BYTES
"""Largest backup: all of a bridge's files, its database, and as much again for the rest."""

LOAD_SECONDS: Final = 60.0
"""How long checking and upgrading may take. The largest state takes a few seconds."""

FOLDER_PREFIX: Final = ".restoring.read-"
"""Such a folder has the row of an interrupted restore in :mod:`ftweb.bridge.base.layout`."""

_POLL_SECONDS: Final = 0.02


def make_closed_error() -> StorageError:
    return StorageError("This backup is not open any more. Open it again.", code="backup_closed")


class BackupSource:
    """A backup that is being sent, checked or read. Always :meth:`close` it.

    Its methods raise ``StorageError``: ``backup_closed`` once it is closed, and ``no_room``.

    Args:
        data_dir: this bridge's own.
        size: of the file that will be sent.
        earlier: the folder to read instead.

    Attributes:
        used: when it was last used, by ``time.monotonic``.
    """

    def __init__(
        self, data_dir: Path, *, size: int = 0, earlier: EarlierData | None = None
    ) -> None:
        self.earlier = earlier
        self.used = time.monotonic()
        self._work = data_dir.absolute() / f"{FOLDER_PREFIX}{secrets.token_hex(8)}"
        self._awaited = size
        self._own_chunks = Chunks(data_dir)
        self._folder_chunks = Chunks(earlier.folder) if earlier else None
        self._zip: BackupZip | None = None
        self._keys: list[KeyPair] = []
        self._loading: JobProcess[LoadedData] | None = None
        self._lock = threading.Lock()
        self._is_closed = False

    async def _run[T](self, work: Callable[[], T]) -> T:
        """Run something that uses files, in a thread."""

        def run_unless_closed() -> T:
            with self._lock:
                if self._is_closed:
                    raise make_closed_error()
                try:
                    return work()
                except OSError as error:
                    raise make_disk_error(self._work.parent, error) from error

        self.used = time.monotonic()
        return await asyncio.to_thread(run_unless_closed)

    async def close(self) -> None:
        """End the child process, and delete the temporary files."""
        self._is_closed = True
        # Even if the caller is cancelled, the thread must run.
        await asyncio.shield(asyncio.get_running_loop().run_in_executor(None, self._delete))

    def _delete(self) -> None:
        with self._lock:
            if self._loading is not None:
                self._loading.close()
            if self._zip is not None:
                self._zip.close()
            shutil.rmtree(self._work, ignore_errors=True)

    # --- opening ----------------------------------------------------------------------------

    async def prepare(self) -> None:
        """Make the private folder, if the disk has room for the file."""
        await self._run(self._make_folder)

    def _make_folder(self) -> None:
        lacking = self._awaited + FILES_FREE_BYTES - shutil.disk_usage(self._work.parent).free
        if lacking > 0:
            raise StorageError(
                f"This laptop's disk is too full to read that. Free {lacking // 10**6 + 1:,} MB.",
                code="no_room",
            )
        self._work.mkdir(DIRECTORY_MODE)

    async def append(self, piece: bytes) -> None:
        """Add the next part of the file."""
        if len(piece) > self._awaited:
            raise StorageError("The file is larger than was announced.", code="too_large")
        self._awaited -= len(piece)
        await self._run(partial(self._write, piece))

    def _write(self, piece: bytes) -> None:
        with (self._work / loading.UPLOAD_FILE).open("ab") as file:
            file.write(piece)

    async def load(self, job: LoadJob, bundle: bytes | None) -> LoadedData:
        """Check the data and upgrade its state, as :mod:`.loading` describes.

        Args:
            bundle: the running app, if the job names no folder for it.
        """
        if self._awaited:
            raise make_damage_error("only a part of it has arrived")
        process = await self._run(partial(self._start_child, job, bundle))
        try:
            async with asyncio.timeout(LOAD_SECONDS):
                # Waiting in a thread would take one from the class's downloads.
                while process.child.poll() is None:  # noqa: ASYNC110
                    await asyncio.sleep(_POLL_SECONDS)
        except TimeoutError:
            raise make_damage_error(f"it was not read within {LOAD_SECONDS:g} seconds") from None
        return await self._run(partial(self._take_result, process))

    def _start_child(self, job: LoadJob, bundle: bytes | None) -> JobProcess[LoadedData]:
        if self._loading is not None:
            raise make_closed_error()
        if bundle is not None:
            (self._work / loading.APP_FILE).write_bytes(bundle)
        self._loading = JobProcess(self._work, job, scratch=self._work)
        return self._loading

    def _take_result(self, process: JobProcess[LoadedData]) -> LoadedData:
        try:
            result = process.take_result()
        except UnfinishedJobError:  # its last words might quote the data
            raise make_damage_error("its content makes no sense") from None
        except AppLoadError as error:
            raise StorageError(error.message, code=error.code) from None
        self._keys = derive_presenter_pairs(result.presenter_token)
        if self.earlier is None:
            self._zip = BackupZip(self._work / loading.UPLOAD_FILE)
        return result

    # --- reading ----------------------------------------------------------------------------

    def unseal(self, sealed: object) -> msgspec.Raw:
        """Return the JSON of ``{"value": …}``, or of null if the backup's keys do not open it."""
        self.used = time.monotonic()
        try:
            return msgspec.Raw(msgspec.json.encode({"value": open_sealed(sealed, self._keys)}))
        except RequestError, RecursionError:
            return msgspec.Raw(b"null")

    async def find_chunk(self, sha256: str) -> bytes | None:
        """Return a verified chunk from the backup itself, or None if it has no intact copy."""
        return await self._run(partial(self._find_chunk, sha256))

    def _find_chunk(self, sha256: str) -> bytes | None:
        if self._folder_chunks is not None:
            return self._folder_chunks.read(sha256)
        if self._zip is not None:
            with suppress(StorageError):
                data = self._zip.read(chunk_name(sha256), limit=FILE_CHUNK_BYTES_MOST)
                return data if hashlib.sha256(data).hexdigest() == sha256 else None
        return None

    async def read_chunk(self, manifest: Manifest, index: int) -> bytes:
        """Return a verified chunk. A dated copy lacks most, so this laptop's own count too.

        Raises:
            FileError: ``file_missing``.
        """
        return await self._run(partial(self._read_chunk, manifest, index))

    def _read_chunk(self, manifest: Manifest, index: int) -> bytes:
        sha256 = manifest.chunks[index]
        data = self._find_chunk(sha256) or self._own_chunks.read(sha256)
        if data is None or len(data) != manifest.chunk_size(index):
            raise _make_missing_error(manifest)
        return data

    async def verify(self, manifest: Manifest) -> None:
        """Check that the whole of a file can be read, or raise ``FileError``: ``file_missing``."""
        whole = hashlib.sha256()

        def add_chunk(index: int) -> None:
            whole.update(self._read_chunk(manifest, index))

        for index in range(len(manifest.chunks)):
            await self._run(partial(add_chunk, index))
        if whole.hexdigest() != manifest.sha256:
            raise _make_missing_error(manifest)


def _make_missing_error(manifest: Manifest) -> FileError:
    return FileError(
        f'The file "{manifest.name}" is missing from the backup, or damaged.', code="file_missing"
    )
