"""Picks the files below ``pages/`` that anybody may load.

That folder may also be a Python package, such as a Django app called ``pages``. Tabs need its
source, but it is no page. Python is served only if the app's list has its name.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import PurePosixPath
from typing import Final

from ftweb.app.disk.path_list import PART_OF_APP, STAND_IN, is_named, parse_paths
from ftweb.app.disk.schema import OUTLINE
from ftweb.app.web_app import WEB_APP_FILE

PAGES: Final = "pages/"

_SOURCE_SUFFIXES: Final = frozenset({".j2", ".jinja", ".jinja2", ".py", ".pyi", ".pyx", ".sql"})
_SOURCE_FOLDERS: Final = frozenset({"fixtures", "jinja2", "locale", "migrations", "templates"})


def select_pages(contents: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return a bundle's pages, by their paths from ``pages/``. A web app has none."""
    if WEB_APP_FILE in contents:
        return {}
    listed = parse_paths(contents.get(PART_OF_APP, b""))
    names = [one for one in contents if one.startswith(PAGES)]
    names = [one for one in names if not one.endswith((OUTLINE, STAND_IN))]
    modules = (one for one in names if one.endswith(".py") and not is_named(one, listed))
    packages = {PurePosixPath(one).parent for one in modules}
    return {
        name.removeprefix(PAGES): contents[name]
        for name in names
        if is_named(name, listed)
        or not _is_package_source(PurePosixPath(name), contents[name], packages)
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
