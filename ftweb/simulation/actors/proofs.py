"""Who sent a request, as clients prove it to simulated bridges.

Signatures would take long, and have tests of their own. These are bound to the same words. Where
nobody lies, a schedule fails if any of them is changed or lost on the way.
"""

from __future__ import annotations

import zlib
from typing import Any

import msgspec

from ftweb.errors import FrameError
from ftweb.protocol.frames import Source
from ftweb.simulation.checks.invariants import Violation

_SORTED = msgspec.json.Encoder(order="sorted")
_SOURCE = msgspec.json.Decoder(Source)


class Prover:
    """What a page has.

    Args:
        source: who it is.
    """

    def __init__(self, source: Source) -> None:
        self._head = msgspec.json.encode(source).decode()

    def request(self, *, guid: str, session: int, serial: int, payload: Any) -> str:
        return f"{_sum(self._head, session, serial, payload)} {self._head}"


class Verifier:
    """What a bridge has.

    Args:
        lies: somebody here makes false ones.
    """

    def __init__(self, *, lies: bool) -> None:
        self._lies = lies

    def request(self, proof: str, *, session: int, serial: int, payload: Any) -> Source:
        """See :class:`ftweb.app.asked.Verifier`."""
        told, _, head = proof.partition(" ")
        if told != str(_sum(head, session, serial, payload)):
            if self._lies:
                raise FrameError("The proof belongs to something else.", code="bad_proof")
            raise Violation("honest words count", f"no proof of {payload} ({session}, {serial})")
        return _SOURCE.decode(head)


def _sum(*words: Any) -> int:
    return zlib.crc32(_SORTED.encode(words))
