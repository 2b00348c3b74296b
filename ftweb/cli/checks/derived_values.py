"""Tells from which other values an expression takes its items, as ``max(rows)`` does from ``rows``.

What is derived from a copy of the state is a copy too.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from typing import Final

TO_PARTS: Final = frozenset({"get", "setdefault", "values", "items"})
"""The methods whose results are parts of the container, and not new values."""

_PICKING: Final = frozenset({"next", "max", "min"})
_COLLECTING: Final = frozenset({"sorted", "list", "tuple", "dict"})
_PASSING: Final = _PICKING | _COLLECTING | {"reversed", "iter", "enumerate"}
_COMPREHENSIONS: Final = ast.GeneratorExp | ast.ListComp | ast.SetComp | ast.DictComp


def list_operands(node: ast.AST | None) -> list[ast.expr]:
    """Return the operands whose items or parts an expression gives."""
    match node:
        case ast.Subscript(owner):
            return [owner]
        case ast.Call(ast.Attribute(owner, method)) if method in TO_PARTS | {"copy", "pop"}:
            return [owner]
        case ast.Call(ast.Name(name), [items, *_]) if name in _PASSING:
            return [items]
        case ast.Call(ast.Name("filter"), [_, items]):
            return [items]
        case ast.Call(ast.Name("zip"), operands):
            return operands
        case ast.BinOp(left, ast.Add() | ast.BitOr(), right):
            return [left, right]
        case (
            ast.GeneratorExp(item, loops)
            | ast.ListComp(item, loops)
            | ast.DictComp(_, ast.expr() as item, loops)  # {**one for one in some} has no value
        ):
            return _list_iterated(item, loops)
    return []


def _list_iterated(item: ast.expr, loops: list[ast.comprehension]) -> list[ast.expr]:
    """Return ``rows`` for ``row["a"] for row in rows``, and nothing for ``[] for row in rows``."""
    for loop in reversed(loops):
        names = _list_names(loop.target)
        if any(isinstance(one, ast.Name) and one.id in names for one in walk_operands(item)):
            item = loop.iter
    return [item]


def walk_operands(node: ast.expr | None) -> Iterator[ast.expr]:
    """Yield an expression and all that it is derived from."""
    if node is not None:
        yield node
        for operand in list_operands(node):
            yield from walk_operands(operand)


def is_new_container(node: ast.expr | None) -> bool:
    """Return whether an expression puts items into a container of its own, as ``rows[:]`` does."""
    match node:
        case ast.Call(ast.Name(name)):
            return name in _COLLECTING
        case ast.Subscript(_, ast.Slice()) | ast.Call(ast.Attribute(attr="copy")):
            return True
    return isinstance(node, ast.BinOp | _COMPREHENSIONS)


def unpack_value(whole: ast.expr | None, index: int) -> ast.expr | None:
    """Return what one name of ``a, b = whole`` is given. ``items[0]`` stands for any item."""
    match whole:
        case ast.Subscript(ast.Call(ast.Name("zip"), operands)) if index < len(operands):
            return ast.Subscript(operands[index], ast.Constant(0))
        case ast.Subscript(ast.Call(ast.Name("enumerate"), [items, *_])):
            return ast.Subscript(items, ast.Constant(0)) if index else None
    return whole and ast.Subscript(whole, ast.Constant(index))


def list_inner_names(node: ast.AST) -> list[ast.AST]:
    """Return where a lambda's or a comprehension's own variables occur."""
    if isinstance(node, ast.Lambda):
        own = [one for one in ast.iter_child_nodes(node.args) if isinstance(one, ast.arg)]
        names, inside = {one.arg for one in own}, set(ast.walk(node.body))
    elif isinstance(node, _COMPREHENSIONS):
        own, names = [], {name for loop in node.generators for name in _list_names(loop.target)}
        inside = set(ast.walk(node)) - set(ast.walk(node.generators[0].iter))
    else:
        return []
    return [*own, *(one for one in inside if isinstance(one, ast.Name) and one.id in names)]


def _list_names(target: ast.expr) -> set[str]:
    return {one.id for one in ast.walk(target) if isinstance(one, ast.Name)}
