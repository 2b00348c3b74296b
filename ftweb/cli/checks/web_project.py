"""Looks at a web application that has just been imported, in the process of :mod:`.check`.

What the import has really done says more than the source: which files it has loaded, which
databases it has opened, and what Django's settings are.
"""

from __future__ import annotations

import sys
import warnings
from collections.abc import Callable, Iterable, Iterator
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
from ftweb.app.disk.workspace import IMPORTING, locate
from ftweb.app.web_app import advise_declaring
from ftweb.cli.checks.notes import collect_notes
from ftweb.errors import AppLoadError
from ftweb.flyweb.wsgi import kind_of

_NEEDS_HTTPS = ("SECURE_SSL_REDIRECT", "SESSION_COOKIE_SECURE", "CSRF_COOKIE_SECURE")

_SMTP = "smtp.EmailBackend"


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
        elif event == "sqlite3.connect" and ":memory:" not in str(arguments[0]):
            path = str(arguments[0]).removeprefix("file:").partition("?")[0]
            if found := locate(path):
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
                    f"{advice} (or list it in {PART_OF_APP}, if the app only reads it: whoever has "
                    "the join code can then read its rows)"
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


def describe_settings(server: Server, *, is_web_app: bool) -> list[str]:
    """Return notes on the settings of the application that a server has mounted."""
    finders: list[Callable[[], Iterable[str]]] = [partial(_describe_debug_pages, server.web)]
    if is_web_app and django_site.is_set_up():
        finders += (_run_django_checks, _describe_https, _describe_mail, _describe_uploads)
    with working_in(server.directory), warnings.catch_warnings(action="ignore"):
        return [note for find in finders for note in collect_notes(find)]


def _get_django_settings() -> Any:
    return import_module("django.conf").settings


def _describe_debug_pages(app: Any) -> Iterator[str]:
    if django_site.is_set_up() and _get_django_settings().DEBUG:
        yield (
            "Django's DEBUG is on, so any visitor who causes an error sees your source, your "
            "settings and the values of --env and --env-file. Set DEBUG = False before others "
            "can reach the site."
        )
    # Flask shows no such page without its own development server.
    elif getattr(app, "debug", None) is True and kind_of(app) != "wsgi":
        yield (
            "The app has debug=True, so any visitor who causes an error sees its source. Switch "
            "that off before others can reach the site."
        )


def _run_django_checks() -> Iterator[str]:
    with suppress(import_module("django.db").Error):  # only the host has the tables
        found = import_module("django.core.checks").run_checks()
        yield from dict.fromkeys(f"Django says: {one.msg}" for one in found if one.is_serious())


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
            "MEDIA_ROOT is outside the project, so uploads are not kept: the next host and a "
            "backup will lack them. Set it to a folder inside the project."
        )
    if address := django_files.find_public_uploads():
        yield (
            f"Anybody can fetch the uploads at {address}, unless the project guards that very "
            "address. A view elsewhere, such as at download/<id>, does not protect them. To serve "
            'none, set MEDIA_URL = "" and keep MEDIA_ROOT out of static folders.'
        )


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
