"""``scripts/setup`` where Node or the network is missing: one sentence says so."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent.parent


def node(version: int) -> str:
    """A stub Node that prints its version and answers the minimum-version check."""
    return (
        f'#!/bin/sh\n[ "$1" = --version ] && echo v{version}.19.1 && exit\n'
        f'wanted=${{2##*< }}\n[ {version} -ge "${{wanted%% *}}" ]\n'
    )


OFFLINE = """#!/bin/sh
case "$*" in *pip*) echo "ERROR: conflicting dependencies" >&2; exit 1 ;; esac
"""


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """A work tree that has only the scripts."""
    shutil.copytree(ROOT / "scripts", tmp_path / "tree" / "scripts")
    return tmp_path / "tree"


def setup(tree: Path, goal: str, programs: dict[str, str]) -> subprocess.CompletedProcess[str]:
    """Run the script where only the given programs (name: text) exist."""
    tools = tree.parent / "bin"
    tools.mkdir()
    for tool in ("sh", "date", "dirname", "cat", "cksum"):
        (tools / tool).symlink_to(shutil.which(tool) or tool)
    for name, text in programs.items():
        (tools / name).write_text(text)
        (tools / name).chmod(0o755)
    return subprocess.run(
        [tools / "sh", tree / "scripts" / "setup", goal],
        env={"PATH": str(tools)},
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.parametrize(
    "goal,programs,said",
    [
        ("app", {}, "Node.js is missing: install Node.js 26 or newer"),
        ("test", {}, "Node.js is missing: install Node.js 26 or newer"),
        ("app", {"node": node(24)}, "Node.js v24.19.1 is too old: install Node.js 26"),
        ("test", {"node": node(25)}, "Node.js v25.19.1 is too old: install Node.js 26"),
        ("app", {"node": node(26)}, "npm is missing"),
    ],
)
def test_a_missing_or_old_node_is_reported_in_one_line(
    tree: Path, goal: str, programs: dict[str, str], said: str
) -> None:
    done = setup(tree, goal, programs)
    assert (done.returncode, done.stdout) == (1, ""), done.stderr
    assert said in done.stderr
    assert done.stderr.count("\n") == 1
    assert [path.name for path in tree.iterdir()] == ["scripts"], "nothing was begun"


def test_the_first_set_up_without_a_network(tree: Path) -> None:
    for name in ("pyproject.toml", "requirements/constraints.txt", ".venv/bin/python"):
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        (tree / name).write_text(OFFLINE)
        (tree / name).chmod(0o755)
    done = setup(tree, "app", {"node": node(26), "npm": "#!/bin/sh\n"})
    assert done.returncode == 1
    assert "Is this machine online" in done.stderr.splitlines()[-1]
