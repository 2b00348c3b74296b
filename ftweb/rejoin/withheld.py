"""Completes the HTTP requests in a backlog whose content was left out of the log.

The log *withholds* HTTP requests that carry credentials or that changed nothing
(:mod:`ftweb.flyweb.recorded`). Their entries are *blank*: the request is None. Only the bridge that
answered such a request has its content, in its HTTP journal (:mod:`ftweb.bridge.http.journal`).
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from msgspec.structs import replace

from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.host.provenance import HTTP_CONTINUED
from ftweb.app.machine.lineage import Replayable

type Journal = Mapping[tuple[str, int, int], dict[str, Any]]
"""The HTTP journal: requests by client id, session and serial. Of some it has only the method and
the path."""

PIECES: Final = "pieces"
"""The key under which a request in the journal lists the pieces of the bytes that it wrote."""


def is_withheld(item: Replayable) -> bool:
    """Whether this is a blank request that had an effect, so that its replay needs the journal."""
    had_effect = item.error is None and item.withheld
    return _is_blank(item) and had_effect and item.reply != HTTP_CONTINUED


def is_needless(item: Replayable) -> bool:
    """Whether this is a blank request that needs no replay.

    Either it had no effect, or the replay of an earlier request repeats that effect.
    """
    return _is_blank(item) and not is_withheld(item)


def fill_in_request(item: Replayable, journal: Journal) -> Replayable | None:
    """Return the request with its content from the journal, ready to be sent to a host.

    Returns None if the journal lacks it. It must not be sent blank, which would use up its serial.
    """
    if not _is_blank(item):
        return item
    request = journal.get((item.client_id, item.session, item.serial), {})
    # Without its body it cannot run, but the host may still be able to repeat its writes.
    if not (is_withheld(item) and ("body" in request or (request and item.stamp))):
        return None
    asked = {part: value for part, value in request.items() if part != PIECES}
    return replace(item, request={**asked, "withheld": True})


def list_pieces(item: Replayable, journal: Journal) -> list[str]:
    """Return the pieces of a request's writes, if they are its whole effect and are here."""
    if item.stamp is None or item.stamp.footprint is None or not item.stamp.footprint.digest:
        return []
    return list(journal.get((item.client_id, item.session, item.serial), {}).get(PIECES, ()))


def without_credentials(item: Replayable, journal: Journal) -> Replayable:
    """Return the request in a form that is safe to set aside.

    Of a withheld request only the method and the path remain, since query, body and response may
    hold credentials too.
    """
    if not _is_blank(item):
        return item
    request = journal.get((item.client_id, item.session, item.serial), {})
    stamp = item.stamp and replace(item.stamp, footprint=None)
    return replace(item, request=name_of(request) or None, reply=None, withheld=True, stamp=stamp)


def name_of(request: Mapping[str, Any]) -> dict[str, Any]:
    """Return only the method and the path of an HTTP request."""
    return {part: request[part] for part in ("method", "path") if part in request}


def _is_blank(item: Replayable) -> bool:
    return item.request is None and item.client_id.startswith(HTTP_CLIENT)
