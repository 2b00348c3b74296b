"""Seals values, so that whoever hosts, relays or stores them cannot read them.

- A sealed value is HPKE (RFC 9180) in base mode: X25519, HKDF-SHA256, ChaCha20-Poly1305. Its
  text is the encapsulated key and the ciphertext, in hex digits.
- The plaintext is UTF-8 JSON, padded with spaces to whole blocks, so that its length does not
  reveal a quiz answer, for example.
- The presenters' key pair comes from the presenter token, a device's from its ``device_key``, by a
  labelled hash. Both secrets outlive reloads and restarts, and so do sealed values.
- A device's id is a hash of its public key. So nobody has to vouch for a key in the state: the
  sender checks that it belongs to the id.
- The keys are Ed25519 keys, so they can also sign. HPKE uses their X25519 form.
- A seal does not authenticate its sender: anybody who knows a public key can seal to it.

Pages do the same (``static/src/client/sealing.ts``, ``tests/vectors/sealed.json``).
"""

from __future__ import annotations

import hashlib
import hmac
from collections.abc import Iterable
from typing import Any, Final, Literal

import msgspec
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hpke import AEAD, KDF, KEM, Suite

from ftweb.errors import RequestError
from ftweb.protocol.keys import key_pair, list_presenter_tokens
from ftweb.protocol.senders import id_of

_SUITE: Final = Suite(KEM.X25519, KDF.HKDF_SHA256, AEAD.CHACHA20_POLY1305)
_INFO: Final = b"ftweb sealed value"
_BLOCK: Final = 64
"""Bytes. The plaintext is padded to whole blocks."""
_KEY: Final = 32
_PRIME: Final = 2**255 - 19


class KeyPair:
    """The key pair that comes from the presenter token or from a device's key."""

    def __init__(self, whose: Literal["presenter", "device"], secret: str) -> None:
        signing = key_pair(whose, secret)
        scalar = hashlib.sha512(signing.private_bytes_raw()).digest()[:_KEY]
        self.opening = X25519PrivateKey.from_private_bytes(scalar)
        self.public = signing.public_key().public_bytes_raw().hex()
        """The sealing key, to which others seal: 64 hex digits."""


def derive_presenter_pairs(token: str) -> list[KeyPair]:
    """Return the key pair of a presenter token, then those of the tokens that it has replaced."""
    return [KeyPair("presenter", one) for one in list_presenter_tokens(token)]


def device_of(sealing_key: str) -> str:
    """The id of the device that has this key.

    Raises:
        ValueError: it is not written in hex digits.
    """
    return id_of("device", bytes.fromhex(sealing_key))


def key_of(device_id: str, key: str) -> str:
    """Return ``key`` after checking that it belongs to the device.

    Raises:
        RequestError: ``bad_sealing_key``.
    """
    try:
        if device_of(key) == device_id:
            return key
    except TypeError, ValueError:
        pass
    raise _no_key()


def seal(value: bytes, to: str) -> str:
    """Seal a value, given as JSON, to a sealing key.

    Raises:
        RequestError: ``bad_sealing_key``.
    """
    filled = value + b" " * (-len(value) % _BLOCK)
    try:
        return _SUITE.encrypt(filled, to_x25519(bytes.fromhex(to)), _INFO).hex()
    except TypeError, ValueError:
        raise _no_key() from None


def seal_alike(value: bytes, presenter_token: str) -> str:
    """Seal a value for presenters, with the same result for all who have their token.

    The one-time key comes from the token and the value, so others learn only whether two values are
    equal. The library cannot be given that key, so these are the steps of RFC 9180, 4.1 and 5.1.
    """
    filled = value + b" " * (-len(value) % _BLOCK)
    to = KeyPair("presenter", presenter_token).opening.public_key()
    seed = hmac.digest(f"ftweb seal alike\0{presenter_token}".encode(), filled, "sha256")
    once = X25519PrivateKey.from_private_bytes(seed)
    sent = once.public_key().public_bytes_raw()
    kem, suite = b"HPKE-v1KEM\0\x20", b"HPKE-v1HPKE\0\x20\0\1\0\3"
    agreed = _extract(b"", kem + b"eae_prk" + once.exchange(to))
    shared = _expand(agreed, kem + b"shared_secret" + sent + to.public_bytes_raw(), _KEY)
    context = b"\0" + _extract(b"", suite + b"psk_id_hash")
    context += _extract(b"", suite + b"info_hash" + _INFO)
    secret = _extract(shared, suite + b"secret")
    cipher = ChaCha20Poly1305(_expand(secret, suite + b"key" + context, _KEY))
    nonce = _expand(secret, suite + b"base_nonce" + context, 12)
    return (sent + cipher.encrypt(nonce, filled, None)).hex()


def _extract(salt: bytes, labelled: bytes) -> bytes:
    return hmac.digest(salt, labelled, "sha256")


def _expand(key: bytes, labelled: bytes, length: int) -> bytes:
    return hmac.digest(key, length.to_bytes(2) + labelled + b"\1", "sha256")[:length]


def open_sealed(sealed: Any, pairs: Iterable[KeyPair]) -> Any:
    """The value that was sealed to one of these key pairs.

    Raises:
        RequestError: ``bad_seal``.
    """
    for pair in pairs:
        try:
            return msgspec.json.decode(_SUITE.decrypt(bytes.fromhex(sealed), pair.opening, _INFO))
        except InvalidTag, TypeError, ValueError, RecursionError:
            continue
    raise RequestError("This was sealed for somebody else, or damaged.", code="bad_seal")


def to_x25519(key: bytes) -> X25519PublicKey:
    """The same point on the other curve, by the map of RFC 7748, section 4.1."""
    if len(key) != _KEY:
        raise ValueError("not the length of a key")
    y = int.from_bytes(key, "little") % 2**255
    u = (1 + y) * pow(1 - y, -1, _PRIME) % _PRIME
    return X25519PublicKey.from_public_bytes(u.to_bytes(_KEY, "little"))


def _no_key() -> RequestError:
    return RequestError(
        "That is not the addressee's sealing key. Take the one that the device's own page gives.",
        code="bad_sealing_key",
    )
