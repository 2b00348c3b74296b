"""Finds the environment variables that an app's own code reads, in the process of :mod:`.check`.

The import shows those that are read at once, through whatever helper. The source of the app's
modules shows those that a view would read, and those that a library finds by a rule. If the
app has a helper that reads whatever name it is given, each name that it spells out counts. What a
package reads for itself, such as ``HTTPS_PROXY``, does not count.
"""

from __future__ import annotations

import ast
import os
import re
import sys
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from itertools import product
from pathlib import Path
from types import FrameType
from typing import Any, Final

from ftweb.app.api.loader import is_own
from ftweb.app.disk.workspace import locate
from ftweb.cli.checks.python_source import parse_python
from ftweb.cli.checks.variables_in_source import (
    ANY_NAME,
    MAY_READ,
    VariableReads,
    find_spelled_names,
    walk_app_code,
)

_INDENTED_IMPORT: Final = re.compile(rb"^[ \t]+(from [\w.]+ )?import ", re.MULTILINE)
"""Such an import may not have run yet, as in a view."""

_NAME_IN_STRING: Final = re.compile(
    rb"""["'](\w+(?:[.:]\w+)+)["']|(?:import_module|__import__)\(\s*["'](\w+)["']"""
)
"""It may name a module, or something in one, as Django's settings name a backend."""

_PACKAGE_IN_STRING: Final = re.compile(rb"""import_module\(\s*f?["']([\w.]+)\.[{%"']""")
"""Any module of this package may be imported, as by ``import_module(f"shop.pay.{kind}")``."""

_MAPPING_MODULES: Final = ("os", "collections.abc", "_collections_abc")
"""Their functions stand between ``os.getenv(name)`` and the look-up itself."""


class VariableRecord:
    """Notes which variables the app in a folder looks up, from now on."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._places: dict[str, tuple[str, int]] = {}
        environ: Any = type(os.environ)
        look_up = environ.__getitem__

        def note_and_look_up(mapping: object, name: object) -> object:
            is_set = False
            try:
                value, is_set = look_up(mapping, name), True
            finally:
                if isinstance(name, str) and name not in self._places:
                    self._note(name, sys._getframe(1), is_set=is_set)
            return value

        environ.__getitem__ = note_and_look_up

    def list_places(self) -> dict[str, tuple[str, int]]:
        """Return the file and line that first reads each name. A name may end in ``*``."""
        places = dict(self._places)
        sources = dict(self._read_own_modules())

        def add_places(files: Iterable[str], find: Callable[[ast.Module], Iterable[Any]]) -> None:
            for own in files:
                with suppress(RecursionError):
                    tree = parse_python(sources[own])
                    for line, name in sorted(find(tree)) if tree else ():
                        places.setdefault(name, (own, line))

        readers = (own for own, source in sources.items() if MAY_READ.search(source))
        add_places(readers, lambda tree: VariableReads(tree).find())
        for name, place in self._list_settings_fields():
            places.setdefault(name, place)
        if places.pop(ANY_NAME, None):
            add_places(sources, find_spelled_names)
        return places

    def _list_settings_fields(self) -> Iterator[tuple[str, tuple[str, int]]]:
        """Yield the variables of the app's classes of pydantic-settings, with what they inherit."""
        base = getattr(sys.modules.get("pydantic_settings"), "BaseSettings", None)
        classes = base.__subclasses__() if base else []
        for settings in classes:
            classes += settings.__subclasses__()
            file = getattr(sys.modules.get(settings.__module__), "__file__", None)
            if file and (own := self._name_file(file)):
                place = own, vars(settings).get("__firstlineno__", 1)
                for name in _list_variables(settings):  # it ignores their case
                    yield from ((name.upper(), place), (name.lower(), place))

    def _read_own_modules(self) -> Iterator[tuple[str, bytes]]:
        """Yield the app's modules with their source, also those that it imports later."""
        spaces = (getattr(module, "__dict__", {}) for module in list(sys.modules.values()))
        imported = dict.fromkeys(
            file for space in spaces if isinstance(file := space.get("__file__"), str)
        )
        waiting, seen = deque(imported), set(imported)
        tops = [Path(one).absolute() for one in sys.path]
        own_tops = [top for top in tops if self._name_file(str(top / "__init__.py"))]
        while waiting:
            if not ((file := waiting.popleft()).endswith(".py") and (own := self._name_file(file))):
                continue
            with suppress(OSError, ValueError, RecursionError):
                source = Path(file).read_bytes()
                yield own, source
                may_lead_on = file not in imported or _INDENTED_IMPORT.search(source)
                later = list(_list_named_files(source, own_tops))
                if may_lead_on and (tree := parse_python(source)):
                    later += _list_imported_files(tree, Path(file))
                found = set(map(str, later)) - seen
                seen |= found
                waiting += sorted(filter(os.path.isfile, found))

    def _note(self, name: str, frame: FrameType | None, *, is_set: bool) -> None:
        """Note a look-up if the app's code has made it directly, or spells the name out."""
        is_direct = not is_set  # a copy of the environment looks up every name that is set
        while frame is not None:
            if own := self._name_file(frame.f_code.co_filename):
                if is_direct or name in frame.f_code.co_consts:
                    self._places[name] = (own, frame.f_lineno)
                return
            is_direct &= frame.f_globals.get("__name__") in _MAPPING_MODULES
            frame = frame.f_back

    def _name_file(self, file: str) -> str:
        """Return a file's path in the app; empty if it is not the app's own."""
        if "site-packages" in file or file.startswith("<"):
            return ""
        if found := locate(file):
            return found[1]
        path = Path(file)
        return path.relative_to(self._folder).as_posix() if is_own(path, self._folder) else ""


