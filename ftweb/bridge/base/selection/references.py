"""Finds the paths that an app's code uses, without running it.

A schema, a fixture or a dictionary looks just like a dump. What tells them apart is that the app
opens them, perhaps only in a handler. So paths are read from the source:

- Python's path expressions become patterns, with ``*`` for what is known only at run time.
  ``(HERE / "sql").glob("*.sql")`` gives ``*/sql/*.sql``.
- Pages, scripts and the settings files that Python names give patterns too (:mod:`.links`).
- Comments, paths that are written to, the names of downloads, code for ``__main__`` and modules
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
from itertools import islice, product
from typing import Final
from urllib.parse import unquote

from ftweb.app.web_app import WEB_APP_FILE
from ftweb.bridge.base.selection.links import find_links, find_settings

_WEB_SUFFIXES: Final = (".htm", ".html", ".js", ".mjs")
_SETTINGS_SUFFIXES: Final = (".cfg", ".conf", ".ini", ".json", ".toml", ".txt", ".yaml", ".yml")
_FIXTURE_SUFFIXES: Final = tuple(
    form + packing
    for form in (".json", ".jsonl", ".xml", ".yaml")
    for packing in ("", ".bz2", ".gz", ".xz", ".zip")
)

_JOINING: Final = frozenset(
    {"Path", "PurePath", "glob", "iglob", "join", "joinpath", "rglob", "safe_join"}
)
_OPENING: Final = frozenset({"ZipFile", "connect", "open", "open_resource", "with_name"})
_LISTING: Final = frozenset({"iterdir", "listdir", "scandir", "walk"})
_UNCHANGING: Final = frozenset({"abspath", "absolute", "fspath", "realpath", "resolve", "str"})
_PLACEHOLDER: Final = re.compile(r"\{[^{}]*\}|%(?:\(\w+\))?\d*[sd]")

_MAX_DEPTH: Final = 12
_MAX_VARIANTS: Final = 32
"""Limits on following variables, which may be defined in a circle or in many ways."""

type Parts = tuple[str, ...]
"""A path or a pattern, split at its slashes and in lower case."""


@dataclass(frozen=True, slots=True)
class Reference:
    """Where the app refers to a file."""

    source: str
    is_exact: bool
    """It spells the file's name. Otherwise a pattern fits, which may be chance."""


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
        self._names = names
        self._sources = sorted(set(names).difference(data))
        self._read = read

    def find(self, name: str, *, through: str = "") -> Reference | None:
        """Return the best reference to a file. Python's paths must name the folder ``through``."""
        if source := self._find_in_python(name, through) or self._find_in_texts(name):
            return Reference(source, is_exact=True)
        if not (parts := _split_path(name)):
            return None
        for module in self._modules:
            if any(_fits_wildcard(pattern, parts) for pattern in module.list_patterns(through)):
                return Reference(module.name, is_exact=False)
        for source, links in self._links.items():
            if any(_fits_link(link, parts, _split_path(source)) for link in links):
                return Reference(source, is_exact=False)
        return None

    def imports(self, package: str) -> bool:
        """Return whether the app uses a folder at its top as a Python package."""
        return any(package in module.imports for module in self._modules)

    def _find_in_python(self, name: str, through: str = "") -> str | None:
        base = _split_path(name)[-1:]
        for module in self._modules:
            for pattern in module.list_patterns(through):
                if pattern[-1:] == base and self._is_meant(name, pattern, module.name):
                    return module.name
        return None

    def _find_in_texts(self, name: str) -> str | None:
        base = _split_path(name)[-1:]
        if "." not in name.rpartition("/")[2]:
            return None  # it could be any word
        for source, links in self._links.items():
            if any(link[-1:] == base and self._is_meant(name, link, source) for link in links):
                return source
        return None

    def _is_meant(self, name: str, pattern: Parts, source: str) -> bool:
        """Return whether no file of the same name fits better. A copy often keeps its name."""
        namesakes = (one for one in self._names if _split_path(one)[-1:] == pattern[-1:])
        rank = _rank(name, pattern, source)
        return all(_rank(one, pattern, source) <= rank for one in namesakes)

    @cached_property
    def _links(self) -> dict[str, set[Parts]]:
        """The paths in pages and scripts, and in the settings files that Python names."""
        found = {module.name: find_links(module.markup) for module in self._modules}
        for name in self._sources:
            if name.endswith(_WEB_SUFFIXES):
                found[name] = find_links(self._read(name).decode(errors="replace"))
            elif name.endswith(_SETTINGS_SUFFIXES) and self._find_in_python(name):
                found[name] = find_settings(self._read(name).decode(errors="replace"))
        return {name: _split_paths(links) for name, links in found.items()}

    @cached_property
    def _modules(self) -> list[_Module]:
        """The modules of app.py, and of the top-level files and folders that it leads to."""
        waiting = [name for name in self._sources if name.endswith(".py")]
        modules: list[_Module] = []
        wanted = {"app"}
        if WEB_APP_FILE in self._names:  # it names the module to begin with, or manage.py
            wanted = set(re.findall(r"\w+", self._read(WEB_APP_FILE).decode(errors="replace")))
        while reached := [one for one in waiting if re.split(r"[/.]", one)[0] in wanted]:
            waiting = [one for one in waiting if one not in reached]
            for name in reached:
                modules.append(module := _Module(name, self._read(name)))
                wanted |= module.imports | module.words
        return modules


