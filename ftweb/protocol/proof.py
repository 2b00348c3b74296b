"""Signs and verifies requests and hellos, so that nobody has to vouch for their sender.

A proof is one base64url string::

    the device's public key (32 bytes), page (16), pass (64, or none), signature (64)

1. The device signs (Ed25519) the preceding fields and the content. The content is canonical JSON
   (RFC 8785), so re-encoding it in transit does no harm.
2. The device's key pair comes from its ``device_key``, a secret that never leaves the browser.
   ``page`` is random for each page load, and not secret.
3. A *pass* marks a presenter's device. It is a signature over the device's public key, made with a
   key derived from the presenter token. It is useless to any other device.
4. The device id is a hash of the public key. The client id is a hash of that key and ``page``.

Pages do the same (``static/src/protocol/proof.ts``, ``tests/vectors/proofs.json``). Python in tabs
cannot sign or verify, as it has no library for signatures.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import secrets
from functools import lru_cache
from typing import Any, Final

import msgspec
import rfc8785
from nacl.bindings import crypto_sign_open
from nacl.exceptions import BadSignatureError

from ftweb.errors import FrameError
from ftweb.limits import CONNECTIONS, PROOFS_KNOWN
from ftweb.protocol.keys import key_pair, list_presenter_tokens
from ftweb.protocol.senders import PAGE_BYTES, Parts, split
from ftweb.protocol.types import Source

_QUICK: Final = msgspec.json.Encoder(order="deterministic")
"""Writes nearly all values as RFC 8785 does, a hundred times faster."""


class Prover:
    """Makes the proofs of one page load, or of one connection of a script.

    Args:
        device_key: 32 hex digits, kept by the device.
        page: 32 hex digits; random by default.
        presenter_token: only for presenters.
    """

    def __init__(self, *, device_key: str, page: str = "", presenter_token: str = "") -> None:
        self._device = key_pair("device", device_key)
        public = self._device.public_key().public_bytes_raw()
        self._head = public + bytes.fromhex(page or secrets.token_hex(PAGE_BYTES))
        if presenter_token:
            self._head += key_pair("presenter", presenter_token).sign(_pass_of(public))

    def hello(self, endpoint: str, address: str, nonce: str) -> str:
        """Sign a hello for one socket.

        Args:
            endpoint: ``socket`` or ``http``, as in its path.
            address: host and port, as in a ``Host`` header.
            nonce: what the bridge sent first over this socket.
        """
        return self._prove("hello", endpoint, address, nonce)

    def request(self, *, guid: str, session: int, serial: int, payload: Any) -> str:
        """Sign a request to the server with this GUID."""
        return self._prove("request", guid, session, serial, payload)

    def _prove(self, *words: Any) -> str:
        signature = self._device.sign(self._head + canonical(words))
        return base64.urlsafe_b64encode(self._head + signature).rstrip(b"=").decode()


class Verifier:
    """Verifies proofs for one server, and caches recent valid ones.

    Args:
        accepts_replaced: also accept the presenter tokens that this one has replaced. That is only
            for reading old logs.
    """

    def __init__(self, *, guid: str, presenter_token: str, accepts_replaced: bool = False) -> None:
        self._guid = guid
        tokens = list_presenter_tokens(presenter_token) if accepts_replaced else [presenter_token]
        self._presenters = [
            key_pair("presenter", one).public_key().public_bytes_raw() for one in tokens
        ]
        self._known: dict[bytes, Source] = {}
        self._sender = lru_cache(CONNECTIONS)(self._check_sender)

    def hello(self, proof: str, endpoint: str, address: str, nonce: str) -> Source:
        """Verify a hello on the socket with this nonce, and return its sender.

        Raises:
            FrameError: ``bad_proof``, or ``bad_token`` if the pass is wrong.
        """
        return self._verify(proof, "hello", endpoint, address, nonce)

    def request(self, proof: str, *, session: int, serial: int, payload: Any) -> Source:
        """Verify a request and return its sender.

        Raises:
            FrameError: as above.
        """
        return self._verify(proof, "request", self._guid, session, serial, payload)

    def _verify(self, proof: str, *words: Any) -> Source:
        quick = _QUICK.encode(words)
        key = hashlib.sha256(_QUICK.encode(proof) + quick).digest()
        source = self._known.pop(key, None)
        if source is None:
            source = self._check(proof, quick, words)
        if len(self._known) >= PROOFS_KNOWN:
            del self._known[next(iter(self._known))]
        self._known[key] = source
        return source

    def _check(self, proof: str, quick: bytes, words: Any) -> Source:
        public, page, given, signature = split(proof)
        head = public + page + given
        signed = _is_signed(public, signature, head + quick)
        if not signed:
            with contextlib.suppress(ValueError):
                signed = _is_signed(public, signature, head + canonical(words))
        if not signed:
            raise FrameError("The proof belongs to something else.", code="bad_proof")
        return self._sender(public, page, given)

    def _check_sender(self, public: bytes, page: bytes, given: bytes) -> Source:
        if given and not any(_is_signed(key, given, _pass_of(public)) for key in self._presenters):
            raise FrameError("The presenter token is wrong.", code="bad_token")
        return Parts(public, page, given, b"").source


def _is_signed(public: bytes, signature: bytes, message: bytes) -> bool:
    """Uses libsodium, which takes a third of OpenSSL's time and rejects weak keys for which anybody
    can sign. The caller checks the lengths of key and signature."""
    try:
        crypto_sign_open(signature + message, public)
    except BadSignatureError:
        return False
    return True


def canonical(value: Any) -> bytes:
    """A JSON value as RFC 8785 writes it.

    Raises:
        ValueError: JavaScript cannot represent a number in it.
    """
    try:
        return rfc8785.dumps(value)
    except rfc8785.IntegerDomainError:
        return rfc8785.dumps(_as_doubles(value))


def _as_doubles(value: Any) -> Any:
    """Convert large integers to floats, as JavaScript does."""
    match value:
        case dict():
            return {name: _as_doubles(item) for name, item in value.items()}
        case list() | tuple():
            return [_as_doubles(item) for item in value]
        case int() if abs(value) >= 2**53:
            try:
                return float(value)
            except OverflowError as error:
                raise ValueError(str(error)) from None
        case _:
            return value


def _pass_of(public: bytes) -> bytes:
    return b"ftweb pass\0" + public
