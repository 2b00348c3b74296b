"""Imports an app with the hooks of :mod:`.variation`. One process can have several such copies."""

from __future__ import annotations

import itertools
import sys
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any, Final

from ftweb.app import Server
from ftweb.app.api.loader import is_own
from ftweb.app.disk.workspace import IMPORTING
from ftweb.audit.repeating.variation import Variation, compile_with_hooks

_MUTABLE: Final = (dict, list, set, deque, bytearray, itertools.count)


class AppCopy:
    """One import of an app, as one device has it.

    Args:
        load: imports the app in a folder.
        turn: by which the import is varied.

    Attributes:
        import_sites: where the import has used something that may differ.
    """

    def __init__(
        self, folder: Path, load: Callable[[Path], Server], variation: Variation, turn: int
    ) -> None:
        self._root = folder
        self._modules: dict[str, ModuleType] = {}
        variation.begin(turn)
        with self.activate():
            self.server = load(folder)
        self.server.shows_errors = True
        self.import_sites = list(variation.sites)
        self._variables = [
            (module, name, _describe_value(value, self._modules))
            for module in self._modules.values()
            for name, value in vars(module).items()
            if not name.startswith("__") and not callable(value)
        ]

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

    def find_changed_variable(self) -> str:
        """Name a global variable that has changed since the import; empty if none has."""
        for module, name, before in self._variables:
            if _describe_value(vars(module).get(name), self._modules) != before:
                return f"the global variable {name} in {self.shorten_path(str(module.__file__))}"
        return ""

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
