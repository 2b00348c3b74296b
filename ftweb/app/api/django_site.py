"""Runs a Django project from its settings, which name its database, media and static files.

Django is one of the app's packages, not ftweb's, so its modules are imported by name.
"""

from __future__ import annotations

import inspect
import logging
import runpy
import sys
from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlsplit

from ftweb.app.api.server import Server
from ftweb.app.web_app import MANAGE
from ftweb.errors import AppLoadError

_SQLITE: Final = "django.db.backends.sqlite3"

_PLAIN_STORAGE: Final = "django.contrib.staticfiles.storage.StaticFilesStorage"


def adapt_at_setup(server: Server, root: Path) -> None:
    """Have ``django.setup()`` first adapt the settings, and declare the data that they name."""
    django: Any = import_module("django")
    setup = inspect.unwrap(django.setup)

    def adapt_and_set_up(*arguments: Any, **options: Any) -> None:
        settings = _get_settings()
        settings.ALLOWED_HOSTS = ["*"]  # the bridge checks the Host header
        _declare_databases(settings, server, root)
        if settings.MEDIA_ROOT and _is_inside(settings.MEDIA_ROOT, root):
            server.folder(settings.MEDIA_ROOT)
        # Storages with hashed names need `collectstatic`, and the files are served where they are.
        if hasattr(settings, "STORAGES"):
            settings.STORAGES["staticfiles"] = {"BACKEND": _PLAIN_STORAGE}
        if hasattr(settings._wrapped, "STATICFILES_STORAGE"):
            settings._wrapped.STATICFILES_STORAGE = _PLAIN_STORAGE
        setup(*arguments, **options)
        if settings.DEBUG and not settings.LOGGING:
            logging.getLogger("django").propagate = False  # it prints for itself then

    vars(adapt_and_set_up)["__wrapped__"] = setup
    django.setup = adapt_and_set_up


def _get_settings() -> Any:
    return import_module("django.conf").settings


def _is_inside(path: Any, root: Path) -> bool:
    return root in (root / path).resolve().parents


def _declare_databases(settings: Any, server: Server, root: Path) -> None:
    given = list(server.databases)
    for alias, database in settings.DATABASES.items():
        engine, name = database.get("ENGINE") or "dummy", str(database.get("NAME") or "")
        if engine.endswith("dummy") or "memory" in name:
            continue
        if "sqlite" in engine and _is_inside(name, root):
            server.database(name)
        elif alias == "default" and given:
            for key in ("HOST", "OPTIONS", "PASSWORD", "PORT", "USER"):
                database.pop(key, None)
            database.update(ENGINE=_SQLITE, NAME=str(root / given[0]))
        else:
            what = f"outside the project, at {name}" if "sqlite" in engine else engine
            raise AppLoadError(
                f"The database {alias!r} is {what}. Tabs can keep only a SQLite file inside the "
                "project. To use one for the default database, add: --database db.sqlite3"
            )


def load_by_manage_py() -> Any:
    """Run ``manage.py`` up to where it would carry out a command, and return the WSGI app."""
    management: Any = import_module("django.core.management")
    execute, arguments = management.execute_from_command_line, sys.argv
    management.execute_from_command_line, sys.argv = lambda *_, **__: None, [MANAGE, "check"]
    try:
        runpy.run_path(str(Path(MANAGE).absolute()), run_name="__main__")
    finally:
        management.execute_from_command_line, sys.argv = execute, arguments
    import_module("django").setup()
    if (dotted := _get_settings().WSGI_APPLICATION) is None:
        return import_module("django.core.wsgi").get_wsgi_application()
    return import_module("django.utils.module_loading").import_string(dotted)


def is_set_up() -> bool:
    """Return whether the app has started Django."""
    return "django.apps" in sys.modules and bool(sys.modules["django.apps"].apps.ready)


def finish(app: Any, *, migrates: bool) -> Any:
    """Run the migrations if asked to, and return the app with its static files and media."""
    if migrates:
        call_command = import_module("django.core.management").call_command
        for alias, database in _get_settings().DATABASES.items():
            if "sqlite" in database.get("ENGINE", ""):
                call_command("migrate", database=alias, interactive=False, verbosity=0)
    if len(inspect.signature(app).parameters) != 2:  # ASGI
        return app

    def serve(environ: dict[str, Any], start_response: Callable[..., Any]) -> Any:
        path = environ["PATH_INFO"].encode("latin-1").decode(errors="replace")
        file = _find_file(path) if environ["REQUEST_METHOD"] in ("GET", "HEAD") else None
        if file is None:
            return app(environ, start_response)
        request = import_module("django.core.handlers.wsgi").WSGIRequest(environ)
        response = import_module("django.views.static").serve(request, file.name, file.parent)
        start_response(f"{response.status_code} {response.reason_phrase}", list(response.items()))
        return response

    return serve


def _find_file(path: str) -> Path | None:
    """Return the file that a web server in front of Django would answer a path with."""
    settings = _get_settings()
    found = []
    try:
        if name := _find_name_below(settings.STATIC_URL, path):
            found.append(import_module("django.contrib.staticfiles.finders").find(name))
            found.append(_join_safely(settings.STATIC_ROOT, name))
        # The project may have a view there, which decides who may see an upload.
        name = _find_name_below(settings.MEDIA_URL, path)
        if name and not import_module("django.urls").is_valid_path(path):
            found.append(_join_safely(settings.MEDIA_ROOT, name))
        return next((Path(one) for one in found if one and Path(one).is_file()), None)
    except (OSError, ValueError, import_module("django.core.exceptions").SuspiciousOperation):
        return None


def _find_name_below(url: str | None, path: str) -> str:
    prefix = urlsplit(url or "").path
    return path.removeprefix(prefix) if prefix.strip("/") and path.startswith(prefix) else ""


def _join_safely(folder: Any, name: str) -> str:
    """Return a path that stays inside a folder. Empty if there is none, or it holds the code."""
    if not folder or Path(MANAGE).resolve().is_relative_to(Path(folder).resolve()):
        return ""
    return str(import_module("django.utils._os").safe_join(folder, name))
