"""Finds the files and folders that an app asks for, without running it.

A schema, a fixture or a dictionary looks just like a dump. What tells them apart is that the app
opens them, perhaps only in a handler. A path can be put together in any number of ways, but its
parts stand somewhere as strings. So only the strings count, not what the code does with them:

- A string may be a file's name, a folder's name, or a pattern such as ``f"week{n}.db"``.
- They are those of the app's Python and of the settings files that it names. Pages, scripts and
  JSON files that are served add names and patterns (:mod:`.links`).
- Comments, files that are written to, the names of downloads, code for ``__main__`` and modules
  that nothing refers to do not count. That is where an app names the backup that it makes.
"""

from __future__ import annotations

import ast
import re
import unicodedata
import warnings
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cached_property
from typing import Final
from urllib.parse import unquote

from ftweb.app.web_app import WEB_APP_FILE
from ftweb.bridge.base.selection.content import Claim
from ftweb.bridge.base.selection.links import find_links, find_settings

_WEB_SUFFIXES: Final = (".htm", ".html", ".js", ".mjs")
_SETTINGS_SUFFIXES: Final = (".cfg", ".conf", ".ini", ".json", ".toml", ".txt", ".yaml", ".yml")
_INDEX_SUFFIXES: Final = (".csv", ".md")
"""Such files may name others, but their words are no folders."""

_OPENING: Final = frozenset({"Path", "ZipFile", "connect", "open", "open_resource", "with_name"})
_LISTING: Final = frozenset({"iterdir", "listdir", "scandir", "send_from_directory", "walk"})
_KEYED: Final = frozenset({"database", "get", "init_server", "on"})
"""Their first argument is a key or a name, or else a file that is never sent."""

_PLACEHOLDER: Final = re.compile(r"\{[^{}]*\}|%(?:\(\w+\))?\d*[sd]|\[.-.\]|\?(?=[\w?]*\.\w+$)")
"""What is filled in later, by formatting or by a glob."""

_ARCHIVE_FOLDER: Final = re.compile(r"backup|dump|export")
"""Finds the folders that a web app names in order to write there when it runs without ftweb."""

type Parts = tuple[str, ...]
"""A path or a pattern, split at its slashes and in lower case."""


@dataclass(frozen=True, slots=True)
class Reference:
    """Where and how the app asks for a file."""

    source: str
    claim: Claim


