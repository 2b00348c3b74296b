"""Picks the files below ``pages/`` that anybody may load.

That folder may also be a Python package, such as a Django app called ``pages``. Tabs need its
source, but it is no page.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import PurePosixPath
from typing import Final

from ftweb.app.disk.schema import OUTLINE
from ftweb.app.web_app import WEB_APP_FILE
from ftweb.bridge.base.selection.references import References

PAGES: Final = "pages/"

_SOURCE_SUFFIXES: Final = frozenset({".j2", ".jinja", ".jinja2", ".py", ".pyi", ".pyx", ".sql"})
_SOURCE_FOLDERS: Final = frozenset({"fixtures", "jinja2", "locale", "migrations", "templates"})


def select_pages(contents: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return a bundle's pages, by their paths from ``pages/``. A web app has none."""
    if WEB_APP_FILE in contents:
        return {}
    names = [name for name in contents if name.startswith(PAGES) and not name.endswith(OUTLINE)]
    packages = {PurePosixPath(name).parent for name in names if name.endswith("/__init__.py")}
    has_python = any(name.endswith(".py") for name in names)
    if has_python and References(contents, contents.__getitem__).imports("pages"):
        packages.add(PurePosixPath(PAGES))  # it needs no __init__.py
    return {
        name.removeprefix(PAGES): contents[name]
        for name in names
        if not _is_package_source(PurePosixPath(name), contents[name], packages)
    }


def _is_package_source(path: PurePosixPath, content: bytes, packages: set[PurePosixPath]) -> bool:
    package = next((folder for folder in reversed(path.parents) if folder in packages), None)
    if package is None:
        return False
    return (
        path.stem == "__init__"
        # With all suffixes, for an editor's views.py.bak or views.py~.
        or any(suffix.lower().rstrip("~") in _SOURCE_SUFFIXES for suffix in path.suffixes)
        or not _SOURCE_FOLDERS.isdisjoint(path.relative_to(package).parent.parts)
        or (path.suffix == ".html" and b"{%" in content)
    )
