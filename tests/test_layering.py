"""Modules import only from layers below them (docs/architecture.md)."""

from __future__ import annotations

import ast
from functools import cache
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent

LAYERS: list[tuple[str, ...]] = [
    ("ftweb.limits", "ftweb.errors", "ftweb.alarm"),
    ("ftweb.raft", "ftweb.files", "ftweb.mdns", "ftweb.epochs"),
    ("ftweb.protocol", "ftweb.frames"),
    ("ftweb.app", "ftweb.client", "ftweb"),
    ("ftweb.replica",),
    ("ftweb.rejoin", "ftweb.flyweb"),
    ("ftweb.relay",),
    ("ftweb.tab", "ftweb.bridge"),
    ("ftweb.simulation", "ftweb.testing"),
    ("ftweb.cli", "ftweb.__main__", "pyodide_app"),
]

NOT_SHIPPED = ("tests", "benchmarks", "scripts", "examples")

ONLY_HERE = {
    "js": "pyodide_app",
    "pyodide": "pyodide_app",
    "pyodide_js": "pyodide_app",
    "starlette": "ftweb.bridge",
    "uvicorn": "ftweb.bridge",
    "sqlite3": "ftweb.bridge",
    "nats": "ftweb.bridge.nats.client",
    "click": "ftweb.cli",
}
"""Packages that belong to one part."""


def layer_of(module: str) -> int | None:
    """The position of a module's layer; the longest matching name counts."""
    best: tuple[int, int] | None = None
    for position, names in enumerate(LAYERS):
        for name in names:
            exact_only = name == "ftweb"
            if module == name or (not exact_only and module.startswith(name + ".")):
                found = (len(name), position)
                best = max(best, found) if best else found
    return best[1] if best else None


def module_name(path: Path) -> str:
    """The dotted name of a source file."""
    parts = list(path.relative_to(ROOT).with_suffix("").parts)
    return ".".join(parts[:-1] if parts[-1] == "__init__" else parts)


def sources() -> list[Path]:
    """All Python files of the product."""
    return sorted(path for top in ("ftweb", "pyodide_app") for path in (ROOT / top).rglob("*.py"))


@cache
def nodes(path: Path) -> list[ast.AST]:
    """A file's imports and functions."""
    kinds = ast.Import | ast.ImportFrom | ast.FunctionDef | ast.AsyncFunctionDef
    tree = ast.parse(path.read_text(encoding="utf-8"))
    return [node for node in ast.walk(tree) if isinstance(node, kinds)]


def imports(path: Path) -> set[str]:
    """All names that a file imports, inside functions too."""
    found: set[str] = set()
    for node in nodes(path):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module:
            found.add(node.module)
            found |= {f"{node.module}.{alias.name}" for alias in node.names}
    return found


@pytest.mark.parametrize("path", sources(), ids=module_name)
def test_imports_point_downwards(path: Path) -> None:
    module = module_name(path)
    own = layer_of(module)
    assert own is not None, f"{module} stands in no layer: add it to docs and to LAYERS"
    for name in imports(path):
        other = layer_of(name)
        if other is None or name == "ftweb":
            top = name.partition(".")[0]
            assert top not in NOT_SHIPPED, f"{module} imports {name}, which no wheel has"
            continue
        assert other <= own, f"{module} imports {name} from a layer above"


@pytest.mark.parametrize("path", sources(), ids=module_name)
def test_packages_stay_in_their_part(path: Path) -> None:
    module = module_name(path)
    for name in imports(path):
        home = ONLY_HERE.get(name.partition(".")[0])
        assert home is None or module == home or module.startswith(home + "."), (
            f"{module} imports {name}, which belongs to {home}"
        )


@pytest.mark.parametrize("path", sources(), ids=module_name)
def test_functions_stay_short(path: Path) -> None:
    long = [
        f"{node.name}: {lines}"
        for node in nodes(path)
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
        and (lines := (node.end_lineno or 0) - node.lineno + 1) > 70
    ]
    assert not long
