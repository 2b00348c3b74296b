"""Lets an app import only what tabs have.

This machine's Python checks the app, and has more to import: other packages, and the whole standard
library. An import that works here but in no tab would leave the class without a host.

- ``import`` statements in the app's own files, in its packages and in those of the runtime are
  checked. A package may cope without a module, as it does in a tab.
- Any module of a package may be imported, if tabs have what that module imports in turn.
- Pyodide itself has listed the modules at build time (``scripts/list_modules.py``).
- A module that tabs lack is looked up in the app's packages and its directory before this
  machine's own copy.
- Threads cannot be started, as in a tab, and what a tab does without one is done so here too.
"""

from __future__ import annotations

import ast
import builtins
import sys
import threading
from collections.abc import Mapping, Sequence
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from typing import Any, Final

from ftweb.app.api import threadless
from ftweb.app.api.loader import is_own, use_packages
from ftweb.app.disk.workspace import IMPORTING, locate

RUNTIME_PACKAGES: Final = frozenset({"starlette"})
"""Packages of the runtime with modules that need a package of the app, such as Jinja2."""


def guard(folder: Path, runtime: Path) -> None:
    """Restrict this process's imports to those of a tab. This cannot be undone.

    Args:
        folder: the app's absolute path.
        runtime: the directory of the browser runtime.
    """
    packages = use_packages(folder)
    modules, more = (
        (runtime / "pyodide" / name).read_text("ascii").split()
        for name in ("modules.txt", "more_modules.txt")
    )
    tabs = _TabModules(
        [str(place) for place in (packages, folder) if place], more if packages else modules
    )
    original = builtins.__import__

    def checked_import(
        name: str,
        globals: Mapping[str, object] | None = None,  # noqa: A002 - their real names
        locals: Mapping[str, object] | None = None,  # noqa: A002
        fromlist: Sequence[str] | None = (),
        level: int = 0,
    ) -> Any:
        file = (globals or {}).get("__file__")
        if level or not isinstance(file, str):
            return original(name, globals, locals, fromlist or (), level)
        if not (is_own(Path(file), folder) or locate(file)):
            package = str((globals or {}).get("__name__")).partition(".")[0]
            in_tabs = package in RUNTIME_PACKAGES or packages in Path(file).parents
            if in_tabs and tabs.is_missing(name):
                raise _make_import_error([name], by=file)
            return original(name, globals, locals, fromlist or (), level)
        if tabs.is_missing(name):
            raise _make_import_error(sorted({name, *filter(tabs.is_missing, _imports(Path(file)))}))
        module = original(name, globals, locals, fromlist or (), level)
        for item in fromlist or ():
            submodule = f"{name}.{item}"
            if submodule in sys.modules and tabs.is_missing(submodule):
                raise _make_import_error([submodule])
        return module

    builtins.__import__ = checked_import
    sys.meta_path.insert(0, tabs)
    for name in list(sys.modules):
        if tabs.find_spec(name.partition(".")[0]):
            del sys.modules[name]  # drop this machine's copy, since the app brings its own
    threadless.run_pools_in_place()
    if packages:
        threadless.log_in_place()
    setattr(threading.Thread, "start", _no_threads)  # noqa: B010 - mypy forbids assigning it


class _TabModules:
    """What an app can import in a tab. Finds the app's own modules, which come last there."""

    def __init__(self, places: Sequence[str], modules: Sequence[str]) -> None:
        self._places = places
        self._modules = frozenset(modules)

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: object = None
    ) -> ModuleSpec | None:
        """The ``sys.meta_path`` finder protocol."""
        if path is not None or name in self._modules:
            return None
        if (copy := IMPORTING.get()) is not None:  # an app with a database is imported from one
            self._places = [*self._places[:-1], str(copy.root)]
        return PathFinder.find_spec(name, self._places)

    def is_missing(self, name: str) -> bool:
        """Whether neither the runtime nor the app provides this module."""
        package = name.partition(".")[0]
        if name in self._modules or package in RUNTIME_PACKAGES:
            return False
        if package in sys.stdlib_module_names:
            return not self.find_spec(package)
        return not PathFinder.find_spec(package, self._places)


def _imports(file: Path) -> set[str]:
    """The modules that a file imports unconditionally."""
    names: set[str] = set()
    for statement in ast.parse(file.read_bytes()).body:
        if isinstance(statement, ast.Import):
            names.update(alias.name for alias in statement.names)
        elif isinstance(statement, ast.ImportFrom) and statement.module and not statement.level:
            names.add(statement.module)
    return names


def _make_import_error(names: Sequence[str], *, by: str = "") -> ModuleNotFoundError:
    what = ", ".join(map(repr, names))
    if by:
        standard = names[0].partition(".")[0] in sys.stdlib_module_names
        remedy = "" if standard else ". Name its package in requirements.txt"
        return ModuleNotFoundError(
            f"Tabs have no module {what}, which {by} needs{remedy}", name=names[0]
        )
    return ModuleNotFoundError(
        f"Tabs have no module {what}. An app can import its own files, Starlette, what its "
        "requirements.txt names, and what the standard library has without processes and sockets",
        name=names[0],
    )


def _no_threads(thread: threading.Thread) -> None:
    raise RuntimeError("Tabs cannot start threads. Let the handler do it, or an async function")
