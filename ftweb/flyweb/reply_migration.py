"""Finds the replies to keyed requests that ftweb 1.3 or earlier has stored.

Those releases had one session for an ``Idempotency-Key``, and did not note whose it is. So no
conversion can give such a reply an owner. It goes to nobody, but until its session expires it keeps
the request from running a second time.
"""

from __future__ import annotations

from collections.abc import Mapping

from ftweb.app import Replied
from ftweb.flyweb.recorded import Request, is_reply_to


def has_ownerless_reply(replies: Mapping[str, Replied], key_digest: str, request: Request) -> bool:
    """Return whether the request may have run in a session that is named by its key alone."""
    if (replied := replies.get(key_digest)) is None:
        return False
    return replied.payload is None or is_reply_to(replied.payload, request)  # None: it was dropped