class References:
    """Finds references to an app's files.

    Args:
        names: all of its files.
        read: returns the content of one.
        data: those that look like data, and so refer to nothing.
    """

    def __init__(
        self, names: Collection[str], read: Callable[[str], bytes], data: Collection[str] = ()
    ) -> None:
        self._files = {_split_path(name) for name in names}
        self._sources = sorted(set(names).difference(data))
        self._read = read
        self._is_web_app = WEB_APP_FILE in names

    def find(self, name: str) -> Reference | None:
        """Return the strongest reference to a file."""
        file = _split_path(name)
        found = [
            Reference(source, Claim.PATTERN if "*" in path[-1] else Claim.NAME)
            for source, paths in self._paths.items()
            for path in paths
            if file and _fits_name(path[-1], file[-1]) and self._is_meant(file, path, source)
        ]
        if self._is_served(file):
            found.append(Reference("the app", Claim.FOLDER))
        elif reader := self._find_reader(file):
            lists = any(one.name == reader and one.lists_folders for one in self._modules)
            if lists or not (self._is_web_app and _ARCHIVE_FOLDER.search("/".join(file[:-1]))):
                found.append(Reference(reader, Claim.PATTERN if lists else Claim.FOLDER))
        return max(found, key=lambda one: one.claim, default=None)

    def imports(self, package: str) -> bool:
        """Return whether the app uses a folder at its top as a Python package."""
        return any(package in module.imports for module in self._modules)

    def _is_meant(self, file: Parts, path: Parts, source: str) -> bool:
        """Return whether no file in a likelier place fits the path. A copy often keeps its name."""
        rank = self._rank_place(file, path, source)
        others = (one for one in self._files if one and _fits_name(path[-1], one[-1]))
        return rank > 0 and all(self._rank_place(one, path, source) <= rank for one in others)

    def _rank_place(self, file: Parts, path: Parts, source: str) -> int:
        """Return how likely a path leads to a file's folder, given that its start is unknown."""
        is_python, is_exact = source.endswith(".py"), "*" not in path[-1]
        is_beside = file[:-1] == _split_path(source)[:-1] or (is_python and len(file) == 1)
        if folders := [part for part in path[:-1] if part.strip("*")]:
            is_within = any(_fits_name(folders[-1], one) for one in file[:-1])
            is_within &= is_python or self._is_served(file)
            return 3 * is_within + is_exact * (1 + is_beside)
        if (is_beside and is_exact) or (is_python and self._find_reader(file)):
            return 3
        is_recursive = "**" in path or path.count("*") > 1
        return 2 if is_beside and not is_recursive else int(is_python or is_exact)

    def _find_reader(self, file: Parts) -> str | None:
        """Return the source that names a file's folder. Packages above that need not be named."""
        for depth, folder in enumerate(file[:-1], 1):
            is_package = file[:depth] in self._packages
            # A web app names its packages for other reasons, as in Django's settings.
            named = (source for one, source in self._folders.items() if _fits_name(one, folder))
            if not (is_package and self._is_web_app) and (source := next(named, None)):
                return source
            if not is_package:
                break
        return None

    def _is_served(self, file: Parts) -> bool:
        is_page = file[:1] == ("pages",) and ("pages", "__init__.py") not in self._files
        return (is_page and not self._is_web_app) or "static" in file[:-1]

    @cached_property
    def _packages(self) -> set[Parts]:
        modules = (file for file in self._files if file and file[-1].endswith(".py"))
        return {file[:depth] for file in modules for depth in range(len(file))}

    @cached_property
    def _folders(self) -> dict[str, str]:
        """The names that may be a folder's, each with a source that has it."""
        texts = {module.name: module.strings | module.resources for module in self._modules}
        return {
            part: source
            for source, strings in (self._settings | texts).items()
            for text in strings
            if not (source.endswith(_INDEX_SUFFIXES) or re.match(r"/|https?:", text))
            for part in _split_path(text)
            if re.fullmatch(r"[^*]{3,}\*.*|[^*]+", part)  # "unit*" is a pattern, "*s" is prose
        }

    @cached_property
    def _settings(self) -> dict[str, set[str]]:
        """The values in the settings files that Python names."""
        named = {_split_path(text)[-1:] for module in self._modules for text in module.strings}
        return {
            name: find_settings(self._read(name).decode(errors="replace"))
            for name in self._sources
            if name.endswith(_SETTINGS_SUFFIXES + _INDEX_SUFFIXES)
            and _split_path(name)[-1:] in named
        }

    @cached_property
    def _paths(self) -> dict[str, set[Parts]]:
        """The names and patterns of files, by their source."""
        found = {module.name: module.strings for module in self._modules} | self._settings
        for name in self._sources:
            is_index = name.endswith(".json") and self._is_served(_split_path(name))
            if is_index or name.endswith(_WEB_SUFFIXES):
                links = find_links(self._read(name).decode(errors="replace"))
                # An extension alone is how a script names what it saves.
                found[name] = {link for link in links if not re.match(r"\*+\.", link)}
        paths = {name: set(_split_file_paths(texts)) for name, texts in found.items()}
        for module in self._modules:
            paths[module.name] |= set(filter(None, map(_split_path, module.opened)))
        return paths

    @cached_property
    def _modules(self) -> list[_Module]:
        """The modules of app.py, and of the top-level files and folders that it leads to."""
        waiting = [name for name in self._sources if name.endswith(".py")]
        modules: list[_Module] = []
        wanted = {"app"}
        if self._is_web_app:  # that file names the module to begin with, or manage.py
            wanted = set(re.findall(r"\w+", self._read(WEB_APP_FILE).decode(errors="replace")))
        while reached := [one for one in waiting if re.split(r"[/.]", one)[0] in wanted]:
            waiting = [one for one in waiting if one not in reached]
            for name in reached:
                modules.append(module := _Module(name, self._read(name)))
                wanted |= module.imports | module.words
        return modules


