"""``scripts/test`` runs every stage, and then names those that failed."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parents[1] / "scripts" / "test"


def run_stages(folder, arguments, *, failing):
    """Run the script beside stand-ins for its tools, which fail if their command has that word."""
    for name in ("scripts/lint", ".venv/bin/python", "bin/npm"):
        tool = folder / name
        tool.parent.mkdir(parents=True)
        verdict = f'case "{tool.name} $*" in *{failing}*) exit 1; esac'
        tool.write_text(f"#!/bin/sh\necho {tool.name} >>calls\n{verdict}\n")
        tool.chmod(0o755)
    shutil.copy(SCRIPT, folder / "scripts")
    result = subprocess.run(
        ["sh", folder / "scripts" / "test", *arguments.split()],
        env=os.environ | {"PATH": f"{folder / 'bin'}:{os.environ['PATH']}"},
        capture_output=True,
        text=True,
        check=False,
    )
    named = [line.strip() for line in result.stderr.splitlines()[1:]]
    return result.returncode, len((folder / "calls").read_text().split()), named


@pytest.mark.parametrize(
    "arguments, failing, stages, named",
    [
        ("readme", "nothing", 5, []),
        ("readme", "lint", 5, ["Lint and types"]),
        ("readme", "npm", 5, ["TypeScript: unit tests"]),
        ("check", "test", 3, ["Python: unit tests", "TypeScript: unit tests"]),
        ("more", "worksteal", 3, ["Simulated schedules"]),
        ("release files http", "files", 2, ["Before a release: files"]),
    ],
)
def test_a_failed_stage_hides_no_other(tmp_path, arguments, failing, stages, named):
    status = 1 if named else 0
    assert run_stages(tmp_path, arguments, failing=failing) == (status, stages, named)
