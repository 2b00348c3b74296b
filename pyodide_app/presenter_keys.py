"""Gives a presenter's node the keys of ``static/src/tab/presenter-keys.ts``."""

from __future__ import annotations

from typing import Any

import msgspec
from pyodide.ffi import to_js

from ftweb.protocol.frames import Forward


class BrowserKeys:
    """The :class:`ftweb.app.machine.vault.PresenterKeys` of a tab."""

    def __init__(self, keys: Any) -> None:
        self._keys = keys

    def lock(self, data: bytes) -> bytes:
        """Encrypt bytes, so that only holders of the token can read or alter them."""
        return _read_bytes(self._keys.lock(to_js(data)))

    def unlock(self, box: bytes) -> bytes:
        """Undo :meth:`lock`, or raise ``ValueError``."""
        return _read_bytes(self._keys.unlock(to_js(box)))

    def open_request(self, key: str, box: bytes) -> bytes:
        """Decrypt what a client has sealed with its one-time ``key``, or raise ``ValueError``."""
        return _read_bytes(self._keys.openRequest(key, to_js(box)))

    def is_signed(self, forward: Forward, guid: str) -> bool:
        """Return whether a request's source has made it."""
        words = ["request", guid, forward.session, forward.serial, forward.payload]
        claim = msgspec.json.encode([forward.source, forward.proof, words])
        return bool(self._keys.isSigned(claim.decode()))


def _read_bytes(array: Any) -> bytes:
    if array is None:
        raise ValueError("It is damaged, or was encrypted for another presenter token.")
    return bytes(array.to_bytes())
