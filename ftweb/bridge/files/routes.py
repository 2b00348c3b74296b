"""Files over HTTP: ``/ftweb/files/…``. docs/reference/files.md has the table of routes.

- Anybody who knows a file's id, the hash of its manifest, can read it; those who have joined see
  manifests in the app's state. Everything else needs the join token (``Authorization: Bearer``).
- ``…/<id>`` never changes, so its ETag is the id. ``…/at/<path in the state>`` is the file that is
  there now. If it is replaced, the ETag changes and a download with ``If-Range`` starts again.
- Content goes from the disk to the socket piece by piece. So memory is limited to FILE_DOWNLOADS ×
  READ_BYTES and FILE_UPLOADS × READ_BYTES, whatever the size of the files.
- Uploads must never run as a page or a script of this origin, so they are always sent as sandboxed
  attachments with a media type that no browser executes.
- Pages from another bridge may read files if :meth:`AllowedHosts.allows_page` knows them.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import re
import time
from collections.abc import AsyncIterator, Iterable
from pathlib import Path
from typing import Any, Final
from urllib.parse import quote

from ftweb.app.state import view
from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import AllowedHosts, Receive, Scope, Send
from ftweb.bridge.access.slots import Slots
from ftweb.bridge.files.keepers import FileReport, Keepers
from ftweb.bridge.files.ranges import Span, decide, lay_out_parts
from ftweb.bridge.files.request import FileRequest, Headers
from ftweb.bridge.files.store import READ_BYTES, FileStore
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.inventory import SEALED_NAME, Inventory, RequiredFile
from ftweb.errors import FileError, FrameError
from ftweb.files import Manifest, find_manifests, parse_manifest
from ftweb.limits import FILE_DOWNLOADS, FILE_UPLOAD_SECONDS, FILE_UPLOADS
from ftweb.replica.replica import Replica

PREFIX: Final = "/ftweb/files/"

NAMED_SECONDS: Final = 1.0
"""How long the list of files in the state is cached for tabs' reports."""

_INERT = re.compile(r"(?:audio|font|image|video)/.+|text/plain|application/(?:pdf|zip)")
_STATUS: Final = {
    "bad_token": 401,
    "unknown_file": 404,
    "chunk_missing": 404,
    "upload_stalled": 408,
    "too_large": 413,
    "bad_range": 416,
    "bad_chunk": 422,
    "bad_manifest": 422,
    "too_many_connections": 503,
    "files_full": 507,
}