def _fits_name(pattern: str, name: str) -> bool:
    return fnmatchcase(name, pattern.replace("[", "[[]"))


def _split_file_paths(texts: Iterable[str]) -> Iterator[Parts]:
    """Yield the paths that have an extension or a folder. A bare word could be anything."""
    for path in filter(None, map(_split_path, texts)):
        if re.search(r"\.\w+$", path[-1]) or any("*" not in part for part in path[:-1]):
            yield path


class _Module:
    """What one Python file refers to.

    Attributes:
        imports: the top-level packages that it imports, or names in a dotted string.
        words: the words of its strings, any of which may name a module, as in Django's settings.
        strings: those that may be a path or a part of one, with ``*`` for what is filled in later.
        opened: paths that it surely opens, although they may have no extension.
        resources: the packages whose files it may read.
        lists_folders: it lists or serves a folder, and so may read all that is there.
    """

    def __init__(self, name: str, source: bytes) -> None:
        self.name = name
        self.imports: set[str] = set()
        self.opened: set[str] = set()
        try:
            with warnings.catch_warnings(action="ignore"):
                nodes = list(_walk_live_code(ast.parse(source)))
        except SyntaxError, ValueError, RecursionError:
            nodes = []  # the import reports it
        texts = {text for node in nodes for text in _spell(node)}
        dotted = {text for text in texts if not re.search(r"\s", text)}
        for node in nodes:
            self._note(node)
        self.imports.update(re.findall(r"(?m)^(\w+)\.(?:urls|views|apps\.\w+)$", "\n".join(dotted)))
        self.words = set(re.findall(r"[\w-]+", " ".join(dotted)))
        links = find_links("\n".join(text for text in texts if "href=" in text))
        routes = {text for text in texts if text.startswith("/") and "*" in text}
        self.strings = texts | links | {unquote(text) for text in dotted - routes}
        self.strings -= routes | _find_written_files(nodes)
        called = set(map(_get_called_name, nodes))
        self.lists_folders = bool(called & _LISTING)
        stems = [name, *dotted] * ("with_suffix" in called) + ["*"] * self.lists_folders
        for extension in filter(re.compile(r"\.\w+").fullmatch, dotted):
            self.strings |= {re.sub(r"\.\w+$", "", stem) + extension for stem in stems}
            self.strings |= {f"**/*{extension}"} if "walk" in called else set()
        reads_resources = not self.imports.isdisjoint({"importlib", "pkgutil"})
        self.resources = {name, *self.imports, *self.words} if reads_resources else set()

    def _note(self, node: ast.AST) -> None:
        match node:
            case ast.Import(names=names):
                self.imports.update(alias.name.partition(".")[0] for alias in names)
            case ast.ImportFrom(module=str(module), level=0):
                self.imports.add(module.partition(".")[0])
            case ast.Call(args=[ast.Constant(value="loaddata"), *labels]):
                # Django finds a fixture without its folder and its extensions.
                stems = [text for label in labels for text in _spell(label) or ["*"]]
                self.opened.update(f"fixtures/{stem}.*" for stem in stems)
            case ast.Call(args=[first, *_]) if _get_called_name(node) in _OPENING:
                self.opened.update(text for text in _spell(first) if not {*"*."} & {*text})