def _rank(name: str, pattern: Parts, source: str) -> tuple[int, bool]:
    """Return how well a file fits a path that ends in its name, and whose start is unknown: how
    many of the folders it has, and whether the rest leads to the top or to the ``source``."""
    folders = _split_path(name)[:-1]
    named = [part for part in folders if part in pattern[:-1]]
    rest = tuple(part for part in folders if part not in named)
    is_near = rest in ((), _split_path(source)[:-1])
    return len(named), is_near or pattern.count("*") > 1


def _fits_wildcard(pattern: Parts, parts: Parts) -> bool:
    """Return whether a file fits a pattern that names at least a folder or an extension."""
    if "*" not in pattern[-1] or not fnmatchcase(parts[-1], pattern[-1].replace("[", "[[]")):
        return False
    if folders := [part for part in pattern[:-1] if "*" not in part]:
        return folders[-1] in parts[:-1]
    return re.search(r"\.\w+$", pattern[-1]) is not None


def _fits_link(link: Parts, parts: Parts, source: Parts) -> bool:
    """Return whether a file fits a link with a wildcard, and lies where a browser may load it."""
    if not _fits_wildcard(link, parts):
        return False
    if all("*" in folder for folder in link[:-1]):
        return parts[:-1] == source[:-1]
    return parts[0] in ("pages", source[0]) or "static" in parts


class _Module:
    """What one Python file refers to.

    Attributes:
        imports: the top-level packages that it imports, or names in a dotted string.
        words: the words of its strings, any of which may name a module, as in Django's settings.
        markup: its strings that hold a link in HTML.
    """

    def __init__(self, name: str, source: bytes) -> None:
        self.name = name
        self.imports: set[str] = set()
        self.words: set[str] = set()
        self.markup = ""
        self._values: dict[str, list[ast.expr]] = {}
        try:
            with warnings.catch_warnings(action="ignore"):
                self._nodes = list(_walk_live_code(ast.parse(source)))
        except (SyntaxError, ValueError, RecursionError):
            self._nodes = []  # the import reports it
        for node in self._nodes:
            self._note(node)

    def _note(self, node: ast.AST) -> None:
        match node:
            case ast.Import(names=names):
                self.imports.update(alias.name.partition(".")[0] for alias in names)
            case ast.ImportFrom(module=str(module), level=0):
                self.imports.add(module.partition(".")[0])
            case ast.Constant(value=str(text)) if not re.search(r"\s", text):
                self.words.update(re.findall(r"[\w-]+", text))
                if dotted := re.fullmatch(r"(\w+)\.(?:urls|views|apps\.\w+)", text):
                    self.imports.add(dotted[1])
            case ast.Constant(value=str(text)) if "href=" in text:
                self.markup += f"{text}\n"
            case ast.arg(arg=variable):  # it may hide a variable of the same name
                self._values.setdefault(variable, []).append(ast.Constant(None))
            case ast.Assign(targets=[ast.Name(id=variable)], value=value):
                self._values.setdefault(variable, []).append(value)
            case ast.AnnAssign(target=ast.Name(id=variable), value=ast.expr() as value):
                self._values.setdefault(variable, []).append(value)
            case ast.For(target=ast.Name(id=variable), iter=ast.List() | ast.Tuple() as items):
                self._values.setdefault(variable, []).extend(items.elts)

    def list_patterns(self, through: str) -> list[Parts]:
        """Return the paths that it may read; given a folder's name, only those that have it."""
        return [pattern for pattern in self._patterns if not through or through in pattern]

    @cached_property
    def _patterns(self) -> set[Parts]:
        read: set[str] = set()
        written: set[str] = set()
        inner: set[ast.AST] = set()
        for node in self._nodes:
            if isinstance(node, ast.Call):
                read.update(self._find_fixtures(node))
                if node.args and _name_of(node) in _OPENING:
                    read.update(self._evaluate(node.args[0]))
                for target in _find_written_paths(node):
                    written.update(self._evaluate(target))
            if isinstance(node, ast.expr):
                if node not in inner:
                    # A bare word is a path only where it is opened.
                    is_path = isinstance(node, ast.Call) and _name_of(node) == "Path"
                    read.update(
                        one for one in self._evaluate(node) if is_path or {".", "/"} & set(one)
                    )
                inner.update(_split_path_expression(node))
        addresses = {text for text in read if text.startswith("/") and "*" in text}
        paths = read - written - addresses
        return _split_paths([*paths, *map(unquote, paths)])

    def _find_fixtures(self, call: ast.Call) -> Iterator[str]:
        """Django's ``loaddata`` takes a fixture's name without its extensions."""
        match call.args:
            case [ast.Constant(value="loaddata"), *labels]:
                for text in (text for label in labels for text in self._evaluate(label)):
                    if text == "*":
                        yield "fixtures/*"
                    else:
                        yield from (text + suffix for suffix in _FIXTURE_SUFFIXES)

    def _evaluate(self, node: ast.expr, depth: int = 0) -> list[str]:
        """Return the texts that an expression may give, with ``*`` for unknown parts."""
        if depth > _MAX_DEPTH:
            return ["*"]
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            return [node.value]
        if isinstance(node, ast.Name) and (values := self._values.pop(node.id, None)):
            try:  # it is taken out meanwhile, in case it is defined by itself
                texts = [text for value in values for text in self._evaluate(value, depth + 1)]
            finally:
                self._values[node.id] = values
            return list(dict.fromkeys(texts))[:_MAX_VARIANTS]
        pieces = [self._evaluate(piece, depth + 1) for piece in _split_path_expression(node)]
        if not pieces:
            return ["*"]
        return [_combine(node, texts) for texts in islice(product(*pieces), _MAX_VARIANTS)]