class Files:
    """The ASGI application of all routes.

    Args:
        folder: where chunks are kept.
        hosts: which pages may read from here.
        replica: its state names the files.

    Raises:
        StorageError: the folder cannot be used.
    """

    def __init__(
        self,
        folder: Path,
        *,
        gate: Gate,
        hosts: AllowedHosts,
        replica: Replica,
    ) -> None:
        self.store = FileStore(folder)
        self.data_dir = folder.parent
        self.inventory = Inventory(gate.identity.presenter_token)
        self._gate = gate
        self._hosts = hosts
        self.replica = replica
        self.keepers = Keepers(self.store)
        self._named: dict[str, Manifest] = {}
        self._named_at = -NAMED_SECONDS
        self._downloads = Slots(FILE_DOWNLOADS, seconds=math.inf)
        self._uploads = Slots(FILE_UPLOADS, seconds=FILE_UPLOAD_SECONDS)

    @property
    def state(self) -> Any:
        """The app's state as this bridge knows it."""
        return self.replica.machine.state

    async def list_required(self) -> list[RequiredFile]:
        """The files that the state needs, as far as its archive is here."""
        await self.open_archive()
        return self.inventory.list_required(self.state)

    async def open_archive(self) -> None:
        """Find out which files the archived values refer to, as far as those are here."""
        chunks = Chunks(self.data_dir)
        for manifest in self.inventory.list_unopened(self.state):
            if not self.store.list_missing(manifest):
                await asyncio.to_thread(self.inventory.open, manifest, chunks.read)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await receive()
            await send({"type": "websocket.close"})
            return
        request = FileRequest(scope, receive, send, cors=self._cors_headers(scope))
        try:
            await self._answer(request)
        except _BrokenError:
            pass  # the server closes a connection whose response is not complete
        except FileError as error:
            more: Headers = []
            if error.code == "bad_token":
                more = [(b"www-authenticate", b"Bearer")]
            elif error.code == "too_many_connections":
                more = [(b"retry-after", b"1")]
            elif isinstance(error, _RangeError):
                more = [(b"content-range", f"bytes */{error.size}".encode())]
            body = f"{error.code}: {error.message}\n".encode()
            await request.send_all(_STATUS[error.code], body, b"text/plain; charset=utf-8", more)

    def _cors_headers(self, scope: Scope) -> Headers:
        origins = [value for name, value in scope["headers"] if name == b"origin"]
        if len(origins) == 1 and self._hosts.allows_page(origins[0]):
            return [
                (b"access-control-allow-origin", origins[0]),
                (b"access-control-expose-headers", b"content-range, etag"),
                (b"vary", b"origin"),
            ]
        return [(b"vary", b"origin")]

    async def _answer(self, request: FileRequest) -> None:
        path: str = request.scope["path"]
        parts = path.removeprefix(PREFIX).split("/")
        method = request.scope["method"]
        if method == "OPTIONS":
            await request.send_all(204, b"", None, _PREFLIGHT)
            return
        if parts == ["kept"] and method == "PUT":
            await self._put_file_report(request)
            return
        if parts[0] == "at":
            self._check_token(request)
            manifest, rest = self._at(parts[1:]), ["at"]
        else:
            file_id, rest = parts[0], parts[1:]
            if method == "PUT" and not rest:
                await self._put_manifest(request, file_id)
                return
            manifest = self._find(file_id)
        match rest:
            case [] | ["as", _] | ["at"] if method in ("GET", "HEAD"):
                await self._get(request, manifest, 0, manifest.size, fixed=rest != ["at"])
            case ["manifest"] if method in ("GET", "HEAD"):
                await request.send_json(200, manifest.to_dict())
            case ["status"] if method in ("GET", "HEAD"):
                await request.send_json(200, self._status(manifest))
            case ["chunks", text] if (index := _index(text, manifest)) is not None:
                start = index * manifest.chunk_bytes
                if method in ("GET", "HEAD"):
                    end = start + manifest.chunk_size(index)
                    await self._get(request, manifest, start, end, fixed=True)
                elif method == "PUT":
                    await self._put_chunk(request, manifest, index)
                else:
                    await request.send_all(405, b"", None, [(b"allow", b"GET, HEAD, PUT")])
            case [] | ["as", _] | ["at"] | ["manifest"] | ["status"]:
                await request.send_all(405, b"", None, [(b"allow", b"GET, HEAD")])
            case _:
                raise FileError("There is no such address.", code="unknown_file")

    # --- finding ----------------------------------------------------------------------------

    def _find(self, file_id: str) -> Manifest:
        manifest = self.store.get(file_id)
        if manifest is None:
            raise FileError("This bridge does not know that file.", code="unknown_file")
        return manifest

    def _at(self, names: list[str]) -> Manifest:
        """The manifest at a path in the app's state, or under its ``manifest`` key. Any client may
        ask, so hidden parts are excluded."""
        value = None if any(name.startswith(view.HIDDEN) for name in names) else self.state
        for name in names:
            if isinstance(value, dict):
                value = value.get(name)
            elif isinstance(value, list) and _is_index(name) and int(name) < len(value):
                value = value[int(name)]
            else:
                value = None
        if isinstance(value, dict) and "manifest" in value:
            value = value["manifest"]
        try:
            return parse_manifest(value)
        except FileError:
            raise FileError("The state has no file at that path.", code="unknown_file") from None

    def _status(self, manifest: Manifest) -> dict[str, Any]:
        missing = self.store.list_missing(manifest)
        return {
            "id": manifest.id,
            "size": manifest.size,
            "chunks": len(manifest.chunks),
            "missing": _runs(missing),
            "complete": not missing,
            "browsers": self.keepers.browsers(manifest.id, time.monotonic()),
        }

    def _check_token(self, request: FileRequest) -> None:
        scheme, _, shown = request.headers.get("authorization", "").partition(" ")
        try:
            self._gate.admit_bearer(shown.split()[:2] if scheme.lower() == "bearer" else ())
        except FrameError as refused:
            raise FileError(refused.message, code="bad_token") from None

    # --- uploads ----------------------------------------------------------------------------

    async def _put_file_report(self, request: FileRequest) -> None:
        """Answer a tab's report of the files that it holds (:mod:`.keepers`)."""
        self._check_token(request)
        report = FileReport.parse(await request.json())
        now = time.monotonic()
        if now - self._named_at >= NAMED_SECONDS:
            # Tabs are asked to fetch these, so only public files are included.
            self._named = {one.id: one for one in find_manifests(view.view(self.state))}
            self._named_at = now
        local = self._hosts.is_local(request.scope)
        answer = self.keepers.record(report, self._named, now, local=local)
        counts = self.keepers.counts(self._named, now)
        more: dict[str, Any] = {"browsers": counts}
        if low := self.store.find_low_room():
            more["low"] = low
        await request.send_json(200, answer.to_dict() | more)

    async def _put_manifest(self, request: FileRequest, file_id: str) -> None:
        self._check_token(request)
        manifest = parse_manifest(await request.json())
        if manifest.id != file_id:
            raise FileError("The manifest's id does not match the address.")
        new = self.store.add_manifest(manifest)
        await request.send_json(201 if new else 200, self._status(manifest))

    async def _put_chunk(self, request: FileRequest, manifest: Manifest, index: int) -> None:
        self._check_token(request)
        sha256, size = manifest.chunks[index], manifest.chunk_size(index)
        length = request.headers.get("content-length")
        if length is not None and length != str(size):
            raise FileError(f"This chunk has {size} bytes, not {length}.", code="bad_chunk")
        if self.store.has(sha256):
            async for _ in request.body():
                pass  # drain the body, or the browser reports a failed upload
            await request.send_all(204, b"", None)
            return
        try:
            async with _slot(self._uploads, request):
                await self.write_chunk(manifest, index, request.body())
        except TimeoutError:
            raise FileError("Too many uploads; try again.", code="too_many_connections") from None
        await request.send_all(204, b"", None)

    async def write_chunk(self, manifest: Manifest, index: int, body: AsyncIterator[bytes]) -> None:
        """Save a chunk that arrives in pieces.

        Raises:
            FileError: ``bad_chunk`` or ``files_full``; nothing of it is kept then.
        """
        incoming = self.store.receive(manifest.chunks[index], manifest.chunk_size(index))
        try:
            waiting = bytearray()
            async for piece in body:
                waiting += piece
                if len(waiting) >= READ_BYTES:
                    await asyncio.to_thread(incoming.write, bytes(waiting))
                    waiting.clear()
            await asyncio.to_thread(incoming.write, bytes(waiting))
            incoming.finish()
            self.store.add_manifest(manifest)
        finally:
            incoming.close()
        if manifest.name == SEALED_NAME:  # it may be about to replace an archived value's only file
            await asyncio.to_thread(self.store.flush, manifest, index)

    # --- downloads --------------------------------------------------------------------------

    async def _get(
        self, request: FileRequest, manifest: Manifest, start: int, end: int, *, fixed: bool
    ) -> None:
        """Serve bytes ``start`` to ``end`` of a file, or the requested ranges within them."""
        etag = f'"{manifest.id}"'
        size = end - start
        answer = decide(request.headers, etag=etag, size=size)
        headers: Headers = [
            (b"etag", etag.encode()),
            (b"cache-control", b"private, max-age=31536000, immutable" if fixed else b"no-cache"),
            (b"accept-ranges", b"bytes"),
            (b"content-security-policy", b"default-src 'none'; sandbox; frame-ancestors 'none'"),
        ]
        if not fixed:
            headers.append((b"content-location", f"{PREFIX}{manifest.id}".encode()))
        match answer.status:
            case 304:
                await request.start(304, headers)
                await request.end()
                return
            case 412:
                body = b"file_replaced: The file has changed; download it again.\n"
                await request.send_all(412, body, b"text/plain; charset=utf-8", headers)
                return
            case 416:
                raise _RangeError(size)
        media_type = manifest.media_type
        if not _INERT.fullmatch(media_type):
            media_type = "application/octet-stream"
        name = quote(manifest.name, safe="")
        headers.append((b"content-disposition", f"attachment; filename*=UTF-8''{name}".encode()))
        spans = [(start + first, start + last) for first, last in answer.spans]
        await self._check_spans(manifest, spans)
        described, parts, tail = lay_out_parts(answer, spans, size=size, media_type=media_type)
        headers += described
        length = len(tail) + sum(len(head) + span[1] - span[0] for head, span in parts)
        headers.append((b"content-length", str(length).encode()))
        if request.scope["method"] == "HEAD":
            await request.start(answer.status, headers)
            await request.end()
            return
        try:
            async with _slot(self._downloads, request):
                await request.start(answer.status, headers)
                async with request.watch_disconnect() as gone:
                    for head, span in parts:
                        if head:
                            await request.piece(head)
                        await self._stream(request, manifest, span, gone)
                await request.end(tail)
        except TimeoutError:
            raise _BrokenError from None

    async def _check_spans(self, manifest: Manifest, spans: Iterable[Span]) -> None:
        """Before responding, check that all chunks are here and that each span's first is
        intact."""
        for first, last in spans:
            if first == last:
                continue
            indexes = range(first // manifest.chunk_bytes, (last - 1) // manifest.chunk_bytes + 1)
            for index in indexes:
                sha256 = manifest.chunks[index]
                if not self.store.has(sha256) or (
                    index == indexes[0] and not await self.is_intact(sha256)
                ):
                    raise FileError(
                        "This bridge does not have all of that yet.", code="chunk_missing"
                    )

    async def is_intact(self, sha256: str) -> bool:
        if not self.store.is_checked(sha256):
            self.store.record_check(sha256, right=await asyncio.to_thread(self.store.check, sha256))
        return self.store.has(sha256)

    async def _stream(
        self, request: FileRequest, manifest: Manifest, span: Span, gone: asyncio.Event
    ) -> None:
        """Send bytes of a file.

        Raises:
            _BrokenError: they cannot all be sent. The client sees a body that is too short, and
                asks for the rest.
        """
        at, end = span
        while at < end:
            index, within = divmod(at, manifest.chunk_bytes)
            sha256 = manifest.chunks[index]
            if not self.store.has(sha256) or not await self.is_intact(sha256):
                raise _BrokenError
            try:
                file = await asyncio.to_thread(self.store.path(sha256).open, "rb")
            except OSError:
                self.store.mark_unchecked(sha256)
                raise _BrokenError from None
            with file:
                file.seek(within)
                left = min(manifest.chunk_size(index) - within, end - at)
                while left:
                    piece = await asyncio.to_thread(file.read, min(READ_BYTES, left))
                    if not piece:
                        self.store.mark_unchecked(sha256)
                    if not piece or gone.is_set():
                        raise _BrokenError
                    await request.piece(piece)
                    left -= len(piece)
                    at += len(piece)


class _RangeError(FileError):
    code = "bad_range"

    def __init__(self, size: int) -> None:
        super().__init__(f"The range lies outside the {size} bytes, or there are too many ranges.")
        self.size = size


class _BrokenError(Exception):
    """A response cannot be completed."""


@contextlib.asynccontextmanager
async def _slot(slots: Slots, request: FileRequest) -> AsyncIterator[None]:
    """Hold a slot during the block.

    Raises:
        FileError: ``too_many_connections``: there is none.
        TimeoutError: a newcomer has taken it over.
    """
    async with asyncio.timeout(None) as held:
        slot = slots.take(
            str((request.scope["client"] or ("", 0))[0]), lambda: held.reschedule(0.0)
        )
        if slot is None:
            raise FileError("Too many transfers at once; try again.", code="too_many_connections")
        try:
            yield
        finally:
            slot.release()


_PREFLIGHT: Final[Headers] = [
    (b"access-control-allow-methods", b"GET, HEAD, PUT"),
    (b"access-control-allow-headers", b"authorization, content-type, if-match, if-range, range"),
    (b"access-control-max-age", b"600"),
    (b"allow", b"GET, HEAD, PUT, OPTIONS"),
]


def _index(text: str, manifest: Manifest) -> int | None:
    if not _is_index(text):
        return None
    index = int(text)
    return index if index < len(manifest.chunks) else None


def _is_index(text: str) -> bool:
    """Whether this is a short decimal number. ``int`` raises on very long ones."""
    return text.isascii() and text.isdecimal() and len(text) <= 9


def _runs(indexes: list[int]) -> list[list[int]]:
    """Consecutive indexes as pairs of first and last."""
    runs: list[list[int]] = []
    for index in indexes:
        if runs and runs[-1][1] == index - 1:
            runs[-1][1] = index
        else:
            runs.append([index, index])
    return runs
