"""The bridge's own answers when the app cannot answer: short texts, each with a code."""

from __future__ import annotations

from typing import Any, Final

from ftweb.bridge.access.security import Receive, Scope, Send

REFUSALS: Final[dict[int, tuple[str, str]]] = {
    408: ("upload_stalled", "The body of the request did not come in time."),
    413: ("too_large", "The body of the request is too large."),
    429: ("too_many_pending", "Too many requests at once come from this address."),
    502: ("host_failed", "The host broke off before it answered."),
    503: ("no_host", "Nothing hosts this app at the moment, or its host has gone."),
    504: ("host_silent", "The host did not answer in time."),
}
"""Status → code and sentence."""

RETRY_SECONDS: Final = 1
"""``Retry-After`` of 429 and 503: a takeover takes about a second."""

WAITING_PAGE: Final = b"""<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Waiting for a host</title>
<link rel="icon" href="data:,">
<main style="max-width: 36rem; margin: auto; padding: 1rem; font: 1.1rem/1.5 system-ui, sans-serif">
<h1>Waiting for a host</h1>
<p>Nothing is running this site right now. It will open here as soon as its host is back.</p>
<p>If you run it, open the presenter's address that ftweb printed, or look at its terminal.</p>
</main>
</html>
"""
"""Replaces the plain text of a 503 when a browser asks for a page."""


async def refuse(
    scope: Scope, receive: Receive, send: Send, status: int, *, may_be_done: bool = False
) -> None:
    """Answer with one of :data:`REFUSALS`; a WebSocket too, before it is accepted.

    ``may_be_done`` says that a host was lost with the request, so a browser must not repeat it
    by itself.
    """
    code, text = REFUSALS[status]
    if may_be_done and status == 503:
        text = "The host has gone while this was under way. It may have been done. Reload to retry."
    body, media_type = f"{code}: {text}\n".encode(), b"text/plain"
    headers = []
    wants_page = b"text/html" in dict(scope["headers"]).get(b"accept", b"")
    if status == 503 and scope.get("method") == "GET" and wants_page and not may_be_done:
        body, media_type = WAITING_PAGE, b"text/html"
        headers.append((b"refresh", str(RETRY_SECONDS).encode()))
    headers += [
        (b"content-type", media_type + b"; charset=utf-8"),
        (b"content-length", str(len(body)).encode()),
        (b"cache-control", b"no-store"),
    ]
    if status in (429, 503):
        headers.append((b"retry-after", str(RETRY_SECONDS).encode()))
    if status in (408, 413):
        headers.append((b"connection", b"close"))  # the rest of the body is not wanted
    prefix = "" if scope["type"] == "http" else "websocket."
    start: dict[str, Any] = {
        "type": f"{prefix}http.response.start",
        "status": status,
        "headers": headers,
    }
    await send(start)
    shown = b"" if scope.get("method") == "HEAD" else body
    await send({"type": f"{prefix}http.response.body", "body": shown})


async def redirect(scope: Scope, send: Send, origin: str) -> None:
    """Redirect to the same path at another origin. 307 keeps the method and body."""
    query: bytes = scope["query_string"]
    location = origin.encode() + scope["raw_path"] + (b"?" + query if query else b"")
    headers = [(b"location", location), (b"content-length", b"0"), (b"cache-control", b"no-store")]
    start: dict[str, Any] = {"type": "http.response.start", "status": 307, "headers": headers}
    await send(start)
    await send({"type": "http.response.body", "body": b""})
