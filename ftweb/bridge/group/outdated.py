"""Tells both laptops when a new bridge of ftweb 1.2 or earlier asks for the app.

Its ``link_hello`` is like today's. It differs only afterwards, when it asks for the bundle with
``urllib`` and without a credential. Of the refusal it prints just the status line, so that holds
the explanation.
"""

from __future__ import annotations

import logging
import time
from typing import Final

from starlette.datastructures import Headers

from ftweb import __version__
from ftweb.bridge.access.security import BUNDLE_PATH, App, Receive, Scope, Send
from ftweb.bridge.sockets.http_server import REFUSE
from ftweb.relay.bucket import TokenBucket

_log = logging.getLogger(__name__)

WARNING_SECONDS: Final = 60.0
"""Anybody can send such a request, so the terminal tells of one at most this often."""

_REASON: Final = (
    f"This laptop has ftweb 1.2 or earlier, which cannot join. Install ftweb {__version__} here"
)


def refuse_outdated_bridges(app: App) -> App:
    """Wrap ``app``, so that an outdated bridge's request for the bundle is refused in words."""
    warnings = TokenBucket(rate=1 / WARNING_SECONDS, burst=1, now=time.monotonic())

    async def answer(scope: Scope, receive: Receive, send: Send) -> None:
        if not _is_from_outdated_bridge(scope):
            await app(scope, receive, send)
            return
        if warnings.take(time.monotonic()):
            _log.warning(
                "The laptop at %s seems to have ftweb 1.2 or earlier, which cannot join. Install"
                " ftweb %s there.",
                scope["client"][0] if scope["client"] else "an unknown address",
                __version__,
            )
        scope["extensions"][REFUSE](_REASON, f"bad_token: {_REASON}.\n")

    return answer


def _is_from_outdated_bridge(scope: Scope) -> bool:
    if scope.get("method") != "GET" or not scope["path"].startswith(BUNDLE_PATH):
        return False
    headers = Headers(scope=scope)
    has_credential = "authorization" in headers or "ftweb-token" in headers
    return not has_credential and headers.get("user-agent", "").startswith("Python-urllib/")
