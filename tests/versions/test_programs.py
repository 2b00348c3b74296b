"""The Python code of the baseline's documentation and examples runs with today's ftweb."""

import ast
import zipfile

import pytest

from ftweb.simulation.schedule.runner import run_many
from tests.versions.releases import BASELINE, PROGRAM_FILES, PROGRAMS, unpack_app

SIMULATED = [app for app in PROGRAMS if f"examples/{app}/simulation.py" in PROGRAM_FILES]


def run_imports(source):
    """Run a module's imports from ftweb, and return their number."""
    count = 0
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import | ast.ImportFrom) and " ftweb" in ast.unparse(node):
            exec(ast.unparse(node), {})
            count += 1
    return count


def test_every_import_from_ftweb_works():
    with zipfile.ZipFile(BASELINE / "programs.zip") as archive:
        sources = [archive.read(name) for name in PROGRAM_FILES if name.endswith(".py")]
    assert sum(map(run_imports, sources)) > 15


@pytest.mark.parametrize("app", SIMULATED)
def test_an_example_can_be_simulated(app):
    summary = run_many(range(2), app_dir=unpack_app(app))
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.votes > 0
