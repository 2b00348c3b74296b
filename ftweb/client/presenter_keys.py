"""Seals requests for presenters, and holds the keys that open them and lock private data.

:mod:`ftweb.protocol.sealed` and :mod:`ftweb.replica.locking` say what for. A presenter's tab does
the same in ``static/src/tab/presenter-keys.ts``, and both follow ``tests/vectors/private.json``.
"""

from __future__ import annotations

import base64
import hashlib
import secrets
from collections.abc import Iterable
from contextlib import suppress
from functools import lru_cache
from typing import Final

import msgspec
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from ftweb.client.sealing import KeyPair, derive_presenter_pairs, to_x25519
from ftweb.errors import FrameError
from ftweb.protocol.frames import Forward
from ftweb.protocol.keys import list_presenter_tokens
from ftweb.protocol.proof import Verifier
from ftweb.protocol.sealed import SEALED

_KEY_BYTES: Final = 32
_NONCE_BYTES: Final = 12


class TokenKeys:
    """The keys of a presenter token, and of those that it has replaced."""

    def __init__(self, presenter_token: str) -> None:
        self._token = presenter_token
        self._pairs = derive_presenter_pairs(presenter_token)
        self._locks = [
            _make_cipher(f"ftweb private data\0{token}")
            for token in list_presenter_tokens(presenter_token)
        ]

    def lock(self, data: bytes) -> bytes:
        """Encrypt bytes, so that only holders of the token can read or alter them."""
        return _encrypt(self._locks[0], data)

    def unlock(self, box: bytes) -> bytes:
        """Undo :meth:`lock`, or raise ``ValueError``."""
        return _decrypt(self._locks, box)

    def open_request(self, key: str, box: bytes) -> bytes:
        """Decrypt what a client has sealed with its one-time ``key``, or raise ``ValueError``."""
        return _decrypt((derive_cipher(key, pair) for pair in self._pairs), box)

    def is_signed(self, forward: Forward, guid: str) -> bool:
        """Return whether a request's source has made it, for the server with this GUID."""
        verifier = Verifier(guid=guid, presenter_token=self._token)
        try:
            return forward.source == verifier.request(
                forward.proof,
                session=forward.session,
                serial=forward.serial,
                payload=forward.payload,
            )
        except FrameError:
            return False


@lru_cache(maxsize=64)  # a page seals all its requests with one key
def derive_cipher(key: str, pair: KeyPair) -> ChaCha20Poly1305:
    """Return the cipher of a client's ``key``, or raise ``ValueError`` if that is none."""
    shared = pair.opening.exchange(X25519PublicKey.from_public_bytes(bytes.fromhex(key)))
    return _agree(key, pair.public, shared)


def seal_message(message: dict[str, object], client_id: str, sealing_key: str) -> dict[str, object]:
    """Return the payload of a sealed request. ``sealing_key`` is the presenters' public key."""
    own = X25519PrivateKey.generate()
    key = own.public_key().public_bytes_raw().hex()
    cipher = _agree(key, sealing_key, own.exchange(to_x25519(bytes.fromhex(sealing_key))))
    box = _encrypt(cipher, msgspec.json.encode([client_id, message]))
    return {"type": message["type"], SEALED: [key, base64.b64encode(box).decode()]}


def _agree(key: str, sealing_key: str, shared: bytes) -> ChaCha20Poly1305:
    return _make_cipher(f"ftweb kept requests\0{key}\0{sealing_key}\0{shared.hex()}")


def _make_cipher(words: str) -> ChaCha20Poly1305:
    return ChaCha20Poly1305(hashlib.sha512(words.encode()).digest()[:_KEY_BYTES])


def _encrypt(cipher: ChaCha20Poly1305, data: bytes) -> bytes:
    nonce = secrets.token_bytes(_NONCE_BYTES)
    return nonce + cipher.encrypt(nonce, data, None)


def _decrypt(ciphers: Iterable[ChaCha20Poly1305], box: bytes) -> bytes:
    for cipher in ciphers:
        with suppress(InvalidTag):
            return cipher.decrypt(box[:_NONCE_BYTES], box[_NONCE_BYTES:], None)
    raise ValueError("It is damaged, or was encrypted for another presenter token.")
