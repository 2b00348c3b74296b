"""Finds what a web app's source takes for granted under gunicorn, but lacks in a tab."""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Collection, Iterator
from typing import Final

from ftweb.bridge.base.environment import is_passed_on

_RANDOM: Final = re.compile(r"\b(urandom|token_(hex|bytes|urlsafe)|uuid4|get_random_\w+)\(")

_RANDOM_KEY: Final = (
    "This secret key is random, so each host makes up its own, and a takeover logs everybody out. "
    "Use a fixed one."
)

_WITHOUT_ENV_OPTION: Final = (
    "Tabs get no variables, and on this machine the app gets those whose names begin with FTWEB_."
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


def find_variable_mistakes(
    tree: ast.AST, given: Collection[str], *, is_web_app: bool
) -> Iterator[tuple[int, str]]:
    """Yield each line that reads a variable which is set here, but not for the app."""
    for node in ast.walk(tree):
        match node:
            case ast.Call(func=reader, args=[ast.Constant(str(name)), *_]):
                pass
            case ast.Subscript(value=reader, slice=ast.Constant(str(name)), ctx=ast.Load()):
                pass
            case _:
                continue
        is_lacking = name in os.environ and name not in given and not is_passed_on(name)
        if is_lacking and re.search(r"env|^config$", ast.unparse(reader), re.IGNORECASE):
            advice = f"Add: --env {name}" if is_web_app else _WITHOUT_ENV_OPTION
            yield node.lineno, f"{name} is set here, but the app does not get it. {advice}"
