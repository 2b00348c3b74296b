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
import io
import logging
import secrets
import tempfile
import zipfile
from collections import deque
from pathlib import Path
from typing import Final
from urllib.parse import quote

from starlette.requests import Request
from starlette.responses import FileResponse, JSONResponse, Response

from ftweb.bridge.access.security import AllowedHosts, Receive, Scope, Send
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.checked import WaitForLedger, read_ledger
from ftweb.bridge.replica.inventory import describe_files
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import AppLoadError, FtwebError, RequestError, StorageError

_log = logging.getLogger(__name__)

_NONCES: Final = 64
"""How many unused nonces are remembered. A page uses its own at once."""

NO_STORE: Final = {"cache-control": "no-store"}

_STATUSES: Final = {
    "not_local": 403,
    "presenters_only": 403,
    "file_missing": 404,
    "backup_closed": 410,
    "too_large": 413,
    "no_room": 507,
}


def prove(nonce: str, presenter_token: str) -> str:
    """Return the proof that the presenter's page must send for a nonce.

    The token comes last in the hashed text, which prevents a length-extension attack.
    """
    return hashlib.sha256(f"ftweb backup {nonce} {presenter_token}".encode()).hexdigest()


class BackupGuard:
    """Applies rules 1 and 2, here and for :mod:`.endpoint`."""

    def __init__(self, hosts: AllowedHosts, presenter_token: str) -> None:
        self._hosts = hosts
        self._token = presenter_token
        self._nonces: deque[str] = deque(maxlen=_NONCES)

    def make_nonce(self) -> str:
        self._nonces.append(nonce := secrets.token_hex(16))
        return nonce

    def check_local(self, request: Request) -> None:
        """Raise ``RequestError`` unless the request comes from this machine."""
        if not self._hosts.is_local(request.scope):
            raise RequestError(
                "A backup holds the keys, so only a page on the laptop itself can download or read "
                "one.",
                code="not_local",
            )

    def check_proof(self, request: Request) -> None:
        """Use up the request's nonce, and raise ``RequestError`` unless its proof is right."""
        nonce, proof = (request.query_params.get(name, "") for name in ("nonce", "proof"))
        if nonce in self._nonces:
            self._nonces.remove(nonce)
            if hmac.compare_digest(proof.encode(), prove(nonce, self._token).encode()):
                return
        raise RequestError(
            "Only a presenter can download or read a backup.", code="presenters_only"
        )


class BackupDownload:
    """The ASGI application for ``/ftweb/backup``."""

    def __init__(
        self,
        storage: SqliteStorage,
        config: BridgeConfig,
        hosts: AllowedHosts,
        wait_for_ledger: WaitForLedger,
    ) -> None:
        self._wait_for_ledger = wait_for_ledger
        self._storage = storage
        self._config = config
        self.guard = BackupGuard(hosts, config.identity.presenter_token)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope)
        try:
            self.guard.check_local(request)
            if request.method == "POST":
                self.guard.check_proof(request)
        except RequestError as error:
            await make_refusal(error)(scope, receive, send)
            return
        if request.method == "POST":
            await self._send_backup(scope, receive, send)
        else:
            nonce = self.guard.make_nonce()
            await JSONResponse({"nonce": nonce}, headers=NO_STORE)(scope, receive, send)

    async def _send_backup(self, scope: Scope, receive: Receive, send: Send) -> None:
        await self._wait_for_ledger()
        with tempfile.TemporaryDirectory(prefix="ftweb-", ignore_cleanup_errors=True) as folder:
            database, file = Path(folder, DATABASE_FILE), Path(folder, "backup.zip")
            try:
                ledger = read_ledger(self._config.data_dir)
                self._storage.copy_to(database)
                written = await asyncio.to_thread(
                    write_backup,
                    file,
                    self._config.data_dir,
                    database=database,
                    saves=self._storage.saves,
                    shared=True,
                    ledger=ledger,
                    app_dir=await asyncio.to_thread(self._provide_app, Path(folder, "app")),
                )
            except (OSError, StorageError) as error:
                why = f"No backup could be made. Is the disk full? {error}"
                if isinstance(error.__cause__, AppLoadError):
                    why = str(error)
                response = make_refusal(StorageError(why, code="no_room"))
            else:
                response = FileResponse(file, media_type="application/zip", headers=NO_STORE)
                if mended := describe_files(written.borrowed):
                    _log.warning("Missing or damaged, and taken from a copy: %s.", mended)
                if missing := describe_files(written.missing):
                    _log.warning("The downloaded backup lacks: %s.", missing)
                    response.headers["ftweb-missing"] = quote(missing)
            await response(scope, receive, send)

    def _provide_app(self, folder: Path) -> Path | None:
        """Return the app's folder. A second laptop unpacks the bundle that it runs into one."""
        if self._config.app_dir is not None or self._config.bundle is None:
            return self._config.app_dir
        with zipfile.ZipFile(io.BytesIO(self._config.bundle.data)) as bundle:
            bundle.extractall(folder)
        return folder


def make_refusal(error: FtwebError) -> Response:
    """Return the response that tells a page of an error."""
    refusal = {"code": error.code, "message": error.message}
    return JSONResponse(refusal, _STATUSES.get(error.code, 400), NO_STORE)
