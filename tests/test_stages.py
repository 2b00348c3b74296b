"""``scripts/test`` runs every stage, names what failed or was left out, and ends with totals."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]

SAMPLE = """
import pytest, time

def test_busy():
    end = time.process_time() + 0.2
    while time.process_time() < end:
        pass

def test_wrong():
    assert False

def test_cable():
    pytest.skip("No cable.")
"""


def run_script(folder, arguments, tool_code):
    """Run a copy of the script, whose tools are this shell code. Return its status and lines."""
    sum_up = f'case "$*" in *sum_up_tests*) exec "{sys.executable}" "$@"; esac'
    for name in ("scripts/lint", ".venv/bin/python", "bin/node"):
        tool = folder / name
        tool.parent.mkdir(parents=True)
        tool.write_text(f"#!/bin/sh\n{sum_up}\n{tool_code}\n")
        tool.chmod(0o755)
    (folder / "tests").mkdir()
    scripts = ("scripts/test", "scripts/beside", "scripts/sum_up_tests.py")
    for name in (*scripts, "tests/readme_tests.txt"):
        shutil.copy(ROOT / name, folder / name)
    result = subprocess.run(
        ["sh", folder / "scripts" / "test", *arguments.split()],
        env=os.environ | {"PATH": f"{folder / 'bin'}:{os.environ['PATH']}"},
        capture_output=True,
        text=True,
        check=False,
    )
    return result.returncode, [line.strip() for line in result.stdout.splitlines()]


@pytest.mark.parametrize(
    "arguments, failing, stages, named",
    [
        ("readme", "no-stage", 3, []),
        ("readme", "test.mjs", 3, ["TypeScript: unit tests"]),
        ("check", "test", 3, ["Python: unit tests", "TypeScript: unit tests"]),
        ("more", "scripts/lint", 4, ["Lint and types"]),
        ("more", "worksteal", 4, ["Simulated schedules"]),
        ("release files http", "files", 2, ["Before a release: files"]),
    ],
)
def test_a_failed_stage_hides_no_other(tmp_path, arguments, failing, stages, named):
    code = f'echo ran; case "$0 $*" in *{failing}*) exit 1; esac'
    status, lines = run_script(tmp_path, arguments, code)
    assert (status, lines.count("ran")) == (1 if named else 0, stages)
    totals = f"ftweb: 0 passed, {len(named)} failed, 0 skipped"
    assert lines[-len(named) - 2 :] == [*named, "", totals]


@pytest.mark.parametrize("is_set", [False, True])
def test_a_run_deletes_its_own_temporary_folder_and_no_other(tmp_path, monkeypatch, is_set):
    (tmp_path / "hers").mkdir()
    monkeypatch.setenv("TMPDIR", str(tmp_path / "hers") if is_set else "")
    code = f'touch "${{TMPDIR:-{tmp_path}}}/left"; echo "folder $TMPDIR"; exit 1'
    status, lines = run_script(tmp_path, "test_sample.py", code)
    (folder,) = [line[7:] for line in lines if line.startswith("folder")]
    assert status == 1
    assert (tmp_path / "hers" / "left").exists() == is_set
    assert is_set or not folder or not Path(folder).exists()


def test_the_end_names_costly_skipped_and_failed_tests(tmp_path):
    (tmp_path / "test_sample.py").write_text(SAMPLE)
    shutil.copy(ROOT / "tests" / "processor_time.py", tmp_path / "conftest.py")
    status, lines = run_script(tmp_path, "test_sample.py", f'exec "{sys.executable}" "$@"')
    assert (status, lines[-1]) == (1, "ftweb: 1 passed, 1 failed, 1 skipped")
    assert {"test_sample.py::test_cable: No cable.", "test_sample.py::test_wrong"} <= set(lines)
    (cost,) = [line for line in lines if line.endswith(" s  test_sample.py")]
    assert float(cost.split()[0]) >= 0.2
