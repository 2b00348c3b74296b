"""The poll is short, and survives faults. tests/e2e/test_new_app.py runs its own tests."""

import shutil

import pytest

from ftweb.simulation.schedule.runner import run_many
from tests.examples.conftest import EXAMPLES

POLL = EXAMPLES / "poll"


def test_it_has_at_most_165_lines_and_no_javascript():
    files = [POLL / "app.py", *(POLL / "pages").iterdir()]
    assert {path.suffix for path in files} == {".py", ".html", ".css"}
    assert sum(len(path.read_text("utf-8").splitlines()) for path in files) <= 165


def test_its_simulation_finds_nothing():
    summary = run_many(range(3), app_dir=POLL)
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.votes


@pytest.mark.parametrize(
    "line, finding",
    [
        ('state["_of"][source.device_id] = choice', "a vote is lost"),
        ('state["_of"] = {}', "a vote for another question counts"),
    ],
)
def test_its_simulation_notices_a_missing_line(tmp_path, line, finding):
    app = shutil.copytree(POLL, tmp_path / "poll") / "app.py"
    app.write_text(app.read_text("utf-8").replace(line, "pass"), "utf-8")
    violations = run_many(range(3), app_dir=app.parent).violations
    assert any(finding in str(found.violation) for found in violations)
