"""Lets an app import only what tabs have.

This machine's Python checks the app, and has more to import: other packages, and the whole standard
library. An import that works here but in no tab would leave the class without a host.

- ``import`` statements in the app's own files, in its packages and in those of the runtime are
  checked. A package may cope without a module, as it does in a tab.
- Any module of a package may be imported, if tabs have what that module imports in turn.
- Pyodide itself has listed the modules at build time (``scripts/list_modules.py``).
- A module that tabs lack is looked up in the app's packages and its directory before this
  machine's own copy. The app's version of a package replaces the runtime's too, as in a tab.
"""

from __future__ import annotations

import ast
import builtins
import importlib
import importlib.util
import sys
import typing
from collections.abc import Callable, Mapping, Sequence
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from typing import Any, Final

from ftweb.app.api import threadless
from ftweb.app.api.loader import explain_error, is_own, packages_of, use_packages
from ftweb.app.disk.workspace import IMPORTING, locate
from ftweb.app.web_app import read_web_app
from ftweb.bridge.base.virtual_environment import VirtualEnvironment
from ftweb.errors import AppLoadError

RUNTIME_PACKAGES: Final = frozenset({"starlette"})
"""Packages of the runtime with modules that need a package of the app, such as Jinja2."""


_REPLACEABLE: Final = frozenset({"anyio", "idna", "starlette", "typing_extensions"})
"""Packages of the runtime that a tab loads only if the app does not bring them."""

_REMOVED: Final = frozenset(
    {
        *("aifc", "asynchat", "asyncore", "audioop", "binhex", "cgi", "cgitb", "chunk", "crypt"),
        *("distutils", "imghdr", "imp", "lib2to3", "mailcap", "msilib", "nis", "nntplib"),
        *("ossaudiodev", "pipes", "smtpd", "sndhdr", "spwd", "sunau", "telnetlib", "uu", "xdrlib"),
    }
)
"""Modules that have left the standard library since Python 3.11."""


def guard(folder: Path, runtime: Path, faked: Sequence[str] = ()) -> None:
    """Restrict this process's imports to those of a tab. This cannot be undone.

    Args:
        folder: the app's absolute path.
        runtime: the directory of the browser runtime.
        faked: missing modules that get a stand-in, so that the import finds the next obstacle.
    """
    packages = use_packages(folder)
    modules, more = (
        (runtime / "pyodide" / name).read_text("ascii").split()
        for name in ("modules.txt", "more_modules.txt")
    )
    tabs = _TabModules(
        [str(place) for place in (packages, folder) if place], more if packages else modules
    )
    if faked:
        tabs.fake_modules(faked)
    original = builtins.__import__
    is_web_app = read_web_app(folder) is not None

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
            names = sorted({name, *filter(tabs.is_missing, _imports(Path(file)))})
            raise _make_import_error(names, is_web_app=is_web_app)
        module = original(name, globals, locals, fromlist or (), level)
        for item in fromlist or ():
            submodule = f"{name}.{item}"
            if submodule in sys.modules and tabs.is_missing(submodule):
                raise _make_import_error([submodule])
        return module

    builtins.__import__ = checked_import
    _hide_modules_asked_by_name(tabs, folder, packages)
    sys.meta_path.insert(0, tabs)
    for name in list(sys.modules):
        top = name.partition(".")[0]
        if tabs.find_spec(top) or (top in _REPLACEABLE and _has_package(packages, top)):
            del sys.modules[name]  # drop this machine's copy, since the app brings its own
    # Before 4.14, typing_extensions needs this name, which the tabs' Python still has. Only in a
    # native host's environment does this machine run the app's version too, and must then fail.
    if not VirtualEnvironment(Path(sys.prefix)).read_pins():
        vars(typing).setdefault("no_type_check_decorator", lambda decorator: decorator)


def import_as_at_boot(folder: Path) -> None:
    """Import those of an app's packages that a tab imports unasked, before the app.

    Raises:
        AppLoadError: one cannot be imported, so no tab could start.
    """
    if _has_package(packages_of(folder), "anyio"):
        try:
            threadless.run_anyio_in_place()
        except Exception as error:
            raise AppLoadError(explain_error(error, folder, folder)) from error


def _has_package(packages: Path | None, name: str) -> bool:
    return packages is not None and PathFinder.find_spec(name, [str(packages)]) is not None


