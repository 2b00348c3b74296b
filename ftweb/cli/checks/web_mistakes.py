"""Finds what a web app's source takes for granted under gunicorn, but lacks in a tab."""

from __future__ import annotations

import ast
import re
from collections.abc import Collection, Iterator
from typing import Final

_RANDOM: Final = re.compile(r"\b(urandom|token_(hex|bytes|urlsafe)|uuid4|get_random_\w+)\(")

_RANDOM_KEY: Final = (
    "This secret key is random, so each host makes up its own, and a takeover logs everybody out. "
    "Use a fixed one."
)

_DEBUG_ROUTES: Final = (
    "These routes give 404, since ftweb runs Django with DEBUG off. If visitors need one, move it "
    "out of the `if`."
)


def find_secret_key_mistakes(tree: ast.AST, given: Collection[str]) -> Iterator[tuple[int, str]]:
    """Yield each line that makes up a secret key, unless a ``given`` variable comes first."""
    for node in ast.walk(tree):
        match node:
            case ast.Assign(targets=[target, *_], value=value):
                name = ast.unparse(target)
            case ast.keyword(arg=str(name), value=value):
                pass
            case _:
                continue
        if "secret_key" in name.lower() and _RANDOM.search(ast.unparse(value)):
            strings = (one.value for one in ast.walk(value) if isinstance(one, ast.Constant))
            if not any(text in given for text in strings):
                yield node.lineno, _RANDOM_KEY


def find_debug_routes(tree: ast.AST) -> Iterator[tuple[int, str]]:
    """Yield each ``if settings.DEBUG`` that adds routes. ``static()`` has a note of its own."""
    for node in ast.walk(tree):
        if isinstance(node, ast.If) and ast.unparse(node.test) == "settings.DEBUG":
            body = "\n".join(map(ast.unparse, node.body))
            if "urlpatterns" in body and re.search(r"\b(re_)?path\(", body):
                yield node.lineno, _DEBUG_ROUTES
