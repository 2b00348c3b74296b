"""Which modules an app cannot import in a tab, though this machine may have them."""

from __future__ import annotations

import sys
from collections.abc import Callable
from functools import cache
from importlib.machinery import PathFinder
from pathlib import Path

from ftweb.app.api.loader import packages_of
from ftweb.bridge.pages.assets import find_runtime
from ftweb.errors import AppLoadError


def make_missing_module_test(folder: Path) -> Callable[[str], bool]:
    """Return a test of whether tabs surely lack a module for the app in this directory."""
    packages = packages_of(folder)
    places = [str(place) for place in (folder, packages) if place]
    unfetched = is_unfetched(folder)  # then nobody knows which modules the packages bring
    modules = _tab_modules("more_modules.txt" if packages or unfetched else "modules.txt")

    def lacks(name: str) -> bool:
        top = name.partition(".")[0]
        if not modules or name in modules or PathFinder.find_spec(top, places):
            return False
        # Whether a part of Starlette works depends on what that imports in turn.
        return top in sys.stdlib_module_names or not (unfetched or top == "starlette")

    return lacks


def is_unfetched(folder: Path) -> bool:
    """Whether the app lists packages that ``ftweb check`` has yet to fetch."""
    return packages_of(folder) is None and (folder / "requirements.txt").is_file()


@cache
def _tab_modules(listed_in: str) -> frozenset[str]:
    """Empty if the browser runtime has not been built."""
    try:
        return frozenset((find_runtime() / "pyodide" / listed_in).read_text("ascii").split())
    except AppLoadError, OSError:
        return frozenset()
