"""The Python code of each release's documentation and examples runs with today's ftweb."""

import ast
import functools
import runpy
import shutil
import zipfile

import pytest

from ftweb.simulation.schedule.runner import run_many
from tests.versions.releases import (
    HERE,
    RELEASES,
    group_identical_apps,
    read_checksums,
    unpack,
    unpack_app,
)

SIMULATED = [
    (release, app)
    # The simulator loads none of these.
    for release, app in group_identical_apps("README.md", "pages/", "tests/", "web/")
    if f"examples/{app}/simulation.py" in read_checksums(release)
]


@functools.cache
def run_imports(source):
    """Run a module's imports from ftweb, and return their number."""
    count = 0
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import | ast.ImportFrom) and " ftweb" in ast.unparse(node):
            exec(ast.unparse(node), {})
            count += 1
    return count


@pytest.mark.parametrize("release", RELEASES)
def test_every_import_from_ftweb_works(release):
    with zipfile.ZipFile(HERE / release / "release.zip") as archive:
        sources = [archive.read(name) for name in archive.namelist() if name.endswith(".py")]
    assert sum(map(run_imports, sources)) > 15


def test_the_guide_of_the_first_release_plays_the_host_by_hand(tmp_path, monkeypatch, capsys):
    blocks = sorted(unpack("0.1", tmp_path, "docs/").glob("docs/writing-apps-*.py"))
    (script,) = [path for path in blocks if "ftweb.frames" in path.read_text("utf-8")]
    (tmp_path / "my-app").mkdir()
    shutil.copy(blocks[0], tmp_path / "my-app" / "app.py")
    monkeypatch.chdir(tmp_path)
    runpy.run_path(str(script))
    assert capsys.readouterr().out.endswith(" {'ballots': {'phone': 'B'}}\n")


@pytest.mark.parametrize("release, app", SIMULATED)
def test_an_example_can_be_simulated(release, app):
    summary = run_many(range(2), app_dir=unpack_app(release, app))
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.votes > 0
