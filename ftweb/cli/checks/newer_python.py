"""Refuses an app's code that this machine's Python 3.15 runs, and the tabs' Python 3.14 does not.

It knows the new syntax and the new built-in names. ``ast.parse(feature_version=…)`` knows neither.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

from ftweb.app.api.loader import is_own
from ftweb.app.disk.workspace import locate
from ftweb.cli.checks.python_source import parse_python

TOO_NEW: Final = "Tabs run Python 3.14, which has no"

_NEW_BUILTINS: Final = frozenset({"frozendict", "sentinel", "ImportCycleError"})


def refuse_newer_python(folder: Path) -> None:
    """From now on, raise SyntaxError before a file of the app runs that tabs could not run."""

    def check_file(event: str, arguments: tuple[Any, ...]) -> None:
        if event != "exec":  # "compile" would miss a file that has byte code already
            return
        file = Path(getattr(arguments[0], "co_filename", ""))
        if file.suffix != ".py" or not (is_own(file, folder) or locate(file)):
            return
        tree = parse_python(file.read_bytes()) if file.is_file() else None
        if tree and (first := min(_find_new_features(tree), default=None)):
            line, feature = first
            raise SyntaxError(f"{TOO_NEW} {feature}", (str(file), line, None, None))

    sys.addaudithook(check_file)


def _find_new_features(tree: ast.Module) -> Iterator[tuple[int, str]]:
    """Yield the line of each use, and its name with the remedy."""
    nodes = list(ast.walk(tree))
    defined = set(map(_get_defined_name, nodes))
    missing = frozenset() if "*" in defined else _NEW_BUILTINS - defined
    for node in nodes:
        match node:
            case ast.Import() | ast.ImportFrom() if getattr(node, "is_lazy", False):
                yield node.lineno, "lazy imports. Leave out `lazy`, or import inside the function"
            case ast.ListComp() | ast.SetComp() | ast.GeneratorExp() | ast.DictComp():
                item = node.value if isinstance(node, ast.DictComp) else node.elt
                if isinstance(item, ast.Starred | None):
                    yield node.lineno, "`*` or `**` in a comprehension. Write a second `for`"
            case ast.MatchValue() | ast.MatchMapping() if _has_unary_plus(node):
                yield node.lineno, "`+` before a number in a pattern. Leave it out"
            case ast.Name(name) if name in missing:
                yield node.lineno, f"`{name}`. Do without it"


def _has_unary_plus(pattern: ast.pattern) -> bool:
    return any(isinstance(node, ast.UAdd) for node in ast.walk(pattern))


def _get_defined_name(node: ast.AST) -> str | None:
    """Return the name that a node binds, in whatever scope. That of a star import is ``*``."""
    match node:
        case ast.Name(name, ast.Store()) | ast.arg(name):
            return name
        case ast.alias(name, alias):
            return alias or name
        case ast.MatchMapping(rest=rest):
            return rest
    return getattr(node, "name", None)  # functions, classes, caught errors and patterns
