"""What import-linter and ruff do not check. The layers are in ``pyproject.toml``."""

from __future__ import annotations

import ast
import graphlib
import runpy
from pathlib import Path

import grimp

ROOT = Path(__file__).parent.parent
PRODUCT = ("ftweb", "pyodide_app")


def test_no_modules_import_one_another_in_a_circle() -> None:
    """import-linter compares siblings only, so it misses a circle through an ``__init__.py``."""
    graph = grimp.build_graph(*PRODUCT, cache_dir=None)
    imports = {name: graph.find_modules_directly_imported_by(name) for name in graph.modules}
    graphlib.TopologicalSorter(imports).prepare()  # raises CycleError, which names the circle


def test_tabs_get_every_module_that_they_import() -> None:
    graph = grimp.build_graph(*PRODUCT, cache_dir=None)
    wanted = {name for name in graph.modules if name.startswith("pyodide_app")}
    wanted |= {"ftweb.files", "ftweb.flyweb"}  # apps import these
    paths = {
        imported.replace(".", "/") + ".py"
        for name in wanted
        for imported in graph.find_upstream_modules(name)
    }
    single_files = runpy.run_path(str(ROOT / "scripts" / "build_pyodide.py"))["NOT_FOR_TABS"]
    assert paths.isdisjoint(single_files)


def test_functions_stay_short() -> None:
    long = [
        f"{path.relative_to(ROOT)}: {node.name} has {lines} lines"
        for top in PRODUCT
        for path in (ROOT / top).rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8")))
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
        and (lines := node.end_lineno - node.lineno + 1) > 70
    ]
    assert not long
