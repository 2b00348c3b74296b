"""Imports an app with the hooks of :mod:`.variation`. One process can have several such copies."""

from __future__ import annotations

import functools
import itertools
import re
import sys
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import CodeType, FrameType, ModuleType
from typing import Any, Final, NamedTuple

from ftweb.app import Server
from ftweb.app.api.loader import is_own
from ftweb.app.disk.workspace import IMPORTING
from ftweb.audit.repeating.variation import SiteFilter, Variation, compile_with_hooks

_CACHE: Final = type(functools.cache(len))

_MUTABLE: Final = (dict, list, set, deque, bytearray, itertools.count)

_ADDRESS: Final = re.compile(r" at 0x[0-9a-fA-F]+")


class GlobalVariable(NamedTuple):
    """A variable of one of the app's modules or classes."""

    name: str
    file: str
    holder: str
    """The name of its module or class."""

    def __str__(self) -> str:
        return f"the global variable {self.name} in {self.file}"


class AppCopy:
    """One import of an app, as one device has it.

    Args:
        load: imports the app in a folder.
        turn, only: how the import is varied (:meth:`Variation.begin`).

    Attributes:
        import_sites: where the import has used something that may differ.
    """

    def __init__(
        self,
        folder: Path,
        load: Callable[[Path], Server],
        variation: Variation,
        turn: int,
        only: SiteFilter | None = None,
    ) -> None:
        self._root = folder
        self._modules: dict[str, ModuleType] = {}
        variation.begin(turn, only)
        with self.activate():
            self.server = load(folder)
        self.server.shows_errors = True
        self.import_sites = list(variation.sites)
        self._variables: dict[GlobalVariable, tuple[object, object]] = {}
        self._texts: dict[GlobalVariable, str] = {}
        self._caches: list[tuple[GlobalVariable, Any]] = []
        for variable, holder, value in self._list_variables():
            if isinstance(value, _CACHE):
                if value.__module__ in self._modules and not value.cache_info().currsize:
                    self._caches.append((variable, value))
            elif not callable(value):
                self._variables[variable] = holder, _describe_value(value, self._modules)
                if self.import_sites:
                    self._texts[variable] = self._format_value(value)

    def _list_variables(self) -> Iterator[tuple[GlobalVariable, object, Any]]:
        for module in self._modules.values():
            file = self.shorten_path(str(module.__file__))
            classes = (one for one in vars(module).values() if isinstance(one, type))
            holders: list[ModuleType | type] = [module]
            holders += (one for one in classes if one.__module__ == module.__name__)
            for holder in holders:
                for name, value in vars(holder).items():
                    if not name.startswith("__" if holder is module else "_"):
                        yield GlobalVariable(name, file, holder.__name__), holder, value

    def _format_value(self, value: Any) -> str:
        """Return a text that is alike in all imports that give an equal value."""
        if isinstance(value, set | frozenset):
            return repr(sorted(map(self._format_value, value)))
        is_apps = type(value).__module__ in self._modules
        text = repr(getattr(value, "__dict__", value) if is_apps else value)
        for root in (repr(str(self._root))[1:-1], self._root.as_posix()):  # it may be temporary
            text = text.replace(root, "")
        return _ADDRESS.sub("", text)

    @contextmanager
    def activate(self) -> Iterator[None]:
        """Let a block's imports find this copy's modules, and add to them."""
        compile_plainly, names = SourceFileLoader.get_code, list(self._modules)

        def get_code(loader: SourceFileLoader, name: str) -> CodeType | None:
            if (workspace := IMPORTING.get(None)) is not None:  # a temporary copy of the folder
                self._root = workspace.root
            if not is_own(Path(loader.path), self._root):
                return compile_plainly(loader, name)
            names.append(name)
            return compile_with_hooks(loader.get_data(loader.path), loader.path)

        sys.modules.update(self._modules)
        setattr(SourceFileLoader, "get_code", get_code)  # noqa: B010
        try:
            yield
        finally:
            setattr(SourceFileLoader, "get_code", compile_plainly)  # noqa: B010
            self._modules = {name: sys.modules.pop(name) for name in names if name in sys.modules}

    @contextmanager
    def note_names(self) -> Iterator[set[str]]:
        """Collect the global names and attributes in the app's functions that a block calls."""
        names, files = set[str](), {module.__file__ for module in self._modules.values()}

        def note(frame: FrameType, event: str, _: object) -> None:
            if event == "call" and frame.f_code.co_filename in files:
                names.update(frame.f_code.co_names)

        sys.setprofile(note)
        try:
            yield names
        finally:
            sys.setprofile(None)

    def list_changed_variables(self) -> list[GlobalVariable]:
        """Return those that have changed since the import."""
        return [
            variable
            for variable, (holder, before) in self._variables.items()
            if _describe_value(vars(holder).get(variable.name), self._modules) != before
        ]

    def list_differing_variables(self, other: AppCopy) -> list[GlobalVariable]:
        """Return those to which another import has given another value."""
        return [one for one, text in self._texts.items() if other._texts.get(one) != text]

    def list_filled_caches(self) -> list[GlobalVariable]:
        """Return the functions whose ``functools.cache`` was filled after the import."""
        return [variable for variable, cached in self._caches if cached.cache_info().currsize]

    def clear_caches(self) -> None:
        """Empty those caches."""
        for _, cached in self._caches:
            cached.cache_clear()

    def shorten_path(self, file: str) -> str:
        """Return a file's path from the app's folder."""
        path = Path(file)
        return path.relative_to(self._root).as_posix() if self._root in path.parents else path.name


def _describe_value(value: Any, modules: dict[str, ModuleType]) -> object:
    """Return something that changes when a value is changed or replaced."""
    if isinstance(value, _MUTABLE):
        return repr(value)
    if type(value).__module__ in modules:
        return repr(getattr(value, "__dict__", None)), id(value)
    return value if isinstance(value, int | str | None) else id(value)
