"""The join code: six characters to type on a device that cannot scan the QR code.

``POST /ftweb/join`` with the code answers with the join token. All bridges of a server have the
same code, since it is made from the token; it does not give the token away.

- Guessing is slow. An address has JOIN_CODE_GUESSES at once and then one every JOIN_CODE_SECONDS,
  all addresses together ten times as many. So a tenth of all codes takes weeks.
- A flood of guesses locks out no other address. Clients that have joined or scan the QR code need
  no code, and each address has JOIN_CODE_FIRST guesses that no other can use up.
- The right code costs no guess, so a class of any size may come from one address.
"""

from __future__ import annotations

import hmac
import time
from typing import Final

from starlette.requests import ClientDisconnect, Request
from starlette.responses import JSONResponse, Response

from ftweb.bridge.access.gate import Gate
from ftweb.limits import BUCKETS_KEPT, JOIN_CODE_FIRST, JOIN_CODE_GUESSES, JOIN_CODE_SECONDS
from ftweb.protocol.tokens import code_of
from ftweb.relay.bucket import TokenBucket, TokenBuckets

_SAYS: Final = {
    "wrong_code": "That is not the code on the board. Look again.",
    "too_many_guesses": "Too many codes were tried. Wait a few seconds, or scan the QR code.",
}


class JoinCodes:
    """The endpoint ``/ftweb/join``."""

    def __init__(self, gate: Gate) -> None:
        self._gate = gate
        rate = 1 / JOIN_CODE_SECONDS
        self._each = TokenBuckets(rate=rate, burst=JOIN_CODE_GUESSES)
        self._all = TokenBucket(rate=10 * rate, burst=10 * JOIN_CODE_GUESSES, now=time.monotonic())
        self._first: dict[str, int] = {}
        """How many of its first guesses an address has used."""

    async def answer(self, request: Request) -> Response:
        """Answer one guess."""
        typed = bytearray()
        try:
            async for part in request.stream():
                typed += part
                if len(typed) > 64:
                    break  # too long to be right
        except ClientDisconnect:
            return Response(status_code=400)
        letters = typed.decode("ascii", "replace").upper()
        code = "".join(letter for letter in letters if letter.isalnum())
        token = self._gate.join_token
        right = hmac.compare_digest(code.encode(), code_of(token).encode())
        address = "" if request.client is None else request.client.host
        if not self._may_guess(address, cost=0 if right else 1):
            return _refusal(429, "too_many_guesses")
        if not right:
            return _refusal(403, "wrong_code")
        return JSONResponse({"token": token}, headers={"cache-control": "no-store"})

    def _may_guess(self, address: str, *, cost: int) -> bool:
        used = self._first.get(address, 0)
        known = address in self._first or len(self._first) < BUCKETS_KEPT
        if known and used < JOIN_CODE_FIRST:
            self._first[address] = used + cost
            return True
        now = time.monotonic()
        return self._each.take(address, now, cost=cost) and self._all.take(now, cost=cost)


def _refusal(status: int, code: str) -> Response:
    headers = {"cache-control": "no-store"}
    if status == 429:
        headers["retry-after"] = f"{JOIN_CODE_SECONDS:.0f}"
    return JSONResponse({"code": code, "message": _SAYS[code]}, status, headers)
