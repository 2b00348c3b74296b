"""Defines the form of a *sealed request*, whose message only holders of the presenter token read.

Clients seal the types of message that the app has declared with ``sealed=True``
(``static/src/client/sealing.ts``, ``ftweb/client/presenter_keys.py``). The payload is then::

    {"type": TYPE, "ftweb_sealed": [KEY, BOX]}

``KEY`` and ``BOX`` are as for stored requests (:mod:`ftweb.bridge.base.sealed_requests`). The box
holds the sender's client id and the message, so a phone that has seen it cannot send it as its own.
Proofs, logs and journals have only this payload.
"""

from __future__ import annotations

import base64
from collections.abc import Callable
from typing import Any, Final

import msgspec

from ftweb.limits import PAYLOAD_BYTES, SEALED_PAYLOAD_BYTES

SEALED: Final = "ftweb_sealed"


def is_sealed(payload: object) -> bool:
    """Return whether a request's payload is a sealed message."""
    return type(payload) is dict and SEALED in payload


def get_size_limit(payload: object) -> int:
    """Return how many bytes a request's payload may have as JSON."""
    return SEALED_PAYLOAD_BYTES if is_sealed(payload) else PAYLOAD_BYTES


def open_message(payload: Any, client_id: str, open_box: Callable[[str, bytes], bytes]) -> Any:
    """Return the message in a sealed payload; None if it is damaged, or another client's."""
    try:
        key, box = msgspec.convert(payload[SEALED], tuple[str, str])
        sender, message = msgspec.json.decode(
            open_box(key, base64.b64decode(box)), type=tuple[str, dict[str, Any]]
        )
    except ValueError, RecursionError:
        return None
    return message if (sender, message.get("type")) == (client_id, payload.get("type")) else None
