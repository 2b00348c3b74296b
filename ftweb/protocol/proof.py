"""Requests and hellos that prove who sent them, so that nobody's word is needed for it.

A proof is one base64url string::

    the device's public key (32 bytes), page (16), pass (64, or none), signature (64)

1. The signature is the device's (Ed25519). It covers all before it, and what is proven as canonical
   JSON (RFC 8785), so that it does not matter how often that was decoded and encoded on the way.
2. The device's key pair comes from its ``device_key``, a secret that never leaves the browser.
   ``page`` is random for each page load, and no secret.
3. A *pass* makes a device a presenter's: the signature of the presenter's key, which comes from the
   presenter token, over the device's public key. Others who read it can do nothing with it.
4. The ids are hashes: the device's of its public key, the client's of that and ``page``.

Pages do the same (``static/src/protocol/proof.ts``, ``tests/vectors/proofs.json``). Python in tabs
can do none of it, as it has no library for signatures.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import secrets
from typing import Any, Final

import msgspec
import rfc8785
from nacl.bindings import crypto_sign_open
from nacl.exceptions import BadSignatureError

from ftweb.errors import FrameError
from ftweb.limits import PROOFS_KNOWN
from ftweb.protocol.keys import id_of, key_pair
from ftweb.protocol.types import Source

_KEY: Final = 32
_PAGE: Final = 16
_SIGNATURE: Final = 64

_QUICK: Final = msgspec.json.Encoder(order="deterministic")
"""Writes nearly all values as RFC 8785 does, a hundred times faster."""


class Prover:
    """Makes the proofs of one page load, or of one connection of a script.

    Args:
        device_key: 32 hex digits, kept by the device.
        page: 32 hex digits; random by default.
        presenter_token: of who is a presenter.
    """

    def __init__(self, *, device_key: str, page: str = "", presenter_token: str = "") -> None:
        self._device = key_pair("device", device_key)
        public = self._device.public_key().public_bytes_raw()
        self._head = public + bytes.fromhex(page or secrets.token_hex(_PAGE))
        if presenter_token:
            self._head += key_pair("presenter", presenter_token).sign(_pass_of(public))

    def hello(self, endpoint: str, address: str, nonce: str) -> str:
        """For joining once.

        Args:
            endpoint: ``socket`` or ``http``, as in its path.
            address: host and port, as in a ``Host`` header.
            nonce: what the bridge sent first over this socket.
        """
        return self._prove("hello", endpoint, address, nonce)

    def request(self, *, guid: str, session: int, serial: int, payload: Any) -> str:
        """For a request to the server with this GUID."""
        return self._prove("request", guid, session, serial, payload)

    def _prove(self, *words: Any) -> str:
        signature = self._device.sign(self._head + canonical(words))
        return base64.urlsafe_b64encode(self._head + signature).rstrip(b"=").decode()


class Verifier:
    """Checks proofs. Those that were found right lately are not checked again.

    Args:
        guid: the server's.
        presenter_token: the server's.
    """

    def __init__(self, *, guid: str, presenter_token: str) -> None:
        self._guid = guid
        self._presenter = key_pair("presenter", presenter_token).public_key().public_bytes_raw()
        self._known: dict[tuple[str, bytes], Source] = {}

    def hello(self, proof: str, endpoint: str, address: str, nonce: str) -> Source:
        """Who joins there, over the socket with this nonce.

        Raises:
            FrameError: ``bad_proof``, or ``bad_token`` if it is the pass that is wrong.
        """
        return self._verify(proof, "hello", endpoint, address, nonce)

    def request(self, proof: str, *, session: int, serial: int, payload: Any) -> Source:
        """Who sent a request.

        Raises:
            FrameError: as above.
        """
        return self._verify(proof, "request", self._guid, session, serial, payload)

    def _verify(self, proof: str, *words: Any) -> Source:
        quick = _QUICK.encode(words)
        key = (proof, hashlib.sha256(quick).digest())
        source = self._known.pop(key, None) or self._check(proof, quick, words)
        if len(self._known) >= PROOFS_KNOWN:
            del self._known[next(iter(self._known))]
        self._known[key] = source
        return source

    def _check(self, proof: str, quick: bytes, words: Any) -> Source:
        try:
            raw = base64.b64decode(proof + "=" * (-len(proof) % 4), b"-_", validate=True)
        except ValueError:
            raw = b""
        head, signature = raw[:-_SIGNATURE], raw[-_SIGNATURE:]
        public, page = head[:_KEY], head[_KEY : _KEY + _PAGE]
        given = head[_KEY + _PAGE :]
        if len(page) != _PAGE or len(given) not in (0, _SIGNATURE):
            raise FrameError("There is no proof of who sent this.", code="bad_proof")
        signed = _is_signed(public, signature, head + quick)
        if not signed:
            with contextlib.suppress(ValueError):
                signed = _is_signed(public, signature, head + canonical(words))
        if not signed:
            raise FrameError("The proof belongs to something else.", code="bad_proof")
        if given and not _is_signed(self._presenter, given, _pass_of(public)):
            raise FrameError("The presenter token is wrong.", code="bad_token")
        return Source(
            client_id=id_of("client", public + page),
            device_id=id_of("device", public),
            presenter=bool(given),
        )


def _is_signed(public: bytes, signature: bytes, message: bytes) -> bool:
    """By libsodium: it takes a third of OpenSSL's time, and refuses the keys for which anybody can
    sign. The caller checks the lengths of key and signature."""
    try:
        crypto_sign_open(signature + message, public)
    except BadSignatureError:
        return False
    return True


def canonical(value: Any) -> bytes:
    """A JSON value as RFC 8785 writes it.

    Raises:
        ValueError: it cannot be written so: a number that is none in JavaScript.
    """
    try:
        return rfc8785.dumps(value)
    except rfc8785.IntegerDomainError:
        return rfc8785.dumps(_as_doubles(value))


def _as_doubles(value: Any) -> Any:
    """The same with numbers as JavaScript reads them: it has no other integers."""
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
