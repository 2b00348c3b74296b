"""Runs a WSGI application (PEP 3333) as an ASGI application, without threads.

The usual adapters need a thread, and a tab has none. Here the request's body is read first, so that
the app never has to wait for it. The app then runs in place, and others get a turn between the
pieces of its response.
"""

from __future__ import annotations

import asyncio
import inspect
import io
import sys
import time
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, Final
from urllib.parse import unquote_to_bytes

from ftweb.app.api.debug_pages import restrict_debug_pages
from ftweb.app.api.django_hosts import allow_site_hosts
from ftweb.flyweb.exchange import App, Message, Receive, Scope, Send
from ftweb.flyweb.recorded import Response
from ftweb.limits import HTTP_WSGI_BYTES

type WsgiApp = Callable[[dict[str, Any], Callable[..., Any]], Iterable[bytes]]

ADAPTERS: Final = (
    ("a2wsgi.wsgi", "WSGIMiddleware", "app"),
    ("asgiref.wsgi", "WsgiToAsgi", "wsgi_application"),
    ("starlette.middleware.wsgi", "WSGIMiddleware", "app"),
    ("uvicorn.middleware.wsgi", "_WSGIMiddleware", "app"),
)
"""Adapters that need threads: their module, their class, and its attribute for the WSGI app."""

SLICE_SECONDS: Final = 0.005
"""A response gives way after this long. A short one thus keeps the host for a single step."""


def kind_of(app: Any) -> str | None:
    """Return ``asgi`` or ``wsgi``, judging by an app's signature. None if it could be either."""
    for follow in (True, False):  # a decorator may change the signature that it claims to keep
        if (two := _takes_arguments(app, 2, follow)) != _takes_arguments(app, 3, follow):
            return "wsgi" if two else "asgi"
    if any(map(inspect.iscoroutinefunction, (app, type(app).__call__))):
        return "asgi"
    maker = getattr(app, "__globals__", {}).get("__name__", "")
    return "wsgi" if maker.startswith("werkzeug.") else None  # @Request.application


def as_asgi(app: Any, kind: str | None = None) -> App:
    """Return the ASGI application through which a host calls a WSGI or ASGI application."""
    is_wsgi = (kind or kind_of(app)) == "wsgi"
    return restrict_debug_pages(allow_site_hosts(partial(serve, app) if is_wsgi else app))


def replace_adapters() -> None:
    """Make the :data:`ADAPTERS` that the app has imported work without threads."""
    for module, name, attribute in ADAPTERS:
        if (adapter := getattr(sys.modules.get(module), name, None)) is not None:

            async def call(
                self: Any, scope: Scope, receive: Receive, send: Send, *, inner: str = attribute
            ) -> None:
                await serve(getattr(self, inner), scope, receive, send)

            adapter.__call__ = call


async def serve(app: WsgiApp, scope: Scope, receive: Receive, send: Send) -> None:
    """Answer one request. WebSockets are refused, and there is no lifespan."""
    if scope["type"] == "websocket":
        await send({"type": "websocket.close"})
    if scope["type"] != "http":
        return
    body = io.BytesIO()
    more = True
    while more:
        message = await receive()
        if message["type"] != "http.request":
            return
        body.write(message.get("body", b""))
        more = message.get("more_body", False)
        if body.tell() > HTTP_WSGI_BYTES:
            text = f"A request's body may have {HTTP_WSGI_BYTES // 2**20} MiB."
            await Response.plain(413, text).send(send)
            return
    await _respond(app, _environ(scope, body), receive, send)


async def _respond(app: WsgiApp, environ: dict[str, Any], receive: Receive, send: Send) -> None:
    output = _Output(send)
    gone: asyncio.Future[Message] | None = None
    resumed = time.monotonic()
    pieces = app(environ, output.start_response)
    try:
        for piece in pieces:
            output.write(piece)
            await output.flush(more=True)
            if time.monotonic() - resumed > SLICE_SECONDS:
                gone = gone or asyncio.ensure_future(receive())
                await asyncio.sleep(0)
                if gone.done():
                    return
                resumed = time.monotonic()
        await output.flush(more=False)
    finally:
        if gone is not None:
            gone.cancel()
        if (close := getattr(pieces, "close", None)) is not None:
            close()


