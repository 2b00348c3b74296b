"""Decides what answers a request: the bridge itself, the app's page files, or the app in the tab.

- ``/healthz`` and everything below ``/ftweb/`` belong to the bridge.
- A page file of the bundle answers GET and HEAD.
- Everything else belongs to the app, if it declares that it answers HTTP: other addresses, other
  methods, WebSockets. For an app that does not, no tab can answer anything.
- The presenter's page keeps its token at ``localhost``, and the host controls the app's responses.
  So those are never shown as pages at ``localhost``: the browser is redirected to ``127.0.0.1``,
  which is the same bridge but another origin. Requests from a page's scripts are answered, since
  those responses are not executed.
"""

from __future__ import annotations

from ftweb.bridge.access.security import App, Receive, Scope, Send, is_bridge_path
from ftweb.bridge.http.refusals import redirect
from ftweb.bridge.pages.assets import Assets
from ftweb.mdns.addresses import url


class Front:
    """ASGI application that hands each request to the bridge's ``own`` routes, or to the ``tab``.

    Args:
        assets: has the page files.
        serves_http: whether the app answers HTTP at all.
    """

    def __init__(self, *, own: App, tab: App, assets: Assets, serves_http: bool) -> None:
        self._own = own
        self._tab = tab
        self._assets = assets
        self._serves_http = serves_http

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if not (self._serves_http and self._for_app(scope)):
            await self._own(scope, receive, send)
        elif origin := _redirect_origin(scope):
            await redirect(scope, send, origin)
        else:
            await self._tab(scope, receive, send)

    def _for_app(self, scope: Scope) -> bool:
        path = scope["path"]
        if is_bridge_path(path):
            return False
        reads = scope["type"] == "http" and scope["method"] in ("GET", "HEAD")
        return not (reads and self._assets.find(path) is not None)


def _redirect_origin(scope: Scope) -> str | None:
    """Where to redirect a navigation at ``localhost``; None for any other request."""
    headers = dict(scope["headers"])
    name, _, port = headers[b"host"].decode("ascii").partition(":")
    # Older browsers send no Sec-Fetch-Mode. Nor does curl, but it does not ask for HTML.
    mode = headers.get(b"sec-fetch-mode")
    shown = mode == b"navigate" or (mode is None and b"text/html" in headers.get(b"accept", b""))
    if scope["type"] != "http" or name.lower() != "localhost" or not shown:
        return None
    return url("127.0.0.1", int(port or 80), "")
