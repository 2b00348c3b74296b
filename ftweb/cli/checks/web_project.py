"""Looks at a web application that has just been imported, in the process of :mod:`.check`.

What the import has really done says more than the source: which files it has loaded, which
databases it has opened, and what Django's settings are.
"""

from __future__ import annotations

import sys
import warnings
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import Any

from ftweb.app import Server
from ftweb.app.api import django_files, django_site
from ftweb.app.api.folder import working_in
from ftweb.app.api.loader import explain_error
from ftweb.app.disk.path_list import PART_OF_APP, is_listed
from ftweb.app.disk.paths import find_database_file
from ftweb.app.disk.workspace import IMPORTING, locate
from ftweb.app.web_app import advise_declaring
from ftweb.cli.checks.notes import collect_notes
from ftweb.errors import AppLoadError

_NEEDS_HTTPS = ("SECURE_SSL_REDIRECT", "SESSION_COOKIE_SECURE", "CSRF_COOKIE_SECURE")

_SMTP = "smtp.EmailBackend"

DJANGO_SAYS = "Django says: "
"""Begins the note on an error of Django's system check."""


class ImportRecord:
    """Notes what an import does inside the app's directory, from now on.

    Attributes:
        modules: the paths of the app's own files that have run.
    """

    def __init__(self) -> None:
        self.modules: dict[str, None] = {}
        self._databases: dict[str, None] = {}
        sys.addaudithook(self._note)

    def _note(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event == "exec" and (found := locate(getattr(arguments[0], "co_filename", None))):
            self.modules[found[1]] = None
        elif event == "sqlite3.connect" and (found := locate(find_database_file(arguments[0]))):
            self._databases[found[1]] = None

    def check_databases(self, server: Server) -> None:
        """Raise AppLoadError if the app has opened a database whose rows would be lost."""
        assert server.workspace is not None
        workspace = server.workspace
        for name in self._databases:
            if not (workspace.is_declared(name) or is_listed(name, workspace.listed_paths)):
                advice = advise_declaring("database", name, is_web_app=True)
                raise AppLoadError(
                    f"The app opens the database {name}, which the next host would not have. Add "
                    f"{advice} (or list it in {PART_OF_APP}, if the app only reads it: every host "
                    "then gets its rows)"
                )


def import_django_views(server: Server, app_dir: Path) -> None:
    """Import a Django project's views and template tags, as its first request would.

    Raises:
        AppLoadError: they cannot be imported.
    """
    if not django_site.is_set_up():
        return
    assert server.directory is not None
    root = server.directory
    IMPORTING.set(server.workspace)
    assert server.workspace is not None
    server.workspace.importing = True
    try:
        with working_in(root):
            import_module("django.urls").get_resolver().url_patterns  # noqa: B018
            import_module("django.template").engines.all()
    except import_module("django.db").Error:
        pass  # a query at import, for which only the host has the tables
    except Exception as error:
        text = explain_error(error, root, root).replace(str(root), str(app_dir))
        raise AppLoadError(text) from error


def describe_settings(server: Server, *, is_web_app: bool, needs_modules: bool) -> list[str]:
    """Return notes on the settings of the application that a server has mounted.

    Raises:
        AppLoadError: with ``needs_modules``, if Django's system check has an error for want of a
            module. Its cause is the failed import.
    """
    if not (is_web_app and django_site.is_set_up()):
        return []
    missed: list[tuple[Any, ModuleNotFoundError]] = []
    checks = partial(_run_django_checks, missed)
    finders = (checks, _describe_https, _describe_mail, _describe_uploads)
    with working_in(server.directory), warnings.catch_warnings(action="ignore"):
        notes = [note for find in finders for note in collect_notes(find)]
    if missed and needs_modules:
        error, cause = missed[0]
        raise AppLoadError(
            f"{error.obj or 'The project'}: {error.msg} ({error.id}). {cause}."
        ) from cause
    return notes


def _get_django_settings() -> Any:
    return import_module("django.conf").settings


def _run_django_checks(missed: list[tuple[Any, ModuleNotFoundError]]) -> Iterator[str]:
    """Yield the errors. Add to ``missed`` each that a check made because an import had failed."""
    checks: Any = import_module("django.core.checks")
    initialise, causes = checks.CheckMessage.__init__, {}

    def note_cause(message: Any, *arguments: Any, **options: Any) -> None:
        initialise(message, *arguments, **options)
        causes[id(message)] = sys.exception()

    checks.CheckMessage.__init__ = note_cause
    with suppress(import_module("django.db").Error):  # only the host has the tables
        errors = [one for one in checks.run_checks() if one.is_serious() and not one.is_silenced()]
        for error in errors:
            if isinstance(cause := causes.get(id(error)), ModuleNotFoundError):
                missed.append((error, cause))
        yield from dict.fromkeys(f"{DJANGO_SAYS}{one.msg}" for one in errors)


def _describe_https() -> Iterator[str]:
    if secure := [name for name in _NEEDS_HTTPS if getattr(_get_django_settings(), name, False)]:
        yield (
            f"With {' and '.join(secure)} nobody can log in over plain HTTP. Switch that off, or "
            "give ftweb run --certfile."
        )


def _describe_uploads() -> Iterator[str]:
    folder = _get_django_settings().MEDIA_ROOT
    if folder and not Path(folder).resolve().is_relative_to(Path.cwd().resolve()):
        yield (
            "MEDIA_ROOT is outside the project, so every upload will fail: the next host and a "
            'backup would lack it. Set it to a folder inside, such as BASE_DIR / "media".'
        )
    if note := django_files.describe_unserved_uploads():
        yield note


def _describe_mail() -> Iterator[str]:
    settings = _get_django_settings()
    if (mailers := getattr(settings, "MAILERS", None)) is None:  # before 6.1 there are none
        routes = [(settings.EMAIL_BACKEND, settings.EMAIL_HOST)]
    else:
        routes = [
            (one.get("BACKEND", _SMTP), one.get("OPTIONS", {}).get("host", "localhost"))
            for one in mailers.values()
        ]
    if any(backend.endswith(_SMTP) and host != "localhost" for backend, host in routes):
        yield "Tabs cannot send mail. Django's console backend would show it in this terminal."