def _list_variables(settings: Any) -> Iterator[str]:
    """Yield the names by which pydantic-settings looks up the fields of a class."""
    prefix = settings.model_config.get("env_prefix") or ""
    delimiter = settings.model_config.get("env_nested_delimiter")
    for field_name, field in settings.model_fields.items():
        alias = field.validation_alias or prefix + field_name
        for choice in getattr(alias, "choices", [alias]):
            name = choice if isinstance(choice, str) else choice.path[0]
            yield from (name, f"{name}{delimiter}*") if delimiter else (name,)


def _list_imported_files(tree: ast.Module, file: Path) -> Iterator[Path]:
    """Yield the files that a module's imports may lead to. Most of them do not exist."""
    for node in walk_app_code(tree):
        if isinstance(node, ast.Import | ast.ImportFrom):
            package, level = getattr(node, "module", None) or "", getattr(node, "level", 0)
            tops = file.parents[level - 1 : level] if level else map(Path, sys.path)
            for top, alias in product(tops, node.names):
                yield from _list_module_files(top, f"{package}.{alias.name}".split("."))


def _list_named_files(source: bytes, tops: list[Path]) -> Iterator[Path]:
    """Yield the files that a module's strings may lead to, once a framework imports them."""
    for top, package in product(tops, _PACKAGE_IN_STRING.findall(source)):
        folder = top.joinpath(*package.decode().split("."))
        yield from (*folder.glob("*.py"), *folder.glob("*/__init__.py"))
    names = {b"".join(groups).decode() for groups in _NAME_IN_STRING.findall(source)}
    for top, name in product(tops, names):
        parts = re.split("[.:]", name)
        files = [*_list_module_files(top, parts)]
        is_module = any(map(os.path.isfile, files[-2:]))
        # Or "deploy.sh" would lead to deploy.py.
        owners = filter(os.path.isfile, files[-4:-2])
        word = re.compile(rb"\b%b\b" % parts[-1].encode())
        if is_module or any(word.search(owner.read_bytes()) for owner in owners):
            yield from files


def _list_module_files(top: Path, parts: list[str]) -> Iterator[Path]:
    """Yield the two files that each part of a dotted name may stand for."""
    for part in filter(None, parts):
        top /= part
        yield from (top.with_suffix(".py"), top / "__init__.py")
