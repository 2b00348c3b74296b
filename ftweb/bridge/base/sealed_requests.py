"""Decrypts the requests that a browser has stored while it had no bridge.

A browser cannot be made to delete them by a date, so it stores them in a form that it cannot read
itself (``static/src/tab/request-sealer.ts``, ``tests/vectors/kept.json``):

- A page makes an X25519 key pair, and stores only the public half: the frame's ``key``.
- The secret is a labelled hash of that key, the presenters' sealing key, and what they agree on.
- Each item is a JSON list of requests, under ChaCha20-Poly1305 with that secret: a random nonce and
  the ciphertext, in base64.
"""

from __future__ import annotations

import base64
import logging
from contextlib import suppress
from typing import Any

import msgspec

from ftweb.client.presenter_keys import TokenKeys
from ftweb.protocol import frames

_log = logging.getLogger(__name__)


def _decrypt_items(frame: frames.Kept, keys: TokenKeys) -> list[Any]:
    texts = (keys.open_request(frame.key, base64.b64decode(box)) for box in frame.items)
    return [item for text in texts for item in msgspec.json.decode(text, type=list)]


class RequestOpener:
    """Opens what was encrypted for a presenter token, or for one that it has replaced."""

    def __init__(self, presenter_token: str) -> None:
        self._keys = TokenKeys(presenter_token)
        self._has_warned = False

    def open_frame(self, frame: frames.Kept) -> frames.Kept:
        """Return the frame with its plain requests, or with none if it cannot be read.

        It gets its receipt in any case, since the browser's later requests wait behind it.
        """
        if not frame.key:
            return frame
        with suppress(TypeError, ValueError, RecursionError):
            return msgspec.structs.replace(frame, key="", items=_decrypt_items(frame, self._keys))
        if not self._has_warned:
            self._has_warned = True
            _log.warning(
                "A device has handed in saved requests that are damaged, or encrypted for a later "
                "presenter token than this laptop has. They are left out."
            )
        return msgspec.structs.replace(frame, key="", items=[])