def _walk_live_code(tree: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes, except strings that are no paths or are part of a longer text."""
    waiting = [tree]
    while waiting:
        match node := waiting.pop():
            case ast.Expr(value=ast.Constant()):
                pass
            case ast.keyword(arg="download_name" | "attachment_filename"):
                pass
            case ast.Call() if _get_called_name(node) == "FileResponse":
                waiting += [*node.args, *(one for one in node.keywords if one.arg != "filename")]
            case ast.If(test=ast.Compare(left=ast.Name(id="__name__"), ops=[ast.Eq()])):
                waiting += node.orelse
            case ast.Compare(left=value, comparators=[ast.Constant(str(word))]) if "." not in word:
                waiting.append(value)
            case ast.Subscript(value=value, slice=ast.Constant()):
                waiting.append(value)
            case ast.Call(func=ast.Attribute(attr=called), args=[_, *rest]) if called in _KEYED:
                waiting += [node.func, *rest, *node.keywords]
            case ast.Dict(keys=keys, values=values):
                for key, value in zip(keys, values, strict=True):
                    text = "".join(_spell(key or value))
                    waiting += [value] * (text != "type") + [key or value] * ("." in text)
            case _ if (operands := _list_operands(node)) != [node]:
                yield node
                waiting += (one for one in operands if not isinstance(one, ast.Constant))
            case _:
                yield node
                waiting += ast.iter_child_nodes(node)


def _list_operands(node: ast.AST) -> list[ast.AST]:
    """Return the pieces from which an expression adds up a text or a path, in their order."""
    pieces: list[ast.AST] = []
    waiting = [node]
    while waiting:
        match piece := waiting.pop():
            case ast.BinOp(op=ast.Div() | ast.Add() as operator):
                waiting += [piece.right, ast.Constant("/" * isinstance(operator, ast.Div))]
                waiting.append(piece.left)
            case ast.Call(func=ast.Attribute(top, "glob" | "rglob" as how), args=[pattern]):
                waiting += [pattern, ast.Constant("/" if how == "glob" else "/**/"), top]
            case ast.JoinedStr():
                waiting += reversed(piece.values)
            case _:
                pieces.append(piece)
    return pieces


def _spell(node: ast.AST) -> list[str]:
    """Return an expression's text, with ``*`` for what is unknown; nothing if it has no string."""
    values = [getattr(one, "value", None) for one in _list_operands(node)]
    text = "".join(value if isinstance(value, str) else "*" for value in values)
    return [_PLACEHOLDER.sub("*", text)] if text.strip("*/") else []


def _find_written_files(nodes: list[ast.AST]) -> set[str]:
    """Return the strings that name a file which is written, also by way of a variable."""
    targets = [one for node in nodes if isinstance(node, ast.Call) for one in _list_targets(node)]
    variables = {one.id for one in targets if isinstance(one, ast.Name)}
    for node in nodes:
        match node:
            case ast.Assign(targets=[ast.Name(id=variable)]) if variable in variables:
                targets.append(node.value)
    return {text for target in targets for one in _walk_live_code(target) for text in _spell(one)}


def _list_targets(call: ast.Call) -> Iterator[ast.expr]:
    """Yield the arguments of a call that name a file which it writes."""
    owner = [call.func.value] if isinstance(call.func, ast.Attribute) else []
    modes = [*call.args[:2], *(one.value for one in call.keywords if one.arg == "mode")]
    is_for_writing = any(
        isinstance(mode, ast.Constant) and re.fullmatch(r"[wx][bt]?(:\w+)?", str(mode.value))
        for mode in modes
    )
    if _get_called_name(call) in ("write_text", "write_bytes"):
        yield from owner
    elif _get_called_name(call) in ("open", "ZipFile") and is_for_writing:
        yield from (*owner, *call.args[:1])
    yield from (one.value for one in call.keywords if one.arg == "output")  # Django's dumpdata


def _get_called_name(node: ast.AST) -> str:
    match node:
        case ast.Call(func=ast.Name(id=name) | ast.Attribute(attr=name)):
            return name
    return ""


def _split_path(text: str) -> Parts:
    """Split a path, or an address such as ``file:words.db?mode=ro``, into lower-case parts."""
    path = unicodedata.normalize("NFC", text).lower().partition("?")[0]
    if quoted := re.match(r"\s*attach\b[^'\"]*['\"]([^'\"]+)", path):
        path = quoted[1]
    return tuple(part for part in re.split(r"[/\\:]", path) if part not in ("", ".", ".."))