class _Output:
    """A response. Its head may be replaced until the first byte of the body."""

    def __init__(self, send: Send) -> None:
        self._send = send
        self._head: Message | None = None
        self._started = False
        self._pieces: list[bytes] = []

    def start_response(
        self, status: str, headers: list[tuple[str, str]], exc_info: Any = None
    ) -> Callable[[bytes], None]:
        if exc_info is not None and (self._started or self._pieces):
            raise exc_info[1].with_traceback(exc_info[2])
        if exc_info is None and self._head is not None:
            raise RuntimeError("The WSGI application has called start_response() twice.")
        self._head = {
            "type": "http.response.start",
            "status": int(status.partition(" ")[0]),
            "headers": [(n.lower().encode("latin-1"), v.encode("latin-1")) for n, v in headers],
        }
        return self.write

    def write(self, piece: bytes) -> None:
        if piece:
            self._pieces.append(piece)

    async def flush(self, *, more: bool) -> None:
        if more and not self._pieces:
            return
        if self._head is None:
            raise RuntimeError("The WSGI application has not called start_response().")
        if not self._started:
            self._started = True
            await self._send(self._head)
        body, self._pieces = b"".join(self._pieces), []
        await self._send({"type": "http.response.body", "body": body, "more_body": more})


def _environ(scope: Scope, body: io.BytesIO) -> dict[str, Any]:
    root = scope.get("root_path", "")
    host, port = scope.get("server") or ("localhost", 80)
    environ = {
        "REQUEST_METHOD": scope["method"],
        "SCRIPT_NAME": root.encode().decode("latin-1"),
        "PATH_INFO": _read_path_bytes(scope).removeprefix(root.encode()).decode("latin-1"),
        "QUERY_STRING": scope["query_string"].decode("latin-1"),
        "SERVER_NAME": host,
        "SERVER_PORT": str(port),
        "SERVER_PROTOCOL": f"HTTP/{scope['http_version']}",
        "wsgi.version": (1, 0),
        "wsgi.url_scheme": scope["scheme"],
        "wsgi.input": body,
        "wsgi.input_terminated": True,
        "wsgi.errors": sys.stderr,
        "wsgi.multithread": False,
        "wsgi.multiprocess": False,
        "wsgi.run_once": False,
    }
    if client := scope.get("client"):
        environ["REMOTE_ADDR"], environ["REMOTE_PORT"] = client[0], str(client[1])
    for name, value in scope["headers"]:
        if b"_" in name:
            continue  # it could pose as the header with a hyphen
        key = name.decode("latin-1").upper().replace("-", "_")
        if key not in ("CONTENT_LENGTH", "CONTENT_TYPE"):
            key = f"HTTP_{key}"
        before = f"{environ[key]}{'; ' if key == 'HTTP_COOKIE' else ','}" if key in environ else ""
        environ[key] = before + value.decode("latin-1")
    if size := body.tell():
        environ["CONTENT_LENGTH"] = str(size)  # a chunked request has none
    body.seek(0)
    return environ


def _read_path_bytes(scope: Scope) -> bytes:
    """Return the path as it was sent, since ASGI's ``path`` has lost what is not UTF-8."""
    path: str = scope["path"]
    sent = unquote_to_bytes(scope.get("raw_path") or b"")
    is_unchanged = sent.decode(errors="replace") == path  # a middleware may have rewritten it
    return sent if is_unchanged else path.encode()


def _takes_arguments(app: Any, count: int, follow: bool) -> bool:
    try:
        inspect.signature(app, follow_wrapped=follow).bind(*range(count))
    except TypeError, ValueError:
        return False
    return True
