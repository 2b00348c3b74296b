"""HTTP requests in a backlog. The log withholds some of them (:mod:`ftweb.flyweb.recorded`), and
only the bridge that answered has those (:mod:`ftweb.bridge.http.journal`)."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from msgspec.structs import replace

from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.host.provenance import HTTP_CONTINUED
from ftweb.app.machine.lineage import Replayable

type Journal = Mapping[tuple[str, int, int], dict[str, Any]]
"""Requests by client id, session and serial. Of some it has only the method and the path."""

PIECES: Final = "pieces"
"""The member of a request in the journal that lists the pieces of its writes."""


def is_withheld(item: Replayable) -> bool:
    """ftweb 1.1 did not note whether a request had an effect, so any of its requests may have."""
    had_effect = item.error is None and (item.withheld or not item.at)
    return _is_blank(item) and had_effect and item.reply != HTTP_CONTINUED


def is_needless(item: Replayable) -> bool:
    """Whether it had no effect, or one that the replay of an earlier request repeats."""
    return _is_blank(item) and not is_withheld(item)


def completed(item: Replayable, journal: Journal) -> Replayable | None:
    """The request as a host needs it. None if it is not here: a blank would use up its serial."""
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
    """The request as it may be set aside. Query, body and response may hold credentials too."""
    if _is_blank(item):
        request = journal.get((item.client_id, item.session, item.serial), {})
    elif _is_http(item) and isinstance(item.request, dict) and item.request.get("client"):
        request = item.request  # ftweb 0.1 logged everything
    else:
        return item
    stamp = item.stamp and replace(item.stamp, footprint=None)
    return replace(item, request=name_of(request) or None, reply=None, withheld=True, stamp=stamp)


def name_of(request: Mapping[str, Any]) -> dict[str, Any]:
    return {part: request[part] for part in ("method", "path") if part in request}


def _is_http(item: Replayable) -> bool:
    return item.client_id.startswith(HTTP_CLIENT)


def _is_blank(item: Replayable) -> bool:
    return item.request is None and _is_http(item)
