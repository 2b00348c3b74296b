"""Values that are derived from a token and do not give it away.

Both tokens look alike, and programs pass either one as ``token=``. The presenter token must never
be sent, so a client sends a token only after a bridge has shown that it is the join token.

Pages do the same (``static/src/protocol/tokens.ts``).
"""

from __future__ import annotations

import hashlib
import hmac
from typing import Final

BEARER: Final = "bearer"
"""Takes the place of a nonce where there is no challenge. No nonce can equal it."""

CODE_ALPHABET: Final = "34679ACDEFGHJKMNPQRTWXY"
"""No two of these look alike."""

CODE_LENGTH: Final = 6


def fingerprint(token: str, nonce: str) -> str:
    """32 hex digits that only somebody with the token can compute."""
    text = f"ftweb token\0{nonce}\0{token}"
    return hashlib.sha512(text.encode(errors="replace")).hexdigest()[:32]


def code_of(join_token: str) -> str:
    """The code that people can type instead of the join token."""
    digest = hmac.digest(join_token.encode(errors="replace"), b"ftweb join code", hashlib.sha256)
    number, base = int.from_bytes(digest), len(CODE_ALPHABET)
    return "".join(CODE_ALPHABET[number // base**place % base] for place in range(CODE_LENGTH))
