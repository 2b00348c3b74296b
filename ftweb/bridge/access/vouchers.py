"""Seals and opens *vouchers*: notes that a page carries from one bridge to a later one.

A voucher is encrypted with a key that is derived from the presenter token. So a laptop that has
only the presenter's link learns from it who the server is, and which pages belong to it.
"""

from __future__ import annotations

import hmac
from typing import Final

import msgspec
from nacl.encoding import URLSafeBase64Encoder
from nacl.exceptions import CryptoError
from nacl.secret import SecretBox

BUNDLE_CHARS: Final = 16


class Voucher(msgspec.Struct, frozen=True, kw_only=True, array_like=True):
    """What a bridge tells a later bridge of its server about the server and about one page.

    It outlasts an upgrade of ftweb, so new fields go last and have defaults.
    """

    guid: str
    name: str
    join_token: str
    """The data directory's join token, from which later tokens and all tickets are derived."""
    bundle: str
    """The start of the hash of the tabs' bundle."""
    start: int
    at: int
    """When the bridge started, and when the page joined it, in milliseconds since 1970."""
    bridge: str
    """The bridge's origin."""
    page: str
    """The page's origin; empty if it is not to be remembered."""
    device_id: str
    may_host: bool
    protocol_version: int = 0
    """The version that the page speaks."""


class Vouchers:
    """Encrypts and decrypts the vouchers of one server."""

    def __init__(self, presenter_token: str) -> None:
        self._box = SecretBox(hmac.digest(presenter_token.encode(), b"ftweb voucher", "sha256"))

    def seal(self, voucher: Voucher) -> str:
        plain = msgspec.msgpack.encode(voucher)
        return self._box.encrypt(plain, encoder=URLSafeBase64Encoder).decode()

    def open(self, sealed: str) -> Voucher | None:
        """Return the voucher, or None unless a bridge of this server has sealed it."""
        try:
            plain = self._box.decrypt(sealed.encode(), encoder=URLSafeBase64Encoder)
            return msgspec.msgpack.decode(plain, type=Voucher)
        except CryptoError, ValueError:
            return None
