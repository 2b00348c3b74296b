"""A bridge proves where it is.

It signs a client's nonce and its own origin with the presenter key. The client then goes to that
origin, and not to where it has asked. So a server that relays the proof only shows the way to the
real bridge, and one that has taken a former address cannot repeat an old proof.

Pages check the same (``static/src/protocol/whereabouts.ts``).
"""

from __future__ import annotations

from typing import Final

import msgspec
from nacl.exceptions import BadSignatureError
from nacl.signing import VerifyKey

from ftweb.protocol.keys import key_pair

PROOF_PATH: Final = "/ftweb/proof"
VOUCHER_PATH: Final = "/ftweb/voucher"

KEY_CHARS: Final = 16
"""A client names its class by this much of the presenters' public key."""


class AddressProof(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    origin: str
    signature: str
    collects: str = ""
    """A nonce, if the bridge wants copies of the tabs' replicas."""


class AddressProver:
    """``key`` is the start of the public key, by which clients ask for this class."""

    def __init__(self, presenter_token: str) -> None:
        self._pair = key_pair("presenter", presenter_token)
        self.key = self._pair.public_key().public_bytes_raw().hex()[:KEY_CHARS]

    def prove(self, nonce: str, origin: str, collects: str = "") -> AddressProof:
        signature = self._pair.sign(_words(nonce, origin, collects)).hex()
        return AddressProof(origin=origin, signature=signature, collects=collects)


def is_genuine(proof: AddressProof, *, key: str, nonce: str) -> bool:
    """``key`` is the whole ``sealing_key`` of an earlier welcome."""
    try:
        words = _words(nonce, proof.origin, proof.collects)
        VerifyKey(bytes.fromhex(key)).verify(words, bytes.fromhex(proof.signature))
    except BadSignatureError, ValueError:
        return False
    return True


def _words(nonce: str, origin: str, collects: str) -> bytes:
    return f"ftweb bridge\0{nonce}\0{origin}\0{collects}".encode()
