"""Scenes share a lesson across files, and one that fails explains itself and harms no other."""

import subprocess
import sys

import pytest

from tests.e2e.classroom import ROOT

HEAD = """
from tests.e2e import sleep
from tests.e2e.scenes import LEDGER, scene
"""
FIRST = """
@scene(LEDGER, phones=1, spoils=True)
async def test_comes_last(classroom):
    assert await classroom.presenter.evaluate("globalThis.mark") is None

@scene(LEDGER, phones=1)
async def test_marks(classroom):
    await classroom.presenter.evaluate("globalThis.mark = 'shared'")
"""
SECOND = """
@scene(LEDGER, phones=1)
async def test_fails(classroom):
    sleep.stop(classroom.phone_tabs)
    raise ValueError(await classroom.presenter.evaluate("mark"))
"""


@pytest.mark.release(part="harness")
def test_a_failure_among_three_scenes(tmp_path):
    (tmp_path / "test_first.py").write_text(HEAD + FIRST)
    (tmp_path / "test_second.py").write_text(HEAD + SECOND)
    harness = ("-c", "pyproject.toml", "-p", "ftweb")  # first: it has a fixture "classroom" too
    harness += ("-p", "tests.conftest", "-p", "tests.e2e.conftest")
    command = [sys.executable, "-m", "pytest", *harness, "--rootdir", tmp_path, tmp_path]
    said = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stdout
    for text in (
        "1 failed, 2 passed in",
        "ValueError: shared",
        'status of laptop: {"state": ',
        "status of phone1: no answer",
        "last lines of the bridge on laptop:\n  ",
        "Shared classrooms: 2, lessons: 2",
    ):
        assert text in said, said
