"""Looks at a web app that has just been imported, in the process of :mod:`.check`.

What the import has really done says more than the source: which files it has loaded, which
databases it has opened, and what Django's settings are.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator
from importlib import import_module
from pathlib import Path
from typing import Any

from ftweb.app import Server
from ftweb.app.api import django_site
from ftweb.app.api.folder import working_in
from ftweb.app.api.loader import explain_error
from ftweb.app.disk.path_list import PART_OF_APP, is_listed
from ftweb.app.disk.workspace import IMPORTING, locate
from ftweb.app.web_app import advise_declaring
from ftweb.errors import AppLoadError

_NEEDS_HTTPS = ("SECURE_SSL_REDIRECT", "SESSION_COOKIE_SECURE", "CSRF_COOKIE_SECURE")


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
                    f"{advice} (or list it in {PART_OF_APP}, if the app only reads it)"
                )


def inspect_django(server: Server, app_dir: Path) -> list[str]:
    """Import a Django project's views, as its first request would. Return notes on its settings.

    Raises:
        AppLoadError: they cannot be imported.
    """
    if not django_site.is_set_up():
        return []
    assert server.directory is not None
    root, errors = server.directory, []
    IMPORTING.set(server.workspace)
    assert server.workspace is not None
    server.workspace.importing = True
    try:
        with working_in(root):
            import_module("django.urls").get_resolver().url_patterns  # noqa: B018
            errors = [
                one for one in import_module("django.core.checks").run_checks() if one.level >= 40
            ]
    except import_module("django.db").Error:
        pass  # a query at import, for which only the host has the tables
    except Exception as error:
        text = explain_error(error, root, root).replace(str(root), str(app_dir))
        raise AppLoadError(text) from error
    return list(_describe_django(errors))


def _describe_django(errors: Iterable[Any]) -> Iterator[str]:
    yield from dict.fromkeys(f"Django says: {error.msg}" for error in errors)
    settings = import_module("django.conf").settings
    if secure := [name for name in _NEEDS_HTTPS if getattr(settings, name, False)]:
        yield (
            f"With {' and '.join(secure)} nobody can log in over plain HTTP. Switch that off, or "
            "give ftweb run --certfile."
        )
    if settings.EMAIL_BACKEND.endswith("smtp.EmailBackend") and settings.EMAIL_HOST != "localhost":
        yield "Tabs cannot send mail. Django's console backend would show it in this terminal."
