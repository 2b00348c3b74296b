"""Finds databases and files that an app uses, but has not asked ftweb to keep.

A path is often computed. Then it is reported only if the app declares nothing of its kind.
"""

from __future__ import annotations

import ast
import re
import warnings
from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath
from typing import Final

from ftweb.app.disk.schema import TABS_SQLITE, find_newer_date_format
from ftweb.app.web_app import advise_declaring, is_in_memory

_WRITING_MODE: Final = re.compile(r"[bt]?([wax][bt+]*|r[bt]?\+[bt]?)")
_SCRATCH: Final = re.compile(r"te?mp(?!l)|/dev/|devnull", re.IGNORECASE)
_LOST: Final = "cannot be kept, so its request will fail. Add"
_COMPUTED: Final = re.compile(r"[{%]|^(/|~|[A-Za-z]:|\.\.)")
"""A pattern, or a path that is not from the app's directory, and so cannot be declared."""
_IN_PAGES: Final = (
    "A request that writes this file will fail, and pages/ cannot be kept. Put it into another "
    'folder, and add this line to app.py: server.folder("files")'
)
_NO_SHELVE: Final = "shelve.open() needs dbm, and tabs have none. Use sqlite3 or the state."
_NEWER_DATE: Final = f"In tabs, SQLite {TABS_SQLITE} gives NULL for %s. Use an older format."


def data_mistakes(
    source: bytes, databases: Sequence[str], folders: Sequence[str], *, is_web_app: bool = False
) -> list[tuple[int, str]]:
    """Each mistake's line and remedy, given the names that the app declares."""
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(source)
    except SyntaxError, ValueError, RecursionError:
        return []  # if the app imports this file, that reports it
    found: dict[str, int] = {}
    kept = {PurePosixPath(name).name for name in databases}
    for line, path, start in _databases(tree):
        if start.removeprefix("./").startswith(tuple(folders)):
            continue
        if _SCRATCH.search(start) and _COMPUTED.match(start):
            continue
        name = "" if _COMPUTED.search(path) else path
        if (PurePosixPath(name).name not in kept) if name else not kept:
            advice = advise_declaring("database", name, is_web_app=is_web_app)
            found.setdefault(f"What the app writes to this database {_LOST} {advice}", line)
    for line, path in _files(tree, uploads=b"request.files" in source):
        folder = path.removeprefix("./").rpartition("/")[0]
        is_known = path and not _COMPUTED.search(folder)
        if (not f"{folder}/".startswith(tuple(folders))) if is_known else not folders:
            advice = advise_declaring("folder", folder if is_known else "", is_web_app=is_web_app)
            in_pages = path.startswith(("pages/", "./pages/")) and not is_web_app
            found.setdefault(
                _IN_PAGES if in_pages else f"A file written here {_LOST} {advice}", line
            )
    for node in ast.walk(tree):
        match node:
            case ast.Attribute(ast.Name("shelve"), "open" | "DbfilenameShelf"):
                found.setdefault(_NO_SHELVE, node.lineno)
            case ast.ImportFrom("shelve", names) if any(one.name == "open" for one in names):
                found.setdefault(_NO_SHELVE, node.lineno)
            case ast.Constant(str(text)) if date_format := find_newer_date_format(text):
                found.setdefault(_NEWER_DATE % date_format, node.lineno)
    return sorted((line, text) for text, line in found.items())


def _databases(tree: ast.AST) -> Iterator[tuple[int, str, str]]:
    """Yield each one's line, its path unless that is computed, and how the path begins."""
    for node in ast.walk(tree):
        match node:
            case ast.Call(func=ast.Attribute(ast.Name("sqlite3"), "connect"), args=[path, *_]):
                code = ast.unparse(path)
                if not (is_in_memory(code) or re.search("mode=ro|^''$", code)):
                    whole = isinstance(path, ast.Constant)
                    yield node.lineno, _start(path) if whole else "", _start(path)
            case ast.Constant("django.db.backends.sqlite3"):
                yield node.lineno, "", ""
            case ast.Constant(str(text)) if text.startswith("sqlite:///") and not is_in_memory(
                text
            ):
                name = text.removeprefix("sqlite:///").partition("?")[0]
                yield node.lineno, name, name


def _files(tree: ast.AST, *, uploads: bool) -> Iterator[tuple[int, str]]:
    """Every host repeats what the top level writes, so that is left out."""
    scopes = ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef
    for scope in (node for node in ast.walk(tree) if isinstance(node, scopes)):
        for call in (node for node in ast.walk(scope) if isinstance(node, ast.Call)):
            path = _find_written_path(call, uploads=uploads)
            if path is not None and not _SCRATCH.search(ast.unparse(path)):
                yield call.lineno, _start(path)


def _find_written_path(call: ast.Call, *, uploads: bool) -> ast.expr | None:
    match call.func, call.args:
        case (ast.Name("open"), [path, *rest]) | (ast.Attribute(path, "open"), [*rest]):
            modes = [*rest[:1], *(one.value for one in call.keywords if one.arg == "mode")]
            return path if any(_WRITING_MODE.fullmatch(_start(mode)) for mode in modes) else None
        case ast.Attribute(path, "write_text" | "write_bytes"), _:
            return path
        case ast.Attribute(_, "save"), [path] if uploads:
            return path
        case ast.Attribute(ast.Name("models"), "FileField" | "ImageField"), _:
            return call
    return None


def _start(node: ast.expr) -> str:
    """The text with which an expression surely begins."""
    match node:
        case ast.Constant(str(text)) | ast.JoinedStr([ast.Constant(str(text)), *_]):
            return text
    return ""
