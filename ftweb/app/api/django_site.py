"""Runs a Django project from its settings, which name its database, media and static files.

Django is one of the app's packages, not ftweb's, so its modules are imported by name.
"""

from __future__ import annotations

import inspect
import runpy
import sys
from importlib import import_module
from pathlib import Path
from typing import Any, Final

from ftweb.app.api import django_files
from ftweb.app.api.debug_pages import switch_off_django_debug
from ftweb.app.api.server import Server
from ftweb.app.disk.paths import find_database_file
from ftweb.app.disk.workspace import IMPORTING
from ftweb.app.disk.writes import has_content
from ftweb.app.web_app import MANAGE, is_in_memory
from ftweb.errors import AppLoadError

_SQLITE: Final = "django.db.backends.sqlite3"

_PLAIN_STORAGE: Final = "django.contrib.staticfiles.storage.StaticFilesStorage"


def adapt_at_setup(server: Server, root: Path) -> None:
    """Have ``django.setup()`` first adapt the settings, and declare the data that they name."""
    django: Any = import_module("django")
    setup = inspect.unwrap(django.setup)

    def adapt_and_set_up(*arguments: Any, **options: Any) -> None:
        settings = _get_settings()
        switch_off_django_debug()
        _declare_databases(settings, server, root)
        if settings.MEDIA_ROOT and _is_inside(settings.MEDIA_ROOT, root):
            server.folder(settings.MEDIA_ROOT)
        elif settings.MEDIA_ROOT and (workspace := IMPORTING.get()) is not None:
            _refuse_full_path("MEDIA_ROOT", settings.MEDIA_ROOT)
            workspace.refuse_writes_to(settings.MEDIA_ROOT)
        # Storages with hashed names need `collectstatic`, and the files are served where they are.
        if hasattr(settings, "STORAGES"):
            settings.STORAGES["staticfiles"] = {"BACKEND": _PLAIN_STORAGE}
        if hasattr(settings._wrapped, "STATICFILES_STORAGE"):
            settings._wrapped.STATICFILES_STORAGE = _PLAIN_STORAGE
        django_files.add_middleware(settings)
        setup(*arguments, **options)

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
        if engine.endswith("dummy") or is_in_memory(name):
            continue
        name = find_database_file(name) or name
        if "sqlite" in engine and _is_inside(name, root):
            server.database(name)
            continue
        if "sqlite" in engine:
            _refuse_full_path(f"The database {alias!r}", name)
            if alias == "default":
                _refuse_leaving_rows(name, given[0] if given else None)
        if alias == "default" and given:
            for key in ("HOST", "OPTIONS", "PASSWORD", "PORT", "USER"):
                database.pop(key, None)
            database.update(ENGINE=_SQLITE, NAME=str(root / given[0]))
        else:
            what = f"outside the project, at {name}" if "sqlite" in engine else engine
            raise AppLoadError(
                f"The database {alias!r} is {what}. ftweb keeps only a SQLite file inside the "
                "project. To use one for the default database, add: --database db.sqlite3"
            )


def _find_origin() -> Path | None:
    """Return the project's own folder, if the app is being imported from a copy on its machine."""
    return workspace.origin if (workspace := IMPORTING.get()) is not None else None


def _refuse_full_path(what: str, path: Any) -> None:
    """Raise AppLoadError if a path outside the app's copy leads into the project itself."""
    if (origin := _find_origin()) and (real := Path(path).resolve()).is_relative_to(origin):
        raise AppLoadError(
            f"{what} has the full path {path}, but the app runs in a copy of its project. Write "
            f"it as {real.relative_to(origin).as_posix()}, or from BASE_DIR."
        )


def _refuse_leaving_rows(outside: str, given: str | None) -> None:
    """Raise AppLoadError if an outside database has content, until ``--database`` names a copy."""
    origin, inside = _find_origin(), given or "db.sqlite3"
    if origin and has_content(Path(outside)) and not (given and (origin / given).exists()):
        raise AppLoadError(
            f"The database {outside} is outside the project, where ftweb cannot keep it. Copy it "
            f"to {inside} in the project, in place of any file there, and give: --database {inside}"
            "\nIf the site needs none of its rows, make an empty file there instead."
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


def finish(*, migrates: bool) -> None:
    """Check the settings that are ftweb's own, and run the migrations if asked to."""
    django_files.check_public_folders()
    if migrates:
        call_command = import_module("django.core.management").call_command
        for alias, database in _get_settings().DATABASES.items():
            if "sqlite" in database.get("ENGINE", ""):
                call_command("migrate", database=alias, interactive=False, verbosity=0)
