"""Describes a *web app*: a WSGI or ASGI project that has no ``app.py`` for ftweb.

The command line says what such a file would (:mod:`ftweb.cli.web_app`). That is saved beside the
app's packages, where other processes and later commands find it, and travels in the bundle.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Final

import msgspec

from ftweb.errors import AppLoadError

WEB_APP_FILE: Final = "ftweb-web-app.json"
"""The description's name in a bundle, and in a copy of the project."""

SAVED_WEB_APP: Final = ".ftweb/web-app.json"
"""Its path in the project itself."""

MANAGE: Final = "manage.py"


class WebApp(msgspec.Struct, frozen=True, kw_only=True):
    """How to start a project. Paths are from its directory."""

    name: str
    """The server's name."""
    target: str
    """``module:app``, ``module:factory()``, or :data:`MANAGE` for a Django project."""
    databases: list[str] = []
    folders: list[str] = []
    environment: dict[str, str] = {}
    environment_options: list[str] = []
    """The words of the command line that gave ``environment``."""
    requirements: str = ""
    """The file that lists its packages; empty for the usual ones."""

    @property
    def env_file(self) -> str:
        """The file that ``--env-file`` has named; empty if there is none."""
        words = self.environment_options
        return words[1] if words[:1] == ["--env-file"] else ""

    @property
    def variables(self) -> dict[str, str]:
        """Each word that has followed ``--env``, by the name of its variable."""
        words = self.environment_options[3 if self.env_file else 1 :: 2]
        return {word.partition("=")[0]: word for word in words}

    def list_options(self) -> Iterator[tuple[str, str]]:
        """Yield each option with its argument. Of a variable that is only the name."""
        for option, values in (
            ("--database", self.databases),
            ("--folder", self.folders),
            ("--requirements", [self.requirements]),
            ("--env-file", [self.env_file]),
            ("--env", [*self.variables]),
        ):
            yield from ((option, value) for value in values if value)


def is_in_memory(address: str) -> bool:
    """Return whether the name or address of a SQLite database means one without a file."""
    return any(mark in address for mark in (":memory:", "mode=memory", "vfs=memdb"))


def read_web_app(folder: Path) -> WebApp | None:
    """Return the description of the web app in a folder; None for an app with an ``app.py``.

    Raises:
        AppLoadError: it is damaged.
    """
    for path in (folder / SAVED_WEB_APP, folder / WEB_APP_FILE):
        try:
            return msgspec.json.decode(path.read_bytes(), type=WebApp)
        except FileNotFoundError, NotADirectoryError:
            continue
        except (OSError, ValueError) as error:
            raise AppLoadError(f"{path} cannot be read: {error}. Delete it.") from None
    return None


def advise_declaring(kind: str, path: str, *, is_web_app: bool) -> str:
    """Return how to declare a ``database`` or a ``folder``, as a clause that follows "Add"."""
    if is_web_app:
        typed = f'"{path}"' if " " in path else path
        return f"this option to ftweb's command: --{kind} {typed or 'PATH'}"
    argument = f'"{path}"' if path else "PATH"
    return f"this line to app.py: server.{kind}({argument})"
