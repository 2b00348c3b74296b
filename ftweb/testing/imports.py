"""Which modules an app cannot import in a tab, though this machine may have them."""

from __future__ import annotations

import sys
from collections.abc import Callable
from functools import cache
from importlib.machinery import PathFinder
from pathlib import Path

from ftweb.app.loader import packages_of
from ftweb.bridge.pages.assets import find_runtime
from ftweb.errors import AppLoadError


def lacking(folder: Path) -> Callable[[str], bool]:
    """Return a test of whether tabs surely lack a module for the app in this directory."""
    modules, packages = _tab_modules(), packages_of(folder)
    places = [str(place) for place in (folder, packages) if place]
    # Until `ftweb check` has fetched the packages, nobody knows which modules they bring.
    unfetched = packages is None and (folder / "requirements.txt").is_file()

    def lacks(name: str) -> bool:
        top = name.partition(".")[0]
        if not modules or name in modules or PathFinder.find_spec(top, places):
            return False
        if top in sys.stdlib_module_names:
            return True
        # Whether a part of Starlette works depends on the app's packages.
        return not (unfetched or (packages and top == "starlette"))

    return lacks


@cache
def _tab_modules() -> frozenset[str]:
    """Empty if the browser runtime has not been built."""
    try:
        return frozenset((find_runtime() / "pyodide" / "modules.txt").read_text("ascii").split())
    except (AppLoadError, OSError):
        return frozenset()
