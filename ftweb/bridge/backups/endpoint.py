"""Answers at ``/ftweb/backups/ACTION``; docs/internals/protocol.md lists the actions.

- Every request must come from this machine. One that begins something must also prove the
  presenter token (:class:`~ftweb.bridge.backups.download.BackupGuard`). It is given a *handle*, a
  secret that names the backup in the requests that follow.
- A backup is closed when its page says so, when it is refused, after IDLE_SECONDS, when more than
  OPEN_BACKUPS are open, and when the bridge stops.
"""

from __future__ import annotations

import asyncio
import json
import secrets
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Final

import msgspec
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response, StreamingResponse

from ftweb.audit.ledger import PartVerdict
from ftweb.bridge.access.security import Receive, Scope, Send
from ftweb.bridge.backups.download import NO_STORE, BackupGuard, make_refusal
from ftweb.bridge.backups.earlier import find_earlier_data, list_earlier_data, read_proven_requests
from ftweb.bridge.backups.loading import LoadJob
from ftweb.bridge.backups.mending import mend_files
from ftweb.bridge.backups.source import BACKUP_BYTES, BackupSource, make_closed_error
from ftweb.bridge.backups.zipped import check_ends
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.data.label import read_label
from ftweb.bridge.files.routes import Files
from ftweb.bridge.sockets.http_server import ABORT
from ftweb.errors import FtwebError, RequestError, StorageError
from ftweb.files import parse_manifest
from ftweb.limits import HTTP_STALL_SECONDS, STATE_BYTES

OPEN_BACKUPS: Final = 4
"""Each may take gigabytes of the disk. A page reads one at a time."""

IDLE_SECONDS = 600.0
"""A page that is closed says nothing. One that comes back later sends its file again."""

BODY_BYTES: Final = 5 * STATE_BYTES
"""Largest request: a batch of sealed values that ends with the largest archived one."""

_HANDLE: Final = "ftweb-handle"

type _Action = Callable[[Request], Awaitable[Response]]
type _AdoptVerdicts = Callable[[dict[str, PartVerdict]], Awaitable[None]]