def _walk_live_code(tree: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes, parents first, without docstrings, download names and script-only code."""
    waiting = [tree]
    while waiting:
        match node := waiting.pop():
            case ast.Expr(value=ast.Constant()):
                pass
            case ast.keyword(arg="download_name" | "attachment_filename"):
                pass
            case ast.Call() if _name_of(node) == "FileResponse":
                yield node
                waiting += [*node.args, *(one for one in node.keywords if one.arg != "filename")]
            case ast.If(test=ast.Compare(left=ast.Name(id="__name__"), ops=[ast.Eq()])):
                waiting += node.orelse
            case _:
                yield node
                waiting += ast.iter_child_nodes(node)


def _split_path_expression(node: ast.expr) -> list[ast.expr]:
    """Return the operands of an expression that builds a path; none for any other."""
    match node:
        case ast.BinOp(op=ast.Div() | ast.Add()):
            return [node.left, node.right]
        case ast.BinOp(op=ast.Mod()):
            return [node.left]
        case ast.JoinedStr():
            return node.values
        case ast.FormattedValue():
            return [node.value]
        case ast.Call(func=ast.Attribute(attr="format", value=template)):
            return [template]
        case ast.Call(func=ast.Attribute(attr="with_suffix", value=path), args=[suffix]):
            return [path, suffix]
        case ast.Call() if _name_of(node) == "send_from_directory":
            named = {one.arg: one.value for one in node.keywords}
            keys = ("directory", "path", "filename")
            return [*node.args, *(named[key] for key in keys if key in named)]
        case ast.Call() if _name_of(node) in _JOINING | _LISTING | _UNCHANGING:
            owner = [node.func.value] if isinstance(node.func, ast.Attribute) else []
            return [*owner, *node.args]
    return []


def _combine(node: ast.expr, texts: tuple[str, ...]) -> str:
    """Return the value of a path expression, given those of its operands."""
    called = _name_of(node) if isinstance(node, ast.Call) else ""
    operator = node.op if isinstance(node, ast.BinOp) else None
    if called == "format" or isinstance(operator, ast.Mod):
        return _PLACEHOLDER.sub("*", texts[0])
    if called == "with_suffix":
        return re.sub(r"\.\w+$", "", texts[0]) + texts[1]
    if called in _LISTING:
        return "/".join([*texts, "*"])
    return ("/" if called or isinstance(operator, ast.Div) else "").join(texts)


def _find_written_paths(call: ast.Call) -> Iterator[ast.expr]:
    owner = [call.func.value] if isinstance(call.func, ast.Attribute) else []
    modes = [*call.args[:2], *(one.value for one in call.keywords if one.arg == "mode")]
    is_for_writing = any(
        isinstance(mode, ast.Constant) and re.fullmatch(r"[wx][bt]?(:\w+)?", str(mode.value))
        for mode in modes
    )
    if _name_of(call) in ("write_text", "write_bytes"):
        yield from owner
    elif _name_of(call) in ("open", "ZipFile") and is_for_writing:
        yield from (*owner, *call.args[:1])
    yield from (one.value for one in call.keywords if one.arg == "output")  # Django's dumpdata


def _name_of(call: ast.Call) -> str:
    match call.func:
        case ast.Name(id=name) | ast.Attribute(attr=name):
            return name
    return ""


def _split_paths(texts: Iterable[str]) -> set[Parts]:
    return {parts for text in texts if (parts := _split_path(text))}


def _split_path(text: str) -> Parts:
    """Split a path, or an address such as ``file:words.db?mode=ro``, into lower-case parts."""
    path = unicodedata.normalize("NFC", text).lower().partition("?")[0]
    if quoted := re.match(r"\s*attach\b[^'\"]*['\"]([^'\"]+)", path):
        path = quoted[1]
    return tuple(part for part in re.split(r"[/\\:]", path) if part not in ("", ".", ".."))
