"""No test runs the benchmarks, so these notice when a change elsewhere breaks their imports."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

BENCHMARKS = Path(__file__).parents[2] / "benchmarks"
SCRIPTS = sorted([*BENCHMARKS.glob("[a-z]*.py"), *BENCHMARKS.glob("papers/[a-z]*.py")])

ASK_EACH = """
import contextlib, runpy, sys
for script in sys.argv[1:]:
    sys.argv = [script, "--help"]
    with contextlib.suppress(SystemExit):
        runpy.run_path(script, run_name="__main__")
"""
"""In one process, since the imports take nearly all of the time."""


def python(code: str, *arguments: Path, folder: Path) -> str:
    command = [sys.executable, "-c", code, *arguments]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_every_script_answers_help() -> None:
    said = python(ASK_EACH, *SCRIPTS, folder=BENCHMARKS)
    assert said.count("show this help message") == len(SCRIPTS)


def test_every_program_that_they_start_can_be_imported() -> None:
    folder = BENCHMARKS / "shared" / "programs"
    python(f"import {', '.join(path.stem for path in folder.glob('*.py'))}", folder=folder)