class BackupReading:
    """The ASGI application for ``/ftweb/backups/{action}``.

    Args:
        adopt: is given the verdicts of each backup that is opened; None if nothing is checked.
    """

    def __init__(
        self, config: BridgeConfig, guard: BackupGuard, files: Files, adopt: _AdoptVerdicts | None
    ) -> None:
        self._config = config
        self._guard = guard
        self._files = files
        self._adopt = adopt
        self._sources: dict[str, BackupSource] = {}
        self._is_stopping = False
        self._with_proof: dict[str, _Action] = {
            "begin": self._begin,
            "list": self._list_set_aside,
            "requests": self._list_requests,
        }
        self._with_handle: dict[str, _Action] = {
            "append": self._append,
            "open": self._open,
            "unseal": self._unseal,
            "read": self._read,
            "close": self._close,
        }

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope, receive)
        name = request.path_params["action"]
        action = self._with_proof.get(name) or self._with_handle.get(name)
        try:
            self._guard.check_local(request)
            if name in self._with_proof:
                self._guard.check_proof(request)
            response = await action(request) if action else Response(status_code=404)
        except FtwebError as error:
            response = make_refusal(error)
        try:
            await response(scope, receive, send)
        except FtwebError:  # the backup was closed in the middle of a file
            scope["extensions"][ABORT]()

    async def run(self) -> None:
        """Close the backups that nobody uses, until cancelled."""
        while True:
            await asyncio.sleep(IDLE_SECONDS / 10)
            for handle, source in list(self._sources.items()):
                if time.monotonic() - source.used > IDLE_SECONDS:
                    await self._drop(handle)

    async def close(self) -> None:
        """Close all backups, and open no more."""
        self._is_stopping = True
        await asyncio.gather(*map(self._drop, list(self._sources)))

    async def _drop(self, handle: str) -> None:
        if (source := self._sources.pop(handle, None)) is not None:
            await source.close()

    def _find_source(self, request: Request) -> BackupSource:
        if (source := self._sources.get(request.headers.get(_HANDLE, ""))) is None:
            raise make_closed_error()
        return source

    # --- actions that need a proof ----------------------------------------------------------

    async def _list_set_aside(self, _: Request) -> Response:
        found = await asyncio.to_thread(list_earlier_data, self._config.data_dir)
        return _make_answer(
            [
                {"id": one.id, "kind": one.kind, "made": one.made}
                | ({"notice": one.make_notice_id(self._config.bridge_id)} if one.has_notice else {})
                | ({"merged": True} if one.is_merged else {})
                for one in found
            ]
        )

    async def _list_requests(self, request: Request) -> Response:
        config, wanted = self._config, request.query_params.get("id", "")
        found = await asyncio.to_thread(find_earlier_data, config.data_dir, wanted, "requests")
        return _make_answer(
            await asyncio.to_thread(read_proven_requests, found.folder, config.identity)
        )

    async def _begin(self, request: Request) -> Response:
        data_dir, query = self._config.data_dir, request.query_params
        if "id" in query:
            earlier = await asyncio.to_thread(find_earlier_data, data_dir, query["id"], "data")
            source = BackupSource(data_dir, earlier=earlier)
        else:
            check_ends(await _read_body(request))
            source = BackupSource(data_dir, size=_parse_size(query.get("size", "")))
        if self._is_stopping:
            raise make_closed_error()
        self._sources[handle := secrets.token_hex(16)] = source
        if len(self._sources) > OPEN_BACKUPS:
            await self._drop(min(self._sources, key=lambda one: self._sources[one].used))
        try:
            await source.prepare()
        except FtwebError:
            await self._drop(handle)
            raise
        return _make_answer({"handle": handle})

    # --- actions that need a handle ---------------------------------------------------------

    async def _append(self, request: Request) -> Response:
        await self._find_source(request).append(await _read_body(request))
        return _make_answer({})

    async def _open(self, request: Request) -> Response:
        source, config = self._find_source(request), self._config
        bundle = config.bundle.data if config.bundle and config.app_dir is None else None
        try:
            loaded = await source.load(self._make_job(source), bundle)
        except FtwebError:
            await self._close(request)
            raise
        mended = await mend_files(self._files, source)
        if self._adopt is not None:
            await self._adopt(loaded.records)
        verdicts = {key: record.verdict for key, record in loaded.records.items()}
        taken = source.earlier.made if source.earlier else loaded.taken
        return _make_answer(
            {"state": loaded.state, "taken": taken, "mended": mended, "verdicts": verdicts}
        )

    def _make_job(self, source: BackupSource) -> LoadJob:
        config, machine = self._config, self._files.replica.machine
        if not machine.guid:  # it is joining a history, and does not know the app's version yet
            raise RequestError("This laptop is catching up. Try again.", code="connect_failed")
        return LoadJob(
            data_dir=str(source.earlier.folder.absolute()) if source.earlier else None,
            app_dir=str(config.app_dir.absolute()) if config.app_dir else None,
            label=read_label(config.data_dir),
            name=config.name,
            guid=machine.guid,
            bundle=machine.bundle,
            version=machine.version,
        )

    async def _unseal(self, request: Request) -> Response:
        source, batch = self._find_source(request), await _read_json(request)
        if not isinstance(batch, list):
            raise RequestError("Send a list of sealed values.", code="bad_message")
        opened = []
        for sealed in batch:
            opened.append(source.unseal(sealed))
            # A thread would hold the interpreter's lock, and so the class, for longer than this.
            await asyncio.sleep(0)
        return _make_answer(opened)

    async def _read(self, request: Request) -> Response:
        source, manifest = self._find_source(request), parse_manifest(await _read_json(request))
        await source.verify(manifest)  # first, since a response that has begun cannot say why not

        async def read_chunks() -> AsyncIterator[bytes]:
            for index in range(len(manifest.chunks)):
                yield await source.read_chunk(manifest, index)

        headers = NO_STORE | {"content-length": str(manifest.size)}
        return StreamingResponse(read_chunks(), 200, headers, "application/octet-stream")

    async def _close(self, request: Request) -> Response:
        await self._drop(request.headers.get(_HANDLE, ""))
        return _make_answer({})


def _make_answer(value: object) -> Response:
    return Response(msgspec.json.encode(value), 200, NO_STORE, "application/json")


def _parse_size(text: str) -> int:
    if not (text.isascii() and text.isdigit() and len(text) < 20):
        raise RequestError("Give the file's size in bytes.", code="bad_message")
    if (size := int(text)) > BACKUP_BYTES:
        raise StorageError(
            f"This file has {size / 1e9:,.0f} GB. No backup has over {BACKUP_BYTES / 1e9:.0f}.",
            code="too_large",
        )
    return size


async def _read_body(request: Request) -> bytes:
    body = bytearray()
    try:
        async with asyncio.timeout(HTTP_STALL_SECONDS):
            async for piece in request.stream():
                body += piece
                if len(body) > BODY_BYTES:
                    raise RequestError(f"This exceeds {BODY_BYTES:,} bytes.", code="too_large")
    except TimeoutError, ClientDisconnect:
        raise RequestError("The request broke off. Try again.", code="upload_stalled") from None
    return bytes(body)


async def _read_json(request: Request) -> object:
    try:
        return json.loads(await _read_body(request))
    except ValueError, RecursionError:
        raise RequestError("This is not JSON.", code="bad_message") from None
