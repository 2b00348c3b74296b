"""The auction passes the tests that come with it."""

import subprocess
import sys

from ftweb.simulation.schedule.runner import run_many
from tests.examples.conftest import EXAMPLES


def test_its_own_tests_pass(tmp_path):
    (tmp_path / "pytest.ini").touch()  # as in a user's folder, without this project's settings
    command = [sys.executable, "-m", "pytest", "-c", tmp_path / "pytest.ini", "--rootdir", tmp_path]
    command.append(EXAMPLES / "auction")
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert "4 passed" in done.stdout, done.stdout
    assert done.returncode == 0


def test_only_its_simulated_presenter_offers():
    summary = run_many(range(2), app_dir=EXAMPLES / "auction")
    assert summary.votes
    assert "presenters_only" not in summary.errors
    assert summary.violations == []