def _hide_modules_asked_by_name(tabs: _TabModules, folder: Path, packages: Path | None) -> None:
    """Keep this machine's other packages from an app that looks for optional ones."""
    find_spec, import_module = importlib.util.find_spec, importlib.import_module

    def is_hidden(name: str) -> bool:
        caller = sys._getframe(2).f_globals
        file = Path(caller.get("__file__") or "")
        is_apps = is_own(file, folder) or locate(file) or packages in file.parents
        is_mounting = caller.get("__name__") == "ftweb.app.api.mounting"
        is_absolute = not name.startswith(".")
        return bool(is_apps or is_mounting) and is_absolute and tabs.is_missing(name)

    def find_in_tabs(name: str, package: str | None = None) -> ModuleSpec | None:
        return None if is_hidden(name) else find_spec(name, package)

    def import_in_tabs(name: str, package: str | None = None) -> Any:
        if is_hidden(name):
            raise _make_import_error([name.partition(".")[0]], is_web_app=True)
        return import_module(name, package)

    importlib.util.find_spec, importlib.import_module = find_in_tabs, import_in_tabs


class _TabModules:
    """What an app can import in a tab. Finds the app's own modules, which come last there."""

    def __init__(self, places: Sequence[str], modules: Sequence[str]) -> None:
        self._packages, self._places = list(places[:-1]), list(places)
        self._modules = frozenset(modules)
        self._faked: tuple[str, ...] = ()
        self._make_fake: Callable[[], Any] = object

    def fake_modules(self, names: Sequence[str]) -> None:
        """From now on, have a stand-in for each of these modules and all that is in them."""
        from unittest import mock  # late: it is slow to import

        self._faked = tuple(f"{name}." for name in names)
        self._make_fake = lambda: mock.MagicMock(__path__=[], __spec__=None, __file__=None)

    def create_module(self, spec: ModuleSpec) -> Any:
        """The loader protocol, for stand-ins."""
        return self._make_fake()

    def exec_module(self, module: object) -> None:
        pass

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: object = None
    ) -> ModuleSpec | None:
        """The ``sys.meta_path`` finder protocol."""
        if any(
            f"{name}.".startswith(one) or one.startswith(f"{name}.") for one in self._faked
        ) and (self._is_lacking(name)):
            loader: Any = self
            return ModuleSpec(name, loader, is_package=True)
        if path is not None or name in self._modules:
            return None
        return PathFinder.find_spec(name, self._list_places())

    def _list_places(self) -> list[str]:
        if (copy := IMPORTING.get()) is not None:  # an app with a database is imported from one
            added = [path for path in sys.path if copy.root in Path(path).parents]
            self._places = [*self._packages, str(copy.root), *added]
        return self._places

    def is_missing(self, name: str) -> bool:
        """Whether neither the runtime, nor the app, nor a stand-in provides this module."""
        return self._is_lacking(name) and not f"{name}.".startswith(self._faked)

    def _is_lacking(self, name: str) -> bool:
        package = name.partition(".")[0]
        if name in self._modules or package in RUNTIME_PACKAGES:
            return False
        if package in self._modules and package in sys.stdlib_module_names:
            return True
        return not PathFinder.find_spec(package, self._list_places())


def _imports(file: Path) -> set[str]:
    """The modules that a file imports unconditionally."""
    names: set[str] = set()
    for statement in ast.parse(file.read_bytes()).body:
        if isinstance(statement, ast.Import):
            names.update(alias.name for alias in statement.names)
        elif isinstance(statement, ast.ImportFrom) and statement.module and not statement.level:
            names.add(statement.module)
    return names


def _make_import_error(
    names: Sequence[str], *, by: str = "", is_web_app: bool = False
) -> ModuleNotFoundError:
    text = f"Tabs have no module {', '.join(map(repr, names))}"
    standard = names[0].partition(".")[0] in sys.stdlib_module_names
    if by and names[0].partition(".")[0] in _REMOVED:
        text += (
            f", which {by} needs. Python itself no longer has it, so take a newer version of that "
            "package"
        )
    elif by:
        text += f", which {by} needs" + (
            "" if standard else ". Name its package in requirements.txt"
        )
    elif is_web_app and not standard:
        text += ". Name its package in requirements.txt, or in the file that --requirements names"
    else:
        text += (
            ". An app can import its own files, Starlette, what its requirements.txt names, and "
            "what the standard library has without processes and sockets"
        )
    error = ModuleNotFoundError(text, name=names[0])
    vars(error)["names"] = list(names)
    return error
