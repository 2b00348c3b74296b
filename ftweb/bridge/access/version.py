"""Refuses a peer that speaks another version of the protocol.

Peers negotiate nothing, so every frame may change with the version. Only what a refusal needs
stays the same: the ``nonce`` of a ``challenge``, the ``type`` and ``version`` of a ``hello`` or
``link_hello``, and the ``error`` frame.
"""

from __future__ import annotations

from typing import Final

import msgspec

from ftweb import __version__
from ftweb.protocol.frames import PROTOCOL_VERSION

VERSION_MISMATCH: Final = "version_mismatch"

CLIENT_MISMATCH: Final = (
    f"This server runs ftweb {__version__}, and you have another release. Reload the page, or for a"
    f" script install ftweb {__version__}."
)

BRIDGE_MISMATCH: Final = (
    f"The other machine runs ftweb {__version__}, which cannot link with the release on this one."
    f" Install ftweb {__version__} here, or the same later release on both."
)


class _AnyHello(msgspec.Struct):
    version: int


def has_other_version(hello_text: str) -> bool:
    """Return whether a ``hello`` or ``link_hello`` of any shape names another version."""
    try:
        return msgspec.json.decode(hello_text, type=_AnyHello).version != PROTOCOL_VERSION
    except msgspec.MsgspecError, RecursionError, UnicodeError:
        return False
