"""Lets the presenter's page download a backup from ``/ftweb/backup``.

1. Only a browser on this machine gets one. A backup holds the presenter token, which anybody on the
   Wi-Fi could read on its way to a phone, and so could a proxy.
2. That browser must still prove that it has the token, since the machine may have other accounts.
   ``GET`` gives ``{"nonce": …}``. ``POST`` with ``?nonce=…&proof=…`` gives the zip file, where the
   proof is :func:`prove`. A nonce works once.
3. If the backup lacks something, the header ``ftweb-missing`` names it, percent-encoded.
"""

from __future__ import annotations

import asyncio
import hashlib
import hmac
import logging
import secrets
import tempfile
from collections import deque
from pathlib import Path
from typing import Final
from urllib.parse import quote

from starlette.requests import Request
from starlette.responses import FileResponse, JSONResponse, Response

from ftweb.bridge.access.security import AllowedHosts, Receive, Scope, Send
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.backup import write_backup
from ftweb.bridge.replica.inventory import describe_files
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError

_log = logging.getLogger(__name__)

_NONCES: Final = 64
"""How many unused nonces are remembered. A page uses its own at once."""

_PRIVATE: Final = {"cache-control": "no-store"}


def prove(nonce: str, presenter_token: str) -> str:
    """Return the proof that the presenter's page must send for a nonce.

    The token comes last in the hashed text, which prevents a length-extension attack.
    """
    return hashlib.sha256(f"ftweb backup {nonce} {presenter_token}".encode()).hexdigest()


class BackupDownload:
    """The ASGI application for ``/ftweb/backup``."""

    def __init__(self, storage: SqliteStorage, config: BridgeConfig, hosts: AllowedHosts) -> None:
        self._storage = storage
        self._config = config
        self._hosts = hosts
        self._nonces: deque[str] = deque(maxlen=_NONCES)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope)
        if not self._hosts.is_local(scope):
            why = "A backup holds the keys, so only a page on the laptop itself can download one."
            await _refusal(403, why)(scope, receive, send)
        elif request.method != "POST":
            self._nonces.append(nonce := secrets.token_hex(16))
            await JSONResponse({"nonce": nonce}, headers=_PRIVATE)(scope, receive, send)
        elif not self._is_proven(request):
            await _refusal(403, "Only a presenter can download a backup.")(scope, receive, send)
        else:
            await self._send_backup(scope, receive, send)

    def _is_proven(self, request: Request) -> bool:
        """Return whether the request has the right proof for a nonce, and use that nonce up."""
        nonce, proof = (request.query_params.get(name, "") for name in ("nonce", "proof"))
        if nonce not in self._nonces:
            return False
        self._nonces.remove(nonce)
        right = prove(nonce, self._config.identity.presenter_token)
        return hmac.compare_digest(proof.encode(), right.encode())

    async def _send_backup(self, scope: Scope, receive: Receive, send: Send) -> None:
        with tempfile.TemporaryDirectory(prefix="ftweb-", ignore_cleanup_errors=True) as folder:
            database, file = Path(folder, DATABASE_FILE), Path(folder, "backup.zip")
            try:
                self._storage.copy_to(database)
                written = await asyncio.to_thread(
                    write_backup,
                    file,
                    self._config.data_dir,
                    database=database,
                    saves=self._storage.saves,
                    shared=True,
                )
            except (OSError, StorageError) as error:
                response = _refusal(507, f"No backup could be made. Is the disk full? {error}")
            else:
                response = FileResponse(file, media_type="application/zip", headers=_PRIVATE)
                if mended := describe_files(written.borrowed):
                    _log.warning("Missing or damaged, and taken from a copy: %s.", mended)
                if missing := describe_files(written.missing):
                    _log.warning("The downloaded backup lacks: %s.", missing)
                    response.headers["ftweb-missing"] = quote(missing)
            await response(scope, receive, send)


def _refusal(status: int, message: str) -> Response:
    return JSONResponse({"message": message}, status, _PRIVATE)
