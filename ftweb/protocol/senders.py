"""Reads the sender from a proof (:mod:`ftweb.protocol.proof`) without verifying it, as tabs do."""

from __future__ import annotations

import base64
import hashlib
from typing import Any, Final, Literal, NamedTuple

from ftweb.errors import FrameError
from ftweb.protocol.types import Source

_KEY: Final = 32
PAGE_BYTES: Final = 16
_SIGNATURE: Final = 64


class Parts(NamedTuple):
    """The fields of a proof."""

    public: bytes
    page: bytes
    presenters_pass: bytes
    signature: bytes

    @property
    def source(self) -> Source:
        """The claimed sender."""
        return Source(
            client_id=id_of("client", self.public + self.page),
            device_id=id_of("device", self.public),
            presenter=bool(self.presenters_pass),
        )


def split(proof: str) -> Parts:
    """Take a proof apart.

    Raises:
        FrameError: ``bad_proof``: it is malformed.
    """
    try:
        raw = base64.b64decode(proof + "=" * (-len(proof) % 4), b"-_", validate=True)
    except ValueError:
        raw = b""
    head = raw[:-_SIGNATURE]
    page, given = head[_KEY : _KEY + PAGE_BYTES], head[_KEY + PAGE_BYTES :]
    if len(page) != PAGE_BYTES or len(given) not in (0, _SIGNATURE):
        raise FrameError("There is no proof of who sent this.", code="bad_proof")
    return Parts(head[:_KEY], page, given, raw[-_SIGNATURE:])


def id_of(whose: Literal["device", "client"], data: bytes) -> str:
    """A device's id from its public key, a client's from that and its page."""
    return hashlib.sha512(f"ftweb {whose}\0".encode() + data).hexdigest()[:32]


class Unverified:
    """A tab's substitute for a verifier. It accepts every signature."""

    def request(self, proof: str, *, session: int, serial: int, payload: Any) -> Source:
        return split(proof).source
