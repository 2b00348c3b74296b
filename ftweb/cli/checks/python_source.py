"""Reads a Python file for those who look for mistakes in it."""

from __future__ import annotations

import ast
import warnings
from collections.abc import Iterator

type Function = ast.FunctionDef | ast.AsyncFunctionDef


def parse_python(source: bytes) -> ast.Module | None:
    """Return a file's tree, or None if it has none. Importing the app reports that."""
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(source)
    except SyntaxError, ValueError, RecursionError:
        return None


class PythonSource:
    """A file's nodes, with their parents and what their names stand for."""

    def __init__(self, tree: ast.Module) -> None:
        self._nodes = list(ast.walk(tree))
        self._parents = {
            child: node for node in self._nodes for child in ast.iter_child_nodes(node)
        }
        self._imported: dict[str, str] = {}
        for node in self._nodes:
            if isinstance(node, ast.Import | ast.ImportFrom):
                prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
                self._imported |= {one.asname or one.name: prefix + one.name for one in node.names}

    def _name(self, node: ast.expr) -> str:
        """The dotted name, with imports resolved."""
        if isinstance(node, ast.Attribute):
            return f"{self._name(node.value)}.{node.attr}"
        return self._imported.get(node.id, node.id) if isinstance(node, ast.Name) else ""

    def _around(self, node: ast.AST) -> Iterator[ast.AST]:
        while node in self._parents:
            node = self._parents[node]
            yield node

    def _function(self, node: ast.AST) -> Function | None:
        around = self._around(node)
        return next(
            (n for n in around if isinstance(n, ast.FunctionDef | ast.AsyncFunctionDef)), None
        )
