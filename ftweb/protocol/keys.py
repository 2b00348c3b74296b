"""Derives key pairs deterministically from secrets.

Pages do the same (``static/src/protocol/proof.ts``).
"""

from __future__ import annotations

import hashlib
from typing import Literal

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

SEED_BYTES = 32

type Whose = Literal["presenter", "device", "link"]


def list_presenter_tokens(token: str) -> list[str]:
    """Return a presenter token, then those that it has replaced. Each follows a dot in the next."""
    parts = token.split(".")
    return [".".join(parts[first:]) for first in range(len(parts))]


def key_pair(whose: Whose, secret: str) -> Ed25519PrivateKey:
    """The secret is the ``device_key`` for a device, and the presenter token otherwise."""
    seed = hashlib.sha512(f"ftweb {whose}\0{secret}".encode()).digest()[:SEED_BYTES]
    return Ed25519PrivateKey.from_private_bytes(seed)
