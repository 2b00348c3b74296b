"""Lets Django answer at the site's own addresses, which its settings cannot know, and no others.

``*`` in ``ALLOWED_HOSTS`` would be simpler, since the bridge checks each request's ``Host``. But
apps also consult that list for other things, such as where to redirect after a login.
"""

from __future__ import annotations

import logging
import sys
from collections.abc import Awaitable, Callable, MutableMapping
from functools import cache
from importlib import import_module
from typing import Any, Final

_log = logging.getLogger(__name__)

type _Scope = MutableMapping[str, Any]
type _App = Callable[[_Scope, Any, Any], Awaitable[None]]

_LOOPBACK: Final = ("localhost", "127.0.0.1", "[::1]")


def allow_site_hosts(app: _App) -> _App:
    """Return an ASGI app that adds the site's hosts to ``ALLOWED_HOSTS``, if it uses Django."""
    settings = getattr(sys.modules.get("django.conf"), "settings", None)
    if settings is None or not settings.configured:
        return app

    async def serve(scope: _Scope, receive: Any, send: Any) -> None:
        _allow_host(settings, dict(scope.get("headers", ())))
        await app(scope, receive, send)

    return serve


def _allow_host(settings: Any, headers: dict[bytes, bytes]) -> None:
    """Allow a request's host, unless the site has a public one and this is another.

    The bridge names that in ``Forwarded``. A stranger could otherwise have a link for a new
    password lead to plain HTTP, or to a ``.local`` name, which anybody can claim.
    """
    requests = import_module("django.http.request")
    own = headers.get(b"host", b"")
    public = headers.get(b"forwarded", own).removeprefix(b"host=").strip(b'"')
    name, public_name = (requests.split_domain_port(one.decode())[0] for one in (own, public))
    if not name or requests.validate_host(name, settings.ALLOWED_HOSTS):
        return
    if name in (public_name, *_LOOPBACK):
        # In place, since Channels' check of origins holds the list. It may be a tuple too.
        settings.ALLOWED_HOSTS += (name,)
    else:
        _report_refusal(name)


@cache
def _report_refusal(name: str) -> None:
    _log.warning(
        "The site has a public URL, so Django refuses requests for %s. To answer there too, add "
        "that to ALLOWED_HOSTS.",
        name,
    )
