"""Runs the page's TypeScript (``static/src/simulation``) in an embedded JavaScript engine."""

from __future__ import annotations

import sys
from collections.abc import Callable
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import Any

from ftweb.errors import FtwebError

type Step = Callable[[str, str, str, float, float], str]
"""Takes an event's kind, handle and text, and both clocks. Returns what the page has done."""


@cache
def source() -> str:
    """The runtime as one script."""
    package = Path(__file__).parents[2]
    for folder in (package / "_dist", package.parent / "static" / "dist"):
        if (path := folder / "simulation.js").exists():
            return path.read_text(encoding="utf-8")
    raise FtwebError("The page's code has not been built. Run `make setup`.")


def open_page(seed: int) -> Step:
    step: Step = _load(source())(seed)
    return step


@cache
def _load(script: str) -> Any:
    program = f"{script}\nsimulation.open"
    if sys.platform == "emscripten":
        return import_module("pyodide.code").run_js(program)
    return import_module("quickjs").Context().eval(program)
