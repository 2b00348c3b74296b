"""Shows the frameworks' debug pages only to the machine that runs ftweb.

Such a page has source, settings and secrets. A development server listens only on loopback, so a
project may well have its pages switched on. ftweb listens on every network.

The host may be any tab or machine, so it goes by what the visitor's bridge has passed on
(:mod:`ftweb.bridge.base.proxy`). The frameworks are the app's packages, and are found by name.
"""

from __future__ import annotations

import logging
import sys
from collections.abc import Awaitable, Callable, MutableMapping
from contextvars import ContextVar
from functools import wraps
from importlib import import_module
from typing import Any, Final, NoReturn

type _Scope = MutableMapping[str, Any]
type _App = Callable[[_Scope, Any, Any], Awaitable[None]]

_SHOWS_PAGES: Final = ContextVar("shows_debug_pages", default=False)

_ORIGINAL: Final = "ftweb_original"


def is_from_this_machine(scope: _Scope) -> bool:
    """Return whether a request comes from a bridge's own machine, and through no proxy.

    Browsers do not speak HTTP/1.0, but nginx long did if it was told nothing but an address.
    """
    address = (scope.get("client") or [""])[0]
    return (
        address in ("127.0.0.1", "::1")
        and scope["http_version"] != "1.0"
        and all(name != b"forwarded" for name, _ in scope["headers"])
    )


def restrict_debug_pages(app: _App) -> _App:
    """Return an ASGI app whose debug pages go only to this machine. It must be fully imported."""
    for module, owner_name, name, stand_in in _STAND_INS:
        found = sys.modules.get(module)
        owner = getattr(found, owner_name, None) if owner_name else found
        if (original := getattr(owner, name, None)) and not hasattr(original, _ORIGINAL):
            setattr(owner, name, _choose_by_visitor(original, stand_in))
    if "django.core.handlers.base" in sys.modules:
        switch_off_django_debug()

    async def serve(scope: _Scope, receive: Any, send: Any) -> None:
        # Standbys read the response to a request with a key, and a host may repeat it to others.
        is_stored = any(name == b"idempotency-key" for name, _ in scope.get("headers", ()))
        _SHOWS_PAGES.set(is_from_this_machine(scope) and not is_stored)
        await app(scope, receive, send)

    return serve


def switch_off_django_debug() -> None:
    """Set Django's ``DEBUG`` to False, but keep its log, and its error pages for this machine.

    ``DEBUG`` opens more than those: toolbars, the tracebacks of API frameworks, and routes such as
    that of ``static(MEDIA_URL)``, which passes by the guards of all uploads.
    """
    settings = import_module("django.conf").settings
    if not (settings.configured and settings.DEBUG):
        return
    settings.DEBUG = False
    settings.ALLOWED_HOSTS = settings.ALLOWED_HOSTS or [".localhost", "127.0.0.1", "[::1]"]
    for engine in settings.TEMPLATES:
        if engine.get("BACKEND", "").endswith(".DjangoTemplates"):  # for the line of a mistake
            engine.setdefault("OPTIONS", {}).setdefault("debug", True)
    _override_debug("django.core.handlers.exception", _SHOWS_PAGES.get)
    _override_debug("django.utils.log", lambda: True)  # errors go to the terminal, not by mail
    if not settings.LOGGING:
        logging.getLogger("django").propagate = False  # it prints for itself then


def _override_debug(module: str, is_on: Callable[[], bool]) -> None:
    vars(import_module(module))["settings"] = _SettingsWithDebug(is_on)


class _SettingsWithDebug:
    """Django's settings for one of its modules, with a ``DEBUG`` of its own."""

    def __init__(self, is_on: Callable[[], bool]) -> None:
        self._is_on = is_on

    def __getattr__(self, name: str) -> Any:
        if name == "DEBUG":
            return self._is_on()
        return getattr(import_module("django.conf").settings, name)


def _choose_by_visitor(original: Any, stand_in: Callable[..., Any]) -> Any:
    @wraps(original)
    def call(*arguments: Any, **options: Any) -> Any:
        return (original if _SHOWS_PAGES.get() else stand_in)(*arguments, **options)

    setattr(call, _ORIGINAL, original)
    return call


def _raise(error: Exception) -> NoReturn:
    raise error


def _render_bottle_error(app: Any, error: Any) -> Any:
    error.exception = error.traceback = None
    return getattr(app.default_error_handler, _ORIGINAL)(app, error)


def _make_litestar_response(request: Any, exc: Exception) -> Any:
    return import_module("litestar.exceptions.responses").create_exception_response(request, exc)


_STAND_INS: Final[tuple[tuple[str, str, str, Callable[..., Any]], ...]] = (
    ("bottle", "Bottle", "default_error_handler", _render_bottle_error),
    ("flask_debugtoolbar", "DebugToolbarExtension", "_show_toolbar", lambda _: False),
    (
        "litestar.middleware._internal.exceptions.middleware",
        "",
        "create_debug_response",
        _make_litestar_response,
    ),
    ("quart.asgi", "", "traceback_response", _raise),
    (
        "starlette.middleware.errors",
        "ServerErrorMiddleware",
        "debug_response",
        lambda self, request, error: self.error_response(request, error),
    ),
    (
        "werkzeug.debug",
        "DebuggedApplication",
        "__call__",
        lambda self, environ, start_response: self.app(environ, start_response),
    ),
)
"""What makes a debug page: its module, class and name. Last is what runs for other visitors."""
