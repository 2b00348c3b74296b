"""The types used in the frames of the wire protocol (:mod:`ftweb.protocol.frames`)."""

from __future__ import annotations

from typing import Annotated, Final

import msgspec

from ftweb.errors import RequestError
from ftweb.limits import ID_CHARS, LEFT_EPOCHS, PROOF_CHARS, VOTERS

Id = Annotated[str, msgspec.Meta(min_length=1, max_length=ID_CHARS)]
"""A node, client, device or server identifier."""

Secret = Annotated[str, msgspec.Meta(pattern="^[0-9a-f]{32}$")]
"""A key or token: 128 random bits as hex digits."""

OwnProof = Annotated[str, msgspec.Meta(max_length=PROOF_CHARS)]
"""The sender's proof of identity (:mod:`ftweb.protocol.proof`), forwarded unchanged."""

Url = Annotated[str, msgspec.Meta(max_length=256)]
"""An origin, ``http://ADDRESS:PORT``."""

Count = Annotated[int, msgspec.Meta(ge=0, le=2**53 - 1)]
"""A counter, index or term, within JavaScript's safe integers."""

DURATION_MOST: Final = 1e15

Duration = Annotated[float, msgspec.Meta(ge=0, le=DURATION_MOST)]
"""Milliseconds."""


class Failure(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """An error on the wire: a documented code (or the app's own) and a sentence."""

    code: str
    message: str
    refusal: bool = False
    """The app refused the request. The code is then the app's, even if ftweb has the same."""

    @property
    def ftweb_code(self) -> str:
        """The code if it is ftweb's, else empty. ftweb acts on this, never on an app's code."""
        return "" if self.refusal else self.code

    def as_error(self) -> RequestError:
        return RequestError(self.message, code=self.code, refusal=self.refusal)


class Source(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """Who sent a request.

    ``client_id`` is one page load, ``device_id`` one browser profile; both are hashes of the
    sender's public key, so knowing an id is not enough to impersonate it.
    """

    client_id: Id
    device_id: Id
    presenter: bool = False


class FinalPosition(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A node has left an epoch for good: it has ended, or follows another one by now."""

    node: Id
    epoch: Count
    term: Count
    index: Count
    """The last entry that it accepted in that epoch."""
    voters: Annotated[list[Id], msgspec.Meta(max_length=VOTERS)] = []
    """The voters in that log's last configuration."""


FinalPositions = Annotated[list[FinalPosition], msgspec.Meta(max_length=LEFT_EPOCHS + 1)]
"""The extra item is for the epoch in which a node ends."""
